"""LaTeX."""

import re
from collections.abc import Iterator
from unicodedata import normalize

from documents.addresses import ALTERNATIVES
from documents.formats import Format, Reader
from documents.formats.latex.hidden import filter_latex
from documents.model import Element, Section, element
from documents.solution_sections import EXERCISE
from documents.text import decode
lazy from documents.formats.latex.reader import read_latex

_IN_LATEX = re.compile(
    r"\\(includegraphics|input|include|subfile|lstinputlisting)\*?"
    r"(?:<[^<>]*+>)?\s*+(?:\[[^\[\]]*+\]\s*+)?\{([^{}#]++)\}"
)
_GRAPHICS_PATH = re.compile(r"\\graphicspath\s*+\{((?:[\s,]*+\{[^{}]{1,100}\}){1,8})")
_LATEX_TITLE = re.compile(r"\\(?:(?:sub)?title|[lcr]head)\b.*")
_HEADING = re.compile(
    r"\\(chapter|(?:sub){0,2}section|paragraph|frametitle)\*?\{((?>(?:[^{}]|\{[^{}]*+\})*))\}"
)
_LEVELS = ("chapter", "section", "subsection", "subsubsection", "frametitle", "paragraph")
_EXERCISE = re.compile(rf"\\(?:begin\{{)?(question|problem|exercise|(?<=\{{)(?i:{EXERCISE})\w*+)\b")
_ACCENT = re.compile(r"""\\(['"])(?:(\w)|\{(\w)\})""")
_ACCENTS = {"'": "\u0301", '"': "\u0308"}
_LATEX_MARKUP = re.compile(r"\\(?:begin|end|[vh]space\*?|label|\w*style)\{[^{}]*\}|\\[A-Za-z]+\*?|[{}\\~]")


def _read(content: bytes) -> list[Section]:
    return read_latex(content)


def _without_commands(content: bytes, _pages: int) -> list[str]:
    *preamble, body = decode(content).split(r"\begin{document}", 1)
    text = "\n".join([*_LATEX_TITLE.findall("".join(preamble)), body])
    text = _ACCENT.sub(lambda found: normalize("NFC", (found[2] or found[3]) + _ACCENTS[found[1]]), text)
    text = _HEADING.sub(lambda found: f"\n#{'#' * _LEVELS.index(found[1])} {found[2]}\n", text)
    text = _EXERCISE.sub(r"\n\1 1", text)
    return [_LATEX_MARKUP.sub(" ", text)]


def _figures(text: str) -> Iterator[Element]:
    declared = _GRAPHICS_PATH.search(text)
    folders = ["", *re.findall(r"\{(.*?)\}", declared[1] if declared else "")]
    for command, address in _IN_LATEX.findall(text.rpartition(r"\begin{document}")[2]):
        if command == "includegraphics":
            yield element(
                "picture", address=ALTERNATIVES.join(folder + address.strip() for folder in folders)
            )
        else:
            yield element("include", address=address, is_supported=False)


LATEX = Reader(
    Format.LATEX,
    (".tex", ".ltx", ".latex", ".rnw"),
    _read,
    without_hidden=filter_latex,
    skim=_without_commands,
    figures=_figures,
    imports=(f"{__name__}.reader",),
)
