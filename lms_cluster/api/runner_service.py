"""RunnerService: the leader hands out test runs to runners, and proposes their results."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from lms_cluster.api.auth import session_token_sha256
from lms_cluster.api.errors import Context, server_streaming, unary
from lms_cluster.api.limits import Admission, Deadline
from lms_cluster.classroom.autograding.queue import run_for_runner, waiting_runs
from lms_cluster.classroom.autograding.reports import check_report
from lms_cluster.classroom.autograding.runners import check_environments, environments_of, runner_name
from lms_cluster.classroom.rules_versions import MODULES_VERSION
from lms_cluster.errors import LmsError, invalid_field, lms_error
from lms_cluster.node.replication import Proposer, Reader, not_leader_error
from lms_cluster.node.run_claims import RunClaims
from protos import lms_pb2 as lms
from protos import runner_pb2 as runner
from protos.command_pb2 import Command, RecordEnvironments, RecordTestResult, ReportMissingRunner
from protos.runner_pb2_grpc import RunnerServiceServicer
from protos.shared.logs import Logger
from raft import Role
from raft.runtime.raft_node import RaftNode

WAIT_SECONDS = 20.0
CALL_SECONDS = 10.0
POLL_SECONDS = 1.0
"""Runs also become free without a new entry: after a pause, or when a claim lapses."""
PAUSE_SECONDS = 0.01
"""Idle runners look at the queue at most this often, however many entries are applied."""
WATCH_SECONDS = 5.0
CALLS_MAX = 1_000

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class RunnerService(RunnerServiceServicer):
    """Call `notify` after every batch of entries, and keep `watch` running."""

    raft_node: RaftNode
    reader: Reader
    proposer: Proposer
    clock: Callable[[], float] = time.monotonic

    def __post_init__(self) -> None:
        self._claims, self._claims_term = RunClaims(self.clock), 0
        self._applied = asyncio.Event()
        self._admission = Admission(CALLS_MAX, "NODE_BUSY")

    def notify(self) -> None:
        self._applied.set()

    @unary
    async def ClaimRun(self, request: runner.ClaimRunRequest, context: Context) -> runner.ClaimRunResponse:  # noqa: N802
        deadline = Deadline.of(context, default=WAIT_SECONDS, at_most=WAIT_SECONDS)
        with self._admission.admitted():
            token_sha256 = await self._authenticated(context)
            if not request.knows_exercises:  # it would not know which files are the student's
                raise invalid_field("knows_exercises", "OLD_RUNNER")
            await self._record_environments(request, token_sha256)
            claim = partial(self._claim, token_sha256, request)
            while (run := self.reader.read_now(claim)) is None and deadline.remaining() > PAUSE_SECONDS:
                self._applied.clear()
                with suppress(TimeoutError):
                    async with asyncio.timeout(min(POLL_SECONDS, deadline.remaining())):
                        await self._applied.wait()
                        await asyncio.sleep(PAUSE_SECONDS)
            return runner.ClaimRunResponse(run=run)

    @server_streaming
    async def DownloadRunFile(  # noqa: N802
        self, request: runner.DownloadRunFileRequest, context: Context
    ) -> AsyncIterator[lms.DownloadResponse]:
        with self._admission.admitted():
            token_sha256 = await self._authenticated(context)
            run = self._current_claims().renew(request.claim, token_sha256).run
            file = next(
                (each for each in (run.settings.tests, *run.files) if each.sha256 == request.sha256), None
            )
            if file is None:
                raise lms_error("NO_SUCH_FILE", item=request.claim)
            yield lms.DownloadResponse(file=file)
            try:
                async for piece in self.reader.contents.read(file.sha256):
                    yield lms.DownloadResponse(chunk=piece)
            except LmsError as error:  # an erasure can have deleted the work
                raise lms_error("CLAIM_LOST") if error.reason == "FILE_DELETED" else error from None

    @unary
    async def RenewClaim(  # noqa: N802
        self, request: runner.RenewClaimRequest, context: Context
    ) -> runner.RenewClaimResponse:
        with self._admission.admitted():
            token_sha256 = await self._authenticated(context)
            self._current_claims().renew(request.claim, token_sha256)
            return runner.RenewClaimResponse()

    @unary
    async def ReportRun(self, request: runner.ReportRunRequest, context: Context) -> runner.ReportRunResponse:  # noqa: N802
        with self._admission.admitted():
            token_sha256 = await self._authenticated(context)
            claims = self._current_claims()
            waiting = claims.renew(request.claim, token_sha256).waiting
            check_report(request.report)
            result = RecordTestResult(run_id=waiting.id, ticket=waiting.ticket, report=request.report)
            await self.proposer.propose_own(Command(record_test_result=result))
            claims.end(request.claim)
            self.notify()  # its owner's next run is free
            return runner.ReportRunResponse()

    async def watch(self) -> None:
        while True:
            if self.proposer.leads:
                try:
                    await self.report_problems()
                except LmsError as refused:
                    _log.info("problem of test runs not recorded", reason=refused.reason)
            await asyncio.sleep(WATCH_SECONDS)

    async def report_problems(self) -> None:
        """Records the runs that no runner takes or finishes. Raises LmsError."""
        claims = self._current_claims()
        waiting = self.reader.read_now(partial(waiting_runs, self.reader.now_ms()))
        detail = "The run was interrupted several times. Its runners have stopped or lost their connection."
        report = lms.TestReport(failure=lms.RUN_FAILURE_RUNNER, failure_detail=detail)
        given_up, missing = claims.given_up(waiting), claims.without_runner(waiting)
        for each in given_up:
            result = RecordTestResult(run_id=each.id, ticket=each.ticket, report=report, was_interrupted=True)
            await self.proposer.propose_own(Command(record_test_result=result))
        for environment in missing:
            _log.warning("test runs wait for a runner", environment=environment)
            await self.proposer.propose_own(
                Command(report_missing_runner=ReportMissingRunner(environment=environment))
            )

    def _current_claims(self) -> RunClaims:
        """Raises LmsError NOT_LEADER."""
        status = self.raft_node.status()
        if status.role is not Role.LEADER:
            raise not_leader_error(status)
        if status.term != self._claims_term:
            self._claims, self._claims_term = RunClaims(self.clock), status.term
        return self._claims

    async def _authenticated(self, context: Context) -> bytes:
        """The digest of the runner's token. Raises LmsError NOT_LEADER, NO_QUORUM, UNKNOWN_RUNNER."""
        try:
            token_sha256 = session_token_sha256(context)
        except LmsError:
            raise lms_error("UNKNOWN_RUNNER") from None
        self._current_claims()
        await self.reader.barrier(Deadline.of(context, default=CALL_SECONDS, at_most=CALL_SECONDS))
        self.reader.read_now(partial(runner_name, token_sha256))
        return token_sha256

    async def _record_environments(self, request: runner.ClaimRunRequest, token_sha256: bytes) -> None:
        if self.proposer.rules_version() < MODULES_VERSION:
            for each in request.environments:
                each.ClearField("modules")
        named = {each.name: (each.description, each.modules) for each in request.environments}
        if named != self.reader.read_now(lambda: environments_of(runner_name(token_sha256))):
            record = RecordEnvironments(token_sha256=token_sha256, environments=request.environments)
            check_environments(record)
            await self.proposer.propose_own(Command(record_environments=record))

    def _claim(self, token_sha256: bytes, request: runner.ClaimRunRequest) -> runner.Run | None:
        runner_name(token_sha256)  # it may have been removed while it waited
        # A run whose files cannot be read would use up its tries.
        waiting = [] if self.reader.contents.bucket.failure else waiting_runs(self.reader.now_ms())
        environments = {each.name for each in request.environments}
        return self._current_claims().claim(waiting, token_sha256, environments, run_for_runner)
