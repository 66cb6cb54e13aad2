// Builds a document from the server's elements. Only the kinds that are named here become tags.

import { type ComponentChildren, h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { _ } from "../texts";
import { Retry, useResponse } from "./loading";
import { ExternalLink, Formula, Scroller } from "./parts";
import type { Content, Context, Element, Node, StoredFile } from "./view";

const TAGS = new Map([
  ["paragraph", "p"],
  ["quote", "blockquote"],
  ["bold", "strong"],
  ["italic", "em"],
  ["struck", "s"],
  ["literal", "code"],
  ["below", "sub"],
  ["above", "sup"],
  ["mark", "mark"],
]);
const CELL_CHARACTERS_MAX = 160;
const HEADINGS = "h3, h4, h5, h6";

export function prose(content: Content, onPress: Context["onPress"]) {
  return (
    <div class="prose" dir="auto">
      {children(content.view.root, contextOf(content, onPress))}
    </div>
  );
}

/** Returns what each cell of a handed-in notebook shows. Other files have no cells. */
export function cellsOf(content: Content) {
  const context = contextOf(content, () => {});
  const cells = elementsOf(content.view.root).filter(({ kind }) => kind === "notebook_cell");
  return cells.map((cell) => children(cell, context));
}

function contextOf(
  { view: { root }, pictures, links, byStaff }: Content,
  onPress: Context["onPress"],
): Context {
  const blocks = elementsOf(root).flatMap((each) =>
    each.kind === "notebook_cell" ? elementsOf(each) : [each],
  );
  const levels = blocks.flatMap(({ kind, level }) => (kind === "heading" ? [level] : []));
  const scope = { macros: byStaff ? {} : null, milliseconds: 0 };
  return { pictures, links, onPress, scope, topLevel: Math.min(6, ...new Set(levels)) };
}

/** @param context null for code and tables that are a file of their own */
export function children(parent: Element, context: Context | null): ComponentChildren[] {
  return parent.children.map((node) => (typeof node === "string" ? node : element(node, context)));
}

export function elementsOf(parent: Element) {
  return parent.children.filter((node) => typeof node !== "string");
}

export function textOf(node: Node): string {
  return typeof node === "string" ? node : node.children.map(textOf).join("");
}

/** A drawing in SVG can have a script. From a `data:` address it never gets the page's origin. */
export function pictureSource(data?: string) {
  return data?.startsWith("data:image/") ? data : undefined;
}

export function table(node: Element, context: Context | null) {
  const [head, ...rows] = elementsOf(node);
  const line = (row: Element, tagOf: (cell: Element, at: number) => [string, string?]) => (
    <tr>
      {elementsOf(row).map((cell, at) => {
        const [tag, scope] = textOf(cell) ? tagOf(cell, at) : ["td"];
        return h(
          tag,
          { class: cell.align, scope },
          (context ? children(cell, context) : folded(textOf(cell))) as any,
        );
      })}
    </tr>
  );
  return (
    <table>
      <thead>{head && line(head, () => ["th", "col"])}</thead>
      <tbody>{rows.map((row) => line(row, (_cell, at) => (at || context ? ["td"] : ["th", "row"])))}</tbody>
    </table>
  );
}

/** One long cell must not make its row higher than the screen. */
function folded(text: string) {
  if (text.length <= CELL_CHARACTERS_MAX) return text;
  return (
    <details>
      <summary>{text.slice(0, CELL_CHARACTERS_MAX / 2)}…</summary>
      {text}
    </details>
  );
}

function element(node: Element, context: Context | null): ComponentChildren {
  const content = () => children(node, context) as any;
  const tag = TAGS.get(node.kind);
  if (tag) return h(tag, null, content());
  if (node.kind === "token") return h("span", { class: `token-${node.name}` }, content());
  if (!context) return content();
  switch (node.kind) {
    case "heading":
      return h(`h${Math.min(6, 3 + Math.max(0, node.level - context.topLevel))}`, null, content());
    case "typed":
      return <p class="as-typed">{content()}</p>;
    case "list":
      return node.start === undefined ? h("ul", null, content()) : h("ol", { start: node.start }, content());
    case "item":
      return <li {...(node.number ? { value: node.number } : {})}>{content()}</li>;
    case "rule":
      return <hr />;
    case "note":
      return <span class="remark">{content()}</span>;
    case "output":
      return <div class="output">{content()}</div>;
    case "code":
      return (
        <Scroller class="code-block" label={_("Code")}>
          <pre>{content()}</pre>
        </Scroller>
      );
    case "line":
      return [content(), "\n"];
    case "table":
      return (
        <Scroller class="table-box" label={_("Table")}>
          {table(node, context)}
        </Scroller>
      );
    case "formula":
      return formula(node, context);
    case "picture":
      return picture(node, context);
    case "link":
      return <ExternalLink address={node.address}>{content()}</ExternalLink>;
    case "jump":
      return (
        <a href="#" onClick={(event) => jump(event, node.address)}>
          {content()}
        </a>
      );
    case "reference":
      return reference(node.address, content(), context);
    default:
      return content();
  }
}

function formula(node: Element, { scope }: Context) {
  const latex = textOf(node);
  const shown = <Formula latex={latex} display={node.display} fallback={latex} scope={scope} />;
  return node.display ? (
    <Scroller class="displayed" label={_("Formula")}>
      {shown}
    </Scroller>
  ) : (
    shown
  );
}

/** A link to another item opens it as its button in the chat does. */
function reference(address: string, content: ComponentChildren, { links, onPress }: Context) {
  if (!Object.hasOwn(links, address)) return content;
  function open(event: Event) {
    event.preventDefault();
    onPress(links[address]);
  }
  return (
    <a href="#" onClick={open}>
      {content}
    </a>
  );
}

/** Goes to the heading that an address such as `#leader-election` names. */
function jump(event: Event, name: string) {
  event.preventDefault();
  const letters = (text: string | null) => text?.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
  const text = (event.currentTarget as HTMLElement).closest(".prose");
  const heading = [...(text?.querySelectorAll(HEADINGS) ?? [])].find(
    (each) => letters(each.textContent) === letters(name),
  );
  if (!(heading instanceof HTMLElement)) return;
  heading.tabIndex = -1;
  heading.focus({ preventScroll: true });
  heading.scrollIntoView();
}

function picture({ label, data, address }: Element, { pictures }: Context) {
  if (data) return <img src={pictureSource(data)} alt={label} />;
  if (Object.hasOwn(pictures, address)) return <StoredPicture file={pictures[address]} label={label} />;
  return <span class="remark">{_("The picture {name} is missing.", { name: address.slice(0, 100) })}</span>;
}

/** It is loaded when the reader comes near it. */
function StoredPicture({ file, label }: { file: StoredFile; label: string }) {
  const frame = useRef<HTMLElement>(null);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const place = frame.current as HTMLElement;
    const observer = new IntersectionObserver(
      (entries) => entries.some((each) => each.isIntersecting) && setNear(true),
      { root: place.closest(".panel-body"), rootMargin: "100%" },
    );
    observer.observe(place);
    return () => observer.disconnect();
  }, []);
  const { data, error, retry } = useResponse("api/view/content", isNear ? file : null, true);
  const source = pictureSource(data?.view.root.data);
  if (source) return <img src={source} alt={label} />;
  return (
    <span class={`remark ${data || error ? "" : "awaited"}`} ref={frame}>
      {label}
      {data && ` (${_("It cannot be shown here.")})`}
      {error && (
        <>
          {" "}
          ({error}) <Retry onRetry={retry} />
        </>
      )}
    </span>
  );
}
