// The answers of a quiz on their way to the server.

import assert from "node:assert/strict";
import { test } from "vitest";
import { packed, unpacked } from "../../../../bot/adapters/web/page/versions";
import { Browser, plain } from "./browser.js";

const MINUTE_MS = 60_000;

/** Changes a field as `quiz.js` does. */
function write(tab, words, { field = "why", delayMs = 0 } = {}) {
  const status = delayMs ? "delayed" : "queued";
  const save = { field, shown: {}, target: { question: field }, words, replaces: 0, status, isText: true };
  tab.addSave({ ...save, ...tab.timesOfChange(null) }, delayMs);
}

/** Responds to all requests, and returns the words that were saved. */
async function serve(tab, deadlinesMs = []) {
  const saved = [];
  while ((await tab.requests()).length > 0) {
    const { path, body, respond } = await tab.request();
    if (path.endsWith("save_answer")) saved.push(body.data.words);
    await respond({ result: { deadlinesMs, answer: { revision: saved.length } } });
  }
  return saved;
}

test("typing is saved once after its delay, which further keys do not put off", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  for (const words of ["T", "Tw", "Two"]) {
    assert.deepEqual(await tab.requests(), []);
    write(tab, words, { delayMs: 3000 });
    await browser.wait(1);
  }
  assert.deepEqual(await serve(tab), ["Two"]);
});

test("a change behind a save replaces the revision that this one has got", async () => {
  const tab = await new Browser().open();
  write(tab, "One");
  const first = await tab.request();
  write(tab, "One two");
  await first.respond({ result: { answer: { revision: 7 } } });
  const { id, data } = (await tab.request()).body;
  assert.deepEqual([data.words, data.replaces], ["One two", 7]);
  assert.notEqual(id, first.body.id);
});

test("a conflict waits for the student, and its text goes into the message box with the quiz's end", async () => {
  const tab = await new Browser().open();
  const quiz = { kind: "QuizPage", quiz: "A1", attempt: 1, questions: [{ kind: "essay", content: [] }] };
  const field = tab.fieldOf(quiz, 0);
  tab.chat.set({ messages: [{ id: 1, blocks: [quiz], buttons: [] }] });
  write(tab, "Mine", { field });
  await (await tab.request()).respond({ refusal: "It has changed.", result: { answer: { words: "Other" } } });
  write(tab, "Mine, longer", { field });
  assert.deepEqual(await tab.requests(), []);
  const { words, status, other } = tab.saveOf(field);
  assert.deepEqual([words, status, other.words], ["Mine, longer", "refused", "Other"]);
  tab.chat.set({ messages: [] });
  assert.deepEqual([tab.draft.state.text, tab.saveOf(field)], ["Mine, longer", undefined]);
});

for (const [name, minutes, expected] of [
  ["the deadline that the page knew", [60], ["a b c d"]],
  ["a deadline that has moved earlier", [30], ["a b c", "a b c d"]],
  ["the due date and the close", [10, 21], ["a b", "a b c", "a b c d"]],
])
  for (const reloads of [false, true])
    test(`after an outage, the last version before ${name} is sent; reloaded: ${reloads}`, async () => {
      const browser = new Browser();
      const start = browser.now;
      let tab = await browser.open();
      write(tab, "first", { field: "who" });
      await (await tab.request()).lose();
      for (const [minute, words] of [
        [5, "a"],
        [9.999, "a b"],
        [20, "a b c"],
        [50, "a b c d"],
      ]) {
        browser.now = start + minute * MINUTE_MS;
        write(tab, words);
      }
      if (reloads) tab = await tab.reload();
      else tab.reconnect();
      const deadlines = minutes.map((each) => start + each * MINUTE_MS);
      assert.deepEqual(await serve(tab, deadlines), ["first", ...expected]);
    });

test("a change in the last seconds of a minute is dated so that a slow request leaves it in time", async () => {
  const browser = new Browser();
  const [start, { timesOfChange }] = [browser.now, await browser.open()];
  browser.now += 59_000;
  assert.deepEqual(plain(timesOfChange(null)), { untilMs: start + MINUTE_MS, changedMs: start + 15_000 });
  assert.equal(timesOfChange(start + 59_500).untilMs, start + 59_500);
});

test("the versions of a field are stored as differences, and come back whole", async () => {
  const texts = ["", "aa", "aaa", "a", "aba", "ab😀", "ab😁", "x".repeat(999), `${"x".repeat(999)}y`];
  const saves = texts.flatMap((words) => [
    { field: "one", words },
    { field: "two", words: [...words].reverse().join("") },
  ]);
  const stored = plain(packed(saves));
  assert.deepEqual(plain(unpacked(stored)), saves);
  assert.deepEqual([stored.at(-2).words, stored.at(-1).words], ["y", "y"]);
});
