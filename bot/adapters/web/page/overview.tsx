// The first screen, whose response also has the entries of the bar. The server only says that they have changed.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { GRADEBOOK } from "./addresses";
import { RequestError, request } from "./api";
import { Blocks } from "./blocks";
import { chat } from "./chat";
import { PageHeader } from "./components/header";
import { icon } from "./icons";
import { choose, DESK, navigation, OVERVIEW } from "./navigation";
import { sendCommand } from "./outbox";
import type { Button, Screen } from "./protocol";
import { buttonsIn, type Controls } from "./reply_button";
import { saves } from "./saves";
import { side } from "./side";
import { Store, useStore } from "./store";
import { _ } from "./texts";

/** Between two requests: ten times as long as the last one took, so that busy servers get fewer. */
const PAUSE = { factor: 10, secondsMin: 1, secondsMax: 10 };
/** While only the counts are visible. The time is random, so that a class does not ask all at once. */
const LATE_SECONDS = 20;
const DEADLINE_SPREAD_SECONDS = 10;
const RETRY_SECONDS = 5;
/** Some changes have no event, so a visible overview reads everything again. Each page has its own interval. */
const FRESH_SECONDS = 300 - 60 * Math.random();
const WAIT_SECONDS_MAX = 3600;

export const overview = new Store({ screen: null as Screen | null, failure: "" });

const now = () => Date.now() / 1000;
let scrollTop = 0;

/** Whether the overview or another place is visible. */
export function showsPlace() {
  const { address, place, isBeside } = navigation.state;
  return Boolean(chat.state.user) && address !== DESK && (isBeside || address === place);
}

/** Tells the stylesheets when the user has left the first screen, so that they may load a font. */
export function noteFirstStep() {
  function check() {
    const hasLeft = navigation.state.address !== OVERVIEW || side.state.subject;
    if (hasLeft) document.documentElement.classList.add("past-first-screen");
  }
  navigation.subscribe(check);
  side.subscribe(check);
  check();
}

/** Keeps the overview current. A hidden page asks for nothing. */
export function followOverview() {
  let timer = 0;
  let isReading = false;
  /** The chat's version of the overview at the last request. */
  let askedFor = -1;
  /** The message of the last quiz in which an answer was saved. */
  let begunQuiz = 0;
  const times = { earliest: 0, late: 0, expires: Infinity, fresh: 0 };

  function plan() {
    const { user, overview: version } = chat.state;
    const { screen } = overview.state;
    const isInView = showsPlace() && !document.hidden;
    const staleAt = isInView ? times.fresh + FRESH_SECONDS : Infinity;
    clearTimeout(timer);
    if (!user || document.hidden || isReading) return;
    const hasChanged = !screen || !times.fresh || (version !== screen.version && version !== askedFor);
    if (hasChanged) times.late ||= now() + LATE_SECONDS * (0.5 + Math.random() / 2);
    let changeAt = !screen || isInView ? 0 : times.late;
    // The gradebook follows changes by itself, and its edits must not each count the work of the class.
    if (screen && isInView && navigation.state.address === GRADEBOOK) changeAt = times.expires;
    const at = Math.min(times.expires, staleAt, hasChanged ? changeAt : Infinity);
    const seconds = Math.min(Math.max(at, times.earliest) - now(), WAIT_SECONDS_MAX);
    timer = setTimeout(read, Math.max(0, seconds) * 1000);
  }

  async function read() {
    const { generation, owner } = chat.state;
    const isFresh = !times.fresh || (showsPlace() && now() >= times.fresh + FRESH_SECONDS);
    const began = now();
    const quiz = begunQuiz;
    isReading = true;
    askedFor = chat.state.overview;
    try {
      const screen = (await request(`api/overview${isFresh ? "?fresh=1" : ""}`)) as Screen;
      if (chat.state.generation !== generation) return;
      if (screen.owner !== owner) throw new RequestError("", 409); // another tab has signed in
      times.expires = now() + (screen.seconds ?? Infinity) + Math.random() * DEADLINE_SPREAD_SECONDS;
      const pause = Math.min(Math.max(PAUSE.factor * (now() - began), PAUSE.secondsMin), PAUSE.secondsMax);
      Object.assign(times, { earliest: now() + pause, late: 0, fresh: isFresh ? now() : times.fresh });
      if (quiz !== begunQuiz) times.fresh = 0;
      overview.set({ screen, failure: "" });
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      if (chat.state.generation !== generation) return;
      Object.assign(times, { earliest: now() + RETRY_SECONDS * (1 + Math.random()), expires: 0 });
      overview.set({ failure: error.message });
    } finally {
      isReading = false;
      plan();
    }
  }

  chat.subscribe((before) => {
    if (chat.state.generation !== before.generation) {
      Object.assign(times, { earliest: 0, expires: Infinity });
      scrollTop = 0;
      overview.set({ screen: null, failure: "" });
    }
    // What the user has just saved waits for no pause.
    const { news } = chat.state;
    if (news !== before.news && news.some(({ kind }) => kind === "saved")) times.earliest = 0;
    // Another process of the server counts its own versions.
    if (chat.state.cursor.split("-")[0] !== before.cursor.split("-")[0]) times.expires = 0;
    plan();
  });
  // Only the first answer changes the overview, and no event tells of it. A timed quiz begins with Start.
  saves.subscribe(() => {
    const { done } = saves.state;
    if (
      !done ||
      done.save.isRead ||
      done.save.isTimed ||
      done.result.refusal ||
      done.save.pressedOn === begunQuiz
    )
      return;
    begunQuiz = done.save.pressedOn;
    times.fresh = 0;
    plan();
  });
  navigation.subscribe(plan);
  side.subscribe(plan);
  document.addEventListener("visibilitychange", plan);
}

export const CONTROLS: Controls = {
  id: 0,
  offers: () => true,
  press: (data) => choose(data),
  pressed: undefined,
  send: sendCommand,
  onCommand: undefined,
  isWhole: true,
};

const SHORTCUT_ICONS: Record<string, Parameters<typeof icon>[0]> = {
  announce: "edit",
  announcements: "inbox",
  ask: "help",
  invite: "people",
  newassignment: "file",
  newquiz: "tasks",
  preparepoll: "bars",
  takeattendance: "check",
  teach: "book",
  upload: "attach",
};

function shortcut({ label, data, weight }: Button) {
  return (
    <button
      key={data}
      type="button"
      class={`button ${weight ?? ""}`}
      data-press={data}
      onClick={() => choose(data)}
    >
      {icon(SHORTCUT_ICONS[data] ?? "more")}
      {label}
    </button>
  );
}

export function Overview({ children, places }: { children?: ComponentChildren; places: ComponentChildren }) {
  const { screen, failure } = useStore(overview);
  const frame = useRef<HTMLElement>(null);
  useLayoutEffect(() => frame.current?.scrollTo(0, scrollTop), []);
  const blocks = screen?.blocks.length ? screen.blocks : [{ kind: "Text", spans: screen?.spans ?? [] }];
  const shown = new Set(buttonsIn(blocks).map(({ data }) => data));
  const others = screen?.buttons.flat().filter(({ data }) => !shown.has(data)) ?? [];
  const isOutdated = failure && screen && !chat.state.failure;
  return (
    <section
      id="overview"
      class="pane"
      ref={frame}
      tabindex={0}
      aria-label={_("Overview")}
      aria-busy={!screen && !failure}
      onScroll={() => {
        scrollTop = frame.current?.scrollTop ?? 0;
      }}
    >
      <PageHeader title={_("Overview")} />
      <div class="overview-lists">
        {isOutdated && <p class="problem">{_("This may be out of date. {reason}", { reason: failure })}</p>}
        {children}
        {screen ? (
          <Blocks blocks={blocks} controls={CONTROLS} />
        ) : (
          <p class="quiet-text">{failure || _("Loading…")}</p>
        )}
      </div>
      {others.length > 0 && (
        <div class="shortcuts">
          <h3>{_("Shortcuts")}</h3>
          {places}
          {others.map(shortcut)}
        </div>
      )}
    </section>
  );
}
