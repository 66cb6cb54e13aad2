#!/usr/bin/env -S python3 -I -S
"""/autograder/confine COMMAND…, which tests call inside the sandbox. The runner never imports it.

With Landlock, the command can write only to /autograder/submission, and read nothing else of /autograder.
Nor can it reach the memory or the open files of the tests' processes.
"""

import ctypes
import os
import struct
import sys

SUBMISSION = "/autograder/submission"
UNCONFINED = "/autograder/results/unconfined"
CREATE_RULESET, ADD_RULE, RESTRICT_SELF = 444, 445, 446
VERSION_FLAG = PATH_BENEATH = 1
READ = 0b1101
"""Execute, read a file, and list a folder."""
RIGHTS_BY_VERSION = {1: 13, 2: 14}
RIGHTS = 15


def confine() -> None:
    libc = ctypes.CDLL(None, use_errno=True)

    def call(*arguments: object) -> int:
        result: int = libc.syscall(*(ctypes.c_long(a) if isinstance(a, int) else a for a in arguments))
        if result < 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        return result

    everything = (1 << RIGHTS_BY_VERSION.get(call(CREATE_RULESET, None, 0, VERSION_FLAG), RIGHTS)) - 1
    rules = call(CREATE_RULESET, struct.pack("=Q", everything), 8, 0)
    folders = {entry.path: READ for entry in os.scandir("/") if entry.is_dir() and entry.name != "autograder"}
    for folder, rights in {**folders, SUBMISSION: everything, "/.dev": everything}.items():
        call(ADD_RULE, rules, PATH_BENEATH, struct.pack("=Qi", rights, os.open(folder, os.O_PATH)), 0)
    call(RESTRICT_SELF, rules, 0)


if __name__ == "__main__":
    try:
        confine()
    except OSError as error:
        os.close(os.open(UNCONFINED, os.O_CREAT))  # so that failed tests do not become a score
        sys.exit(f"confine: Landlock does not work: {error}")
    os.chdir(SUBMISSION)
    os.execvpe(sys.argv[1], sys.argv[1:], {**os.environ, "TMPDIR": SUBMISSION})  # noqa: S606
