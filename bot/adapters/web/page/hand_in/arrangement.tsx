// The files of a hand-in with their thumbnails. The student arranges them, and selects the pages of each question.

import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { SheetFile } from "../action_types";
import { beginDrag, keepStillWhileDragging } from "../dragging";
import { IconButton, icon } from "../icons";
import { useStore } from "../store";
import { _, fileSize } from "../texts";
import type { Upload } from "../uploads";
import { RANKS, useKept, type Wanted } from "../viewer/kept";
import { useNear } from "../viewer/position";
import "./sheet.css";

type Tile = SheetFile & { upload?: Upload };

export type ChangeName = "remove_file" | "move_file" | "rotate_file" | "mark_pages";

export type Change = { file: string; place?: number; turns?: number; answers?: Tile["answers"] };

const PIXELS = 400;
const PAGES_MAX = 200;

export type Props = {
  label: string;
  files: Tile[];
  criteria: string[];
  onChange: (name: ChangeName, data: Change) => void;
  onPick: (files: File[], arePhotos: boolean) => void;
  isBusy?: boolean;
  /** It only shows the files. */
  isFixed?: boolean;
  /** A further button. */
  button?: ComponentChildren;
  /** They are shown below the files. */
  children?: ComponentChildren;
};

export function Arrangement({
  label,
  files,
  criteria,
  onChange,
  onPick,
  isBusy,
  isFixed,
  button,
  children,
}: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const focused = useRef<Element>(null);
  const [chosenCriterion, setCriterion] = useState("");
  const criterion = isFixed ? "" : chosenCriterion;
  const isMovable = files.length > 1 && !isFixed;
  // An element that moves loses the focus.
  useLayoutEffect(() => {
    const element = focused.current as HTMLElement | null;
    if (element)
      (element.isConnected ? element : frame.current)?.focus({ preventScroll: !element.isConnected });
    focused.current = null;
  });

  function change(name: ChangeName, data: Change) {
    focused.current = document.activeElement;
    onChange(name, data);
  }

  function tile(each: Tile, at: number) {
    const { key: file, turns } = each;
    const name =
      each.name ||
      _("Photo {number}", { number: files.filter((other) => other.isPicture).indexOf(each) + 1 });
    if (criterion) {
      const onMark = (answers: Tile["answers"]) => change("mark_pages", { file, answers });
      return (
        hasPages(each) && <Pages key={file} file={each} name={name} criterion={criterion} onMark={onMark} />
      );
    }
    const move = (step: number) => () => change("move_file", { file, place: at + step });
    const drag = (event: PointerEvent) => beginDrag(event, (place) => change("move_file", { file, place }));
    return (
      <li key={file} class={isMovable ? "movable" : ""} onPointerDown={isMovable ? drag : undefined}>
        <Thumbnail file={each} page={1} />
        <Caption name={name} answers={each.answers} />
        {each.upload && <Progress upload={each.upload} name={name} />}
        <div class="sheet-remove" hidden={isFixed}>
          <IconButton
            name="close"
            label={_("Remove {name}", { name })}
            onClick={() => change("remove_file", { file })}
          />
        </div>
        <div class="sheet-tools" hidden={isFixed}>
          {files.length > 1 && (
            <IconButton
              name="previous"
              label={_("Move {name} up", { name })}
              isOff={at === 0}
              onClick={move(-1)}
            />
          )}
          {each.isPicture && (
            <IconButton
              name="rotate"
              repeats
              label={_("Rotate {name}", { name })}
              onClick={() => change("rotate_file", { file, turns: (turns + 1) % 4 })}
            />
          )}
          {files.length > 1 && (
            <IconButton
              name="next"
              label={_("Move {name} down", { name })}
              isOff={at === files.length - 1}
              onClick={move(1)}
            />
          )}
        </div>
      </li>
    );
  }

  const question = (name: string) => (
    <button type="button" class="button" aria-pressed={name === criterion} onClick={() => setCriterion(name)}>
      {files.some(({ answers }) => answers.some((each) => each.criterion === name)) && icon("check")}
      <bdi>{name}</bdi>
    </button>
  );
  const canMark = criteria.length > 0 && files.some(hasPages);
  return (
    <div
      class="hand-in"
      ref={frame}
      tabindex={-1}
      role="group"
      aria-label={label}
      aria-busy={Boolean(isBusy)}
    >
      {files.length > 0 && <ol onTouchMove={keepStillWhileDragging}>{files.map(tile)}</ol>}
      {files.length > 2 && isMovable && !criterion && (
        <p class="field-hint">{_("To move a file, hold it and drag it.")}</p>
      )}
      {children}
      <div class={`buttons ${criterion ? "sheet-questions" : ""}`} hidden={isFixed}>
        {criterion && <p role="status">{_("Tap the pages with your answer to:")}</p>}
        {criterion && criteria.map(question)}
        {!criterion && (
          <>
            <Picker arePhotos onPick={onPick} />
            <Picker arePhotos={false} onPick={onPick} />
            {button}
          </>
        )}
        {(canMark || criterion) && (
          <button
            type="button"
            key="mark"
            class="button"
            onClick={() => setCriterion(criterion ? "" : criteria[0])}
          >
            {criterion ? _("Back to the files") : [icon("tasks"), _("Select pages")]}
          </button>
        )}
      </div>
    </div>
  );
}

function hasPages({ isPicture, name }: Tile) {
  return isPicture || /\.pdf$/i.test(name);
}

function viewOf({ key, upload }: Tile, page: number): Wanted | null {
  if (upload && !upload.state.id) return null;
  const file = upload ? { upload: upload.state.id } : { draftFile: key };
  return { path: "api/view/content", body: { ...file, page, pixels: PIXELS } };
}

/** A picture on this device needs no server. Nor does a PDF, until its pages are selected. */
function Thumbnail({ file, page, isPage }: { file: Tile; page: number; isPage?: boolean }) {
  const frame = useRef<HTMLElement>(null);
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
  return (
    <span class={`thumbnail ${isDrawn ? "" : "is-icon"}`} ref={frame}>
      {source ? (
        <img
          src={source}
          alt=""
          loading="lazy"
          decoding="async"
          style={{ rotate: `${90 * file.turns}deg` }}
          onError={() => setUnreadable(true)}
        />
      ) : (
        icon("file")
      )}
    </span>
  );
}

function Progress({ upload, name }: { upload: Upload; name: string }) {
  const { id, sent, waiting, error } = useStore(upload);
  const size = fileSize(upload.size);
  const text = waiting
    ? _("Waiting for the connection")
    : _("{sent} of {size}", { sent: fileSize(sent), size });
  return (
    <span class="sheet-progress">
      {error ? (
        <small class="error" role="alert">
          {error}
        </small>
      ) : (
        <small>{id ? size : text}</small>
      )}
      {error && upload.file && (
        <button type="button" class="button" onClick={() => upload.start()}>
          {_("Try again")}
        </button>
      )}
      {!error && <progress class={id ? "finished" : ""} max={upload.size} value={sent} aria-label={name} />}
    </span>
  );
}

function Caption({ name, answers }: { name: string; answers: Tile["answers"] }) {
  const marked = [...new Set(answers.map(({ criterion }) => criterion))].join(", ");
  return (
    <span class="sheet-caption" key={name + marked}>
      <bdi>{name}</bdi> <small>{marked}</small>
    </span>
  );
}

function Pages({
  file,
  name,
  criterion,
  onMark,
}: {
  file: Tile;
  name: string;
  criterion: string;
  onMark: (answers: Tile["answers"]) => void;
}) {
  const { data } = useKept(file.isPicture ? null : viewOf(file, 1), RANKS.file);
  const pages = Math.min(data?.view.root.pages ?? 1, PAGES_MAX);
  return Array.from({ length: pages }, (_each, at) => {
    const page = at + 1;
    const others = file.answers.filter((each) => each.page !== page || each.criterion !== criterion);
    const isMarked = others.length < file.answers.length;
    return (
      <li>
        <button
          type="button"
          class="sheet-page"
          aria-pressed={isMarked}
          onClick={() => onMark(isMarked ? others : [...others, { criterion, page }])}
        >
          <Thumbnail file={file} page={page} isPage />
          <Caption
            name={pages > 1 ? _("{name}, page {page}", { name, page }) : name}
            answers={file.answers.filter((each) => each.page === page)}
          />
        </button>
      </li>
    );
  });
}

function Picker({
  arePhotos,
  onPick,
}: {
  arePhotos: boolean;
  onPick: (files: File[], arePhotos: boolean) => void;
}) {
  const input = useRef<HTMLInputElement>(null);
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
  return (
    <button type="button" class="button" onClick={choose}>
      {icon(arePhotos ? "camera" : "attach")}
      {arePhotos ? _("Add photos") : _("Add files")}
    </button>
  );
}
