"""Importing grades from a spreadsheet. All rows are checked first; then all become drafts, or none.

The whole node waits while a command is applied, so the data for all rows is read at once.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.due_dates import Extensions, late_policy
from lms_cluster.classroom.context import EXACT_GRADES_VERSION, ApplyContext
from lms_cluster.classroom.gradebook.imported_scores import ImportedScores
from lms_cluster.classroom.grading.grade_versions import is_newest
from lms_cluster.classroom.grading.grades import Marks, marks_of
from lms_cluster.classroom.people.accounts import enrolled_among
from lms_cluster.classroom.points import Scores, hundredths_of, points_text
from lms_cluster.classroom.submissions.submissions import record_submission
from lms_cluster.classroom.syllabus.late_days import LateDaysByTerm
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import Value, Violation, lms_error, violation
from protos import lms_pb2 as lms
from protos.limits import FEEDBACK_CHARACTERS_MAX, POINTS_MAX
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FeedbackFile, GradeVersion, RubricScore
from storage.state.models.people import User
from storage.state.models.submissions import Submission

VIOLATIONS_MAX = 20

Key = tuple[int, str]
"""(assignment number, username)."""

_TWO_IN_UTF_16 = re.compile("[\U00010000-\U0010ffff]")

_insert_version = CompiledStatement(
    GradeVersion.insert(
        {
            GradeVersion.submission: PARAMETER,
            GradeVersion.version: PARAMETER,
            GradeVersion.points: PARAMETER,
            GradeVersion.feedback: PARAMETER,
            GradeVersion.grader: PARAMETER,
            GradeVersion.graded_ms: PARAMETER,
            GradeVersion.deducted_hundredths: PARAMETER,
            GradeVersion.late_percent: PARAMETER,
            GradeVersion.hundredths: PARAMETER,
            GradeVersion.excused: PARAMETER,
            GradeVersion.late_days: PARAMETER,
        }
    )
)
_insert_score = CompiledStatement(
    RubricScore.insert(
        {
            RubricScore.submission: PARAMETER,
            RubricScore.version: PARAMETER,
            RubricScore.place: PARAMETER,
            RubricScore.points: PARAMETER,
            RubricScore.hundredths: PARAMETER,
        }
    )
)
_feedback_files = CompiledSelect(FeedbackFile.select().where(FeedbackFile.submission.in_(LIST_PARAMETER)))
_rubric_scores = CompiledSelect(RubricScore.select().where(RubricScore.submission.in_(LIST_PARAMETER)))


@dataclass(frozen=True, slots=True)
class NewVersion:
    """A grade to write. What the row does not have is kept."""

    place: int
    submission: Submission
    version: int
    marks: Marks
    feedback: str
    replaces: GradeVersion | None
    files: Mapping[int, lms.File] = field(default_factory=dict)
    """Those that are added, by their place."""
    scores: Scores = ()


def import_rows(
    grades: Sequence[lms.ImportedGrade], options: lms.NewGradeImport, context: ApplyContext
) -> tuple[lms.PostResponse, list[Submission]]:
    """Also returns the submissions whose grades change. The state machine undoes a dry run."""
    check = _Check(grades, context, missing_work=options.missing_work)
    changes = [check.row(place, grade) for place, grade in enumerate(grades)]
    check.done()
    rows = [row for row in changes if row is not None]
    accepted = context.accepted()
    if options.dry_run and not options.staged_sha256:
        accepted.changes.extend(_change(row) for row in rows)
    else:
        write_versions(rows)
    accepted.changed = sum(row.replaces is not None for row in rows)
    accepted.added = len(rows) - accepted.changed
    accepted.unchanged = len(changes) - len(rows)
    return accepted, [row.submission for row in rows]


def _change(row: NewVersion) -> lms.GradeChange:
    marks = row.marks
    return lms.GradeChange(
        row=row.place,
        points=marks.earned // 100,
        hundredths=marks.earned % 100,
        deducted_hundredths=marks.deducted_hundredths,
        late_percent=marks.late_percent,
        new_feedback=row.feedback != ("" if row.replaces is None else row.replaces.feedback),
    )


class _Check:
    """Validates rows against the stored data, which is loaded once for all rows."""

    def __init__(
        self, grades: Sequence[lms.ImportedGrade], context: ApplyContext, *, missing_work: bool
    ) -> None:
        self._context = context
        self._missing_work = missing_work
        numbers = {ids.ASSIGNMENT.number(grade.assignment_id) for grade in grades}
        named = sorted(number for number in numbers if number is not None)
        self._assignments = {
            row.number: row for row in Assignment.select().where(Assignment.number.in_(named))
        }
        usernames = sorted({grade.student for grade in grades})
        self._students = {
            past_term: enrolled_among(usernames, past_term)
            for past_term in {row.past_term for row in self._assignments.values()}
        }
        """By the number of the term."""
        self._is_named = Submission.assignment.in_(named) & Submission.student.in_(usernames)
        """A condition on Submission."""
        self._attempts = load_attempts(self._is_named)
        self._newest_attempts = {(row.assignment_id, row.student_id): row for row in self._attempts.values()}
        self._grades = newest_versions(self._is_named)
        self._extensions = Extensions(self._assignments)
        self._late_days = LateDaysByTerm(usernames)
        self._seen: dict[Key, int] = {}
        self._fields = Fields(VIOLATIONS_MAX)
        self._scores = ImportedScores(self._is_named, self._fields)
        self._changed: list[Violation] = []

    def row(self, place: int, grade: lms.ImportedGrade) -> NewVersion | None:
        """None if the row changes nothing or is invalid."""
        try:
            return self._row(place, grade)
        except _InvalidRow as error:
            self._fields.wrong(f"grades[{place}]{error.field}", error.reason, **error.values)
            return None

    def _row(self, place: int, grade: lms.ImportedGrade) -> NewVersion | None:
        assignment, submission = self._target(place, grade)
        self._fields.text(f"grades[{place}].feedback", grade.feedback, FEEDBACK_CHARACTERS_MAX, optional=True)
        attempt = self._referenced_attempt(grade, submission)
        if assignment.best_attempt:
            submission = attempt
        newest, exported = self._grades.get(submission.number), self._exported_version(grade, attempt)
        if exported is not None and is_windows_1252_copy(exported.feedback, grade.feedback):
            grade = _without_feedback(grade)
        grade = self._scores.settled(grade, exported)
        scores = self._scores.checked(place, grade, assignment)
        versions = [each for each in (newest, exported) if each is not None]
        if any(_is_unchanged(grade, each) and self._scores.keep(scores, each) for each in versions):
            return None
        if attempt != submission:
            old, new = ids.SUBMISSION.id(attempt.number), ids.SUBMISSION.id(submission.number)
            raise _InvalidRow("", "LATER_ATTEMPT_EXISTS", submission=old, newest=new)
        if newest is not None and _has_the_same_points(grade, newest) and self._scores.keep(scores, newest):
            marks = marks_of(newest)
        else:
            marks = self._marks(grade, assignment, submission)
        version = 0 if newest is None else newest.version
        if grade.version != version:
            at = f"grades[{place}].version"
            self._changed.append(violation(at, "WRONG_VALUE", expected=version, sent=grade.version))
            return None
        return NewVersion(
            place=place,
            submission=submission,
            version=version + 1,
            marks=marks,
            feedback=grade.feedback or ("" if newest is None else newest.feedback),
            replaces=newest,
            scores=scores,
        )

    def _referenced_attempt(self, grade: lms.ImportedGrade, newest: Submission) -> Submission:
        """The attempt that the row refers to. Raises _InvalidRow."""
        if not grade.submission_id:
            return newest
        attempt = self._attempts.get(ids.SUBMISSION.number(grade.submission_id) or 0)
        target = (newest.assignment_id, grade.student)
        if attempt is None or (attempt.assignment_id, attempt.student_id) != target:
            raise _InvalidRow(
                ".submission_id",
                "NOT_AN_ATTEMPT",
                student=grade.student,
                assignment=grade.assignment_id,
                sent=grade.submission_id,
            )
        return attempt

    def _exported_version(self, grade: lms.ImportedGrade, attempt: Submission) -> GradeVersion | None:
        """The version from which the file was exported."""
        if not grade.version:
            return None
        newest = self._grades.get(attempt.number)
        if newest is not None and newest.version == grade.version:
            return newest
        return self._earlier_grades.get((attempt.number, grade.version))

    @cached_property
    def _earlier_grades(self) -> dict[tuple[int, int], GradeVersion]:
        """By submission number and version. Loaded only if a grade was changed after the export."""
        rows = GradeVersion.select().join(Submission)
        rows = rows.where(self._is_named & ~is_newest())
        return {(row.submission_id, row.version): row for row in rows}

    def _marks(self, grade: lms.ImportedGrade, assignment: Assignment, submission: Submission) -> Marks:
        author, now_ms = self._context.author.username, self._context.now_ms
        if grade.excused:
            return Marks(0, author, now_ms, excused=True)
        policy = late_policy(assignment)
        dates, days = self._extensions.dates(assignment, grade.student), self._late_days[assignment.past_term]
        lateness = days.lateness(assignment, grade.student, dates, submission.submitted_ms)
        late_percent = lateness.percent
        earned: int | None = hundredths_of(grade)
        whole_points = self._context.version < EXACT_GRADES_VERSION
        if grade.HasField("score_hundredths"):
            earned = policy.earned_for_score(
                grade.score_hundredths, assignment.maximum, late_percent, whole_points=whole_points
            )
        most = 100 * POINTS_MAX if grade.bonus else assignment.maximum
        if earned is None or grade.hundredths > 99 or earned > most:
            raise _out_of_range(grade, points_text(most), late_percent, whole_points=whole_points)
        deducted_hundredths = policy.deducted_hundredths(earned, assignment.maximum, late_percent)
        return Marks(earned, author, now_ms, late_percent, deducted_hundredths, late_days=lateness.late_days)

    def _target(self, place: int, grade: lms.ImportedGrade) -> tuple[Assignment, Submission]:
        """The assignment, and the student's newest attempt. Raises _InvalidRow."""
        assignment = self._assignments.get(ids.ASSIGNMENT.number(grade.assignment_id) or 0)
        if assignment is None:
            raise _InvalidRow(".assignment_id", "NO_SUCH_ASSIGNMENT", assignment=grade.assignment_id)
        if grade.student not in self._students[assignment.past_term]:
            raise _InvalidRow(".student", "NO_SUCH_STUDENT", student=grade.student)
        key = assignment.number, grade.student
        if self._seen.setdefault(key, place) != place:
            raise _InvalidRow("", "REPEATED_GRADE", student=grade.student, assignment=grade.assignment_id)
        if self._missing_work:
            self._check_missing(place, assignment, grade.student)
        submission = self._newest_attempts.get(key)
        if submission is None:
            if not grade.recorded:
                raise _InvalidRow("", "NOT_SUBMITTED", student=grade.student, assignment=grade.assignment_id)
            submission = record_submission(assignment, grade.student)
        elif grade.recorded and submission.attempt:
            at = f"grades[{place}].recorded"
            self._changed.append(violation(at, "WRONG_VALUE", expected="false", sent="true"))
        return assignment, submission

    def _check_missing(self, place: int, assignment: Assignment, student: str) -> None:
        at = f"grades[{place}].student"
        if self._students[assignment.past_term][student].disabled and not assignment.past_term:
            self._changed.append(violation(at, "USER_DISABLED", username=student))
        elif not self._extensions.dates(assignment, student).is_late(self._context.now_ms):
            id_ = ids.ASSIGNMENT.id(assignment.number)
            self._changed.append(violation(at, "STILL_HAS_TIME", student=student, assignment=id_))

    def done(self) -> None:
        """Raises LmsError INVALID_FIELD, else IMPORTED_GRADE_CHANGED."""
        self._fields.done()
        if self._changed:
            raise lms_error("IMPORTED_GRADE_CHANGED", violations=self._changed[:VIOLATIONS_MAX])


class _InvalidRow(Exception):
    """`part` is appended to the name of the row."""

    def __init__(self, part: str, reason: str, **values: Value) -> None:
        super().__init__(reason)
        self.field = part
        self.reason = reason
        self.values = values


def _without_feedback(grade: lms.ImportedGrade) -> lms.ImportedGrade:
    rest = lms.ImportedGrade()
    rest.CopyFrom(grade)
    rest.feedback = ""
    return rest


def _is_unchanged(grade: lms.ImportedGrade, version: GradeVersion) -> bool:
    return _has_the_same_points(grade, version) and grade.feedback in {"", version.feedback}


def _has_the_same_points(grade: lms.ImportedGrade, version: GradeVersion) -> bool:
    if grade.excused or version.excused:
        return bool(grade.excused == version.excused)
    if grade.HasField("score_hundredths"):
        return bool(grade.score_hundredths == version.score)
    return bool(hundredths_of(grade) == version.earned)


def _out_of_range(
    grade: lms.ImportedGrade, most: str, late_percent: int, *, whole_points: bool
) -> _InvalidRow:
    if not grade.HasField("score_hundredths"):
        sent = points_text(hundredths_of(grade))
        return _InvalidRow(".points", "OUT_OF_RANGE", min=0, max=most, sent=sent)
    sent = points_text(grade.score_hundredths)
    if not late_percent:
        reason = "NOT_WHOLE_POINTS" if whole_points else "OUT_OF_RANGE"
        return _InvalidRow(".points", reason, min=0, max=most, sent=sent)
    reason = "NO_POINTS_FOR_LATE_SCORE" if whole_points else "LATE_SCORE_TOO_HIGH"
    return _InvalidRow(".points", reason, max=most, sent=sent, percent=late_percent)


def load_attempts(condition: Expression) -> dict[int, Submission]:
    """By number, without the submitted texts, which could be large."""
    wanted = (Submission.number, Submission.assignment, Submission.student, Submission.attempt)
    rows = Submission.select(*wanted, Submission.submitted_ms)
    rows = rows.where(condition & (Submission.attempt >= 0)).order_by(Submission.number)
    return {row.number: row for row in rows}


def newest_versions(condition: Expression) -> dict[int, GradeVersion]:
    """By submission number, joined with their graders."""
    rows = (
        GradeVersion.select(GradeVersion, User)
        .join(User)
        .switch(GradeVersion)
        .join(Submission)
        .where(condition & is_newest())
    )
    return {row.submission_id: row for row in rows}


def write_versions(rows: Sequence[NewVersion]) -> None:
    """Copies the feedback files, and the rubric's scores if the row has none and the points are unchanged."""
    for row in rows:
        marks, number = row.marks, row.submission.number
        _insert_version.run(
            *(number, row.version, marks.earned // 100, row.feedback, marks.grader, marks.graded_ms),
            *(marks.deducted_hundredths, marks.late_percent, marks.earned % 100, marks.excused),
            marks.late_days,
        )
        for place, earned in row.scores:
            _insert_score.run(number, row.version, place, *divmod(earned, 100))
        for place, new in row.files.items():
            FeedbackFile.create(
                submission=number,
                version=row.version,
                place=place,
                file=new.sha256,
                name=new.name,
                media_type=new.media_type,
            )
    replaced = [(row, row.replaces) for row in rows if row.replaces is not None]
    before = {earlier.submission_id: earlier.version for _, earlier in replaced}
    for file in list(_feedback_files.rows(list(before))):
        if file.version == before[file.submission_id]:
            FeedbackFile.create(
                submission=file.submission_id,
                version=file.version + 1,
                place=file.place,
                file=file.file_id,
                name=file.name,
                media_type=file.media_type,
            )
    same_marks = [
        earlier.submission_id
        for row, earlier in replaced
        if row.marks == marks_of(earlier) and not row.scores
    ]
    for score in list(_rubric_scores.rows(same_marks)):
        if score.version == before[score.submission_id]:
            RubricScore.create(
                submission=score.submission_id,
                version=score.version + 1,
                place=score.place,
                points=score.points,
                hundredths=score.hundredths,
            )


def is_windows_1252_copy(whole: str, text: str) -> bool:
    """Whether a spreadsheet saved `whole` as `text` in Windows-1252, which replaces other characters by "?".
    An emoji becomes one or two of them."""
    return text in {_in_windows_1252(whole), _in_windows_1252(_TWO_IN_UTF_16.sub("??", whole))}


def _in_windows_1252(text: str) -> str:
    return text.encode("cp1252", "replace").decode("cp1252")
