"""`python -m tests.chaos --minutes M --seed S`: inject random faults into a real cluster and check the
results."""

import argparse
import asyncio
import faulthandler
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path

from tests.chaos.run import CLOSE_SECONDS_MAX, ChaosRun, Outcome

LARGE_FILES = 8
"""160 MB, more than twice the tail of a compacted log."""


def report(outcome: Outcome, folder: Path) -> None:
    record = outcome.record
    print("\noperations                acknowledged     unknown   no effect")
    for kind in sorted(record.acknowledged | record.unknown | record.unanswered):
        counts = (record.acknowledged[kind], record.unknown[kind], record.unanswered[kind])
        print(f"  {kind:24}" + "".join(f"{count:>12}" for count in counts))
    print("faults")
    for kind, times in sorted(outcome.faults.items()):
        print(f"  {kind:24}{times:>12}")
    print(f"longest standstill with a whole majority: {outcome.longest_standstill:.1f} s")
    if outcome.chats:
        print(outcome.chats)
    for violation in outcome.record.violations:
        print(f"VIOLATION {violation}")
    if outcome.record.violations:
        print(f"kept for a look: {folder}")
    print(outcome, flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="cluster.sh chaos", description="Break a cluster, and judge it.")
    parser.add_argument("--minutes", type=float, default=1.0, help="for how long there are faults (1)")
    parser.add_argument(
        "--seed", type=int, default=None, help="of the faults; drawn from the clock by default"
    )
    parser.add_argument("--nodes", type=int, choices=range(3, 8), default=3, metavar="N", help="3 to 7 (3)")
    arguments = parser.parse_args()
    seed = arguments.seed if arguments.seed is not None else int(time.time())
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")  # nodes that are gone are the point here
    folder = Path(tempfile.mkdtemp(prefix="homeroom-chaos-"))
    print(f"seed {seed}, {arguments.nodes} nodes, {arguments.minutes:g} minutes, in {folder}", flush=True)
    run = ChaosRun(
        folder, seed, arguments.minutes * 60, arguments.nodes, LARGE_FILES, with_chats=True, with_files=True
    )
    # No deadline of the run can end a blocked event loop or thread.
    faulthandler.dump_traceback_later(run.seconds_max, exit=True)
    try:
        with asyncio.Runner() as runner:
            outcome = runner.run(run.run(lambda line: print(line, flush=True)))
            report(outcome, folder)  # before the runner waits for the remaining tasks and threads
            faulthandler.dump_traceback_later(CLOSE_SECONDS_MAX, exit=True)
    except KeyboardInterrupt:
        raise SystemExit(130) from None
    if not outcome.record.violations:
        shutil.rmtree(folder)
    sys.exit(1 if outcome.record.violations else 0)


if __name__ == "__main__":
    main()
