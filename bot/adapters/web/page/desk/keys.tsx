// The desk's keys, and the table that explains them. No letter or sign alone is a shortcut, since it can be prose.

import { _ } from "../texts";
import type { WorkControls } from "../viewer/view";
import {
  beginComment,
  chooseInEditor,
  closeEditor,
  editing,
  type FieldName,
  giveBack,
  goBack,
  isReady,
  missedDigits,
  save,
  takeOver,
  toggle,
} from "./actions";
import { commentNumbered, numbered, toNextQuestion } from "./digits";
import { earlyKeys } from "./early_keys";
import { beginning, extendBeginning, forgetBeginning, isTextWaiting, writeText } from "./prose";
import { expectedWork, followsPile, isLeaving, shownDesk } from "./steps";

type Surroundings = {
  viewer: WorkControls | null;
  focusWork: () => void;
  focusField: (name: FieldName) => void;
  explain: () => void;
};

const FIELDS = ":is(textarea, select, input):not([type=checkbox], [readonly]), .composer *";
const TAKES_ENTER = "button, a, summary, video, audio, [role=button], .desk-editor *";
const MODIFIERS = ["Shift", "Control", "Alt", "AltGraph", "Meta", "CapsLock"];
/** An accent or an input method sends its text later, to the field that has the focus then. */
const BEGIN_TEXT = ["Dead", "Process"];

const isIn = ({ target }: Event, selector: string): boolean =>
  target instanceof Element && target.matches(selector);

const hasDialog = () => Boolean(document.querySelector("dialog[open]"));
const takesText = () => Boolean(expectedWork()) || isLeaving();

/**
 * A French keyboard has other characters in the row of the digits, unless Shift is held. With Alt, a Mac has
 * other characters on the letters.
 */
function nameOf({ key = "", code = "", shiftKey, altKey }: KeyboardEvent) {
  if (altKey) return `alt+${/^[a-z]$/i.test(key) ? key : code.replace("Key", "")}`.toLowerCase();
  return !shiftKey && /^Digit\d$/.test(code) ? code.slice(-1) : key.toLowerCase();
}

/** Returns what the key would type into a field, or null if it types nothing. */
function characterOf({ key = "", altKey, ctrlKey, metaKey }: KeyboardEvent) {
  // AltGr can arrive as Ctrl with Alt.
  if (metaKey || (altKey ? /^\w$/.test(key) : ctrlKey)) return null;
  if (BEGIN_TEXT.includes(key)) return "";
  return [...key].length === 1 ? key : null;
}

/** A digit that no comment has is text. */
function pressDigit(digit: string, event: KeyboardEvent) {
  const desk = shownDesk();
  if (!desk?.work || !isReady(event.timeStamp)) {
    missedDigits.add(digit);
    return extendBeginning(event);
  }
  if (missedDigits.delete(digit)) forgetBeginning();
  const comment = commentNumbered(numbered(desk, desk.work.comments), digit);
  if (!comment) return writeText(event.key, event);
  if (!editing.state.comment && document.activeElement?.closest(".desk-known")) chooseInEditor(comment);
  else {
    toggle(comment);
    extendBeginning(event, comment.id);
  }
  document
    .querySelector(`[aria-keyshortcuts="${digit}"]`)
    ?.closest("li")
    ?.scrollIntoView({ block: "nearest" });
}

function pressCharacter(character: string, event: KeyboardEvent) {
  const name = nameOf(event);
  if (character === " " && !isTextWaiting()) {
    // While the desk loads, a space can follow the digits from before a reload.
    if (beginning.length === 0 && shownDesk()) return;
    // It scrolls the work, but the space in "2 units" must not press a button.
    if (isIn(event, `input, ${TAKES_ENTER}`)) event.preventDefault();
    return extendBeginning(event);
  }
  if (character) event.preventDefault();
  if (isTextWaiting() || !/^\d$/.test(name)) writeText(character, event);
  else if (!event.repeat) pressDigit(name, event);
}

export function typeEarlyKeys() {
  for (const event of earlyKeys.splice(0)) {
    const character = characterOf(event);
    if (character && takesText()) pressCharacter(character, event);
  }
}

export function onPaste(event: ClipboardEvent) {
  const text = event.clipboardData?.getData("text/plain");
  if (!text || hasDialog() || isIn(event, FIELDS) || !takesText()) return;
  event.preventDefault();
  writeText(text, event);
}

export function onKey(event: KeyboardEvent, surroundings: Surroundings) {
  if (event.defaultPrevented || event.isComposing || MODIFIERS.includes(event.key) || hasDialog()) return;
  const [shortcut, character] = [shortcutOf(event, surroundings), characterOf(event)];
  const isText = character !== null && (!shortcut || isTextWaiting());
  if (isText && !isIn(event, FIELDS) && takesText()) return pressCharacter(character, event);
  forgetBeginning();
  if (!shortcut) return;
  event.preventDefault();
  if (!event.repeat) shortcut();
}

function shortcutOf(
  event: KeyboardEvent,
  { viewer, focusWork, focusField, explain }: Surroundings,
): (() => unknown) | undefined {
  const [name, withControl] = [nameOf(event), event.ctrlKey || event.metaKey];
  const ifVisible = (action: () => void) => () => isReady(event.timeStamp) && action();
  function leaveField() {
    if (editing.state.key) closeEditor();
    focusWork();
  }
  if (name === "escape") return leaveField;
  if (name === "enter" && withControl && !isIn(event, ".composer *")) return ifVisible(save);
  if (withControl || isIn(event, FIELDS) || (name === "enter" && isIn(event, TAKES_ENTER))) return;
  const focused = document.activeElement;
  const scrollsSideways = focused && focused.scrollWidth > focused.clientWidth;
  if (name.startsWith("arrow") && (scrollsSideways || event.shiftKey || isIn(event, "video, audio"))) return;
  const forPiece: Record<string, (() => void) | undefined> = {
    // The key that saves a draft must not release a grade.
    enter: expectedWork()?.regrade ? () => focusField("answer") : save,
    "alt+s": followsPile() ? () => giveBack("skip") : undefined,
    "alt+t": takeOver,
    "alt+c": () => beginComment(null),
    "alt+m": () => viewer?.point(),
    "alt+a": () => focusField("adjustment"),
    "alt+p": () => focusField("total"),
    "alt+f": () => focusField("feedback"),
  };
  const atAnyTime: Record<string, (() => void) | undefined> = {
    "?": explain,
    "alt+b": goBack,
    "alt+s": () => giveBack("skip"),
    "alt+q": () => toNextQuestion(shownDesk()),
    arrowright: () => viewer?.turnPage(1),
    arrowleft: () => viewer?.turnPage(-1),
    "alt+j": () => viewer?.turnPage(1),
    "alt+k": () => viewer?.turnPage(-1),
    "alt+i": () => viewer?.zoom(1),
    "alt+o": () => viewer?.zoom(-1),
    "alt+r": () => viewer?.rotate(),
  };
  const action = forPiece[name];
  return action ? ifVisible(action) : atAnyTime[name];
}

export function KeyTable() {
  const rows = [
    ["1 … 9 0", _("Give a comment, or take it back")],
    ["Enter", _("Save, and go to the next submission")],
    ["Alt+B", _("Go back to the submission before")],
    ["Alt+S", _("Skip this submission")],
    ["Alt+Q", _("Give the digits to the next question, if several have the same")],
    ["Alt+T", _("Take over the grading of the earlier attempt")],
    ["a … z Alt+C", _("Write a comment, or search for one")],
    ["Alt+M", _("Place a comment with the arrow keys and Enter. Shift makes a box")],
    ["Alt+A Alt+P Alt+F", _("Type an adjustment, the points, or feedback")],
    ["Esc", _("Leave a field. Its words are kept")],
    [_("Ctrl+Enter"), _("Save from a field, or answer a regrade request")],
    ["→ ← Alt+J Alt+K", _("Next page, previous page")],
    ["Alt+I Alt+O Alt+R", _("Zoom in, zoom out, rotate")],
  ];
  const keys = (names: string) =>
    names.split(" ").map((name) =>
      name === "…" ? (
        "… "
      ) : (
        <>
          <kbd>{name}</kbd>{" "}
        </>
      ),
    );
  return (
    <dl class="desk-keys">
      {rows.map(([names, effect]) => (
        <>
          <dt>{keys(names)}</dt>
          <dd>{effect}</dd>
        </>
      ))}
    </dl>
  );
}
