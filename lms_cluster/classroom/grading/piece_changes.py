"""A grader's changes to the piece that they have claimed. Repeating one changes nothing."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading import comments
from lms_cluster.classroom.grading.earlier_grading import take_over
from lms_cluster.classroom.grading.mark_places import checked_place
from lms_cluster.classroom.grading.open_piece import OpenPiece
from lms_cluster.classroom.points import hundredths_of, points_text
from lms_cluster.classroom.rules_versions import KEPT_CRITERIA_VERSION, KEPT_PARTS_VERSION
from lms_cluster.classroom.standing.mark_lines import whole_feedback
from lms_cluster.classroom.standing.mark_points import amounts, nearest
from lms_cluster.classroom.standing.sheets import (
    WHOLE,
    GradingSheet,
    appended,
    part_for,
    split_feedback,
    with_places,
)
from lms_cluster.classroom.validation import Fields, require_text
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import FEEDBACK_CHARACTERS_MAX, MARKS_MAX, PLACES_MAX
from protos.shared import fixed_unicode


def change_piece(data: lms.NewClaim, piece: OpenPiece, context: ApplyContext) -> None:
    before = GradingSheet.of(piece.current.entries())
    _apply(data, piece, context)
    if context.version >= KEPT_CRITERIA_VERSION and (data.HasField("score") or data.beside_criteria):
        piece.criteria_confirmed = bool(piece.start.parts)
    _keep_automatic_points(piece, before)
    check_size(piece, before)
    piece.store()
    if data.mark.take_back:
        return
    for _part, id_ in sorted(before.marks.keys() - piece.current.marks.keys()):
        comments.forget_if_unused(id_)


def _apply(data: lms.NewClaim, piece: OpenPiece, context: ApplyContext) -> None:
    if data.mark.take_back:
        for key in _keys(data.mark.id, piece):
            del piece.current.marks[key]
    elif data.HasField("mark"):
        put_mark(data.mark, piece, context)
    elif data.HasField("new_comment"):
        # Earlier clients cannot ask about the same words at another price.
        put_mark(lms.NewMark(comment=data.new_comment), piece, context, any_price=True)
    elif data.add:
        put_mark(lms.NewMark(id=data.add), piece, context)
    elif data.HasField("adjustment"):
        _set_adjustment(data.adjustment, piece, context)
    elif data.HasField("score"):
        _set_score(data.score, piece)
    elif data.HasField("own_feedback"):
        _set_feedback(data, piece)
    elif data.take_over:
        take_over(piece)
    elif data.discard:
        piece.current, piece.criteria_confirmed = piece.without_changes(), False
    elif data.forget:
        comments.forget(comments.existing_comment(data.forget, piece.assignment))
    for key in _keys(data.remove or data.forget, piece):
        del piece.current.marks[key]


def _keep_automatic_points(piece: OpenPiece, before: GradingSheet) -> None:
    """The adjustment shrinks if a comment would otherwise take points from a quiz's other questions."""
    least = min(piece.start.automatic or 0, before.points(piece.start).earned)
    if piece.current.points(piece.start).earned < least and piece.current != piece.without_changes():
        piece.current.fit(piece.start, {}, least)


def _keys(mark_id: str, piece: OpenPiece) -> list[tuple[str, str]]:
    """Returns the keys under which the grader sees this mark, that of their own part first."""
    wanted = fixed_unicode.casefold(mark_id)
    known = [key for key in piece.current.marks if fixed_unicode.casefold(key[1]) == wanted]
    return [key for part in piece.scope for key in known if key[0] == part]


def put_mark(new: lms.NewMark, piece: OpenPiece, context: ApplyContext, *, any_price: bool = False) -> None:
    """Raises LmsError COMMENT_HAS_OTHER_POINTS, INVALID_FIELD, NO_SUCH_ITEM."""
    marks, id_ = piece.current.marks, new.id
    if not id_:
        comment = checked_comment(new.comment, piece, context)
        if new.only_here:
            wanted = "", comment.text, amounts(comment)
            same = (
                key[1]
                for key, mark in marks.items()
                if key[0] in piece.scope
                and (mark.comment.id, mark.comment.text, amounts(mark.comment)) == wanted
            )
            if not (id_ := next(same, "")):
                id_ = piece.new_mark_id()
                _choose(lms.Mark(id=id_, comment=comment), piece.part, piece)
        elif not any_price and (twin := comments.at_other_price(comment, piece.assignment)):
            raise lms_error("COMMENT_HAS_OTHER_POINTS", comment=twin.id)
        else:
            id_ = ids.COMMENT.id(comments.keep_comment(comment, piece.assignment, context).number)
    if not (keys := _keys(id_, piece)):
        if new.HasField("remove_place") and not new.HasField("add_place"):
            return
        (comment,) = comments.comment_messages([comments.existing_comment(id_, piece.assignment)])
        keys = [_choose(lms.Mark(id=comment.id, comment=comment), piece.part, piece)]
    if new.id and new.HasField("comment"):
        keys = [_reword(keys[0], checked_comment(new.comment, piece, context), piece)]
    if new.HasField("remove_place"):
        gone = checked_place(new.remove_place, piece.number)
        for key in keys:
            places = [each for each in marks[key].places if each != gone]
            marks[key] = lms.Mark(id=key[1], comment=marks[key].comment, places=places)
    if new.HasField("add_place"):
        marks[keys[0]] = with_places(marks[keys[0]], [checked_place(new.add_place, piece.number)])


def checked_comment(sent: lms.Comment, piece: OpenPiece, context: ApplyContext) -> lms.Comment:
    """Points without a criterion are for the grader's part. Raises LmsError INVALID_FIELD."""
    comment = lms.Comment(text=sent.text, deductions=sent.deductions, bonuses=sent.bonuses)
    for each in (*comment.deductions, *comment.bonuses):
        each.criterion = each.criterion or piece.part
    comments.check_comment(comment, piece.assignment, context)
    comments.keep_exact_amounts(comment, lms.Comment())
    return comment


def _choose(mark: lms.Mark, chosen_in: str, piece: OpenPiece) -> tuple[str, str]:
    for criterion, _ in amounts(mark.comment):
        if piece.part and criterion != piece.part:
            raise lms_error("COMMENT_OF_OTHER_PART", part=piece.part)
        if piece.start.automatic is not None and criterion not in piece.scope:
            raise lms_error("PART_NOT_ANSWERED", submission=piece.id, part=criterion)
    key = part_for(mark.comment, chosen_in, piece.start.parts), mark.id
    piece.current.marks[key] = mark
    return key


def _reword(key: tuple[str, str], comment: lms.Comment, piece: OpenPiece) -> tuple[str, str]:
    old = piece.current.marks[key]
    if old.comment.id:
        raise invalid_field("comment", "COMMENT_IS_SHARED", comment=old.id)
    comments.keep_exact_amounts(comment, old.comment)
    new_key = _choose(lms.Mark(id=old.id, comment=comment, places=old.places), key[0], piece)
    if new_key != key:
        del piece.current.marks[key]
    return new_key


def _set_score(score: lms.RubricScore, piece: OpenPiece) -> None:
    part, points = score.criterion, hundredths_of(score)
    if part not in piece.start.parts or part not in piece.scope:
        raise lms_error("PART_NOT_ANSWERED", submission=piece.id, part=part)
    most = max(piece.start.parts[part], piece.saved.points(piece.start).parts[part])
    if points > most:
        raise invalid_field("points", "OUT_OF_RANGE", min=0, max=points_text(most), sent=points_text(points))
    if piece.part:
        piece.set_part_points(points)
        return
    before = piece.current.points(piece.start)
    parts, change = {**before.parts, part: points}, points - before.parts[part]
    if change < 0 and piece.grade and not piece.has_scores:
        # A total that was saved without its parts already includes what they have lost.
        already_deducted = max(0, -nearest(piece.current.adjustments.get(WHOLE, 0)))
        change = min(0, change + already_deducted)
    # A raised total may have made up for this very part, so it creates no extra credit.
    earned_max = max(before.earned, piece.maximum, sum(parts.values()))
    earned = max(piece.start.automatic or 0, min(before.earned + change, earned_max))
    piece.current.fit(piece.start, parts, earned)


def _set_adjustment(adjustment: int, piece: OpenPiece, context: ApplyContext) -> None:
    marked = GradingSheet(piece.to_save().marks).points(piece.start)
    earned = piece.to_save().unadjusted(piece.start, piece.part) if piece.part else marked.earned
    lowest = (0 if piece.part else piece.start.automatic or 0) - earned
    if not lowest <= adjustment <= piece.maximum:
        least, sent = ("-" * (each < 0) + points_text(abs(each)) for each in (lowest, adjustment))
        raise invalid_field(
            "adjustment", "OUT_OF_RANGE", min=least, max=points_text(piece.maximum), sent=sent
        )
    if piece.part:
        piece.set_part_points(earned + adjustment)
    elif context.version >= KEPT_PARTS_VERSION:
        piece.current.fit(piece.start, {}, earned + adjustment)
    else:
        replaces = piece.grade is not None and adjustment != piece.current.points(piece.start).adjustment
        piece.current.fit(
            piece.start, marked.parts if replaces or not adjustment else {}, earned + adjustment
        )


def _set_feedback(data: lms.NewClaim, piece: OpenPiece) -> None:
    """Keeps feedback that the writer may not have seen, such as that from another device."""
    text = data.own_feedback
    require_text("own_feedback", text, FEEDBACK_CHARACTERS_MAX, optional=True)
    is_stale = data.HasField("shown_digest") and data.shown_digest != piece.effect_of_saving().digest
    if is_stale and not text.startswith(stored := piece.own_feedback()):
        text = appended(stored, text)
    if piece.part == WHOLE:
        piece.current.feedback = split_feedback(text, piece.start.parts)
    else:
        piece.current.feedback.pop(piece.part, None)
        piece.current.add_feedback(piece.part, text)


def check_size(piece: OpenPiece, before: GradingSheet) -> None:
    """Counts all parts, so that the last one can be saved. A piece may always shrink. Raises LmsError
    INVALID_FIELD."""

    def sizes(sheet: GradingSheet) -> tuple[int, int, int]:
        marks = sheet.all_marks()
        text = whole_feedback(lms.Grade(marks=marks, own_feedback=piece.feedback(sheet)))
        return len(marks), sum(len(each.places) for each in marks), len(text)

    fields = Fields()
    limits = {"marks": MARKS_MAX, "places": PLACES_MAX, "feedback": FEEDBACK_CHARACTERS_MAX}
    for (name, most), old, new in zip(limits.items(), sizes(before), sizes(piece.current), strict=True):
        if new > old:
            fields.at_most(name, new, most, "TOO_LONG" if name == "feedback" else "TOO_MANY")
    fields.done()
