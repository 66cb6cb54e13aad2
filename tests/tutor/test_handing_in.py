"""Which passages a message about handing in gets."""

import pytest

from tests.solo.real_tutor import pipeline_of_words
from tests.tutor.conftest import WordEmbedder
from tutor.cancellation import Stop
from tutor.index import Index
from tutor.study.handing_in import without_notes
from tutor.types import Passage, Question, Step, Study

NOTES = Passage("M1", "Wolves", "", "Rank", "Submission is missing in young wolves of a large pack.", 1.0)
RULE = Passage("Q1", "", "", "", "If your submission is missing, send it by mail.", 1.0, endorsed=True)


@pytest.mark.parametrize(
    ("message", "passage", "study", "is_quoted"),
    [
        ("my submission is missing", NOTES, Study.HANDING_IN, False),
        ("my submission is missing", RULE, None, True),
        ("why is submission missing in young wolves", NOTES, None, True),
    ],
)
def test_lecture_notes_are_quoted_only_if_they_are_closer_than_trouble_with_handing_in(
    message: str, passage: Passage, study: Study | None, is_quoted: bool
) -> None:
    pipeline = pipeline_of_words()
    pipeline.index = Index(WordEmbedder())
    answer = pipeline.answer(Question(message, (passage,)), Stop())
    assert (answer.study, bool(answer.quotes)) == (study, is_quoted)


@pytest.mark.parametrize("continues", [False, True])
def test_a_later_turn_stays_in_its_private_conversation(continues: bool) -> None:
    question = Question("my submission is missing", (NOTES,))
    answer = without_notes(Index(WordEmbedder()), question, [], continues=continues)
    assert (answer.study, answer.continues) == (Study.HANDING_IN, continues)


def test_a_rule_on_handing_in_comes_without_steps_for_studying() -> None:
    text = "If the upload of your homework fails, send it by email to the instructor."
    rule = Passage("M2", "Syllabus", "", "Homework", text, 1.0)
    question = Question("my upload fails", (rule,), step=Step(Study.HANDING_IN))
    answer = pipeline_of_words().answer(question, Stop())
    assert (bool(answer.quotes), answer.next_steps) == (True, ())
