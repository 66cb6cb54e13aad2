// Stores all responses that the reader needs for a material.

import { exchange, RequestError } from "../api";
import { _, fileSize } from "../texts";
import type { Content, ItemPart } from "../viewer/view";
import { cacheName, type Kept, keptMaterial, responseKey } from "./storage";

type Source = {
  item: string;
  sha256: string;
  page?: number;
  member?: number;
  sheet?: number;
  asText?: boolean;
  isFigure?: boolean;
};

const BYTES_MAX = 500 * 1024 ** 2;
const PAGE_PIXELS = 1600;
const TOO_COMPLEX = 422;

/**
 * Continues an earlier download. Returns the size, or nothing if the material is no longer wanted.
 * Throws a RequestError, or the browser's error if it cannot store a response.
 */
export async function download(material: Kept, onProgress: (share: number) => void) {
  const cache = await caches.open(cacheName(material));
  const isWanted = () => keptMaterial(material.id)?.version === material.version;
  let bytes = 0;

  async function store(path: string, body: Record<string, unknown>): Promise<any> {
    const key = responseKey(path, body);
    const stored = await cache.match(key);
    const text = stored ? await stored.text() : JSON.stringify((await exchange(path, { body })).body);
    bytes += text.length;
    if (bytes > BYTES_MAX) {
      const size = fileSize(BYTES_MAX);
      throw new RequestError(_("Its pages need more than {size}. Download the file instead.", { size }), 413);
    }
    if (!stored) await cache.put(key, new Response(text));
    return JSON.parse(text);
  }

  const { parts }: { parts: ItemPart[] } = await store("api/view/item", { item: material.id });
  const sources: Source[] = parts.map(({ sha256 }) => ({ item: material.id, sha256 }));
  for (const [index, { isFigure, ...source }] of sources.entries()) {
    if (!isWanted()) return undefined;
    onProgress(index / sources.length);
    const isFirst = index < parts.length;
    try {
      const body = isFigure ? source : { ...source, pixels: PAGE_PIXELS, layer: true };
      const content = await store("api/view/content", body);
      if (isFirst && content.view.root.kind === "nothing")
        throw new RequestError(_("The page cannot show this file. Download it instead."), TOO_COMPLEX);
      if (!isFigure) sources.push(...furtherSources(source, content));
    } catch (error) {
      // A figure or an archive's file that the reader cannot show is left out, but never a page.
      const isNeeded = !isFigure && source.member === undefined;
      if (isNeeded || !(error instanceof RequestError) || error.status !== TOO_COMPLEX) throw error;
    }
  }
  // The user can have removed the material and chosen it again.
  const isStored = await caches.has(cacheName(material));
  return isStored && isWanted() ? bytes : undefined;
}

/** The figures of a view, and after a file's first view its other pages, sheets or members. */
function furtherSources(
  source: Source,
  { view: { root, sheets = [], hasText }, pictures }: Content,
): Source[] {
  const found: Source[] = Object.values(pictures).map((file) => ({ ...file, isFigure: true }));
  if (source.page || source.sheet || source.asText) return found;
  for (let page = 2; root.kind === "page" && page <= root.pages; page++) found.push({ ...source, page });
  for (let sheet = 1; sheet < sheets.length; sheet++) found.push({ ...source, sheet });
  if (hasText) found.push({ ...source, asText: true });
  if (root.kind === "archive" && source.member === undefined)
    for (const member of root.children.keys()) found.push({ ...source, member });
  return found;
}
