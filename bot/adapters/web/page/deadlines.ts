// Where the present stands among the deadlines of a quiz. All times are the server's, unless noted.

import { useEffect, useState } from "preact/hooks";
import { serverNow } from "./chat";

const MINUTE_MS = 60_000;
/** The server dates a change later by the time that its request takes, which is less than this. */
const TRANSIT_MS = 45_000;

/**
 * The times of a change that is made now. `untilMs` is the next possible deadline. `changedMs` is by the device's
 * clock, and so early in its minute that a slow request does not make it late.
 * @param endsAt the end of the time limit
 */
export function timesOfChange(endsAt: number | null) {
  const now = serverNow();
  // Each minute may be the last one, because a deadline can move while the page is offline.
  const untilMs = Math.min(now - (now % MINUTE_MS) + MINUTE_MS, endsAt ?? Infinity);
  return { untilMs, changedMs: Date.now() - Math.max(0, now + TRANSIT_MS - untilMs) };
}

/** How many of the deadlines have passed. One long timer would stand still while the device sleeps. */
export function usePassed(deadlines: number[]) {
  const count = () => deadlines.filter((each) => each <= serverNow()).length;
  const [, setRendered] = useState(count);
  useEffect(() => {
    const timer = setInterval(() => setRendered(count()), 250);
    return () => clearInterval(timer);
  }, [deadlines]);
  return count();
}
