"""A submission with comments at their places, in Chromium."""

import io
from uuid import uuid4

import pytest
from PIL import Image
from playwright.async_api import Locator, expect

from bot.arguments.places import parse_place
from bot.client import Comment, Deduction, MarkPlace, Submission
from bot.client.grading_queue import PieceKey
from tests.bot.commented_pdfs import words_in
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.client import Refused, text_of
from tests.bot.web.documents import LAB, SORT, Course, report
from tests.bot.web.spotted_files import GREEN, SPOT_OF_PHOTO, SPOTS_OF_SCAN, middle_of, photo, scan
from tests.libreoffice import use_libreoffice
from tests.lms_cluster.course_files import zipped

pytestmark = pytest.mark.asyncio(loop_scope="module")

_MOUNT = """async (first) => {
    const {h, render, loadWork} = await import("./static/probe.js");
    const {Work, loadAhead} = await loadWork();
    const frame = document.body.appendChild(document.createElement("div"));
    frame.style.cssText = "position: fixed; inset: 0; z-index: 99; display: flex";
    const onPlace = (place) => show({marks: [{id: "C1", label: "1", text: "−2: Why?", places: [place]}]});
    const props = {onPlace};
    const show = (changes) => {
        render(h(Work, Object.assign(props, changes)), frame);
        return frame.textContent;
    };
    Object.assign(window, {show, props, loadAhead});
    show(first);
}"""


async def mounted(site: Site, props: dict, **options) -> Tab:
    """Shows the component over the page. Each chosen place becomes its only mark."""
    tab = await site.open("grace", **options)
    await tab.page.evaluate(_MOUNT, props)
    return tab


async def chosen(tab: Tab, *names: str) -> tuple:
    place = await tab.page.evaluate("props.marks[0].places[0]")
    return tuple(place[name] for name in names)


async def middle(element: Locator) -> tuple[float, float]:
    box = await element.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


@pytest.mark.usefixtures("probe")
async def test_a_place_is_the_same_spot_under_any_rotation_crop_and_zoom(site: Site) -> None:
    course = Course(site.client)
    files = {"scan.pdf": scan(), "a.jpg": photo(), "b.webp": photo("WEBP")}
    work = await course.hand_in("ada", await course.assign(), files)
    stored = {file.name: file.sha256 for file in (await (await course.of("ada")).get(Submission, work)).files}
    tab = await mounted(site, {"item": work}, viewport={"width": 600, "height": 500})
    spots = [("scan.pdf", page, spot) for page, spot in enumerate(SPOTS_OF_SCAN, 1)]
    # The last file comes first, so that nothing below a place changes its size.
    for name, page, (x, y) in [("b.webp", 1, SPOT_OF_PHOTO), ("a.jpg", 1, SPOT_OF_PHOTO), *spots]:
        place = {
            "sha256": stored[name],
            "page": page,
            "x": x - 400,
            "y": y - 400,
            "width": 800,
            "height": 800,
        }
        marks = [{"id": "C2", "label": "2", "text": "Here", "places": [place]}]
        for label in ("Rotate", "Zoom in" if page % 2 else "Zoom out", ""):
            await tab.page.evaluate("(marks) => show({marks, shown: {id: 'C2'}})", marks)
            await expect(tab.page.locator(".target")).to_be_in_viewport(ratio=0.9)
            await expect(tab.page.locator(".leaf:has(.target) img")).to_have_js_property("complete", True)
            if label:
                await tab.button(label).click()
        area = tab.page.locator(".target")
        seen = Image.open(io.BytesIO(await area.screenshot()))
        assert middle_of(GREEN, seen) == pytest.approx((seen.width / 2, seen.height / 2), abs=3), (name, page)
        await area.click(force=True)
        assert await chosen(tab, "name", "page", "width") == (name, page, 0)
        assert await chosen(tab, "x", "y") == pytest.approx((x, y), abs=50)


@pytest.mark.long
@pytest.mark.usefixtures("probe")
async def test_the_mouse_and_the_keyboard_choose_lines_cells_and_boxes(site: Site) -> None:
    course = Course(site.client)
    files = {"ada.zip": zipped({"ada/sort.py": SORT}), "lab.ipynb": LAB, "photo.jpg": photo()}
    work = await course.hand_in("ada", await course.assign(), files, "One\nTwo\nThree")
    tab = await mounted(site, {"item": work, "hidesNames": True})
    shown = tab.page.locator(".work")

    async def point(*keys: str) -> None:
        await tab.button("Place a comment").press("Enter")
        for key in (*keys, "Enter"):
            await tab.page.keyboard.press(key)

    await shown.get_by_text("in place").drag_to(shown.get_by_text("Sorts."))
    assert await chosen(tab, "name", "member", "first_line", "last_line") == ("ada.zip", "ada/sort.py", 1, 5)
    await expect(shown.locator(".line.marked")).to_have_count(5)
    await tab.screenshot("work-lines")
    await point("PageUp", "PageUp", "ArrowDown", "Shift+PageDown")
    assert await chosen(tab, "sha256", "first_line", "last_line") == ("", 2, 3)
    await shown.get_by_text("plot()").click()
    assert await chosen(tab, "name", "cell") == ("lab.ipynb", 3)
    await tab.screenshot("work-cell")
    await shown.get_by_role("group", name="Files").get_by_text("File 3.jpg").click()
    await expect(shown.get_by_role("img", name="File 3.jpg")).to_be_in_viewport(ratio=0.5)
    await point("Shift+End", "Shift+ArrowDown")
    assert await chosen(tab, "name", "page", "width", "height") == ("photo.jpg", 1, 2000, 200)
    await tab.screenshot("work-box")

    await expect(shown).not_to_contain_text("ada")
    async with tab.page.expect_download() as started:
        await shown.get_by_role("link", name="Download File 1.zip").click()
    assert (await started.value).suggested_filename == f"{work}.zip"


@pytest.mark.long
async def test_a_material_opens_by_itself_after_a_long_conversion(site: Site, monkeypatch) -> None:
    use_libreoffice(monkeypatch)
    monkeypatch.setattr("bot.adapters.web.viewer.routes.WAIT_SECONDS", 0)
    material = await Course(site.client).publish("colonies.docx", report())
    tab = await site.open("ada")
    await tab.send(f"/materials {material}")
    await expect(tab.page.get_by_role("img", name="Page 1")).to_be_visible(timeout=60_000)


@pytest.mark.long
@pytest.mark.usefixtures("probe")
async def test_a_word_file_has_pages_with_places_and_keeps_comments_on_its_lines(
    site: Site, monkeypatch
) -> None:
    use_libreoffice(monkeypatch)
    course = Course(site.client)
    work = await course.hand_in("ada", await course.assign(), {"herons.docx": report()})
    grace, key = await course.of("grace"), PieceKey(work)
    sha256 = (await grace.get(Submission, work)).files[0].sha256
    earlier = {
        "id": "C2",
        "label": "2",
        "text": "Which year?",
        "places": [{"sha256": sha256, "first_line": 1}],
    }
    tab = await mounted(site, {"item": work, "marks": [earlier]})
    page = tab.page.get_by_role("img", name="Page 1 of 2")
    await expect(page).to_be_visible(timeout=60_000)
    await expect(tab.page.locator(".pin-note")).to_contain_text("Which year?")
    await tab.screenshot("work-word")
    await page.click()
    assert await chosen(tab, "name", "page") == ("herons.docx", 1)
    await tab.button("As text").click()
    await expect(tab.page.locator(".work table")).to_contain_text("colonies")
    await tab.screenshot("work-word-text")

    await grace.claim(str(uuid4()), key)
    place = parse_place("page 2", await grace.get(Submission, work))
    piece = await grace.put_mark(str(uuid4()), key, "", Comment(text="Where?"), [place])
    await grace.grade_piece(str(uuid4()), key, piece.earned)
    content = await (await site.other("grace")).download(
        {"url": f"api/view/download?item={work}&comments=yes"}
    )
    assert words_in(content).endswith("herons.docx, page 1 herons.docx, page 2 1 1 Where?")


@pytest.mark.long
@pytest.mark.usefixtures("probe")
async def test_a_finger_taps_a_point_and_draws_a_box(site: Site) -> None:
    course = Course(site.client)
    work = await course.hand_in("ada", await course.assign(), {"scan.pdf": scan()})
    tab = await mounted(site, {"item": work}, **PHONE)
    page = tab.page.get_by_role("img", name="Page 1 of 4")
    await page.tap()
    await expect(tab.page.locator(".pinned.point .pin")).to_be_visible()
    assert await chosen(tab, "x", "y") == pytest.approx((5000, 5000), abs=50)
    await tab.button("Place a comment").tap()
    await expect(tab.page.locator(".pending")).to_be_visible()
    await tab.screenshot("work-phone")
    (x, y), screen = await middle(page), await tab.page.context.new_cdp_session(tab.page)
    for kind, points in (("Start", [{"x": x + 60, "y": y}]), ("Move", [{"x": 2, "y": 690}]), ("End", [])):
        await screen.send("Input.dispatchTouchEvent", {"type": f"touch{kind}", "touchPoints": points})
    await expect(tab.page.locator(".pinned:not(.point) .pin")).to_be_visible()
    assert await chosen(tab, "page", "x") == (1, 0)
    assert sum(await chosen(tab, "y", "height")) == 10000


@pytest.mark.usefixtures("probe")
async def test_work_that_was_loaded_ahead_is_in_the_first_render_until_the_sign_out(site: Site) -> None:
    course = Course(site.client)
    task = await course.assign()
    ada, linus, edsger = [
        await course.hand_in(name, task, {"a.py": f"by_{name}"}) for name in ("ada", "linus", "edsger")
    ]
    tab = await mounted(site, {"item": ada})
    tab.failures_allowed = "40[13]"
    await expect(tab.page.locator(".work")).to_contain_text("by_ada")
    await tab.page.evaluate("(item) => loadAhead(item)", linus)
    assert "by_linus" in await tab.page.evaluate("(item) => show({item})", linus)
    assert "by_" not in await tab.page.evaluate("(item) => show({item})", edsger)
    await expect(tab.page.locator(".work")).to_contain_text("by_edsger")
    await tab.box.fill("/logout")
    await tab.box.press("Enter")
    await expect(tab.page.locator(".titles")).not_to_contain_text("grace")
    assert "by_" not in await tab.page.evaluate("(item) => show({item})", linus)


async def test_a_student_gets_only_released_comments_in_the_panel_and_the_pdf(site: Site) -> None:
    course = Course(site.client)
    task, grace = await course.assign(), await course.of("grace")
    work = await course.hand_in("ada", task, {"scan.pdf": scan(), "notes.md": "# Plan\n\nSort it."})
    pages, notes = (file.sha256 for file in (await grace.get(Submission, work)).files)

    async def comment(text: str, version: int | None, **place) -> None:
        key, new = PieceKey(work, version=version), Comment(text=text, deductions=(Deduction(amount=200),))
        await grace.claim(str(uuid4()), key)
        piece = await grace.put_mark(str(uuid4()), key, "", new, [MarkPlace(**place)])
        await grace.grade_piece(str(uuid4()), key, piece.earned)

    await comment("No base case.", None, sha256=pages, page=3, x=7000, y=8000, width=2000, height=1500)
    await comment("Say $n^2$.", 1, sha256=notes, first_line=3, last_line=3)
    ada, linus = await site.other("ada"), await site.other("linus")
    asked, download = {"item": work, "comments": True}, {"url": f"api/view/download?item={work}&comments=yes"}
    assert (await ada.request("POST", "api/view/item", json=asked))["comments"] is None
    assert "no grade yet" in text_of(await ada.say(f"/submissions {work} comments=yes"))
    with pytest.raises(Refused):
        await ada.download(download)
    await grace.release_grade(str(uuid4()), work)
    await comment("A zebra.", 2, sha256=pages, page=1)
    with pytest.raises(Refused):
        await linus.download(download)
    with pytest.raises(Refused):
        await linus.request("POST", "api/view/item", json=asked)

    tab = await site.open("ada", **PHONE | {"viewport": {"width": 390, "height": 844}})
    reply = await tab.visit(f"/grades {task}", "Graded by")
    await tab.screenshot("comments-card")
    await reply.get_by_role("button", name="Open the work with comments").click()
    listed = tab.panel.get_by_role("list", name="Comments").get_by_role("listitem")
    await expect(listed).to_have_text(
        ["1No base case. (−2)scan.pdf, page 3", "2Say n2$n^2$. (−2)notes.md, line 3"]
    )
    await listed.get_by_role("button", name="line 3").tap()
    await expect(tab.panel.locator(".marked", has_text="Sort it.")).to_be_in_viewport()
    await listed.get_by_role("button", name="page 3").press("Enter")
    await expect(tab.panel.locator(".pin-words")).to_be_in_viewport()
    await expect(tab.panel.get_by_role("img", name="Page 3 of 4")).to_be_visible()
    await tab.check_screen("comments-phone")
    await tab.button("Close the document").tap()
    await reply.get_by_role("button", name="Comment 1").tap()
    await tab.button("Show it in the work").tap()
    await expect(tab.panel.locator(".pin-words")).to_be_in_viewport()
    await expect(tab.panel.get_by_role("img", name="Page 3 of 4")).to_be_in_viewport()
    async with tab.page.expect_download() as started:
        await tab.panel.get_by_role("link", name="PDF with comments").click()
    content = (await (await started.value).path()).read_bytes()
    assert "16 / 20" in words_in(content)
    assert "zebra" not in words_in(content)

    await tab.resize({"width": 1280, "height": 800})
    await tab.screenshot("comments-desktop")
    await ada.say(f"/submissions {work} comments=yes")
    (file,) = (await ada.shows("with comments"))["files"]
    assert (file["name"], await ada.download(file)) == ("Sorting with comments.pdf", content)


@pytest.mark.long
async def test_staff_hand_in_a_mailed_file_from_the_assignment(site: Site) -> None:
    task = await Course(site.client).assign()
    grace, ada = await site.open("grace"), await site.other("ada")
    await grace.visit(f"/assignments {task}", "Sorting")
    await grace.choose("Hand in for a student")
    form = grace.page.locator("form.form")
    await form.get_by_label("Student").fill("Ada")
    async with grace.page.expect_response("**/api/uploads?*"):
        file = {"name": "mailed.txt", "mimeType": "text/plain", "buffer": b"Sorted."}
        await form.locator("input[type=file]").set_input_files(file)
    await grace.screenshot("submit-for-form")
    await grace.press("Continue", "Hand in Sorting for Ada?")
    await grace.press("Hand in", "Handed in by")
    await ada.shows("Grace has handed in Sorting for you")
