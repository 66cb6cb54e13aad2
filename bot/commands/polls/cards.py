"""The cards, rows and buttons of polls for staff, which the chat and the place share."""

from typing import Literal

from bot.chat import Chat
from bot.client import LivePoll, PreparedPoll
from bot.commands.routing import menu_button
from bot.content.polls import poll_text, vote_count, with_choices
from bot.content.quiz_formats.display import question_title
from bot.core.blocks import Badge, Row, Tone, facts
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.replies import PAGE, button, card
from bot.replies.links import browser_link

Step = Literal["close", "again", "answer", "next", "code", "nocode"]


def steps_of(poll: LivePoll) -> dict[Step, str]:
    """What staff can do next, with the labels of the buttons."""
    steps: dict[Step, str] = {"close": _("Close the poll")} if poll.open else {"again": _("Ask again")}
    if poll.hides_answer and not poll.open:
        steps["answer"] = _("Show the answer")
    if poll.next_question and not poll.open:
        steps["next"] = _("Next question")
    if poll.has_code:
        steps["nocode"] = _("Turn off the room code")
    elif poll.open:
        steps["code"] = _("Require a room code")
    return steps


def page_address(chat: Chat) -> str:
    """Empty if the course has no web chat."""
    return browser_link(chat, "code").partition("#")[0]


def projector_button(*room: str) -> Button:
    return button(_("Projector view"), "polls", *room, "projector")


def poll_card(chat: Chat, poll: LivePoll, *, is_new: bool = False) -> Reply:
    """A message outlasts the poll, so it never says that the poll is open. A page shows the place instead."""
    steps = steps_of(poll).items() if poll.lecture_id else ()
    buttons = [button(label, "polls", f"{PAGE.name}=1", poll.id, step).as_choice for step, label in steps]
    if poll.open:
        buttons.append(button(_("Count the votes"), "polls", f"{PAGE.name}=1", poll.id))
    if page_address(chat):
        buttons.insert(0, projector_button(poll.id).primary)
    counted = f"{_('Poll') if poll.open else _('Result of the poll')} · {vote_count(poll)}"
    return card(
        _("Started the poll") if is_new else counted,
        poll_text(poll),
        facts((_("Section"), poll.section), (_("Room code"), poll.code)),
        buttons=buttons,
    ).at("polls", poll.id)


def poll_row(chat: Chat, poll: LivePoll, *step: str) -> Row:
    title = question_title(poll.question)
    return Row(
        title,
        [poll.section, vote_count(poll)],
        None if poll.open else chat.calendar.when(poll.closes_at),
        Badge(_("open"), Tone.NEW) if poll.open else None,
        button=button(
            f"{poll.section}: {title}" if step and poll.section else title, "polls", poll.id, *step
        ),
    )


def open_button(poll: PreparedPoll, *options: str) -> Button:
    return button(_("Open the poll"), "poll", f"prepared={poll.id}", *options)


def change_buttons(poll: PreparedPoll) -> list[Button]:
    return [menu_button("changepoll", poll.id), menu_button("removepoll", poll.id)] if poll.changeable else []


def prepared_buttons(poll: PreparedPoll, *options: str) -> list[Button]:
    return [open_button(poll, *options).primary, *change_buttons(poll)]


def prepared_card(headline: str, poll: PreparedPoll) -> Reply:
    return card(headline, with_choices(poll.question), buttons=prepared_buttons(poll)).at("polls", poll.id)


def prepared_row(poll: PreparedPoll, *options: str) -> Row:
    title = question_title(poll.question)
    return Row(title, button=button(title, "polls", *options, poll.id))
