"""For staff: the median of each work, where reviewers disagree, and which reviews are missing."""

from collections.abc import Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.standing.expectations import exempt_from
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.peer_review import ReviewGrading
from storage.state.sets import grouped

DISPUTED_PERCENT = 25


def rounded(numerator: int, denominator: int) -> int:
    return (2 * numerator + denominator) // (2 * denominator)


def points_by_piece(pool: Pool) -> Mapping[int, list[int]]:
    """Returns the hundredths of the reviews that count, scaled to today's maximum, the lowest first. A review
    from a time when the assignment had no points cannot be scaled."""
    maximum = pool.assignment.maximum
    return grouped(
        sorted(
            (review.piece, rounded(review.earned * maximum, review.maximum or 1))
            for review in pool.reviews
            if review.is_sent and pool.counts(review) and (review.maximum or not maximum)
        )
    )


def median(ordered: Sequence[int]) -> int:
    return rounded(ordered[len(ordered) // 2] + ordered[(len(ordered) - 1) // 2], 2)


def reviewer_record(pool: Pool, student: str) -> lms.Reviewer:
    own = pool.by_reviewer[student]
    available = len(pool.due_pieces) - len(pool.barred(student) & pool.due_pieces)
    return lms.Reviewer(
        student=student,
        written=sum(review.is_sent and not review.is_hidden for review in own),
        expected=min(pool.assignment.reviews, len(own) + available),
    )


def points_column(assignment: Assignment) -> Assignment | None:
    """Returns the assignment that has the points for reviewing this one."""
    targets = ReviewGrading.select(ReviewGrading.target).where(
        ReviewGrading.assignment == assignment.number, ReviewGrading.target != assignment.number
    )
    return Assignment.get_or_none(Assignment.number.in_(targets), Assignment.withdrawn_ms.is_null())


@collection(lms.KIND_REVIEW_REPORT, ids=ids.ASSIGNMENT, see_all=STAFF, action="see who has reviewed")
def find_reports(search: Search) -> list[lms.Item]:
    query = Assignment.select() if search.keys else Assignment.select().where(Assignment.reviews > 0)
    pools = (Pool(row, search.now_ms) for row in search.page(query, Assignment.number))
    return [lms.Item(id=pool.id, review_report=_report(pool)) for pool in pools]


def _report(pool: Pool) -> lms.ReviewReport:
    assignment, points, names = pool.assignment, points_by_piece(pool), shown_names(pool.newest)
    ranked, awaited = [], {review.piece for review in pool.reviews if pool.is_awaited(review)}
    for piece, authors in pool.current.items():
        earned = points[piece]
        spread = earned[-1] - earned[0] if earned else 0
        work = lms.ReviewedWork(
            submission_id=ids.SUBMISSION.id(pool.newest[authors[0]].submission),
            author_names=[names[author] for author in authors],
            earned=earned,
            median=median(earned) if earned else 0,
            disputed=100 * spread > DISPUTED_PERCENT * assignment.maximum,
            too_few=len(earned) < assignment.reviews,
            has_reviewer=piece in awaited,
        )
        ranked.append((-spread if work.disputed else 0, min(len(earned), assignment.reviews), piece, work))
    report = lms.ReviewReport(works=[work for *_, work in sorted(ranked)])
    exempt = exempt_from(assignment)
    for student in pool.newest:
        record = reviewer_record(pool, student)
        record.student_name = names[student]
        if student in exempt or record.written > record.expected:
            record.expected = record.written
        report.reviewers.append(record)
    if column := points_column(assignment):
        report.column_id = ids.ASSIGNMENT.id(column.number)
    return report
