// Requests of the panel, and what it shows while they wait or after they fail.

import { RequestError, request } from "../api.js";
import { _ } from "../texts.js";
import { html, useEffect, useState } from "../ui.js";

/** The browser has six connections, which the chat needs too, and the server takes a user's requests in turn. */
const BACKGROUND_REQUESTS_MAX = 2;
export const POLL_MS = 400;

/** @type {Promise<unknown>[]} */
const lanes = Array.from({ length: BACKGROUND_REQUESTS_MAX }, () => Promise.resolve());

/**
 * @param {() => Promise<unknown>} send
 */
function inBackground(send) {
  const sent = /** @type {Promise<unknown>} */ (lanes.shift()).then(send);
  lanes.push(sent.catch(() => {}));
  return sent;
}

/**
 * The response to a request, which is sent again when its body changes. Meanwhile `data` is the earlier one.
 * @param {string} path
 * @param {object | null} body null sends nothing
 * @param {boolean} [isBackground] it waits for earlier such requests
 * @returns {{data: any, asked: any, error: string, isLoading: boolean, retry: () => void}}
 *   `asked` is the body that `data` answers
 */
export function useResponse(path, body, isBackground = false) {
  const [attempt, setAttempt] = useState(0);
  const [state, setState] = useState({
    key: "",
    data: /** @type {unknown} */ (null),
    asked: body,
    error: "",
  });
  const key = JSON.stringify([body, attempt]);
  useEffect(() => {
    if (!body) return;
    const controller = new AbortController();
    const { signal } = controller;
    /** @returns {Promise<unknown>} */
    const send = async () => {
      const data = await request(path, { body, signal });
      if (!data.isConverting) return data;
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      return signal.aborted ? null : send();
    };
    (isBackground ? inBackground(send) : send()).then(
      (data) => signal.aborted || setState({ key, data, asked: body, error: "" }),
      (error) => {
        if (!(error instanceof RequestError)) throw error;
        if (!signal.aborted) setState((old) => ({ ...old, key, error: error.message }));
      },
    );
    return () => controller.abort();
  }, [key]);
  const isLoading = body !== null && state.key !== key;
  return { ...state, error: isLoading ? "" : state.error, isLoading, retry: () => setAttempt(attempt + 1) };
}

/** @param {{response: Omit<ReturnType<typeof useResponse>, "asked">}} props */
export function Status({ response: { data, error, isLoading, retry } }) {
  return html`<div role="status" class=${error || !data ? "panel-status" : "visually-hidden"}>
    ${isLoading && html`<p class="loading">${_("Loading…")}</p>`}
    ${error && html`<p>${error}</p><${Retry} onRetry=${retry} />`}
  </div>`;
}

/**
 * It disappears when it is pressed, so it leaves the focus in the panel.
 * @param {{onRetry: () => void}} props
 */
export function Retry({ onRetry }) {
  /** @param {Event & {currentTarget: HTMLElement}} event */
  function onClick({ currentTarget }) {
    /** @type {HTMLElement | null} */ (currentTarget.closest(".panel-body, .panel"))?.focus();
    onRetry();
  }
  return html`<button type="button" class="button" onClick=${onClick}>${_("Try again")}</button>`;
}
