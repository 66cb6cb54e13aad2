// The content of attached files, encrypted in IndexedDB until they are used. An upload can then be repeated
// after a closed tab, and with another process of the server.

import { chat } from "./chat";
import { decrypt, encrypt } from "./encryption";

const NAME = `homeroom:${location.pathname}`;
const TRANSACTION_MS_MAX = 30_000;
/** Encrypting takes twice the size in memory. */
const BYTES_MAX = 100 * 2 ** 20;

let queue: Promise<unknown> = Promise.resolve();

/** Each transaction has a connection of its own, because iOS closes those of a page in the background. */
function transact<Result>(request: (files: IDBObjectStore) => IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    setTimeout(reject, TRANSACTION_MS_MAX);
    const opening = indexedDB.open(NAME);
    opening.onupgradeneeded = () => opening.result.createObjectStore("files");
    opening.onerror = reject;
    opening.onsuccess = () => {
      try {
        const transaction = opening.result.transaction("files", "readwrite");
        const made = request(transaction.objectStore("files"));
        transaction.oncomplete = () => resolve(made.result);
        transaction.onabort = reject;
      } catch (error) {
        reject(error);
      }
      opening.result.close(); // waits for the transaction
    };
  });
}

/**
 * Requests run in the order of the calls, and get a second try. Resolves to undefined if the storage is turned
 * off or full.
 */
function run<Result>(request: (files: IDBObjectStore) => IDBRequest<Result>) {
  const attempt = () => transact(request);
  const result = queue
    .then(attempt)
    .catch(attempt)
    .catch(() => undefined);
  queue = result;
  return result;
}

/**
 * Resolves to whether it is stored.
 * @param needed as for `forgetOtherFiles`
 */
export async function keepFile(key: string, file: File, needed: () => string[]) {
  if (file.size > BYTES_MAX) return false;
  try {
    const content = await encrypt(chat.state, await file.arrayBuffer());
    return (
      needed().includes(key) && key === (await run((files) => files.put({ type: file.type, content }, key)))
    );
  } catch {
    return false; // the upload reports a file that cannot be read
  }
}

/** A copy in memory, which outlives the stored one. */
export async function keptFile(key: string, name: string) {
  const kept = await run((files) => files.get(key));
  const content = kept && (await decrypt(chat.state, kept.content).catch(() => null));
  return content ? new File([content], name, { type: kept.type }) : null;
}

/** @param needed returns the keys of the files that stay */
export async function forgetOtherFiles(needed: () => string[]) {
  const keys = (await run((files) => files.getAllKeys())) ?? [];
  const kept = needed();
  for (const key of keys) if (!kept.includes(String(key))) void run((files) => files.delete(key));
}
