"""Hidden slides, speaker notes, and text that is cropped or covered need a yes if they can be a secret."""

import io

import pytest
from PIL import Image
from pptx.util import Inches
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas

from bot.client.doubtful_parts import doubt_inside
from documents.doubts import doubts_and_notes
from documents.hidden.findings import Unseen
from documents.hidden.slides import Slide, unshown_parts
from tests.documents.office_files import SCAN, SENTENCE, add_text, powerpoint, slide_with
from tests.documents.sample_files import zipped
from tests.lms_cluster import drawn_pdf

pytestmark = pytest.mark.slow

ANSWER = "Solution: seven"


def picture(opacity=255):
    Image.new("RGBA", (9, 9), (0, 0, 200, opacity)).save(saved := io.BytesIO(), "PNG")
    return io.BytesIO(saved.getvalue())


def impress(text, *, notes="", is_hidden=False):
    names = " ".join(
        f'xmlns:{prefix}="urn:oasis:names:tc:opendocument:xmlns:{prefix.replace("draw", "drawing")}:1.0"'
        for prefix in ("office", "text", "style", "draw", "presentation")
    )
    visibility = "hidden" if is_hidden else "visible"
    style = f'<style:style style:name="S"><style:p presentation:visibility="{visibility}"/></style:style>'
    page = f"<text:p>{text}</text:p><presentation:notes><text:p>{notes}</text:p></presentation:notes>"
    body = f'<office:body><draw:page draw:style-name="S">{page}</draw:page></office:body>'
    return zipped({"content.xml": f"<d {names}>{style}{body}</d>"})


DECKS = pytest.mark.parametrize(("ending", "deck"), [("pptx", powerpoint), ("odp", impress)])


@DECKS
@pytest.mark.parametrize(
    ("text", "asks"),
    [("Herons wade in shallow water.", True), ("Egret", True), ("", False), ("Backup slides", False)],
)
def test_a_hidden_slide_needs_a_yes_unless_it_is_empty_or_a_divider(ending, deck, text, asks):
    question = doubt_inside(f"lecture.{ending}", deck(text, is_hidden=True))
    assert question == "Students would also get: hidden slides." * asks


def test_a_hidden_slide_that_repeats_the_right_choice_needs_a_yes():
    question = Slide(["Which bird?", "Heron", "Egret"], [], has_picture=False, is_hidden=False)
    answer = question._replace(lines=["Which bird?", "Egret"], is_hidden=True)
    assert list(unshown_parts([question, answer])) == [Unseen.SLIDES]


@pytest.mark.parametrize("hides_slide", [False, True])
def test_a_hidden_picture_needs_a_yes(hides_slide):
    def change(slide):
        shape = slide.shapes.add_picture(picture(), 0, 0)
        slide.element.set("show", str(int(not hides_slide)))
        shape.element.nvPicPr.cNvPr.set("hidden", str(int(not hides_slide)))

    part = "hidden slides" if hides_slide else "hidden objects"
    assert doubt_inside("lecture.pptx", slide_with(change)) == f"Students would also get: {part}."


@DECKS
@pytest.mark.parametrize("notes", [SENTENCE, "B", "June 1944", "Image from the exam. It is an egret."])
def test_speaker_notes_need_a_yes(ending, deck, notes):
    question = doubt_inside(f"lecture.{ending}", deck("Herons", notes=notes))
    assert question == "Students would also get: speaker notes."


@DECKS
@pytest.mark.parametrize(
    "notes",
    [
        *("", "Herons", "Click to add notes", "Source: https://example.org/a.png", "Photo by Jo Smith"),
        "Lorenz and Tinbergen, Behaviour 1950",
    ],
)
def test_empty_notes_and_boilerplate_pass(ending, deck, notes):
    assert doubts_and_notes(f"sheet.{ending}", deck("Herons", notes=notes)) == []


@pytest.mark.parametrize(("text", "asks"), [(ANSWER, True), (SENTENCE, False)])
def test_an_answer_under_a_picture_on_a_slide_needs_a_yes(text, asks):
    def change(slide):
        add_text(slide.shapes, text=text)
        slide.shapes.add_picture(picture(), 0, 0, Inches(4), Inches(4))

    assert bool(doubt_inside("lecture.pptx", slide_with(change))) == asks


def drawn(text, way, size=(612, 792)):
    page = Canvas(saved := io.BytesIO(), size)
    if way == "crop box":
        page.setCropBox((0, 300, *size))
    elif way == "frame":
        page.addLiteral("0 300 600 200 re W n")
    elif way == "transparent":
        page.setFillAlpha(0.02)
    page.drawString({"beside": 1000, "overflow": size[0] + 5}.get(way, 72), 100, text)
    if way.endswith("picture"):
        page.drawImage(ImageReader(picture(0 if "clear" in way else 255)), 60, 80, 300, 50, mask="auto")
    page.save()
    return saved.getvalue()


@pytest.mark.parametrize("text", [SENTENCE, ANSWER])
@pytest.mark.parametrize("way", ["crop box", "beside", "transparent", "picture"])
def test_a_sentence_that_a_pdf_does_not_show_needs_a_yes(way, text):
    assert doubt_inside("a.pdf", drawn(text, way)) == f"Students would also get: hidden text (“{text}”)."


@pytest.mark.parametrize(
    ("way", "size"), [("frame", (612, 792)), ("overflow", (612, 792)), ("picture", (792, 612))]
)
def test_text_that_the_layout_loses_needs_a_yes_only_as_an_answer(way, size):
    assert doubts_and_notes("a.pdf", drawn(SENTENCE, way, size)) == []
    assert ANSWER in doubt_inside("a.pdf", drawn(ANSWER, way, size))


def test_a_slide_that_inherits_its_size_can_overflow():
    content = drawn_pdf.document(drawn_pdf.text(72, 900, SENTENCE), box="0 0 400 300")
    inherited = content.replace(b"/MediaBox", b"/TrimBox ").replace(
        b"/Count 1 /K", b"/MediaBox [0 0 400 300] /Count 1 /K"
    )
    assert doubts_and_notes("a.pdf", inherited) == []


def test_text_under_a_transparent_picture_is_shown():
    assert doubts_and_notes("a.pdf", drawn(SENTENCE, "clear picture")) == []


def test_an_overlay_of_beamer_passes_if_a_later_page_shows_it():
    moved, shown = drawn_pdf.text(2072, -1900, ANSWER), drawn_pdf.text(72, 100, ANSWER)
    assert doubts_and_notes("lecture.pdf", drawn_pdf.document(moved, shown)) == []
    assert ANSWER in doubt_inside("lecture.pdf", drawn_pdf.document(moved, SCAN))


def test_recognised_handwriting_passes_although_a_word_misses_its_strokes():
    strokes = drawn_pdf.text(72, 100, "wwwww wwwww wwwww")
    words = drawn_pdf.text(72, 100, "herons in ponds") + drawn_pdf.text(72, 300, "ago")
    assert doubts_and_notes("sheet.pdf", drawn_pdf.document(f"{strokes} 3 Tr {words}")) == []
