// Unsent work outlives a reload, its tab and its session, and reaches nobody else.

import assert from "node:assert/strict";
import { test } from "vitest";
import { Browser } from "./browser.js";

const stored = (browser) => JSON.stringify(browser.localStorage);

async function changeSession(browser, tab, user) {
  browser.beginSession(user);
  await tab.refresh();
  await browser.idle();
}

test("after a reload, messages and actions are sent with their ids and in their order", async () => {
  const browser = new Browser();
  let tab = await browser.open();
  tab.act("announce", { text: "First words" });
  tab.send("Second words");
  tab.act("look", { text: "No work" }, { isTransient: true });
  tab.act("announce", { text: "Third words" });
  tab.draft.set({ text: "Last words" });
  const { id } = (await tab.request()).body;
  assert.doesNotMatch(stored(browser), / words/);

  tab = await tab.reload();
  assert.equal((await tab.request()).body.id, id);
  for (const text of ["First words", "Second words", "Third words"]) {
    const { body, respond } = await tab.request();
    assert.equal(body.text ?? body.data.text, text);
    await respond();
  }
  assert.deepEqual([await tab.requests(), tab.draft.state.text], [[], "Last words"]);
  tab.draft.set({ text: "" });
  await browser.idle();
  assert.equal(stored(browser), "{}");
});

test("the failure of an action from before a reload stays over the next one", async () => {
  let tab = await new Browser().open();
  tab.act("announce", { text: "" });
  tab = await tab.reload();
  await (await tab.request()).respond({ refusal: "It is empty." });
  tab = await tab.reload();
  assert.deepEqual(await tab.requests(), []);
  assert.equal(tab.actions.state.items[0].failure.refusal, "It is empty.");
});

test("a new tab continues the work of a closed tab, and not of an open one", async () => {
  const browser = new Browser();
  const first = await browser.open();
  first.send("My question");
  const { id } = (await first.request()).body;
  assert.deepEqual(await (await browser.open()).requests(), []);
  await first.close();
  assert.equal((await (await browser.open()).request()).body.id, id);
});

test("ten minutes after its tab was closed, a message waits for the user", async () => {
  const browser = new Browser();
  const first = await browser.open();
  first.send("My question");
  await first.close();
  await browser.wait(601);
  const next = await browser.open();
  assert.deepEqual(await next.requests(), []);
  const [{ text, reason }] = next.outbox.state.items;
  assert.deepEqual([text, reason], ["My question", "Its tab was closed."]);
});

test("a line with a password does not outlive its page", async () => {
  let tab = await new Browser().open();
  tab.send("/login ada horse");
  tab.draft.set({ text: "/password horse" });
  tab = await tab.reload();
  assert.deepEqual([await tab.requests(), tab.draft.state.text], [[], ""]);
});

test("the action of an ended session waits for the same account", async () => {
  const browser = new Browser("grace");
  const tab = await browser.open();
  const outcome = tab.act("announce", { text: "By Grace" });
  const first = await tab.request();
  browser.beginSession("");
  await first.respond({ error: "Please sign in first." }, 401);
  assert.equal((await outcome).reason, "CANCELLED");
  await changeSession(browser, tab, "alan");
  assert.deepEqual([await tab.requests(), tab.actions.state.items.length], [[], 0]);
  await changeSession(browser, tab, "grace");
  const { id, data, owner } = (await tab.request()).body;
  assert.deepEqual([id, data.text, owner], [first.body.id, "By Grace", browser.session.owner]);
});

for (const hasNoticed of [false, true])
  for (const others of [[], ["linus"]])
    test(`the text of an ended session returns only to its author: ${hasNoticed}, ${others}`, async () => {
      const browser = new Browser();
      const first = await browser.open();
      first.draft.set({ text: "A long answer" });
      if (hasNoticed) {
        await changeSession(browser, first, "");
        assert.equal(first.draft.state.text, "");
      }
      await first.close();
      browser.beginSession("");
      const tab = await browser.open();
      for (const user of ["", ...others]) {
        await changeSession(browser, tab, user);
        assert.equal(tab.draft.state.text, "");
        assert.doesNotMatch(stored(browser), /long answer/);
      }
      await changeSession(browser, tab, "ada");
      assert.equal(tab.draft.state.text, "A long answer");
    });

test("the text of an ended session is deleted after a week", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  tab.draft.set({ text: "A long answer" });
  await changeSession(browser, tab, "");
  await tab.close();
  for (const [days, isKept] of [
    [6, true],
    [2, false],
  ]) {
    browser.now += days * 86_400_000;
    await (await browser.open()).close();
    assert.equal(stored(browser) !== "{}", isKept);
  }
});

test("closing asks first while a message waits, or while the storage lacks the draft", async () => {
  const browser = new Browser();
  const tab = await browser.open();
  tab.send("My question");
  assert.ok(tab.asksBeforeClosing());
  await (await tab.request()).respond();
  tab.draft.set({ text: "Half" });
  await browser.idle();
  assert.ok(!tab.asksBeforeClosing());
  browser.localStorage.setItem = () => assert.fail("The storage is full.");
  tab.draft.set({ text: "Half a thought" });
  await browser.idle();
  assert.ok(tab.asksBeforeClosing());
});
