"""Opens zip archives with the limits for course files."""

from __future__ import annotations

from documents.archives import MEMBERS_MAX, Archive, ArchiveError, Fault
from documents.model import ExtractionError

UNPACKED_BYTES_MAX = 128 * 1024 * 1024
RATIO_MAX = 100
"""Maximum compression ratio; ordinary documents have less than 20."""
RATIO_MATTERS_FROM = 1024 * 1024


def open_archive(content: bytes) -> Archive:
    """Raises ArchiveError and ExtractionError."""
    archive = Archive(content, UNPACKED_BYTES_MAX)
    if archive.unpacked_size > max(RATIO_MATTERS_FROM, RATIO_MAX * len(content)):
        raise ExtractionError("UNPACKS_TOO_FAR", max=RATIO_MAX)
    return archive


def extraction_error(error: ArchiveError) -> ExtractionError:
    match error.fault:
        case Fault.TOO_MANY_MEMBERS:
            return ExtractionError("TOO_MANY_MEMBERS", max=MEMBERS_MAX)
        case Fault.TOO_LARGE:
            return ExtractionError("UNPACKS_TOO_LARGE", max=UNPACKED_BYTES_MAX // 1024 // 1024)
        case Fault.ENCRYPTED:
            return ExtractionError("ENCRYPTED")
        case Fault.XML_ENTITIES:
            return ExtractionError("XML_ENTITIES")
        case Fault.DAMAGED | Fault.UNUSUAL_COMPRESSION:
            return ExtractionError("BROKEN_ARCHIVE")
