"""A browser stores only what its user chose to keep and may still read, and nothing after the session."""

from hashlib import sha256

import pytest
from playwright.async_api import expect

from bot.adapters.web.offline_files import offline_files
from bot.client import NewMaterial, NewMaterialVersion, NewMaterialWithdrawal
from tests.bot.web.browser.conftest import browser, site  # noqa: F401
from tests.bot.web.browser.devices import OWN_PHONE, cached, keep, until_stored
from tests.bot.web.browser.tabs import Tab
from tests.bot.web.documents import Course, in_days
from tests.secrecy.hidden_places import MARKER, PUBLIC, course_files

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

AS_INSTALLED = """const match = matchMedia;
    window.matchMedia = (query) => match(query === "(display-mode: standalone)" ? "all" : query)"""
"""Headless Chromium cannot install an app."""


async def of_the_course(tab: Tab) -> str:
    """All that is stored, except the page's own public files."""
    public = {f"{tab.url}stored/{path}" for path in offline_files(with_reader=True)}
    responses = {address: text for address, text in (await cached(tab)).items() if address not in public}
    return repr([responses, await until_stored(tab, lambda stored: True)])


async def test_the_store_has_no_secret_and_follows_the_course_and_the_session(site) -> None:  # noqa: F811
    course, archive = Course(site.client), course_files(0)["all.zip"]
    lms, grace = await course.of("grace"), await site.other("grace")
    with_hidden_parts = await course.publish("all.zip", archive)
    corrected = await course.publish("sheet.md", "The answer is okapi.")
    only_read = await course.publish("other.md", f"A {MARKER} was not chosen.")
    await course.schedule(f"{MARKER}.md", MARKER)
    await course.hand_in("ada", await course.assign(), {}, f"My {MARKER}.")
    await grace.say(f"/grade Sorting ada 17.25 A fine {MARKER}.")
    await grace.say("/release S1")

    # A computer can be shared, so it keeps nothing unless its user agrees.
    tab = await site.open("ada", fragment=f"#materials/{only_read}", service_workers="allow")
    tab.failures_allowed = "ERR_|403|404|503"
    page = tab.page
    await expect(tab.reader).to_contain_text(MARKER)
    page.once("dialog", lambda question: question.dismiss())
    await tab.view_button("Keep offline").click()
    await page.goto(f"{tab.url}#grades/A1")
    await expect(tab.view).to_contain_text(f"A fine {MARKER}.")
    assert await page.evaluate("navigator.serviceWorker.getRegistrations()") == []
    assert await cached(tab) == {}
    assert "homeroom-device" not in await page.evaluate("JSON.stringify(localStorage)")

    page.on("dialog", lambda question: question.accept())
    await keep(tab, with_hidden_parts)
    await keep(tab, corrected)
    await page.goto(f"{tab.url}?online")  # from now on, all requests pass the service worker
    await expect(page).to_have_url(tab.url)
    for address in ("grades/A1", f"materials/{only_read}"):
        await page.goto(f"{tab.url}#{address}")
        await expect(tab.view).to_contain_text(MARKER)
    await until_stored(tab, lambda stored: "Sorting" in repr(stored))
    everything = await of_the_course(tab)
    assert PUBLIC in everything
    assert "okapi" in everything
    keys = await page.evaluate("fetch('api/chat').then((response) => response.json())")
    secrets = (MARKER, "17.25", sha256(archive).hexdigest(), keys["storageKey"], keys["sessionKey"])
    assert [secret for secret in secrets if secret in everything] == []

    await page.goto(f"{tab.url}#device")
    file = await lms.upload("sheet.md", "", b"Find the answer.")
    await lms.post(
        "correction",
        NewMaterialVersion(material_id=corrected, material=NewMaterial(title="Second sheet", file=file)),
    )
    await lms.post("withdrawal", NewMaterialWithdrawal(material_id=with_hidden_parts))
    rows = page.locator("#device").get_by_role("listitem")
    await expect(rows).to_have_count(1)
    await expect(rows).to_contain_text("Second sheetKept offline")
    await tab.screenshot("device-desktop")
    everything = await of_the_course(tab)
    assert [text for text in (PUBLIC, "okapi", "Find the answer") if text in everything] == [
        "Find the answer"
    ]

    await tab.from_account("Sign out")
    await expect(page.locator(".titles")).to_contain_text("Not signed in")
    await until_stored(tab, lambda stored: not stored)

    # The next user begins anew, and loses it all when the session is ended from elsewhere.
    await tab.sign_in("linus")
    await keep(tab, corrected)
    assert f"{tab.url}stored/offline.html" in await cached(tab)
    linus = await site.other("linus")
    await linus.say("/whoami unlink")
    await until_stored(tab, lambda stored: not stored)


async def test_the_next_user_keeps_a_material_while_the_former_worker_is_busy(site) -> None:  # noqa: F811
    material = await Course(site.client).publish("sheet.md", "The answer is okapi.")
    tab = await site.open("ada", service_workers="allow")
    tab.failures_allowed = "ERR_|403|503"
    page = tab.page
    page.on("dialog", lambda question: question.accept())
    await keep(tab, material)
    await page.goto(f"{tab.url}?online")
    await expect(page).to_have_url(tab.url)
    # A new worker becomes active only when the former one has finished its events.
    (worker,) = page.context.service_workers
    await worker.evaluate("addEventListener('message', (event) => event.waitUntil(new Promise(() => {})))")
    await page.evaluate("navigator.serviceWorker.controller.postMessage('')")
    await tab.from_account("Sign out")
    await until_stored(tab, lambda stored: not stored)

    await tab.sign_in("linus")
    await keep(tab, material)
    assert await page.evaluate("navigator.serviceWorker.ready.then(({waiting}) => waiting !== null)")
    await site.stop()
    await page.reload()
    await expect(page.locator("#offline")).to_contain_text("sheet")


async def test_a_phone_keeps_only_the_public_page_and_the_app_forgets_after_30_days(site) -> None:  # noqa: F811
    await Course(site.client).assign()
    tab = await site.open("ada", **OWN_PHONE, locale="de-DE")
    tab.failures_allowed = "ERR_|503"
    await expect(tab.overview).to_contain_text("Sorting")
    await until_stored(tab, lambda stored: "worker activated" in stored)
    assert "Sorting" not in await of_the_course(tab)
    await site.stop()
    await tab.page.reload()
    await expect(tab.page.locator("#offline")).to_contain_text("Dieses Gerät speichert keine")

    await tab.page.add_init_script(AS_INSTALLED)
    await site.start()
    await expect(tab.overview).to_contain_text("Sorting")
    await until_stored(tab, lambda stored: "Sorting" in repr(stored))
    await site.stop()
    await tab.page.clock.set_system_time(in_days(31))
    await tab.page.reload()
    await expect(tab.page.locator("#offline")).to_contain_text("Dieses Gerät speichert keine")
    await until_stored(tab, lambda stored: "homeroom-device" not in repr(stored))
