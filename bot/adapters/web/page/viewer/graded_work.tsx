// A submission in the panel, below the list of its comments. Each place in the list scrolls to its pin.

import { useState } from "preact/hooks";
import { icon } from "../icons";
import { Spans } from "../spans";
import { _ } from "../texts";
import type { Comments, ItemPart } from "./view";
import { Work } from "./work";

export function GradedWork({
  item,
  parts,
  comments,
  atReport,
  atMark,
}: {
  item: string;
  parts: ItemPart[];
  comments?: Comments | null;
  atReport?: boolean;
  atMark?: string;
}) {
  const first = atMark ? { id: atMark, at: 0 } : null;
  const [shown, show] = useState<{ id: string; at: number } | null>(first);
  return (
    <>
      {comments && <CommentList item={item} comments={comments} onShow={show} />}
      <Work item={item} parts={parts} marks={comments?.marks} shown={shown} atReport={atReport} />
    </>
  );
}

function CommentList({
  item,
  comments: { marks, sum, feedback, note },
  onShow,
}: {
  item: string;
  comments: Comments;
  onShow: (shown: { id: string; at: number }) => void;
}) {
  const rows = marks.map(({ id, label, points, content, places }) => (
    <li data-sign={Math.sign(points)}>
      <span class="pin">{label}</span>
      <div>
        <Spans spans={content} />
        {places.map(({ words }, at) => (
          <button type="button" onClick={() => onShow({ id, at })}>
            {words}
          </button>
        ))}
      </div>
    </li>
  ));
  return (
    <div class="work-comments">
      <details class="fold" open>
        <summary>
          {icon("next")}
          {_("Comments")} ({marks.length}) · {sum.at(-1)?.[1]}
        </summary>
        <div class="comment-list" tabindex={0} role="group" aria-label={_("Score")}>
          {note && (
            <p>
              <strong>{note}</strong>
            </p>
          )}
          <ol role="list" aria-label={_("Comments")}>
            {rows}
          </ol>
          <Spans spans={feedback} />
          <dl>
            {sum.map(([label, amount]) => (
              <>
                <dt>{label}</dt>
                <dd>{amount}</dd>
              </>
            ))}
          </dl>
        </div>
      </details>
      <a
        class="button"
        href={`api/view/download?item=${item}&comments=yes`}
        download={`${item}.pdf`}
        aria-label={_("PDF with comments")}
        title={_("PDF with comments")}
      >
        {icon("download")}PDF
      </a>
    </div>
  );
}
