// Keeps an open document from showing what has been taken back.

import { useEffect, useRef } from "preact/hooks";
import { RequestError, request } from "../api";
import { chat } from "../chat";
import type { MessageFile } from "../protocol";
import { useStore } from "../store";

const RETRY_MS = 5000;

/**
 * Closes the document if it or its grade is gone, and reads it again if it has changed.
 * @param file the document, if it is a single file
 * @param response the document, if it is an item
 */
export function useRetractions(
  file: MessageFile | null,
  response: ReturnType<typeof import("./loading").useResponse>,
  close: () => void,
) {
  const { takenBack, messages } = useStore(chat);
  const checked = useRef(takenBack);
  const body = file ? file.stored && { item: file.stored.item } : response.data && response.asked;
  useEffect(() => {
    if (!body || takenBack <= checked.current) return;
    const ended = new AbortController();
    let timer = 0;
    async function check() {
      try {
        const current = await request("api/view/item", { body, signal: ended.signal });
        checked.current = takenBack;
        if (file) return;
        if (response.data.comments && !current.comments) close();
        else if (JSON.stringify(current) !== JSON.stringify(response.data)) response.retry();
      } catch (error) {
        if (ended.signal.aborted) return;
        if (!(error instanceof RequestError)) throw error;
        if (error.isOutage || error.retryAfter) timer = setTimeout(check, RETRY_MS);
        else close();
      }
    }
    void check();
    return () => {
      ended.abort();
      clearTimeout(timer);
    };
  }, [takenBack, Boolean(body)]);
  const hasLeftChat = messages.some(
    ({ id, isRevised, files }) =>
      isRevised && files.length === 0 && file?.url.startsWith(`api/messages/${id}/`),
  );
  useEffect(() => void (hasLeftChat && close()), [hasLeftChat]);
}
