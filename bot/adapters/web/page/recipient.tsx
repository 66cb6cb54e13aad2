// Names who gets the text in the message box, and keeps a draft for each recipient that the user has left.

import { actions } from "./actions";
import { chat } from "./chat";
import { draft, EMPTY, inField, isEmpty, type Parked, park, parked, unpark } from "./draft";
import { filled } from "./filled";
import { input } from "./focus";
import { IconButton, icon } from "./icons";
import { CHAT, choose, DESK, go, navigation, OVERVIEW, setTask, shownTask } from "./navigation";
import { mayHoldCredentials, outbox, press } from "./outbox";
import { useStore } from "./store";
import { askingTask, editedTasks, messagesOf } from "./tasks/steps";
import { _ } from "./texts";
import { currentRecipient, left } from "./view";

/** For whom the text in the box was written. The chat may have moved on since. */
function addressee() {
  const { replyTo, view } = draft.state;
  if (replyTo) return { key: `reply ${replyTo.id}`, name: `${_("Reply to:")} ${replyTo.text}`, press: "" };
  return view?.to ?? currentRecipient();
}

function parkDraft(to: Parked["to"] | null) {
  const { text, files, replyTo, view } = draft.state;
  if (!to || isEmpty(draft.state) || mayHoldCredentials(text)) return;
  park({ text, files, replyTo, view, to });
  draft.set({ ...EMPTY, problem: "" });
}

export function leave(offersReturn: boolean) {
  const recipient = currentRecipient();
  const to = addressee();
  if (recipient) left.set({ showing: recipient.showing, offersReturn });
  if (!/^\/\w+(\s|$)/.test(draft.state.text)) parkDraft(to); // a command has no recipient
  if (draft.state.replyTo) draft.set({ replyTo: null });
}

function restore(entry: Parked) {
  const { text, files, replyTo, view, to } = entry;
  // With its old view, the bot asks before the text goes to anybody else.
  const isClosed = !replyTo && to.key !== (currentRecipient()?.key ?? "");
  const problem = isClosed ? _("No longer open: {recipient}", { recipient: to.name }) : "";
  draft.set({ text, files, replyTo, view: isClosed ? view : undefined, problem });
  unpark(entry);
}

function returnTo(to: Parked["to"]) {
  if (to.address) return go(to.address);
  const entry = parked.state.drafts.find((each) => each.to.key === to.key);
  const isOpen = to.key === chat.state.recipient?.key;
  const asking = askingTask();
  if (asking && isOpen) return setTask(asking.id);
  if (messagesOf(to.key).length > 0) return setTask(to.key);
  if (entry) unpark(entry);
  parkDraft(addressee() ?? { key: "", name: _("Message"), press: "" });
  if (isOpen) left.set({ showing: "" });
  if (!to.key) leave(true);
  if (entry && to.press && !isOpen) {
    park({ ...entry, to: { ...to, press: "" } }); // if the bot refuses, the next tap returns the text
    if (to.isOfTask) return choose(to.press);
    go(CHAT);
    press(to.press);
  } else if (entry) restore(entry);
  go(CHAT);
  input()?.focus();
}

export function followRecipient() {
  // A post can be confirmed after a reload that does not show its form.
  actions.subscribe((before) => {
    const { done } = actions.state;
    if (done === before.done || !done?.outcome.result) return;
    const { draft: key, text } = done.item.note ?? {};
    const sent = parked.state.drafts.find((each) => each.to.key === key && each.text === text);
    if (sent) unpark(sent);
  });
  navigation.subscribe((before) => {
    const { place, address } = navigation.state;
    const isElsewhere = address !== before.address && (address === OVERVIEW || address === DESK);
    if (chat.state.user && (place !== before.place || isElsewhere)) leave(true);
  });
  chat.subscribe((before) => {
    const recipient = currentRecipient();
    // A task has its own field, so the box is for new messages.
    if (recipient && askingTask()) return left.set({ showing: recipient.showing, offersReturn: false });
    if (!recipient || recipient.showing === before.recipient?.showing || !isEmpty(draft.state)) return;
    const entry = parked.state.drafts.find(({ to }) => to.key === recipient.key);
    if (entry) restore(entry);
  });
}

/** The lines above the message box. */
export function Recipient() {
  const { recipient: open, prompt } = useStore(chat);
  const { offersReturn } = useStore(left);
  const { drafts } = useStore(parked);
  const { replyTo } = useStore(draft);
  useStore(filled);
  const { address } = useStore(navigation);
  const recipient = currentRecipient();
  const asking = askingTask();
  const fieldKey = useStore(inField).key;
  const ways = drafts
    .filter(({ to }) => to.address !== address && !(fieldKey && to.key === fieldKey))
    .map(({ to }) => ({ to, label: _("Unsent: {recipient}", { recipient: to.name }) }));
  if (open && !recipient && offersReturn && address === CHAT && !ways.some(({ to }) => to.key === open.key))
    ways.push({ to: open, label: _("Continue: {recipient}", { recipient: open.name }) });
  const isCancelling = useStore(outbox).items.some((item) => item.press === prompt?.cancel);
  const isLeft = asking && asking.id !== shownTask() && !isCancelling && (open || prompt?.cancel);
  if (isLeft && !ways.some(({ to }) => to.key === open?.key)) {
    const to = open ?? { key: asking.id, name: asking.title, press: "" };
    ways.push({ to, label: _("Continue: {recipient}", { recipient: to.name }) });
  }
  for (const { id, title } of editedTasks()) {
    if (id === shownTask() || id === asking?.id) continue;
    ways.push({
      to: { key: id, name: title, press: "" },
      label: _("Unsent: {recipient}", { recipient: title }),
    });
  }

  function close() {
    if (replyTo) draft.set({ replyTo: null });
    else leave(false);
    input()?.focus();
  }

  return (
    <>
      {ways.length > 0 && (
        <div class="parked">
          {ways.map(({ to, label }) => (
            <button key={to.key} type="button" class="button quiet" onClick={() => returnTo(to)}>
              {icon("edit")}
              <span>{label}</span>
            </button>
          ))}
        </div>
      )}
      {replyTo ? (
        <div key={replyTo.id} class="replying">
          {icon("reply")}
          <p class="quote" id="recipient">
            <span class="visually-hidden">{_("Reply to:")} </span>
            {replyTo.text}
          </p>
          <IconButton name="close" label={_("Do not reply")} onClick={close} />
        </div>
      ) : (
        recipient && (
          <div key={recipient.name} class="recipient">
            <p id="recipient" dir="auto">
              {recipient.name}
            </p>
            <IconButton name="close" label={_("Write something else")} onClick={close} />
          </div>
        )
      )}
    </>
  );
}
