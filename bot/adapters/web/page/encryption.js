// Encrypts what outlives a tab. The key belongs to the account: the page gets it only while its user is
// signed in, and never stores it. Until the course servers have given it, a key of the session is used.

/** @typedef {{storageKey: string, sessionKey?: string}} Keys */

const NONCE_BYTES = 12;

/** @param {string} text in Base64 */
function bytesOf(text) {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}

function imported(key = "") {
  return crypto.subtle.importKey("raw", bytesOf(key), "AES-GCM", false, ["encrypt", "decrypt"]);
}

/**
 * @param {Keys} keys
 * @param {BufferSource} content
 */
export async function encrypt(keys, content) {
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const key = await imported(keys.storageKey || keys.sessionKey);
  const encrypted = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, key, content);
  const whole = new Uint8Array(NONCE_BYTES + encrypted.byteLength);
  whole.set(iv);
  whole.set(new Uint8Array(encrypted), NONCE_BYTES);
  return whole;
}

/**
 * Rejects with other keys.
 * @param {Keys} keys
 * @param {Uint8Array} whole
 */
export async function decrypt(keys, whole) {
  const iv = whole.slice(0, NONCE_BYTES);
  const open = async (key = "") =>
    crypto.subtle.decrypt({ name: "AES-GCM", iv }, await imported(key), whole.slice(NONCE_BYTES));
  return open(keys.storageKey).catch(() => open(keys.sessionKey));
}

/**
 * @param {Keys} keys
 * @param {object} value
 */
export async function encryptJson(keys, value) {
  const whole = await encrypt(keys, new TextEncoder().encode(JSON.stringify(value)));
  return btoa(Array.from(whole, (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * @param {Keys} keys
 * @param {string} text
 */
export async function decryptJson(keys, text) {
  return JSON.parse(new TextDecoder().decode(await decrypt(keys, bytesOf(text))));
}
