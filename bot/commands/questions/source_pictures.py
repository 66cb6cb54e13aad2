"""Quotes as they look on their slide or page. A formula or a diagram is often unreadable as text."""

import asyncio
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import Citation, LmsError
from bot.core.messages import OutgoingFile
from bot.core.richtext import Block, Text, italic, lines

PICTURES_MAX = 3
DRAWING_SECONDS = 5.0
"""The reply does not wait longer for its pictures."""
HIGHLIGHTED_CHARACTERS_MAX = 200
"""A longer quote without highlights is not highlighted as a whole."""


@dataclass(frozen=True, slots=True)
class SourcePicture(Block):
    """It has no picture itself. That is drawn with the reader's rights, whenever the block is shown."""

    item: str
    page: int
    excerpt: str
    highlights: Sequence[str]
    source: str
    quote: Text

    @classmethod
    def of(cls, passage: Sequence[Citation], page: int, source: str, quote: Text) -> SourcePicture:
        best = [each for each in passage if each.marks or len(each.quote) <= HIGHLIGHTED_CHARACTERS_MAX]
        highlights = [part for each in [one for one in best if one.marks] or best for part in each.best_parts]
        excerpt = "\n".join(each.quote for each in passage)
        return cls(passage[0].material_id, page, excerpt, highlights, source, quote)

    @property
    def text(self) -> Text:
        return lines(italic(self.source), self.quote)


async def picture_files(chat: Chat, text: Text) -> tuple[OutgoingFile, ...]:
    """The pictures of the text's quotes, for a chat without blocks. One that fails is left out."""
    if not chat.adapter.capabilities.shows_pictures:
        return ()
    files = []
    with suppress(TimeoutError):
        async with asyncio.timeout(DRAWING_SECONDS):
            for each in [part for part in text.parts if isinstance(part, SourcePicture)][:PICTURES_MAX]:
                with suppress(LmsError):
                    file, content = await chat.lms.page_picture(
                        each.item, each.page, each.highlights, excerpt=each.excerpt
                    )
                    # A caption could not be edited when the short answer arrives.
                    picture = OutgoingFile(
                        file.name, file.media_type, content, picture=True, takes_caption=False
                    )
                    files += [picture] if content else []
    return tuple(files)
