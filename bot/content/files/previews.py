"""Shows the text, the code and the small pictures of a submission in the chat. Other files are attached."""

import asyncio
import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from bot.chat import Chat
from bot.client import Submission
from bot.content.files.archives import NamesInFolder, PackedFile, ReceivedArchive
from bot.content.files.code_pages import remark_about
from bot.core import phrases
from bot.core.bad_values import BadFiles
from bot.core.blocks import rearranged
from bot.core.i18n import _
from bot.core.messages import Document, OutgoingFile
from bot.core.richtext import Text, bold, code, lines, quote, without_control_characters
from bot.replies import attached_files
from documents.formats.notebook.cells import source_text
from documents.large_files import Content
from documents.text_files import decode

SHOWN_CHARACTERS = 7_000
"""The limit for all texts together: two messages in Telegram."""
EXCERPT_CHARACTERS_MIN = 200
"""Less is not worth showing."""
READ_BYTES_MAX = 5 * 1024 * 1024
"""Larger texts and pictures are only attached."""
PACKED_FILES_SHOWN = 12
PICTURES_MAX = 10
MEMBER_CHARACTERS_MAX = 300

_PICTURE = re.compile(rb"\x89PNG\r\n|\xff\xd8\xff|GIF8[79]a|RIFF....WEBP", re.DOTALL)
_DOCUMENT = re.compile(rb"%PDF-|\{\\rtf|%!PS")
"""Formats that are no text files, although they can consist of printable characters."""
_BINARY = re.compile(r"[\x00-\x07\x0e-\x1a]")
_PROSE = frozenset({".txt", ".md", ".markdown", ".rst"})
_OF_TOOLS = re.compile(r"\..*|__pycache__|node_modules|venv")
"""Names of files and folders in an archive that the student has not written."""


@dataclass(slots=True)
class Preview:
    lines: list[Text | str] = field(default_factory=list)
    files: list[OutgoingFile] = field(default_factory=list)
    """Pictures, and the files that `lines` do not show in full."""
    shown: list[OutgoingFile] = field(default_factory=list)
    """The files whose whole text is in `lines`."""
    shown_path: Callable[[str], str] = str
    """Changes the path of a file within an archive."""
    _room: int = SHOWN_CHARACTERS

    def add_text(self, text: str, name: str) -> None:
        """Shows what the student typed. If it is too long, it is also attached as the file `name`."""
        if not self._write(text, is_prose=True):
            self.files.append(OutgoingFile(name, "text/plain", text.encode()))

    def add_file(self, file: OutgoingFile) -> None:
        name = bold(phrases.file_line(file.name, file.size))
        self.lines.append(name)
        if file.stream:
            self.files.append(file)
        elif file.name.lower().endswith(".zip"):
            self._unpack(file)
            self.files.append(file)
        elif len(file.content) > READ_BYTES_MAX or not self._show(file):
            self.files.append(file)
        elif not _PICTURE.match(file.content):
            self.shown.append(file)
        if self.lines[-1] is name and file not in self.shown:  # a page draws the file with its name
            self.lines[-1] = lines(rearranged(name, in_page=[]))

    def _show(self, file: OutgoingFile) -> bool:
        """Returns whether all of it is shown."""
        if _PICTURE.match(file.content):
            fits = sum(each.picture for each in self.files) < PICTURES_MAX
            self.files += [replace(file, picture=True)] if fits else []
            return fits
        text, suffix = text_in(file.content), PurePosixPath(file.name).suffix.lower()
        if text is None or suffix == ".svg":
            return False
        self.lines += filter(None, [remark_about(file.content)])
        if suffix == ".ipynb":
            with suppress(ValueError):
                self._write(source_text(text), is_prose=False)
            self.lines.append(_("Outputs and pictures are only in the file."))
            return False
        return self._write(text, is_prose=suffix in _PROSE)

    def _unpack(self, file: OutgoingFile) -> None:
        try:
            archive, notes = own_work_in(file.name, file.content)
            # The smallest first, so that one file with data does not take the room of the code.
            for each in sorted(archive.files, key=lambda each: each.size)[:PACKED_FILES_SHOWN]:
                path = phrases.shorten(self.shown_path("/".join((*each.folders, each.name))), 100)
                self.lines.append(bold(phrases.file_line(path, each.size)))
                if each.size <= READ_BYTES_MAX:
                    name = self.shown_path(each.name)
                    self._show(OutgoingFile(name, "application/octet-stream", archive.read(each)))
            self.lines += phrases.and_more(len(archive.files) - PACKED_FILES_SHOWN)
            self.lines += notes
        except BadFiles:
            self.lines.append(_("I cannot unpack this archive."))

    def _write(self, text: str, *, is_prose: bool) -> bool:
        """Returns whether all of it fits."""
        text = without_control_characters(re.sub(r"\r\n?", "\n", text)).rstrip().lstrip("\n")
        shown = text
        if len(text) > self._room:
            start = text[: self._room] if self._room >= EXCERPT_CHARACTERS_MIN else ""
            whole_lines = start.rpartition("\n")[0]
            shown = whole_lines if 2 * len(whole_lines) > len(start) else start
        self._room -= len(shown)
        if shown:
            self.lines.append(quote(shown) if is_prose else code(shown.expandtabs(4)))
        if shown != text:
            self.lines.append(_("… The rest is in the file."))
        return shown == text


async def preview_of(chat: Chat, submission: Submission, shown_path: Callable[[str], str] = str) -> Preview:
    """Files that are too large to come together are only named."""
    preview = Preview(shown_path=shown_path)
    preview.add_text(submission.text, f"{submission.id}.txt")
    files = await attached_files(chat, submission.id, submission.files, with_content=True)
    for file in files:
        await asyncio.to_thread(preview.add_file, file)
    if not files:
        preview.lines += [phrases.file_line(file.name, file.size) for file in submission.files]
    return preview


def work_document(submission: Submission) -> Document | None:
    """None for work that was not handed in here."""
    document = Document(submission.id, label=_("Open the work"))
    return document if submission.text or submission.files else None


def own_work_in(name: str, content: Content) -> tuple[ReceivedArchive, list[str]]:
    """The archive without hidden files and those of tools, and a note if it has any. Raises BadFiles."""
    omitted: set[str] = set()

    def is_listed(path: str) -> bool:
        is_of_tool = any(_OF_TOOLS.fullmatch(part) for part in path.split("/") if part not in {".", ".."})
        if is_of_tool:
            omitted.add(path)
        return not is_of_tool

    archive = ReceivedArchive(name, content, only=is_listed)
    notes = [_("Hidden files and those of tools, such as .git, are not listed.")] if omitted else []
    if archive.has_garbled_names:
        notes.append(_("The names of the files are not UTF-8, so some of their letters may be wrong."))
    return archive, notes


def by_path(archive: ReceivedArchive) -> dict[str, PackedFile]:
    """Returns the files in the order of their folders. A comment names its file by this path, so the second
    file with the same path gets a number."""
    files = [
        (without_control_characters("/".join((*each.folders, each.name))), each) for each in archive.files
    ]
    files.sort(key=lambda each: (each[0].casefold().split("/")[:-1], each[0].casefold()))
    names = NamesInFolder()
    return {names.unique(path[-MEMBER_CHARACTERS_MAX:]): file for path, file in files}


def text_in(content: bytes) -> str | None:
    """Decodes a text file. Returns None for any other file."""
    try:
        text = decode(content).text
    except UnicodeDecodeError:
        return None
    return None if _DOCUMENT.match(content) or _BINARY.search(text) else text
