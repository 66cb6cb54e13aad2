// One week with its items, or a topic outside the weeks.

import { act } from "../actions.js";
import { ReplyButton } from "../blocks.js";
import { IconButton } from "../icons.js";
import { CONTROLS } from "../overview.js";
import { _ } from "../texts.js";
import { whenText } from "../times.js";
import { html, useState } from "../ui.js";
import { Arrows, TitleForm } from "./controls.js";
import { AddFiles, useDrop } from "./files.js";

/** @import { OutlineGroup, OutlineItem } from "../action_types.js" */
/** @import { Button } from "../protocol.js" */
/** @typedef {(group: OutlineGroup, from: number, to: number) => void} MoveItem */

/** @param {Button} button */
const commandButton = (button) =>
  html`<${ReplyButton} key=${button.data + button.label} button=${button} controls=${CONTROLS} />`;

/** @param {OutlineGroup["badge"]} badge */
const badgeOf = (badge) =>
  badge && html`<span key=${badge.words} class="badge ${badge.tone}">${badge.words}</span>`;

/** @param {{group: OutlineGroup, weeks: OutlineGroup[], onMove: (from: number, to: number) => void, onMoveItem: MoveItem}} props */
export function Group({ group, weeks, onMove, onMoveItem }) {
  const { week, name, items, note } = group;
  const [isEditing, setEditing] = useState(false);
  const drop = useDrop(week);
  /** @param {string} title */
  const rename = async (title) => (await act("name_week", { week, title })).refusal;
  const remove = () => act("delete_week", { week: week ?? 0 }, { label: _("Delete the week") });
  const deletion =
    items.every(({ isWithdrawn }) => isWithdrawn) &&
    html`<button type="button" class="button dangerous" onClick=${remove}>${_("Delete the week")}</button>`;
  return html`
    <div class="week ${drop.isOver ? "is-over" : ""}" role="group" aria-label=${name} ...${drop.listeners}>
      <div class="week-head">
        <div class="week-name"><h3 key=${name}>${name}</h3>${badgeOf(group.badge)}</div>
        ${
          week !== null &&
          html`<div class="week-tools">
            <${Arrows} title=${name} at=${weeks.indexOf(group)} count=${weeks.length} onMove=${onMove} />
            <${IconButton} name="edit" label=${_("Edit “{title}”", { title: name })} onClick=${() => setEditing(!isEditing)} />
          </div>`
        }
        ${isEditing && html`<${TitleForm} title=${name} onSave=${rename} onClose=${() => setEditing(false)} buttons=${deletion} />`}
      </div>
      <ul>${items.map((item) => html`<${Item} key=${item.id} item=${item} group=${group} weeks=${weeks} onMove=${onMoveItem} />`)}</ul>
      ${
        week !== null &&
        html`<div class="buttons">
          <${AddFiles} onFiles=${drop.add} />
          ${[...group.adding, ...(note ? [] : group.publishing)].map(commandButton)}
          ${items.length === 0 && html`<span class="drop-hint">${_("You can also drop files here.")}</span>`}
        </div>`
      }
      ${drop.problem && html`<p class="problem" role="alert">${drop.problem}</p>`}
      ${note && html`<div class="buttons publishing"><p key=${note}>${note}</p>${group.publishing.map(commandButton)}</div>`}
    </div>`;
}

/** @param {{item: OutlineItem, group: OutlineGroup, weeks: OutlineGroup[], onMove: MoveItem}} props */
function Item({ item, group, weeks, onMove }) {
  const { title, details, when, badge, button } = item.row;
  const [isEditing, setEditing] = useState(false);
  const repeatsWeek = group.items.every(({ row }) => row.badge?.words === group.badge?.words);
  const below = [when && whenText(when), ...details].filter(Boolean);
  /** @type {(from: number, to: number) => void} */
  const move = (from, to) => onMove(group, from, to);
  return html`
    <li class="row">
      <div class="row-text" key=${JSON.stringify(item.row)}>
        <div class="row-title">
          ${button ? html`<${ReplyButton} class="row-target" button=${{ ...button, label: title }} controls=${CONTROLS} />` : title}
          ${!repeatsWeek && badgeOf(badge)}
        </div>
        <div class="row-details">${below.map((each) => html`<bdi>${each}</bdi>`)}</div>
      </div>
      <div class="week-tools">
        ${group.week !== null && html`<${Arrows} title=${title} at=${group.items.indexOf(item)} count=${group.items.length} onMove=${move} />`}
        ${
          item.isWithdrawn
            ? item.buttons.map(commandButton)
            : html`<${IconButton} name="edit" label=${_("Edit “{title}”", { title })} isOff=${item.buttons.length === 0} onClick=${() => setEditing(!isEditing)} />`
        }
      </div>
      ${isEditing && !item.isWithdrawn && html`<${ItemForm} item=${item} week=${group.week} weeks=${weeks} onClose=${() => setEditing(false)} />`}
    </li>`;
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
  return html`<${TitleForm} title=${item.title} onSave=${save} onClose=${onClose} field=${field} buttons=${item.buttons.map(commandButton)} />`;
}
