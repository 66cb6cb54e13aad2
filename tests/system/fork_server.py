"""`python -m tests.system.fork_server NAME`: forks nodes and bots off a process that has their modules.

Loading them takes longer than everything else that they do until they serve. The server opens none of their
data: a process that is forked off it has just begun, with memory, files and an end of its own.
"""

import atexit
import gc
import json
import os
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from threading import Lock

MODULE = "tests.system.fork_server"
FOR_BOTS = "bots"
"""The name of the server for bots. The others are for nodes."""
_PRELOADED_FOR_BOTS = ("bot.adapters.telegram", "bot.adapters.web.server", "tests.preloaded")
_PRELOADED_FOR_NODES = ("tests.system.preloaded_for_nodes",)


class ForkServer:
    """The handle of one that runs; it ends with this process."""

    def __init__(self, name: str) -> None:
        self._process = subprocess.Popen(
            [sys.executable, "-m", MODULE, name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self._one_at_a_time = Lock()
        atexit.register(self._process.communicate)

    def fork(self, module: str, arguments: Sequence[str], log: Path, environment: Mapping[str, str]) -> int:
        """The pid of a process that calls the module's `main`, and writes to `log`."""
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        with self._one_at_a_time:
            self._process.stdin.write(json.dumps([module, arguments, str(log), environment]) + "\n")
            self._process.stdin.flush()
            return int(self._process.stdout.readline())


def serve(name: str) -> None:
    for module in _PRELOADED_FOR_BOTS if name == FOR_BOTS else _PRELOADED_FOR_NODES:
        import_module(module)
    for line in sys.stdin:
        _forget_the_dead()
        module, arguments, log, environment = json.loads(line)
        main = _main_of(module)
        gc.freeze()  # a collection in a child would copy every page
        if pid := os.fork():
            print(pid, flush=True)
        else:
            _detach(log)
            os.environ.update(environment)
            sys.argv[1:] = arguments
            sys.exit(main())


def _main_of(name: str) -> Callable[[], None]:
    module = import_module(name)
    is_package = hasattr(module, "__path__")
    return (import_module(f"{name}.__main__") if is_package else module).main


def _forget_the_dead() -> None:
    with suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass


def _detach(log: str) -> None:
    os.setsid()
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(os.open(log, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600), 1)
    os.dup2(1, 2)


if __name__ == "__main__":
    serve(sys.argv[1])
