// The list of completions above the message box.

import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { request } from "./api";
import { mayHoldCredentials } from "./outbox";
import type { Suggestion } from "./protocol";
import { _ } from "./texts";

/** `line` is the completed line. */
type Option = Suggestion & { line: string };

const DELAY_MILLISECONDS = 120;
const LINE_CHARACTERS_MAX = 200;

function isCompletable(line: string) {
  return /^\/.*$/.test(line) && line.length <= LINE_CHARACTERS_MAX && !mayHoldCredentials(line);
}

async function optionsFor(line: string, signal: AbortSignal): Promise<Option[]> {
  const { suggestions }: { suggestions: Suggestion[] } = await request("api/completions", {
    body: { line },
    signal,
  });
  const characters = [...line];
  return suggestions.map((suggestion) => ({
    ...suggestion,
    line: characters.slice(0, characters.length - suggestion.replaces).join("") + suggestion.text,
  }));
}

/** @param line the text in the box; empty while it has no focus */
export function useCompletion(line: string, onChoose: (line: string) => void) {
  const [found, setFound] = useState({ line: "", options: [] as Option[] });
  const [selected, setSelected] = useState({ line: "", index: -1 });
  const [closedAt, setClosedAt] = useState("");

  useEffect(() => {
    setClosedAt((closed) => (closed === line ? closed : ""));
    if (!isCompletable(line)) return setFound((old) => (old.line ? { line: "", options: [] } : old));
    const controller = new AbortController();
    const ask = () =>
      optionsFor(line, controller.signal).then(
        (options) => setFound({ line, options }),
        () => {}, // the command can still be typed
      );
    const timer = setTimeout(ask, DELAY_MILLISECONDS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [line]);

  // Until the response arrives, the earlier options that still fit stay.
  const fits = (option: Option) =>
    option.line !== line && (found.line === line || option.line.toLowerCase().startsWith(line.toLowerCase()));
  const options = isCompletable(line) && closedAt !== line ? found.options.filter(fits) : [];
  const index = selected.line === line && selected.index < options.length ? selected.index : -1;
  const isOpen = options.length > 0;

  useLayoutEffect(() => {
    document.getElementById(`completion-${index}`)?.scrollIntoView({ block: "nearest" });
  }, [index]);

  function choose(option: Option) {
    setSelected({ line: "", index: -1 });
    onChoose(option.line + (option.text.endsWith("=") ? "" : " "));
  }

  /** Returns whether the list has used the key. */
  function handleKey({ key, shiftKey }: KeyboardEvent) {
    if (!isOpen || shiftKey) return false;
    if (key === "ArrowDown") setSelected({ line, index: (index + 1) % options.length });
    else if (key === "ArrowUp") setSelected({ line, index: (index > 0 ? index : options.length) - 1 });
    else if (key === "Escape") setClosedAt(line);
    else if ((key === "Enter" || key === "Tab") && index >= 0) choose(options[index]);
    else if (key === "Tab" && !line.endsWith(" ")) choose(options[0]);
    else return false;
    return true;
  }

  const items = options.map((option, n) => (
    <li id={`completion-${n}`} role="option" aria-selected={n === index} onClick={() => choose(option)}>
      <b>{option.text}</b> <span>{option.meaning}</span>
    </li>
  ));
  return {
    handleKey,
    inputAttributes: {
      "aria-autocomplete": "list" as const,
      "aria-controls": isOpen ? "completions" : undefined,
      "aria-activedescendant": index >= 0 ? `completion-${index}` : undefined,
    },
    list: (
      <>
        <div class="visually-hidden" aria-live="polite">
          {isOpen && _("There are suggestions. Choose one with the arrow keys.")}
        </div>
        {isOpen && (
          <ul
            id="completions"
            role="listbox"
            tabindex={0}
            aria-label={_("Suggestions")}
            onMouseDown={(event) => event.preventDefault()}
          >
            {items}
          </ul>
        )}
      </>
    ),
  };
}
