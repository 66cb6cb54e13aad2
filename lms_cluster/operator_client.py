"""The client for operators' calls: lmsctl, the launcher and joining nodes use it.

Calls block. Calls for the leader follow it to its address, and are retried through elections and timeouts,
since all of them are idempotent.
"""

import secrets
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from hashlib import sha256
from queue import Empty, SimpleQueue

import grpc
from google.rpc.error_details_pb2 import ErrorInfo
from grpc_status import rpc_status

from lms_cluster.config import ClusterConfig, read_secret
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import AdminServiceStub
from protos.problems import Survey, in_english, no_answer, survey
from protos.problems import Views as Views  # noqa: PLC0414
from protos.problems import leader_of as leader_of  # noqa: PLC0414
from protos.rules.replaced_clusters import proof_metadata
from protos.shared.keepalive import KEEPALIVE_OPTIONS, TRANSPORT_FAILURES
from protos.shared.tls import CLIENT, Certificate, open_blocking_channel
from raft.runtime.secret import ClusterSecret

type Method[T] = Callable[[AdminServiceStub], Callable[..., T]]

CONNECT_SECONDS = 1.0
STATUS_SECONDS = 2.0
STATE_HASH_SECONDS = 30.0
TRY_SECONDS = 5.0
CHUNKS_SECONDS = 300.0
RETRY_SECONDS = 30.0
PAUSE_SECONDS = 0.2
TRANSIENT = frozenset(
    {
        "UNAVAILABLE",
        "NOT_LEADER",
        "CHANGE_PENDING",
        "TRANSFERRING",
        "NO_QUORUM",
        "OUTCOME_UNKNOWN",
        "OVERLOADED",
        "DISK_ALMOST_FULL",
        "CLOCK_WRONG",
    }
)
"""Errors after which a retry, or another node, may succeed."""

UNKNOWN_OUTCOME = (
    "no node confirmed this, so it may or may not take effect. It is safe to run the command again"
)
READY = grpc.ChannelConnectivity.READY


class OperationRefused(Exception):
    """`reason` is that of ErrorInfo, or "UNAVAILABLE" if no node answers. After OUTCOME_UNKNOWN the operation
    may take effect, now or later."""

    def __init__(self, reason: str, message: str) -> None:
        super().__init__(message)
        self.reason = reason


class Unreachable(Exception):
    """No connection to the node: nothing was sent."""


class Attempts:
    """What the failed attempts of an operation say about its outcome. Once that of one attempt is unknown,
    only a success changes that: a later refusal is about the later attempt."""

    def __init__(self) -> None:
        self.result = OperationRefused("UNAVAILABLE", "no node answers")

    def failed(self, reason: str, message: str) -> None:
        if reason in ("UNAVAILABLE", "OUTCOME_UNKNOWN"):
            self.result = OperationRefused("OUTCOME_UNKNOWN", UNKNOWN_OUTCOME)
        elif not self.is_unknown:
            self.result = OperationRefused(reason, message)

    @property
    def is_unknown(self) -> bool:
        return self.result.reason == "OUTCOME_UNKNOWN"


class OperatorClient:
    """`addresses`: node ids to "host:port". Public calls need no `secret`."""

    def __init__(
        self,
        addresses: Mapping[str, str],
        secret: ClusterSecret | None,
        certificate: Certificate | None = None,
    ) -> None:
        self._addresses = dict(addresses)
        self._certificate = certificate
        self._metadata = secret.metadata if secret else ()
        self._failures: dict[str, str] = {}
        """Why each node last failed to give its status."""

    def status(self, node_id: str, *, with_state_hash: bool = False) -> lms.GetClusterStatusResponse | None:
        """The node's status, or None if it does not answer. Without the hash if that takes too long."""
        view = None
        try:
            with _stub(self._addresses[node_id], self._certificate) as stub:
                view = stub.GetClusterStatus(
                    lms.GetClusterStatusRequest(), timeout=STATUS_SECONDS, metadata=self._metadata
                )
                if with_state_hash:  # only for a node that has answered: the hash takes long
                    request = lms.GetClusterStatusRequest(with_state_hash=True)
                    view = stub.GetClusterStatus(request, timeout=STATE_HASH_SECONDS, metadata=self._metadata)
        except grpc.RpcError as error:
            self._failures[node_id] = _details(error)
        return view

    def statuses(self, *, with_state_hash: bool = False) -> Views:
        """The status of all nodes, queried in parallel."""
        with ThreadPoolExecutor(max(1, len(self._addresses))) as threads:
            views = threads.map(partial(self.status, with_state_hash=with_state_hash), self._addresses)
            return dict(zip(self._addresses, views, strict=True))

    def report_recovery(self, proofs: Iterable[str]) -> None:
        """Stops the nodes whose cluster was replaced, as far as they answer."""
        metadata = proof_metadata(proofs)

        def tell(address: str) -> None:
            with suppress(grpc.RpcError), _stub(address, self._certificate) as stub:
                stub.GetClusterStatus(
                    lms.GetClusterStatusRequest(), timeout=STATUS_SECONDS, metadata=metadata
                )

        with ThreadPoolExecutor(max(1, len(self._addresses))) as threads:
            list(threads.map(tell, self._addresses.values()))

    def survey(self, views: Views) -> Survey:
        """The problems in the result of `statuses`, and those of this client's certificate."""
        return survey(views, self._failures, self._certificate.problems() if self._certificate else ())

    def change_membership(
        self, change: lms.ChangeMembershipRequest, seconds: float = RETRY_SECONDS
    ) -> lms.Membership:
        """Returns the new membership. Raises OperationRefused."""
        return self._ask(lambda stub: stub.ChangeMembership, change, seconds).membership

    def transfer_leadership(self, node_id: str = "", seconds: float = RETRY_SECONDS) -> str:
        """Returns the new leader's id. An empty `node_id` means the node with the most complete log. Raises
        OperationRefused."""
        request = lms.TransferLeadershipRequest(node_id=node_id)
        # Without a target, a retry would take the leadership from the new leader.
        answer = self._ask(
            lambda stub: stub.TransferLeadership, request, seconds, is_idempotent=bool(node_id)
        )
        return answer.leader_id

    def bootstrap(self, request: lms.BootstrapRequest, seconds: float = RETRY_SECONDS) -> None:
        """Creates the first administrator. Raises OperationRefused."""
        self._ask(lambda stub: stub.Bootstrap, request, seconds)

    def reset_administrator(
        self, username: str, code_sha256: bytes, seconds: float = RETRY_SECONDS
    ) -> lms.ResetAdministratorResponse:
        """`code_sha256`: digest of the one-time sign-in code, 32 bytes. Raises OperationRefused."""
        request = lms.ResetAdministratorRequest(username=username, code_sha256=code_sha256)
        return self._ask(lambda stub: stub.ResetAdministrator, request, seconds)

    def reset_time(self, request_id: str, seconds: float = RETRY_SECONDS) -> lms.ResetTimeResponse:
        """Raises OperationRefused."""
        return self._ask(lambda stub: stub.ResetTime, lms.ResetTimeRequest(request_id=request_id), seconds)

    def move_files(self, request: lms.MoveFilesRequest) -> lms.MoveFilesResponse:
        """Raises OperationRefused."""
        return self._ask(lambda stub: stub.MoveFiles, request, RETRY_SECONDS)

    def probe_bucket(self, node_id: str) -> lms.MoveFilesResponse:
        """Raises OperationRefused."""
        request = lms.MoveFilesRequest(probe=True)
        with self._calling(node_id) as stub:
            return stub.MoveFiles(request, timeout=RETRY_SECONDS, metadata=self._metadata)

    def add_runner(self, name: str, seconds: float = RETRY_SECONDS) -> str:
        """Returns the runner's new token. The cluster gets only its digest. Raises OperationRefused."""
        token = secrets.token_urlsafe(32)
        self._change_runner(name, sha256(token.encode()).digest(), seconds)
        return token

    def remove_runner(self, name: str) -> None:
        """Raises OperationRefused."""
        self._change_runner(name, b"", RETRY_SECONDS)

    def _change_runner(self, name: str, token_sha256: bytes, seconds: float) -> None:
        request = lms.ChangeRunnerRequest(
            request_id=secrets.token_hex(16), name=name, token_sha256=token_sha256
        )
        self._ask(lambda stub: stub.ChangeRunner, request, seconds)

    def record_model_check(self, request: lms.RecordModelCheckRequest) -> None:
        """Raises OperationRefused."""
        self._ask(lambda stub: stub.RecordModelCheck, request, RETRY_SECONDS)

    def runners(self) -> list[lms.RegisteredRunner]:
        """Raises OperationRefused."""
        return list(self._ask(lambda stub: stub.ListRunners, lms.ListRunnersRequest(), RETRY_SECONDS).runners)

    def verify_receipt(
        self, node_id: str, receipt: lms.VerifyReceiptRequest
    ) -> lms.VerifyReceiptResponse | None:
        """The node's verdict, or None if it does not answer. Raises OperationRefused."""
        try:
            with _stub(self._addresses[node_id], self._certificate) as stub:
                return stub.VerifyReceipt(receipt, timeout=STATUS_SECONDS)
        except grpc.RpcError as error:
            reason, _ = _reason_of(error)
            if reason == "UNAVAILABLE":
                return None
            raise OperationRefused(reason, f"{node_id}: {_details(error)}") from None

    def backup(
        self, node_id: str, seconds: float, *, database_only: bool = False
    ) -> Iterator[lms.BackupResponse]:
        """A copy of the node's state, in parts. Raises OperationRefused."""
        request = lms.BackupRequest(database_only=database_only)
        with self._calling(node_id) as stub:
            yield from stub.Backup(request, timeout=seconds, metadata=self._metadata)

    def read_chunks(self, node_id: str, keys: Sequence[bytes]) -> dict[bytes, bytes | None]:
        """Leaves out unknown chunks, and has None for unreadable ones. Raises OperationRefused."""
        request = lms.ReadChunksRequest(sha256=keys)
        with self._calling(node_id) as stub:
            parts = stub.ReadChunks(request, timeout=CHUNKS_SECONDS, metadata=self._metadata)
            return {key: part.data or None for key, part in zip(keys, parts, strict=True) if not part.unknown}

    @contextmanager
    def _calling(self, node_id: str) -> Iterator[AdminServiceStub]:
        """Turns the failure of a call into OperationRefused."""
        with _stub(self._addresses[node_id], self._certificate) as stub:
            try:
                yield stub
            except grpc.RpcError as error:
                reason, _ = _reason_of(error)
                is_unreachable = error.code() == grpc.StatusCode.UNAVAILABLE and reason == "UNAVAILABLE"
                message = (
                    f" {no_answer(_details(error)).english}" if is_unreachable else f": {_details(error)}"
                )
                raise OperationRefused(reason, f"{node_id}{message}") from None

    def confirm_backup(self) -> None:
        """Tells every node that a remote backup was stored. Those that miss it learn it from the others."""
        for address in self._addresses.values():
            with suppress(grpc.RpcError), _stub(address, self._certificate) as stub:
                stub.ConfirmBackup(
                    lms.ConfirmBackupRequest(remote=True), timeout=STATUS_SECONDS, metadata=self._metadata
                )

    def _ask[T](self, method: Method[T], request: object, seconds: float, *, is_idempotent: bool = True) -> T:
        """Calls one node after another, or the leader that a node names. Raises OperationRefused."""
        deadline = time.monotonic() + seconds
        hint = ""
        attempts = Attempts()
        while time.monotonic() < deadline:
            for address in [hint] if hint else list(self._addresses.values()):
                hint = ""
                try:
                    with _stub(address, self._certificate, connects_first=True) as stub:
                        return method(stub)(request, timeout=TRY_SECONDS, metadata=self._metadata)
                except Unreachable:
                    continue  # keep the error of a node that answered
                except grpc.RpcError as error:
                    reason, leader = _reason_of(error)
                    attempts.failed(reason, _details(error))
                    if reason not in TRANSIENT or (attempts.is_unknown and not is_idempotent):
                        raise attempts.result from None
                    if leader:
                        hint = leader
                        break
            time.sleep(PAUSE_SECONDS)
        if attempts.result.reason == "UNAVAILABLE" and self._certificate:
            # An attempt to connect does not tell why it has failed.
            causes = in_english(self.survey(self.statuses()).problems)
            raise OperationRefused("UNAVAILABLE", "; ".join(causes) or str(attempts.result))
        raise attempts.result


def operator_client(config: ClusterConfig) -> OperatorClient:
    """A client for all nodes of the configuration, with the secret. Raises ConfigError."""
    return OperatorClient(config.addresses, read_secret(config.secret_file), config.certificate(CLIENT))


@contextmanager
def _stub(
    address: str, certificate: Certificate | None, *, connects_first: bool = False
) -> Iterator[AdminServiceStub]:
    """With `connects_first`, any later failure means that the request was sent. Raises Unreachable."""
    options = (("grpc.use_local_subchannel_pool", 1), *KEEPALIVE_OPTIONS)
    with open_blocking_channel(address, certificate, options) as channel:
        if connects_first:
            _connect(channel)
        yield AdminServiceStub(channel)


def _connect(channel: grpc.Channel) -> None:
    """Raises Unreachable."""
    states: SimpleQueue[grpc.ChannelConnectivity] = SimpleQueue()
    deadline = time.monotonic() + CONNECT_SECONDS
    notify = states.put
    channel.subscribe(notify, try_to_connect=True)
    try:
        while (state := states.get(timeout=max(0.0, deadline - time.monotonic()))) is not READY:
            if state is grpc.ChannelConnectivity.TRANSIENT_FAILURE:
                raise Unreachable
    except Empty:
        raise Unreachable from None
    finally:
        channel.unsubscribe(notify)


def _reason_of(error: grpc.RpcError) -> tuple[str, str]:
    """ErrorInfo.reason, and the leader's address if the error has it."""
    status = rpc_status.from_call(error)
    for detail in status.details if status else ():
        info = ErrorInfo()
        if detail.Unpack(info):
            return info.reason, info.metadata.get("address", "")
    return ("UNAVAILABLE" if error.code() in TRANSPORT_FAILURES else "INTERNAL"), ""


def _details(error: grpc.RpcError) -> str:
    return error.details() or error.code().name
