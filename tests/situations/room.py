"""What the people of the course do. They type commands, except for steps that take a dialog."""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, closing, contextmanager
from datetime import UTC, datetime, timedelta
from uuid import uuid4

from bot.client import (
    Assignment,
    LmsClient,
    LmsError,
    NewReviewClaim,
    NewTeamRating,
    TeammateScore,
    TeamRatings,
)
from bot.core.messages import Reply
from tests.bot.commands.conftest import Clock
from tests.cards.course import Course
from tests.solo.classroom import SoloClassroom


class Room:
    """A step that fails is noted in `failures`, so that it spoils only the cells that depend on it."""

    def __init__(self, course: Course) -> None:
        self.classroom: SoloClassroom = course.classroom
        self.students: list[str] = []
        self.failures: list[str] = []
        self._course = course
        self.clock: Clock = course.clock
        self._clients: dict[str, LmsClient] = {}

    def client(self, username: str = "grace") -> LmsClient:
        if username not in self._clients:
            self._clients[username] = self.classroom.client.as_user(self.classroom.open_session(username))
        return self._clients[username]

    async def id_of(self, title: str) -> str:
        return next(each.id for each in await self.client().get_all(Assignment) if each.title == title)

    def join(self, students: str) -> None:
        for student in students.split():
            self.classroom.seat(student, student.title(), "student", "purple walrus")
            self.students.append(student)

    async def wait_until(self, time: str) -> None:
        """`time` is in November 2026, as in "Tue 3 12:00". Reminders are sent each evening."""
        end = datetime.strptime(f"2026-11 {time}", "%Y-%m %a %d %H:%M").replace(tzinfo=UTC)
        while (evening := self.clock.time.replace(hour=20)) < end:
            self.clock.time = evening
            self.classroom.run_scheduled()
            self.clock.time += timedelta(hours=4)
        self.clock.time = end

    async def card(self, message: str, username: str = "grace") -> Reply:
        return (await self._course.play(f"{username}: {message}"))[-1]

    async def ask(self, message: str, username: str = "grace") -> Reply:
        """Confirms a card, if one comes. Returns the last reply."""
        reply = await self.card(message, username)
        cards = [each for row in reply.buttons for each in row if each.data.startswith("confirm:")]
        return (await self._course.press(username, cards[0]))[-1] if cards else reply

    async def do(self, username: str, command: str) -> None:
        reply = await self.ask(command, username)
        if not reply.saved:
            self.failures.append(f"{command}: {reply.text.plain}")
            await self.ask("/cancel", username)

    async def staff(self, commands: str) -> None:
        for command in commands.strip().splitlines():
            await self.do("grace", command.strip())

    async def hand_in(self, title: str, students: str) -> None:
        for student in students.split():
            await self.do(student, f"/submit {title} My work.")

    async def grade(self, title: str, points: int, students: str) -> None:
        for student in students.split():
            await self.do("grace", f"/grade {title} {student} {points}")

    async def rate(self, raters: str, **scores: int | None) -> None:
        """Each gives 4 to the members of their team who are not in `scores`. None leaves a member out."""
        for rater in raters.split():
            with self._noting(f"{rater} rates"):
                (ratings,) = await self.client(rater).get_all(TeamRatings)
                given = [
                    TeammateScore(student=member.username, criterion=0, score=score)
                    for member in ratings.teams[0].members
                    if (score := scores.get(member.username, 4)) is not None
                ]
                await self.client(rater).post(
                    uuid4().hex, NewTeamRating(assignment_id=ratings.id, scores=given)
                )

    async def review(self, title: str, reviewers: str) -> None:
        assignment = await self.id_of(title)
        for reviewer in reviewers.split():
            with self._noting(f"{reviewer} reviews {title}"):
                dealt = await self.client(reviewer).post(
                    uuid4().hex, NewReviewClaim(assignment_id=assignment)
                )
                await self.client(reviewer).write_review(uuid4().hex, dealt.item, [("", 700)], "Clear.")

    @contextmanager
    def _noting(self, step: str) -> Iterator[None]:
        try:
            yield
        except LmsError as refusal:
            self.failures.append(f"{step}: {refusal}")


@asynccontextmanager
async def opened() -> AsyncIterator[Room]:
    """On Monday, 2 November 2026, with the administrator root and the instructor grace."""
    clock = Clock(datetime(2026, 11, 2, 8, tzinfo=UTC))
    async with SoloClassroom(clock) as classroom:
        classroom.seat("root", "Root", "administrator", "purple walrus")
        classroom.seat("grace", "Grace", "instructor", "purple walrus")
        course = Course(classroom, clock)
        with closing(course.store):
            yield Room(course)
