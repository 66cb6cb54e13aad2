"""Releases a saved piece and answers its regrade request, in the same command."""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.grading.grades import release
from lms_cluster.classroom.grading.open_piece import OpenPiece
from lms_cluster.classroom.grading.piece_saving import keeps_points, typed_points
from lms_cluster.classroom.grading.regrades import reply_regrade
from lms_cluster.classroom.grading.team_changes import changes_of_teammates, is_alone_by_default
from lms_cluster.classroom.permissions import require_allowed
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.standing.former_releases import was_released
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.sheets import GradingSheet
from lms_cluster.classroom.standing.stored_grades import newest_grades
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.rules.pass_marks import passes
from storage.state.models.assignments import Assignment
from storage.state.models.grading import Regrade
from storage.state.models.submissions import Submission
from storage.state.sets import among, values


def _informed(submissions: Sequence[int]) -> list[int]:
    """Returns the members who have got a grade for this work, also if it is hidden now. That of the others
    stays a draft."""
    members = among(Submission.number, submissions)
    hidden = values(Submission.select(Submission.number).where(members, was_released()))
    return sorted({*newest_grades(members, released=True), *hidden})


def release_and_answer(
    reply: lms.NewRegradeReply, piece: OpenPiece, saved: list[lms.Item], context: ApplyContext
) -> int:
    """Updates the grades in `saved`, and returns how many it has released."""
    require_allowed(context.author, lms.PERMISSION_RELEASE, "release")
    if piece.part:
        raise invalid_field("part", "ONLY_FOR_WHOLE_PIECE")
    if piece.grade is None or ids.REGRADE.existing(Regrade, reply.regrade_id).submission_id not in piece.team:
        raise invalid_field("regrade_id", "REQUEST_OF_OTHER_WORK")
    informed = set(map(ids.SUBMISSION.id, _informed(piece.team)))
    drafts = [item for item in saved if item.id in informed and not item.grade.released]
    for item in drafts:
        released = release(lms.NewRelease(submission_id=item.id), context).item.grade
        item.grade.MergeFrom(lms.Grade(released=True, released_at=released.released_at))
    reply_regrade(reply, context)
    return len(drafts)


def effects_of_release(data: lms.NewPieceGrade, piece: OpenPiece) -> Iterator[Effect]:
    """Yields the scores that the members get. The effect of saving covers the words."""
    if piece.grade is None:
        return
    sheet, typed = piece.to_save(), data.grade if data.HasField("grade") else None
    earned = piece.earned()
    if typed is not None:
        earned, scores = typed_points(typed, piece)
        sheet.fit(piece.start, scores, earned)
    yield from _scores_released(piece, sheet, earned, typed)
    for teammate, own in changes_of_teammates(
        data, piece, sheet, by_default_alone=is_alone_by_default(piece)
    ):
        yield from _scores_released(teammate, own, own.points(teammate.start).earned, typed)


def _scores_released(
    piece: OpenPiece, sheet: GradingSheet, earned: int, typed: lms.NewGrade | None
) -> Iterator[Effect]:
    is_typed, assignment = typed is not None, piece.assignment
    penalties = Penalties([assignment.number], [each.student for each in piece.grades.values()])
    for grade in (piece.grades[number] for number in _informed(piece.members)):
        if not is_typed and sheet == piece.saved and grade.released_ms is not None:
            continue
        if grade.excused if typed is None else typed.excused:
            yield Effect("RELEASES_EXCUSE", student=grade.student)
            continue
        score = grade.score
        if is_typed or not keeps_points(sheet, piece):
            penalty = penalties.of(assignment, grade.student, grade.submitted_ms, earned)
            score = earned - penalty.deducted_hundredths
        yield release_effect(grade.student, score, assignment)


def release_effect(student: str, score: int, assignment: Assignment, *details: object) -> Effect:
    """`details` count for the digest."""
    if assignment.pass_percent:
        has_passed = passes(score, assignment.maximum, assignment.pass_percent)
        return Effect("RELEASES_PASS" if has_passed else "RELEASES_FAIL", (score, *details), student=student)
    points, most = points_text(score), points_text(assignment.maximum)
    effect = Effect("RELEASES_GRADE", *details, student=student, points=points, points_max=most)
    return effect.with_values(score=score, maximum=assignment.maximum)
