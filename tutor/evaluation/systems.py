"""The systems that are evaluated: the tutor's pipeline, BM25 baselines, and the tutor's server process."""

import math
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from itertools import groupby
from pathlib import Path
from typing import IO, Protocol, cast

import grpc

from protos import tutor_pb2
from protos.shared.tls import open_blocking_channel
from protos.tutor_pb2_grpc import TutorServiceStub
from tutor.backends.base import Reranker
from tutor.cancellation import Stop
from tutor.errors import SetupError
from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.pipeline import Pipeline, Text
from tutor.ranking import RELATED_MAX
from tutor.types import Answer, Mode, Passage, Question, Quote, Study
from tutor.units import Unit, under_heading, units, windows

UNTUNED_WINDOWS = 20
"""The untuned reranker reads so many of the closest windows."""
BASELINE_ANSWERED_SHARE = 0.8
ANSWER_SECONDS_MAX = 60.0
WRITER_SECONDS_MAX = 600.0
"""GPT-2 may have to be downloaded first."""
POLL_SECONDS = 0.5

_TOKEN = re.compile(r"\w+|[^\w\s]")
"""Words and punctuation, so that token counts are comparable between models."""


@dataclass(frozen=True, slots=True)
class RankedSentence:
    text: str
    passage: Passage


@dataclass(frozen=True, slots=True)
class Excerpt:
    """What a reply shows of one passage."""

    heading: str
    text: str
    opened: str = ""
    """The paragraphs of `text`, as far as its passage has them. Its button shows at least these."""
    marked: str = ""

    def __str__(self) -> str:
        return f"{self.heading} {self.text}"


@dataclass(frozen=True, slots=True)
class Response:
    """A system's response to one question. `text` and `quotes` are empty if it is not sure."""

    ranking: tuple[RankedSentence, ...]
    """Best first, also if the system abstains; empty if it ranks no sentences."""
    confidence: float
    """Comparable within one system."""
    text: str
    quotes: tuple[tuple[Passage, Quote], ...]
    """Empty for free text."""
    first_seconds: float
    """Until the first words, without retrieval."""
    seconds: float
    """Until the end, without retrieval."""
    corrects: bool = False
    """The quotes contradict a presupposition of the question."""
    shown: tuple[Excerpt, ...] = ()
    """The answer, or the passages that may help."""
    short_answers: tuple[str, ...] = ()
    continues: bool = False
    """The question was taken for a later turn."""

    @property
    def tokens(self) -> int:
        return len(_TOKEN.findall(self.text))


class System(Protocol):
    """Answers one question at a time. Deterministic."""

    @property
    def name(self) -> str: ...

    def respond(self, question: Question) -> Response: ...


@dataclass(eq=False)
class PipelineSystem:
    """The tutor's pipeline, as the server runs it."""

    name: str
    pipeline: Pipeline

    def respond(self, question: Question) -> Response:
        return self.answered(question)[1]

    def answered(self, question: Question) -> tuple[Answer, Response]:
        started = time.perf_counter()
        ranked: list[RankedSentence] = []
        if self.pipeline.generates(question):
            parts = self.pipeline.stream(question, Stop())
        else:
            asking = self.pipeline.asking(Stop())
            results = asking.results(question)
            whole = self.pipeline.complete(asking.reply(question, results), Stop())
            parts = iter((Text(whole.text), whole))
            for each in results[0].ranking:
                best = [(each.highlight.passage, each.highlight.unit)] if each.highlight else []
                placed = dict.fromkeys((at, unit.text) for at, unit in (*best, *each.paragraph.units))
                ranked += [RankedSentence(text, question.passages[at]) for at, text in placed]
        text_seconds = []
        for part in parts:
            if isinstance(part, Text):
                text_seconds.append(time.perf_counter() - started)
            elif isinstance(part, Answer):
                answer = part
        seconds = time.perf_counter() - started
        quotes = answer.quotes if answer.mode is Mode.QUOTED or answer.study is Study.BELIEF else ()
        lines = [answer.short_answer, *(each.short_answer for each in answer.parts)]
        by_passage = groupby((each for each in answer.quotes if each.text), lambda each: each.passage)
        return answer, Response(
            tuple(ranked),
            answer.confidence,
            "" if answer.mode is Mode.ABSTAINED else "\n\n".join(each.text for each in quotes) or answer.text,
            tuple((question.passages[quote.passage], quote) for quote in quotes),
            min(text_seconds, default=seconds),
            seconds,
            answer.study is Study.BELIEF,
            tuple(_excerpt(question.passages[number], list(some)) for number, some in by_passage),
            tuple(filter(None, lines)),
        )


def _excerpt(passage: Passage, quotes: Sequence[Quote]) -> Excerpt:
    start, end = quotes[0].start - passage.offset, quotes[-1].end - passage.offset
    before, after = passage.text[:start].rpartition("\n\n")[2], passage.text[end:].partition("\n\n")[0]
    marked = "\n".join(text for each in quotes for text in each.marked)
    opened = before + passage.text[start:end] + after
    return Excerpt(passage.heading, "\n".join(each.text for each in quotes), opened, marked)


class Bm25Baseline:
    """Always answers with the course's best unit by BM25, and shows its three best windows."""

    name = "bm25"

    def __init__(self, passages: Sequence[Passage]) -> None:
        self._units = [(passage, unit) for passage in passages for unit in units(passage.text)]
        self._by_unit = Bm25([terms(unit.alone) for _, unit in self._units])
        self._windows = [
            Excerpt(each.heading, window.text) for each in passages for window in windows(each.text)
        ]
        self._by_window = Bm25([terms(str(each)) for each in self._windows])

    def respond(self, question: Question) -> Response:
        started, asked = time.perf_counter(), terms(question.query)
        scores = self._by_unit.scores(asked)
        shown = _best_first(self._windows, self._by_window.scores(asked))[:RELATED_MAX]
        return _response(_best_first(self._units, scores), max(scores, default=0.0), started, shown)


class UntunedBaseline:
    """The embedding model and the reranker as they come from the hub. Always answers with the best window,
    and shows the best three."""

    name = "untuned"

    def __init__(self, passages: Sequence[Passage], index: Index, reranker: Reranker) -> None:
        self._passages, self._index, self._reranker = passages, index, reranker
        for each in passages:
            index.add(each.heading, each.text)

    def respond(self, question: Question) -> Response:
        started = time.perf_counter()
        similarities = self._index.similarities(question.query, self._passages).windows
        closest = [
            (self._passages[number], found[place])
            for number, place in _best_first([*similarities], [*similarities.values()])[:UNTUNED_WINDOWS]
            if (found := windows(self._passages[number].text))
        ]
        texts = [under_heading(passage.heading, window.text) for passage, window in closest]
        scores = [each.answers for each in self._reranker.rerank(question.query, texts, Stop())]
        ranked, wholes = _best_first(closest, scores), []
        for passage, window in ranked:
            start, end = window.units[0].start, window.units[-1].end
            wholes.append((passage, replace(window.units[0], end=end, text=passage.text[start:end])))
        shown = [Excerpt(passage.heading, window.text) for passage, window in ranked[:RELATED_MAX]]
        return _response(wholes, max(scores, default=0.0), started, shown)


class TwoStageBaseline:
    """Answers with the best unit of the best passage. The confidence is the share of the query's terms
    in that passage; `abstain_below` applies a threshold to it."""

    name = "two-stage"

    def respond(self, question: Question) -> Response:
        started, asked = time.perf_counter(), terms(question.query)
        ranked = []
        for passage in question.passages:
            found = units(passage.text)
            scores = Bm25([terms(each.alone) for each in found]).scores(asked)
            ranked += [(passage, unit) for unit in _best_first(found, scores)]
        shown = [Excerpt(passage.heading, unit.text) for passage, unit in ranked[:1]]
        return _response(ranked, _coverage(question.query, ranked[0][0]) if ranked else 0.0, started, shown)


def _best_first[T](things: Sequence[T], scores: Sequence[float]) -> list[T]:
    return [things[at] for at in sorted(range(len(things)), key=lambda at: -scores[at])]


def abstain_below(responses: Sequence[Response], answerable: Sequence[bool]) -> list[Response]:
    """Removes the answers below the highest threshold that keeps enough of the answerable questions.

    The threshold is fitted to the evaluated questions, which flatters the baseline.
    """
    confidences = sorted(
        (each.confidence for each, flag in zip(responses, answerable, strict=True) if flag), reverse=True
    )
    threshold = confidences[math.ceil(len(confidences) * BASELINE_ANSWERED_SHARE) - 1] if confidences else 0.0
    return [each if each.confidence >= threshold else replace(each, text="", quotes=()) for each in responses]


def _coverage(query: str, passage: Passage) -> float:
    query_terms = set(terms(query))
    present = set(terms(f"{passage.material_title}\n{passage.heading}\n{passage.text}"))
    return len(query_terms & present) / len(query_terms) if query_terms else 0.0


def _response(
    ranked: Sequence[tuple[Passage, Unit]], confidence: float, started: float, shown: Sequence[Excerpt]
) -> Response:
    quotes = tuple(
        (passage, Quote(0, unit.text, passage.offset + unit.start, passage.offset + unit.end))
        for passage, unit in ranked[:1]
    )
    seconds = time.perf_counter() - started
    return Response(
        tuple(RankedSentence(unit.text, passage) for passage, unit in ranked),
        confidence,
        quotes[0][1].text if quotes else "",
        quotes,
        seconds,
        seconds,
        shown=tuple(shown),
    )


class ServerNotReady(SetupError):
    """The server ended before it was ready, or did not answer."""


@dataclass(slots=True)
class ServerProcess:
    """A running server."""

    address: str
    cold_start_seconds: float
    peak_megabytes: float = 0.0
    """Set when the process has ended."""

    def ask(self, questions: Sequence[Question]) -> None:
        """Raises ServerNotReady."""
        with self._stub() as stub:
            for number, question in enumerate(questions):
                stub.GetLLMAnswer(request_for(f"E{number}", question), timeout=ANSWER_SECONDS_MAX)

    def has_writer(self) -> bool:
        """Waits until GPT-2 is loaded or has failed to load. Raises ServerNotReady."""
        deadline = time.monotonic() + WRITER_SECONDS_MAX
        with self._stub() as stub:
            while True:
                status = stub.GetTutorStatus(tutor_pb2.GetTutorStatusRequest(), timeout=ANSWER_SECONDS_MAX)
                if status.writer != tutor_pb2.WRITER_STATE_LOADING or time.monotonic() > deadline:
                    return bool(status.writer == tutor_pb2.WRITER_STATE_READY)
                time.sleep(POLL_SECONDS)

    @contextmanager
    def _stub(self) -> Iterator[TutorServiceStub]:
        with open_blocking_channel(self.address, None) as channel:
            try:
                yield TutorServiceStub(channel)
            except grpc.RpcError as error:
                raise ServerNotReady(f"the tutor's server did not answer: {error}") from error


@contextmanager
def run_server(model: str | None) -> Iterator[ServerProcess]:
    """Starts the server on a free port, and ends it afterwards. Raises ServerNotReady."""
    started = time.perf_counter()
    with tempfile.TemporaryFile("w+") as log:
        process = subprocess.Popen(  # noqa: S603
            [sys.executable, "-m", "tutor", "serve", "--port", "0", *(["--model", model] if model else [])],
            stdout=subprocess.PIPE,
            stderr=log,
            text=True,
        )
        try:
            address = _address(process)
            if not address:
                log.seek(0)
                raise ServerNotReady(f"the tutor's server ended before it was ready: {log.read().strip()}")
            server = ServerProcess(address, time.perf_counter() - started)
            yield server
        except BaseException:
            process.kill()
            process.wait()
            raise
        server.peak_megabytes = _end(process)


def _address(process: subprocess.Popen[str]) -> str:
    """Reads the address from the line that the server prints when it is ready; empty if it ended before."""
    with cast(IO[str], process.stdout) as output:
        return output.readline().partition(" on ")[2].split(" ")[0]


def _end(process: subprocess.Popen[str]) -> float:
    """Ends the process and returns its peak memory in megabytes.

    `ru_maxrss` includes the time between fork and exec, when the child was as large as this process. So
    Linux's own figure is preferred.
    """
    peak = _peak_bytes(process.pid)
    process.send_signal(signal.SIGTERM)
    _, status, used = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    return (peak or used.ru_maxrss * (1 if sys.platform == "darwin" else 1024)) / 1e6


def _peak_bytes(pid: int) -> int:
    """0 if the system does not report it."""
    try:
        status = Path(f"/proc/{pid}/status").read_text(encoding="ascii", errors="replace")
    except OSError:
        return 0
    found = re.search(r"^VmHWM:\s*(\d+) kB$", status, re.MULTILINE)
    return int(found[1]) * 1024 if found else 0


def request_for(query_id: str, question: Question) -> tutor_pb2.GetLLMAnswerRequest:
    context = tutor_pb2.Context(passages=[tutor_pb2.Passage(**asdict(each)) for each in question.passages])
    return tutor_pb2.GetLLMAnswerRequest(query_id=query_id, query=question.query, context=context)
