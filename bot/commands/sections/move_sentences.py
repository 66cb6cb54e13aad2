"""What is particular to /move in a sentence."""

from dataclasses import replace

from bot.core.messages import Role
lazy from bot.understanding.tags import ORDER, Span
lazy from bot.understanding.values.probes import Probe


async def with_implied_moves(probe: Probe, spans: list[Span]) -> list[Span]:
    return _with_rest(probe, _with_swap(probe, spans))


def _with_swap(probe: Probe, spans: list[Span]) -> list[Span]:
    """Gives each of two students who swap the section that only the other has."""
    swaps = [replace(span, tag=ORDER) for span in spans if span.part == "swap"]
    named = [span for span in spans if span.tag == "students"]
    users = [
        user for span in named for user in probe.source.course.users if user.username in probe.values(span)
    ]
    if not (swaps and len(named) == len(users) == 2 and len(spans) == len(swaps) + 2):
        return spans
    first, second = (set(user.sections) for user in users)
    if not len(first - second) == len(second - first) == 1:
        return spans
    return [
        *swaps,
        named[0],
        replace(named[0], tag=f"section={min(second - first)}"),
        named[1],
        replace(named[1], tag=f"section={min(first - second)}"),
    ]


def _with_rest(probe: Probe, spans: list[Span]) -> list[Span]:
    """In "Ada to A, everybody else to B", the class is meant without Ada."""
    named = {each for span in spans if span.tag == "students" for each in probe.values(span)}
    students = (user for user in probe.source.course.users if user.role == Role.STUDENT.value)
    rest = ",".join(user.username for user in students if not (user.disabled or user.username in named))
    if not (named and rest):
        return spans
    return [replace(span, tag=f"students={rest}") if span.tag == "students=all" else span for span in spans]
