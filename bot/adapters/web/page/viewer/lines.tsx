// Code with line numbers, and the comments on its lines.

import { useMemo } from "preact/hooks";
import { children, elementsOf } from "./elements";
import { pinnedRows } from "./pins";
import type { Element, Pin } from "./view";

export function Lines({ code, pins = [] }: { code: Element; pins?: Pin[] }) {
  const lines = useMemo(
    () =>
      elementsOf(code).map((line, at) => (
        <>
          <span class="number" data-number={at + 1} />
          <code>{line.children.length ? children(line, null) : "\n"}</code>
        </>
      )),
    [code],
  );
  return (
    <div class={`lines ${code.wraps ? "wraps" : ""}`} style={{ "--digits": String(lines.length).length }}>
      {pinnedRows("line", lines, pins)}
    </div>
  );
}
