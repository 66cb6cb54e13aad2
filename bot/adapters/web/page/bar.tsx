// The navigation: a sidebar on a wide screen, and five entries at the bottom of a phone.

import { useState } from "preact/hooks";
import { DEVICE } from "./addresses";
import { chat } from "./chat";
import { Avatar } from "./components/labels";
import { Menu } from "./components/menu";
import { AccountsDialog } from "./demo";
import { icon } from "./icons";
import { CHAT, choose, go, navigation, OVERVIEW } from "./navigation";
import { press } from "./outbox";
import { overview } from "./overview";
import { closePanel } from "./side";
import { Store, useStore } from "./store";
import { _ } from "./texts";

type Entry = {
  data: string;
  label: string;
  count: number;
  group?: string;
  picture?: Parameters<typeof icon>[0];
};

const COUNT_MAX = 99;
const SETTINGS = "course";

const ICONS: Record<string, Parameters<typeof icon>[0]> = {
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
/** A group's icon, by its first entry. */
const GROUP_ICONS: Record<string, Parameters<typeof icon>[0]> = { materials: "book", pending: "people" };

/** The entries that stand for a place which has none of its own. */
const PARENTS: Record<string, string[]> = {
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

/** For each group, the place that was open last. */
const lastInGroup: Map<string, string> = new Map();

/** The entry of the place at this address. */
export function entryAt(address: string) {
  const [name] = address.split("/");
  const places = overview.state.screen?.places ?? [];
  return [name, ...(PARENTS[name] ?? [])].flatMap(
    (data) => places.find((each) => each.data === data) ?? [],
  )[0];
}

function Link({ entry: { data, label, count, picture }, isCurrent }: { entry: Entry; isCurrent: boolean }) {
  function open(event: MouseEvent) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    if (data === OVERVIEW) closePanel();
    if (data === OVERVIEW || data === CHAT) go(data);
    else choose(data);
  }
  return (
    <a href={`#${data}`} title={label} aria-current={isCurrent ? "page" : undefined} onClick={open}>
      {icon(picture ?? ICONS[data] ?? "file")}
      <span class="place-label">{label}</span>
      {count > 0 && (
        <span key={count} class="count">
          {count > COUNT_MAX ? `${COUNT_MAX}+` : count}
        </span>
      )}
    </a>
  );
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
  const link = (entry: Entry) => (
    <Link key={entry.label} entry={entry} isCurrent={entry.data === (current?.data ?? address)} />
  );
  if (!hasSidebar) {
    const [first = [], ...others] = folded(places);
    return (
      <nav class={`bar ${all.length > 0 ? "" : "incomplete"}`} aria-label={_("Course")}>
        {[home, first, conversation, ...others].flat().map(link)}
      </nav>
    );
  }
  const withHeading = (entry: Entry, at: number) => [
    entry.group && entry.group !== places[at - 1]?.group && (
      <p key={`of ${entry.group}`} class="bar-group">
        {entry.group}
      </p>
    ),
    link(entry),
  ];
  return (
    <nav class="bar" aria-label={_("Course")}>
      {link(home)}
      {link(conversation)}
      {places.flatMap(withHeading)}
      <div class="bar-end">{all.filter(({ data }) => data === SETTINGS).map(link)}</div>
    </nav>
  );
}

/**
 * On a phone each group is one entry, which returns to its last place. The entries above the groups come last.
 */
function folded(places: Entry[]): Entry[] {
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
    places.map(({ data, label }) => (
      <button key={data} type="button" class="button" onClick={() => choose(data)}>
        {icon(ICONS[data] ?? "file")}
        {label}
      </button>
    ))
  );
}

/** On a phone, the places of the open group. */
export function GroupTabs() {
  const { address } = useStore(navigation);
  const { hasSidebar } = useStore(layout);
  const places = useStore(overview).screen?.places ?? [];
  const current = entryAt(address);
  if (hasSidebar || !current?.group || address.includes("/")) return null;
  return (
    <nav class="group-tabs" aria-label={_("In {group}", { group: current.group })}>
      {places
        .filter(({ group }) => group === current.group)
        .map((entry) => (
          <Link key={entry.data} entry={entry} isCurrent={entry === current} />
        ))}
    </nav>
  );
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
  return (
    <header class={`header ${isNeeded ? "" : "unseen"}`}>
      <div class="titles">
        <h1 title={course}>{course || "Homeroom"}</h1>
        {term && (
          <p>
            <bdi key={term} class={pastTerm ? "badge warning" : ""}>
              {term}
            </bdi>
          </p>
        )}
        <p key={user} class="visually-hidden">
          {user ? _("Signed in as {user}", { user }) : _("Not signed in")}
        </p>
      </div>
      {user && hasSidebar && <Bar />}
      {isNeeded && <Account />}
    </header>
  );
}

export function BottomBar() {
  return !useStore(layout).hasSidebar && <Bar />;
}

function Account() {
  const { user, accounts } = useStore(chat);
  const { screen } = useStore(overview);
  const { hasSidebar } = useStore(layout);
  const [isSwitching, setSwitching] = useState(false);
  const name = screen?.name || user;
  const settings = !hasSidebar && screen?.places.find(({ data }) => data === SETTINGS);
  const item = (label: string, onClick: () => void) => (
    <button key={label} type="button" class={user ? "" : "button quiet"} onClick={onClick}>
      {label}
    </button>
  );
  const items = [
    settings && item(settings.label, () => choose(SETTINGS)),
    accounts.length > 0 && item(_("Switch account"), () => setSwitching(true)),
    user && item(_("App and notifications"), () => go(DEVICE)),
    item(_("Help"), () => press("help")),
    user && item(_("Sign out"), () => press("logout")),
  ];
  const face = (
    <>
      <Avatar name={name} />
      <span key={name} class="place-label">
        {name}
      </span>
    </>
  );
  return (
    <div class="account">
      {user ? (
        <Menu label={_("Your account")} opener={face} class="menu-face">
          {items}
        </Menu>
      ) : (
        items
      )}
      {isSwitching && <AccountsDialog onClose={() => setSwitching(false)} />}
    </div>
  );
}
