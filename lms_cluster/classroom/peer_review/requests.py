"""Staff ask for a further review of some work, such as work that came when the others had finished."""

from collections.abc import Iterator, Mapping, Sequence
from hashlib import sha256

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import require_changeable
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.grading.grades import existing_submission
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.rules_versions import CALCULATIONS_VERSION
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.peer_review import PeerReview
from storage.state.sets import among, next_number, tuples

LEAST_TIME_MS = 3 * DAY_MS
"""The reviewer gets this time even if the date for reviews is earlier."""

declare_event(
    lms.EVENT_KIND_REVIEW_REQUESTED,
    of=lms.KIND_PEER_REVIEW,
    mail=MailText(en="Please write a peer review", de="Ein Peer-Review steht an"),
)


@command(
    "add_reviewer",
    posted="reviewer",
    roles=STAFF,
    action="give work a reviewer",
    label="work gets a reviewer",
    has_effects=False,
    since=CALCULATIONS_VERSION,
)
def add_reviewer(data: lms.NewReviewer, context: ApplyContext) -> lms.PostResponse:
    submission = existing_submission(data.submission_id)
    require_changeable(submission.assignment)
    pool, piece = Pool(submission.assignment, context.now_ms), piece_of(submission)
    if not pool.assignment.reviews:
        raise lms_error("NO_PEER_REVIEW", assignment=pool.id)
    if piece not in pool.current:
        raise lms_error("WORK_NOT_REVIEWED")
    if piece not in pool.due_pieces:
        raise lms_error("AUTHOR_HAS_TIME")
    reviewer = _choose_reviewer(pool, piece, context)
    due_ms = max(pool.end_of_reviews_ms(reviewer), context.now_ms + LEAST_TIME_MS)
    review = PeerReview.create(
        assignment=pool.assignment, piece=piece, reviewer=reviewer, dealt_ms=context.now_ms, due_ms=due_ms
    )
    id_ = ids.REVIEW.id(review.number)
    context.notify_each(lms.EVENT_KIND_REVIEW_REQUESTED, [(id_, reviewer)])
    context.object = ids.SUBMISSION.id(piece)
    return context.accepted(lms.Item(id=id_))


def _choose_reviewer(pool: Pool, piece: int, context: ApplyContext) -> str:
    """Prefers students who have finished their reviews, and among them those who were asked least often.
    Raises LmsError NO_REVIEWER."""
    exempt = exempt_from(pool.assignment)

    def rank(student: str) -> tuple[bool, int, bytes]:
        own = pool.by_reviewer[student]
        written = sum(review.is_sent and not review.is_hidden for review in own)
        is_behind = written < max(len(own), pool.assignment.reviews)
        # In the order of the names, the author could tell who it is.
        return is_behind, len(own), sha256(f"{context.index} {student}".encode()).digest()

    for student in sorted(pool.newest.keys() - exempt, key=rank):
        if piece not in pool.barred(student) and pool.can_review_now(student):
            return student
    raise lms_error("NO_REVIEWER")


def _read(numbers: Sequence[int]) -> dict[int, bool]:
    """Returns whether each review is sent."""
    rows = PeerReview.select(PeerReview.number, PeerReview.is_sent).where(among(PeerReview.number, numbers))
    return {number: bool(is_sent) for number, is_sent in tuples(rows)}


def _remove(earlier: Mapping[int, bool], context: ApplyContext) -> None:
    PeerReview.delete().where(among(PeerReview.number, earlier)).execute()


REQUESTS = Restorable("review_request", _read, _remove, lambda earlier: [Effect("REMOVES_REVIEWER")])


@reverse_of("add_reviewer")
def _request_values(data: lms.NewReviewer, context: ApplyContext) -> Iterator[Keys]:
    yield REQUESTS.at([next_number(PeerReview)])
