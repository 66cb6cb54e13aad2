"""Judges whether a file may be a solution, an exam or private: by its name, its folder, its siblings,
the links to it and its first pages."""

from __future__ import annotations

import posixpath
import re
import unicodedata
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from enum import IntEnum
from pathlib import PurePosixPath
from urllib.parse import unquote

from bot.core.i18n import _
from bot.core.phrases import shorten
from bot.course_folder.first_pages import MARKUP_BYTES_MAX, first_pages
from bot.course_folder.folder import FolderFile
from documents.errors import CannotCheck
from documents.formats import Format, format_of
from documents.hidden.conditions import SOLUTION
from documents.solution_sections import EXERCISE, KEYS, TASKS
from documents.student_copy import student_file

TITLE_LINES = 6
TITLE_WORDS_MAX = 12
QUOTE_CHARACTERS_MAX = 60


class Meant(IntEnum):
    """What the instructor knowingly publishes. The solutions of an exam include the exam."""

    NOTHING = 0
    EXAM = 1
    SOLUTIONS = 2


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
_TASK = any_of(TASKS, r"^[aq] \d+")
_SOLUTION = any_of(
    _SOLUTION_WORDS,
    r"solution\w+|\w*solns?|sols?|slns?|\w*answers|ans|solved",
    rf"{TASKS}(?:sols?|ans|answer|keys?|solved)|(?:sols?|key){TASKS}",
    rf"(?:{TASKS}|grading|^[aq])(?: \w+)? keys?(?: \d+)?$|^(?:\d+ )?keys?(?: {TASKS})?(?: \d+)?$",
)
_NO_SOLUTION = any_of(
    r"(?:no|without|ohne|your|short) ?(?:sol|ans|lo)\w*|questions? (?:and )?answers?|sol gel",
    r"(?:answer|solution)s? (?:sheet|template|form|methods?|concepts?|space|chemistry)",
    r"(?:numerical|analytic\w*|series|general|exact|weak|aqueous|buffer|ideal|optimal|squares) solutions?",
    rf"solutions? (?:of|to)(?!.*\b(?:{TASKS}|\d+)\b)",
)
_EXAM = any_of(_EXAMS, r"past ?papers?|(?:question|test) ?bank|(?:practice|sample|mock)final")
_EXAM_DOCUMENT = re.compile(
    rf"(?:[a-z]+ \d\d+ )?(?:{_TERM} )*(?:finals?|test|prelim|(?:mid|mt) \d+)(?: {_TERM})*"
)
_ABOUT_EXAMS = any_of(
    r"\w*review|revision|recap|prep|preparation|info|information|guide|topics|logistics|schedule|dates|policy"
    r"|policies|rules|tips|faq|syllabus|formulas?|\w*rubric"
)
_PRIVATE = any_of(
    r"grades|gradebook|noten|roster|private?(?! key)|drafts?|autograde[rd]|submissions|confidential"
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
_BLANK = ("blank", "empty", "student", "students", "starter", "skeleton", "stub", "template", "nosol")
"""What the name of a task adds to that of its solution."""
_COMPLETED_FOLDER = re.compile(r"completed?|finished|done|master|ref|reference")

_BACKUPS = frozenset({".bak", ".orig"})
_QUIZ_SUFFIXES = frozenset({".txt", ".md", ".gift", ".xml", ".csv"})
_QUIZ_ANSWER = re.compile(
    rb"^\* .*\n- |^- .*\n\* |\?\s*+(?:- \[ \].*\n){0,9}- \[x\]|^\*[a-eA-E][.)] |[?.]\r?\n= ?\w"  # choices
    rb"|^ANSWER: [A-Z]\r?$|\{\s*+[=~][^{}=~]++[=~]|<answer fraction="  # Aiken, GIFT and Moodle's XML
    rb"|^\[\*\] |^Quiz title:|^\d{1,4}\.\s.*\?\r?\n(?:\*\s{2}|=\s+\[)|^\[matching\]"  # text2qti, and pairs
    rb"|<questestinterop"  # QTI
    rb"|\A(?i:\W*+question\b.*[,;]\W?(?:answer|correct|right))",  # a table
    re.MULTILINE,
)
_LINK = re.compile(r"(?<!!)\[([^\[\]]*+)\]\(([^()\s#]++)\)")
_BACK = re.compile(r"\W*+(?:back|zurück)(?: (?:to|zu[mr]?) .*)?", re.IGNORECASE)
_LECTURE = any_of(r"lec|lectures?|slides?|notes|chap|chapters?|book|syllabus|readme|index|faq|vorlesung")
_LECTURE_FOLDER = any_of(r"lectures?|slides|vorlesung(?:en)?")
_WORK = any_of(rf"(?!set\b){TASKS}", "activity|assessment|graded|handout|due|points|marks")
"""In the title of a sheet. "Set 5" may be a set of slides."""
_SENTENCE = any_of(r"your?|we|is|are|will|be|must|should|can|submit|upload|write|find|due|https?|sie")
_SOLUTION_TITLE = any_of(_SOLUTIONS, r"answers|\d key$")
_ONLY_SOLUTION = re.compile(rf"(?:title )?(?:\w+ )?(?:{_SOLUTIONS}|answers)(?: \d+)*")
_TITLE_OF_SOLUTIONS = re.compile(
    rf"(?:^|\d |\b(?:{TASKS}|{_EXAMS}|with|mit|model|sample|worked) )"
    rf"(?:{_SOLUTION_WORDS}|sols?|key)(?: \d+)*$"
    rf"|^(?!answer ){_SOLUTION_WORDS} (?:(?:to|for|of|the|zu[mr]?|d[eu]s?) )*"
    rf"(?:week|chapter|{TASKS}|{_EXAMS}|(?:td |tp )?\d+)\b|^(?:{KEYS})\b"
)
_FOR_STAFF = re.compile(
    r"^(?:published *[:=] *false|draft *[:=] *true)"
    r"|\b(?:instructors?|staff|teachers?|TAs?)(?: use)? only\W*$"
    r"|\bnot for students\W*$|\b(?:instructor|teacher)(?:'s)? (?:version|copy)\b"
    r"|^(?:#|title:) \W?(?:instructor|teacher)['s]* (?:guide|notes|manual)\W*$",
    re.IGNORECASE,
)
_EXAM_RULE = any_of(r"do not (?:open|turn) (?:this|the|over)\b.* until|^time allowed|^bearbeitungszeit")
_PROBLEM = re.compile(r"\W*(?:problem|exercise|question|task|aufgabe) *\d", re.IGNORECASE)
_ANSWER_LABEL = re.compile(
    r"[\W_]*+(?:\w\) *)?(?:Solutions?|SOLUTIONS?|Answer|ANSWER|Lösung)(?: \d[\d.]*+\w?)?[*_ ]*+(?:[:.]|$)(.*)"
)
_ANSWER_LIST = re.compile(r"[\W_]*+answers[*_]*+:(.*)", re.IGNORECASE)
_ITEM_MARK = re.compile(r"(?<!\S)\(?\w[.)](?!\S)")
_NO_ANSWER = re.compile(
    r"#|[\W_]*$|\W*(?:\w|\d+)[.)] |.*\b(?:your|here|todo|hier)\b|\W*(?:problem|exercise|question|part)\b",
    re.I,
)
_BEFORE_SOLVED_CELL = re.compile(rf'(?i:\b{EXERCISE})|"[#* ]*+(?:Solution|Lösung)\b(?! [a-z])')
"""A word for an exercise, or a line of a notebook that announces a solution."""
_FOLDED_CELL = re.compile(r'"source_hidden": ?true')


def reasons_to_hold_back(
    files: Iterable[FolderFile], paths: Collection[PurePosixPath]
) -> dict[PurePosixPath, str]:
    """A sentence for each doubtful one of `files`. `paths` are all files of the folder.

    Call it in a thread.
    """
    siblings = {_sibling_key(path): path for path in paths}
    reasons = {file: reason_in_path(file.path) or _by_sibling(file.path, siblings) for file in files}
    found = {file.path: reason for file, reason in reasons.items() if reason}
    return found | reasons_in_content(file for file in reasons if file.path not in found)


def reasons_in_content(files: Iterable[FolderFile], meant: Meant = Meant.NOTHING) -> dict[PurePosixPath, str]:
    """A sentence for each file whose content is doubtful. Call it in a thread."""
    reasons = {
        file: "" if meant is Meant.SOLUTIONS else _by_quiz_answers(file) or _by_folded_cell(file)
        for file in files
    }
    texts = first_pages([file for file, reason in reasons.items() if not reason])
    found = {
        file.path: why or _by_content(file.path, texts.get(file.path), meant) for file, why in reasons.items()
    }
    return {path: reason for path, reason in found.items() if reason}


def meant_by(title: str) -> Meant:
    """Reads the title of an item. "Sheet 2 (solutions on Friday)" does not announce solutions."""
    words = _NO_SOLUTION.sub("other", words_of(title))
    if _TITLE_OF_SOLUTIONS.search(words):
        return Meant.SOLUTIONS
    is_exam = _EXAM.search(words) or _EXAM_DOCUMENT.fullmatch(words)
    return Meant.EXAM if is_exam and not _ABOUT_EXAMS.search(words) else Meant.NOTHING


def is_solution(path: str) -> bool:
    """Whether a name in the path suggests a solution."""
    return any(_names_solution(words_of(_stem(part))) for part in PurePosixPath(path).parts)


def is_named_as_solution(title: str, file_name: str) -> bool:
    return _names_solution(words_of(title)) or is_solution(file_name)


def is_private(path: str) -> bool:
    """Whether the names in the path suggest that students must not get it by accident."""
    return bool(reason_in_path(PurePosixPath(path)))


def words_of(text: str) -> str:
    """Turns `HW1_Lösung` into `hw 1 losung`."""
    letters = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", text[:300].replace("¨", "")))
    return " ".join(_WORD.findall(letters)).lower()


def _stem(name: str) -> str:
    """The name without its ending, unless the ending marks a solution."""
    return name if name.lower().endswith((".ans", ".soln", ".solution")) else PurePosixPath(name).stem


def _names_solution(words: str) -> bool:
    return bool(_SOLUTION.search(_NO_SOLUTION.sub("other", words)))


def reason_in_path(path: PurePosixPath, meant: Meant = Meant.NOTHING) -> str:
    """A sentence if its name or its folder is doubtful; otherwise empty."""
    name = words_of(_stem(path.name))
    is_document = format_of(path.name) not in {None, Format.CODE, Format.CSV, Format.TEXT}
    may_be_exam = meant < Meant.EXAM and not _ABOUT_EXAMS.search(name)
    if meant < Meant.SOLUTIONS and _names_solution(name):
        return _("Its name suggests a solution.")
    if may_be_exam and (_EXAM.search(name) or (is_document and _EXAM_DOCUMENT.fullmatch(name))):
        return _("Its name suggests an exam.")
    if _PRIVATE.search(name) or path.suffix in _BACKUPS:
        return _("Its name suggests that it is only for staff.")
    for folder in path.parent.parts:
        words = words_of(folder)
        has_exams = _EXAM.search(words) or (is_document and _EXAM_DOCUMENT.fullmatch(words.removesuffix("s")))
        is_exam = has_exams and may_be_exam and not _ABOUT_EXAMS.search(words)
        has_solutions = meant < Meant.SOLUTIONS and _names_solution(words)
        if is_exam or has_solutions or _PRIVATE.search(words) or _PRIVATE_FOLDER.fullmatch(words):
            return _("It is in the folder “{folder}”.", folder=folder)
    return ""


def _sibling_key(path: PurePosixPath) -> str:
    return f"{path.parent}/{re.sub(r'[-_. ()]', '', path.stem)}".lower()


def _by_sibling(path: PurePosixPath, siblings: Mapping[str, PurePosixPath]) -> str:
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
            return _("It may be the solution of {task}.", task=str(task))
    return ""


def _linked_solutions(page: FolderFile) -> Iterator[PurePosixPath]:
    """The files that a Markdown page calls solutions, in a link or in the heading above a list of links."""
    if format_of(page.path.name) is not Format.MARKDOWN or page.size > MARKUP_BYTES_MAX:
        return
    heading = ""
    for line in page.read().decode(errors="replace").splitlines():
        heading = line if line.startswith("#") else heading
        for label, target in _LINK.findall(line):
            is_listed = line[:20].lstrip(" \t-*+").startswith("[") and not _BACK.fullmatch(label)
            if _is_solution_label(label) or (is_listed and _is_solution_label(heading)):
                yield PurePosixPath(posixpath.normpath(page.path.parent / unquote(target)).lstrip("/"))


def _is_solution_label(text: str) -> bool:
    """Whether a link or heading names only solutions, unlike "Exercises and solutions"."""
    words = _NO_SOLUTION.sub("other", words_of(text))
    is_solved_task = _SOLUTION_TITLE.search(words) and _TASK.search(words)
    names_solution = is_solved_task or _ONLY_SOLUTION.fullmatch(words)
    return bool(names_solution) and not re.search(r"\b(?:and|und)\b|&", text[:300])


def solutions_by_links(pages: Iterable[FolderFile]) -> dict[PurePosixPath, str]:
    """A sentence for each file that one of the pages calls a solution."""
    return {
        target: _("{page} links to it as a solution.", page=str(page.path))
        for page in pages
        for target in _linked_solutions(page)
    }


def has_quiz_answers(file: FolderFile) -> bool:
    suffix = file.path.suffix.lower() if file.size <= MARKUP_BYTES_MAX else ""
    return suffix in _QUIZ_SUFFIXES and _QUIZ_ANSWER.search(file.read()) is not None


def _by_quiz_answers(file: FolderFile) -> str:
    return _("It looks like a quiz with its answers.") if has_quiz_answers(file) else ""


def _by_folded_cell(file: FolderFile) -> str:
    if format_of(file.path.name) is not Format.NOTEBOOK or file.size > MARKUP_BYTES_MAX:
        return ""
    with suppress(CannotCheck):  # students cannot download such a file
        # Filtering is slow, and few files need it.
        if _folds_answer(file.read()) and _folds_answer(student_file(Format.NOTEBOOK, file.read()).content):
            return _("An exercise in it seems to be followed by its solution.")
    return ""


def _folds_answer(notebook: bytes) -> bool:
    source = notebook.decode(errors="replace")
    exercise = _BEFORE_SOLVED_CELL.search(source)
    return bool(exercise and _FOLDED_CELL.search(source, exercise.end()))


def _by_content(path: PurePosixPath, text: str | None, meant: Meant) -> str:
    if text is None:
        return _("Its first page could not be checked.")
    lines = _lines_of(text)
    is_word_quiz = format_of(path.name) is Format.WORD and _QUIZ_ANSWER.search("\n".join(lines).encode())
    if meant < Meant.SOLUTIONS and (is_word_quiz or "imsmanifest.xml" in lines):
        return _("It looks like a quiz with its answers.")
    if format_of(path.name) is Format.ZIP:
        evidence = next((line for line in lines if reason_in_path(PurePosixPath(line), meant)), "")
    elif meant is Meant.SOLUTIONS:
        evidence = ""
    else:
        evidence = _doubtful_heading(path, lines, meant) or _printed_answer(path, lines)
    return _contains(evidence)


def answer_in(path: PurePosixPath, task: str) -> str:
    """A sentence if the text of a task has an answer, or the title of a solution; otherwise empty."""
    lines = _lines_of(task)
    return _contains(
        _doubtful_heading(path, lines) or _first_answer(lines, in_task=True, below_headings=True)
    )


def _lines_of(text: str) -> list[str]:
    """The lines with words. The fence of a block of code has none."""
    lines = (" ".join(line.split()) for line in text.splitlines())
    return [line for line in lines if re.search(r"\w", line) and not line.startswith("```")]


def _contains(evidence: str) -> str:
    """The reason that quotes the evidence; empty without any."""
    words = shorten(evidence.replace("*", "").strip("#%/ "), QUOTE_CHARACTERS_MAX)
    return _("It contains “{words}”.", words=words) if evidence else ""


def _doubtful_heading(path: PurePosixPath, lines: list[str], meant: Meant = Meant.NOTHING) -> str:
    """The line near the top that calls the file a solution, an exam or unpublished, if there is one."""
    is_code, is_lecture = format_of(path.name) is Format.CODE, _LECTURE.search(words_of(path.stem))
    for place, line in enumerate(lines[: 4 * TITLE_LINES]):
        words = _NO_SOLUTION.sub("other", words_of(line))
        if _FOR_STAFF.search(line) or (meant < Meant.EXAM and _EXAM_RULE.search(words)):
            return line
        is_entry = "](" in line or line.startswith(("- ", "* ", "|", "•")) or (is_code and line[0].isalpha())
        is_sentence = len(re.findall("[a-z]+", words)) > TITLE_WORDS_MAX or _SENTENCE.search(words)
        if place >= TITLE_LINES or is_entry or is_sentence:
            continue
        is_solved_task = _SOLUTION_TITLE.search(words) and (_TASK.search(words) or re.search(r"\d", words))
        if is_solved_task or (_ONLY_SOLUTION.fullmatch(words) and not line.endswith(".")):
            return line
        is_about_exam = is_code or is_lecture or line.endswith(".") or "%" in line
        if meant < Meant.EXAM and _EXAM.search(words) and not is_about_exam:
            context = [path.stem, *lines[: place + 2]]
            if not any(_ABOUT_EXAMS.search(words_of(each)) for each in context):
                return line
    return ""


def _printed_answer(path: PurePosixPath, lines: list[str]) -> str:
    """The first answer in a sheet of tasks, if there is one. Worked examples of a lecture do not count."""
    name = words_of(path.stem)
    in_task = any(_TASK.search(words_of(each)) for each in [str(path), *lines[:1]])
    is_numbered = re.match(r"\d+ [a-z]{3}", name) and _LECTURE_FOLDER.search(words_of(str(path.parent)))
    title = [line for line in lines[:TITLE_LINES] if not _PROBLEM.match(line)]
    is_work = in_task or any(_WORK.search(words_of(each)) for each in [str(path), *title])
    if (is_numbered and not is_work) or (_LECTURE.search(name) and not _TASK.search(words_of(str(path)))):
        return ""
    return _first_answer(lines, in_task=in_task)


def _first_answer(lines: list[str], *, in_task: bool, below_headings: bool = False) -> str:
    """`below_headings`: a list below the heading "Solution" counts too."""
    for line, following in zip(lines, [*lines[1:], ""], strict=False):
        in_task = bool(_PROBLEM.match(line)) or (in_task and not re.match(r"\W*Example\b", line))
        listed = _ANSWER_LIST.match(line)
        if in_task and (label := listed or _ANSWER_LABEL.match(line)):
            answer = label[1].strip("* ")
            text = answer or following
            # After "Answer:", an item such as "b)" is the next task. After "Answers:", it is an answer.
            is_list = listed or (below_headings and line.startswith("#"))
            if not _NO_ANSWER.match(_ITEM_MARK.sub("", text) if is_list else text):
                return line if answer else f"{line} {following}"
    return ""
