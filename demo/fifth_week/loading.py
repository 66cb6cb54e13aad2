"""Tells the story of `story.toml` with ordinary requests, in the names of its people.

The nodes date each request, so nothing can be handed in on an earlier day. Past assignments are therefore
work that was done in class or has an extension, and the pile to grade is due a moment after it is handed in.

Every write has a fixed request id, so a repetition stores nothing twice and overwrites nothing.
"""

import asyncio
import tomllib
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, Final

from bot.arguments.grade_groups import parse_groups
from bot.arguments.letter_scales import parse_scale
from bot.arguments.titles import with_ids
from bot.arguments.total_rules import Names, parse_rules
from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentRules,
    Comment,
    CourseRules,
    Deduction,
    File,
    Grade,
    LetterScale,
    LmsClient,
    LmsError,
    MarkPlace,
    Material,
    NewAnnouncement,
    NewExtension,
    NewModeration,
    NewPoll,
    NewPollChange,
    NewRegrade,
    NewReply,
    NewThread,
    NewThreadMark,
    NewVote,
    Origin,
    PieceKey,
    QuizQuestion,
    RubricLine,
    RubricScore,
    Submission,
    ThreadAudience,
    assignment_change,
    weights_change,
)
from bot.core.bad_values import BadValue
from bot.core.errors import ignoring
from bot.core.previews.effects import collecting_previews
from demo import programming

STORY: Final = Path(__file__).with_name("story.toml")
WORK: Final = STORY.with_name("work")
_TIME_TO_HAND_IN: Final = timedelta(seconds=30)
_MEDIA_TYPES: Final = {".pdf": "application/pdf", ".jpg": "image/jpeg"}
_REFUSALS: Final = frozenset(
    {"INVALID_ARGUMENT", "FAILED_PRECONDITION", "ALREADY_EXISTS", "ABORTED", "NOT_FOUND", "PERMISSION_DENIED"}
)

Table = Mapping[str, Any]


async def load_fifth_week(
    sign_in: Callable[[str], Awaitable[LmsClient]], now: Callable[[], datetime]
) -> list[LmsError]:
    """Adds the story to a classroom with the people and the folder of `demo/course/`.

    Returns the refusals. There are none unless somebody has changed the course after an interrupted call;
    what they have changed stays. Raises LmsError without the nodes.
    """
    story = tomllib.loads(STORY.read_text(encoding="utf-8"))
    names = [story["instructor"], *story["pile"]["work"]]
    people = dict(zip(names, await asyncio.gather(*map(sign_in, names)), strict=True))
    loader = _Loader(people[story["instructor"]], people, now)
    await loader.load(story)
    await asyncio.gather(*(each.logout() for each in people.values()))
    return loader.refusals


@dataclass(slots=True)
class _Loader:
    instructor: LmsClient
    people: Mapping[str, LmsClient]
    now: Callable[[], datetime]
    assignments: dict[str, Assignment] = field(default_factory=dict)
    """By title."""
    refusals: list[LmsError] = field(default_factory=list)

    async def load(self, story: Table) -> None:
        await self._together(
            self._place_materials(story["weeks"], story["this_week"]),
            self._add_coursework(story),
            self._ask(story["questions"]),
            self._announce(story["announcements"]),
            self._poll(story["poll"]),
        )
        await self._together(self._discuss(story["threads"]))

    async def _together(self, *parts: Awaitable[object]) -> None:
        """A refusal ends only its own part."""
        for result in await asyncio.gather(*parts, return_exceptions=True):
            if isinstance(result, LmsError) and result.code in _REFUSALS:
                self.refusals.append(result)
            elif isinstance(result, BaseException):
                raise result

    def _day(self, days: int, hour: int = 23, minute: int = 59) -> datetime:
        return (self.now() + timedelta(days=days)).replace(hour=hour, minute=minute, second=0, microsecond=0)

    # --- materials ---

    async def _place_materials(self, weeks: list[int], this_week: int) -> None:
        """As a sync does for a folder with weeks. All pages are published already, and stay so."""
        pages = [each for each in await self.instructor.get_all(Origin) if each.path.startswith("materials/")]
        placed = [
            replace(page, week=week, week_start=self._day(7 * (week - this_week), 0, 0))
            for page, week in zip(sorted(pages, key=lambda each: each.path), weeks, strict=False)
            if page.week is None
        ]
        await self.instructor.record_sync(placed)

    # --- assignments ---

    async def _add_coursework(self, story: Table) -> None:
        """Assignments are added one after the other, so that their ids are always the same."""
        self.assignments = {
            each.title: each for each in await self.instructor.get_all(Assignment, without_counts=True)
        }
        for past in story["past"]:
            due = self._day(-past["days_ago"], 10, 0) if past.get("on_paper") else self._day(1)
            await self._together(self._add_assignment(past, due))
        await self._together(self._add_pile(story["pile"]))
        await self._together(
            self._add_quiz(story["quiz"]),
            self._fill_pile(story["pile"]),
            self._grade_past(story["past"], story["regrade"]),
        )
        await self._together(self._define_total(story))

    async def _define_total(self, story: Table) -> None:
        lms = self.instructor
        if await lms.grade_weights() is None:
            assignments = await lms.get_all(Assignment, without_counts=True)
            with suppress(BadValue):  # somebody has renamed an assignment
                groups = parse_groups(with_ids(story["weights"], assignments), ())
                # The programming assignment exists only where programs can be tested.
                tested = tuple(each.id for each in assignments if each.title == programming.TITLE)
                groups[-1] = replace(groups[-1], assignment_ids=groups[-1].assignment_ids + tested)
                rules = parse_rules(story["rules"], Names.of(groups, assignments))
                await lms.set_grade_weights(_request_id("add", "weights"), weights_change(groups, rules))
        if not (await lms.get_only(CourseRules)).letters.letters:
            scale = LetterScale(letters=parse_scale(story["letters"]))
            await lms.set_course_rules(_request_id("add", "letters"), letters=scale)

    async def _add_pile(self, pile: Table) -> None:
        """It is due as soon as possible. On a slow machine, or in an interrupted load, a date can pass before
        its request arrives, so later dates follow."""
        for step, time_left in (("add", _TIME_TO_HAND_IN), ("add-later", timedelta(minutes=4))):
            try:
                await self._add_assignment(pile, self.now() + time_left, step)
                return
            except LmsError as error:
                if "due" not in error.violations and error.reason != "REQUEST_ID_REUSED":
                    raise
        await self._add_assignment(pile, self._day(1), "add-tomorrow")

    async def _add_assignment(self, task: Table, due: datetime, step: str = "add") -> None:
        title = task["title"]
        if title not in self.assignments:
            added = await self.instructor.add_assignment(
                _request_id(step, title),
                title,
                task["instructions"].strip(),
                task["points"],
                due,
                _rules(task),
            )
            self.assignments[title] = added.item

    async def _add_quiz(self, quiz: Table) -> None:
        title, closes = quiz["title"], self._day(quiz["days_left"])
        if title not in self.assignments:
            rules = AssignmentRules(cutoff=closes, attempts_max=quiz["attempts"])
            questions = [_question(each) for each in quiz["questions"]]
            await self.instructor.add_quiz(
                _request_id("add", title), title, quiz["instructions"], closes, rules, questions
            )

    async def _move_to_the_past(self, task: Table, assignment: Assignment) -> None:
        """Only work on paper can be published with a past date, but such work is never missing."""
        if not task.get("on_paper"):
            due = self._day(-task["days_ago"])
            content = AssignmentContent(
                task["title"], assignment.instructions, task["points"], due, _rules(task)
            )
            change = assignment_change(assignment.id, 0, content)
            with ignoring("REQUEST_ID_REUSED"):  # it was moved on another day
                await self.instructor.change_assignment(_request_id("move", task["title"]), change)

    # --- work and grades ---

    async def _grade_past(self, tasks: list[Table], regrade: Table) -> None:
        """The oldest first, so that the newest grade is that of the last assignment."""
        for task in tasks:
            if assignment := self.assignments.get(task["title"]):
                await self._together(self._move_to_the_past(task, assignment))
                await self._together(self._grade_all(task, assignment, release=True))
        if assignment := self.assignments.get(regrade["assignment"]):
            task = next(each for each in tasks if each["title"] == assignment.title)
            student, text = self.people[regrade["student"]], task["comments"][regrade["comment"]]["text"]
            marks = (
                mark
                for grade in await student.get_all(Grade, assignment_id=assignment.id)
                for mark in grade.marks
            )
            mark_id = next((each.id for each in marks if each.comment.text == text), "")
            await student.post(
                _request_id("add", "regrade"),
                NewRegrade(assignment_id=assignment.id, reason=regrade["reason"], mark_id=mark_id),
            )

    async def _fill_pile(self, pile: Table) -> None:
        if assignment := self.assignments.get(pile["title"]):
            await self._grade_all(pile, assignment, release=False)

    async def _grade_all(self, task: Table, assignment: Assignment, *, release: bool) -> None:
        work = await self._hand_in(task, assignment) if "work" in task else {}
        await self._together(
            *(self._record(task, assignment, name) for name in task["grades"] if name not in work)
        )
        # A grader has one piece at a time.
        for name in (each for each in task["grades"] if each in work):
            await self._together(self._mark(task, work[name], release=release))

    async def _hand_in(self, task: Table, assignment: Assignment) -> dict[str, Submission]:
        known = await self.instructor.get_all(Submission, assignment_id=assignment.id)
        handed_in = {each.student: each for each in known if each.student in task["work"]}
        missing = {name: work for name, work in task["work"].items() if name not in handed_in}
        uploads = await asyncio.gather(*(self._upload(name, work) for name, work in missing.items()))
        for (name, work), files in zip(missing.items(), uploads, strict=True):
            request_id = _request_id("submit", task["title"])
            if "days_ago" in task:
                with ignoring("REQUEST_ID_REUSED"):  # it was granted at another time
                    due = self.now() + _TIME_TO_HAND_IN
                    await self.instructor.post(
                        f"{request_id}-{name}",
                        NewExtension(assignment_id=assignment.id, student=name, due=due),
                    )
            receipt = await self.people[name].submit(request_id, assignment.id, work.get("text", ""), files)
            if receipt.item.late:  # only because the machine is slow
                due = receipt.item.submitted_at + _TIME_TO_HAND_IN
                await self.instructor.post(
                    f"{request_id}-{name}-late",
                    NewExtension(assignment_id=assignment.id, student=name, due=due),
                )
            handed_in[name] = receipt.item
        return handed_in

    async def _mark(self, task: Table, work: Submission, *, release: bool) -> None:
        lms, grade, key = self.instructor, task["grades"][work.student], PieceKey(work.id)
        request_id = _request_id(work.student, task["title"])
        for name, place in grade["marks"].items():
            places = [MarkPlace(sha256=file.sha256, **place) for file in work.files[:1] if place]
            await lms.put_mark(f"{request_id}-{name}", key, "", _comment(task["comments"][name]), places)
        piece = await lms.claim(f"{request_id}-feedback", key, own_feedback=grade["feedback"])
        saved = await lms.grade_piece(f"{request_id}-save", key, piece.earned)
        if following := saved.item.next.submission_id:
            await lms.claim(f"{request_id}-stop", PieceKey(following), stop=True)
        if release:
            await lms.release_grade(f"{request_id}-release", work.id, version=1)

    async def _upload(self, student: str, work: Table) -> tuple[File, ...]:
        if not (name := work.get("file")):
            return ()
        media_type = _MEDIA_TYPES.get(Path(name).suffix, "text/plain")
        return (await self.people[student].upload(name, media_type, (WORK / name).read_bytes()),)

    async def _record(self, task: Table, assignment: Assignment, student: str) -> None:
        """Gives and releases the grade for work that was done in class."""
        grade = task["grades"][student]
        scores = [
            RubricScore(criterion=criterion, points=points)
            for criterion, points in zip(task.get("rubric", ()), grade.get("scores", ()), strict=True)
        ]
        points = sum(each.points for each in scores) if scores else grade["points"]
        request_id = _request_id(student, task["title"])
        await self.instructor.put_grade(
            request_id, f"{assignment.id} {student}", points, grade["feedback"], 0, scores, release=True
        )

    # --- messages ---

    async def _ask(self, questions: list[Table]) -> None:
        for number, question in enumerate(questions):
            request_id, student = _request_id("question", str(number)), self.people[question["student"]]
            asked = await student.post(
                request_id, NewThread(text=question["text"], audience=ThreadAudience.STAFF, publishable=True)
            )
            if "answer" in question:
                await self.instructor.post(
                    request_id, NewReply(thread_id=asked.item, text=question["answer"])
                )

    async def _discuss(self, threads: list[Table]) -> None:
        ids = {each.title: each.id for each in await self.instructor.get_all(Material)}
        ids |= {title: each.id for title, each in self.assignments.items()}
        for number, thread in enumerate(threads):
            request_id = _request_id("thread", str(number))
            started = await self.people[thread["author"]].post(
                request_id,
                NewThread(
                    text=thread["text"],
                    audience=ThreadAudience.CLASS,
                    named="named" in thread,
                    subject_id=ids.get(thread["about"], ""),
                ),
            )
            for student in thread.get("me_too", ()):
                await self.people[student].post(
                    f"{request_id}-follow", NewThreadMark(thread_id=started.item, follow=True)
                )
            for post, reply in enumerate(thread.get("replies", ()), start=1):
                await self.people[reply["author"]].post(
                    f"{request_id}-{post}",
                    NewReply(thread_id=started.item, text=reply["text"], named=reply.get("named")),
                )
            for post, reply in enumerate(thread.get("replies", ()), start=1):
                if "endorsed" in reply:
                    await self._endorse(f"{request_id}-endorse", started.item, post)

    async def _endorse(self, request_id: str, thread_id: str, post: int) -> None:
        """The nodes add an entry to the FAQ only with the digest of its preview."""
        request = NewModeration(thread_id=thread_id, action="endorse", post=post)
        with collecting_previews() as previews:
            await self.instructor.previewing.post(request_id, request)
        await self.instructor.agreed_to(previews[0].digest).post(request_id, request)

    async def _poll(self, poll: Table) -> None:
        new = NewPoll(text=poll["text"], choices=poll["choices"])
        for number, votes in enumerate(poll["rounds"]):
            request_id = _request_id("poll", str(number))
            id_ = (await self.instructor.post(request_id, new)).item.id
            cast = {name: NewVote(poll_id=id_, choices=[choice]) for name, choice in votes.items()}
            await self._together(*(self.people[name].post(request_id, cast[name]) for name in cast))
            await self.instructor.post(f"{request_id}-close", NewPollChange(poll_id=id_, close=True))
            new = NewPoll(poll_id=id_)

    async def _announce(self, texts: list[str]) -> None:
        for number, text in enumerate(texts):
            await self.instructor.post(_request_id("announcement", str(number)), NewAnnouncement(text=text))


def _request_id(step: str, subject: str) -> str:
    return f"demo-{step}-{subject}".replace(" ", "-")


def _rules(task: Table) -> AssignmentRules:
    rubric = tuple(
        RubricLine(criterion=name, points=points) for name, points in task.get("rubric", {}).items()
    )
    return AssignmentRules(rubric=rubric, on_paper=task.get("on_paper", False))


def _comment(table: Table) -> Comment:
    deducted = table.get("deducts", {}).items()
    deductions = tuple(Deduction(criterion=name, amount=100 * points) for name, points in deducted)
    return Comment(text=table["text"], deductions=deductions)


def _question(table: Table) -> QuizQuestion:
    fields: dict[str, Any] = {
        name: tuple(value) if isinstance(value, list) else value for name, value in table.items()
    }
    return QuizQuestion(**fields)
