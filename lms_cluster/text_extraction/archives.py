"""Checks zip archives before a parser opens them."""

from __future__ import annotations

import io
import zipfile
import zlib

from lms_cluster.text_extraction import ExtractionError

MEMBERS_MAX = 5_000
UNPACKED_BYTES_MAX = 128 * 1024 * 1024
RATIO_MAX = 100
"""Maximum compression ratio; ordinary documents have less than 20."""
RATIO_MATTERS_FROM = 1024 * 1024
PROLOGUE_BYTES = 4096
METHODS = (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)


def check_archive(content: bytes, *, is_document: bool = True) -> None:
    """Raises ExtractionError for zip bombs, encrypted and broken archives, and for XML with entities in a
    document. `zipfile` reads no member beyond its declared size, so the sum of those sizes is a limit."""
    try:
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            members = archive.infolist()
            _check_sizes(members, len(content))
            for member in members:
                if member.flag_bits & 1:
                    raise ExtractionError("ENCRYPTED")
                if member.compress_type not in METHODS:
                    raise ExtractionError("BROKEN_ARCHIVE")
                if is_document and member.filename.endswith((".xml", ".rels")):
                    with archive.open(member) as part:
                        _check_prologue(part.read(PROLOGUE_BYTES))
    except (zipfile.BadZipFile, zlib.error, EOFError, OSError, ValueError, NotImplementedError) as error:
        raise ExtractionError("BROKEN_ARCHIVE") from error


def _check_sizes(members: list[zipfile.ZipInfo], packed: int) -> None:
    unpacked = sum(member.file_size for member in members)
    if len(members) > MEMBERS_MAX:
        raise ExtractionError("TOO_MANY_MEMBERS", max=MEMBERS_MAX)
    if unpacked > UNPACKED_BYTES_MAX:
        raise ExtractionError("UNPACKS_TOO_LARGE", max=UNPACKED_BYTES_MAX // 1024 // 1024)
    if unpacked > RATIO_MATTERS_FROM and unpacked > RATIO_MAX * packed:
        raise ExtractionError("UNPACKS_TOO_FAR", max=RATIO_MAX)


def _check_prologue(start: bytes) -> None:
    # Expanding entities need a document type, which office files never have.
    if b"<!DOCTYPE" in start.replace(b"\0", b""):
        raise ExtractionError("XML_ENTITIES")
