// Lint rules for the web client's scripts. .ci/install installs the packages outside the tree and
// names their folder in NODE_PATH, which only require searches.
import { createRequire } from "node:module";

const require = createRequire(import.meta.url), js = require("@eslint/js"), globals = require("globals");

export default [
  js.configs.recommended,
  { ignores: ["**/*-worker.js"], languageOptions: { globals: globals.browser } },
  { files: ["**/*-worker.js"], languageOptions: { globals: { ...globals.worker, ...globals.sharedWorker } } },
  { files: ["**/*.cjs"], languageOptions: { globals: globals.node } },
  { files: ["node/web/static/dialogs.js"], rules: { "preserve-caught-error": "off" } }, // its errors are messages for the user
];
