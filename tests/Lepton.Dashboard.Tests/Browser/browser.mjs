import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

// The packages are those of the pages themselves: one lock file for all.
const require = createRequire(fileURLToPath(new URL("../../../src/Lepton.Dashboard/web/package.json", import.meta.url)));
const { chromium } = require("playwright-core");

const executablePath = process.env.PATH.split(delimiter).map((folder) => join(folder, "chromium")).find(existsSync);

export const axe = require.resolve("axe-core/axe.min.js");
export const [server, saysHtml, many, sweep, curves] = process.argv.slice(2);
export const at = (path) => new URL(path, server).href;

/** Runs one look at the pages; whatever a page complains about fails it. */
export async function look(steps, options = {}) {
  // Chromium's own sandbox does not run as root; it opens nothing but the fleet of this test.
  const sandbox = process.getuid() === 0 ? ["--no-sandbox"] : [];
  // Without a GPU, Chromium would emulate one, which costs more than drawing the pages.
  const browser = await chromium.launch({ executablePath, args: [...sandbox, "--disable-gpu"] });
  const faults = [];
  try {
    const open = async (more = {}) => {
      const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, colorScheme: "dark", ...options, ...more });
      context.setDefaultTimeout(120_000);
      const page = await context.newPage();
      page.on("pageerror", (error) => faults.push(`error on ${page.url()}: ${error.message}`));
      page.on("dialog", (dialog) => {
        faults.push(`a dialog opened on ${page.url()}: ${dialog.message()}`);
        void dialog.dismiss();
      });
      return page;
    };
    await steps(open, (isRight, what) => isRight || faults.push(what));
  } catch (error) {
    faults.push(error.stack);
  } finally {
    await browser.close();
  }
  for (const fault of faults) console.log(fault);
  process.exitCode = faults.length > 0 ? 1 : 0;
}
