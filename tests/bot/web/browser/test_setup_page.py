"""The page at which a lecturer creates the course after `lmsctl install`."""

import asyncio

import pytest
from playwright.async_api import expect

from bot.client import LmsClient, LmsError
from lms_cluster.api.auth import digest, new_token
from lms_cluster.lmsctl.one_server.setup_page import SetupPage
from lms_cluster.operator_client import operator_client
from tests.lms_cluster.cluster import RunningCluster, free_ports

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_only_the_link_creates_the_course_and_it_signs_in_once(browser, tmp_path):
    cluster, code = RunningCluster(tmp_path), new_token()
    await cluster.start()
    (port,), client = free_ports(1), LmsClient(cluster.config.addresses)
    serving = asyncio.create_task(SetupPage(operator_client(cluster.config), digest(code)).serve(port))
    attempts = (("wrong", "eve", "was replaced"), (code, "a d a", "username"), (code, "Ada", "is starting"))
    try:
        for sent_code, username, reply in attempts:
            page = await browser.new_page(timezone_id="Europe/Berlin")
            await page.goto(f"http://127.0.0.1:{port}/#start={sent_code}")
            for label, text in {"Title": 'Böden "1"', "full name": "Ada L.", "user name": username}.items():
                await page.get_by_label(label).fill(text)
            await page.get_by_role("button").click()
            await expect(page.get_by_role("status")).to_contain_text(reply, timeout=60_000)
            founder = await page.evaluate('sessionStorage.getItem("homeroom-founder")')
            assert founder == (code if reply == "is starting" else None)
            await page.close()
        assert await serving == {"title": 'Böden "1"', "time_zone": "Europe/Berlin"}
        user = (await client.login_by_link(code)).user
        assert (user.username, user.administers, user.without_password) == ("ada", True, True)
        with pytest.raises(LmsError):
            await client.login_by_link(code)
    finally:
        serving.cancel()
        await client.close()
        await cluster.stop()
