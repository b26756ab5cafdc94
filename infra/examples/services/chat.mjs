// Prints the answer of the chat service as it comes. Ctrl-C ends the work at the replica too.
//   npm install openai && node chat.mjs ADDRESS QUESTION [MAX_TOKENS]
import OpenAI from "openai";

const [address, question, most = "200"] = process.argv.slice(2);
const baseURL = address.replace(/\/?$/, "/v1");
const client = new OpenAI({ baseURL, apiKey: process.env.LEPTON_TOKEN ?? "none" });
const stream = await client.chat.completions.create({
  model: (await client.models.list()).data[0].id,
  messages: [{ role: "user", content: question }],
  max_tokens: Number(most),
  temperature: 0,
  stream: true,
});
process.once("SIGINT", () => stream.controller.abort());
for await (const chunk of stream) process.stdout.write(chunk.choices[0]?.delta.content ?? "");
console.log();
