// The weeks of the place Materials, as staff build them: one table, with a group of rows for each week.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Outline, OutlineGroup } from "../action_types";
import { act } from "../actions";
import { EmptyState } from "../components/notes";
import { DataTable } from "../components/table";
import { beginDrag, keepStillWhileDragging } from "../dragging";
import { icon } from "../icons";
import { _ } from "../texts";
import { TitleForm } from "./controls";
import { useFiles } from "./files";
import { tableGroup } from "./group";
import "./weeks.css";

const NEW_WEEK = "new";

/** What the rows can do. */
export type Building = ReturnType<typeof useOrder> & {
  files: ReturnType<typeof useFiles>;
  edited: string;
  edit: (key: string) => void;
};

export function Board({ outline: { weeks: stored, others, nextWeek, columns } }: { outline: Outline }) {
  const frame = useRef<HTMLDivElement>(null);
  const order = useOrder(stored, frame);
  const files = useFiles();
  const [edited, edit] = useState("");
  const groups = [...order.weeks, ...others].map((each) =>
    tableGroup(each, { ...order, files, edited, edit }),
  );
  const isEmpty = groups.length === 0;
  const hint = _("Add files, assignments and quizzes to a week. Students see them only when you publish it.");
  const add = async (title: string) => (await act("name_week", { week: null, title })).refusal;
  return (
    <div class="board" ref={frame} onTouchMove={keepStillWhileDragging}>
      {!isEmpty && <DataTable key="weeks" columns={columns} groups={groups} label={_("Materials")} />}
      {nextWeek !== null && (
        <div key="new" {...files.target(nextWeek, "new-week")}>
          {isEmpty && <EmptyState key="empty" picture="book" title={_("No materials yet")} text={hint} />}
          <button
            key="add"
            type="button"
            class={`button ${isEmpty ? "primary" : ""}`}
            aria-expanded={edited === NEW_WEEK}
            onClick={() => edit(edited === NEW_WEEK ? "" : NEW_WEEK)}
          >
            {icon("more")}
            {_("Add a week")}
          </button>
          <span class="drop-hint">{_("Or drop files here to begin a new week.")}</span>
          {files.problemOf(nextWeek)}
          {edited === NEW_WEEK && (
            <TitleForm
              title={_("Week {number}", { number: nextWeek })}
              onSave={add}
              onClose={() => edit("")}
            />
          )}
        </div>
      )}
      {files.input}
      <p class="visually-hidden" role="status">
        {order.news}
      </p>
    </div>
  );
}

/** A new order is shown at once, so that the next key continues from it. */
function useOrder(stored: OutlineGroup[], frame: { current: HTMLElement | null }) {
  const [weeks, setWeeks] = useState(stored);
  const [news, setNews] = useState("");
  const moves = useRef({ unsaved: 0, stored, focus: null as Element | null }).current;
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

  async function show(
    changed: OutlineGroup[],
    saving: Promise<{ refusal?: string; question?: unknown }>,
    place: { title: string; number: number },
  ) {
    moves.focus = frame.current?.contains(document.activeElement) ? document.activeElement : null;
    moves.unsaved += 1;
    setWeeks(changed);
    setNews(_("“{title}” is now number {number}.", place));
    const { refusal, question } = await saving;
    moves.unsaved -= 1;
    if (refusal || question) setWeeks(moves.stored);
  }
  const options = { label: _("The new order") };

  function moveWeek(group: OutlineGroup, to: number) {
    const changed = weeks.filter((each) => each !== group);
    changed.splice(to, 0, group);
    const saving = act("order_weeks", { weeks: changed.map(({ week }) => week ?? 0) }, options);
    void show(changed, saving, { title: group.name, number: to + 1 });
  }
  function moveItem(item: OutlineGroup["items"][number], group: OutlineGroup, to: number) {
    const changed = weeks.map((each) => ({ ...each, items: each.items.filter(({ id }) => id !== item.id) }));
    const { items } = changed[weeks.indexOf(group)];
    items.splice(to, 0, item);
    const saving = act("put_in_week", { week: group.week ?? 0, items: items.map(({ id }) => id) }, options);
    void show(changed, saving, { title: item.title, number: to + 1 });
  }

  function drag(event: PointerEvent, selector: string, onDrop: (position: number) => void) {
    const list = frame.current as HTMLElement;
    beginDrag(event, onDrop, { list, tiles: [...list.querySelectorAll(selector)] });
  }
  const dragWeek = (event: PointerEvent, group: OutlineGroup) =>
    drag(event, ".week", (to) => moveWeek(group, to));
  /** It passes the row on which it is dropped. */
  function dragItem(event: PointerEvent, item: OutlineGroup["items"][number]) {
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
