"""Questions about dates and rules of assignments are recognised however they are asked, and no others are."""

import cProfile
import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from documents.language.names import Item
from lms_cluster.classroom.questions.logistics_questions import (
    AssignmentQuestion,
    Fact,
    parse_question,
)

pytestmark = pytest.mark.slow

COURSE = (
    Item("A1", "Clocks on paper", instructions="Give the Lamport timestamp of every event."),
    Item("A2", "A counter that counts once", instructions="Write a service with two remote procedures."),
    Item("A3", "Five logs", instructions="Five Raft servers hold these logs."),
)
DEMO = Path("demo")
STUDENTS = Path("training/student_questions")
ODDITIES = [*"²½٣ß?.", "when is", "hw", "homework", "a", "A2", "due", "first", "no."]


def asked(question: str, *candidates: Item) -> AssignmentQuestion | None:
    """Where the materials use every word there is."""
    return parse_question(question, candidates or COURSE, lambda words: True)


def titled(*titles: str) -> tuple[Item, ...]:
    return tuple(Item(f"A{number}", title) for number, title in enumerate(titles, start=1))


RECOGNISED = {
    (Fact.DUE, 2): """
        When is A2 due?
        when is a2 due
        When's A2 due???
        A2 - when is it due?
        a2 deadline?
        is A2 due today?
        due date homework 2
        When is the second assignment due?
        when is assignment no. 2 due?
        until when can I hand in A2?
        by when do I have to submit a2
        what's the latest I can hand in A2?
        how long do I have for A2?
        how many days left for a2?
        was the deadline of A2 extended?
        could you remind me of the A2 deadline?
        I was sick last week. When is A2 due?
        I need an extension, when is A2 due?
        Wann ist A2 fällig?
        Bis wann muss ich A2 abgeben?
        Wann ist die zweite Aufgabe fällig?
    """,
    (Fact.DUE, 3): """
        deadline for the raft homework?
        when is the homework on raft due?
        when is five logs due
        when do i need to turn in hw3
    """,
    (Fact.POINTS, 1): """
        How many points is A1 worth?
        what do I get for A1
        How much does A1 count?
        how many marks for a1
        max points A1
        how many points is the homework on clocks worth?
        how many points can I get for clocks on paper
        Wie viele Punkte bekomme ich für A1?
    """,
    (Fact.OPEN, 2): """
        is A2 still open
        can we still submit A2?
        when does A2 close?
        has A2 been released yet?
        Kann ich A2 noch abgeben?
    """,
    (Fact.ATTEMPTS, 3): """
        how often can I hand in A3
        how many attempts do I have for A3?
        can I submit A3 more than once?
        may I resubmit A3
        Wie oft kann ich A3 abgeben?
    """,
    (Fact.LATE, 2): """
        can I hand in A2 late?
        what is the penalty for late work on A2
        how much is deducted per day for A2?
        Kann ich A2 zu spät abgeben?
    """,
    (Fact.RUBRIC, 1): """
        how will A1 be graded?
        what are the grading criteria for A1
        how do you grade A1?
        Wie wird A1 bewertet?
    """,
}


@pytest.mark.parametrize(
    ("fact", "assignment", "question"),
    [
        (fact, assignment, question.strip())
        for (fact, assignment), questions in RECOGNISED.items()
        for question in questions.strip().splitlines()
    ],
)
def test_the_fact_and_the_assignment_are_recognised(fact: Fact, assignment: int, question: str) -> None:
    assert asked(question) == AssignmentQuestion((fact,), (f"A{assignment}",))


def test_one_question_may_ask_for_several_facts_of_several_assignments() -> None:
    both = AssignmentQuestion((Fact.DUE, Fact.POINTS), ("A1", "A2"))
    assert asked("When are A1 and A2 due, and how many points are they worth?") == both


@pytest.mark.parametrize(
    ("question", "only_next"),
    [
        ("When is the homework due?", False),
        ("What are the deadlines?", False),
        ("what is due next week?", False),
        ("next deadline?", True),
        ("which homework is next?", True),
    ],
)
def test_a_question_that_names_no_assignment_is_about_what_is_due_next(
    question: str, only_next: bool
) -> None:
    assert asked(question) == AssignmentQuestion((Fact.DUE,), only_next=only_next)


@pytest.mark.parametrize(
    ("question", "titles", "meant"),
    [
        ("When is homework 1 due?", ("Warm-up", "Homework 1", "Homework 2"), (2,)),
        ("When is assignment 2 due?", ("Two-phase commit (2PC)", "Paxos"), (2,)),
        ("When is the week 2 assignment due?", ("Week 1: Clocks", "Week 2: Raft"), (2,)),
        ("When is the essay due?", ("Project", "Essay"), (2,)),
        ("When is the raft homework due?", ("Raft elections", "Clocks", "Raft logs"), (1, 3)),
        ("When is the raft logs homework due?", ("Raft elections", "Clocks", "Raft logs"), (3,)),
    ],
)
def test_titles_decide_what_is_meant(question: str, titles: tuple[str, ...], meant: tuple[int, ...]) -> None:
    assert asked(question, *titled(*titles)) == AssignmentQuestion(
        (Fact.DUE,), tuple(f"A{each}" for each in meant)
    )


@pytest.mark.parametrize(
    "question",
    [
        "What deadline does an RPC need in A2?",
        "In A3, when is an entry committed?",
        "When are clocks late?",
        "How many votes does a leader need to be worth its term?",
        "When is A2 due and what is a term?",
        "When is A2 due? What is a term?",
        "What is the solution of A2?",
        "Can I get an extension for A2?",
        "How many points did I get for A1?",
        "When will A1 be graded?",
        "What is a homework worth?",
        "How do I hand in A2?",
        "A2",
        "?",
        "",
    ],
)
def test_other_questions_are_left_to_the_tutor(question: str) -> None:
    assert asked(question) is None


@given(st.lists(st.sampled_from(ODDITIES)), st.text(max_size=20))
def test_any_text_can_be_asked(words: list[str], rest: str) -> None:
    asked(" ".join([*words, rest]))


def test_a_word_that_no_material_uses_does_not_matter() -> None:
    materials = {"rpc", "deadline"}
    for question, expected in (
        ("My dog ate it so when is A2 due", ("A2",)),
        ("When is the RPC in A2 due", None),
    ):
        found = parse_question(question, COURSE, materials.issuperset)
        assert (found and found.assignments) == expected


def test_no_question_about_a_course_is_mistaken_even_if_assignments_are_titled_like_its_pages() -> None:
    pages = "\n".join(page.read_text("utf-8") for page in sorted(DEMO.glob("*/materials/*.md")))
    headings = [line.lstrip("# ") for line in pages.splitlines() if line.startswith("#")]
    questions = [
        json.loads(line)
        for file in sorted(DEMO.glob("*/questions.jsonl"))
        for line in file.read_text("utf-8").splitlines()
    ]
    mistaken = [
        each["question"]
        for each in questions
        if each["unanswerable_kind"] != "logistics" and asked(each["question"], *titled(*headings))
    ]
    assert len(questions) > 200
    assert mistaken == []


def test_no_question_that_the_tutor_learned_from_is_mistaken() -> None:
    lines = [line for file in sorted(STUDENTS.glob("*.tsv")) for line in file.read_text("utf-8").splitlines()]
    questions = [line.partition("\t")[2] for line in lines[::4] if "\t" in line]
    assert len(questions) > 5_000
    assert [question for question in questions if asked(question)] == []


@pytest.mark.parametrize("name", ["hw1 ", "homework 1 raft "])
def test_the_longest_question_full_of_names_does_not_stall_the_node(name: str) -> None:
    """It takes up to 800,000 function calls. Comparing every name with every other takes many more."""
    course = [Item(f"A{count}", f"Homework {count}: Raft logs") for count in range(1, 41)]
    with cProfile.Profile() as profile:
        found = asked(f"when due {name * (1_990 // len(name))}", *course)
    assert sum(function.callcount for function in profile.getstats()) < 2_000_000
    assert found is not None
    assert found.assignments == ("A1",)


@pytest.mark.parametrize(
    ("question", "fact"),
    [
        ("Come si confrontano due orologi in A2?", None),
        ("Comment trouver le point fixe dans A2 ?", None),
        ("A2 里的 open 函数怎么用？", None),
        ("Welchen Wert hat der Zähler in A2?", None),
        ("Wie viel ist A2 insgesamt wert?", Fact.POINTS),
        ("¿Cuándo es el deadline de A2?", Fact.DUE),
    ],
)
def test_words_of_other_languages_are_not_taken_for_facts(question: str, fact: Fact | None) -> None:
    found = parse_question(question, COURSE, lambda words: False)
    assert (found.facts[0] if found else None) is fact
