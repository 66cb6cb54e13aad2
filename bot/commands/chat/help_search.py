"""Finds commands by the words of their help, in English and in the user's language."""

from collections.abc import Iterable
from typing import NamedTuple

from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.i18n import AnyText, LazyText
from documents.language.words import split, stem

FOUND_MAX = 8
_PREFIX_MIN = 4
"""A shorter word must match a whole word."""


class Found(NamedTuple):
    command: Command
    arg: Arg | None = None
    """The argument that has the words, if the command's own texts lack them."""


def search_commands(words: str, commands: Iterable[Command]) -> list[Found]:
    """Those that have all words. A match in the name or the summary comes before one in an argument."""
    if not (wanted := _stems(words)):
        return []
    direct, by_argument = [], []
    for command in commands:
        own = _stems(command.name, command.summary, command.label, command.title)
        if _has_all(own, wanted):
            direct.append(Found(command))
            continue
        for arg in command.args_for_people:
            if _has_all(own | _stems(arg.name, arg.prompt, arg.label, arg.hint), wanted):
                by_argument.append(Found(command, arg))
                break
    return [*direct, *by_argument][:FOUND_MAX]


def _stems(*texts: AnyText | None) -> set[str]:
    english = (each.message for each in texts if isinstance(each, LazyText))
    joined = " ".join([*english, *map(str, filter(None, texts))])
    return {stem(word.text) for word in split(joined) if word.text.isalnum()}


def _has_all(stems: set[str], wanted: set[str]) -> bool:
    return all(
        word in stems or (len(word) >= _PREFIX_MIN and any(each.startswith(word) for each in stems))
        for word in wanted
    )
