"""Counts what the page asks of the server."""

import pytest
from aiohttp import web
from playwright.async_api import expect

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
