"""Source code: a section for each definition, with the comment above it, and lines as written."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

from documents.formats import Format, Reader
from documents.hidden.code import filter_source_file
from documents.language.typed_text import dedent
from documents.model import Section
from documents.text import as_written, code, decode

SECTION_LINES_MAX = 80
LINE_CHARACTERS_MAX = 300
"""A longer line is no definition."""
INDENT_MAX = 4
"""The deepest indentation of a definition, which is that of a method."""

_CODE_SUFFIXES = """
    py pyi java kt scala groovy c h cc cpp cxx hh hpp cs go rs swift m js mjs jsx ts tsx vue css scss php rb
    pl lua r jl dart hs ml mli fs ex exs erl clj lisp scm rkt elm lean agda v vhd vhdl sv s asm f f90
    pas adb ads sql sh bash zsh ps1 bat ino pde cu zig nim proto cmake mk
"""
_DEFINITIONS = [
    re.compile(form)
    for form in (
        r"(?:[a-z]+ ){0,4}(?:def|defn|defun|class|struct|interface|enum|trait|record|object|module|impl"
        r"|fn|fun|func|function|sub|procedure) (?:\([^()]*\) )?(\w+)(?![\w ]*;$)",
        r"(?:(?:export|const|let|var) )*([\w.]+) ?(?:=|<-) ?(?:async )?(?:function\b|\([^()]*\) ?=>)",
        r"(?!(?:return|else|new|await|yield|throw|raise|assert|if|elif|while|for|with|print)\b)"
        r"(?:[\w:<>,\[\]]+[ *&]+){1,6}([\w:]+)\([^;{}]*(?:\{.*)?$",
    )
]
_ABOVE_DEFINITION = ("#", "//", "/*", "*", "--", ";", "%", "@")
"""The starts of comments and decorators."""
_WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[^\WA-Z_]+")


def read_code(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    lines = decode(content).expandtabs(4).split("\n")
    names = {0: "", **dict(_definitions(lines))}
    sections = []
    for start, end in pairwise([*names, len(lines)]):
        for first in range(start, end, SECTION_LINES_MAX):
            filled = [at for at in range(first, min(end, first + SECTION_LINES_MAX)) if lines[at].strip()]
            if filled:
                text = dedent("\n".join(line.rstrip() for line in lines[filled[0] : filled[-1] + 1]))
                place = f"lines {filled[0] + 1}-{filled[-1] + 1}"
                sections.append(Section(place, _heading(names[start]), code(text)))
    return sections


def _definitions(lines: Sequence[str]) -> Iterator[tuple[int, str]]:
    """The index of the first line of each definition, and its name."""
    for at, line in enumerate(lines):
        text = line.lstrip()
        if len(line) - len(text) > INDENT_MAX or len(text) > LINE_CHARACTERS_MAX:
            continue
        if found := next(filter(None, (form.match(text.rstrip()) for form in _DEFINITIONS)), None):
            start = at
            while start and lines[start - 1].lstrip().startswith(_ABOVE_DEFINITION):
                start -= 1
            yield start, found[1]


def _heading(name: str) -> str:
    """The name followed by its words, by which students ask: "findMax (find max)"."""
    words = _WORD.findall(name)
    return f"{name} ({' '.join(words).lower()})" if len(words) > 1 else name


CODE = Reader(
    Format.CODE,
    ("makefile", "dockerfile", "cmakelists.txt", *(f".{suffix}" for suffix in _CODE_SUFFIXES.split())),
    read_code,
    without_hidden=filter_source_file,
    skim=as_written,
)
