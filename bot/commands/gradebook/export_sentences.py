"""Below a part of the class, "export that" means those students."""

import re

from bot.core.messages import Role
lazy from bot.understanding.tags import GENERAL_TAGS, Span
lazy from bot.understanding.values.probes import Probe

_OBJECT = re.compile(
    r"(?<!\bis )\b(?:that|this|it|them|these|those|das|diese)\b"
    r"(?! (?!(?:liste?|as|to|in|into|for|please|als|nach|bitte)\b)\w)",
    re.IGNORECASE,
)
"""A pronoun that stands alone, unlike in "this class" or "students that failed"."""


async def with_shown_list(probe: Probe, spans: list[Span]) -> list[Span]:
    """An export that takes no names shows the pronoun as unused."""
    source = probe.source
    students = {
        user.username for user in source.course.users if user.role == Role.STUDENT.value and not user.disabled
    }
    found = _OBJECT.search(source.free_text(()))
    if found is None or source.words or not set() < students.intersection(source.recent.people) < students:
        return spans
    others = [span for span in spans if not span.start <= found.start() < span.end]
    has_condition = any(span.arg not in {"form", "sort", *GENERAL_TAGS} for span in others)
    return spans if has_condition else [*others, Span("names=that", *found.span())]
