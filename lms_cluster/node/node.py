"""The composition root: databases, Raft node, services and background tasks of one node."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Coroutine, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from random import SystemRandom
from typing import Any, cast

import grpc
from grpc_health.v1 import health, health_pb2_grpc
from grpc_reflection.v1alpha import reflection
from prometheus_client import CollectorRegistry

from lms_cluster.api.account_writes import AccountWrites
from lms_cluster.api.admin_service import AdminService, ClusterStatus
from lms_cluster.api.anonymous_files import AnonymousFiles
from lms_cluster.api.auth import PasswordCheck, Passwords, Sessions
from lms_cluster.api.backups import Backups
from lms_cluster.api.calendars import Calendars
from lms_cluster.api.chats import Chats
from lms_cluster.api.events import EventFeed, EventStreams
from lms_cluster.api.extractor import Extractor
from lms_cluster.api.files import FileTransfers
from lms_cluster.api.gate.gate import Gate
from lms_cluster.api.joining import Joining
from lms_cluster.api.link_cuts import LinkCuts
from lms_cluster.api.lms_service import LmsService, Reads
from lms_cluster.api.lti import LtiCalls
from lms_cluster.api.mail_requests import MailRequests
from lms_cluster.api.provider_sign_in import ProviderSignIn
from lms_cluster.api.push_requests import PushRequests
from lms_cluster.api.runner_service import RunnerService
from lms_cluster.api.spelling import Spelling
from lms_cluster.api.student_files import StudentFiles
from lms_cluster.api.writes import Writes
from lms_cluster.bucket.access import Bucket
from lms_cluster.bucket.upkeep import BucketUpkeep
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.config import ClusterConfig, Plaintext, read_secret
from lms_cluster.lti.grade_sender import GradeSender
from lms_cluster.lti.roster_follower import RosterFollower
from lms_cluster.lti.tool_key import ToolKey
from lms_cluster.mail.alerts import AlertMailer
from lms_cluster.mail.mailer import Mailer
from lms_cluster.node.backup_times import BackupRecord
from lms_cluster.node.clocks import ClockMonitor, StatusClient
from lms_cluster.node.cluster_rules import ClusterRules
from lms_cluster.node.contents import Contents, PeerChunks
from lms_cluster.node.data_dir import JOINING_FILE, DataDir, DataDirError, open_databases
from lms_cluster.node.fencing import Fence
from lms_cluster.node.file_upkeep import FileUpkeep
from lms_cluster.node.health import (
    LMS,
    Alarms,
    DiskMonitor,
    FreeBytes,
    HealthReporter,
    NodeMetrics,
    free_bytes,
    serve_metrics,
)
from lms_cluster.node.incidents import IncidentLog, StatusRecorder
from lms_cluster.node.membership import ClusterJoin, ForeignDataDetector, JoinRefused, RemovalDetector
from lms_cluster.node.previews import Previews
from lms_cluster.node.problems import NodeProblems
from lms_cluster.node.purge import Purger
from lms_cluster.node.recovery import HistoryChecker, HistoryDiverged, scrub
from lms_cluster.node.reextractor import Reextractor
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.node.scheduler import ReminderScheduler
from lms_cluster.node.sheet_indexer import SheetIndexer
from lms_cluster.node.turns import Turns
from lms_cluster.node.upload_cleaner import UploadCleaner
from lms_cluster.operator_client import TRY_SECONDS, OperatorClient
from lms_cluster.public_address import AddressWatch
from lms_cluster.push.keys import ServerKey
from lms_cluster.push.pusher import Pusher
from lms_cluster.tutor_client.client import TutorClient
from lms_cluster.tutor_client.dispatcher import DelayReporter, TutorDispatcher
from lms_cluster.tutor_client.explanations import ExplanationWriter
from lms_cluster.tutor_client.meaning_search import IndexKeeper, MeaningSearch
from lms_cluster.tutor_client.short_answers import ShortAnswerWriter
from lms_cluster.tutor_client.suggesting import Passages
from protos import lms_pb2_grpc, raft_pb2_grpc, runner_pb2_grpc
from protos.shared.logs import Logger
from protos.shared.metrics_endpoint import MetricsEndpoint
from protos.shared.tls import Certificate, Listening, start_server
from protos.shared.tls_roles import runner_fence
from raft import Config, NodeId, Role
from raft.runtime.grpc_transport import SERVER_OPTIONS, PeerTransport
from raft.runtime.metrics import Metrics
from raft.runtime.raft_node import RaftNode, TransferFailed
from raft.runtime.secret import ClusterSecret
from raft.runtime.server import RaftServicer
from storage.errors import StateCorrupted
from storage.files import SNAPSHOT_FOLDER, exists
from storage.state.classroom import Classroom

ADMIN = "lms.v1.AdminService"

GRACE_SECONDS = 1.0
HAND_OVER_SECONDS = 2.0
RESTART_SECONDS = 1.0
STARTUP_TICKS = 40
"""Two seconds, in which every peer that is up reconnects, and the node asks all of them for a pre-vote."""
STREAMS_MAX = 2_000
"""Calls at once over one connection."""

_log = Logger(__name__)


class Node:
    """Call `start` and `stop` once each, on one event loop. A process can have several nodes.

    `ended` completes when the node has to stop, with the reason: RemovedFromCluster, JoinRefused,
    ForeignData, DataDirError, HistoryDiverged or a storage failure.
    """

    def __init__(
        self,
        config: ClusterConfig,
        node_id: str,
        *,
        join: bool = False,
        times_set_aside: int = 0,
        measure_disk: FreeBytes = free_bytes,
    ) -> None:
        """Opens or creates the node's databases. With `join`, or if it was stopped while it joined, the
        node asks the other nodes of the configuration to add it. `times_set_aside` is for the metrics.

        Raises ConfigError for an unknown node or an unusable secret, DataDirError and StorageFailed."""
        own = config.node(node_id)
        secret = _read_secrets(config)
        self.node_id = node_id
        self.ended: asyncio.Future[BaseException] = asyncio.get_running_loop().create_future()
        self._own = own
        self._config = config
        self._certificate = config.server_certificate(node_id)
        certificate = None if config.plaintext is Plaintext.USED else self._certificate
        self._folder = DataDir(own.data)
        try:
            self._store, self._classroom = open_databases(own)
        except BaseException:
            self._folder.release()
            raise
        self._registry = CollectorRegistry()
        self._incidents = IncidentLog(own.data)
        self._alarms = Alarms(lambda kind, what: self._incidents.add(kind, detail=what))
        transport = PeerTransport(
            node_id, config.addresses, secret, self._store.cluster_id, self._store.set_cluster_id, certificate
        )
        self._raft_node = RaftNode(
            Config(
                node_id, defer_commit_index=True, requests_confirm_reads=True, startup_ticks=STARTUP_TICKS
            ),
            self._store,
            self._classroom,
            transport,
            snapshot_folder=own.data / SNAPSHOT_FOLDER,
            random=SystemRandom(),
            metrics=Metrics(self._registry),
            evidence_store=self._store,
        )
        rules = ClusterRules(self._raft_node, self._classroom.rules_version, own.data, certificate)
        transport.peer_check = rules
        transport.on_disconnected = self._raft_node.peer_disconnected
        self._raft_node.failed.add_done_callback(lambda failed: self._end(failed.result()))
        disk = DiskMonitor(own.data, self._raft_node, self._alarms, measure_disk)
        self._registry.register(NodeMetrics(self._alarms, disk, self._classroom, times_set_aside))
        self._tutor = TutorClient(*config.tutors, certificate=certificate)
        client = OperatorClient(config.peers_of(node_id), secret, certificate)
        self._fence = Fence(own, lambda: self._store.cluster_id, transport, client, secret)
        self._services = Services(
            self._raft_node,
            self._classroom,
            self._tutor,
            disk,
            self._alarms,
            secret,
            config,
            folder=own.data,
            passwords=Passwords(administrators_only=not config.allows_passwords),
            peers=lambda: transport.addresses,
            certificate=certificate,
            link_cuts=LinkCuts(config, node_id, transport.cut_links),
            rules=rules,
            fence=self._fence,
        )
        self._registry.register(self._services.problems)
        self._history = HistoryChecker(
            transport, self._raft_node, self._services.reader, secret, self._alarms, certificate
        )
        self._raft_node.on_applied = self._applied
        self._raft_node.on_status = StatusRecorder(self._incidents).update
        joining_file = own.data / JOINING_FILE
        self._joining: ClusterJoin | None = None
        if join or exists(joining_file):
            self._joining = ClusterJoin(
                node_id,
                own.address,
                self._raft_node,
                lambda change: asyncio.to_thread(client.change_membership, change, TRY_SECONDS),
                joining_file,
                is_continued=not join,
            )
        self._foreign_data = ForeignDataDetector(own, self._raft_node, transport, client, self._fence)
        self._removal = RemovalDetector(node_id, self._raft_node, config.addresses, secret, certificate)
        self._health = health.aio.HealthServicer()
        self._health_reporter = HealthReporter(self._raft_node, self._health, self._alarms)
        self._server = self._compose_server(RaftServicer(transport))
        self._listening: Listening | None = None
        self._metrics: MetricsEndpoint | None = None
        purger = Purger(
            own.data,
            self._raft_node,
            self._store,
            self._classroom,
            self._services.reader,
            self._services.upkeep,
            self._services.backups,
            forget=self._services.forget_erased,
        )
        self._background: dict[str, Callable[[], Awaitable[None]]] = {
            **self._services.background,
            "tutor client": self._tutor.watch,
            "health": self._health_reporter.run,
            "disk": disk.run,
            "history": self._ends_with(self._history.run),
            "scrubbing": self._ends_with(partial(scrub, self._classroom)),
            "purge": purger.run,
            "conversion of files": self._ends_with(self._services.upkeep.convert),
            "tidying of files": self._ends_with(self._services.upkeep.tidy),
            "check of files": self._ends_with(self._services.upkeep.check),
            "membership": self._watch_membership,
            "cluster id": self._watch_cluster_id,
            "fence": self._ends_with(self._fence.watch),
        }
        if self._certificate:
            self._background["certificate"] = self._certificate.watch
        self._tasks: list[asyncio.Task[None]] = []

    async def start(self) -> None:
        """Raises OSError if an address is in use, and DataDirError."""
        await self._fence.require_current()
        if self._own.metrics:
            self._metrics = serve_metrics(self._own.metrics, self._registry)
        self._listening = await start_server(
            self._server,
            self._own.listen or self._own.address,
            self._certificate,
            accepts_plaintext=self._config.plaintext is not Plaintext.REFUSED,
        )
        await self._fence.wait_for_old_leaders()
        self._incidents.add("started")
        self._raft_node.complete_snapshot(self._services.reader.contents.complete_snapshot)
        await self._raft_node.start()
        await self._health_reporter.look()
        self._tasks = [
            asyncio.create_task(_restart_on_failure(name, run), name=name)
            for name, run in self._background.items()
        ]
        _log.info("serving", address=self._own.address, applied_index=self._classroom.applied().index)

    async def stop(self) -> None:
        """Hands over leadership if possible, lets running calls finish, then closes the databases."""
        await self._health.enter_graceful_shutdown()
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        if self._raft_node.status().role is Role.LEADER:
            with suppress(TransferFailed):  # no other node can lead, or this one is failing
                await self._raft_node.transfer_leadership(None, HAND_OVER_SECONDS)
        await self._server.stop(GRACE_SECONDS)
        if self._listening:
            await self._listening.close()
        await self._raft_node.stop()
        if self._metrics:
            await asyncio.to_thread(self._metrics.close)
        await self._services.close()
        await self._tutor.close()
        self._classroom.close()
        self._store.close()
        if not self.ended.done():
            self._incidents.add("stopped")
        self._incidents.close()
        self._folder.release()
        _log.info("stopped")

    def _applied(self, index: int) -> None:
        self._services.applied()
        self._history.notify(index)

    def _end(self, why: BaseException) -> None:
        if not self.ended.done():
            self._incidents.add("failed", detail=str(why))
            self.ended.set_result(why)

    def _ends_with(self, run: Callable[[], Awaitable[None]]) -> Callable[[], Awaitable[None]]:
        """Ends the node if `run` finds corrupted or replaced data."""

        async def guarded() -> None:
            try:
                await run()
            except (HistoryDiverged, StateCorrupted, DataDirError) as discovery:
                self._end(discovery)

        return guarded

    async def _watch_membership(self) -> None:
        """Joins the cluster if asked to, then waits until this node is removed."""
        try:
            if self._joining:
                await self._joining.run()
                self._joining = None
            self._end(await self._removal.wait_until_removed())
        except JoinRefused as refused:
            self._end(refused)

    async def _watch_cluster_id(self) -> None:
        self._end(await self._foreign_data.wait_until_found())

    def _compose_server(self, raft: RaftServicer) -> grpc.aio.Server:
        options = (*SERVER_OPTIONS, ("grpc.max_concurrent_streams", STREAMS_MAX))
        server = grpc.aio.server(options=options, interceptors=runner_fence(self._certificate))
        services = cast("grpc.aio.Server", UnregisteredMethods(server))
        self._services.add_to(services)
        raft_pb2_grpc.add_RaftServiceServicer_to_server(raft, services)
        health_pb2_grpc.add_HealthServicer_to_server(self._health, services)
        names = (LMS, ADMIN, health.SERVICE_NAME, reflection.SERVICE_NAME)
        reflection.enable_server_reflection(names, server)
        return server


def _read_secrets(config: ClusterConfig) -> ClusterSecret:
    """Also tries the secrets for mail and the bucket, which are needed later. Raises ConfigError."""
    if config.mail:
        config.mail.password()
    if config.bucket:
        config.bucket.read_secret()
    return read_secret(config.secret_file)


class UnregisteredMethods:
    """Adds services to a server without registering their methods. For each call, grpc.aio waits for as many
    futures as there are registered methods, which takes longer than to look up the method."""

    def __init__(self, server: grpc.aio.Server) -> None:
        self.add_generic_rpc_handlers = server.add_generic_rpc_handlers

    def add_registered_method_handlers(self, service: str, handlers: object) -> None:
        """The generated code calls this too."""


async def _restart_on_failure(name: str, run: Callable[[], Awaitable[None]]) -> None:
    """Runs a background task, and restarts it after an exception."""
    while True:
        try:
            await run()
        except Exception:
            _log.exception("background task failed and restarts", task=name)
        await asyncio.sleep(RESTART_SECONDS)


class Services:
    """The gRPC services and their background tasks. Call `applied` after every batch of entries."""

    def __init__(
        self,
        raft_node: RaftNode,
        classroom: Classroom,
        tutor: TutorClient,
        disk: DiskMonitor,
        alarms: Alarms,
        secret: ClusterSecret,
        config: ClusterConfig,
        *,
        folder: Path,
        passwords: Passwords,
        peers: Callable[[], Mapping[NodeId, str]] | None = None,
        clock: Callable[[], float] = time.time,
        certificate: Certificate | None = None,
        link_cuts: LinkCuts | None = None,
        rules: ClusterRules | None = None,
        fence: Fence | None = None,
    ) -> None:
        """`folder` is the node's data folder. `clock` returns Unix time in seconds. It is compared with the
        clocks of `peers`, which returns their addresses."""
        backups = BackupRecord(folder, clock)
        self._peers = StatusClient(certificate, lambda status: backups.learn(status.backups))
        clocks = None
        if peers:
            clocks = ClockMonitor(raft_node, alarms, self._peers.ask, peers, classroom.time_ms, clock)
        self._peer_chunks = PeerChunks(
            raft_node.node_id, peers or dict, config.addresses, secret, certificate
        )
        contents = Contents(
            classroom, alarms, self._peer_chunks.fetch, Bucket(config.bucket, alarms), raft_node.read_index
        )
        self.reader = Reader(
            raft_node, classroom, clocks.now if clocks else clock, config.time_zone, contents, config.title
        )
        turns = Turns(raft_node.node_id, peers or dict, self._peers.ask)
        self.upkeep = FileUpkeep(classroom, self.reader, alarms, turns, lambda: disk.free)
        proposer = Proposer(raft_node, disk, clocks, self.reader.clock_changes, rules)
        mailer = Mailer(self.reader, proposer, config.mail)
        push_key = ServerKey(secret)
        tool_key = ToolKey(self.reader, proposer, secret)
        pusher = Pusher(self.reader, proposer, config, push_key)
        self._provider = ProviderSignIn(proposer, self.reader, config.sign_in, clock)
        self._gate = Gate(self.reader)
        reminders = ReminderScheduler(self.reader, proposer, self._gate, clock)
        address = AddressWatch(config.web_url)
        self.problems = NodeProblems(
            raft_node,
            alarms,
            disk,
            tutor,
            backups if config.expects_backups else None,
            certificate,
            clock,
            rules,
            mailer.problems,
            pusher.problems,
            self._provider.problems,
            reminders.problems,
            address.problems,
        )
        check = PasswordCheck(passwords)
        self._passwords = passwords
        self._extractor = Extractor()
        self._feed = EventFeed(self.reader)
        self._search = search = MeaningSearch(self.reader.read, tutor)
        self._dispatch = TutorDispatcher(self.reader, proposer, tutor, search)
        short_answers = ShortAnswerWriter(self.reader, proposer, tutor)
        delays = DelayReporter(self.reader, proposer, tutor, clock)
        accounts = AccountWrites(proposer, self.reader, passwords, check, has_provider=bool(config.sign_in))
        self._previews = Previews(proposer, self.reader, classroom)
        self._student_files = StudentFiles(self.reader)
        files = FileTransfers(proposer, self.reader, self._student_files, config)
        self._writes = Writes(
            proposer,
            self.reader,
            self._previews,
            accounts,
            self._extractor,
            self._gate,
            files,
            config.hourly.submissions,
        )
        self._lms = LmsService(
            Sessions(proposer, self.reader, check),
            self._writes,
            AnonymousFiles(self.reader, files, secret),
            Reads(
                self.reader, proposer, search, Passages(self.reader.read, tutor, search), self._student_files
            ),
            files,
            EventStreams(self.reader, self._feed, self._student_files),
            Spelling(self.reader, tutor),
            Joining(proposer, self.reader),
            Chats(proposer, self.reader, files, secret),
            self._provider,
            LtiCalls(proposer, self.reader, tool_key, config.title),
            MailRequests(proposer, self.reader, mails_links=passwords.allowed_for(STUDENT)),
            Calendars(self.reader, secret),
            PushRequests(self.reader, push_key.public, config.push_services),
        )
        self.backups = Backups(raft_node.node_id, folder, classroom, contents, lambda: disk.free, backups)
        self._admin = AdminService(
            raft_node,
            proposer,
            self.reader,
            passwords,
            self.backups,
            ClusterStatus(
                raft_node,
                self.reader,
                tutor,
                disk,
                alarms,
                self.problems,
                backups,
                turns,
                clock,
            ),
            secret,
            link_cuts,
            folder,
            rules,
            fence,
        )
        self.runners = RunnerService(raft_node, self.reader, proposer)
        bucket = BucketUpkeep(self.reader, proposer, alarms)
        self.background: dict[str, Callable[[], Coroutine[Any, Any, None]]] = {
            "feed": self._feed.run,
            "tutor dispatch": self._dispatch.run,
            "tutor short answers": partial(short_answers.run, self._dispatch.until_answered),
            "explanations": ExplanationWriter(self.reader, proposer, tutor, config.model_server).run,
            "tutor delays": delays.run,
            **{
                f"index of the tutor {each.address}": IndexKeeper(raft_node, self.reader, each, search).run
                for each in tutor.servers
            },
            "reextraction": Reextractor(self.reader, proposer).run,
            "sheets": SheetIndexer(self.reader, proposer).run,
            "reminders": reminders.run,
            "test runs": self.runners.watch,
            "mail": mailer.run,
            "push": pusher.run,
            "roster of the LMS": RosterFollower(self.reader, proposer, tool_key).run,
            "grades for the LMS": GradeSender(self.reader, proposer, tool_key).run,
            "watch of the bucket": bucket.watch,
            "marks in the bucket": bucket.mark,
            "work on the bucket": bucket.lead,
            "uploads": UploadCleaner(self.reader, proposer, clock).run,
        }
        """Tasks that run until they are cancelled."""
        if clocks:
            self.background["clock"] = clocks.run
        if config.checks_web_url:
            self.background["public address"] = address.run
        if config.mail:
            alerts = AlertMailer(
                self.reader, config.mail, lambda: self.problems.current() if proposer.leads else None
            )
            self.background["alerts by mail"] = alerts.run

    def add_to(self, server: grpc.aio.Server) -> None:
        lms_pb2_grpc.add_LmsServiceServicer_to_server(self._lms, server)
        lms_pb2_grpc.add_AdminServiceServicer_to_server(self._admin, server)
        runner_pb2_grpc.add_RunnerServiceServicer_to_server(self.runners, server)

    def applied(self) -> None:
        """Entries were applied. Called on the event loop."""
        self._feed.notify()
        self._dispatch.notify()
        self.runners.notify()

    async def forget_erased(self) -> None:
        """After an erasure: clears the caches of this node and of the tutor."""
        self._writes.forget_sessions()
        self._student_files.forget_copies()
        self._gate.forget()
        await self.reader.contents.cache.clear()
        await self._search.forget_others(self.reader.now_ms())

    async def close(self) -> None:
        await self._peers.close()
        await self._peer_chunks.close()
        await self._provider.close()
        await self._extractor.close()
        await self._gate.close()
        await self._student_files.close()
        self._passwords.close()
        self._previews.close()
        await self.reader.contents.cache.clear()
        self.reader.contents.bucket.close()
        self.reader.close()
