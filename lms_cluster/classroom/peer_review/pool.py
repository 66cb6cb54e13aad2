"""The work and the reviews of one assignment, and who may review what.

All of it is derived on each use, so late work, a changed team or an erasure needs no repair.
"""

from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import require_changeable
from lms_cluster.classroom.assignments.review_settings import reviews_end_ms
from lms_cluster.classroom.deadline_minutes import has_passed_ms, last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.times import utc
from lms_cluster.errors import lms_error
from storage.state.models.assignments import Assignment
from storage.state.models.peer_review import PeerReview
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import grouped, tuples


class Work(NamedTuple):
    student: str
    submission: int
    attempt: int
    piece: int


class Review(NamedTuple):
    """A PeerReview without its text."""

    number: int
    piece: int
    reviewer: str
    dealt_ms: int
    is_sent: bool
    is_hidden: bool
    earned: int
    maximum: int
    due_ms: int


class Pool:
    def __init__(self, assignment: Assignment, now_ms: int) -> None:
        self.assignment, self.now_ms = assignment, now_ms
        self.id = ids.ASSIGNMENT.id(assignment.number)
        rows = Submission.select(Submission.student, Submission.number, Submission.attempt, PIECE).where(
            Submission.assignment == assignment.number,
            Submission.attempt > 0,
            Submission.student.in_(class_list(assignment.past_term)),
        )
        works = [Work._make(row) for row in tuples(rows.order_by(Submission.number))]
        self.newest = {work.student: work for work in works}
        self.authors = grouped((work.piece, work.student) for work in works)
        """By piece, also for earlier attempts."""
        self.current = dict(grouped((work.piece, work.student) for work in self.newest.values()))
        """By piece: the students whose newest work it is."""
        self.attempts = grouped((work.student, work) for work in works)
        self._extensions = Extensions([assignment.number])

    @cached_property
    def reviews(self) -> list[Review]:
        rows = PeerReview.select(*(PeerReview._meta.fields[name] for name in Review._fields))
        rows = rows.where(PeerReview.assignment == self.assignment.number).order_by(PeerReview.number)
        return [Review._make(row) for row in tuples(rows)]

    @cached_property
    def by_reviewer(self) -> Mapping[str, list[Review]]:
        """Leaves out unfinished reviews of work that their reviewer may no longer review."""
        return grouped(
            (review.reviewer, review)
            for review in self.reviews
            if review.is_sent or self.may_review(review.reviewer, review.piece)
        )

    @cached_property
    def due_pieces(self) -> set[int]:
        """The work that can be dealt: none of its authors can still replace it in time."""
        return {piece for piece, authors in self.current.items() if not any(map(self.has_time, authors))}

    @cached_property
    def _teams(self) -> Mapping[str, list[str]]:
        rows = TeamMember.select(TeamMember.team, TeamMember.student).join(Team)
        rows = rows.where(Team.assignment == self.assignment.number, TeamMember.joined)
        return {student: team for team in grouped(sorted(tuples(rows))).values() for student in team}

    def team_of(self, student: str) -> list[str]:
        """Returns the student and their teammates, as far as they have handed in."""
        return [member for member in self._teams.get(student, [student]) if member in self.newest]

    def _partners(self, student: str) -> set[str]:
        """Returns the student's team, and all with whom they have ever shared an attempt."""
        earlier = (author for work in self.attempts[student] for author in self.authors[work.piece])
        return {*self.team_of(student), *earlier}

    def may_review(self, student: str, piece: int) -> bool:
        return bool(self.authors[piece]) and self._partners(student).isdisjoint(self.authors[piece])

    def barred(self, student: str) -> set[int]:
        """Returns the pieces of the student's partners, and of those whom they have reviewed."""
        reviewed = {author for review in self.by_reviewer[student] for author in self.authors[review.piece]}
        return {work.piece for author in self._partners(student) | reviewed for work in self.attempts[author]}

    def counts(self, review: Review) -> bool:
        """Whether it is, or will be, one of its work's reviews."""
        return not review.is_hidden and self.may_review(review.reviewer, review.piece)

    def _dates(self, student: str) -> DueDates:
        return self._extensions.dates(self.assignment, student)

    @cached_property
    def _last_set_aside(self) -> dict[str, int]:
        rows = Submission.select(Submission.student, Submission.set_aside_attempt).where(
            Submission.assignment == self.assignment.number, Submission.set_aside_attempt > 0
        )
        return dict(sorted(tuples(rows)))

    def attempts_used(self, student: str) -> int:
        """For a student who has handed in. An attempt that is set aside stays used."""
        return max(self.newest[student].attempt, self._last_set_aside.get(student, 0))

    def can_change(self, student: str) -> bool:
        """Whether a student who has handed in can do so again, now or after a later opening."""
        dates = self._dates(student)
        return not (dates.is_closed(self.now_ms) or 0 < dates.attempts_max <= self.attempts_used(student))

    def is_before_due(self, student: str) -> bool:
        return not has_passed_ms(self._extensions.due_ms(self.assignment, student), self.now_ms)

    def next_due_end_ms(self, students: Iterable[str]) -> int | None:
        """Returns the next time at which the due date of one of the students has passed."""
        ends = (last_ms(self._extensions.due_ms(self.assignment, each)) + 1 for each in students)
        return min((each for each in ends if each > self.now_ms), default=None)

    def has_time(self, student: str) -> bool:
        """Whether the student's due date is still to come, and reviewing has not ended their attempts."""
        return self.is_before_due(student) and (
            self.can_change(student) or not self._dates(student).is_reviewing
        )

    def end_of_reviews_ms(self, student: str) -> int:
        return reviews_end_ms(self.assignment, self._dates(student).due_ms)

    def is_awaited(self, review: Review) -> bool:
        """Whether staff have asked for the review, and its reviewer can still send it."""
        is_open = bool(review.due_ms) and not review.is_sent and not has_passed_ms(review.due_ms, self.now_ms)
        return is_open and review.reviewer in self.newest and self.counts(review)

    def can_review_now(self, student: str) -> bool:
        """Whether a student who has handed in may see other work without losing an attempt."""
        return not self.has_time(student) and not any(map(self.can_change, self.team_of(student)))

    def require_reviewer(self, student: str, until_ms: int = 0) -> None:
        """Raises LmsError unless it is the student's time for reviews. It lasts at least until `until_ms`."""
        require_changeable(self.assignment)
        if not self.assignment.reviews:
            raise lms_error("NO_PEER_REVIEW", assignment=self.id)
        due_ms = self._dates(student).due_ms
        if has_passed_ms(end_ms := max(until_ms, self.end_of_reviews_ms(student)), self.now_ms):
            raise lms_error("REVIEWS_ENDED", due=utc(end_ms))
        if student not in self.newest:
            raise lms_error("REVIEW_NEEDS_WORK", assignment=self.id)
        if self.has_time(student):
            raise lms_error("REVIEWS_NOT_BEGUN", due=utc(due_ms))
        if any(self.has_time(member) and self.can_change(member) for member in self.team_of(student)):
            raise lms_error("TEAMMATE_HAS_TIME", assignment=self.id)

    def require_editable(self, review: PeerReview) -> None:
        """Raises LmsError unless its reviewer may read the work and send the review now."""
        self.require_reviewer(review.reviewer_id, review.due_ms)
        if any(map(self.can_change, self.team_of(review.reviewer_id))):
            raise lms_error("REVIEW_PAUSED", assignment=self.id)
        if not self.may_review(review.reviewer_id, review.piece_id):
            raise lms_error("REVIEW_VOID")
