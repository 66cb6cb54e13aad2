// The card beside the work: the regrade request, the parts, the comments, the fields, and Save.

import type { ComponentChildren, TargetedEvent } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Desk, DeskPart, DeskRegrade, DeskTeam, DeskWork } from "../action_types";
import { StateLabel } from "../components/labels";
import { Menu } from "../components/menu";
import { IconButton, icon } from "../icons";
import { Spans } from "../spans";
import { useStore } from "../store";
import { _ } from "../texts";
import {
  arePointsKnown,
  beginComment,
  choose,
  chooseAlone,
  editComment,
  editing,
  type FieldName,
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
} from "./actions";
import { neighbour } from "./checked_work";
import { currentQuestion, digits, type Numbered, sharingQuestions } from "./digits";
import { entrance } from "./entrance";
import { shownChange, shownPoints, shownScore } from "./points";
import { followsPile, isLeaving, isSaving, sitting, steps } from "./steps";
import { dropTyped, typedAt } from "./typed";

type OnShow = (mark: { id: string; at: number }) => void;

export const keyCap = (name: string) => <kbd aria-hidden="true">{name}</kbd>;

const isUndecided = ({ work }: Desk, { name }: DeskPart): boolean =>
  Boolean(work?.undecidedParts?.includes(name));

export function Card({
  desk,
  work,
  comments,
  onShow,
  children,
}: {
  desk: Desk;
  work: DeskWork;
  comments: Numbered[];
  onShow: OnShow;
  /** They stand above the comments. */
  children: ComponentChildren;
}) {
  const disputed = work.regrade?.messages.map(({ markId }) => markId) ?? [];
  const hasPartFields =
    work.parts.length > 0 && !work.isExcused && !desk.part && !work.undecidedParts?.length;
  const unfinished = unfinishedComments().filter(({ key }) => key !== editing.state.key);
  // Save would add the open comment, so the present points are not those that it saves.
  const isPricing = Boolean(typedAt(editing.state.key)?.points);
  return (
    <>
      <div class="desk-marks">
        {children}
        {work.regrade && <Request key={work.submission} regrade={work.regrade} />}
        {work.earlier.length > 0 && (
          <div class="desk-request desk-earlier">
            <Spans key={work.canTakeOver} spans={work.earlier} />
            {work.canTakeOver && (
              <button type="button" class="button" aria-keyshortcuts="Alt+T" onClick={takeOver}>
                {_("Take it over")}
                {keyCap("Alt+T")}
              </button>
            )}
          </div>
        )}
        <div class="desk-heading">
          <h2>{_("Comments")}</h2>
          <button
            type="button"
            class="action desk-new"
            aria-keyshortcuts="Alt+C"
            onClick={() => beginComment(null)}
          >
            {icon("more")}
            {_("New comment")}
            {keyCap("Alt+C")}
          </button>
        </div>
        <div>
          {comments.length === 0 && (
            <p class="desk-hint">
              {_("Click on the work to add a comment. To use it again, press its number.")}
            </p>
          )}
          {groupsOf(desk, work, comments).map(({ title, part, rows }) => (
            <div key={title}>
              {title && <GroupTitle desk={desk} title={title} part={part} />}
              <ul class="desk-comments" aria-label={[_("Comments"), title].filter(Boolean).join(": ")}>
                {rows.map((each, at) => (
                  <CommentRow
                    key={each.id || at}
                    comment={part ? { ...each, price: shownChange(each.points) } : each}
                    isDisputed={Boolean(each.id) && disputed.includes(each.id)}
                    onShow={onShow}
                  />
                ))}
              </ul>
            </div>
          ))}
          {unfinished.map((each) => (
            <div class="desk-unfinished" key={each.key}>
              <p>{_("Not added yet: {words}", { words: `${each.points ?? ""} ${each.words}`.trim() })}</p>
              <div class="desk-links">
                <button type="button" class="action" onClick={() => resumeComment(each)}>
                  {_("Edit")}
                </button>
                <button type="button" class="action" onClick={() => dropTyped(each)}>
                  {_("Discard")}
                </button>
              </div>
            </div>
          ))}
        </div>
      </div>
      <div class="desk-grade">
        {" "}
        {hasPartFields && (
          <div class="desk-points desk-rubric">
            <PartFields desk={desk} work={work} />
          </div>
        )}
        <div class="desk-points">
          <Adjustment key={keyOf("adjustment")} work={work} hasParts={work.parts.length > 1 && !desk.part} />
          <Field
            name="total"
            label={_("Points")}
            shortcut="Alt+P"
            stored={isPricing ? "" : shownPoints(work.earned)}
            maximum={work.maximum}
          />
          {work.passPercent > 0 && <PassOrFail work={work} />}
        </div>
        <Field name="feedback" label={_("Feedback")} shortcut="Alt+F" stored={work.ownFeedback} />
        {work.parts.length > 1 && !hasPartFields && <Parts desk={desk} work={work} />}
      </div>
    </>
  );
}

function groupsOf(
  desk: Desk,
  { parts }: DeskWork,
  comments: Numbered[],
): { title: string; part?: DeskPart; rows: Numbered[] }[] {
  if (desk.part || parts.length < 2) return [{ title: "", rows: comments }];
  const groups = parts.map((part) => ({
    title: part.name,
    part,
    rows: comments.filter(({ criterion }) => criterion === part.name),
  }));
  const rest = comments.filter(({ criterion }) => !parts.some(({ name }) => name === criterion));
  return [...groups, { title: _("Other comments"), rows: rest }].filter(({ rows }) => rows.length > 0);
}

function GroupTitle({ desk, title, part }: { desk: Desk; title: string; part?: DeskPart }) {
  const heading = useRef<HTMLHeadingElement>(null);
  const isCurrent = Boolean(part) && currentQuestion(desk) === title;
  const was = useRef(isCurrent);
  useLayoutEffect(() => {
    if (isCurrent && !was.current) heading.current?.parentElement?.scrollIntoView({ block: "nearest" });
    was.current = isCurrent;
  }, [isCurrent]);
  return (
    <h3 class="desk-group" ref={heading}>
      {part && sharingQuestions(desk).includes(title) ? (
        <button
          type="button"
          aria-pressed={isCurrent}
          aria-keyshortcuts="Alt+Q"
          onClick={() => digits.set({ question: title })}
        >
          <bdi>{title}</bdi> {!isCurrent && keyCap("Alt+Q")}
        </button>
      ) : (
        <bdi>{title}</bdi>
      )}
      {part && <small>{isUndecided(desk, part) ? _("not graded") : shownScore(part)}</small>}
    </h3>
  );
}

/** What the grader adds to the criteria and comments. Without these, typed points have nothing to adjust. */
function Adjustment({ work, hasParts }: { work: DeskWork; hasParts: boolean }) {
  const isOwn = useRef(false);
  isOwn.current ||= Boolean(typedAt(keyOf("adjustment")));
  const adjustment = work.adjustment - work.inParts;
  const hasSum =
    hasParts ||
    work.earned - adjustment !== work.maximum ||
    work.comments.some(({ isChosen, points }) => isChosen && points);
  const isNeeded = !adjustment || hasSum || isOwn.current;
  return (
    <div hidden={!isNeeded}>
      <Field name="adjustment" label={_("Adjustment")} shortcut="Alt+A" stored={shownChange(adjustment)} />
    </div>
  );
}

function PassOrFail({ work }: { work: DeskWork }) {
  function give(points: number) {
    typeInField("total", shownPoints(points), shownPoints(work.earned));
    sendField("total");
  }
  return (
    <div class="desk-links">
      <button type="button" class="action" disabled={!isReady()} onClick={() => give(work.maximum)}>
        {_("Pass")}
      </button>
      <button type="button" class="action" disabled={!isReady()} onClick={() => give(0)}>
        {_("Fail")}
      </button>
    </div>
  );
}

function Request({ regrade }: { regrade: DeskRegrade }) {
  return (
    <div class="desk-request">
      <h2>{_("Regrade request")}</h2>
      {regrade.messages.map(({ author, when, mark, content }) => (
        <>
          <p class="desk-hint">
            <bdi>{author}</bdi> · {when.words}
          </p>
          {mark && (
            <p>
              <strong>{mark}</strong>
            </p>
          )}
          <Spans spans={content} />
        </>
      ))}
    </div>
  );
}

const mayChoosePart = (work: DeskWork) => work.parts.length > 1 && !work.regrade && followsPile();

function PartFields({ desk, work }: { desk: Desk; work: DeskWork }) {
  const byHand = work.parts.filter((part) => !part.isFilledByTests);
  const label = _("Grade by question");
  return (
    <>
      <div class="desk-heading">
        <h2>{_("Rubric")}</h2>
        {mayChoosePart(work) && (
          <Menu label={label} class="action" opener={[label, icon("down")]}>
            {byHand.map(({ name }) => (
              <button type="button" onClick={() => goToPile({ assignment: desk.assignment, part: name })}>
                {name}
              </button>
            ))}
          </Menu>
        )}
      </div>
      {work.parts.map((part) =>
        part.isFilledByTests ? (
          <p class="desk-tested" key={part.name}>
            <bdi>{part.name}</bdi> <span>{shownScore(part)}</span>
          </p>
        ) : (
          <Field
            key={part.name}
            name={fieldOfPart(part)}
            maximum={part.maximum}
            stored={shownPoints(part.earned)}
            label={
              <>
                <bdi>{part.name}</bdi>
                <span class="visually-hidden"> (0–{shownPoints(part.maximum)})</span>
              </>
            }
          />
        ),
      )}
    </>
  );
}

function Parts({ desk, work }: { desk: Desk; work: DeskWork }) {
  const isChoice = mayChoosePart(work);
  // A grader who goes by parts can open a whole submission without having chosen all parts.
  const isChosen = (name: string) => desk.part === name && !work.undecidedParts?.length;
  const choice = (name: string, canBeChosen: boolean, content: ComponentChildren) =>
    canBeChosen && isChoice ? (
      <button
        type="button"
        aria-pressed={isChosen(name)}
        onClick={() => isChosen(name) || goToPile({ assignment: desk.assignment, part: name })}
      >
        {content}
      </button>
    ) : (
      name && <div>{content}</div>
    );
  return (
    <div class="desk-rubric" role="group" aria-labelledby="desk-parts" tabindex={isChoice ? undefined : 0}>
      <h2 id="desk-parts">{isChoice ? _("Grade by question") : _("Points")}</h2>
      <div class="desk-parts">
        {choice("", true, _("All parts"))}
        {work.parts.map((part) => {
          const isOpen = desk.part ? desk.part !== part.name && !part.graded : isUndecided(desk, part);
          const state = [
            isOpen ? _("not graded") : shownScore(part),
            desk.part !== part.name && (desk.part || part.graded) && part.grader,
          ];
          return choice(
            part.name,
            !part.isFilledByTests,
            <>
              <bdi>{part.name}</bdi> <small>{state.filter(Boolean).join(" · ")}</small>
            </>,
          );
        })}
      </div>
    </div>
  );
}

export function CommentText({ comment: { label, hasKey, price, words, content } }: { comment: Numbered }) {
  return (
    <>
      <span class={`desk-digit ${hasKey ? "" : "keyless"}`}>{label}</span>
      <div key={price + words}>
        {price && <b>{price} </b>}
        <Spans spans={content} />
      </div>
    </>
  );
}

function CommentRow({
  comment,
  isDisputed,
  onShow,
}: {
  comment: Numbered;
  isDisputed: boolean;
  onShow: OnShow;
}) {
  const { id, label, hasKey, isChosen, onlyHere } = comment;
  const places = isChosen ? comment.places : [];
  function onChange({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    currentTarget.checked = isChosen;
    toggle(comment);
  }
  return (
    <li class={isChosen ? "chosen" : ""} data-comment={id}>
      <label class="desk-comment">
        <input
          type="checkbox"
          checked={isChosen}
          aria-keyshortcuts={hasKey ? label : undefined}
          onChange={onChange}
        />
        <CommentText comment={comment} />
        {icon("check")}
      </label>
      <IconButton
        name="edit"
        label={_("Edit comment {number}", { number: label })}
        onClick={() => editComment(comment)}
      />
      <div class="desk-places">
        {isDisputed && <StateLabel words={_("Regrade request")} tone="warning" />}
        {onlyHere && <StateLabel words={_("Only for this work")} />}
        {places.map((place, at) => (
          <span class="desk-place" key={JSON.stringify(place.place)}>
            <button type="button" onClick={() => onShow({ id, at })}>
              {place.label}
            </button>
            <IconButton
              name="close"
              label={_("Remove the place {place}", { place: place.label })}
              onClick={() => choose({ id, removedPlace: place.place })}
            />
          </span>
        ))}
      </div>
    </li>
  );
}

function Field({
  name,
  label,
  shortcut,
  stored,
  maximum,
}: {
  name: FieldName;
  label: ComponentChildren;
  shortcut?: string;
  stored: string;
  maximum?: number;
}) {
  const key = keyOf(name);
  const isNumber = name !== "feedback" && name !== "answer";
  const Input = isNumber ? "input" : "textarea";
  const field = useRef<HTMLInputElement & HTMLTextAreaElement>(null);
  // A result that arrives must not end the selection, or the typed number would be appended.
  useLayoutEffect(() => {
    if (isNumber && !typedAt(key) && document.activeElement === field.current) field.current?.select();
  }, [stored]);
  function onKeyDown({ key, ctrlKey, metaKey }: KeyboardEvent) {
    if (isNumber && key === "Enter" && !ctrlKey && !metaKey && sendField(name)) field.current?.blur();
  }
  return (
    <label class="field" data-out-of={maximum === undefined ? undefined : `/ ${shownPoints(maximum)}`}>
      <span class="field-label">
        {label}
        {shortcut && keyCap(shortcut)}
      </span>
      <Input
        key={key}
        ref={field}
        id={`desk-${name}`}
        class="input"
        dir="auto"
        autocomplete="off"
        inputmode={isNumber && name !== "adjustment" ? "decimal" : undefined}
        placeholder={name === "adjustment" ? "±0" : name === "total" ? "…" : undefined}
        aria-keyshortcuts={shortcut}
        aria-invalid={sitting.state.refusedField === key}
        readOnly={!isReady()}
        value={typedAt(key)?.words ?? stored}
        onInput={() => typeInField(name, field.current?.value ?? "", stored)}
        onKeyDown={onKeyDown}
        onFocus={() => isNumber && field.current?.select()}
        onBlur={() =>
          key === keyOf(name) &&
          document.hasFocus() &&
          !document.querySelector("dialog[open]") &&
          sendField(name)
        }
      />
    </label>
  );
}

function saveLabel(work: DeskWork) {
  if (work.undecidedParts?.length) return _("Save all parts…");
  const points = arePointsKnown() ? shownScore(work) : `… / ${shownPoints(work.maximum)}`;
  if (!work.regrade) return _("Save {points}", { points });
  if (!work.regrade.mayRelease) return _("Save {points} and answer", { points });
  return typedAt(keyOf("answer"))?.words.trim()
    ? _("Release {points} and answer", { points })
    : _("Release {points} and close the request", { points });
}

function Recipients({ work, team }: { work: DeskWork; team: DeskTeam }) {
  return (
    <div class="desk-recipients" role="radiogroup" aria-label={_("Who gets the change")}>
      {[false, true].map((alone) => (
        <label>
          <input
            type="radio"
            name="desk-recipients"
            checked={alone === isAlone(work)}
            onClick={() => chooseAlone(work, alone)}
          />
          <bdi>{alone ? team.forOne : team.forTeam}</bdi>
        </label>
      ))}
    </div>
  );
}

export function Footer({ desk, work }: { desk: Desk; work: DeskWork }) {
  useStore(recipients);
  const { check, origin } = entrance.state.bookmark;
  const outcome = isAlone(work) ? work.regrade?.outcomeAlone : work.regrade?.outcome;
  return (
    <>
      {work.regrade && <Field name="answer" label={_("Your answer")} stored="" />}
      {work.team && <Recipients work={work} team={work.team} />}
      {outcome && (
        <p class={`desk-outcome ${arePointsKnown() ? "" : "outdated"}`} key={outcome}>
          {outcome}
        </p>
      )}
      <div class="desk-buttons">
        {(check || !(work.regrade || origin)) && (
          <>
            <button
              type="button"
              class="button"
              title="Alt+B"
              aria-keyshortcuts="Alt+B"
              aria-disabled={!(check ? neighbour(-1) : desk.previousPiece)}
              onClick={() => goBack()}
            >
              {_("Back")}
            </button>
            <button
              type="button"
              class="button"
              title="Alt+S"
              aria-keyshortcuts="Alt+S"
              aria-disabled={Boolean(check) && !neighbour(1)}
              onClick={() => giveBack("skip")}
            >
              {check ? _("Next") : _("Skip")}
            </button>
          </>
        )}
        <button
          type="button"
          class="button primary desk-save"
          aria-keyshortcuts={work.regrade ? "Control+Enter" : "Enter"}
          aria-disabled={!isReady() || isSaving()}
          aria-busy={steps().length > 0 && !isLeaving()}
          onClick={() => save()}
        >
          <span key={saveLabel(work)}>{saveLabel(work)}</span>
          {!work.regrade && keyCap("↵")}
        </button>
      </div>
    </>
  );
}
