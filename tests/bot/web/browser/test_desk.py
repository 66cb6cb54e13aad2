"""The grading desk in Chromium."""

from uuid import uuid4

import pytest
from playwright.async_api import Route, expect

from bot.client import Grade, NewRegrade, Regrade, RubricLine
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import RUBRIC, at_desk, comment, from_menu, keys, pile, problem
from tests.bot.web.browser.tabs import DESKTOP, PHONE, Tab
from tests.bot.web.documents import SORT, Course
from tests.bot.work_to_grade import points
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.asyncio(loop_scope="module")

HAS_COPY = "Object.values(localStorage).some((copy) => copy.includes('encrypted'))"
DROP_FILE = """() => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["Notes"], "notes.txt"));
    return !dispatchEvent(new DragEvent("drop", {dataTransfer, cancelable: true}));
}"""


async def read_dialog(tab: Tab, words: str) -> None:
    dialog = tab.page.get_by_role("dialog")
    await expect(dialog).to_contain_text(words)
    await dialog.get_by_role("button", name="Continue").click()


async def save_slowly(tab: Tab, typed: str, following: str) -> Route:
    """Returns the save's request, which waits while the desk already takes keys for the following work."""
    await expect(tab.page.locator(f"[data-ahead={following}]")).to_be_visible()
    requests = await tab.hold("api/actions/save_piece")
    await tab.type(typed)
    await expect(tab.page.locator(f"[data-ready={following}] .work[data-item={following}]")).to_be_visible()
    return await requests.get()


async def test_two_known_deductions_take_three_keys_that_reach_only_the_visible_piece(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    await tab.hold("api/actions/piece_ahead", times=99)
    keyboard = tab.page.keyboard
    await tab.page.locator(".leaf").first.click(position={"x": 200, "y": 120})
    await keys(tab, "-2 <b>Only</b> $n^2$\n", 18)
    await expect(comment(tab, "<b>Only</b>")).to_be_checked()
    await expect(tab.page.locator(".desk-comments math")).to_be_visible()
    await expect(tab.page.locator(".desk-place")).to_contain_text("page 1")
    await tab.type("⌥m\n1\n")
    await expect(tab.page.locator(".desk-place")).to_have_count(2)
    await keyboard.press("Alt+c")
    await tab.check_screen("desk-editor")
    await keyboard.type("-1 Step 1?\n\n")
    await tab.desk_shows("S2")

    requests = await tab.hold("api/actions/give_comment")
    await keyboard.type("12\n1\n")
    await (await requests.get()).continue_()
    await tab.desk_shows("S3")
    await tab.page.dispatch_event("body", "keydown", {"key": "Enter", "repeat": True})
    await keyboard.press("Enter")
    await expect(problem(tab)).to_contain_text("You pressed 1 before this work was visible")
    assert await points(site.client) == {"ada": 17, "linus": 17}

    await tab.page.dispatch_event("body", "keydown", {"key": "é", "code": "Digit2"})
    await keyboard.press("Alt+b")
    await tab.desk_shows("S2")
    await tab.type("⌥p15\n\n")
    await tab.desk_shows("S3")
    await keyboard.press("Enter")
    await expect(tab.page.locator(".desk-end")).to_contain_text("Nothing is left to grade")
    await tab.check_screen("desk-end")
    assert await points(site.client) == {"ada": 17, "linus": 15, "edsger": 19}
    await tab.button("Release 3 grades of Sorting").click()
    await tab.shows("Release 3 grades of Sorting?")


async def test_words_stay_with_their_piece_and_a_repeated_save_saves_no_other(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    keyboard, feedback = tab.page.keyboard, tab.page.get_by_role("textbox", name="Feedback")
    for typed in ("⌥c-3 Half a thought", "⌥fWell argued."):
        await tab.type(typed)
        await keyboard.press("Escape")
    await keyboard.press("Alt+s")
    await tab.desk_shows("S2")
    await expect(feedback).to_have_value("")
    await keyboard.press("Alt+b")
    await tab.desk_shows("S1")
    await tab.page.go_back()
    await expect(tab.button("Continue grading")).to_be_visible()
    await tab.page.go_forward()
    await tab.desk_shows("S1")
    await tab.page.reload()
    await tab.desk_shows("S1")
    await expect(feedback).to_have_value("Well argued.")
    await expect(tab.page.locator(".desk-unfinished")).to_contain_text("-3 Half a thought")
    await keyboard.press("Enter")
    await expect(problem(tab)).to_contain_text("Add this comment or discard it")
    await keys(tab, "\n", 17)

    async def lose_response(route: Route) -> None:
        await route.fetch()
        await route.abort()

    tab.failures_allowed = "ERR_"
    await tab.intercept("api/actions/save_piece", lose_response)
    await keyboard.press("Enter")
    await tab.desk_shows("S2")
    assert await points(site.client) == {"ada": 17}


async def test_a_changed_comment_keeps_its_digit_and_no_unseen_price_is_saved(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    await tab.type("⌥c-1 Typo.\n⌥c-2 No proof.\n\n")
    await tab.desk_shows("S2")
    await tab.button("Edit comment 1").click()
    await tab.button("Delete…").click()
    await expect(tab.page.get_by_role("dialog")).to_contain_text("Ada")
    await tab.check_screen("desk-change")
    await tab.button("Confirm").click()
    await expect(comment(tab, "Typo.")).to_have_count(0)

    alan = await site.other("alan")
    await alan.say("/deductions A1 comment=C2 points=-5")
    await alan.press("Confirm")
    requests = await tab.hold("api/actions/give_comment")
    await tab.page.keyboard.type("2\n")
    await (await requests.get()).continue_()
    await read_dialog(tab, "Nothing was saved")
    await expect(tab.button("Save 15 / 20")).to_be_visible()
    assert await points(site.client) == {"ada": 15}


async def test_a_phone_grades_by_part_without_names_and_answers_a_regrade_request(site: Site) -> None:
    course = await pile(site, rubric=RUBRIC)
    tab = await at_desk(site, **PHONE)
    await tab.button("Hide names").click()
    await expect(tab.page.locator(".desk")).not_to_contain_text("ada", ignore_case=True)
    await from_menu(tab, "proof", "Grade by question")
    await expect(tab.button("Save 12 / 12")).to_be_enabled()
    await tab.type("⌥c-2 clarity: Messy.\n")
    await expect(tab.page.locator(".field-error")).to_contain_text("would count for proof")
    await tab.button("Discard").click()
    await keys(tab, "⌥c-4 No base case.\n", 8)
    await tab.check_screen("desk-phone")
    await expect(tab.button("Save 8 / 12")).to_be_in_viewport(ratio=1)
    await tab.button("Save 8 / 12").click()
    await tab.desk_shows("S2")
    assert await points(site.client) == {}
    await tab.button("clarity not graded").click()
    await tab.button("Save 8 / 8").click()
    await tab.desk_shows("S2")
    await tab.button("Back to the chat").click()

    grace, ada = await course.of("grace"), await course.of("ada")
    await grace.release(uuid4().hex, "A1")
    await ada.post(uuid4().hex, NewRegrade(assignment_id="A1", reason="It is on page 2."))
    await tab.send("/gradenext request=R1")
    await tab.desk_shows("S1")
    await expect(tab.page.locator(".desk-request")).to_contain_text("It is on page 2.")
    await keys(tab, "1\nYou are right.", 20)
    await expect(tab.page.locator(".desk-outcome")).to_contain_text("gets 20 / 20")
    await tab.check_screen("desk-regrade")
    await tab.button("Release 20 / 20 and answer").click()
    await expect(tab.page.locator(".desk-end")).to_be_visible()
    assert [each.points for each in await ada.get_all(Grade, assignment_id="A1")] == [20]
    assert (await ada.get(Regrade, "R1")).messages[-1].text == "You are right."


@pytest.mark.long
async def test_marks_survive_a_digit_pressed_twice_a_refusal_before_them_and_a_reload(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    await keys(tab, "⌥m\n-2 No proof.\n", 18)
    await keys(tab, "1111", 18)
    await expect(tab.page.locator(".desk-place")).to_contain_text("page 1")
    await keys(tab, "1", 20)

    requests = await tab.hold("api/actions/adjust_points")
    await tab.type("⌥a-99\n1\n")
    await (await requests.get()).continue_()
    await read_dialog(tab, "-99")
    await expect(tab.page.locator("#desk-total")).to_have_value("18")
    await expect(problem(tab)).to_contain_text("-99")
    await keys(tab, "⌥a0\n", 18)

    await tab.page.wait_for_function(f"!({HAS_COPY})")
    requests = await tab.hold("api/actions/take_back_comment")
    await tab.page.keyboard.type("1")
    await requests.get()
    await tab.page.wait_for_function(HAS_COPY)
    tab.page.once("dialog", lambda question: question.accept())
    await tab.page.reload()
    await keys(tab, "", 20)
    assert await points(site.client) == {}

    await tab.desk_shows("S1")
    for words, score, colour in ("Nice.", 20, "83, 95, 109"), ("+1 Elegant.", 21, "23, 112, 58"):
        await keys(tab, f"⌥m\n{words}\n", score)
        await expect(tab.page.locator(".pinned .pin").last).to_have_css("background-color", f"rgb({colour})")


@pytest.mark.long
async def test_no_points_are_left_behind_in_the_words_or_in_the_editor(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    await tab.page.keyboard.press("Alt+c")
    words = tab.page.get_by_role("textbox", name="Comment")
    for unclear in ("-10% Why?", "-1/2 Half.", "- 1 Space.", "Off by one -1", "2 off", "It costs 2 points"):
        await words.fill(unclear)
        await words.press("Enter")
        await expect(tab.page.locator(".field-error")).to_contain_text("seem to name points")
    await words.clear()
    await keys(tab, "only here: –5 Copied?\n", 15)
    await tab.button("Edit comment a").click()
    await tab.page.locator(".desk-editor").get_by_label("Points").fill("-1")
    await tab.page.keyboard.press("Escape")
    await tab.page.keyboard.press("Enter")
    await expect(problem(tab)).to_contain_text("Not saved yet")
    await tab.page.keyboard.type("\n\n")
    await tab.desk_shows("S2")
    assert await points(site.client) == {"ada": 19}


async def test_typed_points_are_saved_although_a_comment_with_points_is_still_open(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    total = tab.page.locator("#desk-total")
    await tab.type("⌥c-2 Explain the filter.")
    await expect(total).to_have_value("")
    await tab.screenshot("desk-open-comment")
    await total.fill("12")
    await tab.page.locator(".desk-save").click()
    await tab.desk_shows("S2")

    await tab.type("⌥c-3 Label the axes.")
    await total.fill("9")
    await tab.button("Deduct 3").click()
    await tab.button("Save 9 / 20").click()
    await tab.desk_shows("S3")
    assert await points(site.client) == {"ada": 12, "linus": 9}


@pytest.mark.long
async def test_a_rubric_with_one_criterion_is_shown(site: Site) -> None:
    await pile(site, rubric=(RubricLine(criterion="proof", points=20),))
    tab = await at_desk(site)
    await tab.page.get_by_label("proof").fill("15")
    await tab.page.keyboard.press("Enter")
    await tab.button("Save 15 / 20").click()
    await tab.desk_shows("S2")


@pytest.mark.long
async def test_a_part_opens_at_the_page_last_read_and_only_in_the_tab_that_asked(site: Site) -> None:
    course = Course(site.client)
    task = await course.assign(rubric=RUBRIC)
    for student, pages in ("ada", 4), ("linus", 5), ("edsger", 2):
        await course.hand_in(student, task, {"a.pdf": pdf(*[[student]] * pages)})
    other = await site.open("grace")
    await other.visit("/pending", "Sorting")
    tab = Tab(await other.page.context.new_page(), other.url)
    await tab.page.goto(tab.url)
    await tab.send("/gradenext A1 part=proof")
    await tab.desk_shows("S1")
    await other.shows("Continue grading")
    for _ in range(2):
        await tab.page.keyboard.press("ArrowRight")
    for work, page in ("S1", "3 of 4"), ("S2", "3 of 5"), ("S3", "2 of 2"):
        await tab.desk_shows(work)
        await expect(tab.page.get_by_role("img", name=f"Page {page}")).to_be_in_viewport(ratio=0.3)
        await expect(tab.page.get_by_text(f"Page {page}")).to_be_in_viewport()
        await tab.screenshot(f"desk-part-{work}")
        await tab.page.keyboard.press("Enter")
    await expect(tab.page.locator(".desk-end")).to_be_visible()

    await tab.send("/gradenext submission=S2")
    await tab.desk_shows("S2")
    await tab.type("⌥j⌥j")
    await expect(tab.page.get_by_text("Page 3 of 5")).to_be_in_viewport()
    await tab.say("/help gradenext", "Usage")
    await tab.button("Back to the desk").click()
    await expect(tab.page.get_by_role("img", name="Page 3 of 5")).to_be_in_viewport(ratio=0.3)


@pytest.mark.long
async def test_neither_another_device_nor_a_new_attempt_loses_a_graders_words(site: Site) -> None:
    course = await pile(site)
    tab, laptop = await at_desk(site), await site.other("grace")
    feedback = tab.page.get_by_role("textbox", name="Feedback")
    await laptop.act("set_feedback", {"piece": {"submissionId": "S1"}, "words": "Laptop.", "replaces": [""]})
    for typed, stored in ("Office.", "Laptop.\nOffice."), ("Both.", "Both."), ("", ""):
        await feedback.fill(typed)
        await feedback.press("Escape")
        await keys(tab, "", 20)
        await expect(feedback).to_have_value(stored)

    await tab.type("⌥c-3 Half a thought")
    await tab.page.keyboard.press("Escape")
    await feedback.fill("Well argued.")
    await course.hand_in("ada", "A1", {"new.py": SORT})
    await feedback.press("Escape")
    unsaved = tab.page.locator(".desk-end .desk-unfinished p")
    await expect(unsaved).to_have_text(["-3 Half a thought", "Well argued."])
    await tab.check_screen("desk-unsaved")


async def test_save_shows_no_outdated_points_and_slow_or_double_clicks_count_once(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    requests = await tab.hold("api/actions/write_comment")
    await tab.type("⌥c-2 No proof.")
    await tab.button("Deduct 2").dblclick()
    await expect(tab.button("Save … / 20")).to_be_visible()
    await (await requests.get()).continue_()
    await keys(tab, "", 18)
    await expect(tab.page.locator(".desk-editor")).to_have_count(0)
    await tab.type("⌥p13")
    await tab.button("Save … / 20").hover()
    await tab.screenshot("desk-typed-points")
    await tab.page.mouse.down()
    await keys(tab, "", 13)
    await tab.page.mouse.up()
    await tab.desk_shows("S2")
    assert await points(site.client) == {"ada": 13}


async def test_the_next_piece_takes_keys_before_the_save_and_a_refusal_brings_the_first_back(
    site: Site,
) -> None:
    await pile(site)
    tab, alan = await at_desk(site), await site.other("alan")
    await keys(tab, "⌥c-2 No proof.\n⌥fWell argued.", 18)
    await tab.page.keyboard.press("Escape")
    saving = await save_slowly(tab, "\n", "S2")
    await expect(tab.page.locator(".desk-header")).to_contain_text("2 left")
    await expect(tab.page.locator("#desk-feedback")).to_have_value("")
    await tab.screenshot("desk-saving")
    await tab.page.keyboard.type("1\n")
    await expect(problem(tab)).to_contain_text("still on its way")

    await alan.say("/deductions A1 comment=C1 points=-5")
    await alan.press("Confirm")
    await saving.continue_()
    await tab.desk_shows("S1")
    await tab.page.keyboard.type("1\n")
    await tab.check_screen("desk-refused")
    await read_dialog(tab, "Not saved: Ada · Sorting")
    await expect(tab.page.locator("#desk-feedback")).to_have_value("Well argued.")
    await keys(tab, "", 15)
    assert await points(site.client) == {}
    await tab.page.keyboard.press("Enter")
    await tab.desk_shows("S2")
    await keys(tab, "", 15)

    await tab.type("⌥c-1 No proof.\n")
    await tab.button("Only for this work: −1").click()
    await keys(tab, "", 19)
    saving = await save_slowly(tab, "\n", "S3")
    await tab.page.keyboard.type("1")
    await alan.say("/gradenext A1")
    await saving.continue_()
    await read_dialog(tab, "Edsger · Sorting, is no longer free")
    await expect(tab.page.locator(".desk-end")).to_be_visible()
    await alan.press("Save 20 / 20")
    assert await points(site.client) == {"ada": 15, "linus": 19, "edsger": 20}


@pytest.mark.long
async def test_a_save_outlives_a_reload_and_so_does_its_refusal(site: Site) -> None:
    course = await pile(site)
    tab, alan = await at_desk(site), await site.other("alan")
    tab.page.on("dialog", lambda question: question.accept())

    async def leave_save_in_storage(following: str) -> None:
        await tab.page.wait_for_function(f"!({HAS_COPY})")
        await save_slowly(tab, "\n", following)
        await tab.page.wait_for_function(HAS_COPY)

    await keys(tab, "⌥c-2 No proof.\n", 18)
    await leave_save_in_storage("S2")
    await tab.page.reload()
    await tab.desk_shows("S2")
    assert await points(site.client) == {"ada": 18}

    await keys(tab, "1", 18)
    await leave_save_in_storage("S3")
    await alan.say("/deductions A1 comment=C1 points=-5")
    await alan.press("Confirm")
    await tab.page.reload()
    await expect(tab.page.get_by_role("dialog")).to_contain_text("Not saved: Linus · Sorting")
    await tab.page.go_back()
    await tab.page.locator(".banner", has_text="Linus · Sorting").get_by_role("button", name="Open").click()
    await read_dialog(tab, "the comments or points have changed")
    await tab.desk_shows("S2")

    await course.hand_in("linus", "A1", {"new.py": SORT})
    await tab.page.keyboard.press("Enter")
    await read_dialog(tab, "attempt")
    await tab.desk_shows("S2")
    await expect(comment(tab, "No proof.")).to_be_checked()
    await tab.screenshot("desk-lost")
    assert await points(site.client) == {"ada": 15}


@pytest.mark.long
@pytest.mark.parametrize("device", [DESKTOP, PHONE], ids=["laptop", "phone"])
async def test_a_message_at_the_desk_grades_nothing_and_the_same_piece_waits(site: Site, device) -> None:
    await pile(site)
    tab, width = await at_desk(site, **device), device["viewport"]["width"]
    keyboard = tab.page.keyboard
    await tab.hold("api/actions/piece_ahead", times=99)
    await keys(tab, "⌥c-2 No proof.\n", 18)
    requests = await tab.hold("api/actions/give_comment")
    await tab.type("11⌥s")
    await tab.box.click()
    await keyboard.type("-5 sl")
    await (await requests.get()).continue_()
    await tab.desk_shows("S2")
    await keyboard.type("oppy 1")
    await expect(tab.box).to_have_value("-5 sloppy 1")
    await keyboard.press("Control+Shift+Enter")
    for typed in ("", "1⌥c-3 Half a thought"):
        await tab.type(typed)
        await keyboard.press("Escape")
    await keys(tab, "⌥fWell argued.", 18)
    await tab.check_screen(f"desk-box-{width}")

    async with tab.page.expect_response("**/api/messages"):
        await tab.button("Send").click()
    await expect(tab.own("-5 sloppy 1")).to_be_attached()
    await tab.check_screen(f"desk-way-back-{width}")
    await tab.button("Back to the desk").click()
    await tab.desk_shows("S2")
    await expect(tab.page.locator(".desk-comments > li")).to_have_count(1)
    await expect(tab.page.locator("#desk-feedback")).to_have_value("Well argued.")
    await expect(tab.page.locator(".desk-unfinished")).to_contain_text("-3 Half a thought")
    await keys(tab, "1", 20)
    assert await points(site.client) == {}

    await tab.page.wait_for_function(DROP_FILE)
    await expect(tab.page.locator(".attachments > *")).to_have_count(1)
