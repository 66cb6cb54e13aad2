"""Counts the places in a program or a notebook that are left for students, and those that are filled in."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from bot.course_folder.first_pages import MARKUP_BYTES_MAX
from bot.course_folder.folder import FolderFile
from documents.errors import CannotCheck
from documents.formats import Format, format_of
from documents.formats.notebook.cells import Source, sources_of
from documents.student_copy import student_file

LINE_CHARACTERS_MAX = 500

_VERBS = (
    "write|implement|compute|calculate|find|show|prove|explain|describe|derive|determine|solve|plot|sketch|draw"
    "|create|complete|fill|give|state|evaluate|estimate|compare|submit|answer|verify|discuss|design|build|make"
    "|modify|identify|convert|construct|choose|read|run|use|try|add|list|do|download|print|define|fix|apply"
    "|count|classify|simplify|analy[sz]e|simulate|summari[sz]e|translate|justify|interpret|measure"
)
REQUEST = re.compile(
    rf"(?:^[\W\d_]{{0,12}}+(?:\w[.)] )?|[.:,)\]] |\b(?:please|then|now) )(?:{_VERBS})\b(?![.(=_])"
    r"|\w[ $)]?\?(?!\w)|\b(?:you|your|due|\w+en sie|\d ?(?:points|pts|marks|punkte))\b",
    re.IGNORECASE | re.MULTILINE,
)
"""A sentence that asks the reader something, or tells them what to do."""
_EXERCISE = re.compile(
    r"^[\W_]*+(?:(?:\w++ ){0,2}(?:exercises?|aufgaben?)\b|(?:question|task|problem|q) ?\d|your turn|try it)"
    r"|(?:^[\W\d_]{0,12}+(?:\w[.)] )?|[.:] )(?:write|implement|complete) (?:\w++ ){0,3}"
    r"(?:function|program|code|class|method|query|loop|script)",
    re.IGNORECASE | re.MULTILINE,
)
_MARK = re.compile(
    r"\b(?:to ?-?do|fixme|fill (?:in|me|this|out)|your (?:\w+ ){1,3}(?:here|below)|(?:implement|complete) "
    r"(?:me|this|the)|(?:code|solution|answer) (?:goes |starts )?(?:here|below))\b",
    re.IGNORECASE,
)
_BLANK = re.compile(
    r"^\s*+(?:pass|\.\.\.)\s*+(?:#.*)?$|(?:=|<-|return) *+(?:\.\.\.|\?|#|$)|(?<!\w)___|\?\?\?|= undefined$"
    r"|(?i:not ?(?:yet )?implemented|unimplemented|\btodo!|failwith|\bsorry$|\badmitted\.)"
)
_COMMENT = re.compile(r"\s*+(?:#(?!include|define)|//|--|%|;|\(\*|<!--)")
_LONG_COMMENT = re.compile(r"""("{3}|'{3}).*?(?:\1|\Z)|/\*[\s*].*?(?:\*/|\Z)""", re.DOTALL)
_BORDER = re.compile(
    r"\s*+(?:$|[})\]]|(?:end|def|class|function|public|private|static|void|fn|func|import|from|library)\b"
    r'|return\b ?(?:-?\w++|""|\[\])?;?\s*+(?:$|#|//))'
)
"""A line that is empty, or begins or ends a block."""
_STAND_IN = re.compile(
    r'[\w,\s]++(?:=|<-) *+(?:None|null|NULL|nil|NA|[Ff]alse|-?[01]|""|\[\]);?\s*+(?:$|#|//)'
)
"""It stands in for a result, or begins a solution. The next line tells which."""
_ASSIGNMENT_WITH_COMMENT = re.compile(r"[\w\s.,*\[\]]++(?:[-+*/]?=|<-)[^#/]*+(?:#|//)")
_CHUNK = re.compile(r"^```+ ?\{[a-zA-Z].*\n((?>(?:(?!```).*\n)*))```", re.MULTILINE)
_CHUNK_OPTIONS = re.compile(r"^```+ ?\{[a-zA-Z].*", re.MULTILINE)
_EXAMPLE = re.compile(r"\binclude ?= ?F|^[^=]*?(?i:(?<![a-z])(?:hint|help|example|setup)(?![a-z]))")
"""In the options of a chunk that students get: it only prepares, or its label calls it a help."""
_BEFORE_EXAMPLE = re.compile(r"(?im)(?:for example|^[*_ ]*+example)\W*+\Z")


@dataclass(slots=True)
class Gaps:
    open: int = 0
    filled: int = 0
    """Marks such as TODO, and exercises, that code follows."""
    outputs: int = 0
    """The cells with a stored result."""
    code_lines: int = 0
    has_prose: bool = False
    only_examples: bool = False
    """Whether all its code is in chunks of R Markdown or Quarto that are marked as examples."""


def gaps_in(file: FolderFile) -> Gaps | None:
    """Counts in the version for students. None if the file is not a program or a notebook."""
    format_ = format_of(file.path.name)
    if format_ not in {Format.CODE, Format.NOTEBOOK, Format.MARKDOWN}:
        return None
    try:
        text = student_file(format_, file.read()).content.decode(errors="replace").replace("\r\n", "\n")
        cells = list(_cells(format_, text))
    except (CannotCheck, ValueError):
        return None
    if not any(cell.is_code for cell in cells):
        return None
    only_examples = format_ is Format.MARKDOWN and all(map(_is_example, _CHUNK_OPTIONS.finditer(text)))
    return replace(_count(cells), only_examples=only_examples)


def _is_example(chunk: re.Match[str]) -> bool:
    """That a chunk is not run proves nothing: solutions are written that way too."""
    start = chunk.start()
    before = _BEFORE_EXAMPLE.search(chunk.string, max(0, start - LINE_CHARACTERS_MAX), start)
    return bool(before or _EXAMPLE.search(chunk[0]))


def _cells(format_: str | None, text: str) -> Iterator[Source]:
    if format_ is Format.CODE:
        yield Source(text[:MARKUP_BYTES_MAX], is_code=True)
    elif format_ is Format.NOTEBOOK:
        yield from sources_of(text)
    else:
        for place, part in enumerate(_CHUNK.split(text[:MARKUP_BYTES_MAX])):
            yield Source(part, is_code=place % 2 == 1)


def _count(cells: list[Source]) -> Gaps:
    gaps, is_asked, follows_text = Gaps(), False, False
    for cell in cells:
        if not cell.is_code:
            is_asked = is_asked or bool(_EXERCISE.search(cell.text))
            follows_text = follows_text or bool(cell.text.strip())
            gaps.has_prose |= follows_text
            continue
        text = _LONG_COMMENT.sub(lambda found: f"# {' '.join(found[0].split())}", cell.text)
        lines = [line[:LINE_CHARACTERS_MAX] for line in text.splitlines()]
        code_lines = sum(bool(line.strip()) and not _COMMENT.match(line) for line in lines)
        left, filled = _marks(lines)
        if cell.has_output and code_lines:
            left = 0  # it has run
        elif not code_lines:
            # Jupyter adds an empty cell after the last one that has run.
            left = int(follows_text or left > 0)
        gaps.open += left
        gaps.filled += filled or (is_asked and not left and code_lines > 0)
        gaps.outputs += cell.has_output
        gaps.code_lines += code_lines
        is_asked = follows_text = False
    return gaps


def _marks(lines: list[str]) -> tuple[int, int]:
    """The open gaps, and the marks that have code before them in their line, or directly below."""
    left = filled = 0
    is_marked = False
    for line in (*lines, ""):
        if _BLANK.search(line) and not _COMMENT.match(line):
            left, is_marked = left + 1, False
        elif _MARK.search(line) and _ASSIGNMENT_WITH_COMMENT.match(line) and not _STAND_IN.match(line):
            filled, is_marked = filled + 1, False
        elif _COMMENT.match(line) or _MARK.search(line):
            is_marked = is_marked or bool(_MARK.search(line)) or "???" in line
        elif is_marked and not _STAND_IN.match(line):
            is_open, is_marked = bool(_BORDER.match(line)), False
            left, filled = left + is_open, filled + (not is_open)
    return left, filled
