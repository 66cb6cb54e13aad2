"""Reads the files of assignments for the search: new ones, and after an upgrade the stored ones."""

import asyncio
from dataclasses import dataclass
from functools import partial

from documents.extraction import EXTRACTION_VERSION
from lms_cluster.classroom.search.sheets import sheets_to_index
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.node.stored_texts import stored_sections
from protos.command_pb2 import Command, IndexSheet
from protos.shared.logs import Logger

POLL_SECONDS = 1.0
RETRY_SECONDS = 30.0

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class SheetIndexer:
    """The leader reads one file at a time. The state is the queue, so a new leader needs no hand-over."""

    reader: Reader
    proposer: Proposer

    async def run(self) -> None:
        while True:
            await asyncio.sleep(POLL_SECONDS)
            if self.proposer.leads and not await self._index_all():
                await asyncio.sleep(RETRY_SECONDS)

    async def _index_all(self) -> bool:
        """Returns False after a failure. A file that cannot be fetched does not keep the others out."""
        has_succeeded = True
        for sha256, name in await self.reader.read(partial(sheets_to_index, EXTRACTION_VERSION)):
            if not self.proposer.leads:
                break
            try:
                sections = await stored_sections(self.reader, name, sha256, "a sheet")
                data = IndexSheet(sha256=sha256, name=name, extraction=EXTRACTION_VERSION, sections=sections)
                await self.proposer.propose_own(Command(index_sheet=data))
            except LmsError as error:
                _log.info("sheet not indexed", reason=error.reason)
                has_succeeded = False
        return has_succeeded
