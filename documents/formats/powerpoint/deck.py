"""The parts of a presentation, which name each other in lists of relationships."""

import posixpath
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache, cached_property, partial

from lxml import etree

from documents.errors import ExtractionError
from documents.office import SLIDES_MAX, open_archive, parsed_xml

TRUE = frozenset({"1", "true"})
PLACEHOLDER = "*/{*}nvPr/{*}ph"
"""The path from a shape to its settings as a placeholder."""


def without_hidden_shapes(root: etree._Element) -> etree._Element:
    for names in root.findall(".//{*}spTree//{*}cNvPr[@hidden]"):
        if names.get("hidden") in TRUE:
            shape = names.getparent().getparent()
            shape.getparent().remove(shape)
    return root


class Deck:
    """Raises ArchiveError and ExtractionError."""

    def __init__(self, content: bytes) -> None:
        self.archive = open_archive(content)
        self.part = cache(partial(PackagePart, self))
        if not (main := self.part("").related("officeDocument")):
            raise ValueError("not a presentation")
        self.main = main

    def slides(self) -> Iterator[PackagePart]:
        listed = self.main.root.findall("{*}sldIdLst/*")
        if len(listed) > SLIDES_MAX:
            raise ExtractionError("TOO_MANY_SLIDES", max=SLIDES_MAX)
        return (self.main.named_by(each, "id") for each in listed)

    def shown_slides(self) -> Iterator[tuple[int, PackagePart]]:
        """Each with its number."""
        return (each for each in enumerate(self.slides(), 1) if not each[1].is_hidden)


@dataclass(eq=False)
class PackagePart:
    """One XML file in the zip archive of a presentation, such as a slide or its layout."""

    deck: Deck
    path: str

    @cached_property
    def root(self) -> etree._Element:
        """Its XML without hidden shapes, and with only the first of alternative contents."""
        root = parsed_xml(self.deck.archive.read_part(self.path))
        for choices in list(root.iter("{*}AlternateContent")):
            parent = choices.getparent()
            at = parent.index(choices)
            parent[at : at + 1] = [each for first in choices[:1] for each in first]
        return without_hidden_shapes(root)

    @property
    def is_hidden(self) -> bool:
        return self.root.get("show", "1") not in TRUE

    def shapes(self) -> list[etree._Element]:
        return list(self.root.iterfind("{*}cSld/{*}spTree/*"))

    def related(self, kind: str) -> PackagePart | None:
        """The first part of a kind such as "slideLayout"."""
        found = (each for each in self._relationships.values() if each.get("Type").endswith(f"/{kind}"))
        return next(map(self._target, found), None)

    def named_by(self, markup: etree._Element, attribute: str) -> PackagePart:
        """The part whose id is in that attribute, such as "r:id"."""
        (key,) = (value for name, value in markup.items() if name.endswith(f"}}{attribute}"))
        return self._target(self._relationships[key])

    @cached_property
    def _relationships(self) -> dict[str, etree._Element]:
        folder, name = posixpath.split(self.path)
        path = posixpath.join(folder, "_rels", f"{name}.rels")
        listed = parsed_xml(self.deck.archive.read_part(path)) if path in self.deck.archive else ()
        return {each.get("Id"): each for each in listed}

    def _target(self, relationship: etree._Element) -> PackagePart:
        path = posixpath.join("/", posixpath.dirname(self.path), relationship.get("Target"))
        return self.deck.part(posixpath.normpath(path).lstrip("/"))
