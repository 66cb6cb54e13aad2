"""Grading in a row: a grader claims a piece or one part of it, marks it, saves it, and gets the next one."""

from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.division import ungraded_pieces
from lms_cluster.classroom.grading.grades import existing_submission, grade_changed, require_newest_attempt
from lms_cluster.classroom.grading.open_piece import OpenPiece, grades_of_team
from lms_cluster.classroom.grading.parts import named_part, parts_of
from lms_cluster.classroom.grading.piece_changes import change_piece
from lms_cluster.classroom.grading.piece_messages import describe
from lms_cluster.classroom.grading.piece_queue import Queue
from lms_cluster.classroom.grading.piece_regrades import release_and_answer
from lms_cluster.classroom.grading.piece_saving import save_piece
from lms_cluster.classroom.grading.positions import (
    goes_by_parts,
    hides_names,
    position_to_resume,
    store_choice_of_names,
    store_position,
)
from lms_cluster.classroom.grading.regrades import open_request
from lms_cluster.classroom.grading.team_changes import graded_piece
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.models.submissions import Submission


@command(
    "claim",
    posted="claim",
    roles=STAFF,
    action="claim work to grade",
    label="a grader claims a submission",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
    new_fields={"NewClaim.beside_criteria": 16},
    optional="hides_names",
)
def claim(data: lms.NewClaim, context: ApplyContext) -> lms.PostResponse:
    change = data.WhichOneof("change")
    if not data.submission_id:
        if change or data.reopen:
            raise invalid_field(change or "reopen", "ONLY_WITH_SUBMISSION")
        queue = Queue(existing_assignment(data.assignment_id), context, data.part)
        queue.begin(data.sections)
        resume = position_to_resume(queue, context, others=data.others)
        if (first := queue.take_next(others=data.others)) is not None:
            store_position(queue, context)
        store_choice_of_names(data, context)
        shown = _ungraded(queue, first)
        shown.hides_names = hides_names(context)
        return context.accepted(piece=shown, resume=resume)
    if data.assignment_id or data.sections:
        raise invalid_field("assignment_id" if data.assignment_id else "sections", "NOT_WITH_SUBMISSION_ID")
    submission = existing_submission(data.submission_id)
    queue = Queue(submission.assignment, context, data.part)
    piece = _open(submission, queue, reopen=data.reopen)
    store_choice_of_names(data, context)
    if data.skip or data.stop:
        following = queue.leave(piece_of(submission), skip=data.skip)
        return context.accepted(piece=_ungraded(queue, following))
    if change:
        change_piece(data, piece, context)
    return context.accepted(piece=describe(queue, piece))


def _ungraded(queue: Queue, number: int | None) -> lms.Piece:
    piece = None if number is None else OpenPiece(queue.assignment, queue.ungraded[number], {}, queue.part)
    return describe(queue, piece)


def _open(submission: Submission, queue: Queue, *, reopen: bool) -> OpenPiece:
    """Claims the piece. An earlier attempt opens only so that a request about it can be answered."""
    is_graded = reopen and bool(grades_of_team(submission))
    if is_graded and not open_request([submission.number]):
        require_newest_attempt(submission)
    number = queue.take(submission, graded=is_graded)
    graded = graded_piece(submission, queue.part, queue.context) if is_graded else None
    return graded or OpenPiece(queue.assignment, queue.ungraded[number], {}, queue.part)


def piece_to_save(data: lms.NewPieceGrade, context: ApplyContext) -> OpenPiece | None:
    """Returns the piece of the request without claiming it."""
    submission = existing_submission(data.submission_id)
    assignment = submission.assignment
    part = data.part and named_part(data.part, parts_of(assignment)).name
    if data.version and (graded := graded_piece(submission, part, context)):
        return graded
    members = ungraded_pieces(assignment).get(piece_of(submission))
    return OpenPiece(assignment, members, {}, part) if members else None


@command(
    "grade_piece",
    posted="piece_grade",
    roles=STAFF,
    action="grade in a row",
    label="a submission is graded",
    correctable=True,
    new_fields={"NewPieceGrade.alone": 16},
    optional="check_parts",
)
def grade_piece(data: lms.NewPieceGrade, context: ApplyContext) -> lms.PostResponse:
    """Replaces a grade only with `version`. Otherwise members of a team who have one keep it."""
    submission = existing_submission(data.submission_id)
    queue, number = Queue(submission.assignment, context, data.part), piece_of(submission)
    piece = _open(submission, queue, reopen=bool(data.version))
    # The graders of other parts write versions too, and saving a part leaves theirs alone.
    if not piece.part and data.version != (piece.grade.version if piece.grade else 0):
        raise grade_changed(submission, piece.grade, data.version)
    items = save_piece(data, piece, context)
    queue.finish(number, piece.members)
    details, released, following = [item.id for item in items[1:]], 0, None
    if data.HasField("regrade_reply"):
        released = release_and_answer(data.regrade_reply, piece, items, context)
        details += [data.regrade_reply.regrade_id, f"{released} released"]
    elif not data.stop:
        # Neither a correction nor one whole submission ends its author's grading by parts.
        if not piece.grade and (piece.part or not goes_by_parts(queue.assignment, context)):
            store_position(queue, context)
        following = queue.take_next(others=not queue.is_own(number))
    context.object, context.detail = piece.id, ", ".join(details)
    shown = _ungraded(queue, following)
    return context.accepted(items[0] if items else None, released, items=items, piece=shown)
