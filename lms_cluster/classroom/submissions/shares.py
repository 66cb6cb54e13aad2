"""Whose share a piece of work is in: by the section of the student who handed it in, or evenly."""

from collections.abc import Mapping, Sequence
from functools import cache

from peewee import Expression

from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.section_members import sections_by_user
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import EvenGrader
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import tuples


def can_grade() -> Expression:
    """A condition on User."""
    return User.role.in_(sorted(STAFF)) & (User.disabled == 0)


class Shares:
    """The graders' shares of one assignment. Work that arrives later does not move a piece to another grader,
    and a new attempt goes to the grader of the first one."""

    def __init__(self, assignment: Assignment) -> None:
        named = EvenGrader.select().join(User).where((EvenGrader.assignment == assignment) & can_grade())
        even = [row.grader_id for row in named.order_by(EvenGrader.place)]
        work = Submission.select(Submission.number, Submission.student, Submission.team_submission)
        work = work.where((Submission.assignment == assignment) & (Submission.attempt > 0))
        rows = tuples(work.order_by(Submission.number))
        self._authors: Mapping[int, str] = {number: student for number, student, team in rows if not team}
        self.evenly = bool(even)
        self.graders: Mapping[str, Sequence[str]]
        """The usernames of those who have a share, with their sections."""
        self._by_student: Mapping[str, Sequence[str]]
        if even:
            self.graders = dict.fromkeys(even, ())
            self._by_student = _in_turn(rows, even)
        else:
            staff = [row.username for row in User.select().where(can_grade()).order_by(User.username)]
            sections = sections_by_user(staff, assignment.past_term)
            self.graders = {grader: sections[grader] for grader in staff if sections[grader]}

            @cache
            def graders_of(*sections: str) -> list[str]:
                return [grader for grader, own in self.graders.items() if set(own) & set(sections)]

            self._by_student = {
                student: graders_of(*theirs)
                for student, theirs in sections_by_user(self._authors.values(), assignment.past_term).items()
            }

    def owners(self, piece: int) -> Sequence[str]:
        """The usernames of the graders whose share contains the piece."""
        return self._by_student.get(self._authors.get(piece, ""), ())

    def is_for(self, grader: str, piece: int) -> bool:
        """Work that is in nobody's share is for everybody."""
        owners = self.owners(piece)
        return not owners or grader in owners

    def pieces_for(self, grader: str) -> list[int]:
        return [piece for piece in self._authors if self.is_for(grader, piece)]


def _in_turn(rows: Sequence[tuple[int, str, int | None]], graders: Sequence[str]) -> dict[str, Sequence[str]]:
    """Deals out the first attempts. `rows`: (number, student, team_submission), the oldest first."""
    turns: dict[int, int] = {}
    by_student: dict[str, Sequence[str]] = {}
    for number, student, team_submission in rows:
        if student not in by_student:
            turn = turns.setdefault(team_submission or number, len(turns))
            by_student[student] = [graders[turn % len(graders)]]
    return by_student
