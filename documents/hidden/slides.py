"""Judges the hidden slides and the speaker notes of a presentation in any format."""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from documents.hidden.findings import Unseen
from documents.hidden.phrases import is_citation

_DIVIDER = re.compile(
    r"(?i)\W*+(?:(?:back-?up|extra|additional|bonus|old|unused)(?: slides?| material)?|appendix|anhang"
    r"|thank you|thanks|(?:any )?questions|the end|break)?\W*+"
)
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
    """A hidden copy of a shown slide counts too, because it often has the right choice in bold."""
    for slide in slides:
        if slide.is_hidden and (slide.has_picture or not all(map(_DIVIDER.fullmatch, slide.lines))):
            yield Unseen.SLIDES
        if not all(_is_boilerplate(note, slide) for note in slide.notes):
            yield Unseen.NOTES


def _is_boilerplate(note: str, slide: Slide) -> bool:
    """A note may repeat the title of its slide. Any other line of it could be the right choice."""
    words = " ".join(_WEB_ADDRESS.sub("", note).split())
    return bool(_BOILERPLATE.match(words)) or is_citation(words) or note in slide.lines[:1]
