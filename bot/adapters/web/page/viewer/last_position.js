// Where the reading of each file has stopped. Only this browser has it, until the sign-out.

import { device, PREFIX } from "../device/own.js";
import { isTouch } from "../focus.js";

/** @import { Position } from "./view.js" */

const KEY = `${PREFIX}positions`;
const FILES_MAX = 200;

/** A computer may be shared, so it forgets with the tab unless the user has called it their own. */
function storage() {
  const { isOwn, endsWithBrowser } = device.state;
  return isOwn || (isTouch() && !endsWithBrowser) ? localStorage : sessionStorage;
}

/** @returns {({item: string, file: number} & Position)[]} the latest is the last */
function stored() {
  try {
    return [...JSON.parse(storage().getItem(KEY) ?? "[]")];
  } catch {
    return [];
  }
}

/** @param {string} item */
export function lastFile(item) {
  return stored().findLast((each) => each.item === item)?.file;
}

/**
 * @param {string} item
 * @param {number} file
 */
export function lastPosition(item, file) {
  return stored().find((each) => each.item === item && each.file === file);
}

/**
 * @param {string} item
 * @param {number} file
 * @param {Position} position
 */
export function keepPosition(item, file, { page, share, second }) {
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
