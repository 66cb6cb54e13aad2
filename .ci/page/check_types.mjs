// Runs TypeScript on the tsconfig.json of the current folder, and also checks the properties of components.
//
// TypeScript does not look into html`…`. So it gets each template as calls, on the same lines:
//   html`<${Row} title=${name} />`   becomes   checkedTemplate(checkedElement(Row, { title: name }))
// templates.d.ts declares both functions. No file is written.

import { fileURLToPath } from "node:url";
import htm from "htm";
import ts from "typescript";

const DECLARATIONS = fileURLToPath(new URL("templates.d.ts", import.meta.url));
/** Stands for a template's expression while htm parses the template. */
const PLACEHOLDER = /⟦(\d+)⟧/g;
const parse = htm.bind((tag, properties, ...children) => ({ tag, properties, children }));

/** The code for an element, a text, or the value of a property. */
function codeOf(parsed) {
  if (typeof parsed === "object") return codeOfElement(parsed);
  const placeholders = String(parsed).match(PLACEHOLDER);
  if (!placeholders) return JSON.stringify(parsed);
  return placeholders[0] === parsed ? parsed : `[${placeholders}].join("")`;
}

function codeOfElement({ tag, properties, children }) {
  const entries = Object.entries(properties ?? {}).map(([name, value]) =>
    name.startsWith("...") ? `...${value}` : `${JSON.stringify(name)}: ${codeOf(value)}`,
  );
  const content = children.map(codeOf);
  if (content.length > 0) entries.push(`children: ${content.length > 1 ? `[${content}]` : content}`);
  return `checkedElement(${codeOf(tag)}, {${entries}})`;
}

function codeOfTemplate({ head, templateSpans }) {
  const texts = [head, ...templateSpans.map((span) => span.literal)];
  // htm would spread a placeholder, so `...${x}` becomes a property with a name of its own.
  const strings = texts.map(({ text }, index) => (text.endsWith("...") ? `${text}${index}=` : text));
  const roots = [parse(strings, ...templateSpans.map((_span, index) => `⟦${index}⟧`))].flat();
  const lineBreaks = texts.map((text) => text.getFullText().replace(/[^\n]/g, ""));
  const code = `checkedTemplate(${roots.map(codeOf)}${lineBreaks.at(-1)})`;
  return code.replace(
    PLACEHOLDER,
    (_placeholder, index) => `(${lineBreaks[index]}${withCalls(templateSpans[index].expression)})`,
  );
}

/** The node's source, with calls in the place of its templates. */
function withCalls(node) {
  const { text } = node.getSourceFile();
  const isHtml = ts.isTaggedTemplateExpression(node) && node.tag.getText() === "html";
  if (isHtml && ts.isTemplateExpression(node.template))
    return text.slice(node.pos, node.getStart()) + codeOfTemplate(node.template);
  let code = "";
  let position = node.pos;
  node.forEachChild((child) => {
    code += text.slice(position, child.pos) + withCalls(child);
    position = child.end;
  });
  return code + text.slice(position, node.end);
}

const { options, fileNames, errors } = ts.getParsedCommandLineOfConfigFile("tsconfig.json", {}, ts.sys);
const host = ts.createCompilerHost(options);
host.readFile = (path) => {
  const text = ts.sys.readFile(path);
  if (!text || !path.endsWith(".js")) return text;
  return withCalls(ts.createSourceFile(path, text, options.target, true));
};
const program = ts.createProgram([...fileNames, DECLARATIONS], options, host);
const problems = [...errors, ...ts.getPreEmitDiagnostics(program)];
process.stdout.write(ts.formatDiagnostics(problems, host));
process.exitCode = problems.length > 0 ? 1 : 0;
