"""The app on a phone, with the real service worker. The server is stopped for an outage."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.devices import OWN_PHONE, keep, until_stored
from tests.bot.web.documents import Course
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_phone_reads_offline_and_keeps_unsent_work_over_a_new_release(site, monkeypatch) -> None:
    course = Course(site.client)
    await course.assign()
    slides = await course.publish("slides.pdf", pdf(["Terms"], ["Votes"], ["A leader is elected."]), "Slides")
    notes = await course.publish("notes.md", "# Quorum\nIt has $2f + 1$ nodes.", "Notes")
    ada = await site.open("ada", **OWN_PHONE)
    ada.failures_allowed = "ERR_|503"
    page, offline = ada.page, ada.page.locator("#offline")

    await ada.say("/settings", "Settings of this chat")
    await ada.screenshot("settings-phone")
    await ada.button("This device").tap()
    await ada.button("Keep my deadlines here").tap()
    await expect(page.locator("#device")).to_contain_text("Your deadlines are kept")
    await keep(ada, slides, fills_screen=True)
    await ada.check_screen("kept-reader-phone")
    await keep(ada, notes)
    await ada.screenshot("kept-phone")
    await ada.place("Overview").tap()
    await ada.from_account("App and notifications")
    await expect(page.locator("#device").get_by_role("listitem")).to_have_count(2)
    await ada.check_screen("device-phone")
    await ada.box.fill("Still writing")
    await until_stored(ada, lambda stored: "encrypted" in repr(stored))

    await site.stop()
    await expect(page.locator(".banner").get_by_role("link", name="Read offline")).to_be_visible()
    await page.reload()
    await expect(offline.get_by_role("listitem")).to_contain_text(["Sorting", "Notes", "Slides"])
    await expect(page.get_by_text("You have unsent work")).to_be_visible()
    await ada.check_screen("offline-phone")
    await ada.button("Notes").tap()
    await expect(ada.panel.locator("math")).to_be_visible()
    await page.go_back()

    # The page returns by itself, and the new release replaces the stored one.
    monkeypatch.setattr("bot.adapters.web.static.page_version", lambda: "newer")
    await site.start()
    await expect(ada.box).to_have_value("Still writing")
    await expect(page).to_have_url(f"{ada.url}#device")
    newer = ["homeroom-device:/class/:page:newer"]
    await until_stored(ada, lambda stored: [name for name in stored if ":page:" in name] == newer)

    await site.stop()
    await page.reload()
    await ada.button("Slides").tap()
    await expect(ada.panel).to_contain_text("Terms")
    await ada.button("Find in this file").tap()
    await ada.panel.get_by_role("textbox", name="Find in this file").fill("leader")
    await expect(ada.panel.get_by_role("search")).to_contain_text("1 of 1")
    await expect(ada.panel.get_by_text("A leader is elected.")).to_be_in_viewport()
    await ada.check_screen("offline-reader-phone")
    await page.keyboard.press("Escape")
    await ada.button("Leave full screen").tap()

    # A sign-out needs no connection to remove everything, and ends the session at the next one.
    page.once("dialog", lambda question: question.accept())
    await ada.button("Sign out").tap()
    await expect(offline).to_contain_text("Everything is removed")
    await until_stored(ada, lambda stored: stored.keys() <= {"homeroom-sign-out:/class/", "homeroom:/class/"})
    await site.start()
    await expect(page.locator(".titles")).to_contain_text("Not signed in")


@pytest.mark.long
async def test_a_page_that_is_never_idle_gets_the_new_release(site, monkeypatch) -> None:
    ada = await site.open("ada", **OWN_PHONE)
    await until_stored(ada, lambda stored: "worker activated" in stored)
    await ada.page.add_init_script("setInterval(() => fetch('manifest.json').catch(() => {}), 100)")
    monkeypatch.setattr("bot.adapters.web.static.page_version", lambda: "newer")
    await ada.page.reload()
    newer = ["homeroom-device:/class/:page:newer"]
    await until_stored(ada, lambda stored: [name for name in stored if ":page:" in name] == newer)


async def test_a_cancelled_sign_out_removes_nothing_and_an_unanswered_one_everything(site) -> None:
    course = Course(site.client)
    await course.assign()
    code = (await (await course.of("root")).reset_password("reset-of-ada", "ada")).item.code
    ada = await site.open(**OWN_PHONE)
    ada.failures_allowed = "ERR_"
    page = ada.page
    await ada.shows("Welcome")
    await ada.say(f"/start {code}", "no password yet")
    await page.goto(f"{ada.url}#device")
    await ada.button("Keep my deadlines here").tap()
    await until_stored(ada, lambda stored: "Sorting" in repr(stored))

    await ada.from_account("Sign out")
    await ada.shows("Sign out without a password?")
    async with page.expect_response("**/api/messages"):
        await ada.button("Cancel").tap()
    await page.reload()
    assert "Sorting" in await page.evaluate("JSON.stringify(localStorage)")

    await expect(ada.place("Overview")).to_be_visible()
    await page.evaluate("() => { window.fetch = () => new Promise(() => {}) }")  # as with a weak signal
    await ada.from_account("Sign out")
    await page.goto(f"{ada.url}healthz")
    await until_stored(ada, lambda stored: "Sorting" not in repr(stored))
