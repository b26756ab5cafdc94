import path from "node:path";
import { defineConfig } from "vitepress";
import { sidebar } from "../navigation.mjs";
import { root, writePages } from "../pages.mjs";

// Git, the linters and the tests all skip folders named obj.
const work = path.join(root, "infra/site/obj");
writePages(path.join(work, "pages"));

export default defineConfig({
  title: "Lepton",
  description: "A scheduler for GPUs in several regions",
  srcDir: path.join(work, "pages"),
  cacheDir: path.join(work, "cache"),
  outDir: path.join(root, "artifacts/site"),
  // Code blocks are small enough for output of 80 columns.
  head: [["style", {}, ".vp-doc div[class*='language-'] { --vp-code-font-size: 13px; }"]],
  ignoreDeadLinks: "localhostLinks",
  // One script holds the navigation, instead of each page.
  metaChunk: true,
  // The search index is one large script, which loads at the first search.
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  // The pages are plain Markdown: brackets and braces are text, and anchors are those of GitHub.
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify: (text) => text.trim().toLowerCase().replace(/[^\p{L}\p{N}_\- ]/gu, "").replaceAll(" ", "-") },
    config(markdown) {
      markdown.renderer.rules.code_inline = (tokens, at) =>
        `<code v-pre>${markdown.utils.escapeHtml(tokens[at].content)}</code>`;
    },
  },
  themeConfig: {
    nav: [{ text: "Manual", link: "/manual/" }, { text: "Changelog", link: "/CHANGELOG" }],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: "local" },
  },
});
