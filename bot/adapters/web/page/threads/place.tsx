// The place for questions: the list, and one thread or the form for a new one. With room, they stand side by side.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { EmptyState } from "../components/notes";
import { focusChat, isWriting } from "../focus";
import { go, navigation } from "../navigation";
import { useStore } from "../store";
import { _ } from "../texts";
import { List } from "./list";
import { NewThread } from "./new_thread";
import { Thread } from "./thread";
import "../places/places.css";
import "./threads.css";

const SPLIT_REM = 50;

function useSplit(frame: { current: HTMLElement | null }) {
  const [isSplit, setSplit] = useState(false);
  useLayoutEffect(() => {
    const element = frame.current as HTMLElement;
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
 */
export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const [, item = "", subject = ""] = address.split("/");
  const opened = item === "new" || item.startsWith("Q") ? item : "";
  const listed = useRef("");
  if (!opened) listed.current = item;
  const isInFront = useStore(navigation).address === address;
  const frame = useRef<HTMLElement>(null);
  const isSplit = useSplit(frame);
  useLayoutEffect(() => navigation.set({ title: _("Questions") }), [address]);
  useLayoutEffect(() => void (opened && frame.current?.scrollTo(0, 0)), [address]);
  useLayoutEffect(() => {
    const focused = document.activeElement as HTMLElement | null;
    const hasFocus = frame.current?.contains(focused) && focused?.offsetParent;
    const content = frame.current?.querySelector(opened ? ".thread-open" : ".place-content") as
      | HTMLElement
      | null
      | undefined;
    if (isInFront && !isWriting() && !hasFocus) content?.focus({ preventScroll: true });
    else if (!isInFront && hasFocus) focusChat();
  }, [isInFront, address]);
  /** Typing goes into this place's own field, and not into the chat. */
  function onKeyDown(event: KeyboardEvent) {
    const { key, ctrlKey, metaKey, altKey, target } = event;
    const field = frame.current?.querySelector(
      opened ? ".thread-open :is(textarea, [type=search])" : "[type=search]",
    ) as HTMLElement | null;
    const isText = key?.length === 1 && key !== " " && !altKey && (key === "v" || !(ctrlKey || metaKey));
    if (!field || !isText || (target as Element).matches("input, select, textarea")) return;
    event.stopPropagation();
    field.focus();
  }
  const Opened = opened === "new" ? NewThread : Thread;
  const toList = () => go(["questions", listed.current].filter(Boolean).join("/"));
  const parent = isSplit ? null : { label: _("Questions"), onClick: toList };
  return (
    <section
      id="place"
      class={`pane threads ${isSplit ? "is-split" : ""}`}
      ref={frame}
      tabindex={0}
      inert={!isShown}
      aria-label={_("Questions")}
      onKeyDown={onKeyDown}
    >
      <div class="place-content" tabindex={-1}>
        <List
          key={listed.current}
          item={listed.current}
          opened={opened}
          isShown={isShown}
          isHidden={Boolean(opened) && !isSplit}
        >
          {isSplit && !opened && (
            <div class="thread-open">
              <EmptyState picture="chat" title={_("Choose a thread to read it here")} />
            </div>
          )}
        </List>
        {opened && (
          <div
            class="thread-open"
            key={address}
            tabindex={isSplit ? 0 : -1}
            role="group"
            aria-label={_("Thread")}
          >
            <Opened item={item} subject={subject} parent={parent} toList={toList} isShown={isShown} />
          </div>
        )}
      </div>
    </section>
  );
}
