"""The scene in which the hall takes a quiz with a time limit, on its pages."""

import asyncio
import re
import time
from datetime import UTC, datetime, timedelta
from functools import partial
from statistics import median
from typing import cast

from bench.cluster import percentile
from bench.lecture.hall import Hall
from bench.lecture.page import SAVED_MARK, Page, PageMessage
from bench.lecture.report import Result, Row
from bench.lecture.students import REPLY_SECONDS_MAX, Step, Student, together
from bot.client import NewSentTimeAcceptance, QuizQuestion, Submission, TimedAttempt
from tests.bot.web.timed_quizzes import publish

QUESTIONS = [
    QuizQuestion(
        text=f"Who leads term {at}?",
        points=1,
        choices=tuple(f"node-{at}-{each}" for each in range(4)),
        right=(1,),
    )
    for at in range(1, 21)
]
LIMIT_SECONDS = 180
"""The full hall then saves 55 answers per second."""
START_SECONDS = 10
LAST_SECONDS = 5
TIMES_ALONE_MAX = 5


class _Writer:
    def __init__(self, hall: Hall, student: Student) -> None:
        self.student, self._page, self._random = student, cast(Page, student.app), hall.random
        self.choices = [hall.random.randrange(len(each.choices)) for each in QUESTIONS]
        self.start_wait = 0.0
        self.waits: list[float] = []
        self.saved = 0

    async def start(self, pause: float) -> None:
        self.start_wait = await self.student.take(
            Step("", pause, partial(self.student.press, "Start"), "1. Who leads")
        )
        self._quiz = cast(PageMessage, self.student.reply).quiz

    async def answer(self, question: int, at: float) -> None:
        """The wait counts from the click, also behind an earlier answer that is not saved yet."""
        if at > time.time():
            await asyncio.sleep(at - time.time())
            at = time.time()
        async with asyncio.timeout(REPLY_SECONDS_MAX):
            mark = await self._page.save(self._quiz, question, self.choices[question], at)
        self.waits.append(time.time() - at)
        self.saved += mark == SAVED_MARK or "Your instructors have it" in mark

    async def write(self, pause: float) -> None:
        await self.start(pause)
        uniform, end = self._random.uniform, self._quiz["endsAt"] / 1000
        clicks = sorted(uniform(time.time(), end - LAST_SECONDS) for _ in QUESTIONS[1:])
        for question, at in enumerate([*clicks, end - uniform(0.2, LAST_SECONDS)]):
            await self.answer(question, at)
        await asyncio.sleep(end + uniform(5, 15) - time.time())  # as quiz.tsx does
        await self._page.read_attempt(self._quiz)
        await self.student.sees("🔔.*Raft")
        await self._page.read_attempt(self._quiz)


async def start(hall: Hall) -> Result:
    """With --web: all start a timed quiz within ten seconds."""
    quiz = await _offer(hall, 60)
    lone, writers = ([_Writer(hall, each) for each in some] for some in (hall.lone, hall.students))
    for each in lone:
        await each.start(0.1)
    await hall.quiet()
    await hall.meet_other_hall()
    with hall.counting() as cost:
        await asyncio.gather(*(each.start(hall.arrival(START_SECONDS, 2, 2)) for each in writers))
        await hall.quiet()
    row = row_of("start", [each.start_wait for each in writers], [each.start_wait for each in lone])
    result = Result(len(writers), len(writers), cost, [row])
    started = await hall.lms.get_all(TimedAttempt, assignment_id=quiz)
    result.check("attempts started", len(started), len(hall.everybody))
    return result


async def _offer(hall: Hall, minutes: int) -> str:
    """Publishes a quiz, whose card everybody opens."""
    quiz = await publish(hall.lms, datetime.now(UTC) + timedelta(days=7), minutes, QUESTIONS)
    await together(
        {
            each: [
                Step("", 0, None, "New quiz.*Raft"),
                Step("", 0, partial(each.app.say, f"/quiz {quiz}"), "You have"),
            ]
            for each in hall.everybody
        }
    )
    return quiz


async def timed(hall: Hall) -> Result:
    """With --web: all start a timed quiz within ten seconds, answer 20 questions, and run out of time. The
    leader is killed during their last answers."""
    minutes = max(1, round(hall.scaled(LIMIT_SECONDS) / 60))
    quiz = await _offer(hall, minutes)
    lone, writers = ([_Writer(hall, each) for each in some] for some in (hall.lone, hall.students))
    for each in lone:
        await each.start(0)
        await hall.quiet()
        for question in range(len(QUESTIONS)):
            await each.answer(question, time.time() + 0.1)

    async def kill_leader() -> str:
        await asyncio.sleep(60 * minutes + (hall.scaled(START_SECONDS) - LAST_SECONDS) / 2)
        leader = await asyncio.to_thread(hall.cluster.wait_for_leader)
        await asyncio.to_thread(hall.kill, leader)
        return leader

    print(f"  the limit is {minutes} min, and the attempts end a minute later", flush=True)
    with hall.counting() as cost:
        writing = asyncio.gather(*(each.write(hall.arrival(START_SECONDS, 2, 2)) for each in writers))
        killed, _done = await asyncio.gather(kill_leader(), writing)
    hall.cluster.node(killed).start()
    await asyncio.to_thread(hall.cluster.wait_caught_up, killed)
    alone = [wait for each in lone for wait in each.waits]
    starts = row_of("start", [each.start_wait for each in writers], [each.start_wait for each in lone])
    saves = row_of("save an answer", [wait for each in writers for wait in each.waits], alone)
    last = row_of("of these, the last one", [each.waits[-1] for each in writers], alone)
    result = Result(len(writers), 2 * len(writers), cost, [starts, saves, last])
    result.aim("median save, in times a save alone", saves.median / saves.alone, TIMES_ALONE_MAX)
    await _check(hall, result, quiz, writers)
    return result


def row_of(step: str, waits: list[float], alone: list[float]) -> Row:
    return Row(step, len(waits), median(waits), percentile(waits, 95), max(waits), 0, 0, median(alone))


async def _check(hall: Hall, result: Result, quiz: str, writers: list[_Writer]) -> None:
    listed = await hall.lms.get_all(Submission, assignment_id=quiz, sent_earlier=True)
    print(f"  {len(listed)} attempts have answers that missed the end, which staff accept", flush=True)
    for work in listed:
        await hall.lms.post(
            f"accept-the-last-answers-{work.id}", NewSentTimeAcceptance(submission_id=work.id)
        )
    stored = await hall.lms.get_for(
        Submission, (each.student.username for each in writers), assignment_id=quiz
    )
    texts = {each.student: (await hall.lms.get(Submission, each.id)).text for each in stored if not each.late}
    counted = 0
    for each in writers:
        given = re.findall(r"^\d+\. .*?(node-\d+-\d)", texts.get(each.student.username, ""), re.MULTILINE)
        counted += sum(
            question.choices[choice] in given
            for question, choice in zip(QUESTIONS, each.choices, strict=True)
        )
    result.check("attempts handed in by the cluster", len(stored) - len(listed), len(writers))
    result.check(
        "answers shown as saved or listed", sum(each.saved for each in writers), len(writers) * len(QUESTIONS)
    )
    result.check("answers that count, as chosen", counted, len(writers) * len(QUESTIONS))
