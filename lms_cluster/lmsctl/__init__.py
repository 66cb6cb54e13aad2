"""`lmsctl`: the operator's command line."""

import sys


def main() -> None:
    try:
        # Loading takes a second, in which Ctrl-C must not print a traceback either.
        from lms_cluster.lmsctl.commands import run  # noqa: PLC0415

        run()
    except KeyboardInterrupt:
        sys.exit(130)
