"""A real classroom beside the model: sends commands with markers, and checks what people get to read."""

import re
from collections.abc import Callable, Iterable, Iterator
from itertools import product
from random import Random
from typing import Any

from google.protobuf.message import Message

from lms_cluster.classroom.operations import COMMANDS
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome
from tests.lms_cluster.course import PEOPLE, Course
from tests.secrecy.model import Marker, Person, Publication, Question, Rule, Task, Thread, Work

MINUTE_MS = 60_000
_LETTERS = "bcfghjkmnptvw"
"""No digits, because the spelling correction ignores them, and no letters that a stemmer removes."""
_MARKER = re.compile(f"zq[{_LETTERS}]{{4}}x")


class NotPossible(Exception):
    """The command was refused, or there is no item for it yet."""


Move = Callable[["Story"], object]
MOVES: dict[str, tuple[Move, int]] = {}
"""The move of each command, and how often a round plays it."""


def move(times: int = 1) -> Callable[[Move], Move]:
    """Declares the function that sends the command of the same name, and then updates the model."""

    def declare(function: Move) -> Move:
        MOVES[function.__name__] = function, times
        return function

    return declare


def markers_in(found: object) -> list[str]:
    data = found.SerializeToString() if isinstance(found, Message) else found
    return _MARKER.findall(data.decode("latin-1") if isinstance(data, bytes) else str(data))


class Story:
    def __init__(self, course: Course, seed: int) -> None:
        self.course, self.random = course, Random(seed)
        self.term = 0
        self.people = [Person(username, role) for username, role in PEOPLE.items() if username != "alan"]
        self.tasks: list[Task] = []
        self.work: list[Work] = []
        self.materials: dict[str, Publication] = {}
        self.announcements: dict[str, Publication] = {}
        self.scheduled: dict[str, tuple[Publication, str]] = {}
        """With the letter of the id that each will get."""
        self.unpublished: dict[str, tuple[Publication, str]] = {}
        """Materials by their id, with the week that they wait for."""
        self.published_weeks: set[str] = set()
        self.regrades: dict[str, Person] = {}
        self.questions: list[Question] = []
        self.threads: list[Thread] = []
        self.holds_posts = False
        self.markers: dict[str, Marker] = {}
        self.files: list[tuple[str, lms.File]] = []
        """With the id of their item. The name of each has the marker of its content."""
        self._uploaded: list[lms.File] = []
        self.ids: list[str] = []
        """The ids of the items in all responses, in order."""
        self.accepted: list[tuple[Person | None, Command]] = []
        self.responses: list[tuple[Person, Outcome]] = []
        """Not checked yet."""
        self.marked_fields: set[str] = set()
        self.read_by: set[int] = set()
        """The roles that have read a marker."""
        self._words = (f"zq{''.join(letters)}x" for letters in product(_LETTERS, repeat=4))
        self.enrol("tess", lms.ROLE_ASSISTANT)
        course.accepted("root", change_staff={"username": "tess", "forbid": [lms.PERMISSION_EXTENSIONS]})
        self.enrol("cem")

    def enrol(self, username: str, role: int = lms.ROLE_STUDENT) -> None:
        self.course.add(username, role)
        self.people.append(Person(username, role, self.term))

    def new_username(self) -> str:
        return f"user{len(self.course.log)}"

    @property
    def students(self) -> list[Person]:
        return [each for each in self.people if each.role == lms.ROLE_STUDENT and each.term == self.term]

    @property
    def newcomer(self) -> Person:
        """May read only what the whole class may, as the tutor and the spelling correction."""
        return Person("the whole class", lms.ROLE_STUDENT, self.term)

    def chance(self, probability: float = 0.5) -> bool:
        return self.random.random() < probability

    def pick[T](self, choices: Iterable[T]) -> T:
        if not (listed := list(choices)):
            raise NotPossible
        return self.random.choice(listed)

    def author_for(self, command: str) -> Person | None:
        """Picks an author for the command, now and then one who may not send it."""
        declared = COMMANDS[command]
        if declared.roles is None:
            return None
        allowed = [each for each in self.people if each.role in declared.roles]
        present = [each for each in allowed if each.term == self.term] or allowed
        return self.pick(self.people if self.chance(0.1) else present)

    def mark(self, *rules: Rule, **conditions: Any) -> str:
        """A new marker, which people may read if one of the rules allows it."""
        word = next(self._words)
        self.markers[word] = Marker(list(rules), **conditions)
        return word

    def file(self, author: Person | None, *rules: Rule, **conditions: Any) -> lms.File:
        if author is None or author.role == lms.ROLE_GROUP:
            raise NotPossible
        word = self.mark(*rules, **conditions)
        file = self.course.upload(author.username, word.encode(), f"{word}.txt")
        self._uploaded.append(file)
        return file

    def send(self, name: str, by: Person | None = None, /, **fields: Any) -> lms.PostResponse:
        """Nobody may ever read the new markers of a command that is refused. Raises NotPossible then."""
        author = by or self.author_for(name)
        command = self.course.command(author.username if author else "", None, **{name: fields})
        (outcome,) = self.course.apply(self.course.confirmed(command))
        uploaded, self._uploaded = self._uploaded, []
        assert outcome.refused.reason != "INTERNAL", command
        texts = [(field, word) for field, text in _texts(command) for word in markers_in(text)]
        new = {word: field for field, word in texts if not self.markers[word].origin}
        for word, field in new.items():
            self.markers[word].origin = f"{field} of {name}, entry {len(self.course.log)}"
        if outcome.HasField("refused"):
            for word in new:
                self.markers[word] = Marker([], origin=f"refused: {self.markers[word].origin}")
            if author:
                self.check(
                    author, f"the refusal of {name}", set(markers_in(outcome)) - {*markers_in(command)}
                )
            raise NotPossible(outcome.refused.message)
        self.accepted.append((author, command))
        self.marked_fields.update(field for field, _ in texts)
        self.ids.append(outcome.accepted.item.id)
        self.files += [(self.ids[-1], file) for file in uploaded]
        if author:
            self.responses.append((author, outcome))
        return outcome.accepted

    def advance(self, minutes: int = 0) -> None:
        self.course.now_ms += minutes * MINUTE_MS
        for task in self.tasks:
            task.advance_to(self.course.now_ms)

    def check(self, reader: Person, way: object, found: object) -> None:
        for word in dict.fromkeys(markers_in(found)):
            marker = self.markers[word]
            assert marker.allows(reader), (
                f"{reader.username} reads {word} ({marker.origin}) in {way}:\n{found}"
            )
            self.read_by.add(reader.role)


def _texts(message: Message) -> Iterator[tuple[str, str]]:
    """Each with the name of its field, as "NewQuery.text"."""
    for field, value in message.ListFields():
        for each in value if field.is_repeated else [value]:
            if isinstance(each, Message):
                yield from _texts(each)
            elif isinstance(each, str):
                yield f"{message.DESCRIPTOR.name}.{field.name}", each
