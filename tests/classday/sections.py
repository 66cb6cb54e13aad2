"""Four sections with an assistant each: a lab that two of them hand in a day later, and its grading."""

from collections.abc import Iterator
from datetime import timedelta
from fractions import Fraction

from tests.classday.chat import Person, everything_shown
from tests.classday.checks import mark
from tests.classday.course import Course, Scene, concurrently, id_in, scene
from tests.classday.grading_in_a_row import grade_in_a_row
from tests.classday.model import DAY, Assignment

SECTIONS = ("CS101 Lab A", "CS101 Lab B", "CS101 Lab C", "CS101 Lab D")
LATER = SECTIONS[2:]
DUE = 3 * DAY + timedelta(hours=20)
POINTS = 10
PERCENT_A_DAY = 20


class Labs:
    def __init__(self, course: Course) -> None:
        self._course = course
        self._model = course.model
        self._id = ""

    def scenes(self) -> Iterator[Scene]:
        yield scene(0, "11:10", "publish lab", self._publish)
        yield scene(1, "9:40", "announce to sections", self._announce)
        # 24 hours before the due date, on a day of 25 hours
        yield scene(2, "21:10", "remind sections", self._remind, SECTIONS[:2])
        yield scene(3, "20:10", "remind sections", self._remind, LATER)
        yield scene(4, "12:10", "hand in lab", self._hand_in)
        yield scene(4, "21:00", "grade sections", self._grade)
        yield scene(4, "21:30", "release sections", self._release)

    def _students(self, *sections: str) -> list[Person]:
        return [student for student in self._course.students if student.section in sections]

    async def _publish(self) -> None:
        course, author = self._course, self._course.instructors[0]
        line = f'/newassignment "lab" {POINTS} "{course.typed(DUE)}" late={PERCENT_A_DAY}%/day Measure it.'
        self._id = id_in(await author.do(line), "A")
        self._model.assignments[self._id] = Assignment(
            "lab", Fraction(POINTS), course.moment(DUE), PERCENT_A_DAY
        )
        self._model.notify(self._model.students, ("published", self._id))
        for section in LATER:
            await author.do(f'/extend {self._id} "{section}" "{course.typed(DUE + DAY)}"')
        moved = [student.chat for student in self._students(*LATER)]
        self._model.extended(self._id, course.moment(DUE + DAY), moved, "moved for section")

    async def _announce(self) -> None:
        for number, assistant in enumerate(self._course.assistants):
            await assistant.do(f"/announce We meet in room {number}. note-lab{number}")
            students = [each.chat for each in self._students(assistant.section)]
            self._model.notify(students, ("announcement", f"note-lab{number}"))

    async def _remind(self, sections: tuple[str, ...]) -> None:
        self._model.notify([each.chat for each in self._students(*sections)], ("due soon", self._id))
        await self._course.wait_notified("due soon")

    async def _hand_in(self) -> None:
        """Late for two sections, in time for the others."""

        async def submit(student: Person) -> None:
            reply = await student.do(f"/submit {self._id} {mark('work', student.chat)}")
            self._model.submitted(id_in(reply, "S"), self._id, self._course.now(), student.chat)

        await concurrently(map(submit, self._course.students))

    async def _grade(self) -> None:
        await concurrently(map(self._grade_section, self._course.assistants))

    async def _grade_section(self, assistant: Person) -> None:
        own = self._students(assistant.section)
        self._course.expect(await assistant.do(f"/submissions {self._id}"), f"{len(own)} submission")
        graded = [student async for student in grade_in_a_row(self._course, assistant, self._id)]
        if sorted(graded) != [student.chat for student in own]:
            self._course.wrong.append(f"{assistant.username} got the work of {graded}, not of their section")
        export = everything_shown(await assistant.do("/gradebook csv"))
        listed = [student for student in self._course.students if f",{student.username}," in export]
        if listed != own:
            self._course.wrong.append(
                f"{assistant.username} has not the gradebook of their section: {export}"
            )

    async def _release(self) -> None:
        """One assistant is allowed to, for their section. An instructor releases the rest."""
        instructor, (allowed, other, *_) = self._course.instructors[1], self._course.assistants
        await instructor.do(f"/assistants {allowed.username} allow=release")
        self._model.notify({allowed.chat}, ("permissions", "release"))
        await self._course.wait_notified("permissions")
        self._course.expect(await other.say(f"/release {self._id}"), "you need the permission")
        own = len(self._students(allowed.section))
        self._course.expect(await allowed.do(f"/release {self._id}"), f"Released {own} grade")
        rest = len(self._course.students) - own
        self._course.expect(await instructor.do(f"/release {self._id}"), f"Released {rest} grade")
        self._model.released(self._id)
