"""Removes what an author's tools hide from readers: comments, solutions, hidden cells and hidden tests.

Nodes store originals, and remove these parts whenever a student or the tutor reads. The bot calls the same
functions to tell instructors in advance.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from documents import worker
from documents.archives import Archive, ArchiveError, Fault, write_copy
from documents.encodings import asian_readings, stated_encoding
from documents.errors import CRASHED, CannotCheck, ExtractionError
from documents.formats import Format, format_of, reader_of
from documents.hidden.findings import Findings
from documents.large_files import TEXT_FILE_BYTES_MAX, Content, LargeFile, Output, whole
from documents.worker.limits import Limits
from protos.shared.text_caches import text_cache

UNPACKED_BYTES_MAX = 200 * 1024 * 1024
ARCHIVE_DEPTH_MAX = 3
TEXTS_CACHED = 512
LARGE_LIMITS = Limits(wall_seconds=300, cpu_seconds=60)
"""The copy of an archive of 1 GB mostly waits for its content."""

IN_PROCESS_BYTES_MAX = 32 * 1024
"""Filtering such a short text takes less time than asking a worker."""

_BACKUP_ENDING = re.compile(r"(?:~|\.bak|\.orig)$")


@dataclass(frozen=True, slots=True)
class StudentFile:
    content: bytes
    """The filtered content, or the original if nothing was removed."""
    findings: Findings


def can_hide_parts(format_: str | None) -> bool:
    """Whether the students' copy can differ from the file."""
    return format_ is Format.ZIP or bool(format_ and reader_of(format_).without_hidden)


def needs_worker(format_: str | None, content: Content) -> bool:
    return len(content) > IN_PROCESS_BYTES_MAX or bool(format_ and reader_of(format_).signature)


def student_file(format_: str | None, content: bytes) -> StudentFile:
    """The file as students get it. Call it in a thread. Raises CannotCheck."""
    if not can_hide_parts(format_):
        return StudentFile(content, Findings())
    job = partial(_cached_file, format_, content)
    try:
        return worker.run(job) if needs_worker(format_, content) else job()
    except ExtractionError as error:
        raise CannotCheck from error


def filtered_file(format_: str | None, content: bytes) -> StudentFile:
    """The job of `student_file`. Raises ExtractionError."""
    filter_ = _FileFilter()
    try:
        return StudentFile(filter_.filtered(format_, content), filter_.findings)
    except (ArchiveError, ValueError, RecursionError) as error:
        raise ExtractionError(CRASHED) from error


def write_filtered(format_: str | None, content: Content, output: Output | None) -> Findings:
    """Writes the students' copy of a file of any size, or nothing if it equals the file. Without `output` it
    only looks. Run it where `needs_worker` says. Raises ExtractionError."""
    filter_ = _FileFilter()
    try:
        if isinstance(content, LargeFile) and format_ is Format.ZIP and content.startswith(b"PK"):
            if (changed := filter_.changed_members(content)) and output:
                write_copy(content, changed, output)
        else:
            original = whole(content, TEXT_FILE_BYTES_MAX)
            if (shown := filter_.filtered(format_, original)) != original and output:
                output.write(shown)
    except (ArchiveError, ValueError, RecursionError) as error:
        raise ExtractionError(CRASHED) from error
    return filter_.findings


def findings_in(format_: str | None, content: Content) -> Findings:
    """What the students' copy lacks. Call it in a thread. Raises CannotCheck."""
    if isinstance(content, bytes):
        return student_file(format_, content).findings
    if not can_hide_parts(format_):
        return Findings()
    try:
        return worker.run(partial(write_filtered, format_, content, None), LARGE_LIMITS)
    except ExtractionError as error:
        raise CannotCheck from error


@text_cache(TEXTS_CACHED)
def _cached_file(format_: str | None, content: bytes) -> StudentFile:
    """A screening asks several times. It keeps a large file only for the time of its job."""
    return filtered_file(format_, content)


@text_cache(TEXTS_CACHED)
def student_text(instructions: str) -> str:
    """An assignment's instructions as students get them."""
    return _filtered_text(Format.MARKDOWN, instructions, Findings())


def _filtered_text(format_: str, text: str, findings: Findings) -> str:
    if (without_hidden := reader_of(format_).without_hidden) is None:
        return text
    own = Findings()
    shown = without_hidden(re.sub(r"\r\n?", "\n", text.removeprefix("\ufeff")), own)
    if own.shows_all:
        findings.shows_all = True
        return text
    findings.add(own)
    return shown if own.removed else text


def _filtered_bytes(format_: str, content: bytes, findings: Findings) -> bytes:
    """The copy depends on no guess: all markers are ASCII, and other bytes of an unknown encoding stay as
    they are. But half of an Asian character can look like a backslash or a brace. Raises ExtractionError for
    a file in which that may matter."""
    stated = stated_encoding(content)
    if stated.startswith(("utf-16", "utf-32")):
        text, encoding = content.decode(stated, "replace"), "utf-8"
    else:
        encoding = stated or "utf-8"
        text = content.decode(encoding, "surrogateescape")
    shown = _filtered_text(format_, text, findings)
    copy = content if shown == text else shown.encode(encoding, "surrogateescape")
    for other, meant in asian_readings(content, stated):
        if _filtered_text(format_, meant, Findings()) != copy.decode(other, "replace"):
            at = next(at for at, byte in enumerate(content) if byte > 0x7F or byte == 0x1B)
            raise ExtractionError("NOT_UTF8", byte=f"{content[at]:02x}", position=at)
    # Chat services refuse an empty file.
    return copy or (content and b"\n")


class _FileFilter:
    """Filters one file, or an archive with all its files."""

    def __init__(self) -> None:
        self.findings = Findings()
        self._unpacked_bytes = 0

    def filtered(self, format_: str | None, content: bytes, depth: int = 0) -> bytes:
        if format_ is Format.ZIP and content.startswith(b"PK"):
            changed = self.changed_members(content, depth)
            return self._open(content).copy_with(changed) if changed else content
        if format_ is None or not can_hide_parts(format_):
            return content
        return _filtered_bytes(format_, content, self.findings)

    def changed_members(self, content: Content, depth: int = 0) -> dict[str, bytes]:
        """Filters the files of an archive. Files that cannot have hidden parts are unpacked only if a copy is
        needed, so an archive of data may have any size."""
        if depth == ARCHIVE_DEPTH_MAX:
            raise ValueError("nested too deeply")
        try:
            archive = self._open(content, only=lambda path: can_hide_parts(member_format(path)))
        except ArchiveError as error:
            if error.fault is Fault.ENCRYPTED:
                return {}  # its author decides who gets the password
            raise
        changed = {}
        for member in archive.members:
            original = archive.read(member)
            if (shown := self.filtered(member_format(member.path), original, depth + 1)) != original:
                changed[member.path] = shown
        return changed

    def _open(self, content: Content, only: Callable[[str], bool] | None = None) -> Archive:
        archive = Archive(content, UNPACKED_BYTES_MAX - self._unpacked_bytes, only)
        self._unpacked_bytes += archive.unpacked_size
        return archive


def member_format(path: str) -> str | None:
    """An editor's backup has the same hidden parts as its file."""
    return format_of(_BACKUP_ENDING.sub("", path))
