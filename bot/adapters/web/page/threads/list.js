// The list of threads, with its views and its search.

import { act } from "../actions.js";
import { chat } from "../chat.js";
import { icon } from "../icons.js";
import { choose, go, navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { whenText } from "../times.js";
import { html, useLayoutEffect, useState } from "../ui.js";
import { Progress, useQuery, useSettled } from "./reading.js";

/** @import { ListedThread, ThreadList } from "../action_types.js" */

const ROWS = 30;
const COUNT_MAX = 99;

/**
 * The list that the user has left, so that they return to the same row.
 * @type {{item: string, view: string, typed: string, count: number, list?: ThreadList, opened: string} | null}
 */
let left = null;
chat.subscribe((before) => {
  if (chat.state.generation !== before.generation) left = null;
});

/** @type {(label: string, onClick: () => unknown, weight?: string) => unknown} */
export const button = (label, onClick, weight = "") =>
  html`<button type="button" class="button ${weight}" onClick=${onClick}>${label}</button>`;

/** @param {{words: string, tone: string} | null} shown */
export function badge(shown) {
  return shown && html`<span key=${shown.words} class="badge ${shown.tone}">${shown.words}</span>`;
}

export function BackToList() {
  return html`<button type="button" class="way-back" onClick=${() => go(left?.item ? `questions/${left.item}` : "questions")}>
    ${icon("previous")}<span>${_("Questions")}</span>
  </button>`;
}

/** @param {{item: string, isShown: boolean}} props */
export function List({ item, isShown }) {
  const { link } = useStore(navigation);
  const [earlier] = useState(left?.item === item && !link ? left : null);
  const [view, setView] = useState(earlier?.view ?? item);
  const [typed, setTyped] = useState(earlier?.typed ?? link?.words ?? "");
  const [count, setCount] = useState(earlier?.count ?? ROWS);
  const words = useSettled(typed);
  const read = useQuery("threads", isShown ? { view, words, count } : null, {
    isLive: true,
    before: earlier?.list,
  });
  const list = read.result;
  /** @type {(chosen: string, search?: string) => void} */
  function show(chosen, search = "") {
    setView(chosen);
    setTyped(search);
    setCount(ROWS);
  }
  useLayoutEffect(() => void (link && show(item || view, link.words)), [link]);
  useLayoutEffect(() => document.getElementById(`row-${earlier?.opened}`)?.focus(), []);
  // The server's choice stays when the counts change.
  useLayoutEffect(() => void (list && !view && setView(list.view)), [list]);
  if (!list) return html`<${Progress} ...${read} />`;
  /** @param {string} opened */
  function open(opened) {
    left = { item, view, typed, count, list, opened };
    go(`questions/${opened}`);
  }
  const subject = /^[AM]\d/.test(view) ? `/${view}` : "";
  const nothing = words
    ? _("Nothing in this list matches “{words}”.", { words })
    : list.view === "all"
      ? _("No questions yet.")
      : _("There are no such threads.");
  const hasUnread = list.threads.some(({ isUnread }) => isUnread) && !subject && !words;
  return html`
    <${Progress} ...${read} />
    <div class="summary">
      <div class="summary-title">
        <h2 key=${list.title}>${list.title}</h2>
        ${button(list.isStaff ? _("Post to the class") : _("Ask a question"), () => open(`new${subject}`), "primary")}
      </div>
      ${list.notes.map((note) => html`<p key=${note} class="quiet-text">${note}</p>`)}
    </div>
    <div class="filters">
      <${SearchField} value=${typed} onChange=${setTyped} />
      ${list.mode && html`<${Mode} mode=${list.mode} />`}
    </div>
    <div class="thread-tabs" role="group" aria-label=${_("Which threads")}>
      ${list.tabs.map(
        (
          tab,
        ) => html`<button key=${tab.view} type="button" aria-pressed=${tab.view === list.view} onClick=${() => show(tab.view)}>
          ${tab.label}${tab.count > 0 && html`${" "}<b key=${tab.count}>${tab.count > COUNT_MAX ? `${COUNT_MAX}+` : tab.count}</b>`}
        </button>`,
      )}
    </div>
    <${Rows} threads=${list.threads} nothing=${nothing} onOpen=${open} />
    <div class="buttons">
      ${list.hasMore && button(_("Older threads"), () => setCount(count + 2 * ROWS))}
      ${hasUnread && button(_("Mark all as read"), () => act("mark_threads_read", {}, { isTransient: true }))}
      ${list.isStaff && button(_("Gaps in the materials"), () => choose("gaps"))}
    </div>`;
}

/** @param {{value: string, onChange: (value: string) => void}} props */
export function SearchField({ value, onChange }) {
  const label = _("Search the questions");
  return html`<div class="search">
    <input type="search" maxlength="100" aria-label=${label} placeholder=${label} value=${value}
      onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => onChange(target.value)} />
  </div>`;
}

/** @param {{mode: NonNullable<ThreadList["mode"]>}} props */
function Mode({ mode }) {
  const label = _("Students' posts to the class");
  const names = { open: _("Allow posts"), held: _("Hold posts for approval"), off: _("Turn posts off") };
  return html`<select aria-label=${label} title=${label} value=${mode}
    onChange=${(/** @type {{target: {value: typeof mode}}} */ { target }) => act("set_forum_mode", { mode: target.value }, { label })}>
    ${Object.entries(names).map(([value, name]) => html`<option value=${value}>${name}</option>`)}
  </select>`;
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
 * A row keeps its element, and with it the focus, when the list changes.
 * @param {{threads: ListedThread[], nothing: string, onOpen: (id: string) => void}} props
 */
export function Rows({ threads, nothing, onOpen }) {
  if (threads.length === 0) return html`<p class="quiet-text" role="status">${nothing}</p>`;
  /** @param {ListedThread} thread */
  function shown({ id, row, isUnread }) {
    const details = [...row.details, row.when && whenText(row.when)].filter(Boolean);
    return html`<li key=${id} class="row opens ${isUnread ? "is-unread" : ""}">
      <div class="row-text">
        <div class="row-title">
          <button type="button" id="row-${id}" class="row-target" aria-describedby="about-${id}" onClick=${() => onOpen(id)}>${row.title}</button>
        </div>
        <div class="row-details" id="about-${id}">${details.map((each) => html`<bdi key=${each}>${each}</bdi>`)}</div>
      </div>
      ${badge(row.badge)}
    </li>`;
  }
  return html`<div class="listing"><ul onKeyDown=${moveByArrows}>${threads.map(shown)}</ul></div>`;
}
