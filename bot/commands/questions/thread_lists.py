"""Lists of threads, for the chat and the page."""

from collections.abc import Iterable
from dataclasses import replace

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Forum,
    ForumMode,
    ListSlice,
    PostState,
    Thread,
    ThreadAudience,
    ThreadSelection,
    TimeRequestState,
    Window,
)
from bot.commands.questions import personal_threads
from bot.commands.questions.personal_threads import ROW_CHARACTERS, STATES
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.declarations.args import Choice
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.replies import button, read_page, searched

LISTED_MAX = 600
"""Older threads are found by a search."""
BESIDE_MAX = 5
SENT = "sent"
VIEWS = {
    "all": (N_("All threads"), None),
    "unread": (N_("Unread"), ThreadSelection.UNREAD),
    "unanswered": (N_("Unanswered"), ThreadSelection.UNANSWERED),
    "review": (N_("To review"), ThreadSelection.NEEDS_REVIEW),
    "mine": (N_("Following"), ThreadSelection.FOLLOWED),
    "faq": (N_("FAQ"), ThreadSelection.ENDORSED),
    "tutor": (N_("Questions to the tutor"), ThreadSelection.TUTOR),
    SENT: (N_("Sent messages"), ThreadSelection.SENT),
}
WITH_TUTOR = ""
"""The view of /questions without `show`: both "all" and "tutor"."""
_REQUEST_TONES = {TimeRequestState.WAITING: Tone.WARNING, TimeRequestState.GRANTED: Tone.GOOD}
MODES = {
    ForumMode.OPEN: N_("Students can post to the class."),
    ForumMode.HELD: N_("Students' posts to the class wait for approval."),
    ForumMode.OFF: N_("Students cannot post to the class. They can write to the staff."),
}


def parse_view(word: str) -> str:
    """A view is a key of VIEWS, or the id of an assignment or a material."""
    is_subject = arguments.is_item_id(word.upper(), "A", "M")
    return word.upper() if is_subject else arguments.one_of(*VIEWS)(word)


def view_title(view: str) -> str:
    return (
        str(VIEWS[view][0]) if view in VIEWS else _("Questions about {item}", item=phrases.item_label(view))
    )


def view_button(view: str, label: str = "") -> Button:
    return button(label or view_title(view), "questions", f"show={view}")


def _filter(view: str) -> tuple[ThreadSelection | None, str]:
    """Returns the selection and the subject's id."""
    if view in VIEWS:
        return VIEWS[view][1], ""
    return ThreadSelection.WITH_TUTOR if view == WITH_TUTOR else None, view


async def read_view(chat: Chat, view: str, limit: int, words: str = "") -> list[Thread]:
    selection, subject_id = _filter(view)
    return await chat.lms.threads(limit, selection, subject_id=subject_id, words=words)


async def read_part(chat: Chat, view: str, part: ListSlice, words: str = "") -> Window[Thread]:
    selection, subject_id = _filter(view)
    return await chat.lms.get_part(Thread, part, threads=selection, subject_id=subject_id, words=words)


async def read_waiting(chat: Chat, part: ListSlice, words: str = "") -> Window[Thread]:
    return await read_part(chat, "unanswered", replace(part, longest_waiting_first=True), words)


def as_choices(threads: Iterable[Thread]) -> list[Choice]:
    """A class thread is marked, because the class reads what is written there."""
    return [
        Choice(
            each.id,
            _("In the class: {thread}", thread=label_of(each))
            if each.audience is ThreadAudience.CLASS
            else label_of(each),
        )
        for each in threads
    ]


def label_of(thread: Thread) -> str:
    """One short line. A personal message has the student's name."""
    if not thread.is_personal:
        return thread.label
    subject = title_of(thread) if thread.time_request else thread.question.text
    return phrases.shorten(subject if thread.own else f"{thread.asker_name}: {subject}")


def title_of(thread: Thread) -> str:
    if request := thread.time_request:
        return _("More time for {assignment}", assignment=phrases.quoted(request.assignment_title))
    return phrases.shorten(thread.title, ROW_CHARACTERS)


def state_badge(thread: Thread) -> Badge | None:
    if request := thread.time_request:
        return Badge(
            phrases.capitalize(STATES[request.state]), _REQUEST_TONES.get(request.state, Tone.NEUTRAL)
        )
    states = (
        (thread.needs_review, Badge(_("To review"), Tone.BAD)),
        (thread.posts[0].state is PostState.HELD, Badge(_("Awaiting approval"), Tone.WARNING)),
        (bool(thread.merged_into), Badge(_("Merged"))),
        (thread.unanswered, Badge(_("Unanswered"), Tone.WARNING)),
        (thread.endorsed, Badge(_("Endorsed"), Tone.GOOD)),
        (thread.closed, Badge(closed_word(thread))),
        (thread.answered_by_staff, Badge(_("Staff answer"), Tone.GOOD)),
    )
    return next((badge for applies, badge in states if applies), _tutor_badge(thread))


def _tutor_badge(thread: Thread) -> Badge | None:
    if not thread.started_in_private or thread.is_staff_message or _tutor_doubt(thread):
        return None
    if thread.awaits_answer:
        return Badge(phrases.capitalize(_("waiting")), Tone.WARNING)
    return Badge(phrases.capitalize(_("answered")), Tone.GOOD)


def _tutor_doubt(thread: Thread) -> str:
    is_answered = not (thread.time_request or thread.awaits_answer or thread.closed)
    answers = thread.answer_details
    if not (is_answered and answers and all(each.is_unsure for each in answers)):
        return ""
    has_quotes = any(each.citations for each in answers)
    return _("the tutor is not sure") if has_quotes else _("the tutor found no answer")


def forum_note(forum: Forum) -> str:
    """Says what limits posts to the class. Empty if nothing does."""
    if forum.paused_by:
        return _(
            "Until you finish {assignment}, you cannot post to the class or read its new posts. You can "
            "write to the staff.",
            assignment=phrases.item_label(forum.paused_by),
        )
    return "" if forum.mode is ForumMode.OPEN else str(MODES[forum.mode])


async def pause_note(chat: Chat) -> str:
    """Says why a student whose time limit runs cannot open a thread. Empty for anybody else."""
    forum = await chat.lms.get_only(Forum)
    return forum_note(forum) if forum.paused_by else ""


def closed_word(thread: Thread) -> str:
    return _("Withdrawn") if thread.is_withdrawn else _("Resolved")


def me_too_count(thread: Thread) -> str:
    return _("Me too: {count}", count=thread.me_too) if thread.me_too else ""


def _readers(thread: Thread) -> str:
    """A question that staff may still publish is not called private."""
    if not thread.started_in_private:
        return "" if thread.audience is ThreadAudience.CLASS else _("Private")
    if thread.is_private:
        return _("Private")
    return "" if thread.endorsed or thread.to_tutor else _("Only the staff")


def _people(thread: Thread) -> str:
    if thread.is_staff_message:
        return thread.question.author if thread.own else personal_threads.headline(thread)
    return "" if thread.started_in_private and thread.own else thread.question.author


def thread_row(chat: Chat, thread: Thread) -> Row:
    details = (
        _tutor_doubt(thread),
        _("Unread") if thread.unread else "",
        _("Pinned") if thread.pinned else "",
        _readers(thread),
        _people(thread),
        ngettext("{count} reply", "{count} replies", thread.reply_count) if thread.reply_count else "",
        me_too_count(thread),
    )
    return Row(
        title_of(thread),
        details,
        chat.calendar.day(thread.active_at) if thread.active_at else None,
        state_badge(thread),
        button=button(label_of(thread), "questions", thread.id),
    )


async def view_card(chat: Chat, view: str, number: int | None, words: str, headline: str = "") -> Reply:
    show = [] if view == WITH_TUTOR else [f"show={view}"]
    page = await read_page(
        lambda part: read_part(chat, view, part, words), number, "questions", *show, *searched(words)
    )
    if page.total:
        count = ngettext("{count} question", "{count} questions", page.total)
    elif words:
        count = _("No question matches “{words}”.", words=phrases.shorten(words))
    else:
        count = _("There are no such threads.") if show else _("No questions yet.")
    if words:
        buttons = [menu_button("questions")]
    elif page.total or show:
        buttons = [view_button(each) for each in ("all", "unread", "unanswered") if each != (view or "all")]
        buttons.append(menu_button("post", *([f"about={view}"] if show and view not in VIEWS else [])))
    else:
        buttons = [menu_button("pending" if chat.role is Role.INSTRUCTOR else "ask")]
    lacks_search_field = page.place and not (words or chat.incoming.draws_blocks)
    return page.card(
        headline or (f"{view_title(view)}: {count}" if show else count),
        *page.option_search(_("Search the questions"), words, *show),
        Listing([thread_row(chat, each) for each in page.items]),
        *([_("To search, type /questions and a few words.")] if lacks_search_field else []),
        buttons=buttons,
    ).at("questions", view, words)


async def threads_about(chat: Chat, subject_id: str) -> tuple[list[Listing], list[Button]]:
    """The latest threads of an assignment or a material, and the buttons to all and to a new one."""
    if chat.role not in {Role.STUDENT, Role.INSTRUCTOR}:
        return [], []
    found = await read_view(chat, subject_id, BESIDE_MAX + 1)
    ask = [button(_("Ask about this"), "post", f"about={subject_id}")] if chat.role is Role.STUDENT else []
    if not found:
        return [], ask
    count = f"{BESIDE_MAX}+" if len(found) > BESIDE_MAX else len(found)
    rows = [thread_row(chat, each) for each in found[:BESIDE_MAX]]
    return [Listing(rows, _("Questions"))], [
        view_button(subject_id, _("Questions ({count})", count=count)).quiet,
        *ask,
    ]
