"""A bounded queue in front of one worker, with batching and a cache of answers.

`Job` is one question with the parts of its answer, shared by all callers that ask the same.
"""

import asyncio
import contextlib
import time
from collections import OrderedDict, deque
from collections.abc import AsyncGenerator, Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram

from tutor.cancellation import Stop, Stopped
from tutor.pipeline import Part, Pipeline, Text
from tutor.types import Answer, Question

CACHED_ANSWERS_MAX = 512
BATCH_CPU_SECONDS = 1.0
"""Limits a batch by its estimated cost, because later questions wait for all of it."""
BATCH_WINDOW_SECONDS = 0.005
"""An idle worker waits this long for further questions."""
SHORT_ANSWER_WAITING_MAX = 2
"""While more questions wait, there are no short answers, which take twice as long as the quotes."""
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
    """A question and the parts of its answer, for any number of readers. Each reader gets all parts.

    Belongs to one event loop; only `run` and `end` are called by the worker's thread. When the last reader
    leaves before the end, the work is cancelled.
    """

    def __init__(self, question: Question, loop: asyncio.AbstractEventLoop) -> None:
        self.question = question
        self.stop = Stop()
        self.failure: Exception | None = None
        self.finished = False
        self._parts: list[Part] = []
        self._position: QueuePosition | None = None
        self._changed = asyncio.Event()
        self._readers = 0
        self._loop = loop

    @property
    def answer(self) -> Answer | None:
        """None until the answer is complete."""
        last = self._parts[-1] if self._parts else None
        return last if isinstance(last, Answer) else None

    @property
    def text_parts(self) -> int:
        """For generated text, the number of tokens so far."""
        return sum(isinstance(part, Text) for part in self._parts)

    @property
    def abandoned(self) -> bool:
        return self._readers == 0 and not self.finished

    def run(self, parts: Iterable[Part]) -> None:
        """Passes the parts on to the readers as they are made, and an exception as `failure`."""
        failure: Exception | None = None
        try:
            for part in parts:
                self._loop.call_soon_threadsafe(self._add, part)
        except Exception as error:  # one question must not end the worker
            failure = error
        self.end(failure)

    def end(self, failure: Exception | None) -> None:
        self._loop.call_soon_threadsafe(self.finish, failure)

    def finish(self, failure: Exception | None) -> None:
        """Ends the job. Call it on the event loop."""
        if not self.finished:
            self.finished, self.failure = True, failure
            self._notify()

    def set_position(self, position: QueuePosition) -> None:
        """Ignored until the job has had to wait. Call it on the event loop."""
        if position != self._position and (self._position or position.position):
            self._position = position
            self._notify()

    async def read(self) -> AsyncGenerator[Part | QueuePosition]:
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

    def _add(self, part: Part) -> None:
        self._parts.append(part)
        if isinstance(part, Answer):
            self.finished = True  # now: a reader that leaves with the answer must not cancel the job
        self._notify()

    def _notify(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()


def answer_batch(pipeline: Pipeline, jobs: Sequence[Job], waiting: int = 0) -> float:
    """Answers all jobs; a failure concerns only its own job. `waiting`: the number of questions after them.
    Returns the CPU seconds used."""
    quotes_only = len(jobs) - 1 + waiting > SHORT_ANSWER_WAITING_MAX
    started = time.process_time()

    def run(job: Job) -> None:
        job.run(pipeline.stream(job.question, job.stop, quotes_only=quotes_only))

    with ThreadPoolExecutor(len(jobs)) as pool:
        list(pool.map(run, jobs))
    return time.process_time() - started


class AnswerQueue:
    """Answers questions in order of arrival, several at once. Equal keys share one job or a cached answer.

    Belongs to one event loop. A question without readers leaves the queue or is cancelled.
    """

    def __init__(self, limit: int) -> None:
        """`limit`: how many questions may wait, in addition to those in progress."""
        self.limit = limit
        self.answered = 0
        self.pipeline: Pipeline | None = None
        self.metrics = Metrics(lambda: len(self._waiting))
        self._executor = ThreadPoolExecutor(1, thread_name_prefix="tutor-model")
        self._jobs: OrderedDict[bytes, Job] = OrderedDict()
        self._waiting: deque[tuple[bytes, Job]] = deque()
        self._in_progress: list[tuple[bytes, Job]] = []
        self._arrived = asyncio.Event()
        self._seconds_each = _INITIAL_ESTIMATE_SECONDS
        self._cpu_seconds_each = _INITIAL_ESTIMATE_SECONDS
        self._worker: asyncio.Task[None] | None = None
        self._closed = False

    async def start(self, load: Callable[[], Pipeline]) -> Pipeline:
        """Loads the model in the worker's thread, then starts the worker. Raises what `load` raises."""
        loop = asyncio.get_running_loop()
        pipeline = await loop.run_in_executor(self._executor, load)
        self._worker = asyncio.create_task(self._work(pipeline))
        self.pipeline = pipeline
        return pipeline

    async def close(self) -> None:
        """Cancels all questions: their readers get Stopped."""
        self._closed = True
        for job in self._jobs.values():
            job.stop.set()
        for _, job in self._waiting:
            job.finish(Stopped())
        self._waiting.clear()
        self._arrived.set()
        if self._worker is not None:
            await self._worker
        self._executor.shutdown(wait=True)

    @property
    def waiting(self) -> int:
        return len(self._waiting)

    @property
    def in_progress(self) -> int:
        return len(self._in_progress)

    async def ask(self, key: bytes, question: Question) -> AsyncGenerator[Part | QueuePosition]:
        """Streams the answer, with the position in the queue before it.

        Raises QueueFull, and Stopped if the queue is closed.
        """
        job = self._jobs.get(key) or self._enqueue(key, question)
        parts = job.read()
        try:
            async for part in parts:
                yield part
        finally:
            await parts.aclose()
            if job.abandoned:
                self._remove(key, job)

    def forget_answers(self) -> None:
        """Empties the cache."""
        for key in [key for key, job in self._jobs.items() if job.finished]:
            del self._jobs[key]

    def _enqueue(self, key: bytes, question: Question) -> Job:
        if self._closed:
            raise Stopped
        if len(self._waiting) >= self.limit:
            raise QueueFull(self._estimated_seconds(len(self._waiting)))
        job = Job(question, asyncio.get_running_loop())
        self._jobs[key] = job
        self._waiting.append((key, job))
        self._arrived.set()
        self._update_positions()
        return job

    def _remove(self, key: bytes, job: Job) -> None:
        if self._jobs.get(key) is job:
            del self._jobs[key]
        with contextlib.suppress(ValueError):
            self._waiting.remove((key, job))
            self._update_positions()

    async def _work(self, pipeline: Pipeline) -> None:
        loop = asyncio.get_running_loop()
        while not self._closed:
            if not self._waiting:
                self._arrived.clear()
                await self._arrived.wait()
                await asyncio.sleep(BATCH_WINDOW_SECONDS)
                continue
            self._take_batch(pipeline.concurrency)
            jobs = [job for _, job in self._in_progress]
            started = loop.time()
            cpu_seconds = await loop.run_in_executor(
                self._executor, answer_batch, pipeline, jobs, self.waiting
            )
            self._update_estimates(loop.time() - started, cpu_seconds)
            self._finish_batch(pipeline)

    def _take_batch(self, concurrency: int) -> None:
        """Moves the oldest questions from the queue to those in progress."""
        affordable = int(BATCH_CPU_SECONDS / self._cpu_seconds_each)
        size = min(max(1, affordable), concurrency, len(self._waiting))
        self._in_progress = [self._waiting.popleft() for _ in range(size)]
        for _, job in self._in_progress:
            job.set_position(QueuePosition(0, self._estimated_seconds(0)))
        self._update_positions()

    def _finish_batch(self, pipeline: Pipeline) -> None:
        """Keeps the answers in the cache, and drops the oldest ones beyond its size."""
        for key, job in self._in_progress:
            if pipeline.generates(job.question):
                self.metrics.generated_tokens.inc(job.text_parts)
            if job.answer is None:
                self._remove(key, job)
            else:
                self.answered += 1
        self._in_progress = []
        finished = [key for key, job in self._jobs.items() if job.finished]
        for key in finished[: max(0, len(finished) - CACHED_ANSWERS_MAX)]:
            del self._jobs[key]

    def _update_estimates(self, seconds: float, cpu_seconds: float) -> None:
        self.metrics.working_seconds.inc(seconds)
        size = len(self._in_progress)
        self._seconds_each += _SMOOTHING * (seconds / size - self._seconds_each)
        self._cpu_seconds_each += _SMOOTHING * (cpu_seconds / size - self._cpu_seconds_each)

    def _update_positions(self) -> None:
        """Without effect if the worker is idle: it will take the questions immediately."""
        if self._in_progress:
            for position, (_, job) in enumerate(self._waiting, len(self._in_progress)):
                job.set_position(QueuePosition(position, self._estimated_seconds(position)))

    def _estimated_seconds(self, position: int) -> float:
        """Until the question at `position` is answered."""
        return self._seconds_each * (position + 1)
