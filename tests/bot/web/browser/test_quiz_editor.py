"""Writing and correcting a quiz in the editor."""

from datetime import UTC, datetime, timedelta

import pytest
from playwright.async_api import expect

from tests.bot.course_folder.syncing import zipped
from tests.bot.quiz_formats.exams import RED, item, qti
from tests.bot.web.browser.coursework import Editor
from tests.bot.web.browser.tabs import PHONE
from tests.bot.work_to_grade import points

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_quiz_with_a_picture_and_a_group_survives_a_reload_and_reaches_the_student(site) -> None:
    grace = await site.open("grace")
    await grace.button("New quiz").click()
    editor = Editor(grace)
    await editor.press("Continue", "It has no text.")
    await expect(editor.place.get_by_label("Title")).to_be_focused()
    await editor.keys.insert_text("Colours")
    await editor.place.locator("#edit-closes").fill(f"{datetime.now(UTC) + timedelta(days=7):%Y-%m-%d}")
    await editor.field("Time limit in minutes").fill("20")
    await expect(editor.field("Hold scores until the close")).to_be_checked()
    await grace.screenshot("editor-settings")
    await editor.field("Question").fill("Which colour?\n- no choice")
    await editor.field("Answer 1").focus()
    await editor.keys.type("green\nblue\nred")
    await editor.keys.press("Shift+Tab")
    await editor.keys.press("Space")
    file = {"name": "red.png", "mimeType": "image/png", "buffer": RED}
    await editor.place.locator("[type=file]").set_input_files(file)
    await editor.field("Description of picture 1").fill("A flag")
    await grace.check_screen("editor-question")
    await editor.add("Two and two?", "Type a number")
    await editor.field("Right number").fill("4")
    await editor.add("Who does what?", "Match pairs")
    await editor.field("Item 1").focus()
    await editor.keys.type("leader\nappends\nfollower\nvotes")
    await editor.press("Move up")
    await expect(editor.field("Move up")).to_be_focused()
    await editor.press("Remove the question")
    await editor.press("Bring back question 2")
    await editor.press("Add a group")
    await editor.field("2. Who does what?").check()
    await editor.field("3. Two and two?").check()
    await grace.check_screen("editor-group")

    await grace.page.reload()
    await expect(editor.place.get_by_alt_text("A flag")).to_have_js_property("naturalWidth", 240)
    await editor.press("Continue", "Each student gets 1 of the 2")
    for words in ("2 questions, 2 points", "Time limit: 20 minutes", "✓ red", "✓ leader → appends", "= 4"):
        await expect(editor.place).to_contain_text(words)
    await grace.check_screen("editor-preview")
    await editor.press("Publish the quiz", "Grant an extension")
    await editor.press("Edit", "Edit the quiz")
    await editor.press("Continue", "You have changed nothing.")

    ada = await site.open("ada", **PHONE)
    await ada.say("/quiz Colours", "20 min")
    await ada.press("Start", "Which colour?")
    await expect(ada.history.get_by_alt_text("A flag")).to_have_js_property("naturalWidth", 240)
    await ada.check_screen("quiz-picture")


async def test_a_correction_shows_its_scores_and_the_change_of_a_colleague(site) -> None:
    other, ada = await site.other("grace"), await site.other("ada")
    await other.say("/newquiz Sums +7d\nTwo and two?\n* five\n- four\n\nOne and one?\n= 2")
    await other.press("Confirm")
    for line in ("/quiz Sums", "b", "2"):
        await ada.say(line)
    grace = await site.open("grace", **PHONE)
    await grace.visit("/assignments A1", "Sums")
    editor = Editor(grace)
    await editor.press("Edit", "Students have answered.")
    await editor.press("Question 1")
    await editor.field("Answer 1 is right").uncheck()
    await editor.press("Continue", "The right answer is missing.")
    await editor.field("Answer 2 is right").check()
    await grace.check_screen("editor-phone")
    await editor.press("Continue", "1 / 2 → 2 / 2")

    await other.say("/changequiz Sums\nTwo and two?\n* five\n- four\n\nWhat is one and one?\n= 2")
    await other.press("Confirm")
    await editor.press("Save the changes", "both changes can stay")
    await expect(editor.place).to_contain_text("What is one and one?")
    await grace.check_screen("editor-colleague")
    await editor.press("Keep my edits")
    await other.say("/changequiz Sums\nTwo adn two?\n* five\n- four\n\nWhat is one and one?\n= 2")
    await other.press("Confirm")
    await editor.press("Continue", "your edits would replace theirs")
    await editor.press("Keep my edits")
    await editor.press("Continue", "1 / 2 → 2 / 2")
    await editor.press("Save the changes", "Statistics")
    stored = (await other.act("quiz_to_edit", {"assignment": "A1"}))["result"]["quiz"]["questions"]
    assert [each["text"] for each in stored] == ["Two and two?", "What is one and one?"]
    assert [each["right"] for each in stored[0]["answers"]] == [False, True]


@pytest.mark.long
async def test_partial_credit_is_edited_and_shown_to_the_student(site) -> None:
    other, ada = await site.other("grace"), await site.other("ada")
    birds = "Which birds wade?\n[credit: 50%, 50%, -50%]\n[x] heron\n[x] stork\n[ ] swift"
    await other.say(f"/newquiz Birds +7d practice=yes\n{birds}")
    await other.press("Confirm")
    for line in ("/quiz Birds", "a"):
        await ada.say(line)
    grace = await site.open("grace", fragment="#changequiz/A1", **PHONE)
    editor = Editor(grace)
    await editor.press("Question 1")
    await editor.field("Percent of the points for answer 1").fill("-75")
    await editor.press("Continue", "Give each right choice up to 100%")
    await editor.field("Percent of the points for answer 1").fill("75")
    await editor.field("Percent of the points for answer 2").fill("25")
    await grace.check_screen("editor-credit")
    await editor.press("Continue", "0.5 / 1 → 0.75 / 1")
    await expect(editor.place).to_contain_text("✓ heron (75%)")
    await editor.press("Save the changes", "Statistics")
    student = await site.open("ada")
    await student.say("/quiz Birds", "75% of the points")


@pytest.mark.long
async def test_a_closed_question_shows_its_formula_and_keeps_its_prices(site) -> None:
    other = await site.other("grace")
    await other.say("/newquiz Sums +7d\nIs $N = 5$ odd?\n* yes\n- no\n\nIs $5 or $10 more?\n= 10")
    await other.press("Confirm")
    grace = await site.open("grace", fragment="#changequiz/A1")
    lines = grace.view.locator(".question-opener")
    await expect(lines.first.locator("math")).to_be_visible()
    await expect(lines.last).to_contain_text("Is $5 or $10 more?")
    await expect(lines.last.locator(".formula")).to_have_count(0)


@pytest.mark.long
async def test_the_student_view_the_results_and_the_desk_show_the_picture_of_an_essay(site) -> None:
    other, ada = await site.other("grace"), await site.other("ada")
    files = zipped({"quiz.txt": "What is this?\n![A flag](a.png)\n[essay]", "a.png": RED})
    await other.say("/newquiz Flags +7d", files=[await other.upload("quiz.zip", files)])
    await other.press("Confirm")
    assert await other.download(*(await other.say("/assignments A1 preview=yes"))["files"]) == RED
    for line in ("/quiz Flags", "A red flag."):
        await ada.say(line)
    await ada.press("Save")
    grace = await site.open("grace")
    await grace.say("/quiz Flags", "Results of")
    await expect(grace.history.get_by_alt_text("Question 1")).to_have_js_property("naturalWidth", 240)
    await grace.screenshot("results-picture")
    await grace.send("/gradenext A1")
    await expect(grace.page.locator("[data-ready=S1]")).to_be_visible()
    await expect(grace.page.get_by_alt_text("A flag")).to_have_js_property("naturalWidth", 240)
    await grace.check_screen("desk-picture")


@pytest.mark.long
async def test_a_graded_essay_follows_its_new_points_as_chosen(site) -> None:
    other, ada = await site.other("grace"), await site.other("ada")
    await other.say("/newquiz Flags +7d\nWhy? (10 points)\n[essay]")
    await other.press("Confirm")
    for line in ("/quiz Flags", "Because."):
        await ada.say(line)
    await ada.press("Save")
    await other.say("/grade S1 8")
    await other.say("/changequiz Flags\nWhy? (20 points)\n[essay]")
    await other.press("Scale instead")
    await other.press("Confirm")
    assert await points(site.client) == {"ada": 16}
    grace = await site.open("grace")
    await grace.visit("/assignments A1", "Flags")
    editor = Editor(grace)
    for most, choice, expected in ((10, "", 8), (5, "Keep the deductions instead", 3)):
        await editor.press("Edit", "Students have answered.")
        if not await editor.field("Points").is_visible():
            await editor.press("Question 1")
        await editor.field("Points").fill(str(most))
        await editor.press("Continue", "Graded work is scaled")
        if choice:
            await editor.press(choice, "8 / 10 → 3 / 5")
        await grace.screenshot("editor-rescoring")
        await editor.press("Save the changes", "Grant an extension")
        assert await points(site.client) == {"ada": expected}


@pytest.mark.long
@pytest.mark.parametrize("title", ["", 'Week 3: "Sums"'])
async def test_an_import_takes_the_title_from_the_editor_or_else_from_the_file(site, title) -> None:
    grace = await site.open("grace")
    await grace.button("New quiz").click()
    editor = Editor(grace)
    await editor.place.get_by_label("Title").fill(title)
    await editor.place.locator("#edit-closes").fill(f"{datetime.now(UTC) + timedelta(days=7):%Y-%m-%d}")
    await grace.button("Use a file or a text").click()
    file = {"name": "export.xml", "mimeType": "text/xml", "buffer": qti(item("Is it?")).encode()}
    await grace.page.locator("form.form [type=file]").set_input_files(file)
    await grace.screenshot("import-form")
    await grace.press("Continue", f"Publish the quiz “{title or 'Exam'}”?")
