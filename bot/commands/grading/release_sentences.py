"""Students read a release at once, so an exception counts whatever its tag, also in a later sentence."""

import re

lazy from bot.understanding.tags import EXCEPT, Span
lazy from bot.understanding.values.probes import Probe

_EXCEPTION = re.compile(r"\b(?:(?:exception for|ausnahme für) \w+|von \w+ nicht\b)", re.IGNORECASE)


async def with_exceptions(probe: Probe, spans: list[Span]) -> list[Span]:
    found = _EXCEPTION.finditer(probe.source.text, spans[0].end) if spans else ()
    return [*spans, *(Span(EXCEPT, *each.span()) for each in found)]
