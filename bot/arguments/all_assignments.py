"""The value with which /missing and /release take all assignments, and the buttons that send it."""

from collections.abc import Callable

from bot.core.declarations.args import Choice
from bot.core.i18n import _
from bot.core.messages import Button

ALL = "*"
"""The word "all" could be a part of a title."""


def or_all(parse_id: Callable[[str], str]) -> Callable[[str], str]:
    def parse(word: str) -> str:
        return ALL if word == ALL else parse_id(word)

    return parse


def all_choice(assignments: int) -> list[Choice]:
    return [Choice(ALL, _("All assignments"), is_extra=True)] if assignments > 1 else []


def release_all_button(assignments: int) -> list[Button]:
    return [Button(_("Release all draft grades"), f"release:{ALL}")] if assignments > 1 else []
