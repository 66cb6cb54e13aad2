"""The cases of the seeded test, and what they need of a course.

A case prepares the course and returns a write that changes something. Several cases can share one course, so
each makes its own items, and sets the course's rules on which it depends.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from random import Random
from typing import Any, NamedTuple

from google.protobuf.timestamp_pb2 import Timestamp

from protos import lms_pb2 as lms
from protos.shared.discovery import import_modules
from tests.lms_cluster.course import Course, at

HOUR_MS = 3_600_000
STUDENTS = ("ann", "bob", "cid", "dan")
READERS = ("root", "grace", "tom", *STUDENTS)
"""Tom is an assistant with all permissions."""


class Write(NamedTuple):
    author: str
    data: Mapping[str, Any]
    """One field of Command."""


class Scene:
    def __init__(self, course: Course, random: Random) -> None:
        self.course, self.random = course, random
        course.add("cid", lms.ROLE_STUDENT)
        course.add("dan", lms.ROLE_STUDENT)
        course.add("tom", lms.ROLE_ASSISTANT)
        self.send(change_staff={"username": "tom", "allow": lms.Permission.values()[1:]})

    def send(self, author: str = "grace", **data: Any) -> lms.PostResponse:
        return self.course.accepted(author, None, **data)

    def pick[T](self, *choices: T) -> T:
        return self.random.choice(choices)

    def students(self, count: int) -> list[str]:
        return self.random.sample(STUDENTS, count)

    def by_staff(self, **data: Any) -> Write:
        return Write(self.pick("grace", "tom"), data)

    def hour(self, hours: int) -> Timestamp:
        """So many hours from now."""
        return at(self.course.now_ms + hours * HOUR_MS)

    def wait(self, hours: int) -> None:
        self.course.now_ms += hours * HOUR_MS

    def assignment(self, **fields: Any) -> lms.Item:
        """It has 20 points, is due in a day, and does not count unless it names a group."""
        new = {"title": "Essay", "instructions": "Why odd?", "points": 20, "due": self.hour(24), **fields}
        new.setdefault("uncounted", "group" not in fields)
        return self.send(create_assignment=new).item

    def late_work(self, student: str) -> str:
        """Returns an assignment for which the student has a released grade with a penalty for one day."""
        id_ = self.assignment(due=self.hour(1), late={"percent": 10, "interval_seconds": 86_400}).id
        self.wait(3)
        self.course.grade(self.course.submission(student, id_))
        self.course.release(id_)
        return id_


@dataclass(frozen=True)
class Case:
    command: str
    prepare: Callable[[Scene], Write]
    history: frozenset[str]
    leaves_item: bool = False

    @property
    def name(self) -> str:
        return self.prepare.__name__


_CASES: list[Case] = []


def case(
    command: str, *history: str, leaves_item: bool = False
) -> Callable[[Callable[[Scene], Write]], Callable[[Scene], Write]]:
    """`history` names the fields that show the write and its undoing, as "Assignment.changes".
    `leaves_item`: the write adds an item, which staff still read after the undo, as an unpublished one."""

    def declare(prepare: Callable[[Scene], Write]) -> Callable[[Scene], Write]:
        _CASES.append(Case(command, prepare, frozenset(history), leaves_item))
        return prepare

    return declare


def all_cases() -> list[Case]:
    import_modules("tests.undo.cases")
    return sorted(_CASES, key=lambda each: each.name)
