// A quiz as one page. Each answer is saved as it is given, and can be changed until it is handed in.

import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { FieldAnswer } from "./action_types";
import { act, actions } from "./actions";
import { chat, serverNow } from "./chat";
import { timesOfChange, usePassed } from "./deadlines";
import { useHandingIn } from "./hand_in/progress";
import { icon } from "./icons";
import type { Button } from "./protocol";
import { Countdown } from "./quiz_clock";
import { hasOpenItems, INPUTS, leaveUnseenChoice, type Question } from "./quiz_fields";
import { QuizPictures } from "./quiz_pictures";
import { type Controls, ReplyButton } from "./reply_button";
import {
  addSave,
  discardSaves,
  fieldOf,
  noteWithoutFields,
  type Save,
  saveOf,
  saves,
  sendNow,
} from "./saves";
import { Spans } from "./spans";
import { useChanges, useStore } from "./store";
import { _ } from "./texts";
import "./quiz.css";

/** An answer as it is stored. */
type Answer = FieldAnswer & { note?: string };

export type Quiz = {
  quiz: string;
  attempt: number;
  version: number;
  /** The end of the time limit. */
  endsAt?: number | null;
  questions: Question[];
  answers: Answer[];
  /** When work becomes late, and when the quiz closes if it does. */
  deadlinesMs: number[];
  again: Button;
};

/** One question in its present state. */
type Entry = {
  question: Question;
  number: number;
  /** The id of its element. */
  id: string;
  field: string;
  answer: Answer;
  save: Save | undefined;
  /** What its inputs show. */
  words: string;
};

/** While the user types, a field is saved so often. */
const TYPING_MILLISECONDS = { number: 2000, line: 2000, essay: 10_000 };
const CLOSING_MILLISECONDS = 1500;
/** So near to a deadline, a field is saved more often. */
const CLOSING_PERIOD_MILLISECONDS = 120_000;
/** A class runs out of time together, and its last answers go before its reads. */
const LAST_READ_MILLISECONDS = 10_000;

function shownOf({ quiz, attempt, version }: Quiz) {
  return { quiz, attempt, version };
}

/** Only the newest page of a quiz has fields. */
export function QuizPage({ block, controls }: { block: Quiz; controls: Controls }) {
  const wasFollowed = useRef(false); // the newer page becomes the result when it is handed in
  const { messages } = useStore(chat);
  wasFollowed.current ||= messages.some(
    ({ id, blocks }) =>
      id > controls.id && blocks?.some((each) => "quiz" in each && each.quiz === block.quiz),
  );
  const isNewest = !wasFollowed.current;
  useLayoutEffect(() => {
    if (!isNewest) noteWithoutFields(block);
  }, [isNewest, block]);
  return useMemo(
    () =>
      isNewest ? (
        <Attempt block={block} controls={controls} />
      ) : (
        <p class="text quiet-text">{_("The quiz continues below.")}</p>
      ),
    [isNewest, block, controls],
  );
}

/**
 * The stored answers, and why the page takes no more. They are read again when they may have changed elsewhere.
 */
function useStored(block: Quiz, message: number) {
  const [answers, setAnswers] = useState(block.answers);
  const [ended, setEnded] = useState("");
  const [isClosed, setClosed] = useState(false);
  const [deadlines, setDeadlines] = useState(block.deadlinesMs ?? []);
  const [{ endsAt, lostTime }, setClock] = useState({ endsAt: block.endsAt ?? null, lostTime: "" });
  const [isLoading, setLoading] = useState(() => !chat.state.news.some(({ id }) => id === message));
  const own = `${block.quiz} ${message}`;
  function read() {
    const shown = shownOf(block);
    addSave({
      field: own,
      pressedOn: message,
      shown,
      words: "",
      replaces: 0,
      status: "queued",
      isRead: true,
    });
  }
  useChanges(saves, (before) => {
    const { done } = saves.state;
    if (!done || done === before.done) return;
    const { save } = done;
    const { refusal, answer, answers: all, note, isOutdated, ...stored } = done.result;
    const at = block.questions.findIndex((_question, place) => fieldOf(block, place) === save.field);
    if (save.field === own) {
      setEnded(refusal);
      setClosed(Boolean(stored.isClosed));
      if (stored.deadlinesMs) setDeadlines(stored.deadlinesMs);
      if (stored.endsAt !== undefined) setClock({ endsAt: stored.endsAt, lostTime: stored.lostTime ?? "" });
      if (all && !refusal) setAnswers(all);
      setLoading(false);
    } else if (at >= 0 && answer) {
      const saved = refusal ? answer : { ...answer, words: save.words, note };
      setAnswers((old: Answer[]) => old.map((each, place) => (place === at ? saved : each)));
    }
    if (at >= 0 && isOutdated) read();
  });
  useLayoutEffect(() => {
    if (isLoading) read();
    function onVisibility() {
      if (!document.hidden) read();
      else for (const save of saves.state.items) sendNow(save, "delayed");
    }
    document.addEventListener("visibilitychange", onVisibility);
    return () => document.removeEventListener("visibilitychange", onVisibility);
  }, []);
  // A new message may tell of an extension or of added time.
  const newest = useStore(chat).messages.at(-1)?.id;
  const passed = usePassed(deadlines);
  const isPastDue = passed === 1;
  useEffect(() => {
    if (isClosed || isPastDue || (endsAt && newest !== message)) read();
  }, [newest, isPastDue]);
  const isTimeUp = usePassed(useMemo(() => (endsAt ? [endsAt] : []), [endsAt])) > 0;
  useEffect(() => {
    if (!isTimeUp) return;
    for (const save of saves.state.items) sendNow(save, "delayed");
    const timer = setTimeout(read, LAST_READ_MILLISECONDS * (0.5 + Math.random()));
    return () => clearTimeout(timer);
  }, [isTimeUp]);
  useEffect(() => {
    if (!ended && !isLoading && !isTimeUp) saveKeptTexts(block, answers);
  }, [ended, isLoading, isTimeUp]);
  return { answers, ended, isClosed, deadlines, passed, isLoading, endsAt, lostTime, isTimeUp };
}

/**
 * An attempt that goes on after an extension replaces the texts that wait for an instructor, so it needs them.
 */
function saveKeptTexts(block: Quiz, answers: Answer[]) {
  for (const [at, { words, revision }] of answers.entries()) {
    const save = saveOf(fieldOf(block, at));
    if (
      save?.status === "refused" &&
      save.tooLate === "kept" &&
      (save.isText ? save.words.startsWith(words) : !words || words === save.words)
    )
      addSave({ ...save, status: "queued", reason: "", tooLate: undefined, replaces: revision });
  }
}

/**
 * One late change makes all answers late, so the fields wait for the student's consent.
 * @param passedMs the due date if it has passed and late answers count, or 0
 * @returns the question, while it is open
 */
function useLateQuestion(entries: Entry[], passedMs: number) {
  const [agreedMs, setAgreed] = useState(0);
  const isInTime = entries.some(({ words }) => words) && !entries.some(({ answer }) => answer.isLate);
  useLayoutEffect(() => {
    if (passedMs && !isInTime) setAgreed(passedMs);
  }, [passedMs, isInTime]);
  if (!passedMs || passedMs === agreedMs || !isInTime) return null;
  return (
    <div class="quiz-deadline" role="alert">
      {_("The due date has passed, unless you were given more time. A change now makes your quiz late.")}
      <div class="buttons">
        <button type="button" class="button" onClick={() => setAgreed(passedMs)}>
          {_("Change my answers anyway")}
        </button>
      </div>
    </div>
  );
}

function Attempt({ block, controls }: { block: Quiz; controls: Controls }) {
  const { answers, ended, isClosed, deadlines, passed, isLoading, endsAt, lostTime, isTimeUp } = useStored(
    block,
    controls.id,
  );
  useStore(saves);
  const [isWanted, setWanted] = useState(false);
  const isHandingIn = useStore(actions).items.some(
    ({ name, data, failure }) => name === "hand_in_quiz" && data.message === controls.id && !failure,
  );
  const entries = block.questions.map((question, at) => {
    const [field, answer] = [fieldOf(block, at), answers[at]];
    const save = saveOf(field);
    const words = (save ?? answer).words;
    return { question, number: at + 1, id: `quiz-${controls.id}-${at}`, field, answer, save, words };
  });
  // What is not saved can always be copied.
  const shown = ended || isLoading ? entries.filter(({ save }) => save) : entries;
  const lateQuestion = useLateQuestion(
    entries,
    passed === 1 && !ended && !isLoading && !isTimeUp ? deadlines[0] : 0,
  );
  const isLocked = Boolean(ended || lateQuestion) || isLoading || isWanted || isHandingIn || isTimeUp;
  const intro = block.questions.some(({ isFinal }) => isFinal)
    ? _("Check each answer to see the right one. After that you cannot change it.")
    : _(
        "Each answer is saved as you give it, and you can change it until you hand in. At the close, saved answers count.",
      );
  const reason = outage();
  const loading = reason
    ? _("{reason} I keep trying, and then send what is not saved yet.", { reason })
    : _("Loading…");
  // Without a connection, the page cannot know of an extension. So the close locks nothing.
  const mayBeClosed = passed === 2 && !ended && !endsAt && Boolean(reason || chat.state.failure);
  const closed = _(
    "The quiz has closed, unless you were given more time. What you typed before is kept separately.",
  );
  return (
    <div class="quiz" onKeyDown={leaveUnseenChoice}>
      {!ended && (
        <p class="field-hint" key={isLoading}>
          {isLoading ? loading : intro}
        </p>
      )}
      <div class="quiz-top">
        {endsAt && (!isLoading || (reason && !isTimeUp)) && <Countdown endsAt={endsAt} lostTime={lostTime} />}
        {mayBeClosed ? (
          <p class="quiz-deadline" role="alert">
            {closed}
          </p>
        ) : (
          lateQuestion
        )}
      </div>
      {shown.map((entry) => (
        <Field
          key={entry.id}
          entry={entry}
          isLocked={isLocked}
          block={block}
          endsAt={endsAt}
          deadlines={deadlines}
          message={controls.id}
        />
      ))}
      <div class="quiz-end" hidden={isLoading || (isTimeUp && !ended)}>
        <div role="alert">{ended}</div>
        {ended
          ? !isClosed && (
              <div class="buttons">
                <ReplyButton button={block.again} controls={controls} />
              </div>
            )
          : !isTimeUp && (
              <HandIn
                block={block}
                entries={entries}
                controls={controls}
                isUnderWay={isHandingIn}
                isWanted={isWanted}
                onWanted={setWanted}
              />
            )}
      </div>
    </div>
  );
}

/** Why nothing can be saved now. Saves are sent one at a time, so what stops one stops all. */
function outage() {
  return saves.state.items.find(({ status, reason }) => status === "queued" && reason)?.reason;
}

/** @param id of a question's element */
function focusOn(id: string) {
  const element = document.getElementById(id);
  element?.scrollIntoView({ block: "nearest" });
  (element?.querySelector("input, select, textarea") as HTMLElement | null | undefined)?.focus();
}

function Field({
  entry,
  isLocked,
  block,
  endsAt,
  deadlines,
  message,
}: {
  entry: Entry;
  isLocked: boolean;
  block: Quiz;
  endsAt: number | null;
  deadlines: number[];
  message: number;
}) {
  const { question, number, id, field, answer, save, words } = entry;
  const reason = save && save.status !== "held" ? save.reason || outage() : undefined;
  return useMemo(() => {
    const { kind, isFinal } = question;
    const typing = (TYPING_MILLISECONDS as Record<string, number | undefined>)[kind];
    function change(changed: string, more: Partial<Save> = {}) {
      if (isFinal && !changed.trim()) return discardSaves(field);
      const isClosing = [...deadlines, endsAt ?? 0].some(
        (each) => Math.abs(each - serverNow()) < CLOSING_PERIOD_MILLISECONDS,
      );
      const next: Save = {
        field,
        pressedOn: message,
        shown: shownOf(block),
        target: { question: number - 1, kind, checks: isFinal },
        isTimed: Boolean(endsAt),
        words: changed,
        replaces: answer.revision,
        status: isFinal ? "held" : typing ? "delayed" : "queued",
        ...timesOfChange(endsAt),
        isText: kind === "essay" || kind === "line",
      };
      const left = (endsAt ?? Infinity) - serverNow();
      addSave({ ...next, ...more }, isClosing ? Math.min(CLOSING_MILLISECONDS, left) : typing);
    }
    function action(label: string, perform: () => void) {
      const onClick = () => {
        focusOn(id); // the button disappears
        perform();
      };
      return (
        <button type="button" class="action" onClick={onClick}>
          {label}
        </button>
      );
    }
    const isRefused = save?.status === "refused";
    const isKept = isRefused && save.tooLate === "kept";
    const isChecked = Boolean(answer.feedback) || (isFinal && save?.status === "queued");
    const keep = () => change(words, { status: "queued", other: null });
    const offers = isRefused
      ? [
          !isLocked && action(save.other ? _("Save this one instead") : _("Try again"), keep),
          !(isLocked && isKept) &&
            action(answer.words && !isLocked ? _("Use the saved answer") : _("Discard"), () =>
              discardSaves(field),
            ),
        ]
      : !isLocked && !isChecked && kind === "one" && words && action(_("Clear"), () => change(""));
    const check = () => sendNow(saveOf(field), "held");
    const Input = INPUTS[kind];
    return (
      <fieldset
        id={id}
        class="field quiz-question"
        tabindex={-1}
        aria-describedby={question.hint ? `${id}-hint` : undefined}
      >
        <legend>
          <span class="quiz-number">
            {_("Question {number}", { number })} <span>{question.points}</span>
          </span>
          <div class="text">
            <Spans spans={question.content} />
          </div>
        </legend>
        <QuizPictures quiz={block.quiz} pictures={question.pictures} />
        {question.hint && (
          <p id={`${id}-hint`} class="field-hint">
            {question.hint}
          </p>
        )}
        <Input
          question={question}
          id={id}
          words={words}
          isLocked={isLocked || isChecked}
          solution={answer.solution}
          isInvalid={isRefused && !isKept}
          onChange={change}
          onLeave={() => sendNow(saveOf(field), "delayed")}
        />
        <div class="quiz-state">
          <div id={`${id}-mark`} role="status">
            <Mark entry={entry} reason={reason} />
          </div>
          {offers}
          {isFinal && (
            <button type="button" class="button" aria-disabled={save?.status !== "held"} onClick={check}>
              {_("Check")}
            </button>
          )}
        </div>
        {isRefused && save.other?.words && typing && <blockquote dir="auto">{save.other.words}</blockquote>}
      </fieldset>
    );
  }, [question, answer, words, save?.status, reason, isLocked, deadlines, endsAt]);
}

function Mark({ entry: { save, answer }, reason }: { entry: Entry; reason: string | undefined }) {
  if (save?.status === "refused" && save.tooLate)
    return (
      <p key="late" class={save.tooLate === "kept" ? "field-hint" : "field-error"}>
        {reason}
      </p>
    );
  if (save?.status === "refused")
    return (
      <p key="no" class="field-error">
        {_("Not saved: {reason}", { reason: reason ?? "" })}
      </p>
    );
  if (reason)
    return (
      <p key="later" class="field-error">
        {_("Not saved yet: {reason} I keep trying.", { reason })}
      </p>
    );
  if (save?.status === "held")
    return (
      <p key="held" class="field-hint">
        {_("Not saved until you check it")}
      </p>
    );
  if (save)
    return (
      <p key="saving" class="field-hint">
        {icon("clock")}
        {_("Saving…")}
      </p>
    );
  if (answer.feedback) {
    return (
      <div class={`quiz-feedback ${answer.tone ?? ""}`}>
        {answer.tone && icon(answer.tone === "good" ? "check" : "close")}
        <div class="text">
          <Spans spans={answer.feedback} />
        </div>
      </div>
    );
  }
  return (
    answer.words.trim() && (
      <p key="saved" class="field-hint quiz-saved">
        {icon("check")}
        {_("Saved")} {answer.note}
      </p>
    )
  );
}

/**
 * Asks first. The action names the revision of each answer, so the nodes hand in exactly those. So a press
 * waits, as `isWanted`, until the last answers are saved, and ends if one is not.
 */
function HandIn({
  block,
  entries,
  controls,
  isUnderWay,
  isWanted,
  onWanted,
}: {
  block: Quiz;
  entries: Entry[];
  controls: Controls;
  isUnderWay: boolean;
  isWanted: boolean;
  onWanted: (isWanted: boolean) => void;
}) {
  const [isAsking, setAsking] = useState(false);
  const element = useRef<HTMLButtonElement & HTMLDivElement>(null);
  const hasAsked = useRef(false);
  useEffect(() => {
    if (hasAsked.current) element.current?.focus();
    if (isAsking) element.current?.scrollIntoView({ block: "nearest" });
    hasAsked.current ||= isAsking;
  }, [isAsking]);
  const unanswered = entries.filter(({ words }) => !words.trim());
  const answered = entries.length - unanswered.length;
  const unsaved = entries.filter(({ save }) => save && save.status !== "held" && (save.reason || outage()));
  const isSaving = entries.some(({ save }) => save);
  const handingIn = useHandingIn(isUnderWay);
  const isOff = unsaved.length > 0 || isWanted || isUnderWay || answered === 0;
  useLayoutEffect(() => {
    if (!isWanted || (isSaving && unsaved.length === 0)) return;
    onWanted(false);
    if (isSaving) return;
    const revisions = entries.map(({ answer }) => answer.revision);
    void act(
      "hand_in_quiz",
      { shown: shownOf(block), revisions, message: controls.id },
      { label: _("Hand in") },
    );
  }, [isWanted, isSaving, unsaved.length]);
  useLayoutEffect(() => () => onWanted(false), []);
  function ask() {
    for (const { save } of entries) sendNow(save, "delayed");
    hasAsked.current = true;
    setAsking(true);
  }
  if (!isAsking) {
    return (
      <div class="quiz-count">
        <button ref={element} type="button" class="button primary" onClick={ask}>
          {_("Hand in")}
        </button>
        <span key={answered}>
          {_("{number} of {count} answered", { number: answered, count: entries.length })}
        </span>
      </div>
    );
  }
  function handIn() {
    if (isOff) return;
    for (const { save } of entries) sendNow(save, "delayed", "held");
    onWanted(true);
  }
  function keepWorking() {
    onWanted(false);
    setAsking(false);
  }
  const numbers = (label: string, named: Entry[]) =>
    named.length > 0 && (
      <p class="quiz-numbers">
        {label}{" "}
        {named.map(({ id, number }) => (
          <button type="button" class="button" onClick={() => focusOn(id)}>
            {_("Question {number}", { number })}
          </button>
        ))}
      </p>
    );
  let sentence = _("After that you cannot change your answers.");
  if (unsaved.length > 0) sentence = _("You can hand in when all answers are saved.");
  else if (isUnderWay) sentence = handingIn;
  else if (isWanted) sentence = _("Waiting until your answers are saved…");
  else if (answered === 0) sentence = _("Answer at least one question before you hand in.");
  return (
    <div ref={element} class="quiz-ask" role="group" tabindex={-1} aria-label={_("Hand in the quiz?")}>
      <strong>{_("Hand in the quiz?")}</strong>
      {numbers(_("Not answered:"), unanswered)}
      {numbers(
        _("Incomplete:"),
        entries.filter(({ question, words }) => hasOpenItems(question, words)),
      )}
      {numbers(_("Not saved:"), unsaved)}
      <p role="status">{sentence}</p>
      <div class="buttons">
        <button type="button" class="button primary" aria-disabled={isOff} onClick={handIn}>
          {_("Hand in now")}
        </button>
        <button type="button" class="button" onClick={keepWorking}>
          {_("Keep working")}
        </button>
      </div>
    </div>
  );
}
