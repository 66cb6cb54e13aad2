"""OpenDocument files without properties, settings, authors of comments and changes, and local paths."""

import re
from collections.abc import Callable
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo  # noqa: TID251 -- it only writes

from lxml import etree

from documents.archives import Archive
from documents.without_metadata.office import NOBODY

_TYPE = "mimetype"
_DROPPED_PART = re.compile(
    r"(?:^|/)(?:Thumbnails/|Configurations2/|Versions/|Basic/|Scripts/|Dialogs/|ObjectReplacements/"
    r"|(?:meta|settings|VersionList|\w*signatures)\.xml$|layout-cache$)|\.rdf$"
)
"""An office program draws the replacements of formulas and charts again."""
_OF_PEOPLE = re.compile(r"(?:initial-)?creator(?:-initials)?|printed-by|author-.*|sender-.*|file-name")
"""The authors of comments and changes, and the fields that an office program fills in."""
_PICTURES = frozenset({"frame", "image"})
"""Their names and descriptions are often the path of the inserted file."""
_HARMLESS_ADDRESS = re.compile(r"https?:|#|(?:\./)?\w[^:]*$|\.\.$")
"""The web, a place in the document, a part of it, or the document around a chart."""


def is_opendocument(archive: Archive) -> bool:
    return _TYPE in archive and archive.read_part(_TYPE).startswith(b"application/vnd.oasis.opendocument.")


def bare_opendocument(archive: Archive, bare_part: Callable[[bytes], bytes]) -> bytes:
    """`bare_part` cleans the parts that are not XML. Raises ArchiveError and SyntaxError for a damaged or
    encrypted file."""
    with ZipFile(copy := BytesIO(), "w") as target:
        target.writestr(ZipInfo(_TYPE), archive.read_part(_TYPE))  # first and uncompressed, by the standard
        for member in archive.members:
            if not (member.is_folder or member.path == _TYPE or _DROPPED_PART.search(member.path)):
                part = (_bare_xml if member.is_xml else bare_part)(archive.read_part(member.path))
                target.writestr(ZipInfo(member.path), part, ZIP_DEFLATED)
    return copy.getvalue()


def _bare_xml(part: bytes) -> bytes:
    root = etree.fromstring(part, etree.XMLParser(resolve_entities=False, remove_comments=True))
    for element in list(root.iterdescendants("*")):
        tag, parent = etree.QName(element).localname, next(element.iterancestors())
        if _OF_PEOPLE.fullmatch(tag):
            element.text = NOBODY
        elif tag in {"title", "desc"} and etree.QName(parent).localname in _PICTURES:
            element.text = ""
        for key, value in element.items():
            name = etree.QName(key).localname
            if name == "full-path" and _DROPPED_PART.search(value):
                parent.remove(element)
            elif name == "href" and value and not _HARMLESS_ADDRESS.match(value):
                element.set(key, "removed")
            elif name.endswith("rsid") or (tag, name) == ("frame", "name"):
                del element.attrib[key]
    return bytes(etree.tostring(root, xml_declaration=True, encoding="UTF-8"))
