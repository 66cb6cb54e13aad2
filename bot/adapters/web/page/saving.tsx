// Saves files in the windows where a link with `download` does not work. The dialog says how it goes.

import { render } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Store, useStore } from "./store";
import { _ } from "./texts";

type Step = { text: string; label?: string; onPress?: () => void };
type Saving = { address: string; name: string; signal: AbortSignal; show: (step: Step) => void };

const shown = new Store({ name: "", step: null as Step | null });
let current = new AbortController();

export function endSaving() {
  current.abort();
  shown.set({ step: null });
}

/** @param save The user reads the message of an error that it throws. */
export function saveFilesBy(save: (saving: Saving) => Promise<void>) {
  let root: HTMLElement | undefined;
  addEventListener("click", (event) => {
    const link = event.target instanceof Element && event.target.closest("a[download]");
    if (!(link instanceof HTMLAnchorElement)) return;
    event.preventDefault();
    root ??= document.body.appendChild(document.createElement("div"));
    render(<Dialog />, root);
    current.abort();
    current = new AbortController();
    const { signal } = current;
    const name = link.download;
    const show = (step: Step) => signal.aborted || shown.set({ name, step });
    show({ text: _("Downloading…") });
    const address = link.getAttribute("href") ?? "";
    save({ address, name, signal, show }).catch((error) => show({ text: error.message }));
  });
}

function Dialog() {
  const { name, step } = useStore(shown);
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), [Boolean(step)]);
  if (!step) return null;
  return (
    <dialog class="card" ref={dialog} aria-labelledby="saving-title" onClose={endSaving}>
      <h2 id="saving-title">{name}</h2>
      <p role="status" key={step.text}>
        {step.text}
      </p>
      <div class="buttons">
        {step.label && (
          <button type="button" class="button primary" onClick={step.onPress}>
            {step.label}
          </button>
        )}
        <button type="button" class="button" onClick={() => dialog.current?.close()}>
          {_("Close")}
        </button>
      </div>
    </dialog>
  );
}
