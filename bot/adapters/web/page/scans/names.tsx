// The third step: the name field of each paper, beside a search in the students.
// Papers are not reserved. If a colleague has just matched the same paper, this user continues in the middle
// of the remaining ones, so that the two do not meet again.

import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Candidate, Paper } from "../action_types";
import { _ } from "../texts";
import { WHOLE } from "../viewer/places";
import { RegionPicker } from "../viewer/region_picker";
import type { Box } from "../viewer/view";
import type { Exam } from "./exam";
import { PaperCard } from "./pages";
import { button, titleOf, usePictures } from "./parts";

const SHOWN_MAX = 9;
const LOADED_AHEAD = 3;
/** Scans are shifted, and people write beyond the line. */
const MARGIN = WHOLE / 40;

export function Names({ exam, first, onEnd }: { exam: Exam; first: string; onEnd: () => void }) {
  const { papers } = exam;
  const { nameField } = exam.state;
  const [isMarking, setMarking] = useState(false);
  const [last, setLast] = useState({ id: "", skipped: [] as string[] });
  // Only this user's own step changes the paper, never a colleague's.
  const shown = useRef(first);
  const hasCompany = useRef(false);
  const from = papers.findIndex(({ id }) => id === (shown.current || last.id)) + 1;
  const open = [...papers.slice(from), ...papers.slice(0, from)].filter(
    ({ id, student }) => !student && !last.skipped.includes(id),
  );
  // Two who have met on one paper would meet on every following one.
  const paper =
    papers.find(({ id }) => id === shown.current) ?? open.at(hasCompany.current ? open.length >> 1 : 0);
  if (paper?.id !== shown.current) hasCompany.current = false;
  shown.current = paper?.id ?? "";
  useEffect(() => {
    if (!paper && !exam.isReading) onEnd();
    if (nameField) for (const each of open.slice(0, LOADED_AHEAD)) void exam.pictures(each, nameField.page);
  }, [paper?.id, nameField?.page, exam.isReading]);
  if (!paper) return <p>{_("Loading…")}</p>;
  if (!nameField || isMarking) return <NameField exam={exam} onDone={() => setMarking(false)} />;

  const leave = (skipped = last.skipped, next = "") => {
    shown.current = next;
    setLast({ id: paper.id, skipped });
  };
  const match = async (student: string, seenStudent: string): Promise<void> => {
    const data = { paper: paper.id, sha256: paper.file.sha256, student, seenStudent };
    const saving = exam.write("match_paper", data, titleOf(exam, paper));
    leave();
    if ((await saving)?.isNew === false) hasCompany.current = true;
  };
  const before = papers.find(({ id }) => id === last.id && id !== paper.id);
  return (
    <>
      <Matching key={paper.id + last.id} exam={exam} paper={paper} field={nameField} onMatch={match}>
        {button(_("Skip"), () => leave([...last.skipped, paper.id]))}
        {before &&
          button(_("Back to {paper}", { paper: titleOf(exam, before) }), () =>
            leave(last.skipped, before.id),
          )}
        {button(_("Outline the name field"), () => setMarking(true))}
      </Matching>
      <PaperCard key={paper.file.sha256} exam={exam} paper={paper} />
    </>
  );
}

function NameField({ exam, onDone }: { exam: Exam; onDone: () => void }) {
  const { nameField } = exam.state;
  const paper = exam.papers.find(({ pages }) => pages.every(({ scan }) => scan)) ?? exam.papers[0];
  const [page, setPage] = useState(nameField?.page ?? 1);
  const [picture] = usePictures(exam, paper, page);
  const [isTicked, setTicked] = useState(exam.state.nameOnEveryPage);
  const send = (region: typeof nameField, onEveryPage: boolean): Promise<void> =>
    exam
      .write("set_region", { assignment: exam.assignment, criterion: "", region, onEveryPage })
      .then(onDone);
  const save = (box: Box) => send({ ...box, page }, isTicked);
  function toggleEveryPage() {
    setTicked(!isTicked);
    if (nameField) void send(nameField, !isTicked);
  }
  return (
    <div class="scans-card name-field">
      <div class="scans-row">
        <h3>{_("Where do students write their name?")}</h3>
        {paper.pages.length > 1 && button(_("Next page"), () => setPage((page % paper.pages.length) + 1))}
        {nameField && button(_("Cancel"), onDone)}
      </div>
      <label>
        <input type="checkbox" checked={isTicked} onChange={toggleEveryPage} />
        {_("The name field is on every page")}
      </label>
      {page > 1 && (
        <p class="scans-warning">
          {_(
            "If the name should be on the first page, the split is wrong. Remove the file under Upload, and upload it again with the blank exam.",
          )}
        </p>
      )}
      {picture && (
        <RegionPicker
          src={picture}
          label={_("Name field")}
          box={nameField?.page === page ? nameField : null}
          onBox={save}
        />
      )}
    </div>
  );
}

function Matching({
  exam,
  paper,
  field,
  onMatch,
  children,
}: {
  exam: Exam;
  paper: Paper;
  field: Box & { page: number };
  onMatch: (student: string, seen: string) => void;
  children: ComponentChildren;
}) {
  const [picture] = usePictures(exam, paper, field.page);
  const owners = new Map(exam.papers.filter(({ id }) => id !== paper.id).map((each) => [each.student, each]));
  const search = (words: string) => ({
    words,
    at: 0,
    found: fitting(words, exam.state.about?.students ?? [], owners),
  });
  // A colleague's match must not move the rows under a key, so only typing searches again.
  const [{ words, at, found }, setSearch] = useState(() => search(""));
  const seenStudent = useRef(paper.student);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const choose = (student: Candidate | undefined) =>
    student && picture && onMatch(student.username, seenStudent.current);
  const picks = (key: string) =>
    /^\D*\p{L}$/u.test(words) && /^[1-9]$/.test(key) && !search(words + key).found.length;

  function onKeyDown(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing) return;
    if (step) setSearch({ words, found, at: Math.max(0, Math.min(found.length - 1, at + step)) });
    else if (event.key === "Enter" && (words.trim() || at)) choose(found[at]);
    else if (picks(event.key)) choose(found[Number(event.key) - 1]);
    else return;
    event.preventDefault();
  }

  const active = found[at] && (words.trim() || at) ? at : -1;
  return (
    <div class="scans-card scans-columns">
      <div class="fields">
        <h3>{titleOf(exam, paper)}</h3>
        {picture ? <CutOut picture={picture} box={field} /> : <p>{_("Loading…")}</p>}
        <div class="buttons">
          {children}
          {paper.student && button(_("Remove the name"), () => onMatch("", paper.student), "dangerous")}
        </div>
      </div>
      <div class="field">
        <label class="field-label" for="whose">
          {_("Whose paper is this?")}
        </label>
        <input
          id="whose"
          class="input"
          ref={input}
          value={words}
          autocomplete="off"
          role="combobox"
          aria-expanded="true"
          aria-controls="candidates"
          aria-describedby="whose-hint"
          aria-activedescendant={active < 0 ? undefined : `candidate-${active}`}
          onKeyDown={onKeyDown}
          onInput={() => setSearch(search(input.current?.value ?? ""))}
        />
        <p id="whose-hint" class="field-hint">
          {found.length
            ? _(
                "Type the initials, or the start of a name or student number. Then press Enter, or the row's digit.",
              )
            : _("No student fits.")}
        </p>
        <div id="candidates" role="listbox" aria-label={_("Students")}>
          {found.map((each, row) => {
            const own = owners.get(each.username);
            return (
              <div
                id={`candidate-${row}`}
                key={each.username}
                role="option"
                aria-selected={row === active}
                onClick={() => choose(each)}
              >
                <kbd>{picks(String(row + 1)) && row + 1}</kbd>
                <span>{each.name}</span>
                <small>
                  {own
                    ? _("has paper {number}", { number: exam.numberOf(own) })
                    : each.number || each.username}
                </small>
              </div>
            );
          })}
        </div>
      </div>
    </div>
  );
}

function CutOut({ picture, box }: { picture: string; box: Box }) {
  const [shape, setShape] = useState(Math.SQRT2);
  const [width, height] = [box.width + 2 * MARGIN, box.height + MARGIN];
  const translate = [MARGIN - box.x, MARGIN / 2 - box.y].map((each) => `${(100 * each) / WHOLE}%`).join(" ");
  return (
    <div class="cut-out" style={{ aspectRatio: `${width} / ${height * shape}` }}>
      <img
        src={picture}
        alt={_("Name field")}
        style={{ width: `${(100 * WHOLE) / width}%`, translate }}
        onLoad={(event) => setShape(event.currentTarget.naturalHeight / event.currentTarget.naturalWidth)}
      />
    </div>
  );
}

function wordsOf(text: string) {
  return text
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .split(/[\s,-]+/)
    .filter(Boolean);
}

/** Those who have a paper come last, since only a wrong match needs them. */
function fitting(typed: string, students: Candidate[], owners: Map<string, Paper>) {
  const wanted = wordsOf(typed);
  const ranked = students.map((student) => {
    const names = wordsOf(student.name);
    const all = [...names, ...wordsOf(`${student.username} ${student.number}`)];
    const rank = [
      wanted.every((word) => all.includes(word)),
      wanted.join(" ") === `${names[0]?.[0]}${names.at(-1)?.[0]}`,
      wanted.every((word) => all.some((each) => each.startsWith(word))),
      wanted.every((word) => all.some((each) => each.includes(word))) && !/^[a-z]{1,2}\d?$/i.test(typed),
    ].indexOf(true);
    return { student, rank, hasPaper: Number(owners.has(student.username)) };
  });
  return ranked
    .filter(({ rank, hasPaper }) => rank >= 0 && (wanted.length || !hasPaper))
    .sort((a, b) => a.hasPaper - b.hasPaper || a.rank - b.rank)
    .slice(0, SHOWN_MAX)
    .map(({ student }) => student);
}
