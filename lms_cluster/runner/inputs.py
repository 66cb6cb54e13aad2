"""Unpacks the tests and the submission where the settings do not say which files are the student's."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import PurePosixPath
from typing import Final, NamedTuple

from documents.archives import MEMBERS_MAX, ArchiveError, Fault
from documents.exercises.pytest_files import PYTEST_FILE
from documents.exercises.trees import (
    OF_A_TOOL,
    UNPACKED_BYTES_MAX,
    Files,
    below,
    composed,
    top_folder,
    unpacked,
    usable,
)

_COMPILED: Final = {".c": ".o", ".cc": ".o", ".cpp": ".o", ".cxx": ".o", ".java": ".class"}
_IMPORT: Final = re.compile(rb"^[ \t]*(?:from +\.*(\w+)|import +([\w., ]+))", re.MULTILINE)
_FROM_PACKAGE: Final = re.compile(rb"^[ \t]*(?:from|import) +(\w+(?:\.\w+)+)", re.MULTILINE)
_STARTED: Final = re.compile(rb"""(?:run|Popen|call|check_output)\(\s{0,200}\[?\s{0,200}["']([\w+-]+)["' ]""")


@dataclass(frozen=True)
class Suite:
    """The tests of an assignment."""

    files: Files

    @cached_property
    def pytest_files(self) -> list[str]:
        paths = (path for path in self.files if not OF_A_TOOL.search(path))
        return sorted(path for path in paths if PYTEST_FILE.fullmatch(PurePosixPath(path).name))

    @cached_property
    def imports(self) -> set[str]:
        """The top-level modules that its Python files import."""
        sources = (content for path, content in self.files.items() if path.endswith(".py"))
        lists = (one or several for source in sources for one, several in _IMPORT.findall(source))
        return {name for each in lists for name in re.findall(r"(?:^|,) *(\w+)", each.decode())}

    @cached_property
    def subjects(self) -> set[str]:
        """The modules that it is known to test: leap, if test_leap.py or leap_test.py imports it."""
        matches = (PYTEST_FILE.fullmatch(PurePosixPath(path).name) for path in self.pytest_files)
        return {match[1] or match[2] for match in matches if match} & self.imports

    @cached_property
    def programs(self) -> set[str]:
        """The programs on the PATH that its Python files start."""
        return {name.decode() for content in self.files.values() for name in _STARTED.findall(content)}

    @cached_property
    def packaged(self) -> list[PurePosixPath]:
        """The files that its Python files import from packages and that it lacks: week1/leap.py."""
        sources = (content for path, content in self.files.items() if path.endswith(".py"))
        names = {name.decode() for source in sources for name in _FROM_PACKAGE.findall(source)}
        paths = {f"{name.replace('.', '/')}.py" for name in names}
        return sorted(map(PurePosixPath, paths - self.files.keys()))

    def file_of(self, subject: str) -> str:
        """The file that students write for one of the `subjects`."""
        return next((str(path) for path in self.packaged if path.parts[0] == subject), f"{subject}.py")

    def mentions(self, name: str) -> bool:
        return any(name.encode() in content for content in self.files.values())


class Unpacked(NamedTuple):
    files: Files
    repeated: Mapping[str, str]
    """For each path that was submitted with different contents: the name of the upload that counts."""


def unpack_tests(archive: bytes, command: str = "") -> Suite:
    """The top folder stays if the command names it, or the student's would run. Raises ArchiveError."""
    files = unpacked(archive)
    top, named = top_folder(files), {word.removeprefix("./") for word in command.split()}
    is_named = not named.isdisjoint(files) or (
        top in ("test/", "tests/") and named & {top, top[:-1]} and "pytest" in named
    )
    return Suite(files if is_named and not below(top * 2, files) else below(top, files))


def unpack_submission(handed_in: Sequence[tuple[str, bytes]], text: str, suite: Suite) -> Unpacked:
    """Of two files with one name, the later counts. Raises ArchiveError."""
    files: dict[str, bytes] = {}
    repeated: dict[str, str] = {}
    for name, content in handed_in:
        added: Files = {composed(name): content}
        if name.lower().endswith(".zip"):
            inside = unpacked(content, UNPACKED_BYTES_MAX - sum(map(len, files.values())))
            is_structure = any(re.fullmatch(r"src/.*|[^/]+/__init__\.py", path) for path in inside)
            added = inside if is_structure else _without_top_folder(inside)
        repeated |= {path: name for path, new in added.items() if files.get(path, new) != new}
        files |= added
    if len(files) > MEMBERS_MAX:
        raise ArchiveError(Fault.TOO_MANY_MEMBERS)
    if text:
        is_program = not files and len(suite.subjects) == 1
        files.setdefault(
            suite.file_of(min(suite.subjects)) if is_program else "submission.txt", text.encode()
        )
    return Unpacked(usable(without_compiled(files).items()), repeated)


def in_package(work: Unpacked, suite: Suite) -> Unpacked:
    """Moves the work into the package from which the tests import it, if they import nothing where it is.
    A single file has no folder, and a zip has lost its top folder."""
    folders = {path.parent for path in suite.packaged if path.name in work.files}
    tops = {path.partition("/")[0].removesuffix(".py") for path in work.files}
    if len(folders) != 1 or tops & suite.imports:
        return work
    (folder,) = folders
    return Unpacked(
        usable((f"{folder}/{path}", content) for path, content in work.files.items()),
        {f"{folder}/{path}": name for path, name in work.repeated.items()},
    )


def without_compiled(files: Files) -> Files:
    """Leaves out object files whose source is there. Once a script has copied them, they look up to date."""
    paths = {path: PurePosixPath(path) for path in files}
    compiled = {path.stem + _COMPILED[path.suffix] for path in paths.values() if path.suffix in _COMPILED}
    return {path: content for path, content in files.items() if paths[path].name not in compiled}


def _without_top_folder(files: Files) -> Files:
    return below(top_folder(files), files)
