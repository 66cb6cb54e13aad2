"""The only reader of zip archives, for the bot and the nodes. Office documents are such archives too.

An archive declares the sizes of its files, and `zipfile` trusts them: it unpacks up to a gigabyte of a file
that declares one kilobyte. So a lint rule bans it elsewhere, with the libraries that use it.
"""

import copy
import gzip
import io
import math
import re
import stat
import struct
import zipfile
import zlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import PurePosixPath
from typing import IO, Any, cast

from documents import text_files
from documents.large_files import BLOCK_BYTES, MB, Content, Output, opened
from protos.limits import FILE_BYTES_MAX

MEMBERS_MAX = 5_000
DIRECTORY_BYTES_MAX = 4 * 1024 * 1024
"""The size of an archive's list of members, which takes ten times as much memory."""
LARGE_DIRECTORY_BYTES_MAX = 16 * 1024 * 1024
"""That of a large archive in a worker. A set of pictures can have 100,000 files."""
PROLOGUE_BYTES = 4096
READINGS_MAX = 5
"""A library may read its copy so many times. A document can refer to one large part again and again."""
DEPTH_MAX = 3
"""How deeply archives may be nested. No code opens deeper ones."""
GZIP_SIGNATURE = b"\x1f\x8b"

_TAR_BLOCK = 512
_ZIPPED = (".zip", ".docx", ".pptx", ".xlsx", ".odt", ".odp", ".epub")
_XML_START = re.compile(rb"[\xef\xbb\xbf\xfe\xff\0\s]{0,100}<")
"""The start of XML, after a byte order mark or blanks."""
_METHODS = (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)
_ENCRYPTED_FLAG = 1
_DESCRIPTOR_FLAG = 8
_LOCAL_HEADER = struct.Struct("<4s22xHH")
"""The signature, and the lengths of the name and of the extra field."""
_UTF_8_FLAG = 0x800
_DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, OSError, OverflowError, ValueError, NotImplementedError)


class Fault(Enum):
    DAMAGED = auto()
    ENCRYPTED = auto()
    UNUSUAL_COMPRESSION = auto()
    TOO_MANY_MEMBERS = auto()
    TOO_LARGE = auto()
    XML_ENTITIES = auto()


class ArchiveError(Exception):
    def __init__(self, fault: Fault) -> None:
        super().__init__(fault.name)
        self.fault = fault


@dataclass(frozen=True, slots=True)
class Member:
    path: str
    """The path with forward slashes. It may lead out of the archive."""
    size: int
    is_link: bool
    place: int
    """The position in the archive's list: two members can have the same path."""
    is_executable: bool = False

    @property
    def is_folder(self) -> bool:
        return self.path.endswith("/")

    @property
    def is_xml(self) -> bool:
        return self.path.lower().endswith((".xml", ".rels"))


class Archive:
    """An archive whose members unpack to at most `bytes_max` together. All methods raise ArchiveError."""

    def __init__(self, content: Content, bytes_max: int, only: Callable[[str], object] | None = None) -> None:
        """`only` selects members by their path. The others cannot be read, and count for no limit."""
        self._zip = _opened(content)
        self._bytes_max = bytes_max
        self._entries = [entry for entry in self._zip.infolist() if only is None or only(_path(entry))]
        self.members = [
            Member(_path(entry), entry.file_size, stat.S_ISLNK(mode), place, bool(mode & stat.S_IXUSR))
            for place, entry in enumerate(self._entries)
            for mode in [entry.external_attr >> 16]
        ]
        self._by_path = {member.path: member for member in self.members}
        self.unpacked_size = sum(member.size for member in self.members)
        if len(self.members) > MEMBERS_MAX:
            raise ArchiveError(Fault.TOO_MANY_MEMBERS)
        if self.unpacked_size > bytes_max:
            raise ArchiveError(Fault.TOO_LARGE)
        if any(entry.flag_bits & _ENCRYPTED_FLAG for entry in self._entries):
            raise ArchiveError(Fault.ENCRYPTED)
        if any(entry.compress_type not in _METHODS for entry in self._entries):
            raise ArchiveError(Fault.UNUSUAL_COMPRESSION)
        # Members that overlap would have the same bytes read thousands of times.
        if sum(entry.compress_size for entry in self._entries) > len(content):
            raise ArchiveError(Fault.DAMAGED)

    def readable_paths(self) -> tuple[list[str], str]:
        """The path of each member as its author saw it, and the guessed code page if there is one. Windows
        does not say in which it has written them. `Member.path` depends on no guess, so it can be stored."""
        written = {at: name for at, entry in enumerate(self._entries) if (name := _in_code_page(entry))}
        paths = [member.path for member in self.members]
        with suppress(UnicodeDecodeError):
            if guessed := text_files.decode(b"\n".join(written.values()), text_files.OF_FILE_NAMES).guessed:
                for at, name in written.items():
                    paths[at] = name.decode(guessed).replace("\\", "/")
                return paths, guessed
        return paths, ""

    def __contains__(self, path: str) -> bool:
        return path in self._by_path

    def read(self, member: Member) -> bytes:
        """Stops one byte after the declared size, and refuses a member that has another size."""
        entry = copy.copy(self._entries[member.place])
        entry.file_size = member.size + 1
        with _reporting_damage(), self._zip.open(entry) as stream:
            content = stream.read(entry.file_size)
        if len(content) != member.size:
            raise ArchiveError(Fault.DAMAGED)
        return content

    def blocks(self, member: Member) -> Iterator[bytes]:
        """Like `read`, for a member of any size."""
        entry, size = copy.copy(self._entries[member.place]), 0
        entry.file_size = member.size + 1
        with _reporting_damage(), self._zip.open(entry) as stream:
            while block := stream.read(BLOCK_BYTES):
                size += len(block)
                yield block
        if size != member.size:
            raise ArchiveError(Fault.DAMAGED)

    def read_part(self, path: str) -> bytes:
        """A part of a document, which must not declare XML entities. Raises KeyError if it is missing."""
        member = self._by_path[path]
        content = self.read(member)
        if member.is_xml and _declares_entities(content):
            raise ArchiveError(Fault.XML_ENTITIES)
        return content

    def xml_parts(self) -> Iterator[tuple[str, bytes]]:
        """The path and content of each part of a document. The content is empty unless it is XML."""
        for path, member in self._by_path.items():
            if member.is_xml:
                yield path, self.read_part(path)
            elif "/media/" in path:
                yield path, b""
            else:
                # Some programs give XML parts other suffixes, such as .psmdcp and .bin.
                content = self.read(member)
                is_safe_xml = _XML_START.match(content) and not _declares_entities(content)
                yield path, content if is_safe_xml else b""

    def inner_size(self, bytes_max: int, depth: int = DEPTH_MAX) -> int:
        """What the archives and documents in this archive unpack to. Counting stops beyond `bytes_max`.
        Large ones are left out: there can be only few, and only workers unpack them."""
        size = 0
        for member in self.members:
            if member.size > FILE_BYTES_MAX:
                continue
            if depth and size <= bytes_max and PurePosixPath(member.path).suffix.lower() in _ZIPPED:
                with suppress(ArchiveError):  # nothing unpacks such an archive
                    inner = Archive(self.read(member), self._bytes_max)
                    size += inner.unpacked_size
                    size += inner.inner_size(bytes_max - size, depth - 1)
        return size

    def copy_for_library(self, change: Callable[[str, bytes], bytes] | None = None) -> IO[bytes]:
        """The document for a library that opens archives itself: uncompressed, and with empty files instead
        of those that are not XML. `change` gets the path and content of each XML part."""
        packed = io.BytesIO()
        with zipfile.ZipFile(packed, "w") as target:
            for path, part in self.xml_parts():
                target.writestr(zipfile.ZipInfo(path), change(path, part) if change and part else part)
        copied = packed.getvalue()
        return _CountedFile(copied, READINGS_MAX * len(copied), Fault.TOO_LARGE)

    def copy_with(self, replaced: Mapping[str, bytes]) -> bytes:
        """The archive with other content for these paths. Dates and permissions stay."""
        packed = io.BytesIO()
        with _reporting_damage(), zipfile.ZipFile(packed, "w") as target:
            for member in self._by_path.values():
                new = _entry_like(self._entries[member.place])
                content = replaced[member.path] if member.path in replaced else self.read(member)
                target.writestr(new, content, zipfile.ZIP_DEFLATED)
        return packed.getvalue()


def write_copy(content: Content, replaced: Mapping[str, bytes], output: Output) -> None:
    """Like `Archive.copy_with`, for any size: the other members are copied without unpacking them. Raises
    ArchiveError."""
    source, sink = opened(content), _Sink(output)
    entries = {_path(entry): entry for entry in _opened(content).infolist()}
    if sum(entry.compress_size for entry in entries.values()) > len(content):
        raise ArchiveError(Fault.DAMAGED)
    with _reporting_damage(), zipfile.ZipFile(sink, "w") as target:
        for path, old in entries.items():
            new = _entry_like(old)
            new.header_offset = sink.tell()
            if path in replaced:
                # Not compressed, so that all nodes make the same bytes with any version of zlib.
                new.CRC = zlib.crc32(replaced[path])
                new.file_size = new.compress_size = len(replaced[path])
                sink.writelines([new.FileHeader(), replaced[path]])
            elif old.flag_bits & _ENCRYPTED_FLAG:
                raise ArchiveError(Fault.ENCRYPTED)
            else:
                new.CRC, new.file_size, new.compress_size = old.CRC, old.file_size, old.compress_size
                new.compress_type, new.flag_bits = old.compress_type, old.flag_bits & ~_DESCRIPTOR_FLAG
                sink.write(new.FileHeader())
                sink.writelines(_packed_data(source, old))
            target.filelist.append(new)
        target.start_dir = sink.tell()  # it writes the list of members there


def _packed_data(source: IO[bytes], entry: zipfile.ZipInfo) -> Iterator[bytes]:
    source.seek(entry.header_offset)
    signature, *lengths = _LOCAL_HEADER.unpack(source.read(_LOCAL_HEADER.size).ljust(_LOCAL_HEADER.size))
    if signature != b"PK\x03\x04":
        raise ArchiveError(Fault.DAMAGED)
    source.seek(sum(lengths), io.SEEK_CUR)
    left = entry.compress_size
    while left:
        if not (piece := source.read(min(left, MB))):
            raise ArchiveError(Fault.DAMAGED)
        left -= len(piece)
        yield piece


def _entry_like(old: zipfile.ZipInfo) -> zipfile.ZipInfo:
    new = zipfile.ZipInfo(_path(old), old.date_time)
    new.external_attr, new.create_system = old.external_attr, old.create_system
    return new


class _Sink(io.RawIOBase):
    def __init__(self, output: Output) -> None:
        self._output = output
        self._size = 0

    def tell(self) -> int:
        return self._size

    def write(self, data: Any, /) -> int:
        self._output.write(data)
        self._size += len(data)
        return len(data)


def sizes_in(content: Content) -> dict[str, int]:
    """The size of each member, by its path. Nothing is unpacked. Raises ArchiveError."""
    return {_path(entry): entry.file_size for entry in _opened(content).infolist()}


def emptied(content: Content, bytes_max: int, is_needed: Callable[[str, int], bool]) -> bytes:
    """A small archive with the same paths. Only the members that are needed, by their path and size, have
    their content. The smallest are asked about first. Raises ArchiveError."""
    entries = sizes_in(content)
    if len(entries) > MEMBERS_MAX:
        raise ArchiveError(Fault.TOO_MANY_MEMBERS)
    needed = {path for path in sorted(entries, key=entries.__getitem__) if is_needed(path, entries[path])}
    archive, packed = Archive(content, bytes_max, only=needed.__contains__), io.BytesIO()
    members = {member.path: member for member in archive.members}
    with zipfile.ZipFile(packed, "w") as target:
        for path in entries:
            target.writestr(zipfile.ZipInfo(path), archive.read(members[path]) if path in members else b"")
    return packed.getvalue()


def has_member(content: bytes, path: str) -> bool:
    """Whether the content is an archive with this file. Nothing is unpacked."""
    try:
        return path in _opened(content).namelist()
    except ArchiveError:
        return False


def zip_of_tar(content: Content, packed: IO[bytes], bytes_max: int, required: str) -> None:
    """Repacks the plain files of a gzipped tar that has the file `required`. It reads only the short paths
    that Moodle writes: `tarfile` has no limits for extended headers and sparse files. Raises ArchiveError."""
    paths = set()
    with _reporting_damage(), gzip.open(opened(content)) as tar, zipfile.ZipFile(packed, "w") as target:
        while (header := tar.read(_TAR_BLOCK)).strip(b"\0"):
            path = header[:100].partition(b"\0")[0].decode(errors="replace").removeprefix("./")
            size = int(header[124:136].strip(b"\0 "), 8)
            if not 0 <= size <= bytes_max - tar.tell():
                raise ArchiveError(Fault.TOO_LARGE)
            end = tar.tell() + size
            if header[156:157] in {b"0", b"\0"} and path and path not in paths:
                paths.add(path)
                with target.open(zipfile.ZipInfo(path), "w", force_zip64=True) as member:
                    while block := tar.read(min(BLOCK_BYTES, end - tar.tell())):
                        member.write(block)
            tar.seek(end + -size % _TAR_BLOCK)
            if len(paths) > MEMBERS_MAX:
                raise ArchiveError(Fault.TOO_MANY_MEMBERS)
        tar.seek(bytes_max, io.SEEK_CUR)  # gzip compares its checksum at the end
    if required not in paths:
        raise ArchiveError(Fault.DAMAGED)


class _CountedFile(io.BufferedReader):
    """Raises ArchiveError with `fault` when more than `bytes_left` have been read."""

    def __init__(self, content: Content, bytes_left: float, fault: Fault) -> None:
        super().__init__(cast("io.RawIOBase", opened(content)))
        self._size = len(content)
        self.bytes_left = bytes_left
        self._fault = fault

    def read(self, size: int | None = -1, /) -> bytes:
        rest = max(0, self._size - self.tell())
        size = rest if size is None or size < 0 else min(size, rest)
        self.bytes_left -= size
        if self.bytes_left < 0:
            raise ArchiveError(self._fault)
        return super().read(size)


def _opened(content: Content) -> zipfile.ZipFile:
    # `zipfile` lists all members before anybody can count them.
    bytes_max = DIRECTORY_BYTES_MAX if isinstance(content, bytes) else LARGE_DIRECTORY_BYTES_MAX
    source = _CountedFile(content, bytes_max, Fault.TOO_MANY_MEMBERS)
    with _reporting_damage():
        archive = zipfile.ZipFile(source)
    source.bytes_left = math.inf
    return archive


@contextmanager
def _reporting_damage() -> Iterator[None]:
    try:
        yield
    except _DAMAGE as error:
        raise ArchiveError(Fault.DAMAGED) from error


def _path(entry: zipfile.ZipInfo) -> str:
    path = entry.filename
    if not entry.flag_bits & _UTF_8_FLAG:
        with suppress(UnicodeError):  # macOS writes UTF-8 without the flag
            path = path.encode("cp437").decode()
    return path.replace("\\", "/")


def _in_code_page(entry: zipfile.ZipInfo) -> bytes:
    """The bytes of a name that is not in UTF-8. Empty for any other."""
    if entry.flag_bits & _UTF_8_FLAG or entry.filename != entry.orig_filename:
        return b""
    name = entry.filename.encode("cp437")
    return b"" if name.decode(errors="ignore").encode() == name else name


def _declares_entities(xml: bytes) -> bool:
    """Entities can expand to gigabytes. They need a document type, which office files never have."""
    narrow = xml.replace(b"\0", b"")  # also finds them in UTF-16
    return b"<!DOCTYPE" in narrow[:PROLOGUE_BYTES] or b"<!ENTITY" in narrow
