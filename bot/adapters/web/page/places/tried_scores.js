// The fields in Grades with which a student tries scores. The nodes calculate the total.

import { query } from "../actions.js";
import { Blocks } from "../blocks.js";
import { CONTROLS } from "../overview.js";
import { _ } from "../texts.js";
import { html, useEffect, useState } from "../ui.js";

/** @import { PlaceView, ScoreField, TriedScores } from "../action_types.js" */

const PAUSE_MS = 250;

/** @param {PlaceView} view */
export function useTriedScores(view) {
  const [isOpen, setOpen] = useState(false);
  return {
    button: html`<button type="button" class="button" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${_("Try a score")}</button>`,
    fields: isOpen && view.triesScores && html`<${Scores} view=${view} />`,
  };
}

/** @param {{view: PlaceView}} props a new view can have new grades */
function Scores({ view }) {
  const [entered, setEntered] = useState(/** @type {Record<string, string>} */ ({}));
  const [tried, setTried] = useState(/** @type {TriedScores | null} */ (null));
  const [failure, setFailure] = useState("");
  useEffect(() => {
    const reading = new AbortController();
    const scores = Object.entries(entered).map(([assignment, typed]) => ({ assignment, typed }));
    const read = () =>
      query("try_scores", { scores }, { signal: reading.signal }).then(
        (result) => {
          setTried(result);
          setFailure("");
        },
        (error) => reading.signal.aborted || setFailure(error.message),
      );
    const timer = setTimeout(read, tried ? PAUSE_MS : 0);
    return () => {
      clearTimeout(timer);
      reading.abort();
    };
  }, [entered, view]);
  // The total must not cover the field in which the student types.
  useEffect(() => {
    document.querySelector(".tried-score input:focus")?.scrollIntoView({ block: "nearest" });
  }, [tried]);

  /** @param {ScoreField} field */
  function row({ assignment, title, maximum, earned, error }) {
    const id = `try-${assignment}`;
    /** @param {{target: HTMLInputElement}} event */
    const enter = ({ target: { value } }) => setEntered((before) => ({ ...before, [assignment]: value }));
    return html`
      <div class="tried-score" key=${id}>
        <label for=${id}>${title}</label>
        <input id=${id} class="input" inputmode="decimal" autocomplete="off" maxlength="20" placeholder=${earned}
          value=${entered[assignment] ?? ""} aria-invalid=${Boolean(error)} aria-describedby="${id}-maximum ${id}-error" onInput=${enter} />
        <span id="${id}-maximum">/ ${maximum}</span>
        <p id="${id}-error" class="field-error" aria-live="polite">${error}</p>
      </div>`;
  }
  return html`
    <div class="tried-scores" role="group" aria-label=${_("Try a score")}>
      <p class="field-hint">${tried || failure ? _("Type points to see your total with them. Nothing is saved.") : _("Loading…")}</p>
      ${tried?.fields.map(row)}
      <div class="tried-total" role="status" tabindex="0">
        ${failure ? html`<p class="field-error">${failure}</p>` : tried && html`<${Blocks} blocks=${tried.answer} controls=${CONTROLS} />`}
      </div>
    </div>`;
}
