// The time until a deadline, which the page counts down itself. The steps are those of `Calendar.time_left`.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { serverNow } from "./chat";
import { _, locale } from "./texts";

const MINUTE_MS = 60_000;

function timeLeft(deadline: number) {
  const now = serverNow();
  const minutes = Math.floor(Math.abs(deadline - now) / MINUTE_MS);
  // A deadline is ahead until its minute ends.
  const isAhead = Math.floor(now / MINUTE_MS) <= Math.floor(deadline / MINUTE_MS);
  if (minutes < 1) return isAhead ? _("in less than a minute") : _("less than a minute ago");
  const [size, unit] =
    minutes < 120
      ? ([1, "minute"] as const)
      : minutes < 2880
        ? ([60, "hour"] as const)
        : ([1440, "day"] as const);
  const count = Math.floor(minutes / size);
  return new Intl.RelativeTimeFormat(locale()).format(isAhead ? count : -count, unit);
}

/** A message of the conversation has its time beside it, and stays as it was `written`. */
export function Countdown({ deadline, written }: { deadline: number; written: string }) {
  const element = useRef<HTMLElement>(null);
  const [counted, setCounted] = useState("");
  useLayoutEffect(() => {
    if (element.current?.closest("#history")) return;
    const count = () => setCounted(timeLeft(deadline));
    const timer = setInterval(count, 1000);
    count();
    return () => clearInterval(timer);
  }, [deadline]);
  const text = counted || written;
  // A screen reader must not announce each minute.
  return (
    <span ref={element} key={text} aria-live="off">
      {text}
    </span>
  );
}
