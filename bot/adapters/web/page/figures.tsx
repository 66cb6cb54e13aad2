// Key figures, charts and long lists of names. Every bar has its number as text beside it.

import type { Button, Span } from "./protocol";
import { type Controls, ReplyButton } from "./reply_button";
import { Spans } from "./spans";
import { _ } from "./texts";
import "./figures.css";

type Figure = {
  label: string;
  value: string;
  details: string[];
  percent: number | null;
  about: Span[] | null;
};
type ScoreRange = { least: number; most: number; count: number };

export function KeyFigures({
  block: { figures, links = [] },
  controls,
}: {
  block: { figures: Figure[]; links?: Button[] };
  controls: Controls;
}) {
  const tile = ({ label, value, details }: Figure) => (
    <div>
      <dt>{label}</dt>
      <dd class="figure-value">{value}</dd>
      <dd class="row-details">
        {details.map((detail) => (
          <bdi>{detail}</bdi>
        ))}
      </dd>
    </div>
  );
  return (
    <div class="key-figures">
      <dl key={JSON.stringify(figures)}>{figures.map(tile)}</dl>
      {links.map((each) => (
        <ReplyButton class="figure-link" button={each} controls={controls} />
      ))}
    </div>
  );
}

export function BarChart({ block: { heading, figures } }: { block: { heading: string; figures: Figure[] } }) {
  const row = ({ label, value, details, percent, about }: Figure) => (
    <li>
      <div>
        <bdi class="row-title">{label}</bdi>
        <span class="row-details">
          {details.map((detail) => (
            <bdi>{detail}</bdi>
          ))}
        </span>
      </div>
      <div class="figure-value">{value}</div>
      {about && (
        <div class="figure-about">
          <Spans spans={about} />
        </div>
      )}
      {percent !== null && (
        <div class="figure-track">
          <div style={{ width: `${percent}%` }} />
        </div>
      )}
    </li>
  );
  return (
    <div class="chart" key={JSON.stringify([heading, figures])}>
      <h3>{heading}</h3>
      <ul class="bar-chart">{figures.map(row)}</ul>
    </div>
  );
}

export function Histogram({
  block: { heading, ranges },
}: {
  block: { heading: string; ranges: ScoreRange[] };
}) {
  const tallest = Math.max(1, ...ranges.map(({ count }) => count));
  const column = ({ least, most, count }: ScoreRange) => (
    <div
      role="img"
      aria-label={_("{least} to {most} points: {count}", { least, most, count })}
      data-least={least}
      data-most={most}
    >
      {count || ""}
      <div style={{ height: `${(85 * count) / tallest}%` }} />
    </div>
  );
  return (
    <div class="chart" key={JSON.stringify(ranges)}>
      <h3>{heading}</h3>
      <div class="histogram">{ranges.map(column)}</div>
    </div>
  );
}

export function Names({ block: { names } }: { block: { names: string } }) {
  return (
    <div class="many-names" role="group" aria-label={_("Students")} tabindex={0}>
      {names}
    </div>
  );
}
