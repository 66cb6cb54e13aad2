// A table, whose cells move below each row's title where the columns have no room.

import type { ComponentChildren, TargetedMouseEvent } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Column } from "../protocol";
import { _ } from "../texts";
import { Menu } from "./menu";
import "./table.css";

const TITLE_REM = 14;
const COLUMN_REM = 7;
const PHONE_REM = 25;

export type TableRow = {
  /** The title as text. */
  name: string;
  key?: string;
  /** The title, if it is more than the name. A click on the row goes to its `.row-target`. */
  title?: ComponentChildren;
  /** Whether it has one. */
  opens?: boolean;
  /** The cells of the columns after the first. */
  cells: ComponentChildren[];
  /** An icon or an `Avatar`. */
  picture?: ComponentChildren;
  /** A line below the title. */
  body?: ComponentChildren;
  /** Buttons in sight. */
  actions?: ComponentChildren;
  /** Buttons behind the three dots. */
  menu?: ComponentChildren;
  /** Further attributes of its element. */
  attributes?: object;
  /** The handle for dragging. */
  handle?: ComponentChildren;
  /** A form across all columns. */
  below?: ComponentChildren;
};

export type TableGroup = {
  rows: TableRow[];
  key?: string;
  heading?: string;
  /** It is shown after the heading. */
  note?: ComponentChildren;
  /** They are shown at the end of the heading. */
  actions?: ComponentChildren;
  /** With it, a group without rows is shown too. */
  menu?: ComponentChildren;
  /** Further attributes of its element. */
  attributes?: object;
  handle?: ComponentChildren;
  /** The heading. */
  below?: ComponentChildren;
  footer?: ComponentChildren;
};

/** Bare figures are not clear without their columns, so a table of them scrolls sideways instead. */
export function DataTable({
  columns,
  rows = [],
  groups = [{ rows }],
  label,
  hasFigures,
}: {
  columns: Column[];
  groups?: TableGroup[];
  rows?: TableRow[];
  label?: string;
  hasFigures?: boolean;
}) {
  const frame = useRef<HTMLDivElement>(null);
  const neededRem = Math.max(PHONE_REM, TITLE_REM + COLUMN_REM * (columns.length - 1));
  const isNarrow = useNarrow(frame, hasFigures ? 0 : neededRem);
  const isEmpty = (at: number) =>
    at > 0 && !groups.some((group) => group.rows.some((row) => row.cells[at - 1]));
  const hasEnd = groups.some((group) => [group, ...group.rows].some((row) => row.actions || row.menu));
  const span = (isNarrow ? 2 : columns.length) + Number(hasEnd);
  return (
    <div
      class={`data-table ${isNarrow ? "narrow" : ""} ${hasFigures ? "figures" : ""}`}
      ref={frame}
      tabindex={hasFigures ? 0 : undefined}
    >
      <table aria-label={label}>
        {!isNarrow && (
          <thead>
            <tr>
              {columns.map((each, at) => (
                <th scope="col" class={each.isNumber ? "number" : ""}>
                  <span class={isEmpty(at) ? "visually-hidden" : ""}>{each.label}</span>
                </th>
              ))}
              {hasEnd && <td />}
            </tr>
          </thead>
        )}
        {groups.map((group, at) => (
          <tbody key={group.key ?? at} {...group.attributes}>
            {headingLine(group, span)}
            {across(group.below, span, "below")}
            {group.rows.flatMap((row, at) => [
              <Line
                key={row.key ?? at + row.name}
                row={row}
                columns={columns}
                isNarrow={isNarrow}
                hasEnd={hasEnd}
              />,
              across(row.below, span, `below ${row.key}`),
            ])}
            {across(group.footer, span, "footer")}
          </tbody>
        ))}
      </table>
    </div>
  );
}

function headingLine({ heading, note, handle, rows, actions, menu }: TableGroup, span: number) {
  if (!heading || !(menu || rows.length > 0)) return null;
  return (
    <tr key="heading" class="table-group">
      <th scope="rowgroup" colspan={span}>
        <div class="group-head">
          {handle}
          <div class="row-text">
            <h3 key={heading}>{heading}</h3>
            {note && (
              <>
                {" "}
                <span class="group-note">{note}</span>
              </>
            )}
          </div>
          {(actions || menu) && rowActions(heading, actions, menu)}
        </div>
      </th>
    </tr>
  );
}

const across = (content: ComponentChildren, span: number, key: string) =>
  content && (
    <tr key={key}>
      <td colspan={span}>{content}</td>
    </tr>
  );

const rowActions = (title: string, actions: ComponentChildren, menu: ComponentChildren) => (
  <div class="row-actions">
    {actions}
    {menu && <Menu label={_("More about {title}", { title })}>{menu}</Menu>}
  </div>
);

function useNarrow(frame: { current: HTMLElement | null }, neededRem: number) {
  const [isNarrow, setNarrow] = useState(false);
  useLayoutEffect(() => {
    const element = frame.current as HTMLElement;
    const rem = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
    const measure = () => element.clientWidth && setNarrow(element.clientWidth < neededRem * rem);
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [neededRem]);
  return isNarrow;
}

function openRow({ target, currentTarget }: TargetedMouseEvent<HTMLElement>) {
  if ((target as Element).closest("a, button, input, select, label, .menu") || !getSelection()?.isCollapsed)
    return;
  const button = currentTarget.querySelector(".row-target") as HTMLElement | null;
  button?.focus({ preventScroll: true });
  button?.click();
}

function Line({
  row,
  columns: [, ...columns],
  isNarrow,
  hasEnd,
}: {
  row: TableRow;
  columns: Column[];
  isNarrow: boolean;
  hasEnd: boolean;
}) {
  const moved = (where: Column["narrow"]) =>
    row.cells.filter((cell, at) => cell && (columns[at].narrow ?? "below") === where);
  const [below, beside] = isNarrow ? [moved("below"), moved("beside")] : [[], []];
  const fillsRow = isNarrow && beside.length === 0;
  const cells = isNarrow
    ? !fillsRow && (
        <td class="beside">
          {beside.map((cell) => (
            <div>{cell}</div>
          ))}
        </td>
      )
    : columns.map(({ isNumber }, at) => <td class={isNumber ? "number" : ""}>{row.cells[at]}</td>);
  return (
    <tr class={`row ${row.opens ? "opens" : ""}`} onClick={openRow} {...row.attributes}>
      <th scope="row" colspan={fillsRow ? 2 : 1}>
        <div class="row-head">
          {row.handle}
          {row.picture && <span class="row-picture">{row.picture}</span>}
          <div class="row-text">
            <div class="row-title">{row.title ?? row.name}</div>
            {below.length > 0 && (
              <div class="row-details">
                {below.map((cell) => (
                  <bdi>{cell}</bdi>
                ))}
              </div>
            )}
            {row.body && <div class="row-body">{row.body}</div>}
          </div>
        </div>
      </th>
      {cells}
      {hasEnd && (
        <td key="end" class="row-end">
          {rowActions(row.name, row.actions, row.menu)}
        </td>
      )}
    </tr>
  );
}
