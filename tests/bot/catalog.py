"""Reads the translation catalogs."""

import string

from babel.messages.catalog import Message
from babel.messages.pofile import read_po

from bot.core.i18n import DOMAIN, LOCALE


def catalog(language: str) -> list[Message]:
    with (LOCALE / language / "LC_MESSAGES" / f"{DOMAIN}.po").open("rb") as opened:
        return [message for message in read_po(opened, locale=language) if message.id]


def forms(text: str | tuple[str, ...] | list[str] | None) -> list[str]:
    """The singular and the plural, or the one form there is."""
    return [text or ""] if text is None or isinstance(text, str) else list(text)


def placeholders(text: str) -> set[str]:
    return {name for _, name, _, _ in string.Formatter().parse(text) if name is not None}
