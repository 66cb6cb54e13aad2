"""Reads the files of stored materials again, after a release has improved the text extraction."""

import asyncio
from dataclasses import dataclass
from functools import partial

from documents.doubts import doubts_and_notes
from documents.errors import CannotCheck
from documents.extraction import EXTRACTION_VERSION
from documents.formats import Format, format_of
from documents.hidden.findings import RemovedPart, Unseen
from documents.student_copy import findings_in
from lms_cluster.classroom.ids import MATERIAL
from lms_cluster.classroom.materials.reextraction import (
    differs_only_in_markup,
    loses_words,
    next_to_reextract,
)
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.node.stored_texts import stored_sections
from protos.command_pb2 import Command, ReextractMaterial, Section
from protos.shared.logs import Logger
from storage.state.models.materials import Material

POLL_SECONDS = 5.0
FILTERED_EXTRACTION = 3
"""The first version of the extraction that left out hidden parts."""
FULLY_FILTERED_EXTRACTION = 7
"""The last version of the extraction that left out more hidden parts than the one before."""
_NEVER_LOST = frozenset(
    {Unseen.NOTES, Unseen.COMMENTS, Unseen.CHANGES, Unseen.EMBEDDED, Unseen.DATA, Unseen.REVISIONS}
)
"""Every version of the extraction treats these alike."""

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class Reextractor:
    """The leader reads one file at a time. The state is the queue, so a new leader needs no hand-over."""

    reader: Reader
    proposer: Proposer

    async def run(self) -> None:
        while True:
            await asyncio.sleep(POLL_SECONDS)
            while (material := await self._next()) is not None:
                sections = await stored_sections(
                    self.reader, material.text_file_name, material.text_file_id, MATERIAL.id(material.number)
                )
                hides = await self._showed_hidden_parts(material, sections)
                if not hides and await self._is_no_better(material, sections):
                    sections = []
                if not await self._record(material, sections, has_hidden_parts=hides):
                    break

    async def _next(self) -> Material | None:
        if not self.proposer.leads:
            return None
        return await self.reader.read(partial(next_to_reextract, EXTRACTION_VERSION))

    async def _showed_hidden_parts(self, material: Material, sections: list[Section]) -> bool:
        """Whether students could read parts that are removed now. A file that cannot be checked counts as
        one with hidden parts."""
        if material.extraction >= FULLY_FILTERED_EXTRACTION:
            return False
        is_shorter = partial(loses_words, material.number, sections)
        if material.extraction >= FILTERED_EXTRACTION and not await self.reader.read(is_shorter):
            return False
        original = await self.reader.contents.for_worker(material.text_file_id)
        try:
            findings = await asyncio.to_thread(findings_in, format_of(material.text_file_name), original)
        except CannotCheck:
            return True
        # A better reader also loses words, such as markup. Comments were left out from the start.
        known = {RemovedPart.COMMENT} if material.extraction >= FILTERED_EXTRACTION else set()
        doubts = (
            await asyncio.to_thread(doubts_and_notes, material.text_file_name, original) if sections else []
        )
        return bool(findings.removed.keys() - known) or any(each.unseen - _NEVER_LOST for each in doubts)

    async def _is_no_better(self, material: Material, sections: list[Section]) -> bool:
        """Stored Markdown has its tables and lists already, so other markup for the same words is not worth
        changing a text that clients have read."""
        is_same = partial(differs_only_in_markup, material.number, sections)
        return format_of(material.text_file_name) is Format.MARKDOWN and await self.reader.read(is_same)

    async def _record(self, material: Material, sections: list[Section], *, has_hidden_parts: bool) -> bool:
        data = ReextractMaterial(
            material_id=MATERIAL.id(material.number),
            version=material.version,
            extraction=EXTRACTION_VERSION,
            sections=sections,
            has_hidden_parts=has_hidden_parts,
        )
        try:
            await self.proposer.propose_own(Command(reextract_material=data))
        except LmsError as error:
            # Replaced in the meantime. Without a quorum, it is retried.
            _log.info("new text not recorded", material=data.material_id, reason=error.reason)
            return False
        _log.info("file read again", material=data.material_id, sections=len(sections))
        return True
