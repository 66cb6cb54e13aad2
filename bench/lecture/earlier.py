"""Plays the same scenes with the servers of an earlier release, and compares the CPU times."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from contextlib import chdir, contextmanager
from pathlib import Path
from unittest.mock import patch

from bench.lecture.report import Result
from bot.client import node_versions


@contextmanager
def servers_of(checkout: Path) -> Iterator[None]:
    """The processes that start in the block run that code. Our client, which prepares and checks the scenes,
    then accepts older nodes."""
    with (
        patch.dict(os.environ, PYTHONPATH=str(checkout.resolve())),
        chdir(checkout),
        patch.object(node_versions, "RULES_VERSION_MIN", 0),
    ):
        yield


def compare(results: Mapping[str, Result], earlier: Mapping[str, Result]) -> None:
    print(f"\n{'CPU ms of the bot and the nodes':<32}{'now':>8}{'earlier':>8}{'ratio':>8}")
    for name in results:
        now, before = results[name].cpu_ms, earlier[name].cpu_ms
        print(f"  {name:<30}{now:8.0f}{before:8.0f}{now / before:8.2f}")
