"""Forms in the page."""

import re

import pytest
from playwright.async_api import expect

from bot.client import GradeGroup, Quiz, weights_change
from tests.bot.web.browser.devices import kept_by
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.room import set_assignment
from tests.world import sign_in

pytestmark = pytest.mark.asyncio(loop_scope="module")

TEXT = 'Say "why" \\ not.\nx=1 points=3'
FILLED = """import("./static/probe.js").then(({ filled }) => JSON.stringify(filled.state))"""


@pytest.mark.long
async def test_a_filled_form_comes_back_after_another_action_has_ended_its_card(site) -> None:
    grace = await site.open("grace", fragment="#assignments")
    await grace.view_button("New assignment").click()
    await expect(grace.task.get_by_label("Exam on paper")).to_be_visible()
    await grace.task.get_by_label("Title").fill("Essay")
    await grace.task.get_by_label("Points").fill("20")
    await grace.task.get_by_label("Due date", exact=False).first.fill("2037-11-03")
    await grace.screenshot("form-new-assignment")
    await grace.task.get_by_label("Exam on paper").check()
    await grace.task.get_by_label("Instructions").fill("Why?")
    await grace.task.get_by_role("button", name="Publish", exact=True).click()
    await expect(grace.task).to_contain_text("Students get the instructions now")
    await grace.view_button("New assignment").click()
    await expect(grace.task.get_by_label("Title")).to_have_value("")
    await expect(grace.button("Go back to it")).to_be_visible()
    await grace.screenshot("form-way-back")
    await grace.button("Go back to it").click()
    await expect(grace.task).to_contain_text("Students get the instructions now")
    await expect(grace.button("Go back to it")).to_have_count(0)
    await grace.task.get_by_role("button", name="Confirm").click()
    await expect(grace.view.locator(".row-title")).to_have_text(["Essay"])
    await expect(grace.button("Unsent: New assignment")).to_be_hidden()


async def test_an_assignment_is_created_and_changed_with_its_forms(site) -> None:
    grace = await site.open("grace", **PHONE, timezone_id="Asia/Tokyo")
    form = grace.page.locator("form.form")
    await grace.say("new homework Essay due 3 nov 2037", "Due date")
    await expect(form.get_by_label("Title")).to_have_value("Essay")
    await form.get_by_label("Points").press_sequentially("many")
    await form.get_by_label("Due date: time").fill("18:00")
    await form.get_by_label("Instructions").fill(TEXT)
    async with grace.page.expect_response("**/api/uploads?*"):
        file = {"name": "task.txt", "mimeType": "text/plain", "buffer": b"Write."}
        await form.locator("input[type=file]").set_input_files(file)
    await form.get_by_text("Availability").click()
    await form.get_by_text("Late work", exact=True).click()
    await form.get_by_label("Opens", exact=True).fill("2037-11-02")
    await expect(form.get_by_label("Opens: time")).to_have_value("08:00")
    await form.get_by_role("button", name="Add a penalty").click()
    await form.get_by_label("Percent").fill("lots")
    await grace.page.wait_for_function("() => dispatchEvent(new Event('beforeunload', {cancelable: true}))")
    await grace.page.reload()

    await expect(form.get_by_label("Percent")).to_have_value("lots")
    await form.get_by_label("Title").press("Enter")
    points = form.get_by_label("Points")
    await expect(points).to_have_accessible_description("“many” is not a whole number.")
    await expect(points).to_be_focused()
    await expect(form.locator("[aria-invalid=true]")).to_have_count(2)
    await expect(form.get_by_label("Instructions")).to_have_value(TEXT)
    await grace.check_screen("form-errors-phone")

    await points.fill("20")
    await form.get_by_label("Percent").fill("10")
    await form.get_by_label("Opens: time").fill("23:59")
    # The form has not shown this group, so a card follows that names it.
    staff = site.client.as_user(await sign_in(site.client, "grace"))
    await staff.set_grade_weights("weights-1", weights_change([GradeGroup(name="Essays", weight=100)]))
    card = await grace.press("Publish", "Essays")
    await expect(card).to_contain_text("Tue 3 Nov 2037 18:00 JST; course time: Tue 09:00")
    await expect(card).to_contain_text("task.txt")
    await grace.screenshot("form-card-phone")
    await grace.button("Edit").click()
    await expect(card.get_by_role("button", name="Confirm")).to_have_count(0)
    await form.get_by_label("Title").fill("Essay 1")
    await form.get_by_label("Opens: time").fill("08:00")
    await expect(await grace.press("Publish", "Published Essay 1")).to_contain_text(
        "Mon 2 Nov 2037 08:00 JST"
    )
    await expect(grace.button("Edit")).to_have_count(0)
    await expect(grace.box).to_have_value("")

    await grace.say("/changeassignment Essay 1", "Assignment settings")
    await expect(form.get_by_label("Instructions")).to_have_value(TEXT)
    await grace.press("Save", "You have changed nothing.")
    await form.get_by_label("Percent").fill("")
    await grace.say("/extend", "Extension")
    await expect(form).to_have_count(1)
    await grace.press("Cancel", "Cancelled Extension")
    await expect(form).to_have_count(0)
    await grace.history.get_by_role("button", name="Open the form again").first.click()
    await grace.press("Save", "Late penalty: 10% of the points for every day started → none")


@pytest.mark.usefixtures("probe")
async def test_edits_outlive_a_typed_answer_and_an_ended_session_for_their_author_only(site) -> None:
    tab = await site.open("grace")
    tab.failures_allowed = "401|409"
    form, titles = tab.page.locator("form.form"), tab.page.locator(".titles")
    await tab.say("/newassignment Essay 5 2037-11-03", "Due date")
    await form.get_by_label("Title").fill("Unannounced test")
    tab.page.once("dialog", lambda question: question.dismiss())
    await tab.send("done")
    await expect(tab.box).to_have_value("done")
    tab.page.once("dialog", lambda question: question.accept())
    await tab.send("done")
    await expect(tab.page.locator("form.checking").get_by_label("Title")).to_have_value("Unannounced test")
    await expect(tab.button("Confirm")).to_have_count(0)

    for username in ("linus", "grace"):
        ((_chat, session),) = site.served.adapter.store.sessions()
        await site.client.as_user(session.token).logout()
        await tab.shows_sign_in()
        await tab.sign_in(username)
        if username == "linus":
            assert "Unannounced" not in await kept_by(tab) + await tab.page.evaluate(FILLED)
    await expect(form.get_by_label("Title")).to_have_value("Unannounced test")

    await tab.page.context.clear_cookies()
    await tab.send("/whoami")
    await expect(titles).to_contain_text("Not signed in")
    await tab.sign_in("grace")
    await expect(tab.box).to_have_value(re.compile("Title: Unannounced test"))

    await tab.say("/upload notify=no", "Add files")
    await form.get_by_label("Title").fill("Week 1")
    picker = tab.page.locator(".composer input[type=file][multiple]")
    await picker.set_input_files({"name": "notes.md", "mimeType": "text/markdown", "buffer": b"# Notes"})
    tab.page.once("dialog", lambda question: question.accept())
    await tab.send("")
    await expect(tab.box).to_have_value("Title: Week 1")


@pytest.mark.long
async def test_tests_are_added_and_changed_in_a_form(site) -> None:
    other = await site.other("grace")
    await other.say("/newassignment Sums 10 +7d Add.")
    await other.press("Confirm")
    grace = await site.open("grace", **PHONE | {"viewport": {"width": 390, "height": 844}})
    form = grace.history.locator("form").last
    await grace.say("/tests Sums", "has no tests")
    await grace.button("Add tests").click()
    file = {"name": "test_sums.py", "mimeType": "text/x-python", "buffer": b"def test_sum(): pass"}
    await form.locator("input[type=file]").set_input_files(file)
    await grace.screenshot("form-new-tests-phone")
    await form.get_by_text("More options").click()
    await form.get_by_label("Test runs a day").fill("3")
    await grace.press("Save", "with these tests?")
    await grace.press("Confirm", "Saved the tests")

    await grace.say("/tests Sums", "Replace the tests")
    await expect(grace.button("Edit")).to_be_visible()
    await grace.button("Replace the tests").click()
    await expect(form.get_by_label("Test runs a day")).to_have_value("3")
    await grace.check_screen("form-tests-phone")
    await form.get_by_label("Test runs a day").fill("")
    await form.get_by_label("Time limit in seconds").fill("20")
    card = await grace.press("Save", "Change the tests of Sums?")
    await expect(card).to_contain_text("20 s,")
    await expect(card).not_to_contain_text("Test runs a day")


@pytest.mark.long
async def test_the_questions_of_a_quiz_are_corrected_in_a_form(site) -> None:
    other = await site.other("grace")
    await other.say("/newquiz Roles +7d\nWho?\n= leeder\n\nWhich?\n- one\n* two")
    await other.press("Confirm")
    grace = await site.open("grace", **PHONE)
    await grace.say("/changequiz Roles", "leeder")
    await grace.button("Edit").click()
    questions = grace.history.locator("form textarea")
    await questions.fill((await questions.input_value()).replace("leeder", "leader"))
    await grace.screenshot("form-change-quiz-phone")
    await grace.press("Save", "Confirm")
    await grace.press("Confirm", "Changed Roles")
    quiz = await site.client.as_user(site.classroom.open_session("grace")).get(Quiz, "A1")
    assert [each.texts or each.choices for each in quiz.questions] == [("leader",), ("one", "two")]


@pytest.mark.long
async def test_a_file_replaces_the_questions_of_a_form_only_when_their_field_is_emptied(site) -> None:
    other = await site.other("grace")
    await other.say("/newquiz Roles +7d\nWho?\n= leeder")
    await other.press("Confirm")
    grace = await site.open("grace", **PHONE)
    await grace.say("/changequiz Roles", "leeder")
    await grace.button("Edit").click()
    questions = grace.history.locator("form textarea")
    file = {"name": "q.txt", "mimeType": "text/plain", "buffer": b"Who?\n= filed"}
    await questions.fill("Who?\n= typed")
    await grace.history.locator("form input[type=file]").set_input_files(file)
    await grace.press("Save", "I did not use q.txt")
    await expect(questions).to_have_value("Who?\n= typed")
    await grace.screenshot("form-quiz-text-and-file-phone")
    await questions.fill("")
    await grace.history.locator("form input[type=file]").set_input_files(file)
    await grace.press("Save", "filed")


async def test_the_upload_form_asks_before_it_publishes_an_early_solution(site) -> None:
    grace = await site.open("grace", **PHONE)
    await grace.say('/newassignment "Sheet 8" 10 "2037-11-01 12:00" Add.', "Publish the assignment")
    await grace.press("Confirm", "Published Sheet 8")
    await grace.say('/upload "Sheet 8 solutions" notify=no', "Upload a material")
    async with grace.page.expect_response("**/api/uploads?*"):
        file = {"name": "sums.txt", "mimeType": "text/plain", "buffer": b"Forty."}
        await grace.page.locator("form.form input[type=file]").set_input_files(file)
    await grace.press("Publish", "may be the solution of “Sheet 8”")
    await grace.screenshot("form-early-solution-phone")
    await grace.press("Publish anyway", "Published Sheet 8 solutions")


@pytest.mark.long
async def test_the_upload_form_needs_only_a_file(site) -> None:
    grace = await site.open("grace")
    form = grace.history.locator("form").last
    await grace.say("/upload", "Upload a material")
    file = {"name": "raft.md", "mimeType": "text/markdown", "buffer": b"A leader is elected."}
    async with grace.page.expect_response("**/api/uploads?*"):
        await form.locator("input[type=file]").set_input_files(file)
    await grace.screenshot("form-upload")
    await grace.press("Publish", "Upload another")


@pytest.mark.long
async def test_a_new_assignment_fits_the_screen_of_a_laptop(site) -> None:
    other = await site.other("grace")
    await set_assignment(other)
    await other.say("/weights Homework 100: A1")
    await other.press("Confirm")
    grace = await site.open("grace", fragment="#assignments", viewport={"width": 1366, "height": 768})
    await grace.view_button("New assignment").click()
    for label in ("Title", "Points", "Due date: time", "Group in the course total", "Instructions"):
        await expect(grace.task.get_by_label(label)).to_be_in_viewport(ratio=1)
    await grace.screenshot("form-new-assignment")
    await grace.button("Add a criterion").click(trial=True)
    await expect(grace.button("Publish")).to_be_in_viewport(ratio=1)
    assert await grace.task.locator(".task-step").evaluate("(step) => step.scrollTop") == 0
    await expect(grace.task.get_by_label("Attempts", exact=True)).to_be_hidden()
