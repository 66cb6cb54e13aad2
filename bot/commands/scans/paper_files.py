"""Has a worker cut papers, and sends them to the nodes."""

import asyncio
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import accumulate

from bot.client import LmsClient
from bot.core.files.file_content import Spool
from bot.core.i18n import _
from documents import worker
from documents.large_files import Content, LargeFile, Output
from documents.scans.model import CUTTING, Cut, cut_papers
from documents.worker.limits import Limits

LIMITS = Limits(wall_seconds=180, cpu_seconds=90)

_threads = ThreadPoolExecutor(3, "scans")
"""A stack takes one, so pictures and corrections always have a turn."""


async def in_worker[T](job: partial[T], *imports: str) -> T:
    """Raises ExtractionError."""
    return await asyncio.wrap_future(_threads.submit(worker.run, job, LIMITS, imports))


async def cut(sources: Sequence[Content], papers: Sequence[Sequence[Cut | None]]) -> list[Content]:
    """The PDFs, in a temporary file. Raises ExtractionError."""
    spool, gap_text = Spool(), _("This page is missing from the scan.")
    sizes = await in_worker(partial(cut_papers, sources, papers, gap_text, Output(spool.file.write)), CUTTING)
    whole = spool.finish()

    def read(start: int, offset: int, length: int) -> bytes:
        return whole.read(start + offset, length)

    return [
        LargeFile(size, partial(read, end - size)) for size, end in zip(sizes, accumulate(sizes), strict=True)
    ]


async def upload(lms: LmsClient, pdf: Content) -> str:
    """Returns the digest. Raises LmsError."""
    return (await lms.upload("exam.pdf", "application/pdf", pdf)).sha256
