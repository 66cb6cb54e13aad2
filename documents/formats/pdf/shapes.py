"""Finds rules and dots among the drawings of a page. Positions are those of the file."""

import ctypes
from collections.abc import Iterator
from itertools import islice, pairwise
from typing import Any

from pypdfium2 import PdfMatrix, PdfPage, raw

from documents.formats.pdf.layout import Rule

RULE_WIDTH_MAX = 3.2
BAR_WIDTH_MAX = 2.0
DOT_MIN, DOT_MAX = 2.0, 14.0
OBJECTS_MAX = 20_000
SEGMENTS_MAX = 4_000
"""More segments in the paths of a page are a drawing."""
FORMS_DEEP_MAX = 4

Box = tuple[float, float, float, float]
_Shape = tuple[Any, PdfMatrix]
"""An object of PDFium, and the transformation of the forms around it."""


def rules_and_dots(page: PdfPage) -> tuple[list[Box], list[Box]]:
    others = (each for each in _objects_of(page) if raw.FPDFPageObj_GetType(each[0]) != raw.FPDF_PAGEOBJ_TEXT)
    shapes = list(islice(others, OBJECTS_MAX))
    return list(_rules(shapes)), list(_dots(shapes))


def marks_on(page: PdfPage) -> Iterator[Box]:
    """Yields the boxes of drawings and annotations, which can underline or highlight a text."""
    sides = [ctypes.c_float() for _ in range(4)]
    for each, outer in islice(_objects_of(page), OBJECTS_MAX):
        if raw.FPDFPageObj_GetType(each) == raw.FPDF_PAGEOBJ_PATH and raw.FPDFPageObj_GetBounds(each, *sides):
            yield outer.on_rect(*(side.value for side in sides))
    yield from annotations_on(page)


def annotations_on(page: PdfPage) -> Iterator[Box]:
    """Leaves out links."""
    for at in range(raw.FPDFPage_GetAnnotCount(page)):
        note, box = raw.FPDFPage_GetAnnot(page, at), raw.FS_RECTF()
        if raw.FPDFAnnot_GetSubtype(note) != raw.FPDF_ANNOT_LINK and raw.FPDFAnnot_GetRect(note, box):
            xs, ys = (box.left, box.right), (box.bottom, box.top)
            yield min(xs), min(ys), max(xs), max(ys)
        raw.FPDFPage_CloseAnnot(note)


def drawing_order(page: PdfPage) -> tuple[dict[int, int], list[tuple[int, Rule]]]:
    """The place of each text object among all objects, by its address, and the thin horizontal rules with
    their places. PDFium's text has another order. The heights of these rules grow downwards."""
    places, rules = {}, []
    sides = [ctypes.c_float() for _ in range(4)]
    for place, (each, outer) in enumerate(_objects_of(page)):
        kind = raw.FPDFPageObj_GetType(each)
        if kind == raw.FPDF_PAGEOBJ_TEXT:
            places[ctypes.addressof(each.contents)] = place
        elif (
            kind != raw.FPDF_PAGEOBJ_FORM and place < OBJECTS_MAX and raw.FPDFPageObj_GetBounds(each, *sides)
        ):
            x0, y0, x1, y1 = box = outer.on_rect(*(side.value for side in sides))
            if y1 - y0 < BAR_WIDTH_MAX < x1 - x0:
                # The bounds of a stroke exceed its ends. A rule can also be a picture.
                x0, y0, x1, y1 = next(_rules([(each, outer)]), box)
                rules.append((place, Rule(-(y0 + y1) / 2, x0, x1)))
    return places, rules


def _objects_of(page: PdfPage) -> Iterator[_Shape]:
    objects = (raw.FPDFPage_GetObject(page.raw, at) for at in range(raw.FPDFPage_CountObjects(page.raw)))
    return _shapes(objects, PdfMatrix(), FORMS_DEEP_MAX)


def _dots(shapes: list[_Shape]) -> Iterator[Box]:
    """The boxes of small round or square shapes and pictures."""
    sides = [ctypes.c_float() for _ in range(4)]
    for shape, outer in shapes:
        if raw.FPDFPageObj_GetBounds(shape, *sides):
            x0, y0, x1, y1 = outer.on_rect(*(side.value for side in sides))
            short, long = sorted((x1 - x0, y1 - y0))
            if short > DOT_MIN and long < min(DOT_MAX, 1.5 * short):
                yield x0, y0, x1, y1


def _rules(shapes: list[_Shape]) -> Iterator[Box]:
    """The boxes of thin shapes and of straight strokes."""
    segments_left = SEGMENTS_MAX
    fill, stroke = ctypes.c_int(), ctypes.c_int()
    own = raw.FS_MATRIX()
    for path, outer in shapes:
        if raw.FPDFPageObj_GetType(path) != raw.FPDF_PAGEOBJ_PATH or not raw.FPDFPageObj_GetMatrix(path, own):
            continue
        matrix = PdfMatrix.from_raw(own).multiply(outer)
        segments_left -= raw.FPDFPath_CountSegments(path)
        if segments_left < 0:
            return
        raw.FPDFPath_GetDrawMode(path, fill, stroke)
        for points in _outlines(path, matrix):
            for shape in pairwise(points) if stroke.value else [points]:
                xs, ys = zip(*shape, strict=True)
                thin, long = sorted((max(xs) - min(xs), max(ys) - min(ys)))
                if thin <= RULE_WIDTH_MAX < long:
                    yield min(xs), min(ys), max(xs), max(ys)


def _shapes(objects: Iterator[Any], outer: PdfMatrix, depth: int) -> Iterator[_Shape]:
    """The objects, and those inside them."""
    own = raw.FS_MATRIX()
    for each in objects:
        kind = raw.FPDFPageObj_GetType(each)
        yield each, outer
        if kind == raw.FPDF_PAGEOBJ_FORM and depth and raw.FPDFPageObj_GetMatrix(each, own):
            inner = (raw.FPDFFormObj_GetObject(each, at) for at in range(raw.FPDFFormObj_CountObjects(each)))
            yield from _shapes(inner, PdfMatrix.from_raw(own).multiply(outer), depth - 1)


def _outlines(path: Any, matrix: PdfMatrix) -> list[list[tuple[float, float]]]:
    """The corners of each part of a path. A curve ends a part."""
    x, y = ctypes.c_float(), ctypes.c_float()
    parts: list[list[tuple[float, float]]] = []
    for at in range(raw.FPDFPath_CountSegments(path)):
        segment = raw.FPDFPath_GetPathSegment(path, at)
        raw.FPDFPathSegment_GetPoint(segment, x, y)
        if not parts or raw.FPDFPathSegment_GetType(segment) != raw.FPDF_SEGMENT_LINETO:
            parts.append([])
        parts[-1].append(matrix.on_point(x.value, y.value))
    return parts
