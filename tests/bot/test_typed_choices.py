"""What stands on a button can be typed as well; and a text may come before the question for it."""

import re
from collections.abc import Mapping
from typing import Any

import pytest

from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.command import Command
from bot.core.declarations.arg_kinds import PasswordArg, TextArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.running_chat import RunningChat
from bot.core.engine import Engine
from bot.core.i18n import N_
from bot.core.messages import Reply
from bot.core.richtext import plain
from tests.bot.place import STUDENT, Chatting, new_password, registry

pytestmark = pytest.mark.slow

ASKED = "Which talk? [T1: Five logs] [T2: A counter that counts once] [T3: Once more, with logs]"


def talk(word: str) -> str:
    if not re.fullmatch(r"T\d", word):
        raise (BadValue if word.startswith("T") else NotThisArgument)(f"“{word}” is no talk.")
    return word


@pytest.fixture
async def visiting(chatting: Chatting) -> Chatting:
    """Ada is signed in, and was asked which talk to /visit. What she says of one with /praise is a text."""

    async def talks(conversation: RunningChat, values: Mapping[str, Any]) -> list[Choice]:
        return [
            Choice("T1", "T1: Five logs"),
            Choice("T2", "T2: A counter that counts once"),
            Choice("T3", "T3: Once more, with logs"),
        ]

    async def visit(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        return Reply(plain(f"Off to {values['talk']}."))

    known = registry(chatting.classroom)

    async def praise(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        return Reply(plain(f"Of {values['talk']}: {values['text']}"))

    async def enter(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        return Reply(plain("You are in."))

    async def no_key(conversation: RunningChat, values: Mapping[str, Any]) -> list[Choice]:
        return [Choice("without one", "By a link")]

    key = PasswordArg("key", N_("Which key?"), parse=new_password, choices=no_key)
    which = Arg("talk", N_("Which talk?"), parse=talk, choices=talks)
    words = TextArg("text", N_("What of it?"))
    known.add(
        [
            Command("visit", N_("visit"), "/visit T1", visit, STUDENT, (which,)),
            Command("enter", N_("enter"), "/enter", enter, STUDENT, (key,)),
            Command("praise", N_("praise"), "/praise T1 Good", praise, STUDENT, (which, words)),
        ]
    )
    chatting.engine = Engine(chatting.place, known, chatting.store, lambda: chatting.now)
    await chatting.sign_in("ada")
    assert await chatting.say("/visit") == [ASKED]
    return chatting


@pytest.mark.parametrize(
    ("line", "chosen"),
    [
        ("T3", "T3"),
        ("T2: A counter that counts once", "T2"),
        ("t2 a COUNTER that counts once", "T2"),
        ("Five logs", "T1"),
        ("counter", "T2"),
    ],
)
async def test_a_choice_is_named_by_its_label_or_by_words_that_no_other_has(
    visiting: Chatting, line: str, chosen: str
) -> None:
    assert await visiting.say(line) == [f"Off to {chosen}."]


@pytest.mark.parametrize("line", ["logs", "count", "five counters", "?"])
async def test_what_names_none_or_several_is_refused(visiting: Chatting, line: str) -> None:
    assert await visiting.say(line) == [f"“{line}” is no talk. {ASKED}"]


@pytest.mark.parametrize("word", ["Cancel", "no", "abbrechen"])
async def test_a_question_that_cannot_be_answered_so_is_left_with_a_word(
    visiting: Chatting, word: str
) -> None:
    assert await visiting.say(word) == ["Cancelled /visit. Nothing was saved."]


async def test_a_question_for_a_file_alone_is_left_with_a_word(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    await chatting.say("/upload")
    assert await chatting.say("cancel") == ["Cancelled /upload. Nothing was saved."]


async def test_a_word_that_answers_the_question_does_not_leave_it(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    await chatting.say("/note S1")
    assert await chatting.say("cancel") == ["Done: note S1 cancel"]


async def test_a_password_that_will_not_do_is_no_label(visiting: Chatting) -> None:
    await visiting.say("/enter")
    assert await visiting.say("link") == ["That is too short. Which key? [By a link]"]


async def test_a_text_that_comes_before_its_turn_is_kept(visiting: Chatting) -> None:
    await visiting.say("/praise")
    assert await visiting.say("it was quite short") == ["I have your text: “it was quite short”.", ASKED]
    assert await visiting.press("T1: Five logs") == ["Of T1: it was quite short"]


@pytest.mark.parametrize("line", ["short", "T9 was short"])
async def test_a_choice_mistyped_is_no_text(visiting: Chatting, line: str) -> None:
    await visiting.say("/praise")
    assert await visiting.say(line) == [f"“{line}” is no talk. {ASKED}"]


async def test_a_second_text_does_not_take_the_place_of_the_first(visiting: Chatting) -> None:
    await visiting.say("/praise")
    await visiting.say("it was quite short")
    assert await visiting.say("and quite good") == [f"“and quite good” is no talk. {ASKED}"]
