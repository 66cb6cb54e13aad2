"""The course totals of a term, with everything that decides them: weights, rules, letters, final grades."""

from collections.abc import Collection, Mapping
from functools import cached_property

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.total_groups import needing_group
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.gradebook.course_total import Calculation, Result, Task, course_total
from lms_cluster.classroom.gradebook.final_grades import final_grades
from lms_cluster.classroom.gradebook.group_shares import FULL, numbers_of
from lms_cluster.classroom.gradebook.letters import failing_letters, letter_for, name_in, scale_of
from lms_cluster.classroom.gradebook.minimums import MinimumCheck
from lms_cluster.classroom.gradebook.number_scales import as_letters, check_numbers
from lms_cluster.classroom.gradebook.total_rules import with_assignments
from lms_cluster.classroom.gradebook.undecided import UndecidedWork
from lms_cluster.classroom.gradebook.weights import checked_weights, published_part
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.standing.stored_rules import (
    MINIMUMS,
    counted_by_rules,
    course_rules,
    extra_credit_in,
    stored_weights,
)
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.sets import grouped, rows_by_key

_published = CompiledSelect(
    Assignment.select(Assignment.number).where(Assignment.past_term == PARAMETER, IS_PUBLISHED)
)


def score_sums(results: Mapping[int, Result]) -> tuple[int, int]:
    """Returns the score and the maximum of the graded work."""
    counted = [result for result in results.values() if not result.excused]
    return sum(result.score for result in counted), sum(result.maximum for result in counted)


def share(part: int, whole: int) -> int | None:
    """Returns hundredths of a percent, with halves rounded up."""
    return (2 * FULL * part + whole) // (2 * whole) if whole else None


class Totals:
    """Reads the definition once. A total needs only the grades of its student."""

    def __init__(
        self,
        past_term: int,
        students: Collection[str],
        search: Search,
        proposal: lms.TotalProposal | None = None,
    ) -> None:
        """Raises LmsError INVALID_FIELD for a proposal that could not be saved."""
        self._students = students
        weights = stored_weights(past_term)
        self.scale = scale_of(course_rules(past_term))
        if proposal and proposal.HasField("weights"):
            weights = checked_weights(proposal.weights)
        self.groups, self.rules = published_part(weights, past_term)
        self._need_group = _needing_group(weights, past_term)
        if proposal and (proposal.HasField("letters") or proposal.HasField("numbers")):
            self.scale = _proposed_scale(proposal)
        self._failing = frozenset(failing_letters(self.scale))
        self._tasks = _tasks(past_term) if any(rule.kind in MINIMUMS for rule in self.rules) else {}
        self.extra_credit = extra_credit_in(self.groups, self.rules)
        self._by_hand = final_grades(past_term) if self.groups else {}
        may_count = self._named | self._need_group if self.groups else None
        self.undecided = UndecidedWork(past_term, students, may_count, search)

    def of(
        self, student: str, results: Mapping[int, Result], *, so_far: bool = False
    ) -> lms.CourseTotal | None:
        """None if the term has no course total. `so_far`: it is the total that the student sees."""
        if not self.groups:
            return None
        total = self.calculated(student, results)
        if any(number in results and not results[number].excused for number in self._need_group):
            total = lms.CourseTotal(groups=total.groups, why_missing=lms.WHY_NO_TOTAL_NEEDS_GROUP)
        if grade := self._by_hand.get(student):
            total.final_grade.CopyFrom(grade)
            letter = grade.letter or letter_for(grade.percent_hundredths, self.scale)
            total.letter = name_in(self.scale, letter) or letter
            total.failed = total.letter in self._failing
            if grade.HasField("percent_hundredths"):
                if total.HasField("percent_hundredths") and not total.HasField("calculated_hundredths"):
                    total.calculated_hundredths = total.percent_hundredths
                total.percent_hundredths = grade.percent_hundredths
        self._explain(total, results)
        self.undecided.mark(total, student, results, so_far=so_far)
        return total

    def or_points(self, student: str, results: Mapping[int, Result], *, so_far: bool) -> lms.CourseTotal:
        """Like `of`. If the term has no course total, every point counts the same."""
        if (total := self.of(student, results, so_far=so_far)) is None:
            total = lms.CourseTotal(percent_hundredths=share(*score_sums(results)))
            self.undecided.mark(total, student, results, so_far=so_far)
        return total

    def _explain(self, total: lms.CourseTotal, results: Mapping[int, Result]) -> None:
        """Adds the scores that are left out, and the reason for a missing total."""
        uncounted = results.keys() - self._named - self._need_group
        left_out = (number for number in uncounted if not results[number].excused)
        scored = [number for number in sorted(left_out) if results[number].maximum or results[number].earned]
        total.ungrouped.extend(map(ids.ASSIGNMENT.id, scored))
        if total.HasField("percent_hundredths"):
            total.ClearField("why_missing")
        if total.HasField("percent_hundredths") or total.why_missing or not results:
            return
        if total.ungrouped:
            total.why_missing = lms.WHY_NO_TOTAL_UNGROUPED
        elif all(each.excused for each in results.values()):
            total.why_missing = lms.WHY_NO_TOTAL_EXCUSED
        else:
            total.why_missing = lms.WHY_NO_TOTAL_NO_WEIGHT

    @cached_property
    def _named(self) -> set[int]:
        """The assignments in a group or in a rule."""
        grouped = (id_ for group in self.groups for id_ in group.assignment_ids)
        return set(numbers_of([*grouped, *counted_by_rules(self.rules)]))

    def calculated(self, student: str, results: Mapping[int, Result]) -> lms.CourseTotal:
        total = course_total(
            self.groups,
            results,
            rules=self.rules,
            extra_credit=self.extra_credit,
            scale=self.scale,
            tasks=self._tasks,
            joined_after=self._joined_after.get(student, frozenset()),
        )
        total.failed |= total.letter in self._failing
        return total

    def minimums(
        self, student: str, results: Mapping[int, Result], exam: int | None = None
    ) -> list[lms.Minimum]:
        """If some minimums admit to the assignment `exam`, the others are left out."""
        checks = [check for check in self._checks if exam in check.exams] or self._checks
        return [check.of(results, self._joined_after.get(student, frozenset())) for check in checks]

    @cached_property
    def _joined_after(self) -> Mapping[str, frozenset[int]]:
        """By username: the work that was due before they joined. Only minimums depend on it."""
        if not self._tasks:
            return {}
        rows = list(rows_by_key(Assignment, self._tasks).values())
        pairs = Expectations(rows, self._students, with_drafts=False).joined_later
        return {
            name: frozenset(own) for name, own in grouped((name, number) for number, name in pairs).items()
        }

    @cached_property
    def _checks(self) -> list[MinimumCheck]:
        course = Calculation(self.groups, self.rules, {}, self.extra_credit, self._tasks)
        existing = {id_: id_ for id_ in map(ids.ASSIGNMENT.id, self._tasks)}
        return [
            MinimumCheck(rule, course)
            for rule in with_assignments(self.rules, existing)
            if rule.kind in MINIMUMS
        ]


def _needing_group(weights: lms.NewGradeWeights, past_term: int) -> frozenset[int]:
    """The numbers of the published work that waits for a group."""
    if not weights.groups:
        return frozenset()
    published = [ids.ASSIGNMENT.id(number) for (number,) in _published.tuples(past_term)]
    return frozenset(numbers_of(needing_group(weights, published)))


def _proposed_scale(proposal: lms.TotalProposal) -> lms.LetterScale:
    fields = Fields()
    if proposal.letters.HasField("numbers"):
        fields.wrong("letters", "TWO_SCALES")
    if proposal.HasField("numbers"):
        check_numbers(proposal.numbers, fields)
    fields.done()
    return as_letters(proposal.numbers) if proposal.HasField("numbers") else proposal.letters


def _tasks(past_term: int) -> dict[int, Task]:
    """The term's published assignments with points, except practice quizzes."""
    rows = Assignment.select(
        Assignment.number, Assignment.points, Assignment.hundredths, Assignment.pass_percent
    )
    rows = rows.where(Assignment.past_term == past_term, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED)
    tasks = {row.number: Task(row.maximum, row.pass_percent) for row in rows if row.maximum}
    practice = {number for number, quiz in quizzes_of(list(tasks)).items() if quiz.practice}
    return {number: task for number, task in tasks.items() if number not in practice}
