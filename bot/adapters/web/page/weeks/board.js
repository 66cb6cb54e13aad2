// The weeks of the place Materials, as staff build them: one table, with a group of rows for each week.

import { act } from "../actions.js";
import { EmptyState } from "../components/notes.js";
import { DataTable } from "../components/table.js";
import { beginDrag, keepStillWhileDragging } from "../dragging.js";
import { icon } from "../icons.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useRef, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { TitleForm } from "./controls.js";
import { useFiles } from "./files.js";
import { tableGroup } from "./group.js";

/** @import { Outline, OutlineGroup } from "../action_types.js" */

await loadStyles(new URL("weeks.css", import.meta.url));

const NEW_WEEK = "new";

/**
 * What the rows can do.
 * @typedef {ReturnType<typeof useOrder> & {files: ReturnType<typeof useFiles>, edited: string, edit: (key: string) => void}} Building
 */

/** @param {{outline: Outline}} props */
export function Board({ outline: { weeks: stored, others, nextWeek, columns } }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const order = useOrder(stored, frame);
  const files = useFiles();
  const [edited, edit] = useState("");
  const groups = [...order.weeks, ...others].map((each) =>
    tableGroup(each, { ...order, files, edited, edit }),
  );
  const isEmpty = groups.length === 0;
  const hint = _("Add files, assignments and quizzes to a week. Students see them only when you publish it.");
  /** @param {string} title */
  const add = async (title) => (await act("name_week", { week: null, title })).refusal;
  return html`
    <div class="board" ref=${frame} onTouchMove=${keepStillWhileDragging}>
      ${!isEmpty && html`<${DataTable} key="weeks" columns=${columns} groups=${groups} label=${_("Materials")} />`}
      ${
        nextWeek !== null &&
        html`<div key="new" ...${files.target(nextWeek, "new-week")}>
          ${isEmpty && html`<${EmptyState} key="empty" picture="book" title=${_("No materials yet")} text=${hint} />`}
          <button key="add" type="button" class="button ${isEmpty ? "primary" : ""}" aria-expanded=${edited === NEW_WEEK}
            onClick=${() => edit(edited === NEW_WEEK ? "" : NEW_WEEK)}>${icon("more")}${_("Add a week")}</button>
          <span class="drop-hint">${_("Or drop files here to begin a new week.")}</span>
          ${files.problemOf(nextWeek)}
          ${
            edited === NEW_WEEK &&
            html`<${TitleForm} title=${_("Week {number}", { number: nextWeek })} onSave=${add} onClose=${() => edit("")} />`
          }
        </div>`
      }
      ${files.input}
      <p class="visually-hidden" role="status">${order.news}</p>
    </div>`;
}

/**
 * A new order is shown at once, so that the next key continues from it.
 * @param {OutlineGroup[]} stored
 * @param {{current: HTMLElement | null}} frame
 */
function useOrder(stored, frame) {
  const [weeks, setWeeks] = useState(stored);
  const [news, setNews] = useState("");
  const moves = useRef({ unsaved: 0, stored, focus: /** @type {Element | null} */ (null) }).current;
  useLayoutEffect(() => {
    moves.stored = stored;
    if (moves.unsaved === 0) setWeeks(stored);
  }, [stored]);
  useLayoutEffect(() => {
    // An element loses the focus when it moves.
    if (moves.focus instanceof HTMLElement) {
      moves.focus.focus();
      moves.focus.scrollIntoView({ block: "nearest" });
    }
    moves.focus = null;
  }, [weeks]);

  /**
   * @param {OutlineGroup[]} changed
   * @param {Promise<{refusal?: string, question?: unknown}>} saving
   * @param {{title: string, number: number}} place
   */
  async function show(changed, saving, place) {
    moves.focus = frame.current?.contains(document.activeElement) ? document.activeElement : null;
    moves.unsaved += 1;
    setWeeks(changed);
    setNews(_("“{title}” is now number {number}.", place));
    const { refusal, question } = await saving;
    moves.unsaved -= 1;
    if (refusal || question) setWeeks(moves.stored);
  }
  const options = { label: _("The new order") };

  /** @type {(group: OutlineGroup, to: number) => void} */
  function moveWeek(group, to) {
    const changed = weeks.filter((each) => each !== group);
    changed.splice(to, 0, group);
    const saving = act("order_weeks", { weeks: changed.map(({ week }) => week ?? 0) }, options);
    void show(changed, saving, { title: group.name, number: to + 1 });
  }
  /** @type {(item: OutlineGroup["items"][number], group: OutlineGroup, to: number) => void} */
  function moveItem(item, group, to) {
    const changed = weeks.map((each) => ({ ...each, items: each.items.filter(({ id }) => id !== item.id) }));
    const { items } = changed[weeks.indexOf(group)];
    items.splice(to, 0, item);
    const saving = act("put_in_week", { week: group.week ?? 0, items: items.map(({ id }) => id) }, options);
    void show(changed, saving, { title: item.title, number: to + 1 });
  }

  /** @type {(event: PointerEvent, selector: string, onDrop: (position: number) => void) => void} */
  function drag(event, selector, onDrop) {
    const list = /** @type {HTMLElement} */ (frame.current);
    beginDrag(event, onDrop, { list, tiles: [...list.querySelectorAll(selector)] });
  }
  /** @type {(event: PointerEvent, group: OutlineGroup) => void} */
  const dragWeek = (event, group) => drag(event, ".week", (to) => moveWeek(group, to));
  /** @type {(event: PointerEvent, item: OutlineGroup["items"][number]) => void} it passes the row on which it is dropped */
  function dragItem(event, item) {
    const rows = weeks.flatMap((group) =>
      [null, ...group.items].map((each, at) => ({ group, each, at: at - 1 })),
    );
    const from = rows.findIndex(({ each }) => each === item);
    drag(event, ".week > :is(.table-group, .row)", (position) => {
      const { group, at } = rows[position];
      const comesFromAbove = from < position && group !== rows[from].group;
      moveItem(item, group, Math.max(0, at + Number(comesFromAbove)));
    });
  }
  return { weeks, news, moveWeek, moveItem, dragWeek, dragItem };
}
