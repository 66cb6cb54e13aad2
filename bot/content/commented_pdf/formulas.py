"""Typesets LaTeX as outlines, which need no font in the viewer.

The mathtext of matplotlib has neither matrices nor cases, and needs NumPy, which a worker does not load.
"""

import re
from dataclasses import dataclass
from functools import cache
from xml.etree.ElementTree import Element

from fontTools.pens.basePen import BasePen
from fontTools.svgLib.path import parse_path
from reportlab.lib.colors import toColor
from reportlab.pdfgen.canvas import FILL_NON_ZERO, Canvas
from ziamath.config import config
from ziamath.zmath import Latex

ENLARGEMENT = 1.15
"""The letters of the mathematical font are smaller than those of the text."""
HEIGHT_MAX = 400.0

_SPELLINGS = {
    r"\\([CNQRZ])(?![a-zA-Z])": r"\\mathbb{\1}",
    r"\\not ?=": r"\\neq ",
    r"\\binom\{": r"\\binom {",
    r"\\bmod(?![a-zA-Z])": r"\\;\\mathrm{mod}\\;",
}
"""The page understands the first form, and ziamath only the second."""

Point = tuple[float, float]

config.svg2 = False  # each glyph is then a path, and no reference to one


@dataclass(frozen=True, slots=True)
class Formula:
    drawing: Element
    scale: float
    left: float
    width: float
    ascent: float
    descent: float

    def draw(self, canvas: Canvas, left: float, baseline: float) -> None:
        canvas.saveState()
        canvas.transform(self.scale, 0, 0, -self.scale, left - self.left, baseline)
        for shape in self.drawing.iter():
            pen = _Pen(canvas)
            # A binomial has a bar without height, for which a PDF would draw a thin line.
            if shape.tag == "rect" and float(shape.get("height", 0)):
                pen.path.rect(*(float(shape.get(name, 0)) for name in ("x", "y", "width", "height")))
            elif outline := shape.get("d"):
                parse_path(outline, pen)
            else:
                continue
            fill, stroke = shape.get("fill", "black"), shape.get("stroke", "none")
            canvas.setFillColor(_colour(fill))
            canvas.setStrokeColor(_colour(stroke))
            canvas.setLineWidth(float(shape.get("stroke-width", 1)))
            canvas.drawPath(pen.path, stroke != "none", fill != "none", FILL_NON_ZERO)
        canvas.restoreState()


def _colour(name: str) -> object:
    return toColor(name if name.removeprefix("#").isalnum() else "black", toColor("black"))


@cache
def typeset(source: str, size: float, width_max: float) -> Formula | None:
    """`source` has its dollars. Returns None if it has an error, or a command or a letter that is unknown."""
    latex = source.strip("$")
    for pattern, spelling in _SPELLINGS.items():
        latex = re.sub(pattern, spelling, latex)
    try:
        math = Latex(latex, size * ENLARGEMENT, inline=not source.startswith("$$"))
        words = [each.strip() for each in math.mathml.itertext()]
        if any(each.startswith("\\") and each[1:] for each in words):
            return None
        if not all(math.font.glyphindex(each) for each in "".join(words) if each.isalpha()):
            return None
        drawing = math.svgxml()
        left, top, width, height = map(float, drawing.attrib["viewBox"].split())
        scale = min(1, width_max / width, HEIGHT_MAX / height)
    except Exception:  # the libraries fail in many ways on what they cannot parse
        return None
    return Formula(drawing, scale, *(scale * each for each in (left, width, -top, height + top)))


class _Pen(BasePen):  # type: ignore[misc]
    def __init__(self, canvas: Canvas) -> None:
        super().__init__()
        self.path = canvas.beginPath()

    def _moveTo(self, point: Point) -> None:  # noqa: N802
        self.path.moveTo(*point)

    def _lineTo(self, point: Point) -> None:  # noqa: N802
        self.path.lineTo(*point)

    def _curveToOne(self, first: Point, second: Point, end: Point) -> None:  # noqa: N802
        self.path.curveTo(*first, *second, *end)
