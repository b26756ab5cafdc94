// 1,024 devices on one page: it shows them all, finds one, and stays quick to use.
import { at, look } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open();
  await page.goto(at("/topology"));
  const nodes = page.getByRole("region", { name: "us-east" }).getByRole("button");
  await nodes.nth(15).waitFor();
  check((await page.locator(".cells > i").count()) === 1024, `${await page.locator(".cells > i").count()} devices are drawn`);
  await nodes.first().focus();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Enter");
  await page.waitForURL("**?node=us-east%2Fn02");
  await page.getByRole("region", { name: "us-east/n02" }).getByRole("table", { name: "Devices" }).waitFor();

  await page.goto(at("/topology?view=devices"));
  await page.getByText("1,024 in total.").waitFor();
  await page.getByRole("searchbox", { name: "Filter" }).fill("node:us-east/n03");
  await page.getByText("64 in total.").waitFor();
});
