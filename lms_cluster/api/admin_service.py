"""AdminService: cluster status, membership, backups, and accounts of administrators.

Operators show the cluster's secret. Administrators can transfer leadership and save backups when they are
signed in, but not change the membership: a role in the classroom must not control the machines.
"""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import aclosing
from dataclasses import dataclass
from pathlib import Path

from documents.confinement import can_confine
from lms_cluster.api.auth import Passwords, require_permission, session_token_sha256
from lms_cluster.api.backups import Backups
from lms_cluster.api.errors import Context, server_streaming, unary
from lms_cluster.api.limits import Admission, Deadline
from lms_cluster.api.link_cuts import LinkCuts
from lms_cluster.api.raft_watch import ROLES, RaftWatch
from lms_cluster.bucket.moves import Moves
from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.runners import all_runners
from lms_cluster.classroom.course.details import stored_details
from lms_cluster.classroom.people.accounts import count_users
from lms_cluster.classroom.people.erased_users import last_erasure
from lms_cluster.classroom.permissions import ADMINISTRATOR, principal_of
from lms_cluster.classroom.questions.tutoring import count_pending_tutor_queries
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError, invalid, invalid_field, lms_error, violation
from lms_cluster.node.backup_times import BackupRecord
from lms_cluster.node.cluster_rules import ClusterRules
from lms_cluster.node.fencing import Fence
from lms_cluster.node.health import Alarms, DiskMonitor
from lms_cluster.node.incidents import read_incidents
from lms_cluster.node.problems import NodeProblems
from lms_cluster.node.replication import Proposer, Reader, not_leader_error
from lms_cluster.node.turns import Turns
from lms_cluster.tutor_client.client import TutorClient
from lms_cluster.tutor_client.servers import TutorServer
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddFirstAdministrator,
    Command,
    LinkCodeDigest,
    RecordBackup,
    RecordTransfer,
    ResetPassword,
    ResetTime,
)
from protos.lms_pb2_grpc import AdminServiceServicer
from protos.receipts import DIGITS_MIN
from protos.shared.host_ports import NODE_ID, is_address
from protos.tutor_pb2 import (
    ANSWER_MODE_FREE,
    WRITER_STATE_FAILED,
    WRITER_STATE_LOADING,
    WRITER_STATE_READY,
    WRITER_STATE_UNREACHABLE,
)
from raft import (
    Membership,
    MembershipChange,
    NotProposed,
    OutcomeUnknown,
    PeerProgress,
    ProgressState,
    ReadUnavailable,
    Role,
    Status,
)
from raft.runtime.raft_node import RaftNode, TransferFailed
from raft.runtime.secret import ClusterSecret
from storage.state.history import applied_index, history_hash_at
from storage.state.models.submissions import SubmissionReceipt

DEFAULT_SECONDS = 5.0
SECONDS_MAX = 60.0
BACKUP_SECONDS_MAX = 3600.0

RESET_CODE_LIFETIME_MS = 24 * 3_600 * 1000
DIGEST_BYTES = 32
CHANGE_ERRORS = frozenset({"CHANGE_PENDING", "NOT_CAUGHT_UP", "IMPOSSIBLE", "TRANSFERRING"})
"""Errors of Raft that clients get with the same name."""
HASHES_MAX = 8
STATES = {
    ProgressState.PROBE: lms.REPLICATION_STATE_PROBE,
    ProgressState.REPLICATE: lms.REPLICATION_STATE_REPLICATE,
    ProgressState.SNAPSHOT: lms.REPLICATION_STATE_SNAPSHOT,
}
WRITERS = {
    WRITER_STATE_READY: lms.TUTOR_WRITER_READY,
    WRITER_STATE_LOADING: lms.TUTOR_WRITER_LOADING,
    WRITER_STATE_UNREACHABLE: lms.TUTOR_WRITER_UNREACHABLE,
    WRITER_STATE_FAILED: lms.TUTOR_WRITER_FAILED,
}


@dataclass(eq=False, repr=False)
class AdminService(AdminServiceServicer):
    raft_node: RaftNode
    proposer: Proposer
    reader: Reader
    passwords: Passwords
    backups: Backups
    status: ClusterStatus
    secret: ClusterSecret
    link_cuts: LinkCuts | None
    folder: Path
    rules: ClusterRules | None
    fence: Fence | None

    def __post_init__(self) -> None:
        self._node_id = self.raft_node.status().node_id
        self._membership = MembershipChanges(self.raft_node, self.rules)
        self._raft_watch = RaftWatch(self.raft_node, self.reader)

    # --- the cluster ---

    @unary
    async def GetClusterStatus(  # noqa: N802
        self, request: lms.GetClusterStatusRequest, context: Context
    ) -> lms.GetClusterStatusResponse:
        if request.with_state_hash:
            self._require_secret(context)
        status = await self.status.get(with_state_hash=request.with_state_hash)
        if self.fence:
            self.fence.check_proofs(context.invocation_metadata() or ())
            self.fence.describe(status)
        return status

    @unary
    async def ChangeMembership(  # noqa: N802
        self, request: lms.ChangeMembershipRequest, context: Context
    ) -> lms.ChangeMembershipResponse:
        self._require_secret(context)
        return await self._membership.change(request, _deadline(context))

    @unary
    async def TransferLeadership(  # noqa: N802
        self, request: lms.TransferLeadershipRequest, context: Context
    ) -> lms.TransferLeadershipResponse:
        deadline = _deadline(context)
        if not self._has_secret(context):
            token_sha256 = _token_sha256(context)
            await require_permission(self.reader, token_sha256, "record_transfer", deadline)
            await self._membership.require_transferable(request, deadline)
            # The audit record comes first, so that nobody can do this unseen.
            record = Command(record_transfer=RecordTransfer(node_id=request.node_id))
            await self.proposer.propose_new(record, token_sha256, deadline)
        return await self._membership.transfer(request, deadline)

    @unary
    async def GetChainCheckpoint(  # noqa: N802
        self, request: lms.GetChainCheckpointRequest, context: Context
    ) -> lms.GetChainCheckpointResponse:
        self._require_secret(context)
        history_hash = self.reader.read_now(lambda: history_hash_at(request.index))
        return lms.GetChainCheckpointResponse(chain=history_hash or b"")

    @server_streaming
    async def WatchRaft(  # noqa: N802
        self, request: lms.WatchRaftRequest, context: Context
    ) -> AsyncIterator[lms.WatchRaftResponse]:
        await self._admit_watcher(context)
        async with aclosing(self._raft_watch.watch()) as responses:
            async for response in responses:
                self._require_watcher(context)  # the session may have ended
                yield response

    @unary
    async def ListIncidents(  # noqa: N802
        self, request: lms.ListIncidentsRequest, context: Context
    ) -> lms.ListIncidentsResponse:
        await self._admit_watcher(context)
        incidents = await asyncio.to_thread(read_incidents, self.folder, request.until_ms)
        return lms.ListIncidentsResponse(incidents=incidents)

    @server_streaming
    def CutLinks(  # noqa: N802
        self, request: lms.CutLinksRequest, context: Context
    ) -> AsyncIterator[lms.CutLinksResponse]:
        self._require_secret(context)
        if self.link_cuts is None:
            raise lms_error("CUTS_NOT_ALLOWED")
        return self.link_cuts.cut(request)

    # --- backups ---

    @server_streaming
    async def Backup(self, request: lms.BackupRequest, context: Context) -> AsyncIterator[lms.BackupResponse]:  # noqa: N802
        self._require_secret(context)
        deadline = Deadline.of(context, default=BACKUP_SECONDS_MAX, at_most=BACKUP_SECONDS_MAX)
        await self.reader.catch_up()
        async with aclosing(self.backups.backup(deadline, database_only=request.database_only)) as responses:
            async for response in responses:
                yield response

    @server_streaming
    def ReadChunks(  # noqa: N802
        self, request: lms.ReadChunksRequest, context: Context
    ) -> AsyncIterator[lms.ReadChunksResponse]:
        self._require_secret(context)
        return self.reader.contents.serve(request)

    @unary
    async def ConfirmBackup(  # noqa: N802
        self, request: lms.ConfirmBackupRequest, context: Context
    ) -> lms.ConfirmBackupResponse:
        self._require_secret(context)
        if request.remote:
            self.backups.record.made()
        return lms.ConfirmBackupResponse()

    @unary
    async def SaveBackup(self, request: lms.SaveBackupRequest, context: Context) -> lms.SaveBackupResponse:  # noqa: N802
        token_sha256, deadline = _token_sha256(context), _deadline(context)
        await require_permission(self.reader, token_sha256, "record_backup", deadline)
        await self.backups.require_room()
        record = Command(record_backup=RecordBackup(node_id=self._node_id))
        await self.proposer.propose_new(record, token_sha256, deadline)
        return await self.backups.save(
            Deadline.of(context, default=BACKUP_SECONDS_MAX, at_most=BACKUP_SECONDS_MAX)
        )

    # --- the bucket ---

    @unary
    async def MoveFiles(self, request: lms.MoveFilesRequest, context: Context) -> lms.MoveFilesResponse:  # noqa: N802
        self._require_secret(context)
        return await Moves(self.reader, self.proposer).serve(request, _deadline(context))

    # --- runners ---

    @unary
    async def ChangeRunner(  # noqa: N802
        self, request: lms.ChangeRunnerRequest, context: Context
    ) -> lms.ChangeRunnerResponse:
        self._require_secret(context)
        fields = Fields()
        fields.request_id(request.request_id)
        fields.done()
        await self.proposer.propose_own(
            Command(change_runner=request), request.request_id, _deadline(context)
        )
        return lms.ChangeRunnerResponse()

    @unary
    async def ListRunners(self, request: lms.ListRunnersRequest, context: Context) -> lms.ListRunnersResponse:  # noqa: N802
        self._require_secret(context)
        await self.reader.barrier(_deadline(context))
        return lms.ListRunnersResponse(runners=await self.reader.read(all_runners))

    # --- the model server ---

    @unary
    async def RecordModelCheck(  # noqa: N802
        self, request: lms.RecordModelCheckRequest, context: Context
    ) -> lms.RecordModelCheckResponse:
        self._require_secret(context)
        fields = Fields()
        fields.request_id(request.request_id)
        fields.done()
        command = Command(record_model_check=request)
        await self.proposer.propose_own(command, request.request_id, _deadline(context))
        return lms.RecordModelCheckResponse()

    # --- accounts and receipts ---

    @unary
    async def Bootstrap(self, request: lms.BootstrapRequest, context: Context) -> lms.BootstrapResponse:  # noqa: N802
        """Creates the first administrator."""
        self._require_secret(context)
        deadline = _deadline(context)
        await self.reader.barrier(deadline)
        if self.reader.read_now(count_users):
            raise lms_error("CLASSROOM_HAS_USERS")
        administrator = AddFirstAdministrator(
            username=request.username,
            display_name=request.display_name or request.username,
            password_hash=await self.passwords.hash(request.password, "password", ADMINISTRATOR),
            teaches=request.teaches,
        )
        await self.proposer.propose_new(Command(add_first_administrator=administrator), b"", deadline)
        return lms.BootstrapResponse()

    @unary
    async def ResetAdministrator(  # noqa: N802
        self, request: lms.ResetAdministratorRequest, context: Context
    ) -> lms.ResetAdministratorResponse:
        """The operator has the one-time code; the cluster gets its digest, which is also the request id. So a
        retry through any node has no further effect."""
        self._require_secret(context)
        fields = Fields()
        fields.username("username", request.username)
        if len(request.code_sha256) != DIGEST_BYTES:
            fields.wrong("code_sha256", "WRONG_LENGTH", expected=DIGEST_BYTES, sent=len(request.code_sha256))
        fields.done()
        code = LinkCodeDigest(username=request.username, code_sha256=request.code_sha256)
        command = Command(reset_administrator=ResetPassword(code=code, lifetime_ms=RESET_CODE_LIFETIME_MS))
        done = await self.proposer.propose_own(command, request.code_sha256.hex(), _deadline(context))
        return lms.ResetAdministratorResponse(
            expires=done.link_codes[0].expires, index=done.index, term=done.term
        )

    @unary
    async def ResetTime(self, request: lms.ResetTimeRequest, context: Context) -> lms.ResetTimeResponse:  # noqa: N802
        self._require_secret(context)
        fields = Fields()
        fields.request_id(request.request_id)
        fields.done()
        command = Command(reset_time=ResetTime())
        done = await self.proposer.propose_own(command, request.request_id, _deadline(context))
        return lms.ResetTimeResponse(index=done.index, term=done.term)

    @unary
    async def VerifyReceipt(  # noqa: N802
        self, request: lms.VerifyReceiptRequest, context: Context
    ) -> lms.VerifyReceiptResponse:
        """Public, so that students can check receipts without the staff. Only somebody who has the digest of
        a submission learns that it exists."""
        await self.reader.catch_up()
        return self.reader.read_now(lambda: _verify_receipt(request))

    def _require_secret(self, context: Context) -> None:
        """Raises LmsError NO_SECRET."""
        if not self._has_secret(context):
            raise lms_error("NO_SECRET")

    async def _admit_watcher(self, context: Context) -> None:
        """Checks the caller, and once more after catching up: their session may have just been opened on
        another node. Raises LmsError."""
        try:
            self._require_watcher(context)
        except LmsError:
            await self.reader.catch_up()
            self._require_watcher(context)

    def _require_watcher(self, context: Context) -> None:
        """Raises LmsError unless the caller is an operator or an administrator."""
        if not self._has_secret(context):
            # Watching matters most when there is no quorum, so this node's own state decides.
            token_sha256 = _token_sha256(context)
            roles = self.reader.read_now(lambda: principal_of(token_sha256)).roles
            if lms.ROLE_ADMINISTRATOR not in roles:
                raise lms_error("WRONG_ROLE", roles="administrator", action="watch_raft")

    def _has_secret(self, context: Context) -> bool:
        return self.secret.is_in(context.invocation_metadata() or ())


def _token_sha256(context: Context) -> bytes:
    """The digest of an administrator's session token. Raises LmsError NO_SECRET."""
    try:
        return session_token_sha256(context)
    except LmsError:
        raise lms_error("NO_SECRET") from None


def _deadline(context: Context) -> Deadline:
    return Deadline.of(context, default=DEFAULT_SECONDS, at_most=SECONDS_MAX)


def _verify_receipt(request: lms.VerifyReceiptRequest) -> lms.VerifyReceiptResponse:
    response = lms.VerifyReceiptResponse(applied_index=applied_index(), accepts_short_digest=True)
    number = ids.SUBMISSION.number(request.submission_id)
    receipt = SubmissionReceipt.get_or_none(SubmissionReceipt.submission == number)
    digits = request.sha256.lower()
    if receipt is None or len(digits) < DIGITS_MIN or not receipt.sha256.startswith(digits):
        response.finding = f"holds no such submission up to entry {response.applied_index}"
    else:
        response.genuine = (receipt.log_index, receipt.term) == (request.index, request.term)
        where = f"entry {receipt.log_index}, term {receipt.term}"
        response.finding = f"holds it at {where}" if response.genuine else f"holds it, but at {where}"
    return response


class MembershipChanges:
    """Changes of the members and of the leader. Only the leader makes them, and all are idempotent."""

    def __init__(self, raft_node: RaftNode, rules: ClusterRules | None = None) -> None:
        self._raft_node = raft_node
        self._rules = rules

    async def change(
        self, request: lms.ChangeMembershipRequest, deadline: Deadline
    ) -> lms.ChangeMembershipResponse:
        """Returns once all of the change is committed. Raises LmsError NOT_LEADER, NO_QUORUM,
        INVALID_FIELD, OUTCOME_UNKNOWN, NO_AVAILABLE_QUORUM and CHANGE_ERRORS."""
        wanted = _checked_change(request)
        await self._require_leadership(deadline)
        if self._rules:
            await self._rules.require_current(request.add_learners)
        membership = self._raft_node.status().membership
        remaining = remaining_change(wanted, membership)
        if _repeats_an_address(remaining, membership):
            raise lms_error("IMPOSSIBLE")
        if remaining != MembershipChange():
            try:
                membership = await self._raft_node.change_membership(remaining, deadline.remaining())
            except NotProposed as failure:
                if failure.reason == "impossible" and self._raft_node.status().membership != membership:
                    raise lms_error("CHANGE_PENDING") from failure  # an earlier request has just made it
                raise self._error(failure.reason, remaining) from failure
            except OutcomeUnknown as failure:
                raise lms_error("OUTCOME_UNKNOWN") from failure
        elif membership != self._raft_node.applied_membership:
            raise lms_error("CHANGE_PENDING")  # it is in the log, but not committed yet
        return lms.ChangeMembershipResponse(membership=membership_message(membership))

    async def transfer(
        self, request: lms.TransferLeadershipRequest, deadline: Deadline
    ) -> lms.TransferLeadershipResponse:
        """Returns when another node, or the requested one, leads. Raises LmsError."""
        await self.require_transferable(request, deadline)
        status = self._raft_node.status()
        target = request.node_id or None
        if target == status.node_id:
            return lms.TransferLeadershipResponse(leader_id=status.node_id)
        try:
            leader_id = await self._raft_node.transfer_leadership(target, deadline.remaining())
        except TransferFailed as failure:
            if self._raft_node.status().role is not Role.LEADER:
                raise lms_error("OUTCOME_UNKNOWN") from failure  # the target may still be elected
            raise lms_error("NOT_TRANSFERRED", cause=str(failure)) from failure
        return lms.TransferLeadershipResponse(leader_id=leader_id)

    async def require_transferable(self, request: lms.TransferLeadershipRequest, deadline: Deadline) -> None:
        """Raises LmsError NOT_LEADER, and INVALID_FIELD for a node that cannot lead."""
        await self._require_leadership(deadline)
        if request.node_id and request.node_id not in self._raft_node.status().membership.voters:
            raise invalid_field("node_id", "NOT_A_VOTER")

    async def _require_leadership(self, deadline: Deadline) -> None:
        """The read index shows whether this node still leads: a deposed leader may not know it yet."""
        try:
            await self._raft_node.read_index(deadline.remaining())
        except ReadUnavailable as failure:
            raise lms_error("NO_QUORUM") from failure
        if (status := self._raft_node.status()).role is not Role.LEADER:
            raise not_leader_error(status)

    def _error(self, reason: str, change: MembershipChange) -> LmsError:
        status = self._raft_node.status()
        if reason == "no_available_quorum":
            voters = {*status.membership.voters, *change.promote}
            missing = [p.node_id for p in status.peers if p.node_id in voters and not p.available]
            if not missing:  # they have come back since
                return lms_error("CHANGE_PENDING")
            return lms_error("NO_AVAILABLE_QUORUM", nodes=", ".join(missing))
        if reason.upper() in CHANGE_ERRORS:
            return lms_error(reason.upper())
        return not_leader_error(status) if reason in ("not_leader", "no_leader") else lms_error("NO_QUORUM")


def remaining_change(wanted: MembershipChange, membership: Membership) -> MembershipChange:
    """The parts of the change that are not made yet."""
    known = dict(membership.addresses)
    return MembershipChange(
        add_learners=tuple(
            (node, address)
            for node, address in wanted.add_learners
            if node not in membership.members or known.get(node) != address
        ),
        promote=tuple(node for node in wanted.promote if node not in membership.voters),
        remove=tuple(node for node in wanted.remove if node in membership.members),
    )


def _repeats_an_address(change: MembershipChange, membership: Membership) -> bool:
    """Whether a new node would share its address with another member."""
    members = (*membership.addresses, *change.add_learners)
    addresses = [address for node, address in members if node not in change.remove]
    return any(addresses.count(address) > 1 for _, address in change.add_learners)


def membership_message(membership: Membership) -> lms.Membership:
    return lms.Membership(
        voters=membership.voters,
        outgoing=membership.outgoing,
        learners=membership.learners,
        addresses=dict(membership.addresses),
    )


def _checked_change(request: lms.ChangeMembershipRequest) -> MembershipChange:
    """Raises LmsError INVALID_FIELD."""
    wrong = [
        violation("add_learners", "NOT_AN_ADDRESS", node=node, address=address)
        for node, address in request.add_learners.items()
        if not NODE_ID.fullmatch(node) or not is_address(address)
    ]
    if wrong:
        raise invalid(wrong)
    change = MembershipChange(
        tuple(sorted(request.add_learners.items())), tuple(request.promote), tuple(request.remove)
    )
    if change == MembershipChange():
        raise invalid_field("add_learners", "NO_NODE")
    return change


@dataclass(eq=False, repr=False)
class ClusterStatus:
    """`clock` returns Unix time in seconds."""

    raft_node: RaftNode
    reader: Reader
    tutor: TutorClient
    disk: DiskMonitor
    alarms: Alarms
    problems: NodeProblems
    backups: BackupRecord
    turns: Turns
    clock: Callable[[], float]

    def __post_init__(self) -> None:
        self._hashing = asyncio.Lock()
        self._hash_admission = Admission(HASHES_MAX, "TOO_MANY_HASHES")

    async def get(self, *, with_state_hash: bool) -> lms.GetClusterStatusResponse:
        """This node's own status, without a quorum. It is public. Raises LmsError TOO_MANY_HASHES."""
        status = self.raft_node.status()
        users, pending, erasure, details = self.reader.read_now(
            lambda: (count_users(), count_pending_tutor_queries(), last_erasure(), stored_details())
        )
        response = lms.GetClusterStatusResponse(
            node_id=status.node_id,
            role=ROLES[status.role],
            term=status.term,
            leader_id=status.leader_id or "",
            last_index=status.last_index,
            commit_index=status.commit_index,
            applied_index=status.applied_index,
            tutor_reachable=self.tutor.reachable,
            tutor_model=self.tutor.status.model,
            tutor_generates=self.tutor.status.mode == ANSWER_MODE_FREE,
            tutor_queue=self.tutor.status.queue_length,
            tutor_queue_limit=self.tutor.status.queue_limit,
            tutor_writer=WRITERS.get(self.tutor.status.writer, lms.TUTOR_WRITER_UNSPECIFIED),
            tutor_writer_percent=self.tutor.status.writer_percent,
            tutors=map(_tutor_server, self.tutor.servers),
            users=users,
            pending_queries=pending,
            peers=[_peer(peer, status) for peer in status.peers],
            membership=membership_message(status.membership),
            first_index=status.first_index,
            synced=status.synced,
            elections={
                "timeout": status.campaigns_by_timeout,
                "transfer": status.campaigns_by_transfer,
            },
            disk_free=self.disk.free,
            alarms=[alarm.english for alarm in self.alarms.texts()],
            alarm_texts=self.alarms.texts(),
            rules_version=RULES_VERSION,
            clock_ms=int(self.clock() * 1000),
            problems=self.problems.current(),
            backups=self.backups.times,
            last_erasure_ms=erasure.time_ms,
            rewriting=self.turns.is_claimed,
            decodes_unconfined=not can_confine(),
            course_details=details,
        )
        if with_state_hash:
            with self._hash_admission.admitted():
                async with self._hashing:  # one at a time: it reads every row
                    response.applied_index, response.state_hash = await self.reader.state_hash()
        return response


def _tutor_server(server: TutorServer) -> lms.TutorServerStatus:
    status = server.status
    return lms.TutorServerStatus(
        address=server.address,
        reachable=server.reachable,
        model=status.model,
        queue=status.queue_length,
        queue_limit=status.queue_limit,
        writer=WRITERS.get(status.writer, lms.TUTOR_WRITER_UNSPECIFIED),
        writer_percent=status.writer_percent,
        answered=status.answered,
    )


def _peer(peer: PeerProgress, status: Status) -> lms.PeerStatus:
    return lms.PeerStatus(
        node_id=peer.node_id,
        address=dict(status.membership.addresses).get(peer.node_id, ""),
        match_index=peer.match_index,
        active=peer.active,
        next_index=peer.next_index,
        state=STATES[peer.state],
        lag=max(0, status.last_index - peer.match_index),
        is_learner=peer.node_id in status.membership.learners,
        synced=peer.synced,
    )
