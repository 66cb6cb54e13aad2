// The work on the sheets. `works.ts` loads only when there is some, and then sends it.

import { Kind } from "../queue";
import type { Receipt, Work } from "./works";

export const works: Kind<Work, { receipts: Receipt[] }> = new Kind({ next() {} } as any, {
  receipts: [] as Receipt[],
});
