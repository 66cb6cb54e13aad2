"""The questions of /rateteam outlast a dialog, and only a line that is meant as the comment becomes it."""

import pytest
import pytest_asyncio

from bot.client import TeamRatings

pytestmark = pytest.mark.slow

DOUBT = "Save this as your comment on the team?"
FINISHED = "You can change this until"


@pytest.fixture(params=["console", "telegram"])
def service(request) -> str:
    """The page asks no questions. Its grid is tested in tests/bot/web/browser/test_ratings.py."""
    return request.param


@pytest_asyncio.fixture
async def rater(ada, grace):
    """Ada has got the first question."""
    for line in (
        '/newassignment Bridge 20 "+2d" Build one.',
        '/changeassignment A1 ratings="+3d"',
        "/setteams A1 ada linus",
    ):
        await grace.say(line)
        await grace.press("Confirm")
    assert "how do you rate Linus?" in await ada.say("/rateteam A1")
    return ada


@pytest_asyncio.fixture
async def commenter(rater):
    """Ada has got the question for the comment."""
    await rater.press("3")
    assert "type a comment" in await rater.press("4")
    return rater


async def comment(classroom) -> str:
    (ratings,) = await classroom.client.as_user(classroom.open_session("ada")).get_all(TeamRatings)
    return next(each.comment for each in ratings.teams[0].members if each.username == "ada")


async def test_a_score_can_follow_a_break_and_many_mistakes(rater, clock):
    clock.skip(hours=2)
    for wrong in ("6", "7", "8"):
        assert "from 0 to 5" in await rater.say(wrong)
    assert "how do you rate yourself?" in await rater.say("4")
    clock.skip(hours=2)
    assert "type a comment" in await rater.press("3")


async def test_no_is_not_saved_as_the_comment(commenter, classroom, clock):
    clock.skip(hours=1)
    assert FINISHED in await commenter.say("no")
    assert await comment(classroom) == ""


@pytest.mark.parametrize(
    ("line", "minutes"), [("Why did Linus not help?", 0), ("show my grades", 0), ("We shared the work.", 31)]
)
async def test_in_doubt_the_student_says_whether_a_line_is_the_comment(
    commenter, classroom, clock, line, minutes
):
    clock.skip(minutes=minutes)
    assert DOUBT in await commenter.say(line)
    assert (await comment(classroom), classroom.kinds["ask"]) == ("", 0)
    assert FINISHED in await commenter.press("Save it as my comment")
    assert await comment(classroom) == line


async def test_a_question_that_is_too_long_is_refused_at_once(commenter):
    shown = await commenter.say("Why did he not help? " * 110)
    assert DOUBT not in shown
    assert "characters" in shown


async def test_after_the_deadline_a_question_is_for_the_tutor(commenter, classroom, clock):
    clock.skip(days=4)
    assert "These ratings are closed" in await commenter.say("no")
    assert DOUBT not in await commenter.say("Can a follower vote twice?")
    assert classroom.kinds["ask"] == 1
