"""/personal: a personal matter or a comment on handed-in work, under the student's name."""

from collections.abc import Mapping
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, NewThread, Recipient, Submission, ThreadAudience
from bot.commands.questions import router
from bot.commands.questions.attachments import FILES, file_lines, without_text
from bot.commands.questions.personal_threads import readers, thread_button
from bot.core import phrases
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import STUDENTS
from bot.core.declarations.understanding import Addressee
from bot.core.i18n import N_, _
from bot.core.messages import Button, FileRef, Reply
from bot.core.richtext import quote
from bot.core.turn import repeatable
from bot.replies import (
    button,
    card,
    saved_card,
    upload_files,
)
from protos.limits import POST_CHARACTERS_MAX

TEXT = TextArg(
    "text",
    N_("What do you want to tell the instructors? It goes under your name."),
    parse=arguments.bounded(POST_CHARACTERS_MAX),
    grows_on_card=True,
    is_personal=True,
)


class PersonalArgs(TypedDict):
    text: str
    files: tuple[FileRef, ...]
    submission: str | None


def comment_button(work: Submission) -> Button:
    return button(_("Comment on my work"), "personal", f"submission={work.id}")


async def _text_and_subject(chat: Chat, values: PersonalArgs) -> tuple[str, str]:
    """A comment names the work in its text, which every list and notification shows."""
    if not values["submission"]:
        return values["text"], ""
    work = await chat.lms.get(Submission, values["submission"])
    assignment = await chat.lms.get(Assignment, work.assignment_id)
    title = _("{work} (attempt {attempt})", work=assignment.title, attempt=work.attempt)
    return f"{title}: {values['text']}", assignment.id


def _recipient(words: Mapping[str, str], _item: str) -> str:
    if work_id := words.get("submission"):
        return _("Private comment on {work}", work=phrases.item_label(work_id))
    return _("To the instructors, under your name")


async def preview_personal(chat: Chat, values: PersonalArgs) -> Reply:
    # Without the name, a personal matter still stays out of the FAQ.
    anonymous = {"to": Recipient.INSTRUCTOR.value, "anon": "anon", "question": values["text"]}
    text, subject_id = await _text_and_subject(chat, values)
    return card(
        _("Send this to the instructors under your name?"),
        quote(text),
        *file_lines(values["files"]),
        readers(asks_for_time=False),
        buttons=[] if subject_id else [repeatable.instead(chat, _("Remove my name"), "ask", anonymous)],
    )


@router.command(
    "personal",
    N_("write to the instructors under your name"),
    "/personal I am in hospital and will miss this week.",
    STUDENTS,
    replace(TEXT, choices=without_text),
    FILES,
    ButtonOption("submission", arguments.item_id("S")),
    confirm=Confirmation(preview_personal, label=N_("Send")),
    label=N_("Write to an instructor"),
    recipient=_recipient,
    writes_to=Addressee.OTHERS,
)
async def send_personal(chat: Chat, values: PersonalArgs) -> Reply:
    text, subject_id = await _text_and_subject(chat, values)
    files = await upload_files(chat, values["files"])
    receipt = await chat.lms.post(
        chat.request_id,
        NewThread(text=text, audience=ThreadAudience.INSTRUCTORS, subject_id=subject_id, files=files),
    )
    sent = saved_card(
        receipt,
        _("Sent to the instructors under your name"),
        quote(text),
        *file_lines(files),
        _("You will be notified when it is answered."),
        buttons=[
            thread_button(receipt.item),
            button(_("Withdraw the message"), "resolve", receipt.item).dangerous,
        ],
    )
    return replace(sent, on_reply=f"followup:{receipt.item}")
