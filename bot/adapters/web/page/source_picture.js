// A quote of the tutor as it looks on its slide or page. The reader's route draws it, and decides whether it
// needs a picture. Until then, and if it fails, the quote is text.

import { openPanel } from "./side.js";
import { Spans } from "./spans.js";
import { _ } from "./texts.js";
import { html, useEffect, useRef, useState } from "./ui.js";
import { useResponse } from "./viewer/loading.js";
import { loadStyles } from "./viewer/styles.js";

/** @import { Span } from "./protocol.js" */

await loadStyles(new URL("source_picture.css", import.meta.url));

/** @param {{block: {item: string, page: number, excerpt: string, highlights: string[], source: string, quote: Span[]}}} props */
export function SourcePicture({ block: { item, page, excerpt, highlights, source, quote } }) {
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const [isSeen, setSeen] = useState(false);
  const [hasText, setText] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (all) => all.some((each) => each.isIntersecting) && setSeen(true),
    );
    observer.observe(/** @type {HTMLElement} */ (frame.current));
    return () => observer.disconnect();
  }, []);
  const wanted = { item, page, excerpt, quotes: highlights, polls: true };
  const root = useResponse("api/view/content", isSeen ? wanted : null, true).data?.view.root;
  const isDrawn = root?.kind === "excerpt" && Boolean(root.data);
  /** @param {{currentTarget: Element}} event */
  const open = ({ currentTarget }) =>
    openPanel({ document: { item, version: "", quotes: highlights, position: 0, page } }, currentTarget);
  return html`
    <figure class="source-picture ${isDrawn ? "drawn" : ""}" ref=${frame}>
      <figcaption>
        <span>${source}</span>
        ${isDrawn && html`<button type="button" aria-pressed=${hasText} onClick=${() => setText(!hasText)}>${_("As text")}</button>`}
      </figcaption>
      ${isDrawn && !hasText && html`<button type="button" aria-label=${_("Open in the reader")} onClick=${open}><img src=${root.data} width=${root.width} height=${root.height} alt="" /></button>`}
      <div class="text ${isDrawn && !hasText ? "visually-hidden" : ""}"><${Spans} spans=${quote} /></div>
    </figure>`;
}
