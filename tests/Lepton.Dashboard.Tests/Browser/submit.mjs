// A job is written, completed, mended and submitted on the page.
import { at, axe, look } from "./browser.mjs";

await look(async (open, check) => {
  const page = await open({ bypassCSP: true });
  await page.goto(at("/submit"));
  await page.getByText("The job would start now.").waitFor();
  const text = page.getByRole("textbox", { name: "Spec of the job, in YAML" });
  await text.focus();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText("apiVersion: lepton.dev/v1\nkind: Task\nname: typed\nrun: {command: [echo, typed on the page]}\nresorces: {cpus: 0.5}");
  await page.getByRole("button", { name: "Line 5" }).waitFor();
  check(await page.getByRole("button", { name: "Submit job", exact: true }).isDisabled(), "a spec with errors can be submitted");
  await page.addScriptTag({ path: axe });
  const { violations } = await page.evaluate(() => globalThis.axe.run());
  for (const v of violations) check(false, `${v.id}: ${v.nodes.map((n) => `${n.html} ${n.failureSummary}`).join(" | ")}`);

  await page.getByRole("button", { name: "Line 5" }).press("Enter");
  await page.keyboard.press("Shift+End");
  await page.keyboard.type("resou");
  await page.getByRole("option", { name: /^resources/ }).click();
  await page.keyboard.type("mem");
  await page.getByRole("option", { name: /^memory/ }).click();
  // Outside the editor, "g p" opens the Pools page.
  await page.keyboard.type("64MiB # no gpus");
  await page.getByText("The job would start now.").waitFor();
  await page.getByRole("button", { name: "Submit job", exact: true }).press("Enter");
  await page.waitForURL("**/jobs/**");
  await page.getByRole("heading", { name: "typed" }).waitFor();
  await page.getByLabel("Spec").getByText("memory: 64MiB").waitFor();

  // Another one like it begins with its spec.
  await page.getByRole("link", { name: "Edit and resubmit" }).click();
  await text.getByText("typed on the page").waitFor();
});
