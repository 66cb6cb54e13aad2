"""Finds words that a PDF does not show: white, tiny, covered, cropped away, or beside the page.

Drawing every page would take too long. So colours and positions give the suspects, and only their pages are
drawn. The text layer of a scan and overlapping shapes leave no blank place.

Ordinary documents lose text too: a figure is cut out of a paper, a list runs over the edge of its slide,
and an animation lays a picture over it. Such text counts only with a label such as "Solution:".
"""

import ctypes
import math
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from enum import Enum, auto
from functools import cache, partial
from typing import Any, NamedTuple

from PIL import Image, ImageChops
from pypdfium2 import PdfDocument, PdfiumError, PdfMatrix, PdfPage, PdfTextPage, raw

from documents.formats.pdf.runs import text_object
from documents.formats.pdf.shapes import FORMS_DEEP_MAX, Box, annotations_on
from documents.hidden.colours import BLACK, CONTRAST_MIN, POINTS_MIN, WHITE, Colour, looks_alike
from documents.hidden.findings import Unseen
from documents.hidden.phrases import begins_answer

SIDE_PIXELS = 800
EDGE_SHARE_MIN = 0.05
"""A visible word has edges in this share of its box. A white one can still cut the line of a blank."""
AREA_POINTS_MIN = 5
"""A narrower shape is a rule, which neither covers text nor is its background."""
MARGIN_SHARE = 0.1
"""A design often hides the page number in this share of the page."""
LINE_LETTERS_MIN = 4
"""A shorter line is on another page by chance."""
OVERFLOW_POINTS = 25
"""Text so near to the edge of its page has run over it."""
SCAN_SHARE_MIN = 0.5
"""A picture that takes this share of the page is a scan, which may have its text below it."""
ALPHA_MIN = 13
"""Text with a lower opacity, of 255, has no ink."""
_WITHOUT_INK = frozenset({raw.FPDF_TEXTRENDERMODE_INVISIBLE, raw.FPDF_TEXTRENDERMODE_CLIP})
_NOTES = frozenset(
    {
        raw.FPDF_ANNOT_TEXT,
        raw.FPDF_ANNOT_HIGHLIGHT,
        raw.FPDF_ANNOT_UNDERLINE,
        raw.FPDF_ANNOT_STRIKEOUT,
        raw.FPDF_ANNOT_CARET,
    }
)
"""The annotations whose text appears only after a click."""
_EMPTY_TEXT_BYTES = 2


class _Object(NamedTuple):
    handle: Any
    place: int
    """Later objects cover earlier ones."""
    box: Box
    colour: Colour | None
    """None for a picture, and for text without ink."""
    is_clipped: bool = False
    """It is outside the frame of its figure."""


class _Layout(NamedTuple):
    texts: list[_Object]
    areas: list[_Object]
    """The opaque ones, with the topmost first."""
    cut: list[_Object]
    """The texts outside the page or their frame, with their whole boxes."""


class _Reason(Enum):
    FAINT = auto()
    """It is hidden if its place is blank."""
    REMOVED = auto()
    """It is certainly hidden."""
    LOST = auto()
    """It is certainly hidden, but probably by the layout."""


class _Word(NamedTuple):
    text: str
    reason: _Reason
    has_ink: bool


class _Line(NamedTuple):
    hidden: str
    whole: str
    """Without blanks."""


def invisible_parts(content: bytes) -> Iterator[Unseen | str]:
    """Slides that appear step by step hide a line that another page shows."""
    found, is_dark = {}, False
    for number, page in pages_of(content):
        yield from _notes(page)
        texts, areas, cut = _layout(page)
        # Pictures are slow to draw. One page shows whether white is the design's colour for text on them.
        is_white = 2 * sum(looks_alike(each.colour, WHITE) for each in texts) > len(texts)
        of_pictures = BLACK if is_white and is_dark else WHITE
        faint = [each for each in texts if _is_suspect(each, texts, areas, of_pictures)]
        suspects = [(each, _Reason.FAINT) for each in faint]
        suspects += [*_under_pictures(page, texts, areas), *_cut_away(page, texts, cut)]
        found[number] = list(_hidden_lines(page, number + 1, suspects)) if suspects else []
        is_dark |= is_white and bool(faint) and not found[number]
    lines = [line for own in found.values() for line in own]
    unshown = {line.whole for line in lines}
    for number, page in pages_of(content) if lines else ():
        text = "".join(page.get_textpage().get_text_range().split())
        shown = {line for line in unshown if len(line) >= LINE_LETTERS_MIN and line in text}
        unshown -= {line for line in shown if not any(line in each.whole for each in found[number])}
    yield from (line.hidden for line in lines if line.whole in unshown)


def _cut_away(
    page: PdfPage, kept: Sequence[_Object], cut: Sequence[_Object]
) -> Iterator[tuple[_Object, _Reason]]:
    """Somebody has cropped the page or moved the text away, unless a frame cuts it or the page overflows."""
    paper = page.get_mediabox(fallback_ok=False) or page.get_bbox()  # PDFium gives no inherited box
    left, bottom, right, top = paper
    near = left - OVERFLOW_POINTS, bottom - OVERFLOW_POINTS, right + OVERFLOW_POINTS, top + OVERFLOW_POINTS
    reaches_edge = any(each.box[2] >= right or each.box[1] <= bottom for each in kept)
    is_near = any(_size(_common(each.box, near)) for each in cut if not _is_within(each.box, paper))
    for text in cut:
        is_below_slide = _is_slide(page) and left <= text.box[0] <= right and text.box[1] < bottom
        has_overflown = (reaches_edge or is_near or is_below_slide) and not _is_within(text.box, paper)
        yield text, _Reason.LOST if text.is_clipped or has_overflown else _Reason.REMOVED


def _is_slide(page: PdfPage) -> bool:
    return bool(page.get_width() > page.get_height())


def _under_pictures(
    page: PdfPage, texts: Sequence[_Object], areas: Sequence[_Object]
) -> Iterator[tuple[_Object, _Reason]]:
    """A picture can be transparent, so the page is drawn with and without the text."""
    largest = SCAN_SHARE_MIN * _size(page.get_bbox())
    pictures = [each for each in areas if each.colour is None and _size(each.box) < largest]
    covered = [
        text
        for text in texts
        if text.colour
        and any(each.place > text.place and _is_within(text.box, each.box) for each in pictures)
    ]
    if not covered:
        return
    whole, to_pixels = _drawn(page)
    for text in covered:
        raw.FPDFPageObj_SetIsActive(text.handle, False)
    changes = ImageChops.difference(whole, _drawn(page)[0]).convert("L")
    for text in covered:
        raw.FPDFPageObj_SetIsActive(text.handle, True)
        if _is_even(changes, to_pixels(text.box)):
            yield text, _Reason.LOST if _is_slide(page) else _Reason.REMOVED


def _notes(page: PdfPage) -> Iterator[Unseen]:
    for at in range(raw.FPDFPage_GetAnnotCount(page)):
        note = raw.FPDFPage_GetAnnot(page, at)
        has_text = raw.FPDFAnnot_GetStringValue(note, b"Contents", None, 0) > _EMPTY_TEXT_BYTES
        if has_text and raw.FPDFAnnot_GetSubtype(note) in _NOTES:
            yield Unseen.COMMENTS
        raw.FPDFPage_CloseAnnot(note)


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


def _layout(page: PdfPage) -> _Layout:
    """A plot can have 100,000 small objects."""
    texts: list[_Object] = []
    areas: list[_Object] = []
    cut: list[_Object] = []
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
            for at in range(raw.FPDFFormObj_CountObjects(handle)):
                add(raw.FPDFFormObj_GetObject(handle, at), inner, frame, depth - 1)
            return
        raw.FPDFPageObj_GetBounds(handle, x0, y0, x1, y1)
        box = x0.value, y0.value, x1.value, y1.value
        left, bottom, right, top = box = outer.on_rect(*box) if outer else box
        if min(right - left, top - bottom) <= (0 if is_text else AREA_POINTS_MIN):
            return
        if is_path and raw.FPDFPath_GetDrawMode(handle, fill, stroke) and not fill:
            return
        has_colour = (is_text or is_path) and raw.FPDFPageObj_GetFillColor(handle, red, green, blue, alpha)
        colour, place = (red.value, green.value, blue.value) if has_colour else None, len(texts) + len(areas)
        if is_text:
            has_ink = (
                alpha.value >= ALPHA_MIN and raw.FPDFTextObj_GetTextRenderMode(handle) not in _WITHOUT_INK
            )
            framed = _common(box, _clipped(handle, outer, frame))
            if _size(kept := _common(framed, shown)) > _size(box) / 2:
                texts.append(_Object(handle, place, kept, colour if has_ink else None))
            else:
                cut.append(_Object(handle, place, box, colour, is_clipped=_size(framed) <= _size(box) / 2))
        elif not has_colour or alpha.value == 255:
            areas.append(_Object(handle, place, box, colour))

    shown, frame = page.get_bbox(), (-math.inf, -math.inf, math.inf, math.inf)
    for at in range(raw.FPDFPage_CountObjects(page.raw)):
        add(raw.FPDFPage_GetObject(page.raw, at), None, frame, FORMS_DEEP_MAX)
    for box in annotations_on(page):
        areas.append(_Object(None, len(texts) + len(areas), box, BLACK))
    return _Layout(texts, areas[::-1], cut)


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


def _is_within(inner: Box, outer: Box) -> bool:
    """Whether most of the inner box is in the outer one."""
    return _size(_common(inner, outer)) > _size(inner) / 2


def _is_tiny(text: _Object) -> bool:
    left, bottom, right, top = text.box
    return top - bottom < POINTS_MIN / 2 and right - left > top - bottom


def _is_suspect(
    text: _Object, texts: Sequence[_Object], areas: Sequence[_Object], of_pictures: Colour
) -> bool:
    left, bottom, right, top = text.box
    y, margin = (bottom + top) / 2, min(AREA_POINTS_MIN, right - left) / 2
    left, right = left + margin, right - margin
    for area in areas:
        if area.box[1] < y < area.box[3] and area.box[0] < right and left < area.box[2]:
            if area.place > text.place:
                # A picture or a box with text on it is there to be seen, not to hide.
                later = (each for each in reversed(texts) if each.place > area.place)
                return bool(area.colour) and not any(_size(_common(each.box, area.box)) for each in later)
            if text.colour is None:
                return bool(area.colour)
            if looks_alike(text.colour, area.colour or of_pictures):
                return True
            if area.box[0] <= left and right <= area.box[2]:
                return _is_tiny(text)
    return _is_tiny(text) or text.colour is None or looks_alike(text.colour, WHITE)


def _hidden_lines(page: PdfPage, number: int, suspects: Sequence[tuple[_Object, _Reason]]) -> Iterator[_Line]:
    characters = page.get_textpage()
    owners = {ctypes.addressof(each.handle.contents): (each, reason) for each, reason in suspects}
    text, blankness = text_by_index(characters), cache(partial(_blankness, page))
    lines: list[tuple[str, list[_Word]]] = []
    without_ink: Counter[bool] = Counter()
    for line in re.finditer(r"[^\r\n]+", text):
        hidden = []
        for word in re.finditer(r"[^\s_]+", line[0]):
            places = range(line.start() + word.start(), line.start() + word.end())
            own = {at: owner for at in places if (owner := owners.get(text_object(characters.raw, at)))}
            if not own:
                continue
            (first, reason), boxes = own[min(own)], map(characters.get_charbox, own)
            box = _around(corner for each in boxes for corner in (each[:2], each[2:]))
            if word[0] == str(number) and box[3] < MARGIN_SHARE * page.get_height():
                continue
            if reason is _Reason.FAINT:
                is_tiny = any(
                    text[at].isalnum() and _is_tiny(own[at][0]) for at in own
                )  # a minus is flat too
                is_hidden = bool(_size(_common(box, first.box))) and (is_tiny or blankness()(box))
                without_ink[is_hidden] += first.colour is None
                if not is_hidden:
                    continue
            hidden.append(_Word("".join(text[at] for at in own), reason, has_ink=first.colour is not None))
        lines.append(("".join(line[0].split()), hidden))
    # Recognised handwriting is text without ink, of which a few words miss their strokes.
    is_recognised = without_ink[False] > without_ink[True]
    for whole, hidden in lines:
        words = [each for each in hidden if each.has_ink or not is_recognised]
        if not begins_answer(" ".join(each.text for each in words)):
            words = [each for each in words if each.reason is not _Reason.LOST]
        if words:
            yield _Line(" ".join(each.text for each in words), whole)


def _drawn(page: PdfPage) -> tuple[Image.Image, Callable[[Box], Box]]:
    """Returns a picture of the page, and a function that gives the pixels of a box."""
    bitmap = page.render(SIDE_PIXELS / max(page.get_size()))
    picture, to_bitmap = bitmap.to_pil(), bitmap.get_posconv(page).to_bitmap

    def to_pixels(box: Box) -> Box:
        left, top, right, bottom = _around([to_bitmap(*box[:2]), to_bitmap(*box[2:])])
        return _common((left, top, right + 1, bottom + 1), (0, 0, picture.width, picture.height))

    return picture, to_pixels


def _blankness(page: PdfPage) -> Callable[[Box], bool]:
    """Returns whether a box of the page is blank. Only changes from left to right count, because a white
    answer often stands on a line."""
    picture, to_pixels = _drawn(page)
    edges = ImageChops.difference(picture, ImageChops.offset(picture, 1, 0)).convert("L")
    return lambda box: _is_even(edges, to_pixels(box))


def _is_even(differences: Image.Image, pixels: Box) -> bool:
    counts = differences.crop(pixels).histogram() if _size(pixels) else []
    return sum(counts[CONTRAST_MIN // 2 :]) < EDGE_SHARE_MIN * sum(counts)
