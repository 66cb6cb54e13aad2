"""Packs the files of tests, because the nodes store them as one zip archive."""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import UTC, datetime
from pathlib import PurePosixPath

from bot.commands.common.archives import ArchiveWriter

ARCHIVE_NAME = "tests.zip"
ZIP = "application/zip"

_CLUTTER = re.compile(r"\.DS_Store|\._.*|Thumbs\.db|desktop\.ini|.*~|#.*#|.*\.(?:pyc|swp)", re.IGNORECASE)
_NO_DATE = datetime(1980, 1, 1, tzinfo=UTC)


def is_clutter(path: PurePosixPath) -> bool:
    """Whether a system or an editor has added the file. Tests may need other hidden files."""
    return _CLUTTER.fullmatch(path.name) is not None


def packed(files: Mapping[PurePosixPath, bytes]) -> bytes:
    """The same files always give the same bytes, so a digest shows whether tests have changed."""
    archive = ArchiveWriter()
    for path in sorted(files):
        archive.add(str(path), files[path], _NO_DATE)
    return archive.finish()
