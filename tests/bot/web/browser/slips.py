"""What goes wrong between a person and the page: a double tap, and a dialog that has expired."""

import time
from dataclasses import replace

from playwright.async_api import Locator, expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import Tab

HOLD_COVER = """() => {
    const start = setTimeout;
    window.setTimeout = (run, delay) => {
        if (run.name !== "uncover") return start(run, delay);
        window.uncover = () => ((window.setTimeout = start), run());
        return -1;
    };
}"""
"""On a busy machine, a test needs longer for two taps than a finger does."""


async def tap_twice(tab: Tab, control: Locator, appears: Locator, *, onto: Locator | None = None) -> None:
    """The second tap comes when `appears` is shown. With `onto`, that is first moved under the finger."""
    is_touch = await tab.page.evaluate("matchMedia('(pointer: coarse)').matches")
    tap = tab.page.touchscreen.tap if is_touch else tab.page.mouse.click
    await control.hover()
    box = await control.bounding_box()
    x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
    await tab.page.evaluate(HOLD_COVER)
    await tap(x, y)
    await expect(appears).to_be_visible()
    if onto:
        place = f"position: fixed; left: {x - 20}px; top: {y - 15}px"
        await onto.evaluate("(button, place) => { button.style.cssText = place }", place)
    await tap(x + 3, y + 2)
    await tab.page.evaluate("window.uncover?.()")


async def expire_dialog(site: Site, tab: Tab, username: str = "ada") -> None:
    """The page learns it with the next message."""
    store = site.served.adapter.store
    (chat,) = (chat for chat in store.chats() if store.username(chat) == username)
    await expect(tab.page.locator(".working")).to_have_count(0)
    state = store.load(chat)
    store.save(chat, replace(state, dialog=replace(state.dialog, expires_at=time.time())))
