// 2,000 nodes with 40,000 attempts: the page holds only the rows in view, finds a job, and shows names as text.
import { at, look } from "./browser.mjs";

const [now, minute, markup] = [Date.now(), 60_000, "<img src=x onerror=alert(1)>"];
const time = (minutesAgo) => new Date(now - minutesAgo * minute).toISOString();
const jobs = Array.from({ length: 2000 }, (_, n) => (
  { id: `us-east.J${n}`, name: n === 1234 ? markup : `job-${n}`, team: "t", queue: `q${n % 5}` }));
const attempts = jobs.flatMap(({ id }, n) => Array.from({ length: 20 }, (_, task) => ({
  job: id,
  task,
  node: `r${n % 4}/n${n}`,
  devices: 4,
  startedAt: time(60 - (task >> 1) * 6),
  endedAt: time(55 - (task >> 1) * 6),
  end: task === 7 ? "Preempted" : "Completed",
})));
const reservations = [{ job: jobs[1234].id, node: "r2/n1234", devices: 8 }];
const json = { from: time(60), to: time(0), jobs, attempts, reservations, truncated: false };

await look(async (open, check) => {
  const page = await open();
  await page.route("**/api/v1/timeline*", (route) => route.fulfill({ json }));
  await page.goto(at("/timeline"));
  const rows = page.getByRole("group", { name: "Nodes" });
  await rows.getByRole("button", { name: "r3" }).waitFor();
  check((await rows.getByText("500 nodes").count()) === 4, "the four regions are not summed up");

  await rows.getByRole("button", { name: "r3" }).click();
  await rows.evaluate((box) => box.scrollTo(0, box.scrollHeight));
  await rows.getByRole("link", { name: /^job-1999,/ }).first().waitFor();
  const drawn = await rows.locator("*").count();
  check(drawn < 3000, `${drawn} elements are in the page`);

  await page.getByRole("searchbox", { name: "Filter" }).fill("onerror");
  await rows.getByRole("link", { name: `${markup}, queue q4, 8 × GPU, reserved` }).waitFor();
  await rows.getByRole("link", { name: /preempted$/ }).click();
  await page.waitForURL("**/jobs/us-east.J1234");
});
