"""Splitting text into sentences."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tutor.text import sentences

NASTY = st.text(
    st.one_of(
        st.characters(),
        st.sampled_from(list(".!?…。\n\r\t \u2028\u00a0\"'`#|-*•1a(:")),
    ),
    max_size=400,
)


def texts(text: str) -> list[str]:
    return [sentence.text for sentence in sentences(text)]


def test_a_sentence_can_span_lines() -> None:
    assert texts("Raft is a consensus\nalgorithm. It elects a leader.") == [
        "Raft is a consensus\nalgorithm.",
        "It elects a leader.",
    ]


@pytest.mark.parametrize(
    "text",
    [
        "Protocols, e.g. Raft, agree on a log.",
        "See Fig. 2 for the whole picture.",
        "It was described by D. Ongaro in a thesis.",
        "Version 3.11 is the oldest one supported.",
    ],
)
def test_abbreviations_do_not_end_a_sentence(text: str) -> None:
    assert texts(text) == [text]


def test_headings_code_and_tables_have_no_sentences() -> None:
    text = "# A heading\n\n```\nx = 1. Y = 2.\n```\n\n    indented = code\n\n| a | b |\n|---|---|\n"
    assert texts(text) == []


def test_list_items_are_separate_sentences_without_markers() -> None:
    assert texts("- The leader sends heartbeats\n2. A follower answers them\n") == [
        "The leader sends heartbeats",
        "A follower answers them",
    ]


@given(NASTY)
def test_sentences_of_any_text_have_correct_offsets(text: str) -> None:
    end = 0
    for sentence in sentences(text):
        assert sentence.text == text[sentence.start : sentence.end] == sentence.text.strip() != ""
        assert sentence.start >= end
        end = sentence.end


@pytest.mark.parametrize("character", [".", "a", "\n", " ", "#", "`", "*", "(", "é"])
def test_splitting_takes_linear_time(character: str) -> None:
    assert len(sentences(character * 1_000_000)) <= 1
