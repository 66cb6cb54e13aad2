"""The overview, the bar and the addresses."""

import asyncio
import re

import pytest
from playwright.async_api import expect

from bot.core.messages import Button, Reply
from bot.core.richtext import plain
from tests.bot.web.browser.devices import FIRST_LOAD_BYTES_MAX
from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, Tab
from tests.bot.web.client import text_of
from tests.bot.web.documents import Course
from tests.bot.web.forms import confirmed
from tests.bot.web.room import announce

pytestmark = pytest.mark.asyncio(loop_scope="module")

SCREEN = {"width": 390, "height": 844}
TITLES = ("Clocks on paper", "Counting votes", "Five logs", "Vector clocks", "Two leaders", "A last essay")
FEEDBACK = "<b>Clear</b> and complete, but the second proof skips the case of two candidates."


async def a_week(site):
    """Ada has a new grade for A1, and six assignments to do."""
    grace, linus = await site.other("grace"), await site.other("linus")
    for days, title in enumerate(("Warming up", *TITLES), start=1):
        await grace.say(f'/newassignment "{title}" 20 +{days}d Compute {title}.')
        await grace.press("Confirm")
    await grace.say('/grade "Warming up" ada 18 ' + FEEDBACK)
    await grace.say("/release S1")
    await linus.say("/submit A2 Mine.")
    await linus.press("Hand in")
    await announce(grace, "The lecture on Friday starts at 10:15, and proves $t_n < 2^n$.")
    file = await grace.upload("raft.md", b"# Raft\nA leader is elected.")
    await grace.say('/upload "Leader election" topic="Week 5" notify=no', files=[file])
    return grace


async def is_at(tab: Tab, address: str) -> None:
    await expect(tab.page).to_have_url(tab.url + address)


async def test_a_student_on_a_phone_needs_few_taps(site) -> None:
    grace = await a_week(site)
    ada = await site.open("ada", **PHONE | {"viewport": SCREEN})
    page, rows = ada.page, ada.overview.get_by_role("listitem")

    # The next five deadlines: no tap, and half the screen.
    await expect(rows.first).to_contain_text(TITLES[0])
    await expect(rows.nth(4)).to_contain_text(TITLES[4])
    fifth = await rows.nth(4).bounding_box()
    assert fifth["y"] + fifth["height"] <= SCREEN["height"] / 2
    await expect(ada.overview.locator("math")).to_be_visible()
    await page.evaluate("document.fonts.ready")
    sizes = await page.evaluate("performance.getEntries().map((entry) => entry.transferSize ?? 0)")
    assert 0 < sum(sizes) < FIRST_LOAD_BYTES_MAX
    await expect(ada.place("Grades")).to_have_text("Grades1")
    await ada.check_screen("overview-phone")

    # New feedback: one tap.
    feedback = ada.overview.get_by_role("button", name="Warming up")
    await expect(feedback).to_be_in_viewport()
    await feedback.tap()
    await expect(ada.view).to_contain_text(FEEDBACK)
    await is_at(ada, "#grades/A1")
    await expect(page.locator("html")).to_have_css("--formulas", re.compile('^"Formulas"'))
    await expect(ada.place("Grades")).to_have_text("Grades")
    await page.go_back()

    # A material of this week: one tap.
    await ada.overview.get_by_role("button", name="Leader election").tap()
    await expect(ada.reader).to_contain_text("A leader is elected.")
    await ada.place("Course").tap()
    await expect(ada.place("Materials")).to_have_text("Materials")
    await ada.place("Assignments").tap()
    await is_at(ada, "#assignments")
    await expect(page.locator(".bar a")).to_have_text(["Overview", "Course5", "Chat", "Grades", "Questions"])
    await ada.place("Overview").tap()
    await is_at(ada, "")

    # A file: three taps.
    await ada.overview.get_by_role("button", name=f"Hand in {TITLES[0]}").tap()
    await ada.add_file("clocks.txt", b"Tick.")
    await expect(await ada.hand_in()).to_contain_text(f"Handed in {TITLES[0]}")
    await ada.place("Overview").tap()
    await expect(rows.first).to_contain_text(TITLES[1])

    # What arrives behind the overview is counted until it is seen, also after a reload.
    await announce(grace, "No lecture today.")
    await expect(ada.overview).to_contain_text("No lecture today.")
    await page.reload()
    await expect(ada.place("Chat")).to_have_text("Chat1")
    await ada.place("Chat").tap()
    await expect(ada.place("Chat")).to_have_text("Chat")
    await ada.place("Overview").tap()
    await page.reload()
    await expect(ada.place("Grades")).to_have_text("Grades")
    await expect(ada.place("Chat")).to_have_text("Chat")

    await page.set_viewport_size({**SCREEN, "height": 480})
    await expect(ada.place("Chat")).to_be_hidden()


@pytest.mark.long
async def test_the_bar_of_a_phone_does_not_move_under_a_finger_while_it_loads(site) -> None:
    ada = await site.open("ada", **PHONE | {"viewport": SCREEN})
    held = asyncio.Queue()
    await ada.page.route("**/api/overview*", held.put, times=1)
    await ada.page.reload()
    await expect(ada.page.locator(".bar a")).to_have_text(["Overview", "Chat"])
    early = await ada.place("Chat").bounding_box()
    await (await asyncio.wait_for(held.get(), SECONDS_MAX)).continue_()
    await expect(ada.place("Grades")).to_be_visible()
    await ada.page.touchscreen.tap(early["x"] + early["width"] / 2, early["y"] + early["height"] / 2)
    await is_at(ada, "#chat")


@pytest.mark.long
async def test_addresses_only_read_and_add_nothing_to_the_chat(site) -> None:
    grace = await a_week(site)
    ada = await site.open("ada", fragment="#assignments/A3")
    page, posted = ada.page, []
    await expect(ada.reader).to_contain_text(f"Compute {TITLES[1]}.")
    await page.reload()
    await expect(ada.reader).to_contain_text(f"Compute {TITLES[1]}.")
    page.on("request", lambda sent: sent.url.endswith("api/messages") and posted.append(sent.post_data_json))

    await ada.place("Materials").press("Enter")
    await expect(ada.view.get_by_role("rowgroup").filter(has_text="Week 5")).to_contain_text(
        "Leader election"
    )
    await page.keyboard.press("Tab")
    await expect(ada.view.get_by_role("searchbox")).to_be_focused()
    await page.go_back()
    await expect(ada.view.get_by_role("heading", name=TITLES[1])).to_be_visible()
    await page.go_forward()
    await expect(ada.place("Materials")).to_have_attribute("aria-current", "page")

    for address in ("logout", "quiz/A2", "assignments/A2:x", "constructor"):
        await page.goto(f"{ada.url}#{address}")
        await is_at(ada, "")
    await page.goto(f"{ada.url}#grades/A2")
    await expect(ada.view).to_have_text(f"You have no grade for {TITLES[0]} yet.")
    await page.goto(f"{ada.url}#materials/M1")
    await expect(ada.reader).to_contain_text("A leader is elected.")
    assert "Materials read: 0 of 1" in text_of(await grace.say("/progress ada"))
    await ada.say("/whoami", "Download my data")
    assert "Materials read: 1 of 1" in text_of(await grace.say("/progress ada"))
    await ada.check_screen("material-desktop")
    await page.goto(f"{ada.url}#announcements")
    await expect(ada.view.locator(".row")).to_have_count(1)
    await page.goto(f"{ada.url}#regrades")
    await ada.shows("regrade")
    assert [each.get("press") for each in posted] == [None, "regrades"]


@pytest.mark.long
async def test_an_instructor_writes_to_those_who_have_not_handed_in(site) -> None:
    await a_week(site)
    linus, edsger = await site.other("linus"), await site.other("edsger")
    await edsger.say("/ask instructor Is the essay about one term only?")
    grace = await site.open("grace")
    await expect(grace.place("To grade")).to_have_text("To grade1")
    await expect(grace.place("Questions")).to_have_text("Questions1")
    row = grace.overview.get_by_role("listitem").filter(has_text=TITLES[0])
    await expect(row).to_contain_text(re.compile("2 students.*Ada, Edsger"))
    await grace.check_screen("overview-staff")
    await grace.resize(SCREEN)
    await expect(grace.history).to_be_hidden()
    await grace.screenshot("overview-staff-phone")

    await row.get_by_role("button", name="Send a message").click()
    await grace.task.locator("textarea").fill("It is due soon.")
    await grace.press("Continue", "Send this to 2 students?")
    await grace.task.get_by_role("button", name="Send").click()
    await expect(grace.task).to_contain_text("Sent to 2 students")
    await edsger.shows("It is due soon.")
    assert "due soon" not in text_of(await linus.say("/questions"))


@pytest.mark.long
async def test_a_phone_hides_no_frequent_place_or_action(site) -> None:
    await (staff := await site.other("grace")).say("/newassignment Essay 20 +5d Write.")
    await staff.press("Confirm")
    for user, action in (("grace", "Grant an extension"), ("ada", "Ask for more time")):
        tab = await site.open(user, **PHONE | {"viewport": SCREEN})
        await tab.overview.get_by_role("button", name="Assignments", exact=True).tap()
        await tab.view_button("Essay").tap()
        await expect(tab.view.locator(".page-actions").get_by_role("button", name=action)).to_be_in_viewport()


@pytest.mark.long
async def test_back_a_reload_and_the_overview_show_the_present_state_of_work(site) -> None:
    grace, elsewhere = await site.other("grace"), await site.other("ada")
    await grace.say("/newassignment Essay 20 +5d Write.", files=[await grace.upload("task.txt", b"Why?")])
    await grace.press("Confirm")
    await grace.say(
        "/newquiz Raft +7d", files=[await grace.upload("q.txt", b"Who elects?\n* voters\n- clients")]
    )
    await grace.press("Confirm")
    ada = await site.open("ada", fragment="#assignments/A1", **PHONE)
    card = ada.view
    await ada.begin_draft("My essay.")
    await ada.press("Hand in", "Handed in Essay")
    await ada.check_screen("task-phone")
    await ada.button("Close").tap()
    await expect(card).to_contain_text("Handed in")
    await elsewhere.say("/submit A1 A better essay.")
    await elsewhere.press("Hand in")
    await ada.page.reload()
    await expect(card).to_contain_text("attempt 2")

    await (await ada.say("/quiz Raft", "Who elects?")).get_by_label("voters").check()
    await ada.place("Overview").tap()
    await expect(ada.overview.get_by_role("listitem").first).to_contain_text("In progress")
    assert "In progress" not in text_of(await (await site.other("linus")).say("/assignments"))
    await ada.overview.get_by_role("button", name="Raft").tap()
    await expect(ada.task.get_by_label("voters")).to_be_checked()
    await ada.press("Hand in", "Hand in the quiz?")
    await ada.button("Hand in now").tap()
    await expect(ada.task).to_contain_text("1 / 1")
    await is_at(ada, "")


@pytest.mark.long
async def test_a_reply_shows_three_actions_and_the_others_in_a_menu(site) -> None:
    grace = await site.open("grace")
    await expect(grace.place("Students")).to_be_visible()
    chat = next(iter(site.served.adapter.overviews._entries))
    actions = [Button(name, "whoami" if name == "Last" else name) for name in ("A", "B", "C", "D", "Last")]
    buttons = (*actions, Button("Yes", "yes").as_choice)
    await site.served.adapter.send(chat, Reply(plain("What next?"), tuple((each,) for each in buttons)))
    reply = await grace.shows("What next?")
    await expect(reply.get_by_role("button")).to_have_text(["A", "B", "C", "Yes", ""])
    await grace.check_screen("more-buttons")
    await grace.press("Last", "Download my data")


@pytest.mark.long
async def test_the_sidebar_with_only_icons_has_room_for_a_long_count(site) -> None:
    ada = await site.open("ada", viewport={"width": 700, "height": 400})
    await Course(site.client).assign()
    count = ada.page.locator(".frame:not(.roomy) .bar .count").first
    await expect(count).to_be_visible()
    await count.evaluate("(count) => { count.firstChild.data = '99+'; }")
    await ada.check_screen("narrow-sidebar")


@pytest.mark.long
async def test_a_task_with_one_item_opens_that_item(site) -> None:
    course = Course(site.client)
    await course.hand_in("ada", await course.assign(), {}, "Done.")
    other, ada = await site.other("grace"), await site.other("ada")
    for line in ("/grade S1 7", "/release A1"):
        await confirmed(other, line)
    await ada.say("/regrade A1 Please read page 2.")
    assert "Ask for more time" in text_of(await ada.say('/moretime A1 "+10d" I have the flu.'))
    await ada.press("Send")
    grace = await site.open("grace")
    await grace.page.get_by_text("1 request for more time").click()
    await expect(grace.view_button("Decline")).to_be_visible()
    await grace.screenshot("only-request-for-time")
    await grace.page.go_back()
    await grace.page.get_by_text("1 regrade request").click()
    await expect(grace.page.locator(".desk-request")).to_contain_text("Please read page 2.")
