"""The lists of peer reviews, for /reviews and for the page."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TypedDict

from bot import arguments
from bot.arguments.titles import submission_label
from bot.chat import Chat
from bot.client import Assignment, PeerReview, ReviewedWork, ReviewReport, Submission
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.peer_review import router
from bot.commands.peer_review.reviewing import next_review_button
from bot.commands.peer_review.scores import out_of, review_body
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import (
    SEPARATOR,
    Badge,
    Cell,
    Column,
    Fact,
    FactPair,
    Facts,
    Listing,
    Narrow,
    Row,
    Tone,
    facts,
)
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.replies import PAGE, button, paginate
from bot.replies.review_lines import (
    add_reviewer_button,
    review_row,
    reviews_button,
    reviews_left,
    with_add_reviewer,
)
from documents.language.name_order import by_family_name, name_list

HeadedRow = tuple[str, Row]


@dataclass(frozen=True, slots=True)
class ReviewSummary:
    state: Sequence[str] = ()
    figures: Sequence[Fact] = ()
    notes: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class ReviewList:
    title: str
    summary: ReviewSummary
    rows: Sequence[HeadedRow]
    buttons: Sequence[Button]
    parent: Button
    columns: Sequence[Column]
    short_title: str = ""
    """For a page, whose link to the parent says the rest."""


def listings(rows: Sequence[HeadedRow], columns: Sequence[Column]) -> list[Listing]:
    headings = dict.fromkeys(heading for heading, _row in rows)
    return [Listing([row for its, row in rows if its == heading], heading, columns) for heading in headings]


async def review_list(chat: Chat, item_id: str) -> ReviewList:
    """`item_id` is that of an assignment or a submission, or empty."""
    if arguments.is_item_id(item_id, "S"):
        work = await chat.lms.get(Submission, item_id)
        if chat.role is not Role.STUDENT:
            return await _of_work(chat, work)
        item_id = work.assignment_id
    if not item_id:
        found = [
            each
            for each in await chat.lms.get_all(Assignment, without_counts=True)
            if each.rules.reviews and not each.withdrawn
        ]
        meant = found
        if len(found) > 1 and chat.role is Role.STUDENT:
            reviewed = {review.assignment_id for review in await chat.lms.get_all(PeerReview)}
            meant = [each for each in found if each.id in reviewed or each.reviews_left]
        if len(meant) != 1:
            return _of_course(chat, found)
        item_id = meant[0].id
    assignment = await find_assignment(chat, item_id)
    return await (_for_student if chat.role is Role.STUDENT else _for_staff)(chat, assignment)


def _of_course(chat: Chat, assignments: Sequence[Assignment]) -> ReviewList:
    rows = [review_row(each, chat.calendar) for each in assignments]
    return ReviewList(
        _("Peer reviews"),
        ReviewSummary([] if assignments else [_("No assignment has peer review.")]),
        [("", replace(row, cells=[Cell(when=row.when), Cell(" · ".join(row.details))])) for row in rows],
        []
        if chat.role is Role.STUDENT
        else [button(_("Set up peer review"), "changeassignment", "field=reviews")],
        menu_button("assignments"),
        [Column(_("Assignment")), Column(_("Due")), Column(_("Status"))],
    )


def _of_assignment(
    assignment: Assignment,
    summary: ReviewSummary,
    rows: Sequence[HeadedRow],
    buttons: Sequence[Button],
    columns: Sequence[Column] = (),
) -> ReviewList:
    if not assignment.rules.reviews:
        summary = ReviewSummary([_("{assignment} has no peer review.", assignment=assignment.label)])
    title = _("Peer reviews: {assignment}", assignment=assignment.label)
    return ReviewList(title, summary, rows, buttons, open_button(assignment), columns, _("Peer reviews"))


def _deadline(chat: Chat, assignment: Assignment) -> FactPair:
    return _("Peer reviews until"), chat.calendar.until(
        assignment.reviews_end
    ) if assignment.reviews_end else None


def _review_columns() -> list[Column]:
    return [Column(_("Peer review")), Column(_("Notes")), Column(_("Points"), True, Narrow.BESIDE)]


def _row(title: str, review: PeerReview) -> Row:
    if not review.sent:
        unfinished = Badge(_("Not finished"), Tone.WARNING)
        return Row(title, badge=unfinished, cells=[Cell(badge=unfinished), Cell()])
    points = out_of(review.earned, review.maximum) if review.maximum else ""
    notes = [
        _("of an earlier attempt") if review.replaced else "",
        _("now a teammate, so it does not count") if review.by_teammate else "",
    ]
    badge = Badge(_("Hidden by staff"), Tone.BAD) if review.hidden else None
    cells = [Cell(SEPARATOR.join(filter(None, notes)), badge=badge), Cell(points)]
    return Row(title, [points, *notes], badge=badge, body=review_body(review), cells=cells)


async def _for_student(chat: Chat, assignment: Assignment) -> ReviewList:
    reviews = await chat.lms.get_all(PeerReview, assignment_id=assignment.id)
    received = [each for each in reviews if not each.own]
    rows = [
        (_("Reviews of your work"), _row(each.reviewer_name or _("Reviewer {number}", number=number), each))
        for number, each in enumerate(received, start=1)
    ]
    buttons = next_review_button(assignment)
    for number, review in enumerate((each for each in reviews if each.own and each.sent), start=1):
        title = name_list(review.author_names) or _("Review {number}", number=number)
        change = button(_("Edit review {number}", number=number), "review", review.id)
        row = replace(
            _row(title, review), actions=[change] if review.editable else [], action_label=_("Edit")
        )
        rows.append((_("Written by you"), row))
    if unfinished := next((each for each in reviews if each.editable and not each.sent), None):
        buttons = [button(_("Continue your review"), "review", unfinished.id).primary]
    notes = []
    if received and assignment.maximum:
        notes.append(_("Points from peer reviews are not your grade."))
    elif assignment.submissions and assignment.past_due and not received:
        notes.append(_("Your work has no review yet."))
    if assignment.can_hand_in and not (assignment.submissions or assignment.questions):
        buttons = [button(_("Hand in"), "submit", assignment.id).primary]
    summary = ReviewSummary([_state(chat, assignment)], facts(_deadline(chat, assignment)).facts, notes)
    return _of_assignment(assignment, summary, rows, buttons, _review_columns())


def _state(chat: Chat, assignment: Assignment) -> str:
    if assignment.reviews_left:
        return reviews_left(assignment.reviews_left)
    if not assignment.submissions:
        return _("Only students who have handed in can review.")
    if not (assignment.past_due or assignment.closed_by_review):
        return _("You can review after your due date, {due}.", due=chat.calendar.deadline(assignment.due))
    return _("You have no reviews left to write.")


async def _for_staff(chat: Chat, assignment: Assignment) -> ReviewList:
    report = await chat.lms.get(ReviewReport, assignment.id)
    written, expected = (
        sum(each.written for each in report.reviewers),
        sum(each.expected for each in report.reviewers),
    )
    buttons = [
        button(_("Medians as draft grades"), "reviewgrades", assignment.id, "median"),
        button(_("Points for reviewing"), "reviewgrades", assignment.id, "reviewing"),
    ][0 if assignment.maximum else 1 :]
    if not assignment.rules.reviews:
        buttons = [button(_("Set up peer review"), "changeassignment", assignment.id, "reviews")]
    elif not written:
        buttons = []
    if not (written or expected):
        begins = _("Students review after the due date, {due}.", due=chat.calendar.deadline(assignment.due))
        if not (assignment.rules.reviews and assignment.past_due):
            summary = ReviewSummary([begins], facts(_deadline(chat, assignment)).facts)
            return _of_assignment(assignment, summary, [], buttons)
    works = [_work_row(work, assignment) for work in report.works]
    urgent = sum(work.disputed or work.too_few for work in report.works)
    behind = [
        (_("Reviewers who have not finished"), _reviewer_row(each.student_name, each.written, each.expected))
        for each in sorted(report.reviewers, key=lambda each: by_family_name(each.student_name))
        if each.written < each.expected
    ]
    figures = facts(
        (_("Reviews written"), f"{written} / {expected}"),
        (_("Work with too few reviews"), str(sum(work.too_few for work in report.works))),
        _deadline(chat, assignment),
    )
    columns = [
        Column(_("Student")),
        Column(_("Reviews")),
        Column(_("Points given"), narrow=Narrow.HIDDEN),
        Column(_("Median"), True, Narrow.BESIDE),
    ]
    rows = [*works[:urgent], *behind, *works[urgent:]]
    return _of_assignment(assignment, ReviewSummary(figures=figures.facts), rows, buttons, columns)


def _reviewer_row(name: str, written: int, expected: int) -> Row:
    progress = Cell(
        _("{written} of {expected} written", written=written, expected=expected), share=written / expected
    )
    return Row(name, [f"{written} / {expected}"], cells=[progress, Cell(), Cell()], picture="avatar")


def _work_row(work: ReviewedWork, assignment: Assignment) -> HeadedRow:
    names = name_list(work.author_names)
    count = ngettext("{count} review", "{count} reviews", len(work.earned))
    points, median, details = "", "", [count]
    if work.earned and assignment.maximum:
        points = "; ".join(map(phrases.format_points, work.earned))
        median = out_of(work.median, assignment.maximum)
        details = [f"{count}: {points}", _("median {points}", points=median)]
    badge = Badge(_("Too few reviews"), Tone.WARNING) if work.disputed and work.too_few else None
    if work.has_reviewer:
        badge = Badge(_("Reviewer asked"))
    row = Row(
        names,
        details,
        badge=badge,
        button=button(names, "reviews", work.submission_id),
        cells=[Cell(count, badge=badge), Cell(points), Cell(median)],
        picture="people" if len(work.author_names) > 1 else "avatar",
    )
    if not (work.earned or work.has_reviewer):
        row = with_add_reviewer(row, work.submission_id)
    if work.disputed:
        return _("Reviewers disagree"), row
    return _("Too few reviews") if work.too_few else _("Enough reviews"), row


async def _of_work(chat: Chat, work: Submission) -> ReviewList:
    """The reviews that its authors have got, and then those that they have written."""
    authors = {each.username: each.display_name for each in work.team} or {work.student: work.student_name}
    reviews = {
        each.id: each
        for author in authors
        for each in await chat.lms.get_all(PeerReview, assignment_id=work.assignment_id, student=author)
    }
    received, written = [], []
    for review in reviews.values():
        if set(authors.values()).isdisjoint(review.author_names):
            title = f"{review.reviewer_name} → {name_list(review.author_names) or '–'}"
            written.append((_("Reviews written"), _with_hiding(title, review)))
        else:
            received.append((_("Reviews received"), _with_hiding(review.reviewer_name, review)))
    return ReviewList(
        _("Peer reviews: {assignment}", assignment=submission_label(work, for_staff=True)),
        ReviewSummary([] if received else [_("This work has no review yet.")]),
        [*received, *written],
        [add_reviewer_button(work.id), button(_("Open the work"), "submissions", work.id)],
        reviews_button(work.assignment_id),
        _review_columns(),
    )


def _with_hiding(title: str, review: PeerReview) -> Row:
    step, words = (_("Show again"), ["hidden=no"]) if review.hidden else (_("Hide"), [])
    action = button(f"{step}: {title}", "hidereview", review.id, *words)
    return replace(_row(title, review), actions=[action] if review.sent else [], action_label=step)


class ReviewsArgs(TypedDict):
    page: int | None
    assignment: str | None


@router.command(
    "reviews",
    N_("read the peer reviews, and see which are missing"),
    "/reviews A1",
    STUDENTS | STAFF,
    PAGE,
    replace(ASSIGNMENT, parse=arguments.item_id("A", "S"), required=False),
    aside=True,
    label=N_("Peer reviews"),
)
async def list_reviews(chat: Chat, values: ReviewsArgs) -> Reply:
    item_id = values["assignment"] or ""
    found = await review_list(chat, item_id)
    shown = paginate(found.rows, values["page"], "reviews", *filter(None, [item_id]))
    figures = [Facts(found.summary.figures)] if found.summary.figures else []
    reply = shown.card(
        found.title,
        *found.summary.state,
        *figures,
        *found.summary.notes,
        *listings(shown.items, found.columns),
        buttons=[*found.buttons, found.parent],
    )
    return reply.at("reviews", item_id)
