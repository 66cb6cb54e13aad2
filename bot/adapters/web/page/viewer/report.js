// The report of a test run: a row for each test, with its output below it.

import { _ } from "../texts.js";
import { html } from "../ui.js";
import { elementsOf, textOf } from "./elements.js";

/** @import { Element } from "./view.js" */

const MARKS = { passed: "✓", failed: "✗", skipped: "–", "": "" };
/** More failures than these begin closed, so that the list stays readable. */
const OPEN_MAX = 3;

/** @param {Element} root */
export function report(root) {
  const tests = elementsOf(root);
  const failed = tests.filter(({ status }) => status === "failed");
  const hasTests = tests.some(({ status }) => status);
  const open = hasTests ? failed.slice(0, OPEN_MAX) : tests;
  return html`<div class="report">
    <h3>${root.label}</h3>
    <ul>${tests.map((test) => html`<li class=${test.status}>${row(test, open.includes(test))}</li>`)}</ul>
  </div>`;
}

/**
 * @param {Element} test
 * @param {boolean} isOpen
 */
function row(test, isOpen) {
  const words = { passed: _("Passed"), failed: _("Failed"), skipped: _("Skipped"), "": "" };
  const title = html`
    <span class="status" aria-hidden="true">${MARKS[test.status]}</span>
    ${test.status && html`<span class="visually-hidden">${words[test.status]}: </span>`}
    <span class="name">${test.name}${test.remark && html` <small>${test.remark}</small>`}</span>`;
  const texts = elementsOf(test).map((text) => html`<pre>${textOf(text)}</pre>`);
  if (texts.length === 0) return html`<div class="test">${title}</div>`;
  return html`<details open=${isOpen}><summary class="test">${title}</summary>${texts}</details>`;
}
