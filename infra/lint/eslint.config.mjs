// infra/lint.sh names the files. Types are checked by the dashboard's build, so no rule here needs them.
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  {
    files: ["**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}"],
    extends: [js.configs.recommended],
    rules: { eqeqeq: ["error", "smart"] },
  },
  { files: ["**/*.{ts,mts,cts,tsx}"], extends: [typescript.configs.recommended] },
  { files: ["**/*.{js,mjs,cjs}"], languageOptions: { globals: globals.node } },
  // A browser test runs in Node and hands functions to the page.
  { files: ["tests/**/Browser/**"], languageOptions: { globals: globals.browser } },
);
