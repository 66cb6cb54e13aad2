// The order of the page's writes, and their retries.

import assert from "node:assert/strict";
import { test } from "vitest";
import { Browser, plain, upload } from "./browser.js";

/** Longer than any pause between two attempts. */
const PAUSE_SECONDS = 8;

const announce = (tab, text, options) => tab.act("announce", { text }, options);
const answer = (words) => ({ field: "1", shown: {}, target: {}, words, replaces: 0, status: "queued" });
const pathsOf = async (tab) => (await tab.requests()).map(({ path }) => path);

test("messages and actions are sent one at a time, in the order of the user", async () => {
  const tab = await new Browser().open();
  tab.send("one");
  announce(tab, "two");
  tab.send("three");
  announce(tab, "four");
  for (const text of ["one", "two", "three", "four"]) {
    const { body, respond } = await tab.request();
    assert.equal(body.text ?? body.data.text, text);
    await respond();
  }
  assert.deepEqual(await tab.requests(), []);
});

for (const [outage, fail] of Object.entries({
  "a lost connection": (request) => request.lose(),
  "a proxy's error page": (request) => request.respond("<h1>Bad Gateway</h1>", 502),
  "the sign-in page of a wireless network": (request) => request.respond("<h1>Welcome</h1>"),
  "a busy server": (request) => request.respond({ error: "Busy." }, 503),
  "a short Retry-After": (request) => request.respond({ error: "Slower." }, 429, { "Retry-After": "5" }),
}))
  test(`after ${outage}, an action is repeated with its id until its outcome is certain`, async () => {
    const browser = new Browser();
    const tab = await browser.open();
    const outcome = announce(tab, "News");
    const first = await tab.request();
    for (let failures = 0; failures < 7; failures++) {
      await fail(await tab.request());
      assert.deepEqual(await tab.requests(), [], "it pauses");
      await browser.wait(PAUSE_SECONDS);
    }
    const last = await tab.request();
    const { repeatsAfterMs, ...same } = last.body;
    assert.deepEqual(same, first.body);
    assert.ok(repeatsAfterMs > 6 * PAUSE_SECONDS * 1000, `${repeatsAfterMs}`);
    await last.respond({ result: "N1" });
    assert.deepEqual(plain([await outcome, tab.actions.state.items]), [{ result: "N1" }, []]);
  });

test("a request without any response is repeated, and tells how long it has waited", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  tab.send("/submit Essay");
  const first = await tab.request();
  await browser.wait(36);
  const { body } = await tab.request();
  assert.equal(body.id, first.body.id);
  assert.ok(body.waitedMs > 35_000, `${body.waitedMs}`);
  assert.equal(tab.outbox.state.items[0].status, "waiting");
});

test("the pause ends when the connection is back", async () => {
  const tab = await new Browser().open();
  tab.send("one");
  await (await tab.request()).lose();
  tab.reconnect();
  assert.equal((await tab.request()).body.text, "one");
});

test("a refusal with a long Retry-After is shown, and not repeated", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  const outcome = announce(tab, "News");
  await (await tab.request()).respond({ error: "Too many." }, 429, { "Retry-After": "6" });
  await browser.wait(PAUSE_SECONDS);
  assert.deepEqual(await tab.requests(), []);
  assert.equal((await outcome).refusal, "Too many.");
});

test("a message passes an action that the server cannot finish, but not one that may be lost", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  announce(tab, "News");
  tab.send("/status");
  await (await tab.request()).lose();
  assert.deepEqual(await tab.requests(), []);
  await browser.wait(PAUSE_SECONDS);
  await (await tab.request()).respond({}, 202);
  assert.deepEqual(await pathsOf(tab), ["api/actions/announce", "api/messages"]);
});

test("a press does not pass an action on its card", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  tab.act("remove_file", {}, { card: 7 });
  tab.press("confirm", 7);
  await (await tab.request()).respond({ error: "Busy." }, 503);
  await browser.wait(PAUSE_SECONDS);
  await (await tab.request()).respond();
  assert.equal((await tab.request()).body.press, "confirm");
});

test("an answer and an action pass a message that waits for its upload, and later messages wait", async () => {
  const tab = await new Browser().open();
  const film = await upload(tab, "film.mp4");
  tab.send("/submit", [film]);
  tab.send("later");
  tab.addSave(answer("b"));
  announce(tab, "News");
  assert.deepEqual(await pathsOf(tab), ["api/actions/save_answer", "api/actions/announce"]);
  for (const { respond } of await tab.requests()) await respond({ result: {} });
  film.finish({ id: "F1" });
  assert.deepEqual((await tab.request()).body.files, ["F1"]);
});

test("an answer passes a message that is on its way", async () => {
  const tab = await new Browser().open();
  tab.send("A slow question");
  tab.addSave(answer("b"));
  assert.deepEqual(await pathsOf(tab), ["api/messages", "api/actions/save_answer"]);
});

test("a failure cancels the rest of its chain, and stays until it is seen if nobody waits for it", async () => {
  const tab = await new Browser().open();
  announce(tab, "", { chain: "one", label: "Empty news" });
  const dependent = announce(tab, "Dependent", { chain: "one" });
  announce(tab, "Other");
  await (await tab.request()).respond({ refusal: "It is empty." });
  assert.deepEqual(plain(await dependent), { refusal: "It is empty.", reason: "CANCELLED" });
  const other = await tab.request();
  assert.equal(other.body.data.text, "Other");
  await other.respond();
  assert.deepEqual(await tab.requests(), []);
  const [failed, ...rest] = tab.actions.state.items;
  assert.deepEqual([failed.failure.refusal, rest], ["It is empty.", []]);
  tab.dismiss(failed);
  assert.equal(tab.actions.state.items.length, 0);
});

test("a full queue refuses more, and the text stays in the message box", async () => {
  const tab = await new Browser("").open();
  for (let number = 1; number <= 51; number++) tab.send(`${number}`);
  assert.deepEqual([tab.outbox.state.items.length, tab.draft.state.text], [50, "51"]);
  const outcomes = Array.from({ length: 201 }, () => announce(tab, "News"));
  assert.equal(tab.actions.state.items.length, 200);
  assert.match((await outcomes[200]).refusal, /^Too many/);
});

test("a refused message returns to the box, and Hand in is not pressed without it", async () => {
  const tab = await new Browser().open();
  tab.send("The second part.");
  tab.press("confirm", 7);
  await (await tab.request()).respond({ error: "Too long." }, 413);
  assert.deepEqual(await tab.requests(), []);
  const { text, problem } = tab.draft.state;
  assert.deepEqual([text, problem], ["The second part.", "Not sent: Too long."]);
});

test("a refused message does not replace what the user has begun to write", async () => {
  const tab = await new Browser().open();
  tab.send("First");
  tab.draft.set({ text: "Next" });
  await (await tab.request()).respond({ error: "Too long." }, 413);
  const [{ text, status }] = tab.outbox.state.items;
  assert.deepEqual([text, status, tab.draft.state.text], ["First", "refused", "Next"]);
});

test("files that the server no longer has are uploaded three times in all", async () => {
  const tab = await new Browser().open();
  const file = await upload(tab, "proof.txt");
  tab.send("My proof", [file]);
  for (const id of ["F1", "F2", "F3"]) {
    file.finish({ id });
    const { body, respond } = await tab.request();
    assert.deepEqual(body.files, [id]);
    await respond({ error: "The file is gone." }, 410);
  }
  assert.deepEqual([file.starts, tab.draft.state.text], [3, "My proof"]);
});

test("a waiting line names what the tab showed when it was written, not what it shows now", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  tab.send("/grade S1");
  tab.chat.set({ moment: 10 });
  tab.draft.set({ text: "7" });
  tab.chat.set({ moment: 20 });
  tab.send("7 The proof is missing.");
  tab.chat.set({ moment: 30 });
  const earlier = await tab.request();
  await earlier.respond();
  const { view } = (await tab.request()).body;
  assert.deepEqual(view, { began: 10, sent: 20, before: [earlier.body.id], meanwhile: [], left: "" });
});
