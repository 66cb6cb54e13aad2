// The numbers of the comments. In this browser a comment keeps its number, whether one question is open or all.
// So two questions can have the same digit, which then means the comment of the current question.

import type { Desk, DeskComment } from "../action_types";
import { Store } from "../store";

export type Numbered = DeskComment & { label: string; hasKey: boolean };
type Slot = { id: string; criterion: string; at: number };

const DIGITS = "1234567890";
const KEY = `homeroom-digits:${location.pathname}`;
const ASSIGNMENTS_MAX = 30;

export const digits = new Store({ question: "" });

/** By assignment. */
let slots: Record<string, Slot[]> = {};
/** A deleted comment frees its number only if this tab has never shown it. */
const shownHere = new Set();

/** Numbers the new comments. If the digits do not suffice, the most used comments get them. */
export function giveDigits({ assignment, part, work }: Desk) {
  if (!work) return;
  const comments = work.comments.filter(({ onlyHere }) => !onlyHere);
  for (const { id } of comments) shownHere.add(id);
  const { [assignment]: stored = [], ...others } = { ...slots, ...storedSlots() };
  const hasMoved = (slot: Slot) =>
    comments.some(({ id, criterion }) => id === slot.id && criterion !== slot.criterion);
  const isDeleted = ({ id, criterion }: Slot) => !shownHere.has(id) && (!part || part === criterion);
  const known = stored.filter((each) => !hasMoved(each) && !isDeleted(each));
  const added = comments.filter(({ id }) => !known.some((each) => each.id === id));
  const fitAll = known.length + added.length <= DIGITS.length;
  if (!fitAll) added.sort((a, b) => b.uses - a.uses);
  for (const { id, criterion } of added) {
    const rivals = known.filter((each) => !criterion || !each.criterion || each.criterion === criterion);
    const taken = (fitAll && !part ? known : rivals).map(({ at }) => at);
    let at = stored.find((each) => each.id === id && !taken.includes(each.at))?.at ?? 0;
    while (taken.includes(at) || (at >= DIGITS.length && known.some((each) => each.at === at))) at += 1;
    known.push({ id, criterion, at });
  }
  slots = { ...Object.fromEntries(Object.entries(others).slice(1 - ASSIGNMENTS_MAX)), [assignment]: known };
  try {
    localStorage.setItem(KEY, JSON.stringify(slots));
  } catch {
    // The numbers last until the next reload.
  }
}

function storedSlots(): typeof slots {
  try {
    return JSON.parse(localStorage.getItem(KEY) ?? "{}");
  } catch {
    return {};
  }
}

/** The comments by question, and then by number. Those that are only for this work have letters. */
export function numbered(desk: Desk, comments: DeskComment[]): Numbered[] {
  const [shown, question] = [slotsOf(desk), currentQuestion(desk)];
  const shared = shown.flatMap(({ id, criterion, at }) => {
    const isClear = criterion === question || !shown.some((each) => each.at === at && each.id !== id);
    const number = { label: DIGITS[at] ?? `${at + 1}`, hasKey: at < DIGITS.length && isClear };
    return comments.filter((each) => each.id === id).map((each) => ({ ...each, ...number }));
  });
  const others = comments
    .filter(({ id }) => !shown.some((each) => each.id === id))
    .map((each, at) => ({ ...each, label: each.id ? (at + 10).toString(36) : "…", hasKey: false }));
  const names = desk.part ? [] : (desk.work?.parts ?? []).map(({ name }) => name);
  const order = ({ criterion }: DeskComment) =>
    names.includes(criterion) ? names.indexOf(criterion) : names.length;
  return [...shared, ...others].sort((a, b) => order(a) - order(b));
}

function slotsOf({ assignment, work }: Desk) {
  const shown = (slots[assignment] ?? []).filter(({ id }) => work?.comments.some((each) => each.id === id));
  return shown.sort((a, b) => a.at - b.at);
}

/** The questions that have a digit in common with another one. */
export function sharingQuestions(desk: Desk) {
  const shown = slotsOf(desk);
  const sharing = shown.filter(({ id, at }) => shown.some((each) => each.at === at && each.id !== id));
  return (desk.work?.parts ?? [])
    .map(({ name }) => name)
    .filter((name) => sharing.some(({ criterion }) => criterion === name));
}

export function currentQuestion(desk: Desk) {
  const names = sharingQuestions(desk);
  return names.find((name) => name === digits.state.question) ?? names[0];
}

export function toNextQuestion(desk: Desk | null) {
  if (!desk) return;
  const names = sharingQuestions(desk);
  digits.set({ question: names[names.indexOf(currentQuestion(desk)) + 1] ?? "" });
}

export function commentNumbered(comments: Numbered[], number: string) {
  const found = comments.filter(({ id, label }) => id && label === number);
  return found.length === 1 ? found[0] : found.find(({ hasKey }) => hasKey);
}
