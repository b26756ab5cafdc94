// Real FastAPI and Gradio programs with two replicas each work in a browser.
import { at, look } from "./browser.mjs";

const fastApi = `
import os, fastapi, uvicorn
from fastapi.responses import HTMLResponse
app = fastapi.FastAPI()

@app.get("/items/", response_class=HTMLResponse)
def items():
    return '<form method="post" action="../greet"><input name="name"><button>Send</button></form>'

@app.post("/greet")
def greet(name: str = fastapi.Form()):
    return {"hello": name, "root": os.environ["LEPTON_ROOT_PATH"]}

uvicorn.run(app, port=int(os.environ["PORT"]))
`;

const gradio = `
import os, gradio as gr
with gr.Blocks() as app:
    count, said = gr.State(0), gr.Markdown()
    gr.Button("Count").click(lambda n: (n + 1, f"counted {n + 1}"), count, [count, said])
app.launch(server_port=int(os.environ["PORT"]), ssr_mode=False)
`;

await look(async (open, check) => {
  const dashboard = await open();
  async function deploy(name, program, requests) {
    const body = JSON.stringify({
      apiVersion: "lepton.dev/v1",
      kind: "Service",
      name,
      run: { command: [process.env.LEPTON_TEST_APPS, "-c", program], env: { GRADIO_ANALYTICS_ENABLED: "False" } },
      resources: { cpus: 1, memory: "768MiB" },
      replicas: 2,
      requests,
      update: { steady: "0s" },
    });
    const headers = { "Content-Type": "application/json" };
    const answer = await fetch(at("/api/v1/services"), { method: "POST", headers, body });
    if (!answer.ok) throw new Error(await answer.text());
    await dashboard.goto(at(`/service/default/${name}`));
    const state = dashboard.locator(".title").getByText(/^(Ready|Failing)$/);
    if ((await state.textContent({ timeout: 400_000 })) === "Failing") {
      throw new Error(await dashboard.locator("main").innerText());
    }
    return answer.json();
  }

  const page = await open();
  // Gradio's page asks other hosts for fonts.
  await page.route(({ hostname }) => !/(^127\.0\.0\.1|\.localhost)$/.test(hostname), (route) => route.abort());

  const api = await deploy("api", fastApi);
  for (const address of [api.address, api.pageAddress]) {
    await page.goto(`${address}items`);
    check(page.url() === `${address}items/`, `the redirect led to ${page.url()}`);
  }
  await page.getByRole("textbox").fill("Ann");
  await page.getByRole("button").click();
  await page.getByText('{"hello":"Ann","root":"/services/default/api"}').waitFor();

  const counter = await deploy("counter", gradio, { affinity: { cookie: true } });
  await page.goto(counter.pageAddress);
  for (let count = 1; count <= 6; count++) {
    await page.getByRole("button", { name: "Count" }).click();
    await page.getByText(`counted ${count}`).waitFor();
  }
});
