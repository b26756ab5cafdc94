// The server goes away and comes back; and nothing is asked while nobody looks.
import { at, look } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open();
  await page.clock.install();
  await page.goto(at("/"));
  const region = page.getByRole("table", { name: "Regions" }).getByRole("link", { name: "us-east" });
  await region.waitFor();

  await page.context().setOffline(true);
  const stale = page.getByText("The server does not answer");
  while ((await stale.count()) === 0) await page.clock.runFor(1000);
  check(await region.isVisible(), "the last picture is gone");
  await page.context().setOffline(false);
  while ((await stale.count()) > 0) await page.clock.runFor(1000);

  let asked = 0;
  await page.evaluate(() => {
    Object.defineProperty(document, "hidden", { configurable: true, get: () => true });
    document.dispatchEvent(new Event("visibilitychange"));
  });
  page.on("request", () => asked++);
  await page.clock.runFor(60_000);
  check(asked === 0, `${asked} requests in a minute in which nobody looked`);
  const again = page.waitForRequest("**/api/v1/tasks**");
  await page.evaluate(() => {
    delete document.hidden;
    document.dispatchEvent(new Event("visibilitychange"));
  });
  await again;
});
