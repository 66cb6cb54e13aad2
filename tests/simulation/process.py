"""A simulated process: its clock, stalls, threads, and crash."""

from asyncio import Future, Handle
from collections import deque
from collections.abc import Callable
from concurrent.futures import Executor
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

if TYPE_CHECKING:
    from tests.simulation.loop import SimulatedLoop

PROCESS: Final[ContextVar[Process | None]] = ContextVar("process", default=None)


@dataclass(slots=True)
class _Job:
    func: Callable[..., Any]
    args: tuple[Any, ...]
    outcome: Future[Any]


class Process:
    """`clock_rate` is the speed of its clock relative to the simulation. `work_seconds` returns the duration
    of a call in a thread, or None while the disk hangs."""

    def __init__(
        self, name: str, clock_rate: float, work_seconds: Callable[[Callable[..., object]], float | None]
    ) -> None:
        self.name = name
        self.clock_rate = clock_rate
        self.is_dead = False
        self._work_seconds = work_seconds
        self._waiting_for_stall: deque[Handle] | None = None
        self._threads: dict[Executor | None, deque[_Job]] = {}
        self._hung: list[tuple[SimulatedLoop, deque[_Job]]] = []

    def may_run(self, handle: Handle) -> bool:
        """False if the process is dead, or stalled, in which case the callback is kept for later."""
        if self.is_dead:
            return False
        if self._waiting_for_stall is not None:
            self._waiting_for_stall.append(handle)
            return False
        return True

    def stall(self, loop: SimulatedLoop, seconds: float) -> None:
        """Stall the event loop of the process, but not its threads."""
        if self._waiting_for_stall is None:
            self._waiting_for_stall = deque()
            loop.after(seconds, self._go_on, loop)

    def submit[Result](
        self,
        loop: SimulatedLoop,
        executor: Executor | None,
        func: Callable[..., Result],
        args: tuple[Any, ...],
    ) -> Future[Result]:
        """Each executor is one thread and runs its calls one after another."""
        outcome: Future[Result] = loop.create_future()
        jobs = self._threads.setdefault(executor, deque())
        jobs.append(_Job(func, args, outcome))
        if len(jobs) == 1:
            self._begin(loop, jobs)
        return outcome

    def unhang(self) -> None:
        """The disk works again, and calls in progress continue."""
        hung, self._hung = self._hung, []
        for loop, jobs in hung:
            self._begin(loop, jobs)

    def kill(self, loop: SimulatedLoop, keeps_work: Callable[[], bool]) -> None:
        """End the process. `keeps_work` decides for each call in progress whether it takes effect."""
        self.is_dead = True
        for jobs in self._threads.values():
            if jobs and keeps_work():
                with suppress(Exception):
                    loop.in_thread(jobs[0].func, *jobs[0].args)
        self._threads.clear()
        self._hung.clear()

    def _begin(self, loop: SimulatedLoop, jobs: deque[_Job]) -> None:
        seconds = self._work_seconds(jobs[0].func)
        if seconds is None:
            self._hung.append((loop, jobs))
        else:
            loop.after(seconds, self._finish, loop, jobs)

    def _finish(self, loop: SimulatedLoop, jobs: deque[_Job]) -> None:
        if self.is_dead:
            return
        job = jobs.popleft()
        try:
            result = loop.in_thread(job.func, *job.args)
        except Exception as error:
            if not job.outcome.done():
                job.outcome.set_exception(error)
        else:
            if not job.outcome.done():
                job.outcome.set_result(result)
        if jobs:
            self._begin(loop, jobs)

    def _go_on(self, loop: SimulatedLoop) -> None:
        waiting, self._waiting_for_stall = self._waiting_for_stall, None
        if waiting and not self.is_dead:
            loop.resume(waiting)
