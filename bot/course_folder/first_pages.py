"""The beginning of each file as students would get it, in plain lines."""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from pathlib import PurePosixPath

from bot.course_folder.folder import FolderFile
from documents import worker
from documents.errors import ExtractionError
from documents.extraction import beginning
from documents.formats import Format, format_of, reader_of
from documents.student_copy import needs_worker
from protos.limits import FILE_BYTES_MAX
from protos.shared.text_caches import text_cache

SECONDS_MAX = 120
"""The time limit for all files of a folder together."""
TEXTS_CACHED = 500
PAGES, CHARACTERS_MAX = 3, 20_000
WHOLE_PAGES_MAX, WHOLE_CHARACTERS_MAX = 30, 100_000
MARKUP_BYTES_MAX = 2 * 1024 * 1024
_WITHOUT_PAGES = frozenset({Format.CSV, Format.WORKBOOK, Format.SRT, Format.VTT})


def first_pages(files: Sequence[FolderFile], *, whole: bool = False) -> dict[PurePosixPath, str]:
    """The first text of each file, or the paths in an archive. Files that exceed the limits are left out.
    `whole` reads far enough for a sheet of tasks with the solutions at its end."""
    pages, characters = (WHOLE_PAGES_MAX, WHOLE_CHARACTERS_MAX) if whole else (PAGES, CHARACTERS_MAX)
    deadline, texts = time.monotonic() + SECONDS_MAX, {}
    for file in files:
        format_ = format_of(file.path.name)
        if format_ is None or format_ in _WITHOUT_PAGES or file.size > FILE_BYTES_MAX:
            texts[file.path] = ""
            continue
        known = _known_text(format_, file.sha256, pages)
        if not known and time.monotonic() < deadline:
            job = partial(beginning, format_, content := file.read(), pages, characters)
            with suppress(ExtractionError):
                is_risky = needs_worker(format_, content)
                known.append(worker.run(job, imports=reader_of(format_).imports) if is_risky else job())
        if known:
            texts[file.path] = known[0]
    return texts


@text_cache(TEXTS_CACHED)
def _known_text(_format: str, _sha256: str, _pages: int) -> list[str]:
    """A list that gets the file's text once it is read. Sync reads the folder again after each answer."""
    return []
