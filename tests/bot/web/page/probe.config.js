// Builds the page with the further module `static/probe.js`, which shares the page's state.

import { mergeConfig } from "vite";
import page from "../../../../vite.config.ts";

/** The page loads it at once, because a test may use it offline. */
const script = { tag: "script", attrs: { type: "module", src: "static/probe.js" }, injectTo: "head" };

export default mergeConfig(page, {
  plugins: [
    { name: "probe", transformIndexHtml: (_html, { path }) => (path === "/index.html" ? [script] : []) },
  ],
  build: {
    rolldownOptions: {
      input: { probe: `${import.meta.dirname}/probe.js` },
      preserveEntrySignatures: "allow-extension",
      output: {
        entryFileNames: ({ name }) => (name === "probe" ? "static/probe.js" : "static/[name]-[hash].js"),
      },
    },
  },
});
