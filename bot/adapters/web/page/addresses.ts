// The addresses of the page, and the buttons that lead to them.

export const OVERVIEW = "";
export const CHAT = "chat";
export const DESK = "desk";
/** This place takes the room of the messages too. */
export const GRADEBOOK = "gradebook";
export const STUDENTS = "students";
export const DEVICE = "device";
/** It leads to the projector's page, after a sign-in if that is needed. */
export const PROJECTOR = /^projector(?:\/(L\d{1,9}))?$/;
/** The address in a poll's QR code, with the code of the room. */
export const VOTE = /^vote\/(\d{4})$/;

const USER = "[a-z0-9._-]{2,32}";
/** Each place is the query of its name. The pattern is that of its items. */
const PLACES = {
  announcements: "N\\d{1,9}",
  assignments: "A\\d{1,9}",
  attendance: `D\\d{1,9}|${USER}`,
  course: "",
  grades: "A\\d{1,9}|total",
  materials: "M\\d{1,9}",
  pending: "A\\d{1,9}",
  polls: "[FL]\\d{1,9}",
  progress: USER,
  ratings: "A\\d{1,9}",
  reviews: "[AS]\\d{1,9}",
  submissions: `[AS]\\d{1,9}|${USER}`,
  teams: "A\\d{1,9}",
  users: USER,
};
const ALIASES = new Map([
  ["inbox", "questions/unanswered"],
  ["week", "materials"],
  ["post", "questions/new"],
]);
/** Lists of the chat. Anybody can write a link, so these commands must only read. */
const IN_CHAT = /^(audit|status|regrades(\/R\d{1,9})?)$/;

/**
 * Removes the spot at which the reader opens: the last position, or a file, page, share of a text or second.
 */
export function withoutSpot(address: string) {
  return address.replace(/^((?:materials|assignments)\/\w+)\/(read|([fpst]\d{1,6}){1,3})$/, "$1");
}

/** The parts of an address such as "assignments/A3"; undefined if it names no place. */
export function placeAt(address: string) {
  const [first, item = "", ...rest] = withoutSpot(address).split("/");
  if (!Object.hasOwn(PLACES, first) || rest.length > 0) return undefined;
  const name = first as keyof typeof PLACES;
  return new RegExp(`^(${PLACES[name]})?$`).test(item) ? { name, item } : undefined;
}

/** Whether it is the editor of a quiz, which takes the room of a place. */
export function isEditor(address: string) {
  return /^(newquiz(\/W\d{1,2})?|changequiz\/A\d{1,9})$/.test(address);
}

/** Whether it is a list of threads, one thread or a post of it, or the form for a new one. */
export function isThreads(address: string) {
  return /^questions(\/([QAM]\d{1,9}|Q\d{1,9}\/\d{1,5}|all|unread|unanswered|review|mine|faq|tutor|new(\/[AM]\d{1,9})?))?$/.test(
    address,
  );
}

export function isReview(address: string) {
  return /^review\/B\d{1,9}$/.test(address);
}

export function isScans(address: string) {
  return /^scans\/A\d{1,9}$/.test(address);
}

/** The assignment whose sheet for handing in has this address, if any. */
export function sheetAt(address: string) {
  return address.match(/^submit\/(A\d{1,9})$/)?.[1];
}

export function isPlace(address: string) {
  return (
    address === GRADEBOOK ||
    address === STUDENTS ||
    address === DEVICE ||
    Boolean(placeAt(address)) ||
    Boolean(sheetAt(address)) ||
    isEditor(address) ||
    isReview(address) ||
    isScans(address) ||
    isThreads(address)
  );
}

/** The place that a button opens; undefined if it does anything else. */
export function linkOf(data: string) {
  if (data === "settings:device=yes") return { address: DEVICE, section: "", words: "" };
  if (data === "progress:about=total") return { address: "grades/total", section: "", words: "" };
  const column = data.match(/^gradebook:column=(A\d{1,9})$/)?.[1];
  if (column) {
    const conditions: [string, string][] = [["assignment", column]];
    return { address: GRADEBOOK, section: "", words: "", conditions };
  }
  const [, name, section = "", item] =
    data
      .replace(":at=", "/")
      .match(
        /^([a-z]+)(?::section=([^:]+))?(?::(?:assignment=|week=|day=|student=|show=|about=(?=[AM]\d))?([^:]+))?$/,
      ) ?? [];
  const address = [ALIASES.get(name) ?? name, item].filter(Boolean).join("/");
  return isPlace(address) ? { address, section, words: "" } : undefined;
}

/** The button that a link to a list of the chat presses; undefined for any other address. */
export function pressAt(address: string) {
  return IN_CHAT.test(address) ? address.replace("/", ":") : undefined;
}

export function addressIn(hash: string) {
  const address = ALIASES.get(hash.slice(1)) ?? hash.slice(1);
  if (PROJECTOR.test(address) || VOTE.test(address)) return address;
  return [CHAT, DESK].includes(address) || isPlace(address) || pressAt(address) ? address : OVERVIEW;
}
