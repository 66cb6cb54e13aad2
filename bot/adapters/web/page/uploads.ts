// Uploads files one after another, large ones in parts, and continues after a lost connection.

import { noConnection, RequestError, randomId, readResponse } from "./api";
import { backOff, chat } from "./chat";
import { keptFile } from "./kept_files";
import { Store } from "./store";
import { _ } from "./texts";

const STALLED_SECONDS = 45;
/** In a row, while the rest of the chat works. A proxy may cut off every upload. */
const FAILURES_MAX = 4;
/** A larger file is announced first, so that a refusal comes before its content. */
const WHOLE_BYTES_MAX = 2 ** 20;
const PART_BYTES = 8 * 2 ** 20;

type SavedUpload = {
  name: string;
  size: number;
  id: string;
  key?: string;
  photo?: boolean;
  /** When the file was last changed. */
  modified?: number;
  sha256?: string;
  /** The server's id for the file, while it has only a part. */
  begun?: string;
};

/** Changes when an upload has begun or ended, or has got its digest. */
export const uploads = new Store({});

let queue: Promise<unknown> = Promise.resolve();

/** The uploads whose content is gone with an earlier page. They continue if the file is attached again. */
const interrupted: Set<Upload> = new Set();

type State = { id: string; sent: number; waiting: boolean; error: string };

/** `id` is the server's, once it has the file. */
export class Upload extends Store<State> {
  name;
  size;
  photo;
  key;
  file;
  modified;
  begun;
  sha256;

  #cancelled = new AbortController();
  /** Resolves when the file has an id or an error, or is cancelled. */
  settled = Promise.resolve();

  /**
   * @param source a file, or what is left of it after the page was reloaded
   * @param photo it has no name of its own
   */
  constructor(source: File | SavedUpload, photo: boolean = false) {
    super({ id: "", sent: 0, waiting: false, error: "" });
    this.name = source.name;
    this.size = source.size;
    const saved = source instanceof File ? null : source;
    this.photo = saved?.photo ?? photo;
    /** Finds the content in the browser's storage. */
    this.key = saved?.key ?? randomId();
    this.file = source instanceof File ? source : null;
    this.modified = saved?.modified ?? this.file?.lastModified;
    this.begun = saved?.begun ?? "";
    /** Only a hand-in needs it. Empty if the content cannot be read. */
    this.sha256 = saved?.sha256;
    if (saved?.id) this.set({ id: saved.id });
    else this.start();
  }

  start() {
    this.set({ id: "", sent: 0, error: "" });
    this.settled = queue.then(async () => {
      this.file ??= await keptFile(this.key, this.name);
      if (this.file) await this.#upload(this.file);
      else {
        interrupted.add(this);
        this.set({ error: _("The upload was interrupted. Attach the file again.") });
      }
      uploads.set({});
    });
    queue = this.settled;
  }

  get isCancelled() {
    return this.#cancelled.signal.aborted;
  }

  /** Whether this upload has lost its content, which is the file. */
  lacks({ name, size, lastModified }: File) {
    return (
      !this.file &&
      !this.state.id &&
      this.name === name &&
      this.size === size &&
      this.modified === lastModified
    );
  }

  cancel() {
    this.#cancelled.abort();
  }

  toJSON(): SavedUpload {
    const { name, size, key, photo, modified, begun, sha256 } = this;
    return { name, size, id: this.state.id, key, photo, modified, begun, sha256 };
  }

  async #upload(file: File) {
    const { signal } = this.#cancelled;
    const earlier = [...interrupted].find((each) => each.lacks(file));
    if (earlier && interrupted.delete(earlier)) this.begun ||= earlier.begun;
    for (let attempt = 0, failures = 0, furthest = 0; !signal.aborted; attempt++) {
      try {
        await file.slice(0, 1).arrayBuffer(); // fails for a folder, and for a file that has changed
        const id = await this.#send(file, (received) => {
          if (received > furthest) [attempt, failures, furthest] = [0, 0, received];
        });
        this.begun = "";
        return this.set({ id, waiting: false });
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof RequestError)) {
          return this.set({
            error: _(
              "This file cannot be read. If it has changed, attach it again. Send a folder as a zip file.",
            ),
          });
        }
        if (!chat.state.failure) failures += 1;
        const isElsewhere = error.status === 410; // another process of the server has the beginning
        if (isElsewhere) this.begun = "";
        if (!(error.isOutage || isElsewhere) || failures > FAILURES_MAX)
          return this.set({ error: error.message });
        this.set({ waiting: true });
        await backOff(attempt, error);
      }
    }
  }

  /** Sends what the server lacks, and resolves to the file's id. */
  async #send(file: File, onReceived: (received: number) => void) {
    const address = `api/uploads?name=${encodeURIComponent(file.name)}${this.photo ? "&photo=1" : ""}`;
    if (file.size <= WHOLE_BYTES_MAX) return (await this.#post(address, file)).id;
    const nothing = new Blob([], { type: file.type });
    let received = 0;
    if (this.begun) ({ received } = await this.#post(`api/uploads/${this.begun}?offset=0`, nothing));
    else {
      this.begun = (await this.#post(`${address}&size=${file.size}`, nothing)).id;
      uploads.set({});
    }
    while (received < file.size) {
      onReceived(received);
      const part = file.slice(received, received + PART_BYTES);
      ({ received } = await this.#post(`api/uploads/${this.begun}?offset=${received}`, part, received));
    }
    return this.begun;
  }

  /** Unlike fetch, XMLHttpRequest reports progress. */
  async #post(address: string, part: Blob, offset = 0): Promise<{ id: string; received: number }> {
    const { signal } = this.#cancelled;
    signal.throwIfAborted();
    const post = new XMLHttpRequest();
    const abort = () => post.abort();
    let stalled = setTimeout(abort, STALLED_SECONDS * 1000);
    post.upload.onprogress = ({ loaded }) => {
      clearTimeout(stalled);
      stalled = setTimeout(abort, STALLED_SECONDS * 1000);
      if (loaded > 0) this.set({ sent: offset + loaded, waiting: false });
    };
    signal.addEventListener("abort", abort);
    post.open("POST", address);
    post.setRequestHeader("Content-Type", part.type || "application/octet-stream");
    await new Promise((resolve) => {
      post.onloadend = resolve;
      post.send(part);
    });
    clearTimeout(stalled);
    signal.removeEventListener("abort", abort);
    if (post.status === 0) throw noConnection();
    return readResponse(post.status, post.responseText, post.getResponseHeader("Retry-After"));
  }
}
