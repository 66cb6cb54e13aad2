"""An independent model of the course: what people did, and the grades and notifications that follow from it.

It shares no code with the classroom. Points are exact fractions. Students are identified by their chat, which
stays the same if they are renamed.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from fractions import Fraction
from itertools import combinations
from math import ceil, floor
from zoneinfo import ZoneInfo

Notice = tuple[str, str]
"""What a notification is about: its kind and the item's id, for example ("graded", "A3")."""
SUBMITTED: Notice = ("submitted", "")
"""Without an id, because one notification can be about many submissions."""
DAY = timedelta(days=1)


@dataclass(slots=True)
class Assignment:
    title: str
    points: Fraction
    due: datetime
    percent_a_day: int = 0
    minimum_percent: int = 0
    withdrawn: bool = False


@dataclass(slots=True)
class Submission:
    assignment: str
    at: datetime
    students: Sequence[str]
    """Several if a team has handed it in."""


@dataclass(slots=True)
class Grade:
    submission: str
    """Empty for work that was not handed in here: it is never late."""
    points: Fraction | None
    """Before the late penalty. None: the student is excused."""
    released: bool = False


@dataclass(frozen=True, slots=True)
class Group:
    """Assignments that count together in the course total."""

    name: str
    weight: int
    """In percent."""
    drop_lowest: int
    assignments: Sequence[str]


@dataclass(slots=True)
class Model:
    zone: ZoneInfo
    students: set[str]
    instructors: set[str]
    assistants: set[str] = field(default_factory=set)
    sections: dict[str, str] = field(default_factory=dict)
    """The section of each student and assistant."""
    assignments: dict[str, Assignment] = field(default_factory=dict)
    extensions: dict[tuple[str, str], datetime] = field(default_factory=dict)
    """Due dates of single students, by assignment and student."""
    submissions: dict[str, Submission] = field(default_factory=dict)
    """By id, the oldest first."""
    grades: dict[tuple[str, str], Grade] = field(default_factory=dict)
    """The newest grade, by assignment and student."""
    groups: Sequence[Group] = ()
    """Of the course total."""
    late_days: int = 0
    """The free late days that each student has."""
    late_days_per_assignment: int = 0
    notices: Counter[tuple[str, Notice]] = field(default_factory=Counter)
    """How often each person must be notified."""

    @property
    def staff(self) -> set[str]:
        return self.instructors | self.assistants

    def staff_of(self, student: str) -> set[str]:
        """Those who hear of the student's work."""
        return self.instructors | {
            each for each in self.assistants if self.sections[each] == self.sections[student]
        }

    def notify(self, people: Iterable[str], notice: Notice) -> None:
        for person in people:
            self.notices[person, notice] += 1

    # --- what people do ---

    def submitted(self, submission_id: str, assignment_id: str, at: datetime, *students: str) -> None:
        self.submissions[submission_id] = Submission(assignment_id, at, students)
        self.notify(self.staff_of(students[0]), SUBMITTED)

    def graded(self, submission_id: str, points: Fraction, *students: str) -> None:
        """`students`: only these members of the team."""
        submission = self.submissions[submission_id]
        for student in students or submission.students:
            self.grades[submission.assignment, student] = Grade(submission_id, points)

    def graded_without_submission(
        self, assignment_id: str, student: str, points: Fraction | None, *, released: bool = False
    ) -> None:
        """Also for quizzes, whose grades are released at once."""
        self.grades[assignment_id, student] = Grade("", points, released)

    def released(self, assignment_id: str) -> None:
        for (of, student), grade in self.grades.items():
            if of == assignment_id and not grade.released:
                grade.released = True
                kind = "excused" if grade.points is None else "graded"
                self.notify({student}, (kind, assignment_id))

    def due_moved(self, assignment_id: str, due: datetime) -> None:
        """For everybody without a later due date of their own."""
        before = self.scores()
        self.assignments[assignment_id].due = due
        self.notify(self.students, ("changed", assignment_id))
        self._notify_of_changes(before)

    def extended(
        self, assignment_id: str, due: datetime, students: Iterable[str], kind: str = "extended"
    ) -> None:
        """Also lifts the late penalty of graded work."""
        before = self.scores()
        for student in students:
            self.extensions[assignment_id, student] = due
            self.notify({student}, (kind, assignment_id))
        self._notify_of_changes(before)

    def _notify_of_changes(self, before: Mapping[tuple[str, str], Fraction | None]) -> None:
        for (of, student), score in self.scores().items():
            if score != before[of, student] and self.grades[of, student].released:
                self.notify({student}, ("recalculated", of))

    def withdrawn(self, assignment_id: str) -> None:
        before = self.scores()
        self.assignments[assignment_id].withdrawn = True
        self._notify_of_changes(before)
        self.notify(self.students, ("withdrawn", assignment_id))

    # --- what follows ---

    def due(self, assignment_id: str, student: str) -> datetime:
        due = self.assignments[assignment_id].due
        return max(due, self.extensions.get((assignment_id, student), due))

    def late(self, assignment_id: str) -> set[str]:
        """The students whose newest submission is late."""
        return {
            student
            for student, submission_id in self.newest_submissions(assignment_id).items()
            if self._days_late(self.submissions[submission_id], student)
        }

    def newest_submissions(self, assignment_id: str) -> dict[str, str]:
        """Their ids, by student."""
        return {
            student: id_
            for id_, submission in self.submissions.items()
            if submission.assignment == assignment_id
            for student in submission.students
        }

    def ungraded(self, assignment_id: str) -> list[str]:
        newest = self.newest_submissions(assignment_id)
        ids = (id_ for student, id_ in newest.items() if (assignment_id, student) not in self.grades)
        return list(dict.fromkeys(ids))

    def scores(self) -> dict[tuple[str, str], Fraction | None]:
        """After late penalties, by assignment and student; None if the student is excused."""
        spent = self.late_days_spent()
        return {
            key: self._score(grade, key[1], spent[key[1]][key[0]])
            for key, grade in self.grades.items()
            if not self.assignments[key[0]].withdrawn
        }

    def late_days_spent(self) -> dict[str, Counter[str]]:
        """By student and assignment. The newest attempts take them, in the order in which they were
        handed in."""
        spent: dict[str, Counter[str]] = defaultdict(Counter)
        newest = {id_: self.newest_submissions(id_) for id_ in self.assignments}
        for submission_id, submission in self.submissions.items():
            id_, assignment = submission.assignment, self.assignments[submission.assignment]
            if assignment.percent_a_day and not assignment.withdrawn and submission.at > assignment.due:
                for student in submission.students:
                    own = spent[student]
                    wanted = min(self._days_late(submission, student), self.late_days_per_assignment)
                    if newest[id_][student] == submission_id:
                        own[id_] = min(wanted, self.late_days - own.total())
        return spent

    def course_total(self, student: str) -> Fraction | None:
        """The weighted mean of the groups with grades, in percent."""
        scores, total, weights = self.scores(), Fraction(), 0
        for group in self.groups:
            found = [(scores.get((id_, student)), self.assignments[id_].points) for id_ in group.assignments]
            counted = [(score, points) for score, points in found if score is not None]
            if counted:
                # Of all ways to drop grades, the best one. One grade always counts.
                ways = combinations(counted, max(1, len(counted) - group.drop_lowest))
                sums = ([sum(column, Fraction()) for column in zip(*kept, strict=True)] for kept in ways)
                earned, possible = max(sums, key=lambda each: each[0] / each[1])
                total += group.weight * earned / possible
                weights += group.weight
        return 100 * total / weights if weights else None

    def _score(self, grade: Grade, student: str, late_days: int) -> Fraction | None:
        """The late penalty leaves at least the minimum score, unless the work is worth less anyway."""
        if grade.points is None or not grade.submission:
            return grade.points
        submission = self.submissions[grade.submission]
        assignment = self.assignments[submission.assignment]
        percent = max(0, self._days_late(submission, student) - late_days) * assignment.percent_a_day
        minimum = assignment.points * Fraction(assignment.minimum_percent, 100)
        penalty = min(assignment.points * Fraction(percent, 100), grade.points - minimum)
        return grade.points - max(Fraction(), penalty)

    def _days_late(self, submission: Submission, student: str) -> int:
        """Every day started, in whole minutes. The day on which summer time ends has 25 hours."""
        due = self.due(submission.assignment, student)
        at = submission.at.replace(second=0, microsecond=0)
        if at.astimezone(UTC) <= due.astimezone(UTC):
            return 0
        at, due = (moment.astimezone(self.zone).replace(tzinfo=None) for moment in (at, due))
        return max(1, ceil((at - due) / DAY))


def decimal(points: Fraction) -> str:
    """As people write it: 12.5. Rounds half up to hundredths."""
    whole, hundredths = divmod(floor(100 * points + Fraction(1, 2)), 100)
    return f"{whole}.{hundredths:02}".rstrip("0").rstrip(".")
