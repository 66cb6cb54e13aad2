"""What is taken back leaves the page in Chromium: the chat, the overview, a place and an open document."""

from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import Comment, Deduction, MarkPlace, Submission
from bot.client.grading_queue import PieceKey
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.documents import Course
from tests.bot.web.retractions import SCENES, SECRET, Stage

pytestmark = pytest.mark.asyncio(loop_scope="module")

DESKTOP = {"viewport": {"width": 1366, "height": 768}}
ONE_FOR_EACH_KIND = [name for name, scene in SCENES.items() if scene.kinds]


async def staged(site: Site) -> Stage:
    return Stage(site.client, await site.other("grace"), await site.other("ada"))


async def expect_it_gone(tab: Tab) -> None:
    """It is in no element, visible or not, and the page shows no error."""
    await expect(tab.page.locator("body")).not_to_contain_text(SECRET)
    await expect(tab.page.locator(".problem:visible")).to_have_count(0)


@pytest.mark.parametrize("name", ONE_FOR_EACH_KIND)
async def test_a_student_who_was_offline_does_not_get_it(site: Site, name: str) -> None:
    scene, stage = SCENES[name], await staged(site)
    ada = await site.open("ada", **DESKTOP)
    ada.failures_allowed = "ERR_|404"
    await ada.open_chat()
    await ada.page.context.set_offline(True)
    await scene.show(stage)
    await stage.ada.shows(SECRET if scene.notifies else "🔔")
    await scene.take_back(stage)
    await ada.page.evaluate(
        """(word) => new MutationObserver(() => {
            window.hasShown ||= document.body.textContent.includes(word);
        }).observe(document.body, {childList: true, characterData: true, subtree: true})""",
        SECRET,
    )
    await ada.page.context.set_offline(False)
    await ada.say("/help", "")
    assert not await ada.page.evaluate("window.hasShown")
    await ada.page.reload()
    await expect(ada.own("/help")).to_be_attached()
    await expect_it_gone(ada)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "address", "options"),
    [
        ("undo an announcement", "", DESKTOP),
        ("edit an announcement silently", "announcements", DESKTOP),
        ("unpublish a material", "materials/M1", PHONE),
        ("move a material into a scheduled week", "materials", DESKTOP),
        ("undo an assignment", "assignments/A1", DESKTOP),
        ("edit instructions", "assignments/A1", DESKTOP),
        ("hide a post", "questions/Q1", DESKTOP),
        ("hide a review", "reviews/A1", DESKTOP),
    ],
)
async def test_an_open_place_loses_it_without_an_error(site: Site, name: str, address: str, options) -> None:
    scene, stage = SCENES[name], await staged(site)
    ada = await site.open("ada", **options)
    ada.failures_allowed = "404"
    await scene.show(stage)
    await ada.page.goto(f"{ada.url}#{address}")
    await expect(ada.page.locator(".pane:not([inert])", has_text=SECRET).first).to_be_visible()
    await scene.take_back(stage)
    await expect_it_gone(ada)
    await expect(ada.page.locator("[aria-busy=true]")).to_have_count(0)
    await ada.screenshot(f"taken-back-{name}")


@pytest.mark.sweep
@pytest.mark.parametrize("options", [DESKTOP, PHONE], ids=["desktop", "phone"])
async def test_marked_work_closes_when_its_grade_is_hidden(site: Site, options) -> None:
    scene, stage = SCENES["hide a grade"], await staged(site)
    ada = await site.open("ada", **options)
    await marked_work(stage)
    await ada.page.goto(f"{ada.url}#grades/A1")
    await ada.view_button("Open the work with comments").click()
    await expect(ada.panel).to_contain_text(SECRET)
    await scene.take_back(stage)
    await expect(ada.panel).to_have_count(0)
    await expect_it_gone(ada)
    await expect(ada.view).not_to_contain_text("Loading")
    await ada.check_screen(f"hidden-grade-{options['viewport']['width']}")


async def test_a_card_of_the_chat_becomes_a_note_and_its_document_closes(site: Site) -> None:
    scene, stage = SCENES["unpublish a material"], await staged(site)
    ada = await site.open("ada", **DESKTOP)
    ada.failures_allowed = "404"
    await scene.show(stage)
    await ada.open_chat()
    await ada.send("/materials M1")
    await expect(ada.page.locator(".panel")).to_contain_text("colonies")
    await scene.take_back(stage)
    await expect(ada.page.locator("body")).not_to_contain_text("colonies")
    await expect_it_gone(ada)
    await expect(ada.replies("This reply was removed")).to_have_count(1)
    await expect(ada.page).to_have_title("Distributed systems")  # nothing is unread
    await ada.open_chat()
    await ada.screenshot("taken-back-card")


async def marked_work(stage: Stage) -> None:
    course = Course(stage.client)
    work = await course.hand_in("ada", await course.assign(), {"notes.md": "# Plan\n\nSort it."})
    grace, key = await course.of("grace"), PieceKey(work)
    (file,) = (await grace.get(Submission, work)).files
    comment = Comment(text=f"You forgot the {SECRET}.", deductions=(Deduction(amount=200),))
    await grace.claim(uuid4().hex, key)
    place = MarkPlace(sha256=file.sha256, first_line=3, last_line=3)
    piece = await grace.put_mark(uuid4().hex, key, "", comment, [place])
    await grace.grade_piece(uuid4().hex, key, piece.earned)
    await grace.release_grade(uuid4().hex, work)
