// The list of threads, with its views and its search.

import { act } from "../actions.js";
import { Chips, SearchField, Toolbar } from "../components/filters.js";
import { PageHeader } from "../components/header.js";
import { StateLabel } from "../components/labels.js";
import { EmptyState } from "../components/notes.js";
import { choose, go, navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { whenText } from "../times.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { Progress, useQuery, useSettled } from "./reading.js";

/** @import { ListedThread, ThreadList } from "../action_types.js" */

const ROWS = 30;

/** @type {(label: string, onClick: () => unknown, weight?: string) => unknown} */
export const button = (label, onClick, weight = "") =>
  html`<button type="button" class="button ${weight}" onClick=${onClick}>${label}</button>`;

/**
 * The children stand beside the rows, if there are any.
 * @param {{item: string, opened: string, isShown: boolean, isHidden: boolean, children: unknown}} props
 */
export function List({ item, opened, isShown, isHidden, children }) {
  const { link } = useStore(navigation);
  const [view, setView] = useState(item);
  const [typed, setTyped] = useState(link?.words ?? "");
  const [count, setCount] = useState(ROWS);
  const words = useSettled(typed);
  const read = useQuery("threads", isShown && !isHidden ? { view, words, count } : null, { isLive: true });
  const list = read.result;
  /** @type {(chosen: string, search?: string) => void} */
  function show(chosen, search = "") {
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
      !isHidden &&
      html`<div class="thread-top"><${PageHeader} title=${_("Questions")} /></div><div class="thread-list"><${Progress} ...${read} /></div>`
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
  return html`
    <div class="thread-top" hidden=${isHidden}>
      <${PageHeader} title=${list.title} facts=${list.notes} menu=${menu}
        primary=${opened !== "new" && button(list.isStaff ? _("New post") : _("Ask a question"), begin, opened ? "" : "primary")} />
      <${Toolbar}>
        <${SearchField} label=${_("Search the questions")} value=${typed} onInput=${setTyped} />
        <${Chips} label=${_("Which threads")} options=${tabs} chosen=${list.view} onChoose=${show} />
      <//>
    </div>
    <div class="thread-list" hidden=${isHidden}>
      <${Progress} ...${read} />
      <${Rows} threads=${list.threads} opened=${opened} onOpen=${(/** @type {string} */ id) => go(`questions/${id}`)} />
      <div role="status">${list.threads.length === 0 && html`<${EmptyState} ...${nothingIn(list, words)} />`}</div>
      ${list.hasMore && button(_("Older threads"), () => setCount(count + 2 * ROWS))}
    </div>
    ${list.threads.length > 0 && children}`;
}

/** @type {(list: ThreadList, words: string) => Parameters<typeof EmptyState>[0]} */
function nothingIn({ view, isStaff }, words) {
  if (words) return { picture: "search", title: _("Nothing in this list matches “{words}”.", { words }) };
  if (["unread", "unanswered", "review"].includes(view))
    return { picture: "check", title: _("You're all caught up.") };
  if (view !== "all") return { title: _("There are no such threads.") };
  const text = isStaff
    ? _("What students ask the class or the staff appears here.")
    : _("Ask your classmates or the staff, with or without your name.");
  return { picture: "chat", title: _("No questions yet."), text };
}

/** @param {ThreadList} list */
function otherModes({ mode: current }) {
  const names = { open: _("Allow posts"), held: _("Hold posts for approval"), off: _("Turn posts off") };
  const modes = /** @type {(keyof typeof names)[]} */ (current ? Object.keys(names) : []);
  const label = _("Students' posts to the class");
  return modes.map(
    (mode) => mode !== current && button(names[mode], () => act("set_forum_mode", { mode }, { label })),
  );
}

/** @param {KeyboardEvent & {target: Element}} event */
function moveByArrows(event) {
  const row = event.target.closest("li");
  const next = { ArrowDown: row?.nextElementSibling, ArrowUp: row?.previousElementSibling }[event.key];
  if (!next) return;
  event.preventDefault();
  next.querySelector("button")?.focus();
}

/**
 * A row keeps its element, and with it the focus, when the list changes. From the open one, Tab leads to the thread.
 * @param {{threads: ListedThread[], name?: string, opened?: string, onOpen: (id: string) => void}} props
 */
export function Rows({ threads, name = "row", opened, onOpen }) {
  const hasOpened = threads.some(({ id }) => id === opened);
  /** @param {ListedThread} thread */
  function shown({ id, row, isUnread }) {
    const details = row.details.filter(Boolean).join(" · ");
    return html`<li key=${id} class=${isUnread ? "is-unread" : undefined}>
      <button type="button" id="${name}-${id}" aria-describedby="about-${name}-${id}" aria-current=${id === opened}
        tabindex=${hasOpened && id !== opened ? -1 : 0} onClick=${() => onOpen(id)}><bdi>${row.title}</bdi></button>
      <p id="about-${name}-${id}">
        ${isUnread && html`<span class="visually-hidden">${_("Unread")}</span>`}
        ${row.badge && html`<${StateLabel} ...${row.badge} />`}
        <bdi key=${details} title=${details}>${details}</bdi>
        ${row.when && html`<span>${whenText(row.when)}</span>`}
      </p>
    </li>`;
  }
  return (
    threads.length > 0 && html`<ul class="thread-rows" onKeyDown=${moveByArrows}>${threads.map(shown)}</ul>`
  );
}
