"""A quiz that students answer while it is open, some only in part, and whose key is corrected afterwards."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta
from fractions import Fraction

from tests.classday.chat import Person
from tests.classday.course import Course, Scene, concurrently, id_in, scene
from tests.classday.model import DAY, Assignment

_TEXT = """Who elects a leader?
- the client
* a majority of the servers
- the old leader

What does every term have? (2 points)
[x] a number
[ ] two leaders
[x] at most one leader

How many of 5 servers can fail?
= {servers}
"""
CLOSES = 3 * DAY + timedelta(hours=20)


@dataclass(frozen=True, slots=True)
class Question:
    points: int
    right: str
    wrong: str


_CORRECT = (Question(1, "b", "c"), Question(2, "a c", "a"), Question(1, "2", "3"))
_WITH_MISTAKE = (*_CORRECT[:2], Question(1, "3", "2"))
"""What the instructor publishes first."""


class WeeklyQuiz:
    def __init__(self, course: Course) -> None:
        self._course = course
        self._model = course.model
        self._id = ""
        self._answers: dict[str, list[str]] = {}
        """By student, in the order of the questions."""

    def scenes(self) -> Iterator[Scene]:
        yield scene(1, "10:30", "publish quiz", self._publish)
        yield scene(2, "10:30", "answer quiz", self._answer_all)
        yield scene(2, "21:05", "remind of quiz", self._remind)
        yield scene(3, "20:05", "close quiz", self._close)
        yield scene(4, "12:30", "correct quiz", self._correct)

    async def _publish(self) -> None:
        line = f'/newquiz quiz "{self._course.typed(CLOSES)}" group=none'
        self._id = id_in(await self._course.instructors[2].do(line, _file(_WITH_MISTAKE)), "A")
        points = Fraction(sum(question.points for question in _CORRECT))
        self._model.assignments[self._id] = Assignment("quiz", points, self._course.moment(CLOSES))
        self._model.notify(self._model.students, ("published", self._id))

    async def _answer_all(self) -> None:
        """Every fifth student forgets it, and every fourth stops after two questions."""
        students = enumerate(self._course.students, start=1)
        await concurrently(self._answer(student, number) for number, student in students if number % 5)

    async def _answer(self, student: Person, number: int) -> None:
        answers = [
            question.wrong if (number + place) % 3 == 0 else question.right
            for place, question in enumerate(_CORRECT)
        ]
        self._answers[student.chat] = answers = answers[:2] if number % 4 == 0 else answers
        await student.do(f"/quiz {self._id}")
        for answer in answers:
            reply = await student.do(answer)
        if self._has_finished(student.chat):
            points = _points(_WITH_MISTAKE, answers)
            self._course.expect(reply, f"quiz, {points} / {self._model.assignments[self._id].points}")
            self._grade(student.chat, points)

    async def _remind(self) -> None:
        late = {student for student in self._model.students if not self._has_finished(student)}
        self._model.notify(late, ("due soon", self._id))
        await self._course.wait_notified("due soon")

    async def _close(self) -> None:
        """The cluster grades what the others have answered, and gives a zero to those who forgot it."""
        for student in self._model.students:
            if student not in self._answers:
                self._grade(student, Fraction())
                self._model.notify({student}, ("graded", self._id))
        for student, answers in self._answers.items():
            if not self._has_finished(student):
                self._model.graded_without_submission(
                    self._id, student, _points(_WITH_MISTAKE, answers), released=True
                )
                self._model.notify({student}, ("graded", self._id))
        await self._course.wait_notified("graded")

    async def _correct(self) -> None:
        """All grades follow the new key."""
        await self._course.instructors[0].do(f"/changequiz {self._id}", _file(_CORRECT))
        self._model.notify(self._model.students, ("changed", self._id))
        for student, answers in self._answers.items():
            points = _points(_CORRECT, answers)
            if points != _points(_WITH_MISTAKE, answers):
                self._grade(student, points)
                self._model.notify({student}, ("graded", self._id))

    def _grade(self, student: str, points: Fraction) -> None:
        self._model.graded_without_submission(self._id, student, points, released=True)

    def _has_finished(self, student: str) -> bool:
        return len(self._answers.get(student, ())) == len(_CORRECT)


def _file(key: Sequence[Question]) -> tuple[str, bytes]:
    return "quiz.txt", _TEXT.format(servers=key[-1].right).encode()


def _points(key: Sequence[Question], answers: Sequence[str]) -> Fraction:
    given = zip(key, answers, strict=False)
    return Fraction(sum(question.points for question, answer in given if answer == question.right))
