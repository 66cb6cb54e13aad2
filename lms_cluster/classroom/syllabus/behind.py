"""Who is falling behind: students with missing work, a low total, or no recent activity."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search, without_index
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.gradebook.course_total import Result, course_total
from lms_cluster.classroom.gradebook.statistics import results_of
from lms_cluster.classroom.gradebook.totals import Totals
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.people.accounts import is_in_class
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.standing.missing_work import Duties
from lms_cluster.classroom.times import DAY_MS, timestamp
from protos import lms_pb2 as lms
from protos.limits import LOW_TOTAL_PERCENT, QUIET_DAYS
from protos.shared.deadlines import first_ms
from storage.state.models.assignments import Assignment
from storage.state.models.materials import Reading
from storage.state.models.people import Session, User
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission

STUDENTS_AT_ONCE = 250


@collection(
    lms.KIND_BEHIND,
    noun="student",
    see_all=STAFF,
    action="see who is falling behind",
    filters=["below_percent", "quiet_days", "sections"],
)
def find_behind(search: Search) -> list[lms.Item]:
    """Looks at the class in parts, until the page is full."""
    query = search.in_sections(User.select().where(is_in_class(search.past_term)), User.username)
    query = search.matching(query, User.username).order_by(User.username)
    students = list(query if search.after is None else query.where(User.username > search.after))
    items: list[lms.Item] = []
    for start in range(0, len(students), STUDENTS_AT_ONCE):
        items += _behind(students[start : start + STUDENTS_AT_ONCE], search)
        if len(items) >= search.limit:
            break
    return items[: search.limit]


def _behind(students: Sequence[User], search: Search) -> list[lms.Item]:
    usernames = [student.username for student in students]
    below = search.filter.below_percent if search.filter.HasField("below_percent") else LOW_TOTAL_PERCENT
    quiet_since_ms = search.now_ms - (search.filter.quiet_days or QUIET_DAYS) * DAY_MS
    results = results_of(usernames, search.past_term, with_drafts=True)
    totals = Totals(search.past_term)
    missing, active = _missing(usernames, search), _last_active_ms(usernames)
    items = []
    for student in students:
        name = student.username
        percent = _percent(totals, name, results[name])
        data = lms.Behind(
            student=name,
            student_name=shown_name(student),
            missing=missing[name],
            percent_hundredths=percent,
            low=percent is not None and percent < 100 * below,
            active_at=timestamp(active[name]) if name in active else None,
            quiet=not search.past_term and active.get(name, student.created_ms) < quiet_since_ms,
        )
        if data.missing or data.low or data.quiet:
            items.append(lms.Item(id=name, behind=data))
    return items


def _percent(totals: Totals, student: str, results: Mapping[int, Result]) -> int | None:
    """The student's total in hundredths of a percent. Without groups, every point counts the same."""
    everything = [lms.GradeGroup(weight=100, assignment_ids=map(ids.ASSIGNMENT.id, results))]
    total = totals.of(student, results) or course_total(everything, results)
    return total.percent_hundredths if total.HasField("percent_hundredths") else None


def _missing(usernames: Sequence[str], search: Search) -> dict[str, list[str]]:
    """The titles of each student's missing work, by username."""
    past = Assignment.select().where(
        Assignment.past_term == search.past_term, Assignment.due_ms < first_ms(search.now_ms)
    )
    rows = list(past.order_by(Assignment.due_ms, Assignment.number))
    duties = Duties(rows, usernames, with_drafts=True)
    dates = Extensions(row.number for row in rows).seen_by(search.principal)
    return {
        name: [
            row.title
            for row in rows
            if duties.is_missing(row.number, name, dates.due_ms(row, name), search.now_ms)
        ]
        for name in usernames
    }


def _last_active_ms(usernames: Sequence[str]) -> dict[str, int]:
    """When each student was last active. Questions do not count, because the time would show who asked. Nor
    does work that a partner has handed in."""
    own_work = without_index(Submission.team_submission).is_null() & Submission.was_handed_in()
    latest: dict[str, int] = {}
    for query, person, time_ms in (
        (Session.select(), Session.user, Session.started_ms),
        (Reading.select(), Reading.user, Reading.read_ms),
        (QuizAnswer.select(), QuizAnswer.student, QuizAnswer.answered_ms),
        (Submission.select().where(own_work), Submission.student, Submission.submitted_ms),
    ):
        rows = query.select(person, fn.MAX(time_ms)).where(person.in_(usernames)).group_by(person)
        for username, ms in rows.tuples().iterator():
            latest[username] = max(ms, latest.get(username, 0))
    return latest
