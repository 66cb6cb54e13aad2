"""Recalculates the grades that a command has touched, and reports the scores that change."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from math import inf
from operator import attrgetter
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.rules_versions import MISSING_WORK_VERSION
from lms_cluster.classroom.standing.grade_versions import counting_attempt
from lms_cluster.classroom.standing.late_days import has_late_attempt
from lms_cluster.classroom.standing.penalties import Penalties, Penalty
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    StoredGrade,
    grades_of,
    write_versions,
)
from lms_cluster.classroom.standing.zeros import Zero, end_zeros, note_reasons
from protos import lms_pb2 as lms
from protos.limits import SCORE_CHANGES_MAX
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion, KeptPenalty
from storage.state.models.submissions import Submission
from storage.state.sets import delete_rows, rows_by_key
from storage.state.touched import Touched

_of_students = Submission.student.in_(LIST_PARAMETER)
_graded_work = CompiledSelect(
    Submission.select(Submission.number)
    .join(Assignment)
    .where(_of_students, without_index(Assignment.past_term) == PARAMETER)
    .where(without_index(Submission.assignment).in_(LIST_PARAMETER) | has_late_attempt(_of_students))
    .where(fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == Submission.number)))
)
KEPT_COLUMNS = KeptPenalty._meta.sorted_fields
_kept_penalties = CompiledSelect(
    KeptPenalty.select(*KEPT_COLUMNS).where(KeptPenalty.submission.in_(LIST_PARAMETER))
)

declare_event(
    lms.EVENT_KIND_GRADE_RECALCULATED,
    of=lms.KIND_GRADE,
    mail=MailText(en="A grade has changed", de="Eine Bewertung hat sich geändert"),
)
declare_event(
    lms.EVENT_KIND_ZERO_ENDED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="A grade has changed", de="Eine Bewertung hat sich geändert"),
)


class ScoreChange(NamedTuple):
    assignment: Assignment
    is_released: bool
    score_before: int
    maximum_before: int
    grade: StoredGrade
    """The grade that counts after the change, or the zero that ends."""
    ends_zero: bool = False


class Recalculation:
    """Compares stored grades with the rules. Those of withdrawn assignments stay as they are."""

    def __init__(self, submissions: Iterable[int]) -> None:
        """`submissions` has all or none of a student's graded attempts at an assignment."""
        stored = grades_of(submissions)
        rows = rows_by_key(Assignment, {grade.assignment for grade in stored}).values()
        self._assignments = {row.number: row for row in rows if row.withdrawn_ms is None}
        self._versions = [grade for grade in stored if grade.assignment in self._assignments]
        visible = {*_newest(self._versions, released=True), *_newest(self._versions, released=False)}
        self.grades = [grade for grade in self._versions if grade in visible]
        """The newest released version of each submission's grade, and a newer draft."""
        penalties = Penalties(self._assignments, {grade.student for grade in self.grades})
        self.penalties = {
            grade: penalties.of_grade(self._assignments[grade.assignment], grade) for grade in self.grades
        }
        """The penalty that the current rules give each of these grades."""

    def keep_penalties_of_earlier_releases(self) -> None:
        """A penalty of an earlier release stays as long as the rules give what they gave at the upgrade."""
        rows = _kept_penalties.tuples([grade.submission for grade in self.grades])
        kept, affected = {row[:2]: row[2:] for row in rows}, []
        for grade in self.grades:
            if kept.get(key := (grade.submission, grade.earned)) == self.penalties[grade]:
                self.penalties[grade] = Penalty.stored(grade)
            elif key in kept and not grade.excused:
                affected.append(key)
        delete_rows(KEPT_COLUMNS[:2], affected)

    def changes(self, touched: Touched) -> Iterator[ScoreChange]:
        """The changed scores, by assignment and username, a released score before a draft. A grade that the
        command has released is left out, unless the command has also changed its assignment."""
        work = attrgetter("assignment", "student")
        # By submission: the lowest version that the command has released, or drafted for a new maximum.
        written = touched.released | touched.drafted if touched.scoring else touched.released
        first_new = dict(sorted(written, reverse=True))
        for (number, _), group in groupby(sorted(self._versions, key=work), work):
            row, versions = self._assignments[number], list(group)
            earlier = [each for each in versions if each.version < first_new.get(each.submission, inf)]
            if len(earlier) < len(versions) and number not in touched.scoring:
                continue
            maximum, best = touched.scoring.get(number, (row.maximum, row.best_attempt))
            for released in (True, False):
                if not (before := _newest(earlier, released=released)):
                    continue
                after = [
                    with_penalty(each, self.penalties[each]) for each in _newest(versions, released=released)
                ]
                old, new = counting_attempt(before, best=best), counting_attempt(after, best=row.best_attempt)
                has_draft = None in (old.released_ms, new.released_ms)
                is_shown = (released or has_draft) and not new.excused
                if is_shown and (old.score, maximum) != (new.score, row.maximum):
                    yield ScoreChange(row, released, old.score, maximum, new)


def _newest(versions: Iterable[StoredGrade], *, released: bool) -> list[StoredGrade]:
    """The newest version of each submission, or its newest released one."""
    shown = (grade for grade in versions if not released or grade.released_ms is not None)
    return list({grade.submission: grade for grade in shown}.values())


def with_penalty(grade: StoredGrade, penalty: Penalty) -> StoredGrade:
    percent, deducted, days = penalty
    return grade._replace(late_percent=percent, deducted_hundredths=deducted, late_days=days)


def recalculate_grades(
    touched: Touched, response: lms.PostResponse, context: ApplyContext
) -> list[ScoreChange]:
    """Ends zeros, stores the new penalties and notifies the students. Returns the changes that the author may
    see, and adds the first ones to the response."""
    ended = []
    if context.version >= MISSING_WORK_VERSION:
        ended = end_zeros(touched, context.now_ms)
        note_reasons(touched.recorded, also_on_paper=context.grades_missing_work)
    rewritten, changes = _recalculate_penalties(touched, context)
    if not (rewritten or changes or ended):
        return []
    events = [
        (ids.SUBMISSION.id(grade.submission), grade.student)
        for _, is_released, _, _, grade, _ in changes
        if is_released and (grade.submission, grade.version) not in touched.released
    ]
    context.notify_each(lms.EVENT_KIND_GRADE_RECALCULATED, events)
    shown = [each.grade for each in ended if each.grade.released_ms is not None]
    events = [(ids.ASSIGNMENT.id(grade.assignment), grade.student) for grade in shown]
    context.notify_each(lms.EVENT_KIND_ZERO_ENDED, events)
    changes = with_ended_zeros(changes, ended)
    if (author := context.signed_in) is None:
        return []
    if author.is_staff:
        count_effects(rewritten, response)
    else:
        changes = [each for each in changes if each.is_released and each.grade.student == author.username]
    if changes:
        response.score_changes.MergeFrom(changes_message(changes))
    return changes


def _recalculate_penalties(
    touched: Touched, context: ApplyContext
) -> tuple[list[StoredGrade], list[ScoreChange]]:
    """Returns the grades whose deduction changes, and the changed scores."""
    numbers = [
        number
        for term, students in touched.students.items()
        for (number,) in _graded_work.tuples(
            sorted(students), term, sorted(touched.assignments), sorted(students)
        )
    ]
    if not numbers:
        return [], []
    recalculation = Recalculation(numbers)
    recalculation.keep_penalties_of_earlier_releases()
    penalties = recalculation.penalties
    outdated = {grade for grade, penalty in penalties.items() if penalty != Penalty.stored(grade)}
    return write_penalties(penalties, outdated, context), list(recalculation.changes(touched))


def with_ended_zeros(changes: Iterable[ScoreChange], zeros: Iterable[Zero]) -> list[ScoreChange]:
    """Both kinds of changes, in the order of `Recalculation.changes`."""
    ended = [
        ScoreChange(row, grade.released_ms is not None, 0, row.maximum, grade, ends_zero=True)
        for row, grade, *_ in zeros
    ]
    return sorted(
        [*changes, *ended],
        key=lambda each: (each.assignment.number, each.grade.student, not each.is_released),
    )


def write_penalties(
    penalties: Mapping[StoredGrade, Penalty], outdated: set[StoredGrade], context: ApplyContext
) -> list[StoredGrade]:
    """Writes new versions of the outdated grades, and returns the grades whose deduction changes.
    `penalties` is sorted by submission and version."""
    written, changed = [], []
    for submission, group in groupby(penalties, attrgetter("submission")):
        grades = list(group)
        version = grades[-1].version
        for grade in grades:
            # A draft stays the newest version, so it is written again after the released one.
            if grade in outdated or grades[0] in outdated:
                version, new = version + 1, with_penalty(grade, penalties[grade])
                released_ms = None if grade.released_ms is None else context.now_ms
                row = NewVersion(submission, version, new.scoring, grade.feedback, released_ms=released_ms)
                written.append(row._replace(scores_from=grade.version, files_from=grade.version))
                if new.score != grade.score:
                    changed.append(grade)
    write_versions(written)
    return changed


def count_effects(changed: Iterable[StoredGrade], response: lms.PostResponse) -> None:
    for grade in changed:
        response.effects.released_grades += grade.released_ms is not None
        response.effects.draft_grades += grade.released_ms is None


def changes_message(changes: Sequence[ScoreChange]) -> lms.ScoreChanges:
    released, shown = sum(each.is_released for each in changes), changes[:SCORE_CHANGES_MAX]
    message = lms.ScoreChanges(released=released, drafts=len(changes) - released)
    names = shown_names(each.grade.student for each in shown)
    for assignment, is_released, score_before, maximum_before, grade, ends_zero in shown:
        message.changes.add(
            student=grade.student,
            student_name=names[grade.student],
            assignment_id=ids.ASSIGNMENT.id(assignment.number),
            assignment_title=assignment.title,
            released=is_released,
            score_before=score_before,
            maximum_before=maximum_before,
            score=grade.score,
            maximum=0 if ends_zero else assignment.maximum,
            ends_zero=ends_zero,
        )
    return message
