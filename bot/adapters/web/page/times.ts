// The times that the page formats itself. They have the same time zone as those in the bot's texts.

import type { When } from "./protocol";
import { Store } from "./store";
import { _, locale } from "./texts";

const DAY_MS = 86_400_000;
const CLOCK: Intl.DateTimeFormatOptions = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };

/** The server names both. `own` is the browser's, unless the user has set another. */
export const zones = new Store({ own: "", course: "" });

const formats: Map<string, Intl.DateTimeFormat> = new Map();

export function browserZone() {
  return Intl.DateTimeFormat().resolvedOptions().timeZone ?? "";
}

export function setZones(named: { own: string; course: string }) {
  if (named.own !== zones.state.own || named.course !== zones.state.course) zones.set(named);
}

/** Formats are kept, because making one is too slow for each row of a list. */
function format(
  ms: number,
  options: Intl.DateTimeFormatOptions,
  zone = zones.state.own,
  language = locale(),
) {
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

/** "2027-02-19", as Sweden writes it. */
export function dayOf(ms: number, zone = zones.state.own) {
  return format(ms, {}, zone, "sv");
}

/** "Today", "Yesterday" or "Friday 19 February". */
export function dayName(ms: number) {
  const [day, today] = [dayOf(ms), dayOf(Date.now())];
  if (day === today) return _("Today");
  if (Date.parse(today) - Date.parse(day) === DAY_MS) return _("Yesterday");
  const year = day.slice(0, 4) === today.slice(0, 4) ? undefined : "numeric";
  return format(ms, { weekday: "long", day: "numeric", month: "long", year });
}

/** "18:00". */
export function clockText(ms: number) {
  return format(ms, CLOCK);
}

/**
 * " (course time: Fri 23:59)" for the figures in a field. When the clocks change, they are read as the bot does.
 * @param day as 2027-02-19
 * @param time as 18:00
 */
export function courseTimeOfTyped(day: string, time: string, zone: string) {
  const figures = Date.parse(`${day}T${time}Z`);
  if (Number.isNaN(figures)) return "";
  const offset = (ms: number) => Date.parse(`${dayOf(ms, zone)}T${format(ms, CLOCK, zone, "sv")}Z`) - ms;
  const moments = [figures - DAY_MS, figures + DAY_MS].map((near) => figures - offset(near));
  if (moments.some(Number.isNaN)) return ""; // a year that is still being typed
  return courseTime(moments.find((ms) => ms + offset(ms) === figures) ?? moments[0], zone);
}

function courseTime(ms: number, shownZone: string) {
  const inZone = (zone: string) => `${format(ms, { weekday: "short" }, zone)} ${format(ms, CLOCK, zone)}`;
  const time = inZone(zones.state.course);
  return time === inZone(shownZone) ? "" : ` (${_("course time: {time}", { time })})`;
}

/** A date that the bot has written. It names its zone if the chat has got another one since. */
export function whenText({ words, zone, zoneKey, courseTime: beside }: When) {
  const own = zone && zoneKey !== zones.state.own ? `${words} ${zone}` : words;
  return beside ? `${own} (${beside})` : own;
}
