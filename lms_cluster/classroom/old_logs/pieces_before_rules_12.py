"""Grading in a row for entries with earlier rules. Comments end with the claim, and are saved as text."""

from collections import Counter
from collections.abc import Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.autograding.points import criterion_points
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading import comments
from lms_cluster.classroom.grading.grades import existing_submission, grade
from lms_cluster.classroom.grading.piece_queue import Queue
from lms_cluster.classroom.grading.piece_saving import (
    comment_in,
    only_points,
    require_shown_points,
    rubric_scores,
)
from lms_cluster.classroom.points import hundredths_of
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.standing.mark_lines import feedback_line
from lms_cluster.classroom.standing.markings import maximums
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import ChosenComment, Comment
from storage.state.sets import delete_rows


def claim(data: lms.NewClaim, context: ApplyContext) -> lms.PostResponse:
    if not data.submission_id:
        if wrong := data.WhichOneof("change"):
            raise invalid_field(wrong, "ONLY_WITH_SUBMISSION")
        queue = Queue(existing_assignment(data.assignment_id), context, data.part)
        return context.accepted(piece=describe(queue, queue.take_next(others=data.others)))
    if data.assignment_id:
        raise invalid_field("assignment_id", "NOT_WITH_SUBMISSION_ID")
    submission = existing_submission(data.submission_id)
    queue = Queue(submission.assignment, context, data.part)
    return context.accepted(piece=describe(queue, change(data, queue.take(submission), queue, context)))


def grade_piece(data: lms.NewPieceGrade, context: ApplyContext) -> lms.PostResponse:
    submission = existing_submission(data.submission_id)
    queue = Queue(submission.assignment, context, data.part)
    return save(data, queue.take(submission), queue, context)


def describe(queue: Queue, piece: int | None) -> lms.Piece:
    described, assignment = queue.counts(), queue.assignment
    if piece is not None:
        chosen = _chosen_comments(piece)
        described.submission_id = ids.SUBMISSION.id(queue.ungraded[piece][0])
        described.comments.extend(chosen)
        tested = criterion_points(assignment, queue.ungraded[piece][0])
        described.earned, scores = _after_deductions(chosen, assignment, tested)
        for attempt in essay_attempts({piece: assignment.number}).values():
            # Comments deduct from the essays only.
            deducted = assignment.maximum - described.earned
            described.earned = attempt.automatic + max(0, attempt.essays_max - deducted)
        described.rubric.extend(rubric_scores(scores))
    return described


def change(data: lms.NewClaim, piece: int, queue: Queue, context: ApplyContext) -> int | None:
    """Returns the piece that the grader has afterwards."""
    assignment = queue.assignment
    if data.skip or data.stop:
        delete_rows([ChosenComment.submission], [(piece,)])
        return queue.leave(piece, skip=data.skip)
    if data.HasField("new_comment"):
        comments.check_comment(data.new_comment, assignment, context)
        _choose(comments.keep_comment(data.new_comment, assignment, context), piece)
    elif data.add:
        _choose(comments.existing_comment(data.add, assignment), piece)
    elif id_ := data.remove or data.forget:
        if data.forget:
            comments.forget(comments.existing_comment(id_, assignment))
        chosen = ChosenComment.comment == ids.COMMENT.number(id_)
        if ChosenComment.delete().where(chosen, ChosenComment.submission == piece).execute():
            comments.forget_if_unused(id_)
    return piece


def save(data: lms.NewPieceGrade, piece: int, queue: Queue, context: ApplyContext) -> lms.PostResponse:
    shown = describe(queue, piece)
    if data.HasField("grade"):
        new = only_points(data.grade)
        texts = dict.fromkeys([*(each.text for each in shown.comments), data.grade.feedback])
        new.feedback = "\n".join(filter(None, texts))
    else:
        tested = criterion_points(queue.assignment, queue.ungraded[piece][0])
        for criterion, earned in tested.items():
            if earned is None:
                raise lms_error("NOT_TESTED", submission=shown.submission_id, criterion=criterion)
        new = _as_shown(data, shown, tested)
    items = []
    for number in queue.ungraded[piece]:
        new.submission_id = ids.SUBMISSION.id(number)
        items.append(grade(new, context).item)
    if typed := comment_in(data.grade, shown):
        _choose(comments.keep_comment(typed, queue.assignment, context), piece)
    _count_uses(piece)
    delete_rows([ChosenComment.submission], [(piece,)])
    queue.finish(piece, queue.ungraded[piece])
    context.detail = ", ".join(item.id for item in items[1:])
    following = queue.take_next(others=not queue.is_own(piece))
    return context.accepted(items[0], items=items, piece=describe(queue, following))


def _as_shown(data: lms.NewPieceGrade, shown: lms.Piece, tested: Mapping[str, int | None]) -> lms.NewGrade:
    """Leaves a criterion to the tests unless a comment deducts from it.
    Raises LmsError COMMENTS_CHANGED, INVALID_FIELD."""
    require_shown_points(data, shown.earned)
    from_tests = [score for score in shown.rubric if hundredths_of(score) == tested.get(score.criterion)]
    earned = shown.earned - sum(map(hundredths_of, from_tests))
    return lms.NewGrade(
        points=earned // 100,
        hundredths=earned % 100,
        rubric=[score for score in shown.rubric if score not in from_tests],
        feedback="\n".join(map(feedback_line, shown.comments)),
    )


def _choose(comment: Comment, piece: int) -> None:
    ChosenComment.insert(submission=piece, comment=comment).on_conflict_ignore().execute()


def _chosen_comments(piece: int) -> list[lms.Comment]:
    chosen = Comment.select().join(ChosenComment).where(ChosenComment.submission == piece)
    return comments.comment_messages(chosen.order_by(Comment.number))


def _count_uses(piece: int) -> None:
    chosen = ChosenComment.select(ChosenComment.comment).where(ChosenComment.submission == piece)
    Comment.update(uses=Comment.uses + 1).where(Comment.number.in_(chosen)).execute()


def _after_deductions(
    chosen: Sequence[lms.Comment], assignment: Assignment, tested: Mapping[str, int | None]
) -> tuple[int, Mapping[str, int]]:
    """The total and the score of each criterion, in hundredths of a point and at least 0. There are no scores
    if a deduction is from the total, or from a criterion that the rubric no longer has. A criterion that the
    tests fill starts with its points in `tested`."""
    deducted: Counter[str] = Counter()
    for comment in chosen:
        for each in comment.deductions:
            deducted[each.criterion] += each.amount
    start = {**maximums(assignment), **tested}
    scores = {name: max(0, (most or 0) - deducted.pop(name, 0)) for name, most in start.items()}
    total = sum(scores.values()) if scores else assignment.maximum
    return max(0, total - deducted.total()), {} if deducted else scores
