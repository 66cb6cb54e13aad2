// LaTeX as MathML. It is loaded with the first formula.

import temml from "temml";
import type { FormulaScope } from "./view";
import "temml/dist/Temml-Local.css";

/** Later formulas of a text stay as they are written, so that the page does not hang. */
const MILLISECONDS_MAX = 8000;
const START_MILLISECONDS_MAX = 30_000;
const TRIAL_MILLISECONDS_MAX = 1000;
const MATHML_CHARACTERS_MAX = 100_000;

const DEFINITION =
  /\\(?:(?:re)?newcommand|providecommand|[egx]?def|(?:future)?let|expandafter)(?![a-zA-Z])|\\@/;
const OPERATOR = /\\DeclareMathOperator(\*?)\s*(\{\s*\\[a-zA-Z]+\s*\})\s*\{([^{}]*)\}/g;
const REFERENCE = /\\(?:eq)?ref\{([\w:. -]*)\}/g;

let queue: Promise<unknown> = Promise.resolve();
let worker: Worker | null = null;

/**
 * Resolves to whether it could typeset the formula. They are typeset in order, since one can define a command.
 */
export function typeset(written: string, displayMode: boolean, target: HTMLElement, scope: FormulaScope) {
  const latex = forTemml(written);
  const isTypeset = queue.then(async () => {
    target.replaceChildren();
    if (!target.isConnected || scope.milliseconds > MILLISECONDS_MAX) return false;
    const isSafe =
      scope.macros || (!DEFINITION.test(latex) && (await passesTrial(latex, displayMode, scope)));
    return Boolean(isSafe) && render(latex, displayMode, target, scope);
  });
  queue = isTypeset.catch(() => {});
  return isTypeset;
}

/** Even a short formula can take hours, as one with 30 nested \\llap. So a worker tries a student's first. */
async function passesTrial(latex: string, displayMode: boolean, scope: FormulaScope) {
  if (!worker) {
    const trial = await import("./trial").catch(() => null);
    worker = trial && new Worker(trial.address, { type: "module" });
    if (worker) await nextSize(START_MILLISECONDS_MAX);
  }
  if (!worker) {
    scope.milliseconds = Infinity; // it would not start for the next formula either
    return false;
  }
  const start = performance.now();
  worker.postMessage({ latex, displayMode });
  const size = await nextSize(TRIAL_MILLISECONDS_MAX);
  scope.milliseconds += performance.now() - start;
  return size <= MATHML_CHARACTERS_MAX;
}

/** The worker's next message. If none comes in time, it ends the worker, and resolves to Infinity. */
function nextSize(milliseconds: number): Promise<number> {
  const running = worker as Worker;
  return new Promise((resolve) => {
    function end() {
      clearTimeout(timer);
      running.terminate();
      worker = null;
      resolve(Infinity);
    }
    const timer = setTimeout(end, milliseconds);
    running.onerror = end;
    running.onmessage = ({ data }) => {
      clearTimeout(timer);
      running.onerror = null;
      resolve(data);
    };
  });
}

function forTemml(written: string) {
  return written
    .replace(OPERATOR, "\\newcommand$2{\\operatorname$1{$3}}")
    .replace(/\\(?:re)?newcommand\*?\s*\{\s*(\\[a-zA-Z]+)\s*\}\s*(?:\[(\d)\])?(?=\s*\{)/g, definition)
    .replace(/\\(begin|end)\{eqnarray(\*?)\}/g, "\\$1{align$2}")
    .replace(REFERENCE, (_whole, label) => `\\text{(${label.replaceAll("_", "\\_")})}`);
}

/** Temml refuses the commands for links, pictures and styles. */
function render(latex: string, displayMode: boolean, target: HTMLElement, scope: FormulaScope) {
  const macros = scope.macros ?? {};
  const start = performance.now();
  try {
    const options = { displayMode, throwOnError: true };
    temml.render(latex, target, { ...options, macros: { ...macros }, maxSize: [20, 200] });
    if (DEFINITION.test(latex)) Object.assign(macros, temml.definePreamble(latex, { ...options, macros }));
  } catch {
    target.replaceChildren();
    return false;
  } finally {
    scope.milliseconds += performance.now() - start;
  }
  // An author's \label must not take the id of an element of the page.
  for (const each of target.querySelectorAll("[id], [href]")) {
    each.removeAttribute("id");
    each.removeAttribute("href");
  }
  return true;
}

/**
 * Notebooks define a command again, which MathJax allows, and Temml only with \def.
 * @param count of its arguments
 */
function definition(_whole: string, name: string, count: string = "0") {
  return `\\def${name}${Array.from({ length: Number(count) }, (_each, at) => `#${at + 1}`).join("")}`;
}
