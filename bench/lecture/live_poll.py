"""The scene in which the hall votes in a live poll, on its pages."""

import asyncio
import time
from typing import cast

from bench.lecture.hall import Hall, request_id
from bench.lecture.page import Page
from bench.lecture.report import Result
from bench.lecture.students import REPLY_SECONDS_MAX, Student
from bench.lecture.timed_quiz import row_of
from bot.client import Lecture, NewPoll, NewPollChange

CHOICES = ("the clients", "a majority", "the old leader", "nobody")
VOTE_SECONDS = 10


async def poll(hall: Hall) -> Result:
    """With --web: all get a poll, and vote within ten seconds. The leader is killed halfway."""
    chosen = {each: hall.random.randrange(len(CHOICES)) for each in hall.everybody}
    confirmed: list[Student] = []

    async def see(student: Student) -> float:
        await asyncio.wait_for(cast(Page, student.app).poll_shown.wait(), REPLY_SECONDS_MAX)
        return time.time() - began

    async def vote(student: Student, pause: float) -> float:
        await asyncio.sleep(pause)
        tapped = time.time()
        async with asyncio.timeout(REPLY_SECONDS_MAX):
            if "refusal" not in await cast(Page, student.app).vote_in_poll(opened.id, chosen[student]):
                confirmed.append(student)
        return time.time() - tapped

    async def kill_leader() -> None:
        await asyncio.sleep(hall.scaled(VOTE_SECONDS) / 2)
        await asyncio.to_thread(hall.kill, leader)

    leader = await asyncio.to_thread(hall.cluster.wait_for_leader)
    with hall.counting() as cost:
        began = time.time()
        opened = (await hall.lms.post(request_id(), NewPoll(text="Who elects?", choices=CHOICES))).item
        shown = await asyncio.gather(*map(see, hall.students))
        alone = [await vote(each, 0.1) for each in hall.lone]
        voting = asyncio.gather(*(vote(each, hall.arrival(VOTE_SECONDS, 1, 1)) for each in hall.students))
        waits, _killed = await asyncio.gather(voting, kill_leader())
    closed = (await hall.lms.post(request_id(), NewPollChange(poll_id=opened.id, close=True))).item
    hall.cluster.node(leader).start()
    await asyncio.to_thread(hall.cluster.wait_caught_up, leader)
    rows = [row_of("see the poll", shown, [min(shown)]), row_of("vote", waits, alone)]
    result = Result(len(hall.students), 0, cost, rows)
    result.check("votes confirmed", len(confirmed), len(chosen))
    result.check("votes counted", closed.votes, len(chosen))
    for at, bar in enumerate(closed.bars):
        result.check(f"votes for “{bar.answer}”", bar.votes, list(chosen.values()).count(at))
    result.check("present", (await hall.lms.get(Lecture, opened.lecture_id)).present, len(chosen))
    return result
