"""Finds the students who get a zero for missing work with a release."""

from collections.abc import Collection, Sequence
from datetime import timedelta

from peewee import fn

from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.time_limits import IS_TIMED_AND_OPEN
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.section_members import members, sections_by_user
from lms_cluster.classroom.standing.expectations import (
    Expectations,
    Pairs,
    calculated_columns,
    without_submission,
)
from lms_cluster.classroom.standing.grade_versions import is_newest
from protos.limits import SENT_AGO_MAX
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt
from storage.state.models.grading import GradeVersion, MissingWorkZero
from storage.state.models.papers import Paper, Stack
from storage.state.models.personal_messages import with_unmatched_answers
from storage.state.models.quizzes import OpenQuestion, QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.models.threads import Thread
from storage.state.sets import among, grouped, tuples, values

ABSENT_PERCENT = 10
"""If a larger share of a sitting has no result, its papers are probably still being graded."""
_SENT_AGO_MAX_MS = SENT_AGO_MAX // timedelta(milliseconds=1)
_held = CachedSelect(
    Submission.select(Submission.assignment, Submission.student).where(
        Submission.assignment.in_(LIST_PARAMETER), Submission.awaits_acceptance()
    )
)


class MissingWork:
    """The missing work for some assignments of one term. Draft grades count as grades."""

    def __init__(self, assignments: Sequence[Assignment], now_ms: int) -> None:
        past_due = [row for row in assignments if row.maximum and has_passed_ms(row.due_ms, now_ms)]
        optional = Expectations(past_due, (), with_drafts=True).optional
        if any(row.on_paper for row in past_due):
            optional |= calculated_columns()
        self._required = {row.number for row in past_due} - optional
        self._dates = Extensions(sorted(self._required))
        self._now_ms = now_ms

    def overdue(self, assignment: Assignment, sections: Sequence[str] = ()) -> list[str]:
        """The students whose own date has passed, and who have neither work nor a grade. Nobody is known to
        have missed an exam on paper before its first result."""
        if assignment.number not in self._required:
            return []
        present = Submission.select().where(
            Submission.assignment == assignment.number, Submission.attempt >= 0
        )
        if assignment.on_paper and not present.exists():
            return []
        absent = {name for _, name in without_submission(assignment.past_term).of([assignment.number])}
        if sections and absent:
            absent.intersection_update(values(members(sections, assignment.past_term)))
        overdue = [
            name for name in absent if has_passed_ms(self._dates.due_ms(assignment, name), self._now_ms)
        ]
        if not overdue:
            return []
        not_expected = Expectations([assignment], overdue, with_drafts=True).not_expected
        return sorted(name for name in overdue if (assignment.number, name) not in not_expected)

    def due_zeros(self, assignment: Assignment, overdue: Sequence[str]) -> list[str]:
        """Those of the overdue students of whom no work is on its way."""
        if not overdue or self._only_extra_time_runs(assignment):
            return []
        if assignment.on_paper:
            absent = self._absent_from_exam(assignment)
            return [name for name in overdue if name in absent]
        waiting = {name for _, name in held_work([assignment.number])}
        waiting |= self._with_begun_quiz(assignment)
        return [name for name in overdue if name not in waiting]

    def _only_extra_time_runs(self, assignment: Assignment) -> bool:
        """A list of zeros would then show who has extra time, which not all staff may know."""
        if not assignment.limit_minutes:
            return False
        usual = Extensions([assignment.number])
        usual.hides_extra_time = True
        return any(
            usual.dates(assignment, name).is_late(self._now_ms)
            and not self._dates.dates(assignment, name).is_late(self._now_ms)
            for name in self._dates.limits.students()
        )

    def _with_begun_quiz(self, assignment: Assignment) -> set[str]:
        """The students with an open attempt, or with an answer that is delayed or can still arrive."""
        number = assignment.number
        answering = QuizAnswer.select(QuizAnswer.student).where(
            QuizAnswer.assignment == number, QuizAnswer.submission.is_null()
        )
        timed = Attempt.select(Attempt.student).where(Attempt.assignment == number, IS_TIMED_AND_OPEN)
        writing = OpenQuestion.select(OpenQuestion.student).where(
            OpenQuestion.assignment == number, OpenQuestion.shown_ms > self._now_ms - _SENT_AGO_MAX_MS
        )
        delayed = Thread.select(Thread.asker).where(with_unmatched_answers(number))
        return {name for query in (answering, timed, writing, delayed) for name in values(query)}

    def _absent_from_exam(self, exam: Assignment) -> set[str]:
        """A student without a result has missed the exam only if the results of their sitting are complete.
        A sitting is the students with the same date and sections."""
        if _has_unfinished_papers(exam):
            return set()
        without_result, with_result = set(self.overdue(exam)), _with_result(exam)
        sections = sections_by_user(sorted(without_result | with_result), exam.past_term)
        sittings = grouped(((self._dates.due_ms(exam, name), *own), name) for name, own in sections.items())
        absent: set[str] = set()
        for students in sittings.values():
            lacking = without_result.intersection(students)
            most = -(-ABSENT_PERCENT * len(students) // 100)
            if len(lacking) <= most and len(lacking) < len(students):
                absent |= lacking
        return absent


def _has_unfinished_papers(exam: Assignment) -> bool:
    """Whether a scan is not read to its end, or a paper has no student or no grade."""
    unread = Stack.select().where(Stack.assignment == exam.number, Stack.pages_read < Stack.page_count)
    is_graded = fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == Paper.submission))
    is_waiting = Paper.student.is_null() | (Paper.student.in_(class_list(exam.past_term)) & ~is_graded)
    return bool(unread.exists() or Paper.select().where(Paper.assignment == exam.number, is_waiting).exists())


def _with_result(exam: Assignment) -> set[str]:
    """The students whose grade is neither an excuse nor a zero for missing work."""
    graded = GradeVersion.select(Submission.student).join(Submission)
    graded = graded.where(Submission.assignment == exam.number, is_newest(), ~GradeVersion.excused)
    is_missing = Submission.number.in_(MissingWorkZero.select(MissingWorkZero.submission))
    return set(values(graded.where(~is_missing)))


def held_work(assignments: Collection[int]) -> Pairs:
    """The work that waits for staff to accept it or turn it down. It is also that of the sender's team."""
    if not (held := set(_held.of(list(assignments)))):
        return held
    rows = TeamMember.select(TeamMember.team, Team.assignment, TeamMember.student).join(Team)
    rows = rows.where(among(Team.assignment, {number for number, _ in held}), TeamMember.joined)
    teams = grouped((team, (number, student)) for team, number, student in tuples(rows))
    return held.union(*(team for team in teams.values() if not held.isdisjoint(team)))


def due_zeros(assignment: Assignment, now_ms: int, sections: Sequence[str] = ()) -> list[str]:
    """The sorted usernames of the students whom a release of the assignment gives a zero now."""
    missing = MissingWork([assignment], now_ms)
    return missing.due_zeros(assignment, missing.overdue(assignment, sections))
