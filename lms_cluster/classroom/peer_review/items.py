"""Who reads what of a review. Lists, events, downloads and the export all get it from here."""

import re
from collections.abc import Sequence

from peewee import Expression, ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.files import files_of
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import ItemFiles, collection
from lms_cluster.classroom.peer_review.pool import Pool
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, is_of_published
from storage.state.models.peer_review import PeerReview, ReviewScore
from storage.state.models.people import User
from storage.state.models.submissions import Submission, SubmissionFile
from storage.state.sets import among, grouped, rows_by_key

_ENDING = re.compile(r"(?:\.tar)?\.(?:[a-z0-9]{1,4}|ipynb|swift|scala|bundle)$", re.IGNORECASE | re.ASCII)


def reviews_of(student: str) -> ModelSelect[PeerReview]:
    """Selects the reviews that the student writes, and those of their work that they may read."""
    is_received = _is_about(student) & PeerReview.is_sent & ~PeerReview.is_hidden
    return PeerReview.select().where((PeerReview.reviewer == student) | is_received)


def hidden_authors(review: int) -> tuple[str, ...] | None:
    """The usernames and names that the reviewer must not read, or None if the review shows names."""
    row = PeerReview.get_by_id(review)
    if row.assignment.review_names:
        return None
    members = Submission.select(Submission.student).where(row.piece_id == PIECE)
    authors = User.select().where(User.username.in_(members)).order_by(User.username)
    names = ((each.username, each.display_name, each.sourced_id) for each in authors)
    return tuple(name for of_author in names for name in of_author if name)


def _is_about(student: str) -> Expression:
    pieces = Submission.select(PIECE).where(Submission.student == student, Submission.attempt > 0)
    condition: Expression = PeerReview.piece.in_(pieces)
    return condition


@collection(
    lms.KIND_PEER_REVIEW,
    ids=ids.REVIEW,
    see_all=STAFF,
    see_own=STUDENT,
    action="see peer reviews",
    filters=["assignment_id", "student"],
    files=lambda item, search: ItemFiles(item.peer_review.files),
)
def find_reviews(search: Search) -> list[lms.Item]:
    """Filter.student selects the reviews by and of a student. For students it is ignored, because it would
    tell them who is who."""
    query = PeerReview.select()
    if search.own:
        query = reviews_of(search.principal.username).where(is_of_published(PeerReview.assignment))
    if (student := search.filter.student) and not search.own:
        query = query.where((PeerReview.reviewer == student) | _is_about(student))
    rows = list(search.page(search.of_assignment(query, PeerReview.assignment), PeerReview.number))
    return review_items(rows, search)


def review_items(rows: Sequence[PeerReview], search: Search) -> list[lms.Item]:
    assignments = rows_by_key(Assignment, {row.assignment_id for row in rows})
    pools = {number: Pool(assignment, search.now_ms) for number, assignment in assignments.items()}
    stored = ReviewScore.select().where(among(ReviewScore.review, [row.number for row in rows]))
    scores = grouped((score.review_id, score) for score in stored.order_by(ReviewScore.place))
    items = []
    for row in rows:
        review = _message(row, pools[row.assignment_id], search)
        for score in scores[row.number]:
            review.scores.add(criterion=score.criterion, earned=score.earned, maximum=score.maximum)
        items.append(lms.Item(id=ids.REVIEW.id(row.number), peer_review=review))
    return items


def _message(row: PeerReview, pool: Pool, search: Search) -> lms.PeerReview:
    review = lms.PeerReview(
        assignment_id=pool.id,
        own=search.own and row.reviewer_id == search.principal.username,
        sent=row.is_sent,
        hidden=row.is_hidden,
        earned=row.earned,
        maximum=row.maximum,
        feedback=row.feedback,
    )
    authors = pool.authors[row.piece_id]
    if pool.assignment.review_names or not search.own:
        names = shown_names([row.reviewer_id, *authors])
        review.reviewer_name = names[row.reviewer_id]
        review.author_names.extend(names[author] for author in authors)
    if not search.own:
        review.submission_id = ids.SUBMISSION.id(row.piece_id)
        review.by_teammate = bool(authors) and not pool.may_review(row.reviewer_id, row.piece_id)
    if row.due_ms and (review.own or not search.own):
        review.due.FromMilliseconds(row.due_ms)
    review.replaced = not review.own and bool(authors) and row.piece_id not in pool.current
    review.editable = review.own and _is_editable(row, pool)
    if review.editable and search.keys is not None:
        review.text = row.piece.text
        review.files.extend(files_of(SubmissionFile.submission, [row.piece_id])[row.piece_id])
        if not pool.assignment.review_names:
            _number_files(review.files, authors)
    return review


def _is_editable(row: PeerReview, pool: Pool) -> bool:
    try:
        pool.require_editable(row)
    except LmsError:
        return False
    return True


def _number_files(files: Sequence[lms.File], authors: Sequence[str]) -> None:
    """Only the ending of a file's name stays, unless it is an author's name, as in "essay.mei"."""
    names = " ".join([*authors, *shown_names(authors).values()]).lower().split()
    for number, file in enumerate(files, start=1):
        ending = "".join(_ENDING.findall(file.name))
        file.name = f"file-{number}{'' if ending[1:].lower() in names else ending}"
