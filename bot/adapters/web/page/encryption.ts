// Encrypts what outlives a tab. The key belongs to the account: the page gets it only while its user is
// signed in, and never stores it. Until the course servers have given it, a key of the session is used.

export type Keys = { storageKey: string; sessionKey?: string };

const NONCE_BYTES = 12;

/** @param text in Base64 */
function bytesOf(text: string) {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}

function imported(key = "") {
  return crypto.subtle.importKey("raw", bytesOf(key), "AES-GCM", false, ["encrypt", "decrypt"]);
}

export async function encrypt(keys: Keys, content: BufferSource) {
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const key = await imported(keys.storageKey || keys.sessionKey);
  const encrypted = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, key, content);
  const whole = new Uint8Array(NONCE_BYTES + encrypted.byteLength);
  whole.set(iv);
  whole.set(new Uint8Array(encrypted), NONCE_BYTES);
  return whole;
}

/** Rejects with other keys. */
export async function decrypt(keys: Keys, whole: Uint8Array) {
  const iv = whole.slice(0, NONCE_BYTES);
  const open = async (key = "") =>
    crypto.subtle.decrypt({ name: "AES-GCM", iv }, await imported(key), whole.slice(NONCE_BYTES));
  return open(keys.storageKey).catch(() => open(keys.sessionKey));
}

export async function encryptJson(keys: Keys, value: object) {
  const whole = await encrypt(keys, new TextEncoder().encode(JSON.stringify(value)));
  return btoa(Array.from(whole, (byte) => String.fromCharCode(byte)).join(""));
}

export async function decryptJson(keys: Keys, text: string) {
  return JSON.parse(new TextDecoder().decode(await decrypt(keys, bytesOf(text))));
}
