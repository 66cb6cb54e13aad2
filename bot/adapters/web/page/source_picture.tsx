// A quote of the tutor as it looks on its slide or page. The reader's route draws it, and decides whether it
// needs a picture. Until then, and if it fails, the quote is text.

import { useEffect, useRef, useState } from "preact/hooks";
import type { Span } from "./protocol";
import { openPanel } from "./side";
import { Spans } from "./spans";
import { _ } from "./texts";
import { useResponse } from "./viewer/loading";
import "./source_picture.css";

export function SourcePicture({
  block: { item, page, excerpt, highlights, source, quote },
}: {
  block: { item: string; page: number; excerpt: string; highlights: string[]; source: string; quote: Span[] };
}) {
  const frame = useRef<HTMLElement>(null);
  const [isSeen, setSeen] = useState(false);
  const [hasText, setText] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (all) => all.some((each) => each.isIntersecting) && setSeen(true),
    );
    observer.observe(frame.current as HTMLElement);
    return () => observer.disconnect();
  }, []);
  const wanted = { item, page, excerpt, quotes: highlights, polls: true };
  const root = useResponse("api/view/content", isSeen ? wanted : null, true).data?.view.root;
  const isDrawn = root?.kind === "excerpt" && Boolean(root.data);
  const open = ({ currentTarget }: { currentTarget: Element }) =>
    openPanel({ document: { item, version: "", quotes: highlights, position: 0, page } }, currentTarget);
  return (
    <figure class={`source-picture ${isDrawn ? "drawn" : ""}`} ref={frame}>
      <figcaption>
        <span>{source}</span>
        {isDrawn && (
          <button type="button" aria-pressed={hasText} onClick={() => setText(!hasText)}>
            {_("As text")}
          </button>
        )}
      </figcaption>
      {isDrawn && !hasText && (
        <button type="button" aria-label={_("Open in the reader")} onClick={open}>
          <img src={root.data} width={root.width} height={root.height} alt="" />
        </button>
      )}
      <div class={`text ${isDrawn && !hasText ? "visually-hidden" : ""}`}>
        <Spans spans={quote} />
      </div>
    </figure>
  );
}
