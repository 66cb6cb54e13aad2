"""The tests of assignments, their runs, and trials on a solution."""

from __future__ import annotations

from collections.abc import Sequence

from bot.client.connection import Calls, post_request, receipt
from bot.client.types import Receipt, to_file, to_message
from bot.client.values import (
    Autograder,
    AutograderSettings,
    File,
    SetupCheck,
    TestEnvironment,
    TestRun,
    Trial,
)
from bot.core.errors import ignoring
from protos import lms_pb2


class AutograderCalls(Calls):
    async def autograder(self, assignment_id: str) -> Autograder:
        return await self._one(Autograder, lms_pb2.KIND_AUTOGRADER, assignment_id)

    async def test_environments(self) -> list[TestEnvironment]:
        return await self._list(TestEnvironment, lms_pb2.KIND_TEST_ENVIRONMENT, lms_pb2.Filter())

    async def test_run(self, submission_id: str) -> TestRun | None:
        """None if the submission has none."""
        with ignoring("NOT_FOUND"):
            return await self._one(TestRun, lms_pb2.KIND_TEST_RUN, submission_id)
        return None

    async def trial(self, trial_id: str) -> Trial:
        return await self._one(Trial, lms_pb2.KIND_TRIAL, trial_id)

    async def set_autograder(
        self, request_id: str, assignment_id: str, settings: AutograderSettings
    ) -> Receipt[Autograder]:
        new = lms_pb2.NewAutograder(
            assignment_id=assignment_id, settings=to_message(lms_pb2.AutograderSettings, settings)
        )
        return await self._write(Autograder, request_id, new)

    async def accept_checks(
        self, request_id: str, assignment_id: str, checked: AutograderSettings, checks: Sequence[SetupCheck]
    ) -> Receipt[Autograder]:
        new = lms_pb2.NewAutograder(
            assignment_id=assignment_id,
            settings=to_message(lms_pb2.AutograderSettings, checked),
            accepted_checks=[lms_pb2.SetupCheck.Value(f"SETUP_CHECK_{each.name}") for each in checks],
        )
        return await self._write(Autograder, request_id, new)

    async def remove_autograder(self, request_id: str, assignment_id: str) -> Receipt[None]:
        new = lms_pb2.NewAutograder(assignment_id=assignment_id, remove=True)
        response = await self._post(post_request(request_id, new))
        return receipt(response, None)

    async def rerun(self, request_id: str, assignment_id: str) -> Receipt[Autograder]:
        return await self._write(Autograder, request_id, lms_pb2.NewRerun(assignment_id=assignment_id))

    async def start_trial(
        self, request_id: str, assignment_id: str, settings: AutograderSettings, solution: Sequence[File]
    ) -> Receipt[Trial]:
        """`assignment_id` is empty before the assignment is published."""
        new = lms_pb2.NewTrial(
            assignment_id=assignment_id,
            settings=to_message(lms_pb2.AutograderSettings, settings),
            files=[to_file(file) for file in solution],
        )
        return await self._write(Trial, request_id, new)
