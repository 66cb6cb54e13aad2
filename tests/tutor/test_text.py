"""Splitting text into sentences."""

import pytest
from hypothesis import given

from tests.tutor.samples import NASTY
from tutor.text import sentences

pytestmark = pytest.mark.slow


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


@pytest.mark.parametrize(
    "divided",
    [
        "考试在五月举行。|可以带计算器吗？|老师说：“不可以！”|版本是3.11。",
        "試験は五月です。|「電卓は使えますか？」|python は使えません。",
        "परीक्षा मई में है। |क्या डॉ. शर्मा और प्रो. वर्मा आएँगे? |हाँ।",
        "متى الامتحان؟ |يشرف عليه د. أحمد في مايو. |بالتوفيق!",
        f"{'การสอบปลายภาค' * 4} {'จัดในห้องเรียน' * 3} |ห้ามใช้เครื่องคิดเลข ในห้องสอบ",
        "Die Klausur ist am 3. Mai. |Sie dauert ca. 90 Minuten, vgl. Kap. 2. |Bringt z. B. Stifte mit.",
        "Abgabe: 12. November 2026. |In der 3. Woche heißt es „Pause.“ |Test: 2. April 10 Uhr.",
        "Read chapter 3. |September 12 is the quiz on part 2. |April 3rd is free.",
        "We meet in Irvine, CA. |Bring a pen.",
    ],
    ids=["Chinese", "Japanese", "Hindi", "Arabic", "Thai", "German", "German dates", "dates", "address"],
)
def test_sentences_end_as_their_language_requires(divided: str) -> None:
    assert texts(divided.replace("|", "")) == [each.strip() for each in divided.split("|")]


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


@pytest.mark.parametrize("character", [".", "a", "\n", " ", "#", "`", "*", "(", "é", "字", "ก"])
def test_splitting_takes_linear_time(character: str) -> None:
    assert len(sentences(character * 1_000_000)) <= 1
