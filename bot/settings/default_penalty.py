"""The course's default late penalty in a new assignment.

The nodes give it to a request that names no penalty. The bot names it, so that its card shows what is stored.
"""

from collections.abc import Callable
from dataclasses import replace

from bot.arguments import late_penalties
from bot.chat import Chat
from bot.client import AssignmentContent, CourseRules, LatePolicy, LmsClient
from bot.core.dates import Calendar
from bot.core.declarations.args import Arg, Option
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.setting import NONE

_LATE, _MINIMUM = ASSIGNMENT_SETTINGS["late"], ASSIGNMENT_SETTINGS["min"]


async def read(lms: LmsClient) -> LatePolicy | None:
    return (await lms.in_current_term().get_only(CourseRules)).late or None


def applied(
    content: AssignmentContent, default: LatePolicy | None, minimum: int | None = None
) -> AssignmentContent:
    """Returns the content with the penalty that it will have, or with None. `minimum` replaces its own."""
    policy = content.rules.late
    if policy is None and content.accepts_late_work:
        policy = default
    if policy and minimum is not None:
        policy = replace(policy, minimum_percent=minimum)
    return _LATE.put(content, policy or None)


def for_request(content: AssignmentContent, default: LatePolicy | None) -> AssignmentContent:
    """Makes content without a penalty say so, because it would get the default."""
    if default and content.rules.late is None and content.accepts_late_work:
        return _LATE.put(content, LatePolicy())
    return content


class _PenaltyOption(Option):
    async def inherited(self, chat: Chat) -> str:
        default = await read(chat.lms)
        return late_penalties.typed(default) if default else ""


class _MinimumOption(Option):
    async def inherited(self, chat: Chat) -> str:
        default = await read(chat.lms)
        return f"{default.minimum_percent}%" if default and default.minimum_percent else ""


def args() -> dict[str, Callable[[Calendar], Arg]]:
    """The options of a new assignment whose fields begin with the default."""

    return {
        "late": _LATE.arg(_PenaltyOption, none_word=NONE),
        "min": _MINIMUM.arg(_MinimumOption, none_word="0"),
    }


def encoded(default: LatePolicy | None) -> str:
    """For Card.prepared."""
    return f"{default.minimum_percent} {late_penalties.typed(default)}" if default else ""


def decoded(prepared: str) -> LatePolicy | None:
    minimum, _space, words = prepared.partition(" ")
    return replace(late_penalties.parse(words), minimum_percent=int(minimum)) if words else None
