"""The spot at which a button opens a file. It is written as in the page's addresses: "p46" is a page, "t90" a
second, "s420" thousandths of the text, and "f2" before them the second attached file."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

from bot.chat import Chat
from bot.client import File
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import OutgoingFile, Reply
from bot.core.richtext import italic, lines, quote
from bot.replies.passage_places import place_words
from documents.formats import Format, format_of

_SPOT = re.compile(r"(?:f([1-9][0-9]?))?(?:p([1-9][0-9]{0,4})|t([0-9]{1,6}))?(?:s([0-9]{1,3}))?")
_AROUND_CHARACTERS = 300
_COMPARED_CHARACTERS = 80


@dataclass(frozen=True, slots=True)
class Spot:
    file: int | None = None
    page: int | None = None
    second: int | None = None
    thousandths: int | None = None

    def __str__(self) -> str:
        parts = {"f": self.file, "p": self.page, "t": self.second, "s": self.thousandths}
        return "".join(f"{letter}{number}" for letter, number in parts.items() if number is not None)

    @property
    def in_address(self) -> Spot:
        """The reader needs only the page or the second. A chat also quotes the text there."""
        return self if self.page is None and self.second is None else replace(self, thousandths=None)

    def text_in(self, text: str, margin: int) -> str:
        """The words at the spot, and up to `margin` characters on both sides within their paragraphs."""
        if self.thousandths is None:
            return ""
        low, high = (-(-len(text) * share // 1000) for share in (self.thousandths, self.thousandths + 1))
        before = text[max(0, low - margin) : low].rpartition("\n\n")[2]
        after = text[high : high + margin].partition("\n\n")[0]
        if len(before) == margin:
            before = "…" + before.partition(" ")[2]
        if len(after) == margin:
            after = after.rsplit(" ", 1)[0] + "…"
        return (before + text[low:high] + after).strip()


def _parse(word: str) -> Spot:
    found = _SPOT.fullmatch(word)
    if not (word and found):
        raise BadValue(_("This passage cannot be opened. Please search again."))
    return Spot(*(int(number) if number else None for number in found.groups()))


AT = ButtonOption("at", _parse)


def page_at(spot: Spot, text: str, pages: Sequence[str]) -> int:
    """The number of the chat's page with the spot. Pages are made from the file, so they differ from the
    stored `text`: it is the nearest of those that share the most pairs of words with it."""
    wanted = _word_pairs(spot.text_in(text, _COMPARED_CHARACTERS))
    expected = len(pages) * (spot.thousandths or 0) // 1000

    def likeness(index: int) -> tuple[int, int]:
        shown = _word_pairs(pages[index])
        return len(wanted & shown), -abs(index - expected)

    return max(range(len(pages)), key=likeness) + 1


def _word_pairs(text: str) -> set[tuple[str, str]]:
    return set(pairwise(re.findall(r"\w+", text)))


async def with_spot(chat: Chat, reply: Reply, spot: Spot, item_id: str, file: File, text: str = "") -> Reply:
    """Adds the picture of a PDF's page to the card of a file, or else the `text` at the spot."""
    pictures = await _page_picture(chat, item_id, file, spot.page) if spot.page else []
    parts = []
    if spot.page:
        parts.append(italic(place_words(f"page {spot.page}")))
    elif spot.second is not None:
        parts.append(italic(place_words(f"second {spot.second}")))
    if not pictures and (around := spot.text_in(text, _AROUND_CHARACTERS)):
        parts.append(quote(around))
    document = reply.document and replace(reply.document, page=spot.page or 1)
    return replace(reply, text=lines(reply.text, *parts), files=(*reply.files, *pictures), document=document)


async def _page_picture(chat: Chat, item_id: str, file: File, page: int) -> list[OutgoingFile]:
    if format_of(file.name) is not Format.PDF:
        return []
    drawn = await unless_failed(chat.lms.page_picture(item_id, page, (), file.sha256))
    if drawn is None:
        return []
    picture, content = drawn
    return [OutgoingFile(picture.name, picture.media_type, content, picture=True)]
