"""Which paragraphs of lecture notes a reply has, and how the form of a unit counts."""

from dataclasses import replace

import pytest

from tests.tutor.conftest import FixedScores, WordBackend, weighted
from tutor.backends.base import Relevance, Reranker
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.reading import EXPLAINS, Models, Weights
from tutor.types import Mode, Passage, Place, Question, Turn
from tutor.wording import Query, queries_in

FACT = "Dough rises slowly in a cold room."
REASON = "Yeast is a living thing. It makes less gas in the cold. That gas is what lifts the dough."
WHY = "Why does dough rise slowly in a cold room?"


def notes(*texts: str) -> tuple[Passage, ...]:
    return tuple(Passage(f"M{at}", "Bread", "", "", text, 1.0) for at, text in enumerate(texts, 1))


def reading_with(reranker: Reranker) -> Pipeline:
    pipeline, models = Pipeline(reranker, weighted(0.5, unit=1.0)), Models({"words": 1.0}, {EXPLAINS: 1.0})
    pipeline.paragraph_weights = Weights(models, models)
    return pipeline


@pytest.mark.parametrize(("rival", "quoted"), [(0.5, [REASON, FACT]), (-4.0, [REASON])])
def test_a_second_paragraph_is_shown_only_if_it_comes_close(rival: float, quoted: list[str]) -> None:
    scores = FixedScores({FACT: Relevance(1.0, explains=rival), REASON: Relevance(1.0, explains=1.0)})
    answer = reading_with(scores).answer(Question(WHY, notes(FACT, REASON)), Stop())
    assert [each.text for each in answer.quotes] == quoted


@pytest.mark.parametrize("asked", [WHY, "What happens to dough if the room is cold?"])
@pytest.mark.parametrize(("explains", "mode"), [(-3.0, Mode.ABSTAINED), (3.0, Mode.QUOTED)])
def test_a_sentence_with_the_words_of_a_why_is_sure_only_if_its_paragraph_explains(
    asked: str, explains: float, mode: Mode
) -> None:
    scores = FixedScores({FACT: Relevance(8.0, explains=explains)})
    assert reading_with(scores).answer(Question(asked, notes(FACT, REASON)), Stop()).mode is mode


def test_a_long_rival_leaves_room_for_one_that_explains_better() -> None:
    long = " ".join(f"Dough rises slowly in cold room {at}, wait." for at in range(16))
    first = long.replace("wait", "rest")
    explains = {"rest": 1.0, "wait": 0.0, REASON: 0.5}
    pipeline = reading_with(
        FixedScores({each: Relevance(1.0, explains=odds) for each, odds in explains.items()})
    )
    models = Models({}, {"length": 0.6, EXPLAINS: 0.3})
    pipeline.paragraph_weights = Weights(models, models)
    answer = pipeline.answer(Question(WHY, notes(first, long, REASON)), Stop())
    assert REASON in [each.text for each in answer.quotes]


def test_an_entry_of_the_faq_competes_with_the_paragraphs() -> None:
    fact, entry = notes(FACT, "The yeast is asleep.")
    scores = FixedScores({FACT: Relevance(1.0, explains=1.0), entry.text: Relevance(8.0)})
    question = Question(WHY, (fact, replace(entry, endorsed=True)))
    assert reading_with(scores).answer(question, Stop()).text == entry.text


def test_a_follow_up_is_read_with_its_earlier_turn(words: WordBackend) -> None:
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(FACT)),), is_sure=True)
    reading_with(words).answer(Question("why is that?", notes(FACT, REASON), turns=(turn,)), Stop())
    assert "when does dough rise slowly [SEP] why is that?" in words.queries


@pytest.mark.parametrize(("explains", "quoted"), [(0.9, [REASON]), (0.0, [])])
def test_a_paragraph_that_was_read_gives_way_to_one_that_is_about_as_good(
    explains: float, quoted: list[str]
) -> None:
    passages = tuple(
        Passage("M1", "Bread", f"page {at + 1}", "Rising", text, 1.0, 100 * at)
        for at, text in enumerate((FACT, REASON))
    )
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(FACT)),), is_sure=False)
    pipeline = reading_with(
        FixedScores({FACT: Relevance(-1.0, explains=1.0), REASON: Relevance(-1.0, explains=explains)})
    )
    models = Models({}, {EXPLAINS: 1.0, "answered": 5.0})
    pipeline.paragraph_weights = Weights(models, models)
    answer = pipeline.answer(Question("why", passages, turns=(turn,)), Stop())
    assert [each.text for each in answer.quotes] == quoted


@pytest.mark.parametrize("message", ["why", "any downsides?", "who found that"])
@pytest.mark.parametrize(("explains", "quoted"), [(1.0, ["Yeast makes less gas then."]), (-5.0, [])])
def test_a_sentence_that_was_no_highlight_is_quoted_alone_unless_its_paragraph_is_rejected(
    message: str, explains: float, quoted: list[str]
) -> None:
    text = f"{FACT} Yeast makes less gas then."
    whole, first = Place("M1", 0, len(text)), Place("M1", 0, len(FACT))
    turn = Turn("when does dough rise slowly", (whole,), is_sure=True, marked=(first,))
    pipeline = reading_with(FixedScores({"gas": Relevance(-1.0, explains=explains)}))
    answer = pipeline.answer(Question(message, notes(text), turns=(turn,)), Stop())
    assert [each.text for each in answer.quotes] == quoted
    again = Turn(message, (Place("M1", len(FACT) + 1, len(text)),), is_sure=False)
    assert not pipeline.answer(Question(message, notes(text), turns=(turn, again)), Stop()).quotes


def test_a_highlight_that_surely_answers_the_follow_up_is_quoted_again() -> None:
    cause = "Dough rises slowly because yeast makes less gas in a cold room."
    text = f"{FACT} {cause}"
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(text)),), is_sure=True)
    pipeline = Pipeline(FixedScores({cause: Relevance(8.0)}), weighted(0.5, unit=1.0))
    assert pipeline.answer(Question("why", notes(text), turns=(turn,)), Stop()).text == cause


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
