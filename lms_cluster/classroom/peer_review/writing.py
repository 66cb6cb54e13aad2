"""Students send reviews, and staff hide them."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.points import checked_scores, points_text, rubric_of
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import FEEDBACK_CHARACTERS_MAX
from storage.state.models.peer_review import PeerReview, ReviewScore
from storage.state.sets import insert_rows

declare_event(
    lms.EVENT_KIND_REVIEW_RECEIVED,
    of=lms.KIND_PEER_REVIEW,
    mail=MailText(en="Your work has a new peer review", de="Deine Abgabe hat ein neues Peer-Review"),
)


def own_review(review_id: str, context: ApplyContext) -> PeerReview:
    """Raises LmsError."""
    review = ids.REVIEW.existing(PeerReview, review_id)
    if review.reviewer_id != context.author.username:
        raise ids.REVIEW.unknown(review_id)
    return review


@command(
    "write_review",
    posted="peer_review",
    roles=STUDENT,
    action="write reviews",
    label="a review is written",
    audit=AuditPolicy.NOT,
)
def write_review(data: lms.NewPeerReview, context: ApplyContext) -> lms.PostResponse:
    review = own_review(data.id, context)
    pool, id_ = Pool(review.assignment, context.now_ms), ids.REVIEW.id(review.number)
    pool.require_editable(review)
    fields, rubric, maximum = Fields(), rubric_of(pool.assignment), pool.assignment.maximum
    fields.text("feedback", data.feedback, FEEDBACK_CHARACTERS_MAX)
    grade = lms.NewGrade(points=data.earned // 100, hundredths=data.earned % 100, rubric=data.rubric)
    scores = checked_scores(grade, rubric, fields) if rubric or data.rubric else ()
    if not rubric and data.earned > maximum:
        fields.wrong("points", "OUT_OF_RANGE", min=0, max=points_text(maximum), sent=points_text(data.earned))
    fields.done()
    authors = pool.authors[review.piece_id]
    if review.is_sent:
        context.take_back(id_, readers=authors)
    else:
        context.notify_each(lms.EVENT_KIND_REVIEW_RECEIVED, [(id_, author) for author in authors])
    review.is_sent, review.earned, review.maximum, review.feedback = True, data.earned, maximum, data.feedback
    review.save()
    ReviewScore.delete().where(ReviewScore.review == review.number).execute()
    rows = [
        (review.number, at, rubric[at].criterion, earned, 100 * rubric[at].points) for at, earned in scores
    ]
    insert_rows(ReviewScore._meta.sorted_fields, rows)
    return context.accepted(lms.Item(id=id_))


@effects_of("write_review")
def _write_review_effects(data: lms.NewPeerReview, context: ApplyContext) -> Iterator[Effect]:
    assignment = own_review(data.id, context).assignment
    id_ = ids.ASSIGNMENT.id(assignment.number)
    yield Effect("GRADES_OUT_OF", assignment=id_, points_max=points_text(assignment.maximum))
    for place, line in enumerate(rubric_of(assignment)):
        yield Effect("CRITERION_OUT_OF", place, text=line.criterion, points_max=str(line.points))


@command(
    "hide_review",
    posted="review_hiding",
    roles=STAFF,
    action="hide reviews",
    label="a review is hidden or shown",
    correctable=True,
    has_effects=False,
)
def hide_review(data: lms.NewReviewHiding, context: ApplyContext) -> lms.PostResponse:
    review = ids.REVIEW.existing(PeerReview, data.id)
    if not review.is_sent:
        raise lms_error("REVIEW_NOT_SENT")
    if data.hidden and not review.is_hidden:
        context.take_back(ids.REVIEW.id(review.number))
    review.is_hidden = data.hidden
    review.save()
    context.detail = "" if data.hidden else "shown again"
    return context.accepted(lms.Item(id=ids.REVIEW.id(review.number)))
