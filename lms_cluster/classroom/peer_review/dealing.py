"""A student asks for work to review.

The audit log and the live view name no reviewer, because the time would tell the author who it was.
"""

from collections.abc import Iterator
from hashlib import sha256

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import changeable_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.peer_review.spreading import Demand, least_reviewed
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.peer_review import PeerReview, ReviewerLimit

RESERVED_MS = 2 * 3_600_000
"""After this time, work is dealt as if its unfinished review did not exist. That can still be sent."""


def plan_claim(data: lms.NewReviewClaim, context: ApplyContext) -> tuple[Pool, int | None]:
    """Only reads. Also returns the number of the author's unfinished review. Raises LmsError."""
    pool, student = Pool(changeable_assignment(data.assignment_id), context.now_ms), context.author.username
    own = pool.by_reviewer[student]
    if requested := [review for review in own if pool.is_awaited(review)]:
        pool.require_reviewer(student, requested[0].due_ms)
        return pool, requested[0].number
    pool.require_reviewer(student)
    if unfinished := [review.number for review in own if not review.is_sent]:
        return pool, unfinished[0]
    if len(own) >= pool.assignment.reviews:
        raise lms_error("REVIEWS_DONE", assignment=pool.id)
    if pool.due_pieces <= pool.barred(student):
        raise lms_error("NOTHING_TO_REVIEW")
    return pool, None


@command(
    "claim_review",
    posted="review_claim",
    roles=STUDENT,
    action="get work to review",
    label="work is dealt for a review",
    audit=AuditPolicy.NOT,
)
def claim_review(data: lms.NewReviewClaim, context: ApplyContext) -> lms.PostResponse:
    """The attempts also end after the cut-off, since an extension or a new due date can move that."""
    (pool, number), student = plan_claim(data, context), context.author.username
    if number is None:
        piece = _choose(pool, student, context)
        number = PeerReview.create(
            assignment=pool.assignment, piece=piece, reviewer=student, dealt_ms=context.now_ms
        ).number
    for member in pool.team_of(student):
        used = pool.attempts_used(member)
        limit = ReviewerLimit.insert(assignment=pool.assignment, student=member, attempts_max=used)
        limit.on_conflict_replace().execute()
    return context.accepted(lms.Item(id=ids.REVIEW.id(number)))


@effects_of("claim_review")
def _claim_review_effects(data: lms.NewReviewClaim, context: ApplyContext) -> Iterator[Effect]:
    (pool, _), student = plan_claim(data, context), context.author.username
    if pool.can_change(student):
        yield Effect("ENDS_OWN_ATTEMPTS", pool.attempts_used(student))
    if others := [
        member for member in pool.team_of(student) if member != student and pool.can_change(member)
    ]:
        yield Effect("ENDS_TEAM_ATTEMPTS", students=others)


def _choose(pool: Pool, reviewer: str, context: ApplyContext) -> int | None:
    # In the order of handing in, a reviewer could tell whose work comes next.
    shuffled = sorted(pool.due_pieces, key=lambda piece: sha256(b"%d %d" % (context.index, piece)).digest())
    loads = dict.fromkeys(shuffled, 0)
    for review in pool.reviews:
        is_abandoned = not review.is_sent and review.dealt_ms + RESERVED_MS < pool.now_ms
        if review.piece in loads and not is_abandoned and pool.counts(review):
            loads[review.piece] += 1
    exempt = exempt_from(pool.assignment) - {reviewer} if context.version >= EXPECTATIONS_VERSION else ()
    demands = {
        student: Demand(left, pool.barred(student))
        for student in pool.newest
        if student not in exempt and (left := pool.assignment.reviews - len(pool.by_reviewer[student])) > 0
    }
    return least_reviewed(loads, demands, reviewer)
