// Builds the page with the further module `static/probe.js`, which shares the page's state.

import { mergeConfig } from "vite";
import page from "../../../../vite.config.ts";

const { entryFileNames } = page.build.rolldownOptions.output;

export default mergeConfig(page, {
  build: {
    rolldownOptions: {
      input: { probe: `${import.meta.dirname}/probe.js` },
      preserveEntrySignatures: "allow-extension",
      output: {
        entryFileNames: (chunk) => (chunk.name === "probe" ? "static/probe.js" : entryFileNames(chunk)),
      },
    },
  },
});
