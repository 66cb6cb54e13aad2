"""Stores the scores that staff type or paste into the grid, and returns the edits that undo them.

An edit names the value that its author has seen, not a version. It changes only the total, so a colleague's
new comment is no conflict, and a page can send several edits of one cell without waiting.
"""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    existing_assignment,
    require_not_withdrawn,
    require_published,
)
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.gradebook.cells import (
    EXCUSED,
    NO_GRADE,
    CellAttempt,
    counting,
    load_cells,
    value_of,
)
from lms_cluster.classroom.grading.effects import left_out_marks
from lms_cluster.classroom.grading.typed_totals import TypedTotals, adjust_wholes, version_with_scores
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import enrolled_among
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.points import Scores, points_text
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    StoredGrade,
    delete_grades,
    grades_of,
    parts_by_version,
    stored_marks,
    write_versions,
)
from lms_cluster.classroom.submissions.stored_work import NewWork, add_work
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError, invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import POINTS_MAX, SCORE_EDITS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FeedbackFile, RubricScore
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, grouped, next_number, values


@command(
    "enter_scores",
    posted="scores",
    roles=STAFF,
    action="enter scores",
    label="scores are entered",
)
def enter_scores(data: lms.NewScores, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.at_most("edits", len(data.edits), SCORE_EDITS_MAX)
    fields.done()
    response = context.accepted()
    by_column = grouped((each.assignment_id, each) for each in data.edits)
    for id_, edits in by_column.items():
        assignment = existing_assignment(id_)
        _check(edits, assignment, bonus=data.bonus)
        column = _Column(assignment, [each.student for each in edits], context)
        response.undo.extend(undo for each in edits if (undo := column.change(each)) is not None)
        column.store()
    response.changed, response.unchanged = len(response.undo), len(data.edits) - len(response.undo)
    context.object = next(iter(by_column)) if len(by_column) == 1 else ""
    return response


@effects_of("enter_scores")
def _enter_scores_effects(data: lms.NewScores, context: ApplyContext) -> Iterator[Effect]:
    """Each edit names the value, the attempt and the maximum that its author has seen."""
    graded = (each for each in data.edits if each.value >= 0)
    return left_out_marks({(ids.ASSIGNMENT.number(each.assignment_id) or 0, each.student) for each in graded})


def _check(edits: Sequence[lms.ScoreEdit], assignment: Assignment, *, bonus: bool) -> None:
    """Raises LmsError WITHDRAWN, ASSIGNMENT_CHANGED, INVALID_FIELD."""
    require_not_withdrawn(assignment)
    require_published(assignment)
    enrolled = enrolled_among((each.student for each in edits), assignment.past_term)
    most, named = 100 * POINTS_MAX if bonus else assignment.maximum, set()
    for each in edits:
        if each.seen_maximum != assignment.maximum:
            raise lms_error("ASSIGNMENT_CHANGED", assignment=each.assignment_id)
        if each.student not in enrolled:
            raise invalid_field("student", "NO_SUCH_STUDENT", student=each.student)
        if each.student in named:
            raise invalid_field(
                "edits", "REPEATED_GRADE", student=each.student, assignment=each.assignment_id
            )
        if not EXCUSED <= each.value <= most:
            raise invalid_field(
                "points", "OUT_OF_RANGE", min=0, max=points_text(most), sent=points_text(each.value)
            )
        named.add(each.student)


class _Column:
    """Reads some cells of an assignment at once, changes them in memory, and writes each table once."""

    def __init__(self, assignment: Assignment, students: Sequence[str], context: ApplyContext) -> None:
        self._assignment, self._context = assignment, context
        self._cells = load_cells([assignment.number], students)
        numbers = [each.number for own in self._cells.values() for each in own]
        grades = grades_of(numbers)
        self._versions = grouped((each.submission, each) for each in grades)
        self._marks = stored_marks((each.submission, each.version) for each in grades)
        self._scores = parts_by_version(numbers, RubricScore.place, LINE_SCORE)
        self._files = parts_by_version(numbers, FeedbackFile.place, FeedbackFile.file)
        parts = GradedPart.select(GradedPart.submission).where(among(GradedPart.submission, numbers))
        self._with_parts = set(values(parts.where(GradedPart.in_grade)))
        self._is_quiz = bool(quizzes_of([assignment.number]))
        self._essays = essay_attempts(dict.fromkeys(numbers, assignment.number))
        self._penalties = Penalties([assignment.number], students)
        newest = [(number, versions[-1].version) for number, versions in self._versions.items()]
        self._totals = TypedTotals(assignment, newest if self._scores else (), context)
        self._next_number = next_number(Submission)
        self._recorded: list[NewWork] = []
        self._written: list[NewVersion] = []
        self._cleared: dict[str, CellAttempt] = {}

    def change(self, edit: lms.ScoreEdit) -> lms.ScoreEdit | None:
        """Returns the edit that undoes this one, or None if nothing changes. Raises LmsError."""
        attempts = self._cells[self._assignment.number, edit.student]
        shown = counting(attempts, best=self._assignment.best_attempt)
        if edit.seen_attempt != (attempts[-1].attempt if attempts else 0):
            raise _refusal("CELL_HAS_NEW_WORK", edit)
        is_undo = edit.HasField("restores_attempt")
        if edit.value == value_of(shown) and (shown is None or (attempts[-1].is_graded and not is_undo)):
            return None
        if edit.seen_value != value_of(shown):
            raise _refusal("CELL_CHANGED", edit)
        if not attempts:
            attempts = [CellAttempt(self._next_number + len(self._recorded))]
            self._recorded.append(NewWork(self._assignment.number, edit.student))
        restored = next((each for each in attempts if each.attempt == edit.restores_attempt), None)
        if is_undo and restored is None:
            raise _refusal("CELL_CHANGED", edit)
        work, scoring = (restored if is_undo else shown) or attempts[-1], None
        if edit.value == NO_GRADE:
            self._clear(edit, work)
        else:
            work, scoring = (
                (work, self._restored(edit, work)) if is_undo else self._typed(edit, work, attempts)
            )
            self._write(edit, work, scoring)
        undo = lms.ScoreEdit()
        undo.CopyFrom(edit)
        undo.value, undo.restores_attempt = value_of(work), work.attempt
        undo.restores_version = max((each.version for each in self._versions[work.number]), default=0)
        undo.seen_value = value_of(self._counting_with(attempts, work, scoring))
        return undo

    def _scoring(self, edit: lms.ScoreEdit, work: CellAttempt) -> Scoring:
        author, now_ms, for_student = (
            self._context.author.username,
            self._context.now_ms,
            bool(work.for_student),
        )
        if edit.value == EXCUSED:
            return Scoring(0, author, now_ms, excused=True, for_student=for_student)
        penalty = self._penalties.of(self._assignment, edit.student, work.submitted_ms, edit.value)
        return Scoring(edit.value, author, now_ms, *penalty, for_student=for_student)

    def _typed(
        self, edit: lms.ScoreEdit, shown: CellAttempt, attempts: Sequence[CellAttempt]
    ) -> tuple[CellAttempt, Scoring]:
        """Chooses the attempt, so that the cell shows the typed value even if the best attempt counts."""
        newest = attempts[-1]
        essays = self._essays.get(newest.number)
        if essays and not newest.is_graded and 0 <= edit.value < essays.automatic:
            # These are probably the points of the essays alone.
            raise _refusal("CELL_BELOW_AUTOMATIC", edit, essays.automatic)
        for work in (shown, newest) if newest.is_graded else (newest,):
            scoring = self._scoring(edit, work)
            if value_of(self._counting_with(attempts, work, scoring)) == edit.value:
                return work, scoring
        return newest, scoring._replace(for_student=True)

    def _restored(self, edit: lms.ScoreEdit, work: CellAttempt) -> Scoring:
        """Points from the tests or from a quiz's key follow these again."""
        scoring = self._scoring(edit, work)
        for old in self._versions[work.number]:
            if (old.version, value_of(old)) == (edit.restores_version, edit.value):
                return scoring._replace(
                    grader=old.grader,
                    graded_ms=old.graded_ms,
                    for_student=old.for_student,
                    by_tests=old.by_tests,
                    calculated=old.calculated,
                    rating_adjustment=old.rating_adjustment,
                )
        return scoring

    def _counting_with(
        self, attempts: Sequence[CellAttempt], work: CellAttempt, scoring: Scoring | None
    ) -> CellAttempt | None:
        """Returns the attempt that counts once `work` has this grade, or no grade."""
        new = work._replace(earned=NO_GRADE)
        if scoring:
            new = work._replace(
                earned=scoring.earned,
                deducted=scoring.deducted_hundredths,
                excused=scoring.excused,
                for_student=scoring.for_student,
            )
        return counting(
            [new if each is work else each for each in attempts], best=self._assignment.best_attempt
        )

    def _write(self, edit: lms.ScoreEdit, work: CellAttempt, scoring: Scoring) -> None:
        if not (versions := self._versions[work.number]):
            self._written.append(NewVersion(work.number, 1, scoring))
            return
        newest = versions[-1]
        scored = 0 if scoring.excused else version_with_scores(versions)
        row = NewVersion(
            work.number,
            newest.version + 1,
            scoring,
            newest.feedback,
            scores_from=scored,
            files_from=newest.version,
        )
        is_undo = edit.HasField("restores_attempt")
        row = self._totals.restored(row, edit.restores_version) if is_undo else self._totals.corrected(row)
        scores = row.scores or self._scores[work.number, scored]
        released = next((each for each in reversed(versions) if each.released_ms is not None), None)
        if (
            released
            and (value_of(released), released.for_student) == (edit.value, scoring.for_student)
            and self._content(released) == self._content(newest, scores)
        ):
            # The student has exactly this grade, so there is nothing to release.
            row = row._replace(
                scoring=released.scoring._replace(by_tests=scoring.by_tests), released_ms=released.released_ms
            )
        self._written.append(row)

    def _content(self, grade: StoredGrade, scores: Scores | None = None) -> tuple[object, ...]:
        """Returns all that a student gets besides the total."""
        key = grade.submission, grade.version
        return (
            grade.feedback,
            self._marks.get(key),
            self._files[key],
            self._scores[key] if scores is None else scores,
        )

    def _clear(self, edit: lms.ScoreEdit, work: CellAttempt) -> None:
        is_automatic = self._is_quiz and work.attempt and work.number not in self._essays
        has_more = any(
            each.released_ms is not None or each.by_tests or any(self._content(each))
            for each in self._versions[work.number]
        )
        if is_automatic or has_more or work.number in self._with_parts:
            raise _refusal("CELL_NOT_CLEARABLE", edit)
        self._cleared[edit.student] = work

    def store(self) -> None:
        add_work(self._recorded)
        write_versions(self._written)
        newest = {number: versions[-1] for number, versions in self._versions.items() if versions}
        changed = (row for row in self._written if row.version > 1 and not row.scores)
        in_parts = (row for row in changed if row.submission in self._with_parts)
        adjust_wholes(
            {row.submission: row.scoring.earned - newest[row.submission].earned for row in in_parts}
        )
        delete_grades([newest[each.number] for each in self._cleared.values() if each.is_graded])


def _refusal(reason: str, edit: lms.ScoreEdit, automatic: int = 0) -> LmsError:
    name = shown_names([edit.student])[edit.student]
    return lms_error(reason, name=name, assignment=edit.assignment_id, automatic=points_text(automatic))
