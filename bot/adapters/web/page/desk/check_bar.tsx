// Chooses the graded work to go through: by question, grader or comment.

import type { TargetedEvent } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { query } from "../actions";
import { RequestError } from "../api";
import { _ } from "../texts";
import { goToChecked, goToPile } from "./actions";
import { checked, matchingWork } from "./checked_work";
import { type Check, entrance, setBookmark } from "./entrance";
import { shownScore } from "./points";
import { isLeaving, nameOf, pieceOf, shownDesk } from "./steps";

export function beginCheck() {
  const desk = shownDesk();
  const at = desk?.work?.isGraded ? desk.work.submission : "";
  setBookmark({ check: { part: desk?.part ?? "", grader: "", comment: "", at }, origin: "" });
}

export function CheckBar({ check, hidesNames }: { check: Check; hidesNames: boolean }) {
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

  function choice(name: keyof Check, label: string, none: string, options: string[][]) {
    function onChange({ currentTarget }: TargetedEvent<HTMLSelectElement>) {
      hasChosen.current = true;
      setBookmark({
        check: { ...check, at: "", ...(name === "part" && { comment: "" }), [name]: currentTarget.value },
      });
    }
    const isListed = options.some(([value]) => value === check[name]);
    return (
      <label class="field">
        <span class="field-label">{label}</span>
        <select class="input" value={check[name]} onChange={onChange}>
          {none && <option value="">{none}</option>}
          {!isListed && (check[name] || !none) && <option value={check[name]}>…</option>}
          {options.map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      </label>
    );
  }

  const parts = list?.pieces.flatMap((each) => each.parts) ?? [];
  const distinct = (names: string[]) => [...new Set(names)].filter(Boolean).map((name) => [name, name]);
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
  return (
    <section class="desk-check-bar" aria-label={_("Check graded work")}>
      {questions.length > 0 && choice("part", _("Question"), _("All parts"), questions)}
      {choice("grader", _("Grader"), _("All"), distinct(parts.map(({ grader }) => grader).sort()))}
      {choice(
        "comment",
        _("Comment"),
        _("All"),
        comments.map(({ id, label }) => [id, label]),
      )}
      {pieces.length > 0 ? (
        choice("at", position, "", scored)
      ) : (
        <p role="status">{error || (list ? _("No graded work fits this choice.") : _("Loading…"))}</p>
      )}
      <button type="button" class="button" onClick={() => goToPile({ assignment, part: check.part })}>
        {_("Continue grading")}
      </button>
    </section>
  );
}
