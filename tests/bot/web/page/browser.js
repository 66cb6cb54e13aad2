// Runs the page's own modules without a browser. A test plays the server and moves the clock.

import assert from "node:assert/strict";
import { webcrypto } from "node:crypto";
import { createContext, runInContext, Script } from "node:vm";
import { build } from "vite";

// Each tab needs modules and globals of its own, so it runs this script in its own context.
const [{ output }] = await build({
  configFile: false,
  logLevel: "error",
  build: {
    write: false,
    minify: false,
    lib: { entry: `${import.meta.dirname}/modules.js`, formats: ["iife"], name: "page" },
  },
});
const MODULES = new Script(output[0].code);
const LIMITS = { textCharacters: 20_000, files: 50, fileBytes: 100 * 2 ** 20, syncs: false };

/** A copy without the prototypes of a tab, which `assert.deepEqual` would compare too. */
export const plain = (value) => JSON.parse(JSON.stringify(value));

/** Like that of a browser, it has its entries as properties. */
class Storage {
  getItem(name) {
    return this[name] ?? null;
  }

  setItem(name, text) {
    this[name] = text;
  }

  removeItem(name) {
    delete this[name];
  }
}

/** What the tabs of one profile share: the clock, the storage, and the session at the server. */
export class Browser {
  now = Date.parse("2037-11-06T12:00:00Z");
  localStorage = new Storage();
  timers = new Map();
  locks = new Set();
  /** The encryptions that have not finished. */
  work = new Set();
  #sessions = 0;

  constructor(user = "ada") {
    this.beginSession(user);
  }

  /** A tab learns of it with its next snapshot. Without a user, the session has ended without a sign-out. */
  beginSession(user) {
    const keyOf = (text) => (user ? btoa(text.padEnd(32)) : "");
    const owner = `session ${++this.#sessions}`;
    this.session = { user, owner, hasEnded: !user, storageKey: keyOf(user), sessionKey: keyOf(owner) };
  }

  /** A tab with the modules that send and keep the user's work, started as `app.tsx` does. */
  async open(sessionStorage = new Storage()) {
    const tab = new Tab(this, sessionStorage);
    for (const name of ["chat", "actions", "outbox", "saves", "draft", "unsent", "deadlines"])
      Object.assign(tab, await tab.load(name));
    tab.keepUnsent();
    void tab.follow();
    await this.idle();
    return tab;
  }

  /** Resolves when all tabs wait for the test: for a response, or for the clock. */
  async idle() {
    do {
      await Promise.allSettled(this.work);
      await new Promise(setImmediate);
    } while (this.work.size > 0);
  }

  /** Runs the timers that are due in this time. */
  async wait(seconds) {
    const end = this.now + seconds * 1000;
    for (;;) {
      await this.idle();
      const [first] = [...this.timers].sort(([, one], [, other]) => one.at - other.at);
      if (!first || first[1].at > end) break;
      this.timers.delete(first[0]);
      this.now = Math.max(this.now, first[1].at);
      first[1].run();
    }
    this.now = end;
  }
}

/** The exports of a module that needs no chat. */
export function load(name) {
  return new Tab(new Browser(), new Storage()).load(name);
}

class Tab {
  /** The requests that wait for the test's response, the oldest first. */
  #open = [];
  #events = new EventTarget();
  #locks = [];
  #isClosed = false;
  #browser;
  #globals;

  constructor(browser, sessionStorage) {
    this.#browser = browser;
    const encrypting =
      (name) =>
      (...values) => {
        const result = webcrypto.subtle[name](...values).finally(() => browser.work.delete(result));
        browser.work.add(result);
        return result;
      };
    const subtle = Object.fromEntries(
      ["importKey", "encrypt", "decrypt"].map((name) => [name, encrypting(name)]),
    );
    const locks = {
      request: async (name) => this.#locks.push(name) && browser.locks.add(name),
      query: async () => ({ held: [...browser.locks].map((name) => ({ name })) }),
    };
    this.#globals = createContext({
      ...{ AbortController, TextDecoder, TextEncoder, atob, btoa, queueMicrotask, sessionStorage },
      File: class {},
      localStorage: browser.localStorage,
      location: { pathname: "/class/" },
      navigator: { languages: ["en-GB"], locks },
      document: { documentElement: { lang: "en" }, addEventListener() {} },
      crypto: { subtle, getRandomValues: (array) => webcrypto.getRandomValues(array) },
      addEventListener: (type, listener) => this.#events.addEventListener(type, listener),
      fetch: (path, options) => this.#fetch(path, options),
      setTimeout: (run, milliseconds = 0) => {
        const id = Symbol();
        browser.timers.set(id, { at: browser.now + milliseconds, run: () => this.#isClosed || run() });
        return id;
      },
      clearTimeout: (id) => browser.timers.delete(id),
    });
    runInContext("Date", this.#globals).now = () => browser.now;
    MODULES.runInContext(this.#globals);
  }

  load(name) {
    return this.#globals.load(name);
  }

  #fetch(path, { body, signal }) {
    const browser = this.#browser;
    return new Promise((resolve, reject) => {
      const end = (finish) => {
        this.#open = this.#open.filter((each) => each !== request);
        if (!this.#isClosed) finish();
        return browser.idle();
      };
      const request = {
        path,
        body: body && JSON.parse(body),
        respond: (content = {}, status = 200, headers = {}) => {
          const text = typeof content === "string" ? content : JSON.stringify(content);
          return end(() => resolve({ status, headers: new Map(Object.entries(headers)), text: () => text }));
        },
        lose: () => end(() => reject(new TypeError("Failed to fetch"))),
      };
      signal.addEventListener("abort", request.lose);
      const chat = { language: "en", texts: {}, messages: [], limits: LIMITS, moment: browser.now * 1000 };
      if (path === "api/chat")
        request.respond({ ...chat, zones: { own: "", course: "" }, ...browser.session });
      else if (path === "api/messages?before=1") request.respond();
      else if (!path.startsWith("api/events")) this.#open.push(request);
    });
  }

  /** The requests that are on their way, without those by which the page follows the chat. */
  async requests() {
    await this.#browser.idle();
    return [...this.#open];
  }

  /** The only request that is on its way. It has `path`, `body`, `respond` and `lose`. */
  async request() {
    const requests = await this.requests();
    assert.equal(requests.length, 1, JSON.stringify(requests));
    return requests[0];
  }

  /** Types the message and sends it. */
  send(text, files = []) {
    this.draft.set({ text, files });
    this.sendDraft();
  }

  /** Whether the browser would ask before it closes the tab. */
  asksBeforeClosing() {
    return !this.#events.dispatchEvent(new Event("beforeunload", { cancelable: true }));
  }

  async close() {
    this.#events.dispatchEvent(new Event("pagehide"));
    await this.#browser.idle();
    this.#isClosed = true;
    for (const name of this.#locks) this.#browser.locks.delete(name);
  }

  async reload() {
    await this.close();
    return this.#browser.open(this.#globals.sessionStorage);
  }
}

/** An attached file whose upload goes on until the test calls `finish`. */
export async function upload(tab, name) {
  const { uploads } = await tab.load("uploads");
  return {
    name,
    state: {},
    starts: 1,
    start() {
      this.state = {};
      this.starts += 1;
    },
    finish(state) {
      this.state = state;
      uploads.set({});
    },
    cancel() {},
  };
}
