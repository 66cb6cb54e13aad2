"""What a running command can ask of its chat. `conversation` implements it."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Protocol, Self, TypeVar

from bot.core.chat_state import Account, Dialog, Practice, Prompt, Session, Settings
from bot.core.declarations.naming import NameQuestion
from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.declarations.understanding import Reading, Recent
from bot.core.files.converted_files import ConvertedFiles
from bot.core.i18n import AnyText
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import (
    Button,
    FileRef,
    Incoming,
    Reply,
    Role,
    StreamedReply,
)

if TYPE_CHECKING:
    from bot.core.dates import Calendar
    from bot.core.declarations.args import Arg
    from bot.core.declarations.registry import Registry
    from documents.large_files import Content


class Client(Protocol):
    """All that the core knows of the classroom's client."""

    def as_user(self, token: str) -> Self: ...


Client_co = TypeVar("Client_co", bound=Client, covariant=True)


@dataclass(frozen=True, slots=True)
class Services:
    """What the commands of all chats share."""

    client: Client
    calendar: Calendar
    shown_answers: ShownAnswers
    course_title: str
    web_url: str = ""
    """The public address of the web chat; empty if unknown."""
    ways: SignInWays = PASSWORDS_AND_LINKS


class Conversation(Protocol[Client_co]):
    """The chat, as a running command sees it."""

    opened_id: str
    """What the user is looking at: an assignment, a material, or the submission of a grade. A command that
    shows one sets it. It lasts until a question on another subject, or an hour without a message."""
    line_below: str
    """The offer of help for the next reply, if the message has weak signs of distress."""
    time_left_ms: int
    """A command that shows a timed attempt sets it."""
    has_countdown: bool
    """Without one, the chat gets warnings before that time ends."""
    was_held: bool
    """Whether the user has pressed a button to go on with this message."""
    hides_names: bool
    """Whether the user grades without seeing the students' names. It lasts until it is changed."""
    left_pieces: tuple[str, ...]
    """The calls that open the pieces which the user has last saved or left, the newest last."""
    converted: ConvertedFiles | None
    practice: Practice
    missed_practice: tuple[str, ...]
    """The practice questions that the user has last answered wrongly, the oldest first."""

    def choices(self, labels: Mapping[str, str], words: Mapping[str, str]) -> list[Button]:
        """Buttons of which one can be pressed. It runs this command again with these `words`, and the key of
        its label as `prepared` input. The request keeps the time of this message. A call that is appended
        to a button's data runs instead when the words are no longer kept."""
        ...

    @property
    def lms(self) -> Client_co:
        """The classroom, for calls in the user's name. Raises NotSignedIn."""
        ...

    @property
    def client(self) -> Client_co:
        """The classroom, for calls without a session or with another one."""
        ...

    @property
    def calendar(self) -> Calendar: ...

    @property
    def shown_answers(self) -> ShownAnswers: ...

    @property
    def course_title(self) -> str: ...

    @property
    def web_url(self) -> str:
        """Empty if the course has no web chat."""

    @property
    def ways(self) -> SignInWays: ...

    @property
    def shrinks_pictures(self) -> bool:
        """Whether a file that is sent as a picture loses quality."""
        ...

    @property
    def follows_links(self) -> bool:
        """Whether a tap on a link can send /start (Capabilities.follows_links)."""
        ...

    @property
    def streams_files(self) -> bool:
        """Whether a reply can have files of any size (Capabilities.streams_files)."""
        ...

    @property
    def has_history(self) -> bool:
        """Whether this is the web chat (Capabilities.has_history)."""
        ...

    @property
    def registry(self) -> Registry: ...

    @property
    def may_get_unseen_password(self) -> bool:
        """Whether a sign-in was begun shortly before, and the core has no password to compare with."""
        ...

    @property
    def recent(self) -> Recent:
        """What this message can refer to."""
        ...

    @property
    def previous_message_at(self) -> float:
        """When the user's previous message or press was handled, in seconds since the epoch."""
        ...

    @property
    def expected(self) -> str:
        """The latest Reply.next_message."""
        ...

    @property
    def prompts(self) -> Sequence[Prompt]:
        """The latest prompts before this message, the open one last."""
        ...

    @property
    def began_plainly(self) -> bool:
        """Whether the user has not typed the running command: a plain message began it, or `instead`."""
        ...

    @property
    def incoming(self) -> Incoming: ...

    @property
    def request_id(self) -> str:
        """The id that makes the command's write idempotent: 32 hexadecimal characters.

        It stays the same when the message is delivered again, and when "Check now" repeats the command. Each
        further write of one command needs a suffix. Each dry run gets a new one, so that it is not answered
        from an earlier one."""
        ...

    @property
    def token(self) -> str:
        """Raises NotSignedIn, as `username` does."""
        ...

    @property
    def username(self) -> str: ...

    @property
    def role(self) -> Role:
        """The main role. It is INSTRUCTOR also for an assistant, and for an administrator who teaches."""
        ...

    @property
    def roles(self) -> frozenset[Role]:
        """All roles. Decides what the user may do."""
        ...

    @property
    def signed_in(self) -> bool:
        """Whether there is a session. That of a group is its link to the course."""
        ...

    @property
    def sender(self) -> Session | None:
        """In a group: the session in the private chat with the person who wrote this, if there is one."""
        ...

    @property
    def settings(self) -> Settings: ...

    @property
    def drafts(self) -> Sequence[Dialog]:
        """What this user has collected for a command (Command.collector) and not confirmed yet."""
        ...

    async def read_drafts(self) -> None:
        """Adds those that the user has begun on other devices to `drafts`."""
        ...

    def change_draft(self, draft: Dialog) -> None:
        """Only for an action. The draft is stored and its card drawn before the page gets the result."""
        ...

    def change_settings(self, settings: Settings) -> None:
        """The command's own reply already uses the new settings."""
        ...

    @property
    def before_sign_in(self) -> Callable[[], Awaitable[None]]:
        """Await it before asking for a session, so that a refusal uses up no link. Raises LmsError."""
        ...

    @property
    def expire_file(self) -> Callable[[FileRef], None]:
        """Has the bot's copy of an upload deleted once no dialog needs it."""
        ...

    async def content_of(self, file: FileRef) -> Content:
        """Raises FileUnavailable."""
        ...

    async def fetch(self, file: FileRef) -> bytes:
        """Raises FileUnavailable, also if the file is too large for the memory."""
        ...

    def name_question(self, arg: Arg) -> NameQuestion | None:
        """The open dialog's question about an unclear name in this argument."""

    def again(self, label: AnyText, prepared: str) -> Button:
        """A button that runs this command again with the same arguments and other `prepared` input, as a
        new request. If that is empty, it shows the command's card again.

        It works for the chat's latest commands only."""
        ...

    def follow(self, reading: Reading) -> None:
        """For a button: after this command's reply, does what an earlier plain message means."""
        ...

    def begin(self, label: AnyText, command: str, text: str) -> Button:
        """A button that begins a command that `collects`, with more text than a button can carry. It works
        for the chat's latest commands only."""
        ...

    def instead(
        self, label: AnyText, command: str, words: Mapping[str, str], *, with_files: bool = True
    ) -> Button:
        """A button for a card or a question. It replaces the dialog by another command with these arguments,
        which saves nothing without a card."""
        ...

    def keep_files(self, item_id: str) -> None:
        """Remembers the files of this command, which the cluster has not stored, for about a day."""
        ...

    def kept_files(self) -> Mapping[str, Sequence[FileRef]]:
        """The files of the user's latest calls of `keep_files`, by item id."""
        ...

    def sign_in_links(self, code: str) -> list[str]:
        """The ways to open a chat with `/start code`: this service's link, or that command if it has no
        links, and then the web chat's link if that is known and is another one."""
        ...

    def history(self, former_usernames: Sequence[str]) -> list[dict[str, object]]:
        """The user's messages and replies that the bot has stored, in all chats."""
        ...

    async def send(self, reply: Reply | StreamedReply) -> object:
        """Send a message before the command returns its reply."""
        ...

    async def send_in_place(self, reply: Reply, replaced: str) -> object:
        """Shows the reply in the place of the bot's message `replaced`, or as a new one if that is empty."""
        ...

    def without_passwords(self, line: str, /) -> str: ...

    async def send_once(self, reply: Reply) -> None:
        """Sends one of a command's several messages. If the bot stops between them and the command runs
        again, those that were sent are left out."""
        ...

    async def send_to_sender(self, reply: Reply) -> bool:
        """In a group: send a message to the private chat with the person who wrote this. Returns False if
        they have not opened it."""
        ...

    def sign_in(self, session: Session) -> None: ...

    def change_role(self, account: Account) -> None:
        """The user is still signed in, with other permissions."""
        ...

    def sign_out(self) -> None: ...

    @property
    def join_token(self) -> str:
        """The token of the request to join that waits for approval; empty if there is none."""
        ...

    def begin_joining(self) -> str:
        """Returns the join token. A new one is stored at once, so that a message that is delivered again
        makes no second request."""
        ...

    def end_joining(self) -> None: ...

    def page_read(self, material_id: str) -> int:
        """The page that the user last saw; 1 at first."""
        ...

    def keep_page_read(self, material_id: str, page: int) -> None: ...

    def show_term(self, number: int, name: str) -> None:
        """Lists in this chat show the past term from now on. 0 is the current one."""
        ...
