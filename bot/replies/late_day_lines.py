"""Free late days, as lines for cards and notifications."""

from bot.client import Assignment, LateDayBudget
from bot.core.i18n import _, ngettext, unless_zero


def budget_lines(budget: LateDayBudget) -> list[str]:
    days = ngettext("{count} free late day for the term", "{count} free late days for the term", budget.days)
    if budget.per_assignment:
        days = _("{days}, at most {count} for one assignment", days=days, count=budget.per_assignment)
    return [
        days,
        _("Late work spends them by itself, one for every day started. The late penalty begins after them."),
        _("They do not move a cut-off."),
    ]


def left_line(left: int, total: int) -> str:
    return ngettext(
        "{left} of {count} free late day left",
        "{left} of {count} free late days left",
        total,
        left=left,
    )


def late_days_spent(days: int) -> list[str]:
    """The line that says how many free late days late work takes, if any."""
    return unless_zero("It takes {count} free late day.", "It takes {count} free late days.", days)


def late_days_available(assignment: Assignment) -> list[str]:
    """The line on a student's card of an assignment that says how many free late days they can spend."""
    days = assignment.late_days_usable
    if days is None:
        return []
    if not days:
        return [_("You have no free late days left for it.")]
    return [
        ngettext(
            "You can spend {count} free late day on it.",
            "You can spend up to {count} free late days on it.",
            days,
        )
    ]
