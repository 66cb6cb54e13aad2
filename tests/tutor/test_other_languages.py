"""The index, similar questions and replies once the multilingual models are loaded."""

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
import pytest

from protos.tutor_pb2 import ForgetRequest
from tests.tutor.conftest import WordBackend, WordEmbedder, request, serving
from tests.tutor.samples import LIKELY, Scripted
from tests.tutor.service.inspecting import caches_with
from tutor.answer import NOT_COVERED
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.index import MULTILINGUAL_ZERO, UNINDEXED_WINDOWS_MAX, Index, Match, Vectors
from tutor.pipeline import Pipeline
from tutor.ranking import Ranker
from tutor.short_answer import ShortAnswers
from tutor.similar_questions import find_similar, group_questions
from tutor.types import Mode, Passage, Question
from tutor.wording import expand_shorthand

CLOCK = "A clock is a counter that orders events."
LEADER = "Der Anführer wird von einer Mehrheit gewählt."
ENGLISH = (CLOCK, "The clock of a server can drift.", "The wall has a clock.", "Rain may fall at night.")
ASKED, ASKED_IN_GERMAN = "What is a clock?", "Was ist eine Uhr?"


class Translating(WordEmbedder):
    """Knows three subjects in several languages. Like the real model, it finds all texts somewhat similar."""

    name = "translating"
    SUBJECTS = (("clock", "Uhr", "时钟", "الساعة"), ("leader", "Anführer"), ("Rain", "Regen"), ("",))

    def embed(self, text: str) -> Vectors:
        self.texts.append(text)
        subject = next(at for at, words in enumerate(self.SUBJECTS) if any(each in text for each in words))
        vector = np.zeros(len(self.SUBJECTS) + 1, np.float32)
        vector[[subject, -1]] = np.sqrt([1 - MULTILINGUAL_ZERO, MULTILINGUAL_ZERO])
        return vector

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        return [Relevance(9.0 if self.embed(query) @ self.embed(each) > 0.9 else -9.0) for each in texts]


def passages(*texts: str) -> tuple[Passage, ...]:
    return tuple(Passage(f"M{number}", "", "", "", text, 1.0) for number, text in enumerate(texts))


@pytest.fixture
def index() -> Index:
    index = Index(WordEmbedder())
    index.add_multilingual(Translating())
    return index


@pytest.fixture
def tutor(pipeline: Pipeline, index: Index) -> Pipeline:
    pipeline.index, pipeline.multilingual = index, Ranker(Translating(), is_english=False)
    scripted = Scripted(LIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    return pipeline


@pytest.mark.parametrize(
    ("query", "best", "is_multilingual"),
    [
        ("Can a clock drift?", 1, False),
        ("Wann fällt der Regen?", 3, True),
        ("什么是时钟？", 0, True),
        ("Who elects the leader?", 4, True),
        ("Wer wählt den Anführer?", 4, True),
    ],
)
def test_in_a_mixed_course_the_english_model_compares_only_english_with_english(
    index: Index, query: str, best: int, is_multilingual: bool
) -> None:
    keys = [index.add("", text) for text in (*ENGLISH, LEADER)]
    assert index.search(query, keys, 1) == [Match(best, True)]
    found = index.similarities(query, passages(*ENGLISH, LEADER))
    assert max(found.windows, key=found.windows.__getitem__) == (best, 0)
    assert found.is_multilingual == is_multilingual


def test_nothing_is_related_to_a_foreign_question_on_another_subject(index: Index) -> None:
    assert index.search("Wo ist die Mensa?", [index.add("", CLOCK)], 1) == [Match(0, False)]


def test_the_second_model_makes_all_passages_missing_and_each_model_reads_them_once() -> None:
    english, other = WordEmbedder(), Translating()
    index = Index(english)
    keys, first_id = [index.add("", CLOCK)], index.id
    index.add_multilingual(other)
    assert (index.missing(keys), index.id == first_id) == ([0], False)
    keys = [index.add("", text) for text in (CLOCK, LEADER) * 2]
    assert (index.missing(keys), english.texts, other.texts) == ([], [CLOCK], [CLOCK, LEADER])


@pytest.mark.parametrize("added_again", [(), (LEADER,), (CLOCK,), (LEADER, ENGLISH[3])])
def test_english_questions_find_their_passages_while_the_course_is_indexed_again(
    added_again: tuple[str, ...],
) -> None:
    index, texts = Index(WordEmbedder()), (LEADER, ENGLISH[3], CLOCK)
    keys = [index.add("", text) for text in texts]
    index.add_multilingual(Translating())
    for text in added_again:
        index.add("", text)
    assert index.search(ASKED, keys, 1) == [Match(2, True)]
    for query in (ASKED, ASKED_IN_GERMAN):
        found = index.similarities(query, passages(*texts)).windows
        assert max(found, key=found.__getitem__) == (2, 0)


@pytest.mark.parametrize(
    ("query", "text", "is_multilingual"),
    [(ASKED, CLOCK, False), (ASKED_IN_GERMAN, CLOCK, True), (ASKED, LEADER, True)],
)
def test_the_language_of_passages_that_are_not_indexed_also_chooses_the_models(
    index: Index, query: str, text: str, is_multilingual: bool
) -> None:
    many = passages(*(f"{number} {text}" for number in range(UNINDEXED_WINDOWS_MAX + 1)))
    assert index.similarities(query, many) == ({}, is_multilingual)


async def test_an_erasure_removes_the_vectors_of_both_models_and_the_cached_words(
    tutor: Pipeline, index: Index
) -> None:
    other, asked = Translating(), "Hat mein zqxbruder eine Uhr?"
    index.add_multilingual(other)
    keys = [index.add("", text) for text in (CLOCK, LEADER, ENGLISH[3])]
    async with serving(tutor) as (stub, _):
        await stub.GetLLMAnswer(request(asked, passages(CLOCK)))
        assert "is_english" in caches_with("zqxbruder")
        await stub.Forget(ForgetRequest(kept_keys=keys[:1]))
    assert (index.missing(keys), caches_with("zqxbruder")) == ([1, 2], set())
    index.question(asked, multilingual=True)
    assert other.texts.count(asked) == 2


def test_questions_are_similar_across_languages(index: Index) -> None:
    known = ["Wer ist der Anführer?", ASKED, "什么是时钟？", "Who is the leader?"]
    assert sorted(find_similar(index, ASKED_IN_GERMAN, known, Stop())) == [1, 2]
    groups = group_questions(index, known, Stop())
    assert groups[0] == groups[3] != groups[1] == groups[2]


def test_two_english_questions_are_compared_by_the_english_model_beside_foreign_ones(index: Index) -> None:
    known = ["Who sold the old clock tower of the town hall?", ASKED_IN_GERMAN, "What is a ticker?"]
    assert sorted(find_similar(index, ASKED, known, Stop())) == [1, 2]


@pytest.mark.parametrize("asked", ["Was ist mit der Uhr 2?", "时钟２是什么？", "ما هي الساعة ٢؟"])
def test_numbers_are_compared_in_any_script(index: Index, asked: str) -> None:
    assert find_similar(index, asked, ["What is clock 3?", "What is clock 2?"], Stop()) == [1]


@pytest.mark.parametrize(
    ("query", "text", "is_english"),
    [
        (ASKED, CLOCK, True),
        (ASKED_IN_GERMAN, CLOCK, False),
        ("什么是时钟？", CLOCK, False),
        ("Who elects the leader?", LEADER, False),
        ("Wer wählt den Anführer?", LEADER, False),
    ],
)
def test_quotes_stay_in_the_original_and_only_english_gets_the_english_reranker_and_gpt2(
    tutor: Pipeline, words: WordBackend, query: str, text: str, is_english: bool
) -> None:
    question = Question(query, passages(ENGLISH[3], text))
    asking = tutor.asking(Stop())
    answer = asking.reply(question, asking.results(question))
    assert (answer.mode, answer.text) == (Mode.QUOTED, text)
    assert bool(answer.slots) == bool(words.queries) == is_english


def test_a_language_is_refused_only_without_the_multilingual_models(tutor: Pipeline) -> None:
    question = Question("Wo ist die Mensa?", passages(*ENGLISH))
    answer = tutor.answer(question, Stop())
    assert (answer.text, answer.wrong_language) == (NOT_COVERED, False)
    assert not tutor.answer_lexically(question).wrong_language
    tutor.index = tutor.multilingual = None
    assert tutor.answer(question, Stop()).wrong_language
    assert not tutor.answer(replace(question, query="Where is the canteen?"), Stop()).wrong_language


async def test_a_refusal_is_not_reused_once_the_models_are_loaded(tutor: Pipeline, index: Index) -> None:
    ranker, asked = tutor.multilingual, request(ASKED_IN_GERMAN, passages(CLOCK))
    tutor.index, tutor.multilingual = Index(WordEmbedder()), None
    async with serving(tutor) as (stub, _):
        assert "auf Englisch" in (await stub.GetLLMAnswer(asked)).answer
        tutor.index, tutor.multilingual = index, ranker
        assert (await stub.GetLLMAnswer(asked)).answer == CLOCK


@pytest.mark.parametrize(
    "message",
    [
        "wat is een quorum",
        "y a qué hora es el examen",
        "y a-t-il un examen en mai",
        "hur tar jag mig ur en loop",
    ],
)
def test_words_of_other_languages_are_not_taken_for_english_shorthand(message: str) -> None:
    assert expand_shorthand(message) == message
