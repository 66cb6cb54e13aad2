// Loads pages and the parts of submissions in the order of their urgency, and keeps the latest ones in memory.

import { useLayoutEffect, useState } from "preact/hooks";
import { RequestError, request } from "../api";
import { chat } from "../chat";
import { POLL_MS } from "./loading";

/** Lower ranks are sent first. */
export const RANKS = { file: 0, ahead: 1, page: 2, later: 3 };
const CHARACTERS_MAX = 24_000_000;
const RESPONSES_MAX = 200;
/** A hidden tab draws nothing. */
const DRAWING_MS_MAX = 300;

/** The least recently used response is the first. */
const kept: Map<string, { data: unknown; size: number }> = new Map();
const waiting: { rank: number; send: () => Promise<void> }[] = [];
let isSending = false;
let drawing: Promise<unknown> | undefined;
/** The browser keeps a picture ready for as long as an element has it. */
const prepared = new Image();
let decoded = Promise.resolve();
let session = new AbortController();

chat.subscribe(({ generation, language }) => {
  if (language !== chat.state.language) kept.clear();
  if (generation === chat.state.generation) return;
  kept.clear();
  prepared.removeAttribute("src");
  session.abort();
  session = new AbortController();
});

export type Wanted = {
  path: string;
  body: object;
  /** A kept response is shown only until a new one arrives. */
  canChange?: boolean;
};

function keyOf({ path, body }: Wanted) {
  return JSON.stringify([path, body]);
}

function keep(key: string, data: any) {
  const size = data.view?.root.data?.length ?? JSON.stringify(data).length;
  kept.delete(key);
  kept.set(key, { data, size: Math.max(size, CHARACTERS_MAX / RESPONSES_MAX) });
  let total = [...kept.values()].reduce((sum, each) => sum + each.size, 0);
  for (const [oldest, each] of kept) {
    if (total <= CHARACTERS_MAX) break;
    total -= each.size;
    kept.delete(oldest);
  }
  return data;
}

/** Has the browser read the picture that will be shown next. */
export function prepare(source: string | undefined) {
  if (!source) return;
  prepared.src = source;
  decoded = prepared.decode().catch(() => {}); // its page shows the error
}

/** Resolves when the browser can draw the picture. Asking it a second time would take further frames. */
export function decoding(picture: HTMLImageElement) {
  const isPrepared = picture.complete && picture.getAttribute("src") === prepared.getAttribute("src");
  return isPrepared ? decoded : picture.decode();
}

/** Sends nothing until the first page of a submission is drawn, because further pages would delay it. */
export function pauseUntil(drawn: Promise<unknown>) {
  drawing = Promise.race([drawn, new Promise((resolve) => setTimeout(resolve, DRAWING_MS_MAX))]);
}

/** The server gives a user one turn at a time, so the order is decided here. */
async function sendAll() {
  if (isSending) return;
  isSending = true;
  while (waiting.length > 0) {
    await drawing;
    waiting.sort((one, other) => one.rank - other.rank);
    await waiting.shift()?.send();
  }
  isSending = false;
}

/** Resolves to the response, or to null if `unwanted` is aborted before its turn. Throws a RequestError. */
export async function load(wanted: Wanted, rank: number, unwanted: AbortSignal): Promise<any> {
  const key = keyOf(wanted);
  const { signal } = session;
  const outdated = wanted.canChange ? kept.get(key) : undefined;
  const known = () => (kept.get(key) === outdated ? undefined : kept.get(key)?.data);
  async function read() {
    if (unwanted.aborted) return null;
    const data = known() ?? (await request(wanted.path, { body: { ...wanted.body, polls: true }, signal }));
    if (signal.aborted) return null;
    return data.isConverting ? data : keep(key, data);
  }
  if (known()) return read();
  const data = await new Promise<Awaited<ReturnType<typeof read>>>((resolve, reject) => {
    waiting.push({ rank, send: () => read().then(resolve, reject) });
    queueMicrotask(sendAll);
  });
  if (!data?.isConverting) return data;
  // Other pages are loaded while the server converts an office file.
  await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  return signal.aborted ? null : load(wanted, rank, unwanted);
}

/**
 * Like `useResponse`, but a kept response is there in the first render, and `data` never answers another request.
 */
export function useKept(wanted: Wanted | null, rank: number) {
  const nothing = { key: "", data: null as any, error: "" };
  const key = wanted ? keyOf(wanted) : "";
  const [attempt, setAttempt] = useState(0);
  const [state, setState] = useState(nothing);
  // Preact stores the effect. If that named `state`, each dropped page would keep its response.
  const hasResponse = Boolean(state.key);
  useLayoutEffect(() => {
    if (hasResponse) setState(nothing);
    if (!wanted) return;
    const controller = new AbortController();
    const { signal } = controller;
    load(wanted, rank, signal).then(
      (data) => signal.aborted || setState({ key, data, error: "" }),
      (error) => {
        if (!(error instanceof RequestError)) throw error;
        if (error.status >= 400 && error.status < 500) kept.delete(key);
        if (!signal.aborted) setState({ key, data: null, error: error.message });
      },
    );
    return () => controller.abort();
  }, [key, attempt]);
  const own = state.key === key ? state : nothing;
  const data = own.data ?? kept.get(key)?.data ?? null;
  const error = data ? "" : own.error;
  return { data, error, isLoading: Boolean(wanted && !data && !error), retry: () => setAttempt(attempt + 1) };
}
