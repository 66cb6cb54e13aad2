"""Divides the text of an assignment into its tasks, and finds the one that a message means."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from bot.content.study.sheets import matches, stems_in
from documents.model import Section
from protos.shared.names_nouns import KINDS
from protos.shared.words import ordinal

TASKS_MAX = 30
TASK_WORDS_MIN = 5

_OF_ANY_TASK = """
    answer check correct get got help hint idea problem question right says start stuck supposed
    set understand up want
"""
_NOUN = r"(?:exercise|problem|question|task|part|aufgabe)"
TASK_NUMBER = re.compile(
    rf"(?:\b(?:{_NOUN}|ex|q|number) ?#?|(?<![\w.])(?=\d\d?[a-h]\b))(\d\d?)([a-h])?\b(?!\.\d)", re.IGNORECASE
)
_PLACE = re.compile(rf"\b(\w+) (?:{_NOUN}|one)\b", re.IGNORECASE)
_NAMED = re.compile(rf"^{_NOUN} (\d\d?)\b", re.IGNORECASE | re.MULTILINE)
_NUMBERED = re.compile(r"^(\d\d?)[.)] ", re.MULTILINE)
_TITLE = re.compile(r"(?:\A|(?<=\n\n))[A-ZÄÖÜ][\w'’-]+(?: [\w'’-]+){0,5}(?:!(?=\n)|(?=\n\n(?![a-z])))")
_PLACEHOLDER = re.compile(r"^(?:[^\w\n]*(?:[A-Z]+ ){1,4}HERE[^\w\n]*|knitr::opts.*)$", re.MULTILINE)
_POINTS = re.compile(r"\(\d+ (?:points?|pts?|marks?|punkte?)\)", re.IGNORECASE)
_AFTER_POINTS = re.compile(rf"{_POINTS.pattern}\.\s*", re.IGNORECASE)
_ALL_TASKS = re.compile(r"^(?:Tasks|Exercises|Problems|Aufgaben)\n\n", re.MULTILINE)
_NO_TASK = re.compile(r"(?:rules|hints|submission|submit|grading|hand in|what to|abgabe)\b", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Task:
    number: int
    """Its own number, or else its place."""
    text: str
    heading: str = ""
    """The title of a group of tasks that begins with this one."""

    @property
    def wording(self) -> str:
        """The text without its number and points."""
        text = _POINTS.sub("", _NUMBERED.sub("", _NAMED.sub("", self.text, count=1), count=1))
        return text.lstrip(":. \n")


def text_of(sections: Sequence[Section]) -> str:
    """Leaves out lines such as "YOUR CODE HERE"."""
    text = "\n\n".join(part for each in sections for part in (each.heading, each.text) if part)
    return re.sub(r"\n{3,}", "\n\n", _PLACEHOLDER.sub("", text))


def tasks_in(text: str) -> list[Task]:
    """Tries "Exercise 1", a numbered list, points after a sentence, titles, and at last paragraphs."""
    if heading := _ALL_TASKS.search(text):
        text = text[heading.end() :]
    titles = [each.start() for each in _TITLE.finditer(text)]
    for pattern in (_NAMED, _NUMBERED):
        starts: dict[int, int] = {}
        found = list(pattern.finditer(text))
        for each in found:
            if int(each[1]) > max(starts, default=-1):
                starts[int(each[1])] = each.start()
        # Lists that begin again are the steps of tasks.
        if len(starts) > 1 and (pattern is _NAMED or len(starts) == len(found) or len(titles) < 2):
            pieces = _cut(text, [0, *starts.values()])
            headings = [
                last if _TITLE.match(f"{last}\n\n") else ""
                for each in pieces
                for last in [each.rpartition("\n\n")[2]]
            ]
            texts = [each.removesuffix(f"\n\n{title}") for each, title in zip(pieces, headings, strict=True)]
            return list(map(Task, starts, texts[1:], headings))[:TASKS_MAX]
    after_points = [0, *(each.end() for each in _AFTER_POINTS.finditer(text))]
    for pieces in (_cut(text, after_points)[:-1], _cut(text, titles), text.split("\n\n")):
        kept = [each for each in pieces if len(each.split()) >= TASK_WORDS_MIN and not _NO_TASK.match(each)]
        if len(kept) > 1:
            return [Task(*each) for each in enumerate(kept[:TASKS_MAX], 1)]
    return [Task(1, text)] if text.strip() else []


def _cut(text: str, starts: Sequence[int]) -> list[str]:
    return [text[start:end].strip() for start, end in pairwise([*starts, len(text)])]


def task_meant(message: str, tasks: Sequence[Task], title: str) -> Task | None:
    """Returns the task with the message's number, or the one that clearly has its words."""
    if len(tasks) == 1:
        return tasks[0]
    if found := TASK_NUMBER.search(message):
        task = next((each for each in tasks if each.number == int(found[1])), None)
        part = task and found[2] and re.search(rf"^\(?\d*{found[2].lower()}[.)] .*", task.text, re.MULTILINE)
        return Task(task.number, part[0]) if task and part else task
    if place := place_in(message):
        return tasks[place - 1] if place <= len(tasks) else None
    values = [
        each.score
        for each in matches(
            own_stems(message, title), [f"{each.heading}\n{each.text}".lstrip() for each in tasks]
        )
    ]
    second, best = sorted([0.0, 0.0, *values])[-2:]
    return tasks[values.index(best)] if best >= max(1.0, 1.5 * second) else None


def place_in(message: str) -> int | None:
    """Returns 2 for "the second one"."""
    places = (ordinal([each.lower()]) for each in _PLACE.findall(message))
    return next((each[0] for each in places if each), None)


def own_stems(message: str, title: str) -> set[str]:
    """Returns what the message says besides asking for help and naming the task."""
    known = stems_in(" ".join([*KINDS, title, _OF_ANY_TASK]))
    return {
        each
        for each in stems_in(TASK_NUMBER.sub("", message))
        if each not in known and each.rstrip("0123456789") not in known
    }
