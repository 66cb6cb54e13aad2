// Requests of the panel, and what it shows while they wait or after they fail.

import { useEffect, useState } from "preact/hooks";
import { RequestError, request } from "../api";
import { _ } from "../texts";

/** The browser has six connections, which the chat needs too, and the server takes a user's requests in turn. */
const BACKGROUND_REQUESTS_MAX = 2;
export const POLL_MS = 400;

const lanes: Promise<unknown>[] = Array.from({ length: BACKGROUND_REQUESTS_MAX }, () => Promise.resolve());

function inBackground(send: () => Promise<unknown>) {
  const sent = (lanes.shift() as Promise<unknown>).then(send);
  lanes.push(sent.catch(() => {}));
  return sent;
}

/**
 * The response to a request, which is sent again when its body changes. Meanwhile `data` is the earlier one.
 * @param body null sends nothing
 * @param isBackground it waits for earlier such requests
 * @returns `asked` is the body that `data` answers
 */
export function useResponse(
  path: string,
  body: object | null,
  isBackground: boolean = false,
): { data: any; asked: any; error: string; isLoading: boolean; retry: () => void } {
  const [attempt, setAttempt] = useState(0);
  const [state, setState] = useState({
    key: "",
    data: null as unknown,
    asked: body,
    error: "",
  });
  const key = JSON.stringify([body, attempt]);
  useEffect(() => {
    if (!body) return;
    const controller = new AbortController();
    const { signal } = controller;
    const send = async (): Promise<unknown> => {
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

export function Status({
  response: { data, error, isLoading, retry },
}: {
  response: Omit<ReturnType<typeof useResponse>, "asked">;
}) {
  return (
    <div role="status" class={error || !data ? "panel-status" : "visually-hidden"}>
      {isLoading && <p class="loading">{_("Loading…")}</p>}
      {error && (
        <>
          <p>{error}</p>
          <Retry onRetry={retry} />
        </>
      )}
    </div>
  );
}

/** It disappears when it is pressed, so it leaves the focus in the panel. */
export function Retry({ onRetry }: { onRetry: () => void }) {
  function onClick({ currentTarget }: Event & { currentTarget: HTMLElement }) {
    (currentTarget.closest(".panel-body, .panel") as HTMLElement | null)?.focus();
    onRetry();
  }
  return (
    <button type="button" class="button" onClick={onClick}>
      {_("Try again")}
    </button>
  );
}
