"""Zip archives: names that every system accepts, and reading archives that people send, with limits."""

import io
import re
import stat
import threading
import unicodedata
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial

from bot.core.bad_values import BadFiles
from bot.core.files.file_content import Spool
from bot.core.i18n import _, megabytes
from bot.core.phrases import shorten
from documents.archives import GZIP_SIGNATURE, MEMBERS_MAX, Archive, ArchiveError, Fault, Member, zip_of_tar
from documents.large_files import Content, LargeFile
from protos.limits import FILE_BYTES_MAX

UNPACKED_BYTES_MAX = 200 * 1024 * 1024
GROWTH_MAX = 4
"""A large archive may unpack to so many times its size, if that is more than the other limits."""
INNER_BYTES_MAX = 500 * 1024 * 1024
"""What the archives and documents in an archive may unpack to."""
NAME_BYTES_MAX = 100
"""The longest name of a file or folder. Windows limits whole paths to 260 characters."""
SUFFIX_BYTES_MAX = 16


_FORBIDDEN = re.compile(r'[<>:"/\\|?*\x00-\x1f\x7f-\x9f\ud800-\udfff]')
_RESERVED = frozenset(
    ["CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$", "CLOCK$"]
    + [f"{port}{number}" for port in ("COM", "LPT") for number in "0123456789¹²³"]
)
"""Windows cannot open files with these names, whatever their extension."""
_OF_A_SYSTEM = re.compile(r"\.DS_Store|\._.*|Thumbs\.db|desktop\.ini|~\$.*|\.~lock\..*", re.IGNORECASE)
"""Files that macOS, Windows, Word and LibreOffice create beside the user's."""
_DRIVE = re.compile(r"[A-Za-z]:")


def portable_name(name: str, bytes_max: int = NAME_BYTES_MAX) -> str:
    """The name of a file or folder on Windows, macOS and Linux, shortened before the extension."""
    whole = unicodedata.normalize("NFC", _FORBIDDEN.sub("_", name))
    whole = "".join(character for character in whole if unicodedata.category(character) != "Cf")
    whole = " ".join(whole.split()).rstrip(". ")
    stem, dot, suffix = whole.rpartition(".")
    if not stem or len(suffix.encode()) > SUFFIX_BYTES_MAX:
        stem, dot, suffix = whole, "", ""
    room = bytes_max - len((dot + suffix).encode())
    stem = stem.encode()[:room].decode(errors="ignore")
    found = (stem.rstrip(". ") or "file") + dot + suffix
    if found.startswith(".") or found.split(".")[0].rstrip().upper() in _RESERVED:
        return f"_{found}"
    return found


class NamesInFolder:
    """Makes names unique, also for systems that ignore case."""

    def __init__(self) -> None:
        self._taken: set[str] = set()
        self._last_numbers: dict[str, int] = {}

    def unique(self, name: str) -> str:
        """The name, or "essay (2).pdf" if there is an "Essay.pdf"."""
        stem, dot, suffix = name.rpartition(".")
        if not stem:
            stem, dot, suffix = name, "", ""
        number = self._last_numbers.get(name.casefold(), 1)
        found = name
        while found.casefold() in self._taken:
            number += 1
            found = f"{stem} ({number}){dot}{suffix}"
        self._taken.add(found.casefold())
        self._last_numbers[name.casefold()] = number
        return found


class ArchiveWriter:
    """An archive in memory. It is not compressed: most submissions are already, and so its size is known
    before."""

    def __init__(self) -> None:
        self._content = io.BytesIO()
        self._archive = zipfile.ZipFile(self._content, "w", zipfile.ZIP_STORED)  # noqa: TID251 (only writes)

    def add(self, path: str, content: bytes, changed_at: datetime) -> None:
        self._archive.writestr(zip_entry(path, changed_at), content)

    def finish(self) -> bytes:
        self._archive.close()
        return self._content.getvalue()


def zip_entry(path: str, changed_at: datetime) -> zipfile.ZipInfo:
    """`path` has slashes; `changed_at` is shown as it is, because archives have no time zone."""
    entry = zipfile.ZipInfo(path, (max(changed_at.year, 1980), *changed_at.timetuple()[1:6]))
    entry.external_attr = (stat.S_IFREG | 0o644) << 16
    return entry


def numbered(name: str, suffix: str, number: int, count: int) -> str:
    """ "A1-submissions.zip", or "A1-submissions-2-of-3.zip"."""
    return f"{name}{suffix}" if count == 1 else f"{name}-{number}-of-{count}{suffix}"


@dataclass(frozen=True, slots=True)
class PackedFile:
    folders: tuple[str, ...]
    name: str
    size: int
    member: Member


class ReceivedArchive:
    """An archive from a user. The methods raise BadFiles if it is broken.

    `files` leaves out those that operating systems add.
    """

    def __init__(
        self,
        name: str,
        content: Content,
        only: Callable[[str], bool] | None = None,
        tar_with: str = "",
        *,
        guesses_names: bool = False,
    ) -> None:
        """Raises BadFiles also if the archive is encrypted or too large, or has paths that lead out of it.
        `only` selects files by their path; the others are not checked. A gzipped tar is read too if it has
        the file `tar_with`. With `guesses_names`, names in a code page are decoded. Handed-in work does
        without, because a stored comment finds its file by the path."""
        self._name = name
        self._grown_bytes = GROWTH_MAX * len(content)
        self._bytes_max = max(UNPACKED_BYTES_MAX, self._grown_bytes)
        with self._explained():
            if tar_with and content.startswith(GZIP_SIGNATURE):
                repacked = Spool()
                zip_of_tar(content, repacked.file, self._bytes_max, tar_with)
                content = repacked.finish()
            self._archive = Archive(content, self._bytes_max, only)
        self.files: list[PackedFile] = []
        members = self._archive.members
        paths, self.code_page = self._archive.readable_paths()
        self.has_garbled_names = not guesses_names and paths != [member.path for member in members]
        if guesses_names:
            members = [replace(member, path=path) for member, path in zip(members, paths, strict=True)]
        for member in members:
            *folders, file = _checked_path(name, member)
            if not (member.is_folder or "__MACOSX" in folders or _OF_A_SYSTEM.fullmatch(file)):
                self.files.append(PackedFile(tuple(folders), file, member.size, member))

    def read(self, file: PackedFile) -> bytes:
        with self._explained():
            return self._archive.read(file.member)

    def content(self, file: PackedFile) -> Content:
        """A large file is unpacked while it is read."""
        if file.size <= FILE_BYTES_MAX:
            return self.read(file)
        return LargeFile(file.size, _Unpacking(partial(self._blocks, file)).read)

    def _blocks(self, file: PackedFile) -> Iterator[bytes]:
        with self._explained():
            yield from self._archive.blocks(file.member)

    def check_inner_archives(self) -> None:
        """Call it before opening archives or documents among the files: each has only its own limit."""
        bytes_max = max(INNER_BYTES_MAX, self._grown_bytes)
        if self._archive.inner_size(bytes_max) > bytes_max:
            raise BadFiles(_explanation(self._name, Fault.TOO_LARGE, self._bytes_max))

    @contextmanager
    def _explained(self) -> Iterator[None]:
        try:
            yield
        except ArchiveError as error:
            raise BadFiles(_explanation(self._name, error.fault, self._bytes_max)) from error


class _Unpacking:
    """Reads a compressed file from its start without a copy. A reader that jumps gets a temporary one."""

    def __init__(self, blocks: Callable[[], Iterator[bytes]]) -> None:
        self._blocks = blocks
        self._lock = threading.Lock()
        self._copy: LargeFile | None = None
        self._rest, self._pending, self._position = blocks(), b"", 0

    def read(self, offset: int, length: int) -> bytes:
        with self._lock:
            if self._copy is None and offset not in {0, self._position}:
                spool = Spool()
                spool.file.writelines(self._blocks())
                self._copy = spool.finish()
            if self._copy is not None:
                return self._copy.read(offset, length)
            if offset == 0:
                self._rest, self._pending = self._blocks(), b""
            content = bytearray(self._pending)
            # One byte further, so that the last part is read only if the checksum is right.
            while len(content) <= length and (block := next(self._rest, b"")):
                content += block
            self._pending, self._position = bytes(content[length:]), offset + length
            return bytes(content[:length])


def _explanation(name: str, fault: Fault, bytes_max: int) -> str:
    match fault:
        case Fault.TOO_MANY_MEMBERS:
            return _(
                "{name} contains more than {count} files. Please split it.", name=name, count=MEMBERS_MAX
            )
        case Fault.TOO_LARGE:
            return _(
                "{name} is too large: unpacked, it may have {size}. Please split it, or leave out the "
                "submissions.",
                name=name,
                size=megabytes(bytes_max),
            )
        case Fault.ENCRYPTED:
            return _("{name} is encrypted. Please create it without a password.", name=name)
        case Fault.UNUSUAL_COMPRESSION:
            return _(
                "{name} has an unusual compression. Please create it with Windows Explorer or macOS Finder.",
                name=name,
            )
        case Fault.DAMAGED | Fault.XML_ENTITIES:
            return _("{name} is not a zip archive, or it is damaged. Please create it again.", name=name)


def _checked_path(name: str, member: Member) -> list[str]:
    """The folders and the name of the file."""
    path = unicodedata.normalize("NFC", member.path)
    parts = path.rstrip("/").split("/")
    if path.startswith("/") or _DRIVE.match(path) or ".." in parts:
        raise BadFiles(
            _(
                "{name} contains “{path}”, which is outside of its folders. Please create it again.",
                name=name,
                path=shorten(path),
            )
        )
    if member.is_link:
        raise BadFiles(
            _(
                "{name} contains the link {path}. Please replace it by the file.",
                name=name,
                path=shorten(path),
            )
        )
    return [part for part in parts if part != "."] or [""]
