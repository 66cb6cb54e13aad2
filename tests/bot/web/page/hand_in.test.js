// The steps from the press of Hand in to the receipt, and the hashes that the press names.

import assert from "node:assert/strict";
import { createHash, randomBytes, webcrypto } from "node:crypto";
import { onTestFinished, test, vi } from "vitest";
import { digestOf } from "../../../../bot/adapters/web/page/hand_in/digests";
import { Browser, plain, upload } from "./browser.js";

const CARD = { headline: "Hand in Essay, attempt 1?", details: [], effects: "0", refused: "" };
const SHEET = { title: "Essay", card: CARD, knownFiles: [], filesMax: 10 };
const RECEIPT = { result: { receipt: [], buttons: [] } };
const WARNINGS = {
  result: { warnings: [{ kind: "Text", spans: [{ text: "Python cannot run this code." }] }] },
};

/** A tab whose sheet has a text, and a file that is hashed and still being uploaded. */
async function atSheet(name = "essay.pdf", sheet = SHEET) {
  const browser = new Browser();
  const tab = await browser.open();
  const module = await tab.load("hand_in/works");
  const file = Object.assign(await upload(tab, name), {
    key: "k",
    sha256: "ab",
    photo: false,
  });
  file.toJSON = () => ({ name, key: "k", sha256: file.sha256, id: file.state.id });
  const work = module.workFor("A1");
  module.change(work, { sheet, text: "Note", files: [file] });
  return { browser, tab, file, work, ...module, ...(await tab.load("hand_in/begun")) };
}

async function reload(tab) {
  const next = await tab.reload();
  await next.load("hand_in/works");
  return next;
}

async function expected(tab, action) {
  const request = await tab.request();
  assert.equal(request.path, `api/actions/${action}`);
  return request;
}

const stamp = async (tab, value = "stamp") =>
  (await expected(tab, "press_hand_in")).respond({ result: { stamp: value } });

test("the press is sent before the upload ends, and one action hands in after that", async () => {
  const { tab, file, work, works, pressHandIn } = await atSheet();
  assert.deepEqual(await tab.requests(), []);
  pressHandIn(work, CARD);
  pressHandIn(work, CARD);
  const named = {
    assignment: "A1",
    text: "Note",
    files: [{ name: "essay.pdf", sha256: "ab", photo: false }],
  };
  assert.deepEqual((await tab.request()).body.data, named);
  await stamp(tab);
  assert.deepEqual(await tab.requests(), []);
  assert.ok(tab.asksBeforeClosing());
  file.finish({ id: "u1" });
  const { body, respond } = await expected(tab, "hand_in");
  assert.deepEqual([body.data.work, body.data.uploads, body.data.stamp], [named, ["u1"], "stamp"]);
  await respond(RECEIPT);
  assert.deepEqual([await tab.requests(), plain(works.state.items)], [[], []]);
  assert.equal(works.state.receipts[0].title, "Essay");
  assert.ok(!tab.asksBeforeClosing());
});

test("the press waits for the hash, and for no other entry of the queue", async () => {
  const { tab, file, work, pressHandIn } = await atSheet();
  tab.send("A slow question");
  Object.assign(file, { sha256: undefined, file: { size: 1, arrayBuffer: () => new Promise(() => {}) } });
  pressHandIn(work, CARD);
  assert.equal((await tab.request()).path, "api/messages");
  file.sha256 = "ab";
  file.finish({});
  assert.equal((await tab.requests())[1].path, "api/actions/press_hand_in");
});

test("an outage, another process and a reload change neither the stamp nor the id", async () => {
  const { browser, tab, file, work, pressHandIn } = await atSheet();
  file.finish({ id: "u1" });
  pressHandIn(work, CARD);
  await stamp(tab);
  const first = await expected(tab, "hand_in");
  await first.lose();
  await browser.wait(8);
  await (await tab.request()).respond({ refusal: "Interrupted.", result: { lacksFiles: true } });
  assert.equal(file.starts, 2);
  file.finish({ id: "u2" });
  await expected(tab, "hand_in");
  const reloaded = await reload(tab);
  const { body, respond } = await expected(reloaded, "hand_in");
  assert.deepEqual([body.id, body.data.stamp, body.data.uploads], [first.body.id, "stamp", ["u2"]]);
  assert.ok(body.repeatsAfterMs > 0);
  await respond(RECEIPT);
  assert.deepEqual(await (await reload(reloaded)).requests(), []);
});

test("work that is edited after its press needs a new stamp, and the same work does not", async () => {
  const { tab, work, change, pressHandIn } = await atSheet();
  pressHandIn(work, CARD);
  await stamp(tab);
  change(work, { press: undefined });
  pressHandIn(work, CARD);
  assert.deepEqual(await tab.requests(), []);
  change(work, { press: undefined, text: "Another note" });
  pressHandIn(work, CARD);
  assert.equal((await expected(tab, "press_hand_in")).body.data.text, "Another note");
});

test("a card waits for a second press, which names the refused request", async () => {
  const { tab, file, work, pressHandIn } = await atSheet();
  file.finish({ id: "u1" });
  pressHandIn(work, CARD);
  await stamp(tab);
  const first = await tab.request();
  await first.respond({ refusal: "Check this.", result: { card: { ...CARD, effects: "7", refused: "r1" } } });
  assert.deepEqual([await tab.requests(), work.problem], [[], "Check this."]);
  pressHandIn(work, work.card);
  const { body } = await expected(tab, "hand_in");
  assert.deepEqual([body.effects, body.data.refused, body.data.stamp], ["7", "r1", "stamp"]);
  assert.notEqual(body.id, first.body.id);
});

for (const [name, isFinal, respond, asks] of [
  [
    "an unread warning stops a hand-in that cannot be repeated",
    true,
    (check) => check.respond(WARNINGS),
    true,
  ],
  ["otherwise it goes on", false, (check) => check.respond(WARNINGS), false],
  ["a check that fails stops nothing", true, (check) => check.lose(), false],
])
  test(name, async () => {
    const { tab, file, work, pressHandIn } = await atSheet("sum.py", { ...SHEET, isFinal });
    pressHandIn(work, CARD);
    await stamp(tab);
    file.finish({ id: "u1" });
    await respond(await expected(tab, "check_work"));
    assert.equal(Boolean((await expected(tab, "hand_in")).body.data.onlyTime), asks);
  });

test("a warning that was shown before the press stops nothing", async () => {
  const { tab, file, work, pressHandIn } = await atSheet("sum.py", { ...SHEET, isFinal: true });
  file.finish({ id: "u1" });
  await (await expected(tab, "check_work")).respond(WARNINGS);
  pressHandIn(work, CARD);
  await stamp(tab);
  assert.ok(!(await expected(tab, "hand_in")).body.data.onlyTime);
});

test("the receipt of an earlier attempt does not stand in for new files", async () => {
  const { tab, file, work, works, pressHandIn, addFiles, workFor } = await atSheet();
  file.finish({ id: "u1" });
  pressHandIn(work, CARD);
  await stamp(tab);
  await (await expected(tab, "hand_in")).respond(RECEIPT);
  addFiles(workFor("A2"), [], false);
  assert.equal(works.state.receipts.length, 1);
  addFiles(workFor("A1"), [], false);
  assert.equal(works.state.receipts.length, 0);
});

test("of two tabs' works for one assignment, the sheet shows the pressed one, or else the newer", async () => {
  const { work, works, workFor, pressHandIn } = await atSheet();
  const newer = { ...work, position: undefined };
  works.replace([work, newer]);
  assert.ok(workFor("A1") === newer);
  pressHandIn(work, CARD);
  assert.ok(workFor("A1") === work);
});

test("after a new sign-in, the press gets a new stamp, which names how long it has waited", async () => {
  const { browser, tab, file, work, pressHandIn } = await atSheet();
  file.finish({ id: "u1" });
  pressHandIn(work, CARD);
  await stamp(tab);
  browser.beginSession("ada");
  await (await expected(tab, "hand_in")).respond({ error: "Somebody has signed in." }, 409);
  await browser.wait(60);
  const { body } = await expected(await reload(tab), "press_hand_in");
  assert.ok(body.waitedMs >= 60_000);
});

test("the next user of the browser gets nothing of the sheet", async () => {
  const { browser, tab, file, work, works, pressHandIn } = await atSheet();
  file.finish({ id: "u1" });
  pressHandIn(work, CARD);
  browser.beginSession("linus");
  await (await tab.request()).respond({ error: "Somebody has signed in." }, 409);
  assert.deepEqual([await tab.requests(), plain(works.state.items)], [[], []]);
});

for (const [name, crypto] of Object.entries({ "over HTTPS": webcrypto, "over plain HTTP": {} }))
  test(`a file has its SHA-256 ${name}`, async () => {
    vi.stubGlobal("crypto", crypto);
    onTestFinished(() => vi.unstubAllGlobals());
    for (const size of [0, 1, 55, 56, 63, 64, 65, 2 ** 20, 2 ** 20 + 120]) {
      const content = randomBytes(size);
      const digest = await digestOf(new Blob([content]));
      assert.equal(digest, createHash("sha256").update(content).digest("hex"), `${size} bytes`);
    }
  });
