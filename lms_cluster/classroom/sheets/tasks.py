"""Divides the text of an assignment into its tasks, and finds the one that a message means."""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from itertools import pairwise

from documents import fences
from documents.language.names_nouns import TASK_NOUN
from documents.model import Section
from lms_cluster.classroom.sheets.blocks import (
    EXCERPT_CHARACTERS,
    blocks_in,
    closest_block,
    excerpt,
    matches,
    shortened,
    stems_in,
)

TASKS_MAX = 30
TASK_WORDS_MIN = 5
NAME_CHARACTERS_MAX = 100
LEAD = 1.5
"""A task is clearly meant if its score is so many times that of the next."""
INTRODUCTION_SHARE = 0.75
"""A word counts less in the text that leads up to a task."""

_MARKDOWN_HEADING = re.compile(r"^#{1,6} +(.+)$", re.MULTILINE)
_MARKUP = re.compile(
    r"`([^`\n]{1,200})`|(?<![\w*])\*\*?(?=\w)([^*\n]{1,200})\*\*?(?!\w)|!?\[([^\[\]\n]{0,200})\]\([^()\s]{1,300}\)"
)
_WRAPPED = re.compile(r"(?<=[^\n#]{60})\n *+(?=[a-z]++ )")
_NAMED = re.compile(rf"^{TASK_NOUN} (\d\d?)\b", re.IGNORECASE | re.MULTILINE)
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
    introduction: str = ""
    """What stands before the first task, or between a heading and the first task below it."""

    @property
    def name(self) -> str:
        return shortened(self.wording.partition("\n")[0], NAME_CHARACTERS_MAX)

    def excerpt(self, asked: frozenset[str]) -> str:
        """The part with these words. It begins in the introduction if that has more of them."""
        own, before = excerpt(asked, self.text), closest_block(asked, self.introduction)
        if len(asked & stems_in(before)) <= max(1, len(asked & stems_in(own))):
            return own
        return f"{before}\n…\n{own}" if len(before + own) <= EXCERPT_CHARACTERS else before

    @property
    def wording(self) -> str:
        """The text without its number and points."""
        text = _POINTS.sub("", _NUMBERED.sub("", _NAMED.sub("", self.text, count=1), count=1))
        return text.lstrip(":. \n")


def instruction_sections(markdown: str) -> list[Section]:
    """Reads only headings, emphasis, links and code: the parser for files needs a process of its own."""
    headings, texts = [""], [""]
    for part in fences.split(markdown, fences.blocks(markdown)):
        if isinstance(part, str):
            plain = _MARKUP.sub(lambda found: "".join(found.groups("")), _WRAPPED.sub(" ", part))
            first, *others = _MARKDOWN_HEADING.split(plain)
            texts[-1] += first
            headings += others[::2]
            texts += others[1::2]
        else:
            texts[-1] += part.body
    return [
        Section(place="", heading=one, text=text.strip()) for one, text in zip(headings, texts, strict=True)
    ]


def text_of(sections: Sequence[Section]) -> str:
    """Leaves out lines such as "YOUR CODE HERE"."""
    text = "\n\n".join(part for each in sections for part in (each.heading, each.text) if part)
    return re.sub(r"\n{3,}", "\n\n", _PLACEHOLDER.sub("", text))


def tasks_in(text: str, headings: Collection[str] = ()) -> list[Task]:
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
            first, *pieces = _cut(text, [0, *starts.values()])
            texts, rests = zip(*(_until_heading(each, headings) for each in pieces), strict=True)
            return list(map(Task, starts, texts, [first, *rests], strict=False))[:TASKS_MAX]
    after_points = [0, *(each.end() for each in _AFTER_POINTS.finditer(text))]
    for pieces in (_cut(text, after_points)[:-1], _cut(text, titles), text.split("\n\n")):
        kept = [each for each in pieces if len(each.split()) >= TASK_WORDS_MIN and not _NO_TASK.match(each)]
        if len(kept) > 1:
            return [Task(*each) for each in enumerate(kept[:TASKS_MAX], 1)]
    return [Task(1, text)] if text.strip() else []


def _cut(text: str, starts: Sequence[int]) -> list[str]:
    return [text[start:end].strip() for start, end in pairwise([*starts, len(text)])]


def _until_heading(piece: str, headings: Collection[str]) -> tuple[str, str]:
    """Separates a task from the introduction of the next. One that is a heading has sections of its own."""
    parts = piece.split("\n\n")
    ends = [at for at, each in enumerate(parts) if each in headings and parts[0] not in headings]
    end = min(ends, default=len(parts) - bool(parts[1:] and _TITLE.match(f"{parts[-1]}\n\n")))
    return "\n\n".join(parts[:end]), "\n\n".join(parts[end:])


def numbered_task(name: str, tasks: Sequence[Task]) -> Task | None:
    """`name` is a number, which the letter of a part may follow."""
    if len(tasks) == 1:
        return tasks[0]
    if (found := re.fullmatch(r"([0-9]{1,2})([a-h]?)", name)) is None:
        return None
    task = next((each for each in tasks if each.number == int(found[1])), None)
    part = task and found[2] and re.search(rf"^\(?\d*{found[2]}[.)] .*", task.text, re.MULTILINE)
    return Task(task.number, part[0]) if task and part else task


def closest_task(asked: frozenset[str], tasks: Sequence[Task]) -> tuple[Task | None, bool]:
    """Returns the first task with most of the words, unless all have them, and whether it clearly leads.
    A long task has many words by chance, so its best paragraph counts as much as all of it."""
    if len(tasks) <= 1:
        return next(iter(tasks), None), bool(tasks)
    texts = [*(each.text for each in tasks), *(each.introduction for each in tasks)]
    scores = [
        each.score
        * (1 + max(len(asked & stems_in(block)) for block in blocks_in(each.text)) / (each.words or 1))
        for each in matches(asked, texts)
    ]
    own, before = scores[: len(tasks)], scores[len(tasks) :]
    values = [max(one, INTRODUCTION_SHARE * other) for one, other in zip(own, before, strict=True)]
    if max(values) == min(values):
        return None, False
    best = values.index(max(values))
    return tasks[best], own[best] >= LEAD * sorted(values)[-2] and own[best] == values[best]
