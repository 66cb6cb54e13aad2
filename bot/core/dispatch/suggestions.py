"""Suggests commands for one that does not exist: a misspelt name, or a word of the user's language, such as
`/aufgaben` for /assignments."""

import re
from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher, get_close_matches

from bot.core.command import Command
from bot.core.i18n import LANGUAGES, AnyText, using_language

SUGGESTIONS_MAX = 3
WORD_CHARACTERS_MIN = 4
"""Shorter words of the summaries, such as "und", say nothing about a command."""
SIMILARITY_MIN = 0.88
"""Less than that of singular and plural, and more than that of "Aufgaben" and "Abgaben"."""
NAME_CHARACTERS_MAX = 40


def suggest(typed: str, usable: Sequence[Command]) -> list[Command]:
    """The most likely one first. `usable` are the commands of the user."""
    name = typed.casefold()[:NAME_CHARACTERS_MAX]
    commands = {command.name: command for command in usable}
    labels = {command.name: command.label or "" for command in usable}
    summaries = {command.name: command.summary for command in usable}

    def misspelt(similarity: float) -> list[Command]:
        return [commands[each] for each in get_close_matches(name, commands, n=1, cutoff=similarity)]

    def described(texts: Mapping[str, AnyText]) -> list[Command]:
        alike = {each: _similarity(name, str(text)) for each, text in texts.items()}
        found = [command for command in usable if alike[command.name] >= SIMILARITY_MIN]
        return sorted(found, key=lambda command: -alike[command.name])

    def in_other_languages() -> list[Command]:
        """The app of a student in a German class can be set to English."""
        for language in LANGUAGES:
            with using_language(language):
                if found := described(labels) or described(summaries):
                    return found
        return []

    # Words of another language can resemble a name: "fragen" and /rate.
    found = misspelt(0.9) or described(labels) or misspelt(0.75) or described(summaries)
    found = found or in_other_languages() or misspelt(0.6)
    return found[:SUGGESTIONS_MAX]


def _similarity(name: str, text: str) -> float:
    """The similarity of the name to the closest word of the text."""
    words = (word for word in re.findall(r"\w+", text.casefold()) if len(word) >= WORD_CHARACTERS_MIN)
    return max((SequenceMatcher(None, name, word).ratio() for word in words), default=0.0)
