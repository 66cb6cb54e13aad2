"""The points from the tests, and the draft grades that follow from them.

A grade with `by_tests` follows the tests, always as a new draft. Every other grade is a person's, and stays.
"""

from collections.abc import Collection, Iterable, Sequence
from fractions import Fraction
from typing import NamedTuple

from peewee import JOIN, Expression, fn

from lms_cluster.classroom.autograding.alerts import Cause, alert
from lms_cluster.classroom.autograding.held_results import has_graded_attempt, held_results, replacing_results
from lms_cluster.classroom.autograding.reports import Score, exact_points_for
from lms_cluster.classroom.autograding.settings import TestedPart, autograder_of, part_of
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.rules_versions import EXERCISES_VERSION
from lms_cluster.classroom.standing.former_releases import was_released
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE, is_newest
from lms_cluster.classroom.standing.mark_points import Exact, Missed, exact_changes, nearest, rounded
from lms_cluster.classroom.standing.markings import Marking, markings, starts
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.sheets import WHOLE, GradingSheet
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    newest_grades,
    parts_by_version,
    write_versions,
)
from lms_cluster.classroom.submissions.claims import PIECE
from protos.command_pb2 import SheetEntry, StoredSheets
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, SubmissionRun
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import FeedbackFile, GradeVersion, RubricScore
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import WorkingCopy
from storage.state.sets import among, delete_rows, grouped, tuples, update_rows, values


def can_count() -> Expression:
    """A condition on Submission joined with Assignment: no other attempt replaces it."""
    later = Submission.alias()
    is_later = (later.assignment == Submission.assignment) & (later.student == Submission.student)
    is_later &= without_index(later.attempt) > Submission.attempt
    condition: Expression = Assignment.best_attempt | ~fn.EXISTS(later.select(later.number).where(is_later))
    return condition & (Submission.set_aside_attempt == 0)


def _is_untouched() -> Expression:
    """A condition on Submission: nobody has added to its grade or released it."""
    version = GradeVersion.alias()
    by_person = ~version.by_tests | version.released_ms.is_null(False) | (version.feedback != "")
    personal = version.select().where(version.submission == Submission.number, by_person)
    condition = ~fn.EXISTS(personal) & ~was_released()
    for table in (RubricScore, FeedbackFile, GradeMark):
        condition &= ~fn.EXISTS(table.select().where(table.submission == Submission.number))
    return condition


_untouched_drafts = CompiledSelect(
    GradeVersion.select(GradeVersion.submission, GradeVersion.version)
    .join(Submission)
    .where(GradeVersion.submission.in_(LIST_PARAMETER), _is_untouched())
)


def _select_rivals() -> CompiledSelect[Submission]:
    """Where the best attempt counts, it finds the other attempts of some submissions' students."""
    given = Submission.alias()
    query = given.select(Submission.assignment, Submission.number)
    query = query.join(Assignment, JOIN.CROSS).where(Assignment.number == given.assignment)
    is_own = (Submission.assignment == given.assignment) & (Submission.student == given.student)
    query = query.join(Submission, JOIN.CROSS).where(is_own, Submission.number != given.number)
    return CompiledSelect(query.where(given.number.in_(LIST_PARAMETER), Assignment.best_attempt).distinct())


_rivals = _select_rivals()


def follows_maximum(assignment: Assignment) -> Expression:
    """A condition on a graded Submission: its draft changes with the assignment's points."""
    tested = SubmissionRun.select(SubmissionRun.submission).join(Submission)
    return Submission.number.in_(tested.where(Submission.assignment == assignment.number)) & _is_untouched()


def withdraw_drafts(submissions: Sequence[int]) -> None:
    """Deletes the grades that only the tests have written, so that no release includes them."""
    drafts = _untouched_drafts.tuples(list(submissions)).fetchall() if submissions else []
    delete_rows((GradeVersion.submission, GradeVersion.version), drafts)


class _Result(NamedTuple):
    """The columns of SubmissionRun from which its points follow."""

    version: int
    earned: int | None
    points: int
    score: int | None
    max_score: int
    is_whole: bool

    def exact_points(self, autograder: Autograder, part: TestedPart) -> Exact | None:
        if self.version != autograder.version:
            # The settings belong to other tests, so the share stays until a rerun.
            return self.earned and Fraction(self.earned * part.points, self.points)
        if not autograder.proven or autograder.failed_checks:
            return None
        score = Score(self.score, self.max_score, self.is_whole)
        return exact_points_for(score, autograder.settings, part.points, autograder.tried_score)


_RESULT_COLUMNS = [getattr(SubmissionRun, name) for name in _Result._fields]


def missed_in_runs(assignment: Assignment, submissions: Collection[int]) -> dict[int, Missed]:
    """Returns what the tested submissions miss of the present maximum, also before their runs follow it."""
    if (autograder := autograder_of(assignment)) is None:
        return {}
    part, missed = part_of(assignment, autograder.settings), {}
    rows = SubmissionRun.select(SubmissionRun.submission, *_RESULT_COLUMNS)
    for number, *columns in tuples(rows.where(among(SubmissionRun.submission, submissions))):
        result = _Result(*columns)
        if result.earned is not None and (exact := result.exact_points(autograder, part)) is not None:
            missed[number] = _missed(exact, autograder, assignment, part)
    return missed


def _missed(earned: Exact, autograder: Autograder, assignment: Assignment, part: TestedPart) -> Missed:
    criterion = "" if part.place is None else autograder.settings.criterion
    return Missed.of(100 * part.points - earned, criterion, rounds_once=assignment.rounds_once)


def follow_results(
    autograder: Autograder, assignment: Assignment, context: ApplyContext, only: Sequence[int] | None = None
) -> None:
    """Updates the points and the grades of all tested submissions, or `only` of those with these numbers."""
    part = part_of(assignment, autograder.settings)
    work = Submission.assignment == assignment.number if only is None else among(Submission.number, only)
    run = SubmissionRun
    columns = run.submission, Submission.student, Submission.submitted_ms, can_count()
    rows = run.select(*columns, *_RESULT_COLUMNS).join(Submission).join(Assignment)
    rows = rows.where(work, run.finished_ms > 0).order_by(run.submission)
    changed, counting, without_grade = [], {}, []
    for number, student, submitted_ms, counts, *stored in tuples(rows):
        result = _Result(*stored)
        exact = result.exact_points(autograder, part)
        earned = None if exact is None else rounded(exact)
        if (earned, part.points) != (result.earned, result.points):
            changed.append((earned, part.points, number))
        if exact is not None and counts:
            counting[number] = student, submitted_ms, exact
        if number not in counting or part.place is not None:
            without_grade.append(number)
    update_rows([run.earned, run.points], [run.submission], changed)
    withdraw_drafts(without_grade)
    if part.place is None and context.version >= EXERCISES_VERSION:
        for number in _hold_results(autograder, assignment, counting, context):
            del counting[number]
    if counting:
        _write_drafts(autograder, assignment, part, counting, context)


def follow_persons_grades(graded: Collection[int], context: ApplyContext) -> None:
    """The state machine calls it with the tested submissions that a person has graded by any command."""
    for number, others in grouped(sorted(_rivals.tuples(sorted(graded)))).items():
        assignment = Assignment.get_by_id(number)
        if autograder := autograder_of(assignment):
            follow_results(autograder, assignment, context, others)


def _hold_results(
    autograder: Autograder, assignment: Assignment, counting: Iterable[int], context: ApplyContext
) -> set[int]:
    """Returns the submissions whose result waits for the staff. Their drafts are withdrawn."""
    if not (replacing := sorted(replacing_results(assignment, counting))):
        return set()
    withdraw_drafts(replacing)
    if held := held_results(assignment, replacing):
        alert(autograder, Cause.HELD, context)
    return held


def _write_drafts(
    autograder: Autograder,
    assignment: Assignment,
    part: TestedPart,
    work: dict[int, tuple[str, int, Exact]],
    context: ApplyContext,
) -> None:
    """`work` has the student, the time and the points from the tests, by submission."""
    place, criterion = part.place, "" if part.place is None else autograder.settings.criterion
    grades = newest_grades(among(Submission.number, work))
    scores = parts_by_version(() if place is None else grades, RubricScore.place, LINE_SCORE)
    penalties = Penalties([assignment.number], {student for student, _, _ in work.values()})
    marked = markings((each.submission, each.version) for each in grades.values() if each.by_tests)
    deductions = _waived_deductions(marked.values(), criterion)
    start_of = starts(dict.fromkeys(grades, assignment.number)) if assignment.rounds_once else {}
    scaled = _scaled_adjustments(grades) if assignment.rounds_once else {}
    drafts, for_person = [], _left_to_a_person(assignment, work.keys() - grades.keys())
    for number, (student, submitted_ms, from_tests) in work.items():
        grade = grades.get(number)
        lines = dict(scores[number, grade.version]) if grade else {}
        is_persons = number in for_person if grade is None else not grade.by_tests
        if is_persons or (place is not None and not lines):
            continue
        waived = deductions.get(number, 0)
        points = max(0, rounded(from_tests) - waived)
        missed = _missed(from_tests, autograder, assignment, part)
        if grade and place is not None:
            if assignment.rounds_once:
                old = marked.get((number, grade.version)) or Marking(grade, [], start_of[number])
                lines = _rounded_again(lines, old, missed, scaled.get(number, ()))
            lines[place] = points
        earned = sum(lines.values()) if lines else points
        penalty = penalties.of(assignment, student, submitted_ms, earned)
        scoring = Scoring(earned, autograder.author_id, context.now_ms, *penalty, by_tests=not waived)
        if grade is None:
            drafts.append(NewVersion(number, 1, scoring))
        elif earned != grade.before_ratings:
            scoring = scoring._replace(grader=grade.grader, for_student=grade.for_student)
            draft = NewVersion(number, grade.version + 1, scoring, grade.feedback, sorted(lines.items()))
            drafts.append(draft._replace(files_from=grade.version, missed=missed))
    write_versions(drafts)


def _scaled_adjustments(submissions: Collection[int]) -> dict[int, Sequence[SheetEntry]]:
    rows = WorkingCopy.select(WorkingCopy.submission, WorkingCopy.content)
    rows = rows.where(among(WorkingCopy.submission, submissions))
    return {number: StoredSheets.FromString(content).scaled for number, content in tuples(rows)}


def _rounded_again(
    lines: dict[int, int], old: Marking, missed: Missed, scaled: Sequence[SheetEntry]
) -> dict[int, int]:
    """In scaled work, a new result can change how the other scores are rounded."""
    if len(lines) != len(old.start.parts):
        return lines
    scores = {name: lines[place] for place, name in enumerate(old.start.parts)}
    sheet, start = (
        GradingSheet({(WHOLE, mark.id): mark for mark in old.marks}),
        old.start._replace(missed=missed),
    )
    if old.marks:
        sheet.restore(old.start, scores, old.grade.earned, scaled)
    elif scores[missed.criterion] != start.parts[missed.criterion] - missed.amount:
        # A grade without marks does not store its exact result, so its rounding cannot be repeated.
        sheet.fit_closely(start, scores, scaled)
    else:
        return lines
    sheet.set_adjustment(missed.criterion, 0)
    return dict(enumerate(sheet.points(start).parts.values()))


def _waived_deductions(marked: Iterable[Marking], criterion: str) -> dict[int, int]:
    """Returns by submission what the marks could not deduct, because the tests had given nothing. Once that
    counts, the grade stops following the tests, like every grade with a deduction from their points."""
    waived = {}
    for marking in marked:
        number, total = marking.grade.submission, marking.tally()
        if not total.parts.get(criterion, total.earned):
            points = exact_changes(mark.comment for mark in marking.marks).items()
            waived[number] = max(0, -nearest(sum(each for name, each in points if criterion in ("", name))))
    return waived


def _left_to_a_person(assignment: Assignment, ungraded: Collection[int]) -> set[int]:
    """Of these submissions, those whose draft would undo a person's decision: a grade for the same work of a
    teammate, or an excuse or points that the student got for work that was not handed in."""
    if not ungraded:
        return set()
    work = Submission.select(Submission.number, Submission.student, PIECE)
    rows = tuples(work.where(among(Submission.number, ungraded)))
    of_assignment = Submission.assignment == assignment.number
    pieces = {piece for _, _, piece in rows}
    same_work = among(Submission.number, pieces) | among(Submission.team_submission, pieces)
    of_teams = GradeVersion.select(PIECE).join(Submission).where(same_work, is_newest())
    graded_pieces = set(values(of_teams.where(~GradeVersion.by_tests, ~GradeVersion.excused)))
    own = newest_grades(of_assignment & among(Submission.student, {student for _, student, _ in rows}))
    newest = {grade.student: grade for grade in own.values()}
    settled = {
        student: grade.submission
        for student, grade in newest.items()
        if grade.excused or (grade.earned and not grade.submitted_ms)
    }
    return {
        number
        for number, student, piece in rows
        if piece in graded_pieces or settled.get(student, number) < number
    }


def criterion_points(assignment: Assignment, submission: int) -> dict[str, int | None]:
    """If the tests fill one of several criteria: their points for it in hundredths, or None if it has none
    yet. Otherwise the result is empty."""
    autograder = autograder_of(assignment)
    if autograder is None or part_of(assignment, autograder.settings).place is None:
        return {}
    earned = SubmissionRun.select(SubmissionRun.earned).where(SubmissionRun.submission == submission)
    return {autograder.settings.criterion: earned.scalar()}


def missed_in_tests(assignment: Assignment, submission: int) -> Missed:
    """Returns the points that the tests do not give the work now. Tests for the whole assignment count only
    if they have graded it, or have left it to the person who graded another attempt."""
    if (autograder := autograder_of(assignment)) is None:
        return Missed()
    part = part_of(assignment, autograder.settings)
    earned = SubmissionRun.select(SubmissionRun.earned).where(SubmissionRun.submission == submission).scalar()
    missed = _missed(earned or 0, autograder, assignment, part)
    if assignment.rounds_once:
        missed = missed_in_runs(assignment, [submission]).get(submission, missed)
    if part.place is not None:
        return missed
    graded = GradeVersion.select().where(GradeVersion.submission == submission, GradeVersion.by_tests)
    counts = earned is not None and (graded.exists() or has_graded_attempt(submission))
    return missed if counts else Missed()
