"""/poll opens a poll, and /polls lists, closes and repeats them."""

from dataclasses import replace
from datetime import timedelta
from typing import TypedDict, get_args

from bot import arguments
from bot.arguments.registers import REGISTER, find_register
from bot.arguments.sections import SECTION, chosen_sections, listed, section_option
from bot.chat import Chat
from bot.client import ListSlice, LivePoll, NewPoll, NewPollChange, PreparedPoll, Quiz, Receipt
from bot.commands.assignments.assignments import find_quiz
from bot.commands.polls import router
from bot.commands.polls.cards import Step, page_address, poll_card, poll_row, prepared_card, prepared_row
from bot.commands.polls.choices import without_choices
from bot.commands.polls.fields import CHOICES, PREPARED_ID, PREPARED_LETTER, QUESTION, Asked
from bot.commands.polls.poll_sentences import with_whole_question
from bot.commands.routing import menu_button
from bot.content.quiz_formats.display import question_title
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.args import Arg, Choice, Option
from bot.core.declarations.roles import STAFF
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import PAGE, PAGE_ITEMS, as_saved, button, card, pager_buttons, paginate
from protos.limits import QUIZ_POOL_MAX

SEARCHED_POLLS = 50
DISCUSSION_TIME = timedelta(hours=1)
"""For so long after its close, staff may ask a poll again or show its answer without naming it."""


class PollArgs(Asked):
    choices: tuple[str, ...] | None
    prepared: str | None
    quiz: str | None
    number: int | None
    code: bool | None
    section: str | None
    register: str | None
    page: int | None


async def _usual_choices(chat: Chat, values: object) -> list[Choice]:
    return [Choice(each, each) for each in (_("Yes / No"), "A / B / C / D")]


@router.command(
    "poll",
    N_("ask the class a question in the lecture"),
    "/poll Who elects a leader? the clients / a majority",
    STAFF,
    replace(QUESTION, label=None, replaced_by=("quiz", "prepared")),
    replace(CHOICES, label=None, input=None, choices=_usual_choices, replaced_by=("quiz", "prepared")),
    Option("quiz", N_("Which practice quiz?"), arguments.item_id("A")),
    arguments.number_option("number", N_("Which of its questions? Its number."), 1, QUIZ_POOL_MAX),
    arguments.yes_no_option("code", N_("Does attendance need a code that is shown in the room? Yes or no.")),
    replace(SECTION, prompt=N_("Which section? Its name, or all.")),
    REGISTER,
    PAGE,
    ButtonOption("prepared", PREPARED_ID),
    label=N_("New poll"),
    sentence_tags=with_whole_question,
)
async def open_poll(chat: Chat, values: PollArgs) -> Reply:
    sections = await chosen_sections(chat, values["section"])
    if len(sections) > 1:
        raise BadArgument("section", _("Which section? {sections}", sections=listed(sections)))
    register_id = (await find_register(chat, values["register"])).id if values["register"] else ""
    new = NewPoll(sections=sections, has_code=values["code"], register_id=register_id)
    if values["prepared"]:
        new = replace(new, prepared_poll_id=values["prepared"])
    elif not values["quiz"]:
        choices = values["choices"] or ()
        new = replace(new, text=without_choices(values["question"] or "", choices), choices=choices)
    elif values["number"]:
        new = replace(new, assignment_id=values["quiz"], question_number=values["number"])
    else:
        options = [f"section={section_option(sections)}"] if values["section"] else []
        options += [] if values["code"] is None else [f"code={'yes' if values['code'] else 'no'}"]
        options += [f"register={new.register_id}"] if new.register_id else []
        return await _prepared_questions(chat, values["quiz"], values["page"], options)
    receipt = await chat.lms.post(chat.request_id, new)
    return as_saved(poll_card(chat, receipt.item, is_new=True), receipt)


async def _prepared_questions(chat: Chat, quiz_id: str, page: int | None, options: list[str]) -> Reply:
    quiz, call = await find_quiz(chat, quiz_id), ("poll", f"quiz={quiz_id}", *options)
    content = await chat.lms.get(Quiz, quiz.id)
    if not (content.practice or content.answers_shown):
        raise BadValue(
            _(
                "{quiz} is graded. Ask its questions after its close, or choose a practice quiz.",
                quiz=quiz.label,
            )
        )
    rows = [
        Row(
            f"{number}. {question_title(each)}",
            actions=[button(_("Ask question {number}", number=number), *call, f"number={number}")],
        )
        for number, each in enumerate(content.questions, start=1)
        if not (each.essay or each.items)
    ]
    if not rows:
        raise BadValue(_("An essay or a matching question cannot be a poll. Choose another question."))
    shown = paginate(rows, page, *call)
    return card(quiz.label, Listing(shown.items), *shown.place, pager=shown.pager)


async def take_step(chat: Chat, poll_id: str, step: str) -> Receipt[LivePoll]:
    if step == "again":
        return await chat.lms.post(chat.request_id, NewPoll(poll_id=poll_id))
    if step == "next":
        poll = await chat.lms.get(LivePoll, poll_id)
        if not poll.next_question:
            raise BadValue(_("No prepared question follows this poll. Open a new one with /poll."))
        new = NewPoll(
            assignment_id=poll.assignment_id,
            question_number=poll.next_question,
            sections=[poll.section] if poll.section else [],
        )
        return await chat.lms.post(chat.request_id, new)
    has_code = {"code": True, "nocode": False}.get(step)
    change = NewPollChange(
        poll_id=poll_id, close=step == "close", show_answer=step == "answer", has_code=has_code
    )
    return await chat.lms.post(chat.request_id, change)


class PollsArgs(TypedDict):
    poll: str | None
    step: str | None
    page: int | None


async def _preview_step(chat: Chat, values: PollsArgs) -> Reply | None:
    """Names the poll that a sentence means."""
    poll_id, step = values["poll"] or "", values["step"]
    if not step or step == "projector" or poll_id.startswith(PREPARED_LETTER):
        return None
    meant = [await chat.lms.get(LivePoll, poll_id)] if poll_id else await _meant_polls(chat, step)
    questions = {
        "close": _("Close the poll?"),
        "again": _("Ask the poll again?"),
        "answer": _("Show the answer of the poll?"),
        "next": _("Ask the question after this one?"),
        "code": _("Require a code for attendance?"),
        "nocode": _("Count attendance without a code?"),
    }
    return card(questions[step], meant[0].question.text) if len(meant) == 1 else None


@router.command(
    "polls",
    N_("list the polls, close one or ask it again"),
    "/polls",
    STAFF,
    Arg("poll", N_("Which poll?"), arguments.item_id("L", PREPARED_LETTER), required=False),
    TextArg(
        "step",
        N_("What next? One of: close, again, answer, next, code, nocode, projector."),
        arguments.one_of(*get_args(Step), "projector"),
        required=False,
    ),
    PAGE,
    aside=True,
    sentence_card=_preview_step,
    label=N_("Polls"),
    only_shows=lambda chat, values: values["step"] in {None, "projector"},
)
async def polls(chat: Chat, values: PollsArgs) -> Reply:
    poll_id, step = values["poll"], values["step"]
    if poll_id and poll_id.startswith(PREPARED_LETTER):
        return prepared_card(_("Prepared poll"), await chat.lms.get(PreparedPoll, poll_id))
    if not step:
        return (
            poll_card(chat, await chat.lms.get(LivePoll, poll_id))
            if poll_id
            else await _list(chat, values["page"] or 1)
        )
    if step == "projector":
        if not page_address(chat):
            raise BadValue(
                _(
                    "The projector view needs the web chat. "
                    "Set its address as web_url in cluster.toml, or ask your IT support."
                )
            )
        address = "/".join(filter(None, (f"{page_address(chat)}#projector", poll_id)))
        return card(_("Projector view"), address)
    if not poll_id:
        meant = await _meant_polls(chat, step)
        if not meant:
            raise BadValue(_("Choose the poll in /polls."))
        if len(meant) > 1:
            rows = [poll_row(chat, poll, step) for poll in meant]
            return replace(card(_("Which poll?"), Listing(rows)), refused=True)
        poll_id = meant[0].id
    receipt = await take_step(chat, poll_id, step)
    return as_saved(poll_card(chat, receipt.item, is_new=receipt.item.id != poll_id), receipt)


async def _meant_polls(chat: Chat, step: str) -> list[LivePoll]:
    """The polls that a step without an id can mean. A lecture of the whole class goes before the sections,
    whose polls may be those of other staff."""
    polls = await chat.lms.latest_polls(SEARCHED_POLLS, await chosen_sections(chat, None))
    if step == "close":
        meant = [poll for poll in polls if poll.open]
    else:
        newest_by_section = {poll.section: poll for poll in reversed(polls)}
        since = chat.calendar.now() - DISCUSSION_TIME
        meant = [poll for poll in newest_by_section.values() if poll.closes_at > since]
    of_class = [poll for poll in meant if not poll.section]
    if of_class and (of_class[0].open or of_class[0] is polls[0]):
        return of_class
    return meant or polls[:1]


async def _list(chat: Chat, page: int) -> Reply:
    part = ListSlice((page - 1) * PAGE_ITEMS, PAGE_ITEMS)
    asked = await chat.lms.get_part(LivePoll, replace(part, newest_first=True))
    prepared = await chat.lms.get_part(PreparedPoll, part, sections=await chosen_sections(chat, None))
    longest = max(asked.total, prepared.total)
    return card(
        _("Polls") if longest else _("There are no polls yet."),
        Listing([poll_row(chat, poll) for poll in asked.items]),
        Listing([prepared_row(poll) for poll in prepared.items], _("Prepared")),
        buttons=[menu_button("poll"), menu_button("attendance")],
        pager=pager_buttons(page, page * PAGE_ITEMS < longest, "polls"),
    ).at("polls")
