"""Proposes the commands that are due at a certain time, which features declare with `@when_due`. Only the
leader does.

Apply decides whether it is still due, so that two leaders cannot do it twice.
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from lms_cluster.api.gate.gate import Gate
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.course.details import due_after_edit
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.scheduled_work import scheduled_commands
from lms_cluster.errors import LmsError, translatable
from lms_cluster.node.replication import Proposer, Reader
from protos.command_pb2 import Command
from protos.lms_pb2 import Problem
from protos.problems import SOLUTION_WAITS, problem
from protos.shared.logs import Logger

POLL_SECONDS = 5.0
CHECK_SECONDS = 3.0
"""An item whose files take longer to read is published in a later round, and does not delay the others."""

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class ReminderScheduler:
    reader: Reader
    proposer: Proposer
    gate: Gate
    clock: Callable[[], float]
    """Returns Unix time in seconds."""
    _has_silent_hold: bool = field(default=False, init=False)

    def problems(self) -> list[Problem]:
        """During a rolling upgrade, a hold cannot be applied and notifies nobody. So administrators get an
        alert."""
        return [problem(SOLUTION_WAITS, "", translatable("SOLUTION_WAITS"))] if self._has_silent_hold else []

    async def run(self) -> None:
        while True:
            if self.proposer.leads:
                now_ms = int(self.clock() * 1000)
                due = await self.reader.read(partial(self._due, now_ms))
                deadline = Deadline.after(CHECK_SECONDS)
                due = [each for each in due if await self.gate.complete_scheduled(each, deadline)]
                holds = filter(_holds_item, due)
                self._has_silent_hold = not all(map(self._all_nodes_know, holds))
                for command in filter(self._all_nodes_know, due):
                    await self._propose(command)
            await asyncio.sleep(POLL_SECONDS)

    def _due(self, now_ms: int) -> list[Command]:
        return [*due_after_edit(self.reader.configured), *scheduled_commands(now_ms)]

    def _all_nodes_know(self, command: Command) -> bool:
        return self.proposer.rules_version() >= COMMANDS[str(command.WhichOneof("data"))].rules_needed(
            command
        )

    async def _propose(self, scheduled: Command) -> None:
        kind = str(scheduled.WhichOneof("data"))
        subject = {"kind": kind, "assignment_id": getattr(getattr(scheduled, kind), "assignment_id", "")}
        try:
            await self.proposer.propose_own(scheduled)
        except LmsError as refused:
            # Another leader has proposed it, or it is too late. Without a quorum, it is retried.
            _log.info("scheduled command not applied", **subject, reason=refused.reason)
        else:
            _log.info("scheduled command applied", **subject)


def _holds_item(command: Command) -> bool:
    item, week = command.publish_scheduled, command.publish_scheduled_week
    return bool(item.needs_approval or week.unapproved_ids)
