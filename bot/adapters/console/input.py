"""Reads the console's lines: from a prompt with completion and history, or from a pipe."""

import asyncio
import os
import re
import select
import shlex
import termios
import threading
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from io import BufferedIOBase
from itertools import islice
from pathlib import Path
from typing import Protocol

from prompt_toolkit import PromptSession
from prompt_toolkit.completion import CompleteEvent, Completer, Completion
from prompt_toolkit.document import Document
from prompt_toolkit.history import DummyHistory, FileHistory
from prompt_toolkit.output import ColorDepth
from prompt_toolkit.patch_stdout import patch_stdout

from bot.adapters.console.output import beginning, escape
from bot.core.dispatch.completion import SUGGESTIONS_MAX, Suggestion
from bot.core.i18n import N_, _
from bot.state.private_files import make_private

Complete = Callable[[str], Awaitable[Sequence[Suggestion]]]
"""Returns the completions of a line."""

DIRECTIVES = (
    (":as", N_(":as NAME switches to another chat, with its own sign-in")),
    (":file", N_(":file PATH [:file PATH…] [TEXT] sends files, with a text or command")),
    (":more", N_("shows all buttons of the last reply")),
    (":press", N_(":press N presses a button, by number or label")),
    (
        ":reply",
        N_(':reply ["WORDS"] TEXT replies to the last message, or to the last with these words in it'),
    ),
    (":help", N_("lists these commands")),
    (":quit", N_("ends the console")),
)
"""The console's own commands."""

# A longer line is cut here, and then rejected by the core.
LINE_BYTES_MAX = 128 * 1024
COMPLETION_ROWS_MAX = 8
# The completion of a path must not block on a slow disk or a huge folder.
LISTING_SECONDS_MAX = 1.0
FILES_LISTED_MAX = 2_000

_LAST_FILE = re.compile(r'^(?:.*\s)?:file\s+(?:"([^"]*)|([^\s"]\S*)?)$', re.DOTALL)


class EndOfInput(Exception):
    pass


class LineSource(Protocol):
    interactive: bool
    """Whether a user types at a prompt."""
    typed_ahead: bool
    """Whether the last line had arrived before `read` was called."""

    async def read(self, chat: str, secret: bool, complete: Complete, draft: str = "") -> str:
        """The next line. A `secret` one is not shown and not stored. At a prompt the user can edit and send
        the `draft`. Raises EndOfInput."""
        ...


class PromptLines:
    """Output appears above the prompt. Lines for which `may_hold_secret` returns True are not added to the
    history."""

    interactive = True
    typed_ahead = False

    def __init__(self, history: Path, may_hold_secret: Callable[[str], bool], styled: bool = True) -> None:
        make_private(history)
        color_depth = None if styled else ColorDepth.DEPTH_1_BIT
        self._open: PromptSession[str] = PromptSession(
            history=_HistoryWithoutSecrets(str(history), may_hold_secret),
            complete_while_typing=True,
            color_depth=color_depth,
        )
        self._hidden = PromptSession[str](history=DummyHistory(), is_password=True, color_depth=color_depth)

    async def read(self, chat: str, secret: bool, complete: Complete, draft: str = "") -> str:
        """Ctrl-C clears the line, or cancels the question for a password; Ctrl-D ends the input."""
        with patch_stdout(raw=True):
            while True:
                try:
                    # handle_sigint: a signal from outside must end the program, not clear the line.
                    if secret:
                        return await self._hidden.prompt_async(_("password:") + " ", handle_sigint=False)
                    rows = self._open.output.get_size().rows
                    return await self._open.prompt_async(
                        f"{chat}> ",
                        default=draft,
                        completer=LineCompleter(complete),
                        # In a small window the menu scrolls, so that the prompt stays visible.
                        reserve_space_for_menu=max(0, min(COMPLETION_ROWS_MAX, rows - 2)),
                        handle_sigint=False,
                    )
                except KeyboardInterrupt:
                    if secret:
                        return "/cancel"
                    draft = ""
                except EOFError:
                    raise EndOfInput from None


class LineCompleter(Completer):
    def __init__(self, complete: Complete) -> None:
        self._complete = complete

    def get_completions(self, document: Document, complete_event: CompleteEvent) -> Iterable[Completion]:
        return ()

    async def get_completions_async(
        self, document: Document, complete_event: CompleteEvent
    ) -> AsyncGenerator[Completion]:
        for found in await self._complete(document.text_before_cursor):
            yield Completion(escape(found.text), -found.replaces, display_meta=beginning(found.meaning))


class _HistoryWithoutSecrets(FileHistory):
    def __init__(self, filename: str, may_hold_secret: Callable[[str], bool]) -> None:
        super().__init__(filename)
        self._may_hold_secret = may_hold_secret

    def append_string(self, string: str) -> None:
        if not self._may_hold_secret(string):
            super().append_string(string)


class PipedLines:
    """Lines of a pipe or a file. They are read in a daemon thread, because a pipe can stay open forever."""

    interactive = False

    def __init__(self, stream: BufferedIOBase) -> None:
        self._stream = stream
        self._unread = b""
        self.typed_ahead = False

    async def read(self, chat: str, secret: bool, complete: Complete, draft: str = "") -> str:
        loop = asyncio.get_running_loop()
        line: asyncio.Future[bytes] = loop.create_future()

        def deliver(found: bytes) -> None:
            if not line.done():
                line.set_result(found)

        def read() -> None:
            found = self._read_line()
            if not loop.is_closed():
                loop.call_soon_threadsafe(deliver, found)

        with _without_echo(self._stream, secret):
            threading.Thread(target=read, daemon=True, name="console input").start()
            found = await line
        if not found:
            raise EndOfInput
        # Undecodable bytes become surrogates, which the core rejects with a message.
        return found.decode("utf-8", "surrogateescape").rstrip("\r\n")

    def _read_line(self) -> bytes:
        """The next line with its line break; empty at the end of the input."""
        self.typed_ahead, line = bool(self._unread) or _has_input(self._stream), b""
        while unread := self._unread or self._stream.read1(LINE_BYTES_MAX):
            piece, line_break, self._unread = unread.partition(b"\n")
            line = (line + piece + line_break)[:LINE_BYTES_MAX]
            if line_break:
                break
        return line


def _has_input(stream: BufferedIOBase) -> bool:
    """Whether a read would not wait. That of a file, or of a stream in memory, never does."""
    try:
        return bool(select.select([stream], [], [], 0)[0])
    except OSError, ValueError:
        return True


@contextmanager
def _without_echo(stream: BufferedIOBase, secret: bool) -> Iterator[None]:
    """Hide a password that is typed in a terminal whose output is redirected."""
    if not (secret and stream.isatty()):
        yield
        return
    terminal = stream.fileno()
    before = termios.tcgetattr(terminal)
    hidden = [*before[:3], before[3] & ~termios.ECHO, *before[4:]]
    termios.tcsetattr(terminal, termios.TCSADRAIN, hidden)
    try:
        yield
    finally:
        termios.tcsetattr(terminal, termios.TCSADRAIN, before)


def file_line(paths: Iterable[str]) -> str:
    """The line that sends these files."""
    return "".join(f":file {_quote_path(path, is_folder=False, quoted=False)} " for path in paths)


def paths_of_files(typed: str) -> list[str]:
    """The files whose paths were typed or dropped into the terminal; none if the line has other words.
    Terminals quote dropped paths as a shell would."""
    try:
        dropped = shlex.split(typed)
    except ValueError:
        dropped = []
    for paths in ([typed.strip()], dropped):
        if paths and all(map(_is_path_of_file, paths)):
            return paths
    return []


def _is_path_of_file(path: str) -> bool:
    """An ordinary word can also be the name of a file, so a path has a folder or an extension."""
    if '"' in path or not ("." in path or "/" in path[1:]):
        return False
    return os.path.isfile(os.path.expanduser(path))  # noqa: PTH111, PTH113 -- Path raises errors for odd paths


async def complete_directive(line: str, labels: Iterable[str]) -> Sequence[Suggestion]:
    """Completions of the console's own commands, with paths and the `labels` of buttons."""
    word, space, rest = line.partition(" ")
    if not space:
        return [
            Suggestion(name, len(line), str(meaning)) for name, meaning in DIRECTIVES if name.startswith(line)
        ]
    if word == ":press":
        return [Suggestion(label, len(rest), "") for label in labels if label.startswith(rest)]
    file = _LAST_FILE.match(line)
    if word in {":file", ":reply"} and file is not None:
        return await _complete_path(file[1] or file[2] or "", quoted=file[1] is not None)
    return ()


async def _complete_path(typed: str, quoted: bool) -> Sequence[Suggestion]:
    folder, start = os.path.split(typed)

    def listed() -> list[tuple[str, bool]]:
        with os.scandir(Path(folder or ".").expanduser()) as entries:
            return [
                (entry.name, entry.is_dir())
                for entry in islice(entries, FILES_LISTED_MAX)
                if entry.name.startswith(start) and (start or not entry.name.startswith("."))
            ]

    try:
        async with asyncio.timeout(LISTING_SECONDS_MAX):
            found = await asyncio.to_thread(listed)
    except OSError, ValueError, RuntimeError, TimeoutError:
        # RuntimeError: expanduser() found no such user.
        return ()
    replaces = len(typed) + (1 if quoted else 0)
    return [
        Suggestion(_quote_path(os.path.join(folder, name), is_folder, quoted), replaces, "")  # noqa: PTH118 -- as typed
        for name, is_folder in sorted(found)[:SUGGESTIONS_MAX]
        if '"' not in name
    ]


def _quote_path(path: str, is_folder: bool, quoted: bool) -> str:
    """Quotes a path that contains spaces. The path of a folder goes on, so its quote stays open."""
    if is_folder:
        path += "/"
    if not quoted and not any(character.isspace() for character in path):
        return path
    return f'"{path}' if is_folder else f'"{path}"'
