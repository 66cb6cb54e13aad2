"""A term that is sent as a folder on the first day. Its weeks open by themselves while the leader is killed,
the second one on the Monday after the clocks are changed."""

import io
import zipfile
from collections.abc import Iterator

from tests.classday.chat import everything_shown
from tests.classday.course import Course, Scene, scene
from tests.classday.model import DAY

WEEK_OPENS = "a week opens"
WEEKS = 14
DAYS_BEFORE = 3
"""The term began on the Monday before the first day."""
PAGES = ("Lecture", "Reading", "Lab")


def _secret(week: int) -> str:
    return f"{chr(ord('a') + week) * 3}bird"


class PreparedTerm:
    def __init__(self, course: Course, days: int) -> None:
        self._course = course
        self._days = days

    def scenes(self) -> Iterator[Scene]:
        yield scene(0, "8:05", "send the folder", self._send, with_kill=False)
        for week, day in enumerate(range(7 - DAYS_BEFORE, self._days, 7), start=2):
            yield scene(day, "11:10", "look for the next week", self._look_ahead, week, with_kill=False)
            yield scene(day, "11:40", WEEK_OPENS, self._opened, week)
            yield scene(day, "11:45", "send the folder again", self._send_again, with_kill=False)

    def _archive(self) -> tuple[str, bytes]:
        settings = f'start = {self._course.first_day - DAYS_BEFORE * DAY:%Y-%m-%d}\nopens = "mon 11:40"\n'
        content = io.BytesIO()
        with zipfile.ZipFile(content, "w") as archive:
            for week in range(1, WEEKS + 1):
                if week > 1:
                    settings += f'[[announcement]]\nweek = {week}\ntext = "It is open. note-week{week}"\n'
                for page in PAGES:
                    text = f"# {page} {week}\n\nThe {_secret(week)} nests in the {page.lower()} room.\n"
                    archive.writestr(f"term/week{week:02}/{page}.md", text)
            archive.writestr("term/course.toml", settings)
        return "term.zip", content.getvalue()

    async def _send(self) -> None:
        reply = await self._course.instructors[0].do("/sync", self._archive())
        self._course.expect(reply, f"Made {WEEKS * len(PAGES) + WEEKS - 1} changes.")
        self._notify_of_pages(1)

    async def _look_ahead(self, week: int) -> None:
        """Half an hour before. It would be open already if the weeks ignored the end of summer time."""
        student = self._course.students[0]
        for line in ("/materials nests", "/announcements", f"/materials Lecture {week}"):
            shown = everything_shown(await student.say(line))
            if f"\nLecture {week}" in shown or f"note-week{week}" in shown:
                self._course.wrong.append(f"week {week} has not opened, but {line} shows: {shown}")

    async def _opened(self, week: int) -> None:
        model = self._course.model
        self._notify_of_pages(week)
        staff = {person.chat for person in (*self._course.instructors, *self._course.assistants)}
        model.notify(model.students | staff, ("announcement", f"note-week{week}"))
        await self._course.wait_notified("material")
        await self._course.wait_notified("announcement")
        found = await self._course.students[0].say(f"/materials {_secret(week)}")
        self._course.expect(found, *(f"\n• {page} {week}" for page in PAGES))

    async def _send_again(self) -> None:
        reply = await self._course.instructors[1].do("/sync", self._archive())
        self._course.expect(reply, "Nothing to change.")

    def _notify_of_pages(self, week: int) -> None:
        for page in PAGES:
            self._course.model.notify(self._course.model.students, ("material", f"{page} {week}"))
