"""The first lecture: all students arrive at once through one invitation, and so do two impostors."""

import asyncio
import re
import zlib
from collections.abc import Awaitable, Callable
from itertools import cycle

from bot.core.messages import Role
from tests.classday.chat import Person, RecordingAdapter, Unexpected, everything_shown
from tests.classday.course import WAIT_SECONDS, Course, concurrently, id_in
from tests.waiting import eventually


def number_of(person: Person) -> str:
    return f"0{zlib.crc32(person.chat.encode())}"


def email_of(person: Person) -> str:
    return f"{person.chat}@school.example"


_INTRODUCTIONS: tuple[Callable[[Person], str], ...] = (
    lambda person: f"{person.name} {number_of(person)}",
    lambda person: ", ".join(reversed(person.name.upper().split())) + " " + number_of(person).lstrip("0"),
    lambda person: f"{person.name} {email_of(person)} {number_of(person)}",
    lambda person: f"hi, I'm {person.name.lower()} (student number {number_of(person)})",
)


class Arrival:
    """One impostor asks before the student whose name they give, the other after that student is in."""

    def __init__(
        self, course: Course, adapter: RecordingAdapter, restart_bot: Callable[[], Awaitable[None]]
    ) -> None:
        self._course = course
        self._adapter = adapter
        self._restart_bot = restart_bot
        self._link = ""

    async def play(self) -> None:
        """Raises Unexpected."""
        course, root, students = self._course, self._course.people["root"], self._course.students
        early, late = (Person(chat, "", Role.ANYONE, self._adapter) for chat in ("impostor-1", "impostor-2"))
        self._link = (await root.do("/invite")).text.plain.splitlines()[1]
        false_claim = await self._ask(early, f"{students[0].name} 123456")
        asking = (self._ask(student, say(student)) for student, say in zip(students, cycle(_INTRODUCTIONS)))
        true_claim, *_ = await asyncio.gather(*asking)
        await self._restart_bot()
        course.expect(await root.do("/approve"), f"also claimed by {false_claim}", "not proved")
        course.expect(await root.do("/invite missing"), "1 student has not arrived", email_of(students[0]))
        await root.do(f"/reject {false_claim}")
        await root.do(f"/approve {true_claim} {students[0].username}")
        await self._ask(late, f"{students[1].name} {number_of(students[1])}")
        course.expect(await root.do("/approve"), "1 request to join", "whose account is in use")
        await root.do("/reject all")
        await root.do("/invite off")
        await concurrently(self._expect_in(student) for student in students)
        for impostor in (early, late):
            await self._expect_out(impostor)
        await self._take_notification(root, "People are asking to join", times=None)

    async def _ask(self, person: Person, introduction: str) -> str:
        """Returns the number of the request."""
        await person.do(self._link)
        return id_in(await person.do(introduction), "J")

    async def _expect_in(self, student: Person) -> None:
        await self._take_notification(student, f"Welcome, {student.name}")
        self._course.expect(await student.do("/whoami"), f"Signed in as {student.username}, student")

    async def _expect_out(self, impostor: Person) -> None:
        await self._take_notification(impostor, "not approved")
        self._course.expect(await impostor.say("/assignments"), "Please /login first")
        self._course.expect(await impostor.say(self._link), "turned off")
        for reply in self._adapter.replies[impostor.chat]:
            if re.search(r"st-\d|@school", everything_shown(reply)):
                self._course.wrong.append(f"an impostor has seen: {reply.text.plain}")

    async def _take_notification(self, person: Person, words: str, times: int | None = 1) -> None:
        """Waits for it, and removes it from those that the model counts. `times`: None for any number."""
        try:
            received = await eventually(lambda: self._adapter.notifications[person.chat], WAIT_SECONDS)
        except TimeoutError:
            raise Unexpected(f"{person.chat} was not notified: {words}") from None
        for _ in range(times or len(received)):
            self._course.expect(received.pop(0), words)
