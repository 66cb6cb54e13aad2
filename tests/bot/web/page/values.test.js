// Points, pasted scores, files, times and addresses, as people type and read them.

import assert from "node:assert/strict";
import { test } from "vitest";
import { directionOf } from "../../../../bot/adapters/web/page/viewer/parts";
import { Browser, load, plain } from "./browser.js";

const STUDENTS = [
  { username: "ada", name: "Ada Lovelace" },
  { username: "byron", name: "Ada Byron" },
  { username: "lee1", name: "Sam Lee" },
  { username: "lee2", name: "Sam Lee" },
];

async function pasted(text, firstRow = 0) {
  const { readPaste } = await load("grid/values");
  const { values, problems } = readPaste(text, STUDENTS, firstRow, [{}, {}]);
  const scores = values.map(({ student, offset, value }) => `${student.username} ${offset} ${value}`);
  return plain([...scores, ...problems]);
}

test("points are read in hundredths, with a comma or a point and any minus", async () => {
  const { readPoints } = await load("desk/points");
  const points = { 2: -200, "+1,5": 150, "− .25": -25, "–1.15": -115, "": 0, "-0": 0 };
  for (const [text, expected] of Object.entries(points)) assert.equal(readPoints(text, -1), expected, text);
  for (const text of ["1,000", "1e3", "4o", "--1", "1."]) assert.equal(readPoints(text, 1), NaN, text);
});

test("a cell takes points, excused or nothing, and a pass or a fail only in such a column", async () => {
  const { readValue, EXCUSED, NO_GRADE } = await load("grid/values");
  const values = { "7,5": 750, 1000: 100_000, 1001: NaN, "+2": NaN, Ex: EXCUSED, "–": NO_GRADE, p: NaN };
  for (const [text, expected] of Object.entries(values)) assert.equal(readValue(text), expected, text);
  const column = { passPercent: 50, maximum: 1000 };
  assert.deepEqual([readValue("p", column), readValue("not", column)], [1000, 0]);
});

test("exactly the pass mark is a pass", async () => {
  const { shownScore } = await load("desk/points");
  const shown = (earned) => shownScore({ earned, maximum: 1000, passPercent: 55 });
  assert.deepEqual([549, 550, 1000].map(shown), ["not passed (5.49 / 10)", "passed (5.5 / 10)", "passed"]);
});

test("pasted scores fill the rows from the cursor on, and an empty cell changes nothing", async () => {
  assert.deepEqual(await pasted("1\t2\r\n\r\n\t3\r\n", 1), ["byron 0 100", "byron 1 200", "lee2 1 300"]);
  assert.deepEqual(await pasted("1\n2", 3), ["lee2 0 100", "Line 2: The list has no more students."]);
});

test("a pasted name chooses its row only if it names one student", async () => {
  assert.deepEqual(await pasted('"Byron, Ada"\t1\nada\t2'), ["byron 0 100", "ada 0 200"]);
  assert.deepEqual(await pasted("Ada\tByron\t1\nSam Lee\tlee2\t2"), ["byron 0 100", "lee2 0 200"]);
  assert.deepEqual(await pasted("Sam Lee\t1"), ["Line 1: “Sam Lee” does not name one student of this list."]);
  assert.match((await pasted("ada\t1\nAda Lovelace\t2")).at(-1), /^Line 2: .* in an earlier line too/);
});

test("only those who can sync are told how to sync an archive that is too large", async () => {
  const { chat, withinLimits } = await new Browser().open();
  const problemOf = (name) => withinLimits([{ name, size: 101 * 2 ** 20 }], 0).problem;
  assert.equal(problemOf("course.zip"), "course.zip is too large: the limit is 100 MB.");
  chat.set({ limits: { ...chat.state.limits, syncs: true } });
  assert.match(problemOf("course.zip"), /homeroom sync FOLDER$/);
  assert.equal(problemOf("film.mp4"), "film.mp4 is too large: the limit is 100 MB.");
});

test("a typed time is shown in the course's zone, also while only one zone has summer time", async () => {
  const { courseTimeOfTyped, setZones } = await load("times");
  setZones({ own: "America/New_York", course: "Europe/Berlin" });
  const beside = (day) => courseTimeOfTyped(day, "18:30", "America/New_York");
  assert.equal(beside("2027-02-19"), " (course time: Sat 00:30)");
  assert.equal(beside("2027-03-19"), " (course time: Fri 23:30)");
  assert.equal(courseTimeOfTyped("2027-02-19", "18:30", "Europe/Paris"), "");

  setZones({ own: "Europe/London", course: "UTC" });
  const around = ["2037-10-25", "2037-10-26"].map((day) => courseTimeOfTyped(day, "00:59", "Europe/London"));
  assert.deepEqual(around, [" (course time: Sat 23:59)", ""]);
});

test("an address presses only the buttons that read", async () => {
  const { addressIn, pressAt, OVERVIEW } = await load("addresses");
  assert.equal(pressAt(addressIn("#regrades/R3")), "regrades:R3");
  assert.equal(addressIn("#grades/total"), "grades/total");
  for (const hash of ["#logout", "#erase/ada", "#regrades/R3:accept=yes", "#constructor", "#grades/A1/x"])
    assert.equal(addressIn(hash), OVERVIEW, hash);
});

test("a name from right to left does not turn an English sentence around", () => {
  assert.deepEqual(["ليلى حداد's Clock", "ليلى حداد"].map(directionOf), ["ltr", "rtl"]);
});
