// Code that the first screen does not need is loaded when it is first shown.

import type { ComponentType } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { _ } from "./texts";

const loaded = new WeakMap<() => Promise<unknown>, unknown>();

/**
 * Returns the result of an import, and null until it has arrived.
 * @param load must be the same function in each render
 */
export function useImport<Result>(load: () => Promise<Result>, isNeeded = true): Result | "failed" | null {
  const [outcome, setOutcome] = useState<"loaded" | "failed" | null>(null);
  useLayoutEffect(() => {
    if (!isNeeded || loaded.has(load)) return;
    load().then(
      (result) => {
        loaded.set(load, result);
        setOutcome("loaded");
      },
      () => setOutcome("failed"),
    );
  }, [isNeeded]);
  return (loaded.get(load) as Result | undefined) ?? (outcome === "failed" ? outcome : null);
}

export type Waiting = { hasFailed: boolean };

/**
 * Like `lazy` of preact/compat, which we cannot import: it changes the events of all fields to React's.
 * @param Placeholder is shown while the code loads, and if that fails
 */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  Placeholder: ComponentType<Waiting & NoInfer<Props>> = LoadingText,
) {
  return function Lazy(props: Props) {
    const Component = useImport(load);
    if (Component && Component !== "failed") return <Component {...props} />;
    return <Placeholder {...props} hasFailed={Component === "failed"} />;
  };
}

export function LoadingText({ hasFailed }: Waiting) {
  return (
    <p class="text quiet-text" role="status">
      {hasFailed ? _("This part cannot be shown. Reload the page.") : _("Loading…")}
    </p>
  );
}

/** For a part that appears by itself, so that nobody waits for it. */
export function FailureBanner({ hasFailed }: Waiting) {
  if (!hasFailed) return null;
  return (
    <p class="banner" role="alert">
      {_("This part cannot be shown. Reload the page.")}
    </p>
  );
}
