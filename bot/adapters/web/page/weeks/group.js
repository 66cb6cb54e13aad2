// The rows of one week, or of a topic outside the weeks.

import { act } from "../actions.js";
import { ReplyButton } from "../blocks.js";
import { StateLabel } from "../components/labels.js";
import { IconButton, icon } from "../icons.js";
import { tableRow } from "../listing_table.js";
import { CONTROLS } from "../overview.js";
import { _ } from "../texts.js";
import { html, useState } from "../ui.js";
import { Handle, menuItem, moveItems, TitleForm } from "./controls.js";

/** @import { OutlineGroup, OutlineItem } from "../action_types.js" */
/** @import { TableGroup, TableRow } from "../components/table.js" */
/** @import { Button } from "../protocol.js" */
/** @import { Building } from "./board.js" */

/** @param {Button} button */
const commandButton = (button) =>
  html`<${ReplyButton} key=${button.data + button.label} button=${button} controls=${CONTROLS} />`;

/** @type {(group: OutlineGroup, board: Building) => TableGroup} */
export function tableGroup(group, board) {
  const { week, name, items, note, badge } = group;
  const rows = items.map((item) => itemRow(item, group, board));
  if (week === null) return { key: `topic ${name}`, heading: name, rows };

  const { weeks, files } = board;
  const key = `week ${week}`;
  const place = { at: weeks.indexOf(group), count: weeks.length, onMove: board.moveWeek.bind(null, group) };
  /** @param {string} title */
  const rename = async (title) => (await act("name_week", { week, title })).refusal;
  const remove = () => act("delete_week", { week }, { label: _("Delete the week") });
  // Only a week in the making shows its next steps. The others have them in the menu.
  const isInTheMaking = Boolean(note) || items.length === 0 || group === weeks.at(-1);
  const [publishing, unpublishing] = note ? [group.publishing, []] : [[], group.publishing];
  const steps = html`
    <div class="week-steps">
      <button type="button" class="button" onClick=${() => files.choose(week)}>${icon("attach")}${_("Add files")}</button>
      ${group.adding.map(commandButton)}
      ${items.length === 0 && html`<span class="drop-hint">${_("You can also drop files here.")}</span>`}
    </div>
    ${
      note &&
      html`<div class="week-steps publishing"><p key=${note}>${note}</p>${publishing.map(commandButton)}</div>`
    }`;
  const problem = files.problemOf(week);
  return {
    key,
    heading: name,
    note: badge && html`<${StateLabel} ...${badge} />`,
    rows,
    attributes: { "aria-label": name, ...files.target(week, "week") },
    handle: html`<${Handle} title=${name} place=${place} onDrag=${(/** @type {PointerEvent} */ event) => board.dragWeek(event, group)} />`,
    actions:
      !isInTheMaking &&
      html`<${IconButton} name="attach" label=${_("Add files")} onClick=${() => files.choose(week)} />`,
    menu: [
      ...(isInTheMaking ? [] : group.adding.map(commandButton)),
      menuItem(_("Rename"), () => board.edit(key)),
      ...moveItems(place),
      ...unpublishing.map(commandButton),
      items.every(({ isWithdrawn }) => isWithdrawn) && menuItem(_("Delete the week"), remove, "dangerous"),
    ],
    below:
      board.edited === key &&
      html`<${TitleForm} title=${name} onSave=${rename} onClose=${() => board.edit("")} />`,
    footer: (isInTheMaking || problem) && html`${isInTheMaking && steps}${problem}`,
  };
}

/** @type {(item: OutlineItem, group: OutlineGroup, board: Building) => TableRow} */
function itemRow(item, group, board) {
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
      group.week === null
        ? html`<span class="handle" />`
        : html`<${Handle} title=${title} place=${place} onDrag=${(/** @type {PointerEvent} */ event) => board.dragItem(event, item)} />`,
    menu: menu.length > 0 && menu,
    below:
      canEdit &&
      board.edited === id &&
      html`<${ItemForm} item=${item} week=${group.week} weeks=${board.weeks} onClose=${() => board.edit("")} />`,
  };
}

/** @param {{item: OutlineItem, week: number | null, weeks: OutlineGroup[], onClose: () => void}} props */
function ItemForm({ item, week, weeks, onClose }) {
  const [chosen, setChosen] = useState(String(week ?? ""));
  /** @param {string} title */
  async function save(title) {
    if (title !== item.title) {
      const { refusal } = await act("rename_item", { item: item.id, title });
      if (refusal) return refusal;
    }
    if (chosen === String(week ?? "")) return undefined;
    return (await act("put_in_week", { week: Number(chosen), items: [item.id] })).refusal;
  }
  const field =
    weeks.some((each) => each.week !== week) &&
    html`<label>
      <span>${_("Week")}</span>
      <select value=${chosen} onChange=${(/** @type {{target: HTMLSelectElement}} */ event) => setChosen(event.target.value)}>
        ${week === null && html`<option value="">${_("No week")}</option>`}
        ${weeks.map((each) => html`<option value=${String(each.week)}>${each.name}</option>`)}
      </select>
    </label>`;
  return html`<${TitleForm} title=${item.title} onSave=${save} onClose=${onClose} field=${field} />`;
}
