"""The process that converts files. It loads the libraries once, and forks for each job: so every file is read
under limits of its own, and leaves nothing behind for the next one."""

from __future__ import annotations

import gc
import json
import os
import pickle
import signal
import sys
from importlib import import_module

from PIL import Image

from bot.adapters.web.viewer.formats import show
from bot.adapters.web.viewer.highlighting import lexer_of
from bot.adapters.web.viewer.workers import CPU_SECONDS_MAX, JOB_SECONDS_MAX, MEMORY_BYTES_MAX, SIZES
from bot.core.i18n import set_language
from bot.reading.markdown import Markdown
from documents.worker.limits import limit_resources


def serve() -> None:
    """Ends with its input. A byte announces each job."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    _load_libraries()
    # A library that prints must not corrupt the response.
    responses = os.dup(sys.stdout.fileno())
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    while os.read(sys.stdin.fileno(), 1):
        if not (child := os.fork()):
            status = 1
            try:
                _do_job(responses)
                status = 0
            finally:
                os._exit(status)
        if os.waitpid(child, 0)[1]:
            return  # the pipes can have the rest of that job


def _do_job(responses: int) -> None:
    signal.alarm(JOB_SECONDS_MAX)
    limit_resources(CPU_SECONDS_MAX, MEMORY_BYTES_MAX)
    language, job = pickle.load(sys.stdin.buffer)  # noqa: S301 (the server wrote it)
    set_language(language)
    shown = show(job)
    addresses = json.dumps([shown.includes, shown.pictures, shown.links]).encode()
    with os.fdopen(responses, "wb") as output:
        output.writelines([SIZES.pack(len(addresses), len(shown.view)), addresses, shown.view])


def _load_libraries() -> None:
    sys.modules["numpy"] = None  # type: ignore[assignment]  # openpyxl would load it, and needs none of it
    import_module("openpyxl")
    Image.init()
    for language in ("python", "java", "c", "cpp", "r", "bash"):
        lexer_of(language)
    for as_typed in (False, True):
        Markdown("", as_typed).tokens()
    gc.freeze()
