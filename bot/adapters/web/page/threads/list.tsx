// The list of threads, with its views and its search.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ListedThread, ThreadList } from "../action_types";
import { act } from "../actions";
import { Chips, SearchField, Toolbar } from "../components/filters";
import { PageHeader } from "../components/header";
import { StateLabel } from "../components/labels";
import { EmptyState } from "../components/notes";
import { choose, go, navigation } from "../navigation";
import { useStore } from "../store";
import { _ } from "../texts";
import { whenText } from "../times";
import { Progress, useQuery, useSettled } from "./reading";

const ROWS = 30;

export const button = (label: string, onClick: () => unknown, weight = "") => (
  <button type="button" class={`button ${weight}`} onClick={onClick}>
    {label}
  </button>
);

/** The children stand beside the rows, if there are any. */
export function List({
  item,
  opened,
  isShown,
  isHidden,
  children,
}: {
  item: string;
  opened: string;
  isShown: boolean;
  isHidden: boolean;
  children: ComponentChildren;
}) {
  const { link } = useStore(navigation);
  const [view, setView] = useState(item);
  const [typed, setTyped] = useState(link?.words ?? "");
  const [count, setCount] = useState(ROWS);
  const words = useSettled(typed);
  const read = useQuery("threads", isShown && !isHidden ? { view, words, count } : null, { isLive: true });
  const list = read.result;
  function show(chosen: string, search = "") {
    setView(chosen);
    setTyped(search);
    setCount(ROWS);
  }
  useLayoutEffect(() => void (link && !opened && show(item || view, link.words)), [link]);
  const lastOpened = useRef(opened);
  useLayoutEffect(() => {
    if (!opened && !link) document.getElementById(`row-${lastOpened.current}`)?.focus();
    lastOpened.current = opened;
  }, [opened]);
  // The server's choice stays when the counts change.
  useLayoutEffect(() => void (list && !view && setView(list.view)), [list]);
  if (!list)
    return (
      !isHidden && (
        <>
          <div class="thread-top">
            <PageHeader title={_("Questions")} />
          </div>
          <div class="thread-list">
            <Progress {...read} />
          </div>
        </>
      )
    );
  const subject = /^[AM]\d/.test(view) ? `/${view}` : "";
  const hasUnread = list.threads.some(({ isUnread }) => isUnread) && !subject && !words;
  const begin = () => go(`questions/new${subject}`);
  const tabs = list.tabs.map(({ view, label, count }) => ({ value: view, label, count: count || null }));
  const menu = [
    hasUnread && button(_("Mark all as read"), () => act("mark_threads_read", {}, { isTransient: true })),
    list.isStaff && button(_("Gaps in the materials"), () => choose("gaps")),
    ...otherModes(list),
  ];
  return (
    <>
      <div class="thread-top" hidden={isHidden}>
        <PageHeader
          title={list.title}
          facts={list.notes}
          menu={menu}
          primary={
            opened !== "new" &&
            button(list.isStaff ? _("New post") : _("Ask a question"), begin, opened ? "" : "primary")
          }
        />
        <Toolbar>
          <SearchField label={_("Search the questions")} value={typed} onInput={setTyped} />
          <Chips label={_("Which threads")} options={tabs} chosen={list.view} onChoose={show} />
        </Toolbar>
      </div>
      <div class="thread-list" hidden={isHidden}>
        <Progress {...read} />
        <Rows threads={list.threads} opened={opened} onOpen={(id: string) => go(`questions/${id}`)} />
        <div role="status">{list.threads.length === 0 && <EmptyState {...nothingIn(list, words)} />}</div>
        {list.hasMore && button(_("Older threads"), () => setCount(count + 2 * ROWS))}
      </div>
      {list.threads.length > 0 && children}
    </>
  );
}

function nothingIn({ view, isStaff }: ThreadList, words: string): Parameters<typeof EmptyState>[0] {
  if (words) return { picture: "search", title: _("Nothing in this list matches “{words}”.", { words }) };
  if (["unread", "unanswered", "review"].includes(view))
    return { picture: "check", title: _("You're all caught up.") };
  if (view !== "all") return { title: _("There are no such threads.") };
  const text = isStaff
    ? _("What students ask the class or the staff appears here.")
    : _("Ask your classmates or the staff, with or without your name.");
  return { picture: "chat", title: _("No questions yet."), text };
}

function otherModes({ mode: current }: ThreadList) {
  const names = { open: _("Allow posts"), held: _("Hold posts for approval"), off: _("Turn posts off") };
  const modes = (current ? Object.keys(names) : []) as (keyof typeof names)[];
  const label = _("Students' posts to the class");
  return modes.map(
    (mode) => mode !== current && button(names[mode], () => act("set_forum_mode", { mode }, { label })),
  );
}

function moveByArrows(event: KeyboardEvent) {
  const row = (event.target as Element).closest("li");
  const next = { ArrowDown: row?.nextElementSibling, ArrowUp: row?.previousElementSibling }[event.key];
  if (!next) return;
  event.preventDefault();
  next.querySelector("button")?.focus();
}

/**
 * A row keeps its element, and with it the focus, when the list changes. From the open one, Tab leads to the thread.
 */
export function Rows({
  threads,
  name = "row",
  opened,
  onOpen,
}: {
  threads: ListedThread[];
  name?: string;
  opened?: string;
  onOpen: (id: string) => void;
}) {
  const hasOpened = threads.some(({ id }) => id === opened);
  function shown({ id, row, isUnread }: ListedThread) {
    const details = row.details.filter(Boolean).join(" · ");
    return (
      <li key={id} class={isUnread ? "is-unread" : undefined}>
        <button
          type="button"
          id={`${name}-${id}`}
          aria-describedby={`about-${name}-${id}`}
          aria-current={id === opened}
          tabindex={hasOpened && id !== opened ? -1 : 0}
          onClick={() => onOpen(id)}
        >
          <bdi>{row.title}</bdi>
        </button>
        <p id={`about-${name}-${id}`}>
          {isUnread && <span class="visually-hidden">{_("Unread")}</span>}
          {row.badge && <StateLabel {...row.badge} />}
          <bdi key={details} title={details}>
            {details}
          </bdi>
          {row.when && <span>{whenText(row.when)}</span>}
        </p>
      </li>
    );
  }
  return (
    threads.length > 0 && (
      <ul class="thread-rows" onKeyDown={moveByArrows}>
        {threads.map(shown)}
      </ul>
    )
  );
}
