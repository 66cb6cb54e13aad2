"""Judges one file that staff give to students, by its contents and its name."""

import re
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from hashlib import sha256
from pathlib import PurePosixPath

from documents.archives import Archive, ArchiveError
from documents.doubts import Cause, Doubt, checked_doubts, doubts_in
from documents.errors import CannotCheck
from documents.file_names import Meant, doubt_in_path, is_solution, meant_by
from documents.formats import Format, format_of
from documents.hidden.findings import RemovedPart, Unseen
from documents.large_files import Content
from documents.quiz_keys import is_quiz_file
from documents.solution_sections import Genre, genre_of
from documents.student_copy import findings_in
from protos.limits import TITLE_CHARACTERS_MAX

_ANNOTATIONS = frozenset({RemovedPart.COMMENT, Unseen.COMMENTS, Unseen.CHANGES})
"""Graders write their feedback in these parts."""
_INSTRUCTIONS = "instructions.md"
_IN_PLAIN_SIGHT = frozenset({Cause.SOLUTIONS, Cause.MARKER})


@dataclass(frozen=True, slots=True)
class Use:
    """How students get a file."""

    meant: Meant = Meant.NOTHING
    is_task: bool = False
    is_filtered: bool = True
    """They get it without its marked parts."""
    is_for_class: bool = True
    """Otherwise a visible solution needs no yes, because it is often the answer to a question."""
    is_feedback: bool = False
    is_from_past_term: bool = False
    """An earlier class has had a file of this name."""


AS_POST = Use(is_task=True, is_filtered=False)
AS_ANSWER = replace(AS_POST, is_for_class=False)
AS_FEEDBACK = replace(AS_ANSWER, is_feedback=True)


def as_material(title: str, file_name: str) -> Use:
    """A title that only repeats the file's name announces no solutions, because it may be the wrong file."""
    is_chosen = title not in {file_name, PurePosixPath(file_name).stem, title_of(file_name)}
    meant = meant_by(title) if is_chosen else min(meant_by(title), Meant.EXAM)
    return Use(meant, is_task=genre_of(title) is Genre.SHEET)


def as_task(title: str) -> Use:
    """In the title of an assignment, solutions are its subject, as in "Lab 3: Solutions"."""
    return Use(Meant.EXAM if meant_by(title) is Meant.EXAM else Meant.NOTHING, is_task=True)


def title_of(file_name: str) -> str:
    """`leader_election.md` is about "leader election". Source files keep their names."""
    if format_of(file_name) is Format.CODE:
        return file_name[:TITLE_CHARACTERS_MAX]
    stem = PurePosixPath(file_name).stem
    return re.sub(r"[\s_-]+", " ", stem).strip()[:TITLE_CHARACTERS_MAX] or file_name


def instructions_digest(instructions: str) -> str:
    """Identifies the instructions of an assignment in a yes, as the SHA-256 does a file."""
    return sha256(instructions.strip().encode()).hexdigest()


def screen(name: str, content: Content, use: Use) -> list[Doubt]:
    """Includes the notes, such as that its format has no reader. Call it in a thread or a worker. Raises
    ExtractionError at a limit."""
    found = [
        replace(each, is_note=True) if each.cause is Cause.UNCHECKED else each
        for each in checked_doubts(name, content, is_task=use.is_task)
    ]
    if not use.is_filtered:
        found = list(_in_unfiltered(name, content, use, found))
    if not use.is_for_class:
        return [each for each in found if each.cause not in _IN_PLAIN_SIGHT]
    if use.is_from_past_term and use.is_filtered and _shows_all(name, content):
        return [Doubt(Cause.SHOWS_ALL), *found]
    if use.meant is Meant.SOLUTIONS:
        found = [each for each in found if each.cause is not Cause.SOLUTIONS]
    # The quote of a section says more than a sign of it.
    is_quoted = any(each.cause is Cause.SOLUTIONS and not each.members for each in found)
    sign = None if is_quoted else _sign_in(name, content, use.meant)
    return [sign, *found] if sign else found


def screen_instructions(text: bytes, use: Use) -> list[Doubt]:
    """Call it in a thread."""
    if use.is_from_past_term and _shows_all(_INSTRUCTIONS, text):
        return [Doubt(Cause.SHOWS_ALL)]
    return doubts_in(_INSTRUCTIONS, text)


def _shows_all(name: str, content: Content) -> bool:
    with suppress(CannotCheck):
        return findings_in(format_of(name), content).shows_all
    return False


def _in_unfiltered(name: str, content: Content, use: Use, found: list[Doubt]) -> Iterator[Doubt]:
    meant = _ANNOTATIONS if use.is_feedback else frozenset()
    for each in found:
        if each.cause is Cause.UNCLEAR:  # only a filtered copy lacks that part
            yield replace(each, cause=Cause.MARKED, quote="", marked=((RemovedPart.UNCLEAR, 1),))
        elif not (each.unseen and each.unseen <= meant):
            yield replace(each, unseen=each.unseen - meant)
    try:
        removed = findings_in(format_of(name), content).removed
    except CannotCheck:
        removed = Counter()
    counted = (part for part in RemovedPart if part not in {*meant, RemovedPart.UNCLEAR})
    if marked := tuple((part, removed[part]) for part in counted if removed[part]):
        yield Doubt(Cause.MARKED, marked=marked)


def _sign_in(name: str, content: Content, meant: Meant) -> Doubt | None:
    format_ = format_of(name)
    if format_ is Format.ZIP and (sign := _sign_among_members(content, meant)):
        return sign
    if meant is Meant.SOLUTIONS:
        return None
    if is_solution(name):
        sign = Doubt(Cause.NAME)
    elif genre_of(name) is not Genre.LECTURE and is_quiz_file(name, content):
        sign = Doubt(Cause.QUIZ)
    else:
        return None
    with suppress(CannotCheck):
        if format_ is not Format.ZIP and findings_in(format_, content).shows_all:
            return None
    return sign


def _sign_among_members(content: Content, meant: Meant) -> Doubt | None:
    """Nobody has picked the files of an archive one by one, so their names count as in a folder."""
    paths = paths_in(content)
    if meant < Meant.SOLUTIONS and "imsmanifest.xml" in paths:
        return Doubt(Cause.QUIZ)
    private = next((each for each in paths if doubt_in_path(PurePosixPath(each), meant)), "")
    return Doubt(Cause.MEMBER_NAME, private) if private else None


def paths_in(archive: Content) -> list[str]:
    """Nothing is unpacked, so its files may have any size. Empty if it is damaged."""
    paths: list[str] = []
    with suppress(ArchiveError):
        Archive(archive, 0, only=paths.append)
    return paths
