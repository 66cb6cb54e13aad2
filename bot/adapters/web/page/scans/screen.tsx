// The scans of an exam, in four steps. It takes the room of a place.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { actions } from "../actions";
import { Tabs } from "../components/filters";
import { PageHeader } from "../components/header";
import { DataTable } from "../components/table";
import { choose, go, navigation } from "../navigation";
import { useStore } from "../store";
import { _ } from "../texts";
import { type Exam, examOf, needsLook } from "./exam";
import { Names } from "./names";
import { PageDialog, Pages, PaperCard } from "./pages";
import { button, Dialog, titleOf } from "./parts";
import { Progress, Stacks } from "./stacks";
import "../places/places.css";
import "./scans.css";

export function Place({ address, isShown }: { address: string; isShown: boolean }) {
  const exam = examOf(address.split("/")[1]);
  const { about, failure, refusal, questions, opened } = useStore(exam);
  const isWaiting = useStore(actions).items.some((each) => each.isWaiting);
  useLayoutEffect(() => (isShown ? exam.follow() : undefined), [exam, isShown]);
  useLayoutEffect(() => navigation.set({ title: _("Scans") }), []);
  const [question] = questions;
  const notes = (
    <>
      {failure && (
        <p class="scans-warning" role="alert">
          {failure}
        </p>
      )}
      {isWaiting && <p role="status">{_("Saving…")}</p>}
      {!about && !failure && <p class="quiet-text">{_("Loading…")}</p>}
    </>
  );
  return (
    <section id="place" class="pane" tabindex={0} inert={!isShown} aria-label={_("Scans")}>
      <div class="place-content scans">
        {about ? (
          <Steps exam={exam}>{notes}</Steps>
        ) : (
          <>
            <Header exam={exam} />
            {notes}
          </>
        )}
        {isShown && opened && <PageDialog exam={exam} {...opened} />}
        {isShown && refusal && (
          <Dialog title={_("Please check")} onClose={() => exam.set({ refusal: "" })}>
            <p>{refusal}</p>
          </Dialog>
        )}
        {isShown && question && (
          <Dialog key={question} title={_("Please check")} onClose={() => question.answer(false)}>
            <p>{question.text}</p>
            <div class="buttons">
              {button(_("Confirm"), () => question.answer(true), "primary")}
              {button(_("Cancel"), () => question.answer(false))}
            </div>
          </Dialog>
        )}
      </div>
    </section>
  );
}

function Header({ exam, ...others }: { exam: Exam } & Partial<Parameters<typeof PageHeader>[0]>) {
  const label = exam.state.about?.title ?? _("Back");
  const parent = { label, onClick: () => go(`assignments/${exam.assignment}`) };
  return <PageHeader title={_("Scans")} parent={parent} {...others} />;
}

function Steps({ exam, children }: { exam: Exam; children: ComponentChildren }) {
  const { papers, isReading } = exam;
  const [{ chosen, paper }, setView] = useState({
    chosen: papers.some(({ student }) => student) ? 2 : 1,
    paper: "",
  });
  const step = papers.length || isReading ? chosen : 0;
  const show = (chosen: number, paper = "") => setView({ chosen, paper });
  const onName = (id: string) => show(2, id);
  const labels = [_("Upload"), _("Pages"), _("Names"), _("Summary")];
  const left = [0, papers.filter(needsLook).length, papers.filter(({ student }) => !student).length, 0];
  const tabs = labels.map((label, at) => ({
    value: String(at),
    label,
    count: left[at] || null,
  }));
  const grade = (names: string) => () => choose(`gradenext:${exam.assignment}:names=${names}`);
  const mayGrade = step === 3 && left[2] < papers.length;
  const primary = mayGrade
    ? button(_("Grade the papers"), grade("shown"), "primary")
    : step === 1 &&
      papers.length > 0 &&
      button(_("Continue to the names"), () => onName(""), left[1] ? "" : "primary");
  return (
    <>
      <Header
        exam={exam}
        facts={[_("Students get their paper only when you release its grade.")]}
        primary={primary}
        secondary={mayGrade && button(_("Grade with hidden names"), grade("hidden"))}
      >
        <Tabs
          label={_("Steps")}
          options={papers.length > 0 ? tabs : []}
          chosen={String(step)}
          onChoose={(at: string) => show(Number(at))}
        />
      </Header>
      {children}
      <Progress exam={exam} />
      {step === 0 && <Stacks exam={exam} onSent={() => show(1)} />}
      {step === 1 && papers.length > 0 && <Pages exam={exam} onName={onName} />}
      {step === 2 && <Names exam={exam} first={paper} onEnd={() => show(3)} />}
      {step === 3 && <Summary exam={exam} onName={onName} />}
    </>
  );
}

function Summary({ exam, onName }: { exam: Exam; onName: (id: string) => void }) {
  const matched = exam.papers.filter(({ student }) => student);
  const nameless = exam.papers.filter(({ student }) => !student);
  const doubtful = matched.filter(needsLook);
  const owners = new Set(matched.map(({ student }) => student));
  const absent = exam.state.about?.students.filter(({ username }) => !owners.has(username)) ?? [];
  const cards = (papers: typeof matched) =>
    papers.map((each) => <PaperCard key={each.id} exam={exam} paper={each} onName={onName} />);
  const { addQuestions } = exam.state;
  const rows = matched.map((each) => ({
    key: each.id,
    name: titleOf(exam, each),
    title: (
      <button type="button" class="row-target" onClick={() => onName(each.id)}>
        {titleOf(exam, each)}
      </button>
    ),
    opens: true,
    cells: [String(each.pages.filter(({ scan }) => scan).length)],
  }));
  const columns = [{ label: _("Student") }, { label: _("Pages"), isNumber: true, narrow: "beside" as const }];
  return (
    <>
      {addQuestions && (
        <div class="scans-row">
          <p>{_("To grade by question, first add the questions to the exam's rubric.")}</p>
          {button(addQuestions.label, () => choose(addQuestions.data))}
        </div>
      )}
      <h3>{_("Students without a paper: {count}", { count: absent.length })}</h3>
      {absent.length > 0 && (
        <ul>
          {absent.map((each) => (
            <li>
              {each.name} <small>{each.number || each.username}</small>
            </li>
          ))}
        </ul>
      )}
      <h3>{_("Papers without a student: {count}", { count: nameless.length })}</h3>
      {cards(nameless)}
      {doubtful.length > 0 && (
        <h3>{_("Papers whose pages are not checked: {count}", { count: doubtful.length })}</h3>
      )}
      {cards(doubtful)}
      <h3>{_("Papers with a student: {count}", { count: matched.length })}</h3>
      {matched.length > 0 && (
        <p class="field-hint">{_("Choose a paper to change its student. Its grading stays with it.")}</p>
      )}
      {rows.length > 0 && <DataTable columns={columns} rows={rows} />}
    </>
  );
}
