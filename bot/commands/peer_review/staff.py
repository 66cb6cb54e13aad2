"""Staff hide reviews, ask for further ones, and make draft grades from them."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Assignment,
    NewReviewer,
    NewReviewGrades,
    NewReviewHiding,
    PeerReview,
    ReviewedWork,
    ReviewReport,
)
from bot.commands.assignments.assignments import ASSIGNMENT, find_changeable
from bot.commands.peer_review import router
from bot.commands.peer_review.reviewing import reviewed_assignments
from bot.commands.peer_review.scores import out_of
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row, Table, facts
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import MAY_ASSIGN, STAFF
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply
from bot.core.richtext import Content
from bot.replies import button, card, saved_card, total_group
from bot.replies.review_lines import add_reviewer_button, reviews_button, with_add_reviewer
from documents.language.name_order import name_list
from protos.limits import POINTS_MAX, TITLE_CHARACTERS_MAX

MEDIAN, REVIEWING = "median", "reviewing"
NAMES_SHOWN = 10


def _to_reviews(chat: Chat, values: object) -> list[Button]:
    return [button(_("Peer reviews"), "reviews")]


class HideReviewArgs(TypedDict):
    review: str
    hidden: bool | None


@router.command(
    "hidereview",
    N_("hide a peer review from the author"),
    "/hidereview B1",
    STAFF,
    Arg(
        "review",
        N_("Which review?"),
        arguments.item_id("B"),
        other_ways=_to_reviews,
    ),
    arguments.yes_no_option("hidden", N_("Type no to show the review again.")),
    lists=("reviews",),
    label=N_("Hide a review"),
)
async def hide_review(chat: Chat, values: HideReviewArgs) -> Reply:
    review, hidden = await chat.lms.get(PeerReview, values["review"]), values["hidden"] is not False
    receipt = await chat.lms.post(chat.request_id, NewReviewHiding(id=review.id, hidden=hidden))
    if hidden:
        headline = _("The review by {name} is hidden, and no longer counts.", name=review.reviewer_name)
    else:
        headline = _("The review by {name} is shown and counts again.", name=review.reviewer_name)
    back = reviews_button(review.submission_id)
    report = await unless_failed(chat.lms.get(ReviewReport, review.assignment_id))
    if report and any(
        each.submission_id == review.submission_id and not each.earned for each in report.works
    ):
        note = _("This work has no other review, so it has no median.")
        return saved_card(receipt, headline, note, buttons=[add_reviewer_button(review.submission_id), back])
    return saved_card(receipt, headline, buttons=[back])


class AddReviewerArgs(TypedDict):
    submission: str


@router.command(
    "addreviewer",
    N_("ask a student to review a submission"),
    "/addreviewer S1",
    STAFF,
    Arg("submission", N_("Which submission?"), arguments.item_id("S"), other_ways=_to_reviews),
    lists=("reviews",),
    label=N_("Add a reviewer"),
)
async def add_reviewer(chat: Chat, values: AddReviewerArgs) -> Reply:
    receipt = await chat.lms.post(chat.request_id, NewReviewer(submission_id=values["submission"]))
    review = await chat.lms.get(PeerReview, receipt.item)
    return saved_card(
        receipt,
        _(
            "Asked {reviewer} to review the work of {names}",
            reviewer=review.reviewer_name,
            names=name_list(review.author_names),
        ),
        facts((_("Due"), chat.calendar.deadline(review.due) if review.due else None)),
        buttons=[reviews_button(review.assignment_id)],
    )


class GradesSoFar(TypedDict):
    assignment: str
    kind: str


class ReviewGradesArgs(GradesSoFar, Prepared):
    points: int


async def _kinds(chat: Chat, values: object) -> list[Choice]:
    return [Choice(MEDIAN, _("Medians as draft grades")), Choice(REVIEWING, _("Points for reviewing"))]


async def _known_points(chat: Chat, values: GradesSoFar) -> str | None:
    if values["kind"] == MEDIAN:
        return "0"
    column_id = (await chat.lms.get(ReviewReport, values["assignment"])).column_id
    return str((await chat.lms.get(Assignment, column_id)).points) if column_id else None


async def _request(chat: Chat, values: ReviewGradesArgs) -> NewReviewGrades:
    assignment = await find_changeable(chat, values["assignment"])
    if values["kind"] == MEDIAN:
        return NewReviewGrades(assignment_id=assignment.id)
    with arguments.blaming("points"):
        points = arguments.whole_number(1, POINTS_MAX)(str(values["points"]))
    title = _("Peer reviews: {assignment}", assignment=assignment.title)[:TITLE_CHARACTERS_MAX]
    return NewReviewGrades(assignment_id=assignment.id, points=points, title=title)


async def _preview(chat: Chat, values: ReviewGradesArgs) -> Reply | Card:
    new = await _request(chat, values)
    assignment, report = (
        await chat.lms.get(Assignment, new.assignment_id),
        await chat.lms.get(ReviewReport, new.assignment_id),
    )
    if not any(each.written for each in report.reviewers):
        raise BadValue(_("Nobody has written a review for {assignment} yet.", assignment=assignment.label))
    notes = []
    if (end := assignment.reviews_end) and not chat.calendar.is_past(end):
        notes.append(_("Students can still review until {when}.", when=chat.calendar.deadline(end)))
    if new.points:
        column = phrases.item_label(report.column_id) if report.column_id else new.title
        group = await total_group.for_column(chat, report.column_id, new.title)
        reply = card(
            _("Give points for writing the reviews?"),
            facts((_("Column"), column), (_("Group"), group), (_("Points"), str(new.points))),
            _("The grade is the share of reviews completed. Hidden reviews do not count."),
            *notes,
        )
        return Card(reply, group)
    disputed = [", ".join(work.author_names) for work in report.works if work.disputed]
    too_few = [", ".join(work.author_names) for work in report.works if work.too_few]
    return card(
        _("Use the median of the reviews as the draft grade for {assignment}?", assignment=assignment.label),
        *_medians(report.works, assignment.maximum),
        facts(
            (_("Reviewers disagree"), "; ".join(phrases.first_lines(disputed, NAMES_SHOWN))),
            (_("Too few reviews"), "; ".join(phrases.first_lines(too_few, NAMES_SHOWN))),
        ),
        _("Late penalties apply. The grades follow later reviews."),
        *notes,
    )


def _medians(works: Sequence[ReviewedWork], maximum: int) -> list[Content]:
    """The lowest come first."""
    rows = [
        [", ".join(work.author_names), out_of(work.median, maximum)]
        for work in sorted(works, key=lambda work: work.median)
        if work.earned
    ]
    table = Table([_("Student"), _("Median")], rows[:NAMES_SHOWN])
    return [table, *phrases.and_more(len(rows) - NAMES_SHOWN)] if rows and maximum else []


async def _without_reviewer(chat: Chat, assignment_id: str) -> list[Listing]:
    report = await unless_failed(chat.lms.get(ReviewReport, assignment_id))
    works = [work for work in (report.works if report else ()) if not (work.earned or work.has_reviewer)]
    rows = [
        with_add_reviewer(Row(name_list(work.author_names)), work.submission_id)
        for work in works[:NAMES_SHOWN]
    ]
    return [Listing(rows, _("Work without a review"))] if rows else []


@router.command(
    "reviewgrades",
    N_("make draft grades from the peer reviews"),
    "/reviewgrades A1 reviewing 5",
    MAY_ASSIGN,
    replace(ASSIGNMENT, choices=reviewed_assignments, known=arguments.only_choice(reviewed_assignments)),
    Arg(
        "kind",
        N_("Which grades: the median for each work, or points for reviewing?"),
        arguments.one_of(MEDIAN, REVIEWING),
        choices=_kinds,
    ),
    Arg(
        "points",
        N_("How many points does a student get for writing all their reviews?"),
        arguments.whole_number(0, POINTS_MAX),
        known=_known_points,
    ),
    confirm=Confirmation(_preview),
    label=N_("Grades from peer reviews"),
)
async def grade_reviews(chat: Chat, values: ReviewGradesArgs) -> Reply:
    receipt = await chat.lms.post(chat.request_id, await _request(chat, values))
    column_id, count = receipt.item, receipt.changed
    notes = [_("Students see them when you release them.")] if count else []
    unreviewed = await _without_reviewer(chat, column_id) if values["kind"] == MEDIAN else []
    in_total, to_group = await total_group.place_column(chat, column_id, values.get(PREPARED, ""))
    return saved_card(
        receipt,
        ngettext(
            "Saved {count} draft grade from the reviews", "Saved {count} draft grades from the reviews", count
        ),
        *notes,
        *unreviewed,
        *in_total,
        buttons=[
            button(_("Gradebook"), "gradebook"),
            *(to_group or [button(_("Release"), "release", column_id)]),
        ],
    )
