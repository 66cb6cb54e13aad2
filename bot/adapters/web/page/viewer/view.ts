// What api/view/ returns. PROTOCOL.md explains it.

import type { MessageDocument, Span } from "../protocol";

export type Node = string | Element;

/** Each kind has only some of the other fields. */
export interface Element {
  kind: string;
  children: Node[];
  address: string;
  align?: string;
  comments?: string[];
  cues?: [startMs: number, endMs: number, text: string][];
  data: string;
  display: boolean;
  height: number;
  label: string;
  level: number;
  lines?: TextLine[];
  name: string;
  number: number;
  pages: number;
  quoteTop?: number;
  remark: string;
  /** The width of each page of the file, divided by its height. */
  shapes?: number[];
  size: number;
  start?: number;
  status: "passed" | "failed" | "skipped" | "";
  /** The number and text of each page with the words that were searched. */
  texts?: [number, string][];
  width: number;
  wraps?: boolean;
}

/** TextLine of documents/formats/pdf/text_layer.py. */
export type TextLine = [turns: number, left: number, top: number, height: number, words: [string, number][]];

/** `share` is the part of the page that is above the view. A text is one page, and counts a quarter of the view too. */
export interface Position {
  page: number;
  share: number;
  /** Only for a recording. */
  second?: number;
}

/** Where a link opens a document. `file` counts the attached files from 1. */
export interface Spot extends Partial<Position> {
  file?: number;
  quote?: string;
}

/** A selected passage. `source` names its document and page. */
export interface Quote {
  recipient: string;
  item: string;
  source: string;
  text: string;
  question: string;
}

export interface PageControls {
  toPage(page: number): void;
  /** Call it after scrolling to something on that page. */
  notePosition(page: number): void;
}

export interface StoredFile {
  item: string;
  sha256: string;
}

export interface Content {
  view: { root: Element; notes: string[]; sheets?: string[]; hasSource?: boolean; hasText?: boolean };
  pictures: Record<string, StoredFile>;
  links: Record<string, string>;
  notes: string[];
  byStaff: boolean;
}

/** A file or a text in the panel. */
export interface Part {
  name: string;
  /** The start of its requests. */
  source: Partial<
    MessageDocument & WorkSource & { message: number; file: number; layer: boolean; find: string }
  >;
  download: string;
}

/** What the formulas of one text share. */
export interface FormulaScope {
  /** The commands that they have defined. Null for a student's text, which may define none. */
  macros: Record<string, unknown> | null;
  /** The time that they have taken. */
  milliseconds: number;
}

/** What all elements of one text share. */
export interface Context extends Pick<Content, "pictures" | "links"> {
  scope: FormulaScope;
  /** The level of the text's highest heading. */
  topLevel: number;
  onPress: (data: string) => void;
}

export interface ItemPart {
  name: string;
  sha256: string;
  report?: string;
}

/** Names a part of a submission in a request. */
export interface WorkSource extends StoredFile {
  report?: string;
  member?: number;
  sheet?: number;
  source?: boolean;
  asText?: boolean;
}

/** Names a part of a submission in a place. All fields are empty for the typed text. */
export interface WorkFile {
  sha256: string;
  member: string;
  name: string;
}

export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

/** MarkPlace of protos/lms/files.proto. */
export interface Place extends WorkFile, Box {
  page: number;
  first_line: number;
  last_line: number;
  cell: number;
}

export interface ShownMark {
  id: string;
  /** The number on its pins. */
  label: string;
  /** Their sign gives its pins their colour. */
  points: number;
  /** Its points and words. */
  text: string;
  places: Partial<Place>[];
}

/** A place as it is drawn. One that is being chosen has no mark. */
export interface Pin {
  place: Place;
  mark?: ShownMark;
  isCurrent?: boolean;
  onPress?: () => void;
}

export interface WorkControls {
  zoom(step: number): void;
  toPage(position: { file: number; page: number; share: number }): void;
  /** Rotates the file in view. */
  rotate(): void;
  turnPage(step: number): void;
  /** Puts a cursor on the page, line or cell in view. */
  point(): void;
  focus(): void;
}

/** The grade of a submission, as far as this user may read it. */
export interface Comments {
  marks: (Omit<ShownMark, "places"> & { content: Span[]; places: (Place & { words: string })[] })[];
  /** Labels and amounts. The last row is the score. */
  sum: [string, string][];
  feedback: Span[];
  note: string;
}

/** The name field, while names are hidden. */
export interface Cover extends Box {
  onEveryPage: boolean;
  sha256: string;
  page: number;
}
