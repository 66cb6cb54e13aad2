// The papers of one exam, as the nodes have them and with the matches that are on their way.

import { act, actions, query } from "../actions.js";
import { RequestError } from "../api.js";
import { chat } from "../chat.js";
import { Store } from "../store.js";

/** @import { Actions, Paper, Queries } from "../action_types.js" */
/** @import { Upload } from "../uploads.js" */

const POLL_MS = { reading: 1000, idle: 4000 };
const PICTURES_KEPT = 80;

/**
 * @typedef {object} State
 * @property {Queries["paper_exam"]["result"] | null} about
 * @property {Queries["scans"]["result"]} scans
 * @property {Queries["regions"]["result"]["nameField"]} nameField
 * @property {boolean} nameOnEveryPage
 * @property {Queries["regions"]["result"]["addQuestions"]} addQuestions
 * @property {Upload[]} uploads that are on their way, or have failed
 * @property {{paper: Paper, index: number} | null} opened the page that is enlarged
 * @property {string} failure of the last read
 * @property {string} refusal of a write
 * @property {{text: string, answer: (agrees: boolean) => void}[]} questions
 */

/** @type {Map<string, Exam>} they outlive the screen, because uploads go on */
const exams = new Map();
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

/** @param {string} assignment */
export function examOf(assignment) {
  const exam = exams.get(assignment) ?? new Exam(assignment);
  exams.set(assignment, exam);
  return exam;
}

/** @param {Paper} paper */
export function needsLook({ checked, pages }) {
  return !checked && pages.some(({ scan, finding }) => !scan || finding);
}

/** @extends {Store<State>} */
export class Exam extends Store {
  /** @type {Map<string, Promise<string[]>>} */
  #pictures = new Map();
  /** Orders reads and matches, so that an earlier read never undoes a later one, or a match. */
  #clock = 0;
  #shownAt = 0;

  /** @param {string} assignment */
  constructor(assignment) {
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

  /** @param {Paper} paper */
  numberOf({ id }) {
    return 1 + this.state.scans.papers.findIndex((each) => each.id === id);
  }

  /** @param {Paper} paper */
  studentOf({ student, studentName }) {
    return studentName || (this.state.about?.students.find((each) => each.username === student)?.name ?? "");
  }

  /** @param {Paper} paper */
  examPages({ stackId, pages }) {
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

  /** @param {Actions["match_paper"]["data"]} match which the nodes have stored */
  noteMatch(match) {
    this.#shownAt = ++this.#clock;
    this.set({ scans: { ...this.state.scans, papers: withMatch(this.state.scans.papers, match) } });
  }

  /**
   * Resolves to the result if it was saved.
   * @template {keyof Actions} Name
   * @param {Name} name
   * @param {Actions[Name]["data"]} data
   */
  async write(name, data, subject = "") {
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

  /**
   * @param {string} text
   * @returns {Promise<boolean>}
   */
  async ask(text) {
    const agrees = await new Promise((answer) =>
      this.set({ questions: [...this.state.questions, { text, answer }] }),
    );
    this.set({ questions: this.state.questions.slice(1) });
    return agrees;
  }

  /**
   * The picture of a page, or without one all thumbnails. Throws a RequestError.
   * @param {Paper} paper
   */
  pictures({ id, file: { sha256 } }, page = 0) {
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

/**
 * @param {Paper[]} papers
 * @param {Actions["match_paper"]["data"]} match
 */
function withMatch(papers, { paper, student }) {
  return papers.map((each) => (each.id === paper ? { ...each, student, studentName: "" } : each));
}
