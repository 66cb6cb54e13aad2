"""Plays the same scenes with the servers of an earlier release, and compares the CPU times.

The speed of a shared machine varies more than these differ. So both halls play at once, each in a process.
"""

import multiprocessing
import os
import sys
from collections.abc import Callable
from contextlib import redirect_stdout
from multiprocessing.connection import Connection
from pathlib import Path
from tempfile import TemporaryFile
from threading import Barrier

from bench.lecture.report import Result
from bot.client import node_versions

WAIT_SECONDS_MAX = 600.0

Results = dict[str, Result]


def side_by_side(checkout: Path, play: Callable[[Barrier], Results]) -> Results:
    """Returns our own results. `play` gets the barrier at which a hall waits for the other."""
    processes = multiprocessing.get_context("fork")
    barrier, (receiver, sender) = processes.Barrier(2, timeout=WAIT_SECONDS_MAX), processes.Pipe(duplex=False)

    def play_in_step() -> Results:
        try:
            return play(barrier)
        except BaseException:
            barrier.abort()
            raise

    def play_earlier(sender: Connection) -> None:
        os.environ["PYTHONPATH"] = str(checkout.resolve())
        os.chdir(checkout)
        node_versions.RULES_VERSION_MIN = 0  # our client prepares and checks the scenes
        with redirect_stdout(output):
            sender.send({name: result.cpu_ms for name, result in play_in_step().items()})
        output.flush()

    with TemporaryFile("w+") as output:
        (other := processes.Process(target=play_earlier, args=[sender])).start()
        try:
            results = play_in_step()
        finally:
            other.join()
        output.seek(0)
        print(f"\nWith the servers of {checkout}:\n{output.read()}")
    if not receiver.poll():
        sys.exit(f"{checkout} has failed.")
    print(f"{'CPU ms of the bot and the nodes':<32}{'now':>8}{'earlier':>8}{'ratio':>8}")
    for name, before in receiver.recv().items():
        print(f"  {name:<30}{results[name].cpu_ms:8.0f}{before:8.0f}{results[name].cpu_ms / before:8.2f}")
    return results
