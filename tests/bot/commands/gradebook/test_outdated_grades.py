"""/correctgrades after an upgrade."""

from datetime import timedelta

import pytest

from bot.client import Event, Grade, LatePolicy
from bot.commands.gradebook.outdated_grades import grades_outdated
from bot.commands.grading.rubric_input import Marks
from bot.commands.routing import Notice
from bot.core.previews.score_changes import ScoreChanges, describe_score_changes
from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from lms_cluster.node.replication import Proposer
from protos import lms_pb2
from tests.bot.commands.assignments.assigning import Chats, assign
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

DAY = timedelta(days=1)


async def test_one_tap_corrects_the_penalty_that_an_earlier_release_has_left(
    chat: Chats, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    due, grace = clock() + DAY, await chat("grace")
    with monkeypatch.context() as patched:
        patched.setattr(Proposer, "rules_version", lambda self: THIRD_RULES_VERSION)
        assignment = await assign(chat, due, late=LatePolicy(10, DAY))
        clock.pass_by(2 * DAY)
        await (await chat("ada")).run("submit", assignment=assignment, text="Ticks.")
        await grace.run("grade", submission="S1", points=Marks(900))
        await grace.run("extend", assignment=assignment, student="ada", due=due + 2 * DAY)
    assert "Correct the scores?" in (await grace.card("correctgrades")).text.plain
    assert (await grace.lms.get(Grade, "S1")).score_hundredths == 800
    assert await grace.preview("correctgrades")({"count": 1}) is None
    assert "Corrected" in (await grace.run("correctgrades", count=1)).text.plain
    assert (await grace.lms.get(Grade, "S1")).score_hundredths == 900


def test_instructors_are_also_told_of_work_without_a_grade() -> None:
    def told(outdated: ScoreChanges) -> Notice | None:
        return grades_outdated(Event("1", lms_pb2.EVENT_KIND_GRADES_OUTDATED, outdated), outdated, None)

    assert told(ScoreChanges((), 0, 0)) is None
    assert "2 submissions from before the upgrade" in str(told(ScoreChanges((), 0, 0, earlier_work=2)))


def test_the_card_of_a_correction_counts_work_that_changes_no_score() -> None:
    assert describe_score_changes([ScoreChanges((), 0, 0, earlier_work=1)]) == [
        "1 submission from before the upgrade becomes less late."
    ]
