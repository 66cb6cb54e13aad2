"""A student's vote: /vote and its notification, and the actions of the page."""

from dataclasses import dataclass, replace
from string import ascii_lowercase
from typing import Annotated, TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Event, LivePoll, LmsError, NewVote, OwnVote
from bot.commands.polls import router
from bot.commands.quizzes.saving import parse_answer
from bot.commands.routing import Notice
from bot.content.polls import PollView, poll_text, poll_view, shown_bars, shown_until, vote_count
from bot.content.quiz_formats.display import choice_buttons, excerpt
from bot.content.quiz_formats.pictures import picture_files
from bot.core.bad_values import BadValue
from bot.core.dates import Calendar
from bot.core.declarations.actions import Nothing
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Option, Words
from bot.core.declarations.listeners import Listener
from bot.core.declarations.roles import SIGNED_IN, STUDENTS
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, lines, plain
from bot.replies import as_saved, button, card, in_rows
from protos import lms_pb2 as lms
from protos.limits import QUIZ_TEXT_CHARACTERS_MAX

POLL_ID = arguments.item_id("L")
CODE_DIGITS = 4
BUTTONS_IN_ROW = 6
SEARCHED_POLLS = 5
CLOCK_ERROR_SECONDS = 2.0
"""Telegram's dates are whole seconds, and come from another clock than the close of a poll."""
_TAKES_CODE = "vote:asked=code"


def _room_code(word: str) -> str:
    digits = "".join(word.split())
    if not (len(digits) == CODE_DIGITS and digits.isascii() and digits.isdecimal()):
        raise BadValue(_("The room code has four digits."))
    return digits


def vote_buttons(poll: LivePoll) -> tuple[tuple[Button, ...], ...]:
    return in_rows(choice_buttons(poll.question, f"vote:poll={poll.id}"), BUTTONS_IN_ROW)


def _ballot(poll: LivePoll) -> Text:
    question = poll.question
    if question.choices:
        return lines(poll_text(poll), *([_("Choose all that apply.")] if question.choose_all else []))
    unit = [_("Type a number in {unit}.", unit=question.unit)] if question.unit else []
    return lines(poll_text(poll), *unit, _("Type /vote and your answer."))


@router.notification(LivePoll, lms.EVENT_KIND_POLL_OPENED)
def poll_opened(event: Event, poll: LivePoll, calendar: Calendar) -> Notice | None:
    if not poll.open:
        return None
    more = button(
        _("Picture and result") if poll.question.pictures else _("Result"), "vote", f"poll={poll.id}"
    )
    return Notice(_("Poll"), _ballot(poll), (*vote_buttons(poll), (more,)), on_reply=f"vote:poll={poll.id}")


async def _meant_poll(chat: Chat) -> LivePoll | None:
    """The newest poll that was open when the message was sent, or else the last one. So a vote that has
    waited never counts for the next question."""
    polls, sent_at = await chat.lms.latest_polls(SEARCHED_POLLS), chat.incoming.first_sent_at
    open_by_section = {}
    for poll in polls:  # a section has one open poll at a time, so the older one takes the place of a newer
        if poll.open or 0 < sent_at < poll.closes_at.timestamp() - CLOCK_ERROR_SECONDS:
            open_by_section[poll.section] = poll
    return next(iter(open_by_section.values() or polls), None)


class _RoomCodes(Listener):
    async def why_ended(self, chat: Chat, words: Words) -> str:
        poll = await _meant_poll(chat)
        return "" if poll and chat.calendar.now() < shown_until(poll) else _("This poll has closed.")

    async def claims_line(self, chat: Chat, line: str) -> str:
        """Students type the code when they see it, also unasked. While a poll takes typed answers, the digits
        may be one."""
        if chat.role is not Role.STUDENT or len(line) != CODE_DIGITS or not line.isdecimal():
            return ""
        poll = await unless_failed(_meant_poll(chat))
        if poll is None or not poll.has_code or (poll.open and not poll.question.choices):
            return ""
        return _TAKES_CODE if chat.calendar.now() < shown_until(poll) else ""


class VoteArgs(TypedDict):
    poll: str | None
    code: str | None
    asked: str | None
    answer: str | None


@router.command(
    "vote",
    N_("answer the poll of the lecture"),
    "/vote b",
    STUDENTS,
    # An answer can look like an id, as the cache L2 does.
    ButtonOption("poll", POLL_ID),
    Option("code", N_("Which code is shown in the room?"), _room_code),
    ButtonOption("asked", arguments.one_of("code")),
    arguments.text_arg("answer", N_("What is your answer?"), QUIZ_TEXT_CHARACTERS_MAX, required=False),
    listener=_RoomCodes(),
    for_sender=True,
    aside=True,
    title=N_("Poll"),
)
async def vote(chat: Chat, values: VoteArgs) -> Reply:
    words, code = values["answer"] or "", values["code"] or ""
    if values["asked"]:
        words, code = "", _room_code(words)
    if chat.role is Role.GROUP:
        return await _vote_in_group(chat, values["poll"], words)
    poll = await (chat.lms.get(LivePoll, values["poll"]) if values["poll"] else _meant_poll(chat))
    if poll is None:
        raise BadValue(_("No poll is open."))
    if not (words or code):
        return await _show(chat, poll)
    try:
        receipt = await chat.lms.post(chat.request_id, _new_vote(chat, poll, words, code))
    except LmsError as error:
        if error.reason != "POLL_CLOSED":
            raise
        closed = Reply(plain(error.message), notice=True, refused=True)
        return closed.ending_question() if code else closed
    own, said = receipt.item.own or OwnVote(), [_own_answer(receipt.item)] if words else []
    if own.needs_code:
        said += [_("That is not the room code.")] if code else []
        return Reply(lines(*said, _("To be marked present, type the room code."))).answered_by(_TAKES_CODE)
    if own.present or not said:
        said.append(_("You are marked present.") if own.present else _("Staff have entered your attendance."))
    saved = as_saved(Reply(lines(*said), notice=True), receipt)
    return saved.ending_question() if code else saved


def _new_vote(chat: Chat, poll: LivePoll, words: str, code: str = "") -> NewVote:
    choices, number, text = parse_answer(poll.question, words) if words else ((), "", "")
    return NewVote(
        poll_id=poll.id,
        choices=choices,
        number=number,
        text=text,
        code=code,
        toggle=bool(chat.incoming.press),
    )


def _own_answer(poll: LivePoll) -> str:
    if poll.own is None or (answer := poll.own.answer) is None:
        return _("You have not voted.")
    letters = " ".join(ascii_lowercase[at] for at in answer.choices)
    return _("Your vote: {answer}", answer=letters or answer.number or excerpt(answer.text))


async def _show(chat: Chat, poll: LivePoll) -> Reply:
    files = await picture_files(chat.lms, poll.id, poll.question)
    if not poll.open:
        headline = f"{_('Result of the poll')} · {vote_count(poll)}"
        return card(headline, poll_text(poll), _own_answer(poll), files=files)
    if chat.incoming.pressed_on and not (files or chat.incoming.draws_blocks):
        return Reply(lines(_("The result comes when the poll closes."), _own_answer(poll)), notice=True)
    shown = card(_("Poll"), _ballot(poll), _own_answer(poll), files=files)
    return replace(shown, buttons=vote_buttons(poll), on_reply=f"vote:poll={poll.id}")


async def _vote_in_group(chat: Chat, poll_id: str | None, words: str) -> Reply:
    """Only the student who has pressed the button sees the reply."""
    if not (chat.sender and chat.incoming.press and poll_id and words):
        raise BadValue(_("Vote with the buttons below a question, or in the private chat with me."))
    student = chat.client.as_user(chat.sender.token)
    try:
        poll = (
            await student.post(chat.request_id, _new_vote(chat, await student.get(LivePoll, poll_id), words))
        ).item
    except LmsError as error:
        # The end of the student's session must not unlink the group.
        return Reply(plain(error.message), notice=True, refused=True)
    # The right ones of several choices would be given away after the first.
    marks = not poll.question.choose_all
    shares = (
        f"{letter} {bar.percent}%{' ✓' if bar.is_right and marks else ''}"
        for letter, bar in zip(ascii_lowercase, shown_bars(poll), strict=False)
    )
    return Reply(lines(_own_answer(poll), " · ".join(shares)), notice=True)


@dataclass(frozen=True, slots=True)
class Ballot:
    poll: PollView | None = None
    own: OwnVote | None = None


@router.query("current_poll", SIGNED_IN)
async def current_poll(chat: Chat, request: Nothing) -> Ballot:
    """For a page that was not open when the poll began."""
    poll = await chat.lms.latest_poll() if chat.role is Role.STUDENT else None
    if poll and (poll.open or (poll.own and poll.own.needs_code and chat.calendar.now() < shown_until(poll))):
        return Ballot(poll_view(poll), poll.own)
    return Ballot()


@dataclass(frozen=True, slots=True)
class CastVote:
    poll: Annotated[str, POLL_ID]
    choice: int | None = None
    """If several are allowed, it is added or removed."""
    words: str = ""
    code: str = ""


@router.action("vote", STUDENTS, is_field=True)
async def cast_vote(chat: Chat, request: CastVote) -> Ballot:
    """A tap costs one write and no read."""
    code, choices = (
        request.code and _room_code(request.code),
        [] if request.choice is None else [request.choice],
    )
    new = NewVote(poll_id=request.poll, choices=choices, toggle=True, code=code)
    if request.words:
        new = _new_vote(chat, await chat.lms.get(LivePoll, request.poll), request.words, code)
    poll = (await chat.lms.post(chat.request_id, new)).item
    return Ballot(poll_view(poll), poll.own)
