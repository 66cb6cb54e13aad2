"""A regrade at the desk changes only the points that the grader types."""

from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import NewDisabling, NewRegrade, NewStaffMessage, Regrade, team_change
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import RUBRIC, keys, pile, saved_parts
from tests.bot.web.documents import SORT, Course
from tests.bot.work_to_grade import points

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest.mark.parametrize("width", [1366, 390])
async def test_a_regrade_changes_the_total_or_one_question(site: Site, width: int) -> None:
    course = await pile(site, rubric=RUBRIC)
    tab = await site.open("grace", viewport={"width": width, "height": 768})
    total, proof = tab.page.locator("#desk-total"), tab.page.get_by_label("proof (0–12)")
    await tab.send("/gradenext A1 part=clarity")
    await tab.desk_shows("S1")
    await keys(tab, "⌥c-1 Messy.\n", 7)
    await tab.button("Save 7 / 8").click()
    await tab.desk_shows("S2")
    await tab.button("proof not graded").click()
    await tab.desk_shows("S1")
    await total.fill("0")
    await expect(tab.page.locator(".desk-save kbd")).to_be_hidden()
    await total.press("Control+Enter")
    await tab.desk_shows("S2")
    await (await course.of("grace")).release(uuid4().hex, "A1")
    await (await course.of("ada")).post(
        uuid4().hex, NewRegrade(assignment_id="A1", reason="It is on page 2.")
    )

    await tab.send("/gradenext request=R1")
    await tab.desk_shows("S1")
    await total.fill("9")
    await total.press("Enter")
    await expect(tab.page.locator(".desk-outcome")).to_contain_text("gets 9 / 20")
    await expect(proof).to_have_value("0")
    await proof.fill("3")
    await tab.check_screen(f"desk-regrade-{width}")
    await expect(tab.button("Answer and keep it open")).to_be_in_viewport(ratio=1)
    await proof.press("Control+Enter")
    await expect(tab.page.locator(".desk-request")).to_have_count(0)
    assert (await saved_parts(course), await points(site.client)) == ([[7, 3]], {"ada": 12})

    student = await site.open("ada", viewport={"width": width, "height": 768})
    await student.send("/grades A1")
    await expect(student.page.get_by_role("row").filter(has_text="proof").last).to_contain_text("3")
    await expect(student.page.get_by_text("+2", exact=True).last).to_be_visible()
    await student.screenshot(f"regraded-{width}")


async def test_the_desk_and_a_thread_say_that_a_disabled_student_reads_no_reply(site: Site) -> None:
    course = await pile(site, rubric=RUBRIC)
    grace, ada = await course.of("grace"), await course.of("ada")
    tab = await site.open("grace", viewport={"width": 390, "height": 768})
    await tab.send("/gradenext A1")
    await tab.desk_shows("S1")
    await tab.page.locator("#desk-total").fill("5")
    await tab.page.locator("#desk-total").press("Control+Enter")
    await tab.desk_shows("S2")
    await grace.release(uuid4().hex, "A1")
    await ada.post(uuid4().hex, NewRegrade(assignment_id="A1", reason="It is on page 2."))
    await grace.post(uuid4().hex, NewStaffMessage(usernames=["ada"], text="Please come by."))
    await (await course.of("root")).post(uuid4().hex, NewDisabling(username="ada", disabled=True))
    tab = await site.open("grace", fragment="#questions/Q1", viewport={"width": 390, "height": 768})
    await expect(tab.view.locator(".post-form")).to_contain_text("will not read your reply")
    await tab.screenshot("thread-disabled")
    tab = await site.open("grace")
    await tab.send("/gradenext request=R1")
    await expect(tab.page.locator(".desk-outcome")).to_contain_text("will not read your reply")
    await tab.screenshot("desk-disabled")


async def test_a_first_grade_has_a_field_for_each_criterion_too(site: Site) -> None:
    course = await pile(site, rubric=RUBRIC)
    tab = await site.open("grace")
    await tab.send("/gradenext A1")
    await tab.desk_shows("S1")
    await tab.page.get_by_label("clarity (0–8)").fill("7")
    await tab.page.get_by_label("proof (0–12)").fill("9")
    await tab.page.locator(".desk-save").click()
    await tab.desk_shows("S2")
    assert (await saved_parts(course), await points(site.client)) == ([[7, 9]], {"ada": 16})


@pytest.mark.parametrize(
    ("width", "alone", "expected"), [(1366, False, (17, 17, 12)), (390, True, (17, 15, 10))]
)
async def test_a_members_request_is_answered_and_then_decided_for_her_or_the_team(
    site: Site, width: int, alone: bool, expected: tuple[int, ...]
) -> None:
    course, members = Course(site.client), ["ada", "linus", "edsger"]
    task, grace = await course.assign(rubric=RUBRIC), await course.of("grace")
    await grace.set_teams(uuid4().hex, team_change(task, [members], None))
    await course.hand_in("ada", task, {"sort.py": SORT})
    for student, given in zip(members, (15, 15, 10), strict=True):
        await grace.put_grade(uuid4().hex, f"{task} {student}", given, "", 0)
    await grace.release(uuid4().hex, task)
    await (await course.of("ada")).post(uuid4().hex, NewRegrade(assignment_id=task, reason="See line 2."))
    tab = await site.open("grace", viewport={"width": width, "height": 768})
    await tab.send("/gradenext request=R1")
    await tab.desk_shows("S1")

    await tab.page.locator("#desk-answer").fill("Which file?")
    await tab.button("Answer and keep it open").click()
    await expect(tab.page.locator(".desk-request")).to_contain_text("Which file?")
    await expect(tab.page.locator("#desk-answer")).to_have_value("")
    assert not (await grace.get(Regrade, "R1")).resolved

    await tab.page.locator("#desk-total").fill("17")
    await tab.page.locator("#desk-total").press("Enter")
    await expect(tab.page.locator(".desk-outcome")).to_contain_text("gets 12 / 20")
    await expect(tab.page.get_by_label("For the whole team")).to_be_checked()
    await expect(tab.page.locator(".desk-save")).to_be_in_viewport(ratio=1)
    if width > 390:
        await expect(tab.page.get_by_role("button", name="Ada, Edsger and Linus")).to_contain_text(
            "10 / 20 – 15 / 20"
        )
    await tab.check_screen(f"desk-team-regrade-{width}")
    if alone:
        await tab.page.get_by_label("Only for Ada").check()
        await expect(tab.page.locator(".desk-outcome")).not_to_contain_text("gets 12 / 20")
    await tab.page.locator(".desk-save").click()
    await expect(tab.page.locator(".desk-request")).to_have_count(0)
    assert await points(site.client) == dict(zip(members, expected, strict=True))


async def test_the_student_reads_the_criteria_beside_an_adjustment(site: Site) -> None:
    course = await pile(site, rubric=RUBRIC)
    tab = await site.open("grace")
    await tab.send("/gradenext A1")
    await tab.desk_shows("S1")
    for label, typed in (("clarity (0–8)", "3"), ("proof (0–12)", "4"), ("Adjustment", "+1")):
        await tab.page.get_by_label(label).fill(typed)
        await tab.page.get_by_label(label).press("Enter")
    await tab.button("Save 8 / 20").click()
    await tab.desk_shows("S2")
    await (await course.of("grace")).release(uuid4().hex, "A1")
    student = await site.open("ada", fragment="#grades/A1")
    for words in ("clarity", "3 / 8", "proof", "4 / 12", "Added by the grader"):
        await expect(student.view).to_contain_text(words)
    await student.screenshot("criteria-with-adjustment")
