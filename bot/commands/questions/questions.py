"""/questions, and the choice of a question in other commands."""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import PAGE_SIZE, LmsError, Part, Query, QueryState, TimeRequestState
from bot.commands.questions import personal_threads, router
from bot.commands.questions.thread_lists import class_listing, parse_view, view_card
from bot.commands.questions.threads import read_thread, thread_card
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Search, Tone
from bot.core.command import STAFF, STUDENTS, Arg, ButtonOption, Choice, Option
from bot.core.errors import unless_failed
from bot.core.i18n import N_, AnyText, _, ngettext
from bot.core.messages import Reply, Role
from bot.core.questions import CHOICES_MAX
from bot.replies import (
    PAGE,
    WORD_SEARCH,
    ListPage,
    button,
    card,
    file_card,
    files_or_buttons,
    paginate,
    read_page,
    searched,
)

_STATES = {
    "pending": N_("waiting"),
    "answered": N_("answered"),
    "unfound": N_("the tutor found no answer"),
    "unsure": N_("the tutor is not sure"),
    "resolved": N_("resolved"),
}
_TONES = {"pending": Tone.WARNING, "answered": Tone.GOOD}
_REQUEST_TONES = {TimeRequestState.WAITING: Tone.WARNING, TimeRequestState.GRANTED: Tone.GOOD}
SEARCHED_MAX = 500
"""A search reads only so many questions, the newest."""

WHICH_QUESTION = N_("Which question?")
QUESTION_ID = arguments.item_id("Q")


class QuestionsArgs(TypedDict):
    question: str | None
    file: int | None
    page: int | None
    asker: bool | None
    about: str | None
    search: str | None
    show: str | None


@router.command(
    "questions",
    N_("list questions and answers"),
    "/questions Q1",
    STUDENTS | STAFF,
    Arg("question", WHICH_QUESTION, parse=QUESTION_ID, required=False),
    Arg("file", N_("Which file? Its number."), parse=arguments.whole_number(1, 99), required=False),
    PAGE,
    ButtonOption("asker", arguments.yes_or_no),
    ButtonOption("about", arguments.one_of("answered")),
    WORD_SEARCH,
    Option(
        "show",
        N_("Which threads: all, unread, unanswered, mine, faq, review, or an id such as A1?"),
        parse_view,
    ),
    aside=True,
    lists=("questions", "faq"),
    label=N_("Questions"),
)
async def list_questions(chat: Chat, values: QuestionsArgs) -> Reply:
    if values["question"] and values["asker"]:
        thread = await chat.lms.thread(values["question"])
        return card(
            _("Only an administrator can find out who asked, and the audit log records it."),
            _("They type {command} with the reason.", command=f"/reveal {thread.id}"),
            buttons=[button(_("Open the question"), "questions", thread.id)],
        )
    if values["question"]:
        return await open_thread(chat, values["question"], values["file"], values["page"])
    if values["show"]:
        return await view_card(chat, values["show"], values["page"] or 1, values["search"] or "")
    listed = await _list(chat, values)
    # Only this list has the questions to the tutor. The place asks for it with a page.
    return (
        replace(listed, place=None)
        if values["page"] or values["about"] or values["search"]
        else listed.at("questions")
    )


async def open_thread(chat: Chat, thread_id: str, file: int | None = None, page: int | None = None) -> Reply:
    thread, query = await read_thread(chat, thread_id)
    attached = query.all_files if query else [each for post in thread.posts for each in post.files]
    if file:
        back = button(_("Open the conversation"), "questions", thread.id)
        return await file_card(chat, thread.id, attached, file, back)
    shown = await thread_card(chat, thread, query, page)
    files, buttons = await files_or_buttons(chat, "questions", thread.id, thread.id, attached)
    if thread.unread and not chat.incoming.draws_blocks:
        await unless_failed(chat.lms.mark_thread_read(chat.request_id, thread.id, thread.active_at))
    rows = (*((each,) for each in buttons), *shown.buttons)
    return replace(shown, files=tuple(files), buttons=rows).at("questions", thread.id)


async def _list(chat: Chat, values: QuestionsArgs) -> Reply:
    if words := values["search"]:
        return await _search(chat, words, values["page"])
    page = await read_page(chat.lms.queries_part, values["page"], "questions", newest_first=True)
    of_class, to_all = await class_listing(chat, "all")
    if not page.total and of_class.rows:
        return await view_card(chat, "all", 1, "")
    if not page.total:
        next_step = menu_button("pending" if chat.role is Role.INSTRUCTOR else "ask")
        return card(_("No questions yet."), buttons=[next_step])
    latest = next((each for each in page.items if each.own and each.with_instructors), None)
    return page.card(
        _is_answered(chat, latest)
        if values["about"] and latest
        else ngettext("{count} question", "{count} questions", page.total),
        *_listing(chat, page),
        of_class,
        buttons=to_all,
    )


async def _search(chat: Chat, words: str, number: int | None) -> Reply:
    found: list[Query] = []
    for skip in range(0, SEARCHED_MAX, PAGE_SIZE):
        window = await chat.lms.queries_part(Part(skip, PAGE_SIZE, newest_first=True))
        found += [each for each in window.items if arguments.has_words(words, each.text, _title(each))]
        if skip + PAGE_SIZE >= window.total:
            break
    of_class, _to_all = await class_listing(chat, "all", words=words)
    if of_class.rows and not found:
        return await view_card(chat, "all", 1, words)
    page = paginate(found, number, "questions", *searched(words))
    limit = _("Only the newest {count} questions were searched.", count=SEARCHED_MAX)
    return page.card(
        ngettext("{count} question", "{count} questions", page.total)
        if found
        else _("No question matches “{words}”.", words=phrases.shorten(words)),
        *_listing(chat, page, words),
        of_class,
        *([limit] if window.total > SEARCHED_MAX else []),
        buttons=[menu_button("questions")],
    )


def _listing(chat: Chat, page: ListPage[Query], words: str = "") -> list[Search | Listing]:
    rows = [_row(chat, each) for each in page.items]
    return [*page.option_search(_("Search the questions"), words), Listing(rows)]


def _title(query: Query) -> str:
    if query.is_personal:
        return personal_threads.list_label(query)
    return phrases.shorten(query.text, personal_threads.ROW_CHARACTERS)


def _row(chat: Chat, query: Query) -> Row:
    row = Row(
        _title(query),
        when=chat.calendar.day(query.asked_at),
        button=button(personal_threads.list_label(query), "questions", query.id),
    )
    if _is_unsure(query):
        return replace(row, details=[str(_state(query))])
    tone = _TONES.get(query.state.value, Tone.NEUTRAL)
    if query.time_request is not None:
        tone = _REQUEST_TONES.get(query.time_request.state, Tone.NEUTRAL)
    return replace(row, badge=Badge(phrases.capitalize(_state(query)), tone))


def _is_answered(chat: Chat, query: Query) -> str:
    """Whether an instructor has answered. A request for more time gets its state: "Yes" would read as
    "granted"."""
    if query.time_request is not None:
        return _line(chat, query)
    label = query.label
    if query.state is QueryState.PENDING:
        return phrases.yes_or_no(False, _("{query} still waits for an instructor.", query=label))
    if any(not each.by_tutor or each.endorsed_by for each in query.answers):
        return phrases.yes_or_no(True, _("An instructor has answered {query}.", query=label))
    return phrases.yes_or_no(False, _("{query} was closed without an instructor's answer.", query=label))


def _line(chat: Chat, query: Query) -> str:
    asked = chat.calendar.relative(query.asked_at)
    return f"{personal_threads.list_label(query)} ({asked}, {_state(query)})"


async def read_latest(chat: Chat) -> list[Query]:
    return list((await chat.lms.queries_part(Part(0, CHOICES_MAX, newest_first=True))).items)


async def latest_questions(chat: Chat, values: object) -> list[Choice]:
    """The latest questions as choices, without personal messages."""
    return as_choices([query for query in await read_latest(chat) if not query.is_personal])


@asynccontextmanager
async def explaining_not_own(chat: Chat, query_id: str) -> AsyncIterator[None]:
    """Says why the block did not find a question that the student can see in the FAQ."""
    try:
        yield
    except LmsError as error:
        may_be_foreign = error.code == "NOT_FOUND" and chat.role is Role.STUDENT
        if not may_be_foreign or await unless_failed(chat.lms.known_answer(query_id)) is None:
            raise
        why = _("That is another student's question. You can only follow up on, rate and close your own.")
        raise LmsError(error.code, error.reason, why) from error


def _is_unsure(query: Query) -> bool:
    is_answered = query.time_request is None and query.state is QueryState.ANSWERED
    return is_answered and all(answer.is_unsure for answer in query.answers)


def _state(query: Query) -> AnyText:
    if query.time_request is not None:
        return personal_threads.STATES[query.time_request.state]
    if query.is_withdrawn:
        return _("withdrawn")
    if _is_unsure(query):
        return _STATES["unsure" if any(answer.citations for answer in query.answers) else "unfound"]
    return _STATES[query.state.value]


def as_choices(queries: list[Query]) -> list[Choice]:
    return [Choice(query.id, personal_threads.list_label(query)) for query in queries]
