// Requests to the server. PROTOCOL.md lists them.

import { _ } from "./texts";

export const TIMEOUT_SECONDS = 35;

/** Sent with each request, so that the server notices a page that comes from another process. */
export const shown = { cursor: "" };

/** The responses that this device keeps. They replace the server's in an outage, and always on the offline page. */
export const kept = {
  response: async (_path: string, _body: unknown): Promise<unknown> => undefined,
  isOnlySource: false,
};

export class RequestError extends Error {
  status;
  retryAfter;

  /**
   * @param message for the user
   * @param status 0 if no response arrived
   * @param retryAfter in seconds, if the server has named them
   */
  constructor(message: string, status: number, retryAfter: number = 0) {
    super(message);
    this.status = status;
    this.retryAfter = retryAfter;
  }

  /** The server or the way to it is down, so the same request can succeed later. */
  get isOutage() {
    return [0, 408, 502, 503, 504].includes(this.status);
  }
}

/** crypto.randomUUID() needs HTTPS. */
export function randomId() {
  return crypto.getRandomValues(new Uint32Array(4)).join("-").padEnd(16, "-");
}

export function noConnection() {
  return new RequestError(_("There is no connection to the server."), 0);
}

/** The body of a successful response. Throws a RequestError for any other, such as a proxy's error page. */
export function readResponse(status: number, text: string, retryAfter: string | null) {
  let body: any;
  try {
    body = JSON.parse(text);
  } catch {
    if (status < 300) throw noConnection(); // the sign-in page of a wireless network
  }
  if (status < 300) return body;
  const message = body?.error ?? _("The server answered with error {status}. Try again later.", { status });
  throw new RequestError(message, status, Number(retryAfter) || 0);
}

type Options = {
  /** Is sent as JSON, with POST. */
  body?: unknown;
  headers?: Record<string, string>;
  /** Ends the request like a lost connection. */
  signal?: AbortSignal;
};

/**
 * The status and the JSON of a successful response. Throws a RequestError.
 * @param path relative to the page
 */
export async function exchange(
  path: string,
  { body, headers: added, signal }: Options = {},
): Promise<{ status: number; body: any }> {
  const controller = new AbortController();
  const abort = () => controller.abort();
  const timer = setTimeout(abort, TIMEOUT_SECONDS * 1000);
  signal?.addEventListener("abort", abort);
  if (signal?.aborted) abort();
  const get = { headers: { "Homeroom-Cursor": shown.cursor, ...added } };
  const post = {
    method: "POST",
    headers: { ...get.headers, "Content-Type": "application/json" },
    body: JSON.stringify(body),
  };
  try {
    const response = await fetch(path, { signal: controller.signal, ...(body === undefined ? get : post) });
    const { status, headers } = response;
    return { status, body: readResponse(status, await response.text(), headers.get("Retry-After")) };
  } catch (error) {
    throw error instanceof RequestError ? error : noConnection();
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/**
 * The JSON of a successful response. Throws a RequestError.
 * @param path relative to the page
 */
export async function request(path: string, options?: Options): Promise<any> {
  try {
    if (kept.isOnlySource) throw noConnection();
    return (await exchange(path, options)).body;
  } catch (error) {
    const isOutage = error instanceof RequestError && error.isOutage && !options?.signal?.aborted;
    const stored = isOutage && (await kept.response(path, options?.body));
    if (stored) return stored;
    throw error;
  }
}
