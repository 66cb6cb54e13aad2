// Keeps a list or a thread current while it is on the screen.

import { useLayoutEffect, useState } from "preact/hooks";
import type { Queries } from "../action_types";
import { actions, query } from "../actions";
import { RequestError } from "../api";
import { chat } from "../chat";
import { overview } from "../overview";
import { _ } from "../texts";

const RETRY_MS = 5000;
const TYPING_MS = 250;
/** The failure of a query whose earlier result was taken back. */
const GONE = "gone";

/**
 * The result of a query. After an outage the earlier one stays; after a refusal it does not.
 * @param data null reads nothing
 */
export function useQuery<Name extends keyof Queries>(
  name: Name,
  data: Queries[Name]["data"] | null,
  { isLive }: { isLive?: boolean } = {},
) {
  const [state, setState] = useState({
    result: undefined as Queries[Name]["result"] | undefined,
    failure: "",
  });
  useLayoutEffect(() => {
    if (!data) return;
    const asked = data;
    const ended = new AbortController();
    const { signal } = ended;
    let [timer, isReading, isOutdated, hasShown] = [0, false, false, false];
    async function read() {
      isOutdated = true;
      if (isReading || document.hidden || signal.aborted) return;
      clearTimeout(timer);
      [isReading, isOutdated] = [true, false];
      let mayPass = false;
      try {
        const result = await query(name, asked, { signal });
        if (!signal.aborted) setState({ result, failure: "" });
        hasShown = true;
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof RequestError)) throw error;
        mayPass = Boolean(error.isOutage || error.retryAfter);
        const { message } = error;
        setState((old) =>
          mayPass
            ? { result: old.result, failure: message }
            : { result: undefined, failure: hasShown ? GONE : message },
        );
      }
      isReading = false;
      if (isOutdated) void read();
      else if (mayPass) timer = setTimeout(read, RETRY_MS * (1 + Math.random()));
    }
    const revision = ({ screen }: typeof overview.state) => screen?.revisions.questions;
    const subscriptions = isLive
      ? [
          overview.subscribe((old) => revision(old) !== revision(overview.state) && read()),
          actions.subscribe((old) => old.done !== actions.state.done && read()),
          chat.subscribe((old) => old.news !== chat.state.news && read()),
        ]
      : [];
    document.addEventListener("visibilitychange", () => isOutdated && read(), { signal });
    void read();
    return () => {
      ended.abort();
      clearTimeout(timer);
      for (const unsubscribe of subscriptions) unsubscribe();
    };
  }, [JSON.stringify(data)]);
  return state;
}

/** The words of a search field, once the user pauses. */
export function useSettled(typed: string) {
  const [words, setWords] = useState(typed.trim());
  useLayoutEffect(() => {
    const timer = setTimeout(() => setWords(typed.trim()), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return words;
}

export function Progress({ result, failure }: { result: unknown; failure: string }) {
  if (!failure) return !result && <p class="quiet-text">{_("Loading…")}</p>;
  if (failure === GONE) return <p class="quiet-text">{_("This is no longer available.")}</p>;
  const text = result ? _("This may be out of date. {reason}", { reason: failure }) : failure;
  return (
    <p class="problem" role="alert">
      {text}
    </p>
  );
}
