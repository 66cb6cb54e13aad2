"""A large upload shows its progress, and never sends again what the server has."""

from random import Random

import pytest
from playwright.async_api import expect

from bot.core.messages import MB
from tests.bot.web.documents import Course
from tests.bot.web.room import handed_in
from tests.waiting import eventually

pytestmark = pytest.mark.asyncio(loop_scope="module")

NO_STORAGE = "indexedDB.open = () => { throw new Error('full'); }"
IS_STORED = """() => new Promise((resolve) => {
  const opening = indexedDB.open(`homeroom:${location.pathname}`);
  opening.onupgradeneeded = () => opening.result.createObjectStore("files");
  opening.onsuccess = () => {
    const counting = opening.result.transaction("files").objectStore("files").count();
    counting.onsuccess = () => resolve(counting.result > 0);
    opening.result.close();
  };
})"""


@pytest.mark.sweep
@pytest.mark.parametrize("fault", ["restart", "reload", "reload without storage", "other process"])
async def test_an_interrupted_upload_continues(site, tmp_path, fault: str) -> None:
    assignment, ada = await Course(site.client).assign(), await site.open("ada")
    path, content = tmp_path / "scan.pdf", Random(1).randbytes(25 * MB)
    path.write_bytes(content)
    ada.failures_allowed = "ERR_|410"
    page, picker, addresses = ada.page, ada.page.locator("input[type=file][multiple]"), []
    page.on("request", lambda request: addresses.append(request.url))
    page.on("dialog", lambda question: question.accept())
    if fault == "reload without storage":
        await page.evaluate(f"() => {{ {NO_STORAGE} }}")
    await ada.limit_uploads(3 * MB)
    async with page.expect_request(f"**/*offset={8 * MB}"):
        await picker.set_input_files(path)
    await expect(page.locator(".attachments")).to_contain_text("MB of 25 MB")
    if fault == "reload":
        await eventually(lambda: page.evaluate(IS_STORED))
    if fault.startswith("reload"):
        await page.reload()
    else:
        await site.stop()
        await expect(page.locator(".attachments")).to_contain_text("Waiting for the connection")
        if fault == "other process":
            site.lose_disk()
        await site.start()
    await ada.limit_uploads(-1)
    if fault == "reload without storage":
        await expect(page.locator(".attachments")).to_contain_text("Attach the file again")
        await picker.set_input_files(path)
    await ada.say(f"/submit {assignment}", "attempt 1?")
    await ada.press("Hand in", "Handed in")
    assert await handed_in(site.client) == [("", [content])]
    assert sum("&size=" in each for each in addresses) == (2 if fault == "other process" else 1)
