// The place for questions: the list, and one thread or the form for a new one. With room, they stand side by side.

import { EmptyState } from "../components/notes.js";
import { focusChat, isWriting } from "../focus.js";
import { go, navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { List } from "./list.js";
import { NewThread } from "./new_thread.js";
import { Thread } from "./thread.js";

await Promise.all(
  ["../places/places.css", "threads.css"].map((name) => loadStyles(new URL(name, import.meta.url))),
);

const SPLIT_REM = 50;

/** @param {{current: HTMLElement | null}} frame */
function useSplit(frame) {
  const [isSplit, setSplit] = useState(false);
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement} */ (frame.current);
    const rem = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
    const measure = () => setSplit(element.offsetWidth >= SPLIT_REM * rem);
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);
  return isSplit;
}

/**
 * All addresses of the questions share it, so the list keeps its view and its search while a thread is open.
 * @param {{address: string, isShown: boolean}} props
 */
export function Place({ address, isShown }) {
  const [, item = "", subject = ""] = address.split("/");
  const opened = item === "new" || item.startsWith("Q") ? item : "";
  const listed = useRef("");
  if (!opened) listed.current = item;
  const isInFront = useStore(navigation).address === address;
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const isSplit = useSplit(frame);
  useLayoutEffect(() => navigation.set({ title: _("Questions") }), [address]);
  useLayoutEffect(() => void (opened && frame.current?.scrollTo(0, 0)), [address]);
  useLayoutEffect(() => {
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    const hasFocus = frame.current?.contains(focused) && focused?.offsetParent;
    const content = /** @type {HTMLElement | null | undefined} */ (
      frame.current?.querySelector(opened ? ".thread-open" : ".place-content")
    );
    if (isInFront && !isWriting() && !hasFocus) content?.focus({ preventScroll: true });
    else if (!isInFront && hasFocus) focusChat();
  }, [isInFront, address]);
  /**
   * Typing goes into this place's own field, and not into the chat.
   * @param {KeyboardEvent & {target: Element}} event
   */
  function onKeyDown(event) {
    const { key, ctrlKey, metaKey, altKey, target } = event;
    const field = /** @type {HTMLElement | null} */ (
      frame.current?.querySelector(opened ? ".thread-open :is(textarea, [type=search])" : "[type=search]")
    );
    const isText = key?.length === 1 && key !== " " && !altKey && (key === "v" || !(ctrlKey || metaKey));
    if (!field || !isText || target.matches("input, select, textarea")) return;
    event.stopPropagation();
    field.focus();
  }
  const toList = () => go(["questions", listed.current].filter(Boolean).join("/"));
  const parent = isSplit ? null : { label: _("Questions"), onClick: toList };
  return html`
    <section id="place" class="pane threads ${isSplit ? "is-split" : ""}" ref=${frame} tabindex="0" inert=${!isShown}
      aria-label=${_("Questions")} onKeyDown=${onKeyDown}>
      <div class="place-content" tabindex="-1">
        <${List} key=${listed.current} item=${listed.current} opened=${opened} isShown=${isShown} isHidden=${Boolean(opened) && !isSplit}>
          ${isSplit && !opened && html`<div class="thread-open"><${EmptyState} picture="chat" title=${_("Choose a thread to read it here")} /></div>`}
        <//>
        ${
          opened &&
          html`<div class="thread-open" key=${address} tabindex=${isSplit ? 0 : -1} role="group" aria-label=${_("Thread")}>
            <${opened === "new" ? NewThread : Thread} item=${item} subject=${subject} parent=${parent} toList=${toList} isShown=${isShown} />
          </div>`
        }
      </div>
    </section>`;
}
