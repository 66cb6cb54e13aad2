// Uploads files one after another, and repeats an upload after a lost connection.

import { noConnection, RequestError, randomId, readResponse } from "./api.js";
import { backOff, chat } from "./chat.js";
import { keptFile } from "./kept_files.js";
import { Store } from "./store.js";
import { _ } from "./texts.js";

const STALLED_SECONDS = 45;
/** While the rest of the chat works. A proxy may cut off every upload of this size. */
const FAILURES_MAX = 4;

/** @typedef {{name: string, size: number, id: string, key?: string, photo?: boolean}} SavedUpload */

export const uploads = new Store({ ended: 0 });

/** @type {Promise<unknown>} */
let queue = Promise.resolve();

/**
 * `id` is the server's, once it has the file.
 * @extends {Store<{id: string, sent: number, waiting: boolean, error: string}>}
 */
export class Upload extends Store {
  #cancelled = new AbortController();
  /** Resolves when the file has an id or an error, or is cancelled. */
  settled = Promise.resolve();

  /**
   * @param {File | SavedUpload} source a file, or what is left of it after the page was reloaded
   * @param {boolean} [photo] it has no name of its own
   */
  constructor(source, photo = false) {
    super({ id: "", sent: 0, waiting: false, error: "" });
    this.name = source.name;
    this.size = source.size;
    const saved = source instanceof File ? null : source;
    this.photo = saved?.photo ?? photo;
    /** Finds the content in the browser's storage. */
    this.key = saved?.key ?? randomId();
    this.file = source instanceof File ? source : null;
    if (saved?.id) this.set({ id: saved.id });
    else this.start();
  }

  start() {
    this.set({ id: "", sent: 0, error: "" });
    this.settled = queue.then(async () => {
      this.file ??= await keptFile(this.key, this.name);
      if (this.file) await this.#upload(this.file);
      else this.set({ error: _("The upload was interrupted. Attach the file again.") });
      uploads.set({ ended: uploads.state.ended + 1 });
    });
    queue = this.settled;
  }

  cancel() {
    this.#cancelled.abort();
  }

  /** @returns {SavedUpload} */
  toJSON() {
    const { name, size, key, photo } = this;
    return { name, size, id: this.state.id, key, photo };
  }

  /** @param {File} file */
  async #upload(file) {
    const { signal } = this.#cancelled;
    for (let attempt = 0, failures = 0; !signal.aborted; attempt++) {
      try {
        await file.slice(0, 1).arrayBuffer(); // fails for a folder, and for a file that has changed
        return this.set({ id: (await this.#post(file)).id, waiting: false });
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
        if (!error.isOutage || failures > FAILURES_MAX) return this.set({ error: error.message });
        this.set({ sent: 0, waiting: true });
        await backOff(attempt, error);
      }
    }
  }

  /**
   * Unlike fetch, XMLHttpRequest reports progress.
   * @param {File} file
   * @returns {Promise<{id: string}>}
   */
  async #post(file) {
    const { signal } = this.#cancelled;
    signal.throwIfAborted();
    const post = new XMLHttpRequest();
    const abort = () => post.abort();
    let stalled = setTimeout(abort, STALLED_SECONDS * 1000);
    post.upload.onprogress = ({ loaded }) => {
      clearTimeout(stalled);
      stalled = setTimeout(abort, STALLED_SECONDS * 1000);
      this.set({ sent: loaded, waiting: false });
    };
    signal.addEventListener("abort", abort);
    post.open("POST", `api/uploads?name=${encodeURIComponent(file.name)}${this.photo ? "&photo=1" : ""}`);
    post.setRequestHeader("Content-Type", file.type || "application/octet-stream");
    await new Promise((resolve) => {
      post.onloadend = resolve;
      post.send(file);
    });
    clearTimeout(stalled);
    signal.removeEventListener("abort", abort);
    if (post.status === 0) throw noConnection();
    return readResponse(post.status, post.responseText, post.getResponseHeader("Retry-After"));
  }
}
