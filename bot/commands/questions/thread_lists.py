"""Lists of threads, for the chat and the page."""

from __future__ import annotations

from bot import arguments
from bot.chat import Chat
from bot.client import ForumMode, PostState, Thread, ThreadAudience
from bot.commands.questions.personal_threads import ROW_CHARACTERS, STATES
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Search, Tone
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.replies import PAGE_ITEMS, button, card, searched
from protos import lms_pb2 as lms

LISTED_MAX = 600
"""Older threads are found by a search."""
BESIDE_MAX = 5
VIEWS = {
    "all": (N_("All threads"), lms.THREAD_SELECTION_UNSPECIFIED),
    "unread": (N_("Unread"), lms.THREAD_SELECTION_UNREAD),
    "unanswered": (N_("Unanswered"), lms.THREAD_SELECTION_UNANSWERED),
    "review": (N_("To review"), lms.THREAD_SELECTION_NEEDS_REVIEW),
    "mine": (N_("Following"), lms.THREAD_SELECTION_FOLLOWED),
    "faq": (N_("FAQ"), lms.THREAD_SELECTION_ENDORSED),
}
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


async def read_view(chat: Chat, view: str, limit: int, words: str = "") -> list[Thread]:
    if view in VIEWS:
        return await chat.lms.threads(limit, VIEWS[view][1], words=words)
    return await chat.lms.threads(limit, subject_id=view, words=words)


def label_of(thread: Thread) -> str:
    return phrases.item_label(thread.id, thread.title)


def title_of(thread: Thread) -> str:
    if request := thread.time_request:
        return _("More time for {assignment}", assignment=phrases.quoted(request.assignment_title))
    return phrases.shorten(thread.title, ROW_CHARACTERS)


def state_badge(thread: Thread) -> Badge | None:
    if request := thread.time_request:
        return Badge(
            phrases.capitalize(STATES[request.state]), Tone.WARNING if request.waits else Tone.NEUTRAL
        )
    states = (
        (thread.needs_review, Badge(_("To review"), Tone.BAD)),
        (thread.posts[0].state is PostState.HELD, Badge(_("Waits for approval"), Tone.WARNING)),
        (bool(thread.merged_into), Badge(_("Merged"))),
        (thread.unanswered, Badge(_("Unanswered"), Tone.WARNING)),
        (thread.endorsed, Badge(_("Endorsed"), Tone.GOOD)),
        (thread.closed, Badge(_("Closed"))),
        (thread.answered_by_staff, Badge(_("Staff answer"), Tone.GOOD)),
    )
    return next((badge for applies, badge in states if applies), None)


def me_too_count(thread: Thread) -> str:
    return _("Me too: {count}", count=thread.me_too) if thread.me_too else ""


def thread_row(chat: Chat, thread: Thread) -> Row:
    is_private = thread.audience is not ThreadAudience.CLASS and not thread.excerpt
    details = (
        _("Unread") if thread.unread else "",
        _("Pinned") if thread.pinned else "",
        _("Private") if is_private else "",
        thread.posts[0].author,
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


async def view_card(chat: Chat, view: str, page: int, words: str) -> Reply:
    end = min(page * PAGE_ITEMS, LISTED_MAX)
    found = await read_view(chat, view, min(end + 1, LISTED_MAX), words)
    rows = [thread_row(chat, each) for each in found[end - PAGE_ITEMS : end]]
    pages = ((_("Newer threads"), page - 1, page > 1), (_("Older threads"), page + 1, len(found) > end))
    return card(
        view_title(view),
        Search(f"questions:show={view}", _("Search the questions"), words, "search"),
        Listing(rows) if rows else _("There are no such threads."),
        buttons=[
            *(view_button(each) for each in ("all", "unread", "unanswered") if each != view),
            menu_button("post", *([] if view in VIEWS else [f"about={view}"])),
        ],
        pager=[
            button(label, "questions", f"show={view}", f"page={number}", *searched(words))
            for label, number, exists in pages
            if exists
        ],
    ).at("questions", view, words)


async def class_listing(chat: Chat, *views: str, words: str = "") -> tuple[Listing, list[Button]]:
    """The first class threads of the views, and the buttons for all. It goes below a list of private
    questions."""
    rows: dict[str, Row] = {}
    buttons = []
    for view in views:
        found = await read_view(chat, view, 4 * BESIDE_MAX, words)
        for_class = [each for each in found if each.started_for_class][:BESIDE_MAX]
        rows |= {each.id: thread_row(chat, each) for each in for_class}
        if for_class or len(found) == 4 * BESIDE_MAX:
            buttons.append(view_button(view))
    return Listing([*rows.values()], _("Class threads")), buttons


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
        view_button(subject_id, _("Questions ({count})", count=count)),
        *ask,
    ]
