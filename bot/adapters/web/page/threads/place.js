// The place for questions: a list, one thread, or the form for a new one.

import { focusChat, isWriting } from "../focus.js";
import { navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { List } from "./list.js";
import { NewThread } from "./new_thread.js";
import { Thread } from "./thread.js";

await Promise.all(
  ["../places/places.css", "../fields.css", "threads.css"].map((name) =>
    loadStyles(new URL(name, import.meta.url)),
  ),
);

/** @param {{address: string, isShown: boolean}} props */
export function Place({ address, isShown }) {
  const [, item = "", subject = ""] = address.split("/");
  const isInFront = useStore(navigation).address === address;
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => navigation.set({ title: _("Questions") }), []);
  useLayoutEffect(() => {
    const hasFocus = content.current?.contains(document.activeElement);
    if (isInFront && !isWriting() && !hasFocus) content.current?.focus({ preventScroll: true });
    else if (!isInFront && hasFocus) focusChat();
  }, [isInFront]);
  /**
   * Typing goes into this place's own field, and not into the chat.
   * @param {KeyboardEvent & {target: Element}} event
   */
  function onKeyDown(event) {
    const { key, ctrlKey, metaKey, altKey, target } = event;
    const field = /** @type {HTMLElement | null} */ (
      content.current?.querySelector("textarea, [type=search]")
    );
    const isText = key?.length === 1 && key !== " " && !altKey && (key === "v" || !(ctrlKey || metaKey));
    if (!field || !isText || target.matches("input, select, textarea")) return;
    event.stopPropagation();
    field.focus();
  }
  const screen = item === "new" ? NewThread : item.startsWith("Q") ? Thread : List;
  return html`
    <section id="place" class="pane threads" tabindex="0" inert=${!isShown} aria-label=${_("Questions")} onKeyDown=${onKeyDown}>
      <div class="place-content" ref=${content} tabindex="-1">
        <${screen} item=${item} subject=${subject} isShown=${isShown} />
      </div>
    </section>`;
}
