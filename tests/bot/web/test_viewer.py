"""The panel shows each kind of file, and only to those who may read it. All tests share one classroom."""

import asyncio
import base64
import io
import json
import re
import sys
from contextlib import AsyncExitStack
from dataclasses import dataclass
from functools import partial
from uuid import uuid4

import pytest
import pytest_asyncio
from openpyxl import Workbook
from PIL import Image

from bot.adapters.console.output import render
from bot.adapters.telegram.api_calls import html
from bot.adapters.web.texts import PAGE, page_texts
from bot.adapters.web.viewer.elements import ELEMENTS_MAX
from bot.adapters.web.viewer.highlighting import LINES_MAX
from bot.adapters.web.viewer.pictures import SIDE_PIXELS, picture_data
from bot.adapters.web.viewer.tables import ROWS_MAX
from bot.client import NewMaterialWithdrawal, Submission
from bot.content.quiz_formats.markdown import formatted
from bot.content.reading.blocks import text_of as text_of_blocks
from bot.content.reading.reading import read_blocks
from bot.content.tables.workbooks import write_workbook
from bot.core.richtext import Span, Style, Text
from documents import worker
from documents.formulas.markup import OFFICE_MATH
from tests.bot.web.client import Json, Page, Refused, text_of
from tests.bot.web.documents import (
    DRAWING,
    HOSTILE,
    LAB,
    NOTES,
    SCRIPT,
    SORT,
    Course,
    in_days,
    notebook,
    png,
    report,
)
from tests.bot.web.panels import content, download, parts_of, read
from tests.bot.web.serving import Served, serving
from tests.documents import sample_files
from tests.documents.office_files import parts_of as members_of
from tests.documents.office_files import whole_word_file
from tests.libreoffice import use_copy_without_math, use_libreoffice
from tests.lms_cluster.course_files import pdf, word, word_xml, zipped
from tests.solo.classroom import seated
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

SOLVED = "def answer():\n    ### BEGIN SOLUTION\n    return 'secret'\n    ### END SOLUTION\n"


@dataclass
class Room:
    served: Served
    course: Course
    grace: Page
    ada: Page
    linus: Page

    async def handed_in(self, files: dict, text: str = "") -> str:
        return await self.course.hand_in("ada", await self.course.assign(), files, text)

    async def shown(self, name: str, content: str | bytes, by: str = "linus", **place) -> Json:
        """The view of a file that a student has handed in. One alone would reach the limit of hand-ins."""
        work = await self.course.hand_in(by, await self.course.assign(), {name: content})
        return (await read(self.grace, work, **place))["view"]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def room(tmp_path_factory):
    async with AsyncExitStack() as stack:
        classroom = await stack.enter_async_context(seated(tutor=quoting_tutor))
        served = await stack.enter_async_context(serving(classroom.client, tmp_path_factory.mktemp("bot")))
        pages = []
        for username in ("grace", "ada", "linus"):
            pages.append(await stack.enter_async_context(Page(served.url)))
            await pages[-1].sign_in(username)
        yield Room(served, Course(classroom.client), *pages)


def walk(node: Json | str):
    if isinstance(node, dict):
        yield node
        for child in node["children"]:
            yield from walk(child)


def words(node: Json | str) -> str:
    return node if isinstance(node, str) else "".join(map(words, node["children"]))


def every(view: Json, kind: str) -> list[Json]:
    return [node for node in walk(view["root"]) if node["kind"] == kind]


def texts(view: Json, kind: str) -> list[str]:
    return [*map(words, every(view, kind))]


def picture_in(node: Json) -> Image.Image:
    return Image.open(io.BytesIO(base64.b64decode(node["data"].partition(",")[2])))


async def test_markdown_keeps_its_structure_and_finds_other_materials(room: Room) -> None:
    plot, sort = await room.course.publish("plot.png", png()), await room.course.publish("sort.py", SORT)
    notes = await room.course.publish("clocks.md", NOTES, "Clocks")
    assert (await room.ada.say(f"/materials {notes}"))["document"]["item"] == notes
    response = await read(room.ada, notes)
    view = response["view"]
    assert texts(view, "heading") == ["The rule"]
    assert [(words(each).strip()[:13], each["display"]) for each in every(view, "formula")] == [
        ("C(a) < C(b)", False),
        (r"C_j = \max(C_", True),
        (r"\begin{align}", True),
    ]
    assert (texts(view, "bold"), texts(view, "italic")) == (["a"], ["before"])
    assert "or __init__ with 2*3*4." in texts(view, "paragraph")[0]
    assert texts(view, "item") == ["Sendwith the time", "with the time", "Receive"]
    assert texts(view, "cell") == ["event", "time", "send", "1"]
    assert [(words(each), each["name"]) for each in every(view, "token")][:2] == [
        ("def", "keyword"),
        ("tick", "name"),
    ]
    assert [each["address"] for each in every(view, "link")] == [
        "https://example.org/pixel.png",
        "https://example.org/paper",
    ]
    assert response["links"] == {"sort.py": f"materials:{sort}"}
    assert list(response["pictures"]) == ["plot.png"]
    assert response["pictures"]["plot.png"]["item"] == plot
    assert picture_in((await content(room.ada, **response["pictures"]["plot.png"]))["view"]["root"]).size == (
        240,
        120,
    )


async def test_only_a_page_shows_links_formulas_and_tables_in_styles_of_their_own() -> None:
    text = text_of_blocks(read_blocks("clocks.md", NOTES.encode(), ""))
    details = {(span.style, span.detail) for span in text.spans}
    assert details >= {
        (Style.FORMULA, "$C(a) < C(b)$"),
        (Style.LINK, "https://example.org/paper"),
        (Style.TABLE, '[["event", "time"], ["send", "1"]]'),
        (Style.CODE, "python"),
    }
    assert "<i>C(a) &lt; C(b)</i>" in html(text)
    assert "<code>event | time\nsend  | 1</code>" in html(text)
    assert "See the paper (https://example.org/paper), " in html(text)
    basic = Text(tuple(Span(span.text, span.style.basic) for span in text.spans))
    assert render(text, styled=True) == render(basic, styled=True)


async def test_a_quiz_has_formulas_and_keeps_its_text_as_typed() -> None:
    typed = "Is $x^2$ worth $5 or $10, or `$a$`? Ask $USER, from 5$ up."
    text = formatted(typed)
    assert [span.detail for span in text.spans if span.style is Style.FORMULA] == ["$x^2$"]
    assert text.plain == typed.replace("`", "")


async def test_the_formulas_and_anchors_of_jekyll_are_not_shown_as_source(room: Room) -> None:
    page = await room.course.publish("page.md", "<a name='top'></a>\n\nLet \\\\( x_i \\\\) be small.")
    shown = str((await read(room.ada, page))["view"])
    assert "x_i" in shown
    assert "(" not in shown
    assert "name=" not in shown


async def test_includes_are_read_through_the_nodes(room: Room) -> None:
    await room.course.publish("helper.py", SOLVED)
    page = await room.course.publish(
        "page.md", "Use it:\n\n{{< include helper.py >}}\n\n{{< include gone.md >}}"
    )
    for reader in (room.ada, room.grace):
        view = (await read(reader, page))["view"]
        assert texts(view, "line")[0] == "def answer():"
        assert texts(view, "note") == ["The included file gone.md is missing here."]
        assert "secret" not in json.dumps(view)


async def test_a_notebook_shows_its_outputs_but_none_of_their_markup(room: Room) -> None:
    view = await room.shown("lab.ipynb", LAB)
    assert texts(view, "cell") == ["n", "7"]
    assert [each["data"].partition(",")[0] for each in every(view, "picture")] == [
        "data:image/png;base64",
        "data:image/svg+xml;base64",
    ]
    assert texts(view, "output")[-4:] == ["This output is only in the original file."] * 2 + ["42", "x^2"]
    assert "script" not in words(view["root"])


async def test_hostile_markup_stays_text(room: Room) -> None:
    response = await read(room.ada, await room.course.publish("hostile.md", HOSTILE))
    view = response["view"]
    assert SCRIPT in words(view["root"])
    assert not (every(view, "link") or response["links"] or response["pictures"])
    assert not any("data" in each for each in walk(view["root"]))
    assert not [
        span for span in (await room.ada.say("/materials hostile.md"))["spans"] if span["style"] == "link"
    ]
    assert texts(await room.shown("page.html", SCRIPT), "line") == [SCRIPT]


@pytest.mark.parametrize(("name", "text"), [("page.html", SCRIPT), ("drawing.svg", DRAWING)])
async def test_a_download_cannot_run_in_the_browser(room: Room, name: str, text: str) -> None:
    work = await room.handed_in({name: text})
    query = {"item": work, "sha256": (await parts_of(room.grace, work))[0]["sha256"]}
    response, body = await room.grace.send("GET", "api/view/download", params=query)
    assert body == text.encode()
    assert response.headers["Content-Disposition"].startswith("attachment")
    assert response.headers["Content-Security-Policy"].startswith("sandbox;")


async def test_a_grader_sees_all_of_the_work_with_its_own_line_numbers(room: Room) -> None:
    files = {"answer.py": f"\r\n\x0c\r\n{SOLVED}", "report.md": "![](out/plot.png)", "plot.png": png()}
    work = await room.handed_in(files, "My *own*\nwords")
    assert [each["name"] for each in await parts_of(room.grace, work)] == ["Text", *files]
    assert texts((await read(room.grace, work))["view"], "line") == ["My *own*", "words"]
    assert texts((await read(room.grace, work, 1))["view"], "line") == ["", "", *SOLVED.splitlines()]
    assert (await read(room.grace, work, 2))["pictures"]["out/plot.png"]["item"] == work
    assert texts((await read(room.grace, work, 2, source=True))["view"], "line") == [files["report.md"]]
    assert "secret" in words((await room.shown("lab.ipynb", notebook((SOLVED,))))["root"])


async def test_typed_code_keeps_the_indentation_of_the_first_line_of_each_message(room: Room) -> None:
    assignment = await room.course.assign()
    await room.ada.say(f"/submit {assignment}\n    x = 1\n    y = 2")
    await room.ada.say("\tz = 3")
    await room.ada.say(f"/submit {assignment}\n  w = 4")
    work = re.search(r"Receipt: (S\d+)", text_of(await room.ada.press("Hand in")))[1]
    lines = texts((await read(room.grace, work))["view"], "line")
    assert lines == ["    x = 1", "    y = 2", "", "\tz = 3", "", "  w = 4"]


async def test_a_pdf_is_shown_by_page_with_its_text(room: Room) -> None:
    work = await room.handed_in({"essay.pdf": pdf(["First page"], ["Second page"])})
    for wanted, number, text in [(0, 1, "First page"), (2, 2, "Second page"), (99, 2, "Second page")]:
        page = (await read(room.grace, work, page=wanted))["view"]["root"]
        assert (page["number"], page["pages"], words(page)) == (number, 2, text)
        assert picture_in(page).convert("L").getextrema()[0] < 100


@pytest.mark.sweep
@pytest.mark.parametrize("format_", ["JPEG", "PNG", "WEBP"])
async def test_a_damaged_note_of_the_camera_does_not_hide_a_photo(format_: str) -> None:
    for width in (10, 5000):
        Image.new("L", (width, 10)).save(
            saved := io.BytesIO(), format_, dpi=(72, 72), exif=b"Exif\0\0damaged!"
        )
        assert picture_data("photo", saved.getvalue()).startswith("data:image/")


async def test_tables_pictures_and_word_files(room: Room) -> None:
    table = await room.shown("marks.csv", "name;points\n=Ada;1,5\nLinus\n")
    assert texts(table, "cell") == ["name", "points", "=Ada", "1,5", "Linus", ""]
    assert every(table, "cell")[3]["align"] == "right"
    book = await room.shown("marks.xlsx", write_workbook("Marks", [["name", "points"], ["Ada", 2.0]]))
    assert (texts(book, "cell"), book["sheets"]) == (["name", "points", "Ada", "2"], ["Marks"])
    assert picture_in((await room.shown("photo", png((5000, 100))))["root"]).width == SIDE_PIXELS
    assert texts(await room.shown("essay.docx", word(("text", "One."), ("text", "Two."))), "typed") == [
        "One.",
        "Two.",
    ]
    slides = await room.course.publish("notes.docx", word(("heading", "Votes"), ("text", "A majority.")))
    assert texts((await read(room.ada, slides))["view"], "heading") == ["Votes"]


async def test_a_word_file_keeps_formulas_and_exponents_and_names_what_is_missing(room: Room) -> None:
    view = await room.shown(
        "answers.docx",
        word_xml(
            '<w:p><w:r><w:t>10</w:t></w:r><w:r><w:rPr><w:vertAlign w:val="superscript"/></w:rPr><w:t>3</w:t>'
            "</w:r><w:r><w:rPr><w:strike/></w:rPr><w:t>wrong</w:t></w:r><w:r><w:drawing/></w:r>"
            "<w:moveFrom><w:r><w:t>moved</w:t></w:r></w:moveFrom></w:p>"
            '<w:tbl><w:tr><w:tc><w:tcPr><w:gridSpan w:val="2"/></w:tcPr><w:p><m:oMath><m:f>'
            "<m:num><m:r><m:t>1</m:t></m:r></m:num><m:den><m:r><m:t>2</m:t></m:r></m:den>"
            "</m:f></m:oMath></w:p></w:tc></w:tr></w:tbl>"
        ),
    )
    assert [texts(view, kind) for kind in ("above", "struck", "cell")] == [["3"], ["wrong"], ["1/2", ""]]
    assert "Only in the original file" in texts(view, "note")[0]
    assert view["notes"][1].startswith("1 picture or drawing is left out.")
    assert "moved" not in words(view["root"])


async def test_without_libreoffice_the_view_has_pictures_and_tables_or_says_what_it_lacks(room: Room) -> None:
    handout = (await read(room.ada, await room.course.publish("herons.docx", report())))["view"]
    files = {"herons.docx": report(), "talk.pptx": sample_files.slides(["nothing Herons"])}
    work = await room.handed_in({"all.zip": zipped(files)})
    essay, deck = [(await read(room.grace, work, member=at))["view"] for at in range(2)]
    for view in (handout, essay):
        assert texts(view, "cell") == ["Herons nest in colonies."]
        assert picture_in(view["root"]["children"][1]["children"][0]).size == (120, 120)
        assert "left out" not in "".join(view["notes"])
        assert "Seventeen" not in words(view["root"])
    assert texts(deck, "heading") == ["Herons"]
    assert "drawings are left out. The server needs LibreOffice" in deck["notes"][1]


@pytest.mark.slow
async def test_without_libreoffice_math_only_formulas_are_affected(room: Room, monkeypatch, tmp_path) -> None:
    use_libreoffice(monkeypatch)
    use_copy_without_math(monkeypatch, tmp_path)
    math = f'xmlns="{OFFICE_MATH[1:-1]}"'
    formula = f"<oMath {math}><f><num><r><t>p</t></r></num><den><r><t>q</t></r></den></f></oMath>"
    deck, slide = members_of(sample_files.slides(["nothing X"])), "ppt/slides/slide1.xml"
    alone = f'<m xmlns="http://schemas.microsoft.com/office/drawing/2010/main">{formula}</m>'
    deck[slide] = deck[slide].replace(b"<a:r><a:t>X</a:t></a:r>", alone.encode())
    lines = [f"<p><r><t>So:</t></r>{formula}</p>", f"<p><oMathPara {math}>{formula * 2}</oMathPara></p>"]
    files = {
        "a.docx": report(),
        "b.docx": whole_word_file(lines),
        "c.pptx": zipped(deck),
        "d.rtf": rb"{\rtf1 So:{\mmath{\*\moMath{\mr p}}}}",
    }
    work = await room.course.hand_in("linus", await room.course.assign(), {"all.zip": zipped(files)})

    async def shown(member: int) -> tuple[str, str, bool]:
        view = (await read(room.grace, work, member=member))["view"]
        text = " ".join(words(view["root"]).split())
        return view["root"]["kind"], text, "needs LibreOffice Math" in "".join(view["notes"])

    assert await shown(0) == ("page", "Count the herons", False)
    assert await shown(1) == ("page", "So:p/q p/q p/q", True)
    assert await shown(2) == ("page", "p/q", True)
    assert await shown(3) == ("page", "So:", True)
    await room.grace.say(f"/grade {work} 1")
    with_comments = await room.grace.say(f"/submissions {work} comments=yes")
    assert "The PDF lacks all or parts of b.docx, c.pptx, d.rtf." in text_of(with_comments)

    hidden = f"<p><oMath {math}><r><t>x=</t></r><r><w:rPr><w:vanish/></w:rPr><t>42</t></r></oMath></p>"
    handout = (await read(room.ada, await room.course.publish("x.docx", whole_word_file([hidden]))))["view"]
    assert words(handout["root"]) == "x="
    assert handout["notes"] == ["Formulas may be simplified or missing. Download the file to see them."]

    use_libreoffice(monkeypatch)
    assert await shown(2) == ("page", "p q", False), "with Math, the stored pages are made again"


async def test_a_handout_opens_at_the_page_of_a_quote(room: Room, monkeypatch) -> None:
    use_libreoffice(monkeypatch)
    handout = await room.course.publish("colonies.docx", report())
    root = (await read(room.ada, handout, quotes=["Herons nest in colonies."]))["view"]["root"]
    assert (root["number"], root["pages"], "quoteTop" in root) == (2, 2, True)
    assert words((await read(room.ada, handout))["view"]["root"]) == "Count the herons"


@pytest.mark.parametrize("is_from_this_bot", [True, False])
async def test_work_is_converted_before_a_grader_opens_it(
    room: Room, monkeypatch, is_from_this_bot: bool
) -> None:
    use_libreoffice(monkeypatch)
    assignment, pages = await room.course.assign(), room.served.adapter.store.converted
    pages.clear()
    monkeypatch.setattr("bot.core.files.converted_files.RUSH_SECONDS", 0)
    if is_from_this_bot:
        await room.linus.say(f"/submit {assignment}", files=[await room.linus.upload("a.docx", report())])
        await room.linus.press("Hand in")
    else:
        await room.course.hand_in("linus", assignment, {"a.docx": report()})
        await room.grace.act("pending", {"item": assignment})
    await asyncio.gather(*pages._running.values())
    (work,) = await (await room.course.of("grace")).get_all(Submission, assignment_id=assignment)
    assert (await read(room.grace, work.id, polls=True))["view"]["root"]["pages"] == 2


async def test_each_office_file_of_an_archive_gets_the_view_that_loses_least(room: Room, monkeypatch) -> None:
    use_libreoffice(monkeypatch)
    files = {
        "a.pptx": sample_files.slides(["nothing Herons", "slide Spare"]),
        "b.xlsx": write_workbook("Counts", [["herons"]]),
        "c.docx": report()[:900],
    }
    work = await room.handed_in({"all.zip": zipped(files)})
    views = [(await read(room.grace, work, member=at))["view"] for at in range(len(files))]
    assert [each["root"]["kind"] for each in views] == ["page", "table", "nothing"]
    assert "hidden slides" in views[0]["notes"][0]


async def test_a_workbook_shows_percentages_and_a_formula_that_has_no_result(room: Room) -> None:
    book, saved = Workbook(), io.BytesIO()
    book.active.append([1, "=A1+1", None, 0.07, 25])
    book.active["D1"].number_format, book.active["E1"].number_format = "0%", '0"%"'
    book.save(saved)
    view = await room.shown("sums.xlsx", saved.getvalue())
    assert texts(view, "cell") == ["1", "=A1+1", "", "7%", "25"]
    assert "simplified" in view["notes"][0]


async def test_every_converted_view_of_work_says_that_it_is_simplified(room: Room) -> None:
    files = {
        "a.csv": "1,5;2,5\n",
        "b.docx": word(("text", "One.")),
        "c.ipynb": LAB,
        "d.md": "End[^1].\n\n[^1]: Lamport",
        "e.py": SORT,
    }
    work = await room.handed_in({"all.zip": zipped(files)})
    views = [(await read(room.grace, work, member=at))["view"] for at in range(len(files))]
    assert ["simplified" in "".join(each["notes"]) for each in views] == [True, True, True, True, False]
    assert texts(views[0], "cell") == ["1,5", "2,5"]
    assert texts(views[3], "paragraph") == ["End[^1].", "[^1]: Lamport"]
    source = (await read(room.grace, work, member=0, source=True))["view"]
    assert (texts(source, "line"), source["notes"]) == (["1,5;2,5"], [])


@pytest.mark.parametrize(("kind", "has_note"), [("TIFF", True), ("MPO", False)])
async def test_a_scan_says_that_it_has_more_pages(room: Room, kind: str, has_note: bool) -> None:
    page, saved = Image.new("RGB", (9, 9)), io.BytesIO()
    page.save(saved, kind, save_all=True, append_images=[page.copy()])
    view = await room.shown("scan", saved.getvalue())
    assert (view["root"]["kind"], "only the first" in "".join(view["notes"])) == ("picture", has_note)


async def test_a_scan_with_16_bits_keeps_its_ink(room: Room) -> None:
    scan, saved = Image.new("I;16", (32, 32), 60_000), io.BytesIO()
    scan.paste(Image.new("I;16", (16, 32), 8_000))
    scan.save(saved, "TIFF")
    data = (await room.shown("scan.tif", saved.getvalue()))["root"]["data"]
    ink, paper = Image.open(io.BytesIO(base64.b64decode(data.partition(",")[2]))).convert("L").getextrema()
    assert paper - ink > 150


async def test_markdown_keeps_the_numbers_of_answers_and_every_cell(room: Room) -> None:
    view = await room.shown(
        "a.md", "| a | b |\n|-|-|\n| P(A|B) | 0.3 |\n| c | d |\n\n1. yes\n1. no\n5. yes\n"
    )
    assert texts(view, "cell") == ["a", "b", "P(A", "B)", "0.3", "c", "d"]
    assert [each.get("number") for each in every(view, "item")] == [None, None, 5]


async def test_the_comments_of_a_pdf_can_be_read(room: Room) -> None:
    notes = b"/Annots [<</Subtype/Text/Contents(Say why.)>> <</Subtype/Text/F 2/Contents(Hidden)>>] /MediaBox"
    view = await room.shown("marked.pdf", pdf(["Text"]).replace(b"/MediaBox", notes))
    assert view["root"]["comments"] == ["Say why."]


async def test_an_archive_lists_its_files_and_shows_each(room: Room) -> None:
    files = {
        "src/sort.py": SORT,
        "README.md": "![](a.svg)",
        "a.svg": DRAWING,
        ".git/HEAD": "x",
        "in.zip": "\0",
    }
    work = await room.handed_in({"project.zip": zipped(files)})
    listed = (await read(room.grace, work))["view"]
    assert texts(listed, "member") == ["a.svg", "in.zip", "README.md", "src/sort.py"]
    assert "not listed" in listed["notes"][0]
    assert texts((await read(room.grace, work, member=3))["view"], "line") == SORT.splitlines()
    assert every((await read(room.grace, work, member=2))["view"], "picture")[0]["data"].startswith(
        "data:image/svg"
    )
    assert (await read(room.grace, work, member=1))["view"]["root"]["kind"] == "nothing"

    twice = await room.handed_in({"twice.zip": zipped({"a.py": "first", "./a.py": "second"})})
    shown = [texts((await read(room.grace, twice, member=at))["view"], "line") for at in (0, 1)]
    assert shown == [["first"], ["second"]]


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "file", "reason"),
    [
        ("a.bin", lambda: bytes(range(256)), "cannot show this kind"),
        ("a.pdf", lambda: b"%PDF-1.4 broken", "cannot read this PDF"),
        ("a.pdf", lambda: pdf(["Text"], password="x"), "has a password"),
        ("a.xlsx", lambda: b"PK\x03\x04\0", "may be damaged"),
        ("a.png", lambda: png((5000, 100))[:200], "may be damaged"),
        ("a.zip", lambda: zipped({"../a.py": ""}), "outside of its folders"),
        ("bomb.zip", lambda: zipped(dict.fromkeys(map(str, range(21)), " " * 10**7)), "too large"),
    ],
)
async def test_a_file_that_cannot_be_shown_says_why(room: Room, name: str, file, reason: str) -> None:
    (said,) = texts(await room.shown(name, file()), "nothing")
    assert reason in said


@pytest.mark.parametrize(
    ("name", "line", "kind", "count"),
    [("a.py", "x = 1\n", "line", LINES_MAX), ("a.csv", "1,2\n", "row", ROWS_MAX)],
)
async def test_a_long_file_is_cut_and_says_so(room: Room, name, line, kind, count) -> None:
    view = await room.shown(name, line * (count + 1))
    assert len(every(view, kind)) == count
    assert "only the beginning" in view["notes"][-1]


async def test_a_text_has_a_limited_number_of_elements(room: Room) -> None:
    view = await room.shown("a.md", ("`a` " * 100 + "\n\n") * (ELEMENTS_MAX // 100))
    assert len([*walk(view["root"])]) == ELEMENTS_MAX + 1
    assert "only the beginning" in view["notes"][-1]


@pytest.mark.skipif(sys.platform != "linux", reason="other systems count only the memory that is in use")
async def test_a_file_that_needs_too_much_memory_is_refused_and_the_next_one_is_shown(room: Room) -> None:
    huge = io.BytesIO()
    Image.new("1", (13_000, 13_000)).save(huge, "PNG", transparency=0)
    with pytest.raises(Refused, match="too large or too complex"):
        await room.shown("huge.png", huge.getvalue())
    assert texts(await room.shown("a.py", "x"), "line") == ["x"]


async def test_an_idle_worker_ends_and_the_next_file_starts_another(room: Room, monkeypatch) -> None:
    await room.shown("a.py", "x", by="ada")
    *_others, used_last = worker._idle
    monkeypatch.setattr(worker, "IDLE_SECONDS", 0)
    await room.shown("a.py", "y", by="ada")
    await asyncio.to_thread(used_last.wait, 60)
    monkeypatch.undo()
    assert texts(await room.shown("a.py", "z", by="ada"), "line") == ["z"]


async def test_a_worker_loads_neither_the_server_nor_numpy(monkeypatch) -> None:
    job = partial(eval, "{name for name, module in __import__('sys').modules.items() if module}")
    monkeypatch.setattr(worker, "_idle", {})
    loaded = await worker.run_async(job, imports=["bot.adapters.web.viewer.libraries"])
    assert "openpyxl" in loaded
    assert not loaded & {"aiohttp", "numpy", "bot.state.store"}


async def test_the_page_shares_a_text_with_the_bot_only_if_it_means_the_same() -> None:
    """They have one translation. The bot's "none" is "nichts", which is wrong for a week."""
    source = "".join(path.read_text("utf-8") for path in PAGE.parents[2].rglob("*.py"))
    shared = {text for text in page_texts() if " " not in text and f'_("{text}")' in source}
    actions = {"Cancel", "Clear", "Close", "Confirm", "Continue", "Help", "Open", "Send"}
    states = {"Changed", "Failed", "New", "Passed", "Published", "Skipped"}
    labels = {
        "Captions",
        "Notifications",
        "Comments",
        "Score",
        "Assignment",
        "Assistants",
        "Course",
        "Due",
        "Files",
        "Formula",
        "Points",
        "Section",
        "Students",
        "Time",
    }
    desk = {"Answers", "Comment", "Criterion", "Feedback", "Skip", "Stop", "excused"}
    actions |= {"Delete", "Done", "Edit", "Import", "Preview", "Remove", "Reply", "Rotate", "Save"}
    states |= {"Private", "Released", "draft", "late", "missing"}
    labels |= {
        "Assignments",
        "Gradebook",
        "Materials",
        "Poll",
        "Progress",
        "Questions",
        "Scans",
        "Submissions",
    }
    labels |= {"Attempt", "Attempts", "Closes", "Grader", "Group", "Name", "Names", "Opens", "State"}
    labels |= {"Student", "Summary", "Title", "Total", "Unit"}
    labels |= {"Choices", "Correction", "Number", "Question", "Votes", "Week", "Message"}
    actions |= {"Add", "Back", "Excuse", "Start", "Undo"}
    states |= {"Excused", "Undone", "absent", "guest", "passed", "restored"}
    labels |= {"All", "Rubric", "Task", "Thread", "Unread"}
    actions |= {"Rename"}
    labels |= {"Administrators", "Document", "Overview"}
    assert shared == actions | states | labels | desk


async def test_a_source_opens_at_the_quoted_passage(room: Room) -> None:
    filler = "Other words stand here. " * 60
    text = (
        f"# Votes\n\n{filler}\n\n## Quorum\n\nA candidate wins with **a majority** of $n$ ballots. No more."
    )
    await room.course.publish("votes.md", text)
    await room.course.publish(
        "log.pdf", pdf(["Nothing."], ["Before.", "The leader appends every entry", "to its log."])
    )

    async def answered_source() -> Json | None:
        return (await room.ada.say("/source"))["document"]

    async def source(question: str) -> Json:
        await (await room.course.of("ada")).ask_tutor(str(uuid4()), question)
        document = await eventually(answered_source)
        return (await read(room.ada, **document))["view"]

    marked = texts(await source("When wins a candidate with ballots?"), "mark")
    assert "".join(marked) == "A candidate wins with a majority of n ballots"
    page = (await source("Which entry appends the leader?"))["root"]
    assert page["number"] == 2
    strip = picture_in(page).crop(
        (0, top := round(page["quoteTop"] * page["height"]), page["width"], top + 20)
    )
    assert any(red > 240 and blue < 150 for _count, (red, _green, blue) in strip.getcolors(10**6))


async def test_a_quote_is_found_among_equal_passages_and_despite_small_differences(room: Room) -> None:
    text = "The same long sentence.\n\nIts ﬁrst half[^1] and its second half.\n\nThe same long sentence."
    work = await room.handed_in({"a.md": text})

    async def marked(quote: str, position: float = 0) -> list[bool]:
        view = (await read(room.grace, work, quotes=[quote], position=position))["view"]
        found = [any(each["kind"] == "mark" for each in walk(node)) for node in view["root"]["children"]]
        assert ("cannot find" in view["notes"][-1]) != any(found)
        return found

    assert await marked("The same long sentence.", 0.8) == [False, False, True]
    assert await marked("Its first half and its second half.") == [False, True, False]
    assert await marked("Something that is not there.") == [False, False, False]


async def test_the_student_view_is_what_a_student_gets(room: Room) -> None:
    course = room.course
    solved = {
        "task.py": SOLVED,
        "task.ipynb": notebook("Solve it. <!-- secret -->", (SOLVED,)),
        "task.md": "Solve it.\n\n<!-- secret -->\n",
        "task.zip": zipped({"task.py": SOLVED}),
    }
    items = {await course.publish(name, file): "materials" for name, file in solved.items()}
    items[await course.assign("Solve `it`.\n\n<!-- secret -->", {"start.py": SOLVED})] = "assignments"
    for item, command in items.items():
        assert (await room.grace.say(f"/{command} preview=yes {item}"))["document"]["student_view"]
        parts = await parts_of(room.grace, item)
        own_parts = await parts_of(room.ada, item)
        assert [part["name"] for part in parts] == [part["name"] for part in own_parts]
        for at, part in enumerate(parts):
            staff, student = [await read(each, item, at, member=0) for each in (room.grace, room.ada)]
            assert {**staff, "notes": []} == student
            assert "secret" not in json.dumps(student)
            assert "answer" in json.dumps(student) or "Solve" in json.dumps(student)
            if file := part["sha256"]:
                assert "left out, as for students" in staff["notes"][0]
                copy = await download(room.ada, item=item, sha256=own_parts[at]["sha256"])
                assert await download(room.grace, item=item, sha256=file, student="yes") == copy
                assert await download(room.grace, item=item, sha256=file) != copy


async def test_nobody_reads_what_the_nodes_deny_them(room: Room) -> None:
    course, grace = room.course, await room.course.of("grace")
    withdrawn = await course.publish("old.md", "secret")
    await read(room.linus, withdrawn)  # its view is kept now
    await grace.post(str(uuid4()), NewMaterialWithdrawal(material_id=withdrawn))
    denied = [
        withdrawn,
        await course.schedule("later.md", "secret"),
        await course.assign("secret", {"exam.md": "secret"}, opens=in_days(2)),
        await room.handed_in({"work.md": "secret"}, "secret"),
    ]
    async with Page(room.served.url) as visitor:
        for item in denied:
            for part in await parts_of(room.grace, item):
                place = {"item": item, "sha256": part["sha256"]}
                assert "secret" in json.dumps(await content(room.grace, **place))
                for reader in (room.linus, visitor):
                    for method, path, options in [
                        ("POST", "item", {"json": place}),
                        ("POST", "content", {"json": place}),
                        ("GET", "download", {"params": place}),
                    ]:
                        response, body = await reader.send(method, f"api/view/{path}", **options)
                        assert b"secret" not in body
                        assert b"exam.md" not in body
                        assert response.status in {403, 404} or (item[0], reader) == ("A", room.linus)


async def test_a_file_of_a_message_opens_only_in_its_chat_and_has_no_copy_in_the_history(room: Room) -> None:
    material = await room.course.publish("attached.csv", "a,b\n1,2\n")
    message = await room.ada.say(f"/materials {material}")
    place = {"message": message["id"], "file": 0}
    assert texts((await content(room.ada, **place))["view"], "cell") == ["a", "b", "1", "2"]
    with pytest.raises(Refused, match="404"):
        await content(room.linus, **place)
    await (await room.course.of("grace")).post(str(uuid4()), NewMaterialWithdrawal(material_id=material))
    with pytest.raises(Refused, match="404"):
        await content(room.ada, **place)


@pytest.mark.sweep
@pytest.mark.parametrize(
    "body",
    [
        {},
        {"item": "Q1"},
        {"item": "M1\ud800"},
        {"item": "M1", "sha256": "x"},
        {"item": "A1", "page": -1},
        {"item": "A1", "position": float("nan")},
        {"item": "A1", "quotes": [1]},
        {"item": "gradebook"},
        {"message": 10**30},
    ],
)
async def test_a_malformed_request_is_refused(room: Room, body: Json) -> None:
    with pytest.raises(Refused, match="400"):
        await content(room.grace, **body)
