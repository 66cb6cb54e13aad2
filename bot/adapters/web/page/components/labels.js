// Small parts that show a state, a share or a person.

import { html } from "../ui.js";

/**
 * The tones are those of `Tone` in `bot/core/blocks.py`. A new text gets a new element, for a browser's translation.
 * @param {{words: string, tone?: string}} props
 */
export function StateLabel({ words, tone = "neutral" }) {
  return html`<span key=${words} class="badge ${tone}">${words}</span>`;
}

/**
 * The children say the same in figures.
 * @param {{share: number, children?: unknown}} props
 */
export function Progress({ share, children }) {
  const width = `${Math.round(100 * Math.min(1, share))}%`;
  return html`<span class="progress"><span class="progress-bar"><span style=${{ width }} /></span>${children}</span>`;
}

/**
 * The name must stand beside it. In a sorted list, that begins with the family name and a comma.
 * @param {{name: string}} props
 */
export function Avatar({ name }) {
  const letters = name
    .split(", ")
    .reverse()
    .join(" ")
    .split(" ")
    .flatMap((word) => (!word.endsWith(".") && word.match(/^\p{L}/u)) || []);
  const initials = letters.length > 1 ? `${letters[0]}${letters.at(-1)}` : letters.join("");
  return html`<span class="avatar" aria-hidden="true" data-initials=${initials.toUpperCase()} />`;
}
