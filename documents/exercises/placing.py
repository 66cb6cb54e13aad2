"""Finds the student's files in what was handed in. The card for handing in and the runner both use it."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import takewhile
from operator import eq
from posixpath import commonpath
from typing import Final

from documents.archives import MEMBERS_MAX, ArchiveError, Fault
from documents.exercises.roles import is_students, is_test
from documents.exercises.trees import (
    OF_A_TOOL,
    UNPACKED_BYTES_MAX,
    composed,
    folder_of,
    name_of,
    unpacked,
)

_RENAMING: Final = re.compile(r"(?: ?\(\d+\)| \d+|(?: -)? (?:copy|kopie))(?=\.)|(?<=\.)(\w+)\.(?:txt|\1)$")
"""Browsers, file managers and editors add this to a name."""
_NOTEBOOK: Final = re.compile(r"\.ipynb(?:\.json)?$")


@dataclass
class Work:
    files: dict[str, bytes] = field(default_factory=dict)
    """These are the student's files, by their paths in the instructor's tree."""
    origins: dict[str, str] = field(default_factory=dict)
    """For each of them, this is the path under which it was handed in. Typed text has none."""
    missing: list[str] = field(default_factory=list)
    repeated: dict[str, str] = field(default_factory=dict)
    """For each file that was handed in in several versions, this is the origin of the one that counts."""
    others: dict[str, bytes] = field(default_factory=dict)
    """The remaining files have moved with the student's files."""


def original_name(path: str) -> str:
    """Returns the file's name in lower case, without what a download or a copy has added."""
    return _RENAMING.sub(r"\1", name_of(path).lower())


def place(
    handed_in: Sequence[tuple[str, bytes]],
    text: str,
    student_files: Sequence[str],
    read_max: int = UNPACKED_BYTES_MAX,
) -> Work:
    """The places depend only on names, so a caller can limit what is read of a zip. Raises ArchiveError."""
    sent, work = _all_files(handed_in, student_files, read_max), Work()
    required = [path for path in student_files if "*" not in path]
    candidates: dict[str, list[tuple[str, bytes]]] = {path: [] for path in required}
    names = {path: original_name(path) for path in required}
    for origin, content in sent:
        name = original_name(origin)
        fits = {path: _fit(origin, path) for path in required if names[path] == name}
        best = [path for path, fit in fits.items() if fit == max(fits.values())]
        if len(best) == 1:
            candidates[best[0]].append((origin, content))
    _add_renamed_notebook(sent, candidates)
    for path, versions in candidates.items():
        if versions:
            origin, content = max(reversed(versions), key=lambda each: _fit(each[0], path))
            work.files[path], work.origins[path] = content, origin
            shared = _shared_folders(origin, path)
            if any(other != content and _shared_folders(at, path) == shared for at, other in versions):
                work.repeated[path] = origin
    placed = {origin for versions in candidates.values() for origin, _content in versions}
    _place_others([each for each in sent if each[0] not in placed], student_files, work)
    if text and not sent and len(required) == 1:
        work.files[required[0]] = text.encode()
    work.missing = [path for path in (required if work.files else student_files) if path not in work.files]
    return work


def _add_renamed_notebook(
    sent: Sequence[tuple[str, bytes]], candidates: dict[str, list[tuple[str, bytes]]]
) -> None:
    """If one notebook is missing and one is left over, they are the same. No code imports it by its name."""
    placed = {origin for versions in candidates.values() for origin, _content in versions}
    spare = [each for each in sent if each[0] not in placed and _NOTEBOOK.search(original_name(each[0]))]
    missing = [path for path, versions in candidates.items() if path.endswith(".ipynb") and not versions]
    if len(spare) == len(missing) == 1:
        candidates[missing[0]] = spare


def _all_files(
    handed_in: Sequence[tuple[str, bytes]], student_files: Sequence[str], read_max: int
) -> list[tuple[str, bytes]]:
    files: list[tuple[str, bytes]] = []
    for name, content in handed_in:
        if name.lower().endswith(".zip") and name not in student_files:
            size = sum(len(each) for _path, each in files)
            files += unpacked(content, UNPACKED_BYTES_MAX - size, read_max - size).items()
        else:
            files.append((composed(name), content))
    if len(files) > MEMBERS_MAX:
        raise ArchiveError(Fault.TOO_MANY_MEMBERS)
    return [each for each in files if not OF_A_TOOL.search(each[0])]


def _shared_folders(origin: str, path: str) -> int:
    """Counts the folders above the file that have the same names in both paths."""
    return sum(takewhile(bool, map(eq, origin.split("/")[-2::-1], path.split("/")[-2::-1], strict=False)))


def _fit(origin: str, path: str) -> tuple[int, bool, int]:
    return _shared_folders(origin, path), name_of(origin) == name_of(path), -(origin + path).count("/")


def _place_others(sent: Sequence[tuple[str, bytes]], student_files: Sequence[str], work: Work) -> None:
    moves: dict[str, str] = {}
    for path, origin in work.origins.items():
        shared = _shared_folders(origin, path) + 1
        old, new = ("".join(f"{part}/" for part in each.split("/")[:-shared]) for each in (origin, path))
        moves.setdefault(old, new)
    top = commonpath([folder_of(origin) for origin, _content in sent] or [""]) + "/"
    folders = [folder_of(each.partition("*")[0]) for each in student_files if "*" in each]
    lacking = [each for each in folders if not any(f"/{each}" in f"/{origin}" for origin, _content in sent)]
    for origin, content in sent:
        old = max((each for each in moves if origin.startswith(each)), key=len, default=top)
        moved = moves.get(old, "") + origin.removeprefix(old)
        places = [origin[at:] for each in folders if each and (at := f"/{origin}".find(f"/{each}")) >= 0]
        places += [moved, *(each + moved for each in lacking if not is_test(moved))]
        path = next((each for each in places if is_students(each, student_files)), "")
        if not path or path in student_files:
            work.others[moved] = content
            continue
        if work.files.get(path, content) != content:
            work.repeated[path] = origin
        work.files[path], work.origins[path] = content, origin
