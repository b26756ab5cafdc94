// Eight tabs at once: a browser opens six connections to a server, so they must share the one that watches.
import { at, look, many } from "./browser.mjs";

await look(async (open, check) => {
  const first = await open();
  const pages = [first];
  while (pages.length < 8) pages.push(await first.context().newPage());
  const paths = ["/", "/topology", "/tasks", "/jobs", "/queues", "/events", `/tasks/${many}/0`, "/silos"];
  await Promise.all(pages.map((page, index) => page.goto(at(paths[index]))));
  for (const [index, page] of pages.entries()) {
    await page.getByText("Live", { exact: true }).waitFor();
    await page.waitForFunction(() => !document.querySelector(".skeleton"));
    check((await page.getByRole("main").innerText()).length > 100, `${paths[index]} shows nothing`);
  }
  // Whoever stays is still told when the tab that came first is closed.
  await first.close();
  await pages[7].goto(at("/"));
  await pages[7].getByRole("table", { name: "Regions" }).getByRole("link", { name: "us-east" }).waitFor();
});
