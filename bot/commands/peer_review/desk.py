"""The page's desk for a reviewer: the work, a field for each criterion, and one for the text."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, PeerReview
from bot.commands.peer_review import router
from bot.commands.peer_review.reviewing import editable_review, who_reads
from bot.commands.peer_review.scores import criteria_of
from bot.core.bad_values import BadValue
from bot.core.blocks import Blocks
from bot.core.declarations.roles import STUDENTS
from bot.core.i18n import _
from bot.core.phrases import plain_points
from bot.core.richtext import Text, quote

_review_id = arguments.item_id("B")


@dataclass(frozen=True, slots=True)
class ReviewKey:
    id: str


@dataclass(frozen=True, slots=True)
class ReviewField:
    criterion: str
    """Empty without a rubric."""
    maximum: int
    """In whole points."""
    points: str


@dataclass(frozen=True, slots=True)
class ReviewDesk:
    assignment: str
    title: str
    authors: str
    """Empty if names are hidden."""
    note: str
    task: Blocks
    """The assignment's instructions."""
    has_files: bool
    fields: Sequence[ReviewField]
    feedback: str


@dataclass(frozen=True, slots=True)
class TypedReview:
    id: str
    fields: tuple[ReviewField, ...]
    feedback: str


@router.query("review_desk", STUDENTS)
async def review_desk(chat: Chat, request: ReviewKey) -> ReviewDesk:
    review, assignment = await editable_review(chat, _review_id(request.id))
    given = {score.criterion: plain_points(score.earned) for score in review.scores}
    given[""] = plain_points(review.earned) if review.sent else ""
    return ReviewDesk(
        assignment.id,
        _("Work to review: {assignment}", assignment=assignment.title),
        ", ".join(review.author_names),
        who_reads(assignment),
        Blocks(quote(assignment.instructions) if assignment.instructions else Text()),
        bool(assignment.rules.files),
        [
            ReviewField(each.criterion, each.maximum // 100, given.get(each.criterion, ""))
            for each in criteria_of(assignment)
        ],
        review.feedback,
    )


@router.action("send_review", STUDENTS)
async def send_review(chat: Chat, request: TypedReview) -> ReviewKey:
    scores = [(field.criterion, arguments.points(field.points)) for field in request.fields]
    review = await chat.lms.get(PeerReview, _review_id(request.id))
    assignment = await chat.lms.get(Assignment, review.assignment_id)
    current = [(each.criterion, each.maximum // 100) for each in criteria_of(assignment)]
    if current != [(field.criterion, field.maximum) for field in request.fields]:
        raise BadValue(_("The rubric or the maximum has changed. Reload the page, and check your points."))
    # The fields have shown the review's only effects.
    await chat.lms.unconfirmed().write_review(chat.request_id, review.id, scores, request.feedback)
    return ReviewKey(request.id)
