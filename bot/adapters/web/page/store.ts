// State that lives outside the components.

import { useLayoutEffect, useState } from "preact/hooks";

export class Store<State extends object> {
  state;

  #listeners: Set<(before: State) => void> = new Set();

  constructor(state: State) {
    this.state = state;
  }

  set(changes: Partial<State>) {
    const before = this.state;
    this.state = { ...before, ...changes };
    for (const listener of this.#listeners) listener(before);
  }

  subscribe(listener: (before: State) => void) {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}

/**
 * Calls `listener` after each change of the store, as long as the component exists.
 * @param listener only that of the first render is used
 */
export function useChanges<State extends object>(store: Store<State>, listener: (before: State) => void) {
  useLayoutEffect(() => store.subscribe(listener), [store]);
}

/** The store's state. The component is rendered again when it changes. */
export function useStore<State extends object>(store: Store<State>) {
  const [, setRendered] = useState(store.state);
  useLayoutEffect(() => {
    setRendered(store.state);
    return store.subscribe(() => setRendered(store.state));
  }, [store]);
  return store.state;
}
