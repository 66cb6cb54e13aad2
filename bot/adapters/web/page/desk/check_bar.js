// Chooses the graded work to go through: by question, grader or comment.

import { query } from "../actions.js";
import { RequestError } from "../api.js";
import { _ } from "../texts.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui.js";
import { goToChecked, goToPile } from "./actions.js";
import { checked, matchingWork } from "./checked_work.js";
import { entrance, setBookmark } from "./entrance.js";
import { shownScore } from "./points.js";
import { isLeaving, nameOf, pieceOf, shownDesk } from "./steps.js";

/** @import { Check } from "./entrance.js" */

export function beginCheck() {
  const desk = shownDesk();
  const at = desk?.work?.isGraded ? desk.work.submission : "";
  setBookmark({ check: { part: desk?.part ?? "", grader: "", comment: "", at }, origin: "" });
}

/** @param {{check: Check, hidesNames: boolean}} props */
export function CheckBar({ check, hidesNames }) {
  const { assignment } = entrance.state.bookmark.pile;
  const { list, changes } = checked.state;
  const [error, setError] = useState("");
  useLayoutEffect(() => () => checked.set({ list: null }), [assignment, hidesNames]);
  useEffect(() => {
    const wanted = new AbortController();
    setError("");
    query("work_to_check", { assignment }, { signal: wanted.signal }).then(
      (list) => wanted.signal.aborted || checked.set({ list }),
      (error) => {
        if (wanted.signal.aborted) return;
        if (!(error instanceof RequestError)) throw error;
        setError(error.message);
      },
    );
    return () => wanted.abort();
  }, [assignment, hidesNames, changes]);

  // A choice waits for the list, and for a piece that is still being opened.
  const hasChosen = useRef(!check.at);
  const pieces = matchingWork();
  useLayoutEffect(() => {
    if (!hasChosen.current || !list || isLeaving()) return;
    hasChosen.current = false;
    const at = check.at || pieces[0]?.submission;
    if (at && nameOf({ submissionId: at, part: check.part }) !== pieceOf(shownDesk())) goToChecked(at);
    else if (at) setBookmark({ check: { ...check, at } });
  });

  /** @type {(name: keyof Check, label: string, none: string, options: string[][]) => unknown} */
  function choice(name, label, none, options) {
    /** @param {{target: HTMLSelectElement}} event */
    function onChange({ target }) {
      hasChosen.current = true;
      setBookmark({
        check: { ...check, at: "", ...(name === "part" && { comment: "" }), [name]: target.value },
      });
    }
    const isListed = options.some(([value]) => value === check[name]);
    return html`<label class="field"><span class="field-label">${label}</span>
      <select class="input" value=${check[name]} onChange=${onChange}>
        ${none && html`<option value="">${none}</option>`}
        ${!isListed && (check[name] || !none) && html`<option value=${check[name]}>…</option>`}
        ${options.map(([value, text]) => html`<option key=${value} value=${value}>${text}</option>`)}
      </select>
    </label>`;
  }

  const parts = list?.pieces.flatMap((each) => each.parts) ?? [];
  /** @param {string[]} names */
  const distinct = (names) => [...new Set(names)].filter(Boolean).map((name) => [name, name]);
  const questions = distinct(parts.map(({ name }) => name));
  const comments = (list?.comments ?? []).filter(
    ({ criterion }) => !check.part || !criterion || criterion === check.part,
  );
  const scored = pieces.map(({ submission, label, parts }) => {
    const { earned = null, maximum = 0, grader } = parts.find(({ name }) => name === check.part) ?? {};
    return [
      submission,
      [label, earned !== null && shownScore({ earned, maximum }), grader].filter(Boolean).join(" · "),
    ];
  });
  const number = pieces.findIndex(({ submission }) => submission === check.at) + 1;
  const position = number
    ? _("Submission {number} of {count}", { number, count: pieces.length })
    : _("Submissions");
  return html`<section class="desk-check-bar" aria-label=${_("Check graded work")}>
    ${questions.length > 0 && choice("part", _("Question"), _("All parts"), questions)}
    ${choice("grader", _("Grader"), _("All"), distinct(parts.map(({ grader }) => grader).sort()))}
    ${choice(
      "comment",
      _("Comment"),
      _("All"),
      comments.map(({ id, label }) => [id, label]),
    )}
    ${pieces.length > 0 ? choice("at", position, "", scored) : html`<p role="status">${error || (list ? _("No graded work fits this choice.") : _("Loading…"))}</p>`}
    <button type="button" class="button" onClick=${() => goToPile({ assignment, part: check.part })}>${_("Continue grading")}</button>
  </section>`;
}
