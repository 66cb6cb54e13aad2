"""The reader in Chromium as a phone."""

import re

import pytest
from playwright.async_api import Locator, expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.documents import Course
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.asyncio(loop_scope="module")

UPRIGHT, SIDEWAYS = {"width": 390, "height": 844}, {"width": 844, "height": 390}
PASSAGE = "A quorum is a majority of the nodes."
MATCH_IS_IN_VIEW = """() => [...CSS.highlights.get("current-match") ?? []].some((range) => {
    const {x, y, width, height} = range.getBoundingClientRect();
    return document.elementFromPoint(x + width / 2, y + height / 2)?.contains(range.startContainer);
})"""
WATCH_PAGES = """() => {
    window.watched = {};
    const { parse } = JSON;
    JSON.parse = (text) => {
        const data = parse(text);
        const root = data?.view?.root;
        if (root?.kind !== "page") return data;
        watched[root.number] = new WeakRef(root);
        // The cache takes each picture for a very large one, so a few pages fill it.
        const picture = root.data;
        let reads = 0;
        Object.defineProperty(root, "data", {get: () => (reads++ ? picture : {length: 20_000_000})});
        return data;
    };
}"""


def deck() -> bytes:
    slides = [[f"Slide {number}"] for number in range(1, 63)]
    slides[45].append(PASSAGE)
    slides[9].append("Each Quorum overlaps.")
    return pdf(*slides).replace(b"[0 0 612 792]", b"[0 570 320 750]")


def slide(tab: Tab, number: int) -> Locator:
    return tab.reader.get_by_role("img", name=f"Page {number} of 62")


async def spread_fingers(tab: Tab, x: float, y: float) -> None:
    devtools = await tab.page.context.new_cdp_session(tab.page)
    for kind, gap in (("touchStart", 40), ("touchMove", 60), ("touchMove", 80), ("touchEnd", 0)):
        points = [{"x": x - gap, "y": y}, {"x": x + gap, "y": y}] if gap else []
        await devtools.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": points})


async def test_a_student_scrolls_turns_zooms_finds_and_asks_in_a_deck(site: Site) -> None:
    await Course(site.client).publish("raft.pdf", deck(), "Raft")
    tab = await site.open("ada", fragment="#materials/M1", **PHONE | {"viewport": UPRIGHT})
    number = tab.reader.get_by_label("Page, 1 to 62")
    await expect(slide(tab, 2)).to_be_in_viewport()
    await expect(tab.box).to_be_hidden()
    assert await tab.reader.bounding_box() == {"x": 0, "y": 0, **UPRIGHT}

    await tab.reader.locator("[data-at='30']").evaluate("(leaf) => leaf.scrollIntoView()")
    await expect(number).to_have_value("30")
    await expect(slide(tab, 2)).to_have_count(0)  # only near pages take memory
    await tab.resize(SIDEWAYS)
    await expect(slide(tab, 30)).to_be_in_viewport(ratio=0.99)
    assert (await slide(tab, 30).bounding_box())["height"] > 320
    await tab.resize(UPRIGHT)

    await tab.button("Find in this file").tap()
    await tab.page.keyboard.insert_text("quorum")
    await expect(tab.reader.get_by_role("search")).to_contain_text("2 of 2")
    await expect(number).to_have_value("46")
    await tab.page.wait_for_function(MATCH_IS_IN_VIEW)
    assert PASSAGE in await tab.reader.aria_snapshot()
    line = tab.reader.get_by_text(PASSAGE)
    await line.select_text()
    await tab.reader.get_by_label("Your question (optional)").fill("Why a majority?")
    await tab.check_screen("reader-phone")
    await tab.press("Ask the tutor", "From the tutor")
    await tab.screenshot("reader-tutor")
    await tab.page.go_back()
    await expect(tab.own(f"Why a majority? “{PASSAGE}”")).to_be_attached()
    await expect(tab.box).to_be_hidden()

    word = line.get_by_text("majority")
    before = await word.bounding_box()
    await spread_fingers(tab, before["x"], before["y"])
    await expect(tab.reader.locator(".zoom")).to_contain_text("200 %")
    doubled = before | {"width": 2 * before["width"], "height": 2 * before["height"]}
    assert await word.bounding_box() == pytest.approx(doubled, abs=3)

    await line.select_text()
    await tab.button("Quote in a thread").tap()
    await expect(tab.view.locator("textarea")).to_have_value(f"“{PASSAGE}” (Raft, page 46)\n\n")
    await tab.page.go_back()
    await expect(number).to_have_value("46")

    await tab.page.evaluate("location.hash = 'materials/M1/p10'")
    await expect(slide(tab, 10)).to_be_in_viewport()
    await tab.button("Next page").tap()
    await expect(number).to_have_value("11")
    await tab.page.reload()
    await expect(number).to_have_value("11")
    await tab.button("Leave full screen").tap()
    await expect(tab.view_button("Ask about this")).to_be_visible()


@pytest.mark.long
async def test_a_link_opens_an_attached_text_at_its_spot_and_the_keyboard_finds_in_it(site: Site) -> None:
    text = "\n\n".join(f"Step {number} of the **café**'s plan." for number in range(200))
    await Course(site.client).assign(files={"a.txt": "Other.", "plan.md": text})
    tab = await site.open("ada", fragment="#assignments/A1/f2s500")
    await expect(tab.reader.get_by_text("Step 100 of")).to_be_in_viewport()
    await tab.page.keyboard.press("Control+f")
    await tab.reader.get_by_role("textbox", name="Find in this file").fill("70 of the Cafe's")
    await expect(tab.reader.get_by_role("search")).to_contain_text("1 of 2")
    await tab.page.keyboard.press("Enter")
    await expect(tab.reader.get_by_text("Step 170 of")).to_be_in_viewport()
    await tab.page.keyboard.press("Escape")
    await expect(tab.reader.get_by_role("search")).to_have_count(0)
    await tab.page.reload()
    await expect(tab.reader.get_by_text("Step 170 of")).to_be_in_viewport()
    await tab.page.keyboard.press("Escape")
    await expect(tab.page).to_have_url(re.compile("#assignments/A1$"))


@pytest.mark.long
async def test_pages_that_were_left_behind_are_freed(site: Site) -> None:
    await Course(site.client).publish("raft.pdf", deck(), "Raft")
    tab = await site.open("ada", **PHONE | {"viewport": SIDEWAYS})
    await tab.page.evaluate(WATCH_PAGES)
    await tab.page.evaluate("location.hash = 'materials/M1/read'")
    for number in (20, 40, 60):
        await tab.reader.locator(f"[data-at='{number}']").evaluate("(leaf) => leaf.scrollIntoView()")
        await expect(slide(tab, number)).to_be_in_viewport()
    await expect(slide(tab, 40)).to_have_count(0)
    await tab.page.request_gc()
    assert await tab.page.evaluate("[20, 60].map((page) => Boolean(watched[page].deref()))") == [False, True]
