"""The tests of assignments, and their runs."""

from bot.client.types import Receipt
from bot.client.values import (
    TestRun,
)
from bot.client.writing import Calls, post_request, receipt
from bot.core.errors import ignoring
from protos import lms_pb2


class AutograderCalls(Calls):
    async def test_run(self, submission_id: str) -> TestRun | None:
        """None if the submission has none."""
        with ignoring("NOT_FOUND"):
            return await self.get(TestRun, submission_id)
        return None

    async def remove_autograder(self, request_id: str, assignment_id: str) -> Receipt[None]:
        new = lms_pb2.NewAutograder(assignment_id=assignment_id, remove=True)
        response = await self._post(post_request(request_id, new))
        return receipt(response, None)
