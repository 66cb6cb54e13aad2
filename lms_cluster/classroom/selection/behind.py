"""Who is falling behind, why, and how gravely.

A student is compared with the class, whatever else is selected. A missed exam is inferred from the
grades of classmates, so it counts only in selections and in the total that is predicted for staff.
"""

from functools import cached_property
from zlib import crc32

from lms_cluster.classroom import ids
from lms_cluster.classroom.gradebook.course_total import Result
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.selection.records import Records, percent_of
from protos import lms_pb2 as lms
from protos.limits import LOW_TOTAL_PERCENT, MISSING_NAMED_MAX, QUIET_DAYS
from storage.state.models.assignments import Assignment
from storage.state.sets import values

FEW_PERCENT = 30
"""What less than this share of the class has done singles nobody out."""
MUCH_MISSING_PERCENT = 20
"""From this share of the past work, missing work is a reason by itself."""
ORDINARY_PERCENT, ORDINARY_COUNT = 20, 5
"""If more students than both are below LOW_TOTAL_PERCENT, such a total is ordinary in their class."""
SAMPLE_SIZE = 200
"""In a larger class, so many students show which totals are ordinary, and whether the class is active."""


def _are_few(count: int, everybody: int) -> bool:
    return 100 * count < FEW_PERCENT * everybody


class Concerns:
    def __init__(self, records: Records, limits: lms.BehindLimits) -> None:
        self._records, self._cells = records, records.cells
        turnouts = self._cells.turnouts(list(self._cells.past_work.values()))
        self.left_out = [
            number for number, (done, overdue) in turnouts.items() if _are_few(done, done + overdue)
        ]
        """The numbers of the assignments that nearly nobody has done."""
        low_percent = limits.below_percent if limits.HasField("below_percent") else self._low_for_class()
        self._low_total, self._quiet_days = 100 * low_percent, limits.quiet_days or QUIET_DAYS
        self.limits = lms.BehindLimits(below_percent=low_percent, quiet_days=self._quiet_days)

    def is_behind(self, student: str) -> bool:
        missing, total = self._missing(student), self._records.total_percent(student)
        if self._has_low_total(student) or any(row.on_paper for row in missing):
            return True
        expected = self._cells.past_work_of(student).difference(self.left_out) if missing else ()
        if missing and 100 * len(missing) >= MUCH_MISSING_PERCENT * len(expected):
            return True
        # A student who has a good total and owes nothing has no need to show up.
        return (bool(missing) or total is None) and self._is_inactive(student)

    def of(self, student: str) -> list[lms.Concern]:
        """Returns the reasons, the gravest first."""
        work_by_kind: dict[lms.ConcernKind.ValueType, list[str]] = {}
        for row in self._missing(student):
            work_by_kind.setdefault(self._kind(row, student), []).append(ids.ASSIGNMENT.id(row.number))
        concerns = [
            lms.Concern(kind=kind, count=len(work), assignment_ids=work[:MISSING_NAMED_MAX])
            for kind, work in work_by_kind.items()
        ]
        if self._has_low_total(student):
            concerns.append(lms.Concern(kind=lms.CONCERN_KIND_LOW_TOTAL))
        if self._is_inactive(student):
            concerns.append(lms.Concern(kind=lms.CONCERN_KIND_INACTIVE))
        attendance = self._records.attendance(student)
        if attendance.absent > attendance.present:
            concerns.append(lms.Concern(kind=lms.CONCERN_KIND_OFTEN_ABSENT))
        return sorted(concerns, key=lambda concern: concern.kind)

    def gravity(self, student: str) -> tuple[int, int] | None:
        """A sort key: the total if the missing work gets no points, and then the amount of that work."""
        missing = self._missing(student)
        total = self._records.total_percent(student)
        if missing:
            zeros = {row.number: Result(0, 0, row.maximum, excused=False) for row in missing}
            total = percent_of(self._records.total_with(student, self._cells.results(student) | zeros))
        return None if total is None else (total, -len(missing))

    def _missing(self, student: str) -> list[Assignment]:
        return [row for row in self._cells.missing(student) if row.number not in self.left_out]

    def _kind(self, missing: Assignment, student: str) -> lms.ConcernKind.ValueType:
        if not missing.on_paper:
            return lms.CONCERN_KIND_MISSING_WORK
        if self._cells.grades.get((missing.number, student)):
            return lms.CONCERN_KIND_ZERO_IN_EXAM
        return lms.CONCERN_KIND_MISSED_EXAM

    def _has_low_total(self, student: str) -> bool:
        total = self._compared_total(self._records, student)
        return total is not None and total < self._low_total

    def _compared_total(self, records: Records, student: str) -> int | None:
        """Zeros for work that is left out must not lower it."""
        total, cells = records.total_percent(student), records.cells
        if total is None or not self.left_out:
            return total
        skipped = {row.number for row in cells.missing(student) if row.number in self.left_out}
        results = cells.results(student)
        if skipped.isdisjoint(results):
            return total
        others = {number: result for number, result in results.items() if number not in skipped}
        without_zeros = percent_of(records.total_with(student, others))
        return None if without_zeros is None else max(total, without_zeros)

    def _low_for_class(self) -> int:
        """Returns the usual percentage, or two thirds of the class's median if many are below the usual."""
        compared = (self._compared_total(self._sample, student) for student in self._sample.students)
        totals = sorted(total for total in compared if total is not None)
        low_count = sum(total < 100 * LOW_TOTAL_PERCENT for total in totals)
        if low_count <= max(ORDINARY_COUNT, ORDINARY_PERCENT * len(totals) // 100):
            return LOW_TOTAL_PERCENT
        median_percent = totals[len(totals) // 2] // 100
        return min(LOW_TOTAL_PERCENT, 2 * median_percent // 3)

    def _is_inactive(self, student: str) -> bool:
        return self._records.inactive_days(student) >= self._quiet_days and self._is_class_active

    @cached_property
    def _is_class_active(self) -> bool:
        """False in the holidays, and after the term."""
        if self._records.past_term:
            return False
        days = [self._sample.inactive_days(student) for student in self._sample.students]
        return not _are_few(sum(count < self._quiet_days for count in days), len(days))

    @cached_property
    def _sample(self) -> Records:
        """A hash picks the same students for every list, whatever their names and sections."""
        listed = self._records
        everybody = sorted(
            values(class_list(listed.past_term)), key=lambda name: (crc32(name.encode()), name)
        )
        return listed.of(everybody[:SAMPLE_SIZE])
