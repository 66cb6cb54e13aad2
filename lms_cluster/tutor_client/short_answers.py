"""Asks the tutor for the short answers that its quotes lack, and records them. Only the leader does."""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial

from lms_cluster.classroom.questions.short_answers import Unwritten, unwritten_short_answers
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.tutor_client.client import TutorClient, TutorFailed, TutorUnavailable
from lms_cluster.tutor_client.recording import try_record
from protos.command_pb2 import Command, RecordShortAnswers
from protos.shared.logs import Logger

AT_ONCE = 8
"""The most requests in progress for each tutor server."""
LOOK_SECONDS = 1.0
"""The pause between attempts. A node may also become the leader with short answers to write."""
WAIT_MS_MAX = 15 * 60 * 1000
"""After this time the quotes stay without a short answer."""

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class ShortAnswerWriter:
    reader: Reader
    proposer: Proposer
    tutor: TutorClient

    async def run(self, until_answered: Callable[[float], Awaitable[None]]) -> None:
        """`until_answered` returns when the tutor has answered all questions, or after the given time."""
        while True:
            await until_answered(LOOK_SECONDS)
            while self.proposer.leads:
                at_once = AT_ONCE * len(self.tutor.servers)
                unwritten = await self.reader.read(partial(unwritten_short_answers, at_once))
                if not any(await asyncio.gather(*map(self._complete, unwritten))):
                    break

    async def _complete(self, unwritten: Unwritten) -> bool:
        """False if it has to be tried again."""
        record = RecordShortAnswers(query_id=unwritten.query_id)
        try:
            written = await self.tutor.short_answers(unwritten.bases)
        except TutorUnavailable as failure:
            is_late = self.reader.now_ms() - unwritten.answered_ms > WAIT_MS_MAX
            if not (is_late or isinstance(failure, TutorFailed)):
                return False
            _log.warning("short answers given up", query_id=unwritten.query_id, why=str(failure))
        else:
            record.short_answers.extend(written.short_answers)
            record.model = written.model
        command = Command(record_short_answers=record)
        return await try_record(self.proposer, "short-answers", unwritten.query_id, command)
