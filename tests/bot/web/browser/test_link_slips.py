"""The slips with which a class signs in if its roster has only names."""

import re

import pytest
from playwright.async_api import expect

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_each_student_without_an_address_gets_a_slip_that_signs_them_in(site) -> None:
    root = await site.other("root")
    roster = b"username,name,email\nzoe,Zoe <b>Abel,\nbo,Bo Young,\nmia,Mia Roth,mia@uni.example"
    await root.say("/importusers", files=[await root.upload("roster.csv", roster)])
    await root.press("Confirm")
    _table, slips = (await root.press("Create sign-in links"))["files"]
    content = (await root.download(slips)).decode()
    tab = await site.open()
    paper = await tab.page.context.new_page()
    await paper.set_content(content)
    await expect(paper.locator("section:has(svg) b")).to_have_text(["Zoe <b>Abel (zoe)", "Bo Young (bo)"])
    await paper.close()
    await tab.page.goto(re.findall(r"<p>(http[^<]+)", content)[1])
    await tab.press("Sign in with this link", "Welcome, Bo Young")
