"""Materials and the tutor: a solution that was published by mistake, and a syllabus that changes."""

import re
from collections.abc import Iterator

from bot.core.messages import Reply
from tests.classday.chat import Person, Unexpected, everything_shown
from tests.classday.course import Course, Scene, id_in, scene

SOLUTION = "solution-of-the-task"
"""In the text of the solution, so that it is recognised wherever it appears."""
_SOLUTION_PAGE = f"""# Solutions

A quorum needs three of the five voters, says the {SOLUTION}.
"""
_SYLLABUS = """# Syllabus

## Late work

Every student has {days} late days in this course.

## Exam

The exam takes place on {exam} in the main hall.
"""
_BEFORE = {"days": "three", "exam": "12 February"}
_AFTER = {"days": "five", "exam": "19 February"}
_QUESTIONS = {
    "days": "How many late days does every student have?",
    "exam": "When does the exam take place?",
}


class Pages:
    """A page every second day."""

    def __init__(self, course: Course, days: int) -> None:
        self._course = course
        self._days = days

    def scenes(self) -> Iterator[Scene]:
        for day in range(0, self._days, 2):
            yield scene(day, "9:10", "publish page", self._publish, day)

    async def _publish(self, day: int) -> None:
        page = f"# Day {day}\n\nA quorum on day {day} is a majority of the voters.\n"
        author = self._course.instructors[day % len(self._course.instructors)]
        line = f'/upload "Day {day}" topic=Quorums notify=yes'
        await author.do(line, (f"day-{day}.md", page.encode()))
        self._course.model.notify(self._course.model.students, ("material", f"Day {day}"))


class Solution:
    """Published by mistake, and withdrawn when a student has already asked the tutor about it."""

    QUESTION = "How many voters does a quorum need?"

    def __init__(self, course: Course) -> None:
        self._course = course
        self._id = ""
        self._question_id = ""

    def scenes(self) -> Iterator[Scene]:
        yield scene(2, "15:00", "publish solution", self._publish, with_kill=False)
        yield scene(2, "15:30", "withdraw solution", self._withdraw, with_kill=False)

    async def _publish(self) -> None:
        author, model = self._course.instructors[0], self._course.model
        reply = await author.do(
            "/upload Solutions tutor=yes notify=yes", ("solutions.md", _SOLUTION_PAGE.encode())
        )
        self._id = id_in(reply, "M")
        model.notify(model.students, ("material", "Solutions"))
        # After the withdrawal, those who have not been notified yet never are.
        await self._course.wait_notified("material")
        answer = await ask_tutor(self._course.students[0], self.QUESTION)
        self._question_id = _question_id(answer)
        self._course.expect(answer, SOLUTION)

    async def _withdraw(self) -> None:
        """Then nobody gets its text any more."""
        model, (first, second, *_) = self._course.model, self._course.students
        await self._course.instructors[0].do(f"/withdrawmaterial {self._id}")
        model.notify(model.students, ("withdrawn", "Solutions"))
        self._course.expect(await first.say(f"/questions {self._question_id}"), "Outdated")
        for reply in (
            await ask_tutor(second, self.QUESTION),
            await second.say(f"/materials {self._id}"),
            await second.say("/materials solution"),
            await first.say(f"/source {self._question_id}"),
        ):
            if SOLUTION in everything_shown(reply):
                self._course.wrong.append(f"the solution was withdrawn, but shown: {reply.text.plain}")


class Syllabus:
    """A file uploaded again replaces it, and the tutor quotes only the new text."""

    def __init__(self, course: Course) -> None:
        self._course = course
        self._id = ""
        self._question_ids: list[str] = []

    def scenes(self) -> Iterator[Scene]:
        yield scene(0, "9:30", "publish syllabus", self._publish, with_kill=False)
        yield scene(3, "9:30", "update syllabus", self._update, with_kill=False)

    async def _publish(self) -> None:
        self._id = id_in(await self._upload(_BEFORE), "M")
        self._course.model.notify(self._course.model.students, ("material", "Syllabus"))
        await self._check_answers(_BEFORE, _AFTER)

    async def _update(self) -> None:
        reply = await self._upload(_AFTER, choose="Replaces Syllabus")
        self._course.expect(reply, "Updated Syllabus")
        self._course.model.notify(self._course.model.students, ("updated", "Syllabus"))
        for student, question_id in zip(self._course.students, self._question_ids, strict=False):
            self._course.expect(await student.say(f"/questions {question_id}"), "Outdated")
        await self._check_answers(_AFTER, _BEFORE)

    async def _upload(self, facts: dict[str, str], choose: str = "") -> Reply:
        page = _SYLLABUS.format(**facts).encode()
        author = self._course.instructors[1]
        return await author.do("/upload Syllabus notify=yes", ("syllabus.md", page), choose=choose)

    async def _check_answers(self, valid: dict[str, str], invalid: dict[str, str]) -> None:
        """Each question is asked by another student."""
        for student, (topic, question) in zip(self._course.students, _QUESTIONS.items(), strict=False):
            answer = await ask_tutor(student, question)
            self._question_ids.append(_question_id(answer))
            self._course.expect(answer, valid[topic])
            if invalid[topic] in answer.text.plain:
                self._course.wrong.append(f"the tutor quotes another syllabus: {answer.text.plain}")


async def ask_tutor(student: Person, question: str) -> Reply:
    """Raises Unexpected if the answer is not in the reply."""
    reply = await student.do(f"/ask tutor {question}")
    is_rated = any(each.data.startswith("rate:") for row in reply.buttons for each in row)
    if not (is_rated or re.search("found nothing|nothing more", reply.text.plain)):
        raise Unexpected(f"{student.username} got no answer to {question!r}: {reply.text.plain}")
    return reply


def _question_id(answer: Reply) -> str:
    """The tutor's answer names it only in the data of its buttons."""
    words = (word for row in answer.buttons for button in row for word in button.data.split(":"))
    return next(word for word in words if word.startswith("Q"))
