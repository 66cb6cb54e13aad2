"""What a change of an assignment changes, as lines for cards, notifications and the audit log."""

from __future__ import annotations

from bot.client import (
    AssignmentChange,
    AssignmentContent,
    AssignmentEffects,
    Rescoring,
)
from bot.core import phrases
from bot.core.dates import Calendar
from bot.core.i18n import N_, _, unless_zero
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.table import change_line

_SETTINGS = {setting.contract_name: setting for setting in ASSIGNMENT_SETTINGS}
LABELS = {
    **{name: setting.short_label for name, setting in _SETTINGS.items()},
    "files": N_("Files"),
    "quiz": N_("Questions"),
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
    return change_line(LABELS.get(name, name), _value(name, before, calendar), _value(name, after, calendar))


def _value(name: str, content: AssignmentContent, calendar: Calendar) -> str:
    if name == "points":
        return phrases.format_points(content.maximum)  # those of a quiz can have a fraction
    if name == "files":
        return ", ".join(file.name for file in content.rules.files) or _("none")
    return _SETTINGS[name].shown(content, calendar) if name in _SETTINGS else ""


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
