// The sheet of an assignment: what a hand-in would be, the chosen files, their upload, and then the receipt.

import type { TargetedEvent } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { WorkSheet } from "../action_types";
import { query } from "../actions";
import { sheetAt } from "../addresses";
import { Blocks } from "../blocks";
import { chat } from "../chat";
import { PageHeader } from "../components/header";
import { isWriting } from "../focus";
import { icon } from "../icons";
import { go, navigation, redirect, shownTask } from "../navigation";
import { press, sendCommand, taskField } from "../outbox";
import { CONTROLS } from "../overview";
import { ReplyButton } from "../reply_button";
import { useStore } from "../store";
import { messagesOf } from "../tasks/steps";
import { _ } from "../texts";
import { Arrangement, type Change } from "./arrangement";
import { works } from "./begun";
import { useHandingIn } from "./progress";
import {
  addFiles,
  change,
  dismissReceipt,
  hasFailedUpload,
  isBegun,
  isPicture,
  isStamped,
  pressHandIn,
  type Work,
  warningsOf,
  workFor,
} from "./works";
import "../places/places.css";

export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const assignment = sheetAt(address) ?? "";
  const receipt = useStore(works).receipts.findLast((each) => each.assignment === assignment);
  const { sheet, failure } = useSheet(assignment, !receipt);
  const work = workFor(assignment);
  const title = sheet?.title ?? receipt?.title ?? "";
  const content = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => navigation.set({ title }), [title]);
  useLayoutEffect(() => {
    if (receipt || !isWriting()) content.current?.focus();
  }, [receipt]);
  useLayoutEffect(() => () => receipt && dismissReceipt(receipt), [receipt]);
  useEffect(() => {
    // Anybody can write a link, so only a button goes on to the draft by itself.
    if (sheet && !sheet.card && navigation.state.link && !isBegun(work)) toDraft(work);
    else if (sheet && isBegun(work) && !work.press) change(work, { sheet });
  }, [sheet, isBegun(work)]);
  const shown = work.press ? work.sheet : (sheet ?? (failure ? work.sheet : undefined));
  const parent = { label: title || _("Back"), onClick: () => go(`assignments/${assignment}`) };
  return (
    <section
      id="place"
      class="pane"
      tabindex={0}
      inert={!isShown}
      aria-label={_("Your work")}
      aria-busy={!(shown || receipt || failure)}
    >
      <div class="place-content" ref={content} tabindex={-1}>
        <div class="work-sheet">
          {(receipt || !shown) && <PageHeader title={_("Your work")} parent={parent} />}
          {receipt && <Receipt receipt={receipt} />}
          {!receipt && failure && !work.press && (
            <p class="problem" role="alert">
              {failure}
            </p>
          )}
          {!receipt && !shown && !failure && <p class="quiet-text">{_("Loading…")}</p>}
          {!receipt && shown && <Form work={work} sheet={shown} parent={parent} />}
          {!receipt && !shown && failure && isBegun(work) && (
            <div class="buttons">
              <Discard work={work} />
            </div>
          )}
        </div>
      </div>
    </section>
  );
}

/** A sheet that could not be read is read again when the connection is back. */
function useSheet(assignment: string, isNeeded: boolean) {
  const [state, setState] = useState({
    sheet: undefined as WorkSheet | undefined,
    failure: "",
  });
  const isConnected = !useStore(chat).failure;
  const { link } = useStore(navigation);
  useEffect(() => {
    if (!isNeeded || (state.sheet && !isConnected)) return;
    const reading = new AbortController();
    query("work_sheet", { assignment }, { signal: reading.signal }).then(
      (sheet) => setState({ sheet, failure: "" }),
      ({ message }) => reading.signal.aborted || setState({ sheet: undefined, failure: message }),
    );
    return () => reading.abort();
  }, [isNeeded, isConnected, link]);
  return state;
}

function Receipt({ receipt }: { receipt: import("./works").Receipt }) {
  return (
    <>
      <div class={`work-receipt ${receipt.isIncomplete ? "incomplete" : ""}`} role="status">
        {icon(receipt.isIncomplete ? "hidden" : receipt.isHeld ? "clock" : "check")}
        <div>
          <Blocks blocks={[...(receipt.receipt ?? []), ...receipt.warnings]} controls={CONTROLS} />
        </div>
      </div>
      <div class="buttons">
        {receipt.buttons.map((each) => (
          <ReplyButton key={each.data} button={each} controls={CONTROLS} />
        ))}
      </div>
    </>
  );
}

function Form({
  work,
  sheet,
  parent,
}: {
  work: Work;
  sheet: WorkSheet;
  parent: { label: string; onClick: () => void };
}) {
  const [problem, setProblem] = useState("");
  const card = work.press?.card ?? (sheet.card && (work.card ?? sheet.card));
  const { warnings, unreadable } = warningsOf(work);
  const heading = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => heading.current?.scrollIntoView({ block: "nearest" }), [work.card]);
  useLayoutEffect(() => {
    if (work.press || shownTask() || navigation.state.address !== navigation.state.place) return;
    taskField.takeFiles = (files) => change(work, { files: [...work.files, ...files] });
    return () => {
      taskField.takeFiles = null;
    };
  });
  const add = (chosen: File[], arePhotos: boolean) =>
    setProblem(addFiles(workFor(work.assignment), chosen, arePhotos));

  function onDrop({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    if (!work.press) add([...(currentTarget.files ?? [])], false);
    currentTarget.value = "";
  }

  function handIn() {
    const count = [...work.text].length;
    const limit = chat.state.limits.textCharacters;
    const tooLong = _("The message has {count} characters; the limit is {limit}. Send it as a file.", {
      count,
      limit,
    });
    setProblem(isBegun(work) ? (count > limit ? tooLong : "") : _("Add a file or write a text first."));
    if (card && isBegun(work) && count <= limit) pressHandIn(Object.assign(work, { sheet }), card);
  }

  return (
    <>
      <div ref={heading}>
        <PageHeader
          title={card?.headline ?? _("You have a draft for {title}", { title: sheet.title })}
          parent={parent}
        />
      </div>
      {card && <Blocks blocks={card.details} controls={CONTROLS} />}
      <div class="work-warnings" role="status">
        <Blocks blocks={warnings} controls={CONTROLS} />
      </div>
      {(card || isBegun(work)) && (
        <>
          <Arrangement
            label={_("Files")}
            files={tilesOf(work)}
            criteria={sheet.criteria}
            isFixed={Boolean(work.press)}
            onChange={(name: string, data: Change) => arrange(work, name, data)}
            onPick={add}
          />
          <input type="file" class="takes-drops" hidden multiple onChange={onDrop} />
          <div class="field" hidden={Boolean(work.press && !work.text)}>
            <label class="field-label" for="work-text">
              {work.files.length > 0 ? _("Text to add") : _("Or write your answer")}
            </label>
            <textarea
              id="work-text"
              class="input"
              rows={2}
              dir="auto"
              value={work.text}
              readonly={Boolean(work.press)}
              onInput={(event) => change(work, { text: event.currentTarget.value })}
            />
          </div>
        </>
      )}
      <div class="work-decision">
        {unreadable && (
          <p class="problem" role="alert" key={unreadable}>
            {unreadable}
          </p>
        )}
        {(problem || work.problem) && (
          <p class="problem" role="alert">
            {problem || work.problem}
          </p>
        )}
        {work.press ? (
          <UnderWay work={work} />
        ) : (
          <div class="buttons">
            {card && (
              <button type="button" class="button primary" onClick={handIn}>
                {_("Hand in")}
              </button>
            )}
            {!card && (
              <button type="button" class="button primary" onClick={() => toDraft(work)}>
                {isBegun(work) ? _("Add to the draft") : _("Continue your draft")}
              </button>
            )}
            {card && isBegun(work) && (
              <button type="button" class="button" onClick={() => toDraft(work)}>
                {_("Save as draft")}
              </button>
            )}
            {card && sheet.hasAttempt && (
              <button type="button" class="button" onClick={() => toDraft(work) && addLastAttempt()}>
                {isBegun(work) ? _("Add my last attempt") : _("Start from my last attempt")}
              </button>
            )}
          </div>
        )}
      </div>
    </>
  );
}

function UnderWay({ work }: { work: Work }) {
  const { press, files } = work;
  const handingIn = useHandingIn(Boolean(press?.postedMs));
  const noted = files.every(({ state }) => state.id)
    ? handingIn
    : _("Your work counts from your press, if the upload ends within five minutes.");
  const step = isStamped(work) ? noted : _("Noting the time…");
  const failed = hasFailedUpload(work) && _("Not handed in yet: a file could not be uploaded.");
  const text = failed || (press?.isWaiting ? _("Waiting for the connection") : step);
  const problem = _("{title} is not handed in yet.", { title: work.sheet?.title ?? "" });
  const takeBack = () => change(work, { press: undefined, problem });
  return (
    <>
      <p role="status" key={text}>
        <b>{_("Keep this page open until you see the receipt.")}</b>
        <br />
        {text}
      </p>
      {(!press?.postedMs || failed) && (
        <div class="buttons">
          <button type="button" class="button" onClick={takeBack}>
            {_("Edit")}
          </button>
        </div>
      )}
    </>
  );
}

function Discard({ work }: { work: Work }) {
  function discard() {
    for (const file of work.files) file.cancel();
    change(work, { text: "", files: [] });
  }
  return (
    <button type="button" class="button" onClick={discard}>
      {_("Discard")}
    </button>
  );
}

function tilesOf({ files, arranged }: Work) {
  return files.map((upload) => {
    const { key, name, photo } = upload;
    return {
      key,
      name: photo ? "" : name,
      isPicture: isPicture(upload),
      turns: 0,
      answers: [],
      ...arranged[key],
      upload,
    };
  });
}

function arrange(work: Work, name: string, { file: key, place, ...rest }: Change) {
  const file = work.files.find((each) => each.key === key);
  if (!file) return;
  const files = work.files.filter((each) => each !== file);
  if (name === "remove_file") file.cancel();
  else files.splice(place ?? work.files.indexOf(file), 0, file);
  change(work, { files, arranged: { ...work.arranged, [key]: { ...work.arranged[key], ...rest } } });
}

/**
 * Goes on with a draft on the nodes, which gets what the sheet has. Returns false if the student declines.
 */
function toDraft(work: Work) {
  const { assignment, text, files } = work;
  const isArranged = tilesOf(work).some(({ turns, answers }) => turns > 0 || answers.length > 0);
  const question = _(
    "In the draft, you will have to rotate the photos and select the pages again. Continue?",
  );
  if (isArranged && !confirm(question)) return false;
  const hasContent = isBegun(work);
  change(work, { text: "", files: [] });
  redirect(`assignments/${assignment}`);
  if (hasContent) sendCommand(`/submit ${assignment}\n${text}`.trimEnd(), files);
  else press(`submit:${assignment}`);
  return true;
}

/** Presses that button of the draft's card, when the task shows it. */
function addLastAttempt() {
  const { task } = navigation.state;
  const stop = chat.subscribe(() => {
    const card = messagesOf(task).findLast(({ own }) => !own);
    if (card || navigation.state.task !== task) stop();
    const button = card?.buttons.flat().find(({ data }) => /^amend:[^:]*:again$/.test(data));
    if (button) press(button.data, card?.id);
  });
}
