"""Writes out the numbers that LaTeX gives to exercises, because students name an exercise by its number."""

import re
from collections import Counter
from collections.abc import Mapping

_NAME = r"(?:exercise|problem|question|task|aufgabe)"
_BEGINNING = re.compile(
    rf"^[ \t]*+(?:(\\begin\{{({_NAME})\}})|\\({_NAME})(?![A-Za-z*]))(?:\{{(\d{{1,3}})\}})?",
    re.IGNORECASE | re.MULTILINE,
)
_OTHER_NUMBERING = re.compile(
    rf"\\newtheorem(?:\*\{{{_NAME}\}}|\{{{_NAME}\}}(?:\{{\w{{1,30}}\}})?\[)|\\(?:setcounter|numberwithin)\{{{_NAME}",
    re.IGNORECASE,
)
"""The exercises have no numbers, or these do not count from 1."""


def with_exercise_numbers(body: str, source: str, own_commands: Mapping[str, tuple[int, str]]) -> str:
    """`source` is the whole file. A command that it defines without a counter stays as it is."""
    counts = Counter[str]()

    def numbered(found: re.Match[str]) -> str:
        environment, name, command, given = found.groups("")
        if command in own_commands and "counter" not in own_commands[command][1]:
            return found[0]
        label = (name or command).capitalize()
        counts[label] += 1
        return f"\n\n{label} {given or counts[label]}. {environment}"

    return body if _OTHER_NUMBERING.search(source) else _BEGINNING.sub(numbered, body)
