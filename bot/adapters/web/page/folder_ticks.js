// The files of a folder, and the ticks that are not sent yet. bot/content/course_folder/tree.py gives them their meaning.

/**
 * @typedef {"new" | "changed" | "published" | "private" | "held"} State
 * @typedef {[string, State, string, number, number, boolean, string]} FileFields
 * @typedef {{path: string, name: string, state: State, detail: string, number: number, reach: number,
 *   isPart: boolean, task: string}} File
 * @typedef {{path: string, name: string, entries: (File | Folder)[], files: File[]}} Folder `files` are those at any depth
 * @typedef {{folders: [string, boolean][], files: Map<string, [number, boolean]>}} Ticks
 */

/** @type {Ticks} */
export const NO_TICKS = { folders: [], files: new Map() };

/**
 * The tree has no figures and styles, because they follow their texts.
 * @param {FileFields[]} fields
 */
export function entriesOf(fields) {
  const files = fields.map(([path, state, detail, number, reach, isPart, task]) => {
    return { path, name: path.slice(path.lastIndexOf("/") + 1), state, detail, number, reach, isPart, task };
  });
  /** @type {Folder} */
  const root = { path: "", name: "", entries: [], files: [] };
  const folders = new Map([["", root]]);
  for (const file of files.filter(({ isPart }) => !isPart)) {
    let outer = root;
    for (const name of file.path.split("/").slice(0, -1)) {
      const path = `${outer.path}${name}/`;
      const folder = folders.get(path) ?? { path, name, entries: [], files: [] };
      if (!folders.has(path)) outer.entries.push(folder);
      folders.set(path, folder);
      outer.files.push(file);
      outer = folder;
    }
    outer.files.push(file);
    outer.entries.push(file);
  }
  for (const { entries } of folders.values())
    entries.sort((a, b) => Number("entries" in b) - Number("entries" in a));
  return { files, root };
}

/**
 * Whether students get the file in the card's plan.
 * @param {File} file
 */
export function isTicked({ state }) {
  return state !== "private" && state !== "held";
}

/**
 * @param {File} file
 * @param {Ticks} ticks
 */
export function isChecked(file, ticks) {
  return ticks.files.get(file.path)?.[1] ?? followingFolders(file, ticks);
}

/**
 * @param {File} file
 * @param {Ticks} ticks
 */
function followingFolders(file, { folders }) {
  let isOn = isTicked(file);
  for (const [path, isFolderOn] of file.number && !file.isPart ? folders : []) {
    if (file.path.startsWith(path))
      isOn = isFolderOn && (isOn || isTicked(file) || file.reach < path.split("/").length);
  }
  return isOn;
}

/**
 * @param {Ticks} ticks
 * @param {File} file
 * @param {boolean} isOn
 * @returns {Ticks}
 */
export function withFile(ticks, file, isOn) {
  const files = new Map(ticks.files);
  if (isOn === followingFolders(file, ticks)) files.delete(file.path);
  else files.set(file.path, [file.number, isOn]);
  return { ...ticks, files };
}

/**
 * @param {Ticks} ticks
 * @param {string} path
 * @param {boolean} isOn
 * @returns {Ticks}
 */
export function withFolder({ folders, files }, path, isOn) {
  /** @type {(other: string, isOtherOn: boolean) => boolean} */
  const stays = (other, isOtherOn) => !other.startsWith(path) || (isOn && isOtherOn);
  return {
    folders: [
      ...folders.filter(([other, isOtherOn]) => other !== path && stays(other, isOtherOn)),
      [path, isOn],
    ],
    files: new Map([...files].filter(([other, [, isOtherOn]]) => stays(other, isOtherOn))),
  };
}

/**
 * The ticks as one would type them.
 * @param {Ticks} ticks
 */
export function tickLines({ folders, files }) {
  /** @param {boolean} isOn */
  const word = (isOn) => (isOn ? "tick" : "untick");
  const single = [true, false].flatMap((isOn) => {
    const numbers = [...files.values()].filter((each) => each[1] === isOn).map(([number]) => number);
    return numbers.length > 0 ? [`${word(isOn)} ${numbers.join(" ")}`] : [];
  });
  return [...folders.map(([path, isOn]) => `${word(isOn)} ${path}`), ...single];
}
