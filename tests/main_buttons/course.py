"""The ordinary tasks of staff and students. Each is done in the bot, and noted in the model."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from fractions import Fraction
from random import Random

from bot.client import Assignment, PieceKey, Submission
from bot.commands.grading_queue.requests import AdjustPoints, OpenPiece, SavePiece
from bot.commands.places.views import PlaceRequest
from bot.core.messages import Button, Frontend
from tests.main_buttons.checks import number
from tests.main_buttons.model import Grade, Group, Model, View, Work
from tests.main_buttons.people import STEPS_MAX, Campus, Person, Stuck, buttons, main_button
from tests.main_buttons.situations import Change

FIRST_DAY = datetime(2026, 9, 7, tzinfo=UTC)
"""A Monday."""
LETTERS = {"A": 90, "B": 80, "C": 70, "D": 60, "F": 0}
RUBRIC = {"method": 8, "report": 12}


def day(number: int, hour: int) -> datetime:
    return FIRST_DAY + timedelta(days=number, hours=hour)


LAST_ROUND = day(35, 9)
"""When staff go through the assignments for the last time."""


def typed(time: datetime) -> str:
    return f'"{time:%Y-%m-%d %H:%M}"'


class Course:
    teacher: Person
    colleague: Person

    def __init__(self, campus: Campus, random: Random) -> None:
        self.campus, self.random = campus, random
        self.model = Model(campus.clock(), _groups(random), LETTERS)
        self.students: dict[str, Person] = {}
        self.with_rubric: set[Work] = set()
        self.met: set[str] = set()
        """The situations that have arisen."""

    async def begin(self, students: list[str], frontend: Frontend) -> None:
        self.teacher = await self.campus.join("grace", "instructor", frontend)
        self.colleague = await self.campus.join("alan", "instructor", frontend)
        for student in students:
            await self.join(student)
        groups = (
            f"{name} {group.weight}{f' drop {group.drop}' if group.drop else ''}:"
            for name, group in self.model.groups.items()
        )
        await self.teacher.do(f"/weights {'; '.join(groups)}")
        await self.teacher.do(f"/letters {', '.join(f'{name} {low}' for name, low in LETTERS.items())}")

    def wait_until(self, time: datetime) -> None:
        if time > self.model.now:
            self.model.now = time
            self.campus.wait_until(time)

    @contextmanager
    def changing(self, change: Change) -> Iterator[None]:
        """Notes the change as met if the steps inside alter a grade or a total of the model."""
        before = self._standings()
        yield
        if self._standings() != before:
            self.met.add(change.name)

    def _standings(self) -> list[object]:
        return [
            (
                self.model.total(student, View.STAFF),
                [work.grade(student, View.STAFF) for work in self.model.works],
            )
            for student in self.students
        ]

    async def join(self, student: str) -> None:
        self.students[student] = await self.campus.join(student, "student")
        self.model.joined[student] = self.model.now

    def work(self, title: str) -> Work:
        return next(work for work in self.model.works if work.title == title)

    async def id_of(self, work: Work) -> str:
        return next(
            each.id for each in await self.teacher.client.get_all(Assignment) if each.title == work.title
        )

    async def submission_id(self, work: Work, student: str, **filters: bool) -> str:
        found = await self.teacher.client.get_all(
            Submission, assignment_id=await self.id_of(work), student=student, **filters
        )
        if not found:
            raise Stuck(f"{work.title} has no submission by {student} with {filters}")
        return max(found, key=lambda each: each.attempt).id

    def shuffled_students(self) -> list[str]:
        return self.random.sample(self.model.students, len(self.students))

    def some_points(self, maximum: int) -> Fraction:
        """Draws half points, from 40% to all."""
        return Fraction(self.random.randint(2 * maximum * 2 // 5, 2 * maximum), 2)

    async def publish(self, work: Work, options: str = "") -> Work:
        if work.late_percent:
            options += f" late={work.late_percent}%/day"
        if work.is_on_paper:
            options += " paper=yes"
        if work in self.with_rubric:
            options += f" rubric={','.join(f'{name}:{points}' for name, points in RUBRIC.items())}"
        return await self.add(
            work, f'/newassignment "{work.title}" {work.maximum} {typed(work.due)} {options} Do it.'
        )

    async def add(self, work: Work, command: str, files: dict[str, bytes] | None = None) -> Work:
        """Staff name the group only if they are asked for it, before or after the receipt."""
        answers = {"group": work.group or "not count"}
        receipt = await self.teacher.do(command, files, answers)
        if further := main_button(buttons(receipt)):
            await self.teacher.follow(await self.teacher.press(further), answers)
        self.model.works.append(work)
        return work

    async def hand_in(self, work: Work, student: str, team: tuple[str, ...] = ()) -> None:
        text = f"This is the work of {student}, from {self.model.now:%d %B}."
        await self.students[student].do(f'/submit "{work.title}" {text}')
        for member in team or (student,):
            self.model.hand_in(work, member)

    async def extend(self, work: Work, student: str, due: datetime) -> None:
        await self.teacher.do(f'/extend "{work.title}" {student} {typed(due)}')
        self.model.extend(work, student, due)

    async def excuse(self, work: Work, student: str) -> None:
        await self.teacher.do(f'/excuse "{work.title}" {student}')
        self.model.excuse(work, student)

    async def decide(self, work: Work, student: str, *, accepts: bool) -> None:
        """Opens held work. It has no main button, so staff must choose."""
        answers = {"count anyway": "accept" if accepts else "turn down"}
        held = await self.submission_id(work, student, sent_earlier=True)
        await self.teacher.do(f"/submissions {held}", answers=answers)
        self.model.decide(work, student, accepts=accepts)

    async def grade(self, work: Work, student: str, points: Fraction) -> None:
        await self.teacher.do(f'/grade "{work.title}" {student} {number(points)}')
        work.records[student].entered = Grade(points)

    async def regrade_by_colleague(self, work: Work, student: str, points: Fraction) -> None:
        command = f'/grade "{work.title}" {student} {number(points)}'
        await self.colleague.do(command, answers={"overwrite": "overwrite"})
        work.records[student].entered = Grade(points)
        await self.colleague.do(f'/release "{work.title}"')
        self.model.release(work)

    async def grade_what_waits(self, work: Work) -> None:
        for student in self.model.students:
            if not work.awaits_grade(student):
                continue
            if work in self.with_rubric:
                await self._grade_at_the_desk(work, student)
            else:
                await self.grade(work, student, self.some_points(work.maximum))

    async def _grade_at_the_desk(self, work: Work, student: str) -> None:
        criteria = {name: self.some_points(most - 1) for name, most in RUBRIC.items()}
        adjustment = self.random.choice([-2, -1, 0, 1, 2])
        piece = PieceKey(await self.submission_id(work, student))
        result = await self.teacher.in_page("open_piece", OpenPiece(piece))
        steps = [AdjustPoints(piece, int(100 * points), True, name) for name, points in criteria.items()]
        if adjustment:
            steps.append(AdjustPoints(piece, 100 * adjustment, is_beside_parts=True))
        for step in steps:
            result = await self.teacher.in_page("adjust_points", step)
        desk = result.desk.work
        await self.teacher.in_page("save_piece", SavePiece(piece, desk.earned, desk.shown, stops=True))
        work.records[student].entered = Grade(sum(criteria.values()) + adjustment, tuple(criteria.items()))

    def has_drafts(self, work: Work) -> bool:
        return any(work.grade(each, View.STAFF) != work.grade(each, View.STUDENT) for each in self.students)

    async def release(self, work: Work) -> None:
        if self.has_drafts(work):
            await self.teacher.do(f'/release "{work.title}"')
            self.model.release(work)

    async def end_term(self) -> None:
        """Afterwards the teacher's lists show the past term."""
        await self.teacher.do(f'/newterm "Spring 2027" 2027-02-15 began={FIRST_DAY:%Y-%m-%d}')
        await self.teacher.say("/term 1")
        self.model.has_ended = True

    async def page_buttons(self, work: Work) -> list[Button]:
        page = await self.teacher.in_page("assignments", PlaceRequest(await self.id_of(work)))
        return list(page.buttons)

    async def take_next_steps(self, work: Work) -> None:
        """Presses the main button of the assignment's page, until that saves nothing more."""
        for _ in range(STEPS_MAX):
            button = main_button(await self.page_buttons(work))
            if button is None or not (await self.teacher.follow(await self.teacher.press(button))).saved:
                break
        self.model.release(work)


def _groups(random: Random) -> dict[str, Group]:
    weights = random.sample([10, 15, 15, 20, 30], 5)
    return {
        "Labs": Group(weights[0], drop=random.choice([1, 1, 2])),
        "Quizzes": Group(weights[1], drop=random.choice([0, 1])),
        "Essays": Group(weights[2]),
        "Projects": Group(weights[3]),
        "Exams": Group(weights[4]),
        "Participation": Group(10),
    }
