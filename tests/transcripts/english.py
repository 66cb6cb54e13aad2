"""Recognises what is said in English although it could be said in another language."""

import re
from collections.abc import Collection, Iterator
from functools import cache
from string import Formatter

from bot.core.messages import Reply
from bot.core.richtext import Style
from tests.bot.catalog import catalog, forms

ARGUMENT = re.compile(r"^(file|opens): |^• (assignment|text) · ")
"""Before an error, and in the help. Names of arguments are not translated, but the catalogue has these."""


class English:
    """The sentences of the code, as they would look in a reply, but for those that `language` says alike."""

    def __init__(self, language: str) -> None:
        self._language = language

    def said_in(self, reply: Reply, questions: Collection[str] = ()) -> list[str]:
        """The lines and labels of the reply that are English sentences of the code. Users' `questions` may
        be the titles of rows."""
        return [part for part in _parts(reply, questions) if _is_english(part, self._language)]


@cache
def _is_english(part: str, language: str) -> bool:
    return any(re.fullmatch(pattern, part) for words, pattern in _shapes(language) if words in part)


@cache
def _shapes(language: str) -> list[tuple[str, str]]:
    return [
        shape
        for message in catalog(language)
        for original, translation in zip(forms(message.id), forms(message.string), strict=True)
        if (shape := _shape(original)) is not None and original != translation
    ]


def _parts(reply: Reply, questions: Collection[str]) -> Iterator[str]:
    """But for what is quoted, which others wrote in whatever language."""
    spans = (span for span in reply.text.spans if span.style is not Style.QUOTE)
    ours = "".join("…" if span.text in questions else span.text for span in spans)
    ours = re.sub(r"„[^“]*“", "„…“", ours)
    for line in (ARGUMENT.sub("", each.strip()) for each in ours.splitlines()):
        yield line
        # A bell, a name or an id may stand before a sentence, and a list may hold several.
        yield from (part.strip() for part in re.split(r"^[🔔•]| · |: |; |, |\(|\)", line) if part.strip())
    for row in reply.buttons:
        yield from (re.sub(r"„[^“]*“", "„…“", button.label) for button in row)


def _shape(sentence: str) -> tuple[str, str] | None:
    """Its longest fixed part, which is quick to look for, and its pattern. None for a sentence that has no
    word of its own."""
    literals = [literal for literal, *_ in Formatter().parse(sentence)]
    if not re.search(r"[a-zA-Z]{2}", "".join(literals)):
        return None
    parts = []
    for literal, place, _, _ in Formatter().parse(sentence):
        parts.append(re.escape(literal) + ("" if place is None else ".+?"))
    return max(literals, key=len), "".join(parts)
