"""The chat as a running command sees it: who the user is, the classroom, the message, and how to reply."""

import asyncio
import secrets
from abc import abstractmethod
from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any, Protocol, Self

from bot.core.call_options import Caller, CallOptions
from bot.core.chat_state import Account, ChatState, Dialog, Practice, Prompt, Session, Settings, set_locale
from bot.core.dates import Calendar
from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.declarations.understanding import Reading, Recent
from bot.core.draft_store import Attempts
from bot.core.errors import NotSignedIn
from bot.core.files.converted_files import ConvertedFiles
from bot.core.files.file_content import collected, part_of
from bot.core.i18n import _
from bot.core.memory.known_passwords import KnownPasswords
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import (
    Adapter,
    FileRef,
    FileUnavailable,
    Incoming,
    Reply,
    Role,
    StoredFile,
    StreamedReply,
    file_too_large,
)
from documents.large_files import Content
from protos.limits import FILE_BYTES_MAX


class Client(Protocol):
    """All that the core knows of the classroom's client."""

    def as_user(self, token: str) -> Self: ...

    def with_options(self, options: CallOptions) -> Self: ...

    def read(self, file: StoredFile, /) -> AsyncGenerator[bytes]: ...


@dataclass(frozen=True, slots=True)
class Services[Client_co: Client]:
    """What the commands of all chats share."""

    client: Client_co
    calendar: Calendar
    shown_answers: ShownAnswers
    read_title: Callable[[], str]
    web_url: str = ""
    """The public address of the web chat; empty if unknown."""
    ways: SignInWays = PASSWORDS_AND_LINKS

    @property
    def course_title(self) -> str:
        return self.read_title()


@dataclass(frozen=True, slots=True)
class Host:
    """Access to the bot's storage. With the defaults, nothing is stored."""

    save: Callable[[ChatState], None] = lambda state: None
    """Stores a state of this chat at once."""
    passwords: KnownPasswords = field(default_factory=KnownPasswords)
    attempts: Attempts | None = None
    converted: ConvertedFiles | None = None
    history_of: Callable[[Sequence[str]], list[dict[str, object]]] = lambda usernames: []
    """ChatStore.history_of."""
    before_sign_in: Callable[[], Awaitable[None]] = lambda: asyncio.sleep(0)
    """Await it before asking for a session, so that a refusal uses up no link. Raises LmsError."""
    expire_file: Callable[[FileRef], None] = lambda file: None
    """Has the bot's copy of an upload deleted once no dialog needs it."""


class RunningChat[Client_co: Client, Registry_co](Caller):
    """A chat while one message is handled. The engine's subclass sends the replies.

    The client and the registry of the commands depend on this module, so their types are parameters.
    `bot.chat.Chat` has both."""

    __slots__ = ("options",)  # outside of __dict__, which `with_options` shares

    def __init__(
        self, adapter: Adapter, incoming: Incoming, state: ChatState, host: Host | None = None
    ) -> None:
        self.options = CallOptions()
        self.adapter = adapter
        self.incoming = incoming
        self.state = state
        """To remember something for later messages, replace it. It is saved after this message."""
        self.before = state
        """The state when the message came."""
        self.host = host or Host()

        # What the engine has found out about the message.
        self.running: Dialog | None = None
        """The dialog of the current command."""
        self.draws_card = False
        self.sender: Session | None = None
        """In a group: the session in the private chat with the person who wrote this, if there is one."""
        self.expected = ""
        """The latest Reply.next_message."""
        self.prompts: tuple[Prompt, ...] = (Prompt(),)
        """The latest prompts before this message, the open one last."""
        self.was_held = False
        """The message was held, and the user has pressed a button to go on with it."""
        self.line_below = ""
        """Added to the next reply, such as the offer of help if the message has weak signs of distress."""
        self.tagged_lines: dict[object, Any] = {}
        """What the tagger has read during this message. Only `bot.understanding` uses it."""

        # What a command tells the engine.
        self.opened_id = ""
        """What the user is looking at: an assignment, a material, or the submission of a grade. It lasts
        until a question on another subject, or an hour without a message."""
        self.time_left_ms = 0
        """Of the timed attempt that the command shows."""
        self.has_countdown = False
        """Without one, the chat gets warnings before that time ends."""
        self.saved_work: object = None
        """The assignment after a student's write that has changed nothing else. The overview then needs no
        read."""
        self.to_follow: Reading | None = None
        """The meaning of an earlier plain message, which is carried out after this command's reply."""
        self.changed_draft: Dialog | None = None
        """Only for an action. The draft is stored and its card drawn before the page gets the result."""

        self._menu: frozenset[Role] | None = None
        """The roles whose menu the next reply shows."""
        self._has_read_drafts = False

    # --- the classroom ---

    @property
    @abstractmethod
    def registry(self) -> Registry_co:
        """The commands."""

    @property
    @abstractmethod
    def services(self) -> Services[Client_co]: ...

    @property
    def lms(self) -> Client_co:
        """The classroom, for calls in the user's name. Raises NotSignedIn."""
        return self.client.as_user(self.token)

    @property
    def client(self) -> Client_co:
        """The classroom, for calls without a session or with another one."""
        return self.services.client.with_options(self.options)

    def with_options(self, options: CallOptions) -> Self:
        """Returns a view of this chat whose calls have other options. Everything else is shared, so a change
        of the view's state is one of this chat."""
        view = object.__new__(type(self))
        view.__dict__ = self.__dict__
        view.options = options
        return view

    @property
    def calendar(self) -> Calendar:
        return self.services.calendar

    @property
    def ways(self) -> SignInWays:
        return self.services.ways

    @property
    def request_id(self) -> str:
        """The id that makes the command's write idempotent: 32 hexadecimal characters.

        It stays the same when the message is delivered again, and when "Check now" repeats the command. Each
        further write of one command needs a suffix. Each preview of a card gets a new one, so that it is not
        answered from an earlier one."""
        if self.draws_card:
            return secrets.token_hex(16)
        return self.running.request_id if self.running is not None else ""

    # --- the user ---

    @property
    def signed_in(self) -> bool:
        """Whether there is a session. That of a group is its link to the course."""
        return self.state.session is not None

    @property
    def session(self) -> Session:
        """Raises NotSignedIn, as `token` and `username` do."""
        if self.state.session is None:
            raise NotSignedIn
        return self.state.session

    @property
    def token(self) -> str:
        return self.session.token

    @property
    def username(self) -> str:
        return self.session.username

    @property
    def role(self) -> Role:
        """The main role. It is INSTRUCTOR also for an assistant, and for an administrator who teaches."""
        if not self.incoming.private:
            return Role.GROUP
        return self.state.session.role if self.state.session else Role.ANYONE

    @property
    def roles(self) -> frozenset[Role]:
        """All roles. Decides what the user may do."""
        if not self.incoming.private:
            return frozenset({Role.GROUP})
        return self.state.session.roles if self.state.session else frozenset({Role.ANYONE})

    @property
    def settings(self) -> Settings:
        return self.state.settings

    @property
    def hides_names(self) -> bool:
        """Whether the user grades without seeing the students' names."""
        return self.state.hides_names

    def change_settings(self, settings: Settings) -> None:
        """The command's own reply already uses the new settings."""
        if settings.language != self.settings.language:
            # The menu contains translated texts.
            self._menu = self.roles
        self.state = replace(self.state, settings=settings)
        set_locale(self.state)

    def sign_in(self, session: Session) -> None:
        self._forget_passwords()
        self.state = replace(
            self.state,
            session=session,
            ended_token="",
            wrong_passwords=0,
            changes=(),
            left_pieces=(),
            missed_practice=(),
            practice=Practice(),
            past_term=0,
            past_term_name="",
        )
        self._menu = self.roles

    def change_role(self, account: Account) -> None:
        """The user is still signed in, with other permissions."""
        session = self.session.with_roles_of(account)
        if session != self.session:
            self.state = replace(self.state, session=session)
            self._menu = self.roles

    def sign_out(self) -> None:
        self.state = replace(self.state, session=None, changes=(), practice=Practice()).without_offers()
        self._forget_passwords()
        self._menu = self.roles

    def note_session_ended(self) -> None:
        """The nodes have ended the session, and the user has not signed out."""
        self.state = replace(self.state, ended_token=self.state.token or self.state.ended_token)
        self.sign_out()

    def _forget_passwords(self) -> None:
        """The next user of a shared browser could test guesses with "That looks like a password"."""
        if self.has_history:
            self.host.passwords.forget(self.incoming.chat)

    @property
    def drafts(self) -> tuple[Dialog, ...]:
        """What this user has collected for a command (Command.collector) and not confirmed yet."""
        return self.state.own_drafts

    async def read_drafts(self) -> None:
        """Adds those that the user has begun on other devices to `drafts`. A chat that had a draft or was
        collecting one has read them before this message."""
        opened = self.before.dialog
        if (
            self.host.attempts
            and self.role is Role.STUDENT
            and not (self._has_read_drafts or self.drafts or (opened and opened.origin))
        ):
            self._has_read_drafts = True
            self.state = await self.host.attempts.with_others(self.incoming.chat, self.state)

    def save_at_once(self, before: ChatState) -> None:
        """Stores a changed copy of `before`. If the bot stops, the message is handled again from that."""
        self.before = before
        self.host.save(before)

    # --- the message ---

    @property
    def began_plainly(self) -> bool:
        """Whether a plain message or `repeatable.instead` began the running command."""
        return self.running is not None and bool(self.running.intent)

    @property
    @abstractmethod
    def recent(self) -> Recent:
        """What this message can refer to."""

    async def fetch(self, file: FileRef) -> bytes:
        """Raises FileUnavailable, also if the file is too large for the memory."""
        if file.size > FILE_BYTES_MAX or len(content := await self.content_of(file)) > FILE_BYTES_MAX:
            raise FileUnavailable(file_too_large(file.name, FILE_BYTES_MAX), file)
        if isinstance(content, bytes):
            return content
        return await asyncio.to_thread(part_of, content, 0, FILE_BYTES_MAX)

    async def content_of(self, file: FileRef) -> Content:
        """Raises FileUnavailable."""
        if file.sha256:
            with suppress(FileUnavailable):
                if file.is_editable:
                    return await self.adapter.fetch(file)
                is_on_disk = self.has_history and not file.is_elsewhere
                if is_on_disk and len(content := await self.adapter.fetch(file)) == file.size:
                    return content
            return await collected(self.lms.read(StoredFile("", file.sha256)))
        if file.is_elsewhere:  # the error names no file, so the draft keeps it
            raise FileUnavailable(
                _(
                    "{name} is not stored yet. Wait a moment, hand in where you sent it, "
                    "or remove it and send it again.",
                    name=file.name,
                )
            )
        try:
            return await self.adapter.fetch(file)
        except FileUnavailable as unavailable:
            raise FileUnavailable(str(unavailable), file) from unavailable

    # --- replies ---

    @property
    def has_history(self) -> bool:
        """Whether this is the web chat."""
        return self.adapter.capabilities.has_history

    @property
    def streams_files(self) -> bool:
        """Whether a reply can have files of any size."""
        return self.adapter.capabilities.streams_files

    @abstractmethod
    async def send(self, reply: Reply | StreamedReply) -> tuple[str, ...]:
        """Sends a message before the command returns its reply. Returns the ids of its parts, or nothing if
        it was not sent. Raises nothing if the chat service fails: the command itself was successful."""

    @abstractmethod
    async def send_in_place(self, reply: Reply | StreamedReply, replaced: str) -> tuple[str, ...]:
        """Shows the reply in the place of the bot's message `replaced`, or as a new one if that is empty."""


type AnyChat = RunningChat[Any, Any]
"""The chat in the signature of a hook, which may declare it as `Chat`."""
