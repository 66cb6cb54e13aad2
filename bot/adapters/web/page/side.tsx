// The place of the document panel: beside the chat on a wide screen, and over it on a narrow one.

import { useLayoutEffect, useRef } from "preact/hooks";
import { chat, subjectOf } from "./chat";
import { focusChat } from "./focus";
import { useImport } from "./lazy";
import { CHAT, choose, DESK, navigation, setCovered, shownTask } from "./navigation";
import type { Subject } from "./protocol";
import { sendQuote } from "./quoting";
import { Store } from "./store";
import { _ } from "./texts";
import type { Quote } from "./viewer/view";

const wide = matchMedia("(min-width: 60rem)");

/** `opener` has opened the panel; it is null if a reply has. */
export const loadPanel = () => import("./viewer/panel");

export const side = new Store({
  subject: null as Subject | null,
  opener: null as Element | null,
  isWide: wide.matches,
});

/** The last subject, also after it was closed. */
let shown = "";

/** Opens what a message of the chat or of a task shows. */
export function openFromMessage(subject: Subject, opener?: Element | null) {
  if (subject.document?.item === "gradebook") return choose("gradebook");
  openPanel(subject, opener);
}

export function openPanel(subject: Subject, opener: Element | null = document.activeElement) {
  const isSame = JSON.stringify(subject) === shown;
  const canChange = !("file" in subject);
  shown = JSON.stringify(subject);
  // The panel reads each new object again.
  side.set({
    subject: (isSame && !canChange && side.state.subject) || { ...subject },
    opener,
  });
}

export function closePanel() {
  side.set({ subject: null });
}

/** Lets the panel follow the replies and the browser's Back. */
export function followDocuments() {
  wide.addEventListener("change", () => side.set({ isWide: wide.matches }));
  side.subscribe(() => {
    const isCovered = side.state.subject !== null && !side.state.isWide;
    if (isCovered !== navigation.state.isCovered) setCovered(isCovered);
    const isBeside = side.state.isWide && !side.state.subject;
    if (isBeside !== navigation.state.isBeside) navigation.set({ isBeside });
  });
  navigation.set({ isBeside: wide.matches });
  navigation.subscribe((before) => {
    const { isCovered, address, place, link } = navigation.state;
    const leavesChat = address !== before.address && address !== CHAT;
    const hasMoved = leavesChat || place !== before.place || link !== before.link;
    if (hasMoved || navigation.state.task !== before.task) shown = "";
    if (hasMoved || (before.isCovered && !isCovered && !wide.matches)) closePanel();
  });
  chat.subscribe((before) => {
    const { generation, news } = chat.state;
    if (generation !== before.generation) {
      shown = "";
      if (before.loaded) closePanel();
      return;
    }
    if (news === before.news) return;
    const latest = news.findLast(
      (message) => message.document && !message.place && message.kind !== "notification",
    );
    // On a phone the panel covers the chat, so it opens only for a reply whose content is nowhere else.
    const opens = wide.matches || (!document.hidden && latest?.blocks?.some((block) => block.opener));
    const subject = latest && opens && subjectOf(latest);
    if (!subject || JSON.stringify(subject) === shown) return;
    const isInView = latest.task
      ? latest.task.id === shownTask()
      : [CHAT, DESK].includes(navigation.state.address);
    if (isInView) openFromMessage(subject, null);
  });
}

/** Also from the chat, where the focus stays when a reply opens the panel. */
function closeOnEscape() {
  function onKeyDown({ key, defaultPrevented, isComposing }: KeyboardEvent) {
    const isUsed = defaultPrevented || isComposing || document.querySelector("dialog[open]");
    if (key === "Escape" && !isUsed) closePanel();
  }
  addEventListener("keydown", onKeyDown);
  return () => removeEventListener("keydown", onKeyDown);
}

export function Side({
  subject,
  opener,
  modal,
}: {
  subject: Subject;
  opener: Element | null;
  modal: boolean;
}) {
  const frame = useRef<HTMLDivElement>(null);
  const viewer = useImport(loadPanel);
  useLayoutEffect(closeOnEscape, []);
  useLayoutEffect(() => {
    if (opener || modal) frame.current?.focus();
  }, [opener, modal]);
  // After the render in which the chat stops being inert.
  useLayoutEffect(() => () => queueMicrotask(returnFocus), []);

  /** @param action on the chat, which must be visible for it */
  function inChat(action: () => void) {
    if (!modal) return action();
    closePanel();
    setTimeout(action);
  }

  const content =
    viewer && viewer !== "failed" ? (
      <viewer.Panel
        subject={subject}
        onClose={closePanel}
        onQuote={(quote: Quote) => inChat(() => sendQuote(quote))}
        onPress={(data: string) => inChat(() => choose(data))}
      />
    ) : (
      <div class="placeholder">
        <p role="status">{viewer ? _("The document cannot be shown. Reload the page.") : _("Loading…")}</p>
        <button type="button" class="button" onClick={closePanel}>
          {_("Close the document")}
        </button>
      </div>
    );
  return (
    <div
      class="side"
      ref={frame}
      tabindex={-1}
      role={modal ? "dialog" : "complementary"}
      aria-modal={modal || undefined}
      aria-label={_("Document")}
    >
      {content}
    </div>
  );
}

function returnFocus() {
  const { opener } = side.state;
  if (document.activeElement !== document.body) return;
  if (opener instanceof HTMLElement && opener.isConnected && opener !== document.body) opener.focus();
  else focusChat();
}
