"""Texts are similar to a question if they have half of its significant words, in any form."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from storage.state.search import is_narrower, is_similar, question_terms

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("question", "text"),
    [
        ("How is a leader elected?", "Leaders and elections"),
        ("Why must a QUORUM be odd?", "odd quorums, and why"),
        ("What is a term?", "term"),
        ("Wie groß ist ein Quorum?", "Groß ist das Quorum."),
        ("leader " * 50 + "elected", "The elected leader"),
    ],
)
def test_forms_of_a_word_capitals_and_glue_make_no_difference(question: str, text: str) -> None:
    assert is_similar(question, text)


@pytest.mark.parametrize(
    ("question", "text"),
    [
        ("How is a leader elected in Raft?", "When is lunch?"),
        ("How many servers may fail at once?", "How many students are there?"),
        ("Who invented Raft?", "What is a snapshot in Raft?"),
        ("What does CAP mean?", "What does idempotent mean?"),
        ("whats a saga", "What is a stub?"),
        ("How many points is A1 worth?", "How many points is A2 worth?"),
        ("What is it?", "What is it?"),
        ("", ""),
        ("?!*", "?!*"),
    ],
)
def test_a_shared_word_or_none_that_tells_anything_is_not_enough(question: str, text: str) -> None:
    assert not is_similar(question, text)


def test_what_names_a_subject_is_not_answered_by_whatever_is_asked_of_it() -> None:
    assert is_narrower("What is Raft?", "Why does Raft never elect two leaders in a term?")
    assert not is_narrower("What is Raft?", "What does Raft mean?")
    assert not is_narrower("Can Raft elect two leaders?", "Why does Raft never elect two leaders in a term?")


def test_a_telling_word_far_into_a_long_text_counts() -> None:
    assert is_similar("quorum", "padding " * 10_000 + "quorum")


@settings(deadline=None)
@given(st.text(max_size=200))
def test_a_question_is_similar_to_itself_where_it_tells_anything(question: str) -> None:
    assert is_similar(question, question) == bool(question_terms(question))
