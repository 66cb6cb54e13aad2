"""The vector drawings in office files, with nothing but what they draw."""

import struct
from base64 import b64decode, b64encode

from lxml import etree

from documents.without_metadata.pictures import bare_embedded

_SVG = "http://www.w3.org/2000/svg"
_DRAWN_NAMESPACES = (None, "http://www.w3.org/1999/xlink", "http://www.w3.org/XML/1998/namespace")
_WMF_STARTS = (b"\xd7\xcd\xc6\x9a", b"\1\0\x09\0")
_EMF_RECORD = struct.Struct("<II")
"""The type and the size."""
_EMF_DESCRIPTION = struct.Struct("<60xII")
"""In the header: the number of its characters, and its offset."""
_EMF_COMMENT = 70


def bare_drawing(data: bytes) -> bytes:
    """Raises ValueError, SyntaxError or struct.error unless it is a WMF, an EMF or an SVG."""
    if data.startswith(_WMF_STARTS):  # the format has no properties
        return data
    return _bare_emf(data) if data.startswith(b" EMF", 40) else _bare_svg(data)


def _bare_emf(data: bytes) -> bytes:
    """A comment can contain the file from which the drawing was made. Those of EMF+ are drawn."""
    bare, at = bytearray(data), 0

    def blank(start: int, end: int) -> None:
        bare[start:end] = bytes(len(bare[start:end]))

    characters, offset = _EMF_DESCRIPTION.unpack_from(data)
    blank(offset, offset + 2 * characters)
    while at + _EMF_RECORD.size <= len(data):
        kind, size = _EMF_RECORD.unpack_from(data, at)
        if kind == _EMF_COMMENT and not data.startswith(b"EMF+", at + 12):
            blank(at + 12, at + size)
        at += max(size, _EMF_RECORD.size)
    return bytes(bare)


def _bare_svg(data: bytes) -> bytes:
    parser = etree.XMLParser(resolve_entities=False, remove_comments=True, remove_pis=True)
    root = etree.fromstring(data, parser)
    if root.tag != f"{{{_SVG}}}svg":
        raise ValueError("no drawing")
    for element in list(root.iter("*")):
        tag = etree.QName(element)
        if tag.namespace != _SVG or tag.localname in {"metadata", "title", "desc"}:
            next(element.iterancestors()).remove(element)
        for key, value in element.items():
            name = etree.QName(key)
            kind, is_embedded, picture = value.partition(";base64,")
            if name.localname == "href" and is_embedded:
                element.set(key, f"{kind};base64,{b64encode(bare_embedded(b64decode(picture))).decode()}")
            elif name.namespace not in _DRAWN_NAMESPACES or (name.localname == "href" and value[:1] != "#"):
                del element.attrib[key]
    return bytes(etree.tostring(root))
