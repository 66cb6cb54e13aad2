// The card beside the work: the regrade request, the parts, the comments, the fields, and Save.

import { StateLabel } from "../components/labels.js";
import { Menu } from "../components/menu.js";
import { IconButton, icon } from "../icons.js";
import { Spans } from "../spans.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef } from "../ui.js";
import {
  arePointsKnown,
  beginComment,
  choose,
  chooseAlone,
  editComment,
  editing,
  fieldOfPart,
  giveBack,
  goBack,
  goToPile,
  isAlone,
  isReady,
  keyOf,
  recipients,
  resumeComment,
  save,
  sendField,
  takeOver,
  toggle,
  typeInField,
  unfinishedComments,
} from "./actions.js";
import { neighbour } from "./checked_work.js";
import { currentQuestion, digits, sharingQuestions } from "./digits.js";
import { entrance } from "./entrance.js";
import { shownChange, shownPoints, shownScore } from "./points.js";
import { followsPile, isLeaving, isSaving, steps } from "./steps.js";
import { dropTyped, typedAt } from "./typed.js";

/** @import { FieldName } from "./actions.js" */
/** @import { Desk, DeskPart, DeskRegrade, DeskTeam, DeskWork } from "../action_types.js" */
/** @import { Numbered } from "./digits.js" */
/** @typedef {(mark: {id: string, at: number}) => void} OnShow */

/** @param {string} name */
export const keyCap = (name) => html`<kbd aria-hidden="true">${name}</kbd>`;

/** @type {(desk: Desk, part: DeskPart) => boolean} */
const isUndecided = ({ work }, { name }) => Boolean(work?.undecidedParts?.includes(name));

/** @param {{desk: Desk, work: DeskWork, comments: Numbered[], onShow: OnShow}} props */
export function Card({ desk, work, comments, onShow }) {
  const disputed = work.regrade?.messages.map(({ markId }) => markId) ?? [];
  const hasPartFields =
    work.parts.length > 0 && !work.isExcused && !desk.part && !work.undecidedParts?.length;
  const unfinished = unfinishedComments().filter(({ key }) => key !== editing.state.key);
  // Save would add the open comment, so the present points are not those that it saves.
  const isPricing = Boolean(typedAt(editing.state.key)?.points);
  return html`
    ${work.regrade && html`<${Request} key=${work.submission} regrade=${work.regrade} />`}
    ${
      work.earlier.length > 0 &&
      html`<div class="desk-request desk-earlier">
        <${Spans} key=${work.canTakeOver} spans=${work.earlier} />
        ${work.canTakeOver && html`<button type="button" class="button" aria-keyshortcuts="Alt+T" onClick=${takeOver}>${_("Take it over")}${keyCap("Alt+T")}</button>`}
      </div>`
    }
    <div>
      <h2>${_("Comments")}</h2>
      ${comments.length === 0 && html`<p class="desk-hint">${_("Click on the work to add a comment. To use it again, press its number.")}</p>`}
      ${groupsOf(desk, work, comments).map(
        ({ title, part, rows }) => html`<div key=${title}>
          ${title && html`<${GroupTitle} desk=${desk} title=${title} part=${part} />`}
          <ul class="desk-comments" aria-label=${[_("Comments"), title].filter(Boolean).join(": ")}>
            ${rows.map((each, at) => html`<${CommentRow} key=${each.id || at} comment=${part ? { ...each, price: shownChange(each.points) } : each} isDisputed=${Boolean(each.id) && disputed.includes(each.id)} onShow=${onShow} />`)}
          </ul>
        </div>`,
      )}
      ${unfinished.map(
        (each) => html`<div class="desk-unfinished" key=${each.key}>
          <p>${_("Not added yet: {words}", { words: `${each.points ?? ""} ${each.words}`.trim() })}</p>
          <div class="desk-links">
            <button type="button" class="action" onClick=${() => resumeComment(each)}>${_("Edit")}</button>
            <button type="button" class="action" onClick=${() => dropTyped(each)}>${_("Discard")}</button>
          </div>
        </div>`,
      )}
      <button type="button" class="action desk-new" aria-keyshortcuts="Alt+C" onClick=${() => beginComment(null)}>
        ${icon("more")}${_("New comment")}${keyCap("Alt+C")}
      </button>
    </div>
    <div class="desk-points">
      ${hasPartFields && html`<${PartFields} desk=${desk} work=${work} />`}
      <${Adjustment} key=${keyOf("adjustment")} work=${work} hasParts=${work.parts.length > 1 && !desk.part} />
      <${Field} name="total" label=${_("Points")} shortcut="Alt+P" stored=${isPricing ? "" : shownPoints(work.earned)} maximum=${work.maximum} />
      ${work.passPercent > 0 && html`<${PassOrFail} work=${work} />`}
    </div>
    <${Field} name="feedback" label=${_("Feedback")} shortcut="Alt+F" stored=${work.ownFeedback} />
    ${work.parts.length > 1 && !hasPartFields && html`<${Parts} desk=${desk} work=${work} />`}`;
}

/**
 * @param {Desk} desk
 * @param {DeskWork} work
 * @param {Numbered[]} comments
 * @returns {{title: string, part?: DeskPart, rows: Numbered[]}[]}
 */
function groupsOf(desk, { parts }, comments) {
  if (desk.part || parts.length < 2) return [{ title: "", rows: comments }];
  const groups = parts.map((part) => ({
    title: part.name,
    part,
    rows: comments.filter(({ criterion }) => criterion === part.name),
  }));
  const rest = comments.filter(({ criterion }) => !parts.some(({ name }) => name === criterion));
  return [...groups, { title: _("Other comments"), rows: rest }].filter(({ rows }) => rows.length > 0);
}

/** @param {{desk: Desk, title: string, part?: DeskPart}} props */
function GroupTitle({ desk, title, part }) {
  const heading = useRef(/** @type {HTMLElement | null} */ (null));
  const isCurrent = Boolean(part) && currentQuestion(desk) === title;
  const was = useRef(isCurrent);
  useLayoutEffect(() => {
    if (isCurrent && !was.current) heading.current?.parentElement?.scrollIntoView({ block: "nearest" });
    was.current = isCurrent;
  }, [isCurrent]);
  return html`<h3 class="desk-group" ref=${heading}>
    ${
      part && sharingQuestions(desk).includes(title)
        ? html`<button type="button" aria-pressed=${isCurrent} aria-keyshortcuts="Alt+Q" onClick=${() => digits.set({ question: title })}><bdi>${title}</bdi>${" "}${!isCurrent && keyCap("Alt+Q")}</button>`
        : html`<bdi>${title}</bdi>`
    }
    ${part && html`<small>${isUndecided(desk, part) ? _("not graded") : shownScore(part)}</small>`}
  </h3>`;
}

/**
 * What the grader adds to the criteria and comments. Without these, typed points have nothing to adjust.
 * @param {{work: DeskWork, hasParts: boolean}} props
 */
function Adjustment({ work, hasParts }) {
  const isOwn = useRef(false);
  isOwn.current ||= Boolean(typedAt(keyOf("adjustment")));
  const adjustment = work.adjustment - work.inParts;
  const hasSum =
    hasParts ||
    work.earned - adjustment !== work.maximum ||
    work.comments.some(({ isChosen, points }) => isChosen && points);
  const isNeeded = !adjustment || hasSum || isOwn.current;
  return html`<div hidden=${!isNeeded}>
    <${Field} name="adjustment" label=${_("Adjustment")} shortcut="Alt+A" stored=${shownChange(adjustment)} />
  </div>`;
}

/** @param {{work: DeskWork}} props */
function PassOrFail({ work }) {
  /** @param {number} points */
  function give(points) {
    typeInField("total", shownPoints(points), shownPoints(work.earned));
    sendField("total");
  }
  return html`
    <div class="desk-links">
      <button type="button" class="action" disabled=${!isReady()} onClick=${() => give(work.maximum)}>${_("Pass")}</button>
      <button type="button" class="action" disabled=${!isReady()} onClick=${() => give(0)}>${_("Fail")}</button>
    </div>`;
}

/** @param {{regrade: DeskRegrade}} props */
function Request({ regrade }) {
  return html`
    <div class="desk-request">
      <h2>${_("Regrade request")}</h2>
      ${regrade.messages.map(
        ({ author, when, mark, content }) => html`
          <p class="desk-hint"><bdi>${author}</bdi> · ${when.words}</p>
          ${mark && html`<p><strong>${mark}</strong></p>`}
          <${Spans} spans=${content} />`,
      )}
    </div>`;
}

/** @param {DeskWork} work */
const mayChoosePart = (work) => work.parts.length > 1 && !work.regrade && followsPile();

/** @param {{desk: Desk, work: DeskWork}} props */
function PartFields({ desk, work }) {
  const byHand = work.parts.filter((part) => !part.isFilledByTests);
  const label = _("Grade by question");
  return html`
    <div class="desk-heading">
      <h2>${_("Rubric")}</h2>
      ${
        mayChoosePart(work) &&
        html`<${Menu} label=${label} class="action" opener=${[label, icon("down")]}>
          ${byHand.map(({ name }) => html`<button type="button" onClick=${() => goToPile({ assignment: desk.assignment, part: name })}>${name}</button>`)}
        <//>`
      }
    </div>
    ${work.parts.map((part) =>
      part.isFilledByTests
        ? html`<p class="desk-tested" key=${part.name}><bdi>${part.name}</bdi>${" "}<span>${shownScore(part)}</span></p>`
        : html`<${Field} key=${part.name} name=${fieldOfPart(part)} maximum=${part.maximum} stored=${shownPoints(part.earned)}
            label=${html`<bdi>${part.name}</bdi><span class="visually-hidden"> (0–${shownPoints(part.maximum)})</span>`} />`,
    )}`;
}

/** @param {{desk: Desk, work: DeskWork}} props */
function Parts({ desk, work }) {
  const isChoice = mayChoosePart(work);
  // A grader who goes by parts can open a whole submission without having chosen all parts.
  const isChosen = (/** @type {string} */ name) => desk.part === name && !work.undecidedParts?.length;
  /** @type {(name: string, canBeChosen: boolean, content: unknown) => unknown} */
  const choice = (name, canBeChosen, content) =>
    canBeChosen && isChoice
      ? html`<button type="button" aria-pressed=${isChosen(name)} onClick=${() => isChosen(name) || goToPile({ assignment: desk.assignment, part: name })}>${content}</button>`
      : name && html`<div>${content}</div>`;
  return html`
    <div role="group" aria-labelledby="desk-parts">
      <h2 id="desk-parts">${isChoice ? _("Grade by question") : _("Points")}</h2>
      <div class="desk-parts">
        ${choice("", true, _("All parts"))}
        ${work.parts.map((part) => {
          const isOpen = desk.part ? desk.part !== part.name && !part.graded : isUndecided(desk, part);
          const state = [
            isOpen ? _("not graded") : shownScore(part),
            desk.part !== part.name && (desk.part || part.graded) && part.grader,
          ];
          return choice(
            part.name,
            !part.isFilledByTests,
            html`<bdi>${part.name}</bdi>${" "}<small>${state.filter(Boolean).join(" · ")}</small>`,
          );
        })}
      </div>
    </div>`;
}

/** @param {{comment: Numbered}} props */
export function CommentText({ comment: { label, hasKey, price, words, content } }) {
  return html`
    <span class="desk-digit ${hasKey ? "" : "keyless"}">${label}</span>
    <div key=${price + words}>
      ${price && html`<b>${price}${" "}</b>`}
      <${Spans} spans=${content} />
    </div>`;
}

/** @param {{comment: Numbered, isDisputed: boolean, onShow: OnShow}} props */
function CommentRow({ comment, isDisputed, onShow }) {
  const { id, label, hasKey, isChosen, onlyHere } = comment;
  const places = isChosen ? comment.places : [];
  /** @param {{target: HTMLInputElement}} event */
  function onChange({ target }) {
    target.checked = isChosen;
    toggle(comment);
  }
  return html`
    <li class=${isChosen ? "chosen" : ""} data-comment=${id}>
      <label class="desk-comment">
        <input type="checkbox" checked=${isChosen} aria-keyshortcuts=${hasKey ? label : undefined} onChange=${onChange} />
        <${CommentText} comment=${comment} />
        ${icon("check")}
      </label>
      <${IconButton} name="edit" label=${_("Edit comment {number}", { number: label })} onClick=${() => editComment(comment)} />
      <div class="desk-places">
        ${isDisputed && html`<${StateLabel} words=${_("Regrade request")} tone="warning" />`}
        ${onlyHere && html`<${StateLabel} words=${_("Only for this work")} />`}
        ${places.map(
          (place, at) => html`<span class="desk-place" key=${JSON.stringify(place.place)}>
            <button type="button" onClick=${() => onShow({ id, at })}>${place.label}</button>
            <${IconButton} name="close" label=${_("Remove the place {place}", { place: place.label })}
              onClick=${() => choose({ id, removedPlace: place.place })} />
          </span>`,
        )}
      </div>
    </li>`;
}

/** @param {{name: FieldName, label: unknown, shortcut?: string, stored: string, maximum?: number}} props */
function Field({ name, label, shortcut, stored, maximum }) {
  const key = keyOf(name);
  const isNumber = name !== "feedback" && name !== "answer";
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  // A result that arrives must not end the selection, or the typed number would be appended.
  useLayoutEffect(() => {
    if (isNumber && !typedAt(key) && document.activeElement === field.current) field.current?.select();
  }, [stored]);
  /** @param {KeyboardEvent} event */
  function onKeyDown({ key, ctrlKey, metaKey }) {
    if (isNumber && key === "Enter" && !ctrlKey && !metaKey && sendField(name)) field.current?.blur();
  }
  return html`
    <label class="field" data-out-of=${maximum === undefined ? undefined : `/ ${shownPoints(maximum)}`}>
      <span class="field-label">${label}${shortcut && keyCap(shortcut)}</span>
      <${isNumber ? "input" : "textarea"} key=${key} ref=${field} id="desk-${name}" class="input" dir="auto" autocomplete="off"
        inputmode=${isNumber && name !== "adjustment" ? "decimal" : undefined} placeholder=${name === "adjustment" ? "±0" : name === "total" ? "…" : undefined}
        aria-keyshortcuts=${shortcut} readOnly=${!isReady()} value=${typedAt(key)?.words ?? stored}
        onInput=${() => typeInField(name, field.current?.value ?? "", stored)} onKeyDown=${onKeyDown}
        onFocus=${() => isNumber && field.current?.select()}
        onBlur=${() => key === keyOf(name) && document.hasFocus() && !document.querySelector("dialog[open]") && sendField(name)} />
    </label>`;
}

/** @param {DeskWork} work */
function saveLabel(work) {
  if (work.undecidedParts?.length) return _("Save all parts…");
  const points = arePointsKnown() ? shownScore(work) : `… / ${shownPoints(work.maximum)}`;
  if (!work.regrade) return _("Save {points}", { points });
  if (!work.regrade.mayRelease) return _("Save {points} and answer", { points });
  return typedAt(keyOf("answer"))?.words.trim()
    ? _("Release {points} and answer", { points })
    : _("Release {points} and close the request", { points });
}

/** @param {{work: DeskWork, team: DeskTeam}} props */
function Recipients({ work, team }) {
  return html`<div class="desk-recipients" role="radiogroup" aria-label=${_("Who gets the change")}>
    ${[false, true].map(
      (alone) => html`<label>
        <input type="radio" name="desk-recipients" checked=${alone === isAlone(work)} onClick=${() => chooseAlone(work, alone)} />
        <bdi>${alone ? team.forOne : team.forTeam}</bdi>
      </label>`,
    )}
  </div>`;
}

/** @param {{desk: Desk, work: DeskWork}} props */
export function Footer({ desk, work }) {
  useStore(recipients);
  const { check, origin } = entrance.state.bookmark;
  const outcome = isAlone(work) ? work.regrade?.outcomeAlone : work.regrade?.outcome;
  return html`
    ${work.regrade && html`<${Field} name="answer" label=${_("Your answer")} stored="" />`}
    ${work.team && html`<${Recipients} work=${work} team=${work.team} />`}
    ${outcome && html`<p class="desk-outcome ${arePointsKnown() ? "" : "outdated"}" key=${outcome}>${outcome}</p>`}
    <div class="desk-buttons">
      ${
        (check || !(work.regrade || origin)) &&
        html`
          <button type="button" class="button" title="Alt+B" aria-keyshortcuts="Alt+B" aria-disabled=${!(check ? neighbour(-1) : desk.previousPiece)} onClick=${() => goBack()}>
            ${_("Back")}
          </button>
          <button type="button" class="button" title="Alt+S" aria-keyshortcuts="Alt+S" aria-disabled=${Boolean(check) && !neighbour(1)} onClick=${() => giveBack("skip")}>${check ? _("Next") : _("Skip")}</button>`
      }
      <button type="button" class="button primary desk-save" aria-keyshortcuts=${work.regrade ? "Control+Enter" : "Enter"}
        aria-disabled=${!isReady() || isSaving()} aria-busy=${steps().length > 0 && !isLeaving()} onClick=${() => save()}>
        <span key=${saveLabel(work)}>${saveLabel(work)}</span>${!work.regrade && keyCap("↵")}
      </button>
    </div>`;
}
