"""Importing grades from a spreadsheet. All rows are checked first; then all become drafts, or none.

The whole node waits while a command is applied, so the data for all rows is read at once.
"""

from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import require_not_withdrawn, require_published
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import late_policy
from lms_cluster.classroom.gradebook.imported_scores import ImportedScores
from lms_cluster.classroom.grading.typed_totals import TypedTotals, adjust_wholes, version_with_scores
from lms_cluster.classroom.people.accounts import enrolled_among
from lms_cluster.classroom.points import hundredths_of, points_text
from lms_cluster.classroom.rules_versions import (
    EXACT_GRADES_VERSION,
    KEPT_CRITERIA_VERSION,
    MERGED_IMPORTS_VERSION,
    STANDING_VERSION,
)
from lms_cluster.classroom.standing.grade_versions import is_newest
from lms_cluster.classroom.standing.mark_lines import own_part, windows_1252_copies
from lms_cluster.classroom.standing.markings import markings
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    StoredGrade,
    grades_of,
    newest_grades,
    outdone_attempts,
    stored_grades,
    write_versions,
)
from lms_cluster.classroom.submissions.stored_work import Attempt, NewWork, add_work, load_attempts
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import Value, Violation, lms_error, violation
from protos import lms_pb2 as lms
from protos.limits import FEEDBACK_CHARACTERS_MAX, POINTS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.grading import MissingWorkZero
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, next_number, values

VIOLATIONS_MAX = 20

Key = tuple[int, str]
"""(assignment number, username)."""


class _Change(NamedTuple):
    place: int
    assignment: int
    new: NewVersion
    replaces: StoredGrade | None


def import_rows(
    grades: Sequence[lms.ImportedGrade], options: lms.NewGradeImport, context: ApplyContext
) -> tuple[lms.PostResponse, dict[int, int]]:
    """Returns the response, and the assignment number of each submission whose grade changes. The state
    machine undoes a dry run."""
    check = _Check(grades, context, missing_work=options.missing_work, skips_conflicts=options.skip_conflicts)
    context.grades_missing_work = options.missing_work
    changes = [check.row(place, grade) for place, grade in enumerate(grades)]
    check.done()
    rows = [row for row in changes if row is not None]
    accepted = context.accepted()
    accepted.conflicts.extend(check.skipped)
    if options.dry_run and not options.staged_sha256:
        accepted.changes.extend(_change(row) for row in rows)
    else:
        add_work(check.recorded)
        keeps_scores = options.keep_scores or context.version >= KEPT_CRITERIA_VERSION
        write_versions(_with_kept_scores(rows, context) if keeps_scores else [row.new for row in rows])
    accepted.changed = sum(row.replaces is not None for row in rows)
    accepted.added = len(rows) - accepted.changed
    accepted.unchanged = len(changes) - len(rows) - len(check.skipped)
    return accepted, {row.new.submission: row.assignment for row in rows}


def _with_kept_scores(rows: Sequence[_Change], context: ApplyContext) -> list[NewVersion]:
    """A new total keeps the scores of the rubric, as a typed one does."""
    totals = [(row.new, row.replaces) for row in rows if row.replaces and not row.new.scores]
    excused = grades_of([old.submission for _, old in totals if old.excused])
    versions = grouped((each.submission, each) for each in excused)
    kept = {
        new.submission: new._replace(scores_from=version_with_scores(versions[new.submission] or [old]))
        for new, old in totals
        if not new.scoring.excused
    }
    moved = set(kept)
    if context.version >= KEPT_CRITERIA_VERSION:
        moved &= {new.submission for new, old in totals if new.scoring.earned != old.earned}
    columns = grouped((row.assignment, row.new) for row in rows if row.new.submission in moved)
    for number, column in columns.items():
        newest = [(new.submission, new.version - 1) for new in column]
        typed = TypedTotals(Assignment.get_by_id(number), newest, context)
        kept |= {submission: typed.corrected(kept[submission]) for submission, _ in newest}
    adjusted = ((new, old) for new, old in totals if not kept.get(new.submission, new).scores)
    adjust_wholes({new.submission: new.scoring.earned - old.earned for new, old in adjusted})
    return [kept.get(row.new.submission, row.new) for row in rows]


def _change(row: _Change) -> lms.GradeChange:
    scoring = row.new.scoring
    return lms.GradeChange(
        row=row.place,
        points=scoring.earned // 100,
        hundredths=scoring.earned % 100,
        deducted_hundredths=scoring.deducted_hundredths,
        late_percent=scoring.late_percent,
        new_feedback=row.new.feedback != ("" if row.replaces is None else row.replaces.feedback),
    )


class _Check:
    """Validates rows against the stored data, which is loaded once for all rows."""

    def __init__(
        self,
        grades: Sequence[lms.ImportedGrade],
        context: ApplyContext,
        *,
        missing_work: bool,
        skips_conflicts: bool,
    ) -> None:
        self._context = context
        self._missing_work = missing_work
        self._skips_conflicts = skips_conflicts
        self.skipped: list[int] = []
        """The places of the rows that conflict with a newer version."""
        numbers = {id_: ids.ASSIGNMENT.number(id_) or 0 for id_ in {grade.assignment_id for grade in grades}}
        rows = {
            row.number: row for row in Assignment.select().where(among(Assignment.number, numbers.values()))
        }
        self._assignments = {id_: rows[number] for id_, number in numbers.items() if number in rows}
        """The keys are the ids as the rows spell them."""
        usernames = sorted({grade.student for grade in grades})
        self._students = {
            past_term: enrolled_among(usernames, past_term)
            for past_term in {row.past_term for row in self._assignments.values()}
        }
        """For each term, whether each of its students is disabled."""
        self._is_named = among(Submission.assignment, rows) & among(Submission.student, usernames)
        """A condition on Submission: the rows name its assignment and its student."""
        self._attempts = load_attempts(self._is_named)
        self._newest_attempts = {(row.assignment, row.student): row for row in self._attempts.values()}
        self._grades = newest_grades(self._is_named)
        self._markings = markings(self._versions_with_feedback(grades))
        self._penalties = Penalties(rows, usernames)
        self._next_number = next_number(Submission)
        self.recorded: list[NewWork] = []
        """The submissions to add, for work that was not handed in here."""
        self._seen: dict[Key, int] = {}
        self._fields = Fields(VIOLATIONS_MAX)
        self._scores = ImportedScores(self._grades, self._fields, context.version)
        self._conflicts: list[Violation] = []

    def _versions_with_feedback(self, grades: Sequence[lms.ImportedGrade]) -> Iterator[tuple[int, int]]:
        """Yields the submission and the version of each grade whose feedback a row may repeat."""
        for grade in grades:
            if grade.feedback and (assignment := self._assignments.get(grade.assignment_id)):
                newest = self._newest_attempts.get((assignment.number, grade.student))
                number = ids.SUBMISSION.number(grade.submission_id) or (newest.number if newest else 0)
                if number in self._grades:
                    yield from ((number, grade.version), (number, self._grades[number].version))

    def _with_own_feedback(
        self, grade: lms.ImportedGrade, exported: StoredGrade | None, newest: StoredGrade | None
    ) -> lms.ImportedGrade:
        """Leaves out the lines for marks, and feedback that only a spreadsheet's encoding has changed."""
        feedback, source = grade.feedback, exported or newest
        if source and (marking := self._markings.get((source.submission, source.version))):
            feedback = own_part(feedback, marking.message())
        if exported and feedback and is_windows_1252_copy(exported.feedback, feedback):
            feedback = ""
        if feedback != grade.feedback:
            grade = lms.ImportedGrade.FromString(grade.SerializeToString())
            grade.feedback = feedback
        return grade

    def row(self, place: int, grade: lms.ImportedGrade) -> _Change | None:
        """Returns what the row changes, or None if it changes nothing or is invalid."""
        try:
            return self._row(place, grade)
        except _InvalidRow as error:
            self._fields.wrong(f"grades[{place}]{error.field}", error.reason, **error.values)
            return None

    def _row(self, place: int, grade: lms.ImportedGrade) -> _Change | None:
        assignment, submission = self._target(place, grade)
        if not self._markings:
            self._check_feedback(place, grade)
        attempt = self._referenced_attempt(grade, submission)
        if assignment.best_attempt:
            submission = attempt
        newest, exported = self._grades.get(submission.number), self._exported_version(grade, attempt)
        grade = self._with_own_feedback(grade, exported, newest)
        if self._markings:
            # The lines for marks do not count for the limit.
            self._check_feedback(place, grade)
        grade = self._scores.reconciled(grade, exported)
        scores = self._scores.checked(place, grade, assignment, exported)
        for_student = not grade.submission_id and self._context.version >= STANDING_VERSION
        is_outdone = for_student and assignment.best_attempt and submission.number in self._outdone
        with_same_points = [
            each
            for each in (newest, exported)
            if each and _has_the_same_points(grade, each) and self._scores.are_unchanged(scores, each)
        ]
        if not is_outdone and any(grade.feedback in {"", each.feedback} for each in with_same_points):
            return None
        if attempt != submission:
            old, new = ids.SUBMISSION.id(attempt.number), ids.SUBMISSION.id(submission.number)
            raise _InvalidRow("", "LATER_ATTEMPT_EXISTS", submission=old, newest=new)
        version, feedback = 0 if newest is None else newest.version, grade.feedback
        keeps_points, has_conflict = newest in with_same_points, grade.version != version
        if has_conflict and not grade.version and self._merges:
            has_conflict = submission.number not in self._missing_work_zeros
        if has_conflict and newest and exported and not is_outdone and self._merges:
            # Only what the row has changed since the export counts.
            if exported in with_same_points:
                keeps_points, scores = True, ()
            feedback = "" if feedback == exported.feedback else feedback
            both_set_points = not keeps_points and not self._have_same_points(exported, newest)
            both_set_feedback = feedback not in {"", newest.feedback} and newest.feedback != exported.feedback
            has_conflict = both_set_points or both_set_feedback
            if keeps_points and feedback in {"", newest.feedback}:
                return None
        scoring = newest.scoring if newest and keeps_points else self._scoring(grade, assignment, submission)
        if has_conflict and not 0 < grade.overwrites == version:
            self._note_conflict(place, grade, version)
            return None
        feedback = feedback or ("" if newest is None else newest.feedback)
        # Without new scores of the rubric, the earlier ones stay if the points do.
        scores_from = version if newest is not None and not scores and scoring == newest.scoring else 0
        if is_outdone or (for_student and (newest is None or scoring != newest.scoring)):
            scoring = scoring._replace(for_student=True)
        written = NewVersion(
            submission.number, version + 1, scoring, feedback, scores, (), scores_from, version
        )
        return _Change(place, submission.assignment, written, newest)

    @property
    def _merges(self) -> bool:
        return self._context.version >= MERGED_IMPORTS_VERSION

    def _have_same_points(self, one: StoredGrade, other: StoredGrade) -> bool:
        return (one.earned, one.excused) == (other.earned, other.excused) and self._scores.are_equal(
            one, other
        )

    def _note_conflict(self, place: int, grade: lms.ImportedGrade, version: int) -> None:
        if self._skips_conflicts and grade.version < version:
            self.skipped.append(place)
        else:
            at = f"grades[{place}].version"
            self._conflicts.append(violation(at, "WRONG_VALUE", expected=version, sent=grade.version))

    def _check_feedback(self, place: int, grade: lms.ImportedGrade) -> None:
        if grade.feedback:
            field = f"grades[{place}].feedback"
            self._fields.text(field, grade.feedback, FEEDBACK_CHARACTERS_MAX, optional=True)

    def _referenced_attempt(self, grade: lms.ImportedGrade, newest: Attempt) -> Attempt:
        """The attempt that the row refers to. Raises _InvalidRow."""
        if not grade.submission_id:
            return newest
        attempt = self._attempts.get(ids.SUBMISSION.number(grade.submission_id) or 0)
        target = (newest.assignment, grade.student)
        if attempt is None or (attempt.assignment, attempt.student) != target:
            raise _InvalidRow(
                ".submission_id",
                "NOT_AN_ATTEMPT",
                student=grade.student,
                assignment=grade.assignment_id,
                sent=grade.submission_id,
            )
        return attempt

    def _exported_version(self, grade: lms.ImportedGrade, attempt: Attempt) -> StoredGrade | None:
        """The version from which the file was exported."""
        if not grade.version:
            return None
        newest = self._grades.get(attempt.number)
        if newest is not None and newest.version == grade.version:
            return newest
        return self._earlier_grades.get((attempt.number, grade.version))

    @cached_property
    def _missing_work_zeros(self) -> set[int]:
        """The numbers of their submissions. Such a zero only says that there was no grade, so a row wins."""
        zeros = MissingWorkZero.select(MissingWorkZero.submission)
        return set(values(zeros.where(among(MissingWorkZero.submission, self._grades))))

    @cached_property
    def _outdone(self) -> set[int]:
        """The numbers of the graded attempts that are not a student's best."""
        return outdone_attempts(self._grades)

    @cached_property
    def _earlier_grades(self) -> dict[tuple[int, int], StoredGrade]:
        """The replaced grades, by submission number and version. Loaded only if a grade was changed after the
        export."""
        return {(row.submission, row.version): row for row in stored_grades(self._is_named & ~is_newest())}

    def _scoring(self, grade: lms.ImportedGrade, assignment: Assignment, submission: Attempt) -> Scoring:
        author, now_ms = self._context.author.username, self._context.now_ms
        if grade.excused:
            return Scoring(0, author, now_ms, excused=True)
        earned = hundredths_of(grade)
        penalty = self._penalties.of(assignment, grade.student, submission.submitted_ms, earned)
        whole_points = self._context.version < EXACT_GRADES_VERSION
        most = 100 * POINTS_MAX if grade.bonus else assignment.maximum
        if grade.HasField("score_hundredths"):
            before_penalty = late_policy(assignment).earned_for_score(
                grade.score_hundredths, assignment.maximum, penalty.percent, whole_points=whole_points
            )
            if before_penalty is None:
                raise _out_of_range(grade, points_text(most), penalty.percent, whole_points=whole_points)
            earned = before_penalty
            penalty = penalty._replace(deducted_hundredths=earned - grade.score_hundredths)
        if grade.hundredths > 99 or earned > most:
            raise _out_of_range(grade, points_text(most), penalty.percent, whole_points=whole_points)
        return Scoring(earned, author, now_ms, *penalty)

    def _target(self, place: int, grade: lms.ImportedGrade) -> tuple[Assignment, Attempt]:
        """The assignment, and the student's newest attempt. Raises _InvalidRow."""
        assignment = self._assignments.get(grade.assignment_id)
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
            require_not_withdrawn(assignment)
            require_published(assignment)
            submission = Attempt(self._next_number + len(self.recorded), *key, 0, 0)
            self.recorded.append(NewWork(*key))
        elif grade.recorded and submission.attempt:
            at = f"grades[{place}].recorded"
            self._conflicts.append(violation(at, "WRONG_VALUE", expected="false", sent="true"))
        return assignment, submission

    def _check_missing(self, place: int, assignment: Assignment, student: str) -> None:
        at = f"grades[{place}].student"
        if self._students[assignment.past_term][student] and not assignment.past_term:
            self._conflicts.append(violation(at, "USER_DISABLED", username=student))
        elif not has_passed_ms(self._penalties.extensions.due_ms(assignment, student), self._context.now_ms):
            id_ = ids.ASSIGNMENT.id(assignment.number)
            self._conflicts.append(violation(at, "STILL_HAS_TIME", student=student, assignment=id_))

    def done(self) -> None:
        """Raises LmsError INVALID_FIELD, else IMPORTED_GRADE_CHANGED."""
        self._fields.done()
        if self._conflicts:
            raise lms_error("IMPORTED_GRADE_CHANGED", violations=self._conflicts[:VIOLATIONS_MAX])


class _InvalidRow(Exception):
    """`field` is appended to the name of the row."""

    def __init__(self, field: str, reason: str, **values: Value) -> None:
        super().__init__(reason)
        self.field = field
        self.reason = reason
        self.values = values


def _has_the_same_points(grade: lms.ImportedGrade, version: StoredGrade) -> bool:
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


def is_windows_1252_copy(whole: str, text: str) -> bool:
    """Whether a spreadsheet saved `whole` as `text` in Windows-1252, which replaces other characters by "?".
    An emoji becomes one or two of them."""
    return text in windows_1252_copies(whole)
