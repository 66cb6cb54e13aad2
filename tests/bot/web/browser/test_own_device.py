"""Sessions that end without a sign-out: those of staff, and of a student who is disabled."""

import re

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.client import text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def close_and_open_the_browser(tab: Tab) -> None:
    context = tab.page.context
    await tab.page.goto("about:blank")
    for cookie in await context.cookies():
        if cookie["expires"] < 0:
            await context.clear_cookies(name=cookie["name"])
    await tab.page.goto(tab.url)


@pytest.mark.parametrize("screen", ["computer", "phone"])
async def test_staff_are_signed_out_with_the_browser_unless_the_device_is_their_own(site, screen) -> None:
    tab = await site.open("grace", **(PHONE if screen == "phone" else {}))
    titles, own = tab.page.locator(".titles"), tab.page.get_by_role("button", name="This is my own device")
    await expect(tab.page.locator(".working")).to_have_count(0)
    await tab.box.fill("Half an announcement")
    await tab.page.wait_for_function("() => JSON.stringify({...localStorage}).includes('encrypted')")
    await close_and_open_the_browser(tab)
    await expect(tab.page.get_by_label("Password")).to_be_visible()
    await tab.screenshot(f"sign-in-{screen}")
    await tab.sign_in("grace")
    await expect(tab.box).to_have_value("Half an announcement")

    await tab.page.goto("about:blank")
    await tab.page.goto(tab.url)
    await expect(own).to_be_visible()
    await expect(tab.page.locator("#overview")).to_have_attribute("aria-busy", "false")
    await tab.check_screen(f"short-session-{screen}")
    await own.click()
    await expect(own).to_have_count(0)
    await close_and_open_the_browser(tab)
    await expect(titles).to_contain_text("grace")


@pytest.mark.long
async def test_keeping_something_on_a_device_asks_staff_whether_it_is_their_own(site) -> None:
    tab = await site.open("grace", service_workers="allow")
    await tab.from_account("App and notifications")
    keep = tab.page.get_by_role("button", name="Keep my deadlines here")
    tab.page.once("dialog", lambda question: question.dismiss())
    await keep.click()
    await expect(tab.page.get_by_text("This works only on your own device.")).to_be_visible()
    tab.page.once("dialog", lambda question: question.accept())
    async with tab.page.expect_response("**/api/own-device"):
        await keep.click()
    await close_and_open_the_browser(tab)
    await expect(tab.page.locator(".titles")).to_contain_text("grace")


@pytest.mark.long
async def test_a_student_who_was_disabled_by_mistake_can_go_on(site) -> None:
    root, ada = await site.other("root"), await site.open("ada")
    await root.say("/adduser barbara student Barbara Liskov")
    code = re.search(r"#start=([\w-]+)", text_of(await root.press("A sign-in link")))[1]
    barbara = await site.open(fragment=f"#start={code}", **PHONE)
    await barbara.press("Sign in with this link", "Welcome, Barbara Liskov")
    await barbara.box.fill("A long answer")
    ada.failures_allowed = barbara.failures_allowed = "401|403"
    await root.say(
        "/importusers",
        files=[await root.upload("r.csv", b"username,name,status\nada,Ada,W\nbarbara,Barbara Liskov,W")],
    )
    await root.press("Confirm")
    await barbara.shows("Your account is disabled")
    await barbara.screenshot("disabled")
    await expect(ada.page.get_by_label("Password")).to_be_visible()
    await root.press("Undo")
    await root.press("Undo")
    await barbara.press("Try again", "Welcome, Barbara Liskov")
    await expect(barbara.box).to_have_value("A long answer")
    await ada.sign_in("ada")


@pytest.mark.long
async def test_a_student_without_a_password_who_is_enabled_again_is_led_to_a_new_link(site) -> None:
    root = await site.other("root")
    await root.say("/adduser barbara student Barbara Liskov")
    code = re.search(r"#start=([\w-]+)", text_of(await root.press("A sign-in link")))[1]
    barbara = await site.open(fragment=f"#start={code}", **PHONE)
    await barbara.press("Sign in with this link", "Welcome, Barbara Liskov")
    barbara.failures_allowed = "401|403"
    await root.say("/disable barbara")
    await root.press("Confirm")
    await barbara.shows("Your account is disabled")
    await root.press("Enable")
    assert "send them a new sign-in link" in text_of(await root.press("Confirm"))
    await barbara.press("Try again", "ask your instructor for a new sign-in link")
    await barbara.screenshot("enabled-again")
    code = re.search(r"#start=([\w-]+)", text_of(await root.press("Create a sign-in link")))[1]
    await barbara.page.goto(f"{barbara.url}#start={code}")
    await barbara.press("Sign in with this link", "Welcome, Barbara Liskov")


@pytest.mark.long
@pytest.mark.parametrize(("role", "screen"), [("instructor", "computer"), ("assistant", "phone")])
async def test_staff_who_come_by_a_link_first_choose_a_password(site, role, screen) -> None:
    root = await site.other("root")
    await root.say(f"/adduser frances {role} Frances Allen")
    code = re.search(r"#start=([\w-]+)", text_of(await root.press("A sign-in link")))[1]
    tab = await site.open(fragment=f"#start={code}", **(PHONE if screen == "phone" else {}))
    await tab.page.get_by_role("button", name="Sign in with this link").click()
    await tab.page.get_by_label("New password", exact=True).fill("correct horse frances")
    await tab.press("Save password", "Password changed")
    await close_and_open_the_browser(tab)
    await expect(tab.page.get_by_label("Password")).to_be_visible()
    await tab.sign_in("frances", "correct horse frances")
    await expect(tab.page.locator(".titles")).to_contain_text("frances")
