// The files of a folder, and the ticks that are not sent yet. bot/content/course_folder/tree.py gives them their meaning.

type State = "new" | "changed" | "published" | "private" | "held";

export type FileFields = [string, State, string, number, number, boolean, string];

export type File = {
  path: string;
  name: string;
  state: State;
  detail: string;
  number: number;
  reach: number;
  isPart: boolean;
  task: string;
};

/** `files` are those at any depth. */
export type Folder = { path: string; name: string; entries: (File | Folder)[]; files: File[] };

export type Ticks = { folders: [string, boolean][]; files: Map<string, [number, boolean]> };

export const NO_TICKS: Ticks = { folders: [], files: new Map() };

/** The tree has no figures and styles, because they follow their texts. */
export function entriesOf(fields: FileFields[]) {
  const files = fields.map(([path, state, detail, number, reach, isPart, task]) => {
    return { path, name: path.slice(path.lastIndexOf("/") + 1), state, detail, number, reach, isPart, task };
  });
  const root: Folder = { path: "", name: "", entries: [], files: [] };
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

/** Whether students get the file in the card's plan. */
export function isTicked({ state }: File) {
  return state !== "private" && state !== "held";
}

export function isChecked(file: File, ticks: Ticks) {
  return ticks.files.get(file.path)?.[1] ?? followingFolders(file, ticks);
}

function followingFolders(file: File, { folders }: Ticks) {
  let isOn = isTicked(file);
  for (const [path, isFolderOn] of file.number && !file.isPart ? folders : []) {
    if (file.path.startsWith(path))
      isOn = isFolderOn && (isOn || isTicked(file) || file.reach < path.split("/").length);
  }
  return isOn;
}

export function withFile(ticks: Ticks, file: File, isOn: boolean): Ticks {
  const files = new Map(ticks.files);
  if (isOn === followingFolders(file, ticks)) files.delete(file.path);
  else files.set(file.path, [file.number, isOn]);
  return { ...ticks, files };
}

export function withFolder({ folders, files }: Ticks, path: string, isOn: boolean): Ticks {
  const stays = (other: string, isOtherOn: boolean): boolean =>
    !other.startsWith(path) || (isOn && isOtherOn);
  return {
    folders: [
      ...folders.filter(([other, isOtherOn]) => other !== path && stays(other, isOtherOn)),
      [path, isOn],
    ],
    files: new Map([...files].filter(([other, [, isOtherOn]]) => stays(other, isOtherOn))),
  };
}

/** The ticks as one would type them. */
export function tickLines({ folders, files }: Ticks) {
  const word = (isOn: boolean) => (isOn ? "tick" : "untick");
  const single = [true, false].flatMap((isOn) => {
    const numbers = [...files.values()].filter((each) => each[1] === isOn).map(([number]) => number);
    return numbers.length > 0 ? [`${word(isOn)} ${numbers.join(" ")}`] : [];
  });
  return [...folders.map(([path, isOn]) => `${word(isOn)} ${path}`), ...single];
}
