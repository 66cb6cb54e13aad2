"""What the projector view reads and does. Its data has no names."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Annotated

import segno

from bot.arguments.sections import chosen_sections
from bot.chat import Chat
from bot.client import ListSlice, LivePoll, NewPoll, PreparedPoll
from bot.commands.polls import router
from bot.commands.polls.asking import take_step
from bot.commands.polls.cards import Step, page_address, steps_of
from bot.commands.polls.choices import parse_choices, split_sentence
from bot.commands.polls.fields import PREPARED_ID
from bot.commands.polls.voting import POLL_ID
from bot.content.polls import PollView, poll_view, shown_until
from bot.core.declarations.roles import STAFF


@dataclass(frozen=True, slots=True)
class Room:
    poll: str = ""
    """The view shows the latest poll for the same students as this one."""
    section: str = ""
    """Names these students instead, since a section may have had no poll yet."""


@dataclass(frozen=True, slots=True)
class PollControl:
    step: Step
    label: str


@dataclass(frozen=True, slots=True)
class Projection:
    poll: PollView | None
    steps: Sequence[PollControl]
    code: str
    address: str
    qr_code: str
    """A picture as a data URL."""
    next_prepared: str
    """The id of the prepared poll that can be opened now, or empty."""


@lru_cache(maxsize=16)
def _qr_code(address: str) -> str:
    return segno.make_qr(address, error="m").png_data_uri(scale=8)


def _projection(chat: Chat, poll: LivePoll | None, next_prepared: str = "") -> Projection:
    address, code = page_address(chat), poll.code if poll and chat.calendar.now() < shown_until(poll) else ""
    steps = [PollControl(*each) for each in steps_of(poll).items()] if poll else []
    qr_code = _qr_code(f"{address}#vote/{code}" if code else address)
    return Projection(poll_view(poll) if poll else None, steps, code, address, qr_code, next_prepared)


async def _section(chat: Chat, room: Room) -> str:
    if room.section:
        return min(await chosen_sections(chat, room.section), default="")
    return (await chat.lms.get(LivePoll, POLL_ID(room.poll))).section if room.poll else ""


@router.query("projection", STAFF)
async def projection(chat: Chat, request: Room) -> Projection:
    sections = [await _section(chat, request)]
    poll = await chat.lms.latest_poll(sections)
    if poll and poll.open:
        return _projection(chat, poll)
    prepared = await chat.lms.get_part(PreparedPoll, ListSlice(0, 1), sections=sections)
    return _projection(chat, poll, prepared.items[0].id if prepared.items else "")


@dataclass(frozen=True, slots=True)
class PollStep:
    poll: Annotated[str, POLL_ID]
    step: Step


@router.action("poll_step", STAFF)
async def poll_step(chat: Chat, request: PollStep) -> Projection:
    return _projection(chat, (await take_step(chat, request.poll, request.step)).item)


@dataclass(frozen=True, slots=True)
class OpenPoll:
    room: Room
    question: str = ""
    choices: str = ""
    """Used unless the question is followed by its own."""
    prepared: str = ""
    """The id of a prepared poll, instead of a question."""


@router.action("open_poll", STAFF)
async def open_poll(chat: Chat, request: OpenPoll) -> Projection:
    section = await _section(chat, request.room)
    sections = [section] if section else []
    if request.prepared:
        new = NewPoll(prepared_poll_id=PREPARED_ID(request.prepared), sections=sections)
    else:
        question, choices = split_sentence(request.question)
        new = NewPoll(text=question, choices=choices or parse_choices(request.choices), sections=sections)
    return _projection(chat, (await chat.lms.post(chat.request_id, new)).item)
