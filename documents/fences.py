"""The parser for Markdown's fenced blocks. It reads a text once: a block without an end takes the rest.

In a document, fences are lines, as in CommonMark. Authors also use other tools, so a fence may have any
indentation, only a fence ends a block, and the options of a knitr chunk may have backticks.
In a message, a fence can be anywhere in a line, as in chat apps.

A scanner with other tokens includes OPENING, BLOCK or TYPED_BLOCK in its pattern, with re.MULTILINE.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

BACKTICKS = "```"
TILDES = "~~~"
COLONS = ":::"
"""The fence of a MyST directive."""
MARKS = f"(?:{BACKTICKS}++|{TILDES}++|{COLONS}++)"

_LANGUAGE = r"[\w+#-]*+"
_AFTER_OPENING = {
    BACKTICKS: r"(?=[^`\n]*+$| *+\{.*\}[ \t]*+$)",
    TILDES: r"(?!\^)",  # a traceback underlines code with ~~~^^^
    COLONS: r"(?=[ \t]*+\{[\w:-]+\})",
}
_IN_DOCUMENTS = (BACKTICKS, TILDES)
WITH_DIRECTIVES = (*_IN_DOCUMENTS, COLONS)


def _opening(kinds: Iterable[str]) -> str:
    marks = "|".join(f"{kind}++{_AFTER_OPENING[kind]}" for kind in kinds)
    return rf"^(?P<prefix>[ \t>]*+(?:[-*+] ++|\d++[.)] ++)?)(?P<marks>{marks})(?P<info>.*+)\n?"


def _block(kinds: Iterable[str]) -> str:
    closing = r"^[ \t>]*+(?=(?P=marks))(?:`++|~++|:++)[ \t]*+(?=\r?$)"
    return rf"{_opening(kinds)}(?P<body>(?s:.*?))(?P<closing>{closing}|\Z)"


def _typed_block(kinds: Iterable[str]) -> str:
    marks = "|".join(f"{kind}++" for kind in kinds)
    return (
        rf"(?P<prefix>)(?P<marks>{marks})(?:(?P<info>{_LANGUAGE}) *+\n)?"
        r"(?P<body>(?>(?:(?!(?P=marks))(?:`++|~++|[^`~]++))*))(?P<closing>`++|~++|\Z)"
    )


OPENING = _opening(_IN_DOCUMENTS)
BLOCK = _block(_IN_DOCUMENTS)
TYPED_BLOCK = _typed_block([BACKTICKS])
_OPENING_AT_END = re.compile(rf"(?<![`~])(?:{BACKTICKS}++|{TILDES}++){_LANGUAGE}$")


@dataclass(frozen=True, slots=True)
class Fenced:
    start: int
    """In a document, the start of the line."""
    body_end: int
    end: int
    """Before the line break after the closing fence."""
    prefix: str
    """The indentation, and the marks of quotes and of a list item."""
    marks: str
    info: str
    """The language, or whatever else follows the opening fence."""
    body: str
    """As it is written, with its indentation."""

    @property
    def is_closed(self) -> bool:
        return self.body_end < self.end


def blocks(document: str, kinds: Iterable[str] = _IN_DOCUMENTS, start: int = 0) -> Iterator[Fenced]:
    return map(_fenced, re.compile(_block(kinds), re.MULTILINE).finditer(document, start))


def typed_blocks(message: str, kinds: Iterable[str] = (BACKTICKS,)) -> Iterator[Fenced]:
    return map(_fenced, re.finditer(_typed_block(kinds), message))


def _fenced(found: re.Match[str]) -> Fenced:
    prefix, marks, info, body = found.group("prefix", "marks", "info", "body")
    return Fenced(found.start(), found.end("body"), found.end(), prefix, marks, info or "", body)


def closed(found: Iterable[Fenced]) -> Iterator[Fenced]:
    return (block for block in found if block.is_closed)


def split(text: str, found: Iterable[Fenced]) -> Iterator[str | Fenced]:
    """The blocks, and the texts around them, which can be empty."""
    done = 0
    for block in found:
        yield from (text[done : block.start], block)
        done = block.end
    yield text[done:]


def replaced(text: str, found: Iterable[Fenced], replacement: Callable[[Fenced], str]) -> str:
    return "".join(part if isinstance(part, str) else replacement(part) for part in split(text, found))


def lines(text: str, found: Iterable[Fenced]) -> Iterator[tuple[str, bool]]:
    """Each line with its line break, and whether it begins in one of the blocks."""
    ahead, offset = iter(found), 0
    block = next(ahead, None)
    for line in text.splitlines(keepends=True):
        while block and block.end <= offset:
            block = next(ahead, None)
        yield line, block is not None and block.start <= offset
        offset += len(line)


def has_fence(message: str) -> bool:
    return BACKTICKS in message


def starts_with_fence(line: str) -> bool:
    return line.startswith(_IN_DOCUMENTS)


def opening_at_end(line: str) -> int | None:
    """The position of a fence after which the line has at most a language."""
    found = _OPENING_AT_END.search(line)
    return found.start() if found else None


def for_commonmark(document: str) -> str:
    """Removes the backticks in the options of knitr's chunks. CommonMark sees no fence in such a line, and
    would take the text after the chunk for code."""

    def plain(line: re.Match[str]) -> str:
        return line["prefix"] + line["marks"] + document[line.end("marks") : line.end()].replace("`", "")

    return re.sub(_opening([BACKTICKS]), plain, document, flags=re.MULTILINE)


def fenced(code: str, language: str = "") -> str:
    """Writes a block, which no fence in the code can end."""
    marks = max([BACKTICKS, *(f"{run}`" for run in re.findall("`+", code))], key=len)
    return f"{marks}{language}\n{code}\n{marks}"
