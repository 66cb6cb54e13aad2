"""Counts what the page asks of the server."""

from datetime import timedelta

import pytest
from aiohttp import web
from playwright.async_api import expect

from tests.bot.web.browser.desk import open_grid, scores
from tests.bot.web.documents import Course

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_second_visit_asks_for_no_file_but_the_page(site, monkeypatch) -> None:
    paths, handle = [], web.Application._handle

    def recording(self, request):
        paths.append(request.path.removeprefix("/class/"))
        return handle(self, request)

    monkeypatch.setattr(web.Application, "_handle", recording)
    await site.stop()
    await site.start()
    ada = await site.open("ada", fragment="#assignments")
    await expect(ada.view).to_contain_text("No assignments")
    assert any(each.startswith("static/") for each in paths)
    await ada.page.goto("about:blank")
    paths.clear()
    await ada.page.goto(f"{ada.url}#assignments")
    await expect(ada.view).to_contain_text("No assignments")
    assert [each for each in paths if not each.startswith("api/")] == [""]


async def test_an_edit_reads_its_own_row_and_a_colleagues_edit_reads_all(site, monkeypatch) -> None:
    monkeypatch.setattr("bot.commands.overview.for_staff.FRESH", timedelta(hours=1))
    await Course(site.client).assign()
    colleague, grace, asked = await site.other("alan"), await open_grid(site), []
    page = grace.page
    # A page learns the version of its overview only with the first change, which therefore reads all rows.
    await colleague.say("/grade A1 edsger 5")
    await expect(scores(grace).nth(1)).to_have_text("5*")
    page.on("request", lambda sent: "api/events" in sent.url or asked.append(sent))
    async with page.expect_response(lambda response: "api/events" in response.url):
        await page.keyboard.type("7\n")
    await expect(grace.view.get_by_role("row", name="Ada")).to_contain_text("7 / 20")
    await expect(grace.view.locator(".is-unsaved")).to_have_count(0)
    await colleague.say("/grade A1 linus 9")
    await expect(scores(grace).last).to_have_text("9*")
    assert [each.url.rpartition("/")[2] for each in asked] == ["enter_scores", *["gradebook_rows"] * 2]
    assert [each.post_data_json["data"]["students"] for each in asked[1:]] == [
        ["ada"],
        ["ada", "edsger", "linus"],
    ]
