"""Extracts the text of a stored file for work in the background."""

from functools import partial

from documents.errors import TOO_SLOW, ExtractionError
from lms_cluster.api.extractor import Extractor
from lms_cluster.node.replication import Reader
from protos.command_pb2 import Section
from protos.shared.logs import Logger

SLOW_ATTEMPTS_MAX = 3
"""A file can take too long only because the machine is busy."""

_log = Logger(__name__)


async def stored_sections(reader: Reader, name: str, sha256: str, item: str) -> list[Section]:
    """The text without hidden parts; empty if the file has none that can be read. `item` is for the log."""
    content = partial(reader.contents.for_worker, sha256)
    for _ in range(SLOW_ATTEMPTS_MAX):
        extractor = Extractor()  # not that of uploads, which must not wait, and remembers failures
        try:
            sections = await extractor.sections(name, sha256, content)
        except ExtractionError as error:
            _log.warning("stored file not read", item=item, reason=error.reason)
            if error.reason != TOO_SLOW:
                break
        else:
            return [Section(place=each.place, heading=each.heading, text=each.text) for each in sections]
        finally:
            await extractor.close()
    return []
