// A map's bar moves while no task changes, its first error is text, and its failed items can be retried.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { at, axe, look } from "./browser.mjs";

const folder = mkdtempSync(join(tmpdir(), "lepton-map-"));

// The worker holds its last item until the file "go" exists. Item 1 fails until then.
const spec = `
apiVersion: lepton.dev/v1
kind: Job
name: squares
tasks:
  - name: square
    map: {count: 4, workers: 1}
    resources: {cpus: 0.1, memory: 64MiB}
    run:
      script: |
        while read -r request; do
          i=$(echo "$request" | tr -c '0-9' ' ' | awk '{print $1}')
          while [ $i = 3 ] && [ ! -e ${folder}/go ]; do sleep 0.1; done
          if [ $i = 1 ] && [ ! -e ${folder}/go ]; then echo '{"index": 1, "error": "<b>too odd</b>"}'
          else echo "{\\"index\\": $i, \\"result\\": $((i * i))}"; fi
        done
`;

await look(async (open, check) => {
  const page = await open({ viewport: { width: 1280, height: 800 }, bypassCSP: true });
  const progress = page.getByRole("region", { name: "Progress", exact: true });
  const bar = (counts) => progress.getByRole("img", { name: `square, 4 items: ${counts}`, exact: true }).waitFor();
  const headers = { "Content-Type": "application/yaml" };
  const { job } = await (await page.request.post(at("/api/v1/tasks"), { headers, data: spec })).json();

  await page.goto(at(`/jobs/${job}`));
  await bar("2 succeeded, 1 failed, 1 running");
  await progress.getByText("<b>too odd</b>").waitFor();
  writeFileSync(join(folder, "go"), "");
  await bar("3 succeeded, 1 failed");
  const retry = page.getByRole("button", { name: "Retry failed items …" });
  await retry.waitFor();
  await page.addScriptTag({ path: axe });
  const { violations } = await page.evaluate(() => globalThis.axe.run());
  for (const { id, nodes } of violations) check(false, `${id}: ${nodes[0].html}`);

  await retry.click();
  await page.getByRole("button", { name: "Retry failed items", exact: true }).click();
  await bar("4 succeeded");
});
rmSync(folder, { recursive: true });
