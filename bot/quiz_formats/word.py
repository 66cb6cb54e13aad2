"""The text of a Word document, with the numbers, letters and bullets of its lists."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import groupby
from operator import itemgetter
from string import ascii_lowercase

from bot.quiz_formats.imported import GAP, PICTURE
from bot.quiz_formats.markup import Element

_WORD = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_SIGNS = {"tab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_NO_TEXT = ("drawing", "pict", "object", "oMath")
_LABEL = re.compile(
    r"\s*(?:=|(?:correct )?(?:answer|ans|antwort|lösung) ?:).*|[-*\s]*(?:\[.\]|\(?\w{1,3}[.)]|\w+:)?",
    re.IGNORECASE,
)
"""The start of a line that says what the line is, or all of a line with the answer."""


def word_text(document: Element, numbering: Element | None) -> str:
    return "\n".join(_lines(document, {} if numbering is None else _list_formats(numbering)))


def loses_underlining(document: Element) -> bool:
    return any(_paragraph_text(paragraph)[1] for paragraph in _paragraphs(document))


def _paragraphs(document: Element) -> Iterator[Element]:
    return (each for each in document.iter("p") if next(each.iterancestors("p"), None) is None)


def _value(element: Element, path: str) -> str:
    child = element.find(path)
    return "" if child is None else child.get(f"{_WORD}val", "")


def _list_formats(numbering: Element) -> dict[tuple[str, str], str]:
    """Maps the id and the level of each list to its format, such as "bullet"."""
    lists = {
        each.get(f"{_WORD}abstractNumId"): each.findall("lvl")[:9] for each in numbering.iter("abstractNum")
    }
    return {
        (each.get(f"{_WORD}numId", ""), level.get(f"{_WORD}ilvl", "")): _value(level, "numFmt")
        for each in numbering.iter("num")
        for level in lists.get(_value(each, "abstractNumId"), ())
    }


def _lines(document: Element, formats: dict[tuple[str, str], str]) -> Iterator[str]:
    number = letter = 0
    for paragraph in _paragraphs(document):
        text = _paragraph_text(paragraph)[0]
        style = _value(paragraph, "pPr/pStyle")
        level = (_value(paragraph, "pPr/numPr/numId"), _value(paragraph, "pPr/numPr/ilvl") or "0")
        form = formats.get(level) or {"ListBullet": "bullet", "ListNumber": "decimal"}.get(style, "")
        star, rest = ("*", text[1:].lstrip()) if text.startswith("*") else ("", text)
        if not text.strip():
            yield ""
        elif not form and style.startswith(("Heading", "Title")):
            letter = 0
            yield f"\n## {text}"
        elif form.endswith("Letter"):
            yield f"{star}{ascii_lowercase[letter % 26]}. {rest}"
            letter += 1
        elif form == "bullet":
            yield f"{star or '-'} {rest}"
        else:
            letter = 0
            number += form == "decimal"
            yield f"\n{number}. {text}" if form == "decimal" else text


def _paragraph_text(paragraph: Element) -> tuple[str, bool]:
    """Returns the text with _underlining_, and whether some underlining was dropped. A choice that is
    underlined as a whole would give the answer away."""
    lines, underlined = [], bytearray()
    runs = [(_text(run), _is_underlined(run)) for run in paragraph.iter("r", "oMath")]
    for text, is_underlined in runs:
        underlined += bytes([is_underlined]) * len(text)
    start, is_lost = 0, False
    for line in "".join(text for text, _is_marked in runs).split("\n"):
        flags = underlined[start : start + len(line)]
        lines.append(_with_underlining(line, flags) if any(flags) else line)
        is_lost |= any(flags) and lines[-1] == line
        start += len(line) + 1
    return "\n".join(lines), is_lost


def _is_underlined(run: Element) -> bool:
    return run.find("rPr/u") is not None and _value(run, "rPr/u") != "none"


def _with_underlining(line: str, flags: bytearray) -> str:
    """`flags`: for each character, whether it is underlined."""
    start = label.end() if (label := _LABEL.match(line)) else 0
    if all(flags[at] for at in range(start, len(line)) if line[at].isalnum()):
        return line
    parts = [line[:start]]
    for is_underlined, group in groupby(zip(line[start:], flags[start:], strict=True), key=itemgetter(1)):
        text = "".join(character for character, _flag in group)
        if is_underlined and text != " ":
            text = text.replace(text.strip(), f"_{text.strip()}_") if text.strip() else GAP
        parts.append(text)
    return "".join(parts)


def _text(run: Element) -> str:
    if run.tag == "oMath" or next(run.iter(*_NO_TEXT), None) is not None:
        return PICTURE
    if run.find("rPr/vanish") is not None or next(run.iterancestors("oMath", "moveFrom"), None) is not None:
        return ""
    text = "".join(part.text or "" if part.tag == "t" else _SIGNS.get(str(part.tag), "") for part in run)
    return {"superscript": "^", "subscript": "_"}.get(_value(run, "rPr/vertAlign"), "") + text
