// The files on the card of a draft. Each change is an action, because the nodes have the draft.

import { act, actions } from "./actions.js";
import { refresh } from "./chat.js";
import { withinLimits } from "./draft.js";
import { UploadingFile } from "./files.js";
import { stampAdditions } from "./hand_in/additions.js";
import { Arrangement } from "./hand_in/arrangement.js";
import { addFiles, beginDigest, workFor } from "./hand_in/works.js";
import { icon } from "./icons.js";
import { go } from "./navigation.js";
import { commandLine, hasUnsent, outbox, takeBack } from "./outbox.js";
import { closePanel, openFromMessage, side } from "./side.js";
import { Store, useStore } from "./store.js";
import { _ } from "./texts.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "./ui.js";
import { Upload } from "./uploads.js";

/** @import { SheetFile, SheetFiles } from "./action_types.js" */
/** @import { Controls } from "./blocks.js" */
/** @import { MessageDocument } from "./protocol.js" */
/** @typedef {{draft: string, assignment: string, criteria: string[], work: SheetFiles, isEmpty?: boolean}} Block */

/** The draft whose preview opens once its changes have arrived. A new card can replace its sheet meanwhile. */
const awaited = new Store({ draft: "", isCurrent: true });

/**
 * The files as they will be after an action that is still in the queue.
 * @param {SheetFile[]} files
 * @param {import("./actions.js").Item} item
 */
function expected(files, { name, data }) {
  const file = files.find(({ key }) => key === data.file);
  const others = files.filter((each) => each !== file);
  if (!file || name === "remove_file") return others;
  others.splice(data.place ?? files.indexOf(file), 0, { ...file, ...data });
  return others;
}

/** @param {{block: Block, controls: Controls}} props */
export function Sheet({ block, controls }) {
  const { draft, criteria } = block;
  const { items, done } = useStore(actions);
  const latest = useRef(block.work);
  const [problem, setProblem] = useState("");
  for (const work of [block.work, done?.item.data.draft === draft && done.outcome.result]) {
    if (work && work.madeAt > latest.current.madeAt) latest.current = work;
  }
  const waiting = items.filter(({ data, failure }) => data.draft === draft && !failure);
  const files = waiting.reduce(expected, latest.current.files);
  const item = `draft-${latest.current.version}`;
  useLayoutEffect(() => () => side.state.subject?.document?.item === item && closePanel(), [item]);
  useEffect(() => stampAdditions(controls.id, block.assignment));
  const isAwaited = useStore(awaited).draft === draft;
  const isChanging =
    useStore(outbox).items.some((each) => each.files.length > 0 && each.status !== "refused") ||
    waiting.length > 0;
  useEffect(() => {
    if (!isAwaited || isChanging) return;
    // The response to an upload can overtake its card.
    if (!awaited.state.isCurrent) return void refresh().then(() => awaited.set({ isCurrent: true }));
    awaited.set({ draft: "" });
    openFromMessage({ document: /** @type {MessageDocument} */ ({ item }) });
  }, [isAwaited, isChanging, awaited.state.isCurrent]);

  /** @type {import("./hand_in/arrangement.js").Props["onChange"]} */
  function change(name, data) {
    // Marks are optional and need the nodes, so they must not make a hand-in late.
    const card = name === "mark_pages" ? undefined : controls.id;
    void act(name, { draft, ...data }, { label: _("Your draft"), card });
  }

  /** @type {(chosen: File[], arePhotos: boolean) => void} */
  function add(chosen, arePhotos) {
    const { fitting, problem } = withinLimits(chosen, 0);
    setProblem(problem);
    const work = workFor(block.assignment);
    // On the assignment's own sheet, Hand in need not wait for a card.
    if (block.isEmpty && !(problem || work.press || hasUnsent() || outbox.state.items.length > 0)) {
      work.problem = addFiles(work, fitting, arePhotos);
      return go(`submit/${block.assignment}`);
    }
    const uploads = fitting.map((file) => new Upload(file, arePhotos));
    for (const upload of uploads) void beginDigest(upload);
    if (uploads.length > 0) controls.send(commandLine(["submit", block.assignment]), uploads);
  }

  const preview =
    files.length > 0 &&
    html`<button type="button" class="button" aria-busy=${isAwaited} onClick=${() => awaited.set({ draft, isCurrent: !isChanging })}>${icon(isAwaited ? "clock" : "panel")}${_("Preview")}</button>`;
  return html`
    <${Arrangement} label=${_("Your draft")} files=${files} criteria=${criteria} onChange=${change} onPick=${add}
      isBusy=${waiting.length > 0} button=${preview}>
      <${Arriving} message=${controls.id} />
      ${problem && html`<p class="error" role="alert">${problem}</p>`}
      ${waiting.some((each) => each.isWaiting) && html`<p role="status">${_("Waiting for the connection")}</p>`}
    <//>`;
}

/**
 * New files go through the outbox, which keeps them and their time without a connection.
 * @param {{message: number}} props
 */
function Arriving({ message }) {
  const sending = useStore(outbox).items.filter(
    ({ pressedOn, files, reason }) => pressedOn === message && !reason && files.length > 0,
  );
  return sending.map(
    (item) => html`
      ${item.files.map((upload) => html`<${UploadingFile} key=${upload.key} upload=${upload} />`)}
      ${!item.posted && html`<button type="button" class="action" onClick=${() => takeBack(item)}>${_("Edit")}</button>`}`,
  );
}
