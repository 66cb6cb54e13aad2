// Loads the places, the desk and rare blocks on demand. Only `app` imports this module, so they can
// import all others without a circle.

import { importInTurn } from "./api.js";
import { MODULES } from "./blocks.js";
import { focusChat } from "./focus.js";
import { _ } from "./texts.js";
import { html, useEffect, useState } from "./ui.js";

Object.assign(MODULES, {
  Desk: () => import("./desk/in_chat.js"),
  FolderTree: () => import("./folder_tree.js"),
  Form: () => import("./form.js"),
  QuizPage: () => import("./quiz.js"),
  Writers: () => import("./writers.js"),
});

export function LoadedDesk() {
  const [module, setModule] = useState(/** @type {{Screen: Function} | "failed" | null} */ (null));
  useEffect(() => {
    importInTurn(() => import("./desk/screen.js")).then(setModule, () => setModule("failed"));
    return () => queueMicrotask(focusChat);
  }, []);
  if (module && module !== "failed") return html`<${module.Screen} />`;
  return html`
    <main class="placeholder">
      <p role="status">${module ? _("This part cannot be shown. Reload the page.") : _("Loading…")}</p>
    </main>`;
}

/** @type {{Place: Function} | null} */
let places = null;

/** @param {{address: string, isShown: boolean}} props */
export function LoadedPlace(props) {
  const [module, setModule] = useState(/** @type {typeof places | "failed"} */ (places));
  useEffect(() => {
    importInTurn(() => import("./places/place.js")).then(
      (found) => {
        places = found;
        setModule(found);
      },
      () => setModule("failed"),
    );
  }, []);
  if (module && module !== "failed") return html`<${module.Place} ...${props} />`;
  return html`
    <div class="pane" inert=${!props.isShown}>
      <p class="quiet-text" role="status">${module ? _("This part cannot be shown. Reload the page.") : _("Loading…")}</p>
    </div>`;
}
