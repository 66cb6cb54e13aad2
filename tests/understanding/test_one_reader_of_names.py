"""A name means the same assignment in a plain message and in a question for the tutor."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from datetime import timedelta
from functools import partial
from itertools import count
from pathlib import Path
from random import Random

import pytest

from bot.client import AssignmentRules, NewAssignmentWithdrawal, QuizQuestion
from bot.core.turn.recent import Sight
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from protos.lms_pb2 import Answer
from tests.seeds import seeds
from tests.solo.classroom import SoloClassroom
from tests.understanding.course import _NO_LIMITS, NOW, Clock, Course, Person, password_of

pytestmark = pytest.mark.slow

Work = tuple[str, int, str]
"""The title, the days until it is due, and any of "quiz", "paper", "unopened" and "withdrawn"."""


@pytest.fixture(autouse=True)
def no_wait_for_the_tutor(monkeypatch: pytest.MonkeyPatch) -> None:
    """This course has no tutor."""
    monkeypatch.setattr("bot.commands.questions.ask.ANSWER_SECONDS", 0.0)


@asynccontextmanager
async def student_in(works: Sequence[Work], folder: Path) -> AsyncIterator[Person]:
    clock = Clock(NOW - timedelta(days=30))
    async with SoloClassroom(clock, hourly=_NO_LIMITS) as classroom:
        for name, role in (("root", "administrator"), ("grace", "instructor"), ("ada", "student")):
            classroom.seat(name, name.title(), role, password_of(name))
        grace = classroom.client.as_user((await classroom.client.login("grace", password_of("grace"))).token)
        request = partial(next, (f"request-{number:08}" for number in count()))
        for number, (title, days, traits) in enumerate(works, start=1):
            due = NOW + timedelta(days=days)
            opens = due - timedelta(hours=1) if "unopened" in traits else None
            rules = AssignmentRules(opens=opens, on_paper="paper" in traits)
            if "quiz" in traits:
                questions = [QuizQuestion(text="How many?", points=1, number="2")]
                await grace.add_quiz(request(), title, "", due, replace(rules, cutoff=due), questions)
            else:
                await grace.add_assignment(request(), title, "Mind the zebra.", 10, due, rules)
            if "withdrawn" in traits:
                await grace.post(request(), NewAssignmentWithdrawal(assignment_id=f"A{number}"))
        clock.time = NOW
        course = Course(classroom, clock, folder)
        try:
            yield await course.sign_in("ada")
        finally:
            course.store.close()


async def by_bot(person: Person, message: str) -> str | None:
    """The id that the bot gives to /assignments, empty without one. None if it runs another command."""
    person.course.begun.clear()
    person.course.store.save(person.chat, replace(person.state, dialog=None))
    # Otherwise "the quiz" is the one in the last reply.
    person.course.engine.memories.note_reply(person.chat, person.state.token, Sight())
    person.course.engine._opened_ids.pop(person.chat, "")
    await person.say(message)
    begun = [each for each in person.course.begun if each.command == "assignments"]
    return begun[0].words.get("assignment", "") if begun else None


def answer_to(person: Person, message: str) -> Answer | None:
    with person.course.classroom.reading():
        return answer_logistics(message, int(NOW.timestamp() * 1000))


def by_nodes(person: Person, message: str) -> str:
    answer = answer_to(person, message)
    return " ".join(sorted(each.material_id for each in answer.citations)) if answer else ""


PLAIN = [("Clocks on paper", -1, ""), ("Essay: catalysts", 3, ""), ("Raft", 5, "quiz"), ("Paxos", 9, "quiz")]
CASES: list[tuple[list[Work], dict[str, str]]] = [
    (
        PLAIN,
        {
            "the first quiz": "A3",
            "quiz 2": "A4",
            "quiz 3": "",
            "the quiz": "A3 A4",
            "the next quiz": "A3",
            "the paxos quiz": "A4",
            "the clocks quiz": "",
            "the gossip quiz": "",
            "the week 2 quiz": "",
            "the raft homework": "",
            "the zebra essay": "A2",
            "hw1": "A1",
            "lab 2": "",
            "the project": "",
            "the paper": "",
            "the next assignment": "A2",
            "the essay": "A2",
            "der Aufsatz": "A2",
            "die Hausarbeit": "",
            "das zweite Quiz": "A4",
        },
    ),
    (
        [("Warm-up", 1, ""), ("Homework 1", 2, ""), ("Hausaufgabe 2", 3, ""), ("Bericht: Säuren", 4, "")],
        {"homework 2": "A3", "the first homework": "A2", "homework 4": "", "the report": "A4"},
    ),
    (
        [("Raft", 9, "quiz"), ("Paxos", 2, "quiz"), ("Midterm", 1, "paper"), ("Clocks", 4, "unopened")],
        {
            "the first quiz": "A1 A2",
            "the next quiz": "A2",
            "homework 1": "A4",
            "homework 2": "",
            "the next homework": "A4",
            "the first exam": "A3",
            "die Klausur": "A3",
            "the midterm project": "",
            "the zebra homework": "",
        },
    ),
    (
        [
            ("Clocks", 1, ""),
            ("Essay", 2, "withdrawn"),
            ("Gossip", 3, ""),
            ("Raft", -4, "quiz"),
            ("Paxos", 5, "quiz"),
        ],
        {"homework 1": "A1", "homework 2": "", "the essay": "", "quiz 3": "", "the last quiz": "A4 A5"},
    ),
    (
        [
            ("Raft elections", 1, ""),
            ("Raft logs and terms", 2, ""),
            ("Lab report", 3, ""),
            ("Worksheet", 4, ""),
        ],
        {"the raft homework": "A1 A2", "raft logs": "A2", "the lab report": "A3", "das Übungsblatt": "A4"},
    ),
]


def question(name: str) -> str:
    return f"Wann ist {name} fällig?" if name[:4] in {"der ", "die ", "das "} else f"When is {name} due?"


@pytest.mark.parametrize(("works", "meant"), CASES)
async def test_a_name_gets_all_that_fit_and_the_bot_picks_none_of_several(
    works: list[Work], meant: dict[str, str], tmp_path: Path
) -> None:
    async with student_in(works, tmp_path) as ada:
        assert {name: by_nodes(ada, question(name)) for name in meant} == meant
        picked = {name: await by_bot(ada, question(name)) for name in meant}
    # The bot leaves the others to the tutor, which gives the answer of the nodes.
    picked = {name: item for name, item in picked.items() if item is not None}
    assert picked == {name: "" if " " in meant[name] else meant[name] for name in picked}
    assert any(picked.values())


async def test_the_nodes_say_that_nothing_fits(tmp_path: Path) -> None:
    async with student_in(PLAIN, tmp_path) as ada:
        answer = answer_to(ada, "When is quiz 3 due?")
    assert answer is not None
    assert (answer.text, answer.abstained) == ("I found no such assignment or quiz.", True)


TOPICS = ("clocks", "raft", "gossip", "enzymes", "sonnets", "inflation")
NOUNS = ("homework", "assignment", "quiz", "lab", "essay", "project", "exam")
GERMAN = ("die Hausaufgabe", "die Aufgabe", "das Quiz", "der Aufsatz", "das Projekt", "die Klausur")


def random_work(random: Random, days: int) -> Work:
    noun, topic = random.choice([*NOUNS, "Aufsatz", "Projekt"]).title(), random.choice(TOPICS)
    title = random.choice([topic, topic, f"{noun}: {topic}", f"{noun} {random.randint(1, 3)}: {topic}"])
    sort, state = (
        random.choice(["", "", "", "quiz", "quiz", "paper"]),
        random.choice([""] * 6 + ["withdrawn", "unopened"]),
    )
    return title, days, f"{sort} {state}"


def random_name(random: Random) -> str:
    noun, (article, german) = random.choice(NOUNS), random.choice(GERMAN).split()
    place, topic = random.randint(1, 3), random.choice(TOPICS)
    adjective = random.choice(["first", "second", "3rd", "next", "last", topic])
    adjektiv = random.choice(["erste", "zweite", "nächste", "letzte"])
    english = [f"{noun} {place}", f"hw{place}", f"the {adjective} {noun}", f"the {noun} on {topic}"]
    return random.choice(
        [*english, f"the {adjective} {noun}", f"{article} {adjektiv} {german}", f"{article} {german} {place}"]
    )


@pytest.mark.parametrize("seed", seeds(30, in_every_run=3))
async def test_the_bot_and_the_nodes_name_the_same_assignment(seed: int, tmp_path: Path) -> None:
    random = Random(seed)
    works = [random_work(random, days) for days in random.sample(range(-9, 30, 2), random.randint(5, 9))]
    compared, existing = [], 0
    async with student_in(works, tmp_path) as ada:
        for message in (question(random_name(random)) for _ in range(40)):
            picked, cited = await by_bot(ada, message), by_nodes(ada, message)
            existing += bool(cited)
            if picked is not None:
                assert picked == ("" if " " in cited else cited), (message, works)
                compared.append(picked)
    # The bot leaves most names that fit nothing to the tutor.
    assert len(compared) >= 0.75 * existing
    assert any(compared)
