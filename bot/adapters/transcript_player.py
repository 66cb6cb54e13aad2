"""Plays transcripts: sends their messages, and compares the replies."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Protocol

from bot.adapters import local, transcript
from bot.adapters.transcript import (
    Action,
    Do,
    Expect,
    Line,
    Memory,
    Press,
    ReplyTo,
    Say,
    SendFiles,
    Step,
    TranscriptError,
)
from bot.core.messages import (
    Awaited,
    FileRef,
    FileUnavailable,
    FromGroup,
    Frontend,
    Handler,
    Incoming,
    Reply,
    StreamedReply,
)

REPLY_SECONDS = 60.0

Acts = Callable[[str], Awaitable[None]]


class Stage(Protocol):
    """Connects a Player to a chat service. Replies go to `Player.receive`."""

    async def say(self, speaker: str, action: Action) -> None:
        """Send a message. Raises TranscriptFailed."""
        ...

    async def act(self, act: str) -> None:
        """Execute a `!` line, for example "kill leader". Raises TranscriptFailed."""
        ...


class TranscriptFailed(Exception):
    """A reply was not as expected; the message contains the line and the actual replies."""


class Player:
    """`log` gets a line for each message and reply."""

    def __init__(
        self, stage: Stage, log: Callable[[str], None], reply_seconds: float = REPLY_SECONDS
    ) -> None:
        self._stage = stage
        self._log = log
        self._reply_seconds = reply_seconds
        self._memory = Memory()
        self._received = asyncio.Event()
        self._secret_next: set[str] = set()
        self._last_sent: dict[str, str] = {}

    def receive(self, speaker: str, reply: str, data: Sequence[str] = (), secret_next: bool = False) -> None:
        """`reply` is formatted by `transcript.shown`. `data` is that of its buttons."""
        self._log(f"{speaker} < {reply}")
        if secret_next:
            self._secret_next.add(speaker)
        self._memory.receive(speaker, reply, data)
        self._received.set()

    def remark(self, text: str) -> None:
        """Writes a line for the reader of the log. No transcript expects it."""
        self._log(f"  ({text})")

    async def play(self, steps: Sequence[Step]) -> None:
        """Raises TranscriptFailed at the first difference, and TranscriptError for an invalid pattern."""
        for step in steps:
            match step:
                case Say():
                    await self._say(step)
                case Expect():
                    await self._expect(step)
                case Do():
                    await self._do(step)

    async def _say(self, step: Say) -> None:
        action, words = self._memory.say(step)
        if step.speaker in self._secret_next:
            self._secret_next.discard(step.speaker)
            if not isinstance(action, Press):
                words = "•••"
        self._last_sent[step.speaker] = words
        self._log(f"{step.speaker} > {words}")
        try:
            async with asyncio.timeout(self._reply_seconds):
                await self._stage.say(step.speaker, action)
        except TimeoutError:
            raise TranscriptFailed(self._report(step, "no answer in time")) from None
        except TranscriptFailed as failure:
            raise TranscriptFailed(self._report(step, str(failure))) from None

    async def _do(self, step: Do) -> None:
        self._log(f"! {step.text}")
        try:
            await self._stage.act(step.text)
        except TranscriptFailed as failure:
            raise TranscriptFailed(f"{step.place}: {failure}") from None

    async def _expect(self, step: Expect) -> None:
        try:
            async with asyncio.timeout(self._reply_seconds):
                while (met := self._memory.met(step)) is None:
                    self._received.clear()
                    await self._received.wait()
        except TimeoutError:
            met = False
        if not met:
            raise TranscriptFailed(self._report(step, "not as expected"))

    def _report(self, step: Step, what: str) -> str:
        lines = [f"{step.place}: {what}", f"  sent      {self._last_sent.get(step.speaker, '')}"]
        if isinstance(step, Expect):
            received = self._memory.unread(step.speaker) or ("nothing",)
            lines.append(f"  expected  {'<<' if step.later else '<'} {step.text}")
            lines.extend(f"  received  {reply}" for reply in received)
        return "\n".join(lines)


@dataclass(frozen=True, slots=True)
class Transcript:
    steps: Sequence[Step]
    folder: Path
    """The folder of its files."""

    @classmethod
    def read(cls, path: Path) -> Transcript:
        """Raises TranscriptError, OSError."""
        try:
            content = path.read_text("utf-8")
        except UnicodeDecodeError as error:
            raise TranscriptError(f"{path.name} is not UTF-8 text: {error.reason}") from None
        return cls(transcript.parse(path.name, content), path.parent)


class ScriptAdapter(local.LocalAdapter):
    """An Adapter that plays transcripts, one after another. Every speaker has a chat.

    `acts` executes `!` lines. `run` raises TranscriptFailed at the first difference. The speakers are
    people, unless `frontend` is SCRIPT.
    """

    name = "script"

    def __init__(
        self,
        transcripts: Sequence[Transcript],
        downloads: Path,
        log: Callable[[str], None],
        acts: Acts | None = None,
        reply_seconds: float = REPLY_SECONDS,
        frontend: Frontend = Frontend.OTHER,
    ) -> None:
        super().__init__()
        self._frontend = frontend
        self._transcripts = transcripts
        self._downloads = downloads
        self._log = log
        self._acts = acts
        self._reply_seconds = reply_seconds
        self._player = self._new_player()
        self._folder = Path()
        self._handle: Handler | None = None
        self._group_speakers: dict[str, str] = {}
        """The last speaker in each group."""

    async def run(self, handle: Handler) -> None:
        self._handle = handle
        for each in self._transcripts:
            self._folder = each.folder
            self._player = self._new_player()
            await self._player.play(each.steps)

    def _new_player(self) -> Player:
        return Player(self, self._log, self._reply_seconds)

    # --- Stage ---

    async def say(self, speaker: str, action: Action) -> None:
        if self._handle is None:
            raise RuntimeError("the adapter is not running")
        number = str(next(self._numbers))
        person, _slash, group = speaker.partition("/")
        request_id = f"{self._run_id}-{number}"
        incoming = Incoming(
            self.name, group or person, request_id, message=number, frontend=self._frontend, typed_ahead=True
        )
        if group:
            incoming = replace(incoming, group=FromGroup(group, person))
            self._group_speakers[group] = speaker
        await self._handle(self._with_content(incoming, action))

    def _with_content(self, incoming: Incoming, action: Action) -> Incoming:
        """Raises TranscriptFailed."""
        messages = self._messages[incoming.chat]
        match action:
            case Line():
                return replace(incoming, text=action.text)
            case SendFiles():
                return replace(incoming, text=action.caption, files=self._files(action.paths))
            case Press():
                try:
                    button = messages.button(action, for_script=incoming.cannot_be_asked)
                    return replace(incoming, press=button.data)
                except local.NotPressed as error:
                    raise TranscriptFailed(str(error)) from None
            case ReplyTo():
                found = messages.replied_to(action)
                if found is None:
                    raise TranscriptFailed(f"there is no message with {action.words or 'anything'} in it")
                return self._with_content(replace(incoming, reply_to=found[0]), action.content)

    def _files(self, paths: Sequence[str]) -> tuple[FileRef, ...]:
        try:
            return tuple(local.file_ref(self._folder / path) for path in paths)
        except FileUnavailable as unavailable:
            raise TranscriptFailed(str(unavailable)) from None

    async def act(self, act: str) -> None:
        if self._acts is None:
            raise TranscriptFailed(f"there is no action {act!r} here")
        await self._acts(act)

    # --- Adapter ---

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        message = self._new_id()
        self._messages[chat].add(message, reply)
        for file in reply.files:
            await local.save_file(self._downloads, file.name, file.pieces())
        labels = (button.label for row in reply.buttons for button in row)
        data = [button.data for row in reply.buttons for button in row]
        names = (file.name for file in reply.files)
        speaker = self._group_speakers.get(chat, chat)
        self._player.receive(
            speaker, transcript.shown(reply.text.plain, labels, names), data, reply.awaits is Awaited.SECRET
        )
        if reply.entry:
            self._player.remark(f"on a majority of the nodes, as entry {reply.entry} of the log")
        return (message,)

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        return await self.send(chat, replace(reply, text=reply.brief or reply.text))

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        async for _piece in reply.pieces:
            pass
        return await self.send(chat, reply.final)
