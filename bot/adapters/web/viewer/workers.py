"""Has workers convert the files for the panel, and keeps the results that a whole class asks for."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from functools import partial
from hashlib import sha256

from cachetools import LRUCache

from bot.adapters.web.viewer.conversion import convert
from bot.adapters.web.viewer.jobs import Job, Shown
from bot.content.files.office_pages import NoPages
from bot.core.i18n import current_language
from documents import worker
from documents.worker.limits import Limits

WORKERS = 2
LIMITS = Limits(wall_seconds=25, cpu_seconds=10)
KEPT_BYTES_MAX = 32 * 1024 * 1024
KEPT_VIEWS_MAX = 200

_threads = ThreadPoolExecutor(WORKERS, "viewer")
_kept: LRUCache[bytes, Shown] = LRUCache(
    KEPT_BYTES_MAX, lambda shown: max(len(shown.view), KEPT_BYTES_MAX // KEPT_VIEWS_MAX)
)
"""The latest results for the whole class, by the digest of their job."""


async def run_for_class(job: Job) -> Shown:
    """For materials and instructions, which a whole lecture hall opens at once. A kept result is found only
    with the file's digest, which the nodes have just given to this user. Raises ExtractionError."""
    key = await asyncio.to_thread(_digest, job)
    shown = _kept[key] = _kept.get(key) or await run(job)
    return shown


def _digest(job: Job) -> bytes:
    if not isinstance(job.pages, NoPages):
        job = replace(job, pages=b"")
    settings = repr((current_language(), replace(job, content=b"") if job.version else job))
    return sha256(settings.encode()).digest()


async def run(job: Job) -> Shown:
    """Raises ExtractionError. A cancelled call waits for a job that has begun, so its user keeps the turn."""
    submitted = _threads.submit(
        worker.run, partial(convert, current_language(), job), LIMITS, [f"{__package__}.libraries"]
    )
    result = asyncio.wrap_future(submitted)
    try:
        return await asyncio.shield(result)
    except asyncio.CancelledError:
        if not submitted.cancel():
            with suppress(Exception):
                await result
        raise
