// Where the reading of each file has stopped. Only this browser has it, until the sign-out.

import { device, PREFIX } from "../device/own";
import { isTouch } from "../focus";
import type { Position } from "./view";

const KEY = `${PREFIX}positions`;
const FILES_MAX = 200;

/** A computer may be shared, so it forgets with the tab unless the user has called it their own. */
function storage() {
  const { isOwn, endsWithBrowser } = device.state;
  return isOwn || (isTouch() && !endsWithBrowser) ? localStorage : sessionStorage;
}

/** @returns the latest is the last */
function stored(): ({ item: string; file: number } & Position)[] {
  try {
    return [...JSON.parse(storage().getItem(KEY) ?? "[]")];
  } catch {
    return [];
  }
}

export function lastFile(item: string) {
  return stored().findLast((each) => each.item === item)?.file;
}

export function lastPosition(item: string, file: number) {
  return stored().find((each) => each.item === item && each.file === file);
}

export function keepPosition(item: string, file: number, { page, share, second }: Position) {
  const others = stored().filter((each) => each.item !== item || each.file !== file);
  try {
    storage().setItem(
      KEY,
      JSON.stringify([...others, { item, file, page, share, second }].slice(-FILES_MAX)),
    );
  } catch {
    // The file opens at its beginning.
  }
}
