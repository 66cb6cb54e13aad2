"""Makes draft grades from reviews: the median for the work, or points for reviewing in a column."""

from collections.abc import Collection, Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment, changeable_assignment, check_task
from lms_cluster.classroom.assignments.review_settings import reviews_end_ms
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.gradebook.calculated_drafts import CalculatedDrafts
from lms_cluster.classroom.gradebook.calculations import (
    Calculator,
    Updated,
    declare_calculator,
    follow_source,
    is_in_use,
)
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.peer_review.report import (
    median,
    points_by_piece,
    points_column,
    reviewer_record,
    rounded,
)
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.calculated_grades import Calculation, Source
from storage.state.models.peer_review import ReviewGrading
from storage.state.sets import values


def checked_request(data: lms.NewReviewGrades, context: ApplyContext) -> tuple[Pool, Assignment | None]:
    """Also returns the assignment that gets the grades, or None for a new column. Raises LmsError."""
    pool = Pool(changeable_assignment(data.assignment_id), context.now_ms)
    if not pool.assignment.reviews:
        raise lms_error("NO_PEER_REVIEW", assignment=pool.id)
    if not any(review.is_sent for review in pool.reviews):
        raise lms_error("NO_REVIEWS", assignment=pool.id)
    return pool, _column(pool.assignment, data) if data.points else pool.assignment


def _column(reviewed: Assignment, data: lms.NewReviewGrades) -> Assignment | None:
    """A new term has a copy of the last one's, with the same title. Raises LmsError."""
    fields = Fields()
    check_task(lms.NewAssignment(title=data.title, points=data.points), fields)
    unused = Assignment.select().where(
        Assignment.title == data.title,
        Assignment.on_paper,
        Assignment.past_term == 0,
        Assignment.withdrawn_ms.is_null(),
        IS_PUBLISHED,
        Assignment.number.not_in(ReviewGrading.select(ReviewGrading.target)),
    )
    column: Assignment | None = points_column(reviewed) or unused.order_by(Assignment.number).first()
    if column and column.points != data.points:
        fields.wrong("points", "WRONG_VALUE", expected=column.points, sent=data.points)
    fields.done()
    return column


def _medians(pool: Pool, students: Collection[str]) -> CalculatedDrafts:
    """An earlier attempt gets no first grade, but the one that it has follows its reviews."""
    drafts, points = CalculatedDrafts(pool.assignment, students), points_by_piece(pool)
    for student in students:
        for work in pool.attempts[student]:
            old = drafts.grade_of(work.submission)
            if not (earned := points[work.piece]):
                drafts.remove(student, work.submission)
            elif work == pool.newest[student] or (old and old.calculated):
                drafts.give(student, median(earned), submission=work.submission)
    return drafts


def _for_reviewing(
    pool: Pool, column: Assignment | None, maximum: int, students: Collection[str]
) -> CalculatedDrafts:
    """Students are excused if there was nothing to review, or if the work itself is not expected of them."""
    drafts, excused = CalculatedDrafts(column, students), exempt_from(pool.assignment)
    for student in students:
        record = reviewer_record(pool, student)
        if not record.expected or (student in excused and record.written < record.expected):
            drafts.give(student, 0, excused=True)
        elif record.written or not pool.is_before_due(student):
            drafts.give(student, rounded(maximum * min(record.written, record.expected), record.expected))
        else:
            drafts.remove(student)
    return drafts


def _requested_drafts(data: lms.NewReviewGrades, pool: Pool, target: Assignment | None) -> CalculatedDrafts:
    students = sorted(values(class_list()))
    if data.points:
        return _for_reviewing(pool, target, 100 * data.points, students)
    return _medians(pool, students)


def _update(calculation: Calculation, students: Collection[str], context: ApplyContext) -> Updated:
    target, reviewed = calculation.target, Assignment.get_by_id(calculation.origin)
    if not (reviewed.reviews and is_in_use(reviewed)):
        return Updated()
    pool = Pool(reviewed, context.now_ms)
    if target == reviewed:
        return Updated(_medians(pool, students).write(target, target.author_id, context))
    drafts = _for_reviewing(pool, target, target.maximum, students)
    return Updated(drafts.write(target, target.author_id, context), pool.next_due_end_ms(students))


declare_calculator(Source.REVIEWS, Calculator(_update))


@command(
    "grade_reviews",
    posted="review_grades",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="make grades from peer reviews",
    label="peer reviews become draft grades",
    correctable=True,
)
def grade_reviews(data: lms.NewReviewGrades, context: ApplyContext) -> lms.PostResponse:
    pool, target = checked_request(data, context)
    reviewed, drafts = pool.assignment, _requested_drafts(data, pool, target)
    if target is None:
        due = timestamp(min(context.now_ms, reviews_end_ms(reviewed, reviewed.due_ms)))
        new = lms.NewAssignment(title=data.title, points=data.points, due=due, on_paper=True)
        target = add_assignment(new, (), context)
    ReviewGrading.create(assignment=reviewed, target=target, graded_ms=context.now_ms)
    follow_source(target, Source.REVIEWS, reviewed.number)
    drafts.write(target, context.author.username, context)
    return context.accepted(lms.Item(id=ids.ASSIGNMENT.id(target.number)), changed=len(drafts.drafts))


@effects_of("grade_reviews")
def _grade_reviews_effects(data: lms.NewReviewGrades, context: ApplyContext) -> Iterator[Effect]:
    drafts = _requested_drafts(data, *checked_request(data, context))
    yield drafts.count_effect()
    yield from drafts.kept_effects()
