"""/followup: replies in a thread, or hands a question from the tutor to the instructors."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace

from bot import arguments
from bot.chat import Chat
from bot.client import File, Handover, LmsError, NewReply, Receipt, Thread
from bot.commands.questions import personal_threads, router
from bot.commands.questions.ask import WITH_EARLIER, sent_lines
from bot.commands.questions.attachments import (
    FILES,
    ONLY_TEXT,
    anonymous_file_lines,
    without_text,
)
from bot.commands.questions.class_threads import preview_reply, send_reply
from bot.commands.questions.earlier_messages import (
    ALONE,
    WITH_CONVERSATION,
    alone_button,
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
from bot.commands.questions.suggestions import before_handover
from bot.commands.questions.thread_lists import as_choices, label_of
from bot.content.files.photos import upload_anonymously
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg, Choice, Words
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.listeners import Listener, with_item
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import STUDENTS
from bot.core.errors import ignoring, unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import FileRef, Reply
from bot.core.richtext import quote
from bot.core.turn import repeatable
from bot.replies import button, card, saved_card
from protos.limits import FILES_MAX, POST_CHARACTERS_MAX

_WITH_EARLIER_FILES, _WITHOUT_EARLIER_FILES = "with_earlier_files", "without_earlier_files"
_ALONE_WITH_FILES = "alone_with_files"
"""The bases of a follow-up: whether the student has agreed to send the files that the tutor was sent."""


async def _own_choices(chat: Chat, values: object) -> list[Choice]:
    if not (threads := await read_latest(chat)):
        raise BadValue(_("You have no questions yet. To start, use /ask."))
    return as_choices(threads)


class _UntilClosed(Listener):
    async def why_ended(self, chat: Chat, words: Words) -> str:
        thread = await chat.lms.get(Thread, words["question"])
        if thread.started_for_class and thread.closed and not thread.may_reply:
            return _("{question} is closed. Ask a new question.", question=label_of(thread))
        return ""


def _follow_up_text(words: str) -> str:
    """An empty text (`""`) hands the question to the instructors."""
    return words and arguments.bounded(POST_CHARACTERS_MAX)(words)


class FollowUpArgs(Prepared):
    question: str
    text: str
    files: tuple[FileRef, ...]


async def _files_sent_to_tutor(chat: Chat, values: FollowUpArgs) -> list[FileRef]:
    """The files of a conversation with the tutor, up to this question, that were not handed over yet: the
    latest ones that fit into one message with the new files."""
    files: list[FileRef] = []
    for kept_id, attached in repeatable.kept_files(chat).items():
        try:
            thread, asked = await asyncio.gather(
                chat.lms.tutor_turn(values["question"]), chat.lms.tutor_turn(kept_id)
            )
        except LmsError as error:
            if error.code != "NOT_FOUND":
                raise
            continue
        # A turn has no id.
        turns = {(turn.text, turn.answer.answered_at) for turn in thread.tutor.earlier}
        is_earlier_turn = any((asked.question.text, each.posted_at) in turns for each in asked.answers)
        if (asked.id == thread.id or is_earlier_turn) and not (thread.follow_ups or asked.follow_ups):
            files += attached
    files = [file for file in dict.fromkeys(files) if file not in values["files"]]
    excess = len(files) + len(values["files"]) - FILES_MAX
    return files[max(0, excess) :]


async def _thread_of_reply(chat: Chat, values: FollowUpArgs) -> Thread | None:
    """Returns None for a question that only the tutor has. Its write says why a thread takes no reply."""
    with ignoring("NOT_FOUND"):
        thread = await chat.lms.get(Thread, values["question"])
        if thread.started_in_private and not (thread.may_reply or thread.tutor.is_about_feedback):
            raise BadValue(_("{item} belongs to a past term and cannot be changed.", item=label_of(thread)))
        is_reply = thread.with_instructors and values["text"] and thread.may_reply
        return thread if is_reply or thread.started_for_class else None
    return None


async def preview_follow_up(chat: Chat, values: FollowUpArgs) -> Card | NoCard | Reply | None:
    """Every hand-over passes here, so each of its buttons shows the earlier messages, and offers the files
    that the tutor was sent."""
    if thread := await _thread_of_reply(chat, values):
        return await preview_reply(chat, thread, values)
    if (thread := await own_question(chat, values["question"])) is None:
        return None
    earlier, earlier_files = earlier_lines(thread), await _files_sent_to_tutor(chat, values)
    # The tutor may yet take it for a later turn, whose earlier messages no card has shown.
    is_waiting = not (thread.answers or thread.with_instructors)
    if not (values["files"] or earlier_files):
        return await handover_card(chat, thread, values["text"])
    words = quote(values["text"] or thread.question.text)
    without = _("Send only the new attachments") if values["files"] else _("Send without the attachments")
    with_files, without_files = (
        (_ALONE_WITH_FILES, ALONE) if is_waiting else (_WITH_EARLIER_FILES, _WITHOUT_EARLIER_FILES)
    )
    shown = card(
        _("Send this to the instructors without your name?"),
        words,
        *anonymous_file_lines([*earlier_files, *values["files"]]),
        *earlier,
        *await before_handover(chat, thread),
        buttons=[
            *([repeatable.again(chat, without, without_files)] if earlier_files else []),
            *([alone_button(chat)] if earlier else []),
        ],
    )
    return Card(shown, with_files if earlier_files else without_files)


@router.command(
    "followup",
    N_("reply in a thread, or pass a question to the instructors"),
    "/followup Q1 And if two of them campaign at once?",
    STUDENTS,
    Arg(
        "question",
        WHICH_QUESTION,
        parse=QUESTION_ID,
        choices=_own_choices,
        meaning=Meaning(Sort.ITEM, letters="Q", is_last_question=True),
    ),
    TextArg("text", N_("What do you want to add?"), parse=_follow_up_text, choices=without_text),
    FILES,
    confirm=Confirmation(
        preview_follow_up,
        when=N_(
            "Asks for confirmation before it sends files or earlier messages, or if there are similar "
            "threads."
        ),
        label=N_("Send"),
    ),
    listener=_UntilClosed(),
    lists=("questions", "faq"),
    recipient=with_item(lambda item: _("Reply to {item}", item=item)),
    title=N_("Reply"),
)
async def send_follow_up(chat: Chat, values: FollowUpArgs) -> Reply:
    if thread := await _thread_of_reply(chat, values):
        return await send_reply(chat, thread, values)
    is_agreed = values.get(PREPARED) in {_WITH_EARLIER_FILES, _ALONE_WITH_FILES}
    has_seen_earlier = values.get(PREPARED) in {
        WITH_CONVERSATION,
        _WITH_EARLIER_FILES,
        _WITHOUT_EARLIER_FILES,
    }
    earlier_files = await _files_sent_to_tutor(chat, values) if is_agreed else []
    files = await upload_anonymously(chat, [*earlier_files, *values["files"]])
    async with explaining_not_own(chat, values["question"]):
        receipt = await chat.lms.post(
            chat.request_id,
            NewReply(
                thread_id=values["question"],
                text=values["text"],
                files=files,
                handover=Handover(with_earlier=has_seen_earlier),
            ),
        )
    sent = await _handed_over_card(chat, receipt, values["text"], files)
    return replace(sent, on_reply=f"followup:{receipt.item}")


async def _handed_over_card(chat: Chat, receipt: Receipt[str], text: str, files: Sequence[File]) -> Reply:
    """The card is shorter if the question cannot be read now."""
    thread = await unless_failed(chat.lms.tutor_turn(receipt.item))
    headline = _(
        "Sent to the instructors: {query}", query=thread.label if thread else phrases.item_label(receipt.item)
    )
    added = [quote(text)] if text else []
    opens = button(phrases.open_item(receipt.item), "questions", receipt.item)
    if thread is None or not thread.follow_ups:
        return saved_card(receipt, headline, *added, *sent_lines(files), buttons=[opens])
    return saved_card(
        receipt,
        headline,
        *added,
        *((WITH_EARLIER,) if thread.tutor.continues else ()),
        *sent_lines(thread.follow_ups[-1].files),
        *((ONLY_TEXT,) if _hands_over_without_files(thread) else ()),
        buttons=[opens, *personal_threads.withdrawal_buttons(thread)],
    )


def _hands_over_without_files(thread: Thread) -> bool:
    """The conversation may have had files that this chat does not know, or has forgotten."""
    first, *later = thread.follow_ups
    return not (first.files or later)
