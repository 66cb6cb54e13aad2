"""Files and messages of the console and of transcripts: local paths, and buttons that are pressed by
number."""

import asyncio
import mimetypes
import os
import re
import secrets
import shutil
import sys
from collections import defaultdict, deque
from collections.abc import AsyncIterator, Sequence
from contextlib import suppress
from itertools import count
from pathlib import Path

from bot.adapters.transcript import Press, ReplyTo
from bot.core.files.file_content import content_at
from bot.core.i18n import _
from bot.core.messages import (
    UNDO,
    Awaited,
    Button,
    Capabilities,
    FileRef,
    FileUnavailable,
    Mark,
    OutgoingFile,
    Reply,
)
from bot.core.phrases import format_size
from documents.large_files import Content

MESSAGES_MAX = 50
NAME_BYTES_MAX = 200
SUFFIX_BYTES_MAX = 16

_UNSAFE = re.compile(r'[\x00-\x1f\x7f-\x9f/\\:*?"<>|\u202a-\u202e\u2066-\u2069\ud800-\udfff]')


def file_ref(path: Path) -> FileRef:
    """Raises FileUnavailable."""
    try:
        size = path.stat().st_size
    except (OSError, ValueError) as error:
        # ValueError: an invalid path, for example with a null character.
        reason = getattr(error, "strerror", "") or str(error)
        raise FileUnavailable(_("I cannot read {name}: {reason}.", name=path, reason=reason)) from None
    if not path.is_file():
        raise FileUnavailable(_("{name} is not a file.", name=path))
    media_type = mimetypes.guess_type(path.name)[0] or "application/octet-stream"
    return FileRef(path.name, media_type, size, str(path.resolve()))


async def save_file(folder: Path, name: str, pieces: AsyncIterator[bytes]) -> Path:
    """Writes a new file with a safe name, and returns its path. Raises OSError and LmsError."""

    def create() -> Path:
        folder.mkdir(parents=True, exist_ok=True)
        safe = Path(safe_name(name))
        for number in count(1):
            path = folder / (safe.name if number == 1 else f"{safe.stem} ({number}){safe.suffix}")
            with suppress(FileExistsError):
                path.touch(0o600, exist_ok=False)  # files can contain grades or sign-in links
                break
        return path

    await write_whole(path := await asyncio.to_thread(create), pieces)
    return path


async def write_whole(path: Path, pieces: AsyncIterator[bytes]) -> None:
    """After a failure it deletes the file, which would look complete."""
    try:
        with path.open("wb") as opened:
            async for piece in pieces:
                await asyncio.to_thread(opened.write, piece)
    except BaseException:
        path.unlink(missing_ok=True)  # noqa: ASYNC240 (the task may be cancelled)
        raise


def safe_name(name: str) -> str:
    """A file name without folders, control characters and a leading dot; not empty, not too long."""
    name = _UNSAFE.sub("_", name).strip(" .")
    stem, suffix = os.path.splitext(name)  # noqa: PTH122 -- Path would split the name at slashes
    if len(suffix.encode()) > SUFFIX_BYTES_MAX:
        stem, suffix = name, ""
    stem = stem.encode()[: NAME_BYTES_MAX - len(suffix.encode())].decode(errors="ignore")
    return (stem or "file") + suffix


def numbered_buttons(reply: Reply) -> list[Button]:
    """Undo has no number, so that a surplus answer of a script does not undo its work."""
    buttons = [each for row in reply.buttons for each in row if not each.data.startswith(f"{UNDO}:")]
    return [] if reply.is_notification else buttons


def is_release(button: Button) -> bool:
    """A script presses such a button only by its label. Its number may be the answer to a question that was
    not asked, and students read a released grade at once."""
    return button.data.partition(":")[0] == "release"


class NotPressed(Exception):
    """The message tells the user why."""


class RecentMessages:
    """The latest messages of one chat, which can be replied to, and their buttons.

    A number means a button of the last reply. A notification can arrive before the user types it, so its
    buttons have no numbers: they are pressed by label. So is Undo, see `numbered_buttons`.
    """

    def __init__(self) -> None:
        self._numbered: list[Button] = []
        self._choices: list[Button] = []
        """The buttons of the last reply, unless that asks for a text."""
        self._buttons: deque[Button] = deque(maxlen=MESSAGES_MAX)
        self._messages: deque[tuple[str, str, str]] = deque(maxlen=MESSAGES_MAX)
        """Ids, texts and Reply.on_reply, the newest last."""

    def add(self, message: str, reply: Reply) -> None:
        buttons = [button for row in reply.buttons for button in row]
        if not reply.is_notification:
            numbered = numbered_buttons(reply)
            self._numbered = numbered or self._numbered
            self._choices = [] if reply.awaits is Awaited.TEXT else numbered
        self._buttons.extend(buttons)
        self._messages.append((message, reply.text.plain, reply.on_reply))

    def button(self, press: Press, *, for_script: bool = False) -> Button:
        """Raises NotPressed."""
        labelled = next((each for each in reversed(self._buttons) if each.label == press.button), None)
        if labelled is not None:
            return labelled
        index = press.chosen(button.label for button in self._numbered)
        if index is None:
            raise NotPressed(_("There is no button {button}.", button=press.button))
        button = self._numbered[index]
        if for_script and is_release(button):
            raise NotPressed(
                _(
                    "Nothing was released. To release grades, a script uses /release or the label: {line}",
                    line=f":press {button.label}",
                )
            )
        return button

    def chosen(self, line: str) -> Button | None:
        """The button that the user chooses by typing only its number."""
        index = Press(line.strip()).number_chosen(len(self._choices))
        return None if index is None else self._choices[index]

    def replied_to(self, reply: ReplyTo) -> tuple[str, str] | None:
        """The id and the text of the message. "Q3" also finds a message about Q3 that lacks the id."""
        index = reply.meant(
            reply.words if reply.words in call.split(":")[1:2] else text for _id, text, call in self._messages
        )
        return None if index is None else self._messages[index][:2]

    def labels(self) -> list[str]:
        """The labels of all buttons, the newest first."""
        return list(dict.fromkeys(button.label for button in reversed(self._buttons)))


class LocalAdapter:
    """What the console and the player of transcripts share. Neither can change what it has printed."""

    capabilities = Capabilities(deletes=False, streams_files=True)

    def __init__(self) -> None:
        self._messages: defaultdict[str, RecentMessages] = defaultdict(RecentMessages)
        # Part of all ids. Otherwise a new run's first line would be a duplicate of the previous run's.
        self._run_id = secrets.token_hex(8)
        self._numbers = count(1)

    def _new_id(self) -> str:
        return f"{self._run_id}-{next(self._numbers)}"

    async def delete(self, chat: str, message: str) -> None:
        """Passwords are never shown, so there is nothing to delete."""

    def mark(self, chat: str, messages: Sequence[str], mark: Mark) -> None:
        """There are no marks; the reply says what was saved."""

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        """Printed buttons stay."""

    def close_question(self, chat: str, messages: Sequence[str]) -> None:
        """Printed questions stay."""

    async def fetch(self, file: FileRef) -> Content:
        try:
            return await asyncio.to_thread(content_at, Path(file.handle))
        except OSError as error:
            why = _("I cannot read {name}: {reason}.", name=file.name, reason=error.strerror or "")
            raise FileUnavailable(why) from None

    def sign_in_link(self, code: str) -> str:
        return f"/start {code}"


async def with_progress(file: OutgoingFile) -> AsyncIterator[bytes]:
    saved, size = 0, format_size(file.size)
    try:
        async for piece in file.pieces():
            saved += len(piece)
            if file.stream:
                show_in_terminal(
                    _("Saving {name}: {saved} of {size}", name=file.name, saved=format_size(saved), size=size)
                )
            yield piece
    finally:
        if file.stream:
            show_in_terminal("")


def show_in_terminal(progress: str) -> None:
    """Each line replaces the last one. A script's output stays free of them."""
    terminal = sys.__stderr__
    if terminal and terminal.isatty():
        line = "".join(filter(str.isprintable, progress))[1 - shutil.get_terminal_size().columns :]
        print(f"\x1b[K{line}", end="\r", file=terminal, flush=True)
