// The bar that takes selected text to the tutor or into a new thread.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { IconButton } from "../icons";
import { _ } from "../texts";
import type { Quote } from "./view";

const QUOTE_CHARACTERS_MAX = 600;
/** A tap on a button can end the selection before its click arrives. */
const LINGER_MS = 400;

export function SelectionBar({
  item,
  title,
  recipients,
  onQuote,
}: {
  item: string;
  title: string;
  recipients: string[];
  onQuote: (quote: Quote) => void;
}) {
  const frame = useRef<HTMLDivElement>(null);
  const [selected, setSelected] = useState<ReturnType<typeof selectedIn>>(null);
  const [question, setQuestion] = useState("");
  useLayoutEffect(() => {
    let timer = 0;
    function hideUnlessUsed() {
      const isUsed = frame.current?.matches(":focus-within") || frame.current?.querySelector("input")?.value;
      if (!isUsed) setSelected(null);
    }
    function onChange() {
      clearTimeout(timer);
      const found = selectedIn(frame.current?.parentElement?.querySelector(".panel-body"));
      if (found) setSelected(found);
      else timer = setTimeout(hideUnlessUsed, LINGER_MS);
    }
    document.addEventListener("selectionchange", onChange);
    return () => document.removeEventListener("selectionchange", onChange);
  }, []);
  if (!selected) return <div ref={frame} />;
  const { text, page } = selected;
  const hasTutor = recipients.includes("tutor");

  function close() {
    getSelection()?.removeAllRanges();
    setSelected(null);
    setQuestion("");
  }

  function sendTo(recipient: string) {
    const source = page ? _("{title}, page {page}", { title, page }) : title;
    close();
    onQuote({ recipient, item, source, text, question: question.trim() });
  }

  function onSubmit(event: Event) {
    event.preventDefault();
    sendTo(recipients[0]);
  }

  return (
    <div class="selection-bar" ref={frame}>
      <form aria-label={_("Selected text")} onSubmit={onSubmit}>
        <q dir="auto">{text}</q>
        <input
          class="input"
          value={question}
          maxlength={1000}
          enterkeyhint="send"
          aria-label={_("Your question (optional)")}
          placeholder={_("Your question (optional)")}
          onInput={(event) => setQuestion(event.currentTarget.value)}
        />
        {hasTutor && <button class="button primary">{_("Ask the tutor")}</button>}
        <button type="button" class="button" onClick={() => sendTo("thread")}>
          {_("Quote in a thread")}
        </button>
        <IconButton name="close" label={_("Cancel")} onClick={close} />
      </form>
    </div>
  );
}

function selectedIn(body: Element | null | undefined) {
  const selection = getSelection();
  const range = selection?.rangeCount ? selection.getRangeAt(0) : null;
  if (!range || !body?.contains(range.commonAncestorContainer)) return null;
  const characters = [
    ...String(selection)
      .replace(/\u00ad\s*/g, "")
      .replace(/\s+/g, " ")
      .trim(),
  ];
  if (characters.length === 0) return null;
  return {
    text:
      characters.slice(0, QUOTE_CHARACTERS_MAX).join("") +
      (characters.length > QUOTE_CHARACTERS_MAX ? "…" : ""),
    page: range.startContainer.parentElement?.closest(".leaf")?.getAttribute("data-at"),
  };
}
