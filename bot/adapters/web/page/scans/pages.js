// The second step: the split as thumbnails, and the dialog that corrects a page.

import { StateLabel } from "../components/labels.js";
import { Menu } from "../components/menu.js";
import { _ } from "../texts.js";
import { html, useState } from "../ui.js";
import { Correction } from "./arranging.js";
import { needsLook } from "./exam.js";
import { button, Dialog, findingOf, Thumbnails, titleOf, usePictures } from "./parts.js";

/** @import { Paper } from "../action_types.js" */
/** @import { Exam } from "./exam.js" */

/** @param {{exam: Exam, onName: (id: string) => void}} props */
export function Pages({ exam, onName }) {
  const { papers } = exam;
  const doubtful = papers.filter(needsLook);
  const [showsAll, setShowsAll] = useState(false);
  const isFiltered = doubtful.length > 0 && !showsAll;
  const counts = { count: doubtful.length, all: papers.length };
  return html`
    <div class="scans-row">
      <p>${_("Papers to check: {count} of {all}. Choose a page to enlarge or correct it.", counts)}</p>
      ${doubtful.length > 0 && button(showsAll ? _("Only those to check") : _("Show all papers"), () => setShowsAll(!showsAll))}
    </div>
    ${papers.length - doubtful.length > (exam.state.about?.students.length ?? 0) && html`<p class="scans-warning">${_("There are more papers than students. If a stack was scanned twice, remove its file under Upload.")}</p>`}
    ${doubtful.length > Math.max(5, papers.length / 2) && html`<p class="scans-warning">${_("Most papers do not fit. If the number of pages was wrong, remove the file under Upload, and upload it again with the blank exam.")}</p>`}
    ${(isFiltered ? doubtful : papers).map((each) => html`<${PaperCard} key=${each.id} exam=${exam} paper=${each} onName=${onName} />`)}`;
}

/** @param {{exam: Exam, paper: Paper, onName?: (id: string) => void}} props */
export function PaperCard({ exam, paper, onName }) {
  const correction = new Correction(exam, paper);
  const title = titleOf(exam, paper);
  const remove = async () =>
    (await exam.ask(_("Delete {what}? This cannot be undone.", { what: title }))) &&
    correction.delete([...paper.pages.keys()]);
  const label = paper.student ? _("Change the student") : _("Choose the student");
  const naming = onName && button(label, () => onName(paper.id));
  const isChecked = !needsLook(paper);
  const actions = [!isChecked && naming, !paper.student && button(_("Delete"), remove, "dangerous")];
  return html`<div class="scans-card" role="group" aria-label=${title}>
    <div class="scans-row">
      <h3>${title}</h3>
      ${isChecked ? naming : html`<${StateLabel} words=${_("To check")} tone="warning" />${button(_("Keep as shown"), () => correction.accept())}`}
      ${actions.some(Boolean) && html`<${Menu} label=${_("More about {title}", { title })}>${actions}<//>`}
    </div>
    <${Thumbnails} exam=${exam} paper=${paper} onOpen=${(/** @type {number} */ index) => exam.set({ opened: { paper, index } })} />
    ${needsLook(paper) && paper.pages.some(({ scan }) => !scan) && html`<p class="field-hint">${_("Check that all pages are by one student: the copier may have skipped from one paper into the next.")}</p>`}
  </div>`;
}

/**
 * It keeps the paper as it was opened, so that a colleague's change cannot put another page under a button.
 * @param {{exam: Exam, paper: Paper, index: number}} props
 */
export function PageDialog({ exam, paper, index }) {
  const page = paper.pages[index];
  const [picture] = usePictures(exam, page.scan ? paper : undefined, index + 1);
  const [isBusy, setBusy] = useState(false);
  const close = () => exam.set({ opened: null });
  const title = `${titleOf(exam, paper)} · ${_("Page {number}", { number: index + 1 })}`;

  /** @param {() => Promise<unknown>} change */
  async function run(change, question = "") {
    if (question && !(await exam.ask(question))) return;
    setBusy(true);
    await change();
    close();
  }

  return html`<${Dialog} title=${[title, findingOf(page)].filter(Boolean).join(": ")} onClose=${close}>
    ${
      page.scan
        ? html`<div class="scans-columns">
            ${picture ? html`<img class="whole-page" src=${picture} alt=${title} />` : html`<p>${_("Loading…")}</p>`}
            <fieldset class="field fields" disabled=${isBusy}>
              <${Corrections} correction=${new Correction(exam, paper)} index=${index} title=${title} run=${run} />
              <p role="status">${isBusy && _("Saving…")}</p>
            </fieldset>
          </div>`
        : html`<p>${_("If another paper has this page, open it there and move it here. Otherwise scan the sheet and upload it: it becomes a paper of its own, from which you can move it.")}</p>`
    }
  <//>`;
}

/** @param {{correction: Correction, index: number, title: string, run: (change: () => Promise<unknown>, question?: string) => void}} props */
function Corrections({ correction, index, title, run }) {
  const { exam, paper } = correction;
  const { scan, examPage } = paper.pages[index];
  const lacks = (/** @type {Paper} */ each) => each.pages[(examPage || index + 1) - 1]?.scan === 0;
  const distance = (/** @type {Paper} */ each) => Math.abs(exam.numberOf(each) - exam.numberOf(paper));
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
  /** @type {(label: string, value: string, set: (value: string) => void, options: unknown[][]) => unknown} */
  const select = (
    label,
    value,
    set,
    options,
  ) => html`<label class="field"><span class="field-label">${label}</span>
    <select class="input" value=${value} onChange=${(/** @type {{target: HTMLSelectElement}} */ event) => set(event.target.value)}>
      ${options.map(([key, words]) => html`<option value=${key}>${words}</option>`)}
    </select></label>`;
  return html`
    <p class="field-hint">${_("Page {number} of the copier's file", { number: scan })}</p>
    <div class="buttons">
      ${button(_("Turn by 180°"), () => run(() => correction.turn(index, 2)))}
      ${button(_("Turn by 90°"), () => run(() => correction.turn(index, 1)))}
      ${button(_("Delete the page"), () => run(() => correction.delete([index]), _("Delete {what}? This cannot be undone.", { what: title })), "dangerous")}
    </div>
    ${select(_("It belongs to"), targetId, setTarget, [
      ["", _("A new paper")],
      ...others.map((each) => [
        each.id,
        lacks(each) ? _("{paper} (lacks this page)", { paper: titleOf(exam, each) }) : titleOf(exam, each),
      ]),
    ])}
    ${target && html`<div inert><${Thumbnails} key=${target.id} exam=${exam} paper=${target} onOpen=${() => {}} /></div>`}
    <div class="buttons">
      ${button(_("Move this page"), () => run(() => correction.move([index], target)))}
      ${later.length > 0 && button(_("Move it and the later pages"), () => run(() => correction.move([index, ...later], target)))}
    </div>
    ${
      positions.length > 0 &&
      select(
        _("Its position in this paper"),
        position,
        setPosition,
        positions.map((each) => [each, _("Page {number}", { number: each + 1 })]),
      )
    }
    <div class="buttons">
      ${positions.length > 0 && button(_("Swap the pages"), () => run(() => correction.swap(index, Number(position))))}
      ${index > 0 && button(_("Split again from here"), () => run(() => correction.splitAgain(index), splitting))}
    </div>`;
}
