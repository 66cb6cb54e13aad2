"""A bounded queue in front of the models, with a cache of answers. Quotes go before short answers.

`Job` is one question or one short answer with its result, shared by all callers that ask the same.
"""

import asyncio
import time
from bisect import insort
from collections import deque
from collections.abc import AsyncGenerator, Callable, Hashable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing
from dataclasses import dataclass, field
from functools import partial

from cachetools import TTLCache
from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram

from tutor.backends.base import writer_threads
from tutor.cancellation import Postponed, Stop, Stopped
from tutor.pipeline import Pipeline, StreamedPart, Text
from tutor.short_answer import ShortAnswers
from tutor.types import Answer, Basis, Mode, Question

CACHED_MAX = 512
"""The cache holds this many answers, and as many short answers."""
CACHED_SECONDS = 600.0
SHORT_ANSWERS_WAITING_MAX = 256
OVERTAKING_MAX = 24
"""At most so many later questions go before one that needs the full ranking."""
_INITIAL_ESTIMATE_SECONDS = 0.125
_SMOOTHING = 0.2


class Metrics:
    """Prometheus metrics. Thread-safe.

    Tokens per second: the rate of `generated_tokens` divided by that of `working_seconds`.
    """

    def __init__(self, queue_length: Callable[[], float]) -> None:
        self.registry = CollectorRegistry()
        length = Gauge("homeroom_tutor_queue_length", "Questions that wait", registry=self.registry)
        length.set_function(queue_length)
        self.questions = Counter(
            "homeroom_tutor_questions",
            "How calls ended: quoted, hint, abstained, free; cancelled, late, overloaded, stopping, failed",
            ["outcome"],
            registry=self.registry,
        )
        self.first_text_seconds = Histogram(
            "homeroom_tutor_first_token_seconds", "From the call to the first text", registry=self.registry
        )
        self.generated_tokens = Counter(
            "homeroom_tutor_generated_tokens", "Tokens of free-text answers", registry=self.registry
        )
        self.working_seconds = Counter(
            "homeroom_tutor_working_seconds", "During which the model was working", registry=self.registry
        )


class QueueFull(Exception):
    """The queue is full; `retry_seconds` estimates when it will have room."""

    def __init__(self, retry_seconds: float) -> None:
        super().__init__(f"too many questions are waiting: try again in about {retry_seconds:.0f} s")
        self.retry_seconds = retry_seconds


@dataclass(frozen=True, slots=True)
class QueuePosition:
    """`position` questions come first; the answer is expected in about `seconds`."""

    position: int
    seconds: float


class Job:
    """Work and its parts, for any number of readers. Each reader gets all parts.

    Belongs to one event loop; only `run` is called by a worker's thread. When the last reader leaves before
    the end, the work is cancelled.
    """

    def __init__(self, work: Callable[[Stop], Iterable[StreamedPart]]) -> None:
        self.stop = Stop()
        self.failure: Exception | None = None
        self.finished = False
        self.turn = 0
        """Jobs wait in the order of this number."""
        self.has_given_way = False
        self._work: Callable[[Stop], Iterable[StreamedPart]] | None = work
        self._parts: list[StreamedPart] = []
        self._answer: Answer | None = None
        self._position: QueuePosition | None = None
        self._changed = asyncio.Event()
        self._readers = 0
        self._loop = asyncio.get_running_loop()

    @property
    def text_parts(self) -> int:
        """For generated text, the number of tokens so far."""
        return sum(isinstance(part, Text) for part in self._parts)

    @property
    def abandoned(self) -> bool:
        return self._readers == 0 and not self.finished

    def run(self) -> Exception | None:
        """Passes the parts on to the readers as they are made. Returns what the work has raised.

        The answer waits for `finish`, so that its reader's next question does not queue behind this job.
        """
        work, self._work = self._work, None  # the cache does not keep the passages
        try:
            for part in work(self.stop) if work else ():
                if isinstance(part, Answer):
                    self._answer = part
                else:
                    self._loop.call_soon_threadsafe(self._add, part)
        except Postponed as postponed:
            self._work = work
            return postponed
        except Exception as error:  # it concerns only the readers of this job
            return error
        return None

    def finish(self, failure: Exception | None) -> None:
        if self._answer is not None:
            self._parts.append(self._answer)
        self.finished, self.failure = True, failure
        self._notify()

    def set_position(self, position: QueuePosition) -> None:
        """Ignored until the job has had to wait."""
        if position != self._position and (self._position or position.position):
            self._position = position
            self._notify()

    async def read(self) -> AsyncGenerator[StreamedPart | QueuePosition]:
        """Streams the position while the job waits, then all parts. Raises `failure` at the end."""
        self._readers += 1
        try:
            reported: QueuePosition | None = None
            sent = 0
            while True:
                if not self._parts and self._position is not None and self._position != reported:
                    reported = self._position
                    yield reported
                    continue
                while sent < len(self._parts):
                    yield self._parts[sent]
                    sent += 1
                if self.finished:
                    break
                await self._changed.wait()
            if self.failure is not None:
                raise self.failure
        finally:
            self._readers -= 1
            if self.abandoned:
                self.stop.set()

    def _add(self, part: StreamedPart) -> None:
        self._parts.append(part)
        self._notify()

    def _notify(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()


@dataclass(slots=True)
class _Lane:
    """The jobs of one kind. At most `limit` wait."""

    limit: int
    waiting: deque[Job] = field(default_factory=deque)
    running: set[Job] = field(default_factory=set)
    shared: TTLCache[Hashable, Job] = field(default_factory=lambda: TTLCache(CACHED_MAX, CACHED_SECONDS))
    """The jobs by their keys: those that wait, run, or have finished recently."""
    arrived: int = 0

    def wait(self, job: Job, turn: int) -> None:
        job.turn = turn
        insort(self.waiting, job, key=lambda each: each.turn)

    def known(self, key: Hashable) -> Job | None:
        """The job that a caller with this key can share."""
        job = self.shared.get(key)
        return None if job is None or job.failure or job.stop.is_set() else job


class AnswerQueue:
    """Answers questions in order of arrival, several at once, but a slow one gives way once. A short answer
    begins only while there is no question. Equal keys share one job or its result.

    Belongs to one event loop. A job without readers leaves the queue or is cancelled.
    """

    def __init__(self, limit: int) -> None:
        """`limit`: how many questions may wait, in addition to those in progress."""
        self.limit = limit
        self.answered = 0
        self.pipeline: Pipeline | None = None
        self.metrics = Metrics(lambda: self.waiting)
        self._questions = _Lane(limit)
        self._short_answers = _Lane(SHORT_ANSWERS_WAITING_MAX)
        self._writers = writer_threads()
        self._executor: ThreadPoolExecutor | None = None
        self._seconds_each = _INITIAL_ESTIMATE_SECONDS
        self._counted_until = 0.0
        """The metric of the working time includes everything up to this moment."""
        self._closed = False

    async def start(self, load: Callable[[], Pipeline]) -> Pipeline:
        """Loads the model in a thread. Raises what `load` raises."""
        pipeline = await asyncio.to_thread(load)
        self._executor = ThreadPoolExecutor(pipeline.concurrency + self._writers, "tutor-model")
        self.pipeline = pipeline
        return pipeline

    async def close(self) -> None:
        """Cancels all jobs: their readers get Stopped."""
        self._closed = True
        for lane in (self._questions, self._short_answers):
            for job in lane.running:
                job.stop.set()
            while lane.waiting:
                lane.waiting.popleft().finish(Stopped())
        if self._executor is not None:
            await asyncio.to_thread(self._executor.shutdown)

    @property
    def waiting(self) -> int:
        return len(self._questions.waiting)

    @property
    def in_progress(self) -> int:
        return len(self._questions.running)

    def ask(
        self, key: Hashable, pipeline: Pipeline, question: Question
    ) -> AsyncGenerator[StreamedPart | QueuePosition]:
        """Streams the answer without its short answers, with the position in the queue before it.

        Raises QueueFull, and Stopped if the queue is closed.
        """
        return self._read(self._questions, key, partial(pipeline.stream, question))

    async def write(self, writer: ShortAnswers, basis: Basis) -> str:
        """The short answer, which may be empty. Raises as `ask`."""

        def work(stop: Stop) -> Iterator[StreamedPart]:
            yield Text(writer.write(basis, stop))

        async with aclosing(self._read(self._short_answers, basis, work)) as parts:
            return "".join([part.text async for part in parts if isinstance(part, Text)])

    def forget_answers(self) -> None:
        """Empties the cache."""
        self._questions.shared.clear()
        self._short_answers.shared.clear()

    async def _read(
        self, lane: _Lane, key: Hashable, work: Callable[[Stop], Iterable[StreamedPart]]
    ) -> AsyncGenerator[StreamedPart | QueuePosition]:
        job = lane.known(key) or self._enqueue(lane, key, Job(work))
        parts = job.read()
        try:
            async for part in parts:
                yield part
        finally:
            await parts.aclose()
            if job.abandoned and job in lane.waiting:
                lane.waiting.remove(job)
                self._advance()

    def _enqueue(self, lane: _Lane, key: Hashable, job: Job) -> Job:
        if self._closed:
            raise Stopped
        if len(lane.waiting) >= lane.limit:
            raise QueueFull(self._estimated_seconds(len(lane.waiting)))
        lane.shared[key] = job
        lane.arrived += 1
        lane.wait(job, lane.arrived)
        self._advance()
        return job

    def _advance(self) -> None:
        """Begins the jobs for which there is room, and tells the other questions their positions."""
        questions, short_answers = self._questions, self._short_answers
        while self.pipeline and questions.waiting and len(questions.running) < self.pipeline.concurrency:
            self._begin(questions)
        while not questions.running and short_answers.waiting and len(short_answers.running) < self._writers:
            self._begin(short_answers)
        for position, job in enumerate(questions.waiting, len(questions.running)):
            job.set_position(QueuePosition(position, self._estimated_seconds(position)))

    def _begin(self, lane: _Lane) -> None:
        job = lane.waiting.popleft()
        # Only quotes can begin anew without a second call of a model server.
        is_repeatable = self.pipeline is not None and self.pipeline.mode is Mode.QUOTED
        job.stop.others_wait = is_repeatable and not job.has_given_way and bool(lane.waiting)
        lane.running.add(job)
        job.set_position(QueuePosition(0, self._estimated_seconds(0)))
        running = asyncio.get_running_loop().run_in_executor(self._executor, job.run)
        running.add_done_callback(partial(self._end, lane, job, time.monotonic()))

    def _end(self, lane: _Lane, job: Job, began: float, running: asyncio.Future[Exception | None]) -> None:
        if not isinstance(failure := running.result(), Postponed):
            job.finish(failure)
        elif job.stop.is_set():
            job.finish(Stopped())
        else:
            job.has_given_way = True
            lane.wait(job, job.turn + OVERTAKING_MAX)
        now = time.monotonic()
        self.metrics.working_seconds.inc(now - max(began, self._counted_until))
        self._counted_until = now
        if lane is self._questions and job.finished:
            self._seconds_each += _SMOOTHING * ((now - began) / len(lane.running) - self._seconds_each)
            self.metrics.generated_tokens.inc(job.text_parts)
            self.answered += job.failure is None
        lane.running.remove(job)
        self._advance()

    def _estimated_seconds(self, position: int) -> float:
        """The time until the question at `position` is answered."""
        return self._seconds_each * (position + 1)
