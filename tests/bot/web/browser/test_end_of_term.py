"""Zeros and releases for all assignments, from the gradebook."""

from datetime import timedelta
from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import Assignment, AssignmentRules, ImportedGrade
from tests.bot.web.browser.conftest import Site
from tests.bot.web.documents import Course, in_days
from tests.solo.classroom import seated

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_eight_assignments_need_one_card(browser, tmp_path) -> None:
    behind = timedelta(days=2)
    async with seated(lambda: in_days(0) - behind) as classroom:
        staff = await Course(classroom.client).of("grace")
        for number in range(1, 10):
            rules = AssignmentRules(cutoff=in_days(5) if number == 9 else None)
            await staff.add_assignment(uuid4().hex, f"Sheet {number}", "Go.", 10, in_days(-1), rules)
            grade = ImportedGrade(f"A{number}", "ada", version=0, earned=700, recorded=True)
            await staff.import_grades(uuid4().hex, [grade])
        behind = timedelta()
        site = Site(browser, classroom, tmp_path)
        async with site.visitors:
            await site.start()
            site.visitors.push_async_callback(site.stop)
            grace = await site.open("grace")
            await grace.place("Gradebook").click()
            await grace.view_button("Release draft grades").click()
            first = grace.page.get_by_role("dialog").locator(".buttons > button").first
            await expect(first).to_have_text("Release all draft grades")
            await expect(first).to_contain_class("primary")
            await grace.screenshot("term-release-menu")
            await grace.page.keyboard.press("Escape")
            await grace.button("Totals and export").click()
            await expect(grace.page.get_by_role("dialog")).to_contain_text("do not see the draft grades yet")
            await expect(grace.button("Release all draft grades")).to_be_visible()
            await grace.screenshot("term-export")
            card = await grace.press("Release all draft grades", "Release 24 grades?")
            await expect(card).to_contain_text("It is still open.")
            await expect(card).to_contain_text("0 points for missing work: Edsger, Linus.")
            await grace.screenshot("term-release")
            await grace.press("Release", "Released 24 grades")
            assert [each.title for each in await staff.get_all(Assignment) if each.drafts] == ["Sheet 9"]
            await grace.screenshot("term-released")
