"""Saves a piece or one of its parts. There is a grade only when no part is missing."""

from collections.abc import Mapping
from functools import partial

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.grading import comments
from lms_cluster.classroom.grading.grades import find_grades, grade_with_marks
from lms_cluster.classroom.grading.open_piece import OpenPiece
from lms_cluster.classroom.grading.piece_changes import check_size, checked_comment, put_mark
from lms_cluster.classroom.grading.team_changes import (
    changes_of_teammates,
    is_alone_by_default,
    keep_following_ratings,
)
from lms_cluster.classroom.points import hundredths_of, points_text
from lms_cluster.classroom.rules_versions import KEPT_CRITERIA_VERSION, KEPT_PARTS_VERSION
from lms_cluster.classroom.standing.mark_points import amounts
from lms_cluster.classroom.standing.sheets import WHOLE, GradingSheet, rebased
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import COMMENT_CHARACTERS_MAX, FEEDBACK_CHARACTERS_MAX, POINTS_MAX
from storage.state.models.working_copies import GradedPart
from storage.state.sets import delete_rows, insert_rows


def save_piece(data: lms.NewPieceGrade, piece: OpenPiece, context: ApplyContext) -> list[lms.Item]:
    """Returns the members' grades, if the piece has any now. An unchanged grade gets no new version."""
    by_default_alone = is_alone_by_default(piece)
    if data.HasField("grade"):
        _enter_typed(data.grade, piece, context)
    else:
        require_shown_points(data, piece.earned())
    sheet, typed = piece.to_save(), data.grade if data.HasField("grade") and not piece.part else None
    teammates = changes_of_teammates(data, piece, sheet, by_default_alone=by_default_alone)
    has_criteria = _has_criteria(piece, sheet, context, is_typed=typed is not None)
    # Points for one member are a decision, and so are those that the answer to a request has named.
    follows_ratings = bool(teammates) and not (data.HasField("regrade_reply") or data.grade.excused)
    save = partial(_save, context=context, has_criteria=has_criteria, follows_ratings=follows_ratings)
    items = save(piece, sheet, typed)
    for teammate, own in teammates:
        teammate.current = rebased(teammate.saved, teammate.current, own)
        own_typed = typed if own == sheet or data.grade.excused else None
        items += save(teammate, own, own_typed)
    if teammates:
        keep_following_ratings(piece)
    return items


def _has_criteria(piece: OpenPiece, sheet: GradingSheet, context: ApplyContext, *, is_typed: bool) -> bool:
    """Whether the criteria are graded. A total that is typed alone does not say where points were lost, so
    the full points with which the criteria begin would be untrue."""
    if context.version < KEPT_CRITERIA_VERSION or piece.start.automatic is not None:
        return False
    is_by_parts = piece.grade is None and bool(piece.part or piece.graded_parts)
    priced = {criterion for mark in sheet.all_marks() for criterion, _ in amounts(mark.comment)}
    has_own_points = not piece.start.parts.keys().isdisjoint({*priced, *sheet.adjustments})
    if piece.criteria_confirmed or is_by_parts or has_own_points:
        return True
    is_total_from_tests = bool(piece.start.missed.amount) and not piece.start.missed.criterion
    has_typed_total = is_typed or sheet.adjustments.get(WHOLE, 0) < 0
    return piece.grade is None and not (has_typed_total or is_total_from_tests)


def _save(
    piece: OpenPiece,
    sheet: GradingSheet,
    typed: lms.NewGrade | None,
    context: ApplyContext,
    *,
    has_criteria: bool,
    follows_ratings: bool,
) -> list[lms.Item]:
    """Writes the sheet as the grade of the piece's members. `typed` has points that replace the sheet's."""
    items = []
    graders = _graders(piece, sheet, context.author.username)
    is_whole = piece.start.parts.keys() <= {*graders, *piece.tested}
    if piece.grade and sheet == piece.saved and typed is None:
        found = find_grades(
            Search(context.author, False, context.now_ms, (*piece.members,), limit=len(piece.members))
        )
        items = sorted(found, key=lambda each: each.id != piece.id)
    elif is_whole:
        new = _points_of(sheet, piece) if typed is None else only_points(typed)
        new.feedback = piece.feedback(sheet)
        had_scores = piece.has_scores if context.version >= KEPT_PARTS_VERSION else piece.has_typed_total
        is_excused = new.excused or (piece.is_excused and new.feedback_only)
        keeps_scores = (had_scores or (has_criteria and not is_excused)) and not (new.excused or new.rubric)
        scores = list(enumerate(sheet.points(piece.start).parts.values())) if keeps_scores else []
        rated = piece.grade.rating_adjustment if piece.grade and follows_ratings else None
        for number in piece.members:
            new.submission_id = ids.SUBMISSION.id(number)
            new.version = piece.grades[number].version if piece.grade else 0
            marks = piece.marks_for_grade(sheet)
            items.append(grade_with_marks(new, marks, context, scores, rating_adjustment=rated).item)
    delete_rows([GradedPart.submission], [(number,) for number in piece.members])
    adjustment, shares = sheet.points(piece.start).adjustment, sheet.shown_adjustments(piece.start)
    first = {name: row.first_grader_id for name, row in piece.graded_parts.items()}
    rows = [
        (
            number,
            name,
            grader,
            piece.start.parts[name],
            shares.get(name, 0),
            adjustment,
            is_whole,
            first.get(name) if piece.grade else grader,
        )
        for number in piece.members
        for name, grader in graders.items()
    ]
    insert_rows(GradedPart._meta.sorted_fields, rows)
    piece.saved = sheet
    piece.criteria_confirmed &= not is_whole
    piece.store(is_graded=is_whole)
    return items


def require_shown_points(data: lms.NewPieceGrade, earned: int) -> None:
    """Raises LmsError COMMENTS_CHANGED, INVALID_FIELD."""
    if not data.HasField("earned"):
        raise invalid_field("earned", "EMPTY")
    if data.earned != earned:
        raise lms_error("COMMENTS_CHANGED", points=points_text(earned))


def _graders(piece: OpenPiece, sheet: GradingSheet, author: str) -> dict[str, str]:
    """Returns who has graded each saved part. It keeps its grader unless the author changes its points."""
    graders, start = {}, piece.start
    old, new = (
        each.exact_points(start)[1] if start.rounds_once else each.points(start).parts
        for each in (piece.saved, sheet)
    )
    for name in piece.start.parts:
        row = piece.graded_parts.get(name)
        grader = row.grader_id if row else piece.grade.grader if piece.grade else ""
        if name in piece.scope and (not grader or old[name] != new[name]):
            grader = author
        if grader and name not in piece.tested:
            graders[name] = grader
    return graders


def keeps_points(sheet: GradingSheet, piece: OpenPiece) -> bool:
    old, new = piece.saved.points(piece.start), sheet.points(piece.start)
    is_same = (old.earned, old.scores) == (new.earned, new.scores)
    return piece.grade is not None and (is_same or piece.is_excused)


def _points_of(sheet: GradingSheet, piece: OpenPiece) -> lms.NewGrade:
    """Leaves a criterion to the tests unless a grader has changed it. Raises LmsError NOT_TESTED."""
    if keeps_points(sheet, piece):
        return lms.NewGrade(feedback_only=True, keep_feedback=True)
    for criterion, from_tests in piece.tested.items():
        if from_tests is None and piece.grade is None:
            raise lms_error("NOT_TESTED", submission=piece.id, criterion=criterion)
    points = sheet.points(piece.start)
    by_hand = {name: each for name, each in points.scores.items() if each != piece.tested.get(name)}
    new = lms.NewGrade(bonus=True, rubric=rubric_scores(by_hand))
    new.points, new.hundredths = divmod(sum(by_hand.values()) if by_hand else points.earned, 100)
    return new


def rubric_scores(scores: Mapping[str, int]) -> list[lms.RubricScore]:
    return [
        lms.RubricScore(criterion=name, points=each // 100, hundredths=each % 100)
        for name, each in scores.items()
    ]


def only_points(typed: lms.NewGrade) -> lms.NewGrade:
    return lms.NewGrade(
        points=typed.points,
        hundredths=typed.hundredths,
        rubric=typed.rubric,
        bonus=typed.bonus,
        excused=typed.excused,
    )


def typed_points(typed: lms.NewGrade, piece: OpenPiece) -> tuple[int, dict[str, int]]:
    """Returns the total and the scores. The tests fill their criterion if the scores lack it."""
    given = {each.criterion: hundredths_of(each) for each in typed.rubric}
    added = {name: each or 0 for name, each in piece.tested.items() if given and name not in given}
    return hundredths_of(typed) + sum(added.values()), given | added


def _check_typed(typed: lms.NewGrade, piece: OpenPiece) -> None:
    fields = Fields()
    fields.text("feedback", typed.feedback, FEEDBACK_CHARACTERS_MAX, optional=True)
    fields.between("hundredths", typed.hundredths, 0, 99)
    most = 100 * POINTS_MAX if typed.bonus else piece.maximum
    if (sent := max([hundredths_of(typed), *map(hundredths_of, typed.rubric)])) > most:
        fields.wrong("points", "OUT_OF_RANGE", min=0, max=points_text(most), sent=points_text(sent))
    own_score = rubric_scores({piece.part: min(hundredths_of(typed), most)})
    if piece.part and (typed.excused or piece.is_excused or list(typed.rubric) not in ([], own_score)):
        fields.wrong("part", "ONLY_FOR_WHOLE_PIECE")
    fields.done()


def _enter_typed(typed: lms.NewGrade, piece: OpenPiece, context: ApplyContext) -> None:
    """The marks stay, and the points that they do not explain become the adjustment."""
    _check_typed(typed, piece)
    before = GradingSheet.of(piece.current.entries())
    scores = {} if piece.part else piece.current.points(piece.start).scores
    comment = comment_in(typed, lms.Piece(earned=piece.earned(), rubric=rubric_scores(scores)))
    most = {**piece.start.parts, "": piece.maximum}
    is_chosen = any(mark.comment.text == typed.feedback for mark in before.only(piece.scope).all_marks())
    if (
        not is_chosen
        and comment is not None
        and all(each.amount <= most[each.criterion] for each in comment.deductions)
    ):
        comment = checked_comment(comment, piece, context)
        # A correction of one grade is about that student.
        only_here = piece.grade is not None or not comments.can_keep(comment, piece.assignment)
        put_mark(lms.NewMark(comment=comment, only_here=only_here), piece, context)
    elif not is_chosen:
        piece.current.add_feedback(piece.part, typed.feedback)
    check_size(piece, before)
    if piece.part:
        piece.set_part_points(hundredths_of(typed))
    else:
        earned, scores = typed_points(typed, piece)
        piece.current.fit(piece.start, scores, earned)


def comment_in(typed: lms.NewGrade, shown: lms.Piece) -> lms.Comment | None:
    """Turns typed feedback into a comment that deducts the points which the chosen comments do not explain.
    Returns None if such a comment would not give the same points again."""
    if not typed.feedback.strip() or len(typed.feedback) > COMMENT_CHARACTERS_MAX or typed.excused:
        return None
    given = {score.criterion: hundredths_of(score) for score in typed.rubric}
    missing = {"": shown.earned - hundredths_of(typed)}
    if given and shown.rubric:
        by_hand = (each for each in shown.rubric if each.criterion in given)
        missing = {each.criterion: hundredths_of(each) - given[each.criterion] for each in by_hand}
    if min(missing.values(), default=-1) < 0:
        return None
    deductions = [lms.Deduction(criterion=name, amount=amount) for name, amount in missing.items() if amount]
    return lms.Comment(text=typed.feedback, deductions=deductions)
