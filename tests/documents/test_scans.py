"""Splitting a stack with feeding mistakes, and cutting papers that have nothing of each other."""

import struct
from functools import cache
from io import BytesIO

import pytest
from PIL import Image
from pypdf import PdfReader, PdfWriter
from pypdf.generic import (
    ArrayObject,
    DecodedStreamObject,
    DictionaryObject,
    NameObject,
    NumberObject,
    StreamObject,
)
from pypdfium2 import PdfDocument

from bench.copier import Copier, blank_exam, stack_of
from documents.large_files import Output
from documents.scans.drawing import sketches
from documents.scans.model import Cut, cut_papers
from documents.scans.recognition import learn_exam, split

pytestmark = pytest.mark.slow

EXAM = blank_exam(4)
MISTAKES = {
    "1 2 4": "1 2 - 4",
    "2 3 4": "- 2 3 4",
    "1 2 3": "1 2 3 -",
    "1 4": "1 - - 4",
    "1 2 notes 3 4": "1 2 3 4 notes:EXTRA",
    "1 empty 2 3 4": "1 2 3 4 empty:BLANK",
    "1 empty 3 4": "1 empty:BLANK 3 4",
    "1 2 2 3 4": "1 2 3 4 2:EXTRA",
    "1 2 3@180 4": "1 2 3:TURNED 4",
    "1 2@90 3@270 4": "1 2:TURNED 3:TURNED 4",
    "2 1 3 4": "1:MOVED 2 3 4",
    "4 3 2 1": "1:MOVED 2:MOVED 3:MOVED 4",
}


@cache
def scanned(feed: str, seed: int):
    copier = Copier(EXAM, 60, seed)
    sheets = dict(zip("1234", copier.paper("Ada"), strict=True))
    sheets |= {"empty": copier.empty(), "notes": copier.written(copier.empty())}
    fed = [(name, int(angle or 0)) for name, _, angle in (each.partition("@") for each in feed.split())]
    stack = stack_of(copier.scan(sheets[name].rotate(angle, expand=True)) for name, angle in fed)
    return [(seed, *each) for each in fed], sketches(stack, 0, len(fed))


def split_of(feeds: list[str], *, with_blank: bool) -> list[str]:
    papers = [scanned(feed, seed) for seed, feed in enumerate(feeds)]
    fed, scans = ([each for paper in papers for each in paper[part]] for part in (0, 1))
    exam = learn_exam(scans, 4, sketches(EXAM, 0, 4) if with_blank else ())

    def described(cut: Cut, paper: int) -> str:
        owner, name, angle = fed[cut.index]
        assert (owner, angle) == (paper, 90 * cut.turns)
        return f"{name}:{cut.finding.name}" if cut.finding else name

    found = enumerate(split(scans, exam, 0, is_whole=True))
    return [" ".join(described(cut, at) if cut else "-" for cut in paper) for at, paper in found]


@pytest.mark.parametrize("pages", [5, 6, 8])
def test_too_many_pages_for_one_paper_never_join_two_students_unnoticed(pages: int) -> None:
    scans = [each for seed in range(8) for each in scanned("1 2 3 4", seed)[1]]
    for paper in split(scans, learn_exam(scans, pages), 0, is_whole=True):
        assert any(cut is None or cut.finding for cut in paper)


@pytest.mark.parametrize("feed", MISTAKES)
@pytest.mark.parametrize(("at", "with_blank"), [(0, True), (2, False)])
def test_a_mistake_is_pointed_out_and_changes_no_other_paper(feed: str, at: int, with_blank: bool) -> None:
    feeds = ["1 2 3 4"] * 6
    feeds[at] = feed
    assert split_of(feeds, with_blank=with_blank) == [MISTAKES.get(each, each) for each in feeds]


@pytest.mark.parametrize("feed", ["1 2 4", "1 2 notes 3 4", "1 2 3@180 4", "4 3 2 1", "2 1 3 4"])
def test_the_exam_is_learnt_despite_a_mistake_in_the_first_paper(feed: str) -> None:
    assert split_of([feed, *["1 2 3 4"] * 5], with_blank=False) == [MISTAKES[feed], *["1 2 3 4"] * 5]


def test_the_empty_backs_of_all_sheets_are_kept_and_are_no_mistake() -> None:
    feeds = ["1 empty 2 empty 3 empty 4 empty"] * 4
    assert split_of(feeds, with_blank=False) == ["1 2 3 4" + 4 * " empty"] * 4


def dictionary(**entries) -> DictionaryObject:
    named = {key: NameObject(value) if isinstance(value, str) else value for key, value in entries.items()}
    return DictionaryObject({NameObject(f"/{key}"): value for key, value in named.items()})


def entangled(jpegs: list[bytes], way: str) -> bytes:
    """All pages share their resources. `way` is one more way from a page to the others."""
    writer, pictures = PdfWriter(BytesIO(stack_of(jpegs))), dictionary()
    shared = writer._add_object(dictionary(XObject=pictures))

    def stream(data: bytes, **entries):
        made = DecodedStreamObject()
        made.set_data(data)
        made.update(dictionary(**entries))
        return writer._add_object(made)

    for at, page in enumerate(writer.pages):
        name, photo = "I" + "1" * at, page["/Resources"]["/XObject"].raw_get("/Photo")
        pictures.update(dictionary(**{name: photo}))
        drawing, other = page.get_contents().get_data().replace(b"Photo", name.encode()), writer.pages[at - 1]
        if way.startswith("form"):
            own = {"Resources": shared} if way == "form" else {}
            pictures.update(
                dictionary(**{f"F{at}": stream(drawing, Subtype="/Form", BBox=page.mediabox, **own)})
            )
            drawing = b"/F%d Do" % at
        page.update(dictionary(Contents=stream(drawing), Resources=shared))
        if way == "inherited":
            page["/Parent"].update(dictionary(Resources=page.pop("/Resources")))
        elif way in {"/Link", "/Ink"}:
            look = stream(b"0 0 90 90 re f", Subtype="/Form", BBox=page.mediabox, Resources=shared)
            own = {"AP": dictionary(N=look), "Rect": page.mediabox} if way == "/Ink" else {}
            note = dictionary(Subtype=way, P=other.indirect_reference, **own)
            page.update(dictionary(Annots=ArrayObject([note])))
        elif way == "damaged":
            page.update(dictionary(Contents=ArrayObject([stream(drawing), stream(b" ", Filter="/Broken")])))
        elif way == "private data":
            for each in (page, photo.get_object()):
                each.update(dictionary(PieceInfo=shared))
    writer.write(pdf := BytesIO())
    return pdf.getvalue()


@pytest.mark.parametrize(
    "way", ["shared", "inherited", "form", "form that inherits", "/Link", "private data", "/Ink", "damaged"]
)
def test_a_paper_has_no_object_of_another(way: str) -> None:
    copier = Copier(EXAM, 20)
    jpegs = [copier.scan(each) for each in copier.printed]
    stack, papers = entangled(jpegs, way), []
    cut_papers([stack], [[Cut(0)], [Cut(1), None], [Cut(1), None]], "Missing", Output(papers.append))
    is_redrawn = way == "damaged"
    assert [each in papers[1] for each in jpegs] == [False, not is_redrawn, False, False]
    assert papers[1].count(b"/DCTDecode") == 1
    assert papers[1] == papers[2]
    assert "Missing" in PdfReader(BytesIO(papers[1])).pages[1].extract_text()
    before, after = (PdfDocument(pdf)[at].render(0.2).to_pil() for pdf, at in ((stack, 1), (papers[1], 0)))
    assert after.convert("L").getextrema()[0] < 220
    assert is_redrawn or before == after


def test_a_picture_with_shared_symbols_keeps_its_pixels_without_them() -> None:
    def segment(number: int, kind: int, data: bytes) -> bytes:
        return struct.pack(">IBBBI", number, kind, 0, bool(number), len(data)) + data

    copier = Copier(EXAM, 20)
    (sheet := copier.printed[0]).convert("1").save(tiff := BytesIO(), "TIFF", compression="group4")
    (start,), (length,) = (Image.open(tiff).tag_v2[each] for each in (273, 279))
    box, fax = struct.pack(">4IB", *sheet.size, 0, 0, 0), tiff.getvalue()[start : start + length]
    writer, symbols = PdfWriter(BytesIO(stack_of([copier.scan(sheet)]))), StreamObject()
    symbols.set_data(segment(0, 62, b"\x20\0\0\0Of another paper\0\0\0"))
    picture = writer.pages[0]["/Resources"]["/XObject"]["/Photo"]
    StreamObject.set_data(picture, segment(1, 48, box + bytes(2)) + segment(2, 38, box + b"\1" + fax))
    settings = dictionary(JBIG2Globals=writer._add_object(symbols))
    picture.update(dictionary(Filter="/JBIG2Decode", BitsPerComponent=NumberObject(1), DecodeParms=settings))
    writer.write(stack := BytesIO())
    cut_papers([stack.getvalue()], [[Cut(0)]], "", Output((paper := BytesIO()).write))
    assert b"Of another paper" not in paper.getvalue()
    before, after = (PdfDocument(each)[0].render().to_pil() for each in (stack, paper))
    assert before == after
    assert len(after.getcolors()) > 1
