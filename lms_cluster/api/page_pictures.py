"""Pages of PDF materials as pictures. They are drawn on request, with the limits of text extraction."""

import asyncio
import json
from collections.abc import Awaitable, Callable
from functools import partial

from cachetools import LRUCache

from documents import worker
from documents.errors import TOO_SLOW, ExtractionError
from documents.formats import Format, format_of
from documents.formats.pdf import draw_excerpt, draw_page
from documents.large_files import Content
from documents.worker.limits import Limits
from lms_cluster.api.extractor import WAITING_MAX
from lms_cluster.api.limits import Admission
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms

MODULE = "documents.formats.pdf.page_picture"
PICTURES_KEPT = 16
"""The latest pictures are cached, because the students of a class open the same quotes."""
BUSY = "NODE_BUSY"


class PagePictures:
    """Belongs to one event loop. Draws one picture at a time, so that the node keeps a CPU for its work."""

    def __init__(self, limits: Limits) -> None:
        self._limits = limits
        self._drawing = asyncio.Lock()
        self._waiting = Admission(WAITING_MAX, BUSY)
        self._waiting_per_user = Admission(1, BUSY)
        self._kept = LRUCache[tuple[str, bytes], bytes](PICTURES_KEPT)

    async def picture(
        self, file: lms.File, page: lms.QuotedPage, username: str, content: Callable[[], Awaitable[Content]]
    ) -> bytes:
        """A JPEG, or nothing for an excerpt that needs none. Raises LmsError."""
        if format_of(file.name) is not Format.PDF:
            raise invalid_field("page", "NOT_IN_FORMAT", file=file.name, format="PDF")
        request = json.dumps([page.number, list(page.quotes), page.excerpt]).encode()
        key = file.sha256, request
        if key not in self._kept:
            with self._waiting.admitted(), self._waiting_per_user.admitted(username):
                try:
                    async with asyncio.timeout(self._limits.wall_seconds), self._drawing:
                        if key not in self._kept:
                            draw = partial(draw_excerpt, excerpt=page.excerpt) if page.excerpt else draw_page
                            job = partial(draw, await content(), page.number, quotes=list(page.quotes))
                            self._kept[key] = await worker.run_async(job, self._limits, [MODULE])
                except TimeoutError:
                    raise invalid_field("page", TOO_SLOW, file=file.name) from None
                except ExtractionError as error:
                    raise invalid_field("page", error.reason, file=file.name) from None
        return self._kept[key]
