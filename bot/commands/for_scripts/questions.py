"""/ask, /answer, /resolve and the threads, for scripts."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import File, Spelling, Thread
from bot.commands.for_scripts import scripts
from bot.commands.for_scripts.translations import with_card
from bot.commands.grading.grades import ResolveArgs, ask_before_reply
from bot.commands.questions import suggestions
from bot.commands.questions.ask import find_study, suggestions_before_asking
from bot.commands.questions.class_threads import Posting, reply_needs_card
from bot.commands.questions.corrections import notification_buttons
from bot.commands.questions.inbox import AnswerContent, answer_needs_card
from bot.commands.questions.study import both_ways
from bot.commands.questions.threads import replies_per_page
from bot.content.files.photos import upload_anonymously, upload_anonymously_for_staff
from bot.content.study.requests import StudyQuestion
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.messages import Button, FileRef, LineBelow, Reply
from bot.core.richtext import Content
from protos.tutor_index import abridged


@scripts.instead_of(suggestions_before_asking)
async def _only_answered_threads(chat: Chat, question: str) -> list[Content]:
    """/ask has no card for an unanswered thread, or for the tutor's passage unless a sentence began it."""
    similar = suggestions.similar_rows(chat, question)
    if chat.began_plainly:
        rows, passage = await asyncio.gather(similar, suggestions.tutor_passage(chat, question))
    else:
        rows, passage = await similar, None
    return suggestions.as_suggestions(chat, [row for row in rows if row.body], passage)


@scripts.instead_of(suggestions.similar_ids_of_class)
async def _only_entries_of_the_faq(chat: Chat, question: str) -> list[str]:
    """A script expects a card only for nearly the same question, as the FAQ's search finds it."""
    search = chat.lms.faq(abridged(question), limit=suggestions.SIMILAR_MAX)
    return [each.id for each in await suggestions.in_time(search) or ()]


@scripts.instead_of(suggestions.before_handover)
async def _no_similar_threads_before_handover(chat: Chat, thread: Thread) -> list[Content]:
    return []


@scripts.instead_of(both_ways)
async def _tutor_does_not_ask_back(chat: Chat, thread: Thread) -> Reply | None:
    """The reply to /ask is the tutor's answer. A sentence may get a choice instead."""
    return await both_ways.for_people(chat, thread) if chat.began_plainly else None


@scripts.instead_of(find_study)
async def _question_keeps_its_text(
    chat: Chat, typed: str, read: Spelling
) -> tuple[StudyQuestion | Reply, Spelling] | None:
    """A program that sends /ask relies on a stored question with its own text."""
    opened_id = chat.opened_id  # a choice of tasks opens its assignment
    found = await find_study.for_people(chat, typed, read)
    if found is None or chat.began_plainly:
        return found
    study, spelling = found
    if isinstance(study, Reply):
        chat.opened_id = opened_id
        return None
    return replace(study, text=""), spelling


@scripts.instead_of(upload_anonymously_for_staff)
async def _any_file_may_be_attached(chat: Chat, files: Sequence[FileRef]) -> tuple[File, ...]:
    return await upload_anonymously(chat, files, takes_any_file=True)


@scripts.instead_of(notification_buttons)
def _edit_has_only_confirm_and_cancel(chat: Chat, *, is_silent: bool) -> list[Button]:
    return []


@scripts.instead_of(replies_per_page)
def _private_thread_has_one_page(chat: Chat, thread: Thread) -> int:
    return len(thread.posts) if thread.started_in_private else replies_per_page.for_people(chat, thread)


@scripts.reply
async def _line_below_thread_is_no_reply(chat: Chat, dialog: Dialog, reply: Reply) -> Reply:
    return replace(reply, line_below=LineBelow.UNRELATED) if reply.line_below is LineBelow.ALLOWED else reply


# A script gets no card only because the student is disabled and will not read its text.


@scripts.instead_of(reply_needs_card)
def _reply_to_disabled_student(chat: Chat, thread: Thread, values: Posting) -> bool:
    return reply_needs_card.for_people(chat, replace(thread, student_disabled=False), values)


@scripts.instead_of(answer_needs_card)
def _answer_to_disabled_student(chat: Chat, thread: Thread, values: AnswerContent) -> bool:
    return answer_needs_card.for_people(chat, replace(thread, student_disabled=False), values)


@scripts.command("resolve")
def _ask_only_about_unreleased_grade(command: Command) -> Command:
    async def confirm(chat: Chat, values: ResolveArgs) -> Reply | None:
        card = await ask_before_reply(chat, values)
        offers_release = card is not None and card.buttons
        return card if offers_release else None

    return with_card(command, confirm)
