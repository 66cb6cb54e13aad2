// The term in the header, once the course has several.

import { navigation, OVERVIEW } from "./navigation.js";
import { overview } from "./overview.js";
import { useStore } from "./store.js";
import { _ } from "./texts.js";
import { html } from "./ui.js";

export function Term() {
  const { screen } = useStore(overview);
  const { address } = useStore(navigation);
  if (!screen?.term) return null;
  // The overview never shows a past term.
  const isPast = screen.pastTerm && address !== OVERVIEW;
  const name = isPast ? _("Past term: {term}", { term: screen.pastTerm }) : screen.term;
  return html`<bdi key=${name} class=${isPast ? "badge warning" : ""}>${name}</bdi>${" · "}`;
}
