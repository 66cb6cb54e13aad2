"""XML and HTML from files that people send."""

from __future__ import annotations

import re
from collections.abc import Iterable
from html import escape, unescape
from typing import TypeAlias

from lxml import etree

from bot.core.command import BadValue
from bot.core.i18n import _
from bot.quiz_formats.accounting import Line
from bot.quiz_formats.imported import GAP, PICTURE

Element: TypeAlias = etree._Element

_QUESTIONS = frozenset({"question", "item", "bankentry_item", "sourcebank_ref"})
_BLOCKS = frozenset("p div li tr ul ol table blockquote h1 h2 h3 h4 h5 h6".split())  # noqa: SIM905
_MEDIA = frozenset("img svg math video audio object embed iframe".split())  # noqa: SIM905
_EMPHASIS = {"b": "**", "strong": "**", "mark": "**", "i": "*", "em": "*"}
"""Kept only in a text that speaks of it, as in "the word in bold"."""
_MARKS = {**_EMPHASIS, "u": "_", "ins": "_", "s": "~~", "del": "~~", "strike": "~~"}
_BREAK = "\ue000"
"""Marks the edge of an HTML block. Several of them make one line break."""
_TAG = re.compile(r"</\w+>|<br ?/?>|<img\s", re.IGNORECASE)
_LINE_END = re.compile(r"(</(?:t[dhr]|li)>\s*|<(?:tr|ol)>\s*|<\w[^<>]*>)|\n")
"""The group matches where line breaks do not count: in tags, and between cells or items."""
_ENTITY = re.compile(r"&#?\w{1,8};")
_MARKDOWN_CODE = re.compile(r"`[^`]+`")
_CODE_OR_COMMENT = re.compile(r"(?<!`)(`{1,8})(?!`).*?\1|(?P<comment><!--(?:(?!<!--).)*?-->)", re.DOTALL)
_INVISIBLE = re.compile(r"(?<![\w-])(?:display\s*:\s*none|visibility\s*:\s*hidden)", re.IGNORECASE)
_MARKDOWN_MEDIA = re.compile(r"!\[[^][]*\][(\[]|@@PLUGINFILE@@|<(?:img|video|audio|iframe|embed|object)\s")
_NAMES_EMPHASIS = re.compile(r"\b(?:bold|italic|highlighted|fett|kursiv|hervorgehoben)", re.IGNORECASE)


def parse_xml(content: bytes) -> Element:
    """Parses XML and removes the namespaces of its tags. Entities are refused, and no other file is read.
    Raises BadValue."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True, remove_comments=True, remove_pis=True)
    try:
        root = etree.fromstring(content.lstrip(), parser)
    except etree.XMLSyntaxError as error:
        raise BadValue(
            _("The XML has an error in line {line}. Please export the questions again.", line=error.lineno)
        ) from None
    declared = root.getroottree().docinfo.internalDTD
    if (declared is not None and declared.entities()) or next(root.iter(etree.Entity), None) is not None:
        raise BadValue(_("I do not read XML that defines entities. Please export the questions again."))
    for element in root.iter():
        element.tag = str(element.tag).rpartition("}")[2]
    return root


class XmlLines:
    """The lines of all texts in a document. A reader claims them by their elements."""

    def __init__(self, root: Element, file: str, above: int) -> None:
        """`above`: the number of blank lines that `parse_xml` has removed."""
        self.all: list[Line] = []
        self._spans: dict[Element, slice] = {}
        number, starts = 1, []
        for event, element in etree.iterwalk(root, events=("start", "end")):
            if event == "start":
                number = above + element.sourceline if element.sourceline else number
                starts.append(len(self.all))
            elif starts[-1] == len(self.all) and element.tag in _QUESTIONS:
                # Without any text, a question still needs a line to be named by.
                self.all.append(Line(number, f"<{element.tag}>", len(self.all), file))
            if event == "end" and (start := starts.pop()) < len(self.all):
                self._spans[element] = slice(start, len(self.all))
            texts = ((element.text if event == "start" else element.tail) or "").split("\n")
            for at, text in enumerate(texts):
                if text.strip():
                    self.all.append(Line(number + at, text, len(self.all), file))
            number += len(texts) - 1

    def within(self, elements: Iterable[Element]) -> list[Line]:
        return [line for element in elements for line in self.all[self._spans.get(element, slice(0))]]


def moodle_text(text: str, notation: str) -> str:
    """`notation`: html, markdown, plain, or moodle, which is HTML whose line breaks count."""
    if notation == "html":
        return html_text(text)
    if notation == "moodle" and _TAG.search(text):
        return html_text(_LINE_END.sub(lambda match: match[1] or "<br>", text))
    if notation == "moodle":
        return _ENTITY.sub(lambda entity: unescape(entity[0]), text)
    if notation != "markdown":
        return text
    text = without_comments(text)
    return text + PICTURE if _MARKDOWN_MEDIA.search(_MARKDOWN_CODE.sub("", text)) else text


def without_comments(markdown: str) -> str:
    """Removes HTML comments, except in code. A `<!--` without its end is text."""
    return _CODE_OR_COMMENT.sub(lambda found: "" if found["comment"] else found[0], markdown)


def html_text(html: str) -> str:
    """Converts HTML to text, with `code`, _underlining_, link addresses, and PICTURE for media."""
    parser = etree.HTMLParser(encoding="utf-8", remove_comments=True, remove_pis=True)
    root = etree.fromstring(f"<html><body>{html}".encode(), parser)
    for element in root.xpath("body//*[@hidden or @style]"):
        if "hidden" in element.attrib or _INVISIBLE.search(element.get("style", "")):
            element.clear(keep_tail=True)
    if not _NAMES_EMPHASIS.search("".join(map(str, root.itertext()))):
        etree.strip_tags(root, *_EMPHASIS)
    text = re.sub(rf" ?{_BREAK}[{_BREAK} ]*", "\n", _inner(root))
    return re.sub(r"\n{3,}", "\n\n", text.replace("\xa0", " ")).strip()


def _inner(element: Element) -> str:
    parts = [_collapsed(element.text)]
    for place, child in enumerate(element, start=1):
        parts += [_outer(child, place), _collapsed(child.tail)]
    return "".join(parts)


def _collapsed(text: str | None) -> str:
    return re.sub(r"[ \t\r\n]+", " ", text or "")


def _outer(element: Element, place: int) -> str:  # noqa: PLR0911
    tag = str(element.tag)
    if tag in {"script", "style"}:
        return ""
    if tag in _MEDIA:
        # Canvas shows formulas as pictures, and keeps their LaTeX.
        return element.get("data-equation-content") or PICTURE
    if tag in {"pre", "code"}:
        for inner in element.iter("br", "div", "p"):
            inner.tail = "\n" + (inner.tail or "")
        code = "".join(map(str, element.itertext())).strip("\r\n").rstrip()
        if tag == "pre" or "\n" in code:
            return f"{_BREAK}```\n{code}\n```{_BREAK}"
        return f"`{code}`" if code else ""
    text = _inner(element)
    if tag == "a":
        return _link(text, element.get("href", "").strip())
    mark = "_" if "underline" in element.get("style", "") else _MARKS.get(tag, "")
    if mark and (words := text.strip(f"{_BREAK} \xa0")):
        text = text.replace(words, f"{mark}{words}{mark}", 1)
    elif mark == "_" and text.count("\xa0") > 1:
        text = GAP
    if tag in {"sup", "sub"} and text.strip():
        return ("^" if tag == "sup" else "_") + (text if re.fullmatch(r"-?\w+", text) else f"({text})")
    if tag in {"td", "th"}:
        return text.strip(f"{_BREAK} ") + (" | " if element.getnext() is not None else "")
    if tag == "li":
        is_numbered = element.getparent().tag == "ol"
        text = (f"({place}) " if is_numbered else "· ") + text.lstrip(f"{_BREAK} ")
    return f"{_BREAK}{text}{_BREAK}" if tag in _BLOCKS or tag == "br" else text


def _link(text: str, address: str) -> str:
    if not text.strip() or not address or address.startswith("#") or address == text.strip():
        return text
    # Any other address is a file of the other system.
    return f"{text} ({address})" if address.startswith(("http:", "https:", "mailto:")) else text + PICTURE


def inner_xml(element: Element) -> str:
    return escape(element.text or "") + "".join(
        etree.tostring(child, encoding="unicode") for child in element
    )
