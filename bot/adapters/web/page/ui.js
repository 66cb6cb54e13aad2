// Preact and htm, for the other modules.

import htm from "./vendor/htm.js";
import { h } from "./vendor/preact.js";

// When a component is removed, `useEffect` cleans up only after the next paint. A clean-up that moves the
// focus or changes what is shown belongs in `useLayoutEffect`.
export { useEffect, useLayoutEffect, useMemo, useRef, useState } from "./vendor/hooks.js";
export { h, render } from "./vendor/preact.js";

export const html = htm.bind(h);
