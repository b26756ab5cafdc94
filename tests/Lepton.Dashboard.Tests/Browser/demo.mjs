// The GPU table, the job list and the timeline on the demo. Its work changes, so each comparison is repeated.
import { isDeepStrictEqual } from "node:util";
import { at, axe, look } from "./browser.mjs";

const items = async (path) => (await (await fetch(at(`/api/v1/${path}`))).json()).items;
const sum = (numbers) => numbers.reduce((all, one) => all + one, 0);

await look(async (open, check) => {
  const page = await open({ viewport: { width: 1366, height: 768 }, bypassCSP: true });
  const rowsOf = (name) => page.getByRole("table", { name, exact: true }).locator("tbody tr")
    .evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.textContent.trim())));
  const agree = async (what, read) => {
    let figures;
    for (const end = Date.now() + 120_000; Date.now() < end; ) {
      await page.evaluate(() => new Promise(requestAnimationFrame));
      figures = await read();
      if (figures.every((one) => isDeepStrictEqual(one, figures[0]))) return;
    }
    check(false, `${what}: ${JSON.stringify(figures)}`);
  };
  const isSound = async (what) => {
    await page.addScriptTag({ path: axe });
    const { violations } = await page.evaluate(() => globalThis.axe.run());
    for (const { id, nodes } of violations) check(false, `${what}: ${id}: ${nodes[0].html}`);
    const cut = await page.locator("table").evaluateAll((tables) => tables
      .filter((table) => table.parentElement.scrollWidth > table.parentElement.clientWidth + 1)
      .map((table) => table.getAttribute("aria-label") ?? table.caption?.textContent));
    check(cut.length === 0, `${what}: these tables are cut off: ${cut}`);
  };

  await page.goto(at("/"));
  await page.getByText("of 40 free").waitFor();
  const gpus = () => rowsOf("GPUs by model and region");
  check((await gpus()).every(([model]) => model.includes("emulated")), "a GPU is not marked as emulated");
  await agree("allocated GPUs in the table, on the nodes and in the queues", async () => [
    sum((await gpus()).map((row) => Number(row[5]))),
    (await items("nodes")).flatMap((node) => node.devices).filter((device) => device.granted > 0).length,
    sum((await items("queues")).filter((queue) => queue.parent === "lab").flatMap((queue) => queue.amounts)
      .filter((amount) => amount.kind === "gpu").map((amount) => amount.held / 1000)),
  ]);
  await agree("free, reserved and allocated GPUs", async () =>
    [40, sum((await gpus()).flatMap((row) => row.slice(3, 6).map(Number)))]);
  await isSound("the overview");

  await page.goto(at("/jobs"));
  await agree("the rows of the service and of the gang", async () => {
    const rows = await rowsOf("Jobs");
    const gang = rows.find(([name]) => name.startsWith("pretrain")) ?? [];
    return [
      [1, "8 × H100", "us-east", true, "vision"],
      [rows.filter(([name]) => name.includes("chat")).length, gang[2], gang[3], /^\$\d/.test(gang[4]), gang.at(-1)],
    ];
  });
  await isSound("the jobs");

  await page.goto(at("/timeline"));
  const moved = page.getByRole("link", { name: /^lr-sweep, queue vision, .* moved$/ }).first();
  await moved.waitFor();
  await isSound("the timeline");
  await moved.click();
  await page.getByRole("heading", { name: "lr-sweep" }).waitFor();
});
