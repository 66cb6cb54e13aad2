"""An archive for anonymous reviewers: the project's own files, without their authors. Call it in a worker.

The archive is written anew, so it has no comment, owners, dates or extended attributes.
"""

import re
import stat
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from io import BytesIO
from typing import Final
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo  # noqa: TID251 -- it only writes

from documents import tar_archives
from documents.archives import DEPTH_MAX, Archive, ArchiveError, Fault, sizes_in
from documents.jpeg import START, bare_jpeg, orientation_note
from documents.large_files import MB, Content, Output, whole
from documents.locations.pictures import Steps, is_picture, without_location
from documents.reviewed_files import is_closed_archive, is_project
from documents.tar_archives import PackedFile
from documents.without_metadata import has_properties, without_metadata
from documents.without_metadata.pictures import bare_embedded
from documents.without_metadata.project_names import Authors, Renaming

UNPACKED_BYTES_MAX: Final = 200 * MB
REMOVED: Final = ".removed"
"""The ending of an empty file in the place of one that cannot be cleaned."""

_OF_TOOLS = re.compile(
    r"(?:^|/)(?:__MACOSX|\._[^/]*|\.DS_Store|Thumbs\.db|desktop\.ini|\.git|\.hg|\.svn|\.mailmap|\.idea|\.vs"
    r"|\.vscode|\.history|\.gradle|\.Rproj\.user|\.Rhistory|xcuserdata|node_modules|__pycache__|CMakeFiles"
    r"|CMakeCache\.txt|\.ipynb_checkpoints|\.\w+_cache|\.~lock\.[^/]*|~\$[^/]*|[^/]*\.(?:pyc|swp|synctex\.gz))"
    r"(?:/|$)"
)
"""Histories, settings and caches. They record their user, and the tools make them again."""
_CLONE = re.compile(r"(?:^|/)([^/]++)/\.git(?:hub)?/")
_ENVIRONMENT = "/pyvenv.cfg"
_HOME_OF_COMPUTER = re.compile(
    rb"(?<![\w./])(/home/|/Users/|[A-Za-z]:[\\/]{1,2}[Uu]sers[\\/]{1,2})[\w.@~-]+(?=[/\\])"
)


def write_anonymous_project(name: str, content: Content, authors: Sequence[str], output: Output) -> None:
    """Writes nothing if the archive is damaged, encrypted or too large."""
    with suppress(ArchiveError):
        output.write(_Cleaner(Authors(authors)).archive(name, content, 0))


class _Cleaner:
    def __init__(self, authors: Authors) -> None:
        self._authors = authors
        self._bytes_left = UNPACKED_BYTES_MAX

    def archive(self, name: str, content: Content, depth: int) -> bytes:
        """Raises ArchiveError."""
        if depth == DEPTH_MAX:
            raise ArchiveError(Fault.TOO_LARGE)
        if content.startswith(b"PK"):
            own = _OwnFiles(list(sizes_in(content)))
            files = _unzipped(Archive(content, self._bytes_left, only=own.has))
            return _zipped(self._project(files, own.clones, depth))
        tar = tar_archives.read(whole(content, UNPACKED_BYTES_MAX), self._bytes_left)
        if not tar.is_single_file:
            own = _OwnFiles([file.path for file in tar.files])
            tar.files = self._project([file for file in tar.files if own.has(file.path)], own.clones, depth)
        elif (cleaned := self._file(name.rpartition(".")[0], tar.files[0].content, depth)) is not None:
            tar.files[0].content = cleaned
        else:
            raise ArchiveError(Fault.DAMAGED)
        return tar_archives.packed(tar)

    def _project(self, files: Sequence[PackedFile], clones: set[str], depth: int) -> list[PackedFile]:
        self._bytes_left -= sum(len(file.content) for file in files)
        files = [replace(file, path=_inside(file.path)) for file in files]
        texts = [file.content for file in files if _is_text(file.content)]
        renaming = Renaming([file.path for file in files if file.path], texts, self._authors, clones)
        cleaned = {}
        for file in files:
            if not (path := renaming.path(file.path)):
                continue
            if (content := self._file(file.path, file.content, depth)) is None or self._tells(file.link):
                cleaned[path] = PackedFile(path + REMOVED)
            else:
                content = renaming.text(content) if _is_text(content) else content
                cleaned[path] = replace(file, path=path, content=content)
        return [cleaned[path] for path in sorted(cleaned)]

    def _file(self, path: str, content: bytes, depth: int) -> bytes | None:
        """Returns None if the file may tell who its author is."""
        with suppress(ArchiveError, ValueError, IndexError):
            if is_closed_archive(path):
                return None
            if is_project(path):
                return self.archive(path, content, depth + 1)
            if is_picture(content):
                content = _bare_picture(content)
            elif has_properties(content):
                content = without_metadata(content, for_review=True)[1] or _library(path, content)
            if _is_text(content):
                return _HOME_OF_COMPUTER.sub(rb"\1user", content)
            if not (self._authors.are_in_bytes(content) or _HOME_OF_COMPUTER.search(content)):
                return content
        return None

    def _tells(self, link: str) -> bool:
        return link.startswith("/") or self._authors.are_in(link)


class _OwnFiles:
    """Tells the files of a project from those of its tools."""

    def __init__(self, paths: Sequence[str]) -> None:
        self.clones = {found[1] for path in paths if (found := _CLONE.search(path))}
        self._environments = tuple(
            path.removesuffix(_ENVIRONMENT) + "/" for path in paths if path.endswith(_ENVIRONMENT)
        )

    def has(self, path: str) -> bool:
        return not (_OF_TOOLS.search(path) or f"{path}/".startswith(self._environments))


def _library(path: str, content: bytes) -> bytes:
    """A program needs these as they are. Raises ValueError for another file."""
    if not path.lower().endswith((".jar", ".npz", ".pt", ".whl")):
        raise ValueError("its properties cannot be removed")
    return content


def _bare_picture(content: bytes) -> bytes:
    """It keeps its format and its pixels, on which a program may rely."""
    if jpeg := bare_jpeg(content):
        return START + orientation_note(jpeg.turns) + jpeg.content.removeprefix(START)
    return (
        bare_embedded(content)
        if content.startswith((START, b"\x89PNG"))
        else without_location(content, Steps())
    )


def _is_text(content: bytes) -> bool:
    return b"\0" not in content and not content.startswith(b"%PDF")


def _inside(path: str) -> str:
    """The path without the parts that lead out of the archive."""
    parts = [part for part in path.split("/") if part not in {"", ".", ".."}]
    return "/".join(parts) + ("/" if parts and path.endswith("/") else "")


def _unzipped(archive: Archive) -> list[PackedFile]:
    files = []
    for member, path in zip(archive.members, archive.readable_paths()[0], strict=True):
        data = archive.read(member)
        if member.is_link:
            files.append(PackedFile(path, link=data.decode(errors="replace")))
        else:
            files.append(PackedFile(path, data, member.is_executable))
    return files


def _zipped(files: Sequence[PackedFile]) -> bytes:
    with ZipFile(packed := BytesIO(), "w") as target:
        for file in files:
            entry, is_folder = ZipInfo(file.path), file.path.endswith("/")
            kind = stat.S_IFDIR if is_folder else stat.S_IFLNK if file.link else stat.S_IFREG
            entry.external_attr = (kind | (0o755 if is_folder or file.is_executable else 0o644)) << 16
            target.writestr(entry, file.link.encode() or file.content, ZIP_DEFLATED, compresslevel=1)
    return packed.getvalue()
