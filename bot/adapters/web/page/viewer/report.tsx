// The report of a test run: a row for each test, with its output below it.

import { _ } from "../texts";
import { elementsOf, textOf } from "./elements";
import type { Element } from "./view";

const MARKS = { passed: "✓", failed: "✗", skipped: "–", "": "" };
/** More failures than these begin closed, so that the list stays readable. */
const OPEN_MAX = 3;

export function report(root: Element) {
  const tests = elementsOf(root);
  const failed = tests.filter(({ status }) => status === "failed");
  const hasTests = tests.some(({ status }) => status);
  const open = hasTests ? failed.slice(0, OPEN_MAX) : tests;
  return (
    <div class="report">
      <h3>{root.label}</h3>
      <ul>
        {tests.map((test) => (
          <li class={test.status}>{row(test, open.includes(test))}</li>
        ))}
      </ul>
    </div>
  );
}

function row(test: Element, isOpen: boolean) {
  const words = { passed: _("Passed"), failed: _("Failed"), skipped: _("Skipped"), "": "" };
  const title = (
    <>
      <span class="status" aria-hidden="true">
        {MARKS[test.status]}
      </span>
      {test.status && <span class="visually-hidden">{words[test.status]}: </span>}
      <span class="name">
        {test.name}
        {test.remark && (
          <>
            {" "}
            <small>{test.remark}</small>
          </>
        )}
      </span>
    </>
  );
  const texts = elementsOf(test).map((text) => <pre>{textOf(text)}</pre>);
  if (texts.length === 0) return <div class="test">{title}</div>;
  return (
    <details open={isOpen}>
      <summary class="test">{title}</summary>
      {texts}
    </details>
  );
}
