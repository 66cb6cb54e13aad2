"""Finds the programs that may be the work which a task asks for. A starter file has gaps instead."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from urllib.parse import unquote

from bot.content.course_folder.file_checks import Outline, outlines_of, texts_of
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.kinds import Kind, is_for_data, kind_of
from bot.content.course_folder.places import (
    is_coursework,
    is_done_alone,
    is_named_as_starter,
    is_named_as_task,
    task_name,
)
from documents.exercises.roles import is_test
from documents.file_names import any_of, is_private, words_of

PROGRAMS_MAX = 3
"""More programs with one task are a code base that students work in."""

_SHEETS = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK})
_SUPPORT = any_of(
    r"\w*utils?|utilities|helpers?|support|lib|tests?|check\w*|validat\w+|setup|init|config|data|load\w*"
    r"|examples?|demos?|lec|lectures?|notes"
)
_NO_PROGRAMS = frozenset({"", ".h", ".hh", ".hpp", ".css", ".scss", ".sh", ".yml", ".yaml", ".toml", ".xml"})
"""The endings of makefiles, declarations, styles and settings."""

_SENTENCE_END = re.compile(r"\n\s*+\n|[.!?]\s")
_GIVES = r"\]\(|href=|\b(?:provided|we\sprovide|supplied|download|starter|attached)\b"
_USES = r"\b(?:us(?:e|ing)|load|read(?:_\w+)?|source|include)\b"
_OBJECT = re.compile(r"the|this|and|(?:file|script|module|notebook|template)s?|.*[./].*")
"""The words between "use" and the last file that it is about."""
_IMPORT = re.compile(r"\bimport (\w+)|\bfrom (\w+) import\b")
_ASKS = r"\b(?:submit|save|(?:hand|turn) in|upload|write|implement|create)\b"
_TOKEN = re.compile(rf"(?P<gives>{_GIVES})|(?P<uses>{_USES})|(?P<asks>{_ASKS})|[\w+-]++(?>(?:\.[\w+-]++)*)/?")


@dataclass(slots=True)
class _Task:
    sheets: list[FolderFile] = field(default_factory=list)
    programs: list[FolderFile] = field(default_factory=list)


def finished_programs(files: Collection[FolderFile]) -> dict[PurePosixPath, PurePosixPath]:
    """Returns the sheet of each program that may solve it. Call it in a thread."""
    tasks = [each for each in _tasks_among(files) if each.sheets and each.programs]
    texts = texts_of([sheet for task in tasks for sheet in task.sheets])
    outlines = outlines_of([file for task in tasks for file in (*task.sheets, *task.programs)])
    found = {}
    for task in tasks:
        given, asked = _names_in(texts.get(sheet.path, "") for sheet in task.sheets)
        sheets = [outlines[each.path] for each in task.sheets if each.path in outlines]
        programs = {each.path: outlines[each.path] for each in task.programs if each.path in outlines}
        has_starter = any(each.is_blank or is_named_as_starter(path) for path, each in programs.items())
        for path, program in programs.items():
            name = path.name.casefold()
            if name in given or _is_for_students(path, program, sheets):
                continue
            if is_done_alone(path) and is_named_as_task(path):
                is_work = True
            else:
                is_alone = is_done_alone(path) and len(programs) <= PROGRAMS_MAX
                is_work = not has_starter and (is_alone or name in asked)
            if is_work:
                found[path] = task.sheets[0].path
    return found


def _tasks_among(files: Iterable[FolderFile]) -> Iterable[_Task]:
    """The files of a task share its number, or else their folder. Private sheets hand nothing out."""
    tasks: dict[object, _Task] = defaultdict(_Task)
    for file in sorted(files, key=lambda each: (not is_named_as_task(each.path), len(each.path.parts))):
        path, kind = file.path, kind_of(file.path, ())
        if not is_coursework(path) or is_for_data(path.parent) or is_private(str(path)):
            continue
        if kind in _SHEETS:
            tasks[task_name(path) or path.parent].sheets.append(file)
        elif kind is Kind.CODE and path.suffix not in _NO_PROGRAMS and not is_test(str(path)):
            tasks[task_name(path) or path.parent].programs.append(file)
    return tasks.values()


def _is_for_students(path: PurePosixPath, program: Outline, sheets: Iterable[Outline]) -> bool:
    """Whether the program has a gap, supports the work, or mostly repeats the code on a sheet."""
    is_on_sheet = any(2 * len(program.lines & each.lines) > len(program.lines) for each in sheets)
    is_named_so = is_named_as_starter(path) or bool(_SUPPORT.search(words_of(path.stem)))
    return program.is_blank or is_named_so or is_on_sheet


def _names_in(texts: Iterable[str]) -> tuple[set[str], set[str]]:
    """Returns the words that follow a link or a word such as "provided", and those that follow one such as
    "submit". "Use io.py" gives a file, and "Use a loop in sum.py" does not."""
    words: dict[str | None, set[str]] = defaultdict(set)
    text = unquote("\n\n".join(texts)).casefold().replace("\\_", "_")
    words["uses"] = {f"{module or package}.py" for module, package in _IMPORT.findall(text)}
    for sentence in _SENTENCE_END.split(text):
        verb = None
        for token in _TOKEN.finditer(sentence):
            verb = token.lastgroup or verb
            words[verb].add(token[0])
            is_last_object = verb == "uses" and not (token.lastgroup or _OBJECT.fullmatch(token[0]))
            if is_last_object or (verb != "asks" and sentence.startswith(")", token.end())):
                verb = None
    return (words["gives"] | words["uses"]) - words["asks"], words["asks"]
