"""The document panel in Chromium."""

import io
import wave

import pytest
from playwright.async_api import Locator, expect

from bot.client import Assignment, Material
from protos import lms_pb2 as lms
from tests.bot.commands.autograder.lab import add_tests, case
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.slips import expire_dialog
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.documents import HOSTILE, LAB, NOTES, SORT, Course, png
from tests.lms_cluster.course_files import pdf, zipped
from tests.solo.marked_quotes import marked_answer, unmarked
from tests.solo.real_tutor import real_tutor
from tests.solo.runner import PlayedRunner

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def choose(tab: Tab, name: str) -> None:
    await tab.panel.get_by_role("button", name=name).first.click()


async def choose_here(tab: Tab, name: str) -> None:
    await tab.reader.get_by_role("button", name=name).first.click()


async def test_a_student_reads_a_material_from_the_quoted_passage(site: Site) -> None:
    course = Course(site.client)
    await course.publish("plot.png", png())
    await course.publish("sort.py", SORT)
    passage = "\n\nFiller.\n" * 60 + "\nA vector timestamp detects concurrent events.\n"
    notes = await course.publish("clocks.md", NOTES + passage, "Clocks")
    tab = await site.open("ada")
    await tab.send(f"/materials {notes}")
    await expect(tab.reader.locator("math")).to_have_count(3)
    await expect(tab.reader.get_by_role("img", name="A plot")).to_have_js_property("naturalWidth", 240)
    await expect(tab.reader.get_by_role("link", name="the paper")).to_have_attribute(
        "href", "https://example.org/paper"
    )
    await expect(tab.reader.get_by_role("columnheader", name="event")).to_be_attached()
    await tab.check_screen("panel-markdown")
    await tab.reader.get_by_role("link", name="sorting").click()
    await expect(tab.reader.locator(".line")).to_have_count(6)
    await tab.say("/ask Which timestamp detects concurrent events?", "Who should answer")
    await tab.press("The tutor", "A vector timestamp")
    await tab.send("/source")
    await expect(tab.panel.locator("mark")).to_have_text("A vector timestamp detects concurrent events")
    await expect(tab.panel.locator("mark")).to_be_in_viewport()
    await tab.screenshot("panel-source")

    site.classroom.set_tutor(real_tutor)  # the stand-in does not read what the student has opened
    task = await course.assign("Describe your code. The report should be two pages long.", {"sort.py": SORT})
    await tab.send(f"/assignments {task}")
    await expect(tab.reader).to_contain_text("two pages")
    await tab.say("/ask tutor How long should the report be?", "two pages")
    await tab.send("/source")
    await expect(tab.panel.locator("mark")).to_contain_text(["The report should be two pages long"])
    await choose(tab, "sort.py")
    await expect(tab.panel.locator(".line")).to_have_count(6)
    await expect(tab.panel.locator(".panel-note")).to_have_count(0)
    await tab.box.press("Escape")
    await expect(tab.panel).to_have_count(0)

    # The formatted text lacks such parts of the work.
    work = await course.hand_in("ada", task, {"notes.md": "---\nauthor: Ada\n---\nDone."})
    await tab.send(f"/submissions {work}")
    await choose(tab, "Line numbers")
    await expect(tab.panel.locator(".line", has_text="author: Ada")).to_be_visible()
    await choose(tab, "Close the document")
    await expect(tab.panel).to_have_count(0)


async def test_a_folder_is_reviewed_as_a_tree_and_its_files_open_as_students_get_them(site: Site) -> None:
    markup = "misc/<img src=x onerror=alert(1)>.md"
    files = {
        "syllabus.md": "# Birds",
        "lectures/1/notes.md": "Herons wade.\n<!-- zebra -->\n",
        "lectures/2/notes.md": "Egrets wade.\n<!-- zebra -->\n",
        "lectures/c.pdf": pdf(["Swifts fly."]),
        "misc/sheet.md": "Count the birds.",
        "misc/sheet-solution.md": "Four.",
        markup: "Owls.",
    }
    tab, ada = await site.open("grace"), await Course(site.client).of("ada")
    await tab.attach("birds.zip", zipped(files), "application/zip")
    await tab.say("/sync", "Make 4 changes?")
    card = tab.replies("changes?")

    def box(path: str) -> Locator:
        return card.get_by_role("checkbox", name=path, exact=True)

    await box("lectures/2/notes.md").press("Space")
    await expect(box("lectures/")).to_be_checked(indeterminate=True)
    await expect(card.get_by_role("button", name="Confirm")).to_have_count(0)
    message = tab.page.get_by_label("Message", exact=True)
    await message.fill("yes")
    await message.press("Enter")
    await expect(tab.page.get_by_text("Apply or reset your choices first.")).to_be_visible()
    await message.fill("")
    for name, place, words in [("notes.md", 0, "Herons"), ("notes.md", 1, "Egrets"), ("c.pdf", 0, "Swifts")]:
        await card.locator(".tree-name", has_text=name).nth(place).click()
        await expect(tab.panel).to_contain_text(words)
        await expect(tab.panel).to_contain_text("Student view")
        await expect(tab.panel).not_to_contain_text("zebra")
    await box("misc/").click()
    await expect(box(markup)).to_be_checked()
    await tab.screenshot("panel-sync")
    await expire_dialog(site, tab, "grace")  # a large folder takes long to read
    await tab.press("Update preview", "Make 5 changes?")
    await expect(card).to_contain_text("Its name suggests a solution.")
    await box("misc/").click()
    await box("misc/").click()
    await expect(box("misc/sheet.md")).to_be_checked()
    await expect(box("misc/sheet-solution.md")).not_to_be_checked()

    await tab.page.keyboard.press("Escape")
    await tab.resize({"width": 390, "height": 844})
    await card.get_by_role("button", name="Make assignment : misc/sheet.md").click()
    await card.get_by_label("Points").fill("20")
    await card.get_by_label("Due").fill("2090-02-17")
    await tab.check_screen("folder-tree-phone")
    await tab.press("Apply", "20 points, due Fri 17 Feb 2090 23:59")
    await card.get_by_role("button", name="syllabus.md", exact=True).click()
    await expect(tab.panel.get_by_role("heading", name="Birds")).to_be_visible()
    await tab.page.keyboard.press("Escape")
    await card.get_by_role("button", name="Held 1").click()
    await expect(card.get_by_role("checkbox")).to_have_count(1)
    assert not await ada.get_all(Material)
    await tab.press("Confirm", "Made 5 changes.")
    assert (len(await ada.get_all(Material)), [each.points for each in await ada.get_all(Assignment)]) == (
        4,
        [20],
    )


@pytest.mark.long
async def test_a_grader_gets_past_endless_formulas_and_marks_a_line_in_an_archive(site: Site) -> None:
    course = Course(site.client)
    task = await course.assign()
    endless = "\n\n".join(
        [
            r"$\def\a{x+x}\a$",
            "$$\\begin%\n{alignat}{999999999}a\\end{alignat}$$",
            "$" + r"\llap{" * 40 + "x" + "}" * 40 + "$",
            "$" + r"\cancelto{a}{" * 7 + "x" + "}" * 7 + "$",
            "$y^2$",
        ]
    )
    await course.hand_in("ada", task, {"sort.py": SORT, "proof.md": endless})
    await course.hand_in(
        "linus", task, {"work.zip": zipped({"a.txt": "Read.\n" * 99, "src/2 sort.py": SORT})}
    )
    tab = await site.open("grace")
    await tab.send(f"/gradenext {task}")
    await tab.desk_shows("S1")
    await tab.page.get_by_role("group", name="Files").get_by_role("button", name="proof.md").click()
    await expect(tab.page.locator(".work math")).to_have_text(["y2"])
    await expect(tab.page.get_by_text("This view is simplified")).to_be_visible()
    await tab.page.keyboard.press("Enter")
    await tab.desk_shows("S2")
    await tab.screenshot("desk-archive")
    await tab.page.get_by_role("group", name="work.zip").get_by_text("2 sort.py").click()
    await tab.page.locator(".line", has_text="in place").click()
    await tab.page.keyboard.type("-2 Return a copy.\n")
    await expect(tab.page.locator(".desk-place")).to_contain_text("line 5")
    await expect(tab.page.locator(".work")).to_contain_text("Return a copy.")
    await tab.check_screen("desk-code")


async def test_each_kind_of_file_fits_a_small_phone_and_runs_nothing(site: Site) -> None:
    course = Course(site.client)
    table = "\n".join(",".join(f"cell {row} {column}" for column in range(9)) for row in range(60))
    files = {
        "hostile.md": HOSTILE,
        "lab.ipynb": LAB,
        "slides.pdf": pdf(["One"], ["Two"]),
        "data.csv": table,
        "a.bin": bytes(range(256)),
    }
    task = await course.assign("Read `all` of it.", files)
    tab = await site.open("ada", **PHONE | {"viewport": {"width": 320, "height": 600}})
    await tab.visit(f"/assignments {task}", "Read all of it.")

    await choose_here(tab, "hostile.md")
    await expect(tab.reader).to_contain_text("<script>")
    await expect(tab.reader.locator("math")).not_to_have_count(0)
    await expect(tab.reader.locator(".prose :is([href], [src], [id], [onclick], script)")).to_have_count(0)
    await choose_here(tab, "lab.ipynb")
    await expect(tab.reader.locator("math").nth(1)).to_have_text("x∈ℝ")
    await expect(tab.reader.locator("img").last).to_have_js_property("naturalWidth", 80)
    await tab.check_screen("panel-notebook")

    await choose_here(tab, "slides.pdf")
    await choose_here(tab, "Next page")
    await expect(tab.reader.get_by_role("img", name="Page 2 of 2")).to_be_visible()
    await expect(tab.reader.get_by_role("button", name="Next page")).to_be_focused()
    await choose_here(tab, "Zoom in")
    await expect(tab.reader.get_by_text("Two")).to_be_visible()
    await tab.check_screen("panel-pdf")

    await choose_here(tab, "data.csv")
    await tab.reader.get_by_text("cell 59 8").scroll_into_view_if_needed()
    await expect(tab.reader.get_by_role("columnheader", name="cell 0 8")).to_be_in_viewport()
    await expect(tab.reader.get_by_role("rowheader", name="cell 59 0")).to_be_in_viewport()
    await tab.check_screen("panel-table")

    await choose_here(tab, "a.bin")
    async with tab.page.expect_download() as started:
        await tab.reader.locator(".panel-body").get_by_role("link", name="Download a.bin").click()
    assert (await (await started.value).path()).read_bytes() == files["a.bin"]
    assert await tab.page.title() != "ran"


@pytest.mark.long
async def test_the_chat_does_not_repeat_a_long_text_beside_the_panel(site: Site) -> None:
    course = Course(site.client)
    material = await course.publish("long.md", "A sentence of the lecture.\n\n" * 200)
    tab = await site.open("grace")
    reply = await tab.say(f"/materials preview=yes {material}", "long.md")
    await expect(tab.panel).to_contain_text("lecture")
    await expect(reply).not_to_contain_text("lecture")
    await reply.get_by_role("button", name="Show the text here").click()
    await expect(reply).to_contain_text("lecture")
    await tab.attach("empty.txt", b"")
    await expect(tab.page.get_by_text("empty.txt is empty.")).to_be_visible()


@pytest.mark.long
async def test_the_report_of_tests_is_text_and_fits_a_phone(site: Site) -> None:
    course, runner = Course(site.client), await PlayedRunner.of(site.classroom)
    task = await course.assign()
    await add_tests(await course.of("grace"), task)
    tab = await site.open("ada")
    await course.hand_in("ada", task, {"sort.py": SORT})
    output = f"<img src=x onerror=alert(1)>\n    assert sort([2, 1]) == [1, 2]\n{'long' * 60}"
    tests = [
        case("test_empty", passes=True, points=2),
        case("test_one", passes=True, output="printed"),
        case(f"test_{'reversed_' * 9}", points=3, message="[2, 1] != [1, 2]", output=output),
        case("test_zebra", visibility="TEST_VISIBILITY_HIDDEN"),
    ]
    await runner.report(await runner.claim(), lms.TestReport(tests=tests))
    await tab.shows("2 of 3 tests pass")
    await tab.button("Whole report").click()
    await expect(tab.panel.locator("pre", has_text="<img src=x")).to_be_visible()
    await expect(tab.panel.locator("li")).to_have_count(3)
    await expect(tab.panel.get_by_text("printed")).to_be_hidden()
    await tab.check_screen("panel-report")
    await tab.resize(PHONE["viewport"])
    await tab.panel.get_by_text("test_one").click()
    await expect(tab.panel.get_by_text("printed")).to_be_visible()
    await tab.check_screen("panel-report-phone")
    await choose(tab, "sort.py")
    await expect(tab.panel.locator(".line")).to_have_count(6)


@pytest.mark.long
async def test_open_reads_the_open_document_again_and_escape_closes_it_before_a_reply(site) -> None:
    grace, ada = await site.open("grace"), await site.other("ada")
    course = Course(site.client)
    await course.hand_in("ada", await course.assign(), {"sort.py": SORT})
    await grace.send("/submissions S1")
    await expect(grace.panel).to_contain_text("in place")
    async with grace.page.expect_request("**/api/view/item"):
        await grace.button("Open the work").click()
    await grace.place("Chat").click()
    await ada.say("/ask instructor Is the room open?")
    await (await grace.shows("Is the room open?")).get_by_role("button", name="Reply").click()
    await grace.box.press("Escape")
    await expect(grace.panel).to_have_count(0)
    await expect(grace.page.locator(".replying")).to_be_visible()


@pytest.mark.long
async def test_the_marks_of_quotes_are_highlighted_announced_and_opened(site: Site) -> None:
    quotes = {
        "rules.md": "Bring these:\n- a pen\n»- one book«\n\n| Part | Weight |\n|---|---|\n»| Exam | 40% |«",
        "mean.md": "Add <b>all</b>. »The mean of $n$ is $$\\frac{s}«{n}$$\nIt is not robust.",
        "mean.py": "def mean(xs):\n    »return sum(xs) / len(xs)«",
        "exam.md": "»الامتحان في القاعة 204.«" + " يمكنك إحضار كتاب واحد إلى الامتحان النهائي." * 7,
    }
    for name, text in quotes.items():
        await Course(site.client).publish(name, unmarked(text), name)
    site.classroom.set_tutor(lambda *_: marked_answer(quotes, abstained=True))
    tab = await site.open("ada", viewport={"width": 390, "height": 1400})
    reply = await tab.say("/ask tutor What is the mean?", "Closest in the course")
    marks = reply.locator("mark")
    await expect(marks).to_contain_text(["- one book", "| Exam | 40% |", "The mean", "return sum", "204"])
    await expect(marks.locator("math")).to_have_count(2)
    await expect(reply).to_contain_text("Add <b>all</b>.")
    await expect(marks.last).to_have_css("direction", "rtl")
    await expect(reply.get_by_text("Closest in the course")).to_have_css("direction", "ltr")
    spoken = "Highlighted: - one book End of the highlight."
    await expect(tab.page.get_by_role("log")).to_contain_text(spoken)
    assert spoken in await reply.aria_snapshot()
    await tab.check_screen("marked-quotes")
    await tab.resize({"width": 1280, "height": 800})
    await tab.send("/source")
    await expect(tab.panel.locator("mark")).to_contain_text(["one book", "Exam", "40"])


@pytest.mark.long
async def test_a_link_opens_a_recording_which_plays_from_any_place(site: Site) -> None:
    with wave.open(sound := io.BytesIO(), "wb") as writer:
        writer.setparams((1, 2, 8_000, 0, "NONE", ""))
        writer.writeframes(bytes(16_000 * 600))
    course = Course(site.client)
    work = await course.hand_in("ada", await course.assign(), {"talk.wav": sound.getvalue()})
    broken = await course.publish("film.mp4", b"No film.")
    tab = await site.open("grace")
    await tab.page.evaluate(f"location.hash = 'submissions/{work}'")
    player = tab.panel.locator("audio")
    await expect(player).to_have_js_property("duration", 600)
    await player.evaluate("(player) => { player.currentTime = 599.5; return player.play(); }")
    await expect(player).to_have_js_property("ended", True)
    await tab.check_screen("panel-sound")
    await tab.send(f"/materials {broken}")
    await expect(tab.reader).to_contain_text("This browser cannot play the file.")


@pytest.mark.long
async def test_a_new_first_day_updates_the_preview_by_itself(site: Site) -> None:
    tab = await site.open("grace")
    await tab.attach("birds.zip", zipped({"week1/a.md": "Herons.", "week2/b.md": "Owls."}), "application/zip")
    card = await tab.say("/sync", "changes?")
    await card.get_by_label("Week 1 begins on").fill("2090-02-06")
    await expect(card).to_contain_text("13 Feb 2090")
    await expect(card.get_by_role("button", name="Confirm")).to_be_visible()
