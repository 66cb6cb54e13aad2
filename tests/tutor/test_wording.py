"""Questions as students type them in a chat."""

import pytest
from hypothesis import given

from tests.tutor.samples import NASTY
from tutor.wording import QUERIES_MAX, Query, expand_shorthand, main_question, queries_in

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    "around",
    [
        "hey, {}",
        "can you tell me {}",
        "Hi Dr. Okonkwo, {} I looked in the slides but found nothing.",
        "sorry if this is a stupid question but {}",
        "We talked about this last week: {}",
        "{} Thank you so much in advance :)",
        "{} i really dont get it",
        "I googled for an hour and still don't know {}",
        "Would be great if you could help. {}",
        "{} (question 3 on the sheet)",
    ],
)
@pytest.mark.parametrize("question", ["what does a quorum do?", "why do I need 2.5 GB in a.b()?"])
def test_the_main_question_is_found_among_other_words(around: str, question: str) -> None:
    assert main_question(around.format(question)) == question


@pytest.mark.parametrize(
    "text",
    [
        "What is a quorum?",
        "In Zab, who leads?",
        "If I get no reply, can I tell whether the server did what I asked?",
        "How many servers do I need?",
        "Explain how a leader gets elected",
        "vector clocks",
        "?",
        "",
    ],
)
def test_a_question_alone_stays_whole(text: str) -> None:
    assert main_question(text) == text


@pytest.mark.parametrize(
    ("typed", "expanded"),
    [
        ("y do u need a quorum pls", "why do you need a quorum please"),
        ("hey can u tell me y do we vote? thx", "hey can you tell me why do we vote? thx"),
        ("wats the diff btw drift and skew", "what's the difference between drift and skew"),
        ("what r terms", "what are terms"),
        ("What does R mean, and what is u in f(u)?", "What does R mean, and what is u in f(u)?"),
        ("is there a diff tool, btw?", "is there a diff tool, btw?"),
        ("y = 2, if u = 3", "y = 2, if u = 3"),
    ],
)
def test_shorthand_is_expanded_where_it_can_mean_nothing_else(typed: str, expanded: str) -> None:
    assert expand_shorthand(typed) == expanded


EXAM, LAB = "When is the exam?", "Where is the lab?"
TRACEBACK = """I ran the script and got this:
Traceback (most recent call last):
  File "load.py", line 1, in <module>
ModuleNotFoundError: No module named 'yaml'"""


@pytest.mark.parametrize(
    "around",
    [
        "Hi everyone! {}",
        "hello, {} Thanks in advance!",
        "Good morning all, {} :pray:",
        "@staff {} Cheers",
        "Hi Dr. Lee, {}",
        "Dear Prof. Lee! {}",
    ],
)
def test_greetings_and_thanks_are_no_part_of_the_question(around: str) -> None:
    assert queries_in(around.format(EXAM)) == [Query(EXAM, EXAM)]


@pytest.mark.parametrize(
    "question",
    [
        "What does @property do?",
        "Why do I need @Override here?",
        "Hi-res images allowed?",
        "Hello World does not compile, why?",
        "Can I write to ada@example.edu?",
        "What does std::vector::size return?",
        "hi",
        "thanks!",
    ],
)
def test_words_that_only_look_like_courtesy_stay(question: str) -> None:
    assert [each.text for each in queries_in(question)] == [question]


@pytest.mark.parametrize(
    ("message", "cores"),
    [
        (f"Hi all! {EXAM} {LAB} Thanks!", [EXAM, LAB]),
        (f"1. {EXAM}\n2. {LAB}", [EXAM, LAB]),
        (f"I joined late. {EXAM} My timetable is empty. {LAB}", [EXAM, LAB]),
        ("when is the exam and where is the lab", ["when is the exam", "where is the lab"]),
        (f"{EXAM} Explain how a leader is elected.", [EXAM, "Explain how a leader is elected"]),
        (f"{EXAM} Or is that not fixed yet?", [EXAM]),
        (f"{EXAM} Any ideas?", [EXAM]),
        (
            "What is the difference between a term and an epoch?",
            ["What is the difference between a term and an epoch?"],
        ),
    ],
)
def test_a_message_has_a_query_for_each_of_its_questions(message: str, cores: list[str]) -> None:
    assert [each.core.rstrip(".") for each in queries_in(message)] == cores


def test_a_question_with_a_pronoun_gets_the_subject_of_the_one_before() -> None:
    _, second = queries_in("When is the midterm? Where is it held?")
    assert second.core == "Where is it held?"
    assert "midterm" in second.text


def test_the_last_query_takes_the_questions_beyond_the_limit() -> None:
    asked = [f"When is quiz {number}?" for number in range(QUERIES_MAX + 2)]
    found = queries_in(" ".join(asked))
    assert len(found) == QUERIES_MAX
    assert " ".join(each.text for each in found) == " ".join(asked)


@pytest.mark.parametrize(
    "plea", ["", "Any ideas?", "How do I fix it?", "Has anyone had this problem? Any hints?"]
)
def test_a_pasted_error_stays_with_its_question(plea: str) -> None:
    (query,) = queries_in(f"{TRACEBACK}\n{plea}")
    assert "No module named 'yaml'" in query.text


@given(NASTY.filter(str.strip))
def test_any_message_has_a_query(message: str) -> None:
    found = queries_in(message)
    assert 1 <= len(found) <= QUERIES_MAX
    assert all(each.text.strip() and each.core.strip() for each in found)


@pytest.mark.parametrize("around", ["{}", "can you tell me {}", "sorry, but {} Thanks!"])
@pytest.mark.parametrize(
    "question", ["rye or spelt, what's the difference?", "rye and spelt, how do they differ?"]
)
def test_a_comparison_keeps_the_subjects_before_its_question(around: str, question: str) -> None:
    assert [each.core for each in queries_in(around.format(question))] == [question]


@pytest.mark.parametrize(
    ("questions", "between"),
    [(["考试是什么时候？", "作业可以迟交吗？"], ""), (["متى موعد الامتحان؟", "أين قاعة المحاضرة؟"], " ")],
)
def test_questions_in_other_scripts_are_answered_one_by_one(questions: list[str], between: str) -> None:
    assert [each.text for each in queries_in(between.join(questions))] == questions


def test_prerequisites_are_spelled_out() -> None:
    assert expand_shorthand("prereq, pre-reqs, prerequisite") == "prerequisite, prerequisites, prerequisite"
