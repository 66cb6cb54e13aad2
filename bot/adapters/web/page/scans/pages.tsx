// The second step: the split as thumbnails, and the dialog that corrects a page.

import { useState } from "preact/hooks";
import type { Paper } from "../action_types";
import { StateLabel } from "../components/labels";
import { Menu } from "../components/menu";
import { _ } from "../texts";
import { Correction } from "./arranging";
import { type Exam, needsLook } from "./exam";
import { button, Dialog, findingOf, Thumbnails, titleOf, usePictures } from "./parts";

export function Pages({ exam, onName }: { exam: Exam; onName: (id: string) => void }) {
  const { papers } = exam;
  const doubtful = papers.filter(needsLook);
  const [showsAll, setShowsAll] = useState(false);
  const isFiltered = doubtful.length > 0 && !showsAll;
  const counts = { count: doubtful.length, all: papers.length };
  return (
    <>
      <div class="scans-row">
        <p>{_("Papers to check: {count} of {all}. Choose a page to enlarge or correct it.", counts)}</p>
        {doubtful.length > 0 &&
          button(showsAll ? _("Only those to check") : _("Show all papers"), () => setShowsAll(!showsAll))}
      </div>
      {papers.length - doubtful.length > (exam.state.about?.students.length ?? 0) && (
        <p class="scans-warning">
          {_(
            "There are more papers than students. If a stack was scanned twice, remove its file under Upload.",
          )}
        </p>
      )}
      {doubtful.length > Math.max(5, papers.length / 2) && (
        <p class="scans-warning">
          {_(
            "Most papers do not fit. If the number of pages was wrong, remove the file under Upload, and upload it again with the blank exam.",
          )}
        </p>
      )}
      {(isFiltered ? doubtful : papers).map((each) => (
        <PaperCard key={each.id} exam={exam} paper={each} onName={onName} />
      ))}
    </>
  );
}

export function PaperCard({
  exam,
  paper,
  onName,
}: {
  exam: Exam;
  paper: Paper;
  onName?: (id: string) => void;
}) {
  const correction = new Correction(exam, paper);
  const title = titleOf(exam, paper);
  const remove = async () =>
    (await exam.ask(_("Delete {what}? This cannot be undone.", { what: title }))) &&
    correction.delete([...paper.pages.keys()]);
  const label = paper.student ? _("Change the student") : _("Choose the student");
  const naming = onName && button(label, () => onName(paper.id));
  const isChecked = !needsLook(paper);
  const actions = [!isChecked && naming, !paper.student && button(_("Delete"), remove, "dangerous")];
  return (
    <div class="scans-card" role="group" aria-label={title}>
      <div class="scans-row">
        <h3>{title}</h3>
        {isChecked ? (
          naming
        ) : (
          <>
            <StateLabel words={_("To check")} tone="warning" />
            {button(_("Keep as shown"), () => correction.accept())}
          </>
        )}
        {actions.some(Boolean) && <Menu label={_("More about {title}", { title })}>{actions}</Menu>}
      </div>
      <Thumbnails
        exam={exam}
        paper={paper}
        onOpen={(index: number) => exam.set({ opened: { paper, index } })}
      />
      {needsLook(paper) && paper.pages.some(({ scan }) => !scan) && (
        <p class="field-hint">
          {_(
            "Check that all pages are by one student: the copier may have skipped from one paper into the next.",
          )}
        </p>
      )}
    </div>
  );
}

/**
 * It keeps the paper as it was opened, so that a colleague's change cannot put another page under a button.
 */
export function PageDialog({ exam, paper, index }: { exam: Exam; paper: Paper; index: number }) {
  const page = paper.pages[index];
  const [picture] = usePictures(exam, page.scan ? paper : undefined, index + 1);
  const [isBusy, setBusy] = useState(false);
  const close = () => exam.set({ opened: null });
  const title = `${titleOf(exam, paper)} · ${_("Page {number}", { number: index + 1 })}`;

  async function run(change: () => Promise<unknown>, question = "") {
    if (question && !(await exam.ask(question))) return;
    setBusy(true);
    await change();
    close();
  }

  return (
    <Dialog title={[title, findingOf(page)].filter(Boolean).join(": ")} onClose={close}>
      {page.scan ? (
        <div class="scans-columns">
          {picture ? <img class="whole-page" src={picture} alt={title} /> : <p>{_("Loading…")}</p>}
          <fieldset class="field fields" disabled={isBusy}>
            <Corrections correction={new Correction(exam, paper)} index={index} title={title} run={run} />
            <p role="status">{isBusy && _("Saving…")}</p>
          </fieldset>
        </div>
      ) : (
        <p>
          {_(
            "If another paper has this page, open it there and move it here. Otherwise scan the sheet and upload it: it becomes a paper of its own, from which you can move it.",
          )}
        </p>
      )}
    </Dialog>
  );
}

function Corrections({
  correction,
  index,
  title,
  run,
}: {
  correction: Correction;
  index: number;
  title: string;
  run: (change: () => Promise<unknown>, question?: string) => void;
}) {
  const { exam, paper } = correction;
  const { scan, examPage } = paper.pages[index];
  const lacks = (each: Paper) => each.pages[(examPage || index + 1) - 1]?.scan === 0;
  const distance = (each: Paper) => Math.abs(exam.numberOf(each) - exam.numberOf(paper));
  const others = exam.papers.filter(({ id }) => id !== paper.id);
  const positions = [...paper.pages.keys()].filter((each) => each !== index);
  const [targetId, setTarget] = useState(
    others.filter(lacks).sort((a, b) => distance(a) - distance(b))[0]?.id ?? "",
  );
  const [position, setPosition] = useState(
    String(positions.find((each) => !paper.pages[each].scan) ?? positions[0]),
  );
  const target = others.find(({ id }) => id === targetId);
  const later = positions.filter((each) => each > index && paper.pages[each].scan);
  const splitting = _(
    "This page begins a new paper. Up to {count} following papers without a student are split again, only by counting pages.",
    { count: correction.following.length },
  );
  const select = (
    label: string,
    value: string,
    set: (value: string) => void,
    options: (string | number)[][],
  ) => (
    <label class="field">
      <span class="field-label">{label}</span>
      <select class="input" value={value} onChange={(event) => set(event.currentTarget.value)}>
        {options.map(([key, words]) => (
          <option value={key}>{words}</option>
        ))}
      </select>
    </label>
  );
  return (
    <>
      <p class="field-hint">{_("Page {number} of the copier's file", { number: scan })}</p>
      <div class="buttons">
        {button(_("Turn by 180°"), () => run(() => correction.turn(index, 2)))}
        {button(_("Turn by 90°"), () => run(() => correction.turn(index, 1)))}
        {button(
          _("Delete the page"),
          () =>
            run(
              () => correction.delete([index]),
              _("Delete {what}? This cannot be undone.", { what: title }),
            ),
          "dangerous",
        )}
      </div>
      {select(_("It belongs to"), targetId, setTarget, [
        ["", _("A new paper")],
        ...others.map((each) => [
          each.id,
          lacks(each) ? _("{paper} (lacks this page)", { paper: titleOf(exam, each) }) : titleOf(exam, each),
        ]),
      ])}
      {target && (
        <div inert>
          <Thumbnails key={target.id} exam={exam} paper={target} onOpen={() => {}} />
        </div>
      )}
      <div class="buttons">
        {button(_("Move this page"), () => run(() => correction.move([index], target)))}
        {later.length > 0 &&
          button(_("Move it and the later pages"), () =>
            run(() => correction.move([index, ...later], target)),
          )}
      </div>
      {positions.length > 0 &&
        select(
          _("Its position in this paper"),
          position,
          setPosition,
          positions.map((each) => [each, _("Page {number}", { number: each + 1 })]),
        )}
      <div class="buttons">
        {positions.length > 0 &&
          button(_("Swap the pages"), () => run(() => correction.swap(index, Number(position))))}
        {index > 0 &&
          button(_("Split again from here"), () => run(() => correction.splitAgain(index), splitting))}
      </div>
    </>
  );
}
