"""A place to chat in that only records, and a small classroom of commands to say there."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count
from pathlib import Path
from typing import Any

from bot.adapters.transcript import shown
from bot.core.bad_values import BadValue
from bot.core.chat_state import Session
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, LinkCodeArg, PasswordArg, TextArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.collecting import DraftCollector
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import EVERYONE, GROUP
from bot.core.declarations.running_chat import RunningChat
from bot.core.engine import Engine
from bot.core.errors import LmsError
from bot.core.i18n import N_
from bot.core.messages import (
    Button,
    Capabilities,
    ChatGone,
    FileRef,
    FileUnavailable,
    FromGroup,
    Handler,
    Incoming,
    Mark,
    Reply,
    Role,
    StreamedReply,
)
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.state.store import BotStore

FILE_BYTES_MAX = 20 * 1024 * 1024
STUDENT = frozenset({Role.STUDENT})
INSTRUCTOR = frozenset({Role.INSTRUCTOR})


class Place:
    """An adapter that keeps what it is told to say."""

    name = "place"
    capabilities = Capabilities(
        deletes=True,
        download_bytes_max=FILE_BYTES_MAX,
    )

    def __init__(self) -> None:
        self.said: list[tuple[str, Reply]] = []
        self.ids: list[str] = []
        """Of the messages with them."""
        self.deleted: list[str] = []
        self.edited: list[str] = []
        """The messages that were replaced, one for each time."""
        self.marks: dict[str, Mark] = {}
        """By message of the user."""
        self.without_buttons: list[str] = []
        """The messages whose buttons were removed."""
        self.gone = False
        self.refuses: Callable[[Reply], bool] = lambda reply: False
        """What cannot be said here, perhaps only for a while."""
        self.lost: set[str] = set()
        """Names of files that cannot be had any more."""

    async def run(self, handle: Handler) -> None:
        raise NotImplementedError

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        if self.gone:
            raise ChatGone
        if self.refuses(reply):
            raise ConnectionError("bad gateway")
        self.said.append((chat, reply))
        self.ids.append(str(len(self.said)))
        return (self.ids[-1],)

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        if self.refuses(reply):
            raise ConnectionError("bad gateway")
        self.edited.append(message)
        self.said.append((chat, reply))
        self.ids.append(message)
        return (message,)

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        async for _ in reply.pieces:
            pass
        return await self.send(chat, reply.final)

    async def delete(self, chat: str, message: str) -> None:
        self.deleted.append(message)

    def mark(self, chat: str, messages: Sequence[str], mark: Mark) -> None:
        self.marks.update(dict.fromkeys(messages, mark))

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        self.without_buttons.append(message)

    def close_question(self, chat: str, messages: Sequence[str]) -> None:
        self.without_buttons.append(messages[-1])

    async def fetch(self, file: FileRef) -> bytes:
        if file.name in self.lost:
            raise FileUnavailable(f"{file.name} is lost. Please send it again.")
        return b"content of " + file.name.encode()

    def sign_in_link(self, code: str) -> str:
        return f"/start {code}"


@dataclass
class Classroom:
    """What the commands below do: they record the acts, and fail when told to."""

    acts: list[tuple[str, str]] = field(default_factory=list)
    """(request id, act), each act once however often it is asked for."""
    failures: list[LmsError] = field(default_factory=list)
    """Raised by the next calls, first to last, before they act."""

    first_sent: list[float] = field(default_factory=list)
    """PressTimes.first_sent in each call."""

    def act(self, conversation: RunningChat, what: str) -> Reply:
        self.first_sent.append(conversation.options.times.first_sent)
        if self.failures:
            raise self.failures.pop(0)
        if (conversation.request_id, what) not in self.acts:
            self.acts.append((conversation.request_id, what))
        return Reply(plain(f"Done: {what}"), saved=True)

    @property
    def done(self) -> list[str]:
        return [what for _, what in self.acts]


def code(word: str) -> str:
    if len(word) < 4:
        raise BadValue("A code has at least 4 characters.")
    return word


def registry(classroom: Classroom) -> Registry:
    """/login, /start, /logout, /help, /cancel, and of a classroom what the tests of the core need."""

    async def login(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        if values["password"] != f"password of {values['username']}":
            raise LmsError("UNAUTHENTICATED", "BAD_CREDENTIALS", "no")
        role = Role.INSTRUCTOR if values["username"] == "grace" else Role.STUDENT
        conversation.sign_in(Session(f"token of {values['username']}", values["username"], role))
        return Reply(plain(f"Welcome, {values['username']}."))

    async def start(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        if values["code"] is None:
            return Reply(plain("Hello."))
        if values["code"] != "code-of-ada":
            reason = "LINK_EXPIRED" if values["code"] == "too-old" else "LINK_USED"
            raise LmsError("UNAUTHENTICATED", reason, f"This link says {reason}.")
        conversation.sign_in(Session("token of ada", "ada", Role.STUDENT))
        return Reply(plain("Welcome, ada."))

    async def logout(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        conversation.sign_out()
        return Reply(plain("Signed out."))

    def does(name: str) -> Callable[[RunningChat, Mapping[str, Any]], Awaitable[Reply]]:
        async def run(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
            if name != "help":
                _ = conversation.token
            for value in values.values():
                for file in value if isinstance(value, tuple) else ():
                    await conversation.fetch(file)
            return classroom.act(conversation, " ".join([name, *(_word(one) for one in values.values())]))

        return run

    async def submissions(conversation: RunningChat, values: Mapping[str, Any]) -> list[Choice]:
        if classroom.failures:
            raise classroom.failures.pop(0)
        return [Choice("S1", "S1 by Ada"), Choice("S2", "S2 by Linus")]

    async def show(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        shown = classroom.act(conversation, f"show {values['submission']}")
        return replace(shown, on_reply=f"feedback:{values['submission']}")

    async def careful(conversation: RunningChat, values: Mapping[str, Any]) -> Reply | None:
        return Reply(plain("Is that kind?")) if "bad" in values["text"] else None

    async def card(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        return Reply(plain(f"Submit {values['assignment']} with {len(values['files'])} files?"))

    async def handin_card(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        files = "+".join(file.name for file in values["files"])
        return Reply(
            plain(f"{values['assignment']} with {', '.join(filter(None, [files, values['text']]))}?")
        )

    async def assignments(conversation: RunningChat, values: Mapping[str, Any]) -> list[Choice]:
        return [Choice("A1", "A1"), Choice("A2", "A2")]

    async def drill(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
        if values["answer"] is None:
            return Reply(plain("3 + 4?"), next_message="drill:sum")
        return replace(classroom.act(conversation, f"drill {values['answer']}"), next_message="")

    async def is_open(conversation: RunningChat, value: str) -> None:
        if value == "A9":
            raise BadValue("A9 is closed.")

    found = Registry()
    found.add(
        [
            Command(
                "login",
                N_("sign in"),
                "/login ada",
                login,
                EVERYONE,
                (
                    Arg("username", N_("Who are you?")),
                    PasswordArg("password", N_("Your password?")),
                ),
            ),
            Command(
                "start",
                N_("begin"),
                "/start",
                start,
                EVERYONE | GROUP,
                (LinkCodeArg("code", N_("Which code?"), parse=code, required=False),),
            ),
            Command("logout", N_("sign out"), "/logout", logout, EVERYONE),
            Command("help", N_("help"), "/help", does("help"), EVERYONE, aside=True, label=N_("Help")),
            Command("cancel", N_("leave"), "/cancel", does("cancel"), EVERYONE),
            Command(
                "grade",
                N_("grade"),
                "/grade S1 18 good",
                does("grade"),
                INSTRUCTOR,
                (
                    Arg("submission", N_("Which submission?"), choices=submissions),
                    Arg("points", N_("How many points?"), parse=points),
                    TextArg("feedback", N_("What feedback?"), required=False),
                ),
            ),
            Command(
                "show",
                N_("show"),
                "/show S1",
                show,
                INSTRUCTOR,
                (Arg("submission", N_("Which submission?"), parse=submission, required=False),),
                aside=True,
            ),
            Command(
                "feedback",
                N_("feedback"),
                "/feedback S1 good",
                does("feedback"),
                INSTRUCTOR,
                (
                    Arg("submission", N_("Which submission?")),
                    TextArg("text", N_("What feedback?")),
                ),
                confirm=Confirmation(careful, label=N_("Say it")),
            ),
            Command(
                "submit",
                N_("submit"),
                "/submit A1",
                does("submit"),
                STUDENT,
                (
                    Arg("assignment", N_("Which assignment?"), check=is_open),
                    TextArg("text", N_("Your text?"), parse=work, required=False),
                    FilesArg("files", N_("Send files, then Done."), required=False, files_max=3),
                ),
                confirm=Confirmation(card),
                lists=("help", "adduser"),
            ),
            Command(
                "handin",
                N_("hand in"),
                "/handin A1",
                does("handin"),
                STUDENT,
                (
                    Arg("assignment", N_("Which assignment?"), choices=assignments),
                    TextArg("text", N_("Your text?"), parse=work, required=False),
                    FilesArg("files", N_("Send files."), required=False, unasked=True),
                ),
                confirm=Confirmation(handin_card),
                collector=DraftCollector(),
            ),
            Command(
                "drill",
                N_("drill"),
                "/drill",
                drill,
                STUDENT,
                (
                    Arg("question", N_("Which question?"), required=False),
                    TextArg("answer", N_("Which answer?"), required=False),
                ),
            ),
            Command(
                "remark",
                N_("remark"),
                "/remark S1 good",
                does("remark"),
                INSTRUCTOR,
                (
                    Arg("submission", N_("Which submission?"), parse=submission),
                    TextArg("text", N_("What remark?"), required=False),
                    FilesArg("files", N_("Send files."), required=False, unasked=True),
                ),
            ),
            Command(
                "note",
                N_("note"),
                "/note S1 good",
                does("note"),
                INSTRUCTOR,
                (
                    Arg("submission", N_("Which submission?")),
                    TextArg("text", N_("What note?")),
                ),
            ),
            Command(
                "upload",
                N_("upload"),
                '/upload "A title"',
                does("upload"),
                INSTRUCTOR,
                (
                    Arg("title", N_("Which title?"), required=False),
                    FilesArg("file", N_("Send the file."), files_max=1),
                ),
            ),
            Command(
                "adduser",
                N_("add"),
                "/adduser bo",
                does("adduser"),
                INSTRUCTOR,
                (
                    Arg("username", N_("Which name?")),
                    PasswordArg("password", N_("Which password?"), parse=new_password),
                ),
            ),
        ]
    )
    return found


def submission(word: str) -> str:
    if not word.startswith("S"):
        raise BadValue(f"“{word}” is no submission.")
    return word


def points(word: str) -> int:
    if not word.isdecimal():
        raise BadValue(f"“{word}” is not a number.")
    return int(word)


def work(words: str) -> str:
    if len(words) > 40:
        raise BadValue("At most 40 characters.")
    return words


def new_password(word: str) -> str:
    if len(word) < 8:
        raise BadValue("That is too short.")
    return word


def _word(value: object) -> str:
    if isinstance(value, tuple):
        return "+".join(file.name for file in value) or "no files"
    return str(value)


class Chatting:
    """A chat with the engine. What it says returns what the bot replied, as `transcript.shown` gives it."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.classroom = Classroom()
        self.now = 1_000_000.0
        self.numbers = count(1)
        self.sessions: list[tuple[str, Session | None]] = []
        self.restart()

    def restart(self) -> None:
        """A new bot process over the same state."""
        self.place = Place()
        self.store = BotStore(self.folder / "bot.db", "place")
        self.engine = Engine(self.place, registry(self.classroom), self.store, lambda: self.now)
        self.engine.on_session = lambda chat, session: self.sessions.append((chat, session))

    async def hear(self, incoming: Incoming) -> list[Reply]:
        before = len(self.place.said)
        await self.engine.handle(incoming)
        return [reply for _, reply in self.place.said[before:]]

    def incoming(self, text: str = "", *names: str, chat: str = "c1", private: bool = True) -> Incoming:
        number = str(next(self.numbers))
        files = tuple(FileRef(name, "text/plain", 10, name) for name in names)
        group = None if private else FromGroup()
        return Incoming("place", chat, number, text, files, message=f"message {number}", group=group)

    async def say(self, text: str = "", *names: str, chat: str = "c1", private: bool = True) -> list[str]:
        return as_shown(await self.hear(self.incoming(text, *names, chat=chat, private=private)))

    async def press(self, label: str, chat: str = "c1") -> list[str]:
        """Press the newest button with this label."""
        data = self.button(label).data
        shown = [[button.data for row in reply.buttons for button in row] for _, reply in self.place.said]
        message = max(number for number, buttons in enumerate(shown, start=1) if data in buttons)
        incoming = Incoming(
            "place", chat, str(next(self.numbers)), press=data, pressed_on=self.place.ids[message - 1]
        )
        return as_shown(await self.hear(incoming))

    def button(self, label: str) -> Button:
        for _, reply in reversed(self.place.said):
            for row in reply.buttons:
                for button in row:
                    if button.label == label:
                        return button
        raise AssertionError(f"no button {label}")

    async def sign_in(self, username: str, chat: str = "c1") -> None:
        await self.say(f"/login {username}", chat=chat)
        assert await self.say(f"password of {username}", chat=chat) == [f"Welcome, {username}."]


def as_shown(replies: list[Reply]) -> list[str]:
    return [
        shown(
            reply.text.plain,
            (button.label for row in reply.buttons for button in row),
            (file.name for file in reply.files),
        )
        for reply in replies
    ]
