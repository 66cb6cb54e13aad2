"""Runs the pickled task on its input in a sandbox, as an ordinary user, and prints the pickled outcome."""

import ctypes
import os
import pickle
import sys

from lms_cluster.runner.environments import Environment
from lms_cluster.runner.sandbox import Sandbox

USER = 54321
PR_SET_DUMPABLE = 4

if __name__ == "__main__":
    task, limits = pickle.load(sys.stdin.buffer)
    sandbox = Sandbox(Environment())
    if sys.argv[1:] == ["ordinary"]:
        sandbox.environment.visible()  # it imports modules, which that user may be unable to read
        os.setgroups([])
        os.setgid(USER)
        os.setuid(USER)
        ctypes.CDLL(None).prctl(PR_SET_DUMPABLE, 1)  # as if that user had started it
    pickle.dump(sandbox.run(task, limits), sys.stdout.buffer)
