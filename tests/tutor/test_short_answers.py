"""Short answers: the choice of a draft, the check, the models and their download."""

import asyncio
import http.server
import os
import shutil
import threading
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from safetensors.numpy import save_file

from protos import tutor_pb2
from tests.tutor.conftest import COURSE, FixedScores, WordBackend, always, request, serving, until, weighted
from tutor.__main__ import WEIGHTS
from tutor.answer import CONTRADICTION_HEADING
from tutor.backends import answer_finder
from tutor.backends.answer_finder import ANSWER_TOKENS_MAX, AnswerFinder
from tutor.backends.base import Relevance, RerankRequest
from tutor.backends.gpt2 import Writer, load_prepared
from tutor.backends.gpt2_weights import ADAPTER, NAME, convert
from tutor.cancellation import Stop, Stopped
from tutor.draft_check import CHECK_FILE, Check, load_check
from tutor.drafting import Span, prompt
from tutor.pipeline import Pipeline
from tutor.service import loading
from tutor.service.loading import WRITER, WriterLoader, WriterState, load_pipeline, load_short_answers
from tutor.service.queue import Job, answer_batch
from tutor.short_answer import ShortAnswers
from tutor.types import Answer, Mode, Passage, Policy, Question, Quote

QUESTION = Question("What is a Lamport clock?", COURSE)
EVIDENCE = "Logical clocks: A Lamport clock is a counter that orders events without a physical clock."
ANSWER = "a counter that orders events"
SURE, UNSURE = -0.01, -8.0
LIKELY, UNLIKELY = {f"It is {ANSWER}.": SURE}, {f"It is {ANSWER}.": UNSURE}


class Scripted:
    """Finds ANSWER, and writes the given drafts, or waits until it is cancelled."""

    name = "scripted"

    def __init__(self, drafts: Mapping[str, float] | None, found: float = 10.0) -> None:
        self._drafts = drafts
        self._found = found
        self.evidence = ""

    def find(self, question: str, text: str, start: int = 0) -> Span:
        begin = text.find(ANSWER, start)
        return Span(begin, begin + len(ANSWER), self._found) if begin >= 0 else Span(start, start + 1, -10.0)

    def draft(self, question: str, evidence: str, stop: Stop) -> Mapping[str, float]:
        self.evidence = evidence
        while self._drafts is None:
            stop.check()
        return self._drafts

    def log_likelihood(self, text: str) -> float:
        return -float(len(text))


@pytest.fixture(scope="module")
def check() -> Check:
    return load_check(WEIGHTS / WRITER / CHECK_FILE)


def quoting(
    check: Check, drafts: Mapping[str, float] | None, found: float = 10.0
) -> tuple[Pipeline, Scripted]:
    pipeline, scripted = load_pipeline(None, WEIGHTS, Mode.QUOTED), Scripted(drafts, found)
    pipeline.short_answers = ShortAnswers(scripted, scripted, check)
    return pipeline, scripted


def test_a_likely_draft_is_shown_above_unchanged_quotes(check: Check) -> None:
    pipeline, writer = quoting(
        check, {f"It is {ANSWER}. It is a clock.": SURE, "It is a physical clock.": UNSURE}
    )
    answer = pipeline.answer(QUESTION, Stop())
    alone = load_pipeline(None, WEIGHTS, Mode.QUOTED).answer(QUESTION, Stop())
    assert (answer.short_answer, answer.writer) == (f"It is {ANSWER}.", "scripted")
    assert (answer.text, answer.quotes) == (alone.text, alone.quotes)
    assert writer.evidence == EVIDENCE.replace(ANSWER, f"« {ANSWER} »")


@pytest.mark.parametrize(
    "message",
    ["I googled for an hour and still don't know {}", "Dear professor, {} I have to present this tomorrow."],
)
def test_a_question_within_a_message_is_answered_like_the_question_alone(check: Check, message: str) -> None:
    pipeline, _ = quoting(check, LIKELY)
    asked = replace(QUESTION, query=message.format(QUESTION.query))
    answer, alone = (pipeline.answer(each, Stop()) for each in (asked, QUESTION))
    assert (answer.text, answer.short_answer) == (alone.text, alone.short_answer)


@pytest.mark.parametrize(("log_prob", "found"), [(UNSURE, 10.0), (-0.5, -3.0)])
def test_an_unlikely_draft_is_not_shown(check: Check, log_prob: float, found: float) -> None:
    answer = quoting(check, {f"It is {ANSWER}.": log_prob}, found)[0].answer(QUESTION, Stop())
    assert (answer.mode, answer.short_answer) == (Mode.QUOTED, "")


def short_answer(check: Check, asked: str, text: str, span: Span, draft: str) -> str:
    scripted = Scripted({draft: SURE})
    scripted.find = lambda *_: span  # type: ignore[method-assign]
    question = Question(asked, (Passage("", "", "", "", text, 1.0),))
    quoted = Answer(Mode.QUOTED, text, (Quote(0, text, 0, len(text)),), 0.99)
    return ShortAnswers(scripted, scripted, check).add_to(quoted, question, 4.0, Stop()).short_answer


@pytest.mark.parametrize("written", ["Yes", "No"])
@pytest.mark.parametrize(
    ("yes", "answer"),
    [(5.0, "Yes, the lock is held."), (-5.0, "No, the lock is held."), (0.0, "The lock is held.")],
)
def test_the_answer_finder_decides_on_yes_or_no(check: Check, written: str, yes: float, answer: str) -> None:
    text, span = "Meanwhile the lock is held.", Span(10, 26, 8.0, yes=yes)
    assert short_answer(check, "Is the door locked?", text, span, f"{written}, the lock is held.") == answer


def test_a_draft_that_drops_a_condition_is_completed(check: Check) -> None:
    text = "A leader may delete entries if every follower has stored them."
    span = Span(text.index("delete"), len(text) - 1, 8.0)
    shown = short_answer(check, "What may a leader do?", text, span, "It may delete entries.")
    assert shown == "It may delete entries if every follower has stored them."


def test_a_draft_with_foreign_words_is_not_shown(check: Check) -> None:
    text, span = "It is held by the leader.", Span(14, 24, 12.0)
    assert short_answer(check, "Who holds it?", text, span, "The leader.") == "The leader."
    assert short_answer(check, "Who holds it?", text, span, "Obviously not Mallory.") == ""


@pytest.mark.parametrize(
    ("gap", "heading", "is_chosen"), [(1.0, "", True), (4.0, "", False), (1.0, "Other", False)]
)
def test_the_answer_finder_chooses_among_close_sentences(
    check: Check, monkeypatch: pytest.MonkeyPatch, gap: float, heading: str, is_chosen: bool
) -> None:
    monkeypatch.setattr("tutor.pipeline.OTHER_SECTION_PENALTY", 100.0)
    first, second = "A Lamport clock is famous.", f"A Lamport clock is {ANSWER}."

    class PrefersFirst(WordBackend):
        def rerank(self, requests: Sequence[RerankRequest], stop: Stop) -> Sequence[Relevance]:
            return [
                Relevance(tuple(9.0 - gap * (second in text) for text in each.texts)) for each in requests
            ]

    calibration = replace(weighted(0.5, relevance=10.0), finder_weight=0.01)
    pipeline = Pipeline(PrefersFirst(), always(calibration), Mode.QUOTED)
    passages = (Passage("", "", "", "", first, 1.0), Passage("", "", "", heading, second, 1.0))
    question = Question(QUESTION.query, passages)
    assert pipeline.answer(question, Stop()).text == first
    scripted = Scripted(UNLIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted, check)
    assert pipeline.answer(question, Stop()).text == (second if is_chosen else first)


def test_a_sentence_that_the_answer_finder_prefers_is_verified(check: Check) -> None:
    first, second = "A Lamport clock is famous.", f"A Lamport clock is not {ANSWER}."

    class DoubtsSecond(WordBackend):
        def rerank(self, requests: Sequence[RerankRequest], stop: Stop) -> Sequence[Relevance]:
            is_second = [[second in text for text in each.texts] for each in requests]
            return [
                Relevance(tuple(9.0 - each for each in texts), tuple(20.0 * each - 10 for each in texts))
                for texts in is_second
            ]

    calibration = replace(weighted(0.5, relevance=10.0), finder_weight=0.01, contradiction_with_finder=2.0)
    pipeline = Pipeline(DoubtsSecond(), always(calibration), Mode.QUOTED, DoubtsSecond())
    scripted = Scripted(UNLIKELY)
    pipeline.short_answers = ShortAnswers(scripted, scripted, check)
    question = Question(QUESTION.query, tuple(Passage("", "", "", "", text, 1.0) for text in (first, second)))
    answer = pipeline.answer(question, Stop())
    assert (answer.short_answer, answer.text) == (CONTRADICTION_HEADING, second)


def test_a_late_draft_is_omitted(check: Check, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tutor.short_answer.SECONDS_MAX", 0.05)
    answer = quoting(check, None)[0].answer(QUESTION, Stop())
    assert (answer.mode, answer.short_answer) == (Mode.QUOTED, "")


@pytest.mark.parametrize("corrects", [True, False])
def test_the_answer_finder_confirms_corrections(check: Check, corrects: bool) -> None:
    calibration = replace(weighted(0.5, relevance=10.0), contradiction=9.0, contradiction_with_finder=2.0)
    reranker, verifier = FixedScores(Relevance((9.0,))), FixedScores(Relevance((0.0,), (2.0,)))
    passage = Passage("", "", "", "", f"A Lamport clock is {ANSWER}.", 1.0)
    pipeline = Pipeline(reranker, always(calibration), Mode.QUOTED, verifier)
    question = Question(QUESTION.query, (passage,))
    assert pipeline.answer(question, Stop()).short_answer == "", "the verifier alone is not sure enough"
    scripted = Scripted(UNLIKELY)
    scripted.find = lambda *_: Span(0, 1, 0.0, 1.0 if corrects else -1.0)  # type: ignore[method-assign]
    pipeline.short_answers = ShortAnswers(scripted, scripted, check)
    assert (pipeline.answer(question, Stop()).short_answer == CONTRADICTION_HEADING) == corrects


@pytest.mark.parametrize(("found", "mode"), [(-10.0, Mode.ABSTAINED), (10.0, Mode.QUOTED)])
def test_a_sentence_without_an_answer_is_not_quoted(check: Check, found: float, mode: Mode) -> None:
    calibration = replace(weighted(0.5, relevance=10.0), finder_weight=1.0, finder_bias=-1.0)
    verifier = FixedScores(Relevance((0.0,), (0.0,)))
    pipeline = Pipeline(FixedScores(Relevance((9.0,))), always(calibration), Mode.QUOTED, verifier)
    question = Question(QUESTION.query, (Passage("", "", "", "", f"A Lamport clock is {ANSWER}.", 1.0),))
    assert pipeline.answer(question, Stop()).mode is Mode.QUOTED
    scripted = Scripted(UNLIKELY, found)
    pipeline.short_answers = ShortAnswers(scripted, scripted, check)
    assert pipeline.answer(question, Stop()).mode is mode


@pytest.mark.parametrize("concurrency", [1, 2])
@pytest.mark.parametrize(("others", "waiting", "is_shown"), [(0, 2, True), (0, 3, False), (2, 1, False)])
async def test_there_are_only_quotes_while_many_questions_wait(
    check: Check, concurrency: int, others: int, waiting: int, is_shown: bool
) -> None:
    """`others`: in the same batch."""
    pipeline = quoting(check, LIKELY)[0]
    job, *rest = (Job(QUESTION, asyncio.get_running_loop()) for _ in range(1 + others))
    pipeline.concurrency = concurrency
    answer_batch(pipeline, [job, *rest], waiting)
    await until(lambda: job.finished)
    assert (job.answer.mode, bool(job.answer.short_answer)) == (Mode.QUOTED, is_shown)


def test_hints_have_no_short_answer(check: Check) -> None:
    pipeline, _ = quoting(check, LIKELY)
    answer = pipeline.answer(Question(QUESTION.query, COURSE, Policy.HINT), Stop())
    assert (answer.mode, answer.short_answer) == (Mode.HINT, "")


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
        assert len(drafts) > 1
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
    spans = {(at, to): np.exp(starts[at] + ends[to]) for at in given for to in given if at <= to}
    inside = [sum(weight for (at, to), weight in spans.items() if at <= each <= to) for each in given]
    expected = [each / sum(spans.values()) for each in inside]
    assert [token.probability for token in found.tokens] == pytest.approx(expected, abs=0.05)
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


class Hub(http.server.BaseHTTPRequestHandler):
    """A fake of the model hub, sufficient for downloads."""

    folders: Mapping[str, Path]

    def do_HEAD(self) -> None:
        self._answer()

    def do_GET(self) -> None:
        self.wfile.write(self._answer())

    def _answer(self) -> bytes:
        name, _, file_name = self.path.strip("/").partition("/resolve/")
        file = self.folders[name] / file_name.partition("/")[2]
        if not file.is_file():
            self.send_error(404)
            return b""
        content = file.read_bytes()
        self.send_response(200)
        self.send_header("Content-Length", str(len(content)))
        self.send_header("ETag", f'"{file.name}-{len(content)}"')
        self.send_header("X-Repo-Commit", file_name.partition("/")[0])
        self.end_headers()
        return content

    def log_message(self, format: str, *args: object) -> None:  # noqa: A002
        pass


@pytest.fixture
def hub(
    tiny_model: Path, tiny_finder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[str]:
    handler = type("TinyHub", (Hub,), {"folders": {NAME: tiny_model, answer_finder.NAME: tiny_finder}})
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    monkeypatch.delenv("HF_HUB_OFFLINE", raising=False)
    monkeypatch.setenv("HF_ENDPOINT", f"http://127.0.0.1:{server.server_port}")
    monkeypatch.setenv("HF_HOME", str(tmp_path / "hub"))
    monkeypatch.setenv("HOMEROOM_CACHE", str(tmp_path / "cache"))
    yield str(server.server_address[0])
    server.shutdown()
    server.server_close()


@pytest.fixture
def plain_writer(tmp_path: Path) -> Path:
    """A folder with a check and adapters that change nothing."""
    for name in (ADAPTER, answer_finder.ADAPTER):
        save_file({"nothing": np.zeros(1, np.float32)}, tmp_path / name)
    (tmp_path / CHECK_FILE).write_text((WEIGHTS / WRITER / CHECK_FILE).read_text())
    return tmp_path


@pytest.mark.usefixtures("hub")
def test_gpt2_is_downloaded_once_and_named_in_the_status(
    plain_writer: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    pipeline = load_pipeline(None, WEIGHTS, Mode.QUOTED)
    for _ in range(2):
        loader = WriterLoader(plain_writer)
        assert (pipeline.answer(QUESTION, Stop()).mode, loader.state) == (Mode.QUOTED, WriterState.LOADING)
        seen: list[tuple[WriterState, int]] = []

        def load(folder: Path, loader: WriterLoader = loader, seen: list[Any] = seen) -> ShortAnswers:
            seen.append((loader.state, loader.percent))
            return load_short_answers(folder)

        monkeypatch.setattr(loading, "load_short_answers", load)
        loader.load(pipeline, Stop())
        assert seen == [(WriterState.LOADING, 100)], "it is loaded, not downloaded"
        assert (loader.state, loader.percent) == (WriterState.READY, 100)
        assert pipeline.models == "tutor-reader, tutor-writer (GPT-2 and RoBERTa)"
        shutil.rmtree(os.environ["HF_HOME"], ignore_errors=True)  # what was prepared needs no second download


async def test_reports_the_writer_and_scores_texts(check: Check) -> None:
    pipeline, _ = quoting(check, LIKELY)
    async with serving(pipeline) as (stub, _):
        status = await stub.GetTutorStatus(tutor_pb2.GetTutorStatusRequest())
        answer = await stub.GetLLMAnswer(request(QUESTION.query))
        scored = await stub.ScoreTexts(tutor_pb2.ScoreTextsRequest(texts=["A leader.", "A leader leads."]))
    assert status.model == answer.model == "tutor-reader, scripted"
    assert answer.answer == f"{answer.short_answer}\n\n{answer.sources[0].quote}"
    assert list(scored.log_likelihoods) == [-9.0, -15.0]


def test_without_the_hub_quotes_work_and_the_download_is_retried(
    plain_writer: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")
    monkeypatch.setenv("HF_HOME", str(tmp_path / "hub"))
    monkeypatch.setenv("HOMEROOM_CACHE", str(tmp_path / "cache"))
    pipeline = load_pipeline(None, WEIGHTS, Mode.QUOTED)
    loader, stop = WriterLoader(plain_writer), Stop()
    working = threading.Thread(target=loader.load, args=(pipeline, stop))
    working.start()
    while loader.state is WriterState.LOADING:
        working.join(0.05)
    assert loader.state is WriterState.UNREACHABLE
    assert pipeline.answer(QUESTION, Stop()).mode is Mode.QUOTED
    stop.set()
    working.join()


def test_a_damaged_gpt2_affects_only_short_answers(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    loader = WriterLoader(tmp_path / "nowhere")
    pipeline = load_pipeline(None, WEIGHTS, Mode.QUOTED)
    loader.load(pipeline, Stop())
    assert loader.state is WriterState.FAILED
    assert pipeline.answer(QUESTION, Stop()).mode is Mode.QUOTED
