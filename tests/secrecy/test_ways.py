"""Before each way of publishing, and after each way of taking back, a student reads nothing of the text. No
mail or push message that was queued tells of it."""

import re
from collections.abc import AsyncIterator, Iterator
from contextlib import closing, suppress
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.permissions import GROUP, STUDENT
from lms_cluster.errors import LmsError
from lms_cluster.mail import unseen
from protos import lms_pb2 as lms
from protos.limits import PAGE_SIZE_MAX
from tests.lms_cluster.course import Course
from tests.mail_server import mail_server
from tests.push_service import push_service
from tests.secrecy import reads
from tests.secrecy.deliveries import Deliveries
from tests.secrecy.model import Person
from tests.secrecy.rounds import ROUNDS_IN_TERM, play_round
from tests.secrecy.story import Story, markers_in
from tests.secrecy.ways import PUBLISHING, TAKING_BACK, Room

pytestmark = pytest.mark.slow

SHARED_KINDS = (
    *(lms.KIND_MATERIAL, lms.KIND_ASSIGNMENT, lms.KIND_ANNOUNCEMENT, lms.KIND_WEEK),
    *(lms.KIND_GRADE, lms.KIND_THREAD, lms.KIND_FAQ_ENTRY),
)


@pytest.fixture
def story(tmp_path: Path) -> Iterator[Story]:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        yield Story(course, 0)


@pytest.fixture
async def deliveries(story: Story, tmp_path: Path, monkeypatch) -> AsyncIterator[Deliveries]:
    monkeypatch.setattr(unseen, "PAUSE", timedelta())
    async with mail_server(tmp_path) as server, push_service(monkeypatch) as service:
        yield Deliveries(story.course, "bob", server, service)


def items_of(story: Story, reader: Person) -> dict[tuple[int, str], lms.Item]:
    found = {}
    for kind in SHARED_KINDS:
        with suppress(LmsError):
            # Otherwise the list has a question to the tutor only once staff have reviewed it.
            wanted = {"threads": lms.THREAD_SELECTION_WITH_TUTOR} if kind == lms.KIND_THREAD else {}
            listed = story.course.get(reader.username, kind, filter=wanted, page_size=PAGE_SIZE_MAX).items
            found |= {(kind, item.id): item for item in listed}
    return found


def reads_marker(story: Story, reader: Person) -> bool:
    items = (story.course.one(reader.username, kind, id_) for kind, id_ in items_of(story, reader))
    return any(map(markers_in, items))


def require_nothing_read(room: Room) -> None:
    story, bob = room.story, room.people["bob"]
    story.ids += ["M1", "M2", "A1", "N1", "W1", "S1", "Q1"]
    if story.course.one("root", lms.KIND_USER, "bob").user.disabled:
        assert story.course.refusal("bob", lms.KIND_MATERIAL).reason == "SESSION_ENDED"
    else:
        reads.read_everything(story, bob)


@pytest.mark.parametrize("name", PUBLISHING)
async def test_a_text_reaches_a_student_only_when_it_is_published(story, deliveries, name: str) -> None:
    way, room = PUBLISHING[name], Room(story, is_shown=False)
    steps, bob = way.steps(room), room.people["bob"]
    next(steps)
    story.check(bob, "a mail or a push message", await deliveries.deliver())
    require_nothing_read(room)

    room.is_shown = True
    next(steps, None)
    mails, pushes = await deliveries.deliver()
    assert reads_marker(story, bob)
    assert (bool(mails), bool(pushes)) == (way.notifies, way.notifies)


@pytest.mark.parametrize("name", TAKING_BACK)
async def test_what_is_taken_back_is_neither_read_nor_sent(story, deliveries, name: str) -> None:
    way, room = TAKING_BACK[name], Room(story, is_shown=True)
    steps, bob = way.steps(room), room.people["bob"]
    next(steps)
    assert deliveries.queue() == way.notifies

    next(steps, None)
    room.is_shown = False
    mails, pushes = await deliveries.deliver()
    story.check(bob, "a mail or a push message", (mails, pushes))
    if way.says:
        assert mails and pushes and all(way.says in each for each in (*mails, *pushes))
        assert not re.search("grade|An announcement", str((mails, pushes)).replace(way.says, ""))
    else:
        assert (mails, pushes) == ([], [])
    require_nothing_read(room)


class WatchedStory(Story):
    """Notes the commands of staff and of the cluster after which a student has more items, or fewer."""

    def __init__(self, course: Course) -> None:
        super().__init__(course, 0)
        self.showing: set[str] = set()
        self.hiding: set[str] = set()

    def send(self, name: str, by: Person | None = None, /, **fields: Any) -> lms.PostResponse:
        if COMMANDS[name].roles in (STUDENT, STUDENT | GROUP):
            return super().send(name, by, **fields)
        student = self.students[0]
        before = items_of(self, student).keys()
        response = super().send(name, by, **fields)
        after = items_of(self, student).keys()
        if after - before:
            self.showing.add(name)
        if before - after:
            self.hiding.add(name)
        return response


def test_each_command_that_shows_or_hides_an_item_has_its_way(tmp_path: Path) -> None:
    """A round has every command. So a new one that publishes or takes back needs a way in ways.py."""
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        story, indexes = WatchedStory(course), reads.Indexes()
        for _ in range(ROUNDS_IN_TERM):
            play_round(story, indexes)
    assert {"publish_material", "set_publication"} <= story.showing | story.hiding
    assert story.showing - {name for way in PUBLISHING.values() for name in way.commands} == set()
    assert story.hiding - {name for way in TAKING_BACK.values() for name in way.commands} == set()
