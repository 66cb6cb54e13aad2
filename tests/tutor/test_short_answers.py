"""Short answers: the choice of a draft, the check, and the models."""

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

from documents.model import DOUBTFUL
from protos import tutor_pb2
from protos.shared.text_caches import clear_text_caches
from tests.tutor.conftest import COURSE, FixedScores, WordBackend, request, serving
from tests.tutor.samples import ANSWER, LIKELY, SURE, UNLIKELY, UNSURE, Scripted
from tutor.backends.answer_finder import ANSWER_TOKENS_MAX, AnswerFinder
from tutor.backends.base import Relevance
from tutor.backends.gpt2 import Writer, load_prepared
from tutor.backends.gpt2_weights import convert
from tutor.cancellation import Stop, Stopped
from tutor.drafting import Span, has_begun_to_copy, prompt
from tutor.pipeline import Pipeline
from tutor.short_answer import ShortAnswers
from tutor.types import Basis, Mode, Passage, Policy, Question

QUESTION = Question("What is a Lamport clock?", COURSE)
LINE = f"It is {ANSWER} without a physical clock."
EVIDENCE = "Logical clocks: A Lamport clock is a counter that orders events without a physical clock."


def quoting(drafts: Mapping[str, float] | None, found: float = 10.0) -> tuple[Pipeline, Scripted]:
    pipeline, scripted = Pipeline(WordBackend()), Scripted(drafts, found)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    return pipeline, scripted


def test_a_likely_draft_is_shown_above_unchanged_quotes() -> None:
    pipeline, writer = quoting({f"It is {ANSWER}. It is a clock.": SURE, "It is a physical clock.": UNSURE})
    answer = pipeline.answer(QUESTION, Stop())
    alone = Pipeline(WordBackend()).answer(QUESTION, Stop())
    assert (answer.short_answer, answer.writer) == (LINE, "scripted")
    assert (answer.text, answer.quotes) == (alone.text, alone.quotes)
    assert writer.evidence == EVIDENCE.replace(ANSWER, f"« {ANSWER} »")


@pytest.mark.parametrize(
    "message",
    ["I googled for an hour and still don't know {}", "Dear professor, {} I have to present this tomorrow."],
)
def test_a_question_within_a_message_is_answered_like_the_question_alone(message: str) -> None:
    pipeline, _ = quoting(LIKELY)
    asked = replace(QUESTION, query=message.format(QUESTION.query))
    answer, alone = (pipeline.answer(each, Stop()) for each in (asked, QUESTION))
    assert (answer.text, answer.short_answer) == (alone.text, alone.short_answer)


def test_an_unlikely_draft_is_not_shown() -> None:
    answer = quoting({f"It is {ANSWER}.": UNSURE})[0].answer(QUESTION, Stop())
    assert (answer.mode, answer.short_answer) == (Mode.QUOTED, "")


@pytest.mark.parametrize(
    ("place", "name", "has_line"),
    [("page 2", "Δt", False), ("page 2", "It", True), ("section 2", "Δt", True)],
)
def test_a_formula_from_a_page_gets_no_short_answer(place: str, name: str, has_line: bool) -> None:
    text = f"A Lamport clock is {ANSWER}, and {name} needs no physical clock."
    asked = replace(QUESTION, passages=(Passage("M1", "Clocks", place, "Logical clocks", text, 1.0),))
    assert bool(quoting(LIKELY)[0].answer(asked, Stop()).short_answer) == has_line


def short_answer(asked: str, text: str, span: Span, draft: str) -> str:
    scripted = Scripted({draft: SURE})
    scripted.find = lambda *_: span  # type: ignore[method-assign]
    return ShortAnswers(scripted, scripted).write(Basis(asked, "", text, False, 0.99), Stop())


@pytest.mark.parametrize("written", ["Yes", "No"])
@pytest.mark.parametrize(
    ("yes", "answer"),
    [
        (5.0, "Yes, the lock is held tight."),
        (-5.0, "No, the lock is held tight."),
        (0.0, "The lock is held tight."),
    ],
)
def test_the_answer_finder_decides_on_yes_or_no(written: str, yes: float, answer: str) -> None:
    text, span = "Meanwhile the lock is held tight.", Span(10, 32, 8.0, yes=yes)
    assert short_answer("Is the lock held?", text, span, f"{written}, the lock is held tight.") == answer


@pytest.mark.parametrize("yes", [5.0, -5.0])
def test_a_yes_or_no_that_the_quote_does_not_support_is_left_out(yes: float) -> None:
    text, span = "The final is cumulative.", Span(13, 23, 8.0, yes=yes)
    shown = short_answer("Is the final comprehensive?", text, span, "No, it is cumulative.")
    assert shown == "It is cumulative."


def test_a_draft_that_drops_a_condition_is_completed() -> None:
    text = "A leader may delete entries if every follower has stored them."
    span = Span(text.index("delete"), len(text) - 1, 8.0)
    shown = short_answer("What may a leader do?", text, span, "It may delete entries.")
    assert shown == "It may delete entries if every follower has stored them."


@pytest.mark.parametrize("draft", ["Writers.", "Readers block.", "Readers, readers do not block writers."])
def test_a_draft_that_departs_from_the_marked_words_is_not_shown(draft: str) -> None:
    text = "With versions, readers do not block writers."
    assert short_answer("What do versions achieve?", text, Span(15, 43, 8.0), draft) == ""


@pytest.mark.parametrize(("marked", "line"), [("an open door", "An open door."), ("a closed door", "")])
def test_of_two_contrasting_clauses_only_the_asked_one_gives_a_line(marked: str, line: str) -> None:
    text = "A green lamp means an open door; any other lamp means a closed door."
    span = Span(text.index(marked), text.index(marked) + len(marked), 8.0)
    assert short_answer("What does a green lamp show?", text, span, f"{marked.capitalize()}.") == line


def test_a_draft_with_foreign_words_is_not_shown() -> None:
    text, span = "It is held by the leader.", Span(14, 24, 12.0)
    assert short_answer("Who holds it?", text, span, "The leader.") == "The leader."
    assert short_answer("Who holds it?", text, span, "Obviously not Mallory.") == ""


@pytest.mark.parametrize(("mark", "slots"), [("", 1), (DOUBTFUL, 0)])
def test_a_doubtful_formula_gets_no_short_answer(mark: str, slots: int) -> None:
    text = f"A Lamport clock is {mark}{ANSWER}."
    pipeline = Pipeline(FixedScores({text: Relevance(11.0)}))
    scripted = Scripted(UNLIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    question = Question(QUESTION.query, (Passage("", "", "", "", text, 1.0),))
    asking = pipeline.asking(Stop())
    answer = asking.reply(question, asking.results(question))
    assert (answer.text, len(answer.slots)) == (text, slots)


async def test_a_draft_that_would_miss_the_deadline_is_omitted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tutor.service.server.DEADLINE_SECONDS_MAX", 1.5)
    async with serving(quoting(None)[0]) as (stub, _):
        answer = await stub.GetLLMAnswer(request(QUESTION.query), timeout=60)
    assert (answer.mode, answer.short_answer, list(answer.slots)) == (tutor_pb2.ANSWER_MODE_QUOTED, "", [])


@pytest.mark.parametrize(("found", "mode"), [(-10.0, Mode.ABSTAINED), (10.0, Mode.QUOTED)])
def test_a_sentence_in_which_nothing_is_found_is_no_sure_answer(found: float, mode: Mode) -> None:
    pipeline = Pipeline(FixedScores({ANSWER: Relevance(9.0)}))
    question = Question(QUESTION.query, (Passage("", "", "", "", f"A Lamport clock is {ANSWER}.", 1.0),))
    assert pipeline.answer(question, Stop()).mode is Mode.QUOTED
    scripted = Scripted(UNLIKELY, found)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    assert pipeline.answer(question, Stop()).mode is mode


@pytest.mark.parametrize("before", ["", "Who handles client requests? "])
async def test_another_server_writes_the_same_short_answers_after_the_quotes(before: str) -> None:
    asked = request(before + QUESTION.query)
    async with serving(quoting(LIKELY)[0]) as (stub, _):
        whole = await stub.GetLLMAnswer(asked)
        asked.quotes_first = True
        quotes = await stub.GetLLMAnswer(asked)
    async with serving(quoting(LIKELY)[0]) as (stub, _):
        bases = [slot.basis for slot in quotes.slots]
        written = await stub.WriteShortAnswers(tutor_pb2.WriteShortAnswersRequest(bases=bases))
    at, short = quotes.slots[-1].offset, written.short_answers[-1]
    assert whole.answer == f"{quotes.answer[:at]}{short}\n\n{quotes.answer[at:]}"
    assert (short, whole.sources, list(whole.slots)) == (LINE, quotes.sources, [])


def test_hints_have_no_short_answer() -> None:
    pipeline, _ = quoting(LIKELY)
    answer = pipeline.answer(Question(QUESTION.query, COURSE, Policy.HINT), Stop())
    assert (answer.mode, answer.short_answer) == (Mode.HINT, "")


def test_passages_that_may_help_have_no_short_answer() -> None:
    pipeline, scripted = Pipeline(FixedScores({ANSWER: Relevance(-1.0)})), Scripted(LIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted)
    answer = pipeline.answer(QUESTION, Stop())
    assert (answer.mode, bool(answer.quotes), answer.short_answer) == (Mode.ABSTAINED, True, "")


def test_each_part_of_a_reply_has_its_own_short_answer() -> None:
    message = replace(QUESTION, query=f"Who handles client requests? {QUESTION.query}")
    answer = quoting(LIKELY)[0].answer(message, Stop())
    assert [part.short_answer for part in answer.parts] == ["", LINE]
    assert (answer.short_answer, answer.writer) == ("", "scripted")
    assert answer.text.endswith(f"{QUESTION.query}\n\n{LINE}\n\n{answer.quotes[-1].text}")


@pytest.fixture(scope="module")
def engines(tiny_model: Path, tmp_path_factory: pytest.TempPathFactory) -> tuple[Writer, Writer]:
    """The same GPT-2 in CTranslate2 and in `transformers`."""
    from tutor.backends.gpt2_transformers import load_gpt2  # noqa: PLC0415 -- takes seconds

    folder = tmp_path_factory.mktemp("converted")
    convert(None, tiny_model, folder)
    return load_prepared(folder, "converted"), load_gpt2(str(tiny_model))


def test_the_likelihood_matches_the_model(engines: tuple[Writer, Writer], tiny_model: Path) -> None:
    import torch  # noqa: PLC0415 -- takes seconds
    from transformers import GPT2LMHeadModel  # noqa: PLC0415 -- takes seconds

    model = GPT2LMHeadModel.from_pretrained(tiny_model, dtype=torch.float32)
    text = "A leader is a server."
    ids = [0, *engines[0]._tokenizer.encode(text).ids]
    with torch.inference_mode():
        loss = model(torch.tensor([ids]), labels=torch.tensor([ids])).loss.item()
    for writer in engines:
        assert writer.log_likelihood(text) == pytest.approx(-loss * (len(ids) - 1), rel=0.01)


def test_drafts_have_only_tokens_of_permitted_words(engines: tuple[Writer, Writer]) -> None:
    for writer in engines:
        banned = writer._banned("Who votes?", "A server.")
        assert writer._tokenizer.token_to_id("Ġclock") in banned
        assert writer._tokenizer.token_to_id("Ġserver") not in banned
        drafts = writer.draft("Who votes?", "A server.", Stop())
        assert len(drafts) == 1
        assert all(log_prob < 0 and not set("0123456789?«»") & set(text) for text, log_prob in drafts.items())


def test_a_long_draft_is_completed_although_short_ones_end_earlier(tiny_model: Path, tmp_path: Path) -> None:
    from tests.tutor.untrained import write_reciting_gpt2  # noqa: PLC0415 -- takes seconds
    from tutor.backends.gpt2_transformers import load_gpt2  # noqa: PLC0415 -- takes seconds

    question, long = "Who leads?", "A leader is a server that a majority has elected."
    beginnings = [" ".join(long.split()[:count]) for count in (2, 4, 5, 7)]
    answers = [f"{prompt(question, long)} {answer}" for answer in (*[long] * 8, *beginnings)]
    model = write_reciting_gpt2(tiny_model, answers, tmp_path / "model")
    convert(None, model, tmp_path)
    for writer in (load_prepared(tmp_path, "converted"), load_gpt2(str(model))):
        assert long in writer.draft(question, long, Stop())


def test_both_engines_write_alike(engines: tuple[Writer, Writer]) -> None:
    written, same = (each.write(QUESTION.query, EVIDENCE, Stop()) for each in engines)
    assert written[:20] == same[:20]


def test_drafting_can_be_cancelled(engines: tuple[Writer, Writer]) -> None:
    stop = Stop()
    stop.set()
    for writer in engines:
        with pytest.raises(Stopped):
            writer.draft(QUESTION.query, EVIDENCE, stop)


def test_finds_the_same_words_as_transformers(prepared_finder: Path, tiny_finder: Path) -> None:
    import torch  # noqa: PLC0415 -- takes seconds
    from transformers import RobertaForQuestionAnswering  # noqa: PLC0415 -- takes seconds

    finder = AnswerFinder(prepared_finder)
    start = EVIDENCE.index("A Lamport")
    found = finder.find(QUESTION.query, EVIDENCE, start)
    assert found is not None
    pair = finder._tokenizer.encode(QUESTION.query, EVIDENCE)
    with torch.inference_mode():
        output = RobertaForQuestionAnswering.from_pretrained(tiny_finder)(torch.tensor([pair.ids]))
    starts, ends = output.start_logits[0].tolist(), output.end_logits[0].tolist()
    given = [
        number
        for number, (sequence, (_, end)) in enumerate(zip(pair.sequence_ids, pair.offsets, strict=True))
        if sequence == 1 and end > start
    ]
    score = sum(np.logaddexp.reduce([each[at] for at in given]) - each[0] for each in (starts, ends))
    assert found.score == pytest.approx(score, abs=0.2)
    best = max(
        starts[first] + ends[last]
        for first in given
        for last in given
        if 0 <= last - first < ANSWER_TOKENS_MAX
    )
    first, last = (pair.char_to_token(at, 1) for at in (found.start, found.end - 1))
    assert starts[first] + ends[last] == pytest.approx(best, abs=0.2)
    assert start <= found.start < found.end <= len(EVIDENCE)
    assert finder.find(QUESTION.query, "") is None
    assert finder.find(QUESTION.query, EVIDENCE, start) is found
    clear_text_caches()
    assert finder.find(QUESTION.query, EVIDENCE, start) is not found, "the question was forgotten"


async def test_reports_the_writer_and_scores_texts() -> None:
    pipeline, _ = quoting(LIKELY)
    async with serving(pipeline) as (stub, _):
        status = await stub.GetTutorStatus(tutor_pb2.GetTutorStatusRequest())
        answer = await stub.GetLLMAnswer(request(QUESTION.query))
        scored = await stub.ScoreTexts(tutor_pb2.ScoreTextsRequest(texts=["A leader.", "A leader leads."]))
    assert status.model == answer.model == "words, scripted"
    assert answer.answer == f"{answer.short_answer}\n\n{answer.sources[0].quote}"
    assert list(scored.log_likelihoods) == [-9.0, -15.0]


def test_gpt2_does_not_run_if_the_answer_finder_finds_nothing() -> None:
    for found, runs in ((10.0, True), (-10.0, False)):
        scripted = Scripted(LIKELY, found)
        basis = Basis(QUESTION.query, "", EVIDENCE, False, 0.8)
        ShortAnswers(scripted, scripted).write(basis, Stop())
        assert bool(scripted.evidence) == runs


def test_a_draft_that_has_begun_to_copy_is_completed_from_the_quote() -> None:
    marked = EVIDENCE.replace(ANSWER, f"« {ANSWER} »")
    assert [has_begun_to_copy(each, marked) for each in ("It is a counter", "It is a counter that")] == [0, 1]
    pipeline, _ = quoting({"It is a counter that": SURE})
    assert pipeline.answer(QUESTION, Stop()).short_answer == LINE
