// The list of messages.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { actions } from "./actions";
import { chat, loadOlder } from "./chat";
import { attempt, hasSignIn, isStepOfSignIn } from "./credentials";
import { icon } from "./icons";
import { keepLastRead, storedLastRead } from "./last_read";
import { SentMessage, UnsentMessage, Writing } from "./message";
import { navigation } from "./navigation";
import { outbox } from "./outbox";
import type { Subject } from "./protocol";
import { Scrolling } from "./scrolling";
import { useChanges, useStore } from "./store";
import { conversation } from "./tasks/steps";
import { _ } from "./texts";
import { dayName, dayOf, zones } from "./times";

const LOAD_OLDER_PIXELS = 400;
/** As long as it takes to notice a new message. */
const SETTLING_MILLISECONDS = 500;

/** Tells `scrolling` what arrives. The reply to the user's own action is shown wherever they are. */
function useArrivals(scrolling: Scrolling) {
  const expectsReply = useRef(false);
  useLayoutEffect(() => {
    const { messages } = chat.state;
    const firstUnread = messages.find(({ id, task }) => id > storedLastRead() && !task);
    const first = firstUnread ?? messages.at(-1);
    if (first) scrolling.show(first.id);
    expectsReply.current = outbox.state.items.some((item) => item.press);
  }, []);
  useChanges(outbox, (before) => {
    const added = outbox.state.items.at(-1);
    if (!added || added.task || outbox.state.items.length <= before.items.length) return;
    expectsReply.current = true;
    if (!added.pressedOn) scrolling.toEnd();
  });
  // The form for signing in shows a refusal itself, above the end of the list.
  useChanges(attempt, () => {
    const form = chat.state.messages.findLast(hasSignIn);
    if (form && !attempt.state.isRunning && !chat.state.user) scrolling.show(form.id);
  });
  useChanges(actions, (before) => {
    const added = actions.state.items.at(-1);
    if (added?.replies && !before.items.includes(added)) expectsReply.current = true;
  });
  useChanges(chat, (before) => {
    const { news, writing } = chat.state;
    const arrivals = news === before.news ? [] : news.filter(({ task }) => !task);
    const newest = before.messages.at(-1)?.id ?? 0;
    const added = arrivals.find(({ id }) => id > newest);
    const reply = (added?.kind !== "notification" && added) || arrivals.findLast(({ id }) => id <= newest);
    const begins = writing?.length && !before.writing?.length ? "writing" : undefined;
    const shown = expectsReply.current && (reply?.id ?? begins);
    if (shown) {
      scrolling.show(shown);
      expectsReply.current = false;
    } else if (added || begins) {
      scrolling.arrived(added?.id ?? "writing");
    }
  });
}

/**
 * Whether a new message may just have put another button under the pointer. A notification or a slow reply
 * can arrive at any time after the last tap.
 */
export function useSettling() {
  const [isSettling, setSettling] = useState(false);
  const hasTyped = useRef(false);
  const timer = useRef(0);
  useChanges(outbox, (before) => {
    if (outbox.state.actions !== before.actions) hasTyped.current = true;
    if (outbox.state.items.some((item) => item.pressedOn)) hasTyped.current = false;
  });
  useChanges(chat, (before) => {
    const newest = before.messages.at(-1)?.id ?? 0;
    const added = chat.state.messages.filter(({ id, own }) => id > newest && !own);
    if (!added.some(({ kind }) => kind === "notification" || !hasTyped.current)) return;
    setSettling(true);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setSettling(false), SETTLING_MILLISECONDS);
  });
  return isSettling;
}

type Props = {
  /** Whether the panel or the overview covers it. */
  covered: boolean;
  shownTask: string;
  onOpen: (subject: Subject) => void;
  /** They are shown below the messages. */
  children: ComponentChildren;
};

export function History({ covered, shownTask, onOpen, children }: Props) {
  const { course, user, more, writing, failure } = useStore(chat);
  const messages = conversation(shownTask).filter((each) => !isStepOfSignIn(each));
  useStore(attempt);
  useStore(zones);
  const items = useStore(outbox).items.filter(({ task }) => !task || task !== shownTask);
  const scrolling = useMemo(() => new Scrolling(), []);
  const list = useRef<HTMLElement>(null);
  const [lastRead, setLastRead] = useState(storedLastRead);
  const [isAtEnd, setAtEnd] = useState(true);
  const [older, setOlder] = useState<"idle" | "loading" | "failed">("idle");
  const isSettling = useSettling();
  const unread = messages.filter(
    ({ id, own, place, task, kind, isRevised }) =>
      id > lastRead && !own && !place && !task && (!isRevised || kind === "notification"),
  );

  function showOlder() {
    if (older === "loading") return;
    setOlder("loading");
    loadOlder().then(
      () => setOlder("idle"),
      () => setOlder("failed"),
    );
  }

  const update = useRef(() => {});
  update.current = () => {
    scrolling.element = list.current;
    scrolling.update();
    setAtEnd(scrolling.isAtEnd);
    if (!document.hidden && !covered) setLastRead(Math.max(lastRead, scrolling.lastInView()));
    if (more && !covered && older === "idle" && (list.current?.scrollTop ?? 0) < LOAD_OLDER_PIXELS)
      showOlder();
  };
  useArrivals(scrolling);
  useLayoutEffect(() => update.current());
  useLayoutEffect(() => {
    const onChange = () => update.current();
    const observer = new ResizeObserver(onChange);
    for (const element of [list.current, list.current?.firstElementChild])
      if (element) observer.observe(element);
    document.addEventListener("visibilitychange", onChange);
    return () => {
      observer.disconnect();
      document.removeEventListener("visibilitychange", onChange);
    };
  }, []);
  useLayoutEffect(() => {
    document.title = `${unread.length > 0 ? `(${unread.length}) ` : ""}${course || "Homeroom"}`;
    navigation.set({ unread: unread.length });
  }, [unread.length, course]);
  useLayoutEffect(() => keepLastRead(lastRead), [lastRead, user]);

  function goDown() {
    if (unread.length > 0) scrolling.show(unread[0].id);
    else scrolling.toEnd();
    update.current();
  }

  const rows = messages.flatMap((message, n) => {
    const pressed = items.find((item) => item.press && item.pressedOn === message.id)?.press;
    const row = <SentMessage key={message.id} message={message} pressed={pressed} onOpen={onOpen} />;
    const isSameDay = n > 0 && dayOf(messages[n - 1].time) === dayOf(message.time);
    return isSameDay
      ? [row]
      : [
          <h2 key={`day-${message.id}`} class="day">
            {dayName(message.time)}
          </h2>,
          row,
        ];
  });
  const arrived = new Set(chat.state.messages.map((message) => message.request));
  const unsent = items.filter(
    (item) =>
      !item.hidden &&
      !item.press &&
      (!item.line || item.reason) &&
      !item.account &&
      (!arrived.has(item.id) || item.reason),
  );
  const isWorking = !failure && (writing || items.some((item) => item.posted && !unsent.includes(item)));
  return (
    <div class="history-frame">
      <section
        id="history"
        ref={list}
        tabindex={0}
        aria-label={_("Messages")}
        onScroll={() => update.current()}
      >
        <div class={`messages ${isSettling ? "settling" : ""}`}>
          {more && (
            <button
              type="button"
              class="button older"
              aria-disabled={older === "loading"}
              onClick={showOlder}
            >
              {older === "failed" ? _("Older messages did not load. Try again") : _("Older messages")}
            </button>
          )}
          {rows}
          {isWorking && <Writing spans={writing} />}
          {unsent.map((item) => (
            <UnsentMessage key={item.id} item={item} />
          ))}
          {children}
        </div>
      </section>
      {!isAtEnd && (
        <button type="button" class={`button go-down ${unread.length > 0 ? "primary" : ""}`} onClick={goDown}>
          {unread.length > 0 ? (
            _("New messages: {count}", { count: unread.length })
          ) : (
            <span class="visually-hidden">{_("Go to the end")}</span>
          )}
          {icon("down")}
        </button>
      )}
    </div>
  );
}
