"""Takes the steps with the servers of each checkout in turn, and prints the table."""

import argparse
import asyncio
import re
import tempfile
from collections.abc import Sequence
from contextlib import AsyncExitStack
from math import nan
from pathlib import Path
from statistics import median

from bench import idle, places
from bench.large_class import ASSIGNMENTS_MIN, Size
from bench.places.scenes import Visitors
from bench.places.servers import Servers, running
from bench.places.steps import Step, all_steps
from tests.bot.web.client import Refused

Figures = dict[str, list[float]]
"""By step: the milliseconds of each checkout."""


async def measure(checkouts: Sequence[Path], snapshot: Path, size: Size, runs: int, only: str) -> Figures:
    async with AsyncExitStack() as stack:
        # The other checkout comes first, because it can only read a class that it has written.
        all_servers = [stack.enter_context(running(each, snapshot, size)) for each in checkouts[::-1]][::-1]
        walks = [all_steps(Visitors(each.url, stack), runs) for each in all_servers]
        figures: Figures = {}
        while steps := [step for each in walks if (step := await anext(each, None))]:
            if not figures:
                await asyncio.gather(*(each.measure_idle() for each in all_servers))
                figures["idle, in a second"] = [1000 * each.idle_share for each in all_servers]
            if re.search(only, steps[0].name):
                figures[steps[0].name] = await _medians(all_servers, steps)
    return figures


async def _medians(all_servers: Sequence[Servers], steps: Sequence[Step]) -> list[float]:
    times: list[list[float]] = [[] for _ in steps]
    for turn in zip(*(each.runs for each in steps), strict=True):
        for servers, run, own_times in zip(all_servers, turn, times, strict=True):
            try:
                own_times.append(await servers.cpu_ms_of(run))
            except Refused as refused:  # such as a place that an earlier release lacks
                print(f"{steps[0].name} at {servers.url}: {refused}")
    return [median(each) if each else nan for each in times]


def print_table(classes: dict[int, Figures]) -> None:
    """The most costly steps come first."""
    smallest, largest = classes[min(classes)], classes[max(classes)]
    has_other = any(len(each) > 1 for each in smallest.values())
    headings = "".join(f"{count:>8}" + f"{'other':>8}{'share':>7}" * has_other for count in classes)
    print(f"{'CPU ms of the servers, by students':44}{headings}{'growth':>8}")
    for name in sorted(smallest, key=lambda name: largest[name][0], reverse=True):
        cells = ""
        for ours, *others in (each[name] for each in classes.values()):
            cells += f"{ours:8.1f}" + "".join(f"{other:8.1f}{ours / other:7.2f}" for other in others)
        print(f"{name:44}{cells}{largest[name][0] / smallest[name][0]:8.1f}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=places.__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--against", type=Path, metavar="CHECKOUT")
    parser.add_argument("--students", type=int, nargs="+", default=[200, 2000])
    parser.add_argument("--assignments", type=int, default=ASSIGNMENTS_MIN)
    parser.add_argument("--materials", type=int, default=30)
    parser.add_argument("--runs", type=int, default=7, help="of each step but the writes; at most 35")
    parser.add_argument("--only", default="", metavar="PATTERN", help='of the steps, such as "^scene|^#"')
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keeps the classes for the next run")
    given = parser.parse_args()
    checkouts = [Path(__file__).parents[2], *([given.against.resolve()] if given.against else [])]
    classes = {}
    with tempfile.TemporaryDirectory() as temporary:
        for count in given.students:
            size = Size(count, max(ASSIGNMENTS_MIN, given.assignments), given.materials)
            snapshot = Path(given.keep or temporary, "-".join(map(str, size)), "class.db").resolve()
            classes[count] = asyncio.run(measure(checkouts, snapshot, size, given.runs, given.only))
    print_table(classes)
    if not given.only:
        idle.compare(checkouts[1:])


if __name__ == "__main__":
    main()
