"""The rule for every way of publishing: a solution needs a yes while somebody can hand in for points.

The node that proposes the publication checks it, and apply does not, because the words for solutions can
change.
"""

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.access import access_by_dates
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.materials.solution_names import solved_assignments
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.standing.late_days import load_late_days
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.quizzes import Quiz
from storage.state.models.submissions import Submission
from storage.state.sets import tuples, values


class OpenWork(NamedTuple):
    assignment: Assignment
    dates: dict[str, DueDates]
    """The dates of the students who can still hand in, by username."""

    def digests(self) -> list[int]:
        """Identifies the dates that a yes covers, without naming anybody. A student who joins the class or a
        section adds no digest, but each extension does."""
        return sorted(
            Effect("DATES", self.assignment.number, dates, place).digest
            for dates, count in Counter(self.dates.values()).items()
            for place in range(count if dates.extended and not dates.section else 1)
        )


def open_work(material: lms.NewMaterial, time_ms: int) -> list[OpenWork]:
    """Returns the work that the material may give away if students get it at this time."""
    solved = filter(_gives_points, solved_assignments(material, time_ms))
    return [OpenWork(each, dates) for each in solved if (dates := dict(_still_at_work(each, time_ms)))]


def awaited_assignment(content: lms.Scheduled, at_ms: int, now_ms: int) -> str:
    """Returns the id of an assignment for which a due item must be put on hold, or an empty string."""
    for work in open_work(content.material, now_ms):
        # "Publish now" sets a time long ago, so it also works during an upgrade, when no yes can be stored.
        if work.assignment.created_ms <= at_ms and not set(work.digests()) <= set(content.agreed_dates):
            return ids.ASSIGNMENT.id(work.assignment.number)
    return ""


def awaited_in_week(material: lms.NewMaterial, now_ms: int) -> str:
    """Returns the id of an assignment for which the publication of a week holds the material back, or an
    empty string. The first week is often published before the class is invited."""
    if class_list().exists():
        awaited = [work.assignment for work in open_work(material, now_ms)]
    else:
        solved = filter(_gives_points, solved_assignments(material, now_ms))
        awaited = [task for task in solved if not has_passed_ms(task.cutoff_ms or task.due_ms, now_ms)]
    return ids.ASSIGNMENT.id(awaited[0].number) if awaited else ""


def _gives_points(assignment: Assignment) -> bool:
    quiz = Quiz.get_or_none(Quiz.assignment == assignment.number)
    return assignment.maximum > 0 and not (quiz and lms.NewQuiz.FromString(bytes(quiz.content)).practice)


def _still_at_work(assignment: Assignment, time_ms: int) -> Iterator[tuple[str, DueDates]]:
    extensions, late_days = Extensions([assignment.number]), load_late_days(0)
    attempts = Submission.select(Submission.student, fn.MAX(Submission.attempt)).group_by(Submission.student)
    used = dict(tuples(attempts.where(Submission.assignment == assignment.number, Submission.attempt > 0)))
    for student in values(class_list()):
        dates = extensions.dates(assignment, student)
        access = access_by_dates(assignment, dates, used.get(student, 0) + 1, time_ms)
        if is_published(assignment) and access not in {lms.ACCESS_OPEN, lms.ACCESS_NOT_OPEN}:
            continue
        percent, days = late_days.cost(assignment, student, dates.due_ms, time_ms)
        # Without a cut-off, late work never ends, so only free late days are waited for.
        counts_late = (days > 0 and percent == 0) if dates.cutoff_ms is None else percent < 100
        if not dates.is_late(time_ms) or (counts_late and not assignment.on_paper):
            yield student, dates
