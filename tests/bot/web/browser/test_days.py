"""A student's and an instructor's day, and the screens that they see."""

from io import BytesIO
from pathlib import Path

import pytest
from PIL import Image
from playwright.async_api import expect

from tests.bot.web.browser.tabs import DESKTOP, PHONE
from tests.world import PEOPLE

pytestmark = pytest.mark.asyncio(loop_scope="module")
on_each_device = pytest.mark.parametrize("device", [DESKTOP, PHONE], ids=["desktop", "phone"])

FILES = Path(__file__).parents[3] / "transcripts/files"
PROGRAM = b"def majority(servers):\n    return servers // 2\n"


def picture() -> bytes:
    Image.linear_gradient("L").resize((640, 360)).save(content := BytesIO(), "PNG")
    return content.getvalue()


async def publish(site):
    grace = await site.other("grace")
    await grace.say("/newassignment Majority 20 +7d Compute it.")
    await grace.press("Confirm")
    file = await grace.upload("raft.md", (FILES / "raft.md").read_bytes())
    await grace.say('/upload "Raft in one page" notify=no', files=[file])
    return grace


async def hand_in(site, username: str) -> None:
    student = await site.other(username)
    await student.say("/submit Majority", files=[await student.upload(f"{username}.py", PROGRAM)])
    await student.press("Hand in")


@on_each_device
@pytest.mark.quick
async def test_a_student_reads_asks_hands_in_and_gets_a_grade(site, device) -> None:
    grace = await publish(site)
    ada = await site.open(**device)
    await ada.shows("Welcome to Distributed systems")
    await ada.page.get_by_label("User name").fill("ada")
    await expect(ada.password).to_have_attribute("autocomplete", "current-password")
    await ada.password.fill(PEOPLE["ada"].password)
    await ada.button("Sign in").click()
    await expect(ada.overview).to_contain_text("Majority")
    await ada.place("Chat").click()
    await ada.shows("Welcome, Ada")
    assert PEOPLE["ada"].password not in await ada.page.content()

    await ada.box.fill("When is an entry committed by a majority of the servers?")
    await ada.box.press("Enter")
    if device is PHONE:
        await expect(ada.box).to_have_value("When is an entry committed by a majority of the servers?\n")
        await ada.button("Send").click()
    await ada.shows("has stored it durably")
    await ada.button("Open “Raft in one page”").click()
    await expect(ada.panel).to_contain_text("has stored it durably")
    if device is PHONE:
        await expect(ada.page.locator(".chat")).to_have_attribute("inert", "")
        await ada.page.go_back()
        await ada.button("Open in the reader").click()
        await expect(ada.panel).to_be_visible()
        await ada.page.go_back()
        await expect(ada.button("Open in the reader")).to_be_focused()
    else:
        await expect(ada.page.locator(".chat :focus")).to_have_count(1)
        await ada.panel.press("Escape")
    await expect(ada.panel).to_have_count(0)

    await ada.attach("majority.py", PROGRAM)
    await ada.attach("proof.png", picture(), "image/png")
    await ada.say("/submit Majority", "Hand in Majority")
    await expect(ada.own("majority.py")).to_contain_text("Received, not saved yet")
    await expect(ada.own().get_by_role("img", name="proof.png")).to_have_js_property("naturalWidth", 640)
    await ada.button("Hand in").dblclick()
    await ada.shows("Handed in Majority")
    await expect(ada.own("majority.py")).to_contain_text("Saved")
    async with ada.page.expect_download() as download:
        await ada.page.get_by_role("link", name="Download majority.py").click()
    assert (await (await download.value).path()).read_bytes() == PROGRAM

    await grace.say("/gradenext Majority")
    await grace.say("18/20: Add one.")
    await grace.press("Release")
    await grace.press("Release")
    await expect(ada.history.locator(".notification", has_text="18")).to_be_visible()
    await ada.screenshot(f"student-{device['viewport']['width']}")
    await expect(ada.replies("Handed in Majority")).to_have_count(1)
    await expect(ada.history.locator(".refusal")).to_have_count(0)
    if device is PHONE:
        async with ada.page.expect_file_chooser() as camera:
            await ada.button("Take a photo").click()
        async with ada.page.expect_response("**/api/uploads?name=1.png&photo=1"):
            await (await camera.value).set_files(
                {"name": "1.png", "mimeType": "image/png", "buffer": picture()}
            )


@pytest.mark.long
@on_each_device
async def test_an_instructor_publishes_grades_in_a_row_and_answers_a_question(site, device) -> None:
    grace = await site.open(**device)
    await grace.button("Grace").click()
    await expect(grace.overview).to_contain_text("First steps")
    await grace.send("/newassignment Majority 20 +7d Compute it.")
    await grace.press("Confirm", "Published Majority")
    await hand_in(site, "ada")
    await hand_in(site, "linus")

    await grace.send("/gradenext Majority")
    await grace.desk_shows("S1")
    await grace.page.get_by_text("return servers // 2").click()
    await grace.page.get_by_role("textbox", name="Comment").fill("-2 Add one.")
    await grace.screenshot(f"grading-{device['viewport']['width']}")
    for label in ("Deduct 2", "Save 18 / 20", "Save 20 / 20"):
        await grace.button(label).click()
    await expect(grace.page.locator(".desk-end")).to_contain_text("Nothing is left to grade")
    await grace.button("Back to the chat").click()

    ada = await site.other("ada")
    await ada.say("/ask instructor Is the essay about one term only?")
    question = await grace.shows("Is the essay about one term only?")
    await question.get_by_role("button", name="Reply", exact=True).click()
    await expect(grace.box).to_be_focused()
    await grace.send("Yes, about one.")
    await expect(grace.own("Yes, about one.")).to_contain_text("Reply to:")
    await ada.shows("Yes, about one.")

    await grace.from_account("Switch account")
    await grace.button("Linus").click()
    await expect(grace.overview).to_contain_text("Nothing is left to do.")
    await expect(grace.replies("Welcome, Linus")).to_have_count(1)
    await expect(grace.panel).to_have_count(0)
    assert "Yes, about one." not in await grace.page.content()


@pytest.mark.parametrize(
    "device",
    [
        pytest.param(DESKTOP, id="desktop"),
        pytest.param(
            {**PHONE, "viewport": {"width": 320, "height": 568}, "locale": "de-DE"}, id="320-german"
        ),
        pytest.param(
            {"viewport": {"width": 640, "height": 360}, "device_scale_factor": 2}, id="zoomed-to-200-percent"
        ),
    ],
)
async def test_every_kind_of_screen_is_accessible_and_fits(site, device) -> None:
    await publish(site)
    tab = await site.open(**device)
    page, width = tab.page, device["viewport"]["width"]
    await tab.shows("Distributed systems")
    await tab.check_screen(f"visitor-{width}")
    await tab.send("/login ada")
    await page.evaluate("location.hash = 'start=' + 'a'.repeat(43)")
    await expect(tab.password).to_be_visible()
    await tab.check_screen(f"password-and-link-{width}")
    await page.locator(".link-card button").last.click()
    await tab.password.fill(PEOPLE["ada"].password)
    await tab.password.press("Enter")
    await expect(tab.overview).to_contain_text("Majority")

    await tab.attach("proof.png", picture(), "image/png")
    await tab.say("/submit " + "long" * 30, "longlong")
    await tab.shows("Majority abgeben" if "locale" in device else "Hand in Majority")
    await tab.attach(f"a_{'very_' * 10}long_name.py", PROGRAM)
    await tab.box.fill("/")
    await expect(page.get_by_role("listbox")).to_be_visible()
    await tab.box.press("ArrowDown")
    await tab.check_screen(f"writing-{width}")

    tab.failures_allowed = "ERR_INTERNET_DISCONNECTED"
    await page.context.set_offline(True)
    await tab.send("And this.")
    await expect(page.locator(".banner")).to_be_visible()
    await expect(tab.own("And this.").locator(".state")).to_be_in_viewport()
    await tab.check_screen(f"offline-{width}")
    await tab.from_account("Konto wechseln" if "locale" in device else "Switch account")
    await tab.check_screen(f"accounts-{width}")
