"""/review deals work to a student, and /writereview sends their review from the chat."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.assignment_rules import rubric_fact
from bot.chat import Chat
from bot.client import Assignment, NewReviewClaim, PeerReview
from bot.commands.assignments.assignments import ASSIGNMENT
from bot.commands.peer_review import router
from bot.commands.peer_review.scores import criteria_of, name_of, out_of, read_score
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Attached, facts
from bot.core.declarations.args import Arg, Choice, PartQuestion
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import STUDENTS
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.core.richtext import quote
from bot.replies import FILE_NUMBER, as_saved, button, card, download_file, files_or_buttons, saved_card
from bot.replies.review_lines import reviews_button, reviews_left
from protos.limits import FEEDBACK_CHARACTERS_MAX


def next_review_button(assignment: Assignment) -> list[Button]:
    return [button(_("Review a work"), "review", assignment.id).primary] if assignment.reviews_left else []


def who_reads(assignment: Assignment) -> str:
    if assignment.rules.review_names:
        return _("The author and the staff read your review, with your name.")
    return _("The author reads your review without your name. Staff see who wrote it.")


async def editable_review(chat: Chat, review_id: str) -> tuple[PeerReview, Assignment]:
    """Raises BadValue."""
    review = await chat.lms.get(PeerReview, review_id)
    if not review.editable:
        raise BadValue(_("You cannot open this work now. See /reviews."))
    return review, await chat.lms.get(Assignment, review.assignment_id)


async def reviewed_assignments(chat: Chat, values: object) -> list[Choice]:
    """Those with reviews to write, or else all with peer review."""
    found = [
        each
        for each in await chat.lms.get_all(Assignment, without_counts=True)
        if each.rules.reviews and not each.withdrawn
    ]
    waiting = [each for each in found if each.reviews_left]
    return arguments.item_choices(waiting or found, _("No assignment has peer review."))


class ReviewArgs(TypedDict):
    assignment: str
    file: int | None


async def _ask_before_last_attempt(chat: Chat, values: ReviewArgs) -> Reply | None:
    item_id = values["assignment"]
    if arguments.is_item_id(item_id, "B") or not (await chat.lms.effects_of_review_claim(item_id)).effects:
        return None
    return card(_("Begin your peer reviews for {assignment}?", assignment=phrases.item_label(item_id)))


@router.command(
    "review",
    N_("get a classmate's work for peer review"),
    "/review A1",
    STUDENTS,
    replace(
        ASSIGNMENT,
        parse=arguments.item_id("A", "B"),
        choices=reviewed_assignments,
        known=arguments.only_choice(reviewed_assignments),
    ),
    FILE_NUMBER,
    confirm=Confirmation(
        _ask_before_last_attempt, when=N_("Asks for confirmation if you could still hand in again.")
    ),
    label=N_("Review a work"),
)
async def get_work(chat: Chat, values: ReviewArgs) -> Reply:
    """Buttons name a review instead of the assignment, to show its work again."""
    if arguments.is_item_id(values["assignment"], "B"):
        return await _work_card(chat, values["assignment"], values["file"])
    receipt = await chat.lms.post(chat.request_id, NewReviewClaim(assignment_id=values["assignment"]))
    return as_saved(await _work_card(chat, receipt.item, None), receipt)


async def _work_card(chat: Chat, review_id: str, file_number: int | None) -> Reply:
    review, assignment = await editable_review(chat, review_id)
    headline = _("Work to review: {assignment}", assignment=assignment.label)
    if chat.incoming.draws_blocks:  # The history would keep the work after the time for reviews.
        return card(headline, buttons=[button(_("Write the review"), "review", review.id)]).at(
            "review", review.id
        )
    if file_number and file_number <= len(review.files):
        files, buttons = [await download_file(chat, review.id, review.files[file_number - 1])], list[Button]()
    else:
        files, buttons = await files_or_buttons(chat, "review", review.id, review.id, review.files)
    return card(
        headline,
        facts((_("Author"), ", ".join(review.author_names)), rubric_fact(assignment.rules)),
        *([quote(review.text)] if review.text else []),
        Attached([phrases.file_line(file.name, file.size) for file in files]),
        buttons=[button(_("Write the review"), "writereview", review.id).primary, *buttons],
        files=files,
    )


class ReviewSoFar(TypedDict):
    review: str
    points: str | None


class WriteReviewArgs(TypedDict):
    review: str
    points: str
    feedback: str


def _numbers(typed: str) -> list[str]:
    return typed.replace("+", " ").replace(", ", " ").split()


def _points(typed: str) -> str:
    """Reads "8+5,5" and "8 5.5"."""
    return "+".join(phrases.plain_points(arguments.points(word)) for word in _numbers(typed) or [typed])


def _scores(typed: str, assignment: Assignment) -> list[tuple[str, int]]:
    """Returns the first criteria with their hundredths. Raises BadValue."""
    criteria, numbers = criteria_of(assignment), _numbers(typed)
    if criteria and len(numbers) > len(criteria):
        raise BadValue(
            _("Give one number for each of these: {criteria}.", criteria=", ".join(map(name_of, criteria)))
        )
    return [(each.criterion, read_score(word, each)) for each, word in zip(criteria, numbers, strict=False)]


async def _assignment_of(chat: Chat, review_id: str) -> Assignment:
    return await chat.lms.get(Assignment, (await chat.lms.get(PeerReview, review_id)).assignment_id)


async def _next_criterion(chat: Chat, values: ReviewSoFar) -> PartQuestion | None:
    assignment, so_far = await _assignment_of(chat, values["review"]), values["points"] or ""
    if not (missing := criteria_of(assignment)[len(_numbers(so_far)) :]):
        return None

    def keep(answer: str) -> str:
        _scores(typed := f"{so_far} {_points(answer)}", assignment)
        return _points(typed)

    most = phrases.format_points(missing[0].maximum)
    if not missing[0].criterion:
        return PartQuestion(_("How many points do you give, from 0 to {most}?", most=most), keep)
    return PartQuestion(
        _("{criterion}: how many points, from 0 to {most}?", criterion=missing[0].criterion, most=most), keep
    )


async def _without_points(chat: Chat, values: ReviewSoFar) -> str | None:
    return None if (await _assignment_of(chat, values["review"])).maximum else "0"


async def _unfinished(chat: Chat, values: object) -> list[Choice]:
    found = [each for each in await chat.lms.get_all(PeerReview) if each.editable and not each.sent]
    if not found:
        raise BadValue(_("You have no unfinished review. To begin one, use /review."))
    return [Choice(each.id, phrases.item_label(each.assignment_id)) for each in found]


async def _preview(chat: Chat, values: WriteReviewArgs) -> Reply:
    assignment = await _assignment_of(chat, values["review"])
    with arguments.blaming("points"):
        scores = zip(criteria_of(assignment), _scores(values["points"], assignment), strict=False)
    return card(
        _("Send this review?"),
        facts(*((name_of(each), out_of(earned, each.maximum)) for each, (_name, earned) in scores)),
        quote(values["feedback"]),
        who_reads(assignment),
    )


@router.command(
    "writereview",
    N_("send or change your peer review"),
    "/writereview B1 7+10 The proof skips the case of a tie.",
    STUDENTS,
    Arg(
        "review",
        N_("Which review?"),
        arguments.item_id("B"),
        choices=_unfinished,
        known=arguments.only_choice(_unfinished),
        check=editable_review,
    ),
    Arg(
        "points",
        N_("How many points? With a rubric, give one number for each criterion, as in 7+10."),
        _points,
        parts=_next_criterion,
        known=_without_points,
    ),
    arguments.text_arg(
        "feedback", N_("What is good, and what would improve the work?"), FEEDBACK_CHARACTERS_MAX
    ),
    lists=("reviews",),
    confirm=Confirmation(_preview, label=N_("Send the review")),
    label=N_("Write the review"),
)
async def write_review(chat: Chat, values: WriteReviewArgs) -> Reply:
    assignment = await _assignment_of(chat, values["review"])
    scores = _scores(values["points"], assignment)
    receipt = await chat.lms.write_review(chat.request_id, values["review"], scores, values["feedback"])
    assignment = await chat.lms.get(Assignment, assignment.id)
    return saved_card(
        receipt,
        _("Sent your review"),
        *([reviews_left(assignment.reviews_left)] if assignment.reviews_left else []),
        buttons=[*next_review_button(assignment), reviews_button(assignment.id)],
    )
