"""The order of the paragraphs, which of them may be shown, and when a reply is sure."""

import subprocess
import sys
from collections.abc import Sequence
from dataclasses import replace

import pytest

from tests.tutor.conftest import CLOCKS, FixedScores, WordBackend, WordEmbedder, marks
from tests.tutor.samples import ANSWER, LIKELY, Scripted
from tutor.answer import NOT_COVERED
from tutor.backends.base import Relevance, Reranker
from tutor.cancellation import Stop
from tutor.follow_ups import FollowUp
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.ranking import CLEAR_ODDS, ROUNDS, SENTENCES_READ
from tutor.short_answer import ShortAnswers
from tutor.types import Answer, Mode, Passage, Place, Question, Step, Study, Turn
from tutor.wording import Query, queries_in

RED, BLUE = "The red box holds keys.", "The blue box holds no keys."
FACT = "Dough rises slowly in a cold room."
REASON = "Yeast is a living thing. It makes less gas in a cold room, so dough rises slowly."
WHY = "Why does dough rise slowly in a cold room?"


def notes(*texts: str) -> tuple[Passage, ...]:
    return tuple(Passage(f"M{at}", "Notes", "", "", text, 1.0) for at, text in enumerate(texts, 1))


def scored(**odds: float) -> Reranker:
    """Each text gets the log odds of the first of these words that it has."""
    return FixedScores({word: Relevance(each) for word, each in odds.items()})


def answer(reranker: Reranker | None, message: str, *texts: str, turn: Turn | None = None) -> Answer:
    return Pipeline(reranker).answer(Question(message, notes(*texts), turns=(turn,) if turn else ()), Stop())


def quoted(made: Answer) -> list[str]:
    return [each.text for each in made.quotes]


class Counting(FixedScores):
    texts = 0

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        self.texts += len(texts)
        return super().rerank(query, texts, stop)


@pytest.mark.parametrize("likelier", [RED, BLUE])
def test_the_reranker_decides_between_lexically_equal_paragraphs(likelier: str) -> None:
    assert answer(FixedScores({likelier: Relevance(5.0)}), "Which box?", RED, BLUE).text == likelier


def test_the_meaning_finds_a_paragraph_that_shares_no_word_with_the_question() -> None:
    texts, pipeline = ("Rain may fall at night.", "The leader sends heartbeats."), Pipeline(None)
    for index, first in ((None, texts[0]), (Index(WordEmbedder()), texts[1])):
        pipeline.index = index
        assert pipeline.asking(Stop()).rank(Query("boss", "boss"), notes(*texts))[0].paragraph.text == first


def test_a_paragraph_that_seems_to_answer_does_not_hide_a_better_one() -> None:
    assert answer(scored(Yeast=5.0, Dough=2.5), WHY, FACT, REASON).text == REASON


@pytest.mark.parametrize(("odds", "read"), [(CLEAR_ODDS, ROUNDS[0] + 1), (-9.0, ROUNDS[-1])])
def test_the_reranker_reads_on_only_without_a_clear_answer_and_no_text_twice(odds: float, read: int) -> None:
    reranker = Counting({"": Relevance(odds)})
    texts = ["A clock ticks. A clock is here.", *(f"The clock {number} is here." for number in range(40))]
    Pipeline(reranker).asking(Stop()).rank(Query("clock", "clock"), notes(*texts))
    assert read <= reranker.texts <= read + 1


def test_after_a_doubtful_round_the_answer_is_found_further_down() -> None:
    texts = [f"Box {number} is here." for number in range(ROUNDS[-1])]
    reranker = FixedScores({texts[0]: Relevance(0.0), texts[-1]: Relevance(9.0)})
    assert answer(reranker, "Which box?", *texts).text == texts[-1]


@pytest.mark.parametrize(
    "query",
    ["What is sourdough?", "Explain sourdough", "sourdough vs yeast", "example of bread", "list all breads"],
)
def test_the_reranker_reads_a_limited_number_of_texts_for_every_type_of_question(query: str) -> None:
    many = " ".join(f"The bread number {number} is a sourdough with yeast in it." for number in range(300))
    reranker = Counting({"": Relevance(0.0)})
    Pipeline(reranker).answer(Question(query, (replace(CLOCKS, text=many),)), Stop())
    assert 0 < reranker.texts <= ROUNDS[-1] + 3 * SENTENCES_READ


@pytest.mark.parametrize(("rival", "shown"), [(-1.0, [REASON, FACT]), (-3.0, [REASON])])
def test_a_second_paragraph_must_be_clearly_related_by_itself(rival: float, shown: list[str]) -> None:
    assert quoted(answer(scored(Yeast=0.5, Dough=rival), WHY, FACT, REASON)) == shown


@pytest.mark.parametrize("has_index", [False, True])
@pytest.mark.parametrize("reranker", [None, scored(fail=-1.0)], ids=["words", "reranker"])
def test_the_best_of_several_unrelated_paragraphs_is_not_shown(
    reranker: Reranker | None, has_index: bool
) -> None:
    policy = "Students who copy homework fail the course. This is reported after the exam."
    pipeline = Pipeline(reranker)
    pipeline.index = Index(WordEmbedder()) if has_index else None
    question = Question("why does my median_vs_mean fail on [1,2,3,4]?", notes(policy, FACT))
    assert pipeline.answer(question, Stop()).text == NOT_COVERED


@pytest.mark.parametrize("asked", [WHY, "What happens to dough if the room is cold?"])
@pytest.mark.parametrize(("explains", "mode"), [(-3.0, Mode.ABSTAINED), (3.0, Mode.QUOTED)])
def test_a_sentence_with_the_words_of_a_why_is_sure_only_if_its_paragraph_explains(
    asked: str, explains: float, mode: Mode
) -> None:
    assert answer(FixedScores({FACT: Relevance(8.0, explains=explains)}), asked, FACT).mode is mode


@pytest.mark.parametrize(
    ("query", "text", "mode"),
    [
        ("When is the eclipse?", "The eclipse is on Monday.", Mode.QUOTED),
        ("When is the exam?", "The exam is on Monday.", Mode.ABSTAINED),
        ("When is the review?", "The review is on Monday, after the quiz and the lecture.", Mode.ABSTAINED),
    ],
)
def test_the_rules_of_a_course_have_their_own_threshold(query: str, text: str, mode: Mode) -> None:
    made = answer(scored(Monday=2.0), query, text)
    assert (made.mode, quoted(made)) == (mode, [text])


@pytest.mark.parametrize(
    ("query", "best", "contradicts", "study", "mode"),
    [
        ("Why does the blue box hold keys?", 9.0, 3.0, Study.BELIEF, Mode.ABSTAINED),
        ("Why does the blue box hold keys?", -9.0, 3.0, Study.BELIEF, Mode.ABSTAINED),
        ("Why does the blue box hold keys?", 9.0, 1.0, None, Mode.QUOTED),
        ("Why does the blue box hold keys?", -8.0, -8.0, None, Mode.ABSTAINED),
        ("Does the blue box hold keys?", 9.0, 3.0, None, Mode.QUOTED),
    ],
)
def test_a_false_premise_gets_the_best_sentence_without_a_verdict(
    query: str, best: float, contradicts: float, study: Study | None, mode: Mode
) -> None:
    made = answer(FixedScores({BLUE: Relevance(best, contradicts)}), query, RED, BLUE)
    assert (made.short_answer, made.study, made.mode) == ("", study, mode)
    assert quoted(made) == ([BLUE] if study or mode is Mode.QUOTED else [])


def test_an_entry_of_the_faq_competes_with_the_paragraphs() -> None:
    fact, entry = notes(FACT, "The yeast is asleep.")
    question = Question(WHY, (fact, replace(entry, endorsed=True)))
    assert Pipeline(scored(Dough=1.0, asleep=8.0)).answer(question, Stop()).text == entry.text


def test_a_list_whose_introduction_has_the_question_is_highlighted_whole() -> None:
    text = "Dough rises slowly with:\n- little yeast\n- much salt"
    pipeline, scripted = Pipeline(WordBackend()), Scripted(LIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    made = pipeline.answer(
        Question("When does dough rise slowly?", notes(f"Bread is old.\n\n{text}")), Stop()
    )
    assert (marks(made), made.short_answer) == ([text], "")


def test_a_follow_up_is_read_with_its_earlier_turn(words: WordBackend) -> None:
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(FACT)),), is_sure=True)
    answer(words, "why is that?", FACT, REASON, turn=turn)
    assert "when does dough rise slowly [SEP] why is that?" in words.queries


@pytest.mark.parametrize("message", ["why", "any downsides?", "who found that"])
@pytest.mark.parametrize(("odds", "shown"), [(1.0, ["Yeast makes less gas then."]), (-5.0, [])])
def test_a_sentence_that_was_no_highlight_is_quoted_alone_unless_its_paragraph_is_rejected(
    message: str, odds: float, shown: list[str]
) -> None:
    text = f"{FACT} Yeast makes less gas then."
    whole, first = Place("M1", 0, len(text)), Place("M1", 0, len(FACT))
    turn = Turn("when does dough rise slowly", (whole,), is_sure=True, marked=(first,))
    assert quoted(answer(scored(gas=odds), message, text, turn=turn)) == shown
    assert not answer(scored(gas=odds), message, text, turn=replace(turn, marked=())).quotes


@pytest.mark.parametrize(("subject", "line"), [("Lamport clock", f"It is {ANSWER}."), ("turnstile", "")])
def test_a_follow_up_gets_a_line_only_about_the_subject_of_its_conversation(subject: str, line: str) -> None:
    first = "A Lamport clock was described in 1978."
    turn = Turn("when was the Lamport clock described", (Place("M1", 0, len(first)),), is_sure=True)
    pipeline, scripted = Pipeline(scored(counter=9.0)), Scripted(LIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    passages = notes(first, f"As a device, a {subject} is {ANSWER}.")
    made = pipeline.answer(Question("what kind of device is it", passages, turns=(turn,)), Stop())
    assert (made.short_answer, made.mode is Mode.QUOTED) == (line, bool(line))


@pytest.mark.parametrize("step", [None, Step(Study.OWN_RESULT)])
@pytest.mark.parametrize("other", ["6", "10", "0.5", "$40", "7%", "-5", "h = −5", "6 (see above)"])
def test_a_students_own_result_gets_no_number_of_an_example(step: Step | None, other: str) -> None:
    method = "The hydration of a dough is its water / 100 g of flour. Bakers weigh both."
    question = Question("I got 8 for the hydration of my dough", (), step=step)
    passages = notes(f"{method} The hydration of this dough is {other} here.")
    made = Pipeline(None).answer(replace(question, passages=passages), Stop())
    assert (made.study, made.text) == (Study.OWN_RESULT, method)


@pytest.mark.parametrize(
    ("message", "is_result"),
    [
        ("I got 12 loaves for 4 bakers, is that right?", True),
        ("I get why 2PC blocks, but what does 3PC add?", False),
        ("I get that 2PC blocks", False),
        ("I got 2 questions. Why does dough rise?", False),
        ("I got 45 on the final, is there a retake?", False),
        ("why do I get 0 if I divide two integers", False),
        ("why did I get 7?", False),
    ],
)
def test_a_number_does_not_turn_a_question_into_an_own_result(message: str, is_result: bool) -> None:
    assert (answer(None, message, FACT).study is Study.OWN_RESULT) == is_result


def with_finder(reranker: Reranker, found: float = 10.0) -> Pipeline:
    pipeline, scripted = Pipeline(reranker), Scripted(LIKELY, found)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    return pipeline


@pytest.mark.parametrize("message", ["ticker vs timer", "give me an example of a ticker"])
@pytest.mark.parametrize(("found", "mode"), [(10.0, Mode.QUOTED), (-10.0, Mode.ABSTAINED)])
def test_the_answer_finder_vetoes_a_comparison_and_an_example(message: str, found: float, mode: Mode) -> None:
    passages = notes(f"Unlike a timer, a ticker is {ANSWER}. Suppose a turnstile counts guests.")
    made = with_finder(scored(Unlike=5.0), found).answer(Question(message, passages), Stop())
    assert (made.mode, bool(made.quotes)) == (mode, True)


def test_a_comparison_of_rules_has_their_threshold() -> None:
    made = answer(scored(Monday=1.0), "exam vs quiz", "The exam is on Monday, after the quiz.")
    assert (made.mode, bool(made.quotes)) == (Mode.ABSTAINED, True)


@pytest.mark.parametrize("is_sure", [False, True])
def test_reading_on_is_only_as_sure_as_the_last_answer(is_sure: bool) -> None:
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(FACT)),), is_sure)
    made = answer(None, "tell me more", f"{FACT} {REASON}", turn=turn)
    assert (made.mode is Mode.QUOTED, quoted(made)) == (is_sure, [REASON])


@pytest.mark.parametrize("message", ["and what is the device?", "so which kind of device is needed then"])
def test_a_follow_up_without_a_pronoun_gets_no_line_about_another_subject(message: str) -> None:
    first = "A Lamport clock was described in 1978, and needed no new kind of device."
    turn = Turn("when was the Lamport clock described", (Place("M1", 0, len(first)),), is_sure=True)
    passages = notes(first, f"The kind of device needed in a turnstile is {ANSWER}.")
    made = with_finder(scored(counter=9.0)).answer(Question(message, passages, turns=(turn,)), Stop())
    assert not made.short_answer


@pytest.mark.parametrize(("other", "mode"), [(3.0, Mode.ABSTAINED), (-9.0, Mode.QUOTED)])
def test_a_new_subject_is_not_sure_if_the_conversation_has_another_answer(
    other: float, mode: Mode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(FollowUp, "probability", 0.3)
    first, alone = "A Lamport clock was described in 1978.", "The device needed in a turnstile is a counter."
    turn = Turn("when was the Lamport clock described", (Place("M1", 0, len(first)),), is_sure=True)
    reranker = scored(counter=9.0, register=other)
    made = answer(reranker, "which device is needed", f"{first} Its device is a register.", alone, turn=turn)
    assert (made.mode, quoted(made)) == (mode, [alone])


@pytest.mark.parametrize(
    ("background", "mode"),
    [
        ("I am baking with Einkorn.", Mode.ABSTAINED),
        ("This is for my TK3 oven.", Mode.ABSTAINED),
        ("I am baking with Kamut.", Mode.QUOTED),
        ("My friend Sam bakes with Kamut.", Mode.QUOTED),
        ("I tried it. Nothing happened.", Mode.QUOTED),
    ],
)
def test_notes_on_one_name_are_no_sure_answer_for_another(background: str, mode: Mode) -> None:
    (passage,) = notes("A dough of Kamut is ready after an hour.")
    question = Question(f"{background} When is a dough ready?", (replace(passage, material_title="Kamut"),))
    made = Pipeline(scored(hour=5.0)).answer(question, Stop())
    assert (made.mode, quoted(made)) == (mode, [passage.text])


@pytest.mark.parametrize("message", ["how long is it stable", "what kinds are there", "whats the catch"])
def test_a_follow_up_in_other_words_is_answered_beside_the_last_quote(message: str) -> None:
    near, far = "A week is the most.", "Cold rooms make dough rise slowly, and a cellar is such a room."
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(FACT)),), is_sure=True)
    made = answer(scored(week=-1.0, cellar=-1.0), message, f"{FACT} {near}", far, turn=turn)
    assert (made.continues, marks(made)[0]) == (True, near)


@pytest.mark.parametrize("name", ["OvenError", "StaleYeastException", "ColdRoomWarning"])
def test_an_error_or_warning_of_the_student_gets_no_text_from_the_conversation(name: str) -> None:
    turn = Turn("when does dough rise slowly", (Place("M1", 0, len(FACT)),), is_sure=True)
    made = answer(scored(week=-1.0), f"{name}, what does that mean", f"{FACT} A week is the most.", turn=turn)
    assert (made.continues, made.quotes) == (False, ())


@pytest.mark.parametrize(("best", "other", "count"), [(0.0, -1.0, 2), (0.0, -3.0, 1), (5.0, 4.5, 1)])
def test_a_reply_that_is_not_sure_highlights_each_sentence_that_fits_about_as_well(
    best: float, other: float, count: int
) -> None:
    made = answer(scored(red=best, blue=other), "Which box?", f"{RED} Dust is everywhere. {BLUE}")
    assert marks(made) == [RED, BLUE][:count]


@pytest.mark.parametrize(("message", "quotes"), [("Which exam box?", [RED, BLUE]), ("Which box?", [RED])])
def test_a_second_likely_answer_is_quoted_for_a_rule(message: str, quotes: list[str]) -> None:
    assert quoted(answer(scored(red=6.0, blue=3.0), message, RED, BLUE)) == quotes


def test_the_paragraph_that_introduces_a_term_comes_before_a_mention_and_code() -> None:
    texts = (
        "gluten <- mix(1, 2) + 3 * x - y / 4",
        "Rye flour has very little gluten.",
        "This net of proteins is called gluten.",
    )
    assert quoted(answer(None, "what does gluten mean", *texts))[0] == texts[-1]


@pytest.mark.slow
def test_ranking_imports_neither_torch_nor_transformers_nor_grpc() -> None:
    program = (
        "import sys, tutor.pipeline\n"
        "sys.exit(any(name in sys.modules for name in ('torch', 'transformers', 'grpc')))"
    )
    assert subprocess.run([sys.executable, "-c", program], check=False, timeout=60).returncode == 0


def test_a_comparison_begins_with_the_sentence_that_has_both_sides() -> None:
    apart = "Wheat makes an elastic dough, whereas rye sticks."
    assert marks(answer(None, "rye vs wheat", "Rye is sold in paper bags.", apart)) == [apart]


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
