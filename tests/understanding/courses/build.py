"""Builds a classroom from a course.json, by living through its first five weeks."""

from collections.abc import Awaitable, Callable, Iterator
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any
from uuid import uuid4

from bot.client import (
    AssignmentRules,
    GradeGroup,
    LmsClient,
    NewAnnouncement,
    NewExtension,
    NewMaterial,
    NewPoll,
    NewPollChange,
    NewSections,
    NewTeaching,
    NewThread,
    NewVote,
    NewWeekChange,
    QuizQuestion,
    ThreadAudience,
    team_change,
    weights_change,
)
from bot.client.weeks import week_id
from tests.solo.classroom import SoloClassroom
from tests.understanding.course import Clock, password_of

START = datetime(2027, 2, 1, 8, tzinfo=UTC)
NOW = datetime(2027, 3, 8, 10, tzinfo=UTC)
"""The Monday of week 6."""
_HOUR, _DAY, _WEEK = timedelta(hours=1), timedelta(days=1), timedelta(weeks=1)

Json = dict[str, Any]
Step = tuple[datetime, Callable[[], Awaitable[None]]]


async def build(course: Json) -> bytes:
    """Returns the state of the classroom."""
    clock = Clock(START)
    async with SoloClassroom(clock) as classroom:
        for time, step in sorted(_History(classroom, course).steps(), key=lambda step: step[0]):
            clock.time = time
            await step()
        clock.time = NOW
        classroom.run_scheduled()
        return classroom.state()


class _History:
    def __init__(self, classroom: SoloClassroom, course: Json) -> None:
        self._classroom = classroom
        self._course = course
        self._ids = {work["title"]: f"A{number}" for number, work in enumerate(course["assignments"], 1)}
        self._submissions: dict[tuple[str, str], str] = {}

    def steps(self) -> Iterator[Step]:
        yield START, self._add_people
        for work in self._course["assignments"]:
            yield START, partial(self._add_assignment, work)
            due = _date(work["due"])
            for student in work["handed_in"]:
                time = due + 10 * _HOUR if student in work["late"] else min(due, NOW) - _DAY
                yield time, partial(self._submit, work, student)
            if work["scores"]:
                yield min(due + 4 * _DAY, NOW), partial(self._grade, work)
        yield START, self._set_weights
        for week in self._course["weeks"]:
            yield min(START + (week["number"] - 1) * _WEEK, NOW), partial(self._add_week, week)
        for lecture in self._course["lectures"]:
            yield _date(lecture["date"]), partial(self._hold_lecture, lecture["absent"])
        yield NOW - _DAY, self._announce_and_ask

    def _client(self, username: str) -> LmsClient:
        return self._classroom.client.as_user(self._classroom.open_session(username))

    def _instructor(self) -> LmsClient:
        return self._client(self._course["instructor"]["username"])

    async def _add_people(self) -> None:
        """The instructor is the administrator too, as after a first start."""
        name = self._course["instructor"]["username"]
        self._classroom.seat(name, self._course["instructor"]["name"], "administrator", password_of(name))
        instructor = self._instructor()
        await instructor.post(_request(), NewTeaching())
        for student in self._course["students"]:
            name = student["username"]
            self._classroom.seat(name, student["name"], "student", password_of(name))
            await instructor.post(_request(), NewSections(usernames=[name], sections=[student["section"]]))

    async def _add_assignment(self, work: Json) -> None:
        instructor, title, due = self._instructor(), work["title"], _date(work["due"])
        if work["kind"] == "quiz":
            question = QuizQuestion(text="What is 1 + 1?", points=work["points"], number="2")
            rules = AssignmentRules(cutoff=due, attempts_max=1)
            await instructor.add_quiz(_request(), title, "", due, rules, [question])
        else:
            await instructor.add_assignment(_request(), title, "See the handout.", work["points"], due)
        if teams := work.get("teams"):
            await instructor.set_teams(_request(), team_change(self._ids[title], list(teams.values()), None))
        for student, until in work["extensions"].items():
            await instructor.post(
                _request(), NewExtension(assignment_id=self._ids[title], student=student, due=_date(until))
            )

    async def _set_weights(self) -> None:
        groups = []
        for group in self._course["groups"]:
            titles = [work["title"] for work in self._course["assignments"] if work["group"] == group["name"]]
            groups.append(GradeGroup(**group, assignment_ids=tuple(self._ids[title] for title in titles)))
        await self._instructor().set_grade_weights(_request(), weights_change(groups))

    async def _submit(self, work: Json, student: str) -> None:
        receipt = await self._client(student).submit(_request(), self._ids[work["title"]], "My work.", ())
        self._submissions[work["title"], student] = receipt.item.id

    async def _grade(self, work: Json) -> None:
        instructor = self._instructor()
        for student, points in work["scores"].items():
            await instructor.put_grade(_request(), self._submissions[work["title"], student], points, "", 0)
        if work["released"]:
            await instructor.release(_request(), self._ids[work["title"]])

    async def _add_week(self, week: Json) -> None:
        instructor, ids = self._instructor(), []
        for material in self._course["materials"]:
            if material["week"] == week["number"]:
                file = await instructor.upload("notes.md", "text/markdown", material["text"].encode())
                new = NewMaterial(title=material["title"], topic=f"Week {week['number']}", file=file)
                ids.append((await instructor.post(_request(), new)).item.id)
        await instructor.post(
            _request(), NewWeekChange(week_id=week_id(week["number"]), title=week["title"], item_ids=ids)
        )

    async def _hold_lecture(self, absent: list[str]) -> None:
        """With a poll, as in the measurement of 0.7.0, which takes attendance in no other way."""
        instructor = self._instructor()
        new = NewPoll(text="Are you here?", choices=["yes", "no"], has_code=False)
        poll_id = (await instructor.post(_request(), new)).item.id
        for student in self._course["students"]:
            if student["username"] not in absent:
                vote = NewVote(poll_id=poll_id, choices=[0])
                await self._client(student["username"]).post(_request(), vote)
        await instructor.post(_request(), NewPollChange(poll_id=poll_id, close=True))

    async def _announce_and_ask(self) -> None:
        for text in self._course["announcements"]:
            await self._instructor().post(_request(), NewAnnouncement(text=text))
        for question in self._course["questions"]:
            student = self._client(question["by"])
            await student.post(
                _request(), NewThread(text=question["text"], audience=ThreadAudience.STAFF, publishable=True)
            )


def _request() -> str:
    return uuid4().hex


def _date(text: str) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=UTC)
