// The fields of the question that is open.

import type { TargetedEvent } from "preact";
import { useRef } from "preact/hooks";
import { UploadingFile } from "../files";
import { IconButton, icon } from "../icons";
import { QuizPicture } from "../quiz_pictures";
import { _ } from "../texts";
import { NO_ANSWER } from "./content";
import type { Question } from "./drafts";
import type { Editing } from "./editing";
import { Field, focusOn, Menu, Tick } from "./fields";

type Props = { editing: Editing; question: Question };

export const kinds = () => ({
  one: _("Choose one"),
  several: _("Choose all right ones"),
  number: _("Type a number"),
  text: _("Type a short text"),
  matching: _("Match pairs"),
  essay: _("Write an essay"),
  opinion: _("Opinion: choose one"),
  opinions: _("Opinion: choose several"),
});

export function QuestionFields(props: Props) {
  const { editing, question } = props;
  const { key, kind } = question;
  const { groups, settings } = editing.content;
  const bound = <Name extends keyof Question>(name: Name) => ({
    id: name,
    value: question[name],
    onChange: (value: unknown) => editing.editQuestion(key, { [name]: value }),
  });
  function takePictures(event: ClipboardEvent) {
    const data = event.clipboardData;
    // A word processor copies a text together with its picture.
    if (!data?.files.length || data.types.includes("text/plain")) return;
    event.preventDefault();
    event.stopPropagation();
    editing.addPictures(key, [...data.files]);
  }
  const hasChoices = ["one", "several", "opinion", "opinions"].includes(kind);
  const options = [["", _("None: everybody gets it")], ...groups.map((each) => [each.key, each.name])];
  return (
    <div class="fields" onPaste={takePictures}>
      <Field {...bound("text")} kind="text" label={_("Question")} />
      <Pictures {...props} />
      <div class="side-by-side">
        <Menu {...bound("kind")} label={_("What students do")} options={Object.entries(kinds())} />
        <Field {...bound("points")} kind="decimal" label={_("Points")} />
      </div>
      {kind === "number" && (
        <>
          <Field {...bound("number")} label={_("Right number")} />
          <div class="side-by-side">
            <Field {...bound("tolerance")} label={_("Tolerance")} hint={_("For example 0.01 or 2%.")} />
            <Field {...bound("unit")} label={_("Unit")} hint={_("Students are told the unit.")} />
          </div>
        </>
      )}
      {(kind !== "number" || question.hasCredit) && kind !== "essay" && <Answers {...props} />}
      {kind === "text" && <Tick {...bound("matchCase")} label={_("Capitals matter")} />}
      {hasChoices && settings.shuffleChoices && (
        <Tick {...bound("fixedChoices")} label={_("Keep these choices in their order")} />
      )}
      <Field
        {...bound("explanation")}
        kind="text"
        label={_("Explanation")}
        hint={_("Students see it with the right answer.")}
      />
      {groups.length > 0 && <Menu {...bound("group")} label={_("Group")} options={options} />}
    </div>
  );
}

/** The choices, the right texts, or the pairs. */
function Answers({ editing, question: { key, kind, answers, hasCredit } }: Props) {
  const isMarked = kind === "one" || kind === "several";
  const hasPercents = hasCredit && (isMarked || kind === "text" || kind === "number");
  const { textsMax, choicesMax } = editing.stored;
  const most = kind === "text" ? textsMax : kind === "matching" ? 2 * choicesMax : choicesMax;
  const hints: Record<string, string> = {
    one: _("Tick the right one. If you tick several, each of them counts."),
    several: _("Tick all right ones."),
    text: hasPercents ? _("A text without a percentage is right.") : _("Each of these texts is right."),
    number: _("These numbers earn a part of the points. For example 9.8 ± 0.1."),
    matching: _(
      "Write each item on the left, and its answer on the right. An answer without an item fits none.",
    ),
  };
  const setRows = (changed: Question["answers"], focused: number) => {
    editing.editQuestion(key, { answers: changed });
    focusOn(focused < 0 ? "add-answer" : `${kind === "matching" ? "item" : "text"}-${focused}`);
  };
  const add = () => answers.length < most && setRows([...answers, NO_ANSWER], answers.length);
  const row = (answer: typeof NO_ANSWER, at: number) => {
    const number = at + 1;
    const change = (changes: object) =>
      editing.editQuestion(key, {
        answers: answers.map((each, place) => (place === at ? { ...each, ...changes } : each)),
      });
    const goOn = (event: KeyboardEvent, name: string) => {
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      if (name === "item") focusOn(`text-${at}`);
      else if (number < answers.length) setRows(answers, number);
      else add();
    };
    const input = (name: "item" | "text", label: string) => (
      <textarea
        id={`edit-${name}-${at}`}
        class="input"
        dir="auto"
        rows={answer[name].split("\n").length}
        aria-label={label}
        placeholder={label}
        value={answer[name]}
        onKeyDown={(event) => goOn(event, name)}
        onInput={(event) => change({ [name]: event.currentTarget.value })}
      />
    );
    return (
      <div class="answer-row">
        {isMarked && (
          <input
            type="checkbox"
            checked={answer.right}
            aria-label={_("Answer {number} is right", { number })}
            onChange={() => change({ right: !answer.right })}
          />
        )}
        {kind === "matching" && input("item", _("Item {number}", { number }))}
        {input("text", _("Answer {number}", { number }))}
        {hasPercents && (
          <label class="answer-percent">
            <input
              class="input"
              value={answer.percent}
              aria-label={_("Percent of the points for answer {number}", { number })}
              placeholder={kind === "text" || (kind === "one" && answer.right) ? "100" : "0"}
              onInput={(event) => change({ percent: event.currentTarget.value })}
            />
            %
          </label>
        )}
        <IconButton
          name="close"
          label={_("Remove answer {number}", { number })}
          onClick={() =>
            setRows(
              answers.filter((_each, place) => place !== at),
              Math.min(at, answers.length - 2),
            )
          }
        />
      </div>
    );
  };
  return (
    <fieldset class="field">
      <legend class="field-label">{_("Answers")}</legend>
      {hints[kind] && (
        <p class="field-hint" key={kind}>
          {hints[kind]}
        </p>
      )}
      {answers.map(row)}
      {answers.length < most && (
        <button type="button" id="edit-add-answer" class="button" onClick={add}>
          {icon("more")}
          {_("Add an answer")}
        </button>
      )}
    </fieldset>
  );
}

function Pictures({ editing, question: { key, pictures } }: Props) {
  const picker = useRef<HTMLInputElement>(null);
  function pick({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    editing.addPictures(key, [...(currentTarget.files ?? [])]);
    currentTarget.value = "";
  }
  const row = (picture: Question["pictures"][0], at: number) => {
    const describe = (description: string) =>
      editing.editQuestion(key, {
        pictures: pictures.map((each) => (each === picture ? { ...each, description } : each)),
      });
    const remove = () => {
      editing.editQuestion(key, { pictures: pictures.filter((each) => each !== picture) });
      focusOn("add-picture");
    };
    return (
      <div key={at + picture.sha256 + picture.upload}>
        <QuizPicture quiz={editing.id} picture={picture} />
        <div class="answer-row">
          <input
            class="input"
            dir="auto"
            maxlength={200}
            value={picture.description}
            placeholder={_("Description for screen readers")}
            aria-label={_("Description of picture {number}", { number: at + 1 })}
            onInput={(event) => describe(event.currentTarget.value)}
          />
          <IconButton
            name="close"
            label={_("Remove picture {number}", { number: at + 1 })}
            onClick={remove}
          />
        </div>
      </div>
    );
  };
  const running = editing.state.uploads.filter((each) => each.key === key);
  return (
    <div class="field">
      {pictures.map(row)}
      {running.map(({ upload }) => (
        <UploadingFile key={upload.key} upload={upload} onRemove={() => editing.endUpload(upload)} />
      ))}
      <input
        type="file"
        hidden
        multiple
        accept="image/png,image/jpeg,image/gif,image/webp"
        ref={picker}
        onChange={pick}
      />
      {pictures.length < editing.stored.picturesMax && (
        <button type="button" id="edit-add-picture" class="button" onClick={() => picker.current?.click()}>
          {icon("camera")}
          {_("Add a picture")}
        </button>
      )}
    </div>
  );
}
