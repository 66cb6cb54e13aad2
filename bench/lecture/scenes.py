"""The scenes. Each is played by a few students alone, then by the whole hall, and checked in the nodes."""

import asyncio
import sys
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Sequence
from datetime import UTC, datetime, timedelta
from functools import partial

from bench.lecture.deadlines import deadline, file, photos, rush
from bench.lecture.hall import Hall, request_id
from bench.lecture.live_poll import poll
from bench.lecture.page import SAVED_MARK
from bench.lecture.report import Result, rows_of, steps_in
from bench.lecture.students import Scripts, Step, Student, Waits, one_by_one, together
from bench.lecture.timed_quiz import start, timed
from bot.client import (
    AssignmentRules,
    NewExtension,
    NewInvitation,
    Quiz,
    QuizQuestion,
    Thread,
    ThreadSelection,
    User,
)
from bot.commands.questions.answers import short_answers
from demo.classroom import COURSE
from tutor.evaluation.dataset import read_questions

ASKERS = 30
ASKING = "get the tutor's quotes"
LINES_SECONDS_MAX = 180.0

QUESTIONS = (
    QuizQuestion(
        text="Who elects a leader?",
        points=1,
        choices=("the client", "a majority", "the old leader"),
        right=(1,),
    ),
    QuizQuestion(
        text="How many of 5 servers can fail?", points=1, choices=("one", "two", "three"), right=(1,)
    ),
)
ANNOUNCEMENT = "The lab moves to room 12."
SECOND_ANNOUNCEMENT = "Please bring a laptop"
ANNOUNCEMENT_SECONDS_MAX = 2.0
MEANWHILE = (
    ("/assignments", "Clocks on paper"),
    ("which materials are there?", r"\d+ materials"),
    ("/whoami", "Signed in"),
)


def _receiving(name: str, students: Sequence[Student], expected: str) -> Scripts:
    """A notification for all of them."""
    return {each: [Step(name, 0.0, None, expected)] for each in students}


async def _confirmed(hall: Hall, command: str, card: str, *parts: Scripts) -> Waits:
    """The instructor confirms a command at the moment at which the students begin."""
    await hall.instructor.take(Step("", 0.0, partial(hall.instructor.app.say, command), card))
    asyncio.get_running_loop().call_soon(hall.instructor.press, "Confirm")
    waits = await asyncio.gather(*map(together, parts))
    return {step: found for part in waits for step, found in part.items()}


# --- the invitation ---


async def invitation(hall: Hall) -> Result:
    """Students open the invitation within a minute and give their names. Then all are approved at once."""
    code = (await hall.lms.post(request_id(), NewInvitation())).item.code

    def script(student: Student) -> list[Step]:
        say, number = student.app.say, student.number
        typed = hall.random.choice([student.name, student.name.lower()]) + f" {number}"
        link = partial(say, f"/start join-{code}")
        return [
            Step("open the invitation", hall.arrival(60, 2, 4), link, "full name", hall.patience()),
            Step("give the name", hall.random.uniform(3, 10), partial(say, typed), "You have asked to join"),
        ]

    def welcome(students: Sequence[Student]) -> Scripts:
        return _receiving("be approved", students, "request was approved")

    alone = await one_by_one({each: script(each) for each in hall.lone})
    approved_alone = await _confirmed(hall, "/approve", "Let .* in", welcome(hall.lone))
    await hall.quiet()
    scripts, approved = {each: script(each) for each in hall.students}, welcome(hall.students)
    with hall.counting() as cost:
        rows = rows_of(scripts, await together(scripts), alone)
        rows += rows_of(approved, await _confirmed(hall, "/approve", "Let .* in", approved), approved_alone)
        await hall.quiet()
    result = Result(len(scripts), steps_in(scripts, approved), cost, rows)
    absent = {each.username for each in await hall.lms.get_all(User, not_arrived=True)}
    result.check("signed in", sum(each.username not in absent for each in scripts), len(scripts))
    once = sum(each.count(f"user name is {each.username}") == 1 for each in scripts)
    result.check("welcomed once, with their own account", once, len(scripts))
    return result


# --- the quiz ---


async def quiz(hall: Hall) -> Result:
    """All have a quiz open, and answer its first question within ten seconds."""
    closes = datetime.now(UTC) + timedelta(days=7)
    rules = AssignmentRules(cutoff=closes, attempts_max=1)
    created = await hall.lms.add_quiz(request_id(), "Elections", "", closes, rules, QUESTIONS)
    await together(_receiving("", hall.everybody, "New quiz"))
    is_page = hall.service.shows_quiz_as_page
    first, after = ("1. Who elects", SAVED_MARK) if is_page else ("Question 1", "Question 2")
    await together({each: [Step("", 0, partial(each.press, "Start"), first)] for each in hall.everybody})
    choices = {each: hall.random.randrange(len(QUESTIONS[0].choices)) for each in hall.everybody}

    def script(student: Student) -> list[Step]:
        # Telegram's apps allow one vote. Some type the letter instead.
        vote = partial(student.app.vote, student.reply, choices[student])
        types = hall.random.random() < 0.1 and not is_page
        act = partial(student.app.say, "abc"[choices[student]]) if types else vote
        return [Step("answer the question", hall.arrival(10, 2, 2), act, after)]

    await hall.quiet()
    alone = await one_by_one({each: script(each) for each in hall.lone})
    await hall.quiet()
    scripts = {each: script(each) for each in hall.students}
    with hall.counting() as cost:
        waits = await together(scripts)
        await hall.quiet()
    result = Result(len(scripts), steps_in(scripts), cost, rows_of(scripts, waits, alone))
    stored = Counter(dict(enumerate((await hall.lms.get(Quiz, created.item.id)).results[0].chosen)))
    result.check("answers stored", stored.total(), len(choices))
    result.check("stored as chosen", (stored & Counter(choices.values())).total(), len(choices))
    result.check("got one reply to the answer", sum(each.count(after) == 1 for each in scripts), len(scripts))
    return result


# --- the tutor ---


async def tutor(hall: Hall) -> Result:
    """Thirty ask the tutor within a second, half of them without a command. All questions differ."""
    questions = [each.text for each in read_questions(COURSE / "questions.jsonl") if each.answerable]
    questions = [each for each in questions if each.endswith("?")]
    hall.random.shuffle(questions)

    def script(student: Student) -> list[Step]:
        command, question = hall.random.choice(["", "/ask tutor "]), questions.pop()
        # Without the command, the bot may ask who should get a message about the student.
        act = partial(student.app.say, ("/ask tutor " if question.startswith("I ") else command) + question)
        return [Step(ASKING, hall.random.random(), act, r"\A(?!Asking the tutor)")]

    alone: list[float] = []
    for each in hall.lone:
        alone += (await one_by_one({each: script(each)}))[ASKING]
        await _written_answers(hall)
    scripts = {each: script(each) for each in hall.students[:ASKERS]}
    with hall.counting() as cost:
        began = time.monotonic()
        waits = await together(scripts)
        stored = (await _written_answers(hall))[len(hall.lone) :]
    lines = sum(
        bool(short_answers(each.question.text, answer)) for each in stored for answer in each.answer_details
    )
    result = Result(len(scripts), steps_in(scripts) + lines, cost, rows_of(scripts, waits, {ASKING: alone}))
    result.check("questions with one answer", sum(len(each.answers) == 1 for each in stored), len(scripts))
    added = [shown.at - began for each in scripts for shown in each.shown if "In short" in shown.text]
    result.check("GPT-2's lines added to the quotes", len(added), lines)
    result.notes.append(f"the last line came after {max(added, default=0):.1f} seconds")
    return result


async def _written_answers(hall: Hall) -> list[Thread]:
    """All questions, when the tutor adds nothing more to them. Raises TimeoutError."""
    async with asyncio.timeout(LINES_SECONDS_MAX):
        while True:
            threads = await hall.lms.threads(sys.maxsize, ThreadSelection.TUTOR)
            stored = threads[::-1]
            await hall.quiet()
            if not any(answer.short_answer_pending for each in stored for answer in each.answer_details):
                return stored


# --- the announcement ---


async def announcement(hall: Hall) -> Result:
    """An announcement goes to all. Meanwhile a tenth of them write to the bot."""
    seconds = len(hall.everybody) / hall.service.messages_per_second

    def script(student: Student) -> list[Step]:
        typed, expected = hall.random.choice(MEANWHILE)
        return [
            Step(
                "write meanwhile", hall.random.uniform(0, seconds), partial(student.app.say, typed), expected
            )
        ]

    alone = await one_by_one({each: [*script(each), *script(each), *script(each)] for each in hall.lone})
    notified_alone = await _notified_alone(hall)
    writers = hall.random.sample(hall.students, max(1, len(hall.students) // 10))
    replies = {each: script(each) for each in writers}
    notified = _receiving("get the announcement", hall.everybody, ANNOUNCEMENT)
    with hall.counting() as cost:
        waits = await _confirmed(hall, f"/announce {ANNOUNCEMENT}", ANNOUNCEMENT, notified, replies)
        await hall.quiet()
    # Each has the least wait that it would have without the other.
    rows = rows_of(notified, waits, notified_alone) + rows_of(replies, waits, alone)
    result = Result(len(notified), steps_in(notified, replies), cost, rows)
    result.check("got it once", sum(each.count(ANNOUNCEMENT) == 1 for each in notified), len(notified))
    if not hall.service.is_rate_limited:
        result.aim("seconds until all had it", max(waits["get the announcement"]), ANNOUNCEMENT_SECONDS_MAX)
        notified = _receiving("get it", hall.everybody, SECOND_ANNOUNCEMENT)
        with hall.counting() as calm:
            waits = await _confirmed(hall, f"/announce {SECOND_ANNOUNCEMENT}", SECOND_ANNOUNCEMENT, notified)
            await hall.quiet()
        result.aim("the same while nobody writes", max(waits["get it"]), ANNOUNCEMENT_SECONDS_MAX)
        result.notes.append(
            f"for that one, {len(notified)} pages asked for {calm.calls['overview']} overviews, "
            f"and the nodes got {calm.reads:.0f} reads"
        )
    return result


async def _notified_alone(hall: Hall) -> Waits:
    """An announcement goes to many, so a lone student gets another notification: of an extension."""
    waits = []
    for student in hall.lone:
        began = time.monotonic()
        await hall.lms.post(
            request_id(),
            NewExtension(
                assignment_id="A1", student=student.username, due=datetime.now(UTC) + timedelta(days=9)
            ),
        )
        waits.append(await student.sees("Your due date") - began)
    await hall.quiet()
    return {"get the announcement": waits}


SCENES: dict[str, Callable[[Hall], Awaitable[Result]]] = {
    scene.__name__: scene
    for scene in (invitation, quiz, timed, poll, file, photos, deadline, rush, tutor, announcement, start)
}
