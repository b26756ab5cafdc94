// A failed gang shows all that matters on the first screen, and its retry resumes or begins anew as chosen.
import { at, axe, look } from "./browser.mjs";

const spec = `
apiVersion: lepton.dev/v1
kind: Gang
name: crashes
gang: {size: 2}
resources: {cpus: 0.1, memory: 64MiB}
checkpoint: {every: 1s}
retry: {max: 0}
run:
  script: |
    case $LEPTON_TASK_ID in */1) exec sleep 3600 ;; esac
    printf 'redrawn\\r'
    echo "begins at $(cat "$CHECKPOINT_DIR/step" 2>/dev/null || echo 0)"
    printf 'total_steps 500\\nloss 0.9 1\\nloss 0.2 440\\n' >>"$LEPTON_METRICS_FILE"
    echo 440 >"$CHECKPOINT_DIR/step"
    echo '{"step": 440, "files": ["step"]}' >"$CHECKPOINT_DIR/manifest.json"
    echo '<b>the loss has diverged</b>'
    exit 1
`;

await look(async (open, check) => {
  const page = await open({ viewport: { width: 1280, height: 800 }, bypassCSP: true });
  const panel = (name) => page.getByRole("region", { name, exact: true });
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const headers = { "Content-Type": "application/yaml" };
  const { job } = await (await page.request.post(at("/api/v1/tasks"), { headers, data: spec })).json();

  await page.goto(at(`/jobs/${job}`));
  await page.getByRole("button", { name: "Retry …" }).waitFor();
  for (const path of [`/jobs/${job}`, `/tasks/${job}/0`]) {
    await page.goto(at(path));
    const shown = Object.entries({
      Progress: "440 of 500",
      Checkpoint: / ago$/,
      Goodput: "1 failure",
      Metrics: "last 0.2",
      Log: "begins at 0",
      Incidents: "<b>the loss has diverged</b>",
    }).map(([name, text]) => [name, panel(name).getByText(text).first()]);
    for (const [, text] of shown) await text.waitFor();
    for (const [name, text] of shown) {
      const { y, height } = await text.boundingBox();
      check(y + height <= 800, `${path}: ${name} is below the first screen`);
    }
    await page.addScriptTag({ path: axe });
    const { violations } = await page.evaluate(() => globalThis.axe.run());
    for (const { id, nodes } of violations) check(false, `${path}: ${id}: ${nodes[0].html}`);
  }

  for (const [choice, step] of [[undefined, 440], ["Begin anew", 0]]) {
    await page.goto(at(`/jobs/${job}`));
    await press("Retry …");
    if (choice) await press(choice);
    await press("Retry");
    await panel("Details").getByText("Retry of").waitFor();
    await panel("Log").getByText(`begins at ${step}`).waitFor();
    check(!(await panel("Log").innerText()).includes("redrawn"), "the log shows a line that was drawn over");
  }
});
