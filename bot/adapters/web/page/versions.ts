// A field can have a version for each minute of an outage. They fit into the browser's storage because each is
// stored as its difference from the one before.

import type { Save } from "./saves";

/** `same` counts the characters that are left out at both ends. */
type Packed = Save & { same?: number[] };

export function packed(saves: Save[]): Packed[] {
  const last = new Map();
  return saves.map((save) => {
    const [before, words] = [last.get(save.field) ?? "", save.words];
    last.set(save.field, words);
    const shorter = Math.min(before.length, words.length);
    let [start, end] = [0, 0];
    while (start < shorter && before[start] === words[start]) start++;
    while (start + end < shorter && before.at(-1 - end) === words.at(-1 - end)) end++;
    return { ...save, words: words.slice(start, words.length - end), same: [start, end] };
  });
}

export function unpacked(saves: Packed[]): Save[] {
  const last = new Map();
  return saves.map(({ same: [start, end] = [0, 0], ...save }) => {
    const before = last.get(save.field) ?? "";
    const words = before.slice(0, start) + save.words + before.slice(before.length - end);
    last.set(save.field, words);
    return { ...save, words };
  });
}
