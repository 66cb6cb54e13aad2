"""The rule of place: beside a task, and in any folder with its name, students get only the task and the files
that it refers to. Paths decide what a task is. Its text is read only for the names of files."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from itertools import pairwise
from pathlib import PurePosixPath
from urllib.parse import unquote

from bot.arguments.weeks import week_in
from bot.content.course_folder.file_checks import texts_of
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.kinds import Kind, is_for_data, kind_of
from bot.core.i18n import _
from documents.file_names import any_of, is_private, words_of

_GRADED = (
    r"hws?|home ?works?|psets?|problem ?sets?|assign(?:ment)?s?|assessments?|coursework|hausaufgaben?"
    r"|(?:ps|pa|mp|cw|prob|problem|proj|project|question|task)(?= \d)"
)
_PRACTICE = (
    r"exercises?|worksheets?|practicals?|\w*aufgaben?|ue?bung(?:en)?|\w*blatt|labs?|^task$"
    r"|(?:ex|sheet|t[dp])(?= \d)"
)
_GRADED_FILE = any_of(_GRADED)
_GRADED_FOLDER = any_of(
    _GRADED, r"projects?|problems|probs|tasks|exams?|midterms?|quiz(?:zes)?|^(?:ps|pas?|mps?|[ap] \d+)$"
)
_TASK_FILE = any_of(_GRADED, _PRACTICE)
_TASK_FOLDER = any_of(_GRADED_FOLDER.pattern, _PRACTICE, "laborator(?:y|ies)|sheets|practice|^t[dp]")
_NUMBERED = re.compile(rf"({_TASK_FILE.pattern}|^[ap]) (\d\d?)\b")
_SHORT_FORMS = {"homework": "hw", "problemset": "p", "pset": "p", "assignment": "a", "exercise": "ex"}
_INSTRUCTIONS = any_of("readme|index|instructions|handout|description|spec|questions|problems|tasks")
_STARTER = any_of("starter|skeleton|template|stubs?|provided|blank")
_FOR_EVERYBODY = any_of(r"lec|lectures?|slides?|\w*syllabus|rubric|readings?|codebook|guidelines|vorlesung")
_LESSON = any_of(_FOR_EVERYBODY.pattern, r"notes|lessons?|chapters?|examples?|demos?|^\d+ [a-z]+")
_PART = any_of(_INSTRUCTIONS.pattern, _STARTER.pattern, r"^(?:[a-d]|\d+)$|part|teil")
_INNER_FOLDER = any_of(_STARTER.pattern, "src|include|lib|support|files|inputs?")
_NO_TITLE = any_of(
    _TASK_FOLDER.pattern,
    _INNER_FOLDER.pattern,
    r"\d+|^(?:code|docs|resources|materials|notebooks|review|topics|pdfs?|r|python)$",
)
_DOCUMENTS = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK})
_PROGRAMS = frozenset({Kind.CODE, Kind.NOTEBOOK, Kind.ARCHIVE})

_SENTENCE_END = re.compile(r"\n\s*+\n|[.!?]\s")
_GIVES = r"\]\(|href=|\b(?:provided|we\sprovide|supplied|download|starter|attached)\b"
_USES = r"\b(?:us(?:e|ing)|load|read(?:_\w+)?)\b"
_OBJECT = re.compile(r"the|this|and|(?:file|script|module|notebook|template)s?|.*[./].*")
"""The words between "use" and the last file that it is about."""
_ASKS = (
    r"\b(?:submit|save|(?:hand|turn) in|upload|produce|generate|write|implement|create|to_csv|write_csv)\b"
)
_TOKEN = re.compile(rf"(?P<gives>{_GIVES})|(?P<uses>{_USES})|(?P<asks>{_ASKS})|[\w+-]++(?>(?:\.[\w+-]++)*)/?")


class Places:
    def __init__(self, paths: Collection[PurePosixPath]) -> None:
        """`paths` are all files of the folder, because a task counts even if it is not published."""
        self._names = {path: _task_name(path) for path in paths}
        documents: dict[tuple[PurePosixPath, str], list[PurePosixPath]] = defaultdict(list)
        for path in filter(_may_be_task, paths):
            documents[path.parent, self._names[path]].append(path)
        numbered = {folder for folder, name in documents if name}
        found = [
            path
            for (folder, name), group in documents.items()
            for path in _tasks_among(group, needs_name=not name and folder in numbered)
        ]
        self._by_name: dict[str, PurePosixPath] = {}
        for path in sorted(found, key=_rank):
            self._by_name.setdefault(self._names[path], path)
        self._by_name.pop("", None)
        self.tasks = {path for path in found if not self._is_elsewhere(path)}
        self._by_folder = {path.parent: path for path in reversed(found) if path in self.tasks}

    def _is_elsewhere(self, path: PurePosixPath) -> bool:
        """Whether another folder has the task with this name. Each week may count its exercises anew."""
        task = self._by_name.get(self._names[path], path)
        if self._names[path].startswith("ex ") and len({week_in(task), week_in(path)} - {None}) > 1:
            return False
        return task.parent != path.parent and _rank(task) < _rank(path)

    def why_held(self, path: PurePosixPath) -> str:
        """Returns a sentence if students get the file only when a task refers to it."""
        if path in self.tasks or _is_handed_out(path):
            return ""
        task = self._namesake(path)
        if task and not path.is_relative_to(task.parent):
            return _("It is named after the task {task}, which does not hand it out.", task=str(task))
        is_program = kind_of(path, ()) in _PROGRAMS and not _LESSON.search(words_of(path.stem))
        if not (task or _is_coursework(path) or (is_program and path.parent in self._by_folder)):
            return ""
        if task := task or self._by_folder.get(path.parent):
            return _("It is beside the task {task}, which does not hand it out.", task=str(task))
        return _("It is among the coursework, and no task hands it out.")

    def _namesake(self, path: PurePosixPath) -> PurePosixPath | None:
        """The lecture on a topic may have the same name as the task on it."""
        folders = _folders(path.parent)
        names = [self._names[path], *([] if any(map(_LESSON.search, folders)) else folders)]
        return next(filter(None, map(self._by_name.get, names)), None)

    def referred_to(
        self,
        paths: Collection[PurePosixPath],
        tasks: Iterable[FolderFile],
        shown_in: Mapping[PurePosixPath, PurePosixPath],
    ) -> set[PurePosixPath]:
        """Returns the paths that one of the tasks shows, links to or names. Call it in a thread."""
        near: dict[object, list[PurePosixPath]] = defaultdict(list)
        for path in paths:
            for place in (*path.parents, self._names[path] or None):
                near[place].append(path)
        places = {task: (task.path.parent, self._names[task.path]) for task in tasks}
        texts = texts_of([task for task in places if any(each in near for each in places[task])])
        found = {path for path in paths if shown_in.get(path) in texts}
        for task, text in texts.items():
            given, named = _names_in(text)
            for path in (*near[task.parent], *near[self._names[task]]):
                is_of_task = self._names[path] in {"", self._names[task]} or not self._names[task]
                if not path.is_relative_to(task.parent) and task.with_name(path.name) in self._names:
                    continue  # the task means the file beside it
                # A task also names the program and the report that students must write.
                is_work = kind_of(path, ()) in _PROGRAMS | _DOCUMENTS and path.suffix != ".txt"
                is_clear = path.parent == task.parent or f"{path.parent.name.casefold()}/" in named
                names = named if not is_work else given if is_clear else ()
                if is_of_task and all(each[0] in names for each in _TOKEN.finditer(path.name.casefold())):
                    found.add(path)
        return found


def _names_in(text: str) -> tuple[set[str], set[str]]:
    """Returns the words that follow a link or a word such as "provided", and all words except those that
    follow one such as "submit". "Use io.py" gives a file, and "Use a loop in sum.py" only names one."""
    words: dict[str | None, set[str]] = defaultdict(set)
    for sentence in _SENTENCE_END.split(unquote(text).casefold().replace("\\_", "_")):
        verb = None
        for token in _TOKEN.finditer(sentence):
            verb = token.lastgroup or verb
            if verb == "uses" and not (token.lastgroup or _OBJECT.fullmatch(token[0])):
                verb = "needs"
            words[verb].add(token[0])
            verb = None if verb != "asks" and sentence.startswith(")", token.end()) else verb
    given = words["gives"] | words["uses"]
    return given - words["asks"], given | words["needs"] | (words[None] - words["asks"])


def _task_name(path: PurePosixPath) -> str:
    """Returns "hw 7" for R/hw07/a.md, homework/7/a.md and Homework7.pdf, and "birds" for labs/birds/a.md."""
    folders = _folders(path.parent)
    if found := _NUMBERED.search(" ".join([*folders, words_of(path.stem)])):
        word = found[1].replace(" ", "").removesuffix("s")
        return f"{_SHORT_FORMS.get(word, word)} {int(found[2])}"
    inner = (name for outer, name in pairwise(folders) if _TASK_FOLDER.search(outer))
    return next((name for name in inner if not _NO_TITLE.search(name)), "")


def _may_be_task(path: PurePosixPath) -> bool:
    is_document = kind_of(path, ()) in _DOCUMENTS and not is_for_data(path.parent)
    is_other = _FOR_EVERYBODY.search(words_of(path.stem)) or is_private(str(path))
    return is_document and _is_coursework(path) and not is_other


def _tasks_among(documents: list[PurePosixPath], *, needs_name: bool) -> list[PurePosixPath]:
    """Of the documents for one task, hw1.pdf goes before notes.pdf, hw1_mine.pdf and hw1.ipynb."""
    names = {path: words_of(path.stem) for path in documents}
    named = [
        path
        for path, name in names.items()
        if _TASK_FOLDER.search(name) or _INSTRUCTIONS.search(name) or name == words_of(path.parent.name)
    ]
    is_list = not (_task_name(documents[0]) or any(_TASK_FILE.fullmatch(names[path]) for path in named))
    found = documents if not needs_name and (is_list or not named) else named
    known = {names[path] for path in found}
    found = [path for path in found if not _extends(names[path], known)]
    # A page with the name of a notebook is made from it.
    sheets = {names[path] for path in found if path.suffix not in {".ipynb", ".html"}}
    solved = {path.stem for path in found if path.suffix == ".ipynb" and names[path] in sheets}
    return [path for path in found if not (path.stem in solved and path.suffix in {".ipynb", ".html"})]


def _extends(name: str, others: Collection[str]) -> bool:
    """Whether the name adds words before or after another name, except words such as "part 2"."""
    words = name.split()
    splits = [(" ".join(words[:at]), " ".join(words[at:])) for at in range(1, len(words))]
    pairs = [*splits, *((end, start) for start, end in splits)]
    return any(base in others and not _PART.search(added) for base, added in pairs)


def _rank(path: PurePosixPath) -> tuple[bool, bool, int, bool]:
    """Of two folders with a task of the same name, the one with the lower rank has the task."""
    folders = _folders(path.parent)
    homes = [
        at for at, name in enumerate(folders) if _TASK_FOLDER.search(name) and not _NUMBERED.search(name)
    ]
    depth = len(folders) - max(homes, default=0)
    # homework/02 goes before homework/Ada.
    has_other_name = bool(homes) and not _NO_TITLE.search(folders[-1])
    return not homes, not _TASK_FILE.search(words_of(path.stem)), depth, has_other_name


def _is_handed_out(path: PurePosixPath) -> bool:
    """Whether the path says that the file is for students."""
    kind, name = kind_of(path, ()), words_of(path.stem)
    if kind in _DOCUMENTS and _FOR_EVERYBODY.search(name):
        return True
    is_data = is_for_data(path.parent) and (kind is Kind.DATA or path.suffix == ".txt")
    return is_data or any(map(_STARTER.search, [*_folders(path.parent), name]))


def _is_coursework(path: PurePosixPath) -> bool:
    return is_for_coursework(path.parent) or bool(_TASK_FILE.search(words_of(path.stem)))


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


def _folders(folder: PurePosixPath) -> list[str]:
    return [words_of(part) for part in folder.parts]
