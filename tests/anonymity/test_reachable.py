"""Two classrooms that differ only in who asked look the same, to the letter, to everybody but the askers.

Whatever the one shows and the other does not would tell something about who asked: there is nothing else to
know it from. New kinds of items, filters and commands are tried without being named here.
"""

from collections.abc import Callable, Sequence
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, seed, settings
from hypothesis import strategies as st

from protos.command_pb2 import RecordTutorAnswer
from protos.lms_pb2 import (
    RATING_HELPFUL,
    RATING_WRONG,
    RECIPIENT_INSTRUCTOR,
    Answer,
    Citation,
    NewAnswer,
    NewMaterialWithdrawal,
    NewQuery,
    NewRating,
    NewResolution,
    NewReveal,
)
from tests import thread_writes
from tests.anonymity.askers import ASKERS, opened
from tests.anonymity.reachable import reached_by, tried_by
from tests.lms_cluster.course import INSTRUCTOR, TUTOR, Course, at

pytestmark = pytest.mark.slow

OBSERVERS = ("grace", "alan", "cid", "root", "dean", "tess")
"""Instructors, a classmate who asked one question of their own, administrators, one of whom also teaches."""

ONE_OF_EACH_ROLE = ("grace", "cid", "root", "tess")

Step = Callable[[Course, str], object]
"""Something that the asker of its question does."""


def asks(text: str, recipient: int, private: bool = False) -> Step:
    return lambda course, asker: course.question(asker, recipient, text, private)


def follows_up(query_id: str, text: str = "And why?") -> Step:
    follow_up = thread_writes.follow_up(query_id, text=text)
    return lambda course, asker: course.outcome(asker, reply_in_thread=follow_up)


def rates(query_id: str, wrong: bool) -> Step:
    rating = NewRating(query_id=query_id, rating=RATING_WRONG if wrong else RATING_HELPFUL)
    return lambda course, asker: course.outcome(asker, rate=rating)


def resolves(query_id: str) -> Step:
    return lambda course, asker: course.outcome(asker, resolve=NewResolution(query_id=query_id))


def staff(course: Course) -> None:
    """What instructors, an administrator and the tutor do, whoever asked."""
    quote = "A quorum is a majority."
    for query_id, material_id in (("Q1", "M1"), ("Q2", "M1"), ("Q3", "M2")):
        citation = Citation(material_id=material_id, material_title="Raft", place="page 1", quote=quote)
        answer = Answer(text=quote, citations=[citation], model="small")
        course.outcome("", record_tutor_answer=RecordTutorAnswer(query_id=query_id, answer=answer))
    course.outcome("grace", moderate_thread=thread_writes.endorsement("Q1"))
    course.outcome("grace", answer=NewAnswer(query_id="Q1", publish=True))
    course.outcome("alan", reply_in_thread=thread_writes.correction("Q2", text="More than half."))
    course.outcome("alan", answer=NewAnswer(query_id="Q2", publish=True))
    course.outcome("grace", answer=NewAnswer(query_id="Q4", text="At noon.", publish=True))
    course.outcome("grace", answer=NewAnswer(query_id="Q5", text="Yes.", publish=True))
    course.outcome("grace", withdraw_material=NewMaterialWithdrawal(material_id="M2"))
    course.outcome("root", reveal=NewReveal(query_id="Q1", reason="A test."))


def write_by_name(course: Course) -> None:
    """The same personal messages in both classrooms, by students who have asked different questions."""
    course.accepted("ann", start_thread=thread_writes.personal_message(text="I am in hospital."))
    request = {"text": "I have the flu.", "assignment_id": "A1", "due": at(course.now_ms + 86_400_000)}
    course.accepted("bob", start_thread=thread_writes.personal_message(**request))


def play(course: Course, steps: Sequence[tuple[Step, int]], askers: Sequence[str]) -> None:
    """Each step is of the thread with that number; `askers` says whose the threads are."""
    for step, thread in steps:
        course.now_ms += 1_000
        step(course, askers[thread])


ASKED: tuple[tuple[Step, int], ...] = (
    (asks("What is a quorum?", TUTOR), 0),
    (asks("How is a leader elected?", TUTOR), 1),
    (asks("May I be late?", TUTOR, private=True), 2),
    (asks("When is lunch?", INSTRUCTOR), 3),
    (asks("Is lunch free?", INSTRUCTOR, private=True), 4),
)
SAID_LATER: tuple[tuple[Step, int], ...] = (
    (rates("Q1", wrong=False), 0),
    (rates("Q2", wrong=True), 1),
    (follows_up("Q3", ""), 2),
    (follows_up("Q4"), 3),
    (resolves("Q5"), 4),
    (follows_up("Q1"), 0),
    (resolves("Q2"), 1),
)
ASKERS_OF_FIRST = ("ann", "bob", "ann", "bob", "ann")
ASKERS_OF_OTHER = ("bob", "ann", "bob", "bob", "bob")
"""Others asked almost every question, and other questions have the same asker."""


def whole(folder: Path, askers: Sequence[str]) -> dict[str, dict[str, str]]:
    """By observer, everything reached before and after they tried everything."""
    with opened(folder, "-".join(askers)) as course:
        play(course, ASKED, askers)
        course.question("cid", INSTRUCTOR, "Who else asks?")
        staff(course)
        write_by_name(course)
        play(course, SAID_LATER, askers)
        course.now_ms += 1_000
        reached = {name: reached_by(course, name) for name in OBSERVERS}
        tried = {name: tried_by(course, name) for name in ONE_OF_EACH_ROLE}
        after = {name: reached_by(course, name) for name in ONE_OF_EACH_ROLE}
        return {
            name: {
                **reached[name],
                **{f"try: {what}": came for what, came in tried.get(name, {}).items()},
                **{f"after: {what}": came for what, came in after.get(name, {}).items()},
            }
            for name in OBSERVERS
        }


@pytest.fixture(scope="module")
def first(tmp_path_factory: pytest.TempPathFactory) -> dict[str, dict[str, str]]:
    return whole(tmp_path_factory.mktemp("first"), ASKERS_OF_FIRST)


def test_nobody_can_tell_two_classrooms_apart_that_differ_in_who_asked(
    tmp_path: Path, first: dict[str, dict[str, str]]
) -> None:
    other = whole(tmp_path, ASKERS_OF_OTHER)
    for name in OBSERVERS:
        assert other[name].keys() == first[name].keys()
        for what, came in first[name].items():
            assert other[name][what] == came, (name, what)


def test_what_was_compared_holds_all_that_there_is(first: dict[str, dict[str, str]]) -> None:
    """Or it would be no wonder that nothing was found."""
    of_instructor = "\n".join(first["grace"].values())
    for words in ("What is a quorum?", "May I be late?", "And why?", "RATING_WRONG", "QUERY_STATE_RESOLVED"):
        assert words in of_instructor, words
    of_classmate = "\n".join(first["cid"].values())
    assert "What is a quorum?" in of_classmate
    assert "More than half." in of_classmate
    assert "At noon." in of_classmate
    assert "learn who asked a question" in "\n".join(first["dean"].values())
    assert "EVENT_KIND_ANSWER_DOUBTED" in of_instructor
    assert "OUTDATED_WITHDRAWN" in of_instructor
    of_both = "\n".join(first["tess"].values())
    for words in ("May I be late?", "learn who asked a question", "EVENT_KIND_ANSWER_DOUBTED"):
        assert words in of_both, words


def test_what_was_asked_privately_reaches_no_classmate_in_any_way(first: dict[str, dict[str, str]]) -> None:
    of_classmate = "\n".join(first["cid"].values())
    for words in ("May I be late?", "Is lunch free?"):
        assert words not in of_classmate


def test_a_personal_message_reaches_only_instructors(first: dict[str, dict[str, str]]) -> None:
    for words in ("I am in hospital.", "I have the flu."):
        readers = {name for name in OBSERVERS if words in "\n".join(first[name].values())}
        assert readers == {"grace", "alan", "tess"}


def test_gaps_and_their_answers_show_neither_who_asked_nor_a_private_question(tmp_path: Path) -> None:
    asked = (
        (asks("May I bring my sick dog to the exam?", TUTOR, private=True), 0),
        (asks("May I bring a dog to the exam?", TUTOR), 1),
        (asks("Can I bring a dog to an exam?", TUTOR), 2),
        (asks("Is my therapy an excuse?", TUTOR, private=True), 3),
        (asks("Is lunch free?", TUTOR), 4),
    )
    seen = []
    for askers in (("ann",) * 5, ASKERS_OF_OTHER):
        with opened(tmp_path, "-".join(askers)) as course:
            play(course, asked, askers)
            for number in range(1, 6):
                unsure = Answer(text="Not sure.", abstained=True, model="small")
                course.accepted(
                    "", record_tutor_answer=RecordTutorAnswer(query_id=f"Q{number}", answer=unsure)
                )
            before = reached_by(course, "grace")
            assert 'query_ids: "Q2"\n    query_ids: "Q3"\n    query_ids: "Q1"' in before["item KIND_GAP Q1"]
            for new in (
                NewAnswer(query_id="Q2", same_query_ids=["Q3", "Q1"], text="No dogs.", publish=True),
                NewAnswer(query_id="Q4", text="Yes.", publish=True, wording="Does a doctor's note count?"),
            ):
                course.accepted("grace", answer=new)
            course.accepted("grace", resolve=NewResolution(dismissed_ids=["Q5"]))
            seen.append({"before": before, **{name: reached_by(course, name) for name in ("cid", "tess")}})
    assert seen[0] == seen[1]
    of_classmate = "\n".join(seen[0]["cid"].values())
    assert "No dogs." in of_classmate
    assert "note count?" in of_classmate
    assert not {"sick", "therapy"} & set(of_classmate.split())


def test_the_askers_themselves_see_the_difference(tmp_path: Path) -> None:
    """So the comparison can tell: what is one's own is seen by oneself."""
    seen = []
    for askers in (ASKERS_OF_FIRST, ASKERS_OF_OTHER):
        with opened(tmp_path, "-".join(askers)) as course:
            play(course, ASKED, askers)
            seen.append(reached_by(course, "ann"))
    assert seen[0] != seen[1]


def test_a_classmate_learns_nothing_from_the_limit_of_another(tmp_path: Path) -> None:
    """Twenty an hour are one's own: nobody is turned away, or let in, because of who else asked."""
    came = []
    for askers in (("ann",) * 19, ("bob",) * 19):
        with opened(tmp_path, askers[0]) as course:
            for asker in askers:
                course.question(asker)
            own = [
                course.outcome("cid", ask=NewQuery(text="Mine?", recipient=RECIPIENT_INSTRUCTOR))
                for _ in range(21)
            ]
            came.append(([str(outcome) for outcome in own], reached_by(course, "cid")))
    assert came[0] == came[1]


TEXTS = st.sampled_from(["What is a quorum?", "When is lunch?"])
steps = st.lists(
    st.tuples(
        st.one_of(
            st.builds(asks, TEXTS, st.sampled_from([TUTOR, INSTRUCTOR]), st.booleans()),
            st.builds(follows_up, st.sampled_from(["Q1", "Q2", "Q3"]), st.sampled_from(["", "More?"])),
            st.builds(rates, st.sampled_from(["Q1", "Q2"]), st.booleans()),
            st.builds(resolves, st.sampled_from(["Q1", "Q2", "Q3"])),
            st.just(lambda course, asker: staff(course)),
        ),
        st.integers(0, 1),
    ),
    min_size=6,
    max_size=12,
)
"""Looking at everything takes far longer than a step: there are few courses, and none is short."""


@pytest.mark.long
@pytest.mark.parametrize("number", range(5))
def test_any_course_of_things_looks_the_same_with_the_askers_swapped(
    tmp_path_factory: pytest.TempPathFactory, number: int
) -> None:
    @seed(number)
    @settings(max_examples=4, suppress_health_check=list(HealthCheck))
    @given(steps)
    def compare(said: list[tuple[Step, int]]) -> None:
        seen = []
        for askers in (ASKERS, ASKERS[::-1]):
            with opened(tmp_path_factory.mktemp("any"), "course") as course:
                play(course, said, askers)
                seen.append({name: reached_by(course, name) for name in ONE_OF_EACH_ROLE})
        assert seen[0] == seen[1]

    compare()
