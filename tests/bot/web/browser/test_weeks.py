"""Staff build a week in the place Materials."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import day
from tests.bot.web.browser.tabs import Tab
from tests.bot.web.documents import Course

pytestmark = pytest.mark.asyncio(loop_scope="module")

DROP = """(target, names) => {
  const dataTransfer = new DataTransfer();
  for (const name of names) dataTransfer.items.add(new File([`About ${name}`], name));
  for (const type of ["dragenter", "dragover", "drop"])
    target.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
}"""


async def choose_for(tab: Tab, title: str, label: str) -> None:
    await tab.view_button(f"More about {title}").click()
    await tab.view_button(label).click()


async def test_a_newcomer_builds_a_week_and_publishes_it(site: Site) -> None:
    grace = await site.open("grace", viewport={"width": 1366, "height": 768})
    ada = await site.open("ada", fragment="#materials")
    page, view = grace.page, grace.view
    await page.get_by_role("button", name="Publish a week").first.click()
    await expect(grace.view_button("Add a week")).to_be_visible()
    await grace.screenshot("weeks-empty")
    for title in ("Week 1: Birds", "Week 2: Bats"):
        await grace.view_button("Add a week").click()
        await view.get_by_label("Title").fill(title)
        await page.keyboard.press("Enter")
        await expect(view.get_by_role("heading", name=title)).to_be_visible()
        await expect(grace.view_button("Add a week")).to_be_focused()
    week = view.get_by_role("rowgroup", name="Week 1: Birds")
    items = week.locator(".row-target")
    await week.evaluate(DROP, ["herons.txt", "hw1_solutions.txt", "owls.txt"])
    await expect(items).to_have_text(["herons", "owls"])
    await expect(grace.task).to_contain_text("hw1_solutions.txt: Its name suggests a solution.")
    await grace.screenshot("weeks-dropped")

    await week.get_by_role("button", name="Add an assignment").click()
    await grace.task.get_by_label("Title").fill("Count")
    await grace.task.get_by_label("Points").first.fill("5")
    await grace.task.locator("input[type=date]").first.fill(day(9))
    await grace.task.get_by_label("Instructions").fill("Count them.")
    await grace.press("Add to the week", "Added “Count” to the week")
    await expect(items).to_have_text(["herons", "owls", "Count"])

    # The focus moves with the row, so a key can be pressed again.
    await grace.view_button("Move “herons”").press("ArrowDown")
    await expect(items).to_have_text(["owls", "herons", "Count"])
    await page.keyboard.press("ArrowDown")
    await grace.view_button("Move “Week 1: Birds”").press("ArrowDown")
    for old, new in (("owls", "Owls"), ("Count", "Census")):
        await choose_for(grace, old, "Rename or move")
        await week.get_by_label("Title").fill(new)
        await page.keyboard.press("Enter")
        await expect(grace.view_button(f"More about {new}")).to_be_focused()
    await expect(items).to_have_text(["Owls", "Census", "herons"])
    await expect(view.get_by_role("rowgroup").get_by_role("heading")).to_have_text(
        ["Week 2: Bats", "Week 1: Birds"]
    )

    await week.get_by_role("button", name="Add a quiz").click()
    await view.get_by_label("Title").fill("Check")
    await view.locator("#edit-closes").fill(day(9))
    await view.get_by_label("Question", exact=True).fill("How many wings?")
    await view.get_by_label("What students do").select_option(label="Type a number")
    await view.get_by_label("Right number").fill("2")
    await grace.view_button("Continue").click()
    await grace.view_button("Add to the week").click()

    await week.get_by_role("button", name="Publish later").click()
    await grace.task.locator("input[type=date]").fill(day(2))
    await grace.check_screen("weeks-later")
    await expect(grace.task).to_contain_text("Default: 08:00.")
    await grace.task.locator("input[type=time]").fill("")
    await grace.press("Save", "Scheduled")
    await expect(week).to_contain_text("08:00")
    await expect(week).not_to_contain_text("Unpublished")
    await week.get_by_role("button", name="Unschedule").click()
    await expect(week).to_contain_text("Students do not see 4 items yet.")
    await grace.close_result()
    await grace.resize({"width": 390, "height": 844})
    await choose_for(grace, "Owls", "Rename or move")
    await grace.check_screen("weeks-phone")
    await expect(ada.view).to_contain_text("No materials yet")

    await week.get_by_role("button", name="Publish now").click()
    await grace.task.get_by_role("button", name="Publish", exact=True).click()
    await grace.shows("Published “Week 1: Birds”")
    await expect(page).to_have_url(f"{grace.url}#materials")
    await expect(ada.view.locator(".row-target")).to_have_text(["Owls", "Census", "herons", "Check"])
    await ada.open_chat()
    await expect(ada.replies("Census")).to_have_count(1)
    await ada.screenshot("weeks-student")

    await grace.close_result()
    await choose_for(grace, "herons", "Rename or move")
    await week.get_by_label("Title").fill("Herons")
    await week.get_by_role("combobox").select_option(label="Week 2: Bats")
    await grace.view_button("Save").click()
    await expect(view.get_by_role("rowgroup", name="Week 2: Bats").locator(".row-target")).to_have_text(
        ["Herons"]
    )

    await grace.resize({"width": 1366, "height": 768})
    await grace.view_button("Move “Census”").hover()
    await page.mouse.down()
    await view.locator("tr.row", has_text="Herons").hover()
    await page.mouse.up()
    await choose_for(grace, "Owls", "Move down")
    await expect(view.locator(".row-target")).to_have_text(["Census", "Herons", "Check", "Owls"])
    await expect(view.locator("tr.row", has_text="Check")).to_contain_text("Quiz")


@pytest.mark.long
async def test_dropped_files_show_their_progress(site: Site) -> None:
    grace = await site.open("grace", fragment="#materials")
    await expect(grace.view_button("Add a week")).to_be_visible()
    held = await grace.hold("api/uploads*")
    await grace.view.locator(".new-week").evaluate(DROP, ["herons.txt", "owls.txt"])
    for name in ("herons.txt", "owls.txt"):
        await expect(grace.task.get_by_role("progressbar", name=name)).to_be_visible()
    await grace.check_screen("weeks-uploading")
    await (await held.get()).continue_()
    await expect(grace.view.locator(".row-target")).to_have_text(["herons", "owls"])
    await expect(grace.page.get_by_role("progressbar")).to_have_count(0)


@pytest.mark.long
async def test_long_details_do_not_split_the_type_of_a_row(site: Site) -> None:
    await Course(site.client).assign()
    grace = await site.open("grace", fragment="#materials", viewport={"width": 1366, "height": 768})
    await grace.view_button("Add a week").click()
    await grace.view.get_by_label("Title").fill("Birds")
    await grace.page.keyboard.press("Enter")
    await expect(grace.view.get_by_role("heading", name="Birds")).to_be_visible()
    kind = grace.view.get_by_role("cell", name="Assignment", exact=True).first
    await expect(kind).to_be_visible()
    await kind.evaluate("(cell) => cell.nextElementSibling.append(' and a long date'.repeat(12))")
    lines = """(cell) => {
      const range = new Range();
      range.selectNodeContents(document.createTreeWalker(cell, NodeFilter.SHOW_TEXT).nextNode());
      return range.getClientRects().length;
    }"""
    assert await kind.evaluate(lines) == 1
    await grace.check_screen("weeks-long-details")
    await grace.resize({"width": 390, "height": 844})
    await grace.check_screen("weeks-long-details-phone")
