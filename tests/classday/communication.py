"""Announcements, questions to the instructors, and corrections of both."""

from collections.abc import Iterator, Sequence
from itertools import count

from bot.core.phrases import beginning
from tests.classday.chat import Person
from tests.classday.checks import Secrets
from tests.classday.course import Course, Scene, concurrently, id_in, scene

_QUESTION = "What is a quorum?"


class Announcements:
    def __init__(self, course: Course, days: int) -> None:
        self._course = course
        self._days = days
        self._numbers = count(1)

    def scenes(self) -> Iterator[Scene]:
        for day in range(self._days):
            yield scene(day, "9:00", "announce", self._announce, day)

    async def _announce(self, day: int) -> None:
        model, number = self._course.model, next(self._numbers)
        author = self._course.instructors[day % len(self._course.instructors)]
        await author.do(f"/announce Today is day {day}. note-{number}")
        others = (model.students | model.staff) - {author.chat}
        model.notify(others, ("announcement", f"note-{number}"))


class Questions:
    def __init__(self, course: Course, secrets: Secrets, askers: Sequence[Sequence[str]]) -> None:
        """`askers`: the students who ask, by day."""
        self._course = course
        self._secrets = secrets
        self._askers = askers
        self._open: dict[str, str] = {}
        """The marks of unanswered questions, by id."""

    def scenes(self) -> Iterator[Scene]:
        for day, students in enumerate(self._askers):
            yield scene(day, "16:00", "ask", self._ask_all, students)
            yield scene(day, "17:00", "answer", self._answer_all)

    async def _ask_all(self, students: Sequence[str]) -> None:
        await concurrently(self._ask(self._course.people[student]) for student in students)

    async def _ask(self, student: Person) -> None:
        mark = self._secrets.question_mark(student)
        question_id = id_in(await student.do(f"/ask instructor {_QUESTION} {mark}"), "Q")
        self._open[question_id] = mark
        self._course.model.notify(self._course.model.staff, ("asked", mark))

    async def _answer_all(self) -> None:
        """The first answer goes to the FAQ, where students with similar questions see it."""
        instructors, questions = self._course.instructors, list(self._open.items())
        self._open.clear()
        await concurrently(
            self._answer(instructors[place % len(instructors)], question_id, mark, in_faq=place == 0)
            for place, (question_id, mark) in enumerate(questions)
        )

    async def _answer(self, instructor: Person, question_id: str, mark: str, *, in_faq: bool) -> None:
        if in_faq:
            self._secrets.published.add(mark)
        await instructor.do(
            f"/answer {question_id} faq={'yes' if in_faq else 'no'} A majority of the voters."
        )
        self._course.model.notify({self._secrets.asked_by[mark].chat}, ("answered", f"{_QUESTION} {mark}"))


class Corrections:
    def __init__(self, course: Course, secrets: Secrets) -> None:
        self._course = course
        self._model = course.model
        self._secrets = secrets

    def scenes(self) -> Iterator[Scene]:
        yield scene(1, "9:30", "correct announcement", self._correct_announcement)
        yield scene(2, "16:30", "name in a question", self._publish_question_with_name)

    async def _correct_announcement(self) -> None:
        author = self._course.instructors[0]
        announcement = id_in(await author.do("/announce The exam is in room 204. note-exam"), "N")
        others = (self._model.students | self._model.staff) - {author.chat}
        self._model.notify(others, ("announcement", "note-exam"))
        reply = await author.do(f"/edit {announcement} 204 -> 302")
        self._course.expect(reply, "The exam is in room 302.")
        self._model.notify(others, ("corrected", "note-exam"))

    async def _publish_question_with_name(self) -> None:
        """The bot warns the instructor, who removes the name before the question is in the FAQ."""
        asker, partner, reader = self._course.students[:3]
        instructor, mark = self._course.instructors[1], self._secrets.question_mark(asker)
        question = f"My partner {partner.name} does nothing. What can I do? {mark}"
        question_id = id_in(await asker.do(f"/ask instructor {question}"), "Q")
        name = beginning(question).strip("“”")
        self._model.notify(self._model.staff, ("asked", mark))
        await instructor.do(f"/answer {question_id} faq=no Talk to each other, then to me.")
        self._model.notify({asker.chat}, ("answered", name))
        card = await instructor.say(f"/publish {question_id}")
        self._course.expect(card, f"The question names {partner.name}")
        await instructor.press(card, "Edit the question")
        await instructor.do(f"My partner {partner.name} -> My partner")
        self._secrets.published.add(mark)
        shown = await reader.do(f"/faq {question_id}")
        self._course.expect(shown, "My partner does nothing.")
        if partner.name in shown.text.plain:
            self._course.wrong.append(f"the FAQ names a student: {shown.text.plain}")
        await instructor.do(f"/edit {question_id} then to me -> then to all of us")
        self._model.notify({asker.chat}, ("answer corrected", name))
