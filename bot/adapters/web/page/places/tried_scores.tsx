// The fields in Grades with which a student tries scores. The nodes calculate the total.

import type { TargetedEvent } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { PlaceView, ScoreField, TriedScores } from "../action_types";
import { query } from "../actions";
import { Blocks } from "../blocks";
import { revealField } from "../field_in_view";
import { CONTROLS } from "../overview";
import { _ } from "../texts";

const PAUSE_MS = 250;

export function useTriedScores(view: PlaceView) {
  const [isOpen, setOpen] = useState(false);
  return {
    button: (
      <button type="button" class="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {_("Try a score")}
      </button>
    ),
    fields: isOpen && view.triesScores && <Scores view={view} />,
  };
}

/** @param props a new view can have new grades */
function Scores({ view }: { view: PlaceView }) {
  const [entered, setEntered] = useState<Record<string, string>>({});
  const [tried, setTried] = useState<TriedScores | null>(null);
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
  useEffect(revealField, [tried]);

  function row({ assignment, title, maximum, earned, error }: ScoreField) {
    const id = `try-${assignment}`;
    const enter = ({ currentTarget: { value } }: TargetedEvent<HTMLInputElement>) =>
      setEntered((before) => ({ ...before, [assignment]: value }));
    return (
      <div class="tried-score" key={id}>
        <label for={id}>{title}</label>
        <input
          id={id}
          class="input"
          inputmode="decimal"
          autocomplete="off"
          maxlength={20}
          placeholder={earned}
          value={entered[assignment] ?? ""}
          aria-invalid={Boolean(error)}
          aria-describedby={`${id}-maximum ${id}-error`}
          onInput={enter}
        />
        <span id={`${id}-maximum`}>/ {maximum}</span>
        <p id={`${id}-error`} class="field-error" aria-live="polite">
          {error}
        </p>
      </div>
    );
  }
  return (
    <div class="tried-scores" role="group" aria-label={_("Try a score")}>
      <p class="field-hint">
        {tried || failure ? _("Type points to see your total with them. Nothing is saved.") : _("Loading…")}
      </p>
      {tried?.fields.map(row)}
      <div class="tried-total" role="status" tabindex={0}>
        {failure ? (
          <p class="field-error">{failure}</p>
        ) : (
          tried && <Blocks blocks={tried.answer} controls={CONTROLS} />
        )}
      </div>
    </div>
  );
}
