// The offline store: a summary in localStorage, and a cache for each kept material with the reader's responses.

import type { OfflineMaterial, OfflineSummary } from "../action_types";
import { PREFIX, storedChoice } from "./own";

export type Summary = Omit<OfflineSummary, "materials"> & {
  course: string;
  language: string;
  owner: string;
  savedAt: number;
};

export type Kept = OfflineMaterial & { bytes: number; isWhole: boolean };

const SUMMARY = `${PREFIX}summary`;
const MATERIAL = `${PREFIX}material:`;

export function storedSummary(): Summary | null {
  return storedChoice().isOwn ? JSON.parse(localStorage.getItem(SUMMARY) ?? "null") : null;
}

export function storeSummary(summary: Summary) {
  if (storedChoice().isOwn) localStorage.setItem(SUMMARY, JSON.stringify(summary));
}

export function keptMaterials(): Kept[] {
  if (!storedChoice().isOwn) return [];
  return Object.keys(localStorage)
    .filter((key) => key.startsWith(MATERIAL))
    .map((key) => JSON.parse(localStorage[key]))
    .sort((first, second) => first.title.localeCompare(second.title, undefined, { numeric: true }));
}

export const keptMaterial = (id: string) => keptMaterials().find((material) => material.id === id);

export function noteMaterial(material: Kept) {
  if (storedChoice().isOwn) localStorage.setItem(MATERIAL + material.id, JSON.stringify(material));
}

export function forgetMaterial(id: string) {
  localStorage.removeItem(MATERIAL + id);
}

export const cacheName = ({ id, version }: OfflineMaterial) => `${MATERIAL}${id}:${version}`;

/** Deletes the content of forgotten materials, and of earlier versions. */
export async function deleteUnlisted() {
  const names = (await caches.keys()).filter((name) => name.startsWith(MATERIAL));
  const listed = keptMaterials().map(cacheName);
  await Promise.all(names.filter((name) => !listed.includes(name)).map((name) => caches.delete(name)));
}

/** The address under which a response is stored. One size of a page serves for all, without marked quotes. */
export function responseKey(
  path: string,
  { item, sha256, page, member, sheet, asText, source, find }: Record<string, unknown>,
) {
  const fields = [item, sha256, page || 1, member, sheet || 0, Boolean(asText), Boolean(source), find];
  return `${path}?${encodeURIComponent(fields.join())}`;
}

/** The JSON of the stored response to a request of the reader, if there is one. */
export async function keptResponse(path: string, body: any) {
  if (!path.startsWith("api/view/") || !storedChoice().isOwn) return undefined;
  try {
    return await (await caches.match(responseKey(path, body)))?.json();
  } catch {
    return undefined;
  }
}
