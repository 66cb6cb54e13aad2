// The files on the card of a draft. Each change is an action, because the nodes have the draft.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { SheetFile, SheetFiles } from "./action_types";
import { act, actions, type Item } from "./actions";
import { refresh } from "./chat";
import { withinLimits } from "./draft";
import { UploadingFile } from "./files";
import { stampAdditions } from "./hand_in/additions";
import { Arrangement, type Change, type ChangeName } from "./hand_in/arrangement";
import { addFiles, beginDigest, workFor } from "./hand_in/works";
import { icon } from "./icons";
import { go } from "./navigation";
import { commandLine, hasUnsent, outbox, takeBack } from "./outbox";
import type { MessageDocument } from "./protocol";
import type { Controls } from "./reply_button";
import { closePanel, openFromMessage, side } from "./side";
import { Store, useStore } from "./store";
import { _ } from "./texts";
import { Upload } from "./uploads";

type Block = { draft: string; assignment: string; criteria: string[]; work: SheetFiles; isEmpty?: boolean };

/** The draft whose preview opens once its changes have arrived. A new card can replace its sheet meanwhile. */
const awaited = new Store({ draft: "", isCurrent: true });

/** The files as they will be after an action that is still in the queue. */
function expected(files: SheetFile[], { name, data }: Item) {
  const file = files.find(({ key }) => key === data.file);
  const others = files.filter((each) => each !== file);
  if (!file || name === "remove_file") return others;
  others.splice(data.place ?? files.indexOf(file), 0, { ...file, ...data });
  return others;
}

export function Sheet({ block, controls }: { block: Block; controls: Controls }) {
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
    openFromMessage({ document: { item } as MessageDocument });
  }, [isAwaited, isChanging, awaited.state.isCurrent]);

  function change(name: ChangeName, data: Change) {
    // Marks are optional and need the nodes, so they must not make a hand-in late.
    const card = name === "mark_pages" ? undefined : controls.id;
    void act(name, { draft, ...data }, { label: _("Your draft"), card });
  }

  function add(chosen: File[], arePhotos: boolean) {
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

  const preview = files.length > 0 && (
    <button
      type="button"
      class="button"
      aria-busy={isAwaited}
      onClick={() => awaited.set({ draft, isCurrent: !isChanging })}
    >
      {icon(isAwaited ? "clock" : "panel")}
      {_("Preview")}
    </button>
  );
  return (
    <Arrangement
      label={_("Your draft")}
      files={files}
      criteria={criteria}
      onChange={change}
      onPick={add}
      isBusy={waiting.length > 0}
      button={preview}
    >
      <Arriving message={controls.id} />
      {problem && (
        <p class="error" role="alert">
          {problem}
        </p>
      )}
      {waiting.some((each) => each.isWaiting) && <p role="status">{_("Waiting for the connection")}</p>}
    </Arrangement>
  );
}

/** New files go through the outbox, which keeps them and their time without a connection. */
function Arriving({ message }: { message: number }) {
  const sending = useStore(outbox).items.filter(
    ({ pressedOn, files, reason }) => pressedOn === message && !reason && files.length > 0,
  );
  return sending.map((item) => (
    <>
      {item.files.map((upload) => (
        <UploadingFile key={upload.key} upload={upload} />
      ))}
      {!item.posted && (
        <button type="button" class="action" onClick={() => takeBack(item)}>
          {_("Edit")}
        </button>
      )}
    </>
  ));
}
