// The scans of an exam, in four steps. It takes the room of a place.

import { actions } from "../actions.js";
import { Tabs } from "../components/filters.js";
import { PageHeader } from "../components/header.js";
import { DataTable } from "../components/table.js";
import { choose, go, navigation } from "../navigation.js";
import { useStore } from "../store.js";
import { _ } from "../texts.js";
import { html, useLayoutEffect, useState } from "../ui.js";
import { loadStyles } from "../viewer/styles.js";
import { examOf, needsLook } from "./exam.js";
import { Names } from "./names.js";
import { PageDialog, Pages, PaperCard } from "./pages.js";
import { button, Dialog, titleOf } from "./parts.js";
import { Progress, Stacks } from "./stacks.js";

/** @import { Exam } from "./exam.js" */

await Promise.all(
  ["../places/places.css", "scans.css"].map((each) => loadStyles(new URL(each, import.meta.url))),
);

/** @param {{address: string, isShown: boolean}} props */
export function Place({ address, isShown }) {
  const exam = examOf(address.split("/")[1]);
  const { about, failure, refusal, questions, opened } = useStore(exam);
  const isWaiting = useStore(actions).items.some((each) => each.isWaiting);
  useLayoutEffect(() => (isShown ? exam.follow() : undefined), [exam, isShown]);
  useLayoutEffect(() => navigation.set({ title: _("Scans") }), []);
  const [question] = questions;
  const notes = html`
    ${failure && html`<p class="scans-warning" role="alert">${failure}</p>`}
    ${isWaiting && html`<p role="status">${_("Saving…")}</p>`}
    ${!about && !failure && html`<p class="quiet-text">${_("Loading…")}</p>`}`;
  return html`
    <section id="place" class="pane" tabindex="0" inert=${!isShown} aria-label=${_("Scans")}>
      <div class="place-content scans">
        ${about ? html`<${Steps} exam=${exam}>${notes}<//>` : html`<${Header} exam=${exam} />${notes}`}
        ${isShown && opened && html`<${PageDialog} exam=${exam} ...${opened} />`}
        ${isShown && refusal && html`<${Dialog} title=${_("Please check")} onClose=${() => exam.set({ refusal: "" })}><p>${refusal}</p><//>`}
        ${
          isShown &&
          question &&
          html`<${Dialog} key=${question} title=${_("Please check")} onClose=${() => question.answer(false)}>
            <p>${question.text}</p>
            <div class="buttons">
              ${button(_("Confirm"), () => question.answer(true), "primary")}${button(_("Cancel"), () => question.answer(false))}
            </div>
          <//>`
        }
      </div>
    </section>`;
}

/** @param {{exam: Exam} & Partial<Parameters<typeof PageHeader>[0]>} props */
function Header({ exam, ...others }) {
  const label = exam.state.about?.title ?? _("Back");
  const parent = { label, onClick: () => go(`assignments/${exam.assignment}`) };
  return html`<${PageHeader} title=${_("Scans")} parent=${parent} ...${others} />`;
}

/** @param {{exam: Exam, children: unknown}} props */
function Steps({ exam, children }) {
  const { papers, isReading } = exam;
  const [{ chosen, paper }, setView] = useState({
    chosen: papers.some(({ student }) => student) ? 2 : 1,
    paper: "",
  });
  const step = papers.length || isReading ? chosen : 0;
  const show = (/** @type {number} */ chosen, paper = "") => setView({ chosen, paper });
  const onName = (/** @type {string} */ id) => show(2, id);
  const labels = [_("Upload"), _("Pages"), _("Names"), _("Summary")];
  const left = [0, papers.filter(needsLook).length, papers.filter(({ student }) => !student).length, 0];
  const tabs = labels.map((label, at) => ({
    value: String(at),
    label,
    count: left[at] || null,
  }));
  const grade = (/** @type {string} */ names) => () => choose(`gradenext:${exam.assignment}:names=${names}`);
  const mayGrade = step === 3 && left[2] < papers.length;
  const primary = mayGrade
    ? button(_("Grade the papers"), grade("shown"), "primary")
    : step === 1 &&
      papers.length > 0 &&
      button(_("Continue to the names"), () => onName(""), left[1] ? "" : "primary");
  return html`
    <${Header} exam=${exam} facts=${[_("Students get their paper only when you release its grade.")]} primary=${primary}
      secondary=${mayGrade && button(_("Grade with hidden names"), grade("hidden"))}>
      <${Tabs} label=${_("Steps")} options=${papers.length > 0 ? tabs : []} chosen=${String(step)} onChoose=${(/** @type {string} */ at) => show(Number(at))} />
    <//>
    ${children}
    <${Progress} exam=${exam} />
    ${step === 0 && html`<${Stacks} exam=${exam} onSent=${() => show(1)} />`}
    ${step === 1 && papers.length > 0 && html`<${Pages} exam=${exam} onName=${onName} />`}
    ${step === 2 && html`<${Names} exam=${exam} first=${paper} onEnd=${() => show(3)} />`}
    ${step === 3 && html`<${Summary} exam=${exam} onName=${onName} />`}`;
}

/** @param {{exam: Exam, onName: (id: string) => void}} props */
function Summary({ exam, onName }) {
  const matched = exam.papers.filter(({ student }) => student);
  const nameless = exam.papers.filter(({ student }) => !student);
  const doubtful = matched.filter(needsLook);
  const owners = new Set(matched.map(({ student }) => student));
  const absent = exam.state.about?.students.filter(({ username }) => !owners.has(username)) ?? [];
  const cards = (/** @type {typeof matched} */ papers) =>
    papers.map((each) => html`<${PaperCard} key=${each.id} exam=${exam} paper=${each} onName=${onName} />`);
  const { addQuestions } = exam.state;
  const rows = matched.map((each) => ({
    key: each.id,
    name: titleOf(exam, each),
    title: html`<button type="button" class="row-target" onClick=${() => onName(each.id)}>${titleOf(exam, each)}</button>`,
    opens: true,
    cells: [String(each.pages.filter(({ scan }) => scan).length)],
  }));
  const columns = [
    { label: _("Student") },
    { label: _("Pages"), isNumber: true, narrow: /** @type {const} */ ("beside") },
  ];
  return html`
    ${
      addQuestions &&
      html`<div class="scans-row">
        <p>${_("To grade by question, first add the questions to the exam's rubric.")}</p>
        ${button(addQuestions.label, () => choose(addQuestions.data))}
      </div>`
    }
    <h3>${_("Students without a paper: {count}", { count: absent.length })}</h3>
    ${absent.length > 0 && html`<ul>${absent.map((each) => html`<li>${each.name} <small>${each.number || each.username}</small></li>`)}</ul>`}
    <h3>${_("Papers without a student: {count}", { count: nameless.length })}</h3>
    ${cards(nameless)}
    ${doubtful.length > 0 && html`<h3>${_("Papers whose pages are not checked: {count}", { count: doubtful.length })}</h3>`}
    ${cards(doubtful)}
    <h3>${_("Papers with a student: {count}", { count: matched.length })}</h3>
    ${matched.length > 0 && html`<p class="field-hint">${_("Choose a paper to change its student. Its grading stays with it.")}</p>`}
    ${rows.length > 0 && html`<${DataTable} columns=${columns} rows=${rows} />`}`;
}
