"""XML and HTML from files that people send."""

import re
from collections.abc import Iterable, Mapping
from html import escape, unescape

from lxml import etree

from bot.content.quiz_formats.accounting import Line
from bot.content.quiz_formats.imported import GAP, PICTURE
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents import fences
from documents.formats.html import html_blocks
from documents.model import BLOCKS, Node, text_of

type Element = etree._Element

_QUESTIONS = frozenset({"question", "item", "bankentry_item", "sourcebank_ref"})
_EMPHASIS = {"bold": "**", "highlighted": "**", "italic": "*"}
"""Kept only in a text that speaks of it, as in "the word in bold"."""
_MARKS = {"underlined": "_", "struck": "~~"}
_BREAK = "\ue000"
"""Marks the edge of an HTML block. Several of them make one line break."""
_CODE_START, _CODE_END = "\ue001", "\ue002"
"""Mark code within a line."""
_TOKEN_BORDER = re.compile(f"{_CODE_END}([ \xa0]*){_CODE_START}")
"""Code that was pasted with its syntax colours has an element for each token."""
_CODE = re.compile(f"{_CODE_START}(\\s*+)([^{_CODE_START}{_CODE_END}]*+){_CODE_END}")
_TAG = re.compile(r"</\w+>|<br ?/?>|<img\s", re.IGNORECASE)
_LINE_END = re.compile(r"(</(?:t[dhr]|li)>\s*|<(?:tr|ol)>\s*|<\w[^<>]*>)|\n")
"""The group matches where line breaks do not count: in tags, and between cells or items."""
_ENTITY = re.compile(r"&#?\w{1,8};")
_MARKDOWN_CODE = re.compile(r"`[^`]+`")
_CODE_OR_COMMENT = re.compile(r"(?<!`)(`{1,8})(?!`).*?\1|(?P<comment><!--(?:(?!<!--).)*?-->)", re.DOTALL)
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
            # An embedded picture can have a hundred thousand lines.
            is_file = event == "start" and element.tag in {"file", "image_base64"}
            for at, text in enumerate([element.get("name", "")] if is_file else texts):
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
    (root,) = html_blocks(f"<html><body>{html}", without_doubtful=True)
    try:
        marks = _MARKS | (_EMPHASIS if _NAMES_EMPHASIS.search(text_of(root)) else {})
        text = re.sub(rf" ?{_BREAK}[{_BREAK} ]*", "\n", _with_backticks(_text(root, marks)))
    except RecursionError:
        return PICTURE
    return re.sub(r"\n{3,}", "\n\n", text.replace("\xa0", " ")).strip()


def _text(node: Node, marks: Mapping[str, str]) -> str:  # noqa: PLR0911
    if isinstance(node, str):
        return node.replace("\n", _BREAK)
    if node.kind in {"picture", "missing", "equation", "formula"}:
        return str(node.values.get("written", PICTURE))
    if node.kind in {"code", "literal"}:
        whole = text_of(node).strip("\r\n")
        code = whole.rstrip()
        if node.kind == "code" or "\n" in code:
            return f"{_BREAK}{fences.fenced(code)}{_BREAK}"
        return f"{_CODE_START}{whole}{_CODE_END}"
    parts = [_text(child, marks) for child in node.children]
    text = " | ".join(each.strip(f"{_BREAK} ") for each in parts) if node.kind == "row" else "".join(parts)
    if node.kind == "link":
        return _link(text, node.values["address"])
    if (mark := marks.get(node.kind)) and (words := text.strip(f"{_BREAK} \xa0")):
        text = text.replace(words, f"{mark}{words}{mark}", 1)
    elif mark == "_" and text.count("\xa0") > 1:
        text = GAP
    if node.kind in {"above", "below"} and text.strip():
        return ("^" if node.kind == "above" else "_") + (
            text if re.fullmatch(r"-?\w+", text) else f"({text})"
        )
    if node.kind == "item":
        number = node.values["marker"].strip("-.")
        text = (f"({number}) " if number else "· ") + text.lstrip(f"{_BREAK} ")
    return f"{_BREAK}{text}{_BREAK}" if node.kind in BLOCKS else text


def _with_backticks(text: str) -> str:
    def quoted(found: re.Match[str]) -> str:
        code = found[2].rstrip()
        return f"{found[1]}`{code}`{found[2][len(code) :]}" if code else found[1]

    return _CODE.sub(quoted, _TOKEN_BORDER.sub(r"\1", text))


def _link(text: str, address: str) -> str:
    if not text.strip() or not address or address.startswith("#") or address == text.strip():
        return text
    # Any other address is a file of the other system.
    return f"{text} ({address})" if address.startswith(("http:", "https:", "mailto:")) else text + PICTURE


def inner_xml(element: Element) -> str:
    return escape(element.text or "") + "".join(
        etree.tostring(child, encoding="unicode") for child in element
    )
