"""What a browser has stored, for the tests of the app."""

from collections.abc import Callable

from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, Tab
from tests.waiting import eventually

OWN_PHONE = PHONE | {"viewport": {"width": 390, "height": 844}, "service_workers": "allow"}

_STORED = """async () => {
    const found = {...localStorage, ...sessionStorage};
    for (const {scope, active} of await navigator.serviceWorker.getRegistrations())
        found[`worker ${active?.state}`] = scope;
    for (const name of await caches.keys()) found[name] = "";
    return found;
}"""
_CACHED = """async () => {
    const found = {};
    for (const name of await caches.keys()) {
        const cache = await caches.open(name);
        for (const request of await cache.keys())
            found[request.url] = await (await cache.match(request)).text();
    }
    return found;
}"""


async def until_stored(tab: Tab, holds: Callable[[dict[str, str]], object]) -> dict[str, str]:
    """Waits for a state of the storage's entries, the service workers and the names of the caches."""
    stored: dict[str, str] = {}

    async def is_so() -> object:
        nonlocal stored
        stored = await tab.page.evaluate(_STORED)
        return holds(stored)

    await eventually(is_so, SECONDS_MAX)
    return stored


async def cached(tab: Tab) -> dict[str, str]:
    """The content of all caches, by address. Opening a cache creates it, so none may be being deleted."""
    return await tab.page.evaluate(_CACHED)


async def keep(tab: Tab, material_id: str, *, fills_screen: bool = False) -> None:
    await tab.page.goto(f"{tab.url}#materials/{material_id}{'/read' if fills_screen else ''}")
    shown = tab.view.locator(".whole > .panel-header" if fills_screen else ".summary")
    await shown.get_by_role("button", name="Keep offline").click()
    await expect(shown).to_contain_text("Kept offline")
