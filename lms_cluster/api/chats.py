"""The calls by which one bot can continue for another: for chats, drafts and the lease.

Of chats and leases, only what changes a row reaches the log.
"""

import re
from dataclasses import replace
from functools import partial
from hashlib import sha256

from lms_cluster.api.auth import Caller, digest
from lms_cluster.api.files import FileTransfers
from lms_cluster.api.limits import Deadline, HourlyUse
from lms_cluster.classroom.chats.drafts import account_label, saved_drafts
from lms_cluster.classroom.chats.leases import lease_changes, lease_state, stored_lease
from lms_cluster.classroom.chats.records import changed_rows, chats_with_key, ended_chats
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.people.erased_users import last_erasure, remaining_usernames
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.submissions.drafts import drafts_of
from lms_cluster.errors import invalid_field
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, HoldLease, SaveChats, SavedChat
from protos.limits import CHAT_KEY_BYTES
from protos.rules.mini_app import bot_label, telegram_digest
from protos.rules.settings_messages import known_zone, language_tag, settings_message, settings_of
from raft.runtime.secret import ClusterSecret
from storage.state.history import applied_index

NEW_LEASES_PER_ADDRESS_MAX = 20
LEASE_WRITES_PER_ADDRESS_MAX = 2_000
"""Both limits count the last hour. A bot with a standby needs about 200 writes."""
DRAFT_BYTES_PER_USER_MAX = 32 * 1024 * 1024
"""In the last hour. Each write counts as at least DRAFT_BYTES_MIN."""
DRAFT_BYTES_MIN = 16 * 1024
AHEAD_MS_MAX = 24 * 3_600_000
"""How far a bot's clock is believed to be ahead."""

_SERVICE = re.compile(r"[a-z]{1,20}")
_NUMBER = re.compile(r"[0-9]{0,18}")


class Chats:
    def __init__(
        self, proposer: Proposer, reader: Reader, files: FileTransfers, secret: ClusterSecret
    ) -> None:
        self._files = files
        self._secret = secret
        self._proposer = proposer
        self._reader = reader
        self._new_leases = HourlyUse(NEW_LEASES_PER_ADDRESS_MAX)
        self._lease_writes = HourlyUse(LEASE_WRITES_PER_ADDRESS_MAX)
        self._draft_bytes = HourlyUse(DRAFT_BYTES_PER_USER_MAX)

    async def save(self, request: lms.SaveChatsRequest, deadline: Deadline) -> lms.SaveChatsResponse:
        """Raises LmsError."""
        now_ms = self._reader.now_ms()
        await self._reader.barrier(deadline)

        def changed() -> list[SavedChat]:
            chats = [_saved_chat(record, now_ms) for record in request.records]
            tokens = {row["token_sha256"] for row in changed_rows(chats, applied_index() + 1, now_ms)}
            return [chat for chat in chats if chat.token_sha256 in tokens]

        if chats := await self._reader.read(changed):
            await self._proposer.propose_new(Command(save_chats=SaveChats(chats=chats)), b"", deadline)
        return lms.SaveChatsResponse()

    async def find(
        self, request: lms.FindChatsRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.FindChatsResponse:
        """Raises LmsError."""
        if not _NUMBER.fullmatch(request.page_token):
            raise invalid_field("page_token", "UNKNOWN_PAGE")
        after = int(request.page_token or 0)
        await self._reader.barrier(deadline)
        if request.ended_in:
            return await self._reader.read(
                lambda: ended_chats(principal_of(token_sha256).username, request.ended_in, after)
            )

        def read() -> lms.FindChatsResponse:
            response = chats_with_key(_key_sha256(request.key), after)
            response.last_erasure_ms = last_erasure().time_ms
            if wanted := set(request.account_proofs):
                proofs = (sha256(self._storage_key(each)).digest() for each in remaining_usernames())
                response.account_proofs.extend(sorted(wanted.intersection(proofs)))
            return response

        return await self._reader.read(read)

    def _storage_key(self, username: str) -> bytes:
        return bytes.fromhex(self._secret.sign(f"storage of {account_label(username)}"))

    async def save_drafts(
        self, request: lms.SaveDraftsRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.SaveDraftsResponse:
        """Raises LmsError."""
        await self._propose(
            Command(save_drafts=request.drafts), request.drafts.new_file, token_sha256, deadline
        )
        drafts = self._reader.read_now(lambda: saved_drafts(principal_of(token_sha256).username))
        return lms.SaveDraftsResponse(drafts=drafts)

    async def change_draft(
        self, change: lms.DraftChange, token_sha256: bytes, deadline: Deadline
    ) -> lms.ChangeDraftResponse:
        """Raises LmsError."""
        await self._propose(Command(change_draft=change), change.new_file, token_sha256, deadline)
        own = self._reader.read_now(lambda: _own_drafts(principal_of(token_sha256).username))
        return lms.ChangeDraftResponse(own=own)

    async def _propose(self, command: Command, file: bytes, token_sha256: bytes, deadline: Deadline) -> None:
        """Counts a write of drafts, and the file in it, against its author's limits."""
        declared = COMMANDS[str(command.WhichOneof("data"))]
        author = await self._reader.author(token_sha256, declared.name, deadline)
        size = max(command.ByteSize() - len(file), DRAFT_BYTES_MIN)
        self._draft_bytes.spend(author.username, "NODE_BUSY", size)
        if file:
            self._files.count_small_file(author.username)
        await self._proposer.propose_new(command, token_sha256, deadline)

    async def drafts(self, token_sha256: bytes, deadline: Deadline) -> lms.GetDraftsResponse:
        """Raises LmsError."""
        await self._reader.barrier(deadline)

        def read() -> lms.GetDraftsResponse:
            username = principal_of(token_sha256).username
            key = self._storage_key(username)
            return lms.GetDraftsResponse(
                drafts=saved_drafts(username), storage_key=key, own=_own_drafts(username)
            )

        return self._reader.read_now(read)

    async def hold_lease(
        self, request: lms.HoldLeaseRequest, caller: Caller, deadline: Deadline
    ) -> lms.HoldLeaseResponse:
        """Raises LmsError."""
        data = HoldLease(
            key_sha256=_key_sha256(request.key),
            holder=_checked("holder", request.holder),
            place=_checked("place", request.place),
            expired_challenge=request.expired_challenge,
            name=request.name,
        )
        await self._reader.barrier(deadline)
        lease = self._reader.read_now(partial(stored_lease, data))
        if lease is None or lease_changes(lease, data, 1, 0):
            command = Command(hold_lease=data)
            (self._lease_writes if lease else self._new_leases).spend(caller.address, "NODE_BUSY")
            await self._proposer.propose_new(command, b"", deadline)
            lease = self._reader.read_now(partial(stored_lease, data))
        return lease_state(lease, data, self._reader.now_ms()) if lease else lms.HoldLeaseResponse()


def _own_drafts(username: str) -> lms.OwnDrafts:
    return lms.OwnDrafts(drafts=drafts_of(username), index=applied_index())


def _saved_chat(record: lms.ChatRecord, now_ms: int) -> SavedChat:
    """Raises LmsError INVALID_FIELD."""
    if not _SERVICE.fullmatch(record.service):
        raise invalid_field("service", "EMPTY")
    settings = settings_of(record.settings)
    settings = replace(settings, changed_ms=min(settings.changed_ms, now_ms + AHEAD_MS_MAX))
    label = bot_label(record.telegram_bot_id, record.key)
    return SavedChat(
        token_sha256=digest(record.token),
        key_sha256=_key_sha256(record.key) if record.sealed else b"",
        telegram_sha256=telegram_digest(label, record.telegram_user_id) if record.telegram_user_id else b"",
        record=lms.ChatRecord(
            service=record.service,
            sealed=record.sealed,
            settings=settings_message(settings),
            app_language=language_tag(record.app_language),
            browser_zone=known_zone(record.browser_zone),
            cursor=record.cursor,
            ahead=record.ahead,
            used_ms=record.used_ms,
        ),
    )


def _key_sha256(key: bytes) -> bytes:
    return sha256(_checked("key", key)).digest()


def _checked(field: str, value: bytes) -> bytes:
    """Raises LmsError INVALID_FIELD."""
    if len(value) != CHAT_KEY_BYTES:
        raise invalid_field(field, "WRONG_LENGTH", expected=CHAT_KEY_BYTES, sent=len(value))
    return value
