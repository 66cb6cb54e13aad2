"""Says whether the name of a file, its folder or a sibling marks it as a solution, an exam or private."""

import re
import unicodedata
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from enum import Enum, IntEnum, auto
from itertools import pairwise
from pathlib import PurePosixPath

from documents.formats import Format, format_of
from documents.hidden.conditions import SOLUTION
from documents.solution_sections import KEYS, TASKS


class Meant(IntEnum):
    """What the instructor knowingly publishes. The solutions of an exam include the exam."""

    NOTHING = 0
    EXAM = 1
    SOLUTIONS = 2


class NameCause(Enum):
    SOLUTION_NAME = auto()
    EXAM_NAME = auto()
    STAFF_NAME = auto()
    FOLDER = auto()
    """The quote is the name of a doubtful folder."""
    SOLVES_SIBLING = auto()
    """The quote is the path of the task."""


@dataclass(frozen=True, slots=True)
class NameDoubt:
    cause: NameCause
    quote: str = ""


def any_of(*patterns: str) -> re.Pattern[str]:
    """Finds whole words in a result of `words_of`."""
    return re.compile(rf"\b(?:{'|'.join(patterns)})\b")


_SOLUTIONS = (
    r"\w*(?<!\bre)(?<!dis)(?<!superre)solutions?|\w*(?<!auf)loe?sung\w*|solucion(?:es|ario)?|soluzion[ei]"
    rf"|uitwerking(?:en)?|{KEYS}"
)
_SOLUTION_WORDS = rf"(?:{SOLUTION}|{_SOLUTIONS}|lsg)"
"""The words for it in names: those of markers, and their compounds."""
_EXAMS = (
    r"(?:final|midterm|mock|practice|sample|past|old|makeup)?(?:exams?|examen|examination|mid ?terms?)"
    r"|\w*klausur(?:en)?|prue?fung(?:en)?|tentamen|resit|quiz(?:zes)?|examens|examenes|esam[ei]"
    # After a noun, "partiel" is an adjective, as in "ordre partiel".
    r"|(?:^|(?<=\d )|(?<=\bdu )|(?<=\bsujet ))partiels?|partiel(?= (?:du )?\d\d)"
    r"|controle (?:continu|terminal)|devoir ?surveille|rattrapage|interros?|interrogation ?ecrite"
)
_TERM = (
    r"(?:\d+|[a-dfsvw]|fall|spring|summer|winter|fa|sp|su|ws|ss|practice|sample|mock|makeup|version|paper)"
)

_WORD = re.compile(r"HW|PS(?!et|ET)|[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+")
_FILLED_IN = (
    rf"{TASKS}(?: \d+| [a-z])* ?(?:filled(?: in| out)?|completed|answered|worked(?: out)?$|ausgefue?llt)"
    rf"|(?:filled(?: in| out)?|completed|answered) {TASKS}"
)
SOLUTION_WORD = any_of(_SOLUTION_WORDS, "sols?|keys?|solved|filled(?: in| out)?|completed|answered")
"""Finds each word that can mean a solution, even where it has another meaning."""
_SOLUTION = any_of(
    _FILLED_IN,
    _SOLUTION_WORDS,
    r"solution\w+|\w*solns?|sol[su]?|slns?|\w*answers|ans|solved",
    rf"{TASKS}(?:sols?|ans|answer|keys?|solved)|(?:sols?|key){TASKS}",
    rf"(?:{TASKS}|grading|^[aq])(?: \w+)? keys?(?: \d+)?$|^(?:\d+ )?keys?(?: {TASKS})?(?: \d+)?$",
    rf"key(?: v)?(?: \d+)*$|{TASKS}(?: \d+)+ key(?! (?:[a-z]+s|value)\b)|^key (?:to |for )?{TASKS}",
)
_SOLUTION_ANYWHERE = re.compile(SOLUTION)
_NO_SOLUTION = any_of(
    r"(?:no|without|ohne|your|short) ?(?:sol|ans|lo)\w*|sol gel",
    r"(?:answer|solution)s? (?:sheet|template|form|methods?|concepts?|space|chemistry)",
    r"(?:aqueous|buffer|ideal) solutions?|solutions and (?:mixtures|solubility)",
    r"answers to (?:your|common|frequent\w*(?: asked)?) questions",
    rf"solutions? of(?!.*\b(?:{TASKS}|\d+)\b)",
    r"(?:public|private|secret|symmetric|primary|foreign|api|ssh|access|sort|dichotomous|the) key",
)
_SUBJECT = any_of(
    r"(?:numerical|analytic\w*|series|general|exact|weak|optimal|squares) solutions?",
    r"questions? (?:and )?answers?",
)
"""These are subjects of lectures, unless the name also has a task."""
_TASK = any_of(rf"(?!questions?\b){TASKS}", _EXAMS)
_SUBJECT_IN_PHRASE = any_of(r"and solutions|solutions? (?:to|for)")
"""Such as "Acids and solutions" and "Solutions for cities"."""
_OF_A_LESSON = any_of(r"\d+|questions?|examples?|notes|slides|hints|code|activity")
_EXAM = any_of(_EXAMS, r"past ?papers?|(?:question|test) ?bank|(?:practice|sample|mock)final")
_EXAM_DOCUMENT = re.compile(
    rf"(?:[a-z]+ \d\d+ )?(?:{_TERM} )*(?:finals?|test|prelim|(?:mid|mt) \d+)(?: {_TERM})*"
)
_ABOUT_EXAMS = any_of(
    r"\w*review|revision|recap|prep|preparation|info|information|guide|topics|logistics|schedule|dates|policy"
    r"|policies|rules|tips|faq|syllabus|formulas?|\w*rubric|project|survey|evaluation|due"
)
_RECORDS = any_of("grades|gradebook|noten|roster")
"""These are also the subjects of programs and projects."""
_PRIVATE = any_of(
    r"private?(?! key)|drafts?|autograde[rd]|submissions|confidential"
    rf"|{TASKS}(?: \d+)* (?:instructor|teacher)"
    r"|unreleased|unpublished|(?:hidden|secret) ?tests?|tests? hidden|do not \w+"
    r"|(?:instructor|teacher|staff|ta|tutor)s? (?:only|notes?|guide|version|copy|manual|report)"
    r"|(?:problem|question|exercise) ideas"
)
_PRIVATE_FOLDER = re.compile(r"instructors?|teachers?|hidden|secret|internal|grading|submitted|wip")
_COMPLETED = re.compile(
    r"(?:sols?|keys?|ans|(?<=\d)(?:s|l|ms|ml)|completed?|filled|done|finished|worked|answered|master|ref"
    r"|reference|instructor|teacher|tutor|correct(?:ed|ion)?)$"
)
"""What the name of a solution adds to that of its task."""
_BLANK = ("blank", "empty", "student", "students", "starter", "skeleton", "stub", "nosol")
"""What the name of a task adds to that of its solution."""
_COMPLETED_FOLDER = re.compile(r"completed?|finished|done|master|ref|reference")

_SYLLABUS = any_of(r"\w*syllabus\w*|course outline")
_OVERVIEWS = frozenset({"exams.md", "exams.qmd", "exams.html", "exams.yml"})
"""The page of a course's website that lists its exams."""
_BACKUPS = frozenset({".bak", ".orig"})
_TITLE_OF_SOLUTIONS = re.compile(
    rf"(?:^|\d |\b(?:{TASKS}|{_EXAMS}|with|mit|model|sample|worked) )"
    rf"(?:{_SOLUTION_WORDS}|sols?|key)(?: \d+)*$"
    rf"|^(?!answer ){_SOLUTION_WORDS} (?:(?:to|for|of|the|zu[mr]?|d[eu]s?) )*"
    rf"(?:week|chapter|{TASKS}|{_EXAMS}|(?:td |tp )?\d+)\b|\b(?:{KEYS}|{_FILLED_IN})\b"
)


def meant_by(title: str) -> Meant:
    """Reads the title of an item. "Sheet 2 (solutions on Friday)" does not announce solutions."""
    words = _without_subjects(title)
    label = words_of(re.split("[:(]", title)[-1])
    if _TITLE_OF_SOLUTIONS.search(words) or re.fullmatch(_SOLUTION_WORDS, label):
        return Meant.SOLUTIONS
    is_exam = _EXAM.search(words) or _EXAM_DOCUMENT.fullmatch(words)
    return Meant.EXAM if is_exam and not _ABOUT_EXAMS.search(words) else Meant.NOTHING


def is_solution(path: str) -> bool:
    """Whether a name in the path suggests a solution."""
    return any(names_solution(_stem(part)) for part in PurePosixPath(path).parts)


def is_named_as_solution(title: str, file_name: str) -> bool:
    return names_solution(title) or is_solution(file_name)


def is_private(path: str) -> bool:
    """Whether the names in the path suggest that students must not get it by accident."""
    return bool(doubt_in_path(PurePosixPath(path)))


def words_of(text: str) -> str:
    """Turns `HW1_Lösung` into `hw 1 losung`."""
    letters = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", text[:300].replace("¨", "")))
    return " ".join(_WORD.findall(letters)).lower()


def _stem(name: str) -> str:
    """The name without its ending, unless the ending marks a solution."""
    return name if name.lower().endswith((".ans", ".soln", ".solution")) else PurePosixPath(name).stem


def names_solution(name: str) -> bool:
    """Whether a title, or one name of a path, suggests a solution."""
    # `words_of` drops the letters that have no form in ASCII.
    foreign = (word for word in _SOLUTION_ANYWHERE.findall(name[:300].lower()) if not word.isascii())
    return any(foreign) or bool(_SOLUTION.search(_without_subjects(name)))


def _without_subjects(name: str) -> str:
    """Returns the words of the name, without those in which "solution" or "key" has another meaning."""
    words = _NO_SOLUTION.sub("other", words_of(name))
    if _TASK.search(words):
        return words
    is_phrase = " " in name and not _OF_A_LESSON.search(words)
    return _SUBJECT.sub("other", _SUBJECT_IN_PHRASE.sub("other", words) if is_phrase else words)


def task_solved_by(file_name: str, other_names: Collection[str]) -> str:
    """Returns the name of the task if the file is named like its solution, or an empty string."""
    siblings = {_sibling_key(path): path for path in map(PurePosixPath, other_names)}
    doubt = _by_sibling(PurePosixPath(file_name), siblings)
    return doubt.quote if doubt else ""


def doubt_in_path(path: PurePosixPath, meant: Meant = Meant.NOTHING) -> NameDoubt | None:
    """Judges the name of the file and those of its folders."""
    name = words_of(_stem(path.name))
    is_document = format_of(path.name) not in {None, Format.CODE, Format.CSV, Format.TEXT}
    is_overview = path.name.lower() in _OVERVIEWS
    may_be_exam = not is_overview and meant < Meant.EXAM and not _ABOUT_EXAMS.search(name)
    if meant < Meant.SOLUTIONS and names_solution(_stem(path.name)):
        return NameDoubt(NameCause.SOLUTION_NAME)
    if may_be_exam and (_EXAM.search(name) or (is_document and _EXAM_DOCUMENT.fullmatch(name))):
        return NameDoubt(NameCause.EXAM_NAME)
    has_records = format_of(path.name) is not Format.CODE and _RECORDS.search(name)
    if has_records or _PRIVATE.search(name) or path.suffix in _BACKUPS:
        return NameDoubt(NameCause.STAFF_NAME)
    for parent, folder in pairwise(("", *path.parent.parts)):
        words = words_of(folder)
        has_exams = _EXAM.search(words) or (is_document and _EXAM_DOCUMENT.fullmatch(words.removesuffix("s")))
        has_problems = meant < Meant.EXAM and "problems" in name
        is_exam = has_exams and (may_be_exam or has_problems) and not _ABOUT_EXAMS.search(words)
        has_solutions = meant < Meant.SOLUTIONS and names_solution(folder)
        is_project = words[:1].isdigit() and _TASK.fullmatch(words_of(parent).removesuffix("s"))
        holds_records = _RECORDS.search(words) and not is_project
        is_for_staff = holds_records or _PRIVATE.search(words) or _PRIVATE_FOLDER.fullmatch(words)
        if is_exam or has_solutions or is_for_staff:
            return NameDoubt(NameCause.FOLDER, folder)
    return None


def doubts_in_names(paths: Collection[PurePosixPath]) -> dict[PurePosixPath, NameDoubt]:
    """Judges all paths of a folder, and returns the doubtful ones."""
    siblings = {_sibling_key(path): path for path in paths}
    return {path: why for path in paths if (why := doubt_in_path(path) or _by_sibling(path, siblings))}


def is_syllabus(path: PurePosixPath) -> bool:
    return bool(_SYLLABUS.search(words_of(path.stem)))


def _sibling_key(path: PurePosixPath) -> str:
    return f"{path.parent}/{re.sub(r'[-_. ()]', '', path.stem)}".lower()


def _by_sibling(path: PurePosixPath, siblings: Mapping[str, PurePosixPath]) -> NameDoubt | None:
    key = _sibling_key(path)
    tasks = [key + ending for ending in _BLANK]
    if _COMPLETED.search(key):
        tasks += [_COMPLETED.sub(ending, key) for ending in ("", *_BLANK)]
    tasks += [_sibling_key(path.parent / folder / path.name) for folder in ("blank", "student")]
    if _COMPLETED_FOLDER.fullmatch(path.parent.name.lower()):
        tasks += [_sibling_key(path.parent.parent / each / path.name) for each in ("", "start", *_BLANK)]
    for task in filter(None, map(siblings.get, tasks)):
        # lab1.pdf is the task of lab1_starter.py, not its solution.
        if task.suffix == path.suffix or _COMPLETED.search(key):
            return NameDoubt(NameCause.SOLVES_SIBLING, str(task))
    return None
