"""Reads and writes tar archives. Call it in a worker: `tarfile` has no limits for extended headers."""

import bz2
import gzip  # noqa: TID251 -- `read` limits it
import lzma
import tarfile  # noqa: TID251 -- as above
import zlib
from dataclasses import dataclass
from io import BytesIO
from typing import Final, Literal

from documents.archives import GZIP_SIGNATURE, ArchiveError, Fault

ENDINGS: Final = (".tar", ".tgz", ".gz", ".bz2", ".xz")
MEMBERS_MAX: Final = 50_000

Compression = Literal["", "gz", "bz2", "xz"]
_SIGNATURES: dict[bytes, Compression] = {GZIP_SIGNATURE: "gz", b"BZh": "bz2", b"\xfd7zXZ": "xz"}
_DAMAGE = (tarfile.TarError, zlib.error, lzma.LZMAError, EOFError, OSError, ValueError)


@dataclass(slots=True)
class PackedFile:
    path: str
    """That of a folder ends with a slash."""
    content: bytes = b""
    is_executable: bool = False
    link: str = ""
    """The target of a symbolic link."""


@dataclass(slots=True)
class Tar:
    files: list[PackedFile]
    compression: Compression
    is_single_file: bool = False
    """It is a compressed file without a name, and no archive."""


def read(data: bytes, bytes_max: int) -> Tar:
    """Owners, dates and comments are not read. Raises ArchiveError."""
    found = [each for start, each in _SIGNATURES.items() if data.startswith(start)]
    compression: Compression = found[0] if found else ""
    try:
        if compression:
            with {"gz": gzip, "bz2": bz2, "xz": lzma}[compression].open(BytesIO(data)) as stream:
                data = stream.read(bytes_max + 1)
        if len(data) > bytes_max:
            raise ArchiveError(Fault.TOO_LARGE)
        if compression and not data.startswith(b"ustar", 257):
            return Tar([PackedFile("", data)], compression, is_single_file=True)
        return Tar(_files(data, bytes_max), compression)
    except (*_DAMAGE, KeyError, RecursionError) as error:  # the last two: a hard link without a target
        raise ArchiveError(Fault.DAMAGED) from error


def _files(data: bytes, bytes_left: int) -> list[PackedFile]:
    files: list[PackedFile] = []
    with tarfile.open(fileobj=BytesIO(data), mode="r:", errors="replace") as tar:
        for member in tar:
            if len(files) == MEMBERS_MAX:
                raise ArchiveError(Fault.TOO_MANY_MEMBERS)
            if member.isdir() or member.issym():
                files.append(PackedFile(member.name + "/" * member.isdir(), link=member.linkname))
            elif stream := tar.extractfile(member):
                content = stream.read(bytes_left + 1)
                bytes_left -= len(content)
                if bytes_left < 0:
                    raise ArchiveError(Fault.TOO_LARGE)
                files.append(PackedFile(member.name, content, bool(member.mode & 0o100)))
    return files


def packed(tar: Tar) -> bytes:
    data = tar.files[0].content if tar.is_single_file else _uncompressed(tar.files)
    match tar.compression:
        case "gz":
            return gzip.compress(data, 1, mtime=0)
        case "bz2":
            return bz2.compress(data, 1)
        case "xz":
            return lzma.compress(data, preset=0)
    return data


def _uncompressed(files: list[PackedFile]) -> bytes:
    with tarfile.open(fileobj=(result := BytesIO()), mode="w") as target:
        for file in files:
            entry, is_folder = tarfile.TarInfo(file.path), file.path.endswith("/")
            entry.type = tarfile.DIRTYPE if is_folder else tarfile.SYMTYPE if file.link else tarfile.REGTYPE
            entry.mode = 0o755 if is_folder or file.is_executable else 0o644
            entry.size, entry.linkname = len(file.content), file.link
            target.addfile(entry, BytesIO(file.content))
    return result.getvalue()
