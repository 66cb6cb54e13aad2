"""The gradebook's grid in the browser."""

import re
from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import Grade, ImportedGrade, NewGradeHiding, RosterRow
from tests.bot.web.browser.desk import open_grid, press, scores
from tests.bot.web.browser.tabs import Tab
from tests.bot.web.documents import Course, in_days

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def shows(tab: Tab, *texts: str) -> None:
    await expect(scores(tab)).to_have_text(list(texts))
    await expect(tab.view.locator(".is-unsaved")).to_have_count(0)


async def paste(tab: Tab, text: str) -> None:
    await tab.page.evaluate("(text) => navigator.clipboard.writeText(text)", text)
    await press(tab, "Control+v")


async def test_pass_or_fail_is_entered_at_the_desk_and_in_the_grid_and_decides_an_admission(site) -> None:
    alan, ada = await site.other("alan"), await site.other("ada")
    for line in (
        "/newassignment Clocks 10 2037-11-01 passfail=yes Add.",
        '/weights Sheets 100: "Clocks" rules="passed Sheets: all"',
    ):
        await alan.say(line)
        await alan.press("Confirm")
    await ada.say("/submit Clocks They tick.")
    await ada.say("yes")
    grace = await site.open("grace")
    await grace.say("/scale", "Worst grade")
    for label, value in (
        ("Worst grade", "1"),
        ("Best grade", "7"),
        ("In steps of", "0,1"),
        ("Pass mark", "4"),
    ):
        await grace.page.get_by_label(label).fill(value)
    await grace.check_screen("number-grades")
    await grace.press("Save", "Use these number grades?")
    await grace.press("Confirm", "Saved the number grades")
    await grace.send("/gradenext Clocks")
    await grace.page.get_by_role("button", name="Fail", exact=True).click()
    save = grace.page.locator(".desk-buttons").get_by_role("button", name="Save not passed")
    await expect(save).to_be_visible()
    await grace.check_screen("desk-pass-or-fail")
    await save.click()
    await expect(save).to_have_count(0)
    grace = await open_grid(site)
    await press(grace, "ArrowDown p Enter 4 Enter")
    await shows(grace, "not passed*", "passed*", "not passed*")
    await grace.check_screen("grid-pass-or-fail")
    await grace.place("Students").click()
    await expect(grace.view.get_by_role("row", name="Linus")).to_contain_text("40% (2.8, not passed)")
    await grace.check_screen("students-minimums")
    student = await site.open("linus")
    await student.place("Grades").click()
    await expect(student.view).to_contain_text("you need a pass on 1 more assignment")
    await student.check_screen("grades-minimums")
    await student.view_button("How is this calculated?").click()
    await expect(student.page).to_have_url(re.compile("#grades/total$"))
    await expect(student.view).to_contain_text("1 more to pass")


async def test_scores_are_typed_pasted_and_undone_with_the_keyboard(site) -> None:
    await Course(site.client).assign()
    grace = await open_grid(site)
    dialog = grace.page.get_by_role("dialog")
    await grace.page.keyboard.type("7,5\nex\n3\n4\n")
    await shows(grace, "7.5*", "excused*", "4*")
    await expect(scores(grace).first).to_have_accessible_name("7.5, draft")
    await grace.page.keyboard.type("4o\n")
    await expect(grace.view.get_by_role("status").last).to_contain_text("“4o” is not a score.")
    await grace.check_screen("grid")
    await press(grace, "Escape Control+z Control+z Control+z")
    await shows(grace, "7.5*", "", "")
    await press(grace, "Control+y")
    await shows(grace, "7.5*", "excused*", "")

    await press(grace, "Control+ArrowUp")
    await paste(grace, "1\r\n#REF!\r\n1,000\r\n4\r\n")
    await expect(dialog.locator("p")).to_contain_text(
        ["Line 2: Edsger: “#REF!”", "“1,000”", "no more students"]
    )
    await press(grace, "Escape")
    await paste(grace, "1\n\n3\n")
    await expect(dialog.get_by_role("row")).to_contain_text(["7.5, draft", "Linus"])
    await grace.check_screen("grid-paste")
    await press(grace, "Enter Tab Enter")
    await shows(grace, "1*", "excused*", "3*")
    await press(grace, "Control+z")
    await shows(grace, "7.5*", "excused*", "")
    await paste(grace, "Linus\t2\nada\t7,5")
    await shows(grace, "7.5*", "excused*", "2*")

    await grace.page.keyboard.type("75\n")
    await expect(dialog).to_contain_text("75 is more than the maximum")
    await press(grace, "Escape Delete ArrowUp Space")
    await expect(dialog.get_by_role("rowheader")).to_have_text(["7.5, restored", "1", "7.5"])
    await press(grace, "Escape ArrowUp Enter")
    await shows(grace, "2*", "7.5*", "")
    await grace.button("Release draft grades").click()
    await grace.press("Release", "Released")
    await shows(grace, "2", "7.5", "")
    await grace.choose("Hide grades")
    await grace.shows("Hide 2 grades")
    await grace.check_screen("grid-hide-grades")
    await grace.press("Hide", "Hid 2 grades")
    await shows(grace, "2*", "7.5*", "")
    await expect(grace.view_button("Import")).to_be_visible()
    await expect(await grace.action("Keyboard shortcuts")).to_be_visible()
    await expect(grace.view_button("Hide grades")).to_have_count(0)
    await grace.page.keyboard.press("Escape")


async def test_an_exam_on_paper_leads_to_its_column_and_then_to_its_resit(site) -> None:
    alan = await site.other("alan")
    for line in (
        "/newassignment Clocks 10 2020-01-01 paper=yes Room 101.",
        "/newassignment Talk 20 2020-02-01 paper=yes Room 101.",
        '/weights All 100: "Clocks" "Talk"',
    ):
        await alan.say(line)
        await alan.press("Confirm")
    grace = await site.open("grace")

    async def choose_for_the_talk(label: str) -> None:
        await grace.place("Assignments").click()
        await grace.view_button("Talk").click()
        await grace.choose(label)

    await choose_for_the_talk("Enter grades")
    await expect(grace.view.get_by_role("columnheader")).to_contain_text(["Student", "Total", "Talk"])
    await expect(grace.view.get_by_role("columnheader")).to_have_count(3)
    await expect(scores(grace).first).to_be_focused()
    await grace.page.keyboard.type("5\n16\n")
    await shows(grace, "5*", "16*", "")

    await choose_for_the_talk("Add a resit")
    await grace.page.get_by_label("Title").fill("Second talk")
    await grace.page.get_by_label("Due date").first.fill("2037-11-01")
    await grace.page.get_by_label("As a resit, it counts as at most").fill("7")
    await grace.press("Continue", "with at most 7 points")
    await grace.press("Confirm", "Published Second talk")


async def test_a_typed_score_respects_a_colleague_and_can_go_to_the_team(site) -> None:
    course, colleague = Course(site.client), await site.other("grace")
    await course.assign()
    await colleague.say("/setteams A1 ada linus")
    await colleague.press("Confirm")
    await course.hand_in("ada", "A1", {"a.txt": "Our proof."})
    grace = await open_grid(site)
    await shows(grace, "to grade", "", "to grade")
    await press(grace, "5")
    await colleague.say("/gradenext A1")
    await colleague.say("-13 One heron too few.")
    await colleague.press("Save 7 / 20")
    await expect(scores(grace).last).to_have_text("7*")
    await press(grace, "Enter")
    await expect(grace.page.locator(".banner")).to_contain_text(re.compile("Ada, Sorting: 5.*has changed"))
    await shows(grace, "7*", "", "7*")

    await press(grace, "ArrowUp 6 Enter")
    await shows(grace, "6*", "", "7*")
    await expect(grace.page.locator(".banner")).to_have_count(0)
    await grace.button("Same for the team").click()
    await grace.button("Save").click()
    await shows(grace, "6*", "", "6*")
    grades = await (await Course(site.client).of("grace")).get_all(Grade)
    assert [(each.marks[0].comment.text, each.adjustment) for each in grades] == 2 * [
        ("One heron too few.", -100)
    ]
    await press(grace, "ArrowUp Control+Enter")
    await grace.desk_shows("S1")
    await grace.page.go_back()
    await expect(scores(grace).first).to_be_focused()


async def test_a_large_class_is_read_near_the_screen_and_an_edit_outlasts_an_outage(site) -> None:
    await Course(site.client).assign()
    rows = [RosterRow(username=f"z{at:03}", display_name=f"Z{at:03}", role="student") for at in range(150)]
    await (await Course(site.client).of("root")).import_roster(uuid4().hex, rows)
    grace = await open_grid(site)
    await paste(grace, "5\n" * 152)
    await expect(grace.view).to_contain_text("Saved: 152 scores")
    await press(grace, "Control+End")
    await expect(scores(grace).last).to_be_in_viewport(ratio=0.9)
    await expect(grace.view.get_by_role("columnheader").last).to_be_in_viewport()
    await expect(scores(grace).last).to_have_accessible_name("no grade")

    requests = []
    grace.page.on("request", lambda each: requests.append((each.url, each.post_data_json)))
    grace.failures_allowed = "ERR_FAILED"
    await grace.intercept("api/actions/enter_scores", lambda route: route.abort())
    await press(grace, "8 Enter")
    await expect(grace.view.get_by_role("row").last).to_contain_text("8 / 20*")
    reads = [body for url, body in requests if "actions/gradebook" in url]
    assert max(len(each["data"]["students"]) for each in reads) < 50
    await grace.view.get_by_label("State").select_option("without a grade")
    await expect(grace.view).to_contain_text("No student matches")
    await grace.page.reload()
    await expect(grace.view).to_contain_text("No student matches")
    await grace.view_button("Clear the filters").click()
    await grace.view_button("More filters").click()
    await grace.view.get_by_label("Total above").fill("30")
    await shows(grace, "8*")
    await grace.screenshot("grid-filters")


async def test_the_grid_and_a_form_with_rows_keep_their_layouts_side_by_side(site) -> None:
    await Course(site.client).assign()
    grace = await open_grid(site)
    await grace.say("/weights", "Add a group")
    for _row in range(2):
        await grace.button("Add a group").click()
    await grace.screenshot("grid-beside-form")
    first, second = [await grace.page.get_by_role("group", name=f"Row {at}").bounding_box() for at in (1, 2)]
    assert first["y"] + first["height"] <= second["y"]
    name, total = [await grace.view.get_by_role("columnheader").nth(at).bounding_box() for at in (0, 1)]
    assert name["x"] + name["width"] == total["x"]


async def test_a_long_total_keeps_its_first_digit_while_the_import_is_open(site) -> None:
    lms = await Course(site.client).of("grace")
    await lms.add_assignment(str(uuid4()), "Project", "Build.", 1_000, in_days(7))
    await Course(site.client).assign()
    await lms.import_grades(
        str(uuid4()),
        [
            ImportedGrade(id_, "ada", version=0, earned=earned, recorded=True)
            for id_, earned in (("A1", 99_988), ("A2", 2_000))
        ],
    )
    grace = await open_grid(site)
    await grace.choose("Import")
    await expect(grace.task).to_contain_text("Please send the grades")
    total = grace.view.locator("[role=gridcell][aria-colindex='2']").first
    await expect(total).to_contain_text("1019.88 / 1020")
    assert await total.evaluate("""(cell) => {
        const text = document.createRange();
        text.selectNodeContents(cell);
        return text.getBoundingClientRect().left >= cell.getBoundingClientRect().left;
    }""")


async def test_an_empty_gradebook_has_no_prominent_button(site) -> None:
    grace = await site.open("grace", fragment="#gradebook")
    await expect(grace.view_button("Release draft grades")).to_be_visible()
    await expect(grace.view.locator(".primary")).to_have_count(0)


async def test_undo_names_its_score_and_the_history_has_a_hidden_release(site) -> None:
    course = Course(site.client)
    task, grace = await course.assign(), await course.of("grace")
    await grace.put_grade(uuid4().hex, f"{task} ada", 7, "", 0)
    await grace.release(uuid4().hex, task)
    await grace.post(uuid4().hex, NewGradeHiding(assignment_id=task))
    tab = await open_grid(site)
    await tab.page.keyboard.type("9\n")
    await shows(tab, "9*", "", "")
    await grace.release(uuid4().hex, task)
    await expect(tab.view_button("Undo the score of Ada")).to_be_visible()
    await press(tab, "ArrowUp Space")
    rows = tab.page.get_by_role("dialog").locator("tbody tr")
    await expect(rows).to_have_text([re.compile(r"^9(?!.*(hidden|draft))"), re.compile(r"^7.*, hidden ")])
    await tab.check_screen("grid-history")
    await press(tab, "Escape")
    await tab.page.set_viewport_size({"width": 390, "height": 768})
    await tab.check_screen("grid-undo-390")
