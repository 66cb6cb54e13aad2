"""/personal: a personal matter for the instructors, under the student's name."""

from __future__ import annotations

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Query, Receipt, Recipient, ThreadAudience
from bot.commands.questions import router
from bot.commands.questions.attachments import FILES, file_lines, without_text
from bot.commands.questions.personal_threads import message_lines, readers, thread_button, withdrawal_buttons
from bot.core.command import STUDENTS, Arg
from bot.core.i18n import N_, _
from bot.core.messages import FileRef, Reply
from bot.core.richtext import quote
from bot.replies import (
    button,
    card,
    saved_card,
    upload_files,
)
from protos.limits import QUESTION_CHARACTERS_MAX

TEXT = Arg(
    "text",
    N_("What do you want to tell the instructors? It goes under your name."),
    parse=arguments.bounded(QUESTION_CHARACTERS_MAX),
    rest=True,
    grows_on_card=True,
)


class PersonalArgs(TypedDict):
    text: str
    files: tuple[FileRef, ...]


async def preview_personal(chat: Chat, values: PersonalArgs) -> Reply:
    # Without the name, a personal matter still stays out of the FAQ.
    anonymous = {"to": Recipient.INSTRUCTOR.value, "anon": "anon", "question": values["text"]}
    return card(
        _("Send this to the instructors under your name?"),
        quote(values["text"]),
        *file_lines(values["files"]),
        readers(asks_for_time=False),
        buttons=[chat.instead(_("Remove my name"), "ask", anonymous)],
    )


@router.command(
    "personal",
    N_("write to the instructors under your name"),
    "/personal I am in hospital and will miss this week.",
    STUDENTS,
    replace(TEXT, choices=without_text),
    FILES,
    confirm=preview_personal,
    confirm_label=N_("Send"),
    takes_any_text=True,
    label=N_("Write to an instructor"),
    recipient=lambda words, item: _("To the instructors, under your name"),
)
async def send_personal(chat: Chat, values: PersonalArgs) -> Reply:
    files = await upload_files(chat, values["files"])
    receipt = await chat.lms.start_thread(
        chat.request_id, values["text"], ThreadAudience.INSTRUCTORS, files=files
    )
    sent = saved_card(
        receipt,
        _("Sent to the instructors under your name"),
        quote(values["text"]),
        *file_lines(files),
        _("You will be notified when it is answered."),
        buttons=[
            button(_("Open the conversation"), "questions", receipt.item),
            button(_("Withdraw the message"), "resolve", receipt.item).dangerous,
        ],
    )
    return replace(sent, on_reply=f"followup:{receipt.item}")


def sent_card(chat: Chat, receipt: Receipt[Query]) -> Reply:
    """The receipt of a request for more time. A reply to it is a follow-up."""
    query = receipt.item
    sent = saved_card(
        receipt,
        _("Sent to the instructors under your name"),
        *message_lines(query, chat.calendar),
        _("Your due date stays the same until the request is granted. You will be notified of the decision."),
        buttons=[thread_button(query), *withdrawal_buttons(query)],
    )
    return replace(sent, on_reply=f"followup:{query.id}")
