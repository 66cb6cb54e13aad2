"""Protects the node from a disk that is slow or hangs: a thread for blocking work, and a watchdog for commits
to the log."""

from asyncio import Future, get_running_loop
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from queue import SimpleQueue
from threading import Lock, Thread
from typing import Any, Final

from protos.shared.logs import Logger
from raft.runtime.metrics import Metrics

HUNG_SECONDS: Final = 30.0
SLOW_COMMITS_MAX: Final = 8
"""After so many slow commits in a row, a leader hands over."""
TRANSFER_PAUSE_SECONDS: Final = 30.0
"""The minimum time between two transfers because of a slow disk, in case all disks are slow."""


log = Logger(__name__)


class _Job[Result]:
    """One call in a DaemonThread. `running` is held until it has ended."""

    __slots__ = ("_arguments", "_error", "_result", "_work", "future", "is_blocking", "running")
    _result: Result

    def __init__(self, work: Callable[..., Result], arguments: tuple[object, ...], is_blocking: bool) -> None:
        self._work, self._arguments = work, arguments
        self._error: BaseException | None = None
        self.future: Future[Result] = get_running_loop().create_future()
        self.is_blocking = is_blocking
        """Whether the event loop waits for `running`, so that it need not be woken."""
        self.running = Lock()
        self.running.acquire()

    def run(self) -> None:
        try:
            if not self.future.cancelled():
                self._result = self._work(*self._arguments)
        except BaseException as error:
            self._error = error
        self.running.release()
        if not self.is_blocking:
            with suppress(RuntimeError):  # the event loop is closed
                self.future.get_loop().call_soon_threadsafe(self.settle)

    def settle(self) -> None:
        """Called on the event loop, once or twice."""
        if self.future.done():
            return
        if self._error is None:
            self.future.set_result(self._result)
        else:
            self.future.set_exception(self._error)


class DaemonThread:
    """Runs blocking calls in order, in one thread that starts with the first. Unlike ThreadPoolExecutor, it
    does not prevent the process from exiting while a disk hangs, and needs one future for a call, not two.

    `run` blocks until the call has ended, for `wait_seconds` at most."""

    def __init__(self, name: str, wait_seconds: float = 0.0) -> None:
        self._name = name
        self._wait_seconds = wait_seconds
        self._jobs: SimpleQueue[_Job[Any] | None] = SimpleQueue()
        self._thread: Thread | None = None
        self._is_shut_down = False

    def run[*Arguments, Result](
        self, work: Callable[[*Arguments], Result], *arguments: *Arguments
    ) -> Future[Result]:
        """Call it on an event loop. Raises RuntimeError after shutdown."""
        if self._is_shut_down:
            raise RuntimeError(f"{self._name} is shut down")
        job = _Job(work, arguments, is_blocking=self._wait_seconds > 0)
        self._jobs.put(job)
        if self._thread is None:
            self._thread = Thread(target=self._run, name=self._name, daemon=True)
            self._thread.start()
        if job.is_blocking:
            has_ended = job.running.acquire(timeout=self._wait_seconds)
            job.is_blocking = has_ended
            # The call may have ended between the two lines above, without waking the loop.
            if has_ended or not job.running.locked():
                job.settle()
        return job.future

    def shutdown(self) -> None:
        """Does not wait. Earlier calls still run, unless their futures are cancelled."""
        self._is_shut_down = True
        self._jobs.put(None)

    def _run(self) -> None:
        while (job := self._jobs.get()) is not None:
            job.run()


class DiskWatchdog:
    """Measures the commits to the log. A leader with a hanging or slow disk must be replaced: it still sends
    heartbeats, so the other nodes do not notice.

    stalled  A commit has taken twice the election timeout. The other nodes have elected another leader
             by now, so callers are refused immediately.
    hung     A commit has taken HUNG_SECONDS. It cannot be cancelled, so the process should exit.
    slow     Many commits in a row took a quarter of the election timeout or more, and a follower had the same
             entries on disk earlier. That follower would be a better leader.

    The first two are measured in ticks, so that a stall of the event loop does not count.
    """

    def __init__(
        self, clock: Callable[[], float], tick_seconds: float, election_ticks: int, metrics: Metrics
    ) -> None:
        self._clock = clock
        self._stalled_ticks = 2 * election_ticks
        self._hung_ticks = HUNG_SECONDS / tick_seconds
        self._slow_seconds = election_ticks * tick_seconds / 4
        self._metrics = metrics
        self._is_writing = False
        self._ticks = 0
        self._slow_commits = 0
        self._no_transfer_until = clock()
        self.was_slow = False
        """Whether the last commit was slow."""

    @property
    def is_stalled(self) -> bool:
        return self._ticks >= self._stalled_ticks

    @property
    def is_hung(self) -> bool:
        return self._ticks >= self._hung_ticks

    @property
    def is_slow(self) -> bool:
        return self._slow_commits >= SLOW_COMMITS_MAX and self._clock() >= self._no_transfer_until

    @contextmanager
    def commit(self) -> Iterator[None]:
        """Context manager for one commit. Commits do not overlap."""
        began = self._clock()
        self._is_writing = True
        try:
            yield
        finally:
            seconds = self._clock() - began
            if self.is_stalled:
                log.warning("the disk responds again", seconds=round(seconds, 3))
            self._is_writing = False
            self._ticks = 0
            self._metrics.commit_seconds.observe(seconds)
            self.was_slow = seconds >= self._slow_seconds
            if not self.was_slow:
                self._slow_commits = 0

    def compare(self, is_follower_ahead: bool) -> None:
        """Called after a slow commit on the leader. `is_follower_ahead`: a follower had the same entries on
        disk earlier."""
        self._slow_commits = self._slow_commits + 1 if is_follower_ahead else 0

    def reset(self) -> None:
        """Leadership was handed over because of the slow disk."""
        self._slow_commits = 0
        self._no_transfer_until = self._clock() + TRANSFER_PAUSE_SECONDS

    def tick(self) -> None:
        """Called once per tick."""
        if not self._is_writing:
            return
        self._ticks += 1
        if self._ticks == self._stalled_ticks:
            self._metrics.disk_stalls.inc()
            log.error("the disk does not respond", ticks=self._ticks)
