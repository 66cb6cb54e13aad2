// What a place has read, and when it reads that again. Only the parts near the screen are kept current.

import type { PlaceView } from "../action_types";
import { query } from "../actions";
import { linkOf, placeAt } from "../addresses";
import { RequestError } from "../api";
import { chat } from "../chat";
import { overview } from "../overview";
import { Store } from "../store";

const VISITS_MAX = 12;
const RETRY_SECONDS = 5;
/** An update waits ten times as long as the last read took, so that a rush of hand-ins causes few. */
const PAUSE = { factor: 10, msMax: 10_000 };

/** The latest places by address, so that Back shows a list at once and where it was left. */
const visits: Map<string, Visit> = new Map();
chat.subscribe((before) => {
  if (chat.state.generation !== before.generation) visits.clear();
  else if (chat.state.takenBack > before.takenBack)
    for (const visit of visits.values()) visit.noteTakenBack();
});

export function visitOf(address: string) {
  const visit = visits.get(address) ?? new Visit(address);
  visits.delete(address);
  visits.set(address, visit);
  for (const old of [...visits.keys()].slice(0, -VISITS_MAX)) visits.delete(old);
  return visit;
}

const UNFILTERED = { words: "", section: "", tab: "", chip: "" };
type Filter = typeof UNFILTERED;
type State = Filter & { parts: PlaceView[]; failure: string; isSearching: boolean; isGone: boolean };

export class Visit extends Store<State> {
  place;

  scrollTop = 0;
  /** The address that takes the place of this one when its item is gone. */
  wayOut = "";
  #hasShownItem = false;
  #near: Set<number> = new Set();
  /** The parts that were read since the last change. */
  #current: Set<number> = new Set();
  #isFollowing = false;
  #isReading = false;
  #timer = 0;
  #pauseEndsMs = 0;

  constructor(address: string) {
    super({ ...UNFILTERED, parts: [], failure: "", isSearching: false, isGone: false });
    this.place = placeAt(address) as NonNullable<ReturnType<typeof placeAt>>;
  }

  /** Reads the place, and again after each change, until the returned function is called. */
  follow() {
    const { name } = this.place;
    const revision = ({ screen }: typeof overview.state) =>
      name === "announcements" ? screen?.version : screen?.revisions[name === "materials" ? name : "work"];
    const renew = () => this.#renew();
    const unsubscribe = overview.subscribe((before) => {
      if (revision(overview.state) !== revision(before)) this.#renewIn(this.#pauseEndsMs - performance.now());
      else if (!overview.state.screen) void this.#read();
    });
    document.addEventListener("visibilitychange", renew);
    this.#isFollowing = true;
    renew();
    return () => {
      this.#isFollowing = false;
      unsubscribe();
      document.removeEventListener("visibilitychange", renew);
    };
  }

  /** An open item is read at once, and an open list with the overview. What is not in view is forgotten. */
  noteTakenBack() {
    if (!this.#isFollowing) this.set({ parts: [] });
    else if (this.place.item) this.#renew();
  }

  search(filter: Partial<Filter>) {
    if (this.#has(filter)) return;
    this.scrollTop = 0;
    this.set({ ...filter, isSearching: true });
    this.#renew();
  }

  #has(filter: Partial<Filter>) {
    return Object.entries(filter).every(([name, value]) => this.state[name as keyof Filter] === value);
  }

  setNear(parts: number[]) {
    this.#near = new Set(parts);
    void this.#read();
  }

  #renewIn(ms: number) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#renew(), ms);
  }

  #renew() {
    this.#current = new Set();
    void this.#read();
  }

  /** The first part has the heading, so it is always read. */
  #outdatedPart() {
    const { parts } = this.state;
    const wanted = [0, ...[...this.#near].filter((part) => parts[part - 1]?.hasMore).sort((a, b) => a - b)];
    return wanted.find((part) => !this.#current.has(part));
  }

  async #read() {
    const part = this.#outdatedPart();
    // The server notes changes from the first overview on.
    const isEarly = !overview.state.screen && !overview.state.failure;
    if (part === undefined || isEarly || this.#isReading || !this.#isFollowing || document.hidden) return;
    const { words, section, tab, chip } = this.state;
    const filter = { words, section, tab, chip };
    const current = this.#current;
    const began = performance.now();
    this.#isReading = true;
    try {
      const view = await query(this.place.name, { item: this.place.item, ...filter, part });
      if (this.#has(filter)) this.#show(part, view);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.#fail(error);
    } finally {
      const now = performance.now();
      this.#pauseEndsMs = now + Math.min(PAUSE.factor * (now - began), PAUSE.msMax);
      current.add(part);
      this.#isReading = false;
    }
    void this.#read();
  }

  #show(part: number, view: PlaceView) {
    const { parts, isSearching } = this.state;
    const later = view.hasMore && !isSearching ? parts.slice(part + 1) : [];
    this.set({
      parts: [...parts.slice(0, part), view, ...later],
      failure: "",
      isSearching: false,
      isGone: false,
    });
    if (part === 0) this.wayOut = linkOf(view.parent?.data ?? "")?.address ?? "";
    this.#hasShownItem = Boolean(this.place.item);
    if (part === 0 && view.freshSeconds) this.#renewIn(view.freshSeconds * 1000);
  }

  /** After a refusal nothing of the place stays. If it has shown its item before, that was taken back. */
  #fail({ isOutage, retryAfter, message }: RequestError) {
    if (!isOutage && !retryAfter) {
      const isGone = this.#hasShownItem;
      this.#hasShownItem = false;
      return this.set({ ...UNFILTERED, failure: isGone ? "" : message, parts: [], isGone });
    }
    this.set({ failure: message });
    this.#renewIn(RETRY_SECONDS * 1000 * (1 + Math.random()));
  }
}
