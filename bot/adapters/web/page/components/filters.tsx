// What chooses the content of a page: tabs, chips with counts, and a bar with the search.

import type { ComponentChildren } from "preact";
import { icon } from "../icons";

type OptionProps = {
  /** Names the whole group for a screen reader. */
  label: string;
  options: { value: string; label: string; count?: number | null }[];
  chosen: string;
  onChoose: (value: string) => void;
};

function optionButtons(kind: string, { label, options, chosen, onChoose }: OptionProps) {
  if (options.length === 0) return null;
  return (
    <div class={`${kind}s`} role="group" aria-label={label}>
      {options.map(({ value, label, count }) => (
        <button
          type="button"
          key={value}
          class={kind}
          aria-pressed={value === chosen}
          onClick={() => onChoose(value)}
        >
          {label}
          {typeof count === "number" && (
            <>
              {" "}
              <span class="option-count">{count}</span>
            </>
          )}
        </button>
      ))}
    </div>
  );
}

export function Tabs(props: OptionProps) {
  return optionButtons("tab", props);
}

export function Chips(props: OptionProps) {
  return optionButtons("chip", props);
}

/** The children are chips, a `SearchField`, selects and buttons. */
export function Toolbar({ children }: { children?: ComponentChildren }) {
  return <div class="toolbar">{children}</div>;
}

export function SearchField({
  label,
  value,
  onInput,
}: {
  label: string;
  value: string;
  onInput: (value: string) => void;
}) {
  return (
    <div class="search">
      {icon("search")}
      <input
        type="search"
        enterkeyhint="search"
        maxlength={100}
        aria-label={label}
        placeholder={label}
        value={value}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
    </div>
  );
}
