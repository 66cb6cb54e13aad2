"""From the button to the notification: nodes, the stand-in for a push service, and the real service worker.

Chromium subscribes only at Google, so the page gets its subscriptions from the stand-in. DevTools hands the
decrypted message to the worker.
The headless shell cannot display notifications, so there a list replaces the display.
"""

import asyncio
from uuid import uuid4

import pytest
import pytest_asyncio
from playwright.async_api import expect

from bot.client import NewAnnouncement
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX
from tests.push_service import push_service
from tests.solo.classroom import seated
from tests.waiting import eventually

pytestmark = pytest.mark.asyncio(loop_scope="module")

_SUBSCRIBE_AT_STAND_IN = """if (isSecureContext && location.host) {
    PushManager.prototype.getSubscription = async () => {
        const stored = JSON.parse(localStorage.getItem("stand-in"));
        const unsubscribe = async () => localStorage.removeItem("stand-in");
        return stored && {endpoint: stored.endpoint, toJSON: () => stored, unsubscribe};
    };
    PushManager.prototype.subscribe = async function (options) {
        localStorage.setItem("stand-in", JSON.stringify(await subscribeAtStandIn(options)));
        return this.getSubscription();
    };
}"""
_ALLOW = """if (window.Notification) Object.defineProperty(Notification, "permission", {value: "granted"})"""
_DISPLAY_IN_LIST = """() => {
    const shown = [];
    registration.showNotification = async (title, options) => shown.push({...options, close() {}});
    registration.getNotifications = async () => shown;
}"""
_SHOWN = "async () => (await registration.getNotifications()).map(({body}) => body)"
_HAS_NO_TAP = """() => {
  const offered = [];
  const source = { postMessage: (tap) => offered.push(tap) };
  self.dispatchEvent(Object.assign(new Event("message"), { data: { tap: "wanted" }, source }));
  return offered.length === 0;
}"""
_TAP = """async () => {
    const [notification] = await registration.getNotifications();
    dispatchEvent(Object.assign(new Event("notificationclick"), {
        notification, waitUntil: (work) => work.catch(() => {}), // only a real tap may focus a window
    }));
}"""


@pytest_asyncio.fixture(loop_scope="module")
async def service(monkeypatch):
    async with push_service(monkeypatch) as service:
        yield service


@pytest_asyncio.fixture(loop_scope="module")
async def site(browser, service, tmp_path):
    async with seated(push_services=(service.origin,)) as classroom:
        site = Site(browser, classroom, tmp_path)
        await site.start()
        try:
            async with site.visitors:
                yield site
        finally:
            await site.stop()


async def deliver(page, message: bytes) -> None:
    devtools, updates = await page.context.new_cdp_session(page), asyncio.Queue()
    devtools.on("ServiceWorker.workerRegistrationUpdated", updates.put_nowait)
    await devtools.send("ServiceWorker.enable")
    while not (found := (await asyncio.wait_for(updates.get(), SECONDS_MAX))["registrations"]):
        pass
    target = {"origin": found[0]["scopeURL"], "registrationId": found[0]["registrationId"]}
    await devtools.send("ServiceWorker.deliverPushMessage", target | {"data": message.decode()})


async def test_a_closed_page_is_notified_and_an_expired_subscription_is_replaced(site, service):
    def subscribe(options):
        assert options["userVisibleOnly"]
        new = service.subscribe(options["applicationServerKey"]).subscription
        return {"endpoint": new.endpoint, "keys": {"p256dh": new.browser_key, "auth": new.auth_secret}}

    async def applied(command, count):
        await eventually(lambda: site.classroom.kinds[command] == count)

    tab = await site.open("ada", service_workers="allow", **PHONE)
    page, context, section = tab.page, tab.page.context, tab.page.locator(".push")
    await context.expose_function("subscribeAtStandIn", subscribe)
    await context.add_init_script(_SUBSCRIBE_AT_STAND_IN)
    await page.reload()
    await page.goto(f"{tab.url}#device")
    await context.grant_permissions([])
    await expect(section).to_contain_text("Off.")
    await tab.button("Turn on notifications").click()
    await expect(section.get_by_role("alert")).to_contain_text("not allowed for this site")
    await tab.check_screen("push-denied")
    await context.grant_permissions(["notifications"])
    await tab.button("Turn on notifications").click()
    await expect(section).to_contain_text("On.")
    worker = context.service_workers[-1]
    if await page.evaluate("Notification.permission") == "denied":
        await context.add_init_script(_ALLOW)
        await worker.evaluate(_DISPLAY_IN_LIST)

    await page.goto("about:blank")
    grace = site.client.as_user(site.classroom.open_session("grace"))
    await grace.post(str(uuid4()), NewAnnouncement(text="We meet in room 4."))
    (device,) = service.devices
    await deliver(page, await asyncio.wait_for(device.messages.get(), SECONDS_MAX))
    assert await eventually(lambda: worker.evaluate(_SHOWN)) == ["An announcement"]
    assert device.urgencies == ["normal"]

    device.status = 410
    await grace.post(str(uuid4()), NewAnnouncement(text="Bring a pen."))
    await applied("record_pushes", 2)
    await page.goto(tab.url)
    await applied("set_push_subscription", 2)
    await worker.evaluate(_TAP)
    await expect(tab.view.get_by_text("We meet in room 4.")).to_be_visible()
    announcement = page.url

    # An iPhone starts the app, and then tells the worker.
    await page.goto("about:blank")
    held = asyncio.Queue()
    await page.route("**/api/chat*", held.put, times=1)
    await page.goto(tab.url)
    first_request = await asyncio.wait_for(held.get(), SECONDS_MAX)
    await worker.evaluate(_TAP)
    assert not await worker.evaluate(_HAS_NO_TAP)
    await first_request.continue_()
    await expect(page).to_have_url(announcement)
    await eventually(lambda: worker.evaluate(_HAS_NO_TAP))

    await tab.resize({"width": 1366, "height": 768})
    await page.goto(f"{tab.url}#device")
    await expect(section).to_contain_text("On.")
    await tab.screenshot("push-on")
    await tab.button("Turn off notifications").click()
    await expect(section).to_contain_text("Off.")
    await applied("set_push_subscription", 3)
    assert len(service.devices) == 2
