"""Slips of the keyboard are corrected by the words of the course; what is none is left as typed."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine
from typing import Any

import pytest

from lms_cluster.api.limits import Deadline
from lms_cluster.api.spelling import (
    ANNOUNCEMENTS_MAX,
    COMPARED_AT_ONCE,
    SpellingCorrector,
)
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.tutor_client.client import TutorClient
from protos import lms_pb2 as lms
from protos.lms_pb2 import NewAnswer, NewAssignment
from tests.lms_cluster.course import Course, at
from tests.lms_cluster.tutor import SmallTutor
from tests.waiting import eventually

pytestmark = pytest.mark.slow

Correct = Callable[..., Coroutine[Any, Any, lms.CorrectSpellingResponse]]

CLOCKS = "A Lamport clock counts events. The coordinator of a two-phase commit blocks when it fails."
SECONDS = 60.0


@pytest.fixture
async def tutor() -> AsyncIterator[SmallTutor]:
    tutor = SmallTutor(f"127.0.0.1:{free_ports(1)[0]}")
    await tutor.start()
    yield tutor
    await tutor.stop()


@pytest.fixture
async def correct(course: Course, tutor: SmallTutor) -> AsyncIterator[Correct]:
    """Corrects a text, within some seconds."""
    link = TutorClient(tutor.address)

    async def read[T](view: Callable[[], T]) -> T:
        with course.classroom.reading():
            return view()

    corrector = SpellingCorrector(read, link)

    async def correct(text: str, seconds: float = SECONDS) -> lms.CorrectSpellingResponse:
        return await corrector.correct(text, Deadline.after(seconds))

    yield correct
    await link.close()


async def test_only_the_newest_announcements_are_read(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    await tutor.stop()
    course.announcement("Please read about the zorblax.")
    for _ in range(ANNOUNCEMENTS_MAX):
        course.announcement("Please read about the quimbat.")
    assert (await correct("What is a zorblaxx?")).text == "What is a zorblaxx?"
    assert (await correct("What is a quimbatt?")).text == "What is a quimbat?"


def unlikely(*words: str) -> Callable[[str], float]:
    """A model that finds every text with one of the words unlikely."""
    return lambda text: -10.0 - 20.0 * sum(word in text for word in words)


@pytest.mark.parametrize("typed", ["lamort", "lamporrt", "lamoort", "lampotr", "lamoport"])
async def test_a_letter_left_out_doubled_replaced_swapped_or_added_is_corrected(
    course: Course, correct: Correct, typed: str
) -> None:
    course.material("Time", CLOCKS)
    assert (await correct(f"What is a {typed} clock?")).text == "What is a Lamport clock?"


async def test_a_short_question_with_two_typos_is_not_taken_for_another_language(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    course.material("Time", f"{CLOCKS} They say what came first.")
    tutor.likely = lambda text: 20.0 * (("what" in text) + ("Lamport" in text)) - 50.0
    assert (await correct("waht is a lampotr clock")).text == "what is a Lamport clock"


async def test_a_name_is_written_as_the_course_does_and_another_name_is_left(
    course: Course, correct: Correct
) -> None:
    course.material("Raft", "Servers talk over gRPC. PreVote is no part of Paxos. Quorums meet in a queue.")
    assert (await correct("Is PrVote sent over rgpc?")).text == "Is PreVote sent over gRPC?"
    assert (await correct("Do qourums meet?")).text == "Do quorums meet?"
    assert (await correct("What is EPaxos?")).text == "What is EPaxos?"
    assert (await correct("Where is the quuee?")).text == "Where is the queue?"
    assert (await correct("Where is Quuee?")).text == "Where is Quuee?", "perhaps somebody's name"


async def test_the_name_of_a_person_does_not_become_an_ordinary_word(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    course.material("Time", CLOCKS)
    tutor.likely = unlikely("Bilal", "Lamprot")
    assert (await correct("May Bilal Hussain help me?")).text == "May Bilal Hussain help me?"
    assert (await correct("What did Lamprot invent?")).text == "What did Lamport invent?"


@pytest.mark.parametrize("has_model", [False, True])
async def test_a_short_word_becomes_a_name_only_where_one_is_expected(
    course: Course, correct: Correct, tutor: SmallTutor, has_model: bool
) -> None:
    course.material("CAP", "It was proved by Seth Gilbert." + " We use Raft." * 10)
    if has_model:
        tutor.likely = unlikely("smth", "seyh", "Seyh", "sneth", "rafy")
    for text in ("is there smth to do", "is there a sneth here", "Seyh is what?", "a seyh"):
        assert (await correct(text)).text == text
    assert (await correct("what did seyh gilbert prove")).text == "what did Seth gilbert prove"
    assert (await correct("what did Seyh prove")).text == "what did Seth prove"
    assert (await correct("what is rafy")).text == "what is Raft"


async def test_the_corrected_words_are_told_by_their_place_in_the_corrected_text(
    course: Course, correct: Correct
) -> None:
    course.material("Time", CLOCKS)
    text = "Ω: when a Lampotr clock, a coordinatr (of a two-phsae commit) blocks?"
    correction = await correct(text)
    assert correction.text == "Ω: when a Lamport clock, a coordinator (of a two-phase commit) blocks?"
    assert tuple(correction.words) == (
        lms.CorrectedWord(start=10, end=17, typed="Lampotr"),
        lms.CorrectedWord(start=27, end=38, typed="coordinatr"),
        lms.CorrectedWord(start=49, end=54, typed="phsae"),
    )


@pytest.mark.parametrize(
    "text",
    [
        "What is a Lamport clock?",
        "Who coordinates, and which coordinators are blocked?",  # forms that the search finds
        "Does it rain on the mountains in December?",  # ordinary English
        'What does "lampotr" mean, or “clokc” or `coordinatr`?',
        "What does lampotr() do, and lampotr.py, /lampotr, lampotr_2 or lamp0rt?",
        "Is it in A2 or A3?",
        "pls explain the clock, thx",
        "wats a clock",
        "wat does ur clock count",
        "Was zählt eine Lampotr Uhr?",
        "lampotr clokc coordinatr",
        "ランポート時計とは何ですか",
        "? … 42 !",
    ],
)
async def test_what_is_no_slip_is_left_as_typed(course: Course, correct: Correct, text: str) -> None:
    course.material("Time", CLOCKS)
    assert await correct(text) == lms.CorrectSpellingResponse(text=text)


@pytest.mark.parametrize(
    "text",
    [
        "I get NameError: name clokc is not defined. Why?",
        "It says\nbash: clokc: command not found\nwhat now?",
        "Why does docker run --rm clokc fail?",
        "$ make clokc\nWhat is wrong?",
        "Why does this fail?\nfor clokc in items:\n    pass",
        "clokc = 1\nWhat is wrong here?",
        "Is clokc the same as tools/clokc.py?",
    ],
)
async def test_pasted_errors_commands_and_code_stay_as_they_are(
    course: Course, correct: Correct, tutor: SmallTutor, text: str
) -> None:
    course.material("Time", CLOCKS)
    tutor.likely = unlikely("clokc")
    assert (await correct("Hi!\nWhich clokc - the first?")).words
    assert (await correct(text)).text == text


async def test_without_a_model_a_word_is_not_taken_for_a_longer_or_shorter_one(
    course: Course, correct: Correct
) -> None:
    course.material("Rules", "Your code decides on your grade, and failing still counts.")
    text = "Is it stil fine if an ailing grad student like me wants to use codex?"
    assert (await correct(text)).text == text.replace("stil", "still")


async def test_a_word_is_known_from_all_that_everybody_may_read_and_from_nothing_else(
    course: Course, correct: Correct
) -> None:
    later, due = at(course.now_ms + 3_600_000), at(course.now_ms + 7_200_000)
    new = NewAssignment(title="Xylophones", instructions="Tune a zymograph.", points=1, due=due, opens=later)
    course.accepted("grace", create_assignment=new)
    private = course.question("ann", text="Why a quokka?", private=True)
    course.accepted("grace", answer=NewAnswer(query_id=private, text="A quagga."))
    hidden = ["What is a zymogarph?", "What is a quokak?", "What is a quaggga?"]
    assert [(await correct(text)).text for text in hidden] == hidden

    course.material("Vortices", "Wind.")
    course.announcement("Bring a theodolite.")
    public = course.question("ann", text="Why a gnomon?")
    course.accepted("grace", answer=NewAnswer(query_id=public, text="For the analemma.", publish=True))
    course.accepted(
        "grace", create_assignment=NewAssignment(title="Sextants", instructions="?", points=1, due=due)
    )
    text = "Do vortcies, theodlite, gnomno"
    assert (await correct(f"{text} measure anything together?")).text.startswith(
        "Do vortices, theodolite, gnomon"
    )
    assert (await correct("Is there an analema?")).text == "Is there an analemma?"
    assert (await correct("Which sextnats?")).text == "Which sextants?"


async def test_the_tutors_model_decides_between_the_words_that_may_be_meant(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    course.material("Graphs", "nodes " * 10 + "notes")
    assert (await correct("Where are the nofes?")).text == "Where are the nodes?"
    tutor.likely = unlikely("nofes", "nodes")
    assert (await correct("Where are the nofes?")).text == "Where are the notes?"
    tutor.likely = unlikely("nodes", "notes")
    assert (await correct("Where are the nofes?")).text == "Where are the nofes?"
    tutor.likely = lambda text: -30.0 - ("nofes" in text)
    assert (await correct("Where are the nofes?")).text == "Where are the nofes?", "hardly likelier"


async def test_swapped_letters_in_a_name_are_corrected_although_the_model_hardly_knows_it(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    course.material("Time", f"{CLOCKS} Lamport wrote this down. Nodes count.")
    tutor.likely = lambda text: -40.0 - 1.6 * ("Lamprot" in text or "ndoes" in text)
    assert (await correct("What is a Lamprot clock?")).text == "What is a Lamport clock?"
    assert (await correct("What do ndoes count?")).text == "What do ndoes count?"


async def test_the_tutor_is_sent_no_more_than_it_takes(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    course.material(
        "Letters", "bart cart dart hart mart part tart wart; bolt colt dolt jolt molt volt; clock"
    )
    read: list[str] = []

    def likely(text: str) -> float:
        read.append(text)
        return 0.0

    tutor.likely = likely
    await correct("What is the time there? " * 20 + "xart, xolt, xart, clokc, xolt? " + "And the time? " * 20)
    assert 3 < len(read) <= 16
    assert max(map(len, read)) <= 2_000
    assert all("xart, xolt" in text for text in read[:1])


async def test_a_tutor_that_has_enough_to_compare_is_spared(
    course: Course, correct: Correct, tutor: SmallTutor
) -> None:
    course.material("Time", CLOCKS)
    tutor.likely = lambda text: -10.0
    tutor.may_score.clear()
    waiting = [asyncio.create_task(correct("Which clokc?")) for _ in range(COMPARED_AT_ONCE)]

    async def busy() -> bool:
        return tutor.scoring == COMPARED_AT_ONCE

    await eventually(busy)
    assert (await correct("Which clokc?")).text == "Which clock?"
    tutor.may_score.set()
    assert {correction.text for correction in await asyncio.gather(*waiting)} == {"Which clokc?"}
    assert (await correct("Which clokc?")).text == "Which clokc?"


async def test_without_an_answer_of_the_tutor_the_words_of_the_course_decide(course: Course) -> None:
    course.material("Time", CLOCKS)

    async def silence(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Takes the connection and says nothing."""

    async def read[T](view: Callable[[], T]) -> T:
        with course.classroom.reading():
            return view()

    async with await asyncio.start_server(silence, "127.0.0.1", 0) as silent:
        host, port = silent.sockets[0].getsockname()
        for address in (f"{host}:{port}", f"{host}:{free_ports(1)[0]}"):
            link = TutorClient(address)
            corrector = SpellingCorrector(read, link)
            await corrector.correct("Read the course.", Deadline.after(SECONDS))
            correction = await corrector.correct("What is a lampotr clock?", Deadline.after(1.0))
            assert correction.text == "What is a Lamport clock?"
            await link.close()


async def test_other_languages_are_left_as_typed(course: Course, correct: Correct, tutor: SmallTutor) -> None:
    course.material("Time", CLOCKS)
    await tutor.stop()
    for text in (
        "Was macht der Koordinator in two-phase commit?",
        "que es el coordinador de two-phase commit",
    ):
        assert (await correct(text)).text == text
