// The form for a new thread.
// Suggestions come with the first press, and not while typing: nobody misses them, and the tutor gets one
// request for a post. If they fail, the post is sent.

import { act, actions } from "../actions";
import { PageHeader } from "../components/header";
import { isTouch } from "../focus";
import { navigation, redirect } from "../navigation";
import { CONTROLS } from "../overview";
import { ReplyButton } from "../reply_button";
import { useChanges } from "../store";
import { _ } from "../texts";
import { Progress, useQuery } from "./reading";
import type { Parent } from "./thread";
import { NameChoice, PostForm, type Props, useDraft } from "./writing";

export function NewThread({ subject: opened, parent }: { subject: string; parent: Parent }) {
  const address = opened ? `questions/new/${opened}` : "questions/new";
  const draft = useDraft(`thread new${opened}`, _("New thread"), address);
  const read = useQuery("thread_form", {});
  useChanges(actions, (before) => {
    const { done } = actions.state;
    const isSent = done !== before.done && done?.item.note?.draft === draft.key && done.outcome.result;
    if (isSent && navigation.state.address === address) redirect(`questions/${done.outcome.result.thread}`);
  });
  if (!read.result) return <Progress {...read} />;
  const { subjects, mode, isStaff, charactersMax } = read.result;
  const isOff = mode === "off" && !isStaff;
  const audiences = {
    class: [
      _("The class"),
      mode === "held"
        ? _("The class sees it when the staff have approved it.")
        : _("Classmates and staff can answer."),
      _("Post to the class"),
    ],
    staff: [_("Only the staff"), _("For example, if it shows your solution."), _("Send to the staff")],
    instructors: [
      _("Only the instructors"),
      _("A personal matter, under your name."),
      _("Send under my name"),
    ],
  };
  const chosen = (draft.choices.audience ?? "class") as keyof typeof audiences;
  const audience = isOff && chosen === "class" ? "staff" : chosen;
  const isPersonal = audience === "instructors";
  const subject = isPersonal ? "" : String(draft.choices.subject ?? opened);
  const named = isStaff || isPersonal || Boolean(draft.choices.named);
  /** A text that was written for the staff stays so if the class's threads open meanwhile. */
  const pinned: typeof draft = {
    ...draft,
    change: (changes) => draft.change({ ...changes, choices: { audience, ...changes.choices } }),
  };
  const send: Props["send"] = (post, options) =>
    act("start_thread", { ...post, audience, named, subject }, options);
  function group(letter: string, label: string) {
    const items = subjects.filter(({ value }) => value.startsWith(letter));
    const options = items.map((each) => <option value={each.value}>{each.label}</option>);
    return items.length > 0 && <optgroup label={label}>{options}</optgroup>;
  }
  return (
    <>
      <PageHeader
        title={isStaff ? _("New post") : _("Ask a question")}
        parent={parent}
        facts={[isStaff && _("The class can read this thread.")]}
        secondary={
          isStaff && (
            <ReplyButton
              button={{ label: _("Write privately to students"), data: "message" }}
              controls={CONTROLS}
            />
          )
        }
      />
      <PostForm
        draft={pinned}
        label={isStaff ? _("Your post") : _("Your question")}
        submit={audiences[audience][2]}
        limit={charactersMax}
        send={send}
        isQuestion={!isPersonal && !isStaff}
        isAnonymous={!named}
        takesFocus={!isTouch()}
      >
        {!isStaff && (
          <fieldset class="field">
            <legend class="field-label">{_("Who can read it?")}</legend>
            {Object.entries(audiences).map(([value, [label, hint]]) =>
              isOff && value === "class" ? (
                <p class="field-hint">
                  {_("Students cannot post to the class. They can write to the staff.")}
                </p>
              ) : (
                <label class="choice">
                  <input
                    type="radio"
                    name="audience"
                    checked={value === audience}
                    onChange={() => draft.change({ choices: { audience: value } })}
                  />
                  <span>
                    {label}
                    <small class="field-hint">{hint}</small>
                  </span>
                </label>
              ),
            )}
          </fieldset>
        )}
        {!isStaff && !isPersonal && <NameChoice draft={draft} />}
        {subjects.length > 0 && !isPersonal && (
          <div class="field">
            <label class="field-label" for="thread-subject">
              {_("What is it about?")}
            </label>
            <select
              id="thread-subject"
              class="input"
              value={subject}
              onChange={(event) => draft.change({ choices: { subject: event.currentTarget.value } })}
            >
              <option value="">{_("The course in general")}</option>
              {group("A", _("Assignments"))}
              {group("M", _("Materials"))}
            </select>
          </div>
        )}
      </PostForm>
    </>
  );
}
