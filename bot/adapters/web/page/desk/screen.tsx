// The layout of the desk. The work and its card are drawn from the same block, so they cannot differ.

import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import type { Desk, DeskAnswer, DeskWork } from "../action_types";
import { actions } from "../actions";
import { chat } from "../chat";
import { Menu } from "../components/menu";
import { Composer } from "../composer";
import { input } from "../focus";
import { IconButton, icon } from "../icons";
import { choose } from "../navigation";
import type { Button } from "../protocol";
import { QuizPictures } from "../quiz_pictures";
import { Spans } from "../spans";
import { useStore } from "../store";
import { _ } from "../texts";
import { StorageWarning } from "../unsent";
import { Scroller } from "../viewer/parts";
import { WHOLE } from "../viewer/places";
import { TOP } from "../viewer/position";
import type { WorkControls } from "../viewer/view";
import { loadAhead, Work } from "../viewer/work";
import {
  beginComment,
  closeEditor,
  editing,
  formerPlaces,
  giveBack,
  goBack,
  goToPile,
  isReady,
  missedDigits,
  replyOnly,
  resumeChoices,
  resumeComment,
  sendFields,
} from "./actions";
import { Card, Footer, keyCap } from "./card";
import { beginCheck, CheckBar } from "./check_bar";
import { checked } from "./checked_work";
import { ClassList } from "./class_list";
import { Dialog, Interruption } from "./dialogs";
import { digits, numbered } from "./digits";
import { Editor } from "./editor";
import { entrance, leaveDesk, setBookmark } from "./entrance";
import { KeyTable, onKey, onPaste, typeEarlyKeys } from "./keys";
import { shownScore, textOf } from "./points";
import { beginning, forgetBeginning, forgetText, restoreBeginning, showWaitingText } from "./prose";
import { Regions } from "./regions";
import {
  bringBack,
  followsPile,
  followVisits,
  isSaving,
  pieceOf,
  readAhead,
  shownDesk,
  sitting,
  steps,
  take,
  undoSave,
  visibleAt,
} from "./steps";
import { dropTyped, typed, typedAt } from "./typed";
import "./desk.css";

followVisits();

/** The controls of the component that shows the work. */
const viewer = { current: null as WorkControls | null };

/** Each arrow key in a list of the check opens another piece, which must not take the focus. */
let isChoosingByKeys = false;

/** It outlives a visit to the chat. */
let lastReading = { key: "", current: TOP };

/**
 * The pieces of a part share their position, since the answers to one question are usually on the same page.
 */
function readingOf(desk: Desk) {
  const key = desk.part ? `${desk.assignment}/${desk.part}` : pieceOf(desk);
  if (key !== lastReading.key) lastReading = { key, current: TOP };
  return lastReading;
}

/** The bar with the file's name hides about this share of a page. */
const MARGIN = 0.05;

const positionOf = ({ file, page, top }: DeskAnswer) => ({ file, page, share: top && top / WHOLE - MARGIN });

function focus(selector: string) {
  (document.querySelector(selector) as HTMLElement | null)?.focus();
}

function focusWork() {
  if (document.querySelector(".desk .work")) viewer.current?.focus();
  else focus(".desk-essays, .desk-end");
}

function noteTyping() {
  const [piece, field] = [pieceOf(shownDesk()), document.activeElement?.id ?? ""];
  if (piece) setBookmark({ typing: { piece, field, editor: editing.state.key, beginning } });
}

/** After a reload, the rest of a sentence and its Enter go to the same field. */
function resumeTyping() {
  const { typing } = entrance.state.bookmark;
  if (!typing) return;
  setBookmark({ typing: null });
  if (typing.piece !== pieceOf(shownDesk())) return;
  restoreBeginning(typing.beginning);
  const entry = typedAt(typing.editor);
  if (entry) resumeComment(entry);
  else document.getElementById(typing.field)?.focus();
}

/** After a click on a button, Enter still saves. An open menu keeps the focus. */
function onClick({ detail, target }: MouseEvent) {
  if (!(target instanceof Element)) return;
  if (detail > 0) isChoosingByKeys = false;
  const focused = document.activeElement;
  const isDone = target.closest(".menu-items")
    ? focused?.matches(".menu > button")
    : target.closest("button") === focused && !target.closest("dialog, form, .menu");
  if (detail > 0 && isDone) focusWork();
}

export function Screen() {
  useStore(sitting);
  const isWaiting = useStore(actions).items.some((each) => each.isWaiting);
  const { failure, secret } = useStore(chat);
  useStore(typed);
  useStore(editing);
  useStore(digits);
  useStore(checked);
  const { check } = useStore(entrance).bookmark;
  const [explains, setExplains] = useState(false);
  const [isFolded, setFolded] = useState(false);
  const [outlines, setOutlines] = useState(false);
  const desk = steps().some(({ note }) => note.opens) ? null : shownDesk();
  const work = desk?.work;
  // If a new piece took the focus, the rest of the message would be keys that grade it.
  const placeFocus = document.activeElement === input() ? () => input()?.focus() : focusWork;
  useLayoutEffect(() => {
    function focusField(name: string) {
      setFolded(false);
      // Where there is nothing to adjust, the grader types the points.
      queueMicrotask(() =>
        focus(document.querySelector(`[hidden] #desk-${name}`) ? "#desk-total" : `#desk-${name}`),
      );
    }
    function listener(event: KeyboardEvent) {
      isChoosingByKeys =
        event.key !== "Escape" && Boolean(document.activeElement?.matches(".desk-check-bar select"));
      onKey(event, { viewer: viewer.current, focusWork, focusField, explain: () => setExplains(true) });
    }
    const listening = new AbortController();
    addEventListener("keydown", listener, { signal: listening.signal });
    addEventListener("paste", onPaste, { signal: listening.signal });
    addEventListener("pagehide", noteTyping, { signal: listening.signal });
    for (const type of ["pointerdown", "wheel"])
      addEventListener(type, forgetBeginning, { signal: listening.signal });
    return () => {
      listening.abort();
      forgetText();
      closeEditor();
      sendFields();
    };
  }, []);
  useLayoutEffect(() => {
    closeEditor();
    formerPlaces.clear();
    digits.set({ question: "" });
    if (!isChoosingByKeys) placeFocus();
    if (work) return resumeTyping();
    missedDigits.clear();
    forgetText();
  }, [pieceOf(desk)]);
  useLayoutEffect(typeEarlyKeys, []);
  useLayoutEffect(showWaitingText);
  useLayoutEffect(bringBack);
  useLayoutEffect(() => {
    if (document.activeElement === document.body) placeFocus();
  });
  function closeRegions() {
    setOutlines(false);
    if (work) take("open_piece", { piece: work.piece }, { leaves: true });
  }
  return (
    <div class="desk" onClick={onClick}>
      <Header desk={desk} onExplain={() => setExplains(true)} onOutline={() => setOutlines(true)} />
      {check && (
        <div onChange={() => isChoosingByKeys || focusWork()}>
          <CheckBar check={check} hidesNames={Boolean(sitting.state.desk?.hidesNames)} />
        </div>
      )}
      <div class="desk-banners" role="status">
        {(isWaiting || failure) && <p class="banner">{_("No connection. Trying again…")}</p>}
        <StorageWarning />
      </div>
      <div class="desk-body">
        {desk && <ClassList desk={desk} />}
        {work ? (
          <Piece desk={desk} work={work} isFolded={isFolded} onFold={setFolded} />
        ) : (
          <End desk={desk} />
        )}
      </div>
      {!secret && (
        <footer class="desk-box">
          <Composer label={_("Message to Homeroom")} />
        </footer>
      )}
      {explains && (
        <Dialog title={_("Keyboard shortcuts")} onClose={() => setExplains(false)}>
          <KeyTable />
        </Dialog>
      )}
      {outlines && work && (
        <Dialog title={_("Outline the questions and the name")} onClose={closeRegions}>
          <Regions desk={desk} work={work} onDone={closeRegions} />
        </Dialog>
      )}
      <Interruption />
    </div>
  );
}

function Header({
  desk,
  onExplain,
  onOutline,
}: {
  desk: Desk | null;
  onExplain: () => void;
  onOutline: () => void;
}) {
  const title = desk?.work ? desk.title : _("Grading desk");
  const names = desk?.hidesNames ? _("Show names") : _("Hide names");
  const { check, origin } = entrance.state.bookmark;
  const toggleNames = () =>
    desk?.work &&
    take("open_piece", { piece: desk.work.piece, hidesNames: !desk.hidesNames }, { leaves: true });
  return (
    <header class="desk-header">
      <IconButton
        name={entrance.state.bookmark.isFromChat ? "chat" : "previous"}
        label={exitLabel()}
        onClick={leaveDesk}
      />
      <div class="desk-titles" aria-live="polite">
        <h1 key={title} title={title}>
          {title}
        </h1>
        {desk?.work && <p key={desk.progress}>{[desk.part, desk.progress].filter(Boolean).join(" · ")}</p>}
      </div>
      {desk?.work && (
        <>
          <button type="button" class="button desk-names" title={names} onClick={toggleNames}>
            {icon(desk.hidesNames ? "people" : "hidden")}
            <span>{names}</span>
          </button>
          <button type="button" class="button desk-stop" onClick={() => giveBack("stop")}>
            {origin === "gradebook" ? _("Back to the gradebook") : _("Stop")}
          </button>
          <Menu label={_("More actions")} class="button">
            {!check && (
              <button type="button" onClick={beginCheck}>
                {_("Check graded work")}
              </button>
            )}
            {desk.work.paper && (
              <button type="button" onClick={onOutline}>
                {_("Outline the questions and the name")}
              </button>
            )}
            <button type="button" aria-keyshortcuts="?" onClick={onExplain}>
              {_("Keyboard shortcuts")}
            </button>
          </Menu>
        </>
      )}
    </header>
  );
}

function Piece({
  desk,
  work,
  isFolded,
  onFold,
}: {
  desk: Desk;
  work: DeskWork;
  isFolded: boolean;
  onFold: (isFolded: boolean) => void;
}) {
  const piece = pieceOf(desk);
  const [shown, show] = useState<{ id: string; at: number } | null>(null);
  const comments = numbered(desk, work.comments);
  const chosen = comments.filter(({ isChosen }) => isChosen);
  const marks = chosen.map((each) => ({
    id: each.id,
    label: each.label,
    points: each.points,
    text: textOf(each),
    places: each.places.map(({ place }) => ({
      ...place,
      first_line: place.firstLine,
      last_line: place.lastLine,
    })),
  }));
  const essays = work.parts.filter(
    ({ name, question }) => question.length > 0 && (!desk.part || desk.part === name),
  );
  const hasViewer = work.hasContent && essays.length === 0;
  const reading = readingOf(desk);
  const answers = work.answers.filter(({ criterion }) => !desk.part || criterion === desk.part);
  const start = desk.part && answers[0] ? positionOf(answers[0]) : undefined;
  const cover =
    desk.hidesNames && work.nameField
      ? { ...work.nameField, sha256: work.paper, onEveryPage: work.nameOnEveryPage }
      : undefined;
  useLayoutEffect(() => start && viewer.current?.toPage(start), [JSON.stringify(start)]);
  const isVisible = visibleAt() < Infinity;
  function onVisible() {
    if (piece === pieceOf(shownDesk()) && visibleAt() === Infinity)
      sitting.set({ visible: { piece, at: performance.now() } });
  }
  useLayoutEffect(() => {
    const id = work.regrade?.messages.findLast(({ markId }) => markId)?.markId;
    show(id ? { id, at: 0 } : null);
  }, [piece]);
  useLayoutEffect(
    () => () =>
      sitting.state.visible.piece === piece && sitting.set({ visible: { piece: "", at: Infinity } }),
    [piece],
  );
  useLayoutEffect(resumeChoices);
  useEffect(() => void (hasViewer || onVisible()), [piece]);
  useEffect(() => {
    if (isVisible && hasViewer && work.nextSubmission && followsPile())
      loadAhead(work.nextSubmission, start ?? (desk.part ? reading.current : TOP));
  }, [isVisible, work.nextSubmission]);
  useEffect(() => {
    const wanted = new AbortController();
    if (isVisible && work.nextSubmission) void readAhead(wanted.signal);
    return () => wanted.abort();
  }, [piece, isVisible, work.nextSubmission, desk.hidesNames]);
  return (
    <main
      class={`desk-main ${isFolded ? "folded" : ""}`}
      data-ready={isReady() ? work.submission : undefined}
      data-ahead={sitting.state.ahead?.work?.submission}
      data-saving={isSaving() || undefined}
    >
      <div class="desk-work">
        <h2 class="visually-hidden">{_("Handed-in work")}</h2>
        {hasViewer ? (
          <Work
            key={`part ${desk.part}`}
            item={work.submission}
            marks={marks}
            pending={typedAt(editing.state.key)?.place ?? null}
            shown={shown}
            start={start}
            reading={reading}
            hidesNames={desk.hidesNames}
            cover={cover}
            controls={viewer}
            onVisible={onVisible}
            onPlace={beginComment}
            onMark={(id: string) => focus(`[data-comment="${CSS.escape(id)}"] input`)}
          />
        ) : (
          <Essays key={piece} quiz={desk.assignment} essays={essays} />
        )}
      </div>
      {editing.state.key && (
        <Editor key={editing.state.key} desk={desk} piece={work.piece} comments={comments} />
      )}
      <section class="desk-card" aria-label={_("Comments and points")}>
        <button type="button" class="desk-fold" aria-expanded={!isFolded} onClick={() => onFold(!isFolded)}>
          {_("Comments given: {count}", { count: chosen.length })}
          {icon("down")}
        </button>
        <div class="desk-card-body" key={piece}>
          <Card desk={desk} work={work} comments={comments} onShow={show}>
            <Scroller key={JSON.stringify(desk.notes)} class="desk-notes" label={_("About this work")}>
              <Spans spans={desk.notes} />
            </Scroller>
            {answers.length > 0 && (
              <div class="desk-links" role="group" aria-label={_("Pages of the answers")}>
                {answers.map((each) => (
                  <button
                    type="button"
                    class="action"
                    onClick={() => viewer.current?.toPage(positionOf(each))}
                  >
                    {_("{name}, page {page}", { name: each.criterion, page: each.page })}
                  </button>
                ))}
              </div>
            )}
          </Card>
        </div>
        <div class="desk-footer">
          <Outcome />
          <div class="desk-links">
            {work.regrade && (
              <button type="button" class="action" onClick={replyOnly}>
                {_("Answer and keep it open")}
              </button>
            )}
            {work.isGraded && work.isChanged && (
              <button
                type="button"
                class="action"
                onClick={() => take("discard_changes", { piece: work.piece }, { leaves: true })}
              >
                {_("Return to the saved grade")}
              </button>
            )}
          </div>
          <Footer desk={desk} work={work} />
        </div>
        <p class="visually-hidden" role="status">
          {[shownScore(work), ...chosen.map(textOf)].join(". ")}
        </p>
      </section>
    </main>
  );
}

function Essays({ quiz, essays }: { quiz: string; essays: DeskWork["parts"] }) {
  return (
    <section class="desk-essays" tabindex={0} aria-label={_("Answers")}>
      {essays.length === 0 && <p class="placeholder">{_("There is nothing to show here.")}</p>}
      {essays.map(({ name, question, pictures, answer }) => (
        <article class="card" onClick={() => getSelection()?.isCollapsed && beginComment(null, name)}>
          <h2>{name}</h2>
          <div class="desk-question">
            <Spans spans={question} />
          </div>
          <div onClick={(event) => event.stopPropagation()}>
            <QuizPictures quiz={quiz} pictures={pictures} />
          </div>
          <Spans spans={answer} />
        </article>
      ))}
    </section>
  );
}

function Outcome() {
  const { saving, problem, isRefused, undo } = sitting.state;
  const note = saving?.next ? _("Saving {work}…", { work: saving.seen.title }) : sitting.state.note;
  return (
    <>
      <div class="desk-status">
        <div role="status">
          {note && !problem && (
            <p class="desk-note" key={note}>
              {note}
            </p>
          )}
        </div>
        {note === undo?.note && !problem && (
          <button type="button" class="action" onClick={undoSave}>
            {_("Undo")}
          </button>
        )}
      </div>
      <div role="alert">
        {problem && (
          <div class="desk-problem" key={problem}>
            <p class="typed">{problem}</p>
            {isRefused && (
              <button type="button" class="action" onClick={() => goToPile(entrance.state.bookmark.pile)}>
                {_("Continue grading")}
              </button>
            )}
          </div>
        )}
      </div>
    </>
  );
}

function exitLabel() {
  return entrance.state.bookmark.isFromChat ? _("Back to the chat") : _("Leave the desk");
}

/** A button that leads to the chat or to a place. */
function chatButton({ label, data }: Button, look: string) {
  function onClick() {
    const { isFromChat, message } = entrance.state.bookmark;
    leaveDesk();
    choose(data, (isFromChat && message) || undefined);
  }
  return (
    <button type="button" class={look} onClick={onClick}>
      {label}
    </button>
  );
}

/** The words that only this browser has. Their work may never open again, such as after a new attempt. */
function UnsavedWords() {
  return typed.state.entries.map((each) => {
    const [, number] = each.key.match(/^S(\d+)\//) ?? [];
    if (!number || !each.words.trim()) return null;
    return (
      <div class="desk-unfinished" key={each.key}>
        <strong>
          {_("This text for submission {number} is not saved. Copy it if you still need it.", { number })}
        </strong>
        <p class="typed" dir="auto">
          {`${each.points ?? ""} ${each.words}`.trim()}
        </p>
        <button type="button" class="action" onClick={() => dropTyped(each)}>
          {_("Discard")}
        </button>
      </div>
    );
  });
}

/** The desk without work: while it opens, after Stop, and at the end of the pile. */
function End({ desk }: { desk: Desk | null }) {
  if (!desk && steps().length > 0)
    return (
      <main class="placeholder">
        <p role="status">{_("Loading…")}</p>
      </main>
    );
  return (
    <main class="card desk-end" tabindex={-1} aria-label={desk?.title}>
      {sitting.state.problem !== desk?.title && <Outcome />}
      {desk && (
        <>
          <h2>{desk.title}</h2>
          <Spans spans={desk.notes} />
        </>
      )}
      <UnsavedWords />
      <div class="buttons">
        {desk?.buttons.map((each) => chatButton(each, `button ${each.weight ?? ""}`))}
        {desk && !entrance.state.bookmark.check && (
          <button type="button" class="button" onClick={beginCheck}>
            {_("Check graded work")}
          </button>
        )}
        {desk?.previousPiece && followsPile() && (
          <button type="button" class="button" aria-keyshortcuts="Alt+B" onClick={goBack}>
            {_("Previous submission")}
            {keyCap("Alt+B")}
          </button>
        )}
        <button type="button" class="button" onClick={leaveDesk}>
          {exitLabel()}
        </button>
      </div>
    </main>
  );
}
