// Runs TypeScript on the tsconfig.json of the current folder, and also checks the properties of components.
//
// TypeScript does not look into html`…`. So it gets each template as calls, on the same lines:
//   html`<${Row} title=${name} />`   becomes   checkedTemplate(checkedElement(Row, { title: name }))
// templates.d.ts declares both functions. No file is written.

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import htm from "htm";
import { isTaggedTemplateExpression, isTemplateExpression } from "typescript/ast";
import { serverFS } from "typescript/fs";
import { API, formatDiagnostics, sortAndDeduplicateDiagnostics } from "typescript/sync";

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
  let code = "";
  let position = node.pos;
  // Only the templates are cut out: nodes that TypeScript makes from JSDoc overlap their neighbours.
  function visit(each) {
    const isHtml = isTaggedTemplateExpression(each) && each.tag.getText() === "html";
    if (!isHtml || !isTemplateExpression(each.template)) return void each.forEachChild(visit);
    code += text.slice(position, each.getStart()) + codeOfTemplate(each.template);
    position = each.end;
  }
  visit(node);
  return code + text.slice(position, node.end);
}

// The compiler waits while it calls `readFile`, so a second one parses the file.
using parser = new API();

function readFile(path) {
  if (!path.endsWith(".js") || !existsSync(path)) return serverFS.useOS;
  using parsed = parser.createSourceFileFromFile(path);
  return withCalls(parsed.sourceFile);
}

using compiler = new API({
  fs: {
    readFile,
    directoryExists: serverFS.useOS,
    fileExists: serverFS.useOS,
    getAccessibleEntries: serverFS.useOS,
    realpath: serverFS.useOS,
    stat: serverFS.useOS,
    writeFile: serverFS.error,
    removeFile: serverFS.error,
  },
});
const { options, fileNames, errors } = compiler.parseConfigFile("tsconfig.json");
const program = compiler.createProgram([...fileNames, DECLARATIONS], options);
const problems = sortAndDeduplicateDiagnostics([
  ...errors,
  ...program.getProgramDiagnostics(),
  ...program.getSyntacticDiagnostics(),
  ...program.getSemanticDiagnostics(),
  ...program.getGlobalDiagnostics(),
]);
process.stdout.write(formatDiagnostics(problems, compiler));
process.exitCode = problems.length > 0 ? 1 : 0;
