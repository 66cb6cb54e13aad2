// The card of /sync: the folder as a tree. Ticks stay in the page until they are sent as one amendment.
// They are sent together because each plan reads the whole folder.

import { Listing } from "./blocks.js";
import { chat, subjectOf } from "./chat.js";
import { ticked } from "./filled.js";
import { entriesOf, isChecked, isTicked, NO_TICKS, tickLines, withFile, withFolder } from "./folder_ticks.js";
import { icon } from "./icons.js";
import { editedCards } from "./outbox.js";
import { openPanel, side } from "./side.js";
import { Spans } from "./spans.js";
import { useStore } from "./store.js";
import { _ } from "./texts.js";
import { dayOf, zones } from "./times.js";
import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "./ui.js";
import { loadStyles } from "./viewer/styles.js";

await loadStyles(new URL("folder_tree.css", import.meta.url));

/** @import { Controls } from "./blocks.js" */
/** @import { File, FileFields, Folder, Ticks } from "./folder_ticks.js" */
/** @import { Button, Row } from "./protocol.js" */

/**
 * @typedef {object} Tree the fields of FolderTree in bot/commands/sync/cards.py
 * @property {string} headline
 * @property {FileFields[]} files
 * @property {{rows: Row[], heading: string}[]} notes
 * @property {string[]} folded
 * @property {string[]} hints
 * @property {string} start
 * @property {string} zone
 * @property {string} version
 * @property {string} viewed
 * @property {Button[]} replaces
 *
 * @typedef {object} Actions what a row can do
 * @property {Ticks} ticks
 * @property {(ticks: Ticks) => void} setTicks
 * @property {(line: string) => void} apply sends the ticks, and this answer
 * @property {(file: File) => void} view
 * @property {string} zone
 * @property {boolean} isSmall whether folders are open at first
 */

const ROWS_AT_ONCE = 100;
const OPEN_FILES_MAX = 24;
const POINTS_MAX = 1000;
const TYPING_MS = 1000;
const PARTS = "parts";
const TONES = { new: "new", changed: "new", published: "good", held: "warning", private: "" };

const stateNames = () => ({
  held: _("Held"),
  new: _("New"),
  changed: _("Changed"),
  published: _("Published"),
  private: _("Private"),
});

/** @param {{block: Tree, controls: Controls}} props */
export function FolderTree({ block, controls }) {
  const { files, root } = useMemo(() => entriesOf(block.files), [block.files]);
  const tree = useMemo(() => JSON.stringify([block.version, block.files]), [block.version, block.files]);
  const { folder } = useStore(ticked);
  const edits = folder?.tree === tree ? folder : null;
  const ticks = edits ? { folders: edits.folders, files: new Map(edits.files) } : NO_TICKS;
  const start = edits?.start ?? "";
  const [filter, setFilter] = useState("");
  const [words, setWords] = useState("");
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const isOpen = controls.offers(block.replaces[0]);
  const isBusy = controls.pressed !== undefined;
  const hasNewStart = start !== "" && start !== block.start;
  const count =
    files.filter((file) => isChecked(file, ticks) !== isTicked(file)).length + Number(hasNewStart);
  const pending = count > 0 ? [...tickLines(ticks), ...(hasNewStart ? [`start ${start}`] : [])] : [];

  /** @param {{ticks?: Ticks, start?: string}} changes */
  function edit(changes) {
    const { folders, files } = changes.ticks ?? ticks;
    if (!isBusy) ticked.set({ folder: { tree, folders, files: [...files], start: changes.start ?? start } });
  }
  /** @param {string[]} lines */
  const amend = (lines) =>
    controls.press(`${block.replaces[0].data.split(":", 2).join(":")}:${lines.join("\n")}`);
  /** @param {string[]} lines */
  function apply(...lines) {
    frame.current?.focus({ preventScroll: true }); // the pressed button goes away
    amend([...lines, ...pending]);
  }
  useEffect(() => {
    // Ticks come many at a time, so they wait for the button. A date alone waits only until it is typed.
    if (!(isOpen && hasNewStart && count === 1)) return;
    const timer = setTimeout(() => amend(pending), TYPING_MS);
    return () => clearTimeout(timer);
  }, [isOpen, hasNewStart, start, count]);
  useUnapplied(isOpen && count > 0, controls.id);
  const expectFile = usePreview(block, controls.id);
  /** @type {Actions} */
  const actions = {
    ticks,
    setTicks: (changed) => edit({ ticks: changed }),
    apply,
    view: (file) => {
      expectFile();
      amend([`show ${file.number}`]);
    },
    zone: block.zone,
    isSmall: root.files.length <= OPEN_FILES_MAX,
  };
  const inNotes = { ...controls, press: (/** @type {string} */ data) => apply(data.split(":")[2]) };
  const notes = block.notes.map((each) =>
    block.folded.includes(each.heading)
      ? html`<details class="tree-folded">
          <summary>${icon("next")}${each.heading}</summary>
          <${Listing} block=${{ ...each, heading: "" }} controls=${inNotes} />
        </details>`
      : html`<${Listing} block=${each} controls=${inNotes} />`,
  );
  const headline = html`<div class="text" key=${block.headline}>
    <${Spans} spans=${[{ text: block.headline, style: "bold", detail: "" }]} />
  </div>`;
  const filters = filtersOf(files);
  if (!isOpen) {
    const counts = filters.map(({ label, count }) => `${label}: ${count}`).join(" · ");
    return [headline, html`<p class="text quiet-text">${counts}</p>`, notes];
  }

  const chosen = filters.some(({ name }) => name === filter) ? filter : "";
  const typed = words.trim().toLowerCase();
  const found =
    (chosen || typed) &&
    files.filter((file) => (!chosen || kindOf(file) === chosen) && file.path.toLowerCase().includes(typed));
  return html`
    ${headline}
    <div class="folder-tree ${count > 0 ? "edited" : ""}" ref=${frame} tabindex="-1" role="group"
      aria-label=${_("Files that students get")} aria-busy=${isBusy}>
      <div class="tree-filters">
        ${filters.map(
          ({ name, label, count }) => html`
            <button type="button" key=${name} aria-pressed=${name === chosen}
              onClick=${() => setFilter(name === chosen ? "" : name)}>
              ${label} <b class=${name}>${count}</b>
            </button>`,
        )}
      </div>
      ${
        files.length > OPEN_FILES_MAX &&
        html`<input class="input" type="search" maxlength="100" aria-label=${_("Find a file")}
          placeholder=${_("Find a file")} value=${words}
          onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setWords(event.target.value)} />`
      }
      <div class="tree-rows">
        <${Rows} key=${chosen + typed} entries=${found || root.entries} isFlat=${Boolean(found)} actions=${actions} />
        ${found && found.length === 0 && html`<p class="quiet-text" role="status">${_("No file matches.")}</p>`}
      </div>
      ${
        block.start &&
        html`<label class="tree-start">${_("Week 1 begins on")}
          <input class="input" type="date" min="2000-01-01" max="2199-12-31" value=${start || block.start}
            readOnly=${isBusy}
            onChange=${(/** @type {{target: HTMLInputElement}} */ { target }) => edit({ start: target.validity.valid ? target.value : "" })} />
        </label>`
      }
      <div class="tree-pending">
        <span role="status">${count > 0 && _("Choices not in the preview yet: {count}", { count })}</span>
        ${
          count > 0 &&
          html`
            <button type="button" class="button primary" aria-disabled=${isBusy} onClick=${() => apply()}>
              ${isBusy ? _("Loading…") : _("Update preview")}
            </button>
            <button type="button" class="button" onClick=${() => {
              frame.current?.focus({ preventScroll: true });
              edit({ ticks: NO_TICKS, start: "" });
            }}>${_("Reset")}</button>`
        }
      </div>
    </div>
    ${notes}
    ${block.hints.map((hint) => html`<p class="text quiet-text tree-hint" key=${hint}>${hint}</p>`)}`;
}

/**
 * Keeps a typed line from dropping the ticks: a file that was unticked would be published.
 * @param {boolean} isEdited
 * @param {number} id of the message
 */
function useUnapplied(isEdited, id) {
  useLayoutEffect(() => {
    if (!isEdited) return;
    editedCards.add(id);
    return () => void editedCards.delete(id);
  }, [isEdited, id]);
}

/**
 * A narrow screen opens the panel only on request. Returns the function that makes this request.
 * @param {Tree} block
 * @param {number} id of the message
 */
function usePreview(block, id) {
  const isExpected = useRef(false);
  useEffect(() => {
    const message = chat.state.messages.find((each) => each.id === id);
    const subject = isExpected.current && block.viewed && message && subjectOf(message);
    if (subject && !side.state.isWide) openPanel(subject);
    isExpected.current = false;
  }, [block]);
  return () => {
    isExpected.current = true;
  };
}

/** @param {File} file */
function kindOf({ isPart, state }) {
  return isPart ? PARTS : state;
}

/** @param {File[]} files */
function filtersOf(files) {
  return Object.entries({ ...stateNames(), [PARTS]: _("Figures and styles") })
    .map(([name, label]) => ({ name, label, count: files.filter((file) => kindOf(file) === name).length }))
    .filter(({ count }) => count > 0);
}

/** @param {{entries: (File | Folder)[], isFlat?: boolean, actions: Actions}} props */
function Rows({ entries, isFlat = false, actions }) {
  const [count, setCount] = useState(ROWS_AT_ONCE);
  return html`
    <ul>
      ${entries
        .slice(0, count)
        .map((entry) =>
          "entries" in entry
            ? html`<${FolderRow} key=${entry.path} folder=${entry} actions=${actions} />`
            : html`<${FileRow} key=${entry.path} file=${entry} isFlat=${isFlat} actions=${actions} />`,
        )}
      ${
        entries.length > count &&
        html`<li key="more"><button type="button" class="button tree-more" onClick=${() => setCount(count + 2 * ROWS_AT_ONCE)}>
          ${_("Show more ({count})", { count: entries.length - count })}
        </button></li>`
      }
    </ul>`;
}

/** @param {{path: string, state: boolean | "mixed", isFixed: boolean, onChange: () => void}} props */
function Box({ path, state, isFixed, onChange }) {
  /** @param {{target: HTMLInputElement}} event */
  function change({ target }) {
    // The box shows the state of its files, which a tick may leave as it is.
    Object.assign(target, { checked: state === true, indeterminate: state === "mixed" });
    onChange();
  }
  return html`
    <label class="tree-box">
      <input type="checkbox" aria-label=${path} checked=${state === true} indeterminate=${state === "mixed"}
        disabled=${isFixed} onChange=${change} />
    </label>`;
}

/** @param {{folder: Folder, actions: Actions}} props */
function FolderRow({ folder, actions }) {
  const [isOpen, setOpen] = useState(actions.isSmall);
  const { files, path, name } = folder;
  /** @param {Ticks} ticks */
  const countIn = (ticks) => files.filter((file) => isChecked(file, ticks)).length;
  const count = countIn(actions.ticks);
  const held = files.filter((file) => file.state === "held" && !isChecked(file, actions.ticks)).length;
  const hasHeldFile = folder.entries.some((entry) => "state" in entry && entry.state === "held");
  function toggle() {
    const ticked = withFolder(actions.ticks, path, true);
    if (countIn(ticked) > count) actions.setTicks(ticked);
    else if (count > 0) actions.setTicks(withFolder(actions.ticks, path, false));
    else setOpen(true); // each of its files needs its own tick
  }
  return html`
    <li>
      <div class="tree-row">
        <${Box} path=${path} state=${count === files.length || (count > 0 && "mixed")}
          isFixed=${!files.some((file) => file.number)} onChange=${toggle} />
        <button type="button" class="tree-folder" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>
          ${icon(isOpen ? "down" : "next")}
          <bdi>${name}</bdi>
          ${held > 0 && html`<span class="badge warning">${_("{count} held", { count: held })}</span>`}
          <span class="tree-count">${_("{count} of {total}", { count, total: files.length })}</span>
        </button>
      </div>
      ${isOpen && hasHeldFile && html`<p class="tree-detail held tree-own-tick">${_("Tick each held file that students should get.")}</p>`}
      ${isOpen && html`<${Rows} entries=${folder.entries} actions=${actions} />`}
    </li>`;
}

/** @param {{file: File, isFlat: boolean, actions: Actions}} props */
function FileRow({ file, isFlat, actions }) {
  const { path, name, state, detail, number, task } = file;
  const [isEditing, setEditing] = useState(false);
  const opener = useRef(/** @type {HTMLElement | null} */ (null));
  const isOn = isChecked(file, actions.ticks);
  const isEdited = isOn !== isTicked(file);
  const title = html`<bdi>${isFlat && html`<span class="tree-place">${path.slice(0, -name.length)}</span>`}${name}</bdi>`;
  const mayAssign = number > 0 && isOn && (task === "possible" || task === "typed");
  /** @param {string} [settings] */
  function close(settings) {
    setEditing(false);
    opener.current?.focus();
    if (settings) actions.apply(`assign ${number} ${settings}`);
  }
  return html`
    <li>
      <div class="tree-row">
        <${Box} path=${path} state=${isOn} isFixed=${!number}
          onChange=${() => actions.setTicks(withFile(actions.ticks, file, !isOn))} />
        <div class="tree-file">
          <div class="tree-line">
            ${
              number
                ? html`<button type="button" class="tree-name" title=${_("Student view")} onClick=${() => actions.view(file)}>${title}</button>`
                : html`<span class="tree-name">${title}</span>`
            }
            ${task && task !== "possible" && html`<span class="badge">${_("Assignment")}</span>`}
            <span class="badge ${isEdited ? "pending" : TONES[state]}">
              ${isEdited ? (isOn ? _("Chosen") : _("Private")) : stateNames()[state]}
            </span>
          </div>
          ${detail && (state === "held" || !isEdited) && html`<div class="tree-detail ${state}"><bdi>${detail}</bdi></div>`}
          <div class="tree-links">
            ${
              mayAssign &&
              html`<button type="button" ref=${opener} aria-expanded=${isEditing} onClick=${() => setEditing(!isEditing)}>
                ${task === "typed" ? _("Points and date") : _("Make assignment")}<span class="visually-hidden">: ${path}</span>
              </button>`
            }
            ${
              task === "typed" &&
              html`<button type="button" onClick=${() => actions.apply(`undo ${number}`)}>
                ${_("Undo")}<span class="visually-hidden">: ${path}</span>
              </button>`
            }
          </div>
        </div>
      </div>
      ${mayAssign && isEditing && html`<${TaskFields} zone=${actions.zone} onClose=${close} />`}
    </li>`;
}

/** @param {{zone: string, onClose: (settings?: string) => void}} props */
function TaskFields({ zone, onClose }) {
  const first = useRef(/** @type {HTMLInputElement | null} */ (null));
  useEffect(() => {
    first.current?.focus();
    first.current?.form?.scrollIntoView({ block: "nearest" });
  }, []);
  const today = dayOf(Date.now(), zone);
  const isOnlyZone = zone === zones.state.own && zone === zones.state.course;
  /** @param {SubmitEvent & {target: HTMLFormElement}} event */
  function submit(event) {
    event.preventDefault();
    const values = new FormData(event.target);
    onClose(`${Number(values.get("points"))} ${values.get("day")} ${values.get("time")}`);
  }
  return html`
    <form class="tree-task" onSubmit=${submit}>
      <label class="field">
        <span class="field-label">${_("Points")}</span>
        <input class="input" name="points" type="number" min="0" max=${POINTS_MAX} required defaultValue="10" ref=${first} />
      </label>
      <label class="field">
        <span class="field-label">${_("Due")}</span>
        <input class="input" name="day" type="date" min=${today} max="2199-12-31" required />
      </label>
      <label class="field">
        <span class="field-label">${_("Time")}${!isOnlyZone && html` <span class="field-hint">${zone}</span>`}</span>
        <input class="input" name="time" type="time" required defaultValue="23:59" />
      </label>
      <div>
        <button class="button primary">${_("Apply")}</button>
        <button type="button" class="button" onClick=${() => onClose()}>${_("Back")}</button>
      </div>
    </form>`;
}
