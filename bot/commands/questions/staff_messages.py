"""/message: staff begin a private thread with one student, or with each of several."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.sections import chosen_sections
from bot.arguments.student_lists import STUDENT_LIST, names_of
from bot.arguments.timely_work import on_open_work
from bot.chat import Chat
from bot.client import LmsError, NewStaffMessage, User
from bot.commands.questions import router
from bot.commands.questions.personal_threads import message_readers
from bot.commands.questions.thread_lists import SENT, view_button
from bot.commands.questions.threads import typed_text
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import MAY_ANNOUNCE, STAFF
from bot.core.declarations.understanding import Addressee
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.core.richtext import bold
from bot.replies import button, card, saved_card
from bot.replies.disabled_students import message_not_read
from bot.replies.student_actions import name_lines, name_or_count
from protos.limits import POST_CHARACTERS_MAX


class FromOverview(TypedDict):
    outstanding: str | None


async def _outstanding_students(chat: Chat, values: FromOverview) -> str | None:
    """The overview is drawn after most events, so it leaves reading the whole list to its button."""
    if not values["outstanding"]:
        return None
    lms = chat.lms.in_sections(await chosen_sections(chat, None))
    students = await lms.get_all(
        User, enabled_role="student", without_work=values["outstanding"], with_zeros=True
    )
    return ",".join(student.username for student in students) or None


class MessageArgs(FromOverview):
    students: list[str]
    text: str


async def _check_recipients(chat: Chat, students: list[str]) -> None:
    """An assistant learns that the nodes would refuse it before writing the text."""
    await names_of(chat, students)
    if chat.roles & MAY_ANNOUNCE:
        return
    try:
        await chat.lms.previewing.post(chat.request_id, NewStaffMessage(usernames=students, text="…"))
    except LmsError as error:
        if error.reason != "NOT_OWN_SECTIONS":
            raise
        raise BadValue(str(error.message)) from error


async def preview_message(chat: Chat, values: MessageArgs) -> Reply:
    names = await names_of(chat, values["students"])
    return card(
        _("Send this to {students}?", students=name_or_count(names)),
        typed_text(values["text"]),
        *name_lines(names),
        *map(bold, message_not_read(await chat.lms.get_for(User, names))),
        *([_("Each gets a thread of their own, and does not see the others.")] if len(names) > 1 else []),
        message_readers(
            _("that student") if len(names) > 1 else name_or_count(names),
            with_assistants=Role.ASSISTANT in chat.roles,
        ),
    )


@router.command(
    "message",
    N_("write privately to one student or several"),
    "/message ada,linus Please come to my office hours.",
    STAFF,
    replace(STUDENT_LIST, check=_check_recipients, known=_outstanding_students),
    replace(
        arguments.text_arg("text", N_("What is your message?"), POST_CHARACTERS_MAX, label=N_("Message")),
        grows_on_card=True,
    ),
    ButtonOption("outstanding", arguments.item_id("A")),
    confirm=Confirmation(preview_message, label=N_("Send")),
    label=N_("Write to students"),
    title=N_("Private message"),
    recipient=lambda words, item: _("Private message"),
    sentence_fit=on_open_work,
    writes_to=Addressee.STUDENT | Addressee.STUDENTS,
)
async def send_message(chat: Chat, values: MessageArgs) -> Reply:
    names = await names_of(chat, values["students"])
    receipt = await chat.lms.post(
        chat.request_id, NewStaffMessage(usernames=values["students"], text=values["text"])
    )
    opens = (
        button(_("Open the conversation"), "questions", receipt.item) if receipt.item else view_button(SENT)
    )
    return saved_card(
        receipt,
        _("Sent to {students}", students=name_or_count(names)),
        _("You will be notified of replies."),
        buttons=[opens],
    )
