"""Rewords, reprices, merges or deletes a comment. Every grade that has it gets a new draft."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import require_not_withdrawn
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.grading import comments
from lms_cluster.classroom.grading.changed_marks import changed_grades, grades_with, write_drafts
from lms_cluster.classroom.grading.comments import with_same_words
from lms_cluster.classroom.grading.working_copies import replace_comment
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.standing.mark_lines import feedback_line
from lms_cluster.classroom.standing.mark_points import amounts
from lms_cluster.classroom.standing.recalculation import count_effects
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.models.grading_queue import Comment, Deduction


def checked_change(
    data: lms.NewCommentChange, context: ApplyContext
) -> tuple[Comment, lms.Comment, lms.Comment | None]:
    """Returns the comment's row, the comment as it is, and what takes its place.
    Raises LmsError NO_SUCH_ITEM, WITHDRAWN, INVALID_FIELD, COMMENT_UNCHANGED."""
    row = ids.COMMENT.existing(Comment, data.comment_id)
    if row.forgotten and not grades_with(row):
        raise ids.COMMENT.unknown(data.comment_id)
    require_not_withdrawn(row.assignment)
    (old,) = comments.comment_messages([row])
    if data.delete:
        return row, old, None
    if data.merge_into:
        (new,) = comments.comment_messages([comments.existing_comment(data.merge_into, row.assignment)])
    elif data.HasField("replacement"):
        sent = data.replacement
        new = lms.Comment(id=old.id, text=sent.text, deductions=sent.deductions, bonuses=sent.bonuses)
        comments.keep_exact_amounts(new, old)
        # Points that no longer fit the rubric do not keep a comment from being reworded.
        changed = lms.Comment(text=new.text) if amounts(new) == amounts(old) else new
        comments.check_comment(changed, row.assignment, context)
    else:
        raise invalid_field("replacement", "EMPTY")
    if (new.id, new.text, amounts(new)) == (old.id, old.text, amounts(old)):
        raise lms_error("COMMENT_UNCHANGED", comment=old.id)
    return row, old, new


@command(
    "change_comment",
    posted="comment_change",
    roles=STAFF,
    action="change comments",
    label="{author} changes a comment",
    final=lambda data: "" if data.HasField("replacement") else "FINAL_DELETION",
)
def change_comment(data: lms.NewCommentChange, context: ApplyContext) -> lms.PostResponse:
    """Every grader may do it: it only writes drafts, which they could also write one by one."""
    row, old, new = checked_change(data, context)
    grades = changed_grades(row, new, context.version)
    write_drafts(grades, context.now_ms)
    if new is not None and new.id == old.id:
        Comment.update(text=new.text, kept=True).where(Comment.number == row.number).execute()
        Deduction.delete().where(Deduction.comment == row).execute()
        comments.add_points(row, new)
    else:
        target = None if new is None else ids.COMMENT.existing(Comment, new.id)
        if target is not None:
            Comment.update(uses=target.uses + row.uses).where(Comment.number == target.number).execute()
        comments.forget(row)
        replace_comment(row.number, None if target is None else target.number)
    context.detail = f"{old.id}, {len(grades)} drafts"
    (item,) = comments.comment_items([ids.COMMENT.existing(Comment, (new or old).id)])
    response = context.accepted(item)
    count_effects((each.old for each in grades if not each.is_superseded), response)
    return response


@effects_of("change_comment")
def _change_comment_effects(data: lms.NewCommentChange, context: ApplyContext) -> Iterator[Effect]:
    """A card lists only the first effects, so the warnings come before the grades."""
    row, old, new = checked_change(data, context)
    yield Effect("CHANGES_COMMENT", comment=old.id, text=feedback_line(old))
    if new is not None and new.id != old.id:
        yield Effect("CHANGES_COMMENT", comment=new.id, text=feedback_line(new))
    elif new is not None and new.text != old.text:
        for _, other in with_same_words(new.text, row.assignment):
            if other.id != old.id:
                yield Effect("REPEATS_COMMENT", comment=other.id, text=feedback_line(other))
    if row.uses:
        yield Effect("SKIPS_TEXT_COMMENTS", count=row.uses)
    grades = [each for each in changed_grades(row, new, context.version) if not each.is_superseded]
    repriced = [each for each in grades if each.new.score != each.old.score]
    if adjusted := sorted({each.old.student for each in repriced if each.has_adjustment}):
        yield Effect("MOVES_ADJUSTED_GRADES", students=adjusted)
    if untested := sorted({each.old.student for each in grades if each.old.by_tests > each.new.by_tests}):
        yield Effect("STOPS_FOLLOWING_TESTS", students=untested)
    if same := [each for each in grades if each.new.score == each.old.score]:
        released = sum(each.was_released for each in same)
        yield Effect("REWORDS_GRADES", count=len(same), released=released)
    for each in repriced:
        yield Effect(
            "REPRICES_RELEASED" if each.was_released else "REPRICES_DRAFT",
            each.old.submission,
            student=each.old.student,
            before=points_text(each.old.score),
            points=points_text(each.new.score),
            points_max=points_text(row.assignment.maximum),
        )
