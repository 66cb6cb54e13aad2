"""Reads many files of a folder in workers, within one time limit, and caches the results."""

import re
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import PurePosixPath
from typing import Any

from bot.content.course_folder.folder import FolderFile
from bot.content.reading.reading import shown_text
from bot.core.files.file_content import part_of
from documents import worker
from documents.answers import Answers, answers_in
from documents.doubts import Doubt, checked_doubts
from documents.errors import ExtractionError
from documents.extraction import beginning, format_named
from documents.formats import Format, format_of, reader_of
from documents.formats.notebook.cells import sources_of
from documents.large_files import Content
from documents.student_copy import needs_worker
from protos.limits import FILE_BYTES_MAX
from protos.shared.text_caches import text_cache

SECONDS_MAX = 120
"""The time limit for all files of a folder together."""
RESULTS_CACHED = 1000
FILES_AT_ONCE = worker.BLOCKING_JOBS_MAX // 2
"""The other workers stay free for other chats."""
MARKUP_BYTES_MAX = 2 * 1024 * 1024
OUTLINE_CHARACTERS_MAX = 100_000
LINE_CHARACTERS_MIN = 6
_LINE_END = re.compile(r"\n|(?<=\w[.?!]) ")
"""The text of a PDF has a whole paragraph in one line."""
_WRITTEN_AS_TEXT = frozenset({None, Format.CODE, Format.MARKDOWN, Format.LATEX, Format.NOTEBOOK})
_MARKUP = frozenset({None, Format.MARKDOWN, Format.LATEX, Format.NOTEBOOK, Format.HTML})


@dataclass(frozen=True, slots=True)
class Outline:
    """What is needed to compare a text with its other versions."""

    lines: frozenset[str]
    """Those that students get, without white space, short lines and the results of a notebook."""
    is_blank: bool
    """It has places for answers, and they are empty."""


def outlines_of(files: Sequence[FolderFile]) -> dict[PurePosixPath, Outline]:
    """Lacks the files that exceed the limits."""
    return _results(_outline, [file for file in files if file.size <= FILE_BYTES_MAX])


def texts_of(files: Sequence[FolderFile]) -> dict[PurePosixPath, str]:
    """Returns each text as students get it, with its links. Files that exceed the limits are left out."""
    markup = {file for file in files if format_of(file.path.name) in _MARKUP and file.size <= FILE_BYTES_MAX}
    texts = {file.path: shown_text(file.path.name, file.read())[:MARKUP_BYTES_MAX] for file in markup}
    return texts | _results(_whole_text, [file for file in files if file not in markup])


def scans_among(files: Sequence[FolderFile]) -> set[PurePosixPath]:
    """Returns the PDFs without any text on their first pages."""
    texts = _results(_first_text, [file for file in files if format_of(file.path.name) is Format.PDF])
    return {path for path, text in texts.items() if not text.strip()}


def doubts_inside(files: Sequence[FolderFile]) -> dict[PurePosixPath, list[Doubt]]:
    """Lacks the files that exceed the limits."""
    results = _results(checked_doubts, files).items()
    return {path: [each for each in found if not each.is_note] for path, found in results}


def notes_on_slides(files: Sequence[FolderFile]) -> dict[PurePosixPath, list[Doubt]]:
    """Returns the parts of each deck that need no yes, such as invisible words."""
    decks = [file for file in files if format_of(file.path.name) in {Format.SLIDES, Format.PRESENTATION}]
    results = _results(checked_doubts, decks).items()
    return {path: [each for each in found if each.is_note] for path, found in results}


def _text(name: str, content: Content, pages: int, characters: int) -> str:
    format_ = format_named(name)
    job = partial(beginning, format_, content, pages, characters)
    return worker.run(job, imports=reader_of(format_).imports) if needs_worker(format_, content) else job()


_first_text = partial(_text, pages=3, characters=20_000)
_whole_text = partial(_text, pages=30, characters=100_000)


def _outline(name: str, content: Content) -> Outline:
    format_, is_blank = format_of(name), False
    if format_ in _WRITTEN_AS_TEXT:
        text = shown_text(name, part_of(content, 0, FILE_BYTES_MAX))
        is_blank = answers_in(name, text.encode(errors="replace")) is Answers.BLANK
    else:
        text = _whole_text(name, content)
    if format_ is Format.NOTEBOOK:
        with suppress(ValueError):
            text = "\n".join(cell.text for cell in sources_of(text))
    lines = ("".join(line.split()) for line in _LINE_END.split(text[:OUTLINE_CHARACTERS_MAX]))
    return Outline(frozenset(line for line in lines if len(line) >= LINE_CHARACTERS_MIN), is_blank)


def _results[T](job: Callable[[str, Content], T], files: Sequence[FolderFile]) -> dict[PurePosixPath, T]:
    deadline = time.monotonic() + SECONDS_MAX
    known = {file: _known(job, str(file.path), file.sha256) for file in files}

    def find_out(file: FolderFile) -> None:
        if time.monotonic() < deadline:
            with suppress(ExtractionError):
                known[file].append(job(str(file.path), file.content()))

    with ThreadPoolExecutor(FILES_AT_ONCE) as threads:
        list(threads.map(find_out, [file for file in files if not known[file]]))
    return {file.path: result[0] for file, result in known.items() if result}


@text_cache(RESULTS_CACHED)
def _known(_job: object, _name: str, _sha256: str) -> list[Any]:
    """A list that gets the result once it is known. Sync reads the folder again after each answer."""
    return []
