"""Checks that "her" or "these three" fits the number of people who were shown."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from bot.core.command import Command
from bot.core.understanding import Recent
from bot.understanding.tags import Span
from protos.shared.words import number, split, words_of

_COUNTS = {
    **dict.fromkeys(words_of("he him his she her er ihn ihm ihr sein seine seinen"), 1),
    **dict.fromkeys(words_of("both beide beiden"), 2),
}


def with_fitting_people(recent: Recent, command: Command, text: str, spans: Sequence[Span]) -> Recent:
    """Has no people if the words say another number, so that the command asks."""
    takes_people = {arg.name for arg in command.args if arg.people}
    references = [
        text[span.start : span.end]
        for span in spans
        if span.fixed == "that" and (span.slot in takes_people or span.part in {"student", "names"})
    ]
    counts = {_COUNTS.get(word.text) or number(word.text) for word in split(" ".join(references))}
    return recent if counts <= {None, len(recent.people)} else replace(recent, people=())
