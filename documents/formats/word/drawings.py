"""The pictures in a Word file, for a reader who does not get its pages."""

import posixpath

from lxml import etree

from documents.archives import Archive
from documents.formats.word.styles import number_in
from documents.model import Element, element
from documents.office import parsed_xml

_WHOLE = 100_000
_OTHER_SHAPES = ("{*}wsp", "{*}chart", "{*}group", "{*}graphicFrame")


def pictures_in(drawing: etree._Element, archive: Archive, part: str) -> list[Element]:
    """Returns a `packed_picture` for each picture, and `missing` if the drawing has anything else."""
    of_text_boxes = set(drawing.iterfind(".//{*}txbxContent//*"))
    found = [
        _picture(each, archive, part)
        for each in drawing.iter("{*}blip", "{*}imagedata")
        if each not in of_text_boxes
    ]
    is_complete = found and next(drawing.iter(*_OTHER_SHAPES), None) is None
    return found if is_complete else [*found, element("missing")]


def _picture(markup: etree._Element, archive: Archive, part: str) -> Element:
    folder, name = posixpath.split(part)
    listed = f"{folder}/_rels/{name}.rels"
    keys = [value for attribute, value in markup.items() if attribute.endswith(("}embed", "}id"))]
    for each in parsed_xml(archive.read_part(listed)) if listed in archive else ():
        path = posixpath.normpath(posixpath.join("/", folder, each.get("Target", ""))).lstrip("/")
        if each.get("Id") in keys and path in archive:
            return element("packed_picture", content=archive.read_part(path), crop=_crop(markup))
    return element("missing")


def _crop(markup: etree._Element) -> list[float]:
    """Returns the shares that the author has cut off at the left, top, right and bottom."""
    if (edges := markup.getparent().find("{*}srcRect")) is not None:
        return [number_in(edges.get(side, "")) / _WHOLE for side in "ltrb"]
    sides = (markup.get(f"crop{side}", "") for side in ("left", "top", "right", "bottom"))
    return [number_in(each.removesuffix("f")) / 65_536 for each in sides]
