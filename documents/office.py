"""What the zipped formats share: their limits, their XML, and the signs of hidden parts."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import prod

lazy from lxml import etree

from documents.archives import MEMBERS_MAX, Archive, ArchiveError, Fault
from documents.errors import ExtractionError
from documents.hidden.findings import Unseen

UNPACKED_BYTES_MAX = 128 * 1024 * 1024
RATIO_MAX = 100
"""Maximum compression ratio; ordinary documents have less than 20."""
RATIO_MATTERS_FROM = 1024 * 1024
SLIDES_MAX = 1000
STYLES_DEEP_MAX = 50
"""So many parents of a style are followed. They can form a cycle."""
HIDDEN_SHAPE = rb'<\w++:(?:cNvPr|docPr)\b[^<>]*\bhidden="(?:1|true)"'
COVERED_SHARE = 0.7

Span = tuple[float, float]
"""From left to right, or from top to bottom."""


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


def parsed_xml(part: bytes) -> etree._Element:
    parser = etree.XMLParser(
        resolve_entities=False, no_network=True, huge_tree=True, remove_comments=True, remove_pis=True
    )
    return etree.fromstring(part, parser)


def signs_in(parts: Iterable[bytes], signs: Mapping[Unseen, bytes]) -> set[Unseen]:
    """The hidden parts whose pattern is in one of the parts of a file."""
    return {unseen for part in parts for unseen, sign in signs.items() if re.search(sign, part)}


def parts_named(content: bytes, pattern: str) -> Iterator[bytes]:
    """Raises ArchiveError."""
    archive = Archive(content, UNPACKED_BYTES_MAX, only=re.compile(pattern).fullmatch)
    return (archive.read_part(member.path) for member in archive.members)


def covers(upper: Sequence[Span], lower: Sequence[Span]) -> bool:
    """Whether a shape on a slide takes up most of the area of another."""
    pairs = list(zip(upper, lower, strict=False))
    shared = prod(max(0, min(one[1], other[1]) - max(one[0], other[0])) for one, other in pairs)
    return bool(pairs) and shared > COVERED_SHARE * prod(end - start for start, end in lower) > 0


def name_of(markup: etree._Element) -> str:
    return str(markup.tag).rpartition("}")[2]
