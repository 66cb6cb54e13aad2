"""The parts of a text that is read in the chat, and how they fill its pages."""

import posixpath
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import Enum

from bot.core.i18n import _
from bot.core.phrases import shorten
from bot.core.richtext import Text, italic, join, split, units, without_control_characters
from documents.addresses import is_external

PAGE_UNITS = 1_500
"""A page fits on the screen of a phone, more or less, and leaves room for the rest of the card."""
PAGE_PICTURES_MAX = 4
CAPTION_CHARACTERS_MAX = 500


class Kind(Enum):
    HEADING = "heading"
    CODE = "code"
    TEXT = "text"
    PICTURE = "picture"
    INCLUDE = "include"
    """An include whose text is not at hand."""


@dataclass(frozen=True, slots=True)
class Block:
    kind: Kind
    text: Text
    address: str = ""
    """The path of a picture or an include, or a `data:` address with the picture itself."""
    links: tuple[str, ...] = ()
    """The addresses of its links within the course."""


def picture_label(address: str, caption: str) -> str:
    """Names a picture by its caption, or else by its file."""
    name = shorten(
        caption or ("" if _is_inline(address) else posixpath.basename(address)), CAPTION_CHARACTERS_MAX
    )
    return without_control_characters(_("Picture: {name}", name=name) if name else _("Picture"))


def _is_inline(address: str) -> bool:
    return address.startswith(("data:", "attachment:"))


def picture_block(address: str, caption: str = "") -> Block:
    """Pictures on other servers are not fetched. The text has their address."""
    label = picture_label(address, caption)
    if is_external(address) and not _is_inline(address):
        return Block(Kind.TEXT, italic(without_control_characters(f"{label} ({address})")))
    return Block(Kind.PICTURE, italic(label), address)


def include_block(address: str, *, is_supported: bool) -> Block:
    """A note that an included file is missing. It is also a link, since the file may be a material."""
    name = without_control_characters(shorten(address, CAPTION_CHARACTERS_MAX))
    text = italic(_("The included file {name} is missing here.", name=name))
    return Block(Kind.INCLUDE, text, address if is_supported else "", (address,))


def missing_files(addresses: Sequence[str]) -> list[str]:
    """The line that tells staff which pictures and includes are missing, if any are."""
    names = shorten(", ".join(dict.fromkeys(addresses)), CAPTION_CHARACTERS_MAX)
    return [_("Missing in the text: {files}", files=names)] if names else []


def text_of(blocks: Sequence[Block]) -> Text:
    return join((block.text for block in blocks), "\n\n")


def pages(blocks: Sequence[Block]) -> list[list[Block]]:
    """A heading starts a new page if the last one is more than half full, and never ends one."""
    filled: list[list[Block]] = [[]]
    length = pictures = 0
    for index, block in enumerate(blocks):
        following = blocks[index + 1].text if index + 1 < len(blocks) else Text()
        for piece in split(block.text, PAGE_UNITS):
            needed = units(piece.plain)
            if block.kind is Kind.HEADING:
                is_full = length > PAGE_UNITS // 2 or length + needed + units(following.plain) > PAGE_UNITS
            else:
                is_heading_alone = len(filled[-1]) == 1 and filled[-1][0].kind is Kind.HEADING
                is_full = length + needed > PAGE_UNITS and not is_heading_alone
            if filled[-1] and (is_full or pictures == PAGE_PICTURES_MAX):
                filled.append([])
                length = pictures = 0
            filled[-1].append(replace(block, text=piece))
            length += needed + 2
            pictures += block.kind is Kind.PICTURE
    return [page for page in filled if page]
