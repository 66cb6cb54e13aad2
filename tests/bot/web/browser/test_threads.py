"""The place for questions."""

import pytest
from playwright.async_api import expect

from bot.client import RosterRow
from tests.bot.web.browser.tabs import PHONE, press_enter, script_of
from tests.bot.web.documents import Course, png
from tests.bot.web.panels import posts, result
from tests.long_question import PROGRAM

pytestmark = pytest.mark.asyncio(loop_scope="module")

QUESTION = "Why is a quorum $n/2 + 1$ in <b>`vote()`</b>?\n```python\nif votes > n // 2:\n    lead()\n```"


async def test_a_student_asks_beside_an_assignment_and_staff_moderate_the_answer(site) -> None:
    await Course(site.client).assign()
    ada, linus = await site.open("ada", fragment="#assignments/A1", **PHONE), await site.other("linus")
    grace = await site.open("grace", fragment="#inbox")
    await ada.view_button("Ask about this").tap()
    await ada.view.get_by_label("Your question").fill(QUESTION)
    await ada.view.locator("[type=file]").set_input_files(
        {"name": "ada.png", "mimeType": "image/png", "buffer": png((120, 40))}
    )
    await ada.check_screen("thread-new-phone")
    await ada.view_button("Post to the class").tap()
    question = ada.view.locator(".post").first
    await expect(question.locator("math")).to_be_visible()
    await expect(question.locator("pre")).to_have_text("if votes > n // 2:\n    lead()")
    await expect(question).to_contain_text("<b>vote()</b>")
    await expect(question.locator("img")).to_have_js_property("naturalWidth", 120)

    await expect(grace.view.locator(".thread-rows .is-unread")).to_be_visible()
    await grace.check_screen("threads-staff")
    await ada.view.get_by_label("Your reply").fill("Half a thought")
    await result(linus, "reply_in_thread", thread="Q1", text="Two majorities overlap.", named=True)
    await expect(ada.view.locator(".post").last).to_contain_text("Two majorities overlap.")
    await expect(ada.view.get_by_label("Your reply")).to_have_value("Half a thought")
    await ada.view_button("Report this post").tap()
    reason = ada.view.get_by_label("What is wrong with it?")
    await expect(reason).to_be_focused()
    await ada.page.keyboard.type("Is it right?\n")
    await expect(reason).to_be_hidden()
    await grace.view.get_by_role("button", name="To review").press("Enter")
    await expect(grace.view.get_by_role("button", name="To review 1", pressed=True)).to_be_visible()
    await grace.view.locator("#row-Q1").press("Enter")
    await expect(grace.view).to_contain_text("Is it right?")
    await expect(grace.view).not_to_contain_text("ada.png")
    await grace.check_screen("thread-staff")
    await press_enter(grace.view_button("Endorse"))
    await expect(grace.view.locator(".post-advice:focus")).to_contain_text("Two majorities overlap.")
    await grace.check_screen("thread-faq-entry")
    await press_enter(grace.view_button("Confirm"))
    for tab in (grace, ada):
        await expect(tab.view.locator(".is-endorsed")).to_contain_text("Linus")

    await ada.view_button("Edit").tap()
    await ada.view.get_by_label("Your post").fill(f"{QUESTION}\n```\n{PROGRAM}\n```\nSolved.")
    await ada.view_button("Save").tap()
    await expect(question).to_contain_text("Edited")
    await ada.check_screen("thread-phone")
    await ada.page.go_back()
    await ada.choose("Questions (1)")
    await expect(ada.view.locator("#row-Q1")).to_be_visible()
    await ada.check_screen("threads-phone")
    await expect(grace.view).to_contain_text("Solved.")  # the edit moves the buttons
    await grace.view_button("Make private").click()
    await expect(grace.view).to_contain_text("The thread is private.")
    await expect(grace.view_button("Reply privately")).to_be_visible()
    assert (await result(linus, "threads"))["threads"] == []

    await grace.view.get_by_label("Your reply").fill("Did you copy it?")
    await grace.view_button("Show to the class").click()
    await expect(grace.view.get_by_role("checkbox", name="Reply privately")).to_be_checked()
    await grace.view_button("Reply privately").click()
    await expect(grace.view.locator(".post").last).to_contain_text("Did you copy it?")
    await expect(grace.view_button("Reply to the class")).to_be_visible()
    assert (await posts(linus))[1:] == ["Two majorities overlap."]


@pytest.mark.long
async def test_on_a_laptop_the_list_stays_beside_the_thread_and_keeps_its_search(site) -> None:
    ada = await site.open("ada", fragment="#questions")
    await expect(ada.view).to_contain_text("No questions yet.")
    await ada.check_screen("threads-empty")
    linus = await site.other("linus")
    for text in ("Which clock is right?", "Where is the exam?", "Can a clock go back?"):
        await result(linus, "start_thread", text=text, audience="class")
    rows, search = ada.view.locator(".thread-rows button"), ada.view.get_by_label("Search the questions")
    await expect(rows).to_have_count(3)
    await ada.screenshot("threads-unchosen")
    await search.fill("clock")
    await expect(rows).to_have_count(2)
    await ada.view_button("Which clock is right?").click()
    await ada.view.get_by_label("Your reply").fill("Half a thought")
    await ada.view_button("Can a clock go back?").click()
    await expect(ada.view.locator(".post")).to_contain_text("Can a clock go back?")
    await expect(ada.view.locator("#row-Q3")).to_have_attribute("aria-current", "true")
    await expect(ada.view.locator("#row-Q3")).to_be_focused()
    await expect(ada.view.get_by_label("Your reply")).to_have_value("")
    await ada.page.go_back()
    await expect(ada.view.get_by_label("Your reply")).to_have_value("Half a thought")
    await expect(search).to_have_value("clock")
    await ada.check_screen("threads-beside")

    await ada.resize(PHONE["viewport"])
    await expect(search).to_be_hidden()
    await ada.view_button("Questions").click()
    await expect(ada.view.locator("#row-Q1")).to_be_focused()
    await expect(rows).to_have_count(2)


@pytest.mark.long
async def test_a_similar_thread_comes_before_the_post_and_no_draft_is_lost(site) -> None:
    linus, grace = await site.other("linus"), await site.other("grace")
    await result(linus, "start_thread", text="Are calculators allowed in the exam?", audience="class")
    ada = await site.open("ada", fragment="#questions/new", **PHONE)
    await ada.view.get_by_label("Only the staff").check()
    await ada.view.get_by_label("Your question").fill("Are calculators allowed?")
    await ada.view_button("Send to the staff").tap()
    await expect(ada.view).to_contain_text("Similar threads")
    await ada.screenshot("thread-similar-phone")
    await ada.view_button("Are calculators allowed in the exam?").tap()
    await ada.view_button("Me too").tap()
    await expect(ada.view).to_contain_text("Me too: 1")

    ada.failures_allowed = "ERR_"
    await ada.page.context.set_offline(True)
    reply = ada.view.get_by_label("Your reply")
    await reply.fill("And rulers?")
    await reply.press("Control+Enter")
    await expect(ada.view).to_contain_text("Waiting for the connection")
    await ada.page.context.set_offline(False)
    await expect(reply).to_have_value("")
    assert (await posts(linus))[1:] == ["And rulers?"]

    await reply.fill("And pens?")
    held = await ada.hold("api/actions/reply_in_thread")
    await ada.view_button("Reply to the class").tap()
    on_its_way = await held.get()
    await result(grace, "change_thread", thread="Q1", step="close")
    await on_its_way.continue_()
    await on_its_way.request.response()
    await expect(ada.view.get_by_label("You cannot send this text")).to_have_value("And pens?")
    await ada.page.reload()
    await ada.button("Unsent: New thread").tap()
    await expect(ada.view.get_by_label("Your question")).to_have_value("Are calculators allowed?")
    await ada.view_button("Send to the staff").tap()
    await expect(ada.view).to_contain_text("Only the asker and the staff")
    await expect(ada.button("Unsent: New thread")).to_be_hidden()


@pytest.mark.long
async def test_the_button_of_a_draft_does_not_move_while_a_thread_loads(site) -> None:
    await result(await site.other("linus"), "start_thread", text="Why?", audience="class")
    ada = await site.open("ada", fragment="#questions/new", **PHONE)
    await ada.view.get_by_label("Your question").fill("How?")
    await ada.page.evaluate("location.hash = 'questions/Q1'")
    await expect(ada.view.get_by_label("Your reply")).to_be_visible()
    draft = ada.page.locator(".parked button")
    settled = await draft.bounding_box()
    steps = [await ada.hold(path) for path in (script_of("threads/place.tsx"), "api/actions/thread")]
    await ada.page.reload(wait_until="commit")
    for held in steps:
        request = await held.get()
        await expect(draft).to_be_attached()
        assert not await draft.is_visible() or await draft.bounding_box() == settled
        await request.continue_()
    await draft.tap()
    await expect(ada.view.get_by_label("Your question")).to_have_value("How?")


@pytest.mark.long
async def test_a_student_deletes_their_posts_and_the_others_stay(site) -> None:
    linus = await site.other("linus")
    await result(linus, "start_thread", text="Why?", audience="class")
    ada = await site.open("ada", fragment="#questions/Q1", **PHONE)
    await ada.view.get_by_label("Your reply").fill("Because.")
    await ada.view.locator("[type=file]").set_input_files(
        {"name": "a.py", "mimeType": "text/plain", "buffer": b"f()"}
    )
    await expect(ada.view).to_contain_text("Attachments may show who you are")
    await ada.view_button("Reply to the class").tap()
    await ada.choose("Delete my posts")
    await ada.check_screen("thread-delete-phone")
    await ada.view.get_by_role("button", name="Delete", exact=True).tap()
    await expect(ada.view.locator("#row-Q1")).to_be_visible()
    assert await posts(linus) == ["Why?"]


@pytest.mark.long
async def test_staff_write_to_a_student_from_a_new_thread_and_get_the_reply(site) -> None:
    grace, ada = await site.open("grace", fragment="#questions/new"), await site.open("ada", **PHONE)
    await grace.check_screen("message-offer")
    await grace.view_button("Write privately to students").click()
    await grace.task.get_by_role("combobox").fill("ada")
    await grace.task.get_by_role("option", name="Ada").click()
    await grace.task.locator("textarea").fill("Please come by.")
    await grace.press("Continue", "Send this to Ada?")
    await grace.task.get_by_role("button", name="Send").click()
    await expect(grace.task).to_contain_text("Sent to Ada")
    await grace.task.get_by_role("button", name="Open the conversation").click()
    await ada.overview.get_by_text("Please come by.").tap()
    await ada.view.get_by_label("Your reply").fill("On Thursday?")
    await ada.check_screen("message-received-phone")
    await ada.view.locator(".button.primary").tap()
    await expect(grace.view.locator(".post").last).to_contain_text("On Thursday?")
    await grace.screenshot("message-replied")


@pytest.mark.long
async def test_the_forms_for_a_long_list_keep_all_its_students(site) -> None:
    await Course(site.client).assign()
    rows = [
        RosterRow(username=f"s{at:03}", display_name=f"Student Number{at}", role="student")
        for at in range(497)
    ]
    root = site.client.as_user(site.classroom.open_session("root"))
    await root.import_roster("the-roster", rows)
    grace = await site.open("grace", **PHONE)
    await grace.say("/outstanding A1", "500 students")
    await grace.press("Grant an extension", "Show all 500")
    await grace.page.locator("[type=date]").fill("2039-01-01")
    await grace.screenshot("list-extension-phone")
    await grace.press("Grant", "for 500 students?")
    await expect(grace.page.locator(".many-names")).to_contain_text("Student Number496")
    await grace.check_screen("list-card-phone")
    await grace.press("Confirm", "500 students have until")
    await grace.press("Excuse", "Excuse 500 students")
    await grace.press("Confirm", "Excused 500 students")
    await grace.press("Move to a section", "Show all 500")
    await grace.page.get_by_role("textbox", name="Section").fill("Lab C")
    await grace.press("Move", "Moved 500 students")


async def test_only_a_second_button_sends_a_file_with_a_solution(site) -> None:
    linus = await site.other("linus")
    await result(linus, "start_thread", text="Why?", audience="class")
    for name, screen in (("grace", PHONE), ("alan", {"viewport": {"width": 1366, "height": 768}})):
        tab, before = await site.open(name, fragment="#questions/Q1", **screen), await posts(linus)
        await tab.view.get_by_label("Your reply").fill("Look.")
        await tab.view.locator("[type=file]").set_input_files(
            {"name": "a.md", "mimeType": "text/plain", "buffer": b"Why?\n\n::: solution\n42\n:::"}
        )
        for _press in range(2):
            async with tab.page.expect_response("**/api/actions/reply_in_thread"):
                await tab.view.locator(".post-form .primary").click()
            await expect(tab.view).to_contain_text("a.md: Students would also get: 1 solution.")
        await tab.check_screen(f"thread-finding-{name}")
        assert await posts(linus) == before
        await tab.view_button("Send anyway").click()
        await expect(tab.view.locator(".post")).to_have_count(len(before) + 1)
