// The desk of a peer reviewer: the work, the rubric and a text. What is typed is a parked draft until it is sent.

import { act, actions } from "../actions.js";
import { Blocks } from "../blocks.js";
import { PageHeader } from "../components/header.js";
import { icon } from "../icons.js";
import { go, navigation } from "../navigation.js";
import { CONTROLS } from "../overview.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { Progress, useQuery } from "../threads/reading.js";
import { useDraft } from "../threads/writing.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { Work } from "../viewer/work.js";

/** @import { ReviewDesk, ReviewField } from "../action_types.js" */

await Promise.all(
  ["../places/places.css", "../fields.css", "review.css"].map((name) =>
    loadStyles(new URL(name, import.meta.url)),
  ),
);

/** @param {{address: string, isShown: boolean}} props */
export function Place({ address, isShown }) {
  const id = address.split("/")[1];
  const { result: desk, failure } = useQuery("review_desk", { id });
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    navigation.set({ title: _("Peer review") });
    content.current?.focus();
  }, []);
  return html`
    <section id="place" class="pane" tabindex="0" inert=${!isShown} aria-label=${_("Peer review")}>
      <div class="place-content review-desk" ref=${content} tabindex="-1">
        <${PageHeader} title=${desk?.title ?? _("Peer review")} facts=${[desk?.authors]}
          parent=${{ label: _("Peer reviews"), onClick: () => go(desk ? `reviews/${desk.assignment}` : "reviews") }}>
          <${Progress} result=${desk} failure=${failure} />
        <//>
        ${desk && html`<${Work} item=${id} hidesNames=${!desk.authors} />`}
        <div class="review-side">
          ${desk && html`<${TaskText} desk=${desk} />`}
          <${ReviewForm} id=${id} desk=${desk} />
        </div>
      </div>
    </section>`;
}

/** @param {{desk: ReviewDesk}} props */
function TaskText({ desk: { assignment, task, hasFiles } }) {
  if (task.length === 0 && !hasFiles) return null;
  return html`
    <details class="fold review-task" open>
      <summary class="field-label">${icon("next")}${_("Task")}</summary>
      <div tabindex="0" role="group" aria-label=${_("Task")}><${Blocks} blocks=${task} controls=${CONTROLS} /></div>
      ${hasFiles && html`<a href="#assignments/${assignment}">${_("Files of the task")}</a>`}
    </details>`;
}

/** @param {ReviewField} field */
function isValid({ points, maximum }) {
  return /^\d+([.,]\d\d?)?$/.test(points.trim()) && Number(points.replace(",", ".")) <= maximum;
}

/** @param {{id: string, desk?: ReviewDesk}} props */
function ReviewForm({ id, desk }) {
  const address = `review/${id}`;
  const draft = useDraft(`review ${id}`, _("Peer review"), address);
  const [problem, setProblem] = useState("");
  const [isChecked, setChecked] = useState(false);
  const sending = useStore(actions).items.find(({ note, failure }) => note?.draft === draft.key && !failure);
  // The time for reviews can end while a draft waits.
  if (!desk) return draft.exists && html`<p class="review-draft" dir="auto">${draft.text}</p>`;
  const list = `reviews/${desk.assignment}`;
  const text = draft.choices.isEdited ? draft.text : desk.feedback;
  const fields = desk.fields.map((field) => ({
    ...field,
    points: String(draft.choices[`points ${field.criterion}`] ?? field.points),
  }));
  /** @type {(text: string, points?: Record<string, string>) => void} */
  const change = (text, points) => draft.change({ text, choices: { ...points, isEdited: true } });

  /** @param {Event & {currentTarget: HTMLFormElement}} event */
  async function onSubmit(event) {
    event.preventDefault();
    if (sending) return;
    setChecked(true);
    const wrong = [...fields.map(isValid), Boolean(text.trim())].indexOf(false);
    if (wrong >= 0) return /** @type {HTMLElement} */ (event.currentTarget.elements[wrong]).focus();
    const note = { draft: draft.key, text };
    const { refusal } = await act("send_review", { id, fields, feedback: text }, { note });
    setProblem(refusal ?? "");
    if (!refusal && navigation.state.address === address) go(list);
  }

  /** @type {(field: ReviewField, at: number) => unknown} */
  function row(field, at) {
    const isWrong = isChecked && !isValid(field);
    return html`<div class="review-score">
      <label class="field-label" for="score-${at}" dir="auto">${field.criterion || _("Points")}</label>
      <input id="score-${at}" class="input" inputmode="decimal" autocomplete="off" value=${field.points}
        readonly=${Boolean(sending)} aria-invalid=${isWrong} aria-describedby="maximum-${at}"
        onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => change(text, { [`points ${field.criterion}`]: target.value })} />
      <span id="maximum-${at}">/ ${field.maximum}</span>
      ${isWrong && html`<p class="field-error" role="alert">${_("Give 0 to {most} points.", { most: field.maximum })}</p>`}
    </div>`;
  }

  const lacksText = isChecked && !text.trim() && !sending;
  const error = lacksText ? _("Please write something first.") : problem;
  return html`
    <form class="fields" novalidate onSubmit=${onSubmit}>
      ${fields.map(row)}
      <div class="field">
        <label class="field-label" for="review-text">${_("What is good, and what would improve the work?")}</label>
        <textarea id="review-text" class="input" dir="auto" rows="5" value=${text} readonly=${Boolean(sending)}
          aria-invalid=${lacksText} aria-describedby="review-note"
          onInput=${(/** @type {{target: HTMLTextAreaElement}} */ { target }) => change(target.value)} />
        <p class="field-hint" id="review-note">${desk.note}</p>
      </div>
      ${error && html`<p class="field-error" role="alert">${error}</p>`}
      <div class="buttons">
        <button class="button primary" aria-disabled=${Boolean(sending)}>${_("Send the review")}</button>
        <span class="quiet-text" role="status">${sending && (sending.isWaiting ? _("Waiting for the connection") : _("Sending…"))}</span>
      </div>
    </form>`;
}
