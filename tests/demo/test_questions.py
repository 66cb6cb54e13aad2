"""What the questions about the courses in the tree promise to whoever judges a tutor by them."""

import json
from collections import Counter
from pathlib import Path
from typing import Any

import pytest

from tutor.keywords import terms

DEMO = Path(__file__).parents[2] / "demo"
COURSES = {"distributed-systems": DEMO / "course", "soils": DEMO / "soils"}
FIELDS = {
    "id",
    "course",
    "question",
    "answerable",
    "gold_docs",
    "gold_sentences",
    "unanswerable_kind",
}
MORE = {"asks_for", "fitting_sentences"}
"""Fields of a question that asks for more than one sentence."""
CONTRADICTED = {"contradicting_sentences"}
"""Field of a question with a false premise that the course contradicts."""
FORMS = {"explanation", "comparison", "list", "example", "table", "code"}
KINDS = {"outside", "near_miss", "false_premise", "logistics"}

course_by_course = pytest.mark.parametrize("course", COURSES)


def read(course: str) -> list[dict[str, Any]]:
    lines = (COURSES[course] / "questions.jsonl").read_text(encoding="utf-8").splitlines()
    return [json.loads(line) for line in lines]


def for_one_sentence(course: str) -> list[dict[str, Any]]:
    return [question for question in read(course) if "asks_for" not in question]


def page(course: str, name: str) -> str:
    return (COURSES[course] / "materials" / name).read_text(encoding="utf-8")


@course_by_course
def test_every_question_has_the_fields_and_names_its_course(course: str) -> None:
    for question in read(course):
        assert question.keys() in (FIELDS, FIELDS | MORE, FIELDS | CONTRADICTED)
        assert question["course"] == course


@course_by_course
def test_every_gold_sentence_stands_in_one_of_its_pages_word_for_word_and_every_page_holds_one(
    course: str,
) -> None:
    for question in read(course):
        held = {
            name: [sentence in page(course, name) for sentence in question["gold_sentences"]]
            for name in question["gold_docs"]
        }
        assert all(map(any, zip(*held.values(), strict=True))), question["id"]
        assert all(map(any, held.values())), question["id"]


@course_by_course
def test_what_fits_beside_gold_stands_in_the_course_and_is_no_gold(course: str) -> None:
    pages = [path.read_text(encoding="utf-8") for path in (COURSES[course] / "materials").glob("*.md")]
    for question in read(course):
        for sentence in question.get("fitting_sentences", ()):
            assert any(sentence in text for text in pages), question["id"]
            assert sentence not in question["gold_sentences"], question["id"]


@course_by_course
def test_a_sentence_that_contradicts_a_false_premise_is_in_the_course_word_for_word(course: str) -> None:
    pages = [path.read_text(encoding="utf-8") for path in (COURSES[course] / "materials").glob("*.md")]
    contradicted = [question for question in read(course) if question.keys() >= CONTRADICTED]
    assert contradicted
    for question in contradicted:
        assert question["unanswerable_kind"] == "false_premise", question["id"]
        assert question["contradicting_sentences"], question["id"]
        for sentence in question["contradicting_sentences"]:
            assert any(sentence in text for text in pages), question["id"]


def test_at_least_sixty_questions_ask_for_more_than_a_sentence_in_every_form() -> None:
    asked = [question for course in COURSES for question in read(course) if "asks_for" in question]
    assert sum(question["answerable"] for question in asked) >= 60
    assert {question["asks_for"] for question in asked} == FORMS
    assert any(not question["answerable"] for question in asked), "or silence would cost nothing"


@course_by_course
def test_a_question_has_gold_or_a_known_kind_and_never_both(course: str) -> None:
    for question in read(course):
        if question["answerable"]:
            assert question["gold_docs"]
            assert question["gold_sentences"]
            assert question["unanswerable_kind"] is None
        else:
            assert question["gold_docs"] == question["gold_sentences"] == []
            assert question["unanswerable_kind"] in KINDS


def test_no_id_is_given_and_no_question_asked_twice() -> None:
    asked = [question for course in COURSES for question in read(course)]
    for count in (
        Counter(question["id"] for question in asked),
        Counter(question["question"].casefold() for question in asked),
    ):
        assert count.most_common(1)[0][1] == 1


@course_by_course
def test_about_a_third_have_no_answer_and_all_kinds_are_among_them(course: str) -> None:
    """Without the contradicted premises: they were added later, to measure corrections."""
    usual = [question for question in for_one_sentence(course) if "contradicting_sentences" not in question]
    kinds = Counter(question["unanswerable_kind"] for question in usual)
    assert 0.25 <= 1 - kinds[None] / kinds.total() <= 0.4
    assert kinds.keys() == {None, *KINDS}


@course_by_course
def test_few_questions_are_their_answer_with_a_question_mark(course: str) -> None:
    answerable = [question for question in for_one_sentence(course) if question["answerable"]]
    copied = [
        question["id"]
        for question in answerable
        if any(set(terms(question["question"])) <= set(terms(gold)) for gold in question["gold_sentences"])
    ]
    assert len(copied) <= len(answerable) / 4, copied
