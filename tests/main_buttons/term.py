"""Plays the stories of one seed in the order of time, and compares the product with the model."""

import heapq
from datetime import datetime
from itertools import count
from random import Random

from bot.core.messages import Frontend
from tests.main_buttons import situations
from tests.main_buttons.checks import Checks
from tests.main_buttons.course import Course, day
from tests.main_buttons.fates import Story
from tests.main_buttons.people import Campus, Stuck
from tests.main_buttons.stories import Stories

FIRST_CLASS = ["ada", "ben", "cleo", "dev", "eva", "finn", "gita", "hugo"]
LAST_DAY = 36


class Term:
    """A story that gets stuck ends, and is noted in `dead_ends`. The others go on."""

    checks: Checks

    def __init__(self, campus: Campus, seed: int) -> None:
        self.course = Course(campus, Random(seed))
        self.dead_ends: list[str] = []
        self._frontend = (Frontend.PAGE, Frontend.OTHER)[seed % 2]
        self._agenda: list[tuple[datetime, int, Story]] = []
        self._order = count()

    async def play(self) -> None:
        course = self.course
        await course.begin(FIRST_CLASS, self._frontend)
        self.checks = Checks(course.model, course.teacher, course.students)
        for story in *Stories(course, self._start).all(), self._evenings():
            self._start(story)
        while self._agenda:
            time, _, story = heapq.heappop(self._agenda)
            course.wait_until(time)
            try:
                if following := await anext(story, None):
                    heapq.heappush(self._agenda, (following, next(self._order), story))
            except Stuck as stuck:
                self.dead_ends.append(f"{time:%a %d %b %H:%M}: {stuck}")
                await course.teacher.say("/cancel")

    def unmet(self) -> set[str]:
        return situations.ALL - self.course.met

    def _start(self, story: Story) -> None:
        heapq.heappush(self._agenda, (self.course.model.now, next(self._order), story))

    async def _evenings(self) -> Story:
        """Checks one export every evening, and everything on some and after the end of the term."""
        random = self.course.random
        thorough = {random.randint(9, 12), random.randint(17, 18), random.randint(25, 28), 33, LAST_DAY}
        for number in range(1, LAST_DAY + 1):
            yield day(number, 22)
            if number in thorough:
                await self.checks.everything()
                self.course.met |= situations.present_in(self.course.model)
            else:
                await self.checks.wide_export("csv")
        yield day(LAST_DAY + 1, 9)
        await self.course.end_term()
        await self.checks.everything()
