// The editor of a quiz: its settings, its questions, and the screens before a save.
// It lays out its own fields for the settings, because their names are a released interface, and some appear
// only with others. It keeps the settings that it does not show.

import { actions, query } from "../actions.js";
import { randomId } from "../api.js";
import { PageHeader } from "../components/header.js";
import { unfinishedDates } from "../form_fields.js";
import { IconButton, icon } from "../icons.js";
import { go, navigation, redirect } from "../navigation.js";
import { commandLine, press, sendCommand } from "../outbox.js";
import { QuizPictures } from "../quiz_pictures.js";
import { Spans } from "../spans.js";
import { useChanges, useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useEffect, useLayoutEffect, useState } from "../ui.js";
import { Formula } from "../viewer/parts.js";
import { loadStyles } from "../viewer/styles.js";
import { isSame, merged, newQuestion } from "./content.js";
import { draftOf, quizDrafts } from "./drafts.js";
import { Editing } from "./editing.js";
import { Field, focusOn, Menu, Tick } from "./fields.js";
import { kinds, QuestionFields } from "./question.js";

/** @import { EditedQuiz, EditedSettings } from "../action_types.js" */
/** @import { Span } from "../protocol.js" */
/** @import { Draft, Question } from "./drafts.js" */
/** @typedef {{editing: Editing}} Props */

await Promise.all(
  ["../form.css", "../places/places.css", "editor.css"].map((name) =>
    loadStyles(new URL(name, import.meta.url)),
  ),
);

/** @param {{address: string, isShown: boolean}} props */
export function Place({ address, isShown }) {
  const [command, item = ""] = address.split("/");
  const [id, week] = command === "newquiz" ? ["", item] : [item, ""];
  const parent = week ? "materials" : ["assignments", id].filter(Boolean).join("/");
  const [editing, setEditing] = useState(/** @type {Editing | null} */ (null));
  const [failure, setFailure] = useState("");
  const title = id ? _("Edit the quiz") : _("New quiz");
  const isInFront = useStore(navigation).address === address;
  /** After a task in the chat too, which may have changed the quiz. */
  async function load() {
    try {
      const stored = await query("quiz_to_edit", { assignment: id || null });
      if (editing) Object.assign(editing, { stored }).set({});
      else setEditing(new Editing(id, stored, week));
      if (isInFront && !editing) focusOn("heading");
    } catch (error) {
      setFailure(/** @type {Error} */ (error).message);
    }
  }
  useEffect(() => void load(), [isInFront]);
  useLayoutEffect(() => navigation.set({ title }), [title]);
  useChanges(actions, (before) => {
    const { done } = actions.state;
    const isOwn =
      done !== before.done && done?.item.name === "save_quiz" && (done.item.data.assignment ?? "") === id;
    if (isOwn && done.outcome.result)
      redirect(week ? parent : `assignments/${done.outcome.result.assignment}`);
  });
  const parentLabel = editing?.stored.quiz.settings.title || (week ? _("Materials") : _("Assignments"));
  return html`
    <section id="place" class="pane" tabindex="0" inert=${!isShown} aria-label=${title}>
      <div class="place-content quiz-editor">
        <div id="edit-heading" tabindex="-1" role="group" aria-label=${title}>
          <${PageHeader} title=${title} parent=${{ label: parentLabel, onClick: () => go(parent) }}
            secondary=${editing && html`<${OtherForms} editing=${editing} />`} />
        </div>
        ${editing ? html`<${Screen} editing=${editing} />` : html`<p role="status">${failure || _("Loading…")}</p>`}
        ${!editing && failure && button(_("Try again"), load)}
      </div>
    </section>`;
}

/** @type {(label: string, onClick: () => unknown, weight?: string) => unknown} */
const button = (label, onClick, weight = "") =>
  html`<button type="button" class="button ${weight}" onClick=${onClick}>${label}</button>`;

/** @param {Props} props */
function OtherForms({ editing }) {
  const { id } = editing;
  const { preview, isBusy } = useStore(editing);
  function openFileForm() {
    const { title, opens, closes, minutes, attempts } = editing.content.settings;
    const typed = Object.entries({ title, opens, closes, minutes, attempts, week: editing.week }).filter(
      ([, value]) => value.trim(),
    );
    sendCommand(commandLine(["newquiz", ...typed]));
  }
  if (preview || isBusy) return null;
  return html`
    ${id && button(_("Dates and rules"), () => press(`changeassignment:${id}`))}
    ${button(_("Use a file or a text"), () => (id ? press(`changequiz:${id}`) : openFileForm()))}`;
}

/** @param {Props} props */
function Screen({ editing }) {
  const { preview, failure } = useStore(editing);
  useStore(quizDrafts);
  const saving = useStore(actions).items.find(
    (item) => item.name === "save_quiz" && !item.failure && (item.data.assignment ?? "") === editing.id,
  );
  if (saving)
    return html`<p role="status">${saving.isWaiting ? _("Waiting for the connection") : _("Saving…")}</p>`;
  if (editing.outdated) return html`<${Conflict} editing=${editing} draft=${editing.outdated} />`;
  if (!preview) return html`<${Form} editing=${editing} />`;
  const creation = editing.week ? _("Add to the week") : _("Publish the quiz");
  const back = () => {
    editing.set({ preview: null, failure: "" });
    focusOn("heading");
  };
  return html`
    <div class="editor-card">
      <h3>${preview.request.quiz.settings.title}</h3>
      <div class="text"><${Spans} spans=${preview.text} /></div>
      ${
        preview.rescorings.length > 0 &&
        html`<div class="buttons">
          ${preview.rescorings.map(({ label, method }) => html`<button type="button" class="button" onClick=${() => editing.preview(method)}>${label}</button>`)}
        </div>`
      }
    </div>
    ${preview.questions.map(({ place, text }) => shown(editing.id, /** @type {EditedQuiz} */ (preview.request.quiz), place, text))}
    <div class="editor-bar">
      ${failure && html`<p class="field-error" role="alert">${failure}</p>`}
      ${button(editing.id ? _("Save the changes") : creation, () => editing.save(), "primary")}
      ${!editing.id && !editing.week && button(_("Save unpublished"), () => editing.save(true))}
      ${button(_("Edit"), back)}
    </div>`;
}

/** @type {(quiz: EditedQuiz, place: number) => string} */
const factsOf = ({ questions, groups }, place) => {
  const { kind, points, group } = questions[place];
  const name = groups.find(({ key }) => key === group)?.name;
  return [kinds()[kind], `${_("Points")}: ${points}`, name].filter(Boolean).join(" · ");
};

/** Between dollars, but not "$5 or $10". The preview shows how the server reads the text. */
const FORMULA = /\$\$?([^\s$](?:[^$\n]*[^\s$\\])?)\$\$?(?!\w)/;

/**
 * The line of a closed question.
 * @param {{text: string}} props
 */
function Excerpt({ text }) {
  const [scope] = useState({ macros: null, milliseconds: 0 });
  const pieces = text
    .split(FORMULA)
    .map((piece, at) =>
      at % 2 ? html`<${Formula} latex=${piece} display=${false} fallback=${piece} scope=${scope} />` : piece,
    );
  return html`<span dir="auto">${pieces}</span>`;
}

/** @type {(id: string, quiz: EditedQuiz, place: number, text: Span[]) => unknown} */
const shown = (id, quiz, place, text) => html`
  <div class="editor-card" key=${place}>
    <h3>${_("Question {number}", { number: place + 1 })} <small>${factsOf(quiz, place)}</small></h3>
    <div class="text"><${Spans} spans=${text} /></div>
    <${QuizPictures} quiz=${id} pictures=${quiz.questions[place].pictures} />
  </div>`;

/** @param {Props & {draft: Draft}} props */
function Conflict({ editing, draft }) {
  const { quiz, changedBy, summary } = editing.stored;
  const outcome = {
    nothing: _("You have changed other parts, so both changes can stay."),
    parts: _("Where you have changed the same question or setting, your edits would replace theirs."),
    questions: _("Questions were moved, removed or grouped. Your questions would replace all of theirs."),
  }[merged(draft, quiz).replaces];
  return html`
    <div class="editor-card" role="alert">
      <h3>${_("{name} has changed this quiz meanwhile", { name: changedBy || "…" })}</h3>
      <p>${outcome}</p>
      <p>${_("Their version:")} ${summary.join(" · ")}</p>
    </div>
    ${quiz.questions.map((each, at) => isSame(each, draft.base.questions[at]) || shown(editing.id, quiz, at, editing.stored.shown[at]))}
    <div class="editor-bar">
      ${button(_("Keep my edits"), () => editing.merge(), "primary")}
      <${Discard} editing=${editing} />
    </div>`;
}

/** @param {Props} props */
function Discard({ editing }) {
  const [asks, setAsks] = useState(false);
  // Cancel takes the button's place and its focus, so a double press discards nothing.
  return html`
    ${button(asks ? _("Cancel") : _("Discard my edits"), () => setAsks(!asks))}
    ${asks && button(_("Yes, discard them"), () => editing.discard(), "dangerous")}`;
}

/** @param {Props} props */
function Form({ editing }) {
  const { id, state } = editing;
  /** @param {{currentTarget: {form: HTMLFormElement}}} event */
  function check({ currentTarget: { form } }) {
    const unfinished = unfinishedDates(form);
    if (Object.keys(unfinished).length > 0) editing.showProblems(unfinished);
    else void editing.preview();
  }
  return html`
    <form novalidate onSubmit=${(/** @type {Event} */ event) => event.preventDefault()}>
      <fieldset class="editor-parts" disabled=${state.isBusy}>
        <${Settings} editing=${editing} />
        <${Questions} editing=${editing} />
        <${Groups} editing=${editing} />
      </fieldset>
      <div class="editor-bar">
        ${state.failure && html`<p class="field-error" role="alert">${state.failure}</p>`}
        <button type="button" class="button primary" aria-disabled=${state.isBusy} onClick=${check}>${_("Continue")}</button>
        ${draftOf(id) && html`<${Discard} editing=${editing} /><span class="field-hint">${_("Only this browser has your edits so far.")}</span>`}
      </div>
    </form>`;
}

/** @param {Props} props */
function Settings({ editing }) {
  const { settings } = editing.content;
  /**
   * @template {keyof EditedSettings} Name
   * @param {Name} name
   */
  const bound = (name) => ({
    id: name,
    value: settings[name],
    error: editing.state.problems[name],
    onChange(/** @type {unknown} */ value) {
      editing.edit({ settings: { ...editing.content.settings, [name]: value } });
      editing.solve(name);
    },
  });
  const isNew = !editing.id;
  const isTimed = Number(settings.minutes) > 0;
  /** @type {[string, string][]} */
  const groups = [
    ["", _("The one that fits the title")],
    ...editing.stored.totalGroups.map((name) => /** @type {[string, string]} */ ([name, name])),
    ["none", _("Does not count")],
  ];
  return html`
    <div class="editor-parts">
      <${Field} ...${bound("title")} label=${_("Title")} required />
      ${
        isNew &&
        html`<div class="side-by-side wide">
          <${Field} ...${bound("opens")} kind="date" label=${_("Opens")} />
          <${Field} ...${bound("closes")} kind="date" label=${_("Closes")} required />
        </div>`
      }
      ${groups.length > 2 && html`<${Menu} id="group" label=${_("Group in the course total")} value=${settings.group ?? ""} options=${groups} error=${bound("group").error} onChange=${bound("group").onChange} />`}
      <div class="side-by-side">
        <${Field} ...${bound("minutes")} kind="number" label=${_("Time limit in minutes")} hint=${_("Empty: no limit.")} />
        ${isNew && html`<${Field} ...${bound("attempts")} kind="number" label=${_("Attempts")} hint=${settings.practice ? _("Empty: no limit.") : _("Empty: one.")} />`}
      </div>
      <div class="ticks">
        <${Tick} ...${bound("shuffleQuestions")} label=${_("Shuffle the questions")} />
        <${Tick} ...${bound("shuffleChoices")} label=${_("Shuffle the choices")} />
        ${!settings.practice && html`<${Tick} ...${bound("holdScores")} value=${settings.holdScores ?? isTimed} label=${_("Hold scores until the close")} />`}
        ${isTimed && html`<${Tick} ...${bound("tutorAllowed")} label=${_("Allow the tutor while the time runs")} />`}
        ${
          isNew &&
          html`<${Tick} ...${bound("best")} label=${_("The best attempt counts")} />
            <${Tick} ...${bound("practice")} label=${_("For practice: show each right answer at once")} />`
        }
      </div>
    </div>`;
}

/** @param {Props} props */
function Questions({ editing }) {
  const { content, state, stored } = editing;
  const { questions } = content;
  const [removed, setRemoved] = useState(/** @type {{question: Question, at: number} | null} */ (null));
  const hasRoom = !stored.hasAnswers && questions.length < stored.questionsMax;
  /** @type {(question: Question, at: number, focused?: string) => void} */
  const put = (question, at, focused = "text") => {
    const others = questions.filter(({ key }) => key !== question.key);
    editing.edit({ questions: [...others.slice(0, at), question, ...others.slice(at)] });
    editing.set({ open: question.key });
    focusOn(focused);
  };
  /** @type {(question: Question, at: number) => unknown} */
  const card = (question, at) => {
    const { key } = question;
    const [isOpen, problem] = [state.open === key, state.problems[`question-${key}`]];
    const remove = () => {
      editing.edit({ questions: questions.filter((each) => each !== question) });
      setRemoved({ question, at });
      focusOn("undo");
    };
    /** @param {number} to */
    const move = (to) => {
      const pressed = /** @type {HTMLElement} */ (document.activeElement);
      put(question, to, "");
      queueMicrotask(() => pressed.focus());
    };
    return html`
      <li class="editor-card ${problem ? "faulty" : ""}" key=${key}>
        <div class="question-head">
          <button type="button" id="edit-question-${key}" class="question-opener" aria-expanded=${isOpen}
            aria-describedby=${problem ? `problem-${key}` : undefined} onClick=${() => editing.set({ open: isOpen ? "" : key })}>
            <b>${_("Question {number}", { number: at + 1 })}</b>${" "}
            ${!isOpen && html`<small>${factsOf(content, at)}</small> <${Excerpt} key=${question.text} text=${question.text} />${icon("edit")}`}
          </button>
          ${
            isOpen &&
            html`<${IconButton} name="up" label=${_("Move up")} isOff=${at === 0} onClick=${() => move(at - 1)} />
              <${IconButton} name="down" label=${_("Move down")} isOff=${at === questions.length - 1} onClick=${() => move(at + 1)} />`
          }
        </div>
        ${problem && html`<p id="problem-${key}" class="field-error">${problem}</p>`}
        ${
          isOpen &&
          html`<${QuestionFields} editing=${editing} question=${question} />
            <div class="editor-buttons">
              ${hasRoom && button(_("Duplicate"), () => put({ ...question, key: randomId() }, at + 1))}
              ${(!stored.hasAnswers || questions.length > stored.quiz.questions.length) && button(_("Remove the question"), remove, "dangerous")}
            </div>`
        }
      </li>`;
  };
  const undo = () => {
    if (removed) put(removed.question, removed.at);
    setRemoved(null);
  };
  const add = () => put({ ...newQuestion(questions.at(-1)), key: randomId() }, questions.length);
  return html`
    <h3 id="edit-questions" tabindex="-1">${_("Questions")}</h3>
    ${stored.hasAnswers && html`<p class="field-hint">${_("Students have answered. You can correct questions and choices, but not add or remove any.")}</p>`}
    <ol>${questions.map(card)}</ol>
    <div class="editor-buttons">
      ${hasRoom && html`<button type="button" class="button" onClick=${add}>${icon("more")}${_("Add a question")}</button>`}
      ${removed && html`<button type="button" id="edit-undo" class="button" onClick=${undo}>${_("Bring back question {number}", { number: removed.at + 1 })}</button>`}
    </div>`;
}

/** @param {Props} props */
function Groups({ editing }) {
  const { groups, questions } = editing.content;
  const add = () => {
    const group = { key: randomId(), name: _("Group {number}", { number: groups.length + 1 }), draw: "1" };
    editing.edit({ groups: [...groups, group] });
    focusOn(`name-${group.key}`);
  };
  /** @type {(group: EditedQuiz["groups"][0], at: number) => unknown} */
  const card = (group, at) => {
    const { key } = group;
    const field = `group-${key}`;
    /** @param {"name" | "draw"} name */
    const change = (name) => (/** @type {string} */ value) => {
      editing.edit({ groups: groups.map((each) => (each === group ? { ...each, [name]: value } : each)) });
      editing.solve(field);
    };
    const remove = () => {
      const freed = questions.map((each) => (each.group === key ? { ...each, group: "" } : each));
      editing.edit({ groups: groups.filter((each) => each !== group), questions: freed });
      focusOn("add-group");
    };
    /** @type {(question: Question, place: number) => unknown} */
    const member = (question, place) =>
      [key, ""].includes(question.group) &&
      html`<${Tick} key=${question.key} label="${place + 1}. ${question.text.slice(0, 60)}" value=${question.group === key}
        onChange=${(/** @type {boolean} */ isIn) => editing.editQuestion(question.key, { group: isIn ? key : "" })} />`;
    const count = questions.filter((each) => each.group === key).length;
    return html`
      <div class="editor-card" key=${key} role="group" aria-label=${_("Group {number}", { number: at + 1 })}>
        <div class="side-by-side">
          <${Field} id="name-${key}" label=${_("Name")} value=${group.name} onChange=${change("name")} />
          <${Field} id=${field} kind="number" label=${_("Questions to draw, of {count}", { count })} value=${group.draw}
            error=${editing.state.problems[field]} onChange=${change("draw")} />
        </div>
        <div class="ticks">${questions.map(member)}</div>
        <div class="editor-buttons">${button(_("Dissolve the group"), remove)}</div>
      </div>`;
  };
  if (editing.stored.hasAnswers && isSame(groups, editing.stored.quiz.groups)) return null;
  return html`
    <h3>${_("Groups")}</h3>
    <p class="field-hint">${_("Each student gets some questions of a group, drawn at random.")}</p>
    ${groups.map(card)}
    <div class="editor-buttons">
      <button type="button" id="edit-add-group" class="button" onClick=${add}>${icon("more")}${_("Add a group")}</button>
    </div>`;
}
