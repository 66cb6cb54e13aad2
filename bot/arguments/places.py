"""Places in a submission as people type them: `sort.py:12-14`, `page 2`, `lab.ipynb cell 3`.

A page can have a point or a box, as in `page 2@1000,2500,300,400`. A file is named by its name or its hash,
and a file within an archive by `archive/path`.
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.client import File, MarkPlace, Submission
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents.libreoffice.sources import can_have_pages

TYPED_TEXT = "text"
"""Stands for the file if the place is in the text that the student has typed."""

_PAGE, _CELL, _LINES = "page|seite", "cell|zelle", "lines?|zeilen?"
_FILE = r"(?:[^\W\d][\w./-]{0,300}\.\w{1,20}|“[^”\n]{1,300}”)"
_RANGE = r"\d{1,6}(?:[-–]\d{1,6})?"
IN_A_LINE = (
    rf"(?:{_FILE}:{_RANGE}(?![\w/]|[.,]\d)"
    rf"|(?:{_FILE}[:, ] ?)?(?i:{_PAGE}|{_CELL}|{_LINES}) {_RANGE}(?=:\s))"
)
"""The pattern of a place within a comment. One in words needs a colon: "Page 2 is missing" is a sentence."""
_WITHIN = re.compile(
    rf"(?:(?:^|[:, ])(?:(?:{_PAGE}) (?P<page>[1-9]\d{{0,5}})"
    r"(?:@(?P<box>\d{1,5},\d{1,5}(?:,\d{1,5},\d{1,5})?))?"
    rf"|(?:{_CELL}) (?P<cell>[1-9]\d{{0,5}}))"
    rf"|(?::|(?:^|[:, ])(?:{_LINES}) )(?P<first>[1-9]\d{{0,5}})(?:[-–](?P<last>\d{{1,6}}))?)\Z",
    re.IGNORECASE,
)
PHOTOS = (".png", ".jpg", ".jpeg", ".gif", ".webp", ".heic")
_WITH_PAGES = (".pdf", *PHOTOS)


def parse_place(words: str, submission: Submission, packed: Sequence[MarkPlace] = ()) -> MarkPlace:
    """The file can be left out if only one fits. `packed` are the files within the submission's archives,
    which can then be named by the end of their paths. Raises BadValue."""
    found = _WITHIN.search(words := words.strip())
    if found is None or (found["last"] and int(found["last"]) < int(found["first"])):
        raise BadValue(_("Type a place as sort.py:12-14, page 2 or cell 3."))
    x, y, width, height, *_rest = map(int, f"{found['box'] or 0},0,0,0".split(","))
    place = MarkPlace(
        page=int(found["page"] or 0),
        x=x,
        y=y,
        width=width,
        height=height,
        first_line=int(found["first"] or 0),
        last_line=int(found["last"] or found["first"] or 0),
        cell=int(found["cell"] or 0),
    )
    name = words[: found.start()].rstrip(":, ").removeprefix("“").removesuffix("”")
    files = _called(name, submission, packed) if name else _fitting(place, submission)
    if len(files) != 1:
        raise BadValue(_("I cannot tell which file “{place}” is in.", place=phrases.shorten(words)))
    return replace(place, sha256=files[0].sha256, member=files[0].member)


def place_word(place: MarkPlace) -> str:
    """Returns the words from which `parse_place` reads this place again."""
    file = "/".join(filter(None, (place.sha256 or TYPED_TEXT, place.member)))
    if place.page:
        return f"{file}:page {place.page}@{place.x},{place.y},{place.width},{place.height}"
    if place.cell:
        return f"{file}:cell {place.cell}"
    return f"{file}:{place.first_line}-{place.last_line or place.first_line}"


def _called(name: str, submission: Submission, packed: Sequence[MarkPlace]) -> list[MarkPlace]:
    outer, _slash, member = name.partition("/")
    hashes = {each.sha256 for each in submission.files if outer.lower() in {each.sha256, each.name.lower()}}
    if hashes:
        return [MarkPlace(sha256=each, member=member) for each in hashes]
    if name.lower() == TYPED_TEXT:
        return [MarkPlace()]
    return [each for each in packed if each.member == name] or [
        each for each in packed if each.member.endswith(f"/{name}")
    ]


def _fitting(place: MarkPlace, submission: Submission) -> list[MarkPlace]:
    if any(map(is_archive, submission.files)):
        return []
    wanted = bool(place.page), bool(place.cell)
    files = [
        MarkPlace(sha256=each.sha256)
        for each in submission.files
        if (each.name.lower().endswith(_WITH_PAGES), each.name.lower().endswith(".ipynb")) == wanted
    ]
    if place.page and not files:
        return [
            MarkPlace(sha256=each.sha256)
            for each in submission.files
            if can_have_pages(each.name, is_work=True)
        ]
    return [*files, MarkPlace()] if place.first_line and submission.text else files


def is_archive(file: File) -> bool:
    return file.name.lower().endswith(".zip")
