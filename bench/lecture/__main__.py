"""The command line."""

import argparse
import asyncio
import json
import sys
import tempfile
from dataclasses import asdict
from functools import partial
from itertools import chain
from pathlib import Path
from threading import Barrier, BrokenBarrierError

from bench import lecture
from bench.lecture import earlier
from bench.lecture.hall import FULL_HALL, LONE_STUDENTS, open_hall
from bench.lecture.report import Result, show
from bench.lecture.scenes import SCENES
from bench.lecture.students import NoReply
from bench.lecture.telegram import Telegram
from bench.lecture.web import Web
from protos.limits import JOIN_REQUESTS_MAX

STUDENTS_MAX = JOIN_REQUESTS_MAX - LONE_STUDENTS
IN_PAGES = ("start", "timed", "poll")
FOR_COSTS = ("file", "photos", "start")
"""These scenes are played only if they are named."""


async def play(folder: Path, arguments: argparse.Namespace, barrier: Barrier | None) -> dict[str, Result]:
    """Raises NoReply."""
    possible = [name for name in SCENES if arguments.web or name not in IN_PAGES]
    names = [name for name in possible if getattr(arguments, name)]
    names = names or [name for name in possible if name not in FOR_COSTS]
    print(f"Starting a course with {arguments.students} students …", flush=True)
    results = {}
    service = Web(arguments.uplink * 1e6 / 8) if arguments.web else Telegram(arguments.round_trip / 1000)
    async with open_hall(
        folder,
        service,
        arguments.students,
        arguments.seed,
        signed_in="invitation" not in names,
        with_tutor="tutor" in names,
    ) as hall:
        hall.scan_bytes, hall.barrier = round(arguments.scans * 1e6), barrier
        for name in names:
            await hall.quiet()
            print(f"\n{name}: {SCENES[name].__doc__}", flush=True)
            results[name] = await SCENES[name](hall)
            show(results[name], is_rate_limited=service.is_rate_limited)
        if isinstance(service, Web):
            print("", *service.sizes(hall.bot), sep="\n")
    return results


def run(arguments: argparse.Namespace, barrier: Barrier | None = None) -> dict[str, Result]:
    with tempfile.TemporaryDirectory() as folder:
        try:
            return asyncio.run(play(Path(folder), arguments, barrier))
        except NoReply as missing:
            sys.exit(f"FAULT: {missing}")
        except BrokenBarrierError:
            sys.exit("The other hall has failed. If it is too slow for this machine, use fewer students.")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=lecture.__doc__,
        epilog="Without a scene, all but --file, --photos and --start are played.",
    )
    for name, scene in SCENES.items():
        parser.add_argument(f"--{name}", action="store_true", help=scene.__doc__)
    parser.add_argument(
        "--students", type=int, default=FULL_HALL, help=f"fewer than {FULL_HALL} arrive in a shorter time"
    )
    service = parser.add_mutually_exclusive_group()
    service.add_argument("--web", action="store_true", help="use the web chat instead of Telegram")
    service.add_argument("--round-trip", type=float, default=0, metavar="MS", help="to Telegram and back")
    parser.add_argument(
        "--scans", type=float, default=0, metavar="MB", help="all hand in such a scan, in the full time"
    )
    parser.add_argument(
        "--uplink", type=float, default=0, metavar="MBIT", help="with --web: each page's speed for uploads"
    )
    parser.add_argument(
        "--against", type=Path, metavar="CHECKOUT", help="with --web: also play the scenes with its servers"
    )
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    if not 1 <= arguments.students <= STUDENTS_MAX:
        parser.error(f"--students must be from 1 to {STUDENTS_MAX}")
    if any(getattr(arguments, name) for name in (*IN_PAGES, "uplink", "against")) and not arguments.web:
        parser.error("--start, --timed, --poll, --uplink and --against need --web")
    results = (
        earlier.side_by_side(arguments.against, partial(run, arguments))
        if arguments.against
        else run(arguments)
    )
    rows = {name: [asdict(row) for row in result.rows] for name, result in results.items()}
    for row in chain(*rows.values()) if arguments.web else ():
        del row["least_median"], row["least_p95"]  # they follow from Telegram's limits
    print(json.dumps(rows))
    sys.exit(1 if any(result.faults for result in results.values()) else 0)


if __name__ == "__main__":
    main()
