"""Has the tutor write the requested explanations, and records them. Only the leader does, and a new leader
finds the pending ones in the replicated state."""

import asyncio
from dataclasses import dataclass
from functools import partial

from lms_cluster.classroom import ids
from lms_cluster.classroom.questions.explanation_requests import pending_explanations
from lms_cluster.classroom.questions.explanations import explain_request
from lms_cluster.classroom.questions.model_server import recorded_setting
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.tutor_client.client import TutorClient, TutorUnavailable
from lms_cluster.tutor_client.recording import try_record
from protos.command_pb2 import Command, RecordExplanation, RecordModelServer
from protos.shared.logs import Logger
from protos.shared.model_server import ModelServerConfig
from storage.state.models.explanations import Explanation

AT_ONCE = 8
LOOK_SECONDS = 0.25
IDLE_SECONDS = 2.0
"""The pause of a node without a model server, and after a refused write."""
WAIT_MS_MAX = 120_000
"""A request that has not begun after this time fails."""

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class ExplanationWriter:
    reader: Reader
    proposer: Proposer
    tutor: TutorClient
    server: ModelServerConfig | None

    async def run(self) -> None:
        running: dict[int, asyncio.Task[None]] = {}
        try:
            while True:
                await asyncio.sleep(LOOK_SECONDS if self.server else IDLE_SECONDS)
                running = {number: task for number, task in running.items() if not task.done()}
                if not self.proposer.leads:
                    continue
                await self._record_setting()
                for row in self.reader.read_now(partial(pending_explanations, AT_ONCE)):
                    if row.thread_id not in running and len(running) < AT_ONCE:
                        running[row.thread_id] = asyncio.create_task(self._serve(row))
        finally:
            for task in running.values():
                task.cancel()

    async def _record_setting(self) -> None:
        setting = RecordModelServer()
        if server := self.server:
            setting.id, setting.host, setting.model = server.id, server.host, server.model
            setting.explanations_per_day = server.explanations_per_day
        if setting == self.reader.read_now(recorded_setting):
            return
        if not await try_record(self.proposer, "model-server", "", Command(record_model_server=setting)):
            await asyncio.sleep(IDLE_SECONDS)

    async def _serve(self, row: Explanation) -> None:
        query_id = ids.QUERY.id(row.thread_id)
        record = RecordExplanation(query_id=query_id, attempt=row.attempt, failed=True)
        try:
            record.text, record.failed = await self._text(row), False
        except TutorUnavailable as failure:
            _log.warning("no explanation", query_id=query_id, why=str(failure))
        except Exception as error:  # it must not stay pending
            _log.error("explaining failed", query_id=query_id, exc_info=error)
        while self.proposer.leads:
            if await try_record(self.proposer, "explanation", query_id, Command(record_explanation=record)):
                return
            await asyncio.sleep(IDLE_SECONDS)

    async def _text(self, row: Explanation) -> str:
        """Raises TutorUnavailable."""
        now_ms = self.reader.now_ms()
        if now_ms - row.requested_ms > WAIT_MS_MAX:
            raise TutorUnavailable("it has waited too long for earlier explanations")
        if (request := await self.reader.read(partial(explain_request, row, now_ms))) is None:
            raise TutorUnavailable("it is no longer allowed")
        return (
            await self.tutor.explain(request) if request.context.passages or request.explaining.task else ""
        )
