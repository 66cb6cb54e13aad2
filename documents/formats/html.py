"""HTML. Some other formats are first converted to it."""

import re
from collections.abc import Iterable

from lxml import etree, html

from documents.formats import Format, Reader
from documents.formulas.markup import formula_text
from documents.hidden.css import hidden_markup, hides_itself, parsed_page, sheets_in
from documents.hidden.markup import filter_html
from documents.model import Element, Node, element, within
from documents.text import COLOUR_CODE, decode

UNSEEN = (
    *("script", "style", "noscript", "template", "nav"),
    *("select", "textarea", "datalist", "noembed", "noframes"),
)
NAVIGATION = etree.XPath(
    " | ".join(
        [
            "//*[@role = 'navigation']",
            "//*[self::div or self::ul][@id = 'toc' and not(contains(@class, 'section'))]",
        ]
        + [
            f"//{tag}[contains(concat(' ', normalize-space(@class), ' '), ' {name} ')]"
            for tag, name in (("span", "mw-editsection"), ("sup", "reference"), ("a", "headerlink"))
        ]
    )
)
"""What wikis and documentation tools add: tables of contents, "[edit]", "[3]" and "¶"."""
KINDS = {
    **dict.fromkeys(("b", "strong"), "bold"),
    **dict.fromkeys(("i", "em"), "italic"),
    **dict.fromkeys(("u", "ins"), "underlined"),
    **dict.fromkeys(("s", "del", "strike"), "struck"),
    **dict.fromkeys(("code", "tt"), "literal"),
    **dict.fromkeys(("abbr", "bdi", "bdo", "big", "cite", "data", "dfn", "font", "kbd", "label"), "text"),
    **dict.fromkeys(("q", "samp", "small", "span", "time", "var", "wbr"), "text"),
    "mark": "highlighted",
    "sub": "below",
    "sup": "above",
    "p": "paragraph",
    "blockquote": "quote",
    "title": "margin",
}
"""The kind of element for each tag that has no values. Unknown tags are boxes."""
MEDIA = frozenset({"svg", "video", "audio", "object", "iframe"})
_MATHJAX = re.compile(r"\\\(((?:(?!\\\().){1,2000}?)\\\)|\\\[((?:(?!(?<!\\)\\\[).){1,2000}?)\\\]", re.DOTALL)
_SPACES = re.compile(r"[ \t\r\n]+")


def html_blocks(text: str, *, without_doubtful: bool = False) -> list[Element]:
    """Leaves out menus and closed tabs. `without_doubtful` also leaves out all that styles may hide, for a
    text that has not passed `filter_html`."""
    text = COLOUR_CODE.sub("", text)
    root = parsed_page(text)
    doubtful = hidden_markup(root, text, sheets_in(text))[0] if without_doubtful else {}
    # Wikipedia hides the markup and shows a picture of the formula.
    for formula in root.xpath("//*[contains(@class, 'mwe-math-')]//math"):
        place = formula.xpath("ancestor::*[contains(@class, 'mwe-math-')]")[0]
        place[:] = [formula]
        place.set("style", "")
    etree.strip_elements(root, *UNSEEN, with_tail=False)
    for markup in [*doubtful, *filter(hides_itself, root.xpath("//*[@hidden or @style]")), *NAVIGATION(root)]:
        if markup.getparent() is not None:
            markup.drop_tree()
    return [element("box", *_content(root))]


def _content(parent: html.HtmlElement) -> list[Node]:
    nodes = _words(parent.text)
    for child in parent:
        nodes += [_leaf(child) or _container(child, _content(child)), *_words(child.tail)]
    return nodes


def _words(text: str | None) -> list[Node]:
    nodes: list[Node] = []
    text, end = _SPACES.sub(" ", text or ""), 0
    for found in _MATHJAX.finditer(text):
        formula = element("formula", found[1] or found[2], display=not found[1], written=found[0])
        nodes += [text[end : found.start()], formula]
        end = found.end()
    return [*nodes, text[end:]] if text else []


def _leaf(markup: html.HtmlElement) -> Node | None:
    if markup.tag == "img":
        source = markup.get("data-equation-content") or markup.get("alt", "").partition("LaTeX: ")[2]
        if source:  # as Canvas exports it
            return element("formula", source, display=False, written=source)
        return element("picture", address=markup.get("src", ""))
    if markup.tag == "math":
        return element("equation", formula_text(markup))
    if markup.tag in {"pre", "code"}:
        for inner in markup.iter("br", "div", "p"):
            inner.tail = "\n" + (inner.tail or "")
        return element("code" if markup.tag == "pre" else "literal", str(markup.text_content()))
    return "\n" if markup.tag == "br" else element("missing") if markup.tag in MEDIA else None


def _container(markup: html.HtmlElement, content: list[Node]) -> Element:
    tag = markup.tag
    if "underline" in markup.get("style", "") and tag != "a":
        content = [element("underlined", *content)]
    found = Element(KINDS.get(tag, "box"), content)
    if tag == "a":
        found = element("link", *content, address=markup.get("href", "").strip())
    elif re.fullmatch("h[1-6]", tag):
        found = element("heading", *content, level=int(tag[1]))
    elif tag == "embed":  # it has no end tag, so the parser puts the following text into it
        found = element("text", element("missing"), *content)
    elif tag == "li":
        found = element("item", *content, marker="-")
    elif tag == "ul":
        found = element("list", *content)
    elif tag == "ol":
        found = element("list", *content, start=_number(markup, "start"))
        for number, item in enumerate(_sorted_out(content, "item")[0], found.values["start"]):
            item.values["marker"] = f"{number}."
    elif tag in {"td", "th"}:
        spans = {"rows": _number(markup, "rowspan"), "columns": _number(markup, "colspan")}
        found = element("cell", *content, is_header=tag == "th", **spans)
    elif tag in {"tr", "table"}:
        # Browsers show a caption, and all that is in no cell, above the table.
        parts, rest = _sorted_out(content, "cell" if tag == "tr" else "row")
        found = element("box", *rest, element("row" if tag == "tr" else tag, *parts))
    return found


def _sorted_out(nodes: Iterable[Node], kind: str) -> tuple[list[Element], list[Node]]:
    """The elements of this kind, also those in boxes, and all other nodes."""
    found: list[Element] = []
    rest: list[Node] = []
    for node in nodes:
        if isinstance(node, str) or node.kind not in {kind, "box"}:
            rest.append(node)
        else:
            inner, others = ([node], []) if node.kind == kind else _sorted_out(node.children, kind)
            found += inner
            rest += others
    return found, rest


def _number(markup: html.HtmlElement, name: str) -> int:
    return int(markup.get(name)) if re.fullmatch("[0-9]{1,6}", markup.get(name, "")) else 1


def _figures(text: str) -> list[Element]:
    return [each for each in within(html_blocks(text)[0], "picture") if each.values["address"]]


def _skim(content: bytes, _pages: int) -> list[Node]:
    """Remark and reveal.js keep the Markdown of their slides in a text area."""
    page = decode(content)
    slides = parsed_page(page).xpath("//textarea[@id = 'source' or @data-template]/text()")
    return [*html_blocks(page), *(f"\n{each}" for each in slides)]


HTML = Reader(
    Format.HTML,
    (".html", ".htm", ".xhtml"),
    lambda content: html_blocks(decode(content)),
    without_hidden=filter_html,
    skim=_skim,
    figures=_figures,
)
