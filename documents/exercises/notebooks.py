"""Finds the notebooks of nbgrader and Otter in a repository."""

import re
from typing import Final

from documents.exercises.roles import own_files
from documents.exercises.trees import Files, folder_of, name_of

_GRADED_CELL: Final = re.compile(rb'"grade": ?true')
_OF_STUDENTS: Final = re.compile(r"(?:^|/)(?:submitted|autograded|feedback)/")
_HANDED_OUT: Final = re.compile(r"(?:^|/)(?:release|student)/")


def nbgrader_sources(tree: Files) -> list[str]:
    """Returns the notebooks with the tests, which are those in source/ if there are any."""
    graded = [path for path in _notebooks(tree) if _GRADED_CELL.search(tree[path])]
    return [path for path in graded if "/source/" in f"/{path}"] or graded


def otter_notebooks(tree: Files) -> list[str]:
    return [path for path in _notebooks(tree) if b"otter.Notebook(" in tree[path]]


def otter_archive(tree: Files) -> str:
    """Returns the path of the newest zip that `otter assign` or `otter generate` has made, or nothing."""
    return max((path for path in own_files(tree, ".zip") if b"otter_config.json" in tree[path]), default="")


def is_otter(tree: Files) -> bool:
    return "otter_config.json" in tree or bool(otter_archive(tree) or otter_notebooks(tree))


def versions(tree: Files, names: list[str], *, solved: bool) -> dict[str, str]:
    """Returns the path of the solved or the unsolved version of each notebook that has one."""

    marked = (
        path for path in _notebooks(tree) if b"BEGIN SOLUTION" in tree[path] or b"# SOLUTION" in tree[path]
    )
    solved_folders = set(map(folder_of, marked))

    def is_solved(path: str) -> bool:
        has_marks = folder_of(path) in solved_folders  # a cell can be an answer as a whole, without a mark
        return not _HANDED_OUT.search(path) and (has_marks or bool(re.search("(source|autograder)/", path)))

    paths = otter_notebooks(tree) or _notebooks(tree)
    return {name_of(path): path for path in paths if name_of(path) in names and is_solved(path) == solved}


def _notebooks(tree: Files) -> list[str]:
    return [path for path in own_files(tree, ".ipynb") if not _OF_STUDENTS.search(path)]
