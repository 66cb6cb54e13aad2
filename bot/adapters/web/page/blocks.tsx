// The blocks of a reply. The rare kinds load their code when they are shown.

import type { FunctionComponent } from "preact";
import { useState } from "preact/hooks";
import { SignIn } from "./credentials";
import { icon } from "./icons";
import { lazy } from "./lazy";
import { Listing } from "./listing";
import { commandLine } from "./outbox";
import type { Block, Fact, Span } from "./protocol";
import type { Controls } from "./reply_button";
import { Spans } from "./spans";
import { _ } from "./texts";

/** Each component takes the block of its own kind. */
type BlockProps = { block: any; controls: Controls };

const components: Record<string, FunctionComponent<BlockProps>> = {
  Text,
  Listing,
  Search,
  Facts,
  InPanel,
  SignIn,
  BarChart: lazy(async () => (await import("./figures")).BarChart),
  Desk: lazy(async () => (await import("./desk/in_chat")).Desk),
  FolderTree: lazy(async () => (await import("./folder_tree")).FolderTree),
  Form: lazy(async () => (await import("./form")).Form),
  Histogram: lazy(async () => (await import("./figures")).Histogram),
  KeyFigures: lazy(async () => (await import("./figures")).KeyFigures),
  Names: lazy(async () => (await import("./figures")).Names),
  PollPreview: lazy(async () => (await import("./poll/preview")).PollPreview),
  QuizPage: lazy(async () => (await import("./quiz")).QuizPage),
  RatingGrid: lazy(async () => (await import("./ratings")).RatingGrid),
  Sheet: lazy(async () => (await import("./sheet")).Sheet),
  SourcePicture: lazy(async () => (await import("./source_picture")).SourcePicture),
  Table: lazy(async () => (await import("./listing_table")).Table),
  Writers: lazy(async () => (await import("./writers")).Writers),
};

export function Blocks({ blocks, controls }: { blocks: Block[]; controls: Controls }) {
  const counts = new Map();
  return blocks.map((block) => {
    // Fields keep their content when the reply is edited around them.
    counts.set(block.kind, (counts.get(block.kind) ?? 0) + 1);
    const key = `${block.kind} ${counts.get(block.kind)}`;
    const Component = components[block.kind];
    return <Component key={key} block={block} controls={controls} />;
  });
}

/** A text that changes gets a new element, because a browser's translation replaces the old one's. */
function Text({ block: { spans }, controls }: { block: { spans: Span[] }; controls: Controls }) {
  return (
    <div class="text" key={JSON.stringify(spans)}>
      <Spans spans={spans} onCommand={controls.onCommand} />
    </div>
  );
}

function InPanel({ block, controls }: { block: { blocks: Block[]; opener?: string }; controls: Controls }) {
  if (block.opener) {
    return (
      <div class="buttons">
        <button type="button" class="button primary" onClick={controls.openPanel}>
          {block.opener}
        </button>
      </div>
    );
  }
  return controls.isWhole && <Blocks blocks={block.blocks} controls={controls} />;
}

function Search({
  block: { call, label, words, option },
  controls,
}: {
  block: { call: string; label: string; words: string; option?: string };
  controls: Controls;
}) {
  const [typed, setTyped] = useState(words);
  function search(event: Event) {
    event.preventDefault();
    const value = option ? [option, typed.trim()] : [typed.trim()];
    controls.send(commandLine(typed.trim() ? [...call.split(":"), value] : call.split(":")));
  }
  return (
    <form class="search" onSubmit={search}>
      <input
        type="search"
        enterkeyhint="search"
        maxlength={100}
        aria-label={label}
        placeholder={label}
        value={typed}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <button class="icon-button" aria-label={_("Search")} title={_("Search")}>
        {icon("search")}
      </button>
    </form>
  );
}

function Facts({ block: { facts }, controls }: { block: { facts: Fact[] }; controls: Controls }) {
  if (facts.length === 0) return null;
  const pair = ({ label, value }: Fact) => (
    <div>
      <dt>{label}</dt>
      <dd>
        <Spans spans={value} onCommand={controls.onCommand} />
      </dd>
    </div>
  );
  return (
    <dl class="facts" key={JSON.stringify(facts)}>
      {facts.map(pair)}
    </dl>
  );
}
