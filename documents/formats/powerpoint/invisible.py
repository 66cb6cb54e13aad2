"""Finds text that a slide does not show: beside it, covered, or in its background's colour."""

import colorsys
from collections.abc import Iterator
from functools import cache

from lxml import etree

from documents.formats.powerpoint.deck import PLACEHOLDER, TRUE, Deck, PackagePart
from documents.hidden.colours import POINTS_MIN, WHITE, Colour, colour_of, looks_alike
from documents.hidden.phrases import begins_answer
from documents.office import Span, covers, name_of

_FILLS = ("{*}noFill", "{*}solidFill", "{*}gradFill", "{*}blipFill", "{*}pattFill", "{*}highlight")
_INKS = (
    "{*}rPr/{*}noFill",
    "{*}rPr/{*}solidFill",
    "{*}rPr/{*}gradFill",
    "../../{*}lstStyle/*/*/{*}solidFill",
    "../../../{*}style/{*}fontRef",
)
"""The paths from a run to the colours of its text. The first that exists counts."""
_BOX = "{*}spPr/{*}prstGeom[@prst='rect']"
_USUAL_INK = etree.fromstring('<solidFill><schemeClr val="tx1"/></solidFill>')
_WHOLE = 100_000
"""100 per cent."""


def invisible_parts(deck: Deck) -> Iterator[str]:
    size = deck.main.root.find("{*}sldSz")
    frame = [] if size is None else [int(size.get(side)) for side in ("cx", "cy")]
    for _number, part in deck.shown_slides():
        slide = _Slide(part)
        for shape in part.root.iter("{*}sp", "{*}graphicFrame"):
            spans = zip(slide.spans(shape), frame, strict=False)
            is_beside = any(end < 0 or start > side for (start, end), side in spans)
            is_hidden = slide.is_still(shape) and (
                is_beside
                or (_has_text(shape) and slide.is_covered(shape))
                or (_has_answer(shape) and slide.is_under_picture(shape))
            )
            for paragraph in shape.iter("{*}p"):
                runs = (run for run in paragraph.iter("{*}r") if is_hidden or slide.is_invisible(run, shape))
                yield "".join(run.findtext("{*}t", "") for run in runs)


class _Slide:
    def __init__(self, part: PackagePart) -> None:
        layout = part.related("slideLayout")
        master = layout and layout.related("slideMaster")
        self._layers = [each.root for each in (part, layout, master) if each]
        self._theme = master and master.related("theme")
        self.spans = cache(self._spans)
        shapes = [list(layer.iter("{*}sp", "{*}pic", "{*}graphicFrame")) for layer in self._layers]
        # The placeholders of a layout are not drawn.
        design = [each for layer in shapes[:0:-1] for each in layer if each.find(PLACEHOLDER) is None]
        self._drawn = [*design, *shapes[0]]
        self._below = cache(lambda shape: list(self._fills_below(shape)))
        self._animated = {each.get("spid") for each in part.root.iter("{*}spTgt")}

    def is_still(self, shape: etree._Element) -> bool:
        """An animation can move a shape onto the slide, or show it before its cover."""
        groups = (shape, *shape.iterancestors("{*}grpSp"))
        return self._animated.isdisjoint(x.get("id") for each in groups for x in each.iterfind("*/{*}cNvPr"))

    def is_invisible(self, run: etree._Element, shape: etree._Element) -> bool:
        """A colour that a placeholder or a table inherits from the design is taken as visible."""
        if run.find("{*}rPr/{*}ln/{*}solidFill") is not None:
            return False
        is_plain = name_of(shape) == "sp" and shape.find(PLACEHOLDER) is None
        inks = [each for path in _INKS for each in run.iterfind(path)] + [_USUAL_INK] * is_plain
        sizes = [int(each.get("sz")) for each in run.iterfind("{*}rPr[@sz]")]
        if any(size < 100 * POINTS_MIN for size in sizes) or any(map(_is_clear, inks[:1])):
            return True
        papers = (each for each in self._fills_behind(run, shape) if not _is_clear(each))
        return bool(inks) and looks_alike(self._colour(inks[0]), next(map(self._colour, papers), WHITE))

    def is_covered(self, shape: etree._Element) -> bool:
        return any(
            not _is_clear(fill) and fill.find("*/{*}alpha") is None
            for other in self._drawn[self._drawn.index(shape) + 1 :]
            if other.find(_BOX) is not None and name_of(other) == "sp" and not _has_text(other)
            if covers(self.spans(other), self.spans(shape)) and self.is_still(other)
            for fill in self._fill(other)
        )

    def is_under_picture(self, shape: etree._Element) -> bool:
        """The picture may be transparent, so this alone proves nothing."""
        above = self._drawn[self._drawn.index(shape) + 1 :]
        pictures = (each for each in above if name_of(each) == "pic" and self.is_still(each))
        return any(covers(self.spans(each), self.spans(shape)) for each in pictures)

    def _fills_behind(self, run: etree._Element, shape: etree._Element) -> Iterator[etree._Element]:
        """The nearest first. A picture or a table stands for its own fill."""
        yield from run.iterfind("{*}rPr/{*}highlight")
        for cell in run.iterancestors("{*}tc"):
            own = [fill for each in cell.iterfind("{*}tcPr") for fill in each.iterchildren(*_FILLS)]
            yield from own or [shape] * _is_header(cell)
        yield from self._fill(shape)
        yield from self._below(shape)

    def _fills_below(self, shape: etree._Element) -> Iterator[etree._Element]:
        middle = [(start + end) / 2 for start, end in self.spans(shape)]
        for other in reversed(self._drawn[: self._drawn.index(shape)]) if middle else ():
            spans = self.spans(other)
            if spans and spans[0][0] <= middle[0] <= spans[0][1] and spans[1][0] <= middle[1] <= spans[1][1]:
                yield from self._fill(other) if name_of(other) == "sp" else [other]
        for layer in self._layers:
            yield from layer.iterfind("{*}cSld/{*}bg/{*}bgPr/*[1]")
            yield from layer.iterfind("{*}cSld/{*}bg/{*}bgRef")

    def _lineage(self, shape: etree._Element) -> Iterator[etree._Element]:
        """The shape, and the placeholders of the layout and the master whose settings it inherits."""
        yield shape
        own = shape.find(PLACEHOLDER)
        for layer, name in zip(self._layers[1:] if own is not None else (), ("idx", "type"), strict=False):
            for other in layer.iterfind(f".//{PLACEHOLDER}"):
                if other.get(name, "body") == own.get(name, "body"):
                    yield other.getparent().getparent().getparent()

    def _fill(self, shape: etree._Element) -> list[etree._Element]:
        for each in self._lineage(shape):
            own = [fill for settings in each.iterfind("{*}spPr") for fill in settings.iterchildren(*_FILLS)]
            own += [style for style in each.iterfind("{*}style/{*}fillRef") if style.get("idx") != "0"]
            if own:
                return own[:1]
        return []

    def _spans(self, shape: etree._Element) -> list[Span]:
        """Where it is on the slide, along both axes. Empty if that is not stated."""
        paths = ("{*}spPr/{*}xfrm", "{*}xfrm")
        place = next(
            (x for each in self._lineage(shape) for path in paths for x in each.iterfind(path)), None
        )
        groups = [x for each in shape.iterancestors("{*}grpSp") for x in each.iterfind("{*}grpSpPr/{*}xfrm")]
        return [] if place is None else [_span(place, groups, axis) for axis in "xy"]

    def _colour(self, fill: etree._Element) -> Colour | None:
        """None for a picture, a gradient, or a colour with effects."""
        if name_of(fill) not in {"solidFill", "highlight", "bgRef", "fillRef", "fontRef"} or not len(fill):
            return None
        named = given = fill[0]
        if name_of(given) == "schemeClr" and self._theme:
            maps = (each for root in self._layers for each in root.iter("{*}overrideClrMapping", "{*}clrMap"))
            name = next((each.get(given.get("val")) for each in maps), None) or given.get("val")
            named = next(self._theme.root.iterfind(f"{{*}}themeElements/{{*}}clrScheme/{{*}}{name}/*"), given)
        value = named.get("lastClr") or named.get("val", "")
        colour, effects = colour_of(f"#{value}") or colour_of(value), {name_of(each): each for each in given}
        if colour is None or effects.keys() - {"lumMod", "lumOff", "alpha"}:
            return None
        hue, light, saturation = colorsys.rgb_to_hls(*(part / 255 for part in colour))
        light = light * _share(effects.get("lumMod"), 1) + _share(effects.get("lumOff"), 0)
        return [255 * part for part in colorsys.hls_to_rgb(hue, min(light, 1), saturation)]


def _share(effect: etree._Element | None, default: float) -> float:
    value = "" if effect is None else effect.get("val", "")
    return float(value[:-1]) / 100 if value.endswith("%") else int(value) / _WHOLE if value else default


def _is_clear(fill: etree._Element) -> bool:
    return name_of(fill) == "noFill" or _share(fill.find("*/{*}alpha"), 1) < 0.05


def _has_text(shape: etree._Element) -> bool:
    return any((each.text or "").strip() for each in shape.iter("{*}t"))


def _has_answer(shape: etree._Element) -> bool:
    return any(begins_answer("".join(each.itertext())) for each in shape.iter("{*}p"))


def _is_header(cell: etree._Element) -> bool:
    """The styles of tables give such cells a strong colour."""
    row = cell.getparent()
    rows = row.getparent().findall("{*}tr")
    places = {"firstRow": row is rows[0], "lastRow": row is rows[-1], "firstCol": cell is row[0]}
    settings = row.getparent().iterfind("{*}tblPr")
    return any(each.get(name) in TRUE and is_there for each in settings for name, is_there in places.items())


def _span(place: etree._Element, groups: list[etree._Element], axis: str) -> Span:
    """Each group scales the positions of its shapes."""

    def stated(markup: etree._Element, start: str, size: str) -> tuple[float, float]:
        found = {name_of(each): float(each.get(axis) or each.get(f"c{axis}") or 0) for each in markup}
        return found.get(start, 0), found.get(size, 0)

    start, size = stated(place, "off", "ext")
    for group in groups:
        (outer, outer_size), (inner, inner_size) = (
            stated(group, "off", "ext"),
            stated(group, "chOff", "chExt"),
        )
        scale = outer_size / inner_size if inner_size else 1
        start, size = outer + (start - inner) * scale, size * scale
    return start, start + size
