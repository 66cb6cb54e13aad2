// The button Start of a timed quiz is an action, because a whole class presses it at once.

import { act } from "./actions";
import { _ } from "./texts";

const START = /^quiz:(A\d+):question=1\/(\d+)\/(\d+):step=start$/;

/**
 * Returns null for any other button. Otherwise it resolves when the server has answered.
 * @param data of the button
 * @param message which the questions replace
 */
export function startQuiz(data: string, message: number) {
  const [, quiz, attempt, version] = START.exec(data) ?? [];
  if (!quiz) return null;
  const shown = { quiz, attempt: Number(attempt), version: Number(version) };
  // The clock must not start when the student opens the page again, long after a press without a connection.
  return act("start_quiz", { shown, message }, { label: _("Start"), isTransient: true, replies: true });
}
