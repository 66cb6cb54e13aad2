"""Ensures that simulated code does not use real time, threads, sockets, or randomness that does not come from
the seed."""

import os
import random
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any, Final, NoReturn
from unittest.mock import patch

from raft.runtime.disk import DaemonThread
from tests.simulation.loop import SimulatedLoop

EPOCH_SECONDS: Final = 1_700_000_000
"""The wall clock at the start of a simulation."""

_RANDOM: Final = tuple(
    name
    for name in random.__all__
    if callable(getattr(random, name)) and name not in {"Random", "SystemRandom"}
)
"""Functions that share one global generator."""


class LooksPastTheSimulation(Exception):
    """Simulated code tried to use the real world."""


@contextmanager
def sealed(loop: SimulatedLoop, entropy: random.Random) -> Iterator[None]:
    """Clocks return the simulated time, threads are simulated and only they sleep, and system randomness
    comes from `entropy`. Everything else raises LooksPastTheSimulation."""

    def run_in_thread(thread: Any, work: Callable[..., object], *arguments: object) -> object:
        return loop.run_in_executor(thread, work, *arguments)

    with ExitStack() as seals:
        for name in ("monotonic", "perf_counter"):
            seals.enter_context(patch.object(time, name, loop.time))
            seals.enter_context(patch.object(time, f"{name}_ns", lambda: int(loop.time() * 1e9)))
        seals.enter_context(patch.object(time, "time", lambda: EPOCH_SECONDS + loop.time()))
        seals.enter_context(patch.object(time, "time_ns", lambda: int((EPOCH_SECONDS + loop.time()) * 1e9)))
        seals.enter_context(patch.object(time, "sleep", loop.sleep_in_thread))
        seals.enter_context(patch.object(os, "urandom", entropy.randbytes))
        seals.enter_context(patch.object(socket, "socket", _forbidden("socket.socket")))
        seals.enter_context(patch.object(threading.Thread, "start", _forbidden("Thread.start")))
        seals.enter_context(patch.object(DaemonThread, "run", run_in_thread))
        for name in _RANDOM:
            seals.enter_context(patch.object(random, name, _forbidden(f"random.{name}")))
        yield


def _forbidden(name: str) -> Callable[..., NoReturn]:
    def refuse(*_: Any, **__: Any) -> NoReturn:
        raise LooksPastTheSimulation(name)

    return refuse
