// The accounts of the demo, and the messages that each of them can try with one press.

import { useLayoutEffect, useRef } from "preact/hooks";
import { chat } from "./chat";
import { IconButton } from "./icons";
import { outbox, sendText, signInToDemo } from "./outbox";
import type { Account } from "./protocol";
import { leave } from "./recipient";
import { useStore } from "./store";
import { _ } from "./texts";

/** The example that waits for its account's sign-in. */
let waiting: { username: string; text: string } | null = null;

export function followDemo() {
  // The other modules first clear what the earlier user has left.
  outbox.subscribe(() => waiting && queueMicrotask(sendWaiting));
}

function tryExample(username: string, text: string) {
  waiting = { username, text };
  if (username !== chat.state.user) signInToDemo(username);
  sendWaiting();
}

function sendWaiting() {
  if (!waiting || outbox.state.items.some((item) => item.account)) return;
  const { username, text } = waiting;
  waiting = null;
  if (username !== chat.state.user) return;
  leave(true); // it must not become part of an open hand-in or quiz
  sendText(text);
}

function Examples({ account, onChoose }: { account: Account; onChoose?: () => void }) {
  function choose(text: string) {
    tryExample(account.username, text);
    onChoose?.();
  }
  const buttons = account.examples.map((text) => (
    <button type="button" class="example" lang="en" onClick={() => choose(text)}>
      {text}
    </button>
  ));
  return buttons.length > 0 && <div class="examples">{buttons}</div>;
}

/** For the overview. */
export function OwnExamples() {
  const { accounts, user } = useStore(chat);
  const account = accounts.find(({ username }) => username === user);
  if (!account?.examples.length) return null;
  return (
    <section class="own-examples" aria-labelledby="examples-title">
      <h3 id="examples-title">{_("Things to try")}</h3>
      <Examples account={account} />
    </section>
  );
}

function Accounts({ onChoose }: { onChoose?: () => void }) {
  const { accounts, user } = useStore(chat);
  const titles: Record<string, string> = {
    student: _("Students"),
    instructor: _("Instructors"),
    assistant: _("Assistants"),
    administrator: _("Administrators"),
  };
  function choose(username: string) {
    if (username !== user) signInToDemo(username);
    onChoose?.();
  }
  return [...new Set([...Object.keys(titles), ...accounts.map(({ role }) => role)])].map((role) => {
    const ofRole = accounts.filter((account) => account.role === role);
    const speaker = ofRole.find(({ username }) => username === user) ?? ofRole[0];
    const buttons = ofRole.map(({ username, name }) => (
      <button
        type="button"
        class={`button ${username === user ? "primary" : ""}`}
        aria-current={username === user}
        onClick={() => choose(username)}
      >
        {name}
      </button>
    ));
    return (
      speaker && (
        <>
          <h3>{titles[role] ?? role}</h3>
          <Examples account={speaker} onChoose={onChoose} />
          <div class="accounts">{buttons}</div>
        </>
      )
    );
  });
}

export function AccountsCard() {
  return (
    <section class="card" aria-labelledby="demo-title">
      <h2 id="demo-title">{_("Try the demo")}</h2>
      <p>{_("Choose a message to send, or an account. You need no password.")}</p>
      <Accounts />
    </section>
  );
}

export function AccountsDialog({ onClose }: { onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = () => dialog.current?.close();
  return (
    <dialog class="card" ref={dialog} aria-labelledby="accounts-title" onClose={onClose}>
      <div class="card-title">
        <h2 id="accounts-title">{_("Accounts of the demo")}</h2>
        <IconButton name="close" label={_("Close the list")} onClick={close} />
      </div>
      <Accounts onChoose={close} />
    </dialog>
  );
}
