// The region of the page is lost: the page leads to itself at the region that answers.
import { at, look, server } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open();
  await page.clock.install();
  // Without the worker, the page itself holds the watch, so this script can break it.
  await page.addInitScript(() => {
    delete globalThis.SharedWorker;
    globalThis.EventSource = class extends EventSource {
      constructor(url) {
        super(url);
        globalThis.watch = this;
      }
    };
  });
  const named = page.waitForResponse(at("/api/v1/me"));
  await page.goto(at("/jobs?filter=train"));
  await (await named).finished();
  await page.getByText("Live", { exact: true }).waitFor();

  await page.route(at("/**"), (route) => route.abort());
  await page.evaluate(() => globalThis.watch.dispatchEvent(new Event("error")));
  const notice = page.getByRole("alert").filter({ hasText: "Open it in a region that answers" });
  while ((await notice.count()) === 0) await page.clock.runFor(1000);
  await notice.getByRole("link", { name: "eu-west" }).click();
  await page.getByText("Live", { exact: true }).waitFor();
  const there = new URL(page.url());
  check(there.origin !== new URL(server).origin, "the link leads to the lost region");
  check(there.pathname + there.search === "/jobs?filter=train", `the link leads to ${there}`);
});
