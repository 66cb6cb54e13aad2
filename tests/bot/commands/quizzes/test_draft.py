"""Questions that are drafted from the text of a material."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.commands.quizzes.draft import GAP, draft_questions
from bot.content.quiz_formats.quiz_text import parse_questions, source

pytestmark = pytest.mark.slow

ENGLISH = """A term begins with an election, and each term has a number.
A candidate asks every server for a vote. It becomes the leader with a majority of them.
The leader sends every entry to the followers."""
GERMAN = """Jede Amtszeit beginnt mit einer Wahl. Ein Kandidat braucht die Stimmen einer Mehrheit.
Der Leader schickt jeden Eintrag an die Follower."""


@pytest.mark.parametrize("text", [ENGLISH, GERMAN])
def test_a_draft_quotes_its_source_and_can_be_published(text: str) -> None:
    questions = draft_questions("M1", text)
    assert questions
    for question in questions:
        (right,) = question.right
        sentence = question.text.replace(GAP, question.choices[right])
        assert question.explanation == f"M1: “{sentence}”"
        assert sentence in text
    assert parse_questions(source(questions)) == tuple(questions)


def test_sentences_that_refer_to_others_make_no_question() -> None:
    assert not any("becomes" in question.text for question in draft_questions("M1", ENGLISH))


@given(st.text(alphabet="ab the.A \n", max_size=300))
def test_any_text_gives_a_draft_or_none(text: str) -> None:
    questions = draft_questions("M1", text)
    assert not questions or parse_questions(source(questions))


def test_a_sentence_that_starts_with_its_noun_makes_no_question() -> None:
    assert draft_questions("Raft", "Server warten so lange, bis der Server wieder antwortet.") == []
