// Loads the places, the desk and rare blocks on demand. Only `app` imports this module, so they can
// import all others without a circle.

import { DEVICE, GRADEBOOK, isEditor, isReview, isScans, isThreads, STUDENTS, sheetAt } from "./addresses.js";
import { importInTurn } from "./api.js";
import { MODULES } from "./blocks.js";
import { chat } from "./chat.js";
import { focusChat } from "./focus.js";
import { works } from "./hand_in/begun.js";
import { current } from "./poll/current.js";
import { useStore } from "./store.js";
import { _ } from "./texts.js";
import { html, useEffect, useLayoutEffect, useState } from "./ui.js";
import { loadStyles } from "./viewer/styles.js";

Object.assign(MODULES, {
  BarChart: () => import("./figures.js"),
  Desk: () => import("./desk/in_chat.js"),
  FolderTree: () => import("./folder_tree.js"),
  Form: () => import("./form.js"),
  PollPreview: () => import("./poll/preview.js"),
  Histogram: () => import("./figures.js"),
  KeyFigures: () => import("./figures.js"),
  Names: () => import("./figures.js"),
  RatingGrid: () => import("./ratings.js"),
  Sheet: () => import("./sheet.js"),
  SourcePicture: () => import("./source_picture.js"),
  QuizPage: () => import("./quiz.js"),
  Table: () => import("./listing_table.js"),
  TableListing: () => import("./listing_table.js"),
  Writers: () => import("./writers.js"),
});

// For a link to a material, most of the viewer loads while the session and the place do. This part has no
// top-level await, so it needs no turn. The place reports a failure.
if (location.hash.startsWith("#materials/")) {
  setTimeout(() => {
    import("./viewer/content.js").catch(() => {});
    void loadStyles(new URL("viewer/panel.css", import.meta.url));
  });
}

export const LoadedDesk = () => html`<${LoadedScreen} load=${() => import("./desk/screen.js")} />`;

export function LoadedPoll() {
  const { poll } = useStore(current);
  const [module, setModule] = useState(
    /** @type {typeof import("./poll/ballot.js") | "failed" | null} */ (null),
  );
  useEffect(() => {
    if (poll) importInTurn(() => import("./poll/ballot.js")).then(setModule, () => setModule("failed"));
  }, [poll]);
  if (!poll || !module) return null;
  if (module !== "failed") return html`<${module.Ballot} key=${poll.id} poll=${poll} />`;
  return html`<p class="banner" role="alert">${_("This part cannot be shown. Reload the page.")}</p>`;
}

/**
 * Its code loads as soon as the user leaves the first screen, so that a task opens at once.
 * @param {{id: string, isLikely: boolean}} props
 */
export function LoadedTask({ id, isLikely }) {
  const [module, setModule] = useState(
    /** @type {typeof import("./tasks/task.js") | "failed" | null} */ (null),
  );
  useLayoutEffect(() => {
    if (id || isLikely) import("./tasks/task.js").then(setModule, () => setModule("failed"));
  }, [id, isLikely]);
  if (!id || !module) return null;
  if (module !== "failed") return html`<${module.Task} key=${id} id=${id} />`;
  return html`<p class="banner" role="alert">${_("This part cannot be shown. Reload the page.")}</p>`;
}

/** Without its code, the session stays short. */
export function LoadedSession() {
  const isNeeded = useStore(chat).endsWithBrowser;
  const [module, setModule] = useState(
    /** @type {typeof import("./device/short_session.js") | null} */ (null),
  );
  useEffect(() => {
    if (isNeeded) import("./device/short_session.js").then(setModule, () => {});
  }, [isNeeded]);
  return module && html`<${module.ShortSession} />`;
}

export function LoadedWorks() {
  const isNeeded = useStore(works).items.length > 0;
  const [module, setModule] = useState(
    /** @type {typeof import("./hand_in/banners.js") | "failed" | null} */ (null),
  );
  useEffect(() => {
    if (isNeeded)
      importInTurn(() => import("./hand_in/banners.js")).then(setModule, () => setModule("failed"));
  }, [isNeeded]);
  if (module !== "failed") return module && html`<${module.WorkBanners} />`;
  return html`<p class="banner">${_("This part cannot be shown. Reload the page.")}</p>`;
}

/** @param {{load: () => Promise<{Screen: () => unknown}>}} props */
function LoadedScreen({ load }) {
  const [module, setModule] = useState(/** @type {{Screen: () => unknown} | "failed" | null} */ (null));
  useEffect(() => {
    importInTurn(load).then(setModule, () => setModule("failed"));
  }, []);
  useLayoutEffect(() => () => queueMicrotask(focusChat), []);
  if (module && module !== "failed") return html`<${module.Screen} />`;
  return html`
    <main class="placeholder">
      <p role="status">${module ? _("This part cannot be shown. Reload the page.") : _("Loading…")}</p>
    </main>`;
}

/** @typedef {{Place: (props: {address: string, isShown: boolean}) => unknown}} PlaceModule */

/** @type {Map<Function, PlaceModule>} */
const places = new Map();
const loadPlace = () => import("./places/place.js");
const loadDevice = () => import("./device/place.js");
const loadGrid = () => import("./grid/place.js");
const loadStudents = () => import("./students/place.js");
const loadThreads = () => import("./threads/place.js");
const loadReview = () => import("./review/desk.js");
const loadSheet = () => import("./hand_in/place.js");
const loadScans = () => import("./scans/screen.js");
const loadEditor = () => import("./quiz_editor/editor.js");

/** @param {string} address */
function loaderOf(address) {
  if (address === DEVICE) return loadDevice;
  if (address === GRADEBOOK) return loadGrid;
  if (address === STUDENTS) return loadStudents;
  if (isReview(address)) return loadReview;
  if (sheetAt(address)) return loadSheet;
  if (isScans(address)) return loadScans;
  if (isThreads(address)) return loadThreads;
  return isEditor(address) ? loadEditor : loadPlace;
}

/** @param {{address: string, isShown: boolean}} props */
export function LoadedPlace(props) {
  const load = loaderOf(props.address);
  const [module, setModule] = useState(/** @type {PlaceModule | "failed" | undefined} */ (places.get(load)));
  useEffect(() => {
    importInTurn(load).then(
      (found) => {
        places.set(load, found);
        setModule(found);
      },
      () => setModule("failed"),
    );
  }, []);
  if (module && module !== "failed") return html`<${module.Place} ...${props} />`;
  return html`
    <div class="pane" inert=${!props.isShown}>
      <p class="quiet-text" role="status">${module ? _("This part cannot be shown. Reload the page.") : _("Loading…")}</p>
    </div>`;
}
