// Encrypts what outlives a tab. The key belongs to the account: the page gets it only while its user is
// signed in, and never stores it.

const NONCE_BYTES = 12;

/** @param {string} text in Base64 */
function bytesOf(text) {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}

/** @param {string} key */
function imported(key) {
  return crypto.subtle.importKey("raw", bytesOf(key), "AES-GCM", false, ["encrypt", "decrypt"]);
}

/**
 * @param {string} key
 * @param {BufferSource} content
 */
export async function encrypt(key, content) {
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const encrypted = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await imported(key), content);
  const whole = new Uint8Array(NONCE_BYTES + encrypted.byteLength);
  whole.set(iv);
  whole.set(new Uint8Array(encrypted), NONCE_BYTES);
  return whole;
}

/**
 * Rejects with another key.
 * @param {string} key
 * @param {Uint8Array} whole
 */
export async function decrypt(key, whole) {
  const iv = whole.slice(0, NONCE_BYTES);
  return crypto.subtle.decrypt({ name: "AES-GCM", iv }, await imported(key), whole.slice(NONCE_BYTES));
}

/**
 * @param {string} key
 * @param {object} value
 */
export async function encryptJson(key, value) {
  const whole = await encrypt(key, new TextEncoder().encode(JSON.stringify(value)));
  return btoa(Array.from(whole, (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * @param {string} key
 * @param {string} text
 */
export async function decryptJson(key, text) {
  return JSON.parse(new TextDecoder().decode(await decrypt(key, bytesOf(text))));
}
