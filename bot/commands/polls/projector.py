"""What the projector view reads and does. Its data has no names."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Annotated

import segno

from bot.chat import Chat
from bot.client import LivePoll
from bot.commands.polls import router
from bot.commands.polls.asking import Step, page_address, put_question, steps_of, take_step
from bot.commands.polls.sentences import parse_choices, split_sentence
from bot.commands.polls.voting import POLL_ID
from bot.content.polls import PollView, poll_view, shown_until
from bot.core.command import STAFF
from protos import lms_pb2 as lms


@dataclass(frozen=True, slots=True)
class Room:
    poll: str = ""
    """The view shows the latest poll for the same students as this one."""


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


@lru_cache(maxsize=16)
def _qr_code(address: str) -> str:
    return segno.make_qr(address, error="m").png_data_uri(scale=8)


def _projection(chat: Chat, poll: LivePoll | None) -> Projection:
    address, code = page_address(chat), poll.code if poll and chat.calendar.now() < shown_until(poll) else ""
    steps = [PollControl(*each) for each in steps_of(poll).items()] if poll else []
    qr_code = _qr_code(f"{address}#vote/{code}" if code else address)
    return Projection(poll_view(poll) if poll else None, steps, code, address, qr_code)


async def _section(chat: Chat, room: Room) -> str:
    return (await chat.lms.poll(POLL_ID(room.poll))).section if room.poll else ""


@router.query("projection", STAFF)
async def projection(chat: Chat, request: Room) -> Projection:
    return _projection(chat, await chat.lms.latest_poll([await _section(chat, request)]))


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
    question: str
    choices: str
    """Used unless the question is followed by its own."""


@router.action("open_poll", STAFF)
async def open_poll(chat: Chat, request: OpenPoll) -> Projection:
    new = lms.NewPoll(sections=filter(None, [await _section(chat, request.room)]))
    put_question(new, request.question, split_sentence(request.question)[1] or parse_choices(request.choices))
    return _projection(chat, (await chat.lms.post_poll(chat.request_id, new)).item)
