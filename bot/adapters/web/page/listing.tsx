// The rows of a reply, as a list or as a table.

import { StateLabel } from "./components/labels";
import { Menu } from "./components/menu";
import { icon } from "./icons";
import { lazy } from "./lazy";
import type { Row } from "./protocol";
import type { Controls } from "./reply_button";
import { type Group, rowParts } from "./rows";
import { _ } from "./texts";
import { whenText } from "./times";

const TableListing = lazy(async () => (await import("./listing_table")).TableListing);

/** The rows of a live list keep their elements, and with them the focus. */
export function Listing({ block, controls, isLive }: { block: Group; controls: Controls; isLive?: boolean }) {
  const { rows, heading, note, columns } = block;
  if (rows.length === 0) return null;
  if (columns?.length) return <TableListing block={block} controls={controls} />;
  return (
    <div class="listing">
      {heading && (
        <h3 key={heading}>
          {heading}
          {note && (
            <>
              {" "}
              <span class="group-note">{note}</span>
            </>
          )}
        </h3>
      )}
      <ul>
        {rows.map((row, at) => (
          <ListRow
            key={isLive ? JSON.stringify(row.actions) : at + JSON.stringify(row)}
            row={row}
            controls={controls}
          />
        ))}
      </ul>
    </div>
  );
}

function ListRow({ row, controls }: { row: Row; controls: Controls }) {
  const { opens, picture, title, body, actions, menu } = rowParts(row, controls);
  const below = [row.when && whenText(row.when), ...row.details].filter(Boolean);
  return (
    <li class={`row ${opens ? "opens" : ""}`}>
      {picture && <span class="row-picture">{picture}</span>}
      <div class="row-text">
        <div class="row-title">{title}</div>
        {below.length > 0 && (
          <div class="row-details">
            {below.map((each) => (
              <bdi>{each}</bdi>
            ))}
          </div>
        )}
      </div>
      {row.badge && <StateLabel {...row.badge} />}
      {actions && <div class="row-actions">{actions}</div>}
      {menu && <Menu label={_("More about {title}", { title: row.title })}>{menu}</Menu>}
      {opens && !actions && !menu && icon("next")}
      {body && <div class="row-body">{body}</div>}
    </li>
  );
}
