"""Tells by its path whether a file is coursework, and to which task it belongs."""

import re
from collections import defaultdict
from collections.abc import Iterable
from itertools import pairwise
from pathlib import PurePosixPath

from documents.file_names import any_of, words_of

_GRADED = (
    r"hws?|home ?works?|psets?|problem ?sets?|assign(?:ment)?s?|assessments?|coursework|hausaufgaben?"
    r"|(?:ps|pa|mp|cw|prob|problem|proj|projects?|question|task)(?= \d)"
)
_EXERCISES = r"exercises?|worksheets?|\w*aufgaben?|ue?bung(?:en)?|\w*blatt|^task$|(?:ex|sheet|td)(?= \d)"
_LABS = r"labs?|practicals?|tp(?= \d)"
_GRADED_FILE = any_of(_GRADED)
_GRADED_FOLDER = any_of(
    _GRADED, r"projects?|problems|probs|tasks|exams?|midterms?|quiz(?:zes)?|^(?:ps|pas?|mps?|[ap] \d+)$"
)
_EXERCISE = any_of(_EXERCISES)
_TASK_FILE = any_of(_GRADED, _EXERCISES, _LABS)
_TASK_FOLDER = any_of(_GRADED_FOLDER.pattern, _EXERCISES, _LABS, "laborator(?:y|ies)|sheets|practice|^t[dp]")
_NUMBERED = re.compile(rf"({_TASK_FILE.pattern}|^[ap]) (\d\d?)\b")
_SHORT_FORMS = {"homework": "hw", "problemset": "p", "pset": "p", "assignment": "a", "exercise": "ex"}
STUDENTS_MIN = 4
_NUMBERED_BY_TERM = frozenset({"hw", "p", "a", "lab", "project"})
"""Unlike exercises, which each topic numbers anew."""
STARTER = any_of("starter|skeleton|skel|template|stubs?|provided|blank")
_INNER_FOLDER = any_of(STARTER.pattern, "src|include|lib|support|files|inputs?")
_NO_TITLE = any_of(
    _TASK_FOLDER.pattern,
    _INNER_FOLDER.pattern,
    r"\d+|^(?:code|docs|resources|materials|notebooks|review|topics|pdfs?|r|python)$",
)


def task_name(path: PurePosixPath) -> str:
    """Returns "hw 7" for R/hw07/a.md, homework/7/a.md and Homework7.pdf, and "birds" for labs/birds/a.md."""
    folders = _folders(path.parent)
    if found := _NUMBERED.search(" ".join([*folders, words_of(path.stem)])):
        word = found[1].replace(" ", "").removesuffix("s")
        return f"{_SHORT_FORMS.get(word, word)} {int(found[2])}"
    inner = (name for outer, name in pairwise(folders) if _TASK_FOLDER.search(outer))
    return next((name for name in inner if not _NO_TITLE.search(name)), "")


def folders_of_students(paths: Iterable[PurePosixPath]) -> set[PurePosixPath]:
    """Returns folders such as homework/ada, if several of them lie side by side and have the same task."""
    by_task: dict[tuple[PurePosixPath, str], set[PurePosixPath]] = defaultdict(set)
    for path in paths:
        task = task_name(path)
        if task.partition(" ")[0] not in _NUMBERED_BY_TERM:
            continue
        for folder in path.parents[:-1]:
            is_part_of_task = task_name(folder / "file") == task or _NO_TITLE.search(words_of(folder.name))
            if is_for_coursework(folder.parent) and not is_part_of_task:
                by_task[folder.parent, task].add(folder)
    return {folder for folders in by_task.values() if len(folders) >= STUDENTS_MIN for folder in folders}


def is_named_as_starter(path: PurePosixPath) -> bool:
    return any(map(STARTER.search, [*_folders(path.parent), words_of(path.stem)]))


def is_named_as_task(path: PurePosixPath) -> bool:
    """Judges only the file's own name."""
    return bool(_TASK_FILE.search(words_of(path.stem)))


def is_coursework(path: PurePosixPath) -> bool:
    return is_for_coursework(path.parent) or is_named_as_task(path)


def is_for_coursework(folder: PurePosixPath) -> bool:
    return any(map(_TASK_FOLDER.search, _folders(folder)))


def holds_tasks(folder: PurePosixPath) -> bool:
    """Whether the folder is for coursework, and its own name is a usual one there. `homework/misc` is not."""
    name = words_of(folder.name)
    return bool(_TASK_FOLDER.search(name) or (is_for_coursework(folder) and _INNER_FOLDER.search(name)))


def is_named_as_graded(path: PurePosixPath) -> bool:
    return bool(
        _GRADED_FILE.search(words_of(path.stem)) or any(map(_GRADED_FOLDER.search, _folders(path.parent)))
    )


def is_done_alone(path: PurePosixPath) -> bool:
    """Whether it belongs to homework or an exercise. A lab often shows its code instead."""
    return is_named_as_graded(path) or any(map(_EXERCISE.search, _folders(path)))


def _folders(folder: PurePosixPath) -> list[str]:
    return [words_of(part) for part in folder.parts]
