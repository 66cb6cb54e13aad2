"""Checks that "her" or "these three" fits the number of people who were shown."""

from collections.abc import Sequence
from dataclasses import replace

from bot.core.command import Command
from bot.core.declarations.understanding import Recent
from bot.understanding.tags import Request, Span
from documents.language.words import Word, number, split, words_of

_COUNTS = {
    **dict.fromkeys(words_of("he him his she her er ihn ihm ihr sein seine seinen"), 1),
    **dict.fromkeys(words_of("both beide beiden"), 2),
}
_THEM = words_of("them ihnen")


def untagged_pronoun(
    command: Command, words: Sequence[Word], request: Request, spans: Sequence[Span]
) -> list[Span]:
    """The tagger marks no pronoun whose name is in the same message, but a second request needs it."""
    needed = next((arg for arg in command.args if arg.people), None)
    if needed is None or any(span.arg == needed.name and span.part != "assignment" for span in spans):
        return []
    is_work = needed.people is not None and needed.people.after_item
    tag = f"{needed.name}.student=that" if is_work else f"{needed.name}=that"
    taken = {at for span in spans for at in range(span.start, span.end)}
    free = (word for word in words if request.start <= word.start < request.end and word.start not in taken)
    pronouns = (word for word in free if word.text in _COUNTS or (word.text in _THEM and not is_work))
    return [Span(tag, word.start, word.end) for word in pronouns][:1]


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
