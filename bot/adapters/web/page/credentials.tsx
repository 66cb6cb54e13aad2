// The forms that a password manager fills. They answer the questions of /login and /password in turn, so a
// password takes the same way as a typed one, and is never part of a command.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { chat, plainText } from "./chat";
import { isTouch } from "./focus";
import { outbox, press, sendCommand, sendPassword } from "./outbox";
import type { Message } from "./protocol";
import type { Controls } from "./reply_button";
import { Store, useStore } from "./store";
import { _ } from "./texts";

/** The messages with ids above `after` and up to `until` are the steps of the form for signing in. */
export const attempt = new Store({ after: 0, until: 0, isRunning: false });

export function isStepOfSignIn({ id }: Message) {
  const { after, until, isRunning } = attempt.state;
  return !chat.state.user && id > after && (isRunning || id <= until);
}

export function hasSignIn({ blocks = [] }: Message) {
  return blocks.some(({ kind }) => kind === "SignIn");
}

/**
 * Waits until the bot has answered. The chat is then up to date, because these requests can change its owner.
 */
export function answered(send: () => void) {
  send();
  const item = outbox.state.items.at(-1);
  return new Promise((resolve) => {
    const stop = outbox.subscribe(() => {
      if (item && outbox.state.items.includes(item)) return;
      stop();
      resolve(undefined);
    });
  });
}

/** Returns why the bot has refused. */
async function signIn(username: string, password: string) {
  const newest = () => chat.state.messages.at(-1)?.id ?? 0;
  const before = newest();
  const after = attempt.state.until === before ? attempt.state.after : before;
  attempt.set({ after, isRunning: true });
  await answered(() => press(`login:${username}`));
  if (chat.state.secret) await answered(() => sendPassword(password));
  const { user, messages, prompt } = chat.state;
  const refusal = messages.findLast(({ id, kind }) => id > before && kind === "refusal");
  const lines = refusal ? plainText(refusal.spans).trim().split("\n") : [];
  const asksAgain = !user && prompt?.cancel;
  // Otherwise the next line in the message box would count as a password.
  if (asksAgain) await answered(() => press(asksAgain));
  attempt.set({ until: newest(), isRunning: false });
  return (asksAgain && lines.length > 1 ? lines.slice(0, -1) : lines).join(" ");
}

function Field({ label, ...input }: { id: string; label: string } & Record<string, unknown>) {
  return (
    <div class="field">
      <label class="field-label" for={input.id}>
        {label}
      </label>
      <input class="input" required {...input} />
    </div>
  );
}

/** For a password manager, which stores a password under this name. */
export function HiddenUsername({ username }: { username: string }) {
  return <input type="text" name="username" autocomplete="username" value={username} hidden readonly />;
}

const entered = ({ currentTarget }: { currentTarget: HTMLFormElement }, name: string): string =>
  String(new FormData(currentTarget).get(name) ?? "");

/** It gives way when the visitor writes to the bot, who may then ask for a password in the message box. */
export function SignIn({ controls }: { controls: Controls }) {
  const { user, messages } = useStore(chat);
  const { isRunning } = useStore(attempt);
  const { items } = useStore(outbox);
  const [error, setError] = useState("");
  const form = useRef<HTMLFormElement>(null);
  const hasMovedOn =
    messages.some((each) => each.id > controls.id && !isStepOfSignIn(each)) ||
    items.some((item) => item.text && !item.secret);
  useLayoutEffect(() => {
    // The visitor may have begun to type into the message box before this arrived.
    if (!isTouch() && document.activeElement === document.body) form.current?.querySelector("input")?.focus();
  }, []);
  useEffect(() => {
    form.current?.querySelector("[role=alert]")?.scrollIntoView({ block: "nearest" });
  }, [error]);
  if (user || (hasMovedOn && !isRunning)) {
    const again = () => press("start");
    return (
      !user && (
        <div class="buttons">
          <button type="button" class="button" onClick={again}>
            {_("Sign in")}
          </button>
        </div>
      )
    );
  }

  async function onSubmit(event: Event & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    if (attempt.state.isRunning) return;
    setError("");
    setError(await signIn(entered(event, "username").trim(), entered(event, "password")));
    const password = form.current?.querySelector("[type=password]");
    if (!(password instanceof HTMLInputElement)) return;
    password.focus();
    password.select();
  }

  return (
    <form ref={form} class="fields sign-in" method="post" aria-label={_("Sign in")} onSubmit={onSubmit}>
      <Field
        id="sign-in-username"
        label={_("User name")}
        name="username"
        type="text"
        maxlength="100"
        autocomplete="username"
        autocapitalize="none"
        spellcheck={false}
      />
      <Field
        id="sign-in-password"
        label={_("Password")}
        name="password"
        type="password"
        autocomplete="current-password"
      />
      {error && (
        <p class="field-error" role="alert">
          {error}
        </p>
      )}
      <button class="button primary" aria-disabled={isRunning}>
        {_("Sign in")}
      </button>
    </form>
  );
}

/** Takes the place of the message box while the bot asks for a new password, or for the current one before. */
export function NewPassword() {
  const { secret, credentials } = useStore(chat);
  const [running, setRunning] = useState("");
  const form = useRef<HTMLFormElement>(null);
  const asksCurrent = (running || secret) === "current";
  useLayoutEffect(() => {
    const first = form.current?.querySelector("[type=password]");
    if (running || !(first instanceof HTMLInputElement)) return;
    first.focus();
    first.select();
  }, [running, secret]);

  async function onSubmit(event: Event & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    if (running) return;
    const [current, chosen] = [entered(event, "current"), entered(event, "new")];
    setRunning(secret);
    if (asksCurrent) await answered(() => sendPassword(current));
    if (chat.state.secret === "new") await answered(() => sendPassword(chosen));
    setRunning("");
  }

  return (
    <form ref={form} class="fields new-password" method="post" onSubmit={onSubmit}>
      <HiddenUsername username={credentials?.username ?? ""} />
      {asksCurrent && (
        <Field
          id="input"
          label={_("Current password")}
          name="current"
          type="password"
          autocomplete="current-password"
        />
      )}
      <Field
        id={asksCurrent ? "new-password" : "input"}
        label={_("New password")}
        name="new"
        type="password"
        autocomplete="new-password"
      />
      <div class="buttons">
        <button class="button primary" aria-disabled={Boolean(running)}>
          {_("Save password")}
        </button>
        <button type="button" class="button" onClick={() => sendCommand("/cancel")}>
          {_("Cancel")}
        </button>
      </div>
    </form>
  );
}
