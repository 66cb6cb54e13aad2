"""A link for Telegram's app opens one file without a cookie, and only for a short time."""

import json
from html import escape

import pytest

from bot.adapters.web import limits
from tests.bot.web.client import Page, Refused
from tests.bot.web.room import Room

pytestmark = pytest.mark.slow


async def link_to(page: Page, address: str) -> str:
    made = await page.request("POST", "api/download-link", json={"address": address})
    return made["url"].removeprefix(page.url)


async def upload(page: Page, title: str) -> str:
    """Returns the file's address."""
    await page.say(f"/upload {title} notify=no", files=[await page.upload(f"{title}.md", title.encode())])
    sent = [each for each in page.messages.values() if each["own"] and each["files"]]
    return sent[-1]["files"][0]["url"]


@pytest.mark.parametrize("end", ["time", "sign-out", "unpublished"])
async def test_a_link_opens_one_file_until_it_ends(room: Room, end: str) -> None:
    grace, ada, app = await room.open("grace"), await room.open("ada"), await room.open()
    for title in ("Herons", "Egrets"):
        await upload(grace, title)
    (part,) = (await ada.request("POST", "api/view/item", json={"item": "M1"}))["parts"]
    link = await link_to(ada, f"api/view/download?item=M1&sha256={part['sha256']}")
    response, body = await app.send("HEAD", link)
    assert (response.content_length, body) == (len("Herons"), b"")
    response, body = await app.send("GET", f"{link}?item=M2&sha256=", {"Sec-Fetch-Site": "cross-site"})
    assert (body, response.headers["Access-Control-Allow-Origin"]) == (b"Herons", "https://web.telegram.org")
    assert response.headers["Content-Disposition"] == "attachment; filename*=UTF-8''Herons.md"
    assert not response.cookies
    if end == "time":
        await room.pass_days(limits.LINK_SECONDS / limits.DAY_SECONDS)
    elif end == "sign-out":
        await ada.say("/logout")
        await ada.sign_in("grace")
    else:
        await grace.say("/unpublish M1")
        await grace.press("Unpublish")
    response, body = await app.send("GET", link)
    assert response.status == (404 if end == "unpublished" else 410)
    page, shown = await app.send("GET", link, {"Sec-Fetch-Mode": "navigate"})
    assert (page.status, page.content_type) == (response.status, "text/html")
    assert f"<p>{escape(json.loads(body)['error'])}</p>" in shown.decode()


async def test_a_link_leads_only_to_a_file_that_its_maker_may_read(room: Room) -> None:
    grace, ada, visitor = await room.open("grace"), await room.open("ada"), await room.open()
    address = await upload(grace, "Herons")
    assert (await visitor.send("GET", await link_to(grace, address)))[1] == b"Herons"
    assert (await visitor.send("GET", await link_to(ada, address)))[0].status == 404
    for other in ("api/chat", f"{address}/../..", "api/view/download?item=" + "M" * 1000):
        with pytest.raises(Refused, match="cannot read"):
            await link_to(grace, other)
    with pytest.raises(Refused, match="sign in"):
        await link_to(visitor, address)
