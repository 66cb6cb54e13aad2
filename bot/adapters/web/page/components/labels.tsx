// Small parts that show a state, a share or a person.

import type { ComponentChildren } from "preact";

/**
 * The tones are those of `Tone` in `bot/core/blocks.py`. A new text gets a new element, for a browser's translation.
 */
export function StateLabel({ words, tone = "neutral" }: { words: string; tone?: string }) {
  return (
    <span key={words} class={`badge ${tone}`}>
      {words}
    </span>
  );
}

/** The children say the same in figures. */
export function Progress({ share, children }: { share: number; children?: ComponentChildren }) {
  const width = `${Math.round(100 * Math.min(1, share))}%`;
  return (
    <span class="progress">
      <span class="progress-bar">
        <span style={{ width }} />
      </span>
      {children}
    </span>
  );
}

/** The name must stand beside it. In a sorted list, that begins with the family name and a comma. */
export function Avatar({ name }: { name: string }) {
  const letters = name
    .split(", ")
    .reverse()
    .join(" ")
    .split(" ")
    .flatMap((word) => (!word.endsWith(".") && word.match(/^\p{L}/u)) || []);
  const initials = letters.length > 1 ? `${letters[0]}${letters.at(-1)}` : letters.join("");
  return <span class="avatar" aria-hidden="true" data-initials={initials.toUpperCase()} />;
}
