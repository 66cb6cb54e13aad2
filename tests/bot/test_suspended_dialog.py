"""What is under way stays as it is beside another command, unless that has something to ask."""

import pytest

from bot.core.errors import LmsError
from bot.core.messages import Awaited
from tests.bot.place import Chatting, as_shown

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("line", "answer"),
    [
        ("/grade S1 3", "Only instructors can use /grade."),
        ("/start", "Hello."),
        ("/logout now", "I did not expect “now”."),
    ],
)
async def test_files_stay_when_a_command_is_refused_or_done_at_once(
    chatting: Chatting, line: str, answer: str
) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1", "data.csv")
    (reply,) = await chatting.say(line)
    assert reply.startswith(answer)
    assert await chatting.say("done") == ["Submit A1 with 1 files? [Confirm] [Cancel]"]


async def test_it_stays_when_the_classroom_refuses_the_other(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    await chatting.say("/upload Title")
    chatting.classroom.failures.append(LmsError("NOT_FOUND", "NO_SUCH_ITEM", "There is no submission S9."))
    assert await chatting.say("/note S9 hi") == ["There is no submission S9."]
    assert await chatting.say("", "page.md") == ["Done: upload Title page.md"]


async def test_whoever_signs_out_is_told_what_is_left(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1", "data.csv")
    assert await chatting.say("/logout") == ["Signed out.", "Cancelled /submit. Nothing was saved."]
    await chatting.say("/login ada")
    assert await chatting.say("password of ada") == ["Welcome, ada."]


async def test_of_two_that_find_the_session_over_the_first_waits_and_the_other_is_named(
    chatting: Chatting,
) -> None:
    await chatting.sign_in("grace")
    await chatting.say("/upload Title")
    chatting.classroom.failures.append(LmsError("UNAUTHENTICATED", "SESSION_ENDED", "over"))
    assert await chatting.say("/note S1 hi") == [
        "Your session ended. To continue, use /login.",
        "Cancelled /note. Nothing was saved.",
    ]
    await chatting.say("/login grace")
    assert await chatting.say("password of grace") == ["Welcome, grace.", "Send the file."]


async def test_after_a_refused_command_a_password_is_asked_for_once_more(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    await chatting.say("/adduser bo")
    refused, asked = await chatting.hear(chatting.incoming("/submit A1"))
    assert as_shown([refused, asked]) == ["Only students can use /submit.", "Which password?"]
    assert asked.awaits is Awaited.SECRET
