"""Works out what a message can refer to (`Recent`), from the buttons, references and lists of replies.

It is kept in memory only. Each button says in its `subject` which people and items it is about.

The things that a request names are its subject, and hide other things of the same kind. While a grader hides
names, no work is remembered, because a card about it would name its author. A command or a place can name its
people with `note_list`.
"""

import asyncio
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.declarations.running_chat import RunningChat
from bot.core.declarations.understanding import Reading, Recent, Sense
from bot.core.errors import LmsError
from bot.core.memory.last_message import DISTRESS_INTENT, RecentValues
from bot.core.memory.listed_people import LISTED, Listed, ReadAll, people_of
from bot.core.messages import Button, Reply, Subject
from bot.core.parsing import parser
from bot.core.references import is_item_id, referenced_ids
from bot.core.registry import Registry
from bot.core.richtext import rewritten, strings_in
from bot.core.turn import dialog_steps as steps

ATTENTION_SECONDS = 120.0
"""For so long, what the user has asked for counts before a notification."""
READ_SECONDS = 5.0
TICKS = "student_actions"
"""The query in which a page names the ticked students."""
_PERSON = "person"
"""A kind of thing. That of an item is the letter of its id."""
_WORK = frozenset("SR")
"""These ids lead to a student's name."""

Things = dict[str, list[str]]
"""Usernames and ids by their kind."""


@dataclass(frozen=True, slots=True)
class Sight:
    """What the replies to one request, a notification or a place have shown."""

    subjects: tuple[Subject, ...] = ()
    """Those of its buttons."""
    ids: tuple[str, ...] = ()
    listed: tuple[str, ...] | None = None
    """The people of its list. None if only the buttons say who they are."""
    read_all: ReadAll | None = None
    request: Reading | None = None
    saved_by: str = ""
    """The command that has saved something."""
    opens: str = ""
    """The place that a page shows instead of this reply."""
    is_answer: bool = False
    """It is the reply to a question on the course."""


@dataclass(frozen=True, slots=True)
class Memory:
    token: str = ""
    asked: Sight = Sight()
    """The last reply, or a place that the user has opened since."""
    asked_at: float = 0.0
    unasked: Sight = Sight()
    """A later notification, or the open place after a refresh."""
    unasked_at: float = 0.0
    place: object = None
    """Identifies the last place."""
    in_place: Sight = Sight()
    ticked: tuple[str, ...] = ()
    """The people who are ticked in that place."""

    @property
    def chosen_in_place(self) -> Sight:
        return replace(self.in_place, listed=self.ticked) if self.ticked else self.in_place


class Memories:
    """One for each chat. It ends with its session."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock = clock
        self._memories = RecentValues[Memory](clock)

    def of(self, chat: str, token: str) -> Memory:
        memory = self._memories.get(chat)
        return memory if memory and memory.token == token else Memory(token)

    def note_reply(self, chat: str, token: str, sight: Sight) -> None:
        self._note_asked(chat, self.of(chat, token), sight)

    def _note_asked(self, chat: str, memory: Memory, sight: Sight) -> None:
        self._memories[chat] = replace(
            memory, asked=sight, asked_at=self._clock(), unasked=Sight(), unasked_at=0.0
        )

    def note_unasked(self, chat: str, token: str, sight: Sight) -> None:
        self._memories[chat] = replace(self.of(chat, token), unasked=sight, unasked_at=self._clock())

    def note_place(
        self,
        conversation: RunningChat[Any, Registry],
        name: str,
        request: object,
        result: object,
        lists: Sequence[Listed] = (),
    ) -> None:
        """Takes the query of a place. A page repeats that when the course changes."""
        chat, token, place = conversation.incoming.chat, conversation.state.token, (name, request)
        memory = self.of(chat, token)
        if name == TICKS:
            self._note_ticks(chat, memory, getattr(request, "students", ()))
            return
        sight = _of_place(conversation.registry, name, request, result)
        if whole := [each for each in lists if each.names_people and not each.read_all]:
            sight = replace(sight, listed=people_of(whole[-1].items, hides_names=conversation.hides_names))
        address = "/".join(filter(None, (name, getattr(request, "item", ""))))
        is_refresh = memory.place == place
        memory = replace(memory, place=place, in_place=sight, ticked=memory.ticked if is_refresh else ())
        if memory.asked.opens == address:
            self._memories[chat] = replace(memory, asked=replace(memory.asked, opens=""))
        elif is_refresh:
            self._memories[chat] = replace(memory, unasked=memory.chosen_in_place, unasked_at=self._clock())
        else:
            self._note_asked(chat, memory, sight)

    def _note_ticks(self, chat: str, memory: Memory, ticked: tuple[str, ...]) -> None:
        """A page repeats them after a refresh, which must not displace a later reply."""
        if set(ticked) != set(memory.ticked):
            memory = replace(memory, ticked=ticked)
            self._note_asked(chat, memory, memory.chosen_in_place)

    def forget(self, chat: str) -> None:
        self._memories.pop(chat, None)

    def cache_clear(self) -> None:
        self._memories = RecentValues[Memory](self._clock)


def sight_of(reply: Reply) -> Sight:
    ids = referenced_ids(reply)
    if reply.document:
        ids.append(reply.document.item)
    ids += reply.items
    return Sight(tuple(button.subject for row in reply.buttons for button in row), tuple(ids))


def after_reply(
    chat: RunningChat[Any, Registry], running: Dialog, reply: Reply, shown: Sight | None
) -> Sight:
    """Adds a reply to what the same command has shown for this message."""
    command, new = chat.registry.commands[running.command], sight_of(reply)
    request = None if reply.next_message else _request_of(command, running)
    before = shown or Sight()
    if not (before.request and before.request.command == command.name):
        before = Sight()
    lists = LISTED.get() or []
    listed = people_of((item for each in lists for item in each.items), hides_names=chat.hides_names)
    read_all = lists[-1].read_all if listed and _sees_class(chat) else None
    is_known = listed or before.listed is not None or any(each.names_people for each in lists)
    lists.clear()
    return Sight(
        before.subjects + new.subjects,
        before.ids + new.ids,
        (*(before.listed or ()), *listed) if is_known else None,
        read_all,
        request,
        command.name if reply.saved else "",
        reply.place.address if reply.place else "",
        command.begun_by_question,
    )


def _request_of(command: Command, dialog: Dialog) -> Reading | None:
    """None for what no later message may repeat: secrets, distress, work, and questions for the tutor."""
    is_private = dialog.intent == DISTRESS_INTENT or command.takes_secret
    if is_private or command.collects or command.begun_by_question:
        return None
    first, *more = steps.rows_of(command, dialog)
    request = Reading(Sense.COMMAND, 1.0, dialog.intent, command=command.name, words=first)
    return replace(request, more_rows=(*more,), differences=dialog.differences)


def _of_place(registry: Registry, name: str, request: object, result: object) -> Sight:
    subjects: list[Subject] = []

    def note(button: Button) -> Button:
        subjects.append(button.subject)
        return button

    rewritten(result, {Button: note})
    item, reading = getattr(request, "item", ""), None
    if name in registry.commands:
        words = _words_for_item(registry.commands[name], item) if item else {}
        words |= {each.name: each.value for each in getattr(request, "conditions", ()) if each.value}
        # A follow-up must keep every filter.
        if all(map(registry.commands[name].arg, words)):
            reading = Reading(Sense.COMMAND, 1.0, command=name, words=words)
    # A part of a list must not pass for all its people.
    is_part = getattr(result, "has_more", False) or getattr(request, "part", 0)
    ids = tuple(filter(is_item_id, strings_in(request)))
    return Sight(tuple(subjects), ids, () if is_part else None, request=reading)


def recent_of(chat: RunningChat[Any, Registry], memory: Memory) -> Recent:
    """Each kind of thing comes from the first sight that has any."""
    dialog = chat.before.dialog
    sights = [memory.asked, memory.unasked]
    if memory.unasked_at > memory.asked_at + ATTENTION_SECONDS:
        sights.reverse()
    if dialog and dialog.username == chat.state.username and dialog.command in chat.registry.commands:
        sights.append(Sight(request=_request_of(chat.registry.commands[dialog.command], dialog)))
    if not _sees_class(chat):  # it stays open during a conversation with the tutor
        sights.append(Sight(ids=(chat.opened_id,)))
    things: Things = {}
    for sight in sights:
        for kind, found in _things_in(chat, sight).items():
            things.setdefault(kind, found)
    people = things.pop(_PERSON, [])
    hidden = _WORK if chat.hides_names else frozenset()
    items = [item for kind, found in things.items() if kind not in hidden for item in found]
    request = memory.asked.request
    if request and hidden & _by_kind(request.words.values()).keys():
        request = None
    seen, last = tuple(people) if _sees_class(chat) else (), memory.asked
    return Recent(seen, tuple(items), request, last.saved_by, last.subjects)


def _sees_class(chat: RunningChat[Any, Registry]) -> bool:
    return bool(chat.roles & (STAFF | ADMINISTRATORS))


def _things_in(chat: RunningChat[Any, Registry], sight: Sight) -> Things:
    """What a request names is its subject. Other things of that kind only stand beside it."""
    shown = list(filter(is_item_id, sight.ids))
    for subject in sight.subjects:
        shown += subject.items + subject.people
    things = _by_kind(shown)
    if sight.listed is not None:
        things[_PERSON] = list(dict.fromkeys(sight.listed))
    if request := sight.request:
        command = chat.registry.commands[request.command]
        subjects = _by_kind(name for row in request.rows for name in _named(chat, command, row))
        if not sight.saved_by and set(subjects.get(_PERSON, ())) & set(sight.listed or ()):
            del subjects[_PERSON]  # they were a condition of the list: "which of them are late?"
        things |= subjects
    return things


def _by_kind(names: Iterable[str]) -> Things:
    things: Things = {}
    for name in filter(None, dict.fromkeys(names)):
        things.setdefault(name[0] if is_item_id(name) else _PERSON, []).append(name)
    return things


def _words_for_item(command: Command, item: str) -> dict[str, str]:
    """Returns the words with which the command shows the item of a place's address."""
    return parser.parse_arguments(parser.quote(item), command.args).words


def _named(chat: RunningChat[Any, Registry], command: Command, words: Mapping[str, str]) -> Iterator[str]:
    """Yields the ids and usernames among a command's words."""
    for arg in command.args:
        word = words.get(arg.name, "")
        if is_item_id(word):
            yield word
        elif arg.people and arg.people.after_item:
            yield from word.split()[: 1 if chat.hides_names else 2]
        elif arg.people and chat.registry.titles:
            with suppress(BadValue):
                yield from chat.registry.titles.usernames(chat, word)


def needs_whole_list(memory: Memory, reading: Reading) -> bool:
    """Whether the reading has people from a list of which only one page is known."""
    if memory.asked.read_all is None:
        return False
    rows = (row for each in (reading, *reading.others, *reading.later_parts) for row in each.rows)
    names = {name for row in rows for word in row.values() for name in re.split("[ ,]", word)}
    return len(names & set(memory.asked.listed or ())) >= min(2, len(set(memory.asked.listed or ())))


async def with_whole_list(memory: Memory, *, hides_names: bool) -> Memory:
    """If the list cannot be read, it has nobody, so that the bot asks."""
    items: Sequence[object] = ()
    if memory.asked.read_all:
        with suppress(LmsError, TimeoutError):
            items = await asyncio.wait_for(memory.asked.read_all(), READ_SECONDS)
    listed = people_of(items, hides_names=hides_names)
    return replace(memory, asked=replace(memory.asked, listed=listed, read_all=None))
