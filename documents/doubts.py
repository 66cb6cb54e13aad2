"""Finds evidence of a secret in a file, which needs an instructor's yes, and parts that deserve a note."""

import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import partial
from itertools import takewhile
from pathlib import PurePosixPath

from documents import worker
from documents.answers import Answers, answers_in
from documents.archives import MEMBERS_MAX, Archive, sizes_in
from documents.embedded import embedded_data
from documents.errors import CannotCheck, ExtractionError
from documents.extraction import in_memory
from documents.formats import ZIP_SIGNATURE, Format, Reader, format_of, reader_of, readers
from documents.hidden.findings import QUOTE_CHARACTERS_MAX, Findings, RemovedPart, Unseen
from documents.hidden.markers import marker_in_any_text, marker_in_prose
from documents.hidden.phrases import may_be_secret
from documents.hidden.regions import marker_of_region
from documents.large_files import Content, opened
from documents.model import Block
from documents.neighbours import Files, hidden_by_neighbours
from documents.office import UNPACKED_BYTES_MAX
from documents.quiz_keys import answered_question
from documents.solution_sections import Genre, genre_of, heading_of_solutions
from documents.student_copy import (
    ARCHIVE_DEPTH_MAX,
    can_hide_parts,
    member_format,
    needs_worker,
    student_file,
)
from documents.text_files import readable, readable_start
from documents.visible_lines import Line, visible_lines
from documents.worker.limits import Limits

TEXT_BYTES_MAX = 2 * 1024 * 1024
"""So much of a file of an unknown kind is searched for markers."""
LIMITS = Limits(wall_seconds=120, cpu_seconds=60)
"""A book of 250 pages takes about 8 seconds of CPU time, and several times as long on a busy machine."""

_DRAWN = frozenset({Format.PDF, Format.SLIDES, Format.PRESENTATION})
"""In these formats, designs, figures and formulas leave stray words out of sight."""
_VALUE = re.compile(
    r"(?<!\S)\W?(?!X{3})(?:[^\W\d_]{3}[^\W\d_]*+|\d[\d.,/]*+[^\W_]{0,3}|[A-FT*✓✔])\W{0,2}(?!\S)"
)
"""A word, a number or the mark of a choice, unlike a piece of a formula."""
_UNREADABLE = (
    *(".doc", ".ppt", ".pps", ".xls", ".key", ".pages", ".numbers"),
    *(".7z", ".rar", ".tar", ".tgz", ".tar.gz", ".tar.bz2", ".tar.xz"),
)
"""Documents and archives that can hide parts, in formats without a reader."""
_DATA = (".png", ".jpg", ".jpeg", ".gif", ".svg", ".wav", ".mp3", ".mp4", ".csv", ".tsv", ".json", ".npy")


class Cause(Enum):
    UNCHECKED = auto()
    UNSEEN = auto()
    MARKER = auto()
    UNCLEAR = auto()
    HISTORY = auto()
    """An archive has a folder .git."""
    NEIGHBOUR = auto()
    """Only another file hides a part."""
    SOLUTIONS = auto()
    """A section that is not hidden at all seems to have solutions."""
    NAME = auto()
    """The name of the file announces solutions."""
    QUIZ = auto()
    """It is a quiz in a format for imports, which has the answers."""
    MEMBER_NAME = auto()
    """The quote is a doubtful path in the archive."""
    SOLVES = auto()
    """It is named like the solution of the quoted file."""
    PRIVATE = auto()
    """A sync keeps the same content private, under the quoted path."""
    MARKED = auto()
    """It has marked parts, and students get it unfiltered."""
    SHOWS_ALL = auto()
    """Its comment that shows the solutions may have been meant for an earlier class."""


@dataclass(frozen=True, slots=True)
class Doubt:
    cause: Cause
    quote: str = ""
    """SOLUTIONS have none if they are the answer cells of a notebook."""
    unseen: frozenset[Unseen] = frozenset()
    members: tuple[str, ...] = ()
    """The path of the file in each archive around it."""
    neighbour: str = ""
    place: str = ""
    """Where the quote is, such as "page 2", if the format has such places."""
    after: str = ""
    """The line before the quote."""
    is_question: bool = False
    """The quote of SOLUTIONS is a question of a quiz instead of a heading."""
    marked: tuple[tuple[RemovedPart, int], ...] = ()
    is_note: bool = False
    """It is no evidence of a secret, so it needs no yes."""


def doubts_in(name: str, content: Content) -> list[Doubt]:
    """Call it in a thread."""
    return [each for each in doubts_and_notes(name, content) if not each.is_note]


def doubts_and_notes(name: str, content: Content, *, is_task: bool = False) -> list[Doubt]:
    """`is_task`: the file is a sheet of tasks, whatever it is called. Call it in a thread."""
    try:
        return checked_doubts(name, content, is_task=is_task)
    except ExtractionError:
        return [Doubt(Cause.UNCHECKED)]


def checked_doubts(name: str, content: Content, *, is_task: bool = False) -> list[Doubt]:
    """Includes the notes. Raises ExtractionError at a limit, which can also be due to a busy machine."""
    if name.lower().endswith(_DATA):
        return []
    job, reader = partial(_Inspection(is_task=is_task).doubts, name, content), _reader_of_unseen(name)
    if reader or needs_worker(format_of(name), content):
        return worker.run(job, limits=LIMITS, imports=reader.imports if reader else ())
    return job()


def doubts_between(files: Files) -> list[Doubt]:
    """Those that the files have only together. Call it in a thread."""
    return [
        Doubt(Cause.NEIGHBOUR, part[:QUOTE_CHARACTERS_MAX], members=(path,), neighbour=neighbour)
        for path, part, neighbour in hidden_by_neighbours(files)
    ]


def _reader_of_unseen(name: str) -> Reader | None:
    found = (
        each for each in readers().values() if name.lower().endswith(each.endings + each.related_endings)
    )
    return next((each for each in found if each.unseen), None)


def _about_unseen(found: Sequence[Unseen | str], format_: str, genre: Genre) -> Iterator[Doubt]:
    parts = frozenset(each for each in found if isinstance(each, Unseen))
    # Authors fill gaps with white dots and lines.
    texts = [each for each in found if isinstance(each, str) and re.search(r"[^\s.…_\u200b\ufeff-]", each)]
    stray = []
    if format_ in _DRAWN:
        stray, texts = list(filter(_VALUE.search, texts)), list(filter(may_be_secret, texts))
        if genre is Genre.SHEET:  # there, one word can be an answer
            texts = texts or stray
    yield from _naming(parts, texts, is_note=False)
    yield from _naming(frozenset(), [] if texts else stray, is_note=True)


def _naming(parts: frozenset[Unseen], texts: Sequence[str], *, is_note: bool) -> Iterator[Doubt]:
    if parts or texts:
        quote = " ".join(" ".join(texts).split())[:QUOTE_CHARACTERS_MAX]
        yield Doubt(Cause.UNSEEN, quote, parts | {Unseen.TEXT} if texts else parts, is_note=is_note)


def _about_solutions(
    genre: Genre, lines: Sequence[Line], reader: Reader | None, shown: bytes
) -> Iterator[Doubt]:
    if (at := heading_of_solutions(genre, lines)) is not None:
        after = next((each.text for each in reversed(lines[:at]) if re.search(r"[^\W_]", each.text)), "")
        yield Doubt(Cause.SOLUTIONS, lines[at].text, place=lines[at].place, after=after)
    elif reader and genre is not Genre.LECTURE and (question := answered_question(reader, shown)):
        yield Doubt(Cause.SOLUTIONS, question, is_question=True)


def _whole_document(reader: Reader | None, content: bytes) -> Sequence[Block | str]:
    """A text that its reader refuses is taken as it is, because an editor still opens it."""
    if reader is None:
        return [] if b"\0" in content else [readable(content)[:TEXT_BYTES_MAX]]
    try:
        return reader.skim(content, sys.maxsize) if reader.skim else reader.read(content)
    except (ExtractionError, ValueError) as error:
        if not reader.signature:
            return [readable(content)]
        if reader.format is Format.PDF and getattr(error, "reason", "") == "BROKEN_FILE":
            return []  # it shows nothing
        raise


def _fitting(sizes: dict[str, int], room: int) -> set[str]:
    """The members that can be read within the limits. Data must not crowd out the documents beside it."""
    fitting: set[str] = set()
    for path in sorted(sizes, key=lambda path: (format_of(path) in {None, Format.TEXT}, sizes[path])):
        if sizes[path] <= room and len(fitting) < MEMBERS_MAX:
            fitting.add(path)
            room -= sizes[path]
    return fitting


class _Inspection:
    """Looks into one file, or into an archive with all its files."""

    def __init__(self, *, is_task: bool) -> None:
        self._is_task = is_task
        self._bytes_left = UNPACKED_BYTES_MAX

    def doubts(self, name: str, content: Content, depth: int = 0) -> list[Doubt]:
        found: list[Doubt] = []
        try:
            found.extend(self._doubts(name, content, depth))
        except CannotCheck:
            return []  # students cannot download it
        except Exception:  # parsers fail in many ways
            found.append(Doubt(Cause.UNCHECKED))
        return found

    def _doubts(self, name: str, content: Content, depth: int) -> Iterator[Doubt]:
        # The nodes filter an editor's backup only inside an archive.
        format_, findings = member_format(name) if depth else format_of(name), Findings()
        if name.lower().endswith(_UNREADABLE):
            yield Doubt(Cause.UNCHECKED)
            return
        if format_ is Format.ZIP:
            yield from self._in_archive(content, depth)
            return
        reader = _reader_of_unseen(name) or (reader_of(format_) if format_ else None)
        if not isinstance(content, bytes):
            content = in_memory(reader, content) if reader else opened(content).read(TEXT_BYTES_MAX)
        unseen: list[Unseen | str] = []
        if reader and reader.unseen:
            embedded = embedded_data(content) if content.startswith(ZIP_SIGNATURE) else set()
            unseen = [*reader.unseen(content), *embedded]
        elif can_hide_parts(format_):
            copy = student_file(format_, content)
            content, findings = copy.content, copy.findings
        elif "\0" not in (text := readable_start(content, TEXT_BYTES_MAX)):
            marker_in = marker_in_prose if format_ is Format.TEXT else marker_in_any_text
            findings.add_marker(marker_in(text))
        if findings.marker:
            yield Doubt(Cause.MARKER, findings.marker)
        if findings.unclear:
            yield Doubt(Cause.UNCLEAR, findings.unclear)
        if findings.shows_all:
            return
        try:
            lines = list(visible_lines(_whole_document(reader, content)))
        except Exception:  # what was found so far still counts
            lines = []
            yield Doubt(Cause.UNCHECKED)
        if not findings.marker and (marker := marker_of_region(lines)):
            yield Doubt(Cause.MARKER, marker[:QUOTE_CHARACTERS_MAX])
        genre = Genre.SHEET if self._is_task else genre_of(name, lines)
        yield from _about_unseen(unseen, reader.format, genre) if reader else ()
        sections = list(_about_solutions(genre, lines, reader, content)) if lines else []
        yield from sections
        if not sections and answers_in(name, content, is_task=self._is_task) is Answers.FILLED_IN:
            yield Doubt(Cause.SOLUTIONS)

    def _in_archive(self, content: Content, depth: int) -> Iterator[Doubt]:
        if depth == ARCHIVE_DEPTH_MAX:
            raise CannotCheck
        sizes = sizes_in(content)
        paths = list(takewhile(lambda path: ".git" not in PurePosixPath(path).parts, sizes))
        if len(paths) < len(sizes):
            yield Doubt(Cause.HISTORY)
        paths = [path for path in paths if not (path.lower().endswith(_DATA) or path.startswith("__MACOSX/"))]
        fitting = _fitting({path: sizes[path] for path in paths}, self._bytes_left)
        archive = Archive(content, self._bytes_left, only=fitting.__contains__)
        self._bytes_left -= archive.unpacked_size
        for member in archive.members:
            for doubt in self.doubts(member.path, archive.read(member), depth + 1):
                yield replace(doubt, members=(member.path, *doubt.members))
        yield from doubts_between({each.path: partial(archive.read, each) for each in archive.members})
        if len(fitting) < len(paths):
            yield Doubt(Cause.UNCHECKED)
