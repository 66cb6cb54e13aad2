"""/rate and /resolve, which record how a question ended."""

from bot import arguments
from bot.chat import Chat
from bot.client import PAGE_SIZE, ListSlice, NewRating, NewResolution, Rating, Thread
from bot.commands.grading.grades import (
    ResolveArgs,
    ask_before_reply,
    open_regrades,
    reply_to_regrade,
    withdraw_regrade,
)
from bot.commands.questions import personal_threads, router
from bot.commands.questions.answers import handover_button
from bot.commands.questions.ask import WITH_EARLIER
from bot.commands.questions.earlier_messages import (
    WITH_CONVERSATION,
    earlier_lines,
    handover_card,
    own_question,
)
from bot.commands.questions.questions import (
    QUESTION_ID,
    WHICH_QUESTION,
    explaining_not_own,
    read_latest,
)
from bot.commands.questions.thread_lists import as_choices, closed_word, label_of
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.listeners import with_item
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.replies import button, saved_card
from protos.limits import TEXT_CHARACTERS_MAX

_RATINGS = {Rating.HELPFUL: N_("Helpful"), Rating.WRONG: N_("Wrong")}


async def _open_items(chat: Chat, values: object) -> list[Choice]:
    """For staff, the regrade requests come first."""
    regrades, threads = await open_regrades(chat), await read_latest(chat)
    questions = as_choices(each for each in threads if each.own or chat.role is Role.INSTRUCTOR)
    questions = questions[: max(0, CHOICES_MAX - len(regrades))]
    return (regrades + questions if chat.role is Role.INSTRUCTOR else questions + regrades)[:CHOICES_MAX]


async def _rateable_choices(chat: Chat, values: object) -> list[Choice]:
    latest = await chat.lms.tutor_turns_part(ListSlice(0, PAGE_SIZE, newest_first=True))
    answered = [thread for thread in latest.items if thread.tutor_answer and thread.tutor_answer.can_be_rated]
    if not answered:
        raise BadValue(_("The tutor has not answered any of your questions yet."))
    unrated = [thread for thread in answered if not thread.tutor.rating]
    return [Choice(thread.id, thread.label) for thread in unrated or answered]


class RateArgs(Prepared):
    question: str
    rating: Rating


async def _preview_rating(chat: Chat, values: RateArgs) -> Card | None:
    thread = await own_question(chat, values["question"]) if values["rating"] is Rating.WRONG else None
    if thread is None or not earlier_lines(thread):
        return None
    return await handover_card(chat, thread)


@router.command(
    "rate",
    N_("rate an answer of the tutor"),
    "/rate Q1 helpful",
    STUDENTS,
    Arg(
        "question",
        WHICH_QUESTION,
        parse=QUESTION_ID,
        choices=_rateable_choices,
        meaning=Meaning(Sort.ITEM, letters="Q", is_last_question=True),
    ),
    Arg(
        "rating",
        N_("Was the tutor's answer helpful or wrong?"),
        parse=arguments.translated(_RATINGS),
        choices=arguments.fixed_choices({rating.value: label for rating, label in _RATINGS.items()}),
    ),
    confirm=Confirmation(
        _preview_rating, when=N_("Asks for confirmation before it sends earlier messages."), label=N_("Send")
    ),
    lists=("questions",),
    title=N_("Rate an answer"),
)
async def rate(chat: Chat, values: RateArgs) -> Reply:
    async with explaining_not_own(chat, values["question"]):
        receipt = await chat.lms.post(
            chat.request_id,
            NewRating(
                query_id=values["question"],
                rating=values["rating"],
                with_earlier=values.get(PREPARED) == WITH_CONVERSATION,
            ),
        )
    wrong = values["rating"] is Rating.WRONG
    return saved_card(
        receipt,
        _("Saved your rating of {query}", query=receipt.item.label),
        _("The instructors are notified and will check it.") if wrong else _("Thank you for your feedback."),
        *((WITH_EARLIER,) if wrong and receipt.item.tutor.continues else ()),
        buttons=[
            *([handover_button(receipt.item)] if wrong and not receipt.item.with_instructors else []),
            button(phrases.open_item(receipt.item.id), "questions", receipt.item.id),
        ],
    )


@router.command(
    "resolve",
    N_("close a question or a regrade request"),
    "/resolve Q1",
    STUDENTS | STAFF,
    Arg(
        "item",
        N_("Which question or regrade request?"),
        parse=arguments.item_id("Q", "R"),
        choices=_open_items,
    ),
    arguments.yes_no_option("close", N_("Close the request as well: yes or no?")),
    arguments.text_arg("text", N_("What is your reply?"), TEXT_CHARACTERS_MAX, required=False),
    confirm=Confirmation(
        ask_before_reply, when=N_("Asks staff before it answers or closes a regrade request.")
    ),
    lists=("questions", "regrades"),
    recipient=with_item(lambda item: _("Answer to {item}", item=item)),
    title=N_("Close a request"),
)
async def resolve(chat: Chat, values: ResolveArgs) -> Reply:
    if values["item"].startswith("R"):
        if chat.role is Role.INSTRUCTOR:
            return await reply_to_regrade(chat, values)
        if values["text"] or values["close"] is not None:
            raise BadValue(_("This only withdraws your request. To add a comment, use /regrade."))
        return await withdraw_regrade(chat, values["item"])
    instructor = chat.role is Role.INSTRUCTOR
    if values["text"] or values["close"] is not None:
        raise BadValue(_only_closes(values["item"], for_staff=instructor))
    async with explaining_not_own(chat, values["item"]):
        receipt = await chat.lms.post(chat.request_id, NewResolution(query_id=values["item"]))
    thread = await unless_failed(chat.lms.get(Thread, receipt.item))
    buttons = [menu_button("inbox" if instructor else "questions")]
    if thread and thread.is_personal:
        request = thread.time_request
        closed = personal_threads.outcome(request, chat.calendar) if request else closed_word(thread)
        return saved_card(receipt, personal_threads.headline(thread), closed, buttons=buttons)
    label = label_of(thread) if thread else phrases.item_label(receipt.item)
    is_locked = instructor and thread and thread.started_for_class
    return saved_card(
        receipt,
        _("Withdrew {query}", query=label)
        if thread and thread.is_withdrawn
        else _("Resolved {query}", query=label),
        *([_("Students cannot reply until you reopen it.")] if is_locked else []),
        *([] if instructor else [_("A follow-up reopens it.")]),
        buttons=buttons,
    )


def _only_closes(query_id: str, *, for_staff: bool) -> str:
    values = {"command": "/resolve", "answer": f"/answer {query_id}", "followup": f"/followup {query_id}"}
    if for_staff:
        return _("{command} only closes the question. To answer it, use {answer}.", **values)
    return _("{command} only closes the question. To ask more, use {followup}.", **values)
