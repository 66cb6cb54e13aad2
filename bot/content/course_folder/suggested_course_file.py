"""Suggests a course.toml for a folder that has weekly or numbered tasks or quizzes, and no course file.

The suggestion is a guess from names, so it has no effect until the instructor puts it into the folder.
"""

import json
import re
from collections import Counter
from collections.abc import Iterable
from datetime import date
from pathlib import PurePosixPath

from bot.arguments.weeks import task_number, week_in
from bot.content.course_folder.folder import Folder
from bot.content.course_folder.kinds import Kind, kind_of
from bot.content.course_folder.places import is_named_as_graded
from bot.content.course_folder.staff_files import has_quiz_answers
from bot.content.course_folder.suggestions import generated_sites
from bot.core.i18n import _
from documents.exercises.pytest_files import PYTEST_FILE
from documents.file_names import any_of, is_private, words_of

_TASK_KINDS = (Kind.DOCUMENT, Kind.PDF, Kind.NOTEBOOK)
"""Of a task in several forms, the first is taken."""
_TEST_PATTERNS = ("test*.py", "*_test*.py")
_FOR_TESTS = any_of("tests?|checks")
_STARTER = any_of("(?:starter|skeleton|template|stub)s?")
_TASK = any_of("tasks?|exercises?|labs?")
_FIXED_FOLDER = re.compile(
    r"\d+ (?:\w+ )?(?:assignments|homeworks?|exercises|labs|tasks|projects|quizzes|tests)"
)
_QUIZ = any_of("quiz(?:zes)?|questions")


class SuggestedCourseFile:
    """The assignments and quizzes that the file names of a folder suggest, as the text of a course.toml."""

    def __init__(self, folder: Folder) -> None:
        paths = [] if folder.course_file else [each for each in folder.files if not folder.is_auxiliary(each)]
        self._sites = generated_sites(paths)
        paths = [path for path in paths if PurePosixPath(path.parts[0]) not in self._sites]
        kinds = {path: kind_of(path, folder.files) for path in paths if task_number(path) is not None}
        public = [path for path in kinds if not is_private(str(path))]
        self._quizzes = [
            path
            for path in kinds
            if _QUIZ.search(words_of(str(path))) and has_quiz_answers(folder.files[path])
        ]
        graded = [path for path in public if _is_named_as_task(path) and path not in self._quizzes]
        tasks = [path for kind in _TASK_KINDS for path in graded if kinds[path] is kind]
        self._tasks = _likeliest(tasks)
        weeks = set(map(task_number, tasks))
        self.tests = [
            path for path in kinds if task_number(path) in weeks and PYTEST_FILE.fullmatch(path.name)
        ]
        """The pytest files of the weeks that have a task."""
        code = [path for path in public if kinds[path] is Kind.CODE and path not in self.tests]
        self._starters = [path for path in code if _STARTER.search(words_of(str(path)))]

    def text(self, start: date | None) -> str:
        """Empty if the folder has neither tasks nor quizzes."""
        lines = []
        if self._tasks:
            lines += ["", "[[assignment]]", *_setting("file", map(_for_any_week, self._tasks))]
            lines += _setting("files", map(_for_any_week, self._starters))
            lines += _setting("tests", map(_with_other_tests, self.tests))
            lines += ["points = 10", 'due = "sun 23:59"']
        if self._quizzes:
            lines += [
                "",
                "[[quiz]]",
                *_setting("file", map(_for_any_week, self._quizzes)),
                'due = "sun 23:59"',
            ]
        about = _(
            "start is the first day of week 1, and * stands for each week. Students never get the tests."
        )
        top = [f"start = {start}"]
        if self._sites:
            top.append(f"ignore = {json.dumps(sorted(map(str, self._sites)), ensure_ascii=False)}")
        return "\n".join([f"# {about}", *top, *lines, ""]) if lines and start else ""


def _is_named_as_task(path: PurePosixPath) -> bool:
    return is_named_as_graded(path) or _TASK.search(words_of(f"{path.parent.name} {path.stem}")) is not None


def _likeliest(tasks: Iterable[PurePosixPath]) -> list[PurePosixPath]:
    """The files of the pattern that finds the most weeks. Of two such patterns, the one whose files are named
    as tasks wins over the one whose files only lie in a folder for tasks."""
    by_pattern: dict[PurePosixPath, list[PurePosixPath]] = {}
    for path in tasks:
        by_pattern.setdefault(_for_any_week(path), []).append(path)

    def rank(paths: list[PurePosixPath]) -> tuple[int, bool, int]:
        return len(set(map(task_number, paths))), is_named_as_graded(PurePosixPath(paths[0].name)), len(paths)

    return max(by_pattern.values(), key=rank, default=[])


def _setting(key: str, patterns: Iterable[PurePosixPath]) -> list[str]:
    """A line with the most frequent pattern, if there is any."""
    found = Counter(map(str, patterns)).most_common(1)
    return [f"{key} = {json.dumps(pattern, ensure_ascii=False)}" for pattern, _count in found]


def _for_any_week(path: PurePosixPath) -> PurePosixPath:
    """Turns "week03-loops/hw3.md" into "week*/hw*.md". A folder such as "04_assignments" is the same in each
    week, and keeps its name."""
    folders = (
        name
        if week_in(path) is not None and _FIXED_FOLDER.fullmatch(words_of(name))
        else re.sub(r"\d.*", "*", name)
        for name in path.parent.parts
    )
    return PurePosixPath(*folders, re.sub(r"\d+", "*", path.stem) + path.suffix)


def _with_other_tests(test: PurePosixPath) -> PurePosixPath:
    """A folder for tests also has their helpers and data."""
    folder = _for_any_week(test).parent
    return folder / (
        "*" if _FOR_TESTS.search(words_of(str(folder))) else next(filter(test.match, _TEST_PATTERNS))
    )
