"""Comments: feedback with a deduction, which all graders of an assignment can use again."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from peewee import ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.points import points_text, rubric_of
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import COMMENT_CHARACTERS_MAX, COMMENTS_MAX, CRITERION_CHARACTERS_MAX, RUBRIC_LINES_MAX
from protos.shared import fixed_unicode
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import ChosenComment, Comment, Deduction

COMMENT = ids.IdKind("C", "comment")


@collection(lms.KIND_COMMENT, ids=COMMENT, see_all=STAFF, action="see comments", filters=["assignment_id"])
def find_comments(search: Search) -> list[lms.Item]:
    query = Comment.select().where(~Comment.forgotten)
    query = search.of_assignment(query, Comment.assignment)
    return [lms.Item(id=each.id, comment=each) for each in _messages(search.page(query, Comment.number))]


def _messages(rows: Iterable[Comment]) -> list[lms.Comment]:
    comments = {
        row.number: lms.Comment(id=COMMENT.id(row.number), text=row.text, uses=row.uses) for row in rows
    }
    deductions = Deduction.select().where(Deduction.comment.in_(list(comments))).order_by(Deduction.place)
    for row in deductions:
        comments[row.comment_id].deductions.add(criterion=row.criterion, amount=row.amount)
    return list(comments.values())


def _offered(assignment: Assignment) -> ModelSelect[Comment]:
    return Comment.select().where((Comment.assignment == assignment) & ~Comment.forgotten)


def existing_comment(comment_id: str, assignment: Assignment) -> Comment:
    """Raises LmsError NO_SUCH_ITEM."""
    comment: Comment | None = _offered(assignment).where(Comment.number == COMMENT.number(comment_id)).first()
    if comment is None:
        raise COMMENT.unknown(comment_id)
    return comment


def maximums(assignment: Assignment) -> dict[str, int]:
    """The maximum of each criterion in hundredths of a point, in the order of the rubric."""
    return {line.criterion: 100 * line.points for line in rubric_of(assignment)}


def check_comment(new: lms.Comment, assignment: Assignment) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.text("text", new.text, COMMENT_CHARACTERS_MAX)
    fields.at_most("deductions", len(new.deductions), RUBRIC_LINES_MAX)
    most = {"": assignment.maximum, **maximums(assignment)}
    for each in new.deductions[:RUBRIC_LINES_MAX]:
        if each.criterion not in most:
            fields.wrong(
                "deductions", "NO_SUCH_CRITERION", criterion=each.criterion[:CRITERION_CHARACTERS_MAX]
            )
        elif not 0 < each.amount <= most[each.criterion]:
            highest, sent = points_text(most[each.criterion]), points_text(each.amount)
            fields.wrong("deductions", "OUT_OF_RANGE", min="0.01", max=highest, sent=sent)
    fields.done()


def keep_comment(new: lms.Comment, assignment: Assignment) -> Comment:
    """Finds the comment with the same words and deductions, or stores a new one."""
    rows = list(_offered(assignment).order_by(Comment.uses, Comment.number))
    words = fixed_unicode.casefold(new.text).split()
    for row, known in zip(rows, _messages(rows), strict=True):
        if fixed_unicode.casefold(known.text).split() == words and known.deductions == new.deductions:
            return row
    if len(rows) >= COMMENTS_MAX:
        forget(rows[0])
    created: Comment = Comment.create(assignment=assignment, text=new.text)
    for place, each in enumerate(new.deductions):
        Deduction.create(comment=created, place=place, criterion=each.criterion, amount=each.amount)
    return created


def forget(comment: Comment) -> None:
    """Stops offering the comment. A grader who has chosen it for the current piece keeps it."""
    Comment.update(forgotten=True).where(Comment.number == comment.number).execute()


def choose(comment: Comment, piece: int) -> None:
    ChosenComment.insert(submission=piece, comment=comment).on_conflict_ignore().execute()


def take_back(comment_id: str, piece: int) -> None:
    """A comment that nobody has used was a mistake, and is not offered again."""
    chosen = ChosenComment.comment == COMMENT.number(comment_id)
    if ChosenComment.delete().where(chosen & (ChosenComment.submission == piece)).execute():
        comment = Comment.get_by_id(COMMENT.number(comment_id))
        if not comment.uses and not ChosenComment.select().where(chosen).exists():
            forget(comment)


def chosen_comments(piece: int) -> list[lms.Comment]:
    chosen = Comment.select().join(ChosenComment).where(ChosenComment.submission == piece)
    return _messages(chosen.order_by(Comment.number))


def count_uses(piece: int) -> None:
    chosen = ChosenComment.select(ChosenComment.comment).where(ChosenComment.submission == piece)
    Comment.update(uses=Comment.uses + 1).where(Comment.number.in_(chosen)).execute()


def after_deductions(
    comments: Sequence[lms.Comment], assignment: Assignment, tested: Mapping[str, int | None]
) -> tuple[int, Mapping[str, int]]:
    """The total and the score of each criterion, in hundredths of a point and at least 0. There are no scores
    if a deduction is from the total, or from a criterion that the rubric no longer has. A criterion that the
    tests fill starts with its points in `tested`."""
    deducted: Counter[str] = Counter()
    for comment in comments:
        for each in comment.deductions:
            deducted[each.criterion] += each.amount
    start = {**maximums(assignment), **tested}
    scores = {name: max(0, (most or 0) - deducted.pop(name, 0)) for name, most in start.items()}
    total = sum(scores.values()) if scores else assignment.maximum
    return max(0, total - deducted.total()), {} if deducted else scores


def feedback_line(comment: lms.Comment) -> str:
    """The comment as students read it: "Say why. (proof −2)"."""
    parts = [f"{each.criterion} −{points_text(each.amount)}".strip() for each in comment.deductions]
    return f"{comment.text} ({', '.join(parts)})" if parts else comment.text
