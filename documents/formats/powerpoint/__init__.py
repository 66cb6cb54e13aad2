"""PPTX: a section for each slide that is shown, with its notes."""

import re
from collections.abc import Iterable, Iterator

from lxml import etree

from documents.formats import ZIP_SIGNATURE, Format, Reader
from documents.formats.powerpoint.deck import PLACEHOLDER, TRUE, Deck, PackagePart, without_hidden_shapes
from documents.formats.powerpoint.invisible import invisible_parts
from documents.formulas.markup import formula_text, index_text
from documents.hidden.findings import Unseen
from documents.hidden.slides import Slide, unshown_parts
from documents.layout import CELL_BORDER, HEADER, struck_text
from documents.model import Section
from documents.office import HIDDEN_SHAPE, name_of, open_archive, parsed_xml, parts_named, signs_in

BODIES = ("body", "obj")
_SIGNS = {Unseen.COMMENTS: rb"<p\d*:cm\b"}
_FOOTERS = frozenset({"sldNum", "dt", "ftr", "hdr"})
_PICTURES = ("{*}blip", "{*}graphicFrame", "{*}contentPart")
"""Also charts, tables and handwriting."""


def read_slides(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    return [_section(number, slide) for number, slide in Deck(content).shown_slides()]


def _section(number: int, slide: PackagePart) -> Section:
    _write_as_text(slide.root)
    shapes = slide.shapes()
    title = next((each for each in shapes if _placeholder(each, "idx", "0") == "0"), None)
    heading = "" if title is None else " ".join(_text(title).split())
    texts = list(_texts((each for each in shapes if each is not title), slide))
    if notes := slide.related("notesSlide"):
        texts += [f"\n{_text(each)}" for each in notes.shapes() if _placeholder(each, "type") == "body"]
    return Section(f"slide {number}", heading, "\n".join(texts))


def _placeholder(shape: etree._Element, name: str, default: str = "") -> str | None:
    """An attribute of the shape as a placeholder; None if it is none."""
    return next((str(each.get(name, default)) for each in shape.iterfind(PLACEHOLDER)), None)


def _write_as_text(slide: etree._Element) -> None:
    """Replaces formulas by runs of text, and marks raised, lowered and struck runs."""
    for formula in list(slide.iter("{*}oMath")):
        text = formula_text(formula)
        formula.clear()
        etree.SubElement(formula, "t").text = text
    for run in slide.iterfind(".//{*}r/{*}rPr[@baseline]/.."):
        baseline, words = run.find("{*}rPr").get("baseline"), run.find("{*}t")
        if words is not None and words.text and baseline.strip("0%"):
            before = run.getprevious()
            base = "" if before is None else "".join(before.itertext())
            words.text = index_text(words.text, base, is_raised=not baseline.startswith("-"))
    for words in slide.iterfind(".//{*}r/{*}rPr[@strike]/../{*}t"):
        if words.getparent().find("{*}rPr").get("strike") != "noStrike":
            words.text = struck_text(words.text or "")


def _line(paragraph: etree._Element) -> str:
    return "".join(
        "\v" if name_of(each) == "br" else each.text or "" for each in paragraph.iter("{*}t", "{*}br")
    )


def _text(markup: etree._Element) -> str:
    return "\n".join(map(_line, markup.iter("{*}p")))


def _texts(shapes: Iterable[etree._Element], slide: PackagePart) -> Iterator[str]:
    for shape in shapes:
        if name_of(shape) == "sp":
            yield "\n".join(_paragraphs(shape)) + "\n"
        elif name_of(shape) == "grpSp":
            yield from _texts(shape, slide)
        elif (table := shape.find(".//{*}tbl")) is not None:
            rows = (
                CELL_BORDER.join(" ".join(_text(cell).split()) for cell in row.iterfind("{*}tc"))
                for row in table.iterfind("{*}tr")
            )
            has_header = any(each.get("firstRow") in TRUE for each in table.iterfind("{*}tblPr"))
            yield HEADER * has_header + "\n".join(rows) + "\n"
        else:
            # SmartArt and charts have their texts in parts of their own.
            for reference in shape.iter("{*}relIds", "{*}chart"):
                data = slide.named_by(reference, "id" if name_of(reference) == "chart" else "dm").root
                yield from filter(None, map(_line, data.iter("{*}p")))
                yield from dict.fromkeys(each.text or "" for each in data.iterfind(".//{*}strCache//{*}v"))


def _paragraphs(shape: etree._Element) -> Iterator[str]:
    """The paragraphs with their bullets. A slide's body inherits bullets, but one paragraph is no list."""
    paragraphs = [(each, text) for each in shape.iter("{*}p") if (text := _line(each)).strip()]
    is_list = _placeholder(shape, "type", "obj") in BODIES and len(paragraphs) > 1
    number = 0
    for paragraph, text in paragraphs:
        marks = set(map(name_of, paragraph.iterfind("{*}pPr/*")))
        if "buAutoNum" in marks:
            number += 1
            yield f"{number}. {' '.join(text.split())}"
        elif "buChar" in marks or (is_list and "buNone" not in marks):
            yield f"- {' '.join(text.split())}"
        else:
            number = 0
            yield text


def unseen_parts(content: bytes) -> Iterator[Unseen | str]:
    parts = list(parts_named(content, r"ppt/(?:slides|comments)/.*\.xml"))
    yield from signs_in(parts, _SIGNS)
    for slide in (parsed_xml(each) for each in parts if re.search(HIDDEN_SHAPE, each)):
        hidden = (each for each in slide.iter("{*}cNvPr") if each.get("hidden") in TRUE)
        for shape in (each.getparent().getparent() for each in hidden):
            if _lines(shape) or _has_picture(shape):
                yield Unseen.OBJECTS
                yield from _lines(shape)
    deck = Deck(content)
    yield from unshown_parts([_as_slide(each) for each in deck.slides()])
    yield from invisible_parts(deck)


def _as_slide(part: PackagePart) -> Slide:
    notes = part.related("notesSlide")
    return Slide(
        _lines(part.root), _lines(notes.root) if notes else [], _has_picture(part.root), part.is_hidden
    )


def _lines(markup: etree._Element) -> list[str]:
    """Leaves out the number of the slide, its date and its footer."""
    shapes = (each for each in markup.iter("{*}sp") if _placeholder(each, "type") not in _FOOTERS)
    return [line.strip() for shape in shapes for line in _text(shape).splitlines() if line.strip()]


def _has_picture(markup: etree._Element) -> bool:
    return next(markup.iter(*_PICTURES), None) is not None


def visible_parts(content: bytes) -> dict[str, bytes]:
    """LibreOffice itself leaves out hidden slides, notes and comments."""
    return {
        path: etree.tostring(without_hidden_shapes(parsed_xml(part)))
        for path, part in open_archive(content).xml_parts()
        if re.search(HIDDEN_SHAPE, part)
    }


def parts_with_written_formulas(content: bytes, *, writes_all: bool) -> dict[str, bytes]:
    """LibreOffice silently drops a formula that is not alone in its shape, so these become text."""
    changed = {}
    for path, part in open_archive(content).xml_parts():
        if b"oMath" not in part:
            continue
        root = parsed_xml(part)
        for body in list(root.iter("{*}txBody")):
            formulas, has_text = body.findall("{*}p/{*}m"), body.find("{*}p/{*}r") is not None
            if (
                writes_all
                or has_text
                or len(body.findall(".//{*}oMath")) > 1
                or name_of(body.getparent()) == "tc"
            ):
                for formula in formulas:
                    formula.getparent().replace(formula, _as_run(formula))
        changed[path] = etree.tostring(root)
    return changed


def _as_run(formula: etree._Element) -> etree._Element:
    """It keeps the size and the colour."""
    drawing = formula.getparent().tag.removesuffix("p")
    text = "  ".join(map(formula_text, formula.iter("{*}oMath")))
    run = etree.Element(f"{drawing}r")
    run.extend(formula.findall(f".//{drawing}rPr")[:1])
    etree.strip_elements(run, f"{drawing}latin")
    etree.SubElement(run, f"{drawing}t").text = text
    return run


SLIDES = Reader(
    Format.SLIDES,
    (".pptx",),
    read_slides,
    signature=ZIP_SIGNATURE,
    unseen=unseen_parts,
    visible_parts=visible_parts,
    related_endings=(".pptm", ".ppsx", ".ppsm", ".potx"),
)
