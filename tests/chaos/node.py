"""`python -m tests.chaos.node CLOCK …` starts a real node with a simulated clock, on a disk that notes its
syncs. A file beside CLOCK with one of these suffixes causes a fault."""

import os
import signal
import sys
from pathlib import Path

from lms_cluster.__main__ import main as run_node
from storage.files import FILES_FOLDER
from tests.classday.node import use_clock
from tests.storage.faults.forgetful_disk import ForgetfulDisk

DIES_BEFORE_SYNC = ".dies-before-sync"
DIES_BEFORE_ROW = ".dies-before-row"
FULL = ".full"


def main() -> None:
    clock = Path(sys.argv.pop(1))

    def on_step(path: Path) -> None:
        moment = DIES_BEFORE_ROW if path.name == FILES_FOLDER else DIES_BEFORE_SYNC
        if clock.with_suffix(moment).exists() and path.exists():
            os.kill(os.getpid(), signal.SIGKILL)

    use_clock(clock)
    with ForgetfulDisk(clock.with_suffix(".syncs")).mounted(
        on_step, lambda _: clock.with_suffix(FULL).exists()
    ):
        run_node()


if __name__ == "__main__":
    main()
