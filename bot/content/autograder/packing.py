"""Packs the files of tests, because the nodes store them as one zip archive."""

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import PurePosixPath

from bot.client import AutograderSettings, TestKind, TestLayout
from bot.content.files.archives import ArchiveWriter, ReceivedArchive
from bot.core.bad_values import BadFiles
from bot.core.i18n import _
from bot.core.richtext import label
from documents.archives import ArchiveError
from documents.exercises.imports import libraries_of
from documents.exercises.roles import own_files
from documents.exercises.trees import below, unpacked

ARCHIVE_NAME = "tests.zip"
ZIP = "application/zip"
CHECKED_BYTES_MAX = 2 * 1024 * 1024
"""Only so much of the tests is searched for imports, and larger ones not for test functions."""

_CLUTTER = re.compile(r"\.DS_Store|\._.*|Thumbs\.db|desktop\.ini|.*~|#.*#|.*\.(?:pyc|swp)", re.IGNORECASE)
_IMPORTS_SHOWN = 20
_NOTEBOOK_TOOLS: dict[TestKind | None, set[str]] = {
    TestKind.NBGRADER: {"nbgrader", "ipykernel"},
    TestKind.OTTER: {"otter", "ipykernel"},
}
"""Neither tool installs the kernel in which it runs a notebook."""
_NO_DATE = datetime(1980, 1, 1, tzinfo=UTC)


def is_clutter(path: PurePosixPath) -> bool:
    """Whether a system or an editor has added the file. Tests may need other hidden files."""
    return _CLUTTER.fullmatch(path.name) is not None


def remarks_on_tests(settings: AutograderSettings, files: Mapping[str, bytes]) -> list[str]:
    """Warns if pytest would plainly find no test in these files, which can be zips."""
    is_other_kind = settings.exercise and settings.exercise.kind is not TestKind.PYTEST
    if is_other_kind or settings.layout is TestLayout.GRADESCOPE or settings.command:
        return []
    sources = [content for name, content in files.items() if name.endswith(".py")]
    try:
        for name in (name for name in files if name.lower().endswith(".zip")):
            archive = ReceivedArchive(name, files[name], lambda path: path.endswith(".py"))
            if sum(file.size for file in archive.files) > CHECKED_BYTES_MAX:
                return []
            sources += map(archive.read, archive.files)
    except BadFiles:
        return []
    if not sources or any(re.search(rb"def\s+(?:test|runTest)", source) for source in sources):
        return []
    return [_("I see no function whose name starts with test. Without one, pytest gives no result.")]


def missing_imports(
    settings: AutograderSettings, files: Mapping[str, bytes], modules: Sequence[str]
) -> list[str]:
    """Warns of libraries that these files, which can be zips, import and the environment lacks."""
    tree = dict(files)
    with suppress(ArchiveError):
        for name in (name for name in files if name.lower().endswith(".zip")):
            tree |= unpacked(files[name], read_max=CHECKED_BYTES_MAX)
    root, students = (
        (settings.exercise.root, settings.exercise.student_files) if settings.exercise else ("", ())
    )
    used = below(root, tree) or tree
    imported = libraries_of({path: used[path] for path in own_files(used, "")}, [*tree, *students])
    imported |= _NOTEBOOK_TOOLS.get(settings.exercise.kind if settings.exercise else None, set())
    if not modules or not (names := sorted(imported.difference(modules))):
        return []
    return [
        _(
            "Warning: your tests import {names}, which the environment does not have. Add the packages "
            "with ./cluster.sh runner PACKAGE on the server, or ask your IT support.",
            names=label(", ".join(names[:_IMPORTS_SHOWN])),
        )
    ]


def packed(files: Mapping[PurePosixPath, bytes]) -> bytes:
    """The same files always give the same bytes, so a digest shows whether tests have changed."""
    archive = ArchiveWriter()
    for path in sorted(files):
        archive.add(str(path), files[path], _NO_DATE)
    return archive.finish()
