"""Previews of posts save nothing, and tell nothing that their author could not read."""

from datetime import timedelta

import pytest

from bot.client import Assignment, LmsError
from protos import lms_pb2 as lms
from tests.query_client import Queries
from tests.solo.classroom import seated, time_of_day
from tests.world import sign_in

pytestmark = pytest.mark.slow


async def test_a_preview_saves_nothing_and_leaves_its_request_id_unused() -> None:
    async with seated(time_of_day) as classroom:
        grace = classroom.client.as_user(await sign_in(classroom.client, "grace"))
        due = time_of_day() + timedelta(days=1)
        shown = await grace.previewing.add_assignment("the-request", "Essay", "", 10, due)
        assert shown.item.title == "Essay"
        assert not await grace.get_all(Assignment)
        await grace.add_assignment("the-request", "Lab", "", 10, due)
        assert [each.title for each in await grace.get_all(Assignment)] == ["Lab"]


async def test_nobody_learns_who_asked_or_tries_a_quiz_answer_without_a_trace() -> None:
    async with seated(time_of_day) as classroom:
        client = classroom.client
        ada, root = [client.as_user(await sign_in(client, name)) for name in ("ada", "root")]
        question = (await Queries(ada).ask_staff("the-question", "Who votes?")).item
        for user, data in (
            (root, {"reveal": {"query_id": question.id, "reason": "The dean asked."}}),
            (ada, {"quiz_answer": {"assignment_id": "A1", "attempt": 1}}),
            (ada, {"submission": {"assignment_id": "A1", "text": "Text"}}),
        ):
            request = lms.PostRequest(request_id="the-preview", preview=True, **data)
            with pytest.raises(LmsError) as refused:
                await user._send(request, None)
            assert list(refused.value.violations) == ["preview"]
            request.preview_effects = True
            response = await user._send(request, None)
            if user is root:  # staff are told that any reveal is final
                assert response.report.final.reason == "FINAL_CHANGE"
                response.report.ClearField("final")
            report = {"notifies": True} if user is root else None
            assert response == lms.PostResponse(preview={}, report=report)
