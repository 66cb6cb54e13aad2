"""What a change of an assignment changes, as lines for cards, notifications and the audit log."""

from dataclasses import replace

from bot.client import (
    AssignmentChange,
    AssignmentContent,
    AssignmentEffects,
    Rescoring,
)
from bot.core import phrases
from bot.core.dates import Calendar
from bot.core.i18n import N_, AnyText, _, unless_zero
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
    return [change_line(*each) for each in _differences(change, calendar)]


def announce_change(change: AssignmentChange, calendar: Calendar) -> list[str]:
    """A phone shows only the start of a notification, so the due date and each new value come first."""
    due_first = replace(change, fields=tuple(sorted(change.fields, key=lambda name: name != "due")))
    return [
        change_line(label, before, after)
        if before == after
        else _("{field}: {after}, instead of {before}", field=label, before=before, after=after)
        for label, before, after in _differences(due_first, calendar)
    ]


def _differences(change: AssignmentChange, calendar: Calendar) -> list[tuple[AnyText, str, str]]:
    """The label of each changed field, and its values before and after."""
    before, after = change.before, change.after
    # The cut-off of a quiz is its due date.
    same = {"due", "cutoff"} <= set(change.fields) and all(
        each.rules.cutoff == each.due for each in (before, after)
    )
    names = [name for name in change.fields if not (same and name == "cutoff")]
    return [
        (LABELS.get(name, name), _value(name, before, calendar), _value(name, after, calendar))
        for name in names
    ]


def early_marks(attempts_max: int) -> list[str]:
    """Returns the warning for every card that sets the attempts of a quiz."""
    if attempts_max == 1:
        return []
    return [
        _("With several attempts, students see after each which answers were right, and can tell others.")
    ]


def _value(name: str, content: AssignmentContent, calendar: Calendar) -> str:
    if name == "points":
        return phrases.format_points(content.maximum)  # those of a quiz can have a fraction
    if name == "group" and content.rules.uncounted:
        return _("does not count")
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
