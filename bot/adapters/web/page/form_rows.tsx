// A field with rows (bot/core/turn/form_rows.py): a list, or the parts of one value.

import type { TargetedEvent } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { type CellProps, Picker, useChoices } from "./form_picker";
import { icon } from "./icons";
import type { Field, Grid, GridColumn, GridRow } from "./protocol";
import { _, locale } from "./texts";

/** The rows in which the user has entered something. A column with a preset does not count. */
export function filledCells({ columns }: Grid, rows: GridRow[]) {
  return rows
    .map(({ cells }) => cells)
    .filter((cells) => cells.some((cell, at) => cell.trim() && !columns[at].preset));
}

/** Half a time, and a name that was typed but not chosen, would pass for an empty field. */
export function unfinishedRows(form: HTMLFormElement) {
  const errors: Record<string, string> = {};
  for (const input of form.querySelectorAll("input")) {
    const name = input.closest(".grid")?.getAttribute("name");
    if (name && input.validity.badInput) errors[name] = _("The date or the time is not complete.");
    if (name && input.matches("[role=combobox]") && input.value.trim())
      errors[name] = _("Choose “{words}” from the list, or delete it.", { words: input.value });
  }
  return errors;
}

type Props = {
  field: Field & { grid: Grid };
  id: string;
  rows: GridRow[];
  error: string;
  /** Returns the rows of another field. */
  rowsOf: (name: string) => GridRow[];
  onChange: (text: string, rows: GridRow[]) => void;
};

export function RowsField({ field, id, rows: entered, error, onChange, rowsOf }: Props) {
  const { grid } = field;
  const { columns, add, hint } = grid;
  const presets = columns.map(({ preset, laterPreset }) => (entered.length > 0 && laterPreset) || preset);
  const empty = { cells: presets, errors: [], error: "" };
  const rows = add || entered.length > 0 ? entered : [empty];
  const several = columns.findIndex(({ kind, namesFrom }) => kind === "several" && !namesFrom);
  const { choices, problem } = useChoices(columns[several]);
  const taken = new Set(rows.flatMap(({ cells }) => cells[several]?.split(" ") ?? []));
  const free = choices.filter(({ value }) => !taken.has(value));
  const toFocus = useRef("");
  useLayoutEffect(() => {
    if (toFocus.current) document.getElementById(`${id}-${toFocus.current}`)?.focus();
    toFocus.current = "";
  });

  function change(changed: GridRow[], focused = "") {
    toFocus.current = focused;
    const cells = filledCells(grid, changed);
    const isSame = JSON.stringify(cells) === JSON.stringify(filledCells(grid, grid.rows));
    onChange(isSame ? field.value : cells.map((row) => row.filter(Boolean).join(" · ")).join("\n"), changed);
  }
  const append = () => change([...rows, empty], `${rows.length}-0`);

  function mover(at: number, to: number, name: "up" | "down", label: string) {
    const move = () =>
      rows[to] && change(replaced(replaced(rows, at, rows[to]), to, rows[at]), `${to}-${name}`);
    return (
      <button
        type="button"
        id={`${id}-${at}-${name}`}
        aria-label={label}
        title={label}
        aria-disabled={!rows[to]}
        onClick={move}
      >
        {icon(name)}
      </button>
    );
  }

  function tools(at: number) {
    const number = at + 1;
    const label = _("Remove row {number}", { number });
    const remove = () =>
      change(
        rows.filter((_row, other) => other !== at),
        rows[number] ? `${at}-remove` : "add",
      );
    return (
      <div class="grid-tools">
        {grid.isOrdered && mover(at, at - 1, "up", _("Move row {number} up", { number }))}
        {grid.isOrdered && mover(at, at + 1, "down", _("Move row {number} down", { number }))}
        <button type="button" id={`${id}-${at}-remove`} aria-label={label} title={label} onClick={remove}>
          {icon("close")}
        </button>
      </div>
    );
  }

  function drawn(row: GridRow, at: number) {
    const rowId = `${id}-${at}`;
    function cell(column: GridColumn, place: number) {
      if (!isIn(row, column)) return null;
      const set = (value: string) =>
        change(
          replaced(rows, at, {
            cells: replaced(row.cells, place, value),
            errors: replaced(row.errors, place, ""),
            error: "",
          }),
        );
      const input = {
        id: `${rowId}-${place}`,
        "aria-invalid": Boolean(row.errors[place]),
        "aria-describedby": row.errors[place] ? `${rowId}-${place}-error` : undefined,
      };
      const value = row.cells[place];
      const props = { column, input, value, onChange: set };
      if (column.kind === "for_each") {
        const chosen = row.cells[columns.findIndex((each) => each.kind === "several" && isIn(row, each))];
        return (
          <ForEach
            {...props}
            choices={wordsOf(chosen).map((word) => ({ value: word, label: nameIn(word) }))}
          />
        );
      }
      const offered = column.namesFrom
        ? sharedChoices(column, value, rowsOf(column.namesFrom))
        : { choices, free };
      return <Cell {...props} {...offered} />;
    }
    /** Enter goes on to the next row, so that it does not publish half a list. */
    function onKeyDown(event: KeyboardEvent) {
      const isEnter = event.key === "Enter" && !event.isComposing && !event.defaultPrevented;
      if (!(add && isEnter && event.target instanceof HTMLInputElement)) return;
      event.preventDefault();
      if (rows[at + 1]) document.getElementById(`${id}-${at + 1}-0`)?.focus();
      else append();
    }
    const group = add ? { role: "group" as const, "aria-label": _("Row {number}", { number: at + 1 }) } : {};
    return (
      <div class="grid-row" {...group} onKeyDown={onKeyDown}>
        {columns.map(cell)}
        {add && tools(at)}
        {row.errors.map(
          (text, place) =>
            text && (
              <p key={`${place}${text}`} id={`${rowId}-${place}-error`} class="field-error">
                {text}
              </p>
            ),
        )}
        {row.error && (
          <p class="field-error rows-error" tabindex={-1}>
            {row.error}
          </p>
        )}
      </div>
    );
  }

  const atRows = grid.rows.flatMap((row) => [...row.errors, row.error]);
  const rest =
    error
      .split("\n")
      .filter((line) => !atRows.includes(line))
      .join("\n") || problem;
  const shape = columns.length === 1 ? "single" : add && columns.length > 2 ? "boxed" : "";
  const summary = add && rows.length > 0 && summaryOf(columns, rows, free);
  return (
    <fieldset
      class={`field grid ${shape} ${columns.some(({ onlyFor }) => onlyFor?.length) ? "varied" : ""}`}
      name={field.name}
    >
      <legend class="field-label">{field.label}</legend>
      {hint && <p class="field-hint">{hint}</p>}
      {rows.map(drawn)}
      {add && (
        <div class="grid-end">
          <button type="button" id={`${id}-add`} class="button add-row" onClick={append}>
            {icon("more")}
            {add}
          </button>
          <output>
            <span key={summary}>{summary}</span>
          </output>
        </div>
      )}
      {rest && (
        <p key={rest} class="field-error rows-error" tabindex={-1}>
          {rest}
        </p>
      )}
    </fieldset>
  );
}

const isIn = ({ cells }: GridRow, { onlyFor }: GridColumn): boolean =>
  !onlyFor?.length || onlyFor.includes(cells[0]);

const wordsOf = (cell: string) => cell.split(" ").filter(Boolean);

/** Begins the word for a row of another field (bot/core/declarations/inputs.py). */
const ROW_NAME = "@";

const nameIn = (word: string) => (word.startsWith(ROW_NAME) ? decodeURIComponent(word.slice(1)) : word);

/**
 * The rows of another field, and the column's own choices; the first choice decides between them.
 * A chosen row that is gone keeps its name.
 */
function sharedChoices(column: GridColumn, cell: string, rows: GridRow[]) {
  const choice = (value: string) => ({
    value,
    label: _("{name} (group)", { name: nameIn(value) }),
  });
  const names = new Set(rows.map(({ cells }) => cells[0].trim().replace(/\s+/g, " ")).filter(Boolean));
  const all = [...[...names].map((name) => choice(ROW_NAME + encodeURIComponent(name))), ...column.choices];
  const chosen = wordsOf(cell);
  const isRow = (word: string) => word.startsWith(ROW_NAME);
  return {
    choices: [...all, ...chosen.map(choice)],
    free: all.filter(({ value }) => !chosen.includes(value) && isRow(value) === isRow(chosen[0] ?? value)),
  };
}

function ForEach({ column, input, value, onChange, choices }: Omit<CellProps, "free">) {
  const numbers = Object.fromEntries(wordsOf(value).map((word) => word.split("=")));
  return choices.map((choice, at) => {
    function set(typed: string) {
      const changed = { ...numbers, [choice.value]: typed.replace(/[\s=]/g, "") };
      onChange(
        choices
          .flatMap((each) => (changed[each.value] ? `${each.value}=${changed[each.value]}` : []))
          .join(" "),
      );
    }
    return (
      <Cell
        key={choice.value}
        column={{ ...column, kind: "decimal", label: `${choice.label}: ${column.label}` }}
        input={{ ...input, id: `${input.id}-${at}` }}
        value={numbers[choice.value] ?? ""}
        onChange={set}
        choices={[]}
        free={[]}
      />
    );
  });
}

const replaced: <T>(list: T[], at: number, item: T) => T[] = (list, at, item) =>
  list.map((each, place) => (place === at ? item : each));

/** @param free the choices that are in no row */
function summaryOf(columns: GridColumn[], rows: GridRow[], free: Field["choices"]) {
  const summed = columns.findIndex(({ isSummed }) => isSummed);
  const apart = columns.findIndex(({ leavesSum }) => leavesSum);
  const parts = free.length > 0 ? [_("Not assigned: {count}", { count: free.length })] : [];
  if (summed >= 0) {
    const numbers = rows.map(({ cells }) =>
      cells[apart] ? 0 : Number(cells[summed].replace(",", ".").replace("%", "")),
    );
    // The bot rounds each number to hundredths.
    const sum = numbers.reduce((all, each) => all + Math.round(100 * each), 0) / 100;
    parts.unshift(_("Sum: {sum}", { sum: Number.isFinite(sum) ? sum.toLocaleString(locale()) : "?" }));
  }
  return parts.join(" · ");
}

function Cell(props: CellProps) {
  const { column, input, value, onChange } = props;
  const { kind, label } = column;
  const onInput = ({ currentTarget }: TargetedEvent<HTMLInputElement | HTMLSelectElement>) =>
    onChange(currentTarget.value);
  if (kind === "switch") {
    return (
      <label class="choice">
        <input
          type="checkbox"
          checked={Boolean(value)}
          {...input}
          onInput={(event) => onChange(event.currentTarget.checked ? "yes" : "")}
        />
        {label}
      </label>
    );
  }
  const shared = { ...input, class: "input", value, onInput };
  const inputs = {
    several: <Picker {...props} />,
    choice: (
      <select {...shared}>
        {column.choices.map((each) => (
          <option value={each.value}>{each.label}</option>
        ))}
      </select>
    ),
    time: <input {...shared} type="time" />,
  }[kind];
  const mode = { number: "numeric", decimal: "decimal" }[kind];
  return (
    <div class="grid-cell" data-kind={kind}>
      <label for={input.id}>{label}</label>
      {inputs ?? <input {...shared} type="text" dir="auto" autocomplete="off" inputmode={mode} />}
    </div>
  );
}
