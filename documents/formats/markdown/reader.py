"""CommonMark as blocks."""

import re
from collections.abc import Iterator, Sequence

from markdown_it.rules_block.table import escapedSplit
from markdown_it.token import Token

from documents.addresses import is_external, is_picture
from documents.formats.html import KINDS
from documents.formats.markdown.dialects import INCLUDE, UNSUPPORTED, language_in
from documents.formats.markdown.syntax import NESTING_MAX, markdown_parser
from documents.model import Element, Node, element, within
from documents.text_files import without_control_characters

STYLES_DEEP_MAX = 40
_BLOCKS = {
    "p": "paragraph",
    "ul": "list",
    "ol": "list",
    "li": "item",
    "blockquote": "quote",
    "table": "table",
    "tr": "row",
    "th": "cell",
    "td": "cell",
}
_CHUNK_OPTION = re.compile(r"^#\|.*\n", re.MULTILINE)
_EFFECTS = {"br": "\n", "li": "- ", "/td": " ", "/th": " "}
"""What tags mean for plain text."""


def commonmark_blocks(source: str, *, as_typed: bool = False) -> list[Element]:
    """`as_typed` keeps line breaks, backslashes and tags, for a text that may come from the chat."""
    opened, lines, row = [element("box")], re.split(r"\r\n?|\n", source), ""
    for token in markdown_parser(as_typed=as_typed).parse(source):
        parent = opened[-1]
        if token.tag in {"thead", "tbody"}:
            continue
        if token.type == "tr_open" and token.map:
            row = lines[token.map[0]]
        elif token.type == "tr_close" and len(opened[-2].children) > 1:
            parent.children += _surplus_cells(row, len(parent.children))
        if token.nesting == 1:
            parent.children.append(child := _opened(token))
            opened.append(child)
        elif token.nesting == -1:
            opened.pop()
        elif token.type == "hr":
            parent.children.append(element("rule"))
        elif token.type != "inline":
            parent.children += _code(token, as_typed=as_typed)
        elif parent.kind == "paragraph" and token.content.startswith(("|", "+--")) and "\n" in token.content:
            # A table in another style than that of the parser.
            inner = Element("text", _inline(token.children or [], " "))
            parent.children += [element("code", token.content), *within(inner, "picture")]
        else:
            begins_item = opened[-2].kind == "item" and len(opened[-2].children) == 1
            line_break = "\n" if as_typed else " " if begins_item else element("wrap", " ")
            parent.children += _inline(token.children or [], line_break)
    return [each for each in opened[0].children if isinstance(each, Element)]


def _opened(token: Token) -> Element:
    found = element(_BLOCKS.get(token.tag, "heading"))
    if token.level >= NESTING_MAX - 1:
        found.children.append(element("missing"))  # the parser leaves out what is deeper
    if token.type == "heading_open":
        found.values["level"] = int(token.tag[1])
    elif token.tag == "ol":
        found.values["start"] = int(token.attrs.get("start", 1))
    elif token.tag == "li":
        found.values["marker"] = f"{token.info}{token.markup}" if token.info else "-"
        # It can be the number of an exercise. Authors who want automatic numbers repeat 0 or 1.
        found.values |= {"number": int(token.info)} if int(token.info or 0) > 1 else {}
    elif token.tag == "p":
        found.values = {"is_tight": token.hidden, "lines": token.map}
    elif token.tag == "table":
        found.values["is_data"] = True
    elif found.kind == "cell":
        align = str(token.attrs.get("style", "")).removeprefix("text-align:")
        found.values = {"is_header": token.tag == "th", **({"align": align} if align else {})}
    return found


def _surplus_cells(row: str, columns: int) -> list[Element]:
    """The parser drops the cells beyond those of the header, as after the bar in P(A|B)."""
    cells = escapedSplit(row.lstrip("> \t").removeprefix("|"))[columns:]
    return [element("cell", without_control_characters(each.strip())) for each in cells if each.strip()]


def _code(token: Token, *, as_typed: bool) -> Iterator[Element]:
    """A picture inside indented HTML looks like code to the parser."""
    text = _CHUNK_OPTION.sub("", token.content) if token.info.startswith("{") else token.content
    yield element("code", text.strip("\n"), language=language_in(token.info))
    if token.type == "code_block" and text.lstrip().startswith(("<img", "![")):
        tokens = markdown_parser(as_typed=as_typed).parseInline(text)[0].children or []
        yield from within(Element("text", _inline(tokens, " ")), "picture", "include")


def _inline(tokens: Sequence[Token], line_break: Node) -> list[Node]:
    root = element("text")
    opened: list[tuple[str, Element, str]] = [("", root, "")]
    """Each with its tag, and the text that follows its content."""
    for at, token in enumerate(tokens):
        children = opened[-1][1].children
        if token.type.endswith("_open"):
            if len(opened) <= STYLES_DEEP_MAX:
                before = tokens[at - 1].content[-1:] if at and tokens[at - 1].type == "text" else ""
                after = "".join(each.content for each in tokens[at + 1 : at + 2])
                child, ending = _link(token, before) if token.tag == "a" else _style(token, before, after)
                children.append(child)
                opened.append((token.tag, child, ending))
        elif not token.type.endswith("_close"):
            children += filter(None, [line_break if token.type == "softbreak" else _leaf(token)])
        elif depths := [depth for depth, each in enumerate(opened) if each[0] == token.tag]:
            ending = opened[depths[-1]][2]
            del opened[depths[-1] :]
            opened[-1][1].children += [ending] if ending else []
        elif token.type == "tag_close":
            children.append(element("markup", token.markup, effect=""))
    # A link to a picture shows it too.
    shown = {each.values["address"] for each in within(root, "picture")}
    linked = (each.values["address"] for each in within(root, "reference"))
    pictures = [element("picture", address=each) for each in linked if is_picture(each) and each not in shown]
    return [*root.children, *pictures]


def _link(token: Token, before: str) -> tuple[Element, str]:
    """The element, and the text that follows it. `f[i](x)` is no link."""
    address = without_control_characters(str(token.attrs["href"]))
    if is_external(address):
        return element("link", address=address, is_bare=token.markup == "autolink"), ""
    if token.markup == "role" or re.search("[./#]", address):
        return element("reference", address=address), ""
    if before.isalnum():
        return element("text", "["), f"]({address})"
    # It may name a page, or a label of MyST.
    return element("reference", address=address, is_doubtful=True), ""


def _style(token: Token, before: str, after: str) -> tuple[Element, str]:
    """Neither __init__ nor the stars of 2*3*4 are styles."""
    is_name = token.markup == "__" and re.fullmatch("[a-z_]+", after)
    if is_name or (token.markup == "*" and before.isalnum() and before.isascii()):
        return element("text", token.markup), token.markup
    return element(KINDS.get(token.tag, "bold"), marks="" if token.type == "tag_open" else token.markup), ""


def _leaf(token: Token) -> Node:
    words = without_control_characters(token.content)  # an entity can name one
    if token.type == "image":
        address, title = str(token.attrs["src"]), token.attrs.get("title")
        if title in (INCLUDE, UNSUPPORTED):
            return element("include", address=address, is_supported=title == INCLUDE)
        return element("picture", *_inline(token.children or [], " "), address=address)
    if token.type in {"code", "code_inline"}:
        return element("code" if token.type == "code" else "literal", words)
    if token.type == "formula":
        return element("formula", words, display=token.markup == "$$")
    if token.type == "markup":
        return element("markup", words, effect=_EFFECTS.get(token.tag, ""))
    return "\n" if token.type == "hardbreak" else words
