"""An administrator connects a course of Open edX in Chromium, and its members come by the link there."""

from html import escape
from pathlib import Path

from aiohttp import web
from aiohttp.test_utils import RawTestServer
from playwright.async_api import expect

from tests.bot.web.browser.tabs import Tab, chromium, opened
from tests.bot.web.serving import serving
from tests.lti.open_edx import Member, OpenEdx
from tests.solo.classroom import seated


async def course_page(request: web.BaseRequest) -> web.Response:
    address = escape(request.query.get("link", ""))
    html = (
        f'<iframe width=800 height=500 src="{address}"></iframe>'
        if request.path == "/frame"
        else f'<a href="{address}">Link</a>'
    )
    return web.Response(text=html, content_type="text/html")


async def test_a_course_is_connected_and_its_members_sign_in(platform: OpenEdx, tmp_path: Path) -> None:
    async with (
        seated() as classroom,
        serving(classroom.client, tmp_path, prefix="/class") as served,
        RawTestServer(course_page, host="127.0.0.1") as site,
        chromium() as browser,
    ):
        url = served.url

        async def open_course(tab: Tab, member: Member, path: str = "/", **course: str) -> None:
            """By this name, the course's page is another site than the chat."""
            page = site.make_url(path).with_host("localhost")
            tab.other_sites = (platform.issuer, str(page.origin()))
            await tab.page.goto(str(page.with_query(link=await platform.login_url(member, **course))))
            if path == "/":
                await tab.page.get_by_role("link").click()

        await platform.register(f"{url}lti/login", url, f"{url}lti/keys")
        async with opened(browser, url) as tab:
            await tab.sign_in("root")
            await tab.page.goto(f"{url}#course")
            await tab.view.get_by_role("row", name="Course in the LMS").get_by_role("button").click()
            await tab.shows("Connect your LMS")
            await tab.check_screen("lms-connect")
            await tab.button("Enter the details").click()
            for label, value in {
                "Platform ID": platform.issuer,
                "Client ID": platform.client_id,
                "Authentication request URL": platform.authorization_url,
                "Access token URL": platform.token_url,
                "Public keyset URL": platform.keyset_url,
            }.items():
                await tab.page.get_by_label(label).fill(value)
            await tab.check_screen("lms-form")
            await tab.page.get_by_label("Public keyset URL").press("Enter")
            await tab.shows("Now open Homeroom from your course")
            await open_course(tab, Member("t1", "Barbara Liskov", role="instructor"))
            await tab.shows("Connect “Distributed Systems”?")
            await tab.check_screen("lms-offer")
            await tab.press("Connect this course", "“Distributed Systems” is connected")

        async with opened(browser, url, service_workers="allow") as tab:
            await open_course(tab, Member("s1", "Noor Lee", "noor@example.edu"), "/frame")
            await tab.screenshot("lms-frame")
            async with tab.page.context.expect_page() as new:
                await tab.page.frame_locator("iframe").get_by_role("link", name="Open Homeroom").click()
            window = Tab(await new.value, tab.url)
            await expect(window.overview).to_be_visible()
            await window.screenshot("lms-arrived")
            await window.page.reload()
            await window.open_chat()
            await window.shows("Signed in as noor.lee, student")
            await expect(window.replies("password").or_(window.replies("already used"))).to_have_count(0)
            assert window.problems == []

        async with opened(browser, url) as tab:
            await open_course(tab, Member("t2", "Eve", role="instructor"), course="course-v1:U+ART+2027")
            await tab.shows("This link belongs to another course")
            await expect(tab.page.locator(".titles")).to_contain_text("Not signed in")
            await open_course(tab, Member("t3", "Leslie Lamport", role="staff"))
            await tab.shows("Signed in as leslie.lamport, instructor")
