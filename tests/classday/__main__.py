"""`python -m tests.classday`: simulates two weeks of a course in minutes, and checks what people saw."""

import argparse
import asyncio
import logging
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path

from lms_cluster.dev_cluster.cluster import ClusterError
from tests.classday.chat import Unexpected
from tests.classday.plan import STUDENTS_MIN, TASK_DAYS
from tests.classday.run import Result, Simulation


def main() -> None:
    parser = argparse.ArgumentParser(prog="cluster.sh classday", description="Simulate a whole course.")
    parser.add_argument(
        "--students", type=int, default=200, metavar="N", help=f"{STUDENTS_MIN} or more (200)"
    )
    parser.add_argument("--days", type=int, default=14, metavar="N", help=f"{TASK_DAYS} or more (14)")
    parser.add_argument("--seed", type=int, default=2026, metavar="N", help="of the events (2026)")
    arguments = parser.parse_args()
    if arguments.students < STUDENTS_MIN or arguments.days < TASK_DAYS:
        parser.error(f"at least {STUDENTS_MIN} students and {TASK_DAYS} days")
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # killed nodes cause many errors
    os.environ.setdefault("HOMEROOM_QUOTES_ONLY", "1")  # otherwise the tutor downloads its models
    logging.disable(logging.WARNING)
    folder = Path(tempfile.mkdtemp(prefix="homeroom-classday-"))
    print(f"{arguments.students} students, seed {arguments.seed}, in {folder}", flush=True)
    simulation = Simulation(folder, arguments.seed, arguments.students, arguments.days)
    began = time.monotonic()
    try:
        result = asyncio.run(simulation.run(lambda line: print(line, flush=True)))
    except (ClusterError, Unexpected) as error:
        raise SystemExit(f"The simulation stopped: {error}\nLogs: {folder}/run") from None
    except KeyboardInterrupt:
        raise SystemExit(130) from None
    _print(result, time.monotonic() - began)
    if result.wrong:
        print(f"Data and logs: {folder}")
        sys.exit(1)
    shutil.rmtree(folder)


def _print(result: Result, seconds: float) -> None:
    print(
        f"\n{result.submissions} submissions, {result.grades} grades, {result.questions} questions, "
        f"{result.replies} replies, {result.notifications} notifications, in {seconds:.0f} s"
    )
    print("Nodes killed: " + ", ".join(f"{node} {times}" for node, times in sorted(result.kills.items())))
    for sentence in result.wrong:
        print(f"WRONG {sentence}")
    if not result.wrong:
        print(
            "The gradebook equals the model, everybody got each notification once, and nobody saw a text "
            "that was not for them."
        )


if __name__ == "__main__":
    main()
