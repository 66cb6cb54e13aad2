// The input below the messages: the message box, or the password field.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { entryAt } from "./bar";
import { chat } from "./chat";
import { useCompletion } from "./completion";
import { attempt, HiddenUsername, NewPassword } from "./credentials";
import { attach, detach, draft, isEmpty } from "./draft";
import { UploadingFile } from "./files";
import { input, isTouch } from "./focus";
import { IconButton, icon } from "./icons";
import { navigation } from "./navigation";
import { outbox, sendCommand, sendDraft, sendPassword } from "./outbox";
import { overview } from "./overview";
import { Recipient } from "./recipient";
import { useStore } from "./store";
import { _ } from "./texts";
import { takeEarlyPassword } from "./unsent";
import { currentRecipient, left } from "./view";

/** Safari ends a composition before the key event, which then has only this code. */
const COMPOSING_KEY_CODE = 229;

const keepKeyboardOpen = (event: Event) => event.preventDefault();

/** With `teaches`, the empty box shows a sentence that fits the place. */
export function Composer({ label = _("Message"), teaches = false }: { label?: string; teaches?: boolean }) {
  const { secret, credentials, user, generation } = useStore(chat);
  const { isRunning } = useStore(attempt);
  const { problem } = useStore(draft);
  const { items } = useStore(outbox);
  // What follows the password of a sign-in is a message, even if it is typed before the reply.
  const isSigningIn = isRunning || (secret === "current" && !user && items.some((item) => item.secret));
  const Password = credentials?.isNew ? NewPassword : PasswordForm;
  // The key gives the next person a new box. Ctrl-Z in the old one would bring back all that was typed.
  return (
    <div class="composer">
      <div role="alert">
        {problem && (
          <p key={problem} class="problem">
            {problem}
          </p>
        )}
      </div>
      {secret && !isSigningIn ? (
        <Password />
      ) : (
        <MessageForm key={generation} label={label} teaches={teaches} />
      )}
    </div>
  );
}

function SendButton({ ready }: { ready: boolean }) {
  return (
    <button
      class={`icon-button send ${ready ? "primary" : ""}`}
      aria-label={_("Send")}
      title={_("Send")}
      onMouseDown={keepKeyboardOpen}
    >
      {icon("send")}
    </button>
  );
}

/** For a typed /login. */
function PasswordForm() {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (!field.current) return;
    field.current.value = takeEarlyPassword();
    field.current.focus();
  }, []);

  function submit(event: Event) {
    event.preventDefault();
    if (!field.current?.value) return;
    sendPassword(field.current.value);
    field.current.value = "";
  }

  const label = _("Password");
  return (
    <form class="input-row" method="post" onSubmit={submit}>
      <HiddenUsername username={chat.state.credentials?.username ?? ""} />
      <div class="input-box">
        <span class="field-icon">{icon("lock")}</span>
        <input
          id="input"
          ref={field}
          type="password"
          name="password"
          autocomplete="current-password"
          enterkeyhint="send"
          aria-label={label}
          placeholder={label}
        />
        <button type="button" class="button quiet" onClick={() => sendCommand("/cancel")}>
          {_("Cancel")}
        </button>
        <SendButton ready />
      </div>
    </form>
  );
}

/** The sentence for the open place, as the empty box shows it. */
function useHint() {
  const { address, isBeside } = useStore(navigation);
  const example = useStore(overview).screen?.hints[entryAt(address)?.data ?? address];
  if (!example) return "";
  return isBeside ? _("Ask or tell Homeroom: “{example}”", { example }) : _("“{example}”", { example });
}

function MessageForm({ label, teaches }: { label: string; teaches: boolean }) {
  const { user, messages } = useStore(chat);
  const content = useStore(draft);
  useStore(left);
  const { text, files, replyTo } = content;
  const hint = useHint();
  const hasRecipient = Boolean(replyTo || currentRecipient());
  const box = useRef<HTMLTextAreaElement>(null);
  const isTypedOver = useRef(false);
  const [hasFocus, setFocus] = useState(false);
  const completion = useCompletion(hasFocus ? text : "", (line) => draft.set({ text: line }));

  function fitHeight() {
    const field = box.current?.parentElement;
    if (!box.current || !field) return;
    field.style.minHeight = `${field.offsetHeight}px`; // or the messages would scroll while it is measured
    box.current.style.height = "0";
    // A long hint must not make the empty box higher.
    if (box.current.value) box.current.style.height = `${box.current.scrollHeight}px`;
    field.style.minHeight = "";
  }
  useLayoutEffect(fitHeight, [text]);
  useEffect(() => {
    addEventListener("resize", fitHeight);
    return () => removeEventListener("resize", fitHeight);
  }, []);

  function onKeyDown(event: KeyboardEvent) {
    if (event.isComposing || event.keyCode === COMPOSING_KEY_CODE) return;
    const sends = event.key === "Enter" && !event.shiftKey && (!isTouch() || event.ctrlKey || event.metaKey);
    if (completion.handleKey(event)) event.preventDefault();
    else if (sends) submit(event);
    else if (event.key === "Escape" && replyTo && !document.querySelector(".side")) {
      // With the panel open, Escape closes that.
      event.preventDefault();
      draft.set({ replyTo: null });
    }
  }

  function submit(event: Event) {
    event.preventDefault();
    sendDraft();
  }

  /** Typing over all of the text begins another message. */
  function onBeforeInput(event: InputEvent) {
    const isAllSelected =
      box.current?.selectionStart === 0 && box.current.selectionEnd === box.current.value.length;
    isTypedOver.current = isAllSelected && files.length === 0 && event.inputType === "insertText";
  }

  function onInput() {
    draft.set({ text: box.current?.value, problem: "", ...(isTypedOver.current && { view: undefined }) });
    isTypedOver.current = false;
  }

  function onPaste(event: ClipboardEvent) {
    const { files: pasted = [], types = [] } = event.clipboardData ?? {};
    // Word and Excel add a picture of the copied text.
    if (pasted.length === 0 || (types.includes("text/html") && types.includes("text/plain"))) return;
    event.preventDefault();
    attach([...pasted], /^image\.\w+$/.test(pasted[0].name));
  }

  // In a user name, or in the answer to a quiz, a capital that the phone adds can be wrong.
  const isProse = user && !messages.findLast(({ own, kind }) => !own && kind !== "notification")?.takesReply;
  return (
    <>
      {completion.list}
      <Recipient />
      {files.length > 0 && (
        <div class="attachments" role="group" aria-label={_("Attached files")}>
          {files.map((file) => (
            <UploadingFile key={file} upload={file} onRemove={() => detach(file)} />
          ))}
        </div>
      )}
      <form class="input-row" onSubmit={submit}>
        <div class="input-box">
          <textarea
            id="input"
            ref={box}
            rows={1}
            dir="auto"
            value={text}
            autocomplete="off"
            autocapitalize={isProse ? "sentences" : "none"}
            aria-label={label}
            placeholder={(teaches && !hasRecipient && hint) || label}
            aria-describedby={hasRecipient ? "recipient" : undefined}
            {...completion.inputAttributes}
            onBeforeInput={onBeforeInput}
            onInput={onInput}
            onKeyDown={onKeyDown}
            onPaste={onPaste}
            onFocus={() => setFocus(true)}
            onBlur={() => setFocus(false)}
          />
          {user && <FilePicker />}
          {user && !text && isTouch() && <FilePicker camera />}
          <SendButton ready={!isEmpty(content)} />
        </div>
      </form>
    </>
  );
}

function FilePicker({ camera }: { camera?: boolean }) {
  const picker = useRef<HTMLInputElement>(null);
  function onChange() {
    if (!picker.current) return;
    attach([...(picker.current.files ?? [])], camera);
    picker.current.value = "";
    if (!isTouch()) input()?.focus();
  }
  return (
    <>
      <input
        ref={picker}
        type="file"
        hidden
        onChange={onChange}
        {...(camera ? { accept: "image/*", capture: "environment" } : { multiple: true })}
      />
      <IconButton
        name={camera ? "camera" : "attach"}
        label={camera ? _("Take a photo") : _("Attach files")}
        onClick={() => picker.current?.click()}
      />
    </>
  );
}

/** Takes files that are dropped anywhere on the page. */
export function DropZone() {
  const [depth, setDepth] = useState(0);
  useEffect(() => {
    function onDrag(event: DragEvent) {
      if (!event.dataTransfer?.types.includes("Files")) return;
      // A part of the place has taken the files.
      if (event.type === "drop" && event.defaultPrevented) return setDepth(0);
      event.preventDefault();
      if (event.type === "dragenter") setDepth((n) => n + 1);
      if (event.type === "dragleave") setDepth((n) => Math.max(0, n - 1));
      if (event.type !== "drop") return;
      setDepth(0);
      const picker =
        document.querySelector("#task input[type=file]") ?? document.querySelector(".in-place .takes-drops");
      if (picker instanceof HTMLInputElement) {
        picker.files = event.dataTransfer.files;
        return void picker.dispatchEvent(new Event("change"));
      }
      attach([...event.dataTransfer.files]);
      input()?.focus();
    }
    const listening = new AbortController();
    for (const type of ["dragenter", "dragover", "dragleave", "drop"] as const) {
      addEventListener(type, onDrag, { signal: listening.signal });
    }
    return () => listening.abort();
  }, []);
  const text = chat.state.user ? _("Drop files to attach them") : _("Sign in before you send a file.");
  return depth > 0 && <div class="drop-zone">{text}</div>;
}
