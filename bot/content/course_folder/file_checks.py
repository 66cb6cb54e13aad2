"""Reads many files of a folder in workers, within one time limit, and caches the results."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import PurePosixPath
from typing import Any

from bot.content.course_folder.folder import FolderFile
from bot.content.reading.reading import shown_text
from documents import worker
from documents.doubts import Doubt, checked_doubts
from documents.errors import ExtractionError
from documents.extraction import beginning, format_named
from documents.formats import Format, format_of, reader_of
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
_MARKUP = frozenset({None, Format.MARKDOWN, Format.LATEX, Format.NOTEBOOK, Format.HTML})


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
