"""Answers from the classroom's own data hold when they are read, and for whoever reads them."""

from pathlib import Path

import pytest

from lms_cluster.classroom.questions.logistics_answers import LogisticsAnswers, answer_logistics
from lms_cluster.classroom.questions.tutoring import passages_for
from protos.command_pb2 import RecordTutorAnswer
from protos.lms_pb2 import (
    KIND_FAQ_ENTRY,
    KIND_QUERY,
    TUTOR_POLICY_HINT,
    Answer,
    NewAssignment,
    NewExtension,
    NewTutoring,
)
from tests import thread_writes
from tests.lms_cluster.classroom.course.planning import next_term
from tests.lms_cluster.course import START_MS, TUTOR, Course, at

pytestmark = pytest.mark.slow

DAY_MS = 86_400_000
DUE = "“Elections” is due 2027-01-22 08:00 UTC."


@pytest.fixture
def course(course: Course) -> Course:
    """A1 is due in a week and A2 opens in a day; the materials are full of words like those of questions."""
    assert course.now_ms == START_MS
    course.material(
        "Deadlines", "When is a deadline due? A homework, points and office hours have one.", "Late RPCs."
    )
    course.assignment(due_ms=START_MS + 7 * DAY_MS)
    later = NewAssignment(
        title="Paxos",
        instructions="A zebra.",
        points=5,
        due=at(START_MS + 9 * DAY_MS),
        opens=at(START_MS + DAY_MS),
    )
    course.accepted("grace", create_assignment=later)
    return course


def answer(course: Course, question: str) -> Answer | None:
    with course.classroom.reading():
        return LogisticsAnswers(course.now_ms).answer(question)


def ask(course: Course, question: str, student: str = "ann") -> str:
    """The question's id, once the classroom's answer is recorded as the leader does it."""
    query = course.question(student, TUTOR, question)
    with course.classroom.reading():
        given = answer_logistics(question, course.now_ms)
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=query, answer=given))
    return query


def read(course: Course, username: str, query: str, kind: int = KIND_QUERY) -> str:
    item = course.one(username, kind, query)
    (given,) = item.query.answers or [item.faq_entry.answer]
    return given.text


def extend(course: Course, student: str = "ann", days: int = 9) -> None:
    new = NewExtension(assignment_id="A1", student=student, due=at(START_MS + days * DAY_MS))
    course.accepted("grace", grant_extension=new)


@pytest.mark.parametrize(
    ("question", "expected", "source"),
    [
        ("When is A1 due?", DUE, "A1"),
        ("deadline for the elections homework?", DUE, "A1"),
        ("how many points is a1 worth", "“Elections” is worth 20 points.", "A1"),
        ("When is the next homework due?", DUE, "A1"),
        ("When does the next homework open?", "“Paxos” opens 2027-01-16 08:00 UTC.", "A2"),
        ("when are office hours?", "Office hours are on Tuesdays at 14:00.", "N1"),
    ],
)
def test_a_fact_is_given_with_its_source(course: Course, question: str, expected: str, source: str) -> None:
    course.announcement("Welcome! Office hours are on Tuesdays at 14:00. See you.")
    given = answer(course, question)
    assert given is not None
    assert given.text == expected
    assert [(cited.material_id, cited.quote) for cited in given.citations] == [(source, expected)]


def test_an_extension_counts_for_its_student_and_is_seen_by_nobody_else(course: Course) -> None:
    extend(course)
    query = ask(course, "When is A1 due?")
    own = "“Elections” is due 2027-01-24 08:00 UTC for you, and 2027-01-22 08:00 UTC for everybody else."
    assert read(course, "ann", query) == own
    assert read(course, "grace", query) == DUE
    course.accepted("grace", moderate_thread=thread_writes.endorsement(query))
    course.into_faq(query)
    assert {name: read(course, name, query, KIND_FAQ_ENTRY) for name in ("ann", "bob", "grace", "root")} == {
        "ann": own,
        "bob": DUE,
        "grace": DUE,
        "root": DUE,
    }
    assert not any(b"2027-01-24" in entry.data for entry in course.log)


def test_others_see_the_same_whoever_has_asked(tmp_path: Path) -> None:
    """With more time for ann alone, her question would else tell that it is hers."""
    seen = []
    for asker in ("ann", "bob"):
        course = Course(tmp_path / f"{asker}.db")
        course.assignment(due_ms=START_MS + 7 * DAY_MS)
        extend(course)
        query = ask(course, "When is A1 due?", asker)
        course.accepted("grace", moderate_thread=thread_writes.endorsement(query))
        course.into_faq(query)
        seen.append([course.one("grace", KIND_QUERY, query), course.one("root", KIND_FAQ_ENTRY, query)])
        course.classroom.close()
    assert seen[0] == seen[1]


def test_what_an_instructor_endorsed_is_as_new_as_its_reader(course: Course) -> None:
    course.announcement("Office hours are on Tuesdays at 14:00.")
    question = "When are office hours?"
    query = ask(course, question)
    course.accepted("grace", moderate_thread=thread_writes.endorsement(query))
    course.into_faq(query)
    course.announcement("Office hours are on Mondays at 9:00 from now on.")
    now = "Office hours are on Mondays at 9:00 from now on.\nOffice hours are on Tuesdays at 14:00."
    assert read(course, "bob", query, KIND_FAQ_ENTRY) == read(course, "ann", query) == now
    with course.classroom.reading():
        given = passages_for(question, course.now_ms)
    assert query not in [passage.material_id for passage in given]


def test_before_an_assignment_opens_only_that_is_told(course: Course) -> None:
    for question in (
        "When is A2 due?",
        "How many points is A2 worth?",
        "How is Paxos graded and when is it due?",
    ):
        given = answer(course, question)
        assert given is not None
        assert given.text == "“Paxos” opens 2027-01-16 08:00 UTC."
    assert "Paxos" not in str(answer(course, "When is the zebra homework due?"))
    query = ask(course, "When is A2 due?")
    course.now_ms += DAY_MS
    assert read(course, "ann", query) == "“Paxos” is due 2027-01-24 08:00 UTC."


def test_an_assignment_that_does_not_exist_is_named(course: Course) -> None:
    given = answer(course, "When is A9 due?")
    assert given is not None
    assert (given.text, given.abstained) == ("There is no assignment A9.", True)


@pytest.mark.parametrize("question", ["When is a deadline due?", "How late are RPCs?", "What are points?"])
def test_questions_about_the_materials_are_left_to_the_tutor(course: Course, question: str) -> None:
    assert answer(course, question) is None


def test_where_only_hints_are_allowed_the_answer_says_where_it_stands(course: Course) -> None:
    course.accepted("grace", set_tutoring=NewTutoring(policy=TUTOR_POLICY_HINT))
    query = ask(course, "When is A1 due?")
    (given,) = course.one("ann", KIND_QUERY, query).query.answers
    assert (given.text, given.hint) == ("This is answered in “Elections” (A1).", True)
    assert [(cited.material_id, cited.quote) for cited in given.citations] == [("A1", "")]


def test_instructors_who_say_otherwise_are_quoted_beside_the_date(course: Course) -> None:
    course.announcement("Elections are fun. The deadline of A1 moves to Friday. A2 is not due yet.")
    query = ask(course, "When is A1 due?")
    announced = f"{DUE}\nThe deadline of A1 moves to Friday."
    assert read(course, "ann", query) == announced
    course.now_ms += 1_000
    course.accepted("grace", reply_in_thread=thread_writes.correction(query, text="Friday, at noon."))
    course.into_faq(query)
    corrected = f"{DUE}\nFriday, at noon.\nThe deadline of A1 moves to Friday."
    assert read(course, "bob", ask(course, "deadline of the elections homework?", "bob")) == corrected
    assert course.one("ann", KIND_QUERY, query).query.answers[0].text == announced


def test_the_tutor_is_given_announcements_about_the_same_and_no_assignment(course: Course) -> None:
    course.announcement("No class on Friday.")
    course.announcement("Bring questions about elections in Paxos to the tutorial.")
    with course.classroom.reading():
        given = passages_for("Which questions about Paxos elections are there?", course.now_ms)
    assert [passage.material_id for passage in given if passage.material_id[0] != "M"] == ["N2"]


@pytest.mark.parametrize(
    "question",
    [
        "When is the final project due?",
        "How many points is project 1 worth?",
        "When is homework 7 due?",
        "Can we submit our homework late?",
        "When is A1 due? And is there parking?",
        "The homework is due tomorrow. My deadline crashes with RPCs, please help",
    ],
)
def test_what_the_assignments_do_not_answer_is_left_to_the_materials(course: Course, question: str) -> None:
    course.material("Syllabus", "The final project is due in May. Late homework loses half of its points.")
    assert answer(course, question) is None


@pytest.mark.parametrize(
    "question",
    ["When is the homework due?", "When is homework 1 due?", "Can A1 be late?", "When is A1 due? On Friday?"],
)
def test_a_syllabus_does_not_hide_the_assignments(course: Course, question: str) -> None:
    course.material("Syllabus", "The final project is due in May. Late homework loses half of its points.")
    given = answer(course, question)
    assert given is not None
    assert given.citations[0].material_id == "A1"


def test_names_count_the_assignments_of_the_current_term(course: Course) -> None:
    course.accepted("grace", start_term=next_term(course, "A1", "A2"))
    first, third = (answer(course, f"When is hw{number} due?") for number in (1, 3))
    assert first is not None
    assert [cited.material_id for cited in first.citations] == ["A3"]
    assert third is not None
    assert (third.text, third.abstained) == ("I found no such assignment or quiz.", True)


def test_an_announcement_about_the_next_homework_is_not_quoted_for_a_later_one(course: Course) -> None:
    course.announcement("The deadline of the next homework moves to Friday.")
    course.now_ms += 8 * DAY_MS
    given = answer(course, "When is A2 due?")
    assert given is not None
    assert [cited.material_id for cited in given.citations] == ["A2"]
