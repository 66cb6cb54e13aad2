// The countdown of a quiz with a time limit. The nodes decide when the time is up; this only shows it.

import { useEffect, useState } from "preact/hooks";
import { serverNow } from "./chat";
import { icon } from "./icons";
import { _ } from "./texts";

const TICK_MILLISECONDS = 250;
const WARNING_SECONDS = 300;
const LAST_SECONDS = 60;

function clockText(seconds: number) {
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return (parts[0] ? parts : parts.slice(1)).map((each, at) => `${each}`.padStart(at ? 2 : 1, "0")).join(":");
}

/** Screen readers announce only the remark, which changes a few times. */
export function Countdown({ endsAt, lostTime }: { endsAt: number; lostTime: string }) {
  const left = () => Math.max(0, Math.ceil((endsAt - serverNow()) / 1000));
  const [, setRendered] = useState(left);
  useEffect(() => {
    const timer = setInterval(() => setRendered(left()), TICK_MILLISECONDS);
    return () => clearInterval(timer);
  }, [endsAt]);
  const seconds = left();
  let remark = "";
  if (seconds === 0) remark = _("Time is up. Your saved answers count.");
  else if (seconds <= LAST_SECONDS) remark = _("Last minute");
  else if (seconds <= WARNING_SECONDS) remark = _("Under 5 minutes");
  return (
    <div class={`quiz-clock ${seconds <= LAST_SECONDS ? "ending" : ""}`}>
      {seconds > 0 && (
        <span role="timer" aria-live="off">
          {icon("clock")}
          <strong key={seconds}>{_("{time} left", { time: clockText(seconds) })}</strong>
        </span>
      )}
      <span role="alert">
        <span key={remark + lostTime}>
          {remark} {seconds === 0 && lostTime}
        </span>
      </span>
    </div>
  );
}
