// Compare ranks, draws and filters the tasks of several jobs, and keeps its settings in the address.
import { at, curves, look, sweep } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open();
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const chart = (name) => page.getByRole("img", { name, exact: true }).waitFor();
  const best = (label) => page.getByRole("link", { name: `★ ${label}`, exact: true }).waitFor();

  await page.goto(at(`/compare/${curves}`));
  await chart("loss: 4 curves");
  await chart("acc: 4 curves");
  await page.getByLabel("Rank by").selectOption("loss");
  await best("train/1");
  await page.getByRole("cell", { name: "Stopped early", exact: true }).waitFor();

  // Task 0 has the lowest loss at its second step, and a higher one at its end.
  await press("Best");
  await best("train/0");
  await page.getByRole("columnheader", { name: "acc (max)" }).waitFor();
  await page.getByText("last 0.4, min 0.1, max 0.4").waitFor();

  await press("Log");
  await page.getByLabel("Smoothing").fill("0.5");
  await page.getByLabel(`Curve of ${curves}/2`).check();
  await page.reload();
  await chart("loss: 1 curve");
  await best("train/0");
  check((await page.getByRole("button", { name: "Log", pressed: true }).count()) === 1, "the scale was lost");
  check((await page.getByLabel("Smoothing").inputValue()) === "0.5", "the smoothing was lost");
  await press("Clear selection");

  const grip = page.locator(".parallel .grip").first();
  await grip.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await grip.boundingBox();
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width / 2, y + height);
  await page.mouse.up();
  await chart("loss: 2 curves");
  await press("Clear ranges");

  await page.getByLabel("Add a job").selectOption(sweep);
  await page.getByRole("heading", { name: "8 tasks" }).waitFor();
  await best("curves/0");
  await press("Remove curves");
  await page.getByRole("heading", { name: "4 tasks" }).waitFor();

  await page.goto(at(`/compare/${curves}?smooth=much&top=-1&value=x&range=a:b&scale=log&x=time`));
  await chart("loss: 4 curves");

  await page.goto(at(`/jobs/${curves}`));
  await page.getByRole("cell", { name: "Stopped early", exact: true }).waitFor();
  await page.getByText(`lepton keep ${curves}`).waitFor();

  await page.goto(at("/"));
  await page.getByRole("img", { name: /^Tasks: Running tasks \d/ }).waitFor();
});
