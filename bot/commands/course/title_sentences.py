"""What is particular to the course's title in a sentence."""

from dataclasses import replace

lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe


async def with_one_title(_probe: Probe, spans: list[Span]) -> list[Span]:
    """A course has one title, which the tagger can divide: "CS 10", "The Beauty of Computing"."""
    joined: list[Span] = []
    for span in spans:
        if joined and span.tag == joined[-1].tag == "title":
            joined[-1] = replace(joined[-1], end=span.end)
        else:
            joined.append(span)
    return joined
