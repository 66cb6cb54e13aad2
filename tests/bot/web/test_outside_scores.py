"""The gradebook of an exercise platform is imported as it was downloaded."""

import pytest

from tests.bot.web.client import Page, buttons_of, text_of

pytestmark = pytest.mark.slow

SCORES = b"""UID,UIN,Name,Role,HW1,HW2
g@x.example,,Grace,Staff,100,
a@x.example,811,Ada,Student,66.666666666666,84.125
"""


async def send(page: Page, content: bytes, *, blocks: bool = True) -> str:
    return text_of(
        await page.say("/importgrades", files=[await page.upload("scores.csv", content)], blocks=blocks)
    )


async def press(page: Page, label: str) -> str:
    (data,) = (each["data"] for each in buttons_of(page.last) if each["label"] == label)
    await page.post(press=data, pressedOn=page.last["id"], blocks=True)
    await page.poll()
    return text_of(page.last)


async def test_unknown_columns_become_assignments_week_after_week(room):
    grace = await room.open("grace")
    await send(grace, SCORES)
    for label in ("Create 2 assignments", "100", "Import"):
        await press(grace, label)
    card = await press(grace, "Check the grades")
    assert "HW1 · New · 66.67 / 100" in card
    assert "HW2 · New · 84.13 / 100" in card
    assert "rounded to two decimals" in card
    assert "Role, Grace." in card
    assert "Imported 2 grades" in await press(grace, "Import")

    later = b"Name,Role,HW1,HW3,Quiz 1 (4711),Mood\nAda,Staff,66.666666666666,7,3,5\n"
    await send(grace, later)
    for answer, reply in (
        ("new: HW1", "Only a column with grades and without an assignment"),
        ("new: HW3, Quiz 1 (4711)", "How many points"),
        ("10 5 1", "one number for all columns"),
        ("10, 5", "Import 2 columns"),
    ):
        assert reply in text_of(await grace.say(answer, blocks=True))
    await press(grace, "Import")
    await press(grace, "Check the grades")
    card = await press(grace, "Yes")
    assert "2 new, 0 changed, 1 unchanged" in card
    assert "HW3 · New · 7 / 10\n• Ada, Quiz 1 · New · 3 / 5" in card
