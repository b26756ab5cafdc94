// The pages without a mouse.
import { at, look } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open();
  const focused = () => page.evaluate(() => document.activeElement?.getAttribute("href"));
  await page.goto(at("/"));
  await page.getByRole("heading", { name: "Overview" }).waitFor();

  await page.keyboard.press("g");
  await page.keyboard.press("j");
  await page.waitForURL("**/jobs");
  const jobs = page.getByRole("table", { name: "Jobs", exact: true }).getByRole("link");
  await jobs.nth(1).waitFor();
  const second = await jobs.nth(1).getAttribute("href");
  check((await jobs.nth(1).getAttribute("tabindex")) === "-1", "each job is a stop of the Tab key");
  await jobs.first().focus();
  await page.keyboard.press("ArrowDown");
  check((await focused()) === second, `after the arrow ${await focused()} has the focus`);
  await page.keyboard.press("Enter");
  await page.waitForURL(`**${second}`);

  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Page, job name, or id" }).fill("many");
  await page.getByRole("option", { name: /^many/ }).waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "many" }).waitFor();

  await page.keyboard.press("?");
  await page.getByRole("dialog", { name: "Keyboard shortcuts" }).waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await page.keyboard.press("g");
  await page.keyboard.press("k");
  await page.waitForURL("**/tasks");
  await page.getByRole("searchbox", { name: "Filter" }).waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("label:a=b");
  await page.waitForURL("**/tasks?filter=label%3Aa%3Db");
  await page.getByText("No task matches").waitFor();
});
