"""What a change of an assignment changes, as lines for cards, notifications and the audit log."""

from __future__ import annotations

from bot.arguments.assignment_rules import HOUR
from bot.client import (
    AssignmentChange,
    AssignmentContent,
    AssignmentEffects,
    LatePolicy,
    Rescoring,
)
from bot.core import phrases
from bot.core.dates import Calendar
from bot.core.i18n import N_, _, unless_zero

EXCERPT_CHARACTERS_MAX = 80

LABELS = {
    "title": N_("Title"),
    "instructions": N_("Instructions"),
    "points": N_("Points"),
    "due": N_("Due"),
    "opens": N_("Opens"),
    "cutoff": N_("Late work accepted until"),
    "attempts_max": N_("Attempts"),
    "late": N_("Late penalty"),
    "rubric": N_("Rubric"),
    "files": N_("Files"),
    "quiz": N_("Questions"),
    "on_paper": N_("On paper"),
    "best_attempt": N_("The best attempt counts"),
    "final_grade": N_("No new attempt after the grade is released"),
    "late_days_max": N_("Late days"),
}
"""The keys are the names of the fields in the API."""
_RESCORINGS = {
    Rescoring.KEEP_DEDUCTIONS: N_("Graded work keeps its deductions, so its points move with the maximum."),
    Rescoring.SCALE: N_("Graded work is scaled, and so are the points of its comments."),
    Rescoring.KEEP_POINTS: N_(
        "Graded work keeps its points. If it has comments, the difference is shown as an adjustment."
    ),
}


def describe_change(change: AssignmentChange, calendar: Calendar) -> list[str]:
    """ "Due: Tue 3 Nov 2026 18:00 CET → Tue 10 Nov 2026 18:00 CET", one line for each field."""
    before, after = change.before, change.after
    # The cut-off of a quiz is its due date.
    same = {"due", "cutoff"} <= set(change.fields) and all(
        each.rules.cutoff == each.due for each in (before, after)
    )
    names = [name for name in change.fields if not (same and name == "cutoff")]
    return [_line(name, before, after, calendar) for name in names]


def early_marks(attempts_max: int) -> list[str]:
    """Returns the warning for every card that sets the attempts of a quiz."""
    if attempts_max == 1:
        return []
    return [
        _("With several attempts, students see after each which answers were right, and can tell others.")
    ]


def _line(name: str, before: AssignmentContent, after: AssignmentContent, calendar: Calendar) -> str:
    label = str(LABELS.get(name, name))
    old, new = _value(name, before, calendar), _value(name, after, calendar)
    if old == new:
        # Students do not get the values of some fields.
        return _("{field}: changed", field=label)
    return _("{field}: {before} → {after}", field=label, before=old, after=new)


def _value(name: str, content: AssignmentContent, calendar: Calendar) -> str:  # noqa: PLR0911 -- one for each field
    rules = content.rules
    match name:
        case "title":
            return content.title
        case "instructions":
            words = " ".join(content.instructions.split())
            return f"“{phrases.excerpt(words, EXCERPT_CHARACTERS_MAX)}”" if words else _("none")
        case "points":
            return phrases.format_points(content.maximum)
        case "due":
            return calendar.deadline(content.due)
        case "opens":
            return calendar.absolute(rules.opens) if rules.opens else _("immediately")
        case "cutoff":
            return calendar.deadline(rules.cutoff) if rules.cutoff else _("no limit")
        case "attempts_max":
            return str(rules.attempts_max) if rules.attempts_max else _("no limit")
        case "late":
            return late_words(rules.late) if rules.late else _("none")
        case "on_paper" | "best_attempt" | "final_grade":
            return _("yes") if getattr(rules, name) else _("no")
        case "late_days_max":
            return _("as in the course") if rules.late_days_max is None else str(rules.late_days_max)
        case "rubric":
            return ", ".join(f"{line.criterion} {line.points}" for line in rules.rubric) or _("none")
        case "files":
            return ", ".join(file.name for file in rules.files) or _("none")
    return ""


def late_words(policy: LatePolicy) -> str:
    """Writes the policy as it is typed: `10%/day min=40%`."""
    hours = policy.interval // HOUR
    interval = {1: "hour", 24: "day", 168: "week"}.get(hours, f"{hours}h")
    minimum = f" min={policy.minimum_percent}%" if policy.minimum_percent else ""
    return f"{policy.percent}%/{interval}{minimum}"


def describe_effects(effects: AssignmentEffects) -> list[str]:
    return [
        *([str(_RESCORINGS[effects.rescoring])] if effects.rescoring else []),
        *unless_zero(
            "{count} submission is no longer late.",
            "{count} submissions are no longer late.",
            effects.no_longer_late,
        ),
        *unless_zero(
            "{count} submission is now late.", "{count} submissions are now late.", effects.newly_late
        ),
    ]
