"""The page inside stand-ins for Telegram's app and its web client, and the small things of every week."""

from html import escape
from pathlib import Path
from urllib.parse import quote

import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer
from playwright.async_api import expect

from bot.adapters.web import mini_app_routes
from tests.bot.files.photos import pages_of
from tests.bot.telegram.conftest import at_any_speed  # noqa: F401 -- a fixture
from tests.bot.telegram.course import enter
from tests.bot.telegram.launches import PUBLIC, app_buttons, signed, telegram_bot
from tests.bot.telegram.people import Person
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import add_photos
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.calendars import carry_out
from tests.bot.web.room import handed_in, set_assignment

pytestmark = pytest.mark.asyncio(loop_scope="module")

OWN_APP = "told = {}; TelegramWebviewProxy = {postEvent: (type, json) => told[type] = JSON.parse(json)}"
SANDBOX = (
    "allow-scripts allow-same-origin allow-popups allow-forms allow-modals "
    "allow-storage-access-by-user-activation"
)
"""That of Telegram's web clients. It allows no downloads."""
WEB_CLIENT = """<script>
  told = {};
  onmessage = ({data}) => told[JSON.parse(data).eventType] = JSON.parse(data).eventData;
  answer = (eventType, eventData) => frames[0].postMessage(JSON.stringify({eventType, eventData}), "*");
</script>"""


async def button_url(person: Person, line: str, words: str, label: str) -> str:
    person.say(line)
    return app_buttons(await person.hears(words))[label].removeprefix(PUBLIC)


def pressed(url: str, person: Person) -> str:
    return f"{url}#tgWebAppData={quote(signed(person), safe='')}&tgWebAppVersion=9.0"


async def drag_last_photo_to_front(tab: Tab) -> None:
    tiles, devtools = tab.page.locator(".hand-in li"), await tab.page.context.new_cdp_session(tab.page)

    async def touch(kind: str, box: dict[str, float] | None = None) -> None:
        points = [{"x": box["x"] + 50, "y": box["y"] + 50}] if box else []
        await devtools.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": points})

    await tiles.last.hover()
    await expect(tiles.first).not_to_be_in_viewport()
    await touch("touchStart", await tiles.last.bounding_box())
    await expect(tiles.last).to_contain_class("is-dragged")
    await touch("touchMove", {"x": 50, "y": 0})
    await expect(tiles.first).to_be_in_viewport(ratio=0.99)
    await touch("touchMove", await tiles.first.bounding_box())
    await expect(tiles.first).to_contain_class("is-target")
    await tab.screenshot("sheet-dragging")
    await touch("touchEnd")


async def test_a_student_hands_in_inside_the_app(site: Site, tmp_path: Path) -> None:
    grace = await site.other("grace")
    for title in ("Essay", "Exam"):
        await set_assignment(grace, title)
    await carry_out(grace, '/weights Homework 40: "Essay"; Exams 60: "Exam"')
    async with telegram_bot(site.client, tmp_path) as server:
        await enter(ada := Person(server, 1), "ada")
        url = await button_url(ada, "/assignments A1", "Write about it", "Open the hand-in sheet")
        # As a link in a browser, it signs nobody in.
        tab = await site.open(**PHONE | {"viewport": {"width": 390, "height": 760}})
        await tab.page.goto(tab.url + pressed(url, ada), wait_until="commit")
        await expect(tab.page).to_have_url(f"{tab.url}#assignments/A1")
        await expect(tab.page.locator(".titles")).to_contain_text("Not signed in")

        tab.failures_allowed = "403|503"  # the stranger's launch, and thumbnails on a busy machine
        await tab.page.add_init_script(OWN_APP)
        await tab.page.goto(tab.url + pressed(url, ada))
        await expect(tab.button("Continue as ada")).to_be_visible()
        await tab.check_screen("mini-app-question")
        await tab.button("Continue as ada").click()
        await add_photos(tab, *range(1, 10))
        await expect(tab.page.locator(".hand-in li")).to_have_count(9)
        await drag_last_photo_to_front(tab)
        tiles = tab.page.locator(".hand-in li")
        await tiles.nth(2).drag_to(tiles.nth(1))
        await tab.hand_in()
        ((_text, (pdf,)),) = await handed_in(site.client)
        assert [number for number, _turn in pages_of(pdf)] == [9, 2, 1, 3, 4, 5, 6, 7, 8]

        url = await button_url(ada, "/assignments", "2 assignments", "Open in the app")
        await tab.page.goto(tab.url + pressed(url, Person(server, 2)))  # a second account on this phone
        await expect(tab.page.get_by_role("alert")).to_contain_text("not signed in in the chat")
        await tab.page.goto(tab.url + pressed(url, ada))
        await tab.view_button("Subscribe to due dates").click()
        await expect(tab.view).to_contain_text("Outlook")
        await tab.screenshot("calendar-links")
        link = await tab.page.evaluate("told.web_app_open_link.url")
        response, _body = await grace.send("GET", link.removeprefix(tab.url), allow_redirects=False)
        assert response.headers["Location"] == link.replace("http:", "webcal:").removesuffix("?app=device")

        await tab.place("Grades").click()
        await tab.view_button("Try a score").click()
        await tab.view.get_by_label("Essay").fill("5")
        await tab.view.get_by_label("Exam").fill("11")
        await expect(tab.view).to_contain_text("The highest score on Exam is 10.")
        await expect(tab.view).to_contain_text("your total would be 50%")
        await tab.check_screen("tried-scores")
        await tab.view.get_by_label("Exam").fill("7,5")
        await expect(tab.view).to_contain_text("your total would be 65%")
        await tab.resize({"width": 1366, "height": 768})
        await tab.screenshot("tried-scores-wide")
        await tab.page.evaluate("Telegram.WebView.receiveEvent('back_button_pressed')")
        await expect(tab.view_button("Subscribe to due dates")).to_be_visible()


@pytest.mark.long
async def test_the_reader_opens_in_a_frame_of_another_site(site: Site, tmp_path: Path, monkeypatch) -> None:
    async def web_client(request: web.BaseRequest) -> web.Response:
        address = escape(site.served.url + pressed(url, ada))
        frame = f'<iframe width=420 height=700 sandbox="{SANDBOX}" src="{address}"></iframe>'
        return web.Response(text=WEB_CLIENT + frame, content_type="text/html")

    grace = await site.other("grace")
    await grace.say(
        "/upload Clocks notify=no", files=[await grace.upload("clocks.md", b"# Clocks\n\nClocks drift.")]
    )
    async with telegram_bot(site.client, tmp_path) as server, RawTestServer(web_client) as other_site:
        origin = f"http://localhost:{other_site.port}"
        monkeypatch.setattr(mini_app_routes, "WEB_CLIENT", origin)
        await enter(ada := Person(server, 1), "ada")
        url = await button_url(ada, "/materials M1", "Clocks drift", "Open in the reader")
        page = await (await site.open(fragment="healthz")).page.context.new_page()
        await page.goto(origin)
        frame = page.frame_locator("iframe")
        await frame.get_by_role("button", name="Continue as ada").click()
        await expect(frame.get_by_text("Clocks drift.")).to_be_visible()
        (cookie,) = await page.context.cookies()
        assert (cookie["expires"], cookie["partitionKey"]) == (-1, "http://localhost")

        await frame.get_by_role("link", name="Download clocks.md").click()
        await page.wait_for_function("told.web_app_request_file_download")
        asked = await page.evaluate("told.web_app_request_file_download")
        content = await page.evaluate("async (url) => (await fetch(url)).text()", asked["url"])
        assert (asked["file_name"], content) == ("clocks.md", "# Clocks\n\nClocks drift.")
        await page.evaluate("answer('file_download_requested', {status: 'downloading'})")
        await expect(frame.get_by_text("If Telegram does not save")).to_have_count(0)
        await frame.get_by_role("link", name="Download clocks.md").click()  # an old app does not answer
        await frame.get_by_role("button", name="Open in the browser").click()
        await page.wait_for_function("told.web_app_open_link?.url === told.web_app_request_file_download.url")

        ada.say("/logout")
        await expect(frame.locator(".titles")).to_contain_text("Not signed in")
        await expect(frame.get_by_text("Clocks drift.")).to_have_count(0)
