// 10,000 tasks: the server filters, sorts and pages; the browser holds the rows that are looked at.
import { at, look, many } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open();
  const table = page.getByRole("table", { name: "Tasks", exact: true });
  const rows = table.locator("tbody tr:not([aria-hidden])");
  await page.goto(at(`/jobs/${many}`));
  await page.getByText("10,000 in total.").waitFor();
  await table.getByRole("link", { name: "many 3", exact: true }).waitFor();
  check((await table.getAttribute("aria-rowcount")) === "10001", "the table does not say how many rows it has");
  check((await rows.count()) < 200, `${await rows.count()} rows are in the page`);

  // Far down, and back by another order.
  const box = table.locator("..");
  await box.evaluate((element) => element.scrollTo(0, element.scrollHeight));
  await table.locator("tr[aria-rowindex='10001']").getByRole("link").waitFor();
  check((await rows.count()) < 200, `${await rows.count()} rows are in the page at its end`);
  await table.getByRole("button", { name: "Task" }).click();
  await page.waitForURL("**?sort=**");
  await box.evaluate((element) => element.scrollTo(0, 0));
  await table.locator("tr[aria-rowindex='2']").getByRole("link").waitFor();

  await page.getByRole("button", { name: "Succeeded" }).click();
  await page.getByText("No task matches").waitFor();
  await page.getByRole("button", { name: "Clear" }).click();
  await page.getByRole("searchbox", { name: "Filter" }).fill("nobody:knows");
  await page.getByRole("alert").getByText("nobody").waitFor();
  await page.getByRole("button", { name: "Clear" }).click();
  await page.locator(".scroll:not(.dim)").getByRole("checkbox").first().waitFor();

  // Two of them are cancelled at once, after a question.
  for (const name of ["0", "1"]) await table.getByRole("checkbox", { name: `Select ${many}/${name}`, exact: true }).check();
  await page.getByRole("button", { name: "Cancel 2 tasks …" }).click();
  await page.getByRole("dialog").getByText(`lepton cancel ${many}/0 ${many}/1`).waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Cancel 2 tasks" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.getByRole("button", { name: "Cancelled", exact: true }).click();
  await page.getByText("2 in total.").waitFor();
});
