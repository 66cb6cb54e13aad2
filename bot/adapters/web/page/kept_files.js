// The content of attached files, in IndexedDB until they are used. An upload can then be repeated after a
// closed tab, and with another process of the server.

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
 */
export function keepFile(key, file) {
  void run((files) => files.put(file, key));
}

/**
 * A copy in memory, which outlives the stored one.
 * @param {string} key
 */
export async function keptFile(key) {
  /** @type {File | undefined} */
  const file = await run((files) => files.get(key));
  const content = await file?.arrayBuffer().catch(() => null);
  return file && content ? new File([content], file.name, { type: file.type }) : null;
}

/** @param {() => string[]} needed returns the keys of the files that stay */
export async function forgetOtherFiles(needed) {
  const keys = (await run((files) => files.getAllKeys())) ?? [];
  const kept = needed();
  for (const key of keys) if (!kept.includes(String(key))) void run((files) => files.delete(key));
}
