"""What a browser has stored, for the tests of the app."""

from collections.abc import Callable

from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, Tab
from tests.waiting import eventually

FIRST_LOAD_BYTES_MAX = 200_000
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


async def kept_by(tab: Tab) -> str:
    """All that the page shows or has stored."""
    return await tab.page.evaluate(
        """JSON.stringify([document.documentElement.outerHTML, document.getElementById("input").value,
            location.href, history.state, {...sessionStorage}, {...localStorage}, document.cookie])"""
    )


async def next_tab(tab: Tab) -> Tab:
    new = Tab(await tab.page.context.new_page(), tab.url)
    new.problems, new.failures_allowed = tab.problems, tab.failures_allowed
    await new.page.goto(tab.url)
    await expect(new.box).to_be_visible()
    return new


async def stored_files(tab: Tab) -> list[str]:
    script = """() => new Promise((resolve) => {
        indexedDB.open(`homeroom:${location.pathname}`).onsuccess = ({target: {result}}) => {
            const files = result.transaction("files").objectStore("files");
            files.getAll().onsuccess = ({target}) =>
                resolve(target.result.map(({content}) => new TextDecoder().decode(content)));
        }})"""
    return await tab.page.evaluate(script)


async def until_stored_files(tab: Tab, count: int) -> None:
    async def are_stored() -> bool:
        return len(await stored_files(tab)) == count

    await eventually(are_stored, SECONDS_MAX)
