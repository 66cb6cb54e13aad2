"""A Conversation for tests: one person, signed in or not, saying one thing after another."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import Any

from bot.client import LmsClient
from bot.core.bad_values import BadValue
from bot.core.chat_state import Account, Dialog, Practice, Session, Settings
from bot.core.command import Command
from bot.core.context import PAST_TERM
from bot.core.declarations.confirmation import Card, NoCard
from bot.core.declarations.registry import Registry
from bot.core.declarations.understanding import Recent
from bot.core.dispatch.prompts import NOTHING
from bot.core.errors import LmsError, NotSignedIn
from bot.core.i18n import AnyText
from bot.core.messages import Button, FileRef, Incoming, Reply, Role, StreamedReply
from bot.core.richtext import plain
from tests.world import PEOPLE


class Chat:
    def __init__(self, registry: Registry) -> None:
        self._registry = registry
        self.incoming = Incoming("test", "chat", "1")
        self._request_id = secrets.token_hex(16)
        self.contents: dict[str, bytes] = {}
        """By file handle."""
        self.role = Role.ANYONE
        self._session = Session("", "", Role.ANYONE)
        self.settings = Settings()
        self.bases: dict[str, str] = {}
        """Of the buttons that do a command again, by label."""
        self.said: list[Reply | StreamedReply] = []
        self.drafts: list[Dialog] = []
        self._token = ""
        self.pages_read: dict[str, int] = {}
        self._username = ""
        self.join_token = ""
        self._draws_card = False
        self.converted = None
        self.has_history = self.streams_files = self.follows_links = self.shrinks_pictures = False
        self.began_plainly = False
        self.expected = ""
        self.prompts = (NOTHING,)
        self.opened_id = ""
        self.was_held = self.hides_names = self.may_get_unseen_password = False
        self.previous_message_at = 0.0
        self.left_pieces = self.missed_practice = ()
        self.practice = Practice()
        self.expire_file = lambda file: None
        self.before_sign_in = lambda: asyncio.sleep(0)
        self.client = registry.services.client
        self.course_title = registry.services.course_title
        self.web_url = registry.services.web_url
        self.ways = registry.services.ways
        self.calendar = registry.services.calendar
        self.shown_answers = registry.services.shown_answers

    @property
    def registry(self) -> Registry:
        return self._registry.for_sender(self.incoming)

    @property
    def lms(self) -> LmsClient:
        return self.client.as_user(self.token)

    @property
    def request_id(self) -> str:
        return secrets.token_hex(16) if self._draws_card else self._request_id

    @property
    def token(self) -> str:
        if not self._token:
            raise NotSignedIn
        return self._token

    @property
    def username(self) -> str:
        return self._username

    def change_settings(self, settings: Settings) -> None:
        self.settings = settings

    async def content_of(self, file: FileRef) -> bytes:
        return await self.fetch(file)

    async def read_drafts(self) -> None:
        """This chat is the user's only device."""

    async def fetch(self, file: FileRef) -> bytes:
        return self.contents[file.handle]

    def name_question(self, arg):
        return None

    def choices(self, labels, words):
        return [self.again(label, key) for key, label in labels.items()]

    def again(self, label: AnyText, basis: str) -> Button:
        self.bases[str(label)] = basis
        return Button(str(label), "repeat:")

    def begin(self, label: AnyText, command: str, text: str) -> Button:
        return Button(str(label), "repeat:")

    def keep_files(self, item_id: str) -> None:
        pass

    def kept_files(self) -> dict[str, list[FileRef]]:
        return {}

    def instead(self, label: AnyText, command: str, words: Mapping[str, str], *, with_files=True) -> Button:
        return Button(str(label), "instead:")

    def history(self, former_usernames):
        return []

    def sign_in_links(self, code: str) -> list[str]:
        return [f"/start {code}"]

    async def send(self, reply: Reply | StreamedReply) -> None:
        self.said.append(await self.shown(reply) if isinstance(reply, Reply) else reply)

    @property
    def roles(self) -> frozenset[Role]:
        return replace(self._session, role=self.role).roles

    def sign_in(self, session: Session) -> None:
        self._token, self._username = session.token, session.username
        self._session, self.role = session, session.role

    def change_role(self, account: Account) -> None:
        self._session = self._session.with_roles_of(account)
        self.role = self._session.role

    def sign_out(self) -> None:
        self.sign_in(Session("", "", Role.ANYONE))

    def page_read(self, material_id: str) -> int:
        return self.pages_read.get(material_id, 1)

    def keep_page_read(self, material_id: str, page: int) -> None:
        self.pages_read[material_id] = page

    def show_term(self, number: int, name: str) -> None:
        PAST_TERM.set(number)

    # --- for tests ---

    def attach(self, name: str, content: bytes) -> FileRef:
        self.contents[name] = content
        return FileRef(name, "application/octet-stream", len(content), name)

    def command(self, name: str) -> Command:
        return self.registry.commands[name]

    async def run(self, name: str, **values: Any) -> Reply:
        """Run a command with these values, the others missing; a growing reply is read to its end."""
        self._request_id = secrets.token_hex(16)
        return await self.run_again(name, **values)

    async def typed(self, name: str, arg: str, words: str) -> str:
        """The value with usernames in the place of names, as the core passes it on."""
        command = self.command(name)
        return await self.registry.titles.value(self, command, command.arg(arg), words)

    @property
    def recent(self) -> Recent:
        return Recent()

    async def run_again(self, name: str, **values: Any) -> Reply:
        """Run a command with the request id of the one before."""
        async with self._errors_as_shown():
            reply = await self.command(name).run(self, self._complete(name, values))
        if isinstance(reply, StreamedReply):
            async for _ in reply.pieces:
                pass
            reply = reply.final
        return await self.shown(reply)

    async def shown(self, reply: Reply) -> Reply:
        return await self.registry.titles.shown(self, await reply.for_sender(self.incoming))

    @asynccontextmanager
    async def _errors_as_shown(self) -> AsyncIterator[None]:
        try:
            yield
        except (BadValue, LmsError) as error:
            error.args = ((await self.shown(Reply(plain(str(error))))).text.plain,)
            raise

    @property
    def signed_in(self) -> bool:
        return bool(self._token)

    def preview(self, name: str) -> Callable[[Mapping[str, Any]], Awaitable[Reply | Card | NoCard | None]]:
        """The command's `confirm`, called as the core calls it."""

        async def confirm(values: Mapping[str, Any]) -> Reply | Card | NoCard | None:
            self._draws_card = True
            try:
                async with self._errors_as_shown():
                    card = await self.command(name).confirm.card(self, self._complete(name, values))
            finally:
                self._draws_card = False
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
