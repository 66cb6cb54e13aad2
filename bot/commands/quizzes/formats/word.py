"""The text of a Word document, with the numbers, letters and bullets of its lists."""

from __future__ import annotations

from collections.abc import Iterator
from string import ascii_lowercase

from bot.commands.quizzes.formats.found import PICTURE
from bot.commands.quizzes.formats.markup import Element

_WORD = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_SIGNS = {"tab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_NO_TEXT = ("drawing", "pict", "object", "oMath")


def word_text(document: Element, numbering: Element | None) -> str:
    return "\n".join(_lines(document, {} if numbering is None else _list_formats(numbering)))


def _value(element: Element, path: str) -> str:
    child = element.find(path)
    return "" if child is None else child.get(f"{_WORD}val", "")


def _list_formats(numbering: Element) -> dict[tuple[str, str], str]:
    """By the id of the list and the level."""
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
    for paragraph in document.iter("p"):
        if next(paragraph.iterancestors("p"), None) is not None:
            continue
        text = "".join(map(_text, paragraph.iter("r", "oMath")))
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


def _text(run: Element) -> str:
    if run.tag == "oMath" or next(run.iter(*_NO_TEXT), None) is not None:
        return PICTURE
    if run.find("rPr/vanish") is not None or next(run.iterancestors("oMath", "moveFrom"), None) is not None:
        return ""
    text = "".join(part.text or "" if part.tag == "t" else _SIGNS.get(str(part.tag), "") for part in run)
    return {"superscript": "^", "subscript": "_"}.get(_value(run, "rPr/vertAlign"), "") + text
