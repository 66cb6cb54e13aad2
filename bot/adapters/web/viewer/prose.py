"""Prepares the blocks of a document for the page."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from urllib.parse import unquote

from bot.adapters.web.viewer.elements import note
from bot.adapters.web.viewer.highlighting import code_element
from bot.adapters.web.viewer.pictures import packed_picture_data
from bot.adapters.web.viewer.tables import output_table
from bot.content.reading.blocks import Block, Kind, picture_label
from bot.content.reading.chat_blocks import caption_of, embedded_block
from bot.content.reading.display import INLINE_PICTURE
from bot.core.i18n import _
from bot.core.phrases import excerpt
from documents.addresses import is_external, is_web_address
from documents.formats.markdown.reader import commonmark_blocks
from documents.model import Element, Node, element, text_of, within
from protos.limits import PATH_CHARACTERS_MAX

INLINE_PICTURES_CHARACTERS_MAX = 8_000_000
OUTPUT_CHARACTERS_MAX = 20_000
_KINDS = {
    **{kind: kind for kind in ("heading", "paragraph", "typed", "quote", "rule", "list", "item", "cell")},
    **{kind: kind for kind in ("bold", "italic", "struck", "literal", "above", "below", "formula")},
    **dict.fromkeys(("underlined", "highlighted"), "bold"),
    "notebook_cell": "notebook_cell",
}
"""The page's kind for each of a document. Of other kinds it gets the content."""
_VALUES = ("level", "start", "number", "align", "display")


class Prose:
    """Converts the parts of one text, and notes the addresses of the other files that it names."""

    def __init__(self, packed_picture: Callable[[str], str] | None = None) -> None:
        """`packed_picture` is for a text in an archive: the `data:` address of a picture in it, if any."""
        self.includes: list[str] = []
        self.pictures: list[str] = []
        self.links: list[str] = []
        self.missing_count = 0
        self._packed_picture = packed_picture
        self._room = INLINE_PICTURES_CHARACTERS_MAX

    def convert(self, blocks: Sequence[Element]) -> Element:
        return Element("prose", self._nodes(blocks))

    def _nodes(self, nodes: Iterable[Node]) -> list[Node]:
        return [each for node in nodes for each in ([node] if isinstance(node, str) else self._shown(node))]

    def _shown(self, part: Element) -> Iterator[Node]:
        match part.kind:
            case "code" if text_of(part).strip():
                yield code_element(text_of(part), part.values.get("language", ""))
            case "output":
                yield Element("output", self._output(part))
            case "picture" | "include":
                yield self._embedded(part)
            case "missing" | "packed_picture":
                yield self._drawing(part)
            case "link" | "reference":
                yield self._linked(part)
            case "table":
                yield element("table", *self._rows(part))
            case "item" if "form" in part.values:
                # Word's numbers and letters can be those of the exercises.
                first, *rest = self._nodes(part.children) or [""]
                words = first.children if isinstance(first, Element) and first.kind == "typed" else [first]
                yield from [element("typed", f"{part.values['marker']} ", *words), *rest]
            case kind if kind in {"margin", "code"} and not text_of(part).strip():
                pass
            case "typed" if not part.children:
                pass
            case kind if kind in _KINDS and not part.values.get("is_tight"):
                values = {name: part.values[name] for name in _VALUES if name in part.values}
                yield Element(_KINDS[kind], self._nodes(part.children), values)
            case _:
                yield from self._nodes(part.children)

    def _drawing(self, part: Element) -> Element:
        if part.kind == "packed_picture" and self._room > 0 and (data := packed_picture_data(**part.values)):
            self._room -= len(data)
            return element("picture", label=_("Picture"), data=data)
        self.missing_count += 1
        return note(_("[Only in the original file: a picture, a drawing or a symbol]"))

    def _rows(self, table: Element) -> Iterator[Element]:
        """A cell that spans rows or columns leaves empty ones, so that all others keep their places."""
        covered_until: dict[int, int] = {}
        for number, row in enumerate(table.children):
            cells: list[Node] = []
            for cell in getattr(row, "children", ()):
                while covered_until.get(len(cells), 0) > number:
                    cells.append(element("cell"))
                for column in range(cell.values.get("columns", 1)):
                    covered_until[len(cells)] = number + cell.values.get("rows", 1)
                    cells += [element("cell")] if column else self._shown(cell)
            yield Element("row", cells)

    def _output(self, output: Element) -> list[Node]:
        if table := output_table(output.values.get("html", "")):
            return [table[0], *([note(_("The rest is in the file."))] if table[1] else [])]
        if markdown := output.values.get("markdown"):
            return self._nodes(commonmark_blocks(markdown))
        if next(within(output, "missing"), None):
            return [note(_("This output is only in the original file."))]
        if len(text := text_of(output)) > OUTPUT_CHARACTERS_MAX:
            return [code_element(excerpt(text, OUTPUT_CHARACTERS_MAX), "")]
        return self._nodes(output.children)

    def _linked(self, link: Element) -> Element:
        address, content = link.values["address"], self._nodes(link.children)
        if is_web_address(address):
            return element("link", *content, address=address)
        if address.startswith("#"):
            return element("jump", *content, address=unquote(address[1:]))
        if link.kind == "reference" and not link.values.get("is_doubtful"):
            return self._link(address, *content)
        return Element("text", content if link.values.get("is_bare") else ["[", *content, f"]({address})"])

    def _embedded(self, part: Element) -> Node:
        block, address = embedded_block(part), part.values["address"]
        if block.kind is Kind.PICTURE:
            return self._picture(block)
        if block.kind is Kind.INCLUDE:
            self.includes += [block.address] if block.address else []
            return element("note", self._link(address, block.text.plain))
        # It is on another server, which must not learn who reads the text.
        label = picture_label(address, caption_of(part))
        return element("link", label, address=address) if is_web_address(address) else block.text.plain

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
