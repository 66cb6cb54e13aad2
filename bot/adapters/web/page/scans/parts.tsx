// What the steps share: pictures, the words for findings, and a dialog.

import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Paper } from "../action_types";
import { IconButton } from "../icons";
import { _ } from "../texts";
import type { Exam } from "./exam";

const RETRY_MS = 3000;

export const button = (label: string, onClick: () => unknown, look = "") => (
  <button type="button" key={label} class={`button ${look}`} onClick={() => onClick()}>
    {label}
  </button>
);

/** Empty until they are there. It never has those of an earlier paper. */
export function usePictures(exam: Exam, paper: Paper | undefined, page = 0) {
  const key = `${paper?.file.sha256}/${page}`;
  const [loaded, setLoaded] = useState({ key: "", pictures: [] as string[] });
  useLayoutEffect(() => {
    let isWanted = true;
    function load() {
      if (!isWanted || !paper) return;
      exam.pictures(paper, page).then(
        (pictures) => isWanted && setLoaded({ key, pictures }),
        () => setTimeout(load, RETRY_MS),
      );
    }
    load();
    return () => {
      isWanted = false;
    };
  }, [key]);
  return loaded.key === key ? loaded.pictures : [];
}

export function Thumbnails({
  exam,
  paper,
  onOpen,
}: {
  exam: Exam;
  paper: Paper;
  onOpen: (index: number) => void;
}) {
  const frame = useRef<HTMLDivElement>(null);
  const [wasSeen, setSeen] = useState(false);
  useEffect(() => {
    let timer = 0;
    // Papers that only scroll past are not drawn.
    const observer = new IntersectionObserver((changes) => {
      clearTimeout(timer);
      if (changes.at(-1)?.isIntersecting) timer = setTimeout(() => setSeen(true), 150);
    });
    if (frame.current) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  const pictures = usePictures(exam, wasSeen ? paper : undefined);
  return (
    <div class="thumbnails" ref={frame}>
      {paper.pages.map((page, index) => {
        const finding = findingOf(page);
        return (
          <button
            type="button"
            class={`thumbnail ${finding && !paper.checked ? "doubtful" : ""}`}
            onClick={() => onOpen(index)}
          >
            <span class={page.scan ? "paper-side" : "paper-side absent"}>
              {page.scan > 0 && pictures[index] && <img src={pictures[index]} alt="" />}
            </span>
            {[_("Page {number}", { number: index + 1 }), finding].filter(Boolean).join(": ")}
          </button>
        );
      })}
    </div>
  );
}

export function findingOf({ scan, finding, examPage }: Paper["pages"][number]) {
  const words = {
    extra: examPage ? _("a second page {number}", { number: examPage }) : _("extra page"),
    blank: _("blank"),
    turned: _("turned upright"),
    moved: _("put in order"),
    unlike: _("unlike the exam"),
    damaged: _("damaged"),
  };
  return scan ? (finding ? words[finding] : "") : _("missing");
}

export function titleOf(exam: Exam, paper: Paper) {
  return [_("Paper {number}", { number: exam.numberOf(paper) }), exam.studentOf(paper)]
    .filter(Boolean)
    .join(" · ");
}

/** No button gets the focus, since keys for the next name may still come. */
export function Dialog({
  title,
  onClose,
  children,
}: {
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    dialog.current?.showModal();
    dialog.current?.focus();
    return () => queueMicrotask(() => opener?.focus());
  }, []);
  return (
    <dialog class="scans-dialog" ref={dialog} tabindex={-1} aria-label={title} onClose={onClose}>
      <div class="scans-row">
        <h3>{title}</h3>
        <IconButton name="close" label={_("Back")} onClick={onClose} />
      </div>
      {children}
    </dialog>
  );
}
