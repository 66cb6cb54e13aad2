"""Judges the hidden slides and the speaker notes of a presentation in any format."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from documents.hidden.conditions import SOLUTION
from documents.hidden.findings import Unseen
from documents.hidden.phrases import is_citation

DIVIDER_WORDS_MAX = 3
"""A slide with so few words, such as "Backup slides", only divides the deck."""

_WEB_ADDRESS = re.compile(r"https?://\S+")
_BOILERPLATE = re.compile(
    r"(?i)\W*+$|(?:click to (?:add|edit) (?:notes|text|master text styles)|(?:speaker )?notes"
    r"|(?:second|third|fourth|fifth) level|(?:source|credit|image|photo)s?)\W*+$"
    r"|(?:(?:image|photo|picture|figure) (?:source|credits?|by|from)\b|©|copyright [©(\d])[^.]{0,80}\.?$"
)
"""The prompts of a template, and the credits of a picture."""


class Slide(NamedTuple):
    lines: Sequence[str]
    notes: Sequence[str]
    has_picture: bool
    is_hidden: bool


def unshown_parts(slides: Sequence[Slide]) -> Iterator[Unseen]:
    shown = {line for slide in slides if not slide.is_hidden for line in slide.lines}
    for slide in slides:
        if slide.is_hidden and (slide.has_picture or _has_content([*set(slide.lines) - shown])):
            yield Unseen.SLIDES
        if not all(_is_boilerplate(note, slide) for note in slide.notes):
            yield Unseen.NOTES


def _has_content(lines: Sequence[str]) -> bool:
    text = " ".join(lines)
    is_divider = len(lines) <= 1 and len(text.split()) <= DIVIDER_WORDS_MAX
    return not is_divider or bool(re.search(rf"(?i)[\d=]|{SOLUTION}", text))


def _is_boilerplate(note: str, slide: Slide) -> bool:
    """A note may repeat the title of its slide. Any other line of it could be the right choice."""
    words = " ".join(_WEB_ADDRESS.sub("", note).split())
    return bool(_BOILERPLATE.match(words)) or is_citation(words) or note in slide.lines[:1]
