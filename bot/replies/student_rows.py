"""The figures of selected students in words."""

from collections.abc import Sequence

from bot.arguments.letter_scales import exact_percent
from bot.arguments.selection import STATES
from bot.client import CellState, Concern, ConcernKind, StudentList, StudentRow, StudentWork
from bot.core import phrases
from bot.core.blocks import Badge, Row
from bot.core.i18n import _, ngettext, percentage
from bot.replies import button

TITLES_SHOWN = 3


def linked_row(student: StudentRow, details: Sequence[str] = (), badge: Badge | None = None) -> Row:
    """A row that opens the student's page."""
    opening = button(phrases.shorten(student.name), "progress", student.username).about(student.username)
    return Row(student.name, details, badge=badge, button=opening)


def total(student: StudentRow) -> str:
    if student.total is None:
        has_grades = student.lacks_total or any(each.so_far is not None for each in student.minimums)
        return _("no total yet") if has_grades else _("no grades yet")
    return _("total {percent}", percent=exact_percent(student.total))


def activity(student: StudentRow) -> str:
    if not student.was_active:
        return _("no activity recorded")
    if not student.inactive_days:
        return _("active today")
    return ngettext("no activity for {count} day", "no activity for {count} days", student.inactive_days)


def last_active(student: StudentRow) -> str:
    """For a column or a fact whose label says what it is. Empty if no activity is recorded."""
    if not student.was_active:
        return ""
    if not student.inactive_days:
        return _("today")
    return ngettext("{count} day ago", "{count} days ago", student.inactive_days)


def absences(student: StudentRow) -> str:
    if not student.absences:
        return _("never absent")
    return _("absent: {absent} of {count}", absent=student.absences, count=student.absences + student.present)


def work_state(work: StudentWork) -> str:
    """Names the states that say most, such as "late, to grade"."""
    for names in (("excused",), ("missing", "late", "ungraded", "draft"), ("graded",)):
        if labels := [
            str(STATES[name].label) for name in names if set(STATES[name].cells) & set(work.states)
        ]:
            return ", ".join(labels)
    if CellState.JOINED_LATER in work.states:
        return _("due before they joined")
    return str(STATES["outstanding"].label)


def score_of(hundredths: int, maximum: int) -> str:
    return f"{phrases.format_points(hundredths)} / {phrases.format_points(maximum)}"


def averages(found: StudentList) -> list[str]:
    """The averages of the named assignment's scores and of the totals, as far as there are any."""
    lines = []
    if found.assignment and found.average_score is not None:
        score = score_of(found.average_score, found.assignment.maximum)
        lines.append(_("Average score, with draft grades: {score}", score=score))
    if found.average_total is not None:
        lines.append(
            _("Average total, with draft grades: {percent}", percent=exact_percent(found.average_total))
        )
    return lines


def reasons(student: StudentRow, found: StudentList) -> list[str]:
    """Says why the student is falling behind, the gravest reason first."""
    return [_reason(concern, student, found) for concern in student.concerns]


def _reason(concern: Concern, student: StudentRow, found: StudentList) -> str:
    titles = _titles(concern.assignment_ids, concern.count, found)
    match concern.kind:
        case ConcernKind.MISSED_EXAM:
            return _("missed {exams}", exams=titles)
        case ConcernKind.ZERO_IN_EXAM:
            return _("0 points in {exams}", exams=titles)
        case ConcernKind.LOW_TOTAL:
            return total(student)
        case ConcernKind.MISSING_WORK:
            return _("has not handed in {titles}", titles=titles)
        case ConcernKind.INACTIVE:
            return activity(student)
        case ConcernKind.OFTEN_ABSENT:
            return absences(student)


def behind_notes(found: StudentList) -> list[str]:
    """Says what counted as falling behind, if the list was selected by that."""
    if not (limits := found.behind):
        return []
    rule = ngettext(
        "Looked for a missed exam, a total below {percent} with draft grades, much missing work, "
        "and {count} day without activity.",
        "Looked for a missed exam, a total below {percent} with draft grades, much missing work, "
        "and {count} days without activity.",
        limits.quiet_days,
        percent=percentage(limits.below_percent or 0),
    )
    return [rule, *_left_out_work(found)]


def _left_out_work(found: StudentList) -> list[str]:
    titles = _titles(found.left_out_ids, len(found.left_out_ids), found)
    return (
        [_("Not counted, because few students have handed it in: {titles}", titles=titles)] if titles else []
    )


def _titles(assignment_ids: Sequence[str], count: int, found: StudentList) -> str:
    titles = {column.assignment_id: column.title for column in found.assignments}
    shown = ", ".join(
        phrases.quoted(titles[assignment_id]) for assignment_id in assignment_ids[:TITLES_SHOWN]
    )
    if count > TITLES_SHOWN:
        return _("{titles} and {count} more", titles=shown, count=count - TITLES_SHOWN)
    return shown
