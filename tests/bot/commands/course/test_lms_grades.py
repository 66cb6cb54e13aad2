"""The choice of the grades for the LMS, and the card of those that have not arrived."""

from collections import defaultdict
from hashlib import sha256

from bot.client import LtiConnection, LtiPlatform, NewLtiCourse, NewLtiPlatform
from bot.commands.assignments.staff_tasks import staff_tasks
from bot.commands.course.settings import _preview
from bot.replies.lms_course import offer_card
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from protos.command_pb2 import FollowLtiRoster, LtiLaunch, UpdateLtiScores
from tests.bot.commands.chatting import labels

URL = "https://lms.example.edu"


async def test_an_instructor_is_asked_to_choose_and_sees_what_has_not_arrived(classroom, chat):
    async def tasks() -> list[str]:
        return [each.line for each in await staff_tasks(grace, []) if "LMS" in each.line]

    async def asked(word: str):
        return await _preview(grace, defaultdict(lambda: None, lmsgrades=word))

    grace, token = await chat("grace"), classroom.open_session("root")
    assert await tasks() == []
    root = classroom.client.as_user(token)
    platform = LtiPlatform(issuer=URL, client_id="7", authorization_url=URL, token_url=URL, keys_url=URL)
    await root.post("the-platform", NewLtiPlatform(platform=platform))
    launch = LtiLaunch(issuer=URL, client_id="7", session_sha256=sha256(token.encode()).digest())
    launch.member.subject, launch.member.role = "t", lms.ROLE_INSTRUCTOR
    classroom._carry_out(b"", launch_by_lti=launch)
    number = (await root.get_only(LtiConnection)).offered.number
    assert (
        "3 students have no e-mail address"
        in offer_card((await root.get_only(LtiConnection)).offered).text.plain
    )
    await root.post("the-course", NewLtiCourse(number=number))
    assert await tasks() == ["Choose which grades the LMS gets"]

    assert await asked("total") is None
    chosen = await grace.run("course", lmsgrades="total")
    assert [await asked(word) for word in ("show", "total")] == [None, None]
    for word in "nothing", "assignments":
        assert "Clear the grades that were sent" in (await asked(word)).text.plain
    assert labels(chosen) == ["Each assignment", "No grades", "Refresh", "Settings"]
    assert await tasks() == []

    score = {"resource_id": "total", "student": "ada", "score": 5, "maximum": 9}
    classroom._carry_out(b"", update_lti_scores=UpdateLtiScores(course=number, scores=[score]))
    problem = translatable("LTI_REFUSED", status=403)
    classroom._carry_out(b"", follow_lti_roster=FollowLtiRoster(course=number, problem=problem))
    assert await tasks() == ["1 grade has not reached the LMS", "The roster may differ from the LMS"]
    shown = (await grace.run("course", lmsgrades="show")).text.plain
    for part in "Grades for the LMS: Only the total", "not linked yet", "Ada", "HTTP 403":
        assert part in shown
