"""The PDF with comments, read back as a viewer without annotations shows it."""

import re
from pathlib import Path
from unittest.mock import Mock

import pytest
from PIL import features
from pypdfium2 import PdfDocument, raw

from bot.content.commented_pdf import fonts, lines
from documents.formats.pdf.page_picture import drawn_pages
from tests.bot.commented_pdfs import mark, words_in, written
from tests.bot.web.documents import LAB, SORT, notebook
from tests.bot.web.spotted_files import GREEN, SPOT_OF_PHOTO, SPOTS_OF_SCAN, middle_of, photo, scan
from tests.lms_cluster.course_files import pdf, zipped

pytestmark = pytest.mark.slow

LOHIT = Path("/usr/share/fonts/truetype/lohit-devanagari/Lohit-Devanagari.ttf")


@pytest.fixture
def font_folder(tmp_path: Path, monkeypatch):
    """It stands for the fonts of the machine."""

    def forget() -> None:
        for cached in (fonts.font_of, fonts._files, lines._width):
            cached.cache_clear()

    monkeypatch.setattr(fonts, "FOLDERS", [tmp_path])
    forget()
    yield tmp_path
    forget()


def objects_in(text: str, kind: int) -> int:
    return len(list(PdfDocument(written({}, mark(text)).content)[0].get_objects([kind])))


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("formula", "shapes"),
    [
        (r"$\frac{n}{2}$", 3),
        (r"$\binom{n^{2}}{k^{3}}$", 6),
        (r"$x \not= \R$", 3),
        (r"$$\begin{matrix}1&2\\3&4\end{matrix}$$", 4),
    ],
)
def test_a_formula_is_typeset(formula: str, shapes: int) -> None:
    assert "$" not in words_in(written({"a.ipynb": notebook(formula)}, mark(f"Not {formula}.")).content)
    assert objects_in(formula, raw.FPDF_PAGEOBJ_PATH) == objects_in("x", raw.FPDF_PAGEOBJ_PATH) + shapes


@pytest.mark.sweep
@pytest.mark.parametrize("text", ["$5 or $10", "`$x$`", r"$\unknown{x}$", r"$\frac{1$"])
def test_prices_code_and_broken_formulas_stay_as_written(text: str) -> None:
    words = words_in(written({"a.sh": "echo $a$"}, mark(text)).content)
    assert text in words
    assert "echo $a$" in words


@pytest.mark.skipif(
    not (LOHIT.exists() and features.check("raqm")), reason="needs fonts-lohit-deva and libfribidi0"
)
def test_a_script_is_drawn_with_a_font_of_the_machine(font_folder: Path) -> None:
    (font_folder / "broken.ttf").write_text("torn")
    (font_folder / LOHIT.name).symlink_to(LOHIT)
    assert written({}, mark("आधार नहीं है")).notes == []
    assert objects_in("आधार नहीं है", raw.FPDF_PAGEOBJ_IMAGE) == 1


@pytest.mark.skipif(not features.check("raqm"), reason="needs libfribidi0")
def test_a_repeated_emoji_is_drawn_once(font_folder: Path, monkeypatch) -> None:
    monkeypatch.setattr(fonts, "drawn", drawn := Mock(wraps=fonts.drawn))
    assert objects_in("😀😁😂" * 100, raw.FPDF_PAGEOBJ_IMAGE) == 300
    assert [call.args[0] for call in drawn.call_args_list] == ["😀", "😁", "😂"]


def test_an_emoji_keeps_its_colour_and_its_joined_parts() -> None:
    pieces = ["आधार ", "👍🏽", "👩\u200d💻", "🇩🇪", "🇫🇷", "❤\ufe0f"]
    assert [*fonts.pieces("".join(pieces))] == pieces


@pytest.mark.skipif(not features.check("raqm"), reason="needs libfribidi0")
def test_a_line_from_right_to_left_keeps_its_numbers_and_latin_words(font_folder: Path) -> None:
    (line,) = lines.lines_of("אב sort it גד 12.5 (הו)", fonts.PLAIN, 12, 500)
    assert [run.text.strip() for run in line.runs if run.text.strip()] == [
        "(",
        "הו",
        ")",
        "12.5",
        "גד",
        "sort it",
        "אב",
    ]


def test_a_point_is_on_its_spot_with_any_rotation_and_crop() -> None:
    spots = [*(("a.pdf", *each) for each in enumerate(SPOTS_OF_SCAN, 1)), ("b.jpg", 1, SPOT_OF_PHOTO)]
    marks = [mark("Here.", name, page=page, x=x, y=y) for name, page, (x, y) in spots]
    _summary, *pages = PdfDocument(written({"a.pdf": scan(), "b.jpg": photo()}, *marks).content)
    assert len(pages) == len(spots)
    for number, page in enumerate(pages, 1):
        picture = page.render(draw_annots=False).to_pil().convert("RGB")
        assert picture.getpixel(middle_of(GREEN, picture)) == pytest.approx((83, 95, 109), abs=30)
        assert page.get_textpage().get_text_bounded().endswith(f"{number} Here.")


def test_a_comment_follows_its_lines_or_its_cell() -> None:
    result = written(
        {"a.zip": zipped({"src/sort.py": SORT}), "lab.ipynb": LAB},
        mark("Why?", first_line=1, last_line=2),
        mark("Copy it.", "a.zip", -200, member="src/sort.py", first_line=4, last_line=5),
        mark("Label it.", "lab.ipynb", cell=3),
        text="One\r\nTwo\nThree",
    )
    for words in ("2 Two 1 Why? 3 Three", "5 # in place 2 Copy it. (−2) 6 items", "3 Label it. [4] run()"):
        assert words in words_in(result.content)
    assert result.notes == []


def test_the_points_add_up() -> None:
    marks = mark("Slow.", points=-450), mark("Neat.", points=100)
    others = {"missed": 300, "waived": 50, "adjustment": -100, "deducted_hundredths": 200}
    words = words_in(written({}, *marks, points=13, **others).content)
    assert re.findall(r"[−+][\d.]+", words.partition("Score 11 / 20")[0]) == [
        "−4.5",
        "+1",
        "−3",
        "+0.5",
        "−1",
        "−2",
    ]
    assert "Maximum 20" in words


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("text", "shown", "note"),
    [
        *((each, each, "") for each in ("Größe − ∀ε ≤ 1", "Проверьте индукцию", "x" * 999)),
        *((each, each, "If your viewer lacks") for each in ("缺少基本情况", "證明がない", "증명")),
        ("a कम b", "a \ufffd\ufffd b", "cannot show"),
    ],
    ids=range(7),
)
def test_no_script_is_lost_without_a_note(text: str, shown: str, note: str, font_folder: Path) -> None:
    result = written({}, mark(text))
    assert shown.replace(" ", "") in words_in(result.content).replace(" ", "")
    assert [note in each and each in words_in(result.content) for each in result.notes] == [True] * bool(note)


@pytest.mark.sweep
@pytest.mark.parametrize(
    "text", ["आधार नहीं है", "ไม่มีกรณีฐาน", "حالة الأساس", "缺少", r"कम) /JS (\ <b>"], ids=range(5)
)
def test_a_note_has_the_exact_words_that_a_page_may_lack(text: str) -> None:
    content = written({}, mark("Größe"), mark(text), text=f"# {text}").content
    (page,), _count = drawn_pages(content, 1, (), 100)
    assert list(page.comments) == [text, f"# {text}"]


def test_files_that_cannot_be_read_leave_the_comments_and_the_other_files() -> None:
    broken = {
        "a.pdf": b"%PDF-1.4 torn",
        "b.pdf": pdf(["One"], password="secret"),
        "c.jpg": photo()[:900],
        "d.zip": b"PK",
        "e.ipynb": "{",
        "f.bin": bytes(range(256)),
    }
    result = written(broken | {"sort.py": SORT}, *(mark(f"On {name}.", name, page=1) for name in broken))
    for words in (*(f"On {name}." for name in broken), "in place", *result.notes):
        assert words in words_in(result.content)
    assert ", ".join(broken) in result.notes[0]


def test_a_long_file_keeps_the_lines_with_comments() -> None:
    code = "\n".join(f"v{number}" for number in range(1, 3000))
    result = written({"a.py": code}, mark("Far.", "a.py", first_line=2500, last_line=2500))
    assert "2500 v2500 1 Far." in words_in(result.content)
    assert "v2000" not in words_in(result.content)
    assert "parts of a.py" in result.notes[0]
