"""Tells whether the answers in a notebook are still blank, as in a starter, or filled in.

A notebook is a Jupyter file, or Markdown with chunks of code. It is divided into tasks, and each task is
judged by the cells below it. Outputs alone say nothing: lectures have them, and so has the code that a
starter gives.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from itertools import pairwise

from documents import fences
from documents.formats import Format, format_of
from documents.hidden.code import options_of
from documents.solution_sections import EXERCISE, TITLE_LINES, Genre, genre_of
from documents.text import with_line_feeds
from documents.text_files import readable
from documents.visible_lines import Line, visible_lines
lazy from documents.formats.notebook.cells import Source, sources_of

LINE_CHARACTERS_MAX = 500
PLACEHOLDER_WORDS_MAX = 12

_HANDED_IN = re.compile(
    r"(?i)(?<![a-z])(?:hw|homework|pset|problem.?set|assignment|exam|midterm|quiz|hausaufgabe|klausur|devoir)"
    r"s?(?![a-z])"
)
"""Work that students do alone. A lab or a discussion often shows its code instead."""
_PLACEHOLDER = re.compile(
    r"(?i)\b(?:your|ihre?|deine?|votre) (?:\w+ )?(?:code|answers?|solution|response|work|implementation"
    r"|antwort|lösung|réponse)\b[^.\n]{0,20}\b(?:here|below|hier|ici)\b"
    r"|\b(?:code|answers?|solution|response|text|narrative)(?: goes| starts)? here\b"
    r"|^\W*+(?:your (?:code|answer|solution|turn)\W*+$|to.?do\b|fixme\b|fill (?:me |this )?in\b)"
)
_GAP = re.compile(
    r"(?<![\w.\[])(?<!, )(?:\.{3}|…)(?![\w\].])|, \.{3}\)|(?<!\w)_{3,}|\?{2,}|(?:^|:)\s*+pass$|NotImplemented"
    r"|\b(?:FILL_?(?:ME_?)?IN|FIXME|TODO|XXX+)\b|(?:(?<![=!<>])=|<-)$|UnsupportedOperationException"
    r"|\b(?:todo|unimplemented)!"
)
_EMPTY_VALUE = re.compile(r"(?:=|<-|\breturn) ?(?:None|NULL|NA|nothing|null|0|\"\"|\[\]);?$")
"""A gap only beside a placeholder."""
_COMMENT = re.compile(r"(?:^|(?<=\s))(?:#|// |-- |/\*).*")
_DISABLED_CODE = re.compile(r"(?m)^# ?(?:[\w.]++\(.*\)$|\w++ = \S)")
_STRING = re.compile(r"""(?s:("{3}|'{3}).*?(?:\1|\Z))|"[^"\n]*+"|'[^'\n]*+'""")
_PREPARATION = re.compile(
    r"\s*+(?:[%!?@]|[)\]}]++,?$|(?:import|from|using|assert\w*)\b|return(?: \w++)?$|\"\"$"
    r"|(?:def|class)\b(?!.*\): *+\w)"
    r"|(?:\w++::?:?)?(?:library|require|opts_\w++\$set|options|set\.seed|data|load|source|theme_set)\("
    r"|.*\b(?:read[_.]\w++|load\w*+|check\w*+|grade\w*+|export|Notebook|seed|filterwarnings|style\.use"
    r"|head|info|glimpse|mount|show|install\.packages|include_graphics|Image)\(|.*\brcParams\b)"
)
"""Code that loads libraries and data, checks an answer, or only frames one."""
_GIVEN = re.compile(
    r"(?i)\b(?:do not|don.t) (?:\w+ or )?(?:change|edit|modify|alter|delete|touch)\b"
    r"|\b(?:run|execute) (?:this|the (?:\w+ ){0,2}(?:cells?|code|chunks?))\b"
    r"|\b(?:following|this|provided|starter|helper|example) (?:\w+ )?(?:code|cell|chunk|snippet|function)s?\b"
    r"|\b(?:code|cell|chunk|function)s? below\b|\bfor example:|\bwe (?:have )?provide|^\W*+tests?\b",
    re.MULTILINE,
)
_TASK = re.compile(
    rf"(?i)[\W\d_]*+(?:{EXERCISE}|(?:problem|question|task|q) ?\d|(?:question|task|your turn)\W*+$)"
    r"|.{0,200}[(\[]\d+(?:\.\d+)? ?(?:points?|pts?|marks?|punkte?)\.?[)\]]"
)
_REQUEST = re.compile(
    r"(?:^|[.:,)] )[\W\d_]*+(?:Write|Implement|Compute|Calculate|Find|Plot|Create|Make|Fit|Determine|Explain"
    r"|Describe|Estimate|Complete|Fill|Solve|Show|Derive|Compare|Define|Use|Using|Build|Print|Repeat)\b"
    r"|\?[\W_]*+$"
)
_CHUNK = re.compile(r" *\{(?:r|python|julia|sql|stan|code-cell|webr(?:-r)?)\b", re.IGNORECASE)


class Answers(Enum):
    BLANK = auto()
    """The file has places for answers, and they are empty."""
    FILLED_IN = auto()
    UNKNOWN = auto()
    """It has no places for answers, or its format does not show them."""


class _Cell(Enum):
    GAP = auto()
    """A placeholder without an answer, or code with a gap."""
    EMPTY = auto()
    """A place for an answer, or a spare cell."""
    ANSWERED = auto()
    """A placeholder with an answer that has run."""
    WORK = auto()
    """Complete code, which is an answer or an example."""
    GIVEN = auto()


@dataclass(slots=True)
class _Task:
    is_labelled: bool = False
    """It has a label such as "Exercise 2", or points."""
    asks: bool = False
    cells: list[_Cell] = field(default_factory=list)

    @property
    def blankness(self) -> float:
        """1 if its answer is missing, and less if its empty cell may be a spare one."""
        if _Cell.GAP in self.cells:
            return 1
        if _Cell.EMPTY not in self.cells or _Cell.ANSWERED in self.cells:
            return 0
        return 0.5 if _Cell.WORK in self.cells else 1


def answers_in(name: str, content: bytes, *, is_task: bool = False) -> Answers:
    """Judges the students' copy of a file. `name` may have folders. `is_task`: the file belongs to an
    assignment, whatever it is called."""
    format_ = format_of(name)
    if format_ not in {Format.CODE, Format.MARKDOWN, Format.NOTEBOOK}:
        return Answers.UNKNOWN
    text = with_line_feeds(readable(content))
    if format_ is Format.CODE:
        return Answers.BLANK if _has_gap(text) or _placeholder_in(text) else Answers.UNKNOWN
    cells = _cells_of(format_, text)
    if not any(cell.is_code for cell in cells):
        return Answers.UNKNOWN
    lines = list(visible_lines(cell.text for cell in cells if not cell.is_code))
    genre = Genre.SHEET if is_task else genre_of(name, lines)
    is_handed_in = genre is Genre.SHEET and _is_handed_in(name, lines)
    has_run = any(cell.has_output for cell in cells)
    return _verdict(list(_tasks(cells)), genre, is_handed_in=is_handed_in, has_run=has_run)


def _is_handed_in(name: str, lines: Sequence[Line]) -> bool:
    titles = [line.text for line in lines[:TITLE_LINES] if line.level]
    return any(map(_HANDED_IN.search, [name, *titles[:1]]))


def _verdict(tasks: Sequence[_Task], genre: Genre, *, is_handed_in: bool, has_run: bool) -> Answers:
    """Weighs the tasks with an answer against those without, because a starter has examples too."""
    blank = sum(task.blankness for task in tasks) + _unanswered(tasks) / 2
    closed = [task for task in tasks if not task.blankness]
    answered = sum(_Cell.ANSWERED in task.cells for task in closed)
    worked = [task for task in closed if _Cell.WORK in task.cells and _Cell.ANSWERED not in task.cells]
    labelled = sum(task.is_labelled for task in worked)
    if genre is Genre.LECTURE:
        is_filled_in = False  # a lecture solves its own exercises
    elif answered > blank / 2:
        is_filled_in = True
    elif is_handed_in and has_run and not any(task.blankness for task in tasks):
        is_filled_in = len(worked) > blank
    elif is_handed_in:
        asked = sum(task.is_labelled or task.asks for task in worked)
        is_filled_in = answered + asked > max(blank, 0 if labelled else 1)
    else:
        is_filled_in = genre is Genre.SHEET and answered + labelled > max(2 * blank, 1)
    if is_filled_in:
        return Answers.FILLED_IN
    return Answers.BLANK if blank else Answers.UNKNOWN


def _unanswered(tasks: Sequence[_Task]) -> int:
    """Counts the labelled tasks without code of their own. One answer can follow several of them."""
    count = waiting = 0
    for task in tasks:
        if {_Cell.WORK, _Cell.ANSWERED}.intersection(task.cells):
            count, waiting = count + min(waiting, 1), 0
        elif task.is_labelled and not task.blankness:
            waiting += 1
    return count + waiting


def _cells_of(format_: str | None, text: str) -> list[Source]:
    if format_ is Format.MARKDOWN:
        chunks = (block for block in fences.blocks(text) if _CHUNK.match(block.info))
        parts = fences.split(text, chunks)
        return [
            Source(part, is_code=False) if isinstance(part, str) else Source(part.body, is_code=True)
            for part in parts
            if isinstance(part, str) or _is_evaluated(part) or _has_gap(part.body)
        ]
    try:
        return sources_of(text)
    except ValueError:
        return []


def _is_evaluated(chunk: fences.Fenced) -> bool:
    return options_of(chunk.body, chunk.info).get("eval", "").lower() not in {"false", "f"}


def _tasks(cells: Sequence[Source]) -> Iterator[_Task]:
    """A task begins at a label, or at a request or a heading that follows the cells of the task before."""
    task, introduction = _Task(), ""
    for cell in _without_empty_end(cells):
        if cell.is_code:
            task.cells.append(_kind_of(cell, introduction))
            introduction = ""
            continue
        lines = list(visible_lines([cell.text]))
        for at, line in enumerate(lines):
            is_labelled, asks = bool(_TASK.match(line.text)), bool(_REQUEST.search(line.text))
            if _is_placeholder(line.text):
                is_answered = at == 0 and len(lines) > 1 and not any(map(_begins_task, lines[1:]))
                task.cells.append(_Cell.WORK if is_answered else _Cell.GAP)
                continue
            if is_labelled or (task.cells and (asks or line.level)):
                yield task
                task = _Task(is_labelled or (task.is_labelled and not line.level))
            task.asks |= asks
        introduction = "\n".join(line.text for line in lines[-2:])
    yield task


def _begins_task(line: Line) -> bool:
    return bool(line.level or _TASK.match(line.text) or _REQUEST.search(line.text))


def _without_empty_end(cells: Sequence[Source]) -> Sequence[Source]:
    """Jupyter adds an empty cell when the last one is run."""
    end = len(cells)
    while end and not cells[end - 1].text.strip():
        end -= 1
    return cells[:end] if end and cells[end - 1].is_code else cells


def _kind_of(cell: Source, introduction: str) -> _Cell:
    statements = _statements(cell.text)
    has_work = not all(map(_PREPARATION.match, statements))
    if _has_gap(cell.text):
        return _Cell.GAP
    if _placeholder_in(cell.text):
        if not has_work or _empty_value_in(cell.text):
            return _Cell.GAP
        # Without a result, the code can be the frame around the gap.
        return _Cell.ANSWERED if cell.has_output else _Cell.EMPTY if _ends_open(cell.text) else _Cell.GIVEN
    if not statements:
        return _Cell.GIVEN if _DISABLED_CODE.search(cell.text) else _Cell.EMPTY
    comments = "\n".join(_COMMENT.findall(cell.text))
    return _Cell.WORK if has_work and not _GIVEN.search(f"{introduction}\n{comments}") else _Cell.GIVEN


def _statements(code: str) -> list[str]:
    """The lines without comments, and with empty strings."""
    lines = _COMMENT.sub("", _STRING.sub('""', code)).split("\n")
    return [line.rstrip()[:LINE_CHARACTERS_MAX] for line in lines if line.strip()]


def _has_gap(code: str) -> bool:
    return '"..."' in code or any(map(_GAP.search, _statements(code)))


def _placeholder_in(code: str) -> bool:
    return any(_PLACEHOLDER.search(comment[:LINE_CHARACTERS_MAX]) for comment in _COMMENT.findall(code))


def _empty_value_in(code: str) -> bool:
    return any(map(_EMPTY_VALUE.search, _statements(code)))


def _ends_open(code: str) -> bool:
    """Whether no code follows a placeholder directly."""
    lines = [*code.split("\n"), ""]
    return any(_placeholder_in(line) and not _statements(after) for line, after in pairwise(lines))


def _is_placeholder(line: str) -> bool:
    return len(line.split()) <= PLACEHOLDER_WORDS_MAX and bool(_PLACEHOLDER.search(line.strip("*_")))
