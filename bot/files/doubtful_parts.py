"""Says why the inside of a file needs a yes before students get it. Every way of publishing asks here."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from bot.chat import Chat
from bot.core.i18n import _
from bot.core.messages import FileRef
from bot.core.phrases import and_more, shorten
from bot.files.unfiltered_parts import is_document, unfiltered_parts
from documents.archives import Archive, ArchiveError
from documents.hidden.markers import marker_in_any_text
from documents.student_copy import (
    ARCHIVE_DEPTH_MAX,
    UNPACKED_BYTES_MAX,
    CannotCheck,
    can_hide_parts,
    member_format,
    student_file,
)
from protos.material_formats import Format, format_of

DOUBTS_SHOWN = 3
QUOTE_CHARACTERS_MAX = 60
TEXT_BYTES_MAX = 2 * 1024 * 1024
"""So much of a file of an unknown kind is searched for markers."""

_UNREADABLE = (
    *(".doc", ".ppt", ".pps", ".xls", ".key", ".pages", ".numbers"),
    *(".7z", ".rar", ".tar", ".tgz", ".tar.gz", ".tar.bz2", ".tar.xz"),
)
"""Documents and archives that can hide parts, in formats that the bot cannot open."""
_DATA = (".png", ".jpg", ".jpeg", ".gif", ".svg", ".wav", ".mp3", ".mp4", ".csv", ".tsv", ".json", ".npy")


def doubt_inside(name: str, content: bytes) -> str:
    """Why the file needs a yes before students get it, in a few sentences; empty if it needs none. Call it
    in a thread."""
    doubts = _Inspection().doubts(name, content)
    return " ".join([*doubts[:DOUBTS_SHOWN], *and_more(len(doubts) - DOUBTS_SHOWN)])


async def doubts_about_new(chat: Chat, references: Iterable[FileRef], instructions: str = "") -> list[str]:
    """A line for the instructions and each file from the chat that need a yes. Raises FileUnavailable."""
    lines = [await asyncio.to_thread(doubt_inside, "instructions.md", instructions.encode())]
    for reference in references:
        doubt = await asyncio.to_thread(doubt_inside, reference.name, await chat.fetch(reference))
        lines.append(doubt and f"{reference.name}: {doubt}")
    return [line for line in lines if line]


class _Inspection:
    """Looks into one file, or into an archive with all its files."""

    def __init__(self) -> None:
        self._bytes_left = UNPACKED_BYTES_MAX

    def doubts(self, name: str, content: bytes, depth: int = 0) -> list[str]:
        try:
            return list(filter(None, self._doubts(name, content, depth)))
        except CannotCheck:
            return []  # students cannot download it
        except ArchiveError:
            return [_cannot_check()]

    def _doubts(self, name: str, content: bytes, depth: int) -> Iterator[str]:
        # The nodes filter an editor's backup only inside an archive.
        format_ = member_format(name) if depth else format_of(name)
        if name.lower().endswith(_UNREADABLE):
            yield _cannot_check()
        elif is_document(name):
            parts = ", ".join(map(str, unfiltered_parts(name, content)))
            yield parts and _("Students would also get: {parts}.", parts=parts)
        elif format_ is Format.ZIP:
            yield from self._in_archive(content, depth)
        elif can_hide_parts(format_):
            findings = student_file(format_, content).findings
            yield _marked(findings.marker)
            yield findings.unclear and _(
                "I cannot tell whether students may see the part at “{words}”. They would get the file "
                "without it.",
                words=shorten(findings.unclear, QUOTE_CHARACTERS_MAX),
            )
        elif not name.lower().endswith(_DATA) and b"\0" not in content[:TEXT_BYTES_MAX]:
            yield _marked(marker_in_any_text(content[:TEXT_BYTES_MAX].decode(errors="replace")))

    def _in_archive(self, content: bytes, depth: int) -> Iterator[str]:
        if depth == ARCHIVE_DEPTH_MAX:
            raise CannotCheck
        history = set()

        def is_read(path: str) -> bool:
            if ".git" in PurePosixPath(path).parts:
                history.add(path)
            return not (history or path.lower().endswith(_DATA) or path.startswith("__MACOSX/"))

        archive = Archive(content, self._bytes_left, only=is_read)
        self._bytes_left -= archive.unpacked_size
        if history:
            yield _("Students would also get its folder .git, with all earlier versions of the files.")
        for member in archive.members:
            for doubt in self.doubts(member.path, archive.read(member), depth + 1):
                yield f"{shorten(member.path, QUOTE_CHARACTERS_MAX)}: {doubt}"


def _cannot_check() -> str:
    return _("I cannot check it for notes, comments and solutions.")


def _marked(marker: str) -> str:
    words = shorten(marker, QUOTE_CHARACTERS_MAX)
    return marker and _("Students would get the part that is marked with “{words}”.", words=words)
