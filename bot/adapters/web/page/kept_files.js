// The content of attached files, encrypted in IndexedDB until they are used. An upload can then be repeated
// after a closed tab, and with another process of the server.

import { chat } from "./chat.js";
import { decrypt, encrypt } from "./encryption.js";

const NAME = `homeroom:${location.pathname}`;

/** @type {Promise<IDBDatabase> | null} */
let database = null;

/**
 * @template Result
 * @param {IDBRequest<Result>} request
 * @returns {Promise<Result>}
 */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/**
 * Requests run in the order of the calls. Resolves to undefined if the storage is turned off or full.
 * @template Result
 * @param {(files: IDBObjectStore) => IDBRequest<Result>} request
 */
async function run(request) {
  try {
    if (!database) {
      const opening = indexedDB.open(NAME);
      opening.onupgradeneeded = () => opening.result.createObjectStore("files");
      database = resultOf(opening);
    }
    return await resultOf(request((await database).transaction("files", "readwrite").objectStore("files")));
  } catch {
    return undefined;
  }
}

/**
 * @param {string} key
 * @param {File} file
 * @param {() => string[]} needed as for `forgetOtherFiles`
 */
export async function keepFile(key, file, needed) {
  try {
    const content = await encrypt(chat.state, await file.arrayBuffer());
    if (needed().includes(key)) await run((files) => files.put({ type: file.type, content }, key));
  } catch {
    // The upload reports a file that cannot be read.
  }
}

/**
 * A copy in memory, which outlives the stored one.
 * @param {string} key
 * @param {string} name
 */
export async function keptFile(key, name) {
  const kept = await run((files) => files.get(key));
  const content = kept && (await decrypt(chat.state, kept.content).catch(() => null));
  return content ? new File([content], name, { type: kept.type }) : null;
}

/** @param {() => string[]} needed returns the keys of the files that stay */
export async function forgetOtherFiles(needed) {
  const keys = (await run((files) => files.getAllKeys())) ?? [];
  const kept = needed();
  for (const key of keys) if (!kept.includes(String(key))) void run((files) => files.delete(key));
}
