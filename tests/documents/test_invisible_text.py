"""An invisible sentence needs a yes, and on a sheet of tasks so does a word. Text in view needs none."""

import io
import re

import pytest
from lxml import etree
from pptx.dml.color import RGBColor
from pptx.enum.dml import MSO_THEME_COLOR
from pptx.enum.shapes import MSO_SHAPE
from pptx.util import Inches, Pt
from reportlab.pdfgen.canvas import Canvas

from bot.client.doubtful_parts import doubt_inside
from documents import worker
from documents.doubts import doubts_and_notes
from tests.documents.office_files import SCAN, SENTENCE, add_text, open_document, slide_with
from tests.documents.sample_files import epub, paragraph, word, zipped
from tests.lms_cluster import drawn_pdf

pytestmark = pytest.mark.slow

ASKED = "Students would also get: hidden text (“heron”)."
COLOURS = [
    ("FFFFFF", None, ASKED),
    ("F8F8F8", None, ASKED),
    ("000080", "000080", ASKED),
    ("FFFFFF", "000080", ""),
    ("808080", None, ""),
]
"""The text, its background, and the question."""


@pytest.fixture(autouse=True)
def in_this_process(monkeypatch):
    monkeypatch.setattr(worker, "run", lambda job, **_: job())


def in_word(ink, paper):
    text = paragraph("heron", run=f'<color w:val="{ink}"/>')
    return word([f'<tbl><tr><tc><tcPr><shd w:fill="{paper or "auto"}"/></tcPr>{text}</tc></tr></tbl>'])


def in_rtf(ink, paper):
    table = "".join(r"\red{}\green{}\blue{};".format(*bytes.fromhex(each)) for each in (ink, paper or ink))
    start = rf"{{\rtf1{{\colortbl;{table}}}{{\stylesheet{{\cf1 Light;}}}}"
    return (start + (r"\cbpat2 " if paper else "") + r"{\cf1 heron}\par\pard Name it.\cell}").encode()


def in_open_document(ink, paper):
    background = f"#{paper}" if paper else "transparent"
    styles = (
        f'<style:style style:name="Ink"><style:text-properties fo:color="#{ink}"/></style:style>'
        '<style:style style:name="T" style:parent-style-name="Ink"/>'
        f'<style:style style:name="P"><style:paragraph-properties fo:background-color="{background}"/>'
        "</style:style>"
    )
    text = '<text:p text:style-name="P">It is a <text:span text:style-name="T">heron</text:span></text:p>'
    return open_document(styles, text)


def pdf_colour(colour):
    return "{} {} {} rg ".format(*(part / 255 for part in bytes.fromhex(colour)))


BOX, HERON = f"60 {drawn_pdf.TOP - 120} 200 40 re f ", drawn_pdf.text(72, 100, "heron")


def in_pdf(ink, paper):
    return drawn_pdf.document((pdf_colour(paper) + BOX if paper else "") + pdf_colour(ink) + HERON)


def paint(fill, colour):
    fill.solid()
    fill.fore_color.rgb = RGBColor.from_string(colour)


def add_box(slide, left=0):
    return slide.shapes.add_shape(MSO_SHAPE.RECTANGLE, Inches(left), 0, Inches(4), Inches(4))


def on_slide(find_fill):
    def make(ink, paper):
        def change(slide):
            if paper:
                paint(find_fill(slide), paper)
            add_text(slide.shapes).color.rgb = RGBColor.from_string(ink)

        return slide_with(change)

    return make


@pytest.mark.parametrize(("ink", "paper", "question"), COLOURS)
@pytest.mark.parametrize(
    ("name", "make"),
    [
        ("a.docx", in_word),
        ("a.rtf", in_rtf),
        ("a.odt", in_open_document),
        ("sheet.odp", in_open_document),
        ("sheet.pdf", in_pdf),
        ("sheet.pptx", on_slide(lambda slide: slide.background.fill)),
        ("sheet.pptx", on_slide(lambda slide: slide.slide_layout.slide_master.background.fill)),
        ("sheet.pptx", on_slide(lambda slide: add_box(slide).fill)),
    ],
)
def test_text_in_the_colour_of_its_background_needs_a_yes(name, make, ink, paper, question):
    assert doubt_inside(name, make(ink, paper)) == question


def in_theme_white(slide):
    add_box(slide, left=5)
    add_text(slide.shapes.add_group_shape().shapes).color.theme_color = MSO_THEME_COLOR.BACKGROUND_1


def add_strip(slide, kind):
    slide.shapes.add_shape(kind, Inches(1), Inches(1), Inches(1), Inches(0.3))


def in_black_box(slide):
    paint(add_box(slide).fill, "000000")
    add_text(slide.shapes)


def in_table(row):
    def change(slide):
        cell = slide.shapes.add_table(2, 1, 0, 0, Inches(2), Inches(2)).table.cell(row, 0)
        cell.text = "heron"
        cell.text_frame.paragraphs[0].runs[0].font.color.rgb = RGBColor(255, 255, 255)

    return change


@pytest.mark.parametrize(
    ("change", "question"),
    [
        (in_theme_white, ASKED),
        (lambda slide: add_text(slide.shapes, left=11), ASKED),
        (lambda slide: add_text(slide.shapes, left=9), ""),
        (lambda slide: add_text(slide.shapes).fill.background(), ASKED),
        (lambda slide: setattr(add_text(slide.shapes), "size", Pt(1)), ASKED),
        (lambda slide: setattr(add_box(slide), "text", "heron"), ""),
        (in_black_box, ASKED),
        (lambda slide: (add_text(slide.shapes), add_box(slide)), ASKED),
        (lambda slide: (add_text(slide.shapes), add_box(slide, left=5)), ""),
        (lambda slide: (add_text(slide.shapes), add_box(slide).fill.background()), ""),
        (lambda slide: (add_text(slide.shapes), add_strip(slide, MSO_SHAPE.RECTANGLE)), ""),
        (lambda slide: (add_text(slide.shapes), add_strip(slide, MSO_SHAPE.RIGHT_ARROW)), ""),
        (in_table(0), ""),
        (in_table(1), ASKED),
    ],
)
def test_other_ways_to_keep_text_off_a_slide_need_a_yes(change, question):
    assert doubt_inside("sheet.pptx", slide_with(change)) == question


@pytest.mark.parametrize(
    ("pages", "question"),
    [
        ([f"{HERON} 1 g {BOX}"], ASKED),
        ([f"{HERON} {BOX}"], ASKED),
        ([f"3 Tr {HERON}"], ASKED),
        ([drawn_pdf.text(700, 100, "heron")], ASKED),
        ([drawn_pdf.text(620, 100, "heron")], ""),
        ([f"7 Tr {HERON}"], ASKED),
        ([f"{drawn_pdf.rules([60, 200], [100.5], verticals=False)} 1 g {HERON}"], ASKED),
        ([f"{drawn_pdf.text(20, 100, 'It is a    heron')} 1 g {BOX}"], ASKED),
        ([f"q 0 0 612 600 re W n {HERON} Q"], ""),
        ([f"{drawn_pdf.text(72, 300, 'heron')} {HERON} 1 g {BOX}", drawn_pdf.text(72, 100, "noreh")], ASKED),
        (
            [f"{drawn_pdf.text(72, 300, 'B')} {drawn_pdf.text(72, 100, 'B')} 1 g {BOX}"],
            ASKED.replace("heron", "B"),
        ),
        ([drawn_pdf.text(72, 100, "heron", size=1)], ASKED),
        ([f"{HERON} 1 g {drawn_pdf.text(500, 770, '1')}"], ""),
        ([f"{HERON} 1 g {drawn_pdf.text(500, 300, '1')}"], ASKED.replace("heron", "1")),
        ([f"{drawn_pdf.text(45, 100, 'heron')} 1 g {BOX}"], ""),
        # The next step of a slide uncovers it, and a frame covers nothing.
        ([f"{HERON} 1 g {BOX}", HERON], ""),
        ([f"{HERON} 58 {drawn_pdf.TOP - 122} 204 44 re {BOX.replace('f', 'f*')}"], ""),
        ([f"1 g {HERON}", HERON], ""),
    ],
)
def test_text_that_no_page_of_a_pdf_shows_needs_a_yes(pages, question):
    assert doubt_inside("sheet.pdf", drawn_pdf.document(*pages)) == question


@pytest.mark.parametrize("run", ['<sz w:val="2"/>', '<highlight w:val="black"/>'])
def test_tiny_or_blacked_out_text_in_word_needs_a_yes(run):
    assert doubt_inside("a.docx", word([paragraph("heron", run=run)])) == ASKED


@pytest.mark.parametrize("run", ["<vanish/>", '<color w:val="FFFFFF"/>'])
@pytest.mark.parametrize(("sign", "asks"), [("✓", True), ("*", True), ("≥", True), (". . __", False)])
def test_an_invisible_sign_can_mark_the_right_choice(run, sign, asks):
    assert bool(doubt_inside("a.docx", word([paragraph("Heron"), paragraph(sign, run=run)]))) == asks


@pytest.mark.parametrize(
    ("left", "colour", "question"),
    [(1, "fff", ""), (12, "fff", ASKED), (30, "000", ASKED), (20, "f00", ASKED)],
)
def test_the_place_of_a_text_on_a_slide_of_open_document_counts(left, colour, question):
    def shape(kind, x, inside=""):
        box = f'svg:x="{x}cm" svg:y="1cm" svg:width="4cm" svg:height="2cm"'
        return f'<draw:{kind} draw:style-name="{kind}" {box}>{inside}</draw:{kind}>'

    styles = (
        '<style:style style:name="rect">'
        '<style:graphic-properties draw:fill="solid" draw:fill-color="#000080"/></style:style>'
        f'<style:style style:name="frame"><style:text-properties fo:color="#{colour}"/></style:style>'
        '<style:master-page style:name="M" style:page-layout-name="L"/><style:page-layout style:name="L">'
        '<style:page-layout-properties fo:page-width="28cm" fo:page-height="21cm"/></style:page-layout>'
    )
    shapes = shape("rect", 1) + shape("frame", left, "<text:p>heron</text:p>") + shape("rect", 20)
    content = open_document(styles, f'<draw:page draw:master-page-name="M">{shapes}</draw:page>')
    assert doubt_inside("sheet.odp", content) == question


def white_on_slide(text):
    return slide_with(lambda slide: paint(add_text(slide.shapes, text=text).fill, "FFFFFF"))


def in_hidden_shape(text):
    def change(slide):
        add_text(slide.shapes, text=text)
        slide.shapes[0].element.nvSpPr.cNvPr.set("hidden", "1")

    return slide_with(change)


@pytest.mark.parametrize(
    ("text", "is_note"), [(SENTENCE, False), ("Answer: 42", False), ("Grey heron", True)]
)
@pytest.mark.parametrize(
    ("name", "make"),
    [
        ("a.pdf", lambda text: drawn_pdf.document("1 g " + drawn_pdf.text(72, 100, text))),
        ("a.pdf", lambda text: drawn_pdf.document(drawn_pdf.text(72, 100, text, size=1))),
        ("a.pdf", lambda text: drawn_pdf.document(f"{drawn_pdf.text(72, 100, text)} {BOX}")),
        ("a.pptx", white_on_slide),
        ("a.pptx", in_hidden_shape),
        ("a.pptx", lambda text: slide_with(lambda slide: add_text(slide.shapes, 11, text))),
    ],
)
def test_outside_a_sheet_a_hidden_sentence_needs_a_yes_and_stray_words_get_a_note(name, make, text, is_note):
    found = doubts_and_notes(name, make(text))
    assert [(each.quote, each.is_note) for each in found if each.quote] == [(text, is_note)]


@pytest.mark.parametrize(
    "page",
    [
        SCAN + "3 Tr {}",
        "{} " + SCAN,
        "{} 1 g " + BOX + "0 g " + drawn_pdf.text(72, 115, "Next step"),
        "{0} {0}",
    ],
)
def test_the_text_of_a_scan_and_overlapping_shapes_pass(page):
    content = drawn_pdf.document(page.format(drawn_pdf.text(72, 100, SENTENCE)))
    assert doubts_and_notes("sheet.pdf", content) == []


@pytest.mark.parametrize("moves_cover", [True, False])
def test_a_covered_sentence_passes_if_an_animation_uncovers_it(moves_cover):
    def change(slide):
        add_text(slide.shapes, text=SENTENCE)
        cover, other = add_box(slide), add_box(slide, left=5)
        moved = cover if moves_cover else other
        slide.element.append(etree.fromstring(f'<timing><spTgt spid="{moved.shape_id}"/></timing>'))

    assert bool(doubt_inside("a.pptx", slide_with(change))) != moves_cover


@pytest.mark.parametrize("text", ["", SENTENCE])
def test_a_highlight_in_a_pdf_needs_a_yes_only_with_a_comment(text):
    page = Canvas(saved := io.BytesIO())
    page.highlightAnnotation(text, (0, 70, 100, 100))
    page.showPage()
    page.save()
    assert doubt_inside("a.pdf", saved.getvalue()) == (
        text and "Students would also get: comments in the margin."
    )


def test_a_note_that_covers_text_in_a_pdf_needs_a_yes():
    note = b"/Annots [<< /Subtype /Square /Rect [60 672 260 712] /IC [1 1 1] >>] /MediaBox"
    assert doubt_inside("sheet.pdf", drawn_pdf.document(HERON).replace(b"/MediaBox", note)) == ASKED


def box_in_word(floats):
    names = 'xmlns:p="{0}wordprocessingDrawing" xmlns:a="{0}main"'.format(
        "http://schemas.openxmlformats.org/drawingml/2006/"
    )
    wrap = "wrapNone" if floats else "wrapSquare"
    box = f'<p:anchor {names} behindDoc="0"><p:{wrap}/><a:blip/><a:prstGeom prst="rect"/></p:anchor>'
    return word([f"<p><r><drawing>{box}</drawing></r></p>"])


def box_in_rtf(floats):
    return rb"{\rtf1{\shp{\*\shpinst\shpwr%d{\sp{\sn shapeType}{\sv 1}}}}heron}" % (3 if floats else 2)


def box_in_open_document(floats):
    wrap = f'style:wrap="{"run-through" if floats else "parallel"}" style:run-through="foreground"'
    style = f'<style:style style:name="a"><style:graphic-properties draw:fill="solid" {wrap}/></style:style>'
    return open_document(style, '<text:p><draw:rect draw:style-name="a"/>heron</text:p>')


@pytest.mark.parametrize(
    ("name", "make"), [("a.docx", box_in_word), ("a.rtf", box_in_rtf), ("a.odt", box_in_open_document)]
)
def test_a_box_in_front_of_the_text_passes(name, make):
    assert doubt_inside(name, make(floats=True)) == ""
    assert doubt_inside(name, make(floats=False)) == ""


@pytest.mark.parametrize(
    ("name", "content", "asks"),
    [
        ("a.html", "<style>p {background: #eee url(a.png)}</style><p>heron</p>", False),
        ("a.html", "<style>p {color: #fff; background: #fff url(a.png)}</style><p>heron</p>", True),
        ("a.html", "<style>/* <DEPRECATED> */\n.a {}\n/* </DEPRECATED> */\n</style><p>heron</p>", False),
        ("a.txt", "## Short Answer\n\nName a bird.", False),
        ("a.html", '<p style="color: white; background: none repeat scroll 0 0">heron</p>', True),
        ("a.html", "<style>p {color: #fff; background: #000 no-repeat}</style><p>heron</p>", False),
    ],
)
def test_ordinary_styles_and_headings_need_no_yes(name, content, asks):
    assert bool(doubt_inside(name, content.encode())) == asks


def test_a_comment_in_a_book_needs_a_yes_only_if_it_has_text():
    assert not doubt_inside("a.epub", epub(["<p>a<!-- ∞ --><!--INVISIBLE TIMES--><!-- <link rel=a> --></p>"]))
    assert doubt_inside("a.epub", epub(["<p>a<!-- 4 --></p>"]))
    assert doubt_inside("a.epub", epub(["<p>a<!-- ✓ --></p>"]))


PAGE = '<link rel="stylesheet" href="a.css"><p>Name it.</p><p class="{}">heron</p>'


@pytest.mark.parametrize(
    ("classes", "asks"),
    [("hidden", True), ("a d-none", True), ("d-none d-md-block", False), ("hideous", False)],
)
def test_a_class_that_common_style_sheets_hide_needs_a_yes_if_the_sheet_is_missing(classes, asks):
    assert bool(doubt_inside("a.html", PAGE.format(classes).encode())) == asks


@pytest.mark.parametrize(
    "files",
    [
        {"a.html": PAGE.format("later"), "a.css": ".later {display: none}"},
        {"a.tex": r"\begin{later} heron \end{later}", "b.sty": r"\excludecomment{later}"},
        {"a.tex": r"\begin{later} heron \end{later}", "b.sty": r"\NewEnviron{later}{}"},
        {"a.tex": r"\begin{later} a \end{later}", "b.cls": r"\newenvironment{later}{\comment}{\endcomment}"},
    ],
)
def test_a_part_that_another_file_of_an_archive_hides_needs_a_yes(files):
    page, other = files
    assert re.fullmatch(f"{page}: .*later.* which {other} hides.", doubt_inside("a.zip", zipped(files)))
    assert doubt_inside("a.zip", zipped(files | {other: r"\newenvironment{later}{}{}"})) == ""


def test_the_flat_minus_of_a_formula_does_not_make_its_number_tiny():
    number = f"1 g {drawn_pdf.text(72, 100, '-')} {drawn_pdf.text(76, 100, '2')}"
    assert doubts_and_notes("sheet.pdf", drawn_pdf.document(SCAN.replace("FF>", "00>") + number)) == []
