"""The facts by which students are selected and sorted."""

from collections.abc import Callable, Mapping
from copy import copy
from functools import cached_property

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import extended_dates
from lms_cluster.classroom.gradebook.cell_states import BEYOND_GRID, Cells
from lms_cluster.classroom.gradebook.course_total import Result
from lms_cluster.classroom.gradebook.letters import letter_for
from lms_cluster.classroom.gradebook.totals import Totals, share
from lms_cluster.classroom.polls.attendance_counts import Counts, attendance_counts
from lms_cluster.classroom.section_members import sections_by_user
from lms_cluster.classroom.selection.activity import Activity, activity_of
from lms_cluster.classroom.standing.stored_rules import assignments_in
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment


def assignments_of(past_term: int) -> list[Assignment]:
    """Returns the columns of the term's gradebook."""
    rows = Assignment.select().where(
        Assignment.past_term == past_term, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED
    )
    return list(rows.order_by(Assignment.due_ms, Assignment.number))


def percent_of(total: lms.CourseTotal) -> int | None:
    return total.percent_hundredths if total.HasField("percent_hundredths") else None


class Records:
    """A shrinking list of students. Each kind of fact is read when it is first needed, for all who are left.

    Conditions, orders and rows take their values from here, so nobody can filter by more than they can read.
    """

    def __init__(
        self,
        students: list[str],
        search: Search,
        past_term: int,
        named: Assignment | None = None,
        register: int | None = None,
    ) -> None:
        """`named`: the assignment of the states, the score and the extension."""
        self.students, self.search, self.past_term, self.named = students, search, past_term, named
        self._register = register
        self.exam: int | None = None
        """If minimums admit to this assignment, only they count."""
        self._known_totals: dict[str, lms.CourseTotal] = {}
        self._columns: dict[int, Cells] = {}

    def of(self, students: list[str]) -> Records:
        """The records of another list. If these include it, they share what they have read."""
        if not set(self.students).issuperset(students):
            return Records(students, self.search, self.past_term)
        part = copy(self)
        part.students, part._columns = students, dict(self._columns)
        return part

    def keep(self, condition: Callable[[str], object]) -> None:
        self.students = [student for student in self.students if condition(student)]

    @cached_property
    def assignments(self) -> list[Assignment]:
        return assignments_of(self.past_term)

    @cached_property
    def cells(self) -> Cells:
        return Cells(self.assignments, self.students, self.search)

    def column(self, assignment: Assignment) -> Cells:
        if assignment.number not in self._columns:
            self._columns[assignment.number] = Cells([assignment], self.students, self.search)
        return self._columns[assignment.number]

    def has_state(self, student: str, states: int) -> bool:
        cells = self.column(self.named) if self.named else self.cells
        states_of = cells.states if states & BEYOND_GRID else cells.grid_states
        return any(states_of(row, student) & states for row in cells.assignments)

    def score(self, assignment: Assignment, student: str) -> int | None:
        grade = self.column(assignment).grades.get((assignment.number, student))
        return grade.score if grade and not grade.excused else None

    @cached_property
    def extended(self) -> set[str]:
        """The students who have an extension. Extra time is none, because not all staff may know of it."""
        due_ms = {row.number: row.due_ms for row in ([self.named] if self.named else self.assignments)}
        granted = extended_dates(list(due_ms))
        return {student for (number, student), until_ms in granted.items() if until_ms > due_ms[number]}

    @cached_property
    def totals(self) -> Totals:
        return Totals(self.past_term, self.students, self.search)

    def total_with(self, student: str, results: Mapping[int, Result]) -> lms.CourseTotal:
        return self.totals.or_points(student, results, so_far=self.search.own)

    def total(self, student: str) -> lms.CourseTotal:
        if student not in self._known_totals:
            self._known_totals[student] = self.total_with(student, self.cells.results(student))
        return self._known_totals[student]

    def total_percent(self, student: str) -> int | None:
        return percent_of(self.total(student))

    def minimums(self, student: str) -> list[lms.Minimum]:
        if not self.totals.rules:
            return []
        return self.totals.minimums(student, self.cells.results(student), self.exam)

    def has_passed(self, student: str, pass_mark: str) -> bool | None:
        """None if that is not decided. `pass_mark` is for a scale that has none."""
        total, scale = self.total(student), self.totals.scale
        if total.undecided:
            return None
        names = [letter.name for letter in scale.letters]
        lowest, letter = scale.pass_mark or pass_mark, total.letter
        if not self.totals.groups and total.HasField("percent_hundredths"):
            letter = letter_for(total.percent_hundredths, scale)
        if total.failed or letter not in names or lowest not in names:
            return False if total.failed else None
        if names.index(letter) > names.index(lowest):
            return False
        minimums = self.totals.minimums(student, self.cells.results(student))
        return True if total.HasField("final_grade") or not any(map(self._is_undecided, minimums)) else None

    def _is_undecided(self, minimum: lms.Minimum) -> bool:
        """Whether all its work is over without a grade or enough passes, as for an excused or missed exam."""
        if minimum.HasField("so_far") and minimum.rule.kind != lms.RULE_KIND_PASSED:
            return False
        work = assignments_in(minimum.rule.work, self.totals.groups)
        rows = [row for row in self.assignments if ids.ASSIGNMENT.id(row.number) in work]
        is_over = bool(rows) and all(has_passed_ms(row.due_ms, self.search.now_ms) for row in rows)
        return is_over and minimum.state == lms.MINIMUM_STATE_OPEN

    def minimum_state(self, student: str) -> int:
        return max((each.state for each in self.minimums(student)), default=lms.MINIMUM_STATE_MET)

    def missing_count(self, student: str) -> int:
        return len(self.cells.missing(student))

    @cached_property
    def sections(self) -> Mapping[str, list[str]]:
        return sections_by_user(self.students, self.past_term)

    @cached_property
    def _attendance(self) -> Mapping[str, Counts]:
        return attendance_counts(self.past_term, self._register)

    def attendance(self, student: str) -> Counts:
        return self._attendance.get(student, Counts())

    def absences(self, student: str) -> int:
        return self.attendance(student).absent

    def attendance_percent(self, student: str) -> int | None:
        counts = self.attendance(student)
        return share(counts.present, counts.present + counts.absent)

    @cached_property
    def activity(self) -> Mapping[str, Activity]:
        return activity_of(self.students, self.search.now_ms)

    def inactive_days(self, student: str) -> int:
        return self.activity[student].inactive_days
