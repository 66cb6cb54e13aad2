"""The items that a sentence can describe, in one form for all kinds of ids."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import partial

from bot.arguments.registers import register_name
from bot.arguments.weeks import week_of
from bot.client import (
    Announcement,
    Comment,
    JoinRequest,
    ListSlice,
    LivePoll,
    PreparedPoll,
    Register,
    Regrade,
    Scheduled,
    Submission,
    Thread,
    ThreadSelection,
)
from bot.core.errors import unless_failed
from bot.core.messages import Role
from bot.understanding.values.people import people_in
from bot.understanding.values.slot import Slot

ITEMS_READ = 100
NEWEST = ListSlice(0, ITEMS_READ, newest_first=True)
TEXT_CHARACTERS_COMPARED = 500


@dataclass(frozen=True, slots=True)
class Entry:
    id: str
    text: str = ""
    date: datetime | None = None
    person: str = ""
    """The name of its student, as the user may see it."""
    assignment: str = ""
    kind: str = ""
    week: int | None = None
    section: str = ""


async def entries(slot: Slot, letters: str) -> list[Entry]:
    """Those that the user can read. Of a long list, only the newest."""
    found: list[Entry] = []
    for letter in letters:
        if letter in _LISTS:
            found += await unless_failed(slot.job.once(letter, partial(_LISTS[letter], slot))) or ()
    return found


async def _assignments(slot: Slot) -> list[Entry]:
    return [
        Entry(each.id, each.title, each.due, assignment=each.id, week=week_of(each))
        for each in slot.course.assignments
    ]


async def _materials(slot: Slot) -> list[Entry]:
    return [
        Entry(each.id, f"{each.title} {each.topic}", each.published_at, kind="material", week=week_of(each))
        for each in slot.course.materials
    ]


def _submission(work: Submission) -> Entry:
    return Entry(work.id, "", work.submitted_at, work.student_name, work.assignment_id)


async def _submissions(slot: Slot) -> list[Entry]:
    return [*map(_submission, (await slot.chat.lms.get_part(Submission, NEWEST)).items)]


def _thread(thread: Thread) -> Entry:
    first, request = thread.posts[0], thread.time_request
    person = thread.asker_name
    if request:
        return Entry(thread.id, first.text, first.posted_at, person, request.assignment_id, "time")
    return Entry(thread.id, first.text, first.posted_at, person, thread.subject_id, "answer")


async def _threads(slot: Slot) -> list[Entry]:
    client = slot.chat.lms
    if slot.chat.role is Role.GROUP:
        asked = (await client.tutor_turns_part(NEWEST)).items
        return [Entry(each.id, each.question.text, each.question.posted_at) for each in asked]
    threads = [
        *await client.threads(ITEMS_READ),
        *await client.threads(ITEMS_READ, ThreadSelection.TUTOR),
        *(await unless_failed(client.waiting_time_requests()) or ()),
    ]
    return list({thread.id: _thread(thread) for thread in threads if thread.posts}.values())


async def _regrades(slot: Slot) -> list[Entry]:
    return [
        Entry(
            each.id,
            " ".join(message.text for message in each.messages),
            each.requested_at,
            each.student_name,
            each.assignment_id,
            "regrade",
        )
        for each in (await slot.chat.lms.get_part(Regrade, NEWEST)).items
    ]


async def _announcements(slot: Slot) -> list[Entry]:
    found = (await slot.chat.lms.get_part(Announcement, NEWEST)).items
    return [Entry(each.id, each.text, each.announced_at, kind="announcement") for each in found]


async def _scheduled(slot: Slot) -> list[Entry]:
    found = []
    for item in await slot.chat.lms.get_all(Scheduled):
        if item.announcement:
            found.append(Entry(item.id, item.announcement.text, item.at, kind="announcement"))
        elif item.material:
            found.append(
                Entry(item.id, item.material.title, item.at, kind="material", week=item.placement.week)
            )
    return found


async def _join_requests(slot: Slot) -> list[Entry]:
    found = await slot.chat.lms.get_all(JoinRequest)
    return [
        Entry(each.id, each.introduction, each.asked_at, each.name or each.introduction) for each in found
    ]


async def _polls(slot: Slot) -> list[Entry]:
    found = (await slot.chat.lms.get_part(LivePoll, NEWEST)).items
    return [Entry(each.id, each.question.text, each.closes_at) for each in found]


async def _prepared_polls(slot: Slot) -> list[Entry]:
    found = (await slot.chat.lms.get_part(PreparedPoll, NEWEST)).items
    return [Entry(each.id, each.question.text, kind="prepared") for each in found]


async def _lectures(slot: Slot) -> list[Entry]:
    """If the sentence names a student, only theirs."""
    takes_people = {arg.name for arg in slot.job.command.args if arg.people}
    named = [each for span in slot.job.spans if span.arg in takes_people for each in people_in(slot, span)]
    registers = {each.id: register_name(each) for each in await slot.chat.lms.get_all(Register)}
    return [
        Entry(each.id, registers.get(each.register_id, ""), each.started_at, section=each.section)
        for each in await slot.chat.lms.lectures(named[0] if len(named) == 1 else "")
    ]


async def _comments(slot: Slot) -> list[Entry]:
    found = await slot.chat.lms.get_all(Comment, assignment_id=slot.subject) if slot.assignment else []
    return [Entry(each.id, each.text) for each in found]


_LISTS: Mapping[str, Callable[[Slot], Awaitable[list[Entry]]]] = {
    "A": _assignments,
    "M": _materials,
    "S": _submissions,
    "N": _announcements,
    "Q": _threads,
    "R": _regrades,
    "P": _scheduled,
    "J": _join_requests,
    "L": _polls,
    "F": _prepared_polls,
    "D": _lectures,
    "C": _comments,
}
LETTERS = "".join(_LISTS)
