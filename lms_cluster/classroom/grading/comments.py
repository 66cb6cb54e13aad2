"""Comments: feedback with a deduction, which all graders of an assignment can use again."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from peewee import Expression, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.ids import COMMENT
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.points import hundredths_of, points_text
from lms_cluster.classroom.quiz_content.essays import essay_name
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.rules_versions import MARKS_VERSION
from lms_cluster.classroom.standing.grade_versions import IS_MARK_OF_GRADE, is_newest, is_superseded
from lms_cluster.classroom.standing.mark_points import amounts
from lms_cluster.classroom.standing.markings import maximums
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import COMMENT_CHARACTERS_MAX, COMMENTS_MAX, CRITERION_CHARACTERS_MAX, RUBRIC_LINES_MAX
from protos.shared import fixed_unicode
from storage.state.models.assignments import Assignment
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import GradeVersion
from storage.state.models.grading_queue import ChosenComment, Comment, Deduction
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, insert_rows, next_number, tuples


@collection(lms.KIND_COMMENT, ids=COMMENT, see_all=STAFF, action="see comments", filters=["assignment_id"])
def find_comments(search: Search) -> list[lms.Item]:
    query = Comment.select().where(~Comment.forgotten)
    query = search.of_assignment(query, Comment.assignment)
    if not search.filter.assignment_id and search.keys is None:
        query = query.join(Assignment).where(Assignment.past_term == 0, Assignment.withdrawn_ms.is_null())
    return comment_items(list(search.page(query, Comment.number)))


def comment_items(rows: Sequence[Comment]) -> list[lms.Item]:
    marked = GradeMark.select(GradeMark.comment, fn.COUNT(PIECE.distinct())).group_by(GradeMark.comment)
    marked = (
        marked.join(GradeVersion, on=IS_MARK_OF_GRADE).join(Submission).where(is_newest(), ~is_superseded())
    )
    uses = dict(tuples(marked.where(among(GradeMark.comment, [row.number for row in rows]))))
    items = []
    for row, comment in zip(rows, comment_messages(rows), strict=True):
        comment.uses += uses.get(row.number, 0)
        comment.assignment_id = ids.ASSIGNMENT.id(row.assignment_id)
        items.append(lms.Item(id=comment.id, comment=comment))
    return items


def comment_messages(rows: Iterable[Comment]) -> list[lms.Comment]:
    comments = {
        row.number: lms.Comment(id=COMMENT.id(row.number), text=row.text, uses=row.uses) for row in rows
    }
    deductions = Deduction.select().where(Deduction.comment.in_(list(comments))).order_by(Deduction.place)
    for row in deductions:
        comment = comments[row.comment_id]
        points = comment.bonuses if row.amount < 0 else comment.deductions
        points.add(
            criterion=row.criterion, amount=abs(row.amount), remainder=row.remainder, divisor=row.divisor
        )
    return list(comments.values())


def _offered(assignment: Assignment) -> ModelSelect[Comment]:
    return Comment.select().where((Comment.assignment == assignment) & ~Comment.forgotten)


def existing_comment(comment_id: str, assignment: Assignment) -> Comment:
    """Raises LmsError NO_SUCH_ITEM."""
    comment: Comment | None = _offered(assignment).where(Comment.number == COMMENT.number(comment_id)).first()
    if comment is None:
        raise COMMENT.unknown(comment_id)
    return comment


def essay_maximums(assignment: Assignment) -> dict[str, int]:
    """Returns the maximum of each question of a quiz that staff may grade."""
    return {
        essay_name(place): hundredths_of(question)
        for quiz in quizzes_of([assignment.number]).values()
        for place, question in enumerate(quiz.questions)
        if question.essay or question.short_text
    }


def check_comment(new: lms.Comment, assignment: Assignment, context: ApplyContext) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.text("text", new.text, COMMENT_CHARACTERS_MAX)
    if new.deductions and new.bonuses:
        fields.wrong("bonuses", "NOT_WITH_DEDUCTIONS")
    field, points = ("bonuses", new.bonuses) if new.bonuses else ("deductions", new.deductions)
    fields.at_most(field, len(points), RUBRIC_LINES_MAX)
    most = {"": assignment.maximum, **maximums(assignment)}
    if context.version >= MARKS_VERSION:
        most |= essay_maximums(assignment)
    for each in points[:RUBRIC_LINES_MAX]:
        if each.criterion not in most:
            fields.wrong(field, "NO_SUCH_CRITERION", criterion=each.criterion[:CRITERION_CHARACTERS_MAX])
        elif not 0 < each.amount <= most[each.criterion]:
            highest, sent = points_text(most[each.criterion]), points_text(each.amount)
            fields.wrong(field, "OUT_OF_RANGE", min="0.01", max=highest, sent=sent)
    fields.done()


def with_same_words(text: str, assignment: Assignment) -> list[tuple[Comment, lms.Comment]]:
    words = fixed_unicode.casefold(text).split()
    offered = _offered(assignment).order_by(Comment.uses, Comment.number)
    rows = [row for row in offered if fixed_unicode.casefold(row.text).split() == words]
    return list(zip(rows, comment_messages(rows), strict=True))


def keep_comment(new: lms.Comment, assignment: Assignment, context: ApplyContext) -> Comment:
    """Finds the same comment, or stores a new one. In a full list, it replaces the least used one, which
    stays on the work that has it."""
    for row, known in with_same_words(new.text, assignment):
        if amounts(known) == amounts(new):
            return row
    if _offered(assignment).count() >= COMMENTS_MAX:
        first = [is_in_use()] if context.version >= MARKS_VERSION else []
        rows = list(_offered(assignment).order_by(*first, Comment.number))
        uses = [item.comment.uses for item in comment_items(rows)]
        forget(rows[uses.index(min(uses))])
    created: Comment = Comment.create(assignment=assignment, text=new.text)
    add_points(created, new)
    return created


def add_points(comment: Comment, new: lms.Comment) -> None:
    for place, each in enumerate((*new.deductions, *new.bonuses)):
        Deduction.create(
            comment=comment,
            place=place,
            criterion=each.criterion,
            amount=-each.amount if new.bonuses else each.amount,
            remainder=each.remainder,
            divisor=each.divisor,
        )


def keep_exact_amounts(new: lms.Comment, old: lms.Comment) -> None:
    """Only scaling gives an amount a remainder. It stays until somebody changes that amount."""
    known = dict(zip(amounts(old), (*old.deductions, *old.bonuses), strict=True))
    for shown, each in zip(amounts(new), (*new.deductions, *new.bonuses), strict=True):
        kept = known.get(shown, lms.Deduction())
        each.remainder, each.divisor = kept.remainder, kept.divisor


def copy_comments(copies: Mapping[int, int]) -> None:
    """`copies` maps the numbers of assignments to those of their copies in a new term."""
    rows = Comment.select(Comment.number, Comment.assignment, Comment.text).order_by(Comment.number)
    offered = tuples(rows.where(among(Comment.assignment, copies), ~Comment.forgotten))
    numbers = {row[0]: number for number, row in enumerate(offered, start=next_number(Comment))}
    insert_rows(
        (Comment.number, Comment.assignment, Comment.text, Comment.uses, Comment.forgotten, Comment.kept),
        [(numbers[old], copies[assignment], text, 0, False, True) for old, assignment, text in offered],
    )
    points = sorted(tuples(Deduction.select().where(among(Deduction.comment, numbers))))
    insert_rows(Deduction._meta.sorted_fields, [(numbers[old], *rest) for old, *rest in points])


def erase_personal_comments(submissions: Collection[int]) -> list[str]:
    """Words that only one piece has ever had may be about its student. Erases those of these submissions from
    all lists, also in later terms, and returns the ids."""
    uses: list[tuple[int, tuple[int, int]]] = []
    for table in (GradeMark, ChosenComment):
        rows = table.select(table.comment, Submission.number, PIECE).join(Submission).distinct()
        uses += [(comment, (number, piece)) for comment, number, piece in tuples(rows)]
    work_with, erased, personal = grouped(uses), set(submissions), []
    comments = tuples(Comment.select(Comment.text, Comment.number, Comment.uses).order_by(Comment.number))
    for copies in grouped((text, (number, as_text)) for text, number, as_text in comments).values():
        pieces = dict(each for number, _ in copies for each in work_with.get(number, ()))
        is_single = len(set(pieces.values())) == 1 and not any(as_text for _, as_text in copies)
        if is_single and pieces.keys() <= erased:
            personal += [number for number, _ in copies]
    Comment.update(text="", forgotten=True).where(among(Comment.number, personal)).execute()
    return [*map(COMMENT.id, personal)]


def is_in_use() -> Expression:
    """Returns a condition on Comment: it is kept, a grade refers to it, or a grader has chosen it."""
    in_grade = GradeMark.select().where(GradeMark.comment == Comment.number)
    chosen = ChosenComment.select().where(ChosenComment.comment == Comment.number)
    condition: Expression = Comment.kept | fn.EXISTS(in_grade) | fn.EXISTS(chosen)
    return condition


def forget(comment: Comment) -> None:
    """Stops offering the comment. A grader who has chosen it for the current piece keeps it."""
    Comment.update(forgotten=True).where(Comment.number == comment.number).execute()


def forget_if_unused(comment_id: str) -> None:
    """A comment that a grader takes back before anybody has used it was a mistake."""
    is_named = Comment.number == COMMENT.number(comment_id)
    for comment in list(Comment.select().where(is_named, Comment.uses == 0, ~is_in_use())):
        forget(comment)


def at_other_price(new: lms.Comment, assignment: Assignment) -> lms.Comment | None:
    """Finds a comment with the same words and criteria, unless one also has the same points."""
    criteria = dict(amounts(new)).keys()
    twins = [
        each for _, each in with_same_words(new.text, assignment) if dict(amounts(each)).keys() == criteria
    ]
    return twins[0] if twins and amounts(new) not in map(amounts, twins) else None


def can_keep(new: lms.Comment, assignment: Assignment) -> bool:
    """Returns whether the list has the comment, or has room for it and no other price for its words."""
    if any(amounts(each) == amounts(new) for _, each in with_same_words(new.text, assignment)):
        return True
    has_room = _offered(assignment).where(is_in_use()).count() < COMMENTS_MAX
    return has_room and at_other_price(new, assignment) is None
