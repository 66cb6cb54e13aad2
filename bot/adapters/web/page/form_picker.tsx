// Chooses several people or items by their names.

import type { TargetedEvent } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { query } from "./actions";
import { icon } from "./icons";
import type { Field, GridColumn } from "./protocol";
import { _ } from "./texts";

export type CellProps = {
  column: GridColumn;
  /** Its attributes. */
  input: { id: string };
  value: string;
  onChange: (value: string) => void;
  choices: Field["choices"];
  /** Those that no row has. */
  free: Field["choices"];
};

const RETRY_MILLISECONDS = 3000;
const CHIPS_MAX = 12;
const CHIPS_OF_LONG_LIST = 3;

export function useChoices(column?: GridColumn) {
  const among = column?.people;
  const [loaded, setLoaded] = useState({ choices: [] as Field["choices"], problem: "" });
  useEffect(() => {
    if (!among) return;
    const controller = new AbortController();
    const load = () =>
      query("people_to_choose", { among }, { signal: controller.signal }).then(
        ({ people }) => setLoaded({ choices: [...people], problem: "" }),
        () => {
          if (controller.signal.aborted) return;
          setLoaded({ choices: [], problem: _("The names could not be loaded. I keep trying.") });
          setTimeout(load, RETRY_MILLISECONDS);
        },
      );
    void load();
    return () => controller.abort();
  }, [among]);
  return among ? loaded : { choices: column?.choices ?? [], problem: "" };
}

const folded = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/**
 * Names with words that begin as typed come first: "ann" is Ann before Joanna. Several items can be chosen at once.
 */
function matching({ column, free }: CellProps, typed: string) {
  const words = folded(typed).split(/[\s,]+/);
  const found = [" ", ""].flatMap((before) =>
    free.filter(({ value, label }) => {
      const name = folded(` ${label} ${column.people && value}`);
      return words.every((word) => name.includes(before + word));
    }),
  );
  const fitting = [...new Set(found)];
  if (column.people || column.namesFrom || fitting.length < 2 || !typed.trim()) return fitting;
  const values = fitting.map(({ value }) => value);
  const label = _("All {count} with “{words}”", { count: fitting.length, words: typed.trim() });
  return [{ value: values.join(" "), label }, ...fitting];
}

/**
 * The choice that the typed words name beyond doubt: the one with exactly that name, or else the only match.
 */
function meant(props: CellProps, typed: string) {
  const found = typed.trim() ? matching(props, typed) : [];
  const exact = found.filter(({ value, label }) =>
    [label, props.column.people && value].some((name) => name && folded(name) === folded(typed.trim())),
  );
  const [only, other] = exact.length > 0 ? exact : found;
  return other ? undefined : only;
}

/** Has one picker choose the name that is typed into it. Returns false if there is no such picker. */
export function chooseTyped(form: HTMLFormElement) {
  const pickers = [...form.querySelectorAll("[role=combobox]")];
  return pickers.some((each) => !each.dispatchEvent(new Event("choose", { cancelable: true })));
}

export function Picker(props: CellProps) {
  const { column, input, value, onChange, choices } = props;
  const [{ typed, isOpen, at }, setState] = useState({ typed: "", isOpen: false, at: 0 });
  const chosen = value.split(" ").filter(Boolean);
  const [showsAll, setShowsAll] = useState(false);
  const isShortened = Boolean(column.people) && !showsAll && chosen.length > CHIPS_MAX;
  const found = isOpen ? matching(props, typed) : [];
  const list = `${input.id}-list`;
  const active = found[at] && `${list}-${at}`;
  useLayoutEffect(() => {
    if (active)
      for (const id of [list, active]) document.getElementById(id)?.scrollIntoView({ block: "nearest" });
  }, [active]);
  const show = (isOpen: boolean) => setState((now) => ({ ...now, isOpen, at: 0 }));

  /** The list stays open for a user who goes through it without typing. */
  function choose(added: string) {
    onChange([...chosen, added].join(" "));
    setState({
      typed: "",
      isOpen: !typed && found.length > 1,
      at: Math.max(0, Math.min(at, found.length - 2)),
    });
  }

  function onKeyDown(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: found.length - 1 }[event.key];
    if (event.isComposing) return;
    if (step !== undefined) setState({ typed, isOpen: true, at: (at + step) % found.length || 0 });
    else if (event.key === "Enter" && found[at]) choose(found[at].value);
    else if (event.key === "Enter" && typed) show(true);
    else if (event.key === "Escape" && isOpen) show(false);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  /** Enter takes the best match, so that "Lab 1" does not add "Lab 10" too. */
  function onInput({ currentTarget }: TargetedEvent<HTMLInputElement>) {
    const offersAll = matching(props, currentTarget.value)[0]?.value.includes(" ");
    setState({ typed: currentTarget.value, isOpen: true, at: offersAll ? 1 : 0 });
  }

  function onChoose(event: Event) {
    const choice = meant(props, typed);
    if (!choice) return;
    event.preventDefault();
    choose(choice.value);
  }

  function showAll() {
    setShowsAll(true);
    document.getElementById(input.id)?.focus();
  }

  function chip(word: string) {
    const name = choices.find((each) => each.value === word)?.label ?? word;
    const remove = () => {
      onChange(chosen.filter((other) => other !== word).join(" "));
      document.getElementById(input.id)?.focus();
    };
    return (
      <button
        key={word}
        type="button"
        class="picked"
        aria-label={_("Remove {name}", { name })}
        onClick={remove}
      >
        <bdi key={name}>{name}</bdi>
        {icon("close")}
      </button>
    );
  }

  return (
    <div class="picker">
      {(isShortened ? chosen.slice(-CHIPS_OF_LONG_LIST) : chosen).map(chip)}
      {isShortened && (
        <button key="all" type="button" class="button" onClick={showAll}>
          {_("Show all {count}", { count: chosen.length })}
        </button>
      )}
      <input
        key="input"
        {...input}
        class="input"
        type="text"
        dir="auto"
        autocomplete="off"
        value={typed}
        placeholder={_("Type or choose…")}
        role="combobox"
        aria-autocomplete="list"
        aria-expanded={found.length > 0}
        aria-controls={active && list}
        aria-activedescendant={active}
        onKeyDown={onKeyDown}
        onClick={() => show(!isOpen)}
        onBlur={() => show(false)}
        onInput={onInput}
        {...{ onchoose: onChoose }}
      />
      {found.length > 0 && (
        <ul
          id={list}
          class="picker-list"
          role="listbox"
          tabindex={-1}
          aria-label={column.label}
          onMouseDown={(event) => event.preventDefault()}
        >
          {found.map((each, place) => (
            <li
              key={each.value}
              id={`${list}-${place}`}
              role="option"
              dir="auto"
              aria-selected={place === at}
              onClick={() => choose(each.value)}
            >
              {each.label}
            </li>
          ))}
        </ul>
      )}
      {isOpen && found.length === 0 && (
        <p class="picker-list" role="status">
          {_("Nothing fits, or it is already chosen.")}
        </p>
      )}
    </div>
  );
}
