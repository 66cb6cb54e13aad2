"""What the course remembers of the folder that it is synced with."""

import secrets
from collections.abc import Collection, Sequence
from itertools import batched

from bot.client.types import to_message
from bot.client.values import EmbeddedFile, FileDecision, Origin
from bot.client.writing import Calls, post_request
from bot.core.previews.effects import Consent
from protos import lms_pb2
from protos.limits import APPROVED_FILES_MAX, SYNC_RECORDS_AT_ONCE


class SyncRecordCalls(Calls):
    async def record_embedded(self, item_id: str, text_sha256: str, files: Sequence[EmbeddedFile]) -> None:
        """Needs no request id: it replaces all embedded files of the item."""
        embedded = [to_message(lms_pb2.EmbeddedFile, each) for each in files]
        new = lms_pb2.NewEmbeddedFiles(item_id=item_id, sha256=text_sha256, embedded=embedded)
        records = lms_pb2.NewSyncRecords(embedded_files=new)
        await self._post(post_request(secrets.token_hex(16), records))

    async def approve_files(self, digests: Collection[str]) -> None:
        """Stores the yes to these files, which need not be uploaded yet. Needs no request id."""
        for part in batched(sorted(digests), APPROVED_FILES_MAX, strict=False):
            approving = self.with_consent(Consent(approved_files=frozenset(part)))
            await approving._post(post_request(secrets.token_hex(16), lms_pb2.NewSyncRecords()))

    async def record_sync(self, origins: Sequence[Origin], decisions: Sequence[FileDecision] = ()) -> None:
        """Needs no request id: a record replaces the one for the same item or path."""
        for first in range(0, max(len(origins), len(decisions)), SYNC_RECORDS_AT_ONCE):
            part = slice(first, first + SYNC_RECORDS_AT_ONCE)
            records = lms_pb2.NewSyncRecords(
                origins=[to_message(lms_pb2.Origin, each) for each in origins[part]],
                decisions=[to_message(lms_pb2.FileDecision, each) for each in decisions[part]],
            )
            await self._post(post_request(secrets.token_hex(16), records))
