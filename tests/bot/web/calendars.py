"""Subscribes to a calendar, and reads its events."""

import re

import aiohttp
import icalendar

from tests.bot.web.client import Page, buttons_of, text_of


async def subscribe(page: Page) -> str:
    await page.say("/assignments calendar=yes")
    (address,) = re.findall(r"http\S+\.ics(?!\?)", text_of(await page.press("Subscribe")))
    return address


async def fetch(address: str) -> tuple[int, str]:
    async with aiohttp.request("GET", address) as response:
        return response.status, await response.text()


async def events(address: str) -> dict[str, str]:
    """By their UIDs."""
    status, text = await fetch(address)
    assert status == 200
    found = icalendar.Calendar.from_ical(text).events
    return {each.uid: f"{each['summary']} {each.end:%d %H:%M %Z}" for each in found}


async def carry_out(page: Page, line: str) -> None:
    reply = await page.say(line)
    if confirms := [each for each in buttons_of(reply) if each["data"].startswith("confirm:")]:
        reply = await page.press(confirms[0]["label"])
    assert reply["kind"] != "refusal", text_of(reply)
