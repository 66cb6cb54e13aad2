"""The search in Chromium."""

import pytest
from playwright.async_api import expect

from bot.client import ListSlice, NewAnnouncement, NewReply, NewThread, SearchHit, ThreadAudience
from bot.core.call_options import long_work
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course
from tests.lms_cluster.course_files import pdf
from tests.waiting import eventually

pytestmark = pytest.mark.asyncio(loop_scope="module")


def slides(count: int, with_heron: int) -> bytes:
    pages = [[f"Count the ducks at pond {number + 1}."] for number in range(count)]
    pages[with_heron - 1] = ["The heron nests in reeds."]
    return pdf(*pages)


async def test_a_hit_shows_its_passage_and_opens_at_its_page_or_post(site) -> None:
    course = Course(site.client)
    await course.assign(files={"data.txt": "1 2 3", "sheet.pdf": slides(5, 4)})
    with long_work(site.client) as patient:
        await Course(patient).publish("birds.pdf", slides(40, 30), "Birds")
    ponds = "".join(f"## Pond {number}\n\nIt has ducks.\n\n" for number in range(30))
    await course.publish("notes.md", f"{ponds}## Food\n\nA **grey** heron eats fish.", "Notes")
    grace = await course.of("grace")
    await grace.post("the-news", NewAnnouncement(text="We watch herons on Friday. <b>Bring boots.</b>"))
    thread = (
        await grace.post(
            "the-thread", NewThread(text="Which birds have you seen?", audience=ThreadAudience.CLASS)
        )
    ).item
    for number in range(12):
        await grace.post(
            f"the-reply-{number}", NewReply(thread_id=thread, text="One heron." if number == 9 else "A swan.")
        )

    async def is_indexed() -> bool:
        return (await grace.get_part(SearchHit, ListSlice(0, 1), words="reeds")).total == 2

    site.classroom.start_indexing_sheets()
    await eventually(is_indexed)
    ada = await site.open("ada", **PHONE)
    place = await ada.visit("/materials heron", "The heron nests in reeds.")
    rows = place.get_by_role("listitem")
    await expect(rows.locator("mark")).to_have_text(["heron", "heron", "herons", "heron", "heron"])
    await ada.check_screen("search-phone")
    for words, target in (
        ("page 30", ada.reader.get_by_role("img", name="Page 30 of 40").first),
        ("sheet.pdf", ada.reader.get_by_role("img", name="Page 4 of 5").first),
        ("Notes", ada.reader.locator("mark", has_text="heron eats fish")),
        ("Which birds", ada.page.locator(".post.is-found", has_text="One heron.")),
        ("Announcement", ada.view.locator(".summary:has(.page-header)", has_text="Bring boots.")),
    ):
        await rows.filter(has_text=words).click()
        await expect(target).to_be_in_viewport()
        await ada.screenshot(f"search-opened-{words}")
        await ada.page.go_back()
        await expect(place.get_by_role("searchbox")).to_have_value("heron")

    await ada.page.set_viewport_size({"width": 1366, "height": 768})
    await place.get_by_role("searchbox").fill("duc")
    await expect(rows.first).to_contain_text("ducks")
    await ada.screenshot("search-desktop")
    await rows.nth(15).scroll_into_view_if_needed()
    await expect(rows.nth(16)).to_be_attached()


@pytest.mark.long
async def test_a_hit_low_on_a_page_shows_as_much_of_that_page_as_fits(site) -> None:
    low = ["Waders", *[""] * 40, "The heron nests in reeds."]
    await Course(site.client).publish("birds.pdf", pdf(["Ducks"], low, ["Swans"], ["Geese"]), "Birds")
    ada = await site.open("ada", **PHONE)
    place = await ada.visit("/materials heron", "The heron nests in reeds.")
    for width, height, words in ((390, 844, "Waders"), (700, 375, "heron")):
        await ada.resize({"width": width, "height": height})
        await place.get_by_role("listitem").click()
        await expect(ada.reader.locator(".text-layer").get_by_text(words)).to_be_in_viewport()
        await ada.page.go_back()
