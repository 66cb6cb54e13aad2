// The SHA-256 of a file. Browsers offer it only over HTTPS, and only for content that is in memory as a whole.

const WHOLE_BYTES_MAX = 64 * 2 ** 20;
/** A multiple of the size of a block. The page can draw between two parts. */
const PART_BYTES = 2 ** 20;
const BLOCK_BYTES = 64;

const PRIMES = Array.from({ length: 310 }, (_each, at) => at + 2).filter((number, _at, all) =>
  all.every((other) => other >= number || number % other > 0),
);
/** The first 32 bits after the point. None of these roots is near enough to a limit for rounding to matter. */
const fraction = (root: number) => (root % 1) * 2 ** 32;
const INITIAL = Int32Array.from(PRIMES.slice(0, 8), (prime) => fraction(Math.sqrt(prime)));
const CONSTANTS = Int32Array.from(PRIMES, (prime) => fraction(Math.cbrt(prime)));

/** In hexadecimal. Rejects if the file cannot be read. */
export async function digestOf(file: Blob) {
  const digest =
    crypto.subtle && file.size <= WHOLE_BYTES_MAX
      ? await crypto.subtle.digest("SHA-256", await file.arrayBuffer())
      : await digestInParts(file);
  return Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

async function digestInParts(file: Blob) {
  const state = INITIAL.slice();
  const inBlocks = file.size - (file.size % BLOCK_BYTES);
  for (let start = 0; start < inBlocks; start += PART_BYTES) {
    const part = file.slice(start, Math.min(start + PART_BYTES, inBlocks));
    addBlocks(state, new DataView(await part.arrayBuffer()));
  }
  const rest = new Uint8Array(await file.slice(inBlocks).arrayBuffer());
  const last = new DataView(new ArrayBuffer(rest.length + 9 > BLOCK_BYTES ? 2 * BLOCK_BYTES : BLOCK_BYTES));
  new Uint8Array(last.buffer).set([...rest, 0x80]);
  last.setBigUint64(last.byteLength - 8, 8n * BigInt(file.size));
  addBlocks(state, last);
  const digest = new DataView(new ArrayBuffer(state.byteLength));
  for (const [at, word] of state.entries()) digest.setInt32(4 * at, word);
  return digest.buffer;
}

const rotated = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

/** The names are those of FIPS 180-4, section 6.2.2. */
function addBlocks(state: Int32Array, blocks: DataView) {
  const w = new Int32Array(64);
  for (let start = 0; start < blocks.byteLength; start += BLOCK_BYTES) {
    for (let t = 0; t < 16; t++) w[t] = blocks.getInt32(start + 4 * t);
    for (let t = 16; t < 64; t++) {
      const x = w[t - 15];
      const y = w[t - 2];
      const sigma0 = rotated(x, 7) ^ rotated(x, 18) ^ (x >>> 3);
      const sigma1 = rotated(y, 17) ^ rotated(y, 19) ^ (y >>> 10);
      w[t] = sigma1 + w[t - 7] + sigma0 + w[t - 16];
    }
    let { 0: a, 1: b, 2: c, 3: d, 4: e, 5: f, 6: g, 7: h } = state;
    for (let t = 0; t < 64; t++) {
      const sum0 = rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22);
      const sum1 = rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25);
      const t1 = (h + sum1 + ((e & f) ^ (~e & g)) + CONSTANTS[t] + w[t]) | 0;
      const t2 = (sum0 + ((a & b) ^ (a & c) ^ (b & c))) | 0;
      h = g;
      g = f;
      f = e;
      e = (d + t1) | 0;
      d = c;
      c = b;
      b = a;
      a = (t1 + t2) | 0;
    }
    const words = [a, b, c, d, e, f, g, h];
    for (let at = 0; at < words.length; at++) state[at] += words[at];
  }
}
