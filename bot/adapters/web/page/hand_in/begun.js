// The work on the sheets. `works.js` loads only when there is some, and then sends it.

import { Kind } from "../queue.js";

/** @import { Receipt, Work } from "./works.js" */

/** @type {Kind<Work, {receipts: Receipt[]}>} */
export const works = new Kind(/** @type {any} */ ({ next() {} }), {
  receipts: /** @type {Receipt[]} */ ([]),
});
