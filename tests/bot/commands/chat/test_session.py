"""Signing in and out, passwords, and help."""

from collections.abc import Awaitable, Callable

import pytest

from bot.client import LmsClient, LmsError
from bot.core.bad_values import BadValue
from bot.core.messages import Incoming, Role
from bot.core.registry import Registry
from tests.bot.commands.chatting import Chat, labels

Chats = Callable[[str], Awaitable[Chat]]


async def test_signing_in_changes_the_menu_and_offers_first_steps(registry: Registry) -> None:
    chat = Chat(registry)
    reply = await chat.run("login", username="grace", password="correct horse grace")
    assert (chat.username, chat.role, reply.menu) == ("grace", Role.INSTRUCTOR, {Role.INSTRUCTOR})
    assert labels(reply) == ["To grade", "Inbox", "Publish a week", "Help"]


async def test_a_second_sign_in_ends_the_first_session(chat: Chats, client: LmsClient) -> None:
    keyboard = await chat("ada")
    first = keyboard.token
    await keyboard.run("login", username="linus", password="correct horse linus")
    with pytest.raises(LmsError):
        await client.as_user(first).account()
    assert (await client.as_user(keyboard.token).account()).username == "linus"


async def test_a_failed_sign_in_leaves_the_first_session_alone(chat: Chats, client: LmsClient) -> None:
    keyboard = await chat("ada")
    with pytest.raises(LmsError):
        await keyboard.run("login", username="linus", password="wrong")
    assert (await client.as_user(keyboard.token).account()).username == "ada"


async def test_signing_out_of_a_session_that_is_over_signs_out(chat: Chats, client: LmsClient) -> None:
    ada = await chat("ada")
    await client.as_user(ada.token).logout()
    reply = await ada.run("logout")
    assert (ada.role, reply.menu) == (Role.ANYONE, {Role.ANYONE})


async def test_help_lists_only_what_the_role_can_say(chat: Chats) -> None:
    ada = await chat("ada")
    listed = (await ada.run("help")).text.plain
    assert "/submit" in listed
    assert "/grade " not in listed
    with pytest.raises(BadValue):
        await ada.run("help", command="grade")


async def guess(registry: Registry, chat: str, username: str, times: int) -> list[str]:
    """Wrong passwords from this chat; the reasons of the refusals."""
    stranger = Chat(registry)
    stranger.incoming = Incoming("test", chat, "1")
    reasons = []
    for number in range(times):
        with pytest.raises(LmsError) as error:
            await stranger.run("login", username=username, password=f"guess {number}")
        reasons.append(error.value.reason)
    return reasons


async def test_a_stranger_who_guesses_a_password_locks_only_himself_out(registry: Registry) -> None:
    assert await guess(registry, "stranger", "ada", 7) == ["BAD_CREDENTIALS"] * 5 + ["LOCKED"] * 2
    ada = Chat(registry)
    await ada.run("login", username="ada", password="correct horse ada")
    assert ada.username == "ada"


@pytest.mark.slow
async def test_many_chats_together_cannot_guess_on_and_a_reset_lets_the_owner_in(
    chat: Chats, registry: Registry, client: LmsClient
) -> None:
    reasons = [reason for number in range(11) for reason in await guess(registry, f"c{number}", "ada", 5)]
    assert reasons == ["BAD_CREDENTIALS"] * 50 + ["LOCKED"] * 5
    root = await chat("root")
    link = (await client.as_user(root.token).reset_password(root.request_id, "ada")).item
    ada = Chat(registry)
    await ada.run("start", code=link.code)
    await ada.run("password", old_password="", new_password="a new password")
    again = Chat(registry)
    await again.run("login", username="ada", password="a new password")
    assert again.username == "ada"
