// The card of /sync: the folder as a tree. Ticks stay in the page until they are sent as one amendment.
// They are sent together because each plan reads the whole folder.

import type { TargetedEvent } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { chat, subjectOf } from "./chat";
import { ticked } from "./filled";
import {
  entriesOf,
  type File,
  type FileFields,
  type Folder,
  isChecked,
  isTicked,
  NO_TICKS,
  type Ticks,
  tickLines,
  withFile,
  withFolder,
} from "./folder_ticks";
import { icon } from "./icons";
import { Listing } from "./listing";
import { editedCards } from "./outbox";
import type { Button, Row } from "./protocol";
import type { Controls } from "./reply_button";
import { openPanel, side } from "./side";
import { Spans } from "./spans";
import { useStore } from "./store";
import { _ } from "./texts";
import { dayOf, zones } from "./times";
import "./folder_tree.css";

/** The fields of FolderTree in bot/commands/sync/cards.py. */
type Tree = {
  headline: string;
  files: FileFields[];
  notes: { rows: Row[]; heading: string }[];
  folded: string[];
  hints: string[];
  start: string;
  zone: string;
  version: string;
  viewed: string;
  replaces: Button[];
};

/** What a row can do. */
type Actions = {
  ticks: Ticks;
  setTicks: (ticks: Ticks) => void;
  /** Sends the ticks, and this answer. */
  apply: (line: string) => void;
  view: (file: File) => void;
  zone: string;
  /** Whether folders are open at first. */
  isSmall: boolean;
};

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

export function FolderTree({ block, controls }: { block: Tree; controls: Controls }) {
  const { files, root } = useMemo(() => entriesOf(block.files), [block.files]);
  const tree = useMemo(() => JSON.stringify([block.version, block.files]), [block.version, block.files]);
  const { folder } = useStore(ticked);
  const edits = folder?.tree === tree ? folder : null;
  const ticks = edits ? { folders: edits.folders, files: new Map(edits.files) } : NO_TICKS;
  const start = edits?.start ?? "";
  const [filter, setFilter] = useState("");
  const [words, setWords] = useState("");
  const frame = useRef<HTMLDivElement>(null);
  const isOpen = controls.offers(block.replaces[0]);
  const isBusy = controls.pressed !== undefined;
  const hasNewStart = start !== "" && start !== block.start;
  const count =
    files.filter((file) => isChecked(file, ticks) !== isTicked(file)).length + Number(hasNewStart);
  const pending = count > 0 ? [...tickLines(ticks), ...(hasNewStart ? [`start ${start}`] : [])] : [];

  function edit(changes: { ticks?: Ticks; start?: string }) {
    const { folders, files } = changes.ticks ?? ticks;
    if (!isBusy) ticked.set({ folder: { tree, folders, files: [...files], start: changes.start ?? start } });
  }
  const amend = (lines: string[]) =>
    controls.press(`${block.replaces[0].data.split(":", 2).join(":")}:${lines.join("\n")}`);
  function apply(...lines: string[]) {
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
  const actions: Actions = {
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
  const inNotes = { ...controls, press: (data: string) => apply(data.split(":")[2]) };
  const notes = block.notes.map((each) =>
    block.folded.includes(each.heading) ? (
      <details class="tree-folded">
        <summary>
          {icon("next")}
          {each.heading}
        </summary>
        <Listing block={{ ...each, heading: "" }} controls={inNotes} />
      </details>
    ) : (
      <Listing block={each} controls={inNotes} />
    ),
  );
  const headline = (
    <div class="text" key={block.headline}>
      <Spans spans={[{ text: block.headline, style: "bold", detail: "" }]} />
    </div>
  );
  const filters = filtersOf(files);
  if (!isOpen) {
    const counts = filters.map(({ label, count }) => `${label}: ${count}`).join(" · ");
    return [headline, <p class="text quiet-text">{counts}</p>, notes];
  }

  const chosen = filters.some(({ name }) => name === filter) ? filter : "";
  const typed = words.trim().toLowerCase();
  const found =
    (chosen || typed) &&
    files.filter((file) => (!chosen || kindOf(file) === chosen) && file.path.toLowerCase().includes(typed));
  return (
    <>
      {headline}
      <div
        class={`folder-tree ${count > 0 ? "edited" : ""}`}
        ref={frame}
        tabindex={-1}
        role="group"
        aria-label={_("Files that students get")}
        aria-busy={isBusy}
      >
        <div class="tree-filters">
          {filters.map(({ name, label, count }) => (
            <button
              type="button"
              key={name}
              aria-pressed={name === chosen}
              onClick={() => setFilter(name === chosen ? "" : name)}
            >
              {label} <b class={name}>{count}</b>
            </button>
          ))}
        </div>
        {files.length > OPEN_FILES_MAX && (
          <input
            class="input"
            type="search"
            maxlength={100}
            aria-label={_("Find a file")}
            placeholder={_("Find a file")}
            value={words}
            onInput={(event) => setWords(event.currentTarget.value)}
          />
        )}
        <div class="tree-rows">
          <Rows
            key={chosen + typed}
            entries={found || root.entries}
            isFlat={Boolean(found)}
            actions={actions}
          />
          {found && found.length === 0 && (
            <p class="quiet-text" role="status">
              {_("No file matches.")}
            </p>
          )}
        </div>
        {block.start && (
          <label class="tree-start">
            {_("Week 1 begins on")}
            <input
              class="input"
              type="date"
              min="2000-01-01"
              max="2199-12-31"
              value={start || block.start}
              readOnly={isBusy}
              onChange={(event) =>
                edit({ start: event.currentTarget.validity.valid ? event.currentTarget.value : "" })
              }
            />
          </label>
        )}
        <div class="tree-pending">
          <span role="status">{count > 0 && _("Choices not in the preview yet: {count}", { count })}</span>
          {count > 0 && (
            <>
              <button type="button" class="button primary" aria-disabled={isBusy} onClick={() => apply()}>
                {isBusy ? _("Loading…") : _("Update preview")}
              </button>
              <button
                type="button"
                class="button"
                onClick={() => {
                  frame.current?.focus({ preventScroll: true });
                  edit({ ticks: NO_TICKS, start: "" });
                }}
              >
                {_("Reset")}
              </button>
            </>
          )}
        </div>
      </div>
      {notes}
      {block.hints.map((hint) => (
        <p class="text quiet-text tree-hint" key={hint}>
          {hint}
        </p>
      ))}
    </>
  );
}

/**
 * Keeps a typed line from dropping the ticks: a file that was unticked would be published.
 * @param id of the message
 */
function useUnapplied(isEdited: boolean, id: number) {
  useLayoutEffect(() => {
    if (!isEdited) return;
    editedCards.add(id);
    return () => void editedCards.delete(id);
  }, [isEdited, id]);
}

/**
 * A narrow screen opens the panel only on request. Returns the function that makes this request.
 * @param id of the message
 */
function usePreview(block: Tree, id: number) {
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

function kindOf({ isPart, state }: File) {
  return isPart ? PARTS : state;
}

function filtersOf(files: File[]) {
  return Object.entries({ ...stateNames(), [PARTS]: _("Figures and styles") })
    .map(([name, label]) => ({ name, label, count: files.filter((file) => kindOf(file) === name).length }))
    .filter(({ count }) => count > 0);
}

function Rows({
  entries,
  isFlat = false,
  actions,
}: {
  entries: (File | Folder)[];
  isFlat?: boolean;
  actions: Actions;
}) {
  const [count, setCount] = useState(ROWS_AT_ONCE);
  return (
    <ul>
      {entries
        .slice(0, count)
        .map((entry) =>
          "entries" in entry ? (
            <FolderRow key={entry.path} folder={entry} actions={actions} />
          ) : (
            <FileRow key={entry.path} file={entry} isFlat={isFlat} actions={actions} />
          ),
        )}
      {entries.length > count && (
        <li key="more">
          <button type="button" class="button tree-more" onClick={() => setCount(count + 2 * ROWS_AT_ONCE)}>
            {_("Show more ({count})", { count: entries.length - count })}
          </button>
        </li>
      )}
    </ul>
  );
}

function Box({
  path,
  state,
  isFixed,
  onChange,
}: {
  path: string;
  state: boolean | "mixed";
  isFixed: boolean;
  onChange: () => void;
}) {
  function change({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    // The box shows the state of its files, which a tick may leave as it is.
    Object.assign(currentTarget, { checked: state === true, indeterminate: state === "mixed" });
    onChange();
  }
  return (
    <label class="tree-box">
      <input
        type="checkbox"
        aria-label={path}
        checked={state === true}
        indeterminate={state === "mixed"}
        disabled={isFixed}
        onChange={change}
      />
    </label>
  );
}

function FolderRow({ folder, actions }: { folder: Folder; actions: Actions }) {
  const [isOpen, setOpen] = useState(actions.isSmall);
  const { files, path, name } = folder;
  const countIn = (ticks: Ticks) => files.filter((file) => isChecked(file, ticks)).length;
  const count = countIn(actions.ticks);
  const held = files.filter((file) => file.state === "held" && !isChecked(file, actions.ticks)).length;
  const hasHeldFile = folder.entries.some((entry) => "state" in entry && entry.state === "held");
  function toggle() {
    const ticked = withFolder(actions.ticks, path, true);
    if (countIn(ticked) > count) actions.setTicks(ticked);
    else if (count > 0) actions.setTicks(withFolder(actions.ticks, path, false));
    else setOpen(true); // each of its files needs its own tick
  }
  return (
    <li>
      <div class="tree-row">
        <Box
          path={path}
          state={count === files.length || (count > 0 && "mixed")}
          isFixed={!files.some((file) => file.number)}
          onChange={toggle}
        />
        <button type="button" class="tree-folder" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {icon(isOpen ? "down" : "next")}
          <bdi>{name}</bdi>
          {held > 0 && <span class="badge warning">{_("{count} held", { count: held })}</span>}
          <span class="tree-count">{_("{count} of {total}", { count, total: files.length })}</span>
        </button>
      </div>
      {isOpen && hasHeldFile && (
        <p class="tree-detail held tree-own-tick">{_("Tick each held file that students should get.")}</p>
      )}
      {isOpen && <Rows entries={folder.entries} actions={actions} />}
    </li>
  );
}

function FileRow({ file, isFlat, actions }: { file: File; isFlat: boolean; actions: Actions }) {
  const { path, name, state, detail, number, task } = file;
  const [isEditing, setEditing] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  const isOn = isChecked(file, actions.ticks);
  const isEdited = isOn !== isTicked(file);
  const title = (
    <bdi>
      {isFlat && <span class="tree-place">{path.slice(0, -name.length)}</span>}
      {name}
    </bdi>
  );
  const mayAssign = number > 0 && isOn && (task === "possible" || task === "typed");
  function close(settings?: string) {
    setEditing(false);
    opener.current?.focus();
    if (settings) actions.apply(`assign ${number} ${settings}`);
  }
  return (
    <li>
      <div class="tree-row">
        <Box
          path={path}
          state={isOn}
          isFixed={!number}
          onChange={() => actions.setTicks(withFile(actions.ticks, file, !isOn))}
        />
        <div class="tree-file">
          <div class="tree-line">
            {number ? (
              <button
                type="button"
                class="tree-name"
                title={_("Student view")}
                onClick={() => actions.view(file)}
              >
                {title}
              </button>
            ) : (
              <span class="tree-name">{title}</span>
            )}
            {task && task !== "possible" && <span class="badge">{_("Assignment")}</span>}
            <span class={`badge ${isEdited ? "pending" : TONES[state]}`}>
              {isEdited ? (isOn ? _("Chosen") : _("Private")) : stateNames()[state]}
            </span>
          </div>
          {detail && (state === "held" || !isEdited) && (
            <div class={`tree-detail ${state}`}>
              <bdi>{detail}</bdi>
            </div>
          )}
          <div class="tree-links">
            {mayAssign && (
              <button
                type="button"
                ref={opener}
                aria-expanded={isEditing}
                onClick={() => setEditing(!isEditing)}
              >
                {task === "typed" ? _("Points and date") : _("Make assignment")}
                <span class="visually-hidden">: {path}</span>
              </button>
            )}
            {task === "typed" && (
              <button type="button" onClick={() => actions.apply(`undo ${number}`)}>
                {_("Undo")}
                <span class="visually-hidden">: {path}</span>
              </button>
            )}
          </div>
        </div>
      </div>
      {mayAssign && isEditing && <TaskFields zone={actions.zone} onClose={close} />}
    </li>
  );
}

function TaskFields({ zone, onClose }: { zone: string; onClose: (settings?: string) => void }) {
  const first = useRef<HTMLInputElement>(null);
  useEffect(() => {
    first.current?.focus();
    first.current?.form?.scrollIntoView({ block: "nearest" });
  }, []);
  const today = dayOf(Date.now(), zone);
  const isOnlyZone = zone === zones.state.own && zone === zones.state.course;
  function submit(event: TargetedEvent<HTMLFormElement>) {
    event.preventDefault();
    const values = new FormData(event.currentTarget);
    onClose(`${Number(values.get("points"))} ${values.get("day")} ${values.get("time")}`);
  }
  return (
    <form class="tree-task" onSubmit={submit}>
      <label class="field">
        <span class="field-label">{_("Points")}</span>
        <input
          class="input"
          name="points"
          type="number"
          min="0"
          max={POINTS_MAX}
          required
          defaultValue="10"
          ref={first}
        />
      </label>
      <label class="field">
        <span class="field-label">{_("Due")}</span>
        <input class="input" name="day" type="date" min={today} max="2199-12-31" required />
      </label>
      <label class="field">
        <span class="field-label">
          {_("Time")}
          {!isOnlyZone && (
            <>
              {" "}
              <span class="field-hint">{zone}</span>
            </>
          )}
        </span>
        <input class="input" name="time" type="time" required defaultValue="23:59" />
      </label>
      <div>
        <button class="button primary">{_("Apply")}</button>
        <button type="button" class="button" onClick={() => onClose()}>
          {_("Back")}
        </button>
      </div>
    </form>
  );
}
