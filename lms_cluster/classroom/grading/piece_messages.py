"""Describes a grader's piece for the response."""

from collections.abc import Iterator, Mapping

from lms_cluster.classroom import ids
from lms_cluster.classroom.grading.earlier_grading import describe_earlier
from lms_cluster.classroom.grading.open_piece import OpenPiece
from lms_cluster.classroom.grading.piece_queue import Queue
from lms_cluster.classroom.grading.piece_saving import rubric_scores
from lms_cluster.classroom.grading.positions import undecided_parts
from lms_cluster.classroom.grading.regrades import open_request
from lms_cluster.classroom.grading.team_changes import is_alone_by_default
from lms_cluster.classroom.grading.working_copies import earlier_feedback
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.rules_versions import CORRECTIONS_VERSION, TYPED_CRITERIA_VERSION
from lms_cluster.classroom.submissions.claims import piece_of
from protos import lms_pb2 as lms
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import tuples


def describe(queue: Queue, piece: OpenPiece | None) -> lms.Piece:
    shown = queue.counts()
    shown.part = queue.part
    shown.part_names.extend(part.name for part in queue.parts)
    if piece is None:
        return shown
    submission = Submission.get_by_id(piece.number)
    own, points = piece.current.only(piece.scope), piece.to_save().points(piece.start)
    marks = own.all_marks()
    shown.MergeFrom(
        lms.Piece(
            submission_id=piece.id,
            submission_ids=map(ids.SUBMISSION.id, piece.team),
            alone=is_alone_by_default(piece),
            comments=[mark.comment for mark in marks if mark.comment.id],
            marks=marks,
            earned=piece.earned(),
            own_feedback=piece.own_feedback(),
            parts=_parts(queue, piece, piece_of(submission), points.parts),
            version=piece.grade.version if piece.grade else 0,
            next_submission_id=queue.next_id(),
            regrade_id=_open_request(piece),
            unsaved=piece.current != piece.without_changes(),
            outdated=piece.is_outdated,
            excused=piece.is_excused,
            earlier_feedback="" if piece.grade else earlier_feedback(submission, piece.start.parts),
            earlier=describe_earlier(piece, submission)
            if queue.context.version >= CORRECTIONS_VERSION
            else None,
            undecided_parts=undecided_parts(piece, queue.context),
            effects_digest=piece.effect_of_saving().digest,
        )
    )
    if not piece.is_excused:
        shown.total = points.earned
        shown.adjustment = piece.part_adjustment() if piece.part else points.adjustment
        if queue.context.version >= TYPED_CRITERIA_VERSION and not piece.part:
            shown.in_parts = piece.to_save().adjustment_in_parts(piece.start)
        shown.rubric.extend(rubric_scores(points.scores))
    return shown


def _open_request(piece: OpenPiece) -> str:
    """A teammate's request is shown only beside the points that it contests."""
    if piece.grade is None:
        return ""
    contested = (each.submission for each in piece.teammates if each.earned == piece.grade.earned)
    return open_request([*piece.members, *contested])


def _parts(queue: Queue, piece: OpenPiece, number: int, earned: Mapping[str, int]) -> Iterator[lms.PiecePart]:
    """The grader of one essay gets only that answer."""
    graders = {name: row.grader_id for name, row in piece.graded_parts.items()}
    graders |= {each.part: each.grader_id for each in queue.live if each.submission_id == number}
    names = shown_names(graders.values()) if graders else {}
    essays = {each.name: (each.place, each.question) for each in queue.parts if each.question}
    given = QuizAnswer.select(QuizAnswer.question, QuizAnswer.text).where(
        QuizAnswer.submission == piece.number
    )
    answers = dict(tuples(given.order_by(QuizAnswer.number))) if essays else {}
    for name, most in piece.start.parts.items():
        part = lms.PiecePart(name=name, maximum=most, earned=earned[name])
        part.graded = bool(piece.grade) or name in piece.graded_parts or piece.tested.get(name) is not None
        if name in graders:
            part.grader = names[graders[name]]
        if name in essays and name in piece.scope:
            place, question = essays[name]
            part.question, part.answer = question.text, answers[place]
            part.pictures.extend(question.pictures)
        yield part
