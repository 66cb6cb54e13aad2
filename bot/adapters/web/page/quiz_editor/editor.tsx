// The editor of a quiz: its settings, its questions, and the screens before a save.
// It lays out its own fields for the settings, because their names are a released interface, and some appear
// only with others. It keeps the settings that it does not show.

import type { TargetedEvent } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import type { EditedQuiz, EditedSettings } from "../action_types";
import { actions, query } from "../actions";
import { randomId } from "../api";
import { PageHeader } from "../components/header";
import { unfinishedDates } from "../form_fields";
import { IconButton, icon } from "../icons";
import { go, navigation, redirect } from "../navigation";
import { commandLine, press, sendCommand } from "../outbox";
import type { Span } from "../protocol";
import { QuizPictures } from "../quiz_pictures";
import { Spans } from "../spans";
import { useChanges, useStore } from "../store";
import { _ } from "../texts";
import { Formula } from "../viewer/parts";
import { isSame, merged, newQuestion } from "./content";
import { type Draft, draftOf, type Question, quizDrafts } from "./drafts";
import { Editing } from "./editing";
import { Field, focusOn, Menu, Tick } from "./fields";
import { kinds, QuestionFields } from "./question";
import "../form.css";
import "../places/places.css";
import "./editor.css";

type Props = { editing: Editing };

export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const [command, item = ""] = address.split("/");
  const [id, week] = command === "newquiz" ? ["", item] : [item, ""];
  const parent = week ? "materials" : ["assignments", id].filter(Boolean).join("/");
  const [editing, setEditing] = useState<Editing | null>(null);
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
      setFailure((error as Error).message);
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
  return (
    <section id="place" class="pane" tabindex={0} inert={!isShown} aria-label={title}>
      <div class="place-content quiz-editor">
        <div id="edit-heading" tabindex={-1} role="group" aria-label={title}>
          <PageHeader
            title={title}
            parent={{ label: parentLabel, onClick: () => go(parent) }}
            secondary={editing && <OtherForms editing={editing} />}
          />
        </div>
        {editing ? <Screen editing={editing} /> : <p role="status">{failure || _("Loading…")}</p>}
        {!editing && failure && button(_("Try again"), load)}
      </div>
    </section>
  );
}

const button = (label: string, onClick: () => unknown, weight = "") => (
  <button type="button" class={`button ${weight}`} onClick={onClick}>
    {label}
  </button>
);

function OtherForms({ editing }: Props) {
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
  return (
    <>
      {id && button(_("Dates and rules"), () => press(`changeassignment:${id}`))}
      {button(_("Use a file or a text"), () => (id ? press(`changequiz:${id}`) : openFileForm()))}
    </>
  );
}

function Screen({ editing }: Props) {
  const { preview, failure } = useStore(editing);
  useStore(quizDrafts);
  const saving = useStore(actions).items.find(
    (item) => item.name === "save_quiz" && !item.failure && (item.data.assignment ?? "") === editing.id,
  );
  if (saving) return <p role="status">{saving.isWaiting ? _("Waiting for the connection") : _("Saving…")}</p>;
  if (editing.outdated) return <Conflict editing={editing} draft={editing.outdated} />;
  if (!preview) return <Form editing={editing} />;
  const creation = editing.week ? _("Add to the week") : _("Publish the quiz");
  const back = () => {
    editing.set({ preview: null, failure: "" });
    focusOn("heading");
  };
  return (
    <>
      <div class="editor-card">
        <h3>{preview.request.quiz.settings.title}</h3>
        <div class="text">
          <Spans spans={preview.text} />
        </div>
        {preview.rescorings.length > 0 && (
          <div class="buttons">
            {preview.rescorings.map(({ label, method }) => (
              <button type="button" class="button" onClick={() => editing.preview(method)}>
                {label}
              </button>
            ))}
          </div>
        )}
      </div>
      {preview.questions.map(({ place, text }) =>
        shown(editing.id, preview.request.quiz as EditedQuiz, place, text),
      )}
      <div class="editor-bar">
        {failure && (
          <p class="field-error" role="alert">
            {failure}
          </p>
        )}
        {button(editing.id ? _("Save the changes") : creation, () => editing.save(), "primary")}
        {!editing.id && !editing.week && button(_("Save unpublished"), () => editing.save(true))}
        {button(_("Edit"), back)}
      </div>
    </>
  );
}

const factsOf = ({ questions, groups }: EditedQuiz, place: number): string => {
  const { kind, points, group } = questions[place];
  const name = groups.find(({ key }) => key === group)?.name;
  return [kinds()[kind], `${_("Points")}: ${points}`, name].filter(Boolean).join(" · ");
};

/** Between dollars, but not "$5 or $10". The preview shows how the server reads the text. */
const FORMULA = /\$\$?([^\s$](?:[^$\n]*[^\s$\\])?)\$\$?(?!\w)/;

/** The line of a closed question. */
function Excerpt({ text }: { text: string }) {
  const [scope] = useState({ macros: null, milliseconds: 0 });
  const pieces = text
    .split(FORMULA)
    .map((piece, at) =>
      at % 2 ? <Formula latex={piece} display={false} fallback={piece} scope={scope} /> : piece,
    );
  return <span dir="auto">{pieces}</span>;
}

const shown = (id: string, quiz: EditedQuiz, place: number, text: Span[]) => (
  <div class="editor-card" key={place}>
    <h3>
      {_("Question {number}", { number: place + 1 })} <small>{factsOf(quiz, place)}</small>
    </h3>
    <div class="text">
      <Spans spans={text} />
    </div>
    <QuizPictures quiz={id} pictures={quiz.questions[place].pictures} />
  </div>
);

function Conflict({ editing, draft }: Props & { draft: Draft }) {
  const { quiz, changedBy, summary } = editing.stored;
  const outcome = {
    nothing: _("You have changed other parts, so both changes can stay."),
    parts: _("Where you have changed the same question or setting, your edits would replace theirs."),
    questions: _("Questions were moved, removed or grouped. Your questions would replace all of theirs."),
  }[merged(draft, quiz).replaces];
  return (
    <>
      <div class="editor-card" role="alert">
        <h3>{_("{name} has changed this quiz meanwhile", { name: changedBy || "…" })}</h3>
        <p>{outcome}</p>
        <p>
          {_("Their version:")} {summary.join(" · ")}
        </p>
      </div>
      {quiz.questions.map(
        (each, at) =>
          isSame(each, draft.base.questions[at]) || shown(editing.id, quiz, at, editing.stored.shown[at]),
      )}
      <div class="editor-bar">
        {button(_("Keep my edits"), () => editing.merge(), "primary")}
        <Discard editing={editing} />
      </div>
    </>
  );
}

function Discard({ editing }: Props) {
  const [asks, setAsks] = useState(false);
  // Cancel takes the button's place and its focus, so a double press discards nothing.
  return (
    <>
      {button(asks ? _("Cancel") : _("Discard my edits"), () => setAsks(!asks))}
      {asks && button(_("Yes, discard them"), () => editing.discard(), "dangerous")}
    </>
  );
}

function Form({ editing }: Props) {
  const { id, state } = editing;
  function check({ currentTarget: { form } }: TargetedEvent<HTMLButtonElement>) {
    const unfinished = unfinishedDates(form as HTMLFormElement);
    if (Object.keys(unfinished).length > 0) editing.showProblems(unfinished);
    else void editing.preview();
  }
  return (
    <form novalidate onSubmit={(event) => event.preventDefault()}>
      <fieldset class="editor-parts" disabled={state.isBusy}>
        <Settings editing={editing} />
        <Questions editing={editing} />
        <Groups editing={editing} />
      </fieldset>
      <div class="editor-bar">
        {state.failure && (
          <p class="field-error" role="alert">
            {state.failure}
          </p>
        )}
        <button type="button" class="button primary" aria-disabled={state.isBusy} onClick={check}>
          {_("Continue")}
        </button>
        {draftOf(id) && (
          <>
            <Discard editing={editing} />
            <span class="field-hint">{_("Only this browser has your edits so far.")}</span>
          </>
        )}
      </div>
    </form>
  );
}

function Settings({ editing }: Props) {
  const { settings } = editing.content;
  const bound = <Name extends keyof EditedSettings>(name: Name) => ({
    id: name,
    value: settings[name],
    error: editing.state.problems[name],
    onChange(value: unknown) {
      editing.edit({ settings: { ...editing.content.settings, [name]: value } });
      editing.solve(name);
    },
  });
  const isNew = !editing.id;
  const isTimed = Number(settings.minutes) > 0;
  const groups: [string, string][] = [
    ["", _("The one that fits the title")],
    ...editing.stored.totalGroups.map((name) => [name, name] as [string, string]),
    ["none", _("Does not count")],
  ];
  return (
    <div class="editor-parts">
      <Field {...bound("title")} label={_("Title")} required />
      {isNew && (
        <div class="side-by-side wide">
          <Field {...bound("opens")} kind="date" label={_("Opens")} />
          <Field {...bound("closes")} kind="date" label={_("Closes")} required />
        </div>
      )}
      {groups.length > 2 && (
        <Menu
          id="group"
          label={_("Group in the course total")}
          value={settings.group ?? ""}
          options={groups}
          error={bound("group").error}
          onChange={bound("group").onChange}
        />
      )}
      <div class="side-by-side">
        <Field
          {...bound("minutes")}
          kind="number"
          label={_("Time limit in minutes")}
          hint={_("Empty: no limit.")}
        />
        {isNew && (
          <Field
            {...bound("attempts")}
            kind="number"
            label={_("Attempts")}
            hint={settings.practice ? _("Empty: no limit.") : _("Empty: one.")}
          />
        )}
      </div>
      <div class="ticks">
        <Tick {...bound("shuffleQuestions")} label={_("Shuffle the questions")} />
        <Tick {...bound("shuffleChoices")} label={_("Shuffle the choices")} />
        {!settings.practice && (
          <Tick
            {...bound("holdScores")}
            value={settings.holdScores ?? isTimed}
            label={_("Hold scores until the close")}
          />
        )}
        {isTimed && <Tick {...bound("tutorAllowed")} label={_("Allow the tutor while the time runs")} />}
        {isNew && (
          <>
            <Tick {...bound("best")} label={_("The best attempt counts")} />
            <Tick {...bound("practice")} label={_("For practice: show each right answer at once")} />
          </>
        )}
      </div>
    </div>
  );
}

function Questions({ editing }: Props) {
  const { content, state, stored } = editing;
  const { questions } = content;
  const [removed, setRemoved] = useState<{ question: Question; at: number } | null>(null);
  const hasRoom = !stored.hasAnswers && questions.length < stored.questionsMax;
  const put = (question: Question, at: number, focused: string = "text") => {
    const others = questions.filter(({ key }) => key !== question.key);
    editing.edit({ questions: [...others.slice(0, at), question, ...others.slice(at)] });
    editing.set({ open: question.key });
    focusOn(focused);
  };
  const card = (question: Question, at: number) => {
    const { key } = question;
    const [isOpen, problem] = [state.open === key, state.problems[`question-${key}`]];
    const remove = () => {
      editing.edit({ questions: questions.filter((each) => each !== question) });
      setRemoved({ question, at });
      focusOn("undo");
    };
    const move = (to: number) => {
      const pressed = document.activeElement as HTMLElement;
      put(question, to, "");
      queueMicrotask(() => pressed.focus());
    };
    return (
      <li class={`editor-card ${problem ? "faulty" : ""}`} key={key}>
        <div class="question-head">
          <button
            type="button"
            id={`edit-question-${key}`}
            class="question-opener"
            aria-expanded={isOpen}
            aria-describedby={problem ? `problem-${key}` : undefined}
            onClick={() => editing.set({ open: isOpen ? "" : key })}
          >
            <b>{_("Question {number}", { number: at + 1 })}</b>{" "}
            {!isOpen && (
              <>
                <small>{factsOf(content, at)}</small> <Excerpt key={question.text} text={question.text} />
                {icon("edit")}
              </>
            )}
          </button>
          {isOpen && (
            <>
              <IconButton name="up" label={_("Move up")} isOff={at === 0} onClick={() => move(at - 1)} />
              <IconButton
                name="down"
                label={_("Move down")}
                isOff={at === questions.length - 1}
                onClick={() => move(at + 1)}
              />
            </>
          )}
        </div>
        {problem && (
          <p id={`problem-${key}`} class="field-error">
            {problem}
          </p>
        )}
        {isOpen && (
          <>
            <QuestionFields editing={editing} question={question} />
            <div class="editor-buttons">
              {hasRoom && button(_("Duplicate"), () => put({ ...question, key: randomId() }, at + 1))}
              {(!stored.hasAnswers || questions.length > stored.quiz.questions.length) &&
                button(_("Remove the question"), remove, "dangerous")}
            </div>
          </>
        )}
      </li>
    );
  };
  const undo = () => {
    if (removed) put(removed.question, removed.at);
    setRemoved(null);
  };
  const add = () => put({ ...newQuestion(questions.at(-1)), key: randomId() }, questions.length);
  return (
    <>
      <h3 id="edit-questions" tabindex={-1}>
        {_("Questions")}
      </h3>
      {stored.hasAnswers && (
        <p class="field-hint">
          {_("Students have answered. You can correct questions and choices, but not add or remove any.")}
        </p>
      )}
      <ol>{questions.map(card)}</ol>
      <div class="editor-buttons">
        {hasRoom && (
          <button type="button" class="button" onClick={add}>
            {icon("more")}
            {_("Add a question")}
          </button>
        )}
        {removed && (
          <button type="button" id="edit-undo" class="button" onClick={undo}>
            {_("Bring back question {number}", { number: removed.at + 1 })}
          </button>
        )}
      </div>
    </>
  );
}

function Groups({ editing }: Props) {
  const { groups, questions } = editing.content;
  const add = () => {
    const group = { key: randomId(), name: _("Group {number}", { number: groups.length + 1 }), draw: "1" };
    editing.edit({ groups: [...groups, group] });
    focusOn(`name-${group.key}`);
  };
  const card = (group: EditedQuiz["groups"][0], at: number) => {
    const { key } = group;
    const field = `group-${key}`;
    const change = (name: "name" | "draw") => (value: string) => {
      editing.edit({ groups: groups.map((each) => (each === group ? { ...each, [name]: value } : each)) });
      editing.solve(field);
    };
    const remove = () => {
      const freed = questions.map((each) => (each.group === key ? { ...each, group: "" } : each));
      editing.edit({ groups: groups.filter((each) => each !== group), questions: freed });
      focusOn("add-group");
    };
    const member = (question: Question, place: number) =>
      [key, ""].includes(question.group) && (
        <Tick
          key={question.key}
          label={`${place + 1}. ${question.text.slice(0, 60)}`}
          value={question.group === key}
          onChange={(isIn: boolean) => editing.editQuestion(question.key, { group: isIn ? key : "" })}
        />
      );
    const count = questions.filter((each) => each.group === key).length;
    return (
      <div class="editor-card" key={key} role="group" aria-label={_("Group {number}", { number: at + 1 })}>
        <div class="side-by-side">
          <Field id={`name-${key}`} label={_("Name")} value={group.name} onChange={change("name")} />
          <Field
            id={field}
            kind="number"
            label={_("Questions to draw, of {count}", { count })}
            value={group.draw}
            error={editing.state.problems[field]}
            onChange={change("draw")}
          />
        </div>
        <div class="ticks">{questions.map(member)}</div>
        <div class="editor-buttons">{button(_("Dissolve the group"), remove)}</div>
      </div>
    );
  };
  if (editing.stored.hasAnswers && isSame(groups, editing.stored.quiz.groups)) return null;
  return (
    <>
      <h3>{_("Groups")}</h3>
      <p class="field-hint">{_("Each student gets some questions of a group, drawn at random.")}</p>
      {groups.map(card)}
      <div class="editor-buttons">
        <button type="button" id="edit-add-group" class="button" onClick={add}>
          {icon("more")}
          {_("Add a group")}
        </button>
      </div>
    </>
  );
}
