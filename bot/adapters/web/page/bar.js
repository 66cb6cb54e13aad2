// The navigation: a sidebar on a wide screen, and five entries at the bottom of a phone.

import { DEVICE } from "./addresses.js";
import { chat } from "./chat.js";
import { Avatar } from "./components/labels.js";
import { Menu } from "./components/menu.js";
import { AccountsDialog } from "./demo.js";
import { icon } from "./icons.js";
import { CHAT, choose, go, navigation, OVERVIEW } from "./navigation.js";
import { press } from "./outbox.js";
import { overview } from "./overview.js";
import { closePanel } from "./side.js";
import { Store, useStore } from "./store.js";
import { _ } from "./texts.js";
import { html, useState } from "./ui.js";

/** @typedef {{data: string, label: string, count: number, group?: string, picture?: Parameters<typeof icon>[0]}} Entry */

const COUNT_MAX = 99;
const SETTINGS = "course";

/** @type {Record<string, Parameters<typeof icon>[0]>} */
const ICONS = {
  [OVERVIEW]: "home",
  [CHAT]: "chat",
  assignments: "tasks",
  audit: "clock",
  course: "sliders",
  gradebook: "table",
  grades: "award",
  materials: "book",
  pending: "edit",
  polls: "bars",
  questions: "inbox",
  students: "people",
  status: "servers",
  users: "people",
};
/** @type {Record<string, Parameters<typeof icon>[0]>} a group's icon, by its first entry */
const GROUP_ICONS = { materials: "book", pending: "people" };

/** @type {Record<string, string[]>} the entries that stand for a place which has none of its own */
const PARENTS = {
  attendance: ["polls", "grades"],
  changequiz: ["assignments"],
  newquiz: ["assignments"],
  progress: ["students", "grades"],
  ratings: ["assignments"],
  review: ["assignments"],
  reviews: ["assignments"],
  scans: ["assignments"],
  sections: ["students"],
  submissions: ["assignments"],
  submit: ["assignments"],
  teams: ["students"],
  users: ["students"],
};

/** The same query is in frame.css. A phone on its side has a sidebar too. */
const sideways = matchMedia("(min-width: 60rem), (min-width: 36rem) and (max-height: 30rem)");
const layout = new Store({ hasSidebar: sideways.matches });
sideways.addEventListener("change", () => layout.set({ hasSidebar: sideways.matches }));

/** @type {Map<string, string>} for each group, the place that was open last */
const lastInGroup = new Map();

/**
 * The entry of the place at this address.
 * @param {string} address
 */
export function entryAt(address) {
  const [name] = address.split("/");
  const places = overview.state.screen?.places ?? [];
  return [name, ...(PARENTS[name] ?? [])].flatMap(
    (data) => places.find((each) => each.data === data) ?? [],
  )[0];
}

/** @param {{entry: Entry, isCurrent: boolean}} props */
function Link({ entry: { data, label, count, picture }, isCurrent }) {
  /** @param {MouseEvent} event */
  function open(event) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    if (data === OVERVIEW) closePanel();
    if (data === OVERVIEW || data === CHAT) go(data);
    else choose(data);
  }
  return html`
    <a href="#${data}" title=${label} aria-current=${isCurrent ? "page" : undefined} onClick=${open}>
      ${icon(picture ?? ICONS[data] ?? "file")}
      <span class="place-label">${label}</span>
      ${count > 0 && html`<span key=${count} class="count">${count > COUNT_MAX ? `${COUNT_MAX}+` : count}</span>`}
    </a>`;
}

export function Bar() {
  const { address, unread } = useStore(navigation);
  const { hasSidebar } = useStore(layout);
  const all = useStore(overview).screen?.places ?? [];
  const current = entryAt(address);
  if (current?.group) lastInGroup.set(current.group, current.data);
  const home = { data: OVERVIEW, label: _("Overview"), count: 0 };
  const conversation = { data: CHAT, label: _("Chat"), count: unread };
  const places = all.filter(({ data }) => data !== SETTINGS);
  /** @param {Entry} entry */
  const link = (entry) =>
    html`<${Link} key=${entry.label} entry=${entry} isCurrent=${entry.data === (current?.data ?? address)} />`;
  if (!hasSidebar) {
    const [first = [], ...others] = folded(places);
    return html`<nav class="bar ${all.length > 0 ? "" : "incomplete"}" aria-label=${_("Course")}>${[home, first, conversation, ...others].flat().map(link)}</nav>`;
  }
  /** @type {(entry: Entry, at: number) => unknown} */
  const withHeading = (entry, at) => [
    entry.group &&
      entry.group !== places[at - 1]?.group &&
      html`<p key="of ${entry.group}" class="bar-group">${entry.group}</p>`,
    link(entry),
  ];
  return html`
    <nav class="bar" aria-label=${_("Course")}>
      ${link(home)}${link(conversation)}${places.flatMap(withHeading)}
      <div class="bar-end">${all.filter(({ data }) => data === SETTINGS).map(link)}</div>
    </nav>`;
}

/**
 * On a phone each group is one entry, which returns to its last place. The entries above the groups come last.
 * @param {Entry[]} places
 * @returns {Entry[]}
 */
function folded(places) {
  const start = Math.max(
    0,
    places.findIndex(({ group }) => group),
  );
  return [...places.slice(start), ...places.slice(0, start)].flatMap((entry) => {
    if (!entry.group) return entry;
    const members = places.filter(({ group }) => group === entry.group);
    if (entry !== members[0]) return [];
    const { data } = members.find((each) => each.data === lastInGroup.get(entry.group ?? "")) ?? entry;
    const count = members.reduce((sum, each) => sum + each.count, 0);
    return { data, label: entry.group, count, picture: GROUP_ICONS[entry.data] };
  });
}

/** On a phone, the overview's way to each place that the bar has folded. */
export function FoldedPlaces() {
  const { hasSidebar } = useStore(layout);
  const places = useStore(overview).screen?.places.filter(({ group }) => group) ?? [];
  return (
    !hasSidebar &&
    places.map(
      ({ data, label }) =>
        html`<button key=${data} type="button" class="button" onClick=${() => choose(data)}>${icon(ICONS[data] ?? "file")}${label}</button>`,
    )
  );
}

/** On a phone, the places of the open group. */
export function GroupTabs() {
  const { address } = useStore(navigation);
  const { hasSidebar } = useStore(layout);
  const places = useStore(overview).screen?.places ?? [];
  const current = entryAt(address);
  if (hasSidebar || !current?.group || address.includes("/")) return null;
  return html`
    <nav class="group-tabs" aria-label=${_("In {group}", { group: current.group })}>
      ${places
        .filter(({ group }) => group === current.group)
        .map((entry) => html`<${Link} key=${entry.data} entry=${entry} isCurrent=${entry === current} />`)}
    </nav>`;
}

/** The course and the user's menu, and between them the sidebar's entries. A phone has it only on two screens. */
export function Header() {
  const { course, user } = useStore(chat);
  const { screen } = useStore(overview);
  const { address } = useStore(navigation);
  const { hasSidebar } = useStore(layout);
  // The overview never shows a past term.
  const pastTerm = screen?.term && address !== OVERVIEW && screen.pastTerm;
  const term = pastTerm ? _("Past term: {term}", { term: pastTerm }) : screen?.term;
  const isNeeded = !user || hasSidebar || pastTerm || [OVERVIEW, CHAT].includes(address);
  return html`
    <header class="header ${isNeeded ? "" : "unseen"}">
      <div class="titles">
        <h1 title=${course}>${course || "Homeroom"}</h1>
        ${term && html`<p><bdi key=${term} class=${pastTerm ? "badge warning" : ""}>${term}</bdi></p>`}
        <p key=${user} class="visually-hidden">${user ? _("Signed in as {user}", { user }) : _("Not signed in")}</p>
      </div>
      ${user && hasSidebar && html`<${Bar} />`}
      ${isNeeded && html`<${Account} />`}
    </header>`;
}

export function BottomBar() {
  return !useStore(layout).hasSidebar && html`<${Bar} />`;
}

function Account() {
  const { user, accounts } = useStore(chat);
  const { screen } = useStore(overview);
  const { hasSidebar } = useStore(layout);
  const [isSwitching, setSwitching] = useState(false);
  const name = screen?.name || user;
  const settings = !hasSidebar && screen?.places.find(({ data }) => data === SETTINGS);
  /** @type {(label: string, onClick: () => void) => unknown} */
  const item = (label, onClick) =>
    html`<button key=${label} type="button" class=${user ? "" : "button quiet"} onClick=${onClick}>${label}</button>`;
  const items = [
    settings && item(settings.label, () => choose(SETTINGS)),
    accounts.length > 0 && item(_("Switch account"), () => setSwitching(true)),
    user && item(_("App and notifications"), () => go(DEVICE)),
    item(_("Help"), () => press("help")),
    user && item(_("Sign out"), () => press("logout")),
  ];
  const face = html`<${Avatar} name=${name} /><span key=${name} class="place-label">${name}</span>`;
  return html`
    <div class="account">
      ${user ? html`<${Menu} label=${_("Your account")} opener=${face} class="menu-face">${items}<//>` : items}
      ${isSwitching && html`<${AccountsDialog} onClose=${() => setSwitching(false)} />`}
    </div>`;
}
