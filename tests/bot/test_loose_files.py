"""Files sent without a command, as from a phone's share button, begin the one that they can be for."""

from tests.bot.place import Chatting


async def test_they_begin_the_command_that_asks_for_files(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    assert await chatting.say("", "my essay.md") == ["Which assignment?"]
    assert await chatting.say("A1") == ["Got my essay.md (1 so far). Send more, or choose Done. [Done]"]


async def test_what_is_written_on_them_answers_its_first_question(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    assert await chatting.say("A1", "essay.md") == [
        "Got essay.md (1 so far). Send more, or choose Done. [Done]"
    ]


async def test_they_are_kept_though_what_was_under_way_has_expired(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1", "old.md")
    chatting.now += 601
    assert await chatting.say("", "new.md") == [
        "Nothing was saved, because ten minutes passed without an answer to /submit.",
        "Which assignment?",
    ]


async def test_where_several_people_read_they_are_none_of_ours(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    assert await chatting.say("", "essay.md", private=False) == []
