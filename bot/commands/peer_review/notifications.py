"""Notifications about peer review."""

from bot.client import Event, PeerReview
from bot.commands.peer_review import router
from bot.commands.routing import Notice
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.phrases import item_label
from bot.replies import button
from bot.replies.review_lines import reviews_button
from protos import lms_pb2 as lms


@router.notification(PeerReview, lms.EVENT_KIND_REVIEW_RECEIVED)
def review_received(event: Event, review: PeerReview, calendar: Calendar) -> Notice:
    """It lacks the text, because staff could not hide that from the chat."""
    headline = _(
        "Your work for {assignment} has a new peer review", assignment=item_label(review.assignment_id)
    )
    return Notice(headline, buttons=reviews_button(review.assignment_id))


@router.notification(PeerReview, lms.EVENT_KIND_REVIEW_REQUESTED)
def review_requested(event: Event, review: PeerReview, calendar: Calendar) -> Notice:
    return Notice(
        _("Please write one more peer review for {assignment}", assignment=item_label(review.assignment_id)),
        _("Due {when}", when=calendar.deadline(review.due)) if review.due else "",
        buttons=button(_("Review a work"), "review", review.id),
    )
