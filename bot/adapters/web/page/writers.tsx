// Who is writing a timed quiz. The list is read again every few seconds while it is on the screen.

import { useEffect, useRef, useState } from "preact/hooks";
import { query } from "./actions";
import { RequestError } from "./api";
import { Listing } from "./listing";
import type { Button } from "./protocol";
import { type Controls, ReplyButton } from "./reply_button";
import { _ } from "./texts";

const READ_MILLISECONDS = 3000;

export function Writers({
  block,
  controls,
}: {
  block: import("./action_types").Writers;
  controls: Controls;
}) {
  const [{ summary, rows, more, buttons }, setShown] = useState(block);
  const [failure, setFailure] = useState("");
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    let [isInView, isReading] = [false, false];
    async function read() {
      if (!isInView || isReading || document.hidden) return;
      isReading = true;
      try {
        setShown(await query("quiz_writers", block.request));
        setFailure("");
      } catch (error) {
        if (!(error instanceof RequestError)) throw error;
        setFailure(_("This list is not current: {reason}", { reason: error.message }));
      }
      isReading = false;
    }
    const observer = new IntersectionObserver((changes) => {
      isInView = Boolean(changes.at(-1)?.isIntersecting);
      void read();
    });
    if (element.current) observer.observe(element.current);
    const timer = setInterval(read, READ_MILLISECONDS);
    return () => {
      observer.disconnect();
      clearInterval(timer);
    };
  }, [block]);
  return (
    <div ref={element} class="writers" aria-live="off">
      <p class="text" key={failure || summary}>
        {failure || summary}
      </p>
      <div class="buttons">
        {buttons.map((each: Button) => (
          <ReplyButton key={each.data} button={each} controls={controls} />
        ))}
      </div>
      <Listing block={{ rows, heading: "" }} controls={{ ...controls, offers: () => true }} isLive />
      {more.length > 0 && (
        <p class="text quiet-text" key={more[0]}>
          {more}
        </p>
      )}
    </div>
  );
}
