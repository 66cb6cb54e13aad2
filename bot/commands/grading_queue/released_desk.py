"""The replies that the desk of 0.6.0 reads. It sends command lines, and takes their options from the fields
that are added here."""

import secrets
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, fields, replace
from typing import Any

from bot.arguments.places import place_word
from bot.chat import Chat
from bot.client import Assignment, LmsError
from bot.commands.grading_queue import desk_block
from bot.commands.grading_queue.desk import desk_of
from bot.commands.grading_queue.outcomes import OUTAGES, NoPiece, Outcome, PriceQuestion, ShownPiece
from bot.commands.grading_queue.work import Work, pile_button, previous_call
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.richtext import plain


@dataclass(frozen=True, slots=True)
class _Place(desk_block.DeskPlace):
    at: str


@dataclass(frozen=True, slots=True)
class _Part(desk_block.DeskPart):
    call: str


@dataclass(frozen=True, slots=True)
class _Work(desk_block.DeskWork):
    call: str
    save: str


@dataclass(frozen=True, slots=True)
class Desk(desk_block.Desk):
    call: str
    previous: str


@dataclass(frozen=True, slots=True)
class _Choice:
    label: str
    line: str


@dataclass(frozen=True, slots=True)
class _Result:
    desk: Desk | None = None
    note: str = ""
    question: str = ""
    choices: Sequence[_Choice] = ()
    repeats: bool = False
    """The nodes did not answer, and the page sends the line again."""


def has_sent(chat: Chat) -> bool:
    return bool(chat.incoming.draws_blocks and chat.incoming.text and chat.incoming.pressed_on)


async def as_reply(chat: Chat, step: Awaitable[Outcome | Reply]) -> Reply:
    try:
        outcome = await step
        return outcome if isinstance(outcome, Reply) else await _with_result(chat, outcome)
    except BadValue as bad:
        return Reply(plain(str(bad)), refused=True, result=_Result())
    except LmsError as error:
        is_outage = error.code in OUTAGES
        if error.code == "UNAUTHENTICATED" or not (is_outage or str(error)):
            raise
        why = _("The course servers do not answer.") if is_outage else error.message
        return Reply(plain(why), refused=True, result=_Result(repeats=is_outage))


async def _with_result(chat: Chat, outcome: Outcome) -> Reply:
    if isinstance(outcome, PriceQuestion):
        line = f"{chat.incoming.text} shown={outcome.request.shown}"
        choices = [_Choice(label, f"{line} same={key}") for key, label in outcome.labels.items()]
        return Reply(plain(outcome.text), result=_Result(question=outcome.text, choices=choices))
    result = _Result(await block(chat, outcome), outcome.receipt.text.plain if outcome.receipt else "")
    saved = bool(outcome.receipt or (isinstance(outcome, NoPiece) and outcome.entry))
    text = plain(outcome.refusal or _assignment(outcome).label)
    return Reply(text, refused=bool(outcome.refusal), saved=saved, result=result)


def _assignment(outcome: ShownPiece | NoPiece) -> Assignment:
    return outcome.assignment if isinstance(outcome, NoPiece) else outcome.work.assignment


async def block(chat: Chat, outcome: ShownPiece | NoPiece) -> Desk:
    """A message has these fields too, because any page can get it."""
    desk, assignment = await desk_of(chat, outcome), _assignment(outcome)
    work = outcome.work if isinstance(outcome, ShownPiece) else None
    return _extended(
        desk,
        Desk,
        call=pile_button("", assignment, desk.part).data,
        previous=previous_call(chat, assignment, work),
        work=_work(desk.work, work) if desk.work and work else None,
    )


def _work(shown: desk_block.DeskWork, work: Work) -> _Work:
    def place(each: desk_block.DeskPlace) -> _Place:
        return _extended(each, _Place, at=place_word(each.place))

    def part(each: desk_block.DeskPart) -> _Part:
        call = "" if each.is_filled_by_tests else pile_button("", work.assignment, each.name).data
        return _extended(each, _Part, call=call)

    guard = f"read={len(shown.regrade.messages)}" if shown.regrade else f"once={secrets.randbits(64)}"
    return _extended(
        shown,
        _Work,
        call=work.call(),
        save=f"save={phrases.plain_points(shown.earned)}:shown={shown.shown}:{guard}",
        comments=[replace(each, places=[*map(place, each.places)]) for each in shown.comments],
        parts=[*map(part, shown.parts)],
    )


def _extended[T](value: Any, subclass: Callable[..., T], **added: object) -> T:
    return subclass(**{each.name: getattr(value, each.name) for each in fields(value)} | added)
