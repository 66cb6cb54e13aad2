"""A student hands in through the web chat while a real bucket hangs."""

import os
from contextlib import AsyncExitStack
from pathlib import Path

import pytest

from bot.client import LmsClient
from tests.bot.web.client import Page
from tests.bot.web.serving import serving
from tests.lms_cluster.bucket.course import Course
from tests.s3_server import S3Server

pytestmark = pytest.mark.slow


async def test_the_student_is_told_and_can_go_on(course: Course, server: S3Server, tmp_path: Path) -> None:
    await course.move("bucket")
    client, scan = LmsClient(course.config.addresses), os.urandom(1_000_000)
    async with AsyncExitStack() as stack:
        stack.push_async_callback(client.close)
        served = await stack.enter_async_context(serving(client, tmp_path))
        ada = await stack.enter_async_context(Page(served.url))
        await ada.sign_in("ada", "password of ada")
        with server.hanging():
            await ada.say("/submit A1", files=[await ada.upload("scan.pdf", scan)])
            await ada.press("Hand in")
            await ada.shows("not available at the moment.\nYour work is not handed in yet. It keeps its time")
            await ada.say("/assignments")
            await ada.shows("you have a draft")
        await course.alerts("bucket_down", expected=False)
        await ada.press("Try again")
        await ada.shows("Handed in")
    assert (await course.people["grace"].download("S1"))[1] == scan
