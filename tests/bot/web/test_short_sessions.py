"""The sessions of staff end with the browser, unless they call the device their own."""

from pathlib import Path

import pytest

from bot.adapters.web import limits, retention
from bot.client import LmsError
from tests.bot.web.client import Page, text_of
from tests.bot.web.room import Room
from tests.bot.web.serving import serving

pytestmark = pytest.mark.slow

SHORT_DAYS = limits.SHORT_SESSION_SECONDS / limits.DAY_SECONDS


async def user_of(page: Page) -> str:
    await page.load()
    return page.chat["user"]


def close_browser(page: Page) -> None:
    page.cookies = {name: value for name, value in page.cookies.items() if name.endswith("-closed")}


async def call_own(page: Page) -> None:
    await page.request("POST", "api/own-device", json={"owner": page.chat["owner"]})


async def test_only_students_and_own_devices_stay_signed_in(room: Room) -> None:
    ada, grace, root, at_home = [await room.open(each) for each in ("ada", "grace", "root", "grace")]
    await call_own(at_home)
    tokens = {session.username: session.token for _, session in room.served.adapter.store.sessions()}
    await room.pass_days(0.9 * SHORT_DAYS)
    assert [await user_of(each) for each in (grace, root)] == ["grace", "root"]
    await room.pass_days(0.1 * SHORT_DAYS)
    assert [await user_of(each) for each in (ada, grace, root, at_home)] == ["ada", "", "", "grace"]
    with pytest.raises(LmsError, match="session ended"):
        await room.classroom.client.as_user(tokens["root"]).account()
    await at_home.say("/logout")
    await at_home.sign_in("grace")
    assert at_home.chat["endsWithBrowser"]


@pytest.mark.parametrize("end", ["closed", "restored too late", "from release 0.9.0"])
async def test_the_next_sign_in_has_the_history_of_a_short_session(room: Room, end: str) -> None:
    grace = await room.open("grace")
    await grace.say("/whoami")
    if end == "closed":
        close_browser(grace)
    else:
        if end == "from release 0.9.0":
            room.served.adapter.store.database.execute("UPDATE browser SET ends_at = NULL")
            await room.pass_days(10)
            assert await user_of(grace) == "grace"
        room.ahead_seconds += limits.SHORT_SESSION_SECONDS
    assert (await user_of(grace), grace.texts) == ("", [])
    assert list(room.served.adapter.store.sessions()) == []
    await grace.sign_in("grace")
    assert "/whoami" in grace.texts


async def test_an_upgrade_keeps_students_and_staff_who_could_not_sign_in_again(room: Room) -> None:
    ada, root, linus = await room.open("ada"), await room.open("root"), await room.open()
    await root.say("/adduser frances instructor Frances Allen")
    link = text_of(await root.press("A sign-in link"))
    await linus.say("/start " + link.partition("#start=")[2].split()[0])
    room.served.adapter.store.database.execute("UPDATE browser SET ends_at = NULL")
    await room.pass_days(0)
    await room.pass_days(1)
    assert [await user_of(each) for each in (ada, root, linus)] == ["ada", "", "frances"]


@pytest.mark.parametrize("is_own", [False, True])
async def test_another_process_knows_when_the_session_ends(room: Room, tmp_path: Path, is_own: bool) -> None:
    grace, first = await room.open("grace"), room.served
    await first.adapter.records.keeper.save_briefly()
    async with serving(
        room.classroom.client, tmp_path / "b", url=first.url, clock=first.adapter.clock
    ) as other:
        grace.url = other.url
        assert await user_of(grace) == "grace"
        if is_own:
            await call_own(grace)
        await room.pass_days(SHORT_DAYS)
        await retention.sweep(other.adapter)
        grace.url = first.url
        assert await user_of(grace) == ("grace" if is_own else "")
