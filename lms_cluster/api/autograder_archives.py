"""Finds out what an archive of tests contains, so that apply need not open it."""

from __future__ import annotations

from pathlib import PurePosixPath

from documents.archives import Archive, ArchiveError
from protos.command_pb2 import TestArchive
from protos.shared.pytest_files import PYTEST_FILE
from storage.state import blobs

UNPACKED_BYTES_MAX = 200 * 1024 * 1024


def stored_archive(sha256: str) -> TestArchive:
    """Apply refuses a file that does not exist."""
    return archive_of(b"".join(blobs.read_file(sha256))) if blobs.file_exists(sha256) else TestArchive()


def archive_of(content: bytes) -> TestArchive:
    """Reads only the names of the files."""
    try:
        members = Archive(content, UNPACKED_BYTES_MAX).members
    except ArchiveError:
        return TestArchive()
    paths = [PurePosixPath(each.path).parts for each in members if not each.is_folder]
    paths = [parts for parts in paths if parts and parts[0] != "__MACOSX" and parts[-1] != ".DS_Store"]
    if len({parts[0] for parts in paths}) == 1 and all(len(parts) > 1 for parts in paths):
        paths = [parts[1:] for parts in paths]
    return TestArchive(
        is_readable=True,
        has_run_autograder=("run_autograder",) in paths,
        has_setup_script=("setup.sh",) in paths,
        has_pytest_files=any(PYTEST_FILE.fullmatch(parts[-1]) for parts in paths),
    )
