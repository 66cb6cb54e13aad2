"""/questions, and the choice of a question in other commands."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import PAGE_SIZE, FaqEntry, LmsError, NewThreadMark, Thread, ThreadAudience
from bot.commands.questions import personal_threads, router
from bot.commands.questions.thread_lists import (
    WITH_TUTOR,
    as_choices,
    label_of,
    parse_view,
    pause_note,
    read_view,
    view_card,
)
from bot.commands.questions.threads import thread_card
from bot.core import phrases
from bot.core.bad_values import NotThisArgument
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.args import Arg, Choice, Option
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.core.richtext import code, join
from bot.replies import (
    PAGE,
    WORD_SEARCH,
    button,
    card,
    file_card,
    files_or_buttons,
)

WHICH_QUESTION = N_("Which question?")
QUESTION_ID = arguments.item_id("Q")


def _id_before_words(word: str) -> str:
    """A word such as "x86" begins a search. A number alone is refused as a mistyped id."""
    if not arguments.plain_id(word).removeprefix("Q").isdecimal():
        raise NotThisArgument(phrases.not_an_id(word, "Q1"))
    return QUESTION_ID(word)


class QuestionsArgs(TypedDict):
    question: str | None
    file: int | None
    page: int | None
    at: int | None
    asker: bool | None
    about: str | None
    search: str | None
    show: str | None
    words: str | None


@router.command(
    "questions",
    N_("list questions and answers"),
    "/questions Q1",
    STUDENTS | STAFF,
    Arg("question", WHICH_QUESTION, parse=_id_before_words, required=False),
    Arg("file", N_("Which file? Its number."), parse=arguments.whole_number(1, 99), required=False),
    PAGE,
    ButtonOption("at", arguments.whole_number(0, 99_999)),
    ButtonOption("asker", arguments.yes_or_no),
    ButtonOption("about", arguments.one_of("answered")),
    WORD_SEARCH,
    Option(
        "show",
        N_("Which threads: all, unread, unanswered, mine, faq, review, tutor, sent, or an id such as A1?"),
        parse_view,
    ),
    TextArg("words", WORD_SEARCH.prompt, parse=WORD_SEARCH.parse, required=False),
    aside=True,
    lists=("questions", "faq"),
    label=N_("Questions"),
)
async def list_questions(chat: Chat, values: QuestionsArgs) -> Reply:
    if values["question"] and values["asker"]:
        thread = await chat.lms.get(Thread, values["question"])
        return card(
            _("Only an administrator can find out who asked, and the audit log records it."),
            join((_("They type this line and a reason:"), code(f"/reveal {thread.id}")), " "),
            buttons=[button(_("Open the question"), "questions", thread.id)],
        )
    if values["question"]:
        return await open_thread(chat, values["question"], values["file"], values["page"], values["at"])
    view, words = values["show"] or WITH_TUTOR, " ".join(filter(None, (values["search"], values["words"])))
    headline = await _is_answered(chat) if values["about"] else ""
    listed = await view_card(chat, view, values["page"], words, headline)
    # The place has neither pages nor this headline, and searches the questions to the tutor separately.
    is_in_chat = view == WITH_TUTOR and (values["page"] or values["about"] or words)
    return replace(listed, place=None) if is_in_chat else listed


async def open_thread(
    chat: Chat, thread_id: str, file: int | None = None, page: int | None = None, post: int | None = None
) -> Reply:
    try:
        thread = await chat.lms.get(Thread, thread_id)
    except LmsError as error:
        if error.reason != "NO_SUCH_ITEM":
            raise
        if not ((paused := await pause_note(chat)) or chat.incoming.press):
            raise
        why = paused or _("You cannot open this thread. It may be private or deleted.")
        raise LmsError(error.code, error.reason, why) from error
    attached = thread.all_files
    if file:
        back = button(_("Open the conversation"), "questions", thread.id)
        return await file_card(chat, thread.id, attached, file, back)
    shown = await thread_card(chat, thread, page, post)
    files, buttons = await files_or_buttons(chat, "questions", thread.id, thread.id, attached)
    if thread.unread and not chat.incoming.draws_blocks:
        await unless_failed(
            chat.lms.post(
                chat.request_id, NewThreadMark(thread_id=thread.id, read=True, read_until=thread.active_at)
            )
        )
    rows = (*((each,) for each in buttons), *shown.buttons)
    address = thread.id if post is None else f"{thread.id}/{post}"
    return replace(shown, files=tuple(files), buttons=rows).at("questions", address)


async def _is_answered(chat: Chat) -> str:
    """Whether an instructor has answered the user's latest thread. A request for more time gets its state:
    "Yes" would read as "granted"."""
    own = [each for each in await read_view(chat, "mine", PAGE_SIZE) if each.own]
    if not own:
        return ""
    thread = max(own, key=lambda each: int(each.id[1:]))
    if (request := thread.time_request) and thread.question.posted_at:
        asked = chat.calendar.relative(thread.question.posted_at)
        return f"{label_of(thread)} ({asked}, {personal_threads.STATES[request.state]})"
    label = phrases.item_label(thread.id, thread.title)
    is_endorsed = thread.endorsed or any(each.endorsed_by for each in thread.answer_details)
    if (thread.answered_by_staff or is_endorsed) and not thread.unanswered:
        return phrases.yes_or_no(True, _("An instructor has answered {query}.", query=label))
    if thread.closed:
        return phrases.yes_or_no(False, _("{query} was closed without an instructor's answer.", query=label))
    if not thread.unanswered and thread.started_for_class:
        return phrases.yes_or_no(False, _("Only classmates have answered {query}.", query=label))
    return phrases.yes_or_no(False, _("{query} still waits for an instructor.", query=label))


async def read_latest(chat: Chat) -> list[Thread]:
    """The threads to choose from: for a student, their own and followed ones."""
    latest = [each for each in await read_view(chat, WITH_TUTOR, 4 * CHOICES_MAX) if not each.excerpt]
    if chat.role is Role.STUDENT:
        latest = [each for each in latest if each.own or each.following] + await read_view(
            chat, "mine", CHOICES_MAX
        )
    return [*{each.id: each for each in latest}.values()][:CHOICES_MAX]


async def latest_questions(chat: Chat, values: object) -> list[Choice]:
    """The latest questions as choices, without personal messages."""
    return as_choices(
        each for each in await read_latest(chat) if each.audience is not ThreadAudience.INSTRUCTORS
    )


@asynccontextmanager
async def explaining_not_own(chat: Chat, query_id: str) -> AsyncIterator[None]:
    """Says why the block did not find a question that the student can see in the FAQ."""
    try:
        yield
    except LmsError as error:
        may_be_foreign = error.code == "NOT_FOUND" and chat.role is Role.STUDENT
        if not may_be_foreign or await unless_failed(chat.lms.get(FaqEntry, query_id)) is None:
            raise
        why = _("That is another student's question. You can only follow up on, rate and close your own.")
        raise LmsError(error.code, error.reason, why) from error
