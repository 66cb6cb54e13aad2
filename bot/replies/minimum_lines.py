"""Whether a student has met the minimums of the course, and what they still need."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from bot.arguments.letter_scales import exact_percent
from bot.client import CourseTotal, Minimum, MinimumState, RuleKind, StudentList, StudentRow
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import N_, _, ngettext
from bot.core.phrases import format_points, item_label
from bot.core.richtext import Content
from bot.replies.rule_lines import reached, rule_row, work_label

_STATES = {
    MinimumState.MET: (N_("met"), Tone.GOOD),
    MinimumState.OPEN: (N_("not met yet"), Tone.WARNING),
    MinimumState.UNMET: (N_("not met"), Tone.BAD),
}


def minimum_list(minimums: Sequence[Minimum]) -> list[Content]:
    return [Listing([*map(_row, minimums)], _("Minimums"))] if minimums else []


def is_limited_for_now(total: CourseTotal, minimums: Sequence[Minimum]) -> bool:
    """A total counts the grades so far, so a minimum limits it even if the open work can still meet it."""
    limiting = [each.rule for each in total.applied if each.unmet]
    reachable = [each.rule for each in minimums if each.state is MinimumState.OPEN]
    shows_limit = total.letter or total.failed or total.calculated_hundredths is not None
    return bool(limiting and shows_limit and not total.final_grade) and all(
        rule in reachable for rule in limiting
    )


def worst_state(student: StudentRow) -> MinimumState | None:
    return max((each.state for each in student.minimums), key=list(MinimumState).index, default=None)


def state_text(student: StudentRow) -> str:
    """Empty if the course has no minimums."""
    state = worst_state(student)
    return str(_STATES[state][0]) if state else ""


def shortfall(student: StudentRow, found: StudentList) -> str:
    """One line on the minimums that are not met. It has plain titles, so that it can be written to a file."""

    def title(id_: str) -> str:
        return next((each.title for each in found.assignments if each.assignment_id == id_), id_)

    return "; ".join(
        f"{work_label(each.rule.work, title)}: {', '.join(_figures(each, title))}"
        for each in student.minimums
        if each.state is not MinimumState.MET
    )


def _row(minimum: Minimum) -> Row:
    label, tone = _STATES[minimum.state]
    return replace(
        rule_row(minimum.rule), details=_figures(minimum, item_label), badge=Badge(str(label), tone)
    )


def _figures(minimum: Minimum, title: Callable[[str], str]) -> list[str]:
    if minimum.without_work:
        return [_("the work is excused or was due before joining, so an instructor decides")]
    figures = [] if minimum.so_far is None else [reached(minimum.rule, minimum.so_far)]
    if minimum.needed:
        figures.append(_needed(minimum, title))
    elif minimum.state is MinimumState.UNMET and minimum.rule.kind is RuleKind.MINIMUM:
        figures.append(_("below {limit}", limit=exact_percent(minimum.rule.amount)))
    return figures or [_("no grades yet")]


def _needed(minimum: Minimum, title: Callable[[str], str]) -> str:
    if minimum.rule.kind is RuleKind.PASSED:
        return ngettext("{count} more to pass", "{count} more to pass", minimum.needed)
    if minimum.rule.kind is RuleKind.MISSED:
        return ngettext("{count} more to do", "{count} more to do", minimum.needed)
    points = {"points": format_points(minimum.needed), "points_max": format_points(minimum.open_maximum)}
    if len(minimum.open_ids) == 1:
        return _("needs {points} of {points_max} points on {work}", work=title(minimum.open_ids[0]), **points)
    percent = exact_percent(-(-100 * 100 * minimum.needed // minimum.open_maximum))
    return _("needs {percent} on the open work ({points} of {points_max} points)", percent=percent, **points)
