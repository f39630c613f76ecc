// The rules with which `make lint` checks all JavaScript files. The tools are in .venv (scripts/lint/package.json).
import { createRequire } from "node:module";

const load = createRequire(new URL(".venv/javascript/", import.meta.url));
const globals = load("globals");

export default [
  { ignores: [".*/", "build/", "dist/", "node/folkmoot/web/static/vendor/"] },
  load("@eslint/js").configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      // The protocol names control characters, and patterns repeat that.
      "no-control-regex": "off",
      // `== null` also matches undefined, which is meant.
      eqeqeq: ["error", "always", { null: "ignore" }],
      // `const { secret, ...rest } = value` is how a field is left out.
      "no-unused-vars": ["error", { ignoreRestSiblings: true, argsIgnorePattern: "^_" }],
    },
  },
  {
    files: ["node/**"],
    languageOptions: { globals: globals.browser },
    // What members write must stay text, so no page may run text as code.
    rules: { "no-eval": "error", "no-implied-eval": "error", "no-new-func": "error", "no-script-url": "error" },
  },
  { files: ["node/folkmoot/web/static/pages/worker.js"], languageOptions: { globals: globals.serviceworker } },
  { files: ["tests/pages/**"], languageOptions: { globals: { ...globals.browser, arguments: false, axe: false } } },
  { files: ["scripts/**", "bench/**", "docs/examples/*.mjs", "tests/**/*.mjs", "*.mjs"], languageOptions: { globals: globals.node } },
];
