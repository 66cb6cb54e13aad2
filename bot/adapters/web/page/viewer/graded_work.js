// A submission in the panel, below the list of its comments. Each place in the list scrolls to its pin.

import { icon } from "../icons.js";
import { Spans } from "../spans.js";
import { _ } from "../texts.js";
import { html, useState } from "../ui.js";
import { Work } from "./work.js";

/** @import { Comments, ItemPart } from "./view.js" */

/** @param {{item: string, parts: ItemPart[], comments?: Comments | null, atReport?: boolean, atMark?: string}} props */
export function GradedWork({ item, parts, comments, atReport, atMark }) {
  const first = atMark ? { id: atMark, at: 0 } : null;
  const [shown, show] = useState(/** @type {{id: string, at: number} | null} */ (first));
  return html`
    ${comments && html`<${CommentList} item=${item} comments=${comments} onShow=${show} />`}
    <${Work} item=${item} parts=${parts} marks=${comments?.marks} shown=${shown} atReport=${atReport} />`;
}

/** @param {{item: string, comments: Comments, onShow: (shown: {id: string, at: number}) => void}} props */
function CommentList({ item, comments: { marks, sum, feedback, note }, onShow }) {
  const rows = marks.map(
    ({ id, label, points, content, places }) => html`<li data-sign=${Math.sign(points)}>
      <span class="pin">${label}</span>
      <div>
        <${Spans} spans=${content} />
        ${places.map(({ words }, at) => html`<button type="button" onClick=${() => onShow({ id, at })}>${words}</button>`)}
      </div>
    </li>`,
  );
  return html`<div class="work-comments">
    <details class="fold" open>
      <summary>${icon("next")}${_("Comments")} (${marks.length}) · ${sum.at(-1)?.[1]}</summary>
      <div class="comment-list" tabindex="0" role="group" aria-label=${_("Score")}>
        ${note && html`<p><strong>${note}</strong></p>`}
        <ol role="list" aria-label=${_("Comments")}>${rows}</ol>
        <${Spans} spans=${feedback} />
        <dl>${sum.map(([label, amount]) => html`<dt>${label}</dt><dd>${amount}</dd>`)}</dl>
      </div>
    </details>
    <a class="button" href="api/view/download?item=${item}&comments=yes" download="${item}.pdf"
      aria-label=${_("PDF with comments")} title=${_("PDF with comments")}>${icon("download")}PDF</a>
  </div>`;
}
