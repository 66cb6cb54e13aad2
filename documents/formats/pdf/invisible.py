"""Finds words and pictures that are in a PDF but not on its pages: white, tiny, covered by a box, or cut off.

Drawing every page would take too long. So colours and positions give the suspects, and their page is drawn
with and without them.
"""

from __future__ import annotations

import ctypes
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import pairwise
from typing import Any, NamedTuple

from PIL import Image, ImageChops, ImageFilter, ImageOps
from pypdfium2 import PdfDocument, PdfImage, PdfiumError, PdfMatrix, PdfPage, PdfTextPage, raw

from documents.formats.pdf.runs import text_object
from documents.formats.pdf.shapes import FORMS_DEEP_MAX, Box, annotations_on
from documents.hidden.colours import BLACK, CONTRAST_MIN, POINTS_MIN, WHITE, Colour, looks_alike
from documents.hidden.findings import Unseen

SIDE_PIXELS = 800
INK_SHARE_MIN = 0.05
"""A visible word changes at least this share of its box. A white one can still cut the line of a blank."""
AREA_POINTS_MIN = 5
"""A narrower shape is a rule, which neither covers text nor is its background."""
SCAN_SHARE = 0.7
"""A picture of this share of the page can be a scan, whose recognised text is invisible on purpose."""
CROPPED_SHARE = 0.05
"""A picture that loses less of its area has lost only a border."""
EDGE_MIN = 128
"""Writing has edges of this strength, of 255. Shadows and gradients do not."""
LOST_PIXELS_MIN = 4
"""Covered writing is at least so wide and high. A covered line is not."""
BOX_SHARE = 0.8
"""A box fills this share of its bounds, also with round corners. An arrow does not."""
RECTANGLE_POINTS = 5
FAR_POINTS = 1000
"""Beamer moves the later steps of a slide further from the page than this."""
MARGIN_SHARE = 0.1
LINE_LETTERS_MIN = 4
"""A shorter line is on another page by chance."""


class _Object(NamedTuple):
    handle: Any
    place: int
    """Later objects cover earlier ones."""
    box: Box
    frame: Box
    """What its page and its clipping leave visible."""
    colour: Colour | None
    """None for a picture, and for text without ink."""
    outer: PdfMatrix | None = None
    """The transformation of the forms around an area."""


class _Word(NamedTuple):
    text: str
    line: str
    """Without blanks."""
    is_white: bool


def invisible_parts(content: bytes) -> Iterator[Unseen | str]:
    """Slides that appear step by step cover a line that another page shows, or move it off the page."""
    found, is_dark, is_cropped = {}, False, False
    for number, page in pages_of(content):
        texts, areas, has_lost_drawing = _objects(page)
        is_cropped = is_cropped or has_lost_drawing or _hides_pictures(page, texts, areas)
        # Pictures are slow to draw. One page shows whether white is the design's colour for text on them.
        is_white = 2 * sum(looks_alike(each.colour, WHITE) for each in texts) > len(texts)
        of_pictures, size = BLACK if is_white and is_dark else WHITE, _size(page.get_bbox())
        suspects = [each for each in texts if _is_suspect(each, areas, of_pictures, size)]
        found[number] = list(_without_effect(page, number + 1, suspects)) if suspects else []
        is_dark |= is_white and bool(suspects) and not found[number]
    words = [word for own in found.values() for word in own]
    unshown = {word.line for word in words}
    for number, page in pages_of(content) if words else ():
        text, hidden = "".join(page.get_textpage().get_text_range().split()), {w.line for w in found[number]}
        shown = {line for line in unshown if len(line) >= LINE_LETTERS_MIN and line in text}
        unshown -= {line for line in shown if not any(line in each for each in hidden)}
    yield from [Unseen.CROPPED] * is_cropped
    yield from (word.text for word in words if word.is_white or word.line in unshown)


def text_by_index(characters: PdfTextPage) -> str:
    """Returns a text in which each character has the same index as in PDFium."""
    codes = (raw.FPDFText_GetUnicode(characters.raw, at) for at in range(characters.count_chars()))
    return "".join(chr(code) if 0 < code < 0xD800 or 0xE000 <= code < 0xF900 else " " for code in codes)


def pages_of(content: bytes) -> Iterator[tuple[int, PdfPage]]:
    """A page that cannot be opened shows nothing and hides nothing."""
    with suppress(PdfiumError):
        document = PdfDocument(content)
        for index in range(len(document)):
            with suppress(PdfiumError):
                yield index, (page := document[index])
                page.close()


def _objects(page: PdfPage) -> tuple[list[_Object], list[_Object], bool]:
    """Returns the texts, the opaque areas with the topmost first, and whether a drawing was cropped away.
    A plot can have 100,000 small objects."""
    cropped: list[Box] = []
    texts: list[_Object] = []
    areas: list[_Object] = []
    x0, y0, x1, y1 = (ctypes.c_float() for _ in range(4))
    red, green, blue, alpha = (ctypes.c_uint() for _ in range(4))
    fill, stroke, own = ctypes.c_int(), ctypes.c_int(), raw.FS_MATRIX()

    def add(handle: Any, outer: PdfMatrix | None, frame: Box, depth: int) -> None:
        kind = raw.FPDFPageObj_GetType(handle)
        is_text, is_path = kind == raw.FPDF_PAGEOBJ_TEXT, kind == raw.FPDF_PAGEOBJ_PATH
        if kind == raw.FPDF_PAGEOBJ_FORM and depth and raw.FPDFPageObj_GetMatrix(handle, own):
            inner, frame = (
                PdfMatrix.from_raw(own).multiply(outer or PdfMatrix()),
                _clipped(handle, outer, frame),
            )
            count, before = raw.FPDFFormObj_CountObjects(handle), len(cropped)
            for at in range(count):
                add(raw.FPDFFormObj_GetObject(handle, at), inner, frame, depth - 1)
            if count == 1 and raw.FPDFPageObj_GetType(raw.FPDFFormObj_GetObject(handle, 0)) != kind:
                del cropped[before:]  # it is a plot's marker
            return
        raw.FPDFPageObj_GetBounds(handle, x0, y0, x1, y1)
        box = x0.value, y0.value, x1.value, y1.value
        left, bottom, right, top = box = outer.on_rect(*box) if outer else box
        if min(right - left, top - bottom) <= (0 if is_text else AREA_POINTS_MIN):
            return
        if is_path and raw.FPDFPath_GetDrawMode(handle, fill, stroke):
            # Its own clipping does not count, because every plot cuts its data off at the axes.
            if not _size(_common(box, frame)) and (
                stroke or raw.FPDFPath_CountSegments(handle) > RECTANGLE_POINTS
            ):
                cropped.append(box)
            if not fill:
                return
        has_colour = (is_text or is_path) and raw.FPDFPageObj_GetFillColor(handle, red, green, blue, alpha)
        colour, place = (red.value, green.value, blue.value) if has_colour else None, len(texts) + len(areas)
        if is_text:
            has_ink = alpha and raw.FPDFTextObj_GetTextRenderMode(handle) != raw.FPDF_TEXTRENDERMODE_INVISIBLE
            texts.append(
                _Object(handle, place, box, _clipped(handle, outer, frame), colour if has_ink else None)
            )
        elif not has_colour or alpha.value == 255:
            areas.append(
                _Object(
                    handle, place, box, frame if is_path else _clipped(handle, outer, frame), colour, outer
                )
            )

    frame = page.get_bbox()
    for at in range(raw.FPDFPage_CountObjects(page.raw)):
        add(raw.FPDFPage_GetObject(page.raw, at), None, frame, FORMS_DEEP_MAX)
    for box in annotations_on(page):
        areas.append(_Object(None, len(texts) + len(areas), box, frame, BLACK))
    near = frame[0] - FAR_POINTS, frame[1] - FAR_POINTS, frame[2] + FAR_POINTS, frame[3] + FAR_POINTS
    return texts, areas[::-1], any(_size(_common(each, near)) for each in cropped)


def _clipped(handle: Any, outer: PdfMatrix | None, frame: Box) -> Box:
    clip = raw.FPDFPageObj_GetClipPath(handle)
    for path in range(raw.FPDFClipPath_CountPaths(clip)):
        segments = range(raw.FPDFClipPath_CountPathSegments(clip, path))
        if points := _points(raw.FPDFClipPath_GetPathSegment(clip, path, at) for at in segments):
            box = _around(points)
            frame = _common(frame, outer.on_rect(*box) if outer else box)
    return frame


def _points(segments: Iterable[Any]) -> list[tuple[float, float]]:
    x, y = ctypes.c_float(), ctypes.c_float()
    return [(x.value, y.value) for each in segments if raw.FPDFPathSegment_GetPoint(each, x, y)]


def _around(points: Iterable[tuple[float, float]]) -> Box:
    xs, ys = zip(*points, strict=True)
    return min(xs), min(ys), max(xs), max(ys)


def _common(one: Box, other: Box) -> Box:
    return max(one[0], other[0]), max(one[1], other[1]), min(one[2], other[2]), min(one[3], other[3])


def _size(box: Box) -> float:
    return max(0, box[2] - box[0]) * max(0, box[3] - box[1])


def _hides_pictures(page: PdfPage, texts: Sequence[_Object], areas: Sequence[_Object]) -> bool:
    """Whether a picture has lost more than a thin or blank part, by cropping or under a blank box."""
    boxes = [each for each in areas if each.colour]
    covers: dict[int, _Object] = {}
    for area in areas:
        if area.colour or raw.FPDFPageObj_GetType(area.handle) != raw.FPDF_PAGEOBJ_IMAGE:
            continue
        is_cropped = _size(_common(area.box, area.frame)) < (1 - CROPPED_SHARE) * _size(area.box)
        if is_cropped and _loses_edges(page, area):
            return True
        covers |= {
            each.place: each
            for each in boxes
            if each.place > area.place and _size(_common(each.box, area.box))
        }
    blank = [each for each in covers.values() if _is_blank_box(each, texts)]
    return bool(blank) and _cover_edges(page, blank)


def _cover_edges(page: PdfPage, covers: Sequence[_Object]) -> bool:
    """Draws the page without and with them, because a highlight or an empty form field hides nothing."""

    def edges(*, is_covered: bool) -> Image.Image:
        for each in covers:
            raw.FPDFPageObj_SetIsActive(each.handle, is_covered)
        bitmap = page.render(SIDE_PIXELS / max(page.get_size()), draw_annots=is_covered)
        return ImageOps.crop(bitmap.to_pil().convert("L").filter(ImageFilter.FIND_EDGES), 1)

    bare, shown = edges(is_covered=False), edges(is_covered=True)
    is_flat = shown.point(lambda strength: 0 if strength else 255)
    lost = ImageChops.darker(bare, is_flat).point(lambda strength: strength >= EDGE_MIN)
    return min(map(sum, lost.getprojection())) >= LOST_PIXELS_MIN


def _is_blank_box(area: _Object, texts: Sequence[_Object]) -> bool:
    """With text on it, a box is a label. An annotation has no points."""
    segments = range(raw.FPDFPath_CountSegments(area.handle))
    points = _points(raw.FPDFPath_GetPathSegment(area.handle, at) for at in segments)
    filled = abs(sum(x0 * y1 - x1 * y0 for (x0, y0), (x1, y1) in pairwise(points + points[:1]))) / 2
    is_box = len(points) in {0, RECTANGLE_POINTS} or filled >= BOX_SHARE * _size(_around(points))
    return is_box and not any(
        each.place > area.place and _size(_common(each.box, area.box)) for each in texts
    )


def _loses_edges(page: PdfPage, area: _Object) -> bool:
    picture = PdfImage(area.handle, page=page, pdf=page.pdf)
    matrix = picture.get_matrix().multiply(area.outer or PdfMatrix())
    try:
        edges = picture.get_bitmap().to_pil().convert("L").filter(ImageFilter.FIND_EDGES)
    except PdfiumError:
        return True
    if matrix.a <= 0 or matrix.b:
        return _has_edges(edges)  # it is turned or mirrored, so any edge may be in the lost part
    if edges.getbbox() is None:
        return bool(min(edges.size) > 4)  # it is all black, so its mask has the content
    edges = ImageOps.flip(edges) if matrix.d < 0 else edges
    left, bottom, right, top = area.box
    across, down = edges.width / (right - left), edges.height / (top - bottom)
    x0, y0, x1, y1 = kept = _common(area.box, area.frame)
    if _size(kept):
        corner = int((x0 - left) * across), int((top - y1) * down)
        edges.paste(0, (*corner, int((x1 - left) * across) + 1, int((top - y0) * down) + 1))
    return _has_edges(edges)


def _has_edges(edges: Image.Image) -> bool:
    """Ignores the outermost pixels, which the filter does not change."""
    return min(edges.size) > 4 and any(ImageOps.crop(edges, 2).histogram()[EDGE_MIN:])


def _is_tiny(text: _Object) -> bool:
    left, bottom, right, top = text.box
    return top - bottom < POINTS_MIN / 2 and right - left > top - bottom


def _is_suspect(text: _Object, areas: Sequence[_Object], of_pictures: Colour, page_size: float) -> bool:
    left, bottom, right, top = text.box
    y, margin, frame = (bottom + top) / 2, min(AREA_POINTS_MIN, right - left) / 2, text.frame
    left, right = left + margin, right - margin
    # A line that is only too long for its page hides nothing on purpose.
    if _is_tiny(text) or not (frame[0] <= left <= frame[2] and frame[1] < y < frame[3]):
        return True
    for area in areas:
        if area.box[1] < y < area.box[3] and area.box[0] < right and left < area.box[2]:
            if text.colour is None or area.place > text.place:
                return bool(area.colour) or _size(area.box) < SCAN_SHARE * page_size
            if looks_alike(text.colour, area.colour or of_pictures):
                return True
            if area.box[0] <= left and right <= area.box[2]:
                return False
    return text.colour is None or looks_alike(text.colour, WHITE)


def _without_effect(page: PdfPage, number: int, suspects: Sequence[_Object]) -> Iterator[_Word]:
    """Their words that do not change the picture of the page."""
    characters, owners = (
        page.get_textpage(),
        {ctypes.addressof(each.handle.contents): each for each in suspects},
    )
    text = text_by_index(characters)
    is_changed = _changes(page, suspects)
    for line in re.finditer(r"[^\r\n]+", text):
        for word in re.finditer(r"[^\W_]+|[*✓✔]", line[0]):
            places = range(line.start() + word.start(), line.start() + word.end())
            own = {at: owner for at in places if (owner := owners.get(text_object(characters.raw, at)))}
            if not own:
                continue
            box = _around(
                corner for each in map(characters.get_charbox, own) for corner in (each[:2], each[2:])
            )
            # A title slide often hides its number.
            is_page_number = word[0] == str(number) and box[3] < MARGIN_SHARE * page.get_height()
            # A box can also cover only the end of a word or number.
            is_seen = is_changed(box) and is_changed(characters.get_charbox(max(own)))
            if not is_page_number and ((_is_tiny(own[min(own)]) and word[0].isalnum()) or not is_seen):
                is_white = looks_alike(own[min(own)].colour, WHITE)
                yield _Word("".join(text[at] for at in own), "".join(line[0].split()), is_white)


def _changes(page: PdfPage, suspects: Sequence[_Object]) -> Callable[[Box], bool]:
    """Returns whether a box of the page looks different without the suspects."""
    scale = SIDE_PIXELS / max(page.get_size())
    bitmap = page.render(scale)
    for each in suspects:
        raw.FPDFTextObj_SetTextRenderMode(each.handle, raw.FPDF_TEXTRENDERMODE_INVISIBLE)
    changes = ImageChops.difference(bitmap.to_pil(), page.render(scale).to_pil()).convert("L")
    to_pixels = bitmap.get_posconv(page).to_bitmap

    def is_changed(box: Box) -> bool:
        left, top, right, bottom = _around([to_pixels(*box[:2]), to_pixels(*box[2:])])
        pixels = _common((left, top, right + 1, bottom + 1), (0, 0, *changes.size))
        counts = changes.crop(pixels).histogram() if _size(pixels) else []
        return sum(counts[CONTRAST_MIN // 2 :]) > INK_SHARE_MIN * sum(counts)

    return is_changed
