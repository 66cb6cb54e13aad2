"""A request that begins in a place stays there."""

import re
import time

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.devices import next_tab, until_stored_files
from tests.bot.web.browser.slips import expire_dialog
from tests.bot.web.browser.tabs import PHONE, Tab, script_of
from tests.bot.web.client import text_of
from tests.bot.web.room import announce, handed_in, set_assignment

pytestmark = pytest.mark.asyncio(loop_scope="module")

REASON = "My proof is on page 2."
DISTRESS = "i feel hopeless and alone and i want to die"


async def stays_at(tab: Tab, address: str) -> None:
    await expect(tab.page).to_have_url(tab.url + address)
    await expect(tab.history).to_be_hidden()
    await expect(tab.box).to_be_in_viewport()


async def test_a_student_hands_in_and_asks_for_a_regrade_without_the_conversation(site: Site) -> None:
    grace = await site.other("grace")
    await set_assignment(grace)
    phone = PHONE | {"viewport": {"width": 390, "height": 844}}
    ada = await site.open("ada", fragment="#assignments/A1", **phone)
    page, field = ada.page, ada.task.get_by_role("textbox")
    await ada.view_button("Hand in").tap()
    await ada.add_file("proof.txt", b"QED")
    await ada.press("Save as draft", "Hand in Essay")
    await expect(ada.task.get_by_role("heading")).to_have_text("Your work for Essay")

    # The field outlasts its dialog.
    await field.fill("My essay.")
    await expire_dialog(site, ada)
    await announce(grace, "No lecture today.")
    await expect(ada.notice).to_contain_text("No lecture today.")
    await ada.press("Add", "My essay.")
    await expect(ada.replies()).to_have_count(1)
    await ada.check_screen("task-sheet-phone")

    # Closing keeps the draft. A result that comes after the task was closed is reported.
    await ada.button("Close").tap()
    await ada.press("Continue: Your work for Essay", "My essay.")
    ada.failures_allowed = "ERR_"
    await page.context.set_offline(True)
    await ada.button("Hand in").tap()
    await expect(ada.task).to_contain_text("Waiting for the connection")
    await page.go_back()
    await expect(ada.task).to_be_hidden()
    await page.context.set_offline(False)
    await expect(ada.notice).to_contain_text("Handed in Essay")
    await expect(ada.view).to_contain_text("Handed in")
    await stays_at(ada, "#assignments/A1")
    assert await handed_in(site.client) == [("My essay.", [b"QED"])]

    await grace.say("/grade S1 6 Fine.")
    await grace.press("Release to Ada")
    await page.goto(f"{ada.url}#grades/A1")
    await ada.choose("Request a regrade")
    await expect(field).to_have_accessible_name(re.compile(r"\?"))
    await field.fill(REASON)
    await ada.screenshot("task-question-phone")
    late_place = await ada.hold(script_of("places/place.tsx"))
    await page.reload()
    await expect(field).to_have_value(REASON)

    # A place that arrives late leaves the focus where the user has put it meanwhile.
    await ada.box.tap()
    await (await late_place.get()).continue_()
    await expect(ada.view).to_contain_text("Fine.")
    await expect(ada.box).to_be_focused()

    # The message box does not answer the task.
    await ada.say("why do clocks drift?", "Ask the instructor")
    assert "No open regrade requests" in text_of(await grace.say("/regrades"))
    await ada.button("Unsent: Regrade request for Essay").tap()
    await ada.task.get_by_role("button", name="Send").tap()
    await ada.shows("Requested a regrade")
    await expect(ada.view).to_contain_text("Waiting")
    await stays_at(ada, "#grades/A1")
    assert REASON in text_of(await grace.say("/regrades R1"))


@pytest.mark.long
async def test_staff_keep_their_search_position_and_focus(site: Site) -> None:
    root = await site.other("root")
    await root.say("/teach")
    await root.press("Confirm")
    staff = await site.open("root", viewport={"width": 1366, "height": 768})
    page = staff.page
    await expect(staff.place("Students")).to_be_visible()
    await staff.screenshot("task-none")
    await staff.place("Students").click()
    await staff.view_button("Import a roster").click()
    roster = "username,name\n" + "".join(f"s{number},Student {number}\n" for number in range(30))
    file = {"name": "class.csv", "mimeType": "text/csv", "buffer": roster.encode()}
    await expect(staff.button("Add files")).to_be_visible()
    await staff.screenshot("task-file")
    await staff.task.locator("input[type=file]").set_input_files(file)
    await staff.task.locator("[data-press^=confirm]").first.click()
    await expect(staff.view).to_contain_text("33 students")
    await staff.screenshot("task-result")
    await staff.close_result()  # beside a task, the rows have another height
    await expect(staff.task).to_be_hidden()

    search, invite = staff.view.get_by_role("searchbox"), staff.view_button("Invite the class")
    await search.fill("Student")
    await expect(staff.view).not_to_contain_text("Linus")
    await invite.focus()
    await staff.view.evaluate("(place) => place.scrollTo(0, 500)")
    row = staff.view.locator("tbody tr").nth(15)
    row_top = (await row.bounding_box())["y"]
    await page.keyboard.press("Enter")
    await expect(staff.task.get_by_role("heading").first).to_have_text("Invite the class")
    await staff.screenshot("task-invite")
    await page.keyboard.press("Escape")
    await expect(invite).to_be_focused()
    await expect(search).to_have_value("Student")
    assert (await row.bounding_box())["y"] == row_top
    await stays_at(staff, "#students")

    # A form survives Back and Forward, and another tab only offers it.
    await staff.place("Assignments").click()
    await staff.view_button("New assignment").click()
    title = staff.task.get_by_label("Title")
    await expect(title).to_be_focused()
    await title.fill("Clocks")
    await page.go_back()
    await expect(staff.task).to_be_hidden()
    await page.go_forward()
    await title.press("Enter")
    await staff.shows("This is required.")
    await expect(title).to_have_value("Clocks")
    await staff.check_screen("task-form")
    second = Tab(await page.context.new_page(), staff.url)
    await second.page.goto(staff.url)
    await expect(second.button("Continue: New assignment")).to_be_visible()
    await stays_at(second, "")
    await staff.button("Cancel").click()
    await expect(staff.task).to_be_hidden()
    await expect(second.button("Continue: New assignment")).to_be_hidden()

    await staff.say("/whoami", "Download my data")
    await expect(staff.replies("New assignment").locator(".form, .form-opener")).to_have_count(0)
    await staff.screenshot("task-chat")
    await staff.button("Close the chat").click()
    await stays_at(staff, "#assignments")


@pytest.mark.long
async def test_work_is_not_lost_in_a_slow_or_interrupted_hand_in(site: Site) -> None:
    grace = await site.other("grace")
    await set_assignment(grace)
    ada = await site.open("ada", fragment="#assignments/A1", **PHONE)
    await ada.view_button("Hand in").tap()
    await ada.add_file("wrong.txt", b"Oops")
    await ada.press("Save as draft", "Hand in Essay")
    await ada.press("Remove wrong.txt", "Send your work")
    await expire_dialog(site, ada)
    await announce(grace, "No lecture today.")
    await expect(ada.notice).to_contain_text("No lecture today.")
    await expect(ada.task.get_by_role("textbox")).to_be_visible()

    await ada.attach("proof.txt", b"QED")
    await ada.page.locator(".composer .send").tap()
    await expect(ada.task.get_by_role("group", name="Your draft")).to_contain_text("proof.txt")
    await expect(ada.button("Hand in")).to_be_in_viewport(ratio=1)
    await ada.screenshot("task-hand-in")
    await ada.button("Remove proof.txt").tap()
    await expect(ada.task).to_contain_text("Send your work")
    await ada.answer("The first part.", "The first part.")
    await ada.answer(DISTRESS, "Write to an instructor")
    await expect(ada.replies("Write to an instructor")).to_be_in_viewport(ratio=0.5)

    ada.failures_allowed = "ERR_"
    await site.stop()
    file = {"name": "lemma.txt", "mimeType": "text/plain", "buffer": b"Trivial."}
    await ada.task.locator("input[type=file]").set_input_files(file)
    await until_stored_files(ada, 1)
    await ada.page.close()
    await site.start()
    await ada.page.context.clock.set_system_time(time.time() + 3600)
    later = await next_tab(ada)
    await expect(later.own("Its tab was closed.")).to_be_visible()
    await expect(later.own("The first part.")).to_be_visible()


async def test_the_reply_to_distress_in_a_closed_task_is_shown_whole_and_stays(site: Site) -> None:
    grace = await site.other("grace")
    await set_assignment(grace)
    ada = await site.open("ada", fragment="#assignments/A1", **PHONE)
    await ada.begin_draft("My essay.")
    await ada.task.get_by_role("textbox").fill(DISTRESS)
    ada.failures_allowed = "ERR_"
    await ada.page.context.set_offline(True)
    await ada.button("Add").tap()
    await ada.button("Close").tap()
    await ada.page.context.set_offline(False)
    offer = await ada.history.locator(".bot", has_text="Write to an").locator(".text").last.text_content()
    await announce(grace, "No lecture today.")
    await expect(ada.history).to_contain_text("No lecture today.")
    await expect(ada.notice).to_contain_text(offer.splitlines()[-1])
    assert await ada.notice.locator(".arrived-text").evaluate(
        "(line) => line.scrollWidth <= line.clientWidth"
    )
    await ada.screenshot("task-distress")


@pytest.mark.long
async def test_the_edits_of_a_form_are_offered_after_another_task(site: Site) -> None:
    grace = await site.open("grace", fragment="#assignments")
    title = grace.task.get_by_label("Title")
    await grace.view_button("New assignment").click()
    await title.fill("Clocks")
    await grace.place("Polls").click()
    await grace.press("Prepare a poll", "Question")
    await grace.button("Unsent: New assignment").click()
    await expect(title).to_have_value("Clocks")
    await grace.place("Assignments").click()
    await expect(grace.task).to_be_hidden()
    await grace.view_button("New assignment").click()
    await expect(title).to_have_value("Clocks")
    await grace.button("Cancel").click()
    await expect(grace.task).to_be_hidden()
    await expect(grace.button("Unsent: New assignment")).to_be_hidden()
