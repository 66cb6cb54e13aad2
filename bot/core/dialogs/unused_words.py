"""The line that lists the words of a message which its command did not get."""

from collections.abc import Sequence

from bot.core.i18n import _
from bot.core.phrases import excerpt

CHARACTERS_MAX = 200
ON_CARD_CHARACTERS_MAX = 1_000


def not_acted_on(unused: Sequence[str]) -> list[str]:
    """The line for a reply that had no card before it. No line if all words were used."""
    quoted = ", ".join(_("“{text}”", text=excerpt(part, CHARACTERS_MAX)) for part in unused)
    return [_("I did not act on these words: {words}", words=quoted)] if unused else []


def unused_line(unused: Sequence[str]) -> str:
    """For a card or a form, where the user can still add the words. Empty if there are none."""
    parts = [_("“{text}”", text=excerpt(part, ON_CARD_CHARACTERS_MAX)) for part in unused]
    return _("I did not use these words: {words}", words=", ".join(parts)) if parts else ""
