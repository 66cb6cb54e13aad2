// The rows of a meeting's list, and the ticks on their way. Unsaved ticks are drawn from the queue, so they
// outlast a lost connection and a reload.

import type { ChecklistRow, Tick } from "../action_types";
import { act, actions, type Item, query } from "../actions";
import { RequestError } from "../api";
import { Store } from "../store";

const ACTION = "tick_attendance";
const TICKS_IN_ACTION_MAX = 500;
/** The ticks of colleagues and the votes of students cause no event. */
const READ_SECONDS = 4;

export const isPresent = ({ status, hasVoted }: ChecklistRow) => (status ? status === "present" : hasVoted);

type State = { rows: ChecklistRow[] | null; others: ChecklistRow[]; isLeftOut: boolean; failure: string };

export class Meeting extends Store<State> {
  lecture;

  /** Saved since the last read began, so newer than its result. */
  #saved: Map<string, ChecklistRow | undefined> = new Map();
  #isReading = false;

  constructor(lecture: string) {
    super({ rows: null, others: [], isLeftOut: false, failure: "" });
    this.lecture = lecture;
  }

  /** Keeps the rows current until the returned function is called. */
  follow() {
    const unsubscribe = actions.subscribe((before) => {
      const { done } = actions.state;
      if (done === before.done || !done?.outcome.result || !this.#isOwn(done.item)) return;
      for (const { student } of done.item.data.ticks) this.#saved.set(student, undefined);
      for (const row of done.outcome.result.rows) this.#saved.set(row.student, row);
      if (this.state.rows) this.set({ rows: this.#withSaved(this.state.rows) });
    });
    const timer = setInterval(() => document.hidden || this.#read(), READ_SECONDS * 1000);
    void this.#read();
    return () => {
      unsubscribe();
      clearInterval(timer);
    };
  }

  /** The actions of this list that have no outcome yet. */
  waiting() {
    return actions.state.items.filter((item) => this.#isOwn(item) && !item.failure);
  }

  /**
   * Ticks join the last action until that is sent, so a large class cannot fill the queue.
   * @param label names the list if they fail
   */
  send(ticks: Tick[], label: string) {
    for (const tick of ticks) {
      const last = this.waiting().at(-1);
      if (!last || last.postedMs || last.data.ticks.length >= TICKS_IN_ACTION_MAX) {
        void act(ACTION, { lecture: this.lecture, ticks: [{ ...tick }] }, { label, hasOwnUndo: true });
        continue;
      }
      const earlier = last.data.ticks.find(({ student }: Tick) => student === tick.student);
      if (earlier) earlier.status = tick.status;
      else last.data.ticks.push({ ...tick });
    }
    actions.set({});
  }

  #isOwn({ name, data }: Item) {
    return name === ACTION && data.lecture === this.lecture;
  }

  #withSaved(rows: ChecklistRow[]) {
    const byStudent: Map<string, ChecklistRow | undefined> = new Map(rows.map((row) => [row.student, row]));
    for (const [student, row] of this.#saved) byStudent.set(student, row);
    return [...byStudent.values()].filter((row) => row !== undefined);
  }

  async #read() {
    if (this.#isReading) return;
    this.#isReading = true;
    this.#saved.clear();
    try {
      const withOthers = !this.state.rows;
      const { rows, others, isLeftOut } = await query("checklist", { lecture: this.lecture, withOthers });
      this.set({ rows: this.#withSaved(rows), isLeftOut, failure: "", ...(withOthers && { others }) });
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.set({ failure: error.message });
    } finally {
      this.#isReading = false;
    }
  }
}
