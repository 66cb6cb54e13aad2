// Builds the page of the web chat. The result is committed, so that users need no Node.js.

import { defineConfig, type Plugin } from "vitest/config";

/** It must not wait for the rest of the page, with which Vite would merge a script of index.html. */
const earlyKeys: Plugin = {
  name: "early keys",
  transformIndexHtml(_html, { path, bundle = {} }) {
    const chunk = Object.values(bundle).find((each) => each.type === "chunk" && each.name === "early_keys");
    const attrs = { type: "module", src: `./${chunk?.fileName}`, async: true };
    return path === "/index.html" ? [{ tag: "script", attrs, injectTo: "head" }] : [];
  },
};

export default defineConfig({
  root: "bot/adapters/web/page",
  // A course can be served below any path.
  base: "./",
  logLevel: "warn",
  plugins: [earlyKeys],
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
        early_keys: "desk/early_keys.ts",
        // The server finds these in the manifest.
        worker: "worker/index.ts",
        base: "base.css",
      },
      // The worker for formulas needs Temml without the rest of the page.
      output: { codeSplitting: { groups: [{ name: "temml", test: /temml\.m?js$/ }] } },
    },
  },
  test: { root: "tests/bot/web/page", testTimeout: 120_000 },
});
