// Tables, and listings that have columns. The first screen has none, so this loads on demand.

import { Progress, StateLabel } from "./components/labels";
import { DataTable, type TableRow } from "./components/table";
import type { Cell, Row } from "./protocol";
import type { Controls } from "./reply_button";
import { type Group, rowParts } from "./rows";
import { whenText } from "./times";

export function TableListing({ block, controls }: { block: Group; controls: Controls }) {
  return <ListingTable groups={[block]} controls={controls} />;
}

/** Listings with the same columns, as one table. */
export function ListingTable({
  groups,
  controls,
}: {
  groups: (Group & { attributes?: object })[];
  controls: Controls;
}) {
  return (
    <DataTable
      columns={groups[0].columns ?? []}
      groups={groups.map((group) => ({ ...group, rows: group.rows.map((row) => tableRow(row, controls)) }))}
    />
  );
}

export function tableRow(row: Row, controls: Controls): TableRow {
  return { ...rowParts(row, controls), cells: (row.cells ?? []).map(cellContent) };
}

function cellContent({ text, when, badge, share }: Cell) {
  const words = [when && whenText(when), text].filter(Boolean).join(" ");
  if (share !== null) return <Progress share={share}>{words}</Progress>;
  return badge ? (
    <>
      {words && `${words} `}
      <StateLabel {...badge} />
    </>
  ) : (
    words
  );
}

export function Table({ block: { head, rows } }: { block: { head: string[]; rows: string[][] } }) {
  if (rows.length === 0) return null;
  const columns = head.map((label, at) => ({
    label,
    isNumber: at > 0 && rows.every((row) => !/^\p{L}/u.test(row[at])),
  }));
  return (
    <DataTable
      key={JSON.stringify(rows)}
      hasFigures={true}
      columns={columns}
      rows={rows.map(([name, ...cells]) => ({ name, cells }))}
    />
  );
}
