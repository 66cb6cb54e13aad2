// The editor of a comment. It does not block the work, so the grader can scroll, and click another place.

import type { TargetedEvent } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Desk, DeskComment, PieceKey } from "../action_types";
import { press } from "../outbox";
import { _ } from "../texts";
import { placeWords } from "../viewer/places";
import { chooseInEditor, closeEditor, editing, writeComment } from "./actions";
import { CommentText } from "./card";
import { commentNumbered, type Numbered } from "./digits";
import { leaveDesk } from "./entrance";
import { readPoints, shownChange, shownPoints, textOf } from "./points";
import { take } from "./steps";
import { keepTyped, type Typed, typedAt } from "./typed";

const GAP_PIXELS = 16;
const ONLY_HERE = /^\s*(only here|nur hier)(: ?|,? (?=[-−–+]))(?=\S)/i;
/** A number at the start, with a sign, or with a word for points. */
const NAMES_POINTS =
  /^[-−–—+]? ?[.,]?\p{N}|[\s([:][-−–—+][.,]?\p{N}|\b(minus|deduct|abzug|bonus):? \p{N}|\p{N} ?(%|(p|pts?|points?|marks?|punkte?|off)\b)/iu;

/** Moves the start of "-2 proof: Say why." into the fields while it is typed, where the grader sees it. */
function withStartInFields(entry: Typed, criteria: string[]): Typed {
  if (ONLY_HERE.test(entry.words))
    entry = { ...entry, onlyHere: true, words: entry.words.replace(ONLY_HERE, "") };
  const [start, points] = entry.words.match(/^([-−–+][\d.,]+):? /) ?? [];
  if (start && points && !entry.points) entry = { ...entry, points, words: entry.words.slice(start.length) };
  const criterion = criteria.find((name) => entry.words.toLowerCase().startsWith(`${name.toLowerCase()}: `));
  if (!criterion || !entry.points || entry.criterion) return entry;
  return { ...entry, criterion, words: entry.words.slice(criterion.length + 2) };
}

/** Puts the editor below the chosen place, or else above or beside it. */
function moveToPlace(editor: HTMLElement) {
  const place = document.querySelector(".work .pending")?.getBoundingClientRect();
  const area = document.querySelector(".desk-work")?.getBoundingClientRect();
  if (!area) return;
  const [width, height] = [editor.offsetWidth + GAP_PIXELS, editor.offsetHeight + GAP_PIXELS];
  let [left, top] = [area.right, area.top + 4 * GAP_PIXELS];
  if (place && place.bottom + height < innerHeight) [left, top] = [place.left, place.bottom + GAP_PIXELS];
  else if (place && place.top > height) [left, top] = [place.left, place.top - height];
  else if (place) left = place.right + width < area.right ? place.right + GAP_PIXELS : place.left - width;
  editor.style.setProperty("--left", `${Math.max(GAP_PIXELS, Math.min(left, area.right - width))}px`);
  editor.style.setProperty("--top", `${Math.max(0, Math.min(top, innerHeight - height))}px`);
}

function addLabel(points: number) {
  if (points < 0) return _("Deduct {points}", { points: shownPoints(-points) });
  return points > 0 ? _("Give a bonus of {points}", { points: shownPoints(points) }) : _("Add the comment");
}

export function Editor({ desk, piece, comments }: { desk: Desk; piece: PieceKey; comments: Numbered[] }) {
  const { key, comment } = editing.state;
  const form = useRef<HTMLFormElement>(null);
  const [error, setError] = useState({ field: "", text: "" });
  const current = (): Typed =>
    typedAt(key) ?? {
      key,
      words: comment?.words ?? "",
      points: shownChange(comment?.points ?? 0),
      criterion: comment?.criterion,
    };
  const entry = current();
  const criteria = desk.part ? [desk.part] : (desk.work?.parts ?? []).map(({ name }) => name);
  const shared = comment && !comment.onlyHere ? comment : null;
  const named = !comment && !entry.points && commentNumbered(comments, entry.words.trim());
  const call = `deductions:${desk.assignment}:comment=${comment?.id}`;
  const focus = (name: string) => (form.current?.elements.namedItem(name) as HTMLElement | null)?.focus();
  useLayoutEffect(() => {
    if (form.current) moveToPlace(form.current);
    focus("words");
    // Words that were typed outside the editor can begin with points too.
    if (!comment && entry.words) update({ words: current().words });
  }, [editing.state]);

  function update(changes: Partial<Typed>) {
    const changed = { ...current(), ...changes };
    // In pasted words, "only here:" can follow the points.
    const moved = withStartInFields(withStartInFields(changed, criteria), criteria);
    keepTyped(comment || !changes.words ? changed : moved);
    setError({ field: "", text: "" });
  }

  function refuse(field: string, text: string) {
    setError({ field, text });
    focus(field);
  }

  /** @param other takes its place */
  function deleteForAll(other?: DeskComment) {
    const asks = other
      ? _("Replace this comment in all grades with “{comment}”?", { comment: textOf(other) })
      : _("Delete this comment from all grades?");
    if (shared)
      take("delete_comment", { piece, id: shared.id, mergeInto: other?.id }, { typed: typedAt(key), asks });
    closeEditor();
  }

  function submit(event: Event) {
    event.preventDefault();
    const entry = current();
    const [words, points] = [entry.words.trim(), readPoints(entry.points ?? "", -1)];
    const criterion = points ? entry.criterion || (criteria.length === 1 ? criteria[0] : "") : "";
    const keepsPrice = points === shared?.points && (entry.criterion ?? "") === shared.criterion;
    if (named) return chooseInEditor(named);
    if (/^([-−+][\d.,]+)?$/.test(words)) return refuse("words", _("Write the comment first."));
    if (!entry.points?.trim() && words !== comment?.words && NAMES_POINTS.test(words))
      return refuse(
        "points",
        _("These words seem to name points. Type them here, such as -2, or 0 for none."),
      );
    if (Number.isNaN(points)) return refuse("points", _("Type -2 for a deduction, or +1 for a bonus."));
    if (points < 0 && criteria.length > 0 && !criterion && !keepsPrice)
      return refuse("criterion", _("Which criterion?"));
    const inWords = desk.work?.parts.find(({ name }) =>
      words.toLowerCase().startsWith(`${name.toLowerCase()}:`),
    );
    if (criterion && inWords && inWords.name !== criterion)
      return refuse(
        "words",
        _("The comment names {other}, but its points would count for {criterion}.", {
          other: inWords.name,
          criterion,
        }),
      );
    if (shared) {
      if (keepsPrice && words === shared.words) return closeEditor(true);
      const wording = { words, points, criterion: keepsPrice ? shared.criterion : criterion };
      const price = keepsPrice ? shared.price : `${criterion} ${shownChange(points)}`.trim();
      const asks = _("Replace this comment in all grades with “{comment}”?", {
        comment: textOf({ price, words }),
      });
      take("reword_comment", { piece, id: shared.id, wording }, { typed: typedAt(key), asks });
      return closeEditor();
    }
    writeComment(entry, { id: comment?.id ?? "", words, points, criterion });
    closeEditor();
  }

  function onKeyDown(event: KeyboardEvent) {
    const { key } = event;
    const target = event.target as HTMLTextAreaElement;
    if (event.isComposing || event.shiftKey) return;
    if (key === "Enter" && target.name) return submit(event);
    const stops = [
      ...(form.current?.querySelectorAll("textarea, .desk-known button") ?? []),
    ] as HTMLElement[];
    const isWithinText = target.name === "words" && target.selectionEnd < target.value.length;
    const next = stops[stops.indexOf(target) + ({ ArrowDown: 1, ArrowUp: -1 }[key] ?? NaN)];
    if (!next || isWithinText || !stops.includes(target)) return;
    event.preventDefault();
    next.focus();
  }

  const field = (name: "words" | "points" | "criterion") => ({
    name,
    class: "input",
    value: entry[name] ?? "",
    "aria-invalid": error.field === name,
    onInput: ({ currentTarget }: TargetedEvent<HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement>) =>
      update({ [name]: currentTarget.value }),
  });
  const submitLabel = named
    ? _("Use comment {number}", { number: named.label })
    : addLabel(readPoints(entry.points ?? "", -1));
  const title = comment ? _("Edit the comment") : _("New comment");
  return (
    <form
      class="card desk-editor"
      ref={form}
      aria-label={title}
      autocomplete="off"
      onSubmit={submit}
      onKeyDown={onKeyDown}
    >
      <h2>
        {title}
        {entry.place && <span> · {placeWords(entry.place)}</span>}
      </h2>
      <textarea {...field("words")} dir="auto" aria-label={_("Comment")} placeholder={_("-2 Say why.")} />
      <div class="desk-row">
        <label class="field desk-short">
          <span class="field-label">{_("Points")}</span>
          <input {...field("points")} placeholder="0" />
        </label>
        {criteria.length > 1 && (
          <label class="field">
            <span class="field-label">{_("Criterion")}</span>
            <select {...field("criterion")}>
              {["", ...criteria].map((name) => (
                <option value={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
      </div>
      {!comment && (
        <label class="desk-check">
          <input
            type="checkbox"
            name="onlyHere"
            checked={Boolean(entry.onlyHere)}
            onChange={(event) => update({ onlyHere: event.currentTarget.checked })}
          />
          {_("Only for this work")}
        </label>
      )}
      {error.text && (
        <p class="field-error" role="alert">
          {error.text}
        </p>
      )}
      <div class="buttons">
        <button class="button primary">{shared ? _("Change it for all…") : submitLabel}</button>
        <button type="button" class="button" onClick={() => closeEditor(true)}>
          {comment ? _("Cancel") : _("Discard")}
        </button>
      </div>
      {!comment && (
        <Known
          comments={matching(comments, entry.words)}
          label={_("Or use a saved comment")}
          onChoose={chooseInEditor}
        />
      )}
      {shared && (
        <OtherChanges
          others={comments.filter(({ id, onlyHere }) => id && id !== shared.id && !onlyHere)}
          call={call}
          onDelete={deleteForAll}
        />
      )}
    </form>
  );
}

function matching(comments: Numbered[], search: string) {
  const wanted = search.toLowerCase().split(/\s+/);
  return comments.filter(
    ({ id, label, words }) =>
      id && wanted.every((word) => word === label || words.toLowerCase().includes(word)),
  );
}

function Known({
  comments,
  label,
  onChoose,
}: {
  comments: Numbered[];
  label: string;
  onChoose: (comment: DeskComment) => void;
}) {
  if (comments.length === 0) return null;
  return (
    <>
      <h3>{label}</h3>
      <ul class="desk-known">
        {comments.map((each) => (
          <li key={each.id}>
            <button type="button" class="desk-comment" onClick={() => onChoose(each)}>
              <CommentText comment={each} />
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}

function OtherChanges({
  others,
  call,
  onDelete,
}: {
  others: Numbered[];
  call: string;
  onDelete: (other?: DeskComment) => void;
}) {
  const [merges, setMerges] = useState(false);
  function listWork() {
    leaveDesk();
    press(call);
  }
  return (
    <>
      <div class="desk-links">
        <button type="button" class="action" onClick={listWork}>
          {_("Work that has it")}
        </button>
        {others.length > 0 && (
          <button type="button" class="action" aria-expanded={merges} onClick={() => setMerges(!merges)}>
            {_("Merge…")}
          </button>
        )}
        <button type="button" class="action" onClick={() => onDelete()}>
          {_("Delete…")}
        </button>
      </div>
      {merges && <Known comments={others} label={_("Replace it everywhere with")} onChoose={onDelete} />}
    </>
  );
}
