// The times that the page formats itself. They have the same time zone as those in the bot's texts.

import { Store } from "./store.js";
import { _, locale } from "./texts.js";

const DAY_MS = 86_400_000;
/** @type {Intl.DateTimeFormatOptions} */
const CLOCK = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };

/** The server names both. `own` is the browser's, unless the user has set another. */
export const zones = new Store({ own: "", course: "" });

/** @type {Map<string, Intl.DateTimeFormat>} */
const formats = new Map();

export function browserZone() {
  return Intl.DateTimeFormat().resolvedOptions().timeZone ?? "";
}

/** @param {{own: string, course: string}} named */
export function setZones(named) {
  if (named.own !== zones.state.own || named.course !== zones.state.course) zones.set(named);
}

/**
 * Formats are kept, because making one is too slow for each row of a list.
 * @param {number} ms
 * @param {Intl.DateTimeFormatOptions} options
 */
function format(ms, options, zone = zones.state.own, language = locale()) {
  const key = JSON.stringify([options, zone, language]);
  let known = formats.get(key);
  if (!known) {
    try {
      known = new Intl.DateTimeFormat(language, { ...options, timeZone: zone || undefined });
    } catch {
      // The zone is newer than the browser.
      known = new Intl.DateTimeFormat(language, { ...options, timeZoneName: options.hour && "short" });
    }
    formats.set(key, known);
  }
  return known.format(ms);
}

/**
 * "2027-02-19", as Sweden writes it.
 * @param {number} ms
 */
export function dayOf(ms, zone = zones.state.own) {
  return format(ms, {}, zone, "sv");
}

/**
 * "Today", "Yesterday" or "Friday 19 February".
 * @param {number} ms
 */
export function dayName(ms) {
  const [day, today] = [dayOf(ms), dayOf(Date.now())];
  if (day === today) return _("Today");
  if (Date.parse(today) - Date.parse(day) === DAY_MS) return _("Yesterday");
  const year = day.slice(0, 4) === today.slice(0, 4) ? undefined : "numeric";
  return format(ms, { weekday: "long", day: "numeric", month: "long", year });
}

/**
 * "18:00".
 * @param {number} ms
 */
export function clockText(ms) {
  return format(ms, CLOCK);
}

/**
 * " (course time: Fri 23:59)" for the figures in a field. When the clocks change, they are read as the bot does.
 * @param {string} day as 2027-02-19
 * @param {string} time as 18:00
 * @param {string} zone
 */
export function courseTimeOfTyped(day, time, zone) {
  const figures = Date.parse(`${day}T${time}Z`);
  if (Number.isNaN(figures)) return "";
  /** @param {number} ms */
  const offset = (ms) => Date.parse(`${dayOf(ms, zone)}T${format(ms, CLOCK, zone, "sv")}Z`) - ms;
  const moments = [figures - DAY_MS, figures + DAY_MS].map((near) => figures - offset(near));
  if (moments.some(Number.isNaN)) return ""; // a year that is still being typed
  return courseTime(moments.find((ms) => ms + offset(ms) === figures) ?? moments[0], zone);
}

/**
 * @param {number} ms
 * @param {string} shownZone
 */
function courseTime(ms, shownZone) {
  /** @param {string} zone */
  const inZone = (zone) => `${format(ms, { weekday: "short" }, zone)} ${format(ms, CLOCK, zone)}`;
  const time = inZone(zones.state.course);
  return time === inZone(shownZone) ? "" : ` (${_("course time: {time}", { time })})`;
}

/**
 * A date that the bot has written. It names its zone if the chat has got another one since.
 * @param {import("./protocol.js").When} when
 */
export function whenText({ words, zone, zoneKey, courseTime: beside }) {
  const own = zone && zoneKey !== zones.state.own ? `${words} ${zone}` : words;
  return beside ? `${own} (${beside})` : own;
}
