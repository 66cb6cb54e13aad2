// The types of the protocol. PROTOCOL.md explains their fields.

export interface Span {
  text: string;
  style: string;
  detail: string;
  /** The commands in the text that are shown by their titles. */
  commands?: string[];
  /** The text is the time until then, in milliseconds. */
  deadline?: number;
  /** Of a quote with formulas: its text, cut so that every second piece is a formula. */
  pieces?: string[];
  /** Of a quote or code with marks: its marked and unmarked parts. */
  runs?: { pieces: string[]; marked: boolean }[];
}

export interface Button {
  label: string;
  data: string;
  weight?: "primary" | "quiet" | "dangerous";
  isFolded?: boolean;
  turns?: "page" | "step";
}

/** Its other fields are those of the class in `bot/core/blocks.py` that has the kind's name. */
export interface Block {
  kind: string;
  [field: string]: unknown;
}

export interface When {
  words: string;
  zone: string;
  zoneKey?: string;
  courseTime?: string;
}

export interface Row {
  title: string;
  details: string[];
  when: When | null;
  badge: { words: string; tone: string } | null;
  body: Span[] | null;
  button: Button | null;
  actions: Button[];
  actionLabel: string;
  /** A message of an earlier release lacks these three. */
  cells?: Cell[];
  menu?: Button[];
  picture?: string;
}

export interface Column {
  label: string;
  isNumber?: boolean;
  narrow?: "below" | "beside" | "hidden";
}

export interface Cell {
  text: string;
  when: When | null;
  badge: Row["badge"];
  share: number | null;
}

export interface Fact {
  label: string;
  value: Span[];
}

export interface Field {
  name: string;
  label: string;
  kind: string;
  hint: string;
  required: boolean;
  isRare: boolean;
  /** A message of an earlier release lacks it. */
  section?: string;
  autocomplete?: string;
  value: string;
  present: string;
  none: string;
  error: string;
  choices: { value: string; label: string }[];
  files: { id: string; name: string; size: number }[];
  filesMax: number;
  time: string;
  /** A message of 0.6.0 lacks it. */
  grid?: Grid | null;
}

export interface GridColumn {
  label: string;
  kind: string;
  preset: string;
  choices: Field["choices"];
  people: "" | "students" | "everybody";
  isSummed: boolean;
  leavesSum: boolean;
  onlyFor?: string[];
  namesFrom?: string;
  laterPreset?: string;
}

export interface GridRow {
  cells: string[];
  errors: string[];
  error: string;
}

export interface Grid {
  columns: GridColumn[];
  rows: GridRow[];
  present: string[][];
  add: string;
  hint: string;
  isOrdered: boolean;
}

export type FormValues = Record<string, string | string[][]>;

export interface FormBlock {
  command: string;
  tag: string;
  cancel: string;
  stage: "asking" | "checking" | "showing" | "ended";
  title: string;
  fields: Field[];
  kept: string[][];
  zone: string;
  submit: string;
  /** The label of a second button, and the name and the word that it adds. */
  otherSubmit?: string[];
  isChange: boolean;
  opens?: boolean;
  error: string;
  question: Span[];
  prompt: string;
  note: string;
}

export interface MessageFile {
  name: string;
  mediaType?: string;
  size: number;
  picture?: boolean;
  url: string;
  /** Of a file that belongs to a place, and to no message. */
  stored?: { item: string; sha256: string };
}

export interface MessageDocument {
  item: string;
  version: string;
  student_view?: boolean;
  quotes: string[];
  position: number;
  page: number;
  at_report?: boolean;
  mark?: string;
  label?: string;
}

export interface PlaceLink {
  address: string;
  words: string;
  section: string;
  conditions?: [name: string, value: string][];
}

export interface Message {
  id: number;
  time: number;
  own: boolean;
  request: string;
  spans: Span[];
  blocks?: Block[];
  buttons: Button[][];
  files: MessageFile[];
  document: MessageDocument | null;
  kind: "notification" | "refusal" | "saved" | "";
  mark: "received" | "saved" | "";
  replyTo: { id: number; text: string } | null;
  takesReply: boolean;
  place?: PlaceLink | null;
  task?: { id: string; step: number; title: string; isCancelled: boolean } | null;
  transient?: boolean;
  isRevised?: boolean;
}

export interface Prompt {
  message: number;
  cancel: string;
  text: "line" | "text" | "";
  files: boolean;
  adds: boolean;
  label: string;
}

export interface Account {
  username: string;
  name: string;
  role: string;
  examples: string[];
}

export interface Recipient {
  key: string;
  showing: string;
  name: string;
  press: string;
}

export interface Snapshot {
  course: string;
  pageVersion?: string;
  language: string;
  texts: Record<string, string>;
  commandTitles?: Record<string, string> | null;
  zones?: { own: string; course: string };
  user: string;
  owner: string;
  browser: string;
  storageKey: string;
  sessionKey: string;
  hasEnded: boolean;
  endsWithBrowser: boolean;
  messages: Message[];
  more: boolean;
  cursor: string;
  moment: number;
  secret: "current" | "new" | "";
  credentials: { username: string; isNew: boolean } | null;
  writing: Span[] | null;
  asks: boolean;
  prompt: Prompt | null;
  recipient: Recipient | null;
  overview: number;
  takenBack: number;
  poll: import("./action_types").PollView | null;
  limits: { textCharacters: number; files: number; fileBytes: number; syncs: boolean };
  accounts: Account[];
}

export interface Changes
  extends Pick<
    Snapshot,
    | "course"
    | "cursor"
    | "moment"
    | "messages"
    | "secret"
    | "credentials"
    | "writing"
    | "asks"
    | "prompt"
    | "recipient"
    | "overview"
    | "poll"
  > {
  deleted: number[];
}

export interface Screen {
  owner: string;
  version: number;
  spans: Span[];
  blocks: Block[];
  buttons: Button[][];
  places: (Button & { count: number; group: string })[];
  hints: Record<string, string>;
  name: string;
  revisions: { materials: number; work: number; questions: number };
  seconds: number | null;
  term: string;
  pastTerm: string;
}

export interface Suggestion {
  text: string;
  replaces: number;
  meaning: string;
}

/** What the panel shows. */
export type Subject = { document: MessageDocument } | { file: MessageFile; document?: MessageDocument };
