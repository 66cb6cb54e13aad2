// A worker that typesets a formula, and reports only the size of the result. The page can end it at any time.

import temml from "temml";

/** The page imports this module only for its address. A worker of Vite would have its own copy of Temml. */
export const address = import.meta.url;

function sizeOf({ latex, displayMode }: { latex: string; displayMode: boolean }) {
  try {
    return temml.renderToString(latex, { displayMode, throwOnError: true }).length;
  } catch {
    return Infinity;
  }
}

if (!globalThis.document) {
  addEventListener("message", ({ data }) => postMessage(sizeOf(data)));
  // Says that it is ready. The first formula is slow, so its time must not count.
  postMessage(sizeOf({ latex: "\\frac{x^2}{2}", displayMode: true }));
}
