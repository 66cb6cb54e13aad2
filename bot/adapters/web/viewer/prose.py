"""The parts of a text, which the chat's reader finds, as elements."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from urllib.parse import unquote

from markdown_it.rules_block.table import escapedSplit
from markdown_it.token import Token

from bot.adapters.web.viewer.elements import Element, Node, element, note
from bot.adapters.web.viewer.highlighting import code_element
from bot.adapters.web.viewer.tables import output_table
from bot.core.i18n import _
from bot.core.phrases import excerpt
from bot.core.richtext import without_control_characters
from bot.reading.blocks import Block, Kind, picture_block
from bot.reading.display import INLINE_PICTURE
from bot.reading.markdown import Markdown, code_blocks, image_block, is_drawn_table, links_to_file
from documents.addresses import is_external, is_picture, is_web_address
from documents.formats.notebook.reader import Output, Part
from protos.limits import PATH_CHARACTERS_MAX

INLINE_PICTURES_CHARACTERS_MAX = 8_000_000
OUTPUT_CHARACTERS_MAX = 20_000
NESTING_MAX = 40
"""Of styles within a paragraph."""

_BLOCKS = {
    "p": "paragraph",
    "ul": "list",
    "li": "item",
    "blockquote": "quote",
    "table": "table",
    "tr": "row",
    "th": "cell",
    "td": "cell",
}
_STYLES = {
    **dict.fromkeys(("strong", "b", "h1", "h2", "h3", "h4", "h5", "h6"), "bold"),
    **dict.fromkeys(("em", "i"), "italic"),
    **dict.fromkeys(("code", "tt"), "literal"),
    "s": "struck",
    "sub": "below",
    "sup": "above",
}


class Prose:
    """Converts the parts of one text, and notes the addresses of the other files that it names."""

    def __init__(self, packed_picture: Callable[[str], str] | None = None) -> None:
        """`packed_picture` is for a text in an archive: the `data:` address of a picture in it, if any."""
        self.includes: list[str] = []
        self.pictures: list[str] = []
        self.links: list[str] = []
        self._packed_picture = packed_picture
        self._room = INLINE_PICTURES_CHARACTERS_MAX

    def convert(self, parts: Sequence[Part]) -> Element:
        root = element("prose")
        for part in parts:
            if isinstance(part, Markdown):
                root.children += self._markdown(part)
            elif isinstance(part, Output):
                root.children.append(element("output", *self._output(part)))
            elif part.text.plain.strip():
                root.children.append(self._block(part))
        return root

    def _output(self, output: Output) -> list[Node]:
        if table := output_table(output.html):
            return [table[0], *([note(_("The rest is in the file."))] if table[1] else [])]
        if output.markdown:
            return self._markdown(Markdown(output.markdown))
        if output.text:
            is_long = len(output.text) > OUTPUT_CHARACTERS_MAX
            return [code_element(excerpt(output.text, OUTPUT_CHARACTERS_MAX) if is_long else output.text, "")]
        if output.block.kind is Kind.PICTURE:
            return [self._picture(output.block)]
        return [note(output.block.text.plain)] if output.block.text.plain else []

    def _block(self, block: Block) -> Element:
        text = block.text.plain
        match block.kind:
            case Kind.HEADING:
                return element("heading", text, level=1)
            case Kind.CODE:
                return code_element(text, block.text.spans[0].detail)
            case Kind.PICTURE:
                return self._picture(block)
            case Kind.INCLUDE:
                self.includes += [block.address] if block.address else []
                return element("note", self._link(block.links[0], text))
        return element("typed", text)

    def _picture(self, block: Block) -> Element:
        label, address = block.text.plain, block.address
        if self._packed_picture and self._room > 0 and not is_external(address):
            address = self._packed_picture(address) or address
        if not INLINE_PICTURE.match(address):
            self.pictures.append(address := address[:PATH_CHARACTERS_MAX])
            return element("picture", label=label, address=address)
        self._room -= len(address)
        if self._room < 0:
            return note(_("This picture is only in the original file."))
        return element("picture", label=label, data=address)

    def _link(self, address: str, *children: Node) -> Element:
        """A link within the course. The page shows it as text unless the address leads to an item."""
        self.links.append(address := address[:PATH_CHARACTERS_MAX])
        return element("reference", *children, address=address)

    def _markdown(self, text: Markdown) -> list[Node]:
        opened, lines, row = [element("prose")], re.split(r"\r\n?|\n", text.source), ""
        for token in text.tokens():
            parent = opened[-1]
            if token.hidden or token.tag in {"thead", "tbody"}:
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
                blocks = code_blocks(token, as_typed=text.as_typed)
                parent.children += [self._block(each) for each in blocks if each.text.plain.strip()]
            elif parent.kind == "paragraph" and is_drawn_table(token) and "\n" in token.content:
                parent.children.append(code_element(token.content, ""))
            else:
                parent.children += self._inline(token.children or [], text)
        return opened[0].children

    def _inline(self, tokens: Sequence[Token], text: Markdown) -> list[Node]:
        root = element("paragraph")
        opened: list[tuple[str, Element, str]] = [("", root, "")]
        """Each with its tag, and the text that follows its content."""
        linked_pictures = []
        for before, token in zip([None, *tokens], tokens, strict=False):
            children = opened[-1][1].children
            if token.type.endswith("_open"):
                if len(opened) <= NESTING_MAX:
                    child, ending = self._opened_inline(token, before)
                    children.append(child)
                    opened.append((token.tag, child, ending))
                    linked_pictures += [address] if is_picture(address := _file_address(token)) else []
            elif not token.type.endswith("_close"):
                children += self._leaf(token, text)
            elif depths := [depth for depth, each in enumerate(opened) if each[0] == token.tag]:
                ending = opened[depths[-1]][2]
                del opened[depths[-1] :]
                opened[-1][1].children += [ending] if ending else []
            elif token.type == "tag_close":
                children.append(token.markup)
        # As in the chat, a link to a picture shows it too.
        shown = {str(token.attrs["src"]) for token in tokens if token.type == "image"}
        return [
            *root.children,
            *(self._block(picture_block(each)) for each in linked_pictures if each not in shown),
        ]

    def _opened_inline(self, token: Token, before: Token | None) -> tuple[Element, str]:
        """The element, and the text that follows it."""
        if token.type == "link_open":
            address = without_control_characters(str(token.attrs["href"]))
            if is_web_address(address):
                return element("link", address=address), ""
            if address.startswith("#"):
                return element("jump", address=unquote(address[1:])), ""
            if links_to_file(token):
                return self._link(address), ""
            return (
                (element("text"), "")
                if token.markup == "autolink"
                else (element("text", "["), f"]({address})")
            )
        # Neither __init__ nor the stars of 2*3*4 are styles.
        follows_word = before is not None and before.type == "text" and before.content[-1:].isalnum()
        if token.markup == "__" or (token.markup == "*" and follows_word):
            return element("text", token.markup), token.markup
        return element(_STYLES[token.tag]), ""

    def _leaf(self, token: Token, text: Markdown) -> Iterator[Node]:
        words = without_control_characters(token.content)  # an entity can name one
        if token.type == "hardbreak" or (token.type == "softbreak" and text.as_typed):
            yield "\n"
        elif token.type == "softbreak":
            yield " "
        elif token.type == "code_inline":
            yield element("literal", words)
        elif token.type == "formula":
            yield element("formula", words, display=token.markup == "$$")
        elif token.type != "image":
            yield from [words] if words else []
        elif (block := text.with_attachment(image_block(token))).kind is not Kind.TEXT:
            yield self._block(block)
        else:  # on another server, which must not learn who reads the text
            address = str(token.attrs["src"])
            label = block.text.plain.removesuffix(f" ({address})")
            yield element("link", label, address=address) if is_web_address(address) else block.text.plain


def _opened(token: Token) -> Element:
    if token.type == "heading_open":
        return element("heading", level=int(token.tag[1]))
    if token.type == "ordered_list_open":
        return element("list", start=int(token.attrs.get("start", 1)))
    if token.type == "list_item_open" and int(token.info or 0) > 1:
        # It can be the number of an exercise. Authors who want automatic numbers repeat 0 or 1.
        return element("item", number=int(token.info))
    if align := str(token.attrs.get("style", "")).removeprefix("text-align:"):
        return element("cell", align=align)
    return element(_BLOCKS[token.tag])


def _surplus_cells(row: str, columns: int) -> list[Element]:
    """The parser drops the cells beyond those of the header, as after the bar in P(A|B)."""
    cells = escapedSplit(row.lstrip("> \t").removeprefix("|"))[columns:]
    return [element("cell", without_control_characters(each.strip())) for each in cells if each.strip()]


def _file_address(token: Token) -> str:
    return str(token.attrs["href"]) if token.type == "link_open" and links_to_file(token) else ""
