// The papers of one exam, as the nodes have them and with the matches that are on their way.

import type { Actions, Paper, Queries } from "../action_types";
import { act, actions, query } from "../actions";
import { RequestError } from "../api";
import { chat } from "../chat";
import { Store } from "../store";
import type { Upload } from "../uploads";

const POLL_MS = { reading: 1000, idle: 4000 };
const PICTURES_KEPT = 80;

type State = {
  about: Queries["paper_exam"]["result"] | null;
  scans: Queries["scans"]["result"];
  nameField: Queries["regions"]["result"]["nameField"];
  nameOnEveryPage: boolean;
  addQuestions: Queries["regions"]["result"]["addQuestions"];
  /** That are on their way, or have failed. */
  uploads: Upload[];
  /** The page that is enlarged. */
  opened: { paper: Paper; index: number } | null;
  /** Why the last read has failed. */
  failure: string;
  /** Why a write was refused. */
  refusal: string;
  questions: { text: string; answer: (agrees: boolean) => void }[];
};

/** They outlive the screen, because uploads go on. */
const exams: Map<string, Exam> = new Map();
chat.subscribe((before) => chat.state.owner === before.owner || exams.clear());
actions.subscribe((before) => {
  const { done } = actions.state;
  if (done !== before.done && done?.item.name === "match_paper" && done.outcome.result)
    for (const exam of exams.values()) exam.noteMatch(done.item.data);
});
addEventListener("beforeunload", (event) => {
  if ([...exams.values()].some(({ state }) => state.uploads.some((each) => !each.state.error)))
    event.preventDefault();
});

export function examOf(assignment: string) {
  const exam = exams.get(assignment) ?? new Exam(assignment);
  exams.set(assignment, exam);
  return exam;
}

export function needsLook({ checked, pages }: Paper) {
  return !checked && pages.some(({ scan, finding }) => !scan || finding);
}

export class Exam extends Store<State> {
  assignment;

  #pictures: Map<string, Promise<string[]>> = new Map();
  /** Orders reads and matches, so that an earlier read never undoes a later one, or a match. */
  #clock = 0;
  #shownAt = 0;

  constructor(assignment: string) {
    const scans = { readings: [], papers: [], stacks: [] };
    super({
      about: null,
      scans,
      nameField: null,
      nameOnEveryPage: false,
      addQuestions: null,
      uploads: [],
      failure: "",
      refusal: "",
      questions: [],
      opened: null,
    });
    this.assignment = assignment;
  }

  get papers() {
    const waiting = actions.state.items.filter(({ name, failure }) => name === "match_paper" && !failure);
    return waiting.reduce((papers, { data }) => withMatch(papers, data), this.state.scans.papers);
  }

  get isReading() {
    const { scans, uploads } = this.state;
    return scans.readings.some(({ failure }) => !failure) || uploads.some(({ state }) => !state.error);
  }

  numberOf({ id }: Paper) {
    return 1 + this.state.scans.papers.findIndex((each) => each.id === id);
  }

  studentOf({ student, studentName }: Paper) {
    return studentName || (this.state.about?.students.find((each) => each.username === student)?.name ?? "");
  }

  examPages({ stackId, pages }: Paper) {
    return this.state.scans.stacks.find(({ id }) => id === stackId)?.examPages ?? pages.length;
  }

  /** Colleagues cause no event, so this reads again and again until the returned function is called. */
  follow() {
    let isFollowing = true;
    const poll = async (isFirst = false) => {
      if (isFollowing && !document.hidden) await this.read(isFirst);
      if (isFollowing) setTimeout(poll, this.isReading ? POLL_MS.reading : POLL_MS.idle);
    };
    void poll(true);
    return () => {
      isFollowing = false;
    };
  }

  async read(withStudents = false) {
    const began = ++this.#clock;
    const data = { assignment: this.assignment };
    try {
      const about = (!withStudents && this.state.about) || (await query("paper_exam", data));
      const [scans, { nameField, nameOnEveryPage, addQuestions }] = await Promise.all([
        query("scans", data),
        query("regions", data),
      ]);
      if (began < this.#shownAt) return;
      this.#shownAt = began;
      this.set({ about, scans, nameField, nameOnEveryPage, addQuestions, failure: "" });
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.set({ failure: error.message });
    }
  }

  /** @param match which the nodes have stored */
  noteMatch(match: Actions["match_paper"]["data"]) {
    this.#shownAt = ++this.#clock;
    this.set({ scans: { ...this.state.scans, papers: withMatch(this.state.scans.papers, match) } });
  }

  /** Resolves to the result if it was saved. */
  async write<Name extends keyof Actions>(name: Name, data: Actions[Name]["data"], subject = "") {
    let outcome = await act(name, data);
    while (outcome.question) {
      const { spans, effects } = outcome.question;
      const text = `${subject}\n${spans.map((each) => each.text).join("")}`;
      outcome = (await this.ask(text.trim())) ? await act(name, data, { effects }) : {};
    }
    if (outcome.refusal) this.set({ refusal: [subject, outcome.refusal].filter(Boolean).join(": ") });
    await this.read();
    return outcome.result;
  }

  async ask(text: string): Promise<boolean> {
    const agrees = await new Promise<boolean>((answer) =>
      this.set({ questions: [...this.state.questions, { text, answer }] }),
    );
    this.set({ questions: this.state.questions.slice(1) });
    return agrees;
  }

  /** The picture of a page, or without one all thumbnails. Throws a RequestError. */
  pictures({ id, file: { sha256 } }: Paper, page = 0) {
    const key = `${sha256}/${page}`;
    const found =
      this.#pictures.get(key) ??
      query("paper_pictures", { paper: id, sha256, page }).then(({ pictures }) => pictures);
    found.catch(() => this.#pictures.delete(key));
    this.#pictures.set(key, found);
    for (const old of [...this.#pictures.keys()].slice(0, -PICTURES_KEPT)) this.#pictures.delete(old);
    return found;
  }
}

function withMatch(papers: Paper[], { paper, student }: Actions["match_paper"]["data"]) {
  return papers.map((each) => (each.id === paper ? { ...each, student, studentName: "" } : each));
}
