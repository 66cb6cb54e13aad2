"""Finds the notebooks of nbgrader and Otter in a repository."""

import re
from typing import Final

from documents.exercises.imports import code_cells, imports_of
from documents.exercises.roles import own_files, solution_paths
from documents.exercises.trees import Files, folder_of, name_of

_GRADED_CELL: Final = re.compile(rb'"grade": ?true')
_ANSWER: Final = re.compile(
    rb'(?m)^(?:[ \t]*|[^#\n]{0,200}(?:=|return) ?)\.\.\.[ \r]*$|(?:"""|\):)\s{1,40}pass\b'
    rb"|NotImplementedError|TODO|(?i:code (?:goes )?here)|BEGIN SOLUTION|# SOLUTION"
)
"""A place for the student's code. Comments that only mention code or have an ellipsis are none."""
_OF_STUDENTS: Final = re.compile(r"(?:^|/)(?:submitted|autograded|feedback)/")
_HANDED_OUT: Final = re.compile(r"(?:^|/)(?:release|student)/")


def nbgrader_sources(tree: Files) -> list[str]:
    """Returns the notebooks with the tests, which are those in source/ if there are any."""
    graded = [path for path in _notebooks(tree) if _GRADED_CELL.search(tree[path])]
    return [path for path in graded if "/source/" in f"/{path}"] or graded


def otter_notebooks(tree: Files) -> list[str]:
    return [path for path in _notebooks(tree) if b"otter.Notebook(" in tree[path]]


def otter_student_files(tree: Files) -> list[str]:
    """Students write the unfinished modules that the notebook imports. It is theirs too, unless it only
    tests these modules."""
    paths = otter_notebooks(tree)
    if len(names := set(map(name_of, paths))) != 1:
        return ["*.ipynb"]
    beside = {f"{folder_of(path)}{name}.py" for path in paths for name in imports_of(path, tree[path])}
    modules = {name_of(path) for path in beside if _ANSWER.search(tree.get(path, b""))}
    has_tasks = any(_ANSWER.search(cell) for path in paths for cell in code_cells(tree[path]))
    return sorted(modules | names if has_tasks or not modules else modules)


def otter_archive(tree: Files) -> str:
    """Returns the path of the newest zip that `otter assign` or `otter generate` has made, or nothing."""
    return max((path for path in own_files(tree, ".zip") if b"otter_config.json" in tree[path]), default="")


def is_otter(tree: Files) -> bool:
    return "otter_config.json" in tree or bool(otter_archive(tree) or otter_notebooks(tree))


def versions(tree: Files, names: list[str], *, solved: bool) -> dict[str, str]:
    """Returns the path of the solved or the unsolved version of each notebook or module that has one."""

    marked = (
        path for path in _notebooks(tree) if b"BEGIN SOLUTION" in tree[path] or b"# SOLUTION" in tree[path]
    )
    solved_folders = set(map(folder_of, marked))
    modules = [path for path in own_files(tree, ".py") if not _OF_STUDENTS.search(path)]
    solved_modules = solution_paths(tree).intersection(modules)

    def is_solved(path: str) -> bool:
        # A cell can be an answer as a whole, without a mark.
        has_marks = folder_of(path) in solved_folders or path in solved_modules
        return not _HANDED_OUT.search(path) and (has_marks or bool(re.search("(source|autograder)/", path)))

    paths = [*(otter_notebooks(tree) or _notebooks(tree)), *modules]
    return {name_of(path): path for path in paths if name_of(path) in names and is_solved(path) == solved}


def _notebooks(tree: Files) -> list[str]:
    return [path for path in own_files(tree, ".ipynb") if not _OF_STUDENTS.search(path)]
