// The desk of a peer reviewer: the work, the rubric and a text. What is typed is a parked draft until it is sent.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ReviewDesk, ReviewField } from "../action_types";
import { act, actions } from "../actions";
import { Blocks } from "../blocks";
import { PageHeader } from "../components/header";
import { icon } from "../icons";
import { go, navigation } from "../navigation";
import { CONTROLS } from "../overview";
import { useStore } from "../store";
import { _ } from "../texts";
import { Progress, useQuery } from "../threads/reading";
import { useDraft } from "../threads/writing";
import { Work } from "../viewer/work";
import "../places/places.css";
import "../fields.css";
import "./review.css";

export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const id = address.split("/")[1];
  const { result: desk, failure } = useQuery("review_desk", { id });
  const content = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    navigation.set({ title: _("Peer review") });
    content.current?.focus();
  }, []);
  return (
    <section id="place" class="pane" tabindex={0} inert={!isShown} aria-label={_("Peer review")}>
      <div class="place-content review-desk" ref={content} tabindex={-1}>
        <PageHeader
          title={desk?.title ?? _("Peer review")}
          facts={[desk?.authors]}
          parent={{
            label: _("Peer reviews"),
            onClick: () => go(desk ? `reviews/${desk.assignment}` : "reviews"),
          }}
        >
          <Progress result={desk} failure={failure} />
        </PageHeader>
        {desk && <Work item={id} hidesNames={!desk.authors} />}
        <div class="review-side">
          {desk && <TaskText desk={desk} />}
          <ReviewForm id={id} desk={desk} />
        </div>
      </div>
    </section>
  );
}

function TaskText({ desk: { assignment, task, hasFiles } }: { desk: ReviewDesk }) {
  if (task.length === 0 && !hasFiles) return null;
  return (
    <details class="fold review-task" open>
      <summary class="field-label">
        {icon("next")}
        {_("Task")}
      </summary>
      <div tabindex={0} role="group" aria-label={_("Task")}>
        <Blocks blocks={task} controls={CONTROLS} />
      </div>
      {hasFiles && <a href={`#assignments/${assignment}`}>{_("Files of the task")}</a>}
    </details>
  );
}

function isValid({ points, maximum }: ReviewField) {
  return /^\d+([.,]\d\d?)?$/.test(points.trim()) && Number(points.replace(",", ".")) <= maximum;
}

function ReviewForm({ id, desk }: { id: string; desk?: ReviewDesk }) {
  const address = `review/${id}`;
  const draft = useDraft(`review ${id}`, _("Peer review"), address);
  const [problem, setProblem] = useState("");
  const [isChecked, setChecked] = useState(false);
  const sending = useStore(actions).items.find(({ note, failure }) => note?.draft === draft.key && !failure);
  // The time for reviews can end while a draft waits.
  if (!desk)
    return (
      draft.exists && (
        <p class="review-draft" dir="auto">
          {draft.text}
        </p>
      )
    );
  const list = `reviews/${desk.assignment}`;
  const text = draft.choices.isEdited ? draft.text : desk.feedback;
  const fields = desk.fields.map((field) => ({
    ...field,
    points: String(draft.choices[`points ${field.criterion}`] ?? field.points),
  }));
  const change = (text: string, points?: Record<string, string>) =>
    draft.change({ text, choices: { ...points, isEdited: true } });

  async function onSubmit(event: Event & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    if (sending) return;
    setChecked(true);
    const wrong = [...fields.map(isValid), Boolean(text.trim())].indexOf(false);
    if (wrong >= 0) return (event.currentTarget.elements[wrong] as HTMLElement).focus();
    const note = { draft: draft.key, text };
    const { refusal } = await act("send_review", { id, fields, feedback: text }, { note });
    setProblem(refusal ?? "");
    if (!refusal && navigation.state.address === address) go(list);
  }

  function row(field: ReviewField, at: number) {
    const isWrong = isChecked && !isValid(field);
    return (
      <div class="review-score">
        <label class="field-label" for={`score-${at}`} dir="auto">
          {field.criterion || _("Points")}
        </label>
        <input
          id={`score-${at}`}
          class="input"
          inputmode="decimal"
          autocomplete="off"
          value={field.points}
          readonly={Boolean(sending)}
          aria-invalid={isWrong}
          aria-describedby={`maximum-${at}`}
          onInput={(event) => change(text, { [`points ${field.criterion}`]: event.currentTarget.value })}
        />
        <span id={`maximum-${at}`}>/ {field.maximum}</span>
        {isWrong && (
          <p class="field-error" role="alert">
            {_("Give 0 to {most} points.", { most: field.maximum })}
          </p>
        )}
      </div>
    );
  }

  const lacksText = isChecked && !text.trim() && !sending;
  const error = lacksText ? _("Please write something first.") : problem;
  return (
    <form class="fields" novalidate onSubmit={onSubmit}>
      {fields.map(row)}
      <div class="field">
        <label class="field-label" for="review-text">
          {_("What is good, and what would improve the work?")}
        </label>
        <textarea
          id="review-text"
          class="input"
          dir="auto"
          rows={5}
          value={text}
          readonly={Boolean(sending)}
          aria-invalid={lacksText}
          aria-describedby="review-note"
          onInput={(event) => change(event.currentTarget.value)}
        />
        <p class="field-hint" id="review-note">
          {desk.note}
        </p>
      </div>
      {error && (
        <p class="field-error" role="alert">
          {error}
        </p>
      )}
      <div class="buttons">
        <button class="button primary" aria-disabled={Boolean(sending)}>
          {_("Send the review")}
        </button>
        <span class="quiet-text" role="status">
          {sending && (sending.isWaiting ? _("Waiting for the connection") : _("Sending…"))}
        </span>
      </div>
    </form>
  );
}
