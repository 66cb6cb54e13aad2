"""The courses whose screens are pictured: an empty one, the demo, and the demo with 200 students."""

import random
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import datetime, timedelta
from itertools import product

from bot.client import (
    AssignmentRules,
    AttendanceStatus,
    LmsClient,
    NewAttendanceList,
    NewReviewClaim,
    NewTeamRating,
    NewThread,
    Presence,
    TeammateScore,
    ThreadAudience,
    team_change,
)
from tests.solo.classroom import SoloClassroom, time_of_day
from tests.solo.demo_course import ACCOUNTS, fifth_week, signed_in
from tests.transcripts.quoting_tutor import quoting_tutor

GIVEN_NAMES = [
    "Maximiliane Theresia",
    "Oluwaseun Ayomide",
    "María de los Ángeles",
    "Venkatasubramanian",
    "Li",
    "Jean-Baptiste",
    "Nur Aisyah",
    "Przemysław",
    "Siobhán",
    "Kekoaokalani",
    "Abdurrahman",
    "Thị Phương Thảo",
]
FAMILY_NAMES = [
    "von Hohenberg-Lichtenau",
    "Adeyemi-Oyelaran",
    "Fernández de la Torre",
    "Ramakrishnan",
    "Wu",
    "Saint-Exupéry",
    "Abdullah",
    "Szczepański",
    "O'Shaughnessy",
    "Kahananui",
    "Al-Khwarizmi",
    "Nguyễn",
    "Papadopoulou",
    "van der Meulen",
    "Rakotomalala",
    "Ng",
]
ESSAY = "Essay 2: What the designers of a replicated service owe its users during a network partition"
PROJECT = "Project 2A: Team process, contract and the plan for the first sprint"


class _Clock:
    """Runs behind the time of day while the course's past is written."""

    def __init__(self, lag: timedelta) -> None:
        self.lag = lag

    def __call__(self) -> datetime:
        return time_of_day() - self.lag


@asynccontextmanager
async def empty() -> AsyncIterator[SoloClassroom]:
    """With one person of each role."""
    async with SoloClassroom(tutor=quoting_tutor) as classroom:
        for each in (ACCOUNTS[name] for name in ("admin", "okonkwo", "amara")):
            classroom.seat(each.username, each.display_name, each.role, each.password)
        yield classroom


@asynccontextmanager
async def demo() -> AsyncIterator[SoloClassroom]:
    clock = _Clock(timedelta(minutes=10))
    async with fifth_week(clock, quoting_tutor) as classroom:
        clock.lag = timedelta()
        yield classroom


@asynccontextmanager
async def large() -> AsyncIterator[SoloClassroom]:
    """With long names and titles, and with teams, ratings, peer reviews and attendance."""
    clock = _Clock(timedelta(hours=30))
    async with fifth_week(clock, quoting_tutor) as classroom:
        names = [each.username for each in ACCOUNTS.values() if each.role == "student"]
        for number, (given, family) in enumerate(product(GIVEN_NAMES, FAMILY_NAMES)):
            names.append(f"s{number:07}")
            classroom.seat(names[-1], f"{family}, {given}", "student", "not used for signing in")
        students = {name: await signed_in(classroom, name) for name in names}
        staff = await signed_in(classroom, "okonkwo")
        await _essay(staff, students, clock)
        await _project(staff, students, clock)
        await _lecture(staff, students, clock)
        clock.lag = timedelta()
        yield classroom


async def _essay(staff: LmsClient, students: dict[str, LmsClient], clock: _Clock) -> None:
    task = "Choose a service that you use. Say what it should promise when its nodes cannot reach each other."
    rules = AssignmentRules(reviews=2, reviews_until=clock() + timedelta(days=6))
    essay = (
        await staff.add_assignment("add-essay", ESSAY, task, 100, clock() + timedelta(hours=1), rules)
    ).item
    chance, authors = random.Random(1), list(students)[:170]
    for number, name in enumerate(authors):
        if number == 150:
            clock.lag -= timedelta(hours=2)
        text = "A bank should refuse a transfer rather than risk making it twice."
        work = await students[name].submit("essay-work", essay.id, text, ())
        if number % 3 == 2:
            await staff.put_grade(f"grade-{name}", work.item.id, chance.randrange(0, 101, 5), "Clear.", 0)
    for name in authors[:30]:
        claimed = await students[name].post("essay-claim", NewReviewClaim(assignment_id=essay.id))
        if name != "amara":
            await students[name].write_review("essay-review", claimed.item, (), "Add an example.")


async def _project(staff: LmsClient, students: dict[str, LmsClient], clock: _Clock) -> None:
    rules = AssignmentRules(
        ratings_due=clock() + timedelta(days=5), rating_criteria="Contribution, Communication"
    )
    task, due = "Write your team's contract, and plan the first sprint.", clock() + timedelta(hours=1)
    project = (await staff.add_assignment("add-project", PROJECT, task, 50, due, rules)).item
    names, chance = list(students), random.Random(2)
    teams = [names[first : first + 4] for first in range(0, len(names), 4)]
    await staff.set_teams("project-teams", team_change(project.id, teams, None))
    for team in teams[:40]:
        await students[team[0]].submit("project-work", project.id, "We meet on Mondays.", ())
    clock.lag -= timedelta(hours=2)
    for team in teams[1:12]:
        for name in team:
            scores = [
                TeammateScore(student=mate, criterion=index, score=chance.randint(2, 4))
                for mate in team
                for index in (0, 1)
            ]
            await students[name].post("team-rating", NewTeamRating(assignment_id=project.id, scores=scores))


async def _lecture(staff: LmsClient, students: dict[str, LmsClient], clock: _Clock) -> None:
    absent = [AttendanceStatus(student=name, presence=Presence.ABSENT) for name in list(students)[5::9]]
    await staff.post("attendance", NewAttendanceList(day=clock(), statuses=absent, rest_present=True))
    for number, name in enumerate(list(students)[8:20]):
        text = f"Why does exercise {number + 1} assume that a follower never misses two heartbeats in a row?"
        await students[name].post(
            "new-thread", NewThread(text=text, audience=ThreadAudience.CLASS, named=True)
        )
