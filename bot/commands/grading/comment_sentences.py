"""Finds the comment that a sentence names, and its assignment."""

from dataclasses import replace

from bot.client import Comment
from bot.core.errors import unless_failed
from documents.language.name_search import Fit, called
lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe


async def with_comments_assignment(probe: Probe, spans: list[Span]) -> list[Span]:
    """Of two texts, the first is the comment. A comment that only one assignment has also names that."""
    if probe.source.words:
        return spans
    if [span.tag for span in spans] == ["text", "text"]:
        spans = [replace(spans[0], tag="comment"), spans[1]]
    named = next((span for span in spans if span.tag in {"comment", "merge"}), None)
    if named is None or any(span.arg == "assignment" for span in spans):
        return spans
    texts = {each: each.text for each in await unless_failed(probe.source.chat.lms.get_all(Comment)) or ()}
    found = {each.assignment_id for each in called(probe.source.typed(named), texts, Fit.BEGINNING)}
    return [Span(f"assignment={found.pop()}", 0, 0), *spans] if len(found) == 1 else spans
