"""What the fuzzing of Telegram would notice: each mistake is made once, to see that it does."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

import pytest

from bot.adapters.telegram import api_calls, incoming, pieces
from bot.client import NewAnnouncement
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, TextArg
from bot.core.declarations.roles import EVERYONE
from bot.core.declarations.running_chat import RunningChat
from bot.core.errors import LmsError
from bot.core.i18n import N_
from bot.core.messages import Reply
from bot.core.registry import Registry
from bot.core.richtext import Style, Text, plain
from bot.state.store import BotStore
from tests.fuzz.telegram import compare, violations
from tests.fuzz.telegram_people import message_in
from tests.fuzz.telegram_room import CHATS, STRANGER, Round, TelegramRoom

pytestmark = pytest.mark.slow

LINES = {CHATS["grace"]: "/help", CHATS["ada"]: "/help a<b", STRANGER: "/grades"}


async def found_of(room: TelegramRoom, lines: Mapping[int, str]) -> list[tuple[str, str]]:
    """After which updates, and what, when these lines are said at once."""
    seen = await room.hear([[message_in(room, chat, text=line)] for chat, line in lines.items()])
    return [(str(updates), what) for updates, what in violations(seen)]


async def album_of(room: TelegramRoom, *captions: str) -> Round:
    """The instructor sends one file for each caption, which may be empty."""
    file = {"file_id": room.server.keep_file(b"text"), "file_unique_id": "unique", "file_name": "a.txt"}
    album = {"document": file, "media_group_id": str(captions)}
    return await room.hear([[message_in(room, CHATS["grace"], caption=each, **album) for each in captions]])


def unescaped(text: Text) -> str:
    return "".join(f"<b>{span.text}</b>" if span.style is Style.BOLD else span.text for span in text.spans)


def unstyled(text: Text) -> str:
    return api_calls.sendable(text.plain).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")


def forgetful(text: Text, units_max: int) -> list[Text]:
    return [Text(text.spans[:1])]


@pytest.mark.parametrize(
    ("place", "name", "mistake", "noticed"),
    [
        (api_calls, "html", unescaped, "was refused"),
        (api_calls, "html", unstyled, "other words are bold"),
        (pieces, "split", forgetful, "Telegram shows other words"),
    ],
    ids=["not escaped", "not styled", "cut off"],
)
async def test_this_mistake_is_noticed(
    place: object,
    name: str,
    mistake: Callable[..., object],
    noticed: str,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async with TelegramRoom() as room:
        assert await found_of(room, LINES) == []
        monkeypatch.setattr(place, name, mistake)
        found = await found_of(room, LINES)
    assert any(noticed in what for _, what in found)


async def test_a_refusal_that_has_written_is_found_among_those_who_write_rightly() -> None:
    async def announce_and_refuse(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        client = room.classroom.client
        await client.as_user(conversation.token).post(
            conversation.request_id, NewAnnouncement(text="Free ice cream.")
        )
        raise LmsError("FAILED_PRECONDITION", "CLOSED", "There is none.")

    def with_broken(registry: Registry) -> Registry:
        broken = Command("broken", N_("break"), "/broken", announce_and_refuse, EVERYONE)
        registry.add([broken])
        return registry

    lines = {CHATS["ada"]: "/ask instructor Why?", CHATS["grace"]: "/broken", STRANGER: "/grades"}
    async with TelegramRoom(with_broken) as room:
        ((updates, what),) = await found_of(room, lines)
    assert "/broken" in updates
    assert what == "refused, and yet other rows in announcement, audit, event, reversal"


@pytest.mark.slow
async def test_each_caption_of_an_album_is_checked(monkeypatch: pytest.MonkeyPatch) -> None:
    async def act(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        if "write" in values["how"]:
            client = room.classroom.client.as_user(conversation.token)
            await client.post(
                conversation.request_id, NewAnnouncement(text=f"News {conversation.request_id}")
            )
        return Reply(plain("Over."), refused="refuse" in values["how"])

    def with_act(registry: Registry) -> Registry:
        args = (
            TextArg("how", N_("How?")),
            FilesArg("files", N_("Which files?"), sent_together=True),
        )
        registry.add([Command("act", N_("act"), "/act", act, EVERYONE, args)])
        return registry

    async def found(*captions: str) -> list[str]:
        seen = await album_of(room, *captions)
        return [what for _, what in violations(seen)]

    wrong = ["refused, and yet other rows in announcement, audit, event, reversal"]
    async with TelegramRoom(with_act) as room:
        # Each album is complete after two parts, and not after a time.
        with monkeypatch.context() as patch:
            patch.setattr(incoming, "ALBUM_FILES_MAX", 2)
            patch.setattr(incoming, "TOGETHER_SECONDS", 60.0)
            assert await found("/act write", "", "/act refuse", "") == []
            assert await found("/act write", "refuse") == wrong
            assert await found("/act write", "", "/act write refuse", "") == wrong
            assert await found("/act write refuse", "", "/act write", "") == wrong
            patch.setattr(incoming, "_with_words", lambda messages: messages[:1])
            assert await found("/act write", "more") == ["a caption was lost: 'more'"]


async def test_what_is_heard_again_when_it_comes_again_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    load = BotStore.load
    monkeypatch.setattr(BotStore, "load", lambda store, chat: replace(load(store, chat), handled=()))
    async with TelegramRoom() as room:
        things = [[message_in(room, CHATS["ada"], text="/grades")]]
        seen = await room.hear(things)
        assert list(violations(seen)) == []
        compare(seen, await room.hear(things, redelivered=True))
    ((_, what),) = violations(seen)
    assert "heard twice" in what
