// The server is restarted: what was seen stays, its age is told, and the pages go on by themselves.
import { createInterface } from "node:readline";
import { at, look } from "./browser.mjs";

const answers = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
/** Whoever started this script does what the line says, and answers. */
const tell = async (line) => {
  console.log(line);
  await answers.next();
};

await look(async (open, check) => {
  const page = await open();
  await page.goto(at("/"));
  const region = page.getByRole("table", { name: "Regions" }).getByRole("link", { name: "us-east" });
  await region.waitFor();
  const list = await page.context().newPage();
  await list.goto(at("/tasks"));
  const task = list.getByRole("table", { name: "Tasks", exact: true }).getByRole("link").first();
  await task.waitFor();

  await tell("stop");
  for (const one of [page, list]) await one.getByText("The server does not answer").waitFor();
  check(await region.isVisible(), "the last picture is gone");
  check(await task.isVisible(), "the list is gone");

  await tell("start");
  for (const one of [page, list]) {
    await one.getByText("Live", { exact: true }).waitFor();
    await one.getByText("The server does not answer").waitFor({ state: "detached" });
  }
});
process.stdin.destroy();
