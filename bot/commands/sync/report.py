"""A plan in words, for the chat and the command line."""

from __future__ import annotations

from collections.abc import Sequence

from bot.commands.sync.steps import Action, Plan, Step
from bot.core.i18n import N_, _, ngettext

_HEADINGS = {
    Action.HIDE: N_("Hide until their dates; answers that quote them leave the FAQ ({count}):"),
    Action.CHANGE: N_("Change ({count}):"),
    Action.PUBLISH: N_("Publish now ({count}):"),
    Action.SCHEDULE: N_("Schedule ({count}):"),
    Action.WITHDRAW: N_("In the course, but not in the folder ({count}):"),
}


def describe_steps(steps: Sequence[Step], lines_max: int | None = None) -> list[str]:
    """`lines_max`: for each action."""
    lines = []
    for action, heading in _HEADINGS.items():
        found = [
            f"{each.name}: {'; '.join(each.details)}".removesuffix(": ")
            for each in steps
            if each.action is action
        ]
        lines += _listed(_(heading.message, count=len(found)), found, lines_max)
    return lines


def describe_left_out(plan: Plan, lines_max: int | None = None) -> list[str]:
    return _listed(_("Left out ({count}):", count=len(plan.left_out)), plan.left_out, lines_max)


def describe_outcome(
    steps: Sequence[Step], refusals: Sequence[str], lines_max: int | None = None
) -> list[str]:
    """The first line is the headline."""
    if not steps:
        return [_("Nothing to change.")]
    done = ngettext("Made {count} change.", "Made {count} changes.", len(steps) - len(refusals))
    return [done, *_listed(_("Refused ({count}):", count=len(refusals)), refusals, lines_max)]


def _listed(heading: str, lines: Sequence[str], lines_max: int | None) -> list[str]:
    shown = [f"• {line}" for line in lines[:lines_max]]
    return [heading, *shown, *(["…"] if len(shown) < len(lines) else [])] if lines else []
