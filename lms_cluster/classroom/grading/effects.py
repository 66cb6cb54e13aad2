"""The effects of grading, and of releasing grades."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.grading.grades import drafts_of_assignment, drafts_of_team, existing_submission
from lms_cluster.classroom.grading.missing_zeros import zeros_of_release
from lms_cluster.classroom.grading.piece_regrades import effects_of_release, release_effect
from lms_cluster.classroom.grading.pieces import piece_to_save
from lms_cluster.classroom.grading.positions import undecided_parts
from lms_cluster.classroom.grading.working_copies import students_with_marks, with_unsaved_changes
from lms_cluster.classroom.operations import register
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.rules_versions import MARKS_VERSION
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.markings import markings
from lms_cluster.classroom.standing.recalculation import ScoreChange
from lms_cluster.classroom.standing.stored_grades import newest_grades, parts_by_version
from lms_cluster.classroom.submissions.submissions import newest_submission
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentVersion
from storage.state.models.grading import FeedbackFile, Regrade, RegradeMessage, RubricScore
from storage.state.models.submissions import Submission
from storage.state.sets import among

ZEROS_NAMED_MAX = 100

ReleaseWarning = Callable[[Assignment, Mapping[int, str], ApplyContext], Iterable[Effect]]
_RELEASE_WARNINGS: dict[str, ReleaseWarning] = {}


def release_warning(name: str) -> Callable[[ReleaseWarning], ReleaseWarning]:
    """Declares a function with which another feature adds effects to a release. It gets the students whose
    draft grades are released, by the number of the submission. The names decide the order on a card."""

    def declare(warn: ReleaseWarning) -> ReleaseWarning:
        register(_RELEASE_WARNINGS, name, warn)
        return warn

    return declare


def score_effect(change: ScoreChange) -> Effect:
    student, assignment = change.grade.student, ids.ASSIGNMENT.id(change.assignment.number)
    if change.ends_zero:
        return Effect("ENDS_ZERO", change.is_released, student=student, assignment=assignment)
    return Effect(
        "CHANGES_SCORE",
        (change.is_released, change.score_before, change.maximum_before),
        student=student,
        assignment=assignment,
        points=points_text(change.grade.score),
        points_max=points_text(change.assignment.maximum),
    )


@effects_of("grade")
def grade_effects(data: lms.NewGrade, context: ApplyContext) -> Iterator[Effect]:
    """The request names the grade that it replaces."""
    if data.feedback_only or data.excused:
        return
    work = existing_submission(data.submission_id) if data.submission_id else None
    assignment = work.assignment if work else existing_assignment(data.assignment_id)
    work = work or newest_submission(assignment, data.student)
    if work is not None and work.attempt:
        yield Effect("GRADES_ATTEMPT", student=work.student_id, attempt=work.attempt)
        yield from left_out_marks({(assignment.number, work.student_id)})
    yield maximum_effect(assignment)


def left_out_marks(work: set[tuple[int, str]]) -> Iterator[Effect]:
    return (Effect("LEAVES_OUT_MARKS", student=student) for student in students_with_marks(work))


def maximum_effect(assignment: Assignment) -> Effect:
    id_ = ids.ASSIGNMENT.id(assignment.number)
    return Effect("GRADES_OUT_OF", assignment=id_, points_max=points_text(assignment.maximum))


@effects_of("grade_piece")
def _grade_piece_effects(data: lms.NewPieceGrade, context: ApplyContext) -> Iterator[Effect]:
    if (piece := piece_to_save(data, context)) is None:
        return
    yield piece.effect_of_saving()
    if data.check_parts and data.HasField("earned") and (undecided := undecided_parts(piece, context)):
        yield Effect("SAVES_UNDECIDED_PARTS", parts=", ".join(undecided))
    if data.HasField("regrade_reply"):
        yield from effects_of_release(data, piece)
        closing = _reply_regrade_effects(data.regrade_reply, context)
        yield from (each for each in closing if each.reason != "KEEPS_DRAFT")


@effects_of("release")
def _release_effects(data: lms.NewRelease, context: ApplyContext) -> Iterator[Effect]:
    """A request with a version names its grade, unless the maximum has changed since. Its effects are the
    teammates' grades that differ from it, and changes that nobody has saved."""
    named = 0
    if data.submission_id:
        submission = existing_submission(data.submission_id)
        assignment, named = submission.assignment, submission.number if data.version else 0
        partners = drafts_of_team(submission) if data.team else []
        numbers = [submission.number, *(work.number for _, work in partners)]
    else:
        assignment = existing_assignment(data.assignment_id)
        numbers = [number for number, *_ in drafts_of_assignment(assignment, data.sections, context)]
        yield from _zero_effects(zeros_of_release(assignment, data.sections, context))
    grades = newest_grades(among(Submission.number, numbers))
    if context.version >= MARKS_VERSION:
        students = {number: each.student for number, each in grades.items()}
        if not data.submission_id:
            released = drafts_of_assignment(assignment, data.sections, context, released=True)
            students |= {number: student for number, _, student in released}
        for student in sorted({students[number] for number in with_unsaved_changes(students)}):
            yield Effect("LEAVES_OUT_CHANGES", student=student)
    unreleased = {number: each.student for number, each in grades.items() if each.released_ms is None}
    yield from _release_warnings(assignment, unreleased, context)
    scores = parts_by_version(grades, RubricScore.place, LINE_SCORE)
    files = parts_by_version(grades, FeedbackFile.place, FeedbackFile.file)
    parts = {key: scores[key, each.version] + files[key, each.version] for key, each in grades.items()}
    for (number, _), marking in markings((key, each.version) for key, each in grades.items()).items():
        grades[number] = grades[number]._replace(feedback=marking.message().feedback)
        parts[number] += [place for mark in marking.marks for place in mark.places]
    if named in grades and _had_other_maximum(assignment, grades[named].graded_ms):
        named = 0
    content = {
        number: (each.earned, each.excused, each.feedback, parts[number]) for number, each in grades.items()
    }
    drafts = [
        each
        for number, each in grades.items()
        if each.released_ms is None and content[number] != content.get(named)
    ]
    for grade in drafts:
        details = grade.submission, grade.earned, parts[grade.submission]
        if grade.excused:
            yield Effect("RELEASES_EXCUSE", details, student=grade.student)
        else:
            yield release_effect(grade.student, grade.score, assignment, details)
    for grade in drafts:
        if grade.feedback:
            yield Effect("RELEASES_FEEDBACK", student=grade.student, text=grade.feedback)


def _zero_effects(students: Sequence[str]) -> Iterator[Effect]:
    """One sentence names them all, so that a long list of grades hides none."""
    named, others = students[:ZEROS_NAMED_MAX], students[ZEROS_NAMED_MAX:]
    if others:
        yield Effect("GIVES_MANY_ZEROS", others, students=named, count=len(others))
    elif named:
        yield Effect("GIVES_ZEROS", students=named)


def _release_warnings(
    assignment: Assignment, drafts: Mapping[int, str], context: ApplyContext
) -> Iterator[Effect]:
    for name in sorted(_RELEASE_WARNINGS):
        yield from _RELEASE_WARNINGS[name](assignment, drafts, context)


def _had_other_maximum(assignment: Assignment, since_ms: int) -> bool:
    replaced = AssignmentVersion.select(AssignmentVersion.content).where(
        AssignmentVersion.assignment == assignment.number, AssignmentVersion.replaced_ms >= since_ms
    )
    earlier = (lms.NewAssignment.FromString(each.content) for each in replaced)
    return any(100 * each.points + each.hundredths != assignment.maximum for each in earlier)


@effects_of("reply_regrade")
def _reply_regrade_effects(data: lms.NewRegradeReply, context: ApplyContext) -> Iterator[Effect]:
    regrade = Regrade.get_or_none(Regrade.number == ids.REGRADE.number(data.regrade_id))
    if regrade is None or not data.resolve:
        return
    student = regrade.submission.student_id
    messages = RegradeMessage.select().where(RegradeMessage.regrade == regrade.number)
    last = messages.order_by(RegradeMessage.place.desc()).first()
    if last is not None and last.place and last.author_id == student:
        yield Effect("CLOSES_UNANSWERED", student=student, text=last.text)
    for grade in newest_grades(Submission.number == regrade.submission_id).values():
        if grade.released_ms is None:
            yield Effect("KEEPS_DRAFT", student=student)
