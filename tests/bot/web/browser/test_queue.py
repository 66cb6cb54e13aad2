"""Actions, messages and fields in the page's one queue."""

import pytest
from playwright.async_api import Route, expect

from bot.client import Announcement
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.sample_actions import add_samples
from tests.waiting import eventually

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.usefixtures("probe")]

ACTION = "api/actions/sample_announce"
_IS_STORED = """async ([text, hasFailed]) => {
  const { chat, copies, TAB, decryptJson } = await import("./static/probe.js");
  const copy = copies().find(({ name }) => name === TAB);
  const { actions = [] } = (await decryptJson(chat.state, copy?.encrypted).catch(() => null)) ?? {};
  return actions.some(({ data, failure }) => data.text === text && !!failure === hasFailed);
}"""
_ANNOUNCE = """async ([text, options]) =>
  void (await import("./static/probe.js")).act("sample_announce", { text }, options)"""


async def instructor(site: Site) -> Tab:
    """Her actions do not reach the server."""
    add_samples(site.served.adapter.registry)
    tab = await site.open("grace", **PHONE)
    tab.failures_allowed = "ERR_|40"
    tab.page.on("dialog", lambda dialog: dialog.accept())
    await tab.route(ACTION, lambda route: route.abort())
    return tab


async def until_stored(tab: Tab, text: str, *, has_failed: bool = False) -> None:
    await eventually(lambda: tab.page.evaluate(_IS_STORED, [text, has_failed]))


async def announce(tab: Tab, text: str, **options: str) -> None:
    await tab.page.evaluate(_ANNOUNCE, [text, options])
    await until_stored(tab, text)


async def connect(tab: Tab) -> None:
    await tab.route(ACTION, lambda route: route.continue_())
    await tab.page.evaluate("dispatchEvent(new Event('online'))")


async def announced(site: Site) -> list[str]:
    found = await site.client.as_user(site.classroom.open_session("alan")).get_all(Announcement)
    return [each.text for each in sorted(found, key=lambda each: each.id)]


async def test_actions_outlive_a_reload_once_and_in_order_and_a_failure_stays_until_it_is_seen(site) -> None:
    async def lose_response(route: Route) -> None:
        await route.fetch()
        await route.abort()

    tab = await instructor(site)
    await tab.intercept(ACTION, lose_response)
    async with tab.page.expect_event("requestfailed", lambda request: request.url.endswith(ACTION)):
        await announce(tab, "First words")
    await announce(tab, "", chain="one", label="Empty news")
    await announce(tab, "Dependent words", chain="one")
    await announce(tab, "Last words")
    assert " words" not in await tab.page.evaluate("JSON.stringify([localStorage, sessionStorage])")
    await tab.page.reload()
    await until_stored(tab, "Last words")
    await tab.send("/announcements")
    await connect(tab)
    await tab.shows("Last words")
    assert await announced(site) == ["First words", "Last words"]

    await until_stored(tab, "", has_failed=True)
    await tab.page.reload()
    failure = tab.page.locator(".banner", has_text="Empty news")
    await expect(failure).to_contain_text("must not be empty")
    await tab.check_screen("failed-action")
    await failure.get_by_role("button", name="Discard").click()
    await expect(failure).to_have_count(0)
