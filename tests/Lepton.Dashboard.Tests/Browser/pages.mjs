// Every page in both themes and widths: it has data, no violation of accessibility rules, and is no wider than the window.
import { at, axe, look, many, saysHtml, sweep } from "./browser.mjs";

const pages = {
  "/": "Regions",
  "/topology?node=us-east/n01": "Node details",
  "/timeline": "Attempts by node",
  "/datasets": "Data sets of the last 7 days",
  "/storage": "Largest jobs",
  "/submit": "Dry run",
  "/jobs": "Jobs",
  [`/jobs/${saysHtml}`]: "Progress",
  "/tasks": "Tasks",
  [`/tasks/${saysHtml}/0`]: "Timeline",
  [`/tasks/${many}/0`]: "Reasons by region",
  "/topology?view=devices": "Devices",
  "/events": "Events, newest first",
  "/silos": "Silos",
  "/compare": "Choose jobs",
  [`/compare/${sweep}`]: "Curves",
  "/cost": "By team",
  "/feedback": "Duration, estimated and actual",
  "/queues": "us-east",
  "/pools": "There are no pools",
  "/rebalancing": "Plans, newest first",
  "/grains": "What this shows",
  "/grains/node/us-east/n01": "GPUs",
  "/grains/region/us-east": "Holds",
  [`/grains/job/${many}`]: "Raw state",
};

await look(async (open, check) => {
  for (const [width, colorScheme] of [[1440, "dark"], [1000, "light"]]) {
    const page = await open({ viewport: { width, height: 900 }, colorScheme, bypassCSP: true });
    for (const [path, panel] of Object.entries(pages)) {
      const where = `${path} at ${width} px, ${colorScheme}`;
      await page.goto(at(path));
      await page.getByRole("region", { name: panel, exact: true }).first().waitFor();
      await page.waitForFunction(() => !document.querySelector(".skeleton"));
      await page.addScriptTag({ path: axe });
      const { violations } = await page.evaluate(() => globalThis.axe.run());
      for (const v of violations) check(false, `${where}: ${v.id}: ${v.nodes.map((n) => `${n.html} ${n.failureSummary}`).join(" | ")}`);
      const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      check(wide <= 0, `${where}: ${wide} px wider than the window`);
    }
  }
});
