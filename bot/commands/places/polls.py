"""The open, prepared and past polls, and each of them as students see it."""

from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.sections import chosen_sections, section_option
from bot.chat import Chat
from bot.client import ListSlice, LivePoll, PreparedPoll
from bot.commands.places import router
from bot.commands.places.tabs import in_lectures
from bot.commands.places.views import (
    PART_ROWS,
    Empty,
    PlaceRequest,
    PlaceView,
    details,
    name_term,
    section_choices,
)
from bot.commands.polls.cards import (
    change_buttons,
    open_button,
    poll_row,
    prepared_buttons,
    prepared_row,
    projector_button,
    steps_of,
)
from bot.commands.polls.fields import PREPARED_LETTER
from bot.commands.routing import menu_button
from bot.content.polls import PollPreview, poll_view, vote_count
from bot.content.quiz_formats.markdown import formatted
from bot.core.blocks import SEPARATOR, Badge, Cell, Column, Listing, Row, Tone
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from bot.core.richtext import join
from bot.replies import button

OPEN_SECONDS = 2
"""Staff get no event for a vote or a close, so a place with an open poll is read this often."""


@router.query("polls", STAFF, adapt=name_term)
async def polls(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item and not request.item.startswith(PREPARED_LETTER):
        return _asked(await chat.lms.get(LivePoll, request.item))
    sections = await chosen_sections(chat, request.section or None)
    # Several sections are an assistant's own, and /poll asks which one is meant.
    has_audience = len(sections) == 1 or (request.section and not sections)
    options = [f"section={section_option(sections)}"] if has_audience else []
    if request.item:
        view = _prepared(chat, await chat.lms.get(PreparedPoll, request.item), options)
    else:
        view = in_lectures("polls", await _list(chat, request.part * PART_ROWS, sections, options))
    return replace(view, sections=await section_choices(chat, sections))


async def _list(chat: Chat, skip: int, sections: Sequence[str], options: Sequence[str]) -> PlaceView:
    """The past polls follow the prepared ones in one long list."""
    audiences = ("", *sections) if sections else ()
    prepared = await chat.lms.get_part(PreparedPoll, ListSlice(skip, PART_ROWS), sections=sections)
    part = ListSlice(max(0, skip - prepared.total), PART_ROWS, newest_first=True)
    asked = await chat.lms.get_part(LivePoll, part, sections=audiences)
    running = [poll for poll in asked.items if poll.open]
    past = [poll for poll in asked.items[: PART_ROWS - len(prepared.items)] if not poll.open]
    total = prepared.total + asked.total
    groups = {
        _("Open now"): [_asked_row(chat, poll) for poll in running if not skip],
        _("Prepared"): [_prepared_row(poll, options) for poll in prepared.items],
        _("Past polls"): [_asked_row(chat, poll) for poll in past],
    }
    columns = [Column(_("Question")), Column(_("Date")), Column(_("Votes"))]
    prepare = menu_button("preparepoll").primary
    return PlaceView(
        _("Polls"),
        buttons=[prepare, projector_button(*options), menu_button("takeattendance")],
        empty=Empty(
            _("No polls yet"), _("Prepare one now, and open it in the lecture with one press."), prepare
        ),
        groups=[Listing(rows, heading, columns) for heading, rows in groups.items()],
        has_more=skip + PART_ROWS < total,
        fresh_seconds=OPEN_SECONDS if running else 0,
    )


def _asked_row(chat: Chat, poll: LivePoll) -> Row:
    row = poll_row(chat, poll)
    asked = Cell(
        SEPARATOR.lstrip() + poll.section if poll.section and row.when else poll.section, row.when, row.badge
    )
    return replace(
        row,
        actions=[button(_("Close the poll"), "polls", poll.id, "close")] if poll.open else [],
        cells=[asked, Cell(vote_count(poll))],
        picture="bars",
    )


def _prepared_row(poll: PreparedPoll, options: Sequence[str]) -> Row:
    return replace(
        prepared_row(poll, *options),
        body=join([formatted(choice) for choice in poll.question.choices], SEPARATOR),
        actions=[open_button(poll, *options)],
        menu=change_buttons(poll),
        cells=[Cell(), Cell()],
        picture="bars",
    )


def _prepared(chat: Chat, poll: PreparedPoll, options: Sequence[str]) -> PlaceView:
    opened = LivePoll(id=poll.id, question=poll.question, closes_at=chat.calendar.now(), open=True)
    return PlaceView(
        _("Prepared poll"),
        details(_("Students get this card when you open the poll."), PollPreview(poll_view(opened))),
        [*prepared_buttons(poll, *options), button(_("Prepare another"), "preparepoll")],
        menu_button("polls"),
    )


def _asked(poll: LivePoll) -> PlaceView:
    steps = steps_of(poll).items() if poll.lecture_id else ()
    buttons = [button(label, "polls", poll.id, step) for step, label in steps]
    return PlaceView(
        _("Poll"),
        details(PollPreview(poll_view(poll))),
        [projector_button(poll.id).primary, *buttons],
        menu_button("polls"),
        Badge(_("open"), Tone.NEW) if poll.open else Badge(_("closed")),
        facts=[vote_count(poll), poll.section, poll.code and f"{_('Room code')}: {poll.code}"],
        fresh_seconds=OPEN_SECONDS if poll.open else 0,
    )
