"""Sends a message with a reading that the test gives."""

import re
from collections.abc import Container
from dataclasses import dataclass, field
from types import SimpleNamespace
from unittest.mock import patch

from bot.understanding.intents import NONE
from bot.understanding.tagger.model import Tagger
from bot.understanding.tags import Request, Span
from documents.language.words import split
from tests.understanding.course import Person

Intents = str | dict[str, float]
"""A sure one, or several with their probabilities."""


@dataclass
class Marked:
    """Takes the place of `Tagged`."""

    text: str = ""
    parts: list[Request] = field(default_factory=list)
    marks: list[Span] = field(default_factory=list)

    def add(self, intent: Intents, marked: str) -> None:
        start = len(self.text)
        for tag, value, plain in re.findall(r"\[(\S+): (.*?)\]|([^\[]+)", marked):
            if tag:
                self.marks.append(Span(tag, len(self.text), len(self.text + value)))
            self.text += value or plain
        ranked = [(intent, 1.0)] if isinstance(intent, str) else list(intent.items())
        self.parts.append(Request(start, len(self.text), ranked))

    @property
    def inputs(self) -> SimpleNamespace:
        return SimpleNamespace(words=split(self.text))

    def requests(self, _allowed: Container[str]) -> list[Request]:
        return self.parts

    def whole(self, allowed: Container[str]) -> Request:
        ranked = self.parts[0].ranked
        return Request(0, len(self.text), ranked if ranked[0][0] in allowed else [(NONE, 1.0)])

    def spans(self, request: Request, _intent: str) -> list[Span]:
        return [span for span in self.marks if request.start <= span.start < request.end]


async def say(person: Person, *requests: tuple[Intents, str]) -> str:
    marked = Marked()
    for intent, text in requests:
        marked.add(intent, text)
    with patch.object(Tagger, "read", return_value=marked) as read:
        shown = await person.say(marked.text)
    # An answer without values is read once more, without its dialog.
    after = [call.args[1].last_command for call in read.call_args_list]
    assert len(after) == 1 or (len(after) == 2 and after[0] and not after[1])
    return shown
