"""The tests that course.toml names. They leave the folder before anything else reads it, so that no entry,
choice or answer can publish them."""

import posixpath
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import PurePosixPath

from bot.arguments.weeks import task_number
from bot.client import AutograderSettings
from bot.content.autograder import options
from bot.content.autograder.options import OPTIONS
from bot.content.autograder.packing import ARCHIVE_NAME, is_clutter, packed
from bot.content.course_folder.course_file import Table
from bot.content.course_folder.entries import described, existing, is_for_another_week
from bot.content.course_folder.folder import Folder, FolderFile
from bot.core.bad_values import BadValue
from bot.core.messages import file_too_large
from protos.limits import FILE_BYTES_MAX

TEST_KEYS = {f"test_{name}": name for name in OPTIONS}
"""The options of /tests, by their keys in course.toml."""


@dataclass(frozen=True, slots=True)
class FolderTests:
    paths: tuple[PurePosixPath, ...]
    archive: FolderFile
    settings: AutograderSettings


def secret_tests(whole: Folder, tables: Sequence[Table]) -> list[FolderFile]:
    """All files that a `tests` finds, also for an entry that is overridden, ignored or not written yet."""
    found: dict[FolderFile, None] = {}
    for table in tables:
        patterns, source = table.all("tests", str), table.get("file", str) or ""
        # The entry's own reading reports a pattern that is too long.
        with suppress(BadValue):
            sources = whole.matching(source) if patterns and source else []
            beside = [PurePosixPath(source.replace("\\", "/").lstrip("/")).parent] if source else []
            for pattern in patterns:
                files = [file for folder in beside for file in whole.matching(pattern, folder)]
                files += [file for each in sources for file in _matching(whole, pattern, each)]
                files += [] if sources or files else whole.matching(pattern)
                found |= dict.fromkeys(file for file in files if file not in sources)
    return [file for file in found if file is not whole.course_file]


def tests_of(whole: Folder, source: FolderFile | None, table: Table) -> FolderTests | None:
    """`whole` also has the secret and the ignored files."""
    given = {name: table.get(key, OPTIONS[name].parse) for key, name in TEST_KEYS.items()}
    if table.values.keys() & TEST_KEYS.keys():
        table.require("tests")
    files = _files_of(whole, source, table)
    if not files:
        return None
    if sum(file.size for file in files) > FILE_BYTES_MAX:
        table.wrong("tests", file_too_large(ARCHIVE_NAME, FILE_BYTES_MAX))
        return None
    root = PurePosixPath(posixpath.commonpath([file.path.parent for file in files]))
    archive = files[0]
    if len(files) > 1 or archive.path.suffix.lower() != ".zip":
        content = packed({file.path.relative_to(root): file.read() for file in files})
        archive = FolderFile(root / ARCHIVE_NAME, len(content), lambda: content)
    settings = options.changed(options.with_tests(None, described(archive)), given)
    return FolderTests(tuple(file.path for file in files), archive, settings)


def _files_of(whole: Folder, source: FolderFile | None, table: Table) -> list[FolderFile]:
    """A `*` need not match in every week. If other weeks have tests, the shared helpers alone are none."""
    found: dict[FolderFile, None] = {}
    of_other_weeks: set[FolderFile] = set()

    def add(pattern: str) -> None:
        files = _matching(whole, pattern, source)
        if not files and not _may_lack(pattern, source):
            existing(whole, pattern)
        for file in files:
            if is_for_another_week(file, pattern, source, table.file_for("tests")):
                of_other_weeks.add(file)
            else:
                found[file] = None

    table.all("tests", add)
    if of_other_weeks and all(task_number(file.path) is None for file in found):
        return []
    return [file for file in found if file not in {source, whole.course_file} and not is_clutter(file.path)]


def _matching(whole: Folder, pattern: str, source: FolderFile | None) -> list[FolderFile]:
    """As for `files`, a path counts from the assignment's own folder, or else from the course's."""
    beside = whole.matching(pattern, source.path.parent) if source else []
    return beside if beside or _may_lack(pattern, source) else whole.matching(pattern)


def _may_lack(pattern: str, source: FolderFile | None) -> bool:
    return source is not None and "*" in pattern and "/" not in pattern
