// An address that the user passes on, with a button that copies it.

import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { _ } from "../texts";

export function Copyable({ text, children }: { text: string; children: ComponentChildren }) {
  const shown = useRef<HTMLElement>(null);
  const [isCopied, setCopied] = useState(false);
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      setCopied(true);
    } catch {
      // Without HTTPS, or in Telegram's frame, a page can copy only what is selected.
      if (shown.current) getSelection()?.selectAllChildren(shown.current);
      setCopied(document.execCommand("copy"));
    }
  }
  return (
    <>
      <code ref={shown}>{children}</code>{" "}
      <button type="button" class="action" aria-live="polite" onClick={copy} onBlur={() => setCopied(false)}>
        {isCopied ? _("Copied") : _("Copy")}
      </button>
    </>
  );
}
