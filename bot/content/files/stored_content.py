"""Files of the classroom for a worker. Only the blocks that it reads are fetched, and the latest stay in
memory, so the next page of a document costs no second download."""

from functools import partial

from cachetools import TTLCache

from bot.client import LmsClient
from bot.core.messages import OutgoingFile, StoredFile, Stream
from documents.large_files import BLOCK_BYTES, Content, read_by_loop
from protos.shared.text_caches import clear_after_erasures

BLOCKS_KEPT = 64 * 1024 * 1024 // BLOCK_BYTES
KEPT_SECONDS = 3_600.0
AT_ONCE_BYTES_MAX = 4 * 1024 * 1024
"""For a smaller file, one call is faster than one for each block."""


class _Blocks:
    """A block is found only with the digest that the nodes have just given to this user."""

    def __init__(self) -> None:
        self.cache_clear()
        clear_after_erasures(self)

    def cache_clear(self) -> None:
        # A download that is under way fills the old cache.
        self._kept = TTLCache[tuple[str, int], bytes](BLOCKS_KEPT, KEPT_SECONDS)

    async def read(self, lms: LmsClient, stored: StoredFile, sha256: str, offset: int, length: int) -> bytes:
        kept, starts = self._kept, range(offset - offset % BLOCK_BYTES, offset + length, BLOCK_BYTES)
        blocks = {start: kept.get((sha256, start), b"") for start in starts}
        while missing := [start for start in starts if not blocks[start]]:
            end = next(
                (each for each in starts if each > missing[0] and blocks[each]), starts[-1] + BLOCK_BYTES
            )
            _file, part = await lms.read_range(stored, missing[0], end - missing[0], sha256)
            for at in range(0, len(part), BLOCK_BYTES):
                start = missing[0] + at
                blocks[start] = kept[sha256, start] = part[at : at + BLOCK_BYTES]
        return b"".join(blocks[start] for start in starts)[offset % BLOCK_BYTES :][:length]


_blocks = _Blocks()


async def content_of(lms: LmsClient, file: OutgoingFile) -> Content:
    """Raises LmsError, and so does the worker that reads the result."""
    if file.stream is None or not file.stream.version:
        return b"".join([piece async for piece in file.pieces()])
    if file.stored:
        read = partial(_blocks.read, lms, file.stored, file.stream.version)
    else:
        read = partial(_range_of, file.stream)
    return await read(0, file.size) if file.size <= AT_ONCE_BYTES_MAX else read_by_loop(file.size, read)


async def stored_content(lms: LmsClient, item_id: str, sha256: str) -> Content:
    return await content_of(lms, await lms.streamed_file(StoredFile(item_id, sha256)))


async def _range_of(stream: Stream, offset: int, length: int) -> bytes:
    return b"".join([piece async for piece in stream.read(offset, offset + length)])
