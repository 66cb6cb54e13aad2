"""The errors for input that a command cannot use. The core shows the message, and asks again."""

from bot.core.i18n import _
from bot.core.phrases import shorten


class BadValue(ValueError):
    """The value of an argument is invalid; the message tells the user why."""


class NotThisArgument(BadValue):
    """The word is not even a mistyped value of this argument. If a text follows, the word is part of it, as
    in `/ask What is a term?`."""


class BadFiles(BadValue):
    """The files are invalid or missing: the bot asks for them again."""


def too_many_words(surplus: str, example: str) -> str:
    return _("I did not expect “{surplus}”. Example: {example}", surplus=shorten(surplus), example=example)
