// The rows of one week, or of a topic outside the weeks.

import { useState } from "preact/hooks";
import type { OutlineGroup, OutlineItem } from "../action_types";
import { act } from "../actions";
import { StateLabel } from "../components/labels";
import type { TableGroup, TableRow } from "../components/table";
import { IconButton, icon } from "../icons";
import { tableRow } from "../listing_table";
import { CONTROLS } from "../overview";
import type { Button } from "../protocol";
import { ReplyButton } from "../reply_button";
import { _ } from "../texts";
import type { Building } from "./board";
import { Handle, menuItem, moveItems, TitleForm } from "./controls";

const commandButton = (button: Button) => (
  <ReplyButton key={button.data + button.label} button={button} controls={CONTROLS} />
);

export function tableGroup(group: OutlineGroup, board: Building): TableGroup {
  const { week, name, items, note, badge } = group;
  const rows = items.map((item) => itemRow(item, group, board));
  if (week === null) return { key: `topic ${name}`, heading: name, rows };

  const { weeks, files } = board;
  const key = `week ${week}`;
  const place = { at: weeks.indexOf(group), count: weeks.length, onMove: board.moveWeek.bind(null, group) };
  const rename = async (title: string) => (await act("name_week", { week, title })).refusal;
  const remove = () => act("delete_week", { week }, { label: _("Delete the week") });
  // Only a week in the making shows its next steps. The others have them in the menu.
  const isInTheMaking = Boolean(note) || items.length === 0 || group === weeks.at(-1);
  const [publishing, unpublishing] = note ? [group.publishing, []] : [[], group.publishing];
  const steps = (
    <>
      <div class="week-steps">
        <button type="button" class="button" onClick={() => files.choose(week)}>
          {icon("attach")}
          {_("Add files")}
        </button>
        {group.adding.map(commandButton)}
        {items.length === 0 && <span class="drop-hint">{_("You can also drop files here.")}</span>}
      </div>
      {note && (
        <div class="week-steps publishing">
          <p key={note}>{note}</p>
          {publishing.map(commandButton)}
        </div>
      )}
    </>
  );
  const problem = files.problemOf(week);
  return {
    key,
    heading: name,
    note: badge && <StateLabel {...badge} />,
    rows,
    attributes: { "aria-label": name, ...files.target(week, "week") },
    handle: (
      <Handle title={name} place={place} onDrag={(event: PointerEvent) => board.dragWeek(event, group)} />
    ),
    actions: !isInTheMaking && (
      <IconButton name="attach" label={_("Add files")} onClick={() => files.choose(week)} />
    ),
    menu: [
      ...(isInTheMaking ? [] : group.adding.map(commandButton)),
      menuItem(_("Rename"), () => board.edit(key)),
      ...moveItems(place),
      ...unpublishing.map(commandButton),
      items.every(({ isWithdrawn }) => isWithdrawn) && menuItem(_("Delete the week"), remove, "dangerous"),
    ],
    below: board.edited === key && <TitleForm title={name} onSave={rename} onClose={() => board.edit("")} />,
    footer: (isInTheMaking || problem) && (
      <>
        {isInTheMaking && steps}
        {problem}
      </>
    ),
  };
}

function itemRow(item: OutlineItem, group: OutlineGroup, board: Building): TableRow {
  const { id, title, buttons, isWithdrawn } = item;
  const place = {
    at: group.items.indexOf(item),
    count: group.week === null ? 1 : group.items.length,
    onMove: board.moveItem.bind(null, item, group),
  };
  const canEdit = !isWithdrawn && buttons.length > 0;
  const menu = [
    ...(canEdit ? [menuItem(_("Rename or move"), () => board.edit(id))] : []),
    ...moveItems(place),
    ...buttons.map(commandButton),
  ];
  return {
    ...tableRow(item.row, CONTROLS),
    key: id,
    handle:
      group.week === null ? (
        <span class="handle" />
      ) : (
        <Handle title={title} place={place} onDrag={(event: PointerEvent) => board.dragItem(event, item)} />
      ),
    menu: menu.length > 0 && menu,
    below: canEdit && board.edited === id && (
      <ItemForm item={item} week={group.week} weeks={board.weeks} onClose={() => board.edit("")} />
    ),
  };
}

function ItemForm({
  item,
  week,
  weeks,
  onClose,
}: {
  item: OutlineItem;
  week: number | null;
  weeks: OutlineGroup[];
  onClose: () => void;
}) {
  const [chosen, setChosen] = useState(String(week ?? ""));
  async function save(title: string) {
    if (title !== item.title) {
      const { refusal } = await act("rename_item", { item: item.id, title });
      if (refusal) return refusal;
    }
    if (chosen === String(week ?? "")) return undefined;
    return (await act("put_in_week", { week: Number(chosen), items: [item.id] })).refusal;
  }
  const field = weeks.some((each) => each.week !== week) && (
    <label>
      <span>{_("Week")}</span>
      <select value={chosen} onChange={(event) => setChosen(event.currentTarget.value)}>
        {week === null && <option value="">{_("No week")}</option>}
        {weeks.map((each) => (
          <option value={String(each.week)}>{each.name}</option>
        ))}
      </select>
    </label>
  );
  return <TitleForm title={item.title} onSave={save} onClose={onClose} field={field} />;
}
