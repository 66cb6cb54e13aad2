"""Finds the filled-in versions of a task or a starter file, by comparing their lines."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from pathlib import PurePosixPath

from bot.content.course_folder.file_checks import Outline, outlines_of
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.kinds import SOLVED_IN_PLACE, Kind, is_for_data, kind_of
from bot.content.course_folder.places import STARTER, is_named_as_starter, task_name
from documents.file_names import is_solution, words_of
from documents.solution_sections import Genre, genre_of

ORIGINALS_MAX = 30
"""A file is compared with at most so many others of each family."""
KEPT_LINES_MIN = 3
KEPT_SHARE_MIN = 0.6
"""A version has so much of its original's lines."""
LINES_MIN = 6
ADDED_SHARE_MIN = 0.25
"""A version that closes no gap shares and adds so much. Less is a revision of the task."""

_NUMBER = re.compile(r"\d+")
_COMPARED = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK, Kind.CODE})
_RENDERED = (".html", ".pdf", ".md", ".docx", ".py", ".R")
_CODE = re.compile(r"\w\(|=|<-")


def filled_versions(files: Collection[FolderFile]) -> dict[PurePosixPath, PurePosixPath]:
    """Returns the original of each file that adds answers to it. Call it in a thread."""
    families: dict[tuple[str, ...], list[FolderFile]] = defaultdict(list)
    for file in files:
        for family in _families_of(file.path):
            families[family].append(file)
    related = [members for members in families.values() if len(members) > 1]
    outlines = outlines_of(list({file for members in related for file in members}))
    found: dict[PurePosixPath, PurePosixPath] = {}
    for members in related:
        paths = [file.path for file in members if file.path in outlines]
        originals = [path for path in paths if _may_be_original(path, outlines[path])]
        originals.sort(key=lambda path: (len(path.parts), len(outlines[path].lines)))
        for original in originals[:ORIGINALS_MAX]:
            for path in paths:
                if _fills_in(path, outlines[path], original, outlines[original]):
                    found.setdefault(path, original)
    return found


def _families_of(path: PurePosixPath) -> Iterator[tuple[str, ...]]:
    """Only files with the same ending are compared, if they share their task or the start of their name.
    A lecture solves its own exercises."""
    if kind_of(path, ()) not in _COMPARED or is_for_data(path.parent) or genre_of(str(path)) is Genre.LECTURE:
        return
    if task := task_name(path):
        yield path.suffix, "task", task
    if path.suffix != ".pdf":
        yield path.suffix, "name", *STARTER.sub("", words_of(path.stem)).split()[:1]


def _is_blank(path: PurePosixPath, outline: Outline) -> bool:
    return outline.is_blank or (is_named_as_starter(path) and kind_of(path, ()) is Kind.CODE)


def _may_be_original(path: PurePosixPath, outline: Outline) -> bool:
    """A sheet adds its questions to a template."""
    is_sheet = kind_of(path, ()) is not Kind.CODE and bool(task_name(path)) and not is_named_as_starter(path)
    return (_is_blank(path, outline) or is_sheet) and not is_solution(str(path))


def _fills_in(path: PurePosixPath, version: Outline, original_path: PurePosixPath, original: Outline) -> bool:
    kept = len(version.lines & original.lines)
    if kept < max(KEPT_LINES_MIN, KEPT_SHARE_MIN * len(original.lines)) or is_named_as_starter(path):
        return False
    if _are_steps(path, original_path):
        return False
    added, removed = len(version.lines) - kept, len(original.lines) - kept
    if _is_blank(original_path, original) and not version.is_blank:
        return added >= max(removed, 1)
    is_copy = kind_of(path, ()) is not Kind.CODE or path.name == original_path.name
    is_same_task = is_copy and bool(task_name(path) and task_name(original_path))
    # A notebook grows by its answers. Other sheets also grow from one term to the next.
    share = 0 if path.suffix.lower() in SOLVED_IN_PLACE else ADDED_SHARE_MIN
    return is_same_task and min(kept, added - removed) >= max(LINES_MIN, share * len(original.lines))


def _are_steps(one: PurePosixPath, other: PurePosixPath) -> bool:
    """Whether they belong to different tasks, or are numbered examples such as list1.c and list2.c."""
    if task_name(one) and task_name(other):
        return task_name(one) != task_name(other)
    return one.name != other.name and _NUMBER.sub("0", one.name) == _NUMBER.sub("0", other.name)


def renderings(
    sources: Collection[FolderFile], files: Mapping[PurePosixPath, FolderFile]
) -> dict[PurePosixPath, PurePosixPath]:
    """Returns the source of each page or script that has its name, and shows most of its code. Call it in a
    thread."""
    pairs = [
        (source, file)
        for source in sources
        for ending in _RENDERED
        if ending != source.path.suffix and (file := files.get(source.path.with_suffix(ending)))
    ]
    outlines = outlines_of([file for pair in pairs for file in pair])
    found = {}
    for source, file in pairs:
        if source.path in outlines and file.path in outlines:
            code = set(filter(_CODE.search, outlines[source.path].lines))
            if len(code & outlines[file.path].lines) > KEPT_SHARE_MIN * len(code):
                found[file.path] = source.path
    return found
