"""Whether a student has met the minimums of the course, and what they still need."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from bot.arguments.letter_scales import exact_percent
from bot.client import (
    CourseTotal,
    Minimum,
    MinimumState,
    Progress,
    RuleKind,
    StudentList,
    StudentRow,
    TotalRule,
)
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import N_, _, ngettext
from bot.core.phrases import format_points, item_label
from bot.core.richtext import Content, plain
from bot.replies.rule_lines import reached, rule_row, work_label

_STATES = {
    MinimumState.MET: (N_("met"), Tone.GOOD),
    MinimumState.OPEN: (N_("not met yet"), Tone.NEUTRAL),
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


def needs_attention(minimum: Minimum, progress: Progress) -> bool:
    """Whether it is missed, or the results so far put it at risk. Work that lies ahead is no risk in itself.
    `progress` has its parts."""
    if minimum.state is not MinimumState.OPEN:
        return minimum.state is MinimumState.UNMET
    rule = minimum.rule
    if _is_below(minimum):
        return True
    if rule.kind is RuleKind.MINIMUM:
        lost = sum(part.maximum for part in progress.missing if part.assignment_id in minimum.open_ids)
        return bool(lost) and 100 * 100 * minimum.needed > rule.amount * (minimum.open_maximum - lost)
    parts = [
        part
        for part in progress.parts
        if not part.excused
        and (part.assignment_id in rule.work.assignment_ids or part.group in rule.work.group_names)
    ]
    left = sum(part.earned is None and not part.missing for part in parts)
    graded, counted = sum(part.earned is not None for part in parts), minimum.so_far or 0
    failed = graded - counted if rule.kind is RuleKind.PASSED else counted
    has_setback = failed > 0 or graded + left < len(parts)
    return has_setback and minimum.needed >= max(1, left)


def _is_below(minimum: Minimum) -> bool:
    is_percent = minimum.rule.kind is RuleKind.MINIMUM
    return is_percent and minimum.so_far is not None and minimum.so_far < minimum.rule.amount


def warning_row(minimum: Minimum) -> Row:
    """For the student, about a minimum that needs attention."""
    is_missed = minimum.state is MinimumState.UNMET
    return Row(
        work_label(minimum.rule.work),
        [] if minimum.so_far is None else [reached(minimum.rule, minimum.so_far)],
        badge=Badge(_("Minimum missed"), Tone.BAD) if is_missed else Badge(_("At risk"), Tone.WARNING),
        body=plain(what_it_takes(minimum)),
    )


def only_assignment(minimum: Minimum) -> str:
    """The id of its work, if that is one assignment. Otherwise it is empty."""
    work = minimum.rule.work
    return work.assignment_ids[0] if len(work.assignment_ids) == 1 and not work.group_names else ""


def what_it_takes(minimum: Minimum) -> str:
    """Tells the student what they need, and what for. It stands below the name of the minimum's work."""
    rule = minimum.rule
    if minimum.state is MinimumState.MET and rule.admits_to:
        return _("You have enough for admission to {exam}.", exam=work_label(rule.admits_to))
    if minimum.state is MinimumState.UNMET:
        return _purpose(rule, _requirement(rule)) + " " + _("That is out of reach now.")
    if minimum.without_work:
        decides = _("This work is excused or was due before you joined, so an instructor decides.")
        return _purpose(rule, _requirement(rule)) + " " + decides
    return _purpose(rule, _remainder(minimum) if minimum.needed else _requirement(rule))


def _purpose(rule: TotalRule, needed: str) -> str:
    if rule.admits_to:
        return _(
            "For admission to {exam}, you need {needed}.", exam=work_label(rule.admits_to), needed=needed
        )
    limit = rule.letter if rule.percent_hundredths is None else exact_percent(rule.percent_hundredths)
    if limit and not rule.keeps_grade:
        return _("To get a better grade than {grade}, you need {needed}.", grade=limit, needed=needed)
    return _("To pass the course, you need {needed}.", needed=needed)


def _requirement(rule: TotalRule) -> str:
    if rule.kind is RuleKind.MINIMUM:
        return _("at least {percent}", percent=exact_percent(rule.amount))
    if rule.kind is RuleKind.MISSED:
        if not rule.count:
            return _("points on every assignment")
        return ngettext(
            "points on all but {count} assignment", "points on all but {count} assignments", rule.count
        )
    if not rule.count:
        return _("a pass on every assignment")
    return ngettext("a pass on {count} assignment", "a pass on {count} assignments", rule.count)


def _remainder(minimum: Minimum) -> str:
    count = minimum.needed
    if minimum.rule.kind is RuleKind.PASSED:
        return ngettext("a pass on {count} more assignment", "a pass on {count} more assignments", count)
    if minimum.rule.kind is RuleKind.MISSED:
        return ngettext("points on {count} more assignment", "points on {count} more assignments", count)
    points = {"points": format_points(minimum.needed), "points_max": format_points(minimum.open_maximum)}
    if len(minimum.open_ids) > 1:
        return _("{percent} on each remaining assignment, or the equivalent", percent=_share(minimum))
    if minimum.open_ids[0] == only_assignment(minimum):
        return _("{points} of {points_max} points", **points)
    return _("{points} of {points_max} points on {work}", work=item_label(minimum.open_ids[0]), **points)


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
    if minimum.state is MinimumState.OPEN and _is_below(minimum):
        tone = Tone.WARNING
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
    return _("needs {percent} on each open assignment", percent=_share(minimum))


def _share(minimum: Minimum) -> str:
    """The percentage that is enough on each open assignment. A sum of points would not do, because a point
    can weigh more in one assignment than in another."""
    return exact_percent(-(-100 * 100 * minimum.needed // minimum.open_maximum))
