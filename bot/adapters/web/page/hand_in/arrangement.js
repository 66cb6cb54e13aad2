// The files of a hand-in with their thumbnails. The student arranges them, and selects the pages of each question.

import { beginDrag, keepStillWhileDragging } from "../dragging.js";
import { IconButton, icon } from "../icons.js";
import { useStore } from "../store.js";
import { _, fileSize } from "../texts.js";
import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "../ui.js";
import { RANKS, useKept } from "../viewer/kept.js";
import { useNear } from "../viewer/position.js";
import { loadStyles } from "../viewer/styles.js";

/**
 * @typedef {import("../action_types.js").SheetFile & {upload?: import("../uploads.js").Upload}} Tile
 * @typedef {"remove_file" | "move_file" | "rotate_file" | "mark_pages"} ChangeName
 * @typedef {{file: string, place?: number, turns?: number, answers?: Tile["answers"]}} Change
 */

await loadStyles(new URL("sheet.css", import.meta.url));

const PIXELS = 400;
const PAGES_MAX = 200;

/**
 * @typedef {object} Props
 * @property {string} label
 * @property {Tile[]} files
 * @property {string[]} criteria
 * @property {(name: ChangeName, data: Change) => void} onChange
 * @property {(files: File[], arePhotos: boolean) => void} onPick
 * @property {boolean} [isBusy]
 * @property {boolean} [isFixed] it only shows the files
 * @property {unknown} [button] a further one
 * @property {unknown} [children] below the files
 */

/** @param {Props} props */
export function Arrangement({ label, files, criteria, onChange, onPick, isBusy, isFixed, button, children }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const focused = useRef(/** @type {Element | null} */ (null));
  const [chosenCriterion, setCriterion] = useState("");
  const criterion = isFixed ? "" : chosenCriterion;
  const isMovable = files.length > 1 && !isFixed;
  // An element that moves loses the focus.
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement | null} */ (focused.current);
    if (element)
      (element.isConnected ? element : frame.current)?.focus({ preventScroll: !element.isConnected });
    focused.current = null;
  });

  /** @type {Props["onChange"]} */
  function change(name, data) {
    focused.current = document.activeElement;
    onChange(name, data);
  }

  /** @type {(each: Tile, at: number) => unknown} */
  function tile(each, at) {
    const { key: file, turns } = each;
    const name =
      each.name ||
      _("Photo {number}", { number: files.filter((other) => other.isPicture).indexOf(each) + 1 });
    if (criterion) {
      /** @param {Tile["answers"]} answers */
      const onMark = (answers) => change("mark_pages", { file, answers });
      return (
        hasPages(each) &&
        html`<${Pages} key=${file} file=${each} name=${name} criterion=${criterion} onMark=${onMark} />`
      );
    }
    /** @param {number} step */
    const move = (step) => () => change("move_file", { file, place: at + step });
    /** @param {PointerEvent} event */
    const drag = (event) => beginDrag(event, (place) => change("move_file", { file, place }));
    return html`
      <li key=${file} class=${isMovable ? "movable" : ""} onPointerDown=${isMovable ? drag : undefined}>
        <${Thumbnail} file=${each} page=${1} />
        <${Caption} name=${name} answers=${each.answers} />
        ${each.upload && html`<${Progress} upload=${each.upload} name=${name} />`}
        <div class="sheet-remove" hidden=${isFixed}>
          <${IconButton} name="close" label=${_("Remove {name}", { name })} onClick=${() => change("remove_file", { file })} />
        </div>
        <div class="sheet-tools" hidden=${isFixed}>
          ${files.length > 1 && html`<${IconButton} name="previous" label=${_("Move {name} up", { name })} isOff=${at === 0} onClick=${move(-1)} />`}
          ${each.isPicture && html`<${IconButton} name="rotate" repeats label=${_("Rotate {name}", { name })} onClick=${() => change("rotate_file", { file, turns: (turns + 1) % 4 })} />`}
          ${files.length > 1 && html`<${IconButton} name="next" label=${_("Move {name} down", { name })} isOff=${at === files.length - 1} onClick=${move(1)} />`}
        </div>
      </li>`;
  }

  /** @param {string} name */
  const question = (name) => html`
    <button type="button" class="button" aria-pressed=${name === criterion} onClick=${() => setCriterion(name)}>
      ${files.some(({ answers }) => answers.some((each) => each.criterion === name)) && icon("check")}<bdi>${name}</bdi>
    </button>`;
  const canMark = criteria.length > 0 && files.some(hasPages);
  return html`
    <div class="hand-in" ref=${frame} tabindex="-1" role="group" aria-label=${label} aria-busy=${Boolean(isBusy)}>
      ${files.length > 0 && html`<ol ontouchmove=${keepStillWhileDragging}>${files.map(tile)}</ol>`}
      ${files.length > 2 && isMovable && !criterion && html`<p class="field-hint">${_("To move a file, hold it and drag it.")}</p>`}
      ${children}
      <div class="buttons ${criterion ? "sheet-questions" : ""}" hidden=${isFixed}>
        ${criterion && html`<p role="status">${_("Tap the pages with your answer to:")}</p>`}
        ${criterion && criteria.map(question)}
        ${!criterion && html`<${Picker} arePhotos onPick=${onPick} /><${Picker} arePhotos=${false} onPick=${onPick} />${button}`}
        ${(canMark || criterion) && html`<button type="button" key="mark" class="button" onClick=${() => setCriterion(criterion ? "" : criteria[0])}>${criterion ? _("Back to the files") : [icon("tasks"), _("Select pages")]}</button>`}
      </div>
    </div>`;
}

/** @param {Tile} file */
function hasPages({ isPicture, name }) {
  return isPicture || /\.pdf$/i.test(name);
}

/** @type {(file: Tile, page: number) => import("../viewer/kept.js").Wanted | null} */
function viewOf({ key, upload }, page) {
  if (upload && !upload.state.id) return null;
  const file = upload ? { upload: upload.state.id } : { draftFile: key };
  return { path: "api/view/content", body: { ...file, page, pixels: PIXELS } };
}

/**
 * A picture on this device needs no server. Nor does a PDF, until its pages are selected.
 * @param {{file: Tile, page: number, isPage?: boolean}} props
 */
function Thumbnail({ file, page, isPage }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const isNear = useNear(frame);
  const picture = useRef("");
  const [isUnreadable, setUnreadable] = useState(false);
  const content = file.isPicture && !isUnreadable ? file.upload?.file : null;
  const local = useMemo(() => (content ? URL.createObjectURL(content) : ""), [content]);
  useEffect(() => () => URL.revokeObjectURL(local), [local]);
  const isDrawn = file.upload ? file.isPicture || isPage : hasPages(file);
  const { data } = useKept(isNear && isDrawn && !local ? viewOf(file, page) : null, RANKS.page);
  picture.current ||= data?.view.root.data;
  const source = local || picture.current;
  return html`
    <span class="thumbnail ${isDrawn ? "" : "is-icon"}" ref=${frame}>
      ${source ? html`<img src=${source} alt="" loading="lazy" decoding="async" style=${{ rotate: `${90 * file.turns}deg` }} onError=${() => setUnreadable(true)} />` : icon("file")}
    </span>`;
}

/** @param {{upload: import("../uploads.js").Upload, name: string}} props */
function Progress({ upload, name }) {
  const { id, sent, waiting, error } = useStore(upload);
  const size = fileSize(upload.size);
  const text = waiting
    ? _("Waiting for the connection")
    : _("{sent} of {size}", { sent: fileSize(sent), size });
  return html`
    <span class="sheet-progress">
      ${error ? html`<small class="error" role="alert">${error}</small>` : html`<small>${id ? size : text}</small>`}
      ${error && upload.file && html`<button type="button" class="button" onClick=${() => upload.start()}>${_("Try again")}</button>`}
      ${!error && html`<progress class=${id ? "finished" : ""} max=${upload.size} value=${sent} aria-label=${name} />`}
    </span>`;
}

/** @param {{name: string, answers: Tile["answers"]}} props */
function Caption({ name, answers }) {
  const marked = [...new Set(answers.map(({ criterion }) => criterion))].join(", ");
  return html`<span class="sheet-caption" key=${name + marked}><bdi>${name}</bdi>${" "}<small>${marked}</small></span>`;
}

/** @param {{file: Tile, name: string, criterion: string, onMark: (answers: Tile["answers"]) => void}} props */
function Pages({ file, name, criterion, onMark }) {
  const { data } = useKept(file.isPicture ? null : viewOf(file, 1), RANKS.file);
  const pages = Math.min(data?.view.root.pages ?? 1, PAGES_MAX);
  return Array.from({ length: pages }, (_each, at) => {
    const page = at + 1;
    const others = file.answers.filter((each) => each.page !== page || each.criterion !== criterion);
    const isMarked = others.length < file.answers.length;
    return html`
      <li>
        <button type="button" class="sheet-page" aria-pressed=${isMarked} onClick=${() => onMark(isMarked ? others : [...others, { criterion, page }])}>
          <${Thumbnail} file=${file} page=${page} isPage />
          <${Caption} name=${pages > 1 ? _("{name}, page {page}", { name, page }) : name} answers=${file.answers.filter((each) => each.page === page)} />
        </button>
      </li>`;
  });
}

/** @param {{arePhotos: boolean, onPick: (files: File[], arePhotos: boolean) => void}} props */
function Picker({ arePhotos, onPick }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  function choose() {
    const field = Object.assign(document.createElement("input"), {
      type: "file",
      multiple: true,
      hidden: true,
    });
    field.accept = arePhotos ? "image/*,.heic,.heif" : "";
    field.addEventListener("change", () => {
      onPick([...(field.files ?? [])], arePhotos);
      field.remove();
    });
    // Outside of the card, which can be replaced while the student chooses.
    input.current?.remove();
    input.current = document.body.appendChild(field);
    field.click();
  }
  return html`
    <button type="button" class="button" onClick=${choose}>
      ${icon(arePhotos ? "camera" : "attach")}${arePhotos ? _("Add photos") : _("Add files")}
    </button>`;
}
