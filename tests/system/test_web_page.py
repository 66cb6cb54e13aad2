"""The page of the web chat, in a real browser and with real nodes."""

import asyncio
import random
from pathlib import Path
from uuid import uuid4

from playwright.async_api import expect

from bot.client import LmsClient, NewCalendarFeed, Submission
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.bot.web.browser.tabs import PHONE, chromium, opened
from tests.bot.web.serving import serving
from tests.system.handing_in import new_assignment
from tests.world import sign_in


async def test_work_is_handed_in_once_and_whole_if_the_leader_is_killed_during_its_upload(
    cluster: LocalCluster, client: LmsClient, tmp_path: Path
) -> None:
    await new_assignment(client)
    student = client.as_user(await sign_in(client, "ada"))
    await student.post(str(uuid4()), NewCalendarFeed(on=True))
    calendar = f"calendar/{await student.calendar_code()}.ics"
    content = random.Random(0).randbytes(4 * 2**20)
    async with (
        chromium() as browser,
        serving(client, tmp_path) as served,
        opened(browser, served.url, **PHONE) as ada,
    ):
        await ada.sign_in("ada")
        leader = await asyncio.to_thread(cluster.wait_for_leader)
        await ada.limit_uploads(200_000)
        await ada.attach("measurements.bin", content, "application/octet-stream")
        await ada.send("/submit Essays")
        progress = ada.own().get_by_role("progressbar")
        await expect(progress).not_to_have_js_property("value", 0)
        await asyncio.to_thread(cluster.node(leader).kill)
        await ada.limit_uploads(2**30)
        await ada.press("Hand in", "Handed in Essays")
        await expect(ada.own("measurements.bin")).to_contain_text("Saved")
        assert "Due: Essays" in await (await ada.page.request.get(served.url + calendar)).text()

    grace = client.as_user(await sign_in(client, "grace"))
    (submission,) = await grace.get_all(Submission)
    assert (await grace.download(submission.id, submission.files[0].sha256))[1] == content
