// The controls above a document.

import { IconButton } from "../icons";
import { _ } from "../texts";

const ZOOMS = [0.5, 0.75, 1, 1.5, 2, 3, 4];

export function Choices({
  label,
  names,
  chosen,
  onChoose,
}: {
  label: string;
  names: string[];
  chosen: number;
  onChoose: (at: number) => void;
}) {
  return (
    <div class="choices" role="group" aria-label={label}>
      {names.map((name, at) => (
        <button type="button" title={name} aria-pressed={at === chosen} onClick={() => onChoose(at)}>
          {name}
        </button>
      ))}
    </div>
  );
}

export function Pager({
  page,
  pages,
  onPage,
}: {
  page: number;
  pages: number;
  onPage: (page: number) => void;
}) {
  function onChange({ currentTarget: field }: Event & { currentTarget: HTMLInputElement }) {
    const wanted = Math.min(pages, Math.max(1, Number.parseInt(field.value, 10) || page));
    field.value = String(wanted);
    onPage(wanted);
  }
  return (
    <div class="steps">
      <IconButton
        name="previous"
        repeats
        label={_("Previous page")}
        isOff={page <= 1}
        onClick={() => onPage(page - 1)}
      />
      <input
        inputmode="numeric"
        enterkeyhint="go"
        value={page}
        onChange={onChange}
        aria-label={_("Page, 1 to {pages}", { pages })}
      />
      <span aria-hidden="true">/ {pages}</span>
      <IconButton
        name="next"
        repeats
        label={_("Next page")}
        isOff={page >= pages}
        onClick={() => onPage(page + 1)}
      />
    </div>
  );
}

/** @param step 1 zooms in, and -1 out */
export function zoomed(zoom: number, step: number) {
  return (step > 0 ? ZOOMS.find((each) => each > zoom) : ZOOMS.findLast((each) => each < zoom)) ?? zoom;
}

export function allowedZoom(zoom: number) {
  return Math.max(ZOOMS[0], Math.min(Math.max(...ZOOMS), Math.round(100 * zoom) / 100));
}

/** @param props `zoom` is 1 for the width of the panel */
export function Zoom({ zoom, onZoom }: { zoom: number; onZoom: (zoom: number) => void }) {
  const [smaller, larger] = [zoomed(zoom, -1), zoomed(zoom, 1)];
  return (
    <div class="steps zoom">
      <IconButton
        name="less"
        repeats
        label={_("Zoom out")}
        isOff={smaller === zoom}
        onClick={() => onZoom(smaller)}
      />
      <output>{Math.round(100 * zoom)} %</output>
      <IconButton
        name="more"
        repeats
        label={_("Zoom in")}
        isOff={larger === zoom}
        onClick={() => onZoom(larger)}
      />
    </div>
  );
}
