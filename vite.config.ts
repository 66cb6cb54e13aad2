// Builds the page of the web chat. The result is committed, so that users need no Node.js.

import { defineConfig } from "vitest/config";

/** These are loaded by their names, which therefore have no hash. */
const NAMED = {
  early_keys: "desk/early_keys.ts",
  // As a worker of Vite, it would have its own copy of Temml, and the page would load that twice.
  trial: "viewer/trial.ts",
  worker: "worker/index.ts",
  base: "base.css",
};

export default defineConfig({
  root: "bot/adapters/web/page",
  // A course can be served below any path.
  base: "./",
  logLevel: "warn",
  build: {
    outDir: "../bundle",
    emptyOutDir: true,
    assetsDir: "static",
    target: ["chrome111", "firefox126", "safari16.4"],
    manifest: "manifest.json",
    license: { fileName: "static/licences.md" },
    modulePreload: { polyfill: false },
    // The Content Security Policy allows no inlined fonts.
    assetsInlineLimit: 0,
    rolldownOptions: {
      checks: { bundlerTimings: false },
      input: {
        index: "index.html",
        launch: "launch.html",
        offline: "offline.html",
        projector: "projector.html",
        ...NAMED,
      },
      output: {
        entryFileNames: ({ name }) => (name in NAMED ? "static/[name].js" : "static/[name]-[hash].js"),
        assetFileNames: ({ names }) =>
          names.includes("base.css") ? "static/base.css" : "static/[name]-[hash][extname]",
      },
    },
  },
  test: { root: "tests/bot/web/page", testTimeout: 120_000 },
});
