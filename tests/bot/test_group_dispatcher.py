"""Messages and buttons in a group."""

from collections.abc import AsyncIterator, Mapping
from dataclasses import replace
from itertools import count
from pathlib import Path
from typing import Any

import pytest

from bot.core.chat_state import ChatState, Session
from bot.core.command import Command
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg
from bot.core.declarations.roles import GROUP, INSTRUCTORS
from bot.core.declarations.running_chat import RunningChat
from bot.core.engine import Engine
from bot.core.errors import LmsError
from bot.core.i18n import N_
from bot.core.messages import Button, FromGroup, Incoming, Opens, Reply, Role, StreamedReply
from bot.core.registry import Registry
from bot.core.richtext import Text, plain
from bot.state.store import BotStore
from tests.bot.place import Place, as_shown


class Group:
    """A group with a command for everybody, /ask, and one for instructors, /poll."""

    def __init__(self, folder: Path) -> None:
        self.failures: list[LmsError] = []
        self.asked: list[str] = []
        """The request ids."""
        self.place = Place()
        self._numbers = count(1)
        registry = Registry()
        question = TextArg("question", N_("?"))
        first = Arg("first", N_("?"), required=False)
        registry.add(
            [
                Command("ask", N_("ask"), "/ask Why?", self._ask, GROUP, (question,), begun_by_question=True),
                Command("poll", N_("poll"), "/poll", self._poll, INSTRUCTORS, (first,), for_sender=True),
                Command("stream", N_("stream"), "/stream", self._stream, GROUP),
                Command("login", N_("sign in"), "/login", self._poll, INSTRUCTORS),
            ]
        )
        self.store = BotStore(folder / "bot.db", "place")
        self._engine = Engine(self.place, registry, self.store, lambda: 0.0)

    async def _ask(self, conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        self.asked.append(conversation.request_id)
        if self.failures:
            raise self.failures.pop()
        return Reply(plain(f"Asked: {values['question']}"))

    async def _poll(self, conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        return Reply(plain("Which one?"), ((Button("More", "poll:2"),),))

    async def _stream(self, conversation: RunningChat, values: Mapping[str, Any]) -> StreamedReply:
        async def pieces() -> AsyncIterator[Text]:
            yield plain("Because")

        return StreamedReply(pieces(), Reply(plain("Because."), ((Button("Sign in", "login"),),)))

    async def hear(self, text: str = "", press: str = "", *, addressed: bool = False) -> list[Reply]:
        before = len(self.place.said)
        incoming = Incoming("place", "g1", str(next(self._numbers)), text, press=press)
        await self._engine.handle(replace(incoming, group=FromGroup(addressed=addressed, sender="c1")))
        return [reply for _, reply in self.place.said[before:]]


@pytest.fixture
def group(tmp_path: Path) -> Group:
    return Group(tmp_path)


async def test_a_question_with_an_unknown_outcome_can_be_sent_again(group: Group) -> None:
    group.failures = [LmsError("UNKNOWN", "OUTCOME_UNKNOWN", "")]
    (unknown,) = await group.hear("/ask Why?")
    ((check,),) = unknown.buttons
    assert as_shown(await group.hear(press=check.data)) == ["Asked: Why?"]
    first, second = group.asked
    assert first == second


async def test_a_button_for_instructors_works_in_the_group_and_others_get_a_notice(group: Group) -> None:
    (refusal,) = await group.hear(press="poll:2")
    assert refusal.notice
    group.store.save("c1", ChatState(Session("token", "grace", Role.INSTRUCTOR)))
    (first,) = await group.hear("/poll")
    assert first.buttons == ((Button("More", "poll:2"),),)
    assert as_shown(await group.hear(press="poll:2")) == ["Which one? [More]"]
    (outdated,) = await group.hear(press="removed:2")
    assert outdated.notice


async def test_a_private_command_below_a_streamed_reply_opens_the_private_chat(group: Group) -> None:
    replies = await group.hear("/stream")
    assert replies[-1].buttons == ((Button("Sign in", "login", Opens.PRIVATE),),)
