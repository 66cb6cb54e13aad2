"""Says why the inside of a file needs a yes before students get it. Every way of publishing asks here."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable

from bot.chat import Chat
from bot.core.i18n import N_, _
from bot.core.messages import FileRef
from bot.core.phrases import and_more, shorten
from documents.doubts import Cause, Doubt, doubts_in
from documents.hidden.findings import Unseen

DOUBTS_SHOWN = 3
QUOTE_CHARACTERS_MAX = 60
_UNSEEN = {
    Unseen.NOTES: N_("speaker notes"),
    Unseen.SLIDES: N_("hidden slides"),
    Unseen.COMMENTS: N_("comments in the margin"),
    Unseen.CHANGES: N_("tracked changes"),
    Unseen.TEXT: N_("hidden text"),
    Unseen.SHEETS: N_("hidden sheets"),
    Unseen.ROWS: N_("hidden rows or columns"),
    Unseen.OBJECTS: N_("hidden objects"),
    Unseen.STYLED: N_("text in a style for solutions"),
}


def doubt_inside(name: str, content: bytes) -> str:
    """Why the file needs a yes before students get it, in a few sentences; empty if it needs none. Call it
    in a thread."""
    doubts = [
        ": ".join([*(shorten(path, QUOTE_CHARACTERS_MAX) for path in doubt.members), _sentence(doubt)])
        for doubt in doubts_in(name, content)
    ]
    return " ".join([*doubts[:DOUBTS_SHOWN], *and_more(len(doubts) - DOUBTS_SHOWN)])


async def doubts_about_new(chat: Chat, references: Iterable[FileRef], instructions: str = "") -> list[str]:
    """A line for the instructions and each file from the chat that need a yes. Raises FileUnavailable."""
    lines = [await asyncio.to_thread(doubt_inside, "instructions.md", instructions.encode())]
    for reference in references:
        doubt = await asyncio.to_thread(doubt_inside, reference.name, await chat.fetch(reference))
        lines.append(doubt and f"{reference.name}: {doubt}")
    return [line for line in lines if line]


def _sentence(doubt: Doubt) -> str:
    words = shorten(doubt.quote, QUOTE_CHARACTERS_MAX)
    match doubt.cause:
        case Cause.UNCHECKED:
            return _("I cannot check it for notes, comments and solutions.")
        case Cause.UNSEEN:
            parts = ", ".join(str(name) for part, name in _UNSEEN.items() if part in doubt.unseen)
            return _("Students would also get: {parts}.", parts=parts)
        case Cause.MARKER:
            return _("Students would get the part that is marked with “{words}”.", words=words)
        case Cause.UNCLEAR:
            return _(
                "I cannot tell whether students may see the part at “{words}”. They would get the file "
                "without it.",
                words=words,
            )
        case Cause.HISTORY:
            return _("Students would also get its folder .git, with all earlier versions of the files.")
