"""The accounts of the simulated course: a roster, a student who gets another name, and a new term."""

import csv
import io
import re
from collections.abc import Iterator

from bot.core.messages import Reply, Role
from tests.classday.arrival import Arrival, email_of, number_of
from tests.classday.chat import Person, Unexpected
from tests.classday.course import Course, Scene, concurrently, scene
from tests.classday.model import DAY

QUIET_STUDENTS = 5
QUIET_HOURS = "12:00-15:00"
"""In India; in the course's zone that is the morning, when announcements are sent."""

_LINK_CODE = re.compile(r"[A-Za-z0-9_-]{43}")


async def create_accounts(course: Course, root_password: str, arrival: Arrival) -> None:
    """The administrator imports a roster, invites the class, and sends staff their sign-in links. Raises
    Unexpected."""
    root = course.people["root"]
    await root.say("/login root")
    await root.say(root_password)
    others = [person for person in course.people.values() if person is not root]
    await root.do("/importusers", ("roster.csv", _roster(others)))
    await arrival.play()
    staff = [person for person in others if person.role is not Role.STUDENT]
    links = await root.do("/linkcode newcomers")
    course.expect(links, f"{len(staff)} sign-in links", *map(email_of, staff))
    codes = _link_codes(links)
    await concurrently(person.do(f"/start {codes[person.username]}") for person in staff)
    for student in course.students[:QUIET_STUDENTS]:
        await student.do(f"/settings quiet={QUIET_HOURS} zone=Asia/Kolkata")


def _roster(people: list[Person]) -> bytes:
    """With the column names of OneRoster."""
    table = io.StringIO()
    rows = csv.writer(table)
    rows.writerow(("sourcedId", "username", "givenName", "familyName", "role", "section", "email"))
    for person in people:
        given, _, family = person.name.partition(" ")
        role = {Role.STUDENT: "student", Role.ASSISTANT: "TA"}.get(person.role, "teacher")
        rows.writerow(
            (number_of(person), person.username, given, family, role, person.section, email_of(person))
        )
    return table.getvalue().encode()


def _link_codes(reply: Reply) -> dict[str, str]:
    """By username, from the file of the reply."""
    if not reply.files:
        raise Unexpected(f"there is no file with sign-in links: {reply.text.plain}")
    found = {}
    for row in csv.reader(io.StringIO(reply.files[0].content.decode("utf-8-sig"))):
        code = next((match[0] for cell in row if (match := _LINK_CODE.search(cell))), None)
        if code is not None:
            found[row[0]] = code
    return found


class Renaming:
    def __init__(self, course: Course) -> None:
        self._course = course

    def scenes(self) -> Iterator[Scene]:
        yield scene(3, "12:30", "rename student", self._rename)

    async def _rename(self) -> None:
        """To a name that another student has, too."""
        _, student, namesake, *_ = self._course.students
        root, instructor = self._course.people["root"], self._course.instructors[2]
        await root.do(f"/rename {student.username} zuri.new {namesake.name}")
        student.username, student.name = "zuri.new", namesake.name
        self._course.model.notify({student.chat}, ("renamed", student.username))
        self._course.expect(await student.do("/whoami"), student.username)
        choice = await instructor.say(f"/progress {student.name}")
        self._course.expect(choice, f"({student.username})", f"({namesake.username})")


async def start_new_term(course: Course) -> None:
    """The students leave the class and can only read. The instructors switch to the past term."""
    author, *others = course.instructors
    starts = course.moment(140 * DAY)
    await author.say(f'/newterm "Second term" {starts:%Y-%m-%d}')
    card = await author.say(f"{course.first_day:%Y-%m-%d}")
    course.expect(card, f"{len(course.students)} students leave the class")
    await author.confirm(card, "/newterm")
    course.model.notify(course.model.students, ("term", "ended"))
    course.model.notify({person.chat for person in (*others, *course.assistants)}, ("term", "started"))
    for instructor in course.instructors:
        await instructor.do("/term 1")
    refusal = await course.students[0].say(f"/submit {next(iter(course.model.assignments))} Too late.")
    course.expect(refusal, "belongs to a past term")
