"""A RunningChat for tests: one person, signed in or not, saying one thing after another."""

import secrets
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import Any

import pytest

from bot.client import LmsClient
from bot.core.bad_values import BadValue
from bot.core.chat_state import ChatState, Dialog, Session, Settings
from bot.core.command import Command
from bot.core.declarations.confirmation import PREPARED, Card, NoCard
from bot.core.declarations.running_chat import RunningChat, Services
from bot.core.declarations.understanding import Recent
from bot.core.errors import LmsError
from bot.core.messages import FileRef, Incoming, Reply, Role, StreamedReply
from bot.core.previews.effects import Consent, EffectsChanged
from bot.core.registry import Registry
from bot.core.richtext import plain
from tests.bot.place import Place
from tests.world import PEOPLE


class Chat(RunningChat[LmsClient, Registry]):
    """Runs commands without the engine, and keeps what they send."""

    began_plainly = False

    def __init__(self, registry: Registry) -> None:
        super().__init__(Place(), Incoming("test", "chat", "1"), ChatState())
        self._registry = registry
        self._begin("")
        self.contents: dict[str, bytes] = {}
        """By file handle."""
        self.bases: dict[str, str] = {}
        """Of the buttons that do a command again, by label."""
        self.said: list[Reply | StreamedReply] = []

    @property
    def registry(self) -> Registry:
        return self._registry

    @property
    def services(self) -> Services[LmsClient]:
        return self._registry.services

    @property
    def recent(self) -> Recent:
        return Recent()

    def change_settings(self, settings: Settings) -> None:
        """The test's language stays."""
        self.state = replace(self.state, settings=settings)

    async def content_of(self, file: FileRef) -> bytes:
        return self.contents[file.handle]

    async def send(self, reply: Reply | StreamedReply) -> tuple[str, ...]:
        self.said.append(await self.shown(reply) if isinstance(reply, Reply) else reply)
        return ()

    async def send_in_place(self, reply: Reply | StreamedReply, replaced: str) -> tuple[str, ...]:
        return await self.send(reply)

    def _begin(self, command: str) -> None:
        self.running = Dialog(command, secrets.token_hex(16), self.state.username, 0.0)

    # --- for tests ---

    def attach(self, name: str, content: bytes) -> FileRef:
        self.contents[name] = content
        return FileRef(name, "application/octet-stream", len(content), name)

    def command(self, name: str) -> Command:
        return self.registry.commands[name]

    async def run(self, name: str, **values: Any) -> Reply:
        """Run a command with these values, the others missing; a growing reply is read to its end."""
        self._begin(name)
        return await self.run_again(name, **values)

    async def run_confirmed(self, name: str, **values: Any) -> Reply:
        """Run a command that the nodes refuse unless the user has seen its effects."""
        with pytest.raises(EffectsChanged) as unseen:
            await self.run(name, **values)
        return await self.agreed_to(unseen.value.preview.digest).run(name, **values)

    async def typed(self, name: str, arg: str, words: str) -> str:
        """The value with usernames in the place of names, as the core passes it on."""
        command = self.command(name)
        return await self.registry.titles.value(self, command, command.arg(arg), words)

    async def run_again(self, name: str, **values: Any) -> Reply:
        """Run a command with the request id of the one before."""
        term = self.state.past_term
        async with self._errors_as_shown():
            reply = await self.command(name).run(self, self._complete(name, values))
        if self.state.past_term != term:
            self.options = replace(self.options, past_term=self.state.past_term)
        if isinstance(reply, StreamedReply):
            async for _ in reply.pieces:
                pass
            reply = reply.final
        return await self.shown(reply)

    async def shown(self, reply: Reply) -> Reply:
        bases = {f"repeat:{each.request_id}": each.words.get(PREPARED, "") for each in self.state.repeatable}
        self.bases |= {
            each.label: bases[each.data] for row in reply.buttons for each in row if each.data in bases
        }
        return await self.registry.titles.shown(self, await reply.for_sender(self.incoming))

    @asynccontextmanager
    async def _errors_as_shown(self) -> AsyncIterator[None]:
        try:
            yield
        except (BadValue, LmsError) as error:
            error.args = ((await self.shown(Reply(plain(str(error))))).text.plain,)
            raise

    def preview(self, name: str) -> Callable[[Mapping[str, Any]], Awaitable[Reply | Card | NoCard | None]]:
        """The command's card function, called as the core calls it."""

        async def confirm(values: Mapping[str, Any]) -> Reply | Card | NoCard | None:
            self.draws_card = True
            try:
                async with self._errors_as_shown():
                    card = await self.command(name).confirm.card(self, self._complete(name, values))
            finally:
                self.draws_card = False
            if isinstance(card, Card):
                return replace(card, reply=await self.shown(card.reply))
            return await self.shown(card) if isinstance(card, Reply) else card

        return confirm

    async def card(self, name: str, **values: Any) -> Reply:
        shown = await self.preview(name)(self._complete(name, values))
        if isinstance(shown, Card):
            return shown.reply
        assert isinstance(shown, Reply)
        return shown

    async def findings(self, name: str, **values: Any) -> str:
        """Runs the command. Returns the findings for which the nodes refuse its write, if they do."""
        confirm = self.command(name).confirm
        if confirm and isinstance(shown := await self.preview(name)(values), Card | NoCard):
            values[PREPARED] = shown.prepared
        try:
            await self.with_consent(Consent()).run(name, **values)
        except EffectsChanged as refused:
            return "\n".join(each.line for each in refused.preview.doubtful_files)
        return ""

    def _complete(self, name: str, values: dict[str, Any]) -> dict[str, Any]:
        empty = {arg.name: arg.absent for arg in self.command(name).args}
        return {**empty, **values}


async def chat_of(client: LmsClient, registry: Registry, username: str) -> Chat:
    chat = Chat(registry)
    session = await client.login(username, PEOPLE[username].password)
    chat.sign_in(Session(session.token, username, Role(session.user.role)))
    return chat


def labels(reply: Reply) -> list[str]:
    return [button.label for row in reply.buttons for button in row]


def first_id(reply: Reply) -> str:
    """The id in the data of the first button."""
    return reply.buttons[0][0].data.split(":")[1]
