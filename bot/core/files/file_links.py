"""Replaces the files that are too large for Telegram by links to the web chat."""

from dataclasses import replace

from bot.core import phrases
from bot.core.i18n import _, megabytes
from bot.core.messages import ATTACHMENT_BYTES_MAX, OutgoingFile, Reply
from bot.core.richtext import Text, lines, link

LINKS_MAX = 10
_COMMANDS = {"M": "materials", "A": "assignments", "Q": "questions", "S": "submissions"}
"""The page has an address for these kinds of items."""


def with_links_for_large_files(reply: Reply, web_url: str) -> Reply:
    """`web_url` is empty if the course has no web chat."""
    large = [file for file in reply.files if file.size > ATTACHMENT_BYTES_MAX]
    if not large:
        return reply
    size = megabytes(ATTACHMENT_BYTES_MAX)
    why = (
        _("Telegram takes files of up to {size}. Get the rest in the browser:", size=size)
        if web_url
        else _(
            "Telegram takes files of up to {size}. Ask an administrator for the web chat to get the rest:",
            size=size,
        )
    )
    named = [_line(file, web_url) for file in large[:LINKS_MAX]]
    return replace(
        reply,
        text=lines(reply.text, why, *named, *phrases.and_more(len(large) - LINKS_MAX)),
        files=tuple(file for file in reply.files if file.size <= ATTACHMENT_BYTES_MAX),
    )


def _line(file: OutgoingFile, web_url: str) -> Text | str:
    name, item = phrases.file_line(file.name, file.size), file.stored.item if file.stored else ""
    address = f"{_COMMANDS[item[0]]}/{item}" if item[:1] in _COMMANDS else "chat"
    return link(name, f"{web_url}#{address}") if web_url else name
