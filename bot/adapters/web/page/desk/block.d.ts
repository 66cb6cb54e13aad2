// The types of `bot/commands/grading_queue/desk_block.py`, which explains their fields.

import type { Button, Span, When } from "../protocol.js";

export interface DeskPlace {
  place: {
    sha256: string;
    member: string;
    page: number;
    x: number;
    y: number;
    width: number;
    height: number;
    firstLine: number;
    lastLine: number;
    cell: number;
    name: string;
  };
  label: string;
  at: string;
}

export interface DeskComment {
  id: string;
  words: string;
  content: Span[];
  points: number;
  criterion: string;
  price: string;
  uses: number;
  isChosen: boolean;
  onlyHere: boolean;
  places: DeskPlace[];
}

export interface DeskPart {
  name: string;
  maximum: number;
  earned: number;
  graded: boolean;
  grader: string;
  question: Span[];
  answer: Span[];
  call: string;
}

export interface DeskRegrade {
  messages: { author: string; when: When; content: Span[]; markId: string; mark: string }[];
  mayRelease: boolean;
  outcome: string;
}

export interface DeskWork {
  submission: string;
  call: string;
  hasContent: boolean;
  earned: number;
  maximum: number;
  adjustment: number;
  ownFeedback: string;
  isGraded: boolean;
  isChanged: boolean;
  isExcused: boolean;
  shown: string;
  save: string;
  comments: DeskComment[];
  parts: DeskPart[];
  regrade: DeskRegrade | null;
  nextSubmission: string;
}

export interface Desk {
  assignment: string;
  title: string;
  notes: Span[];
  progress: string;
  part: string;
  hidesNames: boolean;
  call: string;
  previous: string;
  buttons: Button[];
  work: DeskWork | null;
}

export interface DeskResult {
  desk: Desk | null;
  refusal: string;
  note: string;
  question: string;
  choices: { label: string; line: string }[];
  repeats: boolean;
}
