"""Finds the reason in a request for a regrade."""

import re
from dataclasses import replace

lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.wording import is_order_of

_END_OF_CLAUSE = re.compile(r"(?:[,:;.?!–—-]|\b(?:because|since|weil))\W*$", re.IGNORECASE)


async def with_whole_reason(probe: Probe, spans: list[Span]) -> list[Span]:
    """The grader reads the whole request, unless it is only an order with a reason in a clause of its own."""
    source, reasons = probe.source, [span for span in spans if span.tag == "reason"]
    if len(reasons) != 1:
        return spans
    place = source.place or range(len(source.text))
    reason = replace(reasons[0], end=place.stop) if reasons[0] == spans[-1] else reasons[0]
    values = [span for span in spans if span.arg != "reason" and probe.command.arg(span.arg)]
    before = source.text[place.start : reason.start].strip()
    begins_clause = not before or _END_OF_CLAUSE.search(before[-20:])
    if source.words or (begins_clause and is_order_of("regrade", source.free_text([*values, reason]))):
        return [reason if span in reasons else span for span in spans]
    return [Span("reason", place.start, place.stop), *values]
