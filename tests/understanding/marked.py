"""Sends a message whose intents and tags the test gives, so that no training changes them."""

from collections.abc import Awaitable, Callable
from itertools import accumulate
from random import Random

import pytest

from bot.understanding import lazy_reader
from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import Expansion
from bot.understanding.tagger.model import Tagged
from bot.understanding.tags import Request, Span
from tests.understanding.course import Person

Say = Callable[..., Awaitable[str]]


def marked_sender(staff: Person, monkeypatch: pytest.MonkeyPatch) -> Say:
    monkeypatch.setattr(lazy_reader, "_signs_in", lambda *_args: None)

    async def send(
        intents: str | dict[str, float], marked: str, by: Person = staff, second: str = "", then: str = ""
    ) -> str:
        """`second` are the first words of a second request, and `then` is its intent if that differs."""
        pieces = Expansion(MadeUpCourse(Random(0)), Random(0), is_german=False).pieces(marked, {})
        text, ends = "".join(each.text for each in pieces), accumulate(len(each.text) for each in pieces)
        spans = [Span(each.tag, end - len(each.text), end) for each, end in zip(pieces, ends, strict=True)]
        ranked = [(intents, 1.0)] if isinstance(intents, str) else list(intents.items())
        later = [(then, 1.0)] if then else ranked
        parts = [Request(0, text.index(second), ranked), Request(text.index(second), len(text), later)]

        def whole(_tagged: Tagged, allowed: set[str]) -> Request:
            return Request(0, len(text), [each for each in ranked if each[0] in allowed] or [("none", 1.0)])

        def within(_tagged: Tagged, request: Request, _intent: str) -> list[Span]:
            return [span for span in spans if span.tag and request.start <= span.start < request.end]

        with monkeypatch.context() as patch:
            patch.setattr(Tagged, "whole", whole)
            patch.setattr(Tagged, "requests", lambda *_args: parts if second else [])
            patch.setattr(Tagged, "spans", within)
            return await by.say(text)

    return send
