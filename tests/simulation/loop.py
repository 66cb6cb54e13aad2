"""An asyncio event loop with simulated time: the clock jumps to the next timer, and threads are simulated as
events.

It runs the real code, unmodified. Each callback belongs to a process, known from its context. So one loop can
run a whole cluster, and a process can be killed or stalled between any two steps, or have a fast clock."""

import asyncio
from asyncio import AbstractEventLoop, Future, Handle, Task, TimerHandle
from collections import deque
from collections.abc import Callable, Coroutine, Iterable
from concurrent.futures import Executor
from contextlib import suppress
from contextvars import Context, copy_context
from heapq import heappop, heappush
from typing import Any, Final

from tests.simulation.process import PROCESS, Process

CLOCK_RESOLUTION: Final = 1e-9
"""Added to every timer, so that clock conversion never lets one fire too early."""


class Stuck(Exception):
    """Nothing is scheduled any more, but the simulation has not ended."""


class SimulatedLoop(asyncio.BaseEventLoop):
    """`now` is the simulated time in seconds from 0. `time()` is the clock of the calling process."""

    def __init__(self) -> None:
        super().__init__()
        self.set_debug(False)
        self.now = 0.0
        self.steps = 0
        """The number of callbacks run."""
        self.failure: BaseException | None = None
        """The first unhandled exception of a callback, which is always a bug."""
        self._ready: deque[Handle] = deque()
        self._timers: list[tuple[float, int, Handle]] = []
        self._timer_number = 0
        self._process: Process | None = None
        self._is_in_thread = False
        self._slept = 0.0
        self._tasks: list[Task[Any]] = []
        self.set_task_factory(self._remembered_task)  # type: ignore[arg-type]

    # Methods for asyncio

    def time(self) -> float:
        process = self._process
        now = self.now + self._slept
        return now if process is None else now * process.clock_rate

    def call_soon(  # type: ignore[override]
        self, callback: Callable[..., object], *args: Any, context: Context | None = None
    ) -> Handle:
        handle = Handle(callback, args, self, context)
        if not self.is_closed():
            self._ready.append(handle)
        return handle

    call_soon_threadsafe = call_soon  # type: ignore[assignment]

    def call_at(  # type: ignore[override]
        self, when: float, callback: Callable[..., object], *args: Any, context: Context | None = None
    ) -> TimerHandle:
        process = self._process
        timer = TimerHandle(when, callback, args, self, context)
        self._put(when if process is None else when / process.clock_rate, timer)
        return timer

    def run_in_executor[Result](  # type: ignore[override]
        self, executor: Executor | None, func: Callable[..., Result], *args: Any
    ) -> Future[Result]:
        """The process's disk determines the duration. The work happens at the end of it, at once."""
        process = self._process
        assert process is not None, "only simulated processes have threads"
        return process.submit(self, executor, func, args)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        exception = context.get("exception")
        # Unretrieved exceptions are reported at garbage collection, which is not deterministic.
        if exception is not None and "handle" in context and self.failure is None:
            self.failure = exception
            self.stop()

    def _timer_handle_cancelled(self, handle: TimerHandle) -> None:
        pass  # skipped when its time comes

    # Methods for the simulation

    def at(self, when: float, callback: Callable[..., object], *args: Any) -> None:
        """Schedule a callback on the simulation's clock, outside any process."""
        self._put(when, Handle(callback, args, self, _NOBODY))

    def after(self, delay: float, callback: Callable[..., object], *args: Any) -> None:
        self._put(self.now + delay, Handle(callback, args, self, _NOBODY))

    def spawn[Result](self, process: Process, work: Coroutine[Any, Any, Result]) -> Task[Result]:
        """Run `work`, and everything that it starts, in `process`."""
        context = copy_context()
        context.run(PROCESS.set, process)
        return self.create_task(work, context=context)

    def in_thread[Result](self, work: Callable[..., Result], *args: Any) -> Result:
        """Call `work` as a thread: `time.sleep` only delays this call."""
        self._is_in_thread = True
        try:
            return work(*args)
        finally:
            self._is_in_thread = False
            self._slept = 0.0

    def sleep_in_thread(self, seconds: float) -> None:
        """Replaces time.sleep."""
        assert self._is_in_thread, "the event loop itself would sleep"
        self._slept += seconds

    def resume(self, handles: Iterable[Handle]) -> None:
        """Run the callbacks that waited for the end of a stall, in order."""
        self._ready.extend(handles)

    def close(self) -> None:
        """Drop everything that has not finished."""
        super().close()
        self._timers.clear()
        for task in self._tasks:
            if not task.done():
                task._log_destroy_pending = False  # type: ignore[attr-defined]
                with suppress(Exception):
                    task.get_coro().close()
        self._tasks.clear()

    def _remembered_task[Result](
        self, loop: AbstractEventLoop, work: Coroutine[Any, Any, Result], **options: Any
    ) -> Task[Result]:
        task = Task(work, loop=loop, **options)
        self._tasks.append(task)
        if len(self._tasks) > 4096:
            self._tasks = [task for task in self._tasks if not task.done()]
        return task

    def _put(self, when: float, handle: Handle) -> None:
        if not self.is_closed():
            self._timer_number += 1
            heappush(self._timers, (when + CLOCK_RESOLUTION, self._timer_number, handle))

    def _run_once(self) -> None:
        ready, timers = self._ready, self._timers
        if not ready:
            while timers and timers[0][2].cancelled():
                heappop(timers)
            if not timers:
                raise Stuck(f"nothing more can happen at {self.now:.3f} s")
            self.now = max(self.now, timers[0][0])
        while timers and timers[0][0] <= self.now:
            ready.append(heappop(timers)[2])
        for _ in range(len(ready)):
            handle = ready.popleft()
            if handle.cancelled():
                continue
            process = handle._context.get(PROCESS)  # type: ignore[attr-defined]
            if process is not None and not process.may_run(handle):
                continue
            self._process = process
            self.steps += 1
            handle._run()
            if self._stopping:  # type: ignore[attr-defined]
                break
        self._process = None


_NOBODY: Final = Context()
