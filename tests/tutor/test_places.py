"""Which parts of lecture notes an unsure reply has, and how the form of a unit counts."""

import pytest

from tests.tutor.conftest import FixedScores, weighted
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.types import Passage, Question
from tutor.wording import Query, queries_in

YEAST, OVEN = "Dough rises slowly in a cold room.", "Dough rises once more in the oven."


def notes(*texts: str) -> tuple[Passage, ...]:
    return tuple(Passage(f"M{at}", "Bread", "", "", text, 1.0) for at, text in enumerate(texts, 1))


@pytest.mark.parametrize(("rival", "quoted"), [(4.5, [YEAST, OVEN]), (1.0, [YEAST])])
def test_a_second_place_is_shown_only_if_it_comes_close(rival: float, quoted: list[str]) -> None:
    pipeline = Pipeline(FixedScores({YEAST: Relevance(5.0), OVEN: Relevance(rival)}), weighted(1.0, unit=1.0))
    answer = pipeline.answer(Question("When does dough rise?", notes(YEAST, OVEN)), Stop())
    assert [each.text for each in answer.quotes] == quoted


def test_the_sentence_that_introduces_a_term_comes_before_a_mention_and_code() -> None:
    texts = (
        "gluten <- mix(1, 2) + 3 * x - y / 4",
        "Rye flour has very little gluten.",
        "This net of proteins is called gluten.",
    )
    query = Query("what does gluten mean", "what does gluten mean")
    ranking = Pipeline(None, weighted(coverage=1.0)).rank(query, notes(*texts), Stop())
    assert tuple(each.candidate.unit.text for each in reversed(ranking)) == texts


@pytest.mark.parametrize(
    ("message", "read"),
    [
        ("ok so what even is rye, exactly?", "what is rye?"),
        ("is delivery exactly once", None),
        ("is 2 even", None),
    ],
)
def test_words_of_emphasis_are_not_searched_for(message: str, read: str | None) -> None:
    assert queries_in(message)[0].text == (read or message)
