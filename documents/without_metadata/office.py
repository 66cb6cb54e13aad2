"""Word, Excel and PowerPoint files without properties, authors of comments and changes, and local paths."""

import re
from collections.abc import Callable
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo  # noqa: TID251 -- it only writes

from lxml import etree

from documents.archives import Archive

_DROPPED_PART = re.compile(
    r"(?:^|/)(?:docProps/|docMetadata/|customXml/|printerSettings/|changesInfos/|\[trash\]/|package/services/"
    r"|(?:people|revisionInfo)\.xml$|metadata$)",
    re.IGNORECASE,
)
_DROPPED_ELEMENTS = frozenset(
    {"absPath", "fileSharing", "docVars", "rsids", "docId", "revisionPtr", "custDataLst", "dataBinding"}
)
_OF_PEOPLE = frozenset({"author", "initials", "userId", "userName", "refreshedBy"})
_PEOPLE = frozenset({"author", "cmAuthor", "person", "userInfo", "customWorkbookView"})
_PICTURES = frozenset({"docPr", "cNvPr", "imagedata"})
"""Their descriptions are often the path of the inserted file."""
NOBODY = "Author"


def bare_office_file(archive: Archive, bare_part: Callable[[bytes], bytes]) -> bytes:
    """`bare_part` cleans the parts that are not XML. Raises ValueError for another archive, and ArchiveError
    and SyntaxError for a damaged file."""
    if "[Content_Types].xml" not in archive:
        raise ValueError("no office file")
    with ZipFile(copy := BytesIO(), "w") as target:
        for member in archive.members:
            if member.is_folder or _DROPPED_PART.search(member.path):
                continue
            part = archive.read_part(member.path)
            if member.is_xml or member.path.endswith(".vml"):
                part = _bare_xml(part)
            elif "/fonts/" not in member.path:
                part = bare_part(part)
            target.writestr(ZipInfo(member.path), part, ZIP_DEFLATED)
    return copy.getvalue()


def _bare_xml(part: bytes) -> bytes:
    root = etree.fromstring(part, etree.XMLParser(resolve_entities=False, remove_comments=True))
    for element in list(root.iterdescendants("*")):
        tag, target = etree.QName(element).localname, element.get("Target") or element.get("PartName") or ""
        if element.get("TargetMode") == "External":
            if not (element.get("Type", "").endswith("/hyperlink") and target.startswith("http")):
                element.set("Target", "removed")
        elif tag in _DROPPED_ELEMENTS or _DROPPED_PART.search(target):
            next(element.iterancestors()).remove(element)
        if tag == "author" and element.text and not element.text.startswith("tc="):  # that is a thread's id
            element.text = NOBODY
        for key in element.attrib:
            name = etree.QName(key).localname
            if name in _OF_PEOPLE or (tag in _PEOPLE and name in {"name", "displayName"}):
                element.set(key, NOBODY)
            elif tag in _PICTURES and name in {"name", "descr", "title"}:
                element.set(key, "")
            elif name.startswith("rsid") or (tag, name) == ("pageSetup", "id"):
                del element.attrib[key]
    return bytes(etree.tostring(root, xml_declaration=True, encoding="UTF-8", standalone=True))
