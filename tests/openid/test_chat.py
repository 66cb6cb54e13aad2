"""What people read and do around a sign-in at the provider."""

import argparse
import asyncio
import re
import time
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

import pytest
import pytest_asyncio

from bot.adapters.sync_directory import add_arguments, run_sync
from bot.adapters.web.provider_routes import ATTEMPTS_MAX
from bot.commands.registry import build_registry
from bot.config import Config
from bot.core.dates import Calendar
from bot.core.declarations.sign_in_ways import SignInWays
from bot.core.memory.shown_answers import ShownAnswers
from lms_cluster.config import load_config
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.lmsctl import check
from protos.problems import Survey
from tests.bot.commands.chatting import Chat
from tests.bot.web.client import Page, Refused, buttons_of, text_of
from tests.bot.web.room import Room
from tests.lms_cluster.operating import SIGN_IN, written
from tests.openid.scripted import WEB_URL, Json, ScriptedProvider, person, sign_in_config
from tests.solo.classroom import seated
from tests.world import PEOPLE

pytestmark = pytest.mark.slow

WAYS = SignInWays("Example University")


@pytest_asyncio.fixture
async def room(provider: ScriptedProvider, tmp_path: Path):
    async with seated(sign_in=sign_in_config(tmp_path, provider.issuer)) as classroom:
        room = Room(classroom, tmp_path / "bot")
        async with room.server, room.pages:
            await room.restart(ways=WAYS)
            yield room


async def leave(page: Page, provider: ScriptedProvider, claims: Json, *, connect: bool = False) -> str:
    """Returns the query with which the page comes back."""
    url = (await page.request("POST", "api/provider", json={"connect": connect}))["url"]
    return urlencode(provider.authorize(url, claims))


async def come_back(page: Page, query: str) -> str:
    await page.load()
    await page.post(provider=query)
    await page.load()
    return text_of(page.last)


async def test_the_first_sign_in_says_what_it_has_ended_and_leaves_no_secret(
    room: Room, provider: ScriptedProvider
) -> None:
    page = await room.open()
    assert buttons_of(await page.say("/login"))[0]["data"] == "start:provider"
    await page.say("ada")
    welcome = await come_back(page, await leave(page, provider, person("ada")))
    assert (page.chat["user"], page.chat["secret"]) == ("ada", "")
    assert "now replaces your password" in welcome
    assert "/password" not in welcome
    (secret,) = (value[:64] for name, value in page.cookies.items() if name.endswith("provider"))
    assert not any(secret.encode() in each.read_bytes() for each in room.folder.rglob("*") if each.is_file())
    assert "Signed out" in text_of(await page.say("/logout"))
    assert "replaces" not in await come_back(page, await leave(page, provider, person("ada")))


async def test_a_sign_in_goes_on_although_other_tabs_have_begun_theirs(
    room: Room, provider: ScriptedProvider
) -> None:
    page = await room.open()
    dropped, first, *_later = [await leave(page, provider, person("ada")) for _ in range(ATTEMPTS_MAX + 1)]
    assert "Please sign in again" in await come_back(page, dropped)
    assert "Signed in as ada" in await come_back(page, first)


async def test_only_the_button_that_says_so_connects_the_signed_in_account(
    room: Room, provider: ScriptedProvider
) -> None:
    page = await room.open()
    assert "Administrators first sign in" in await come_back(
        page, await leave(page, provider, person("root"))
    )
    await page.sign_in("root")
    assert "Connect Example University" in [each["label"] for each in buttons_of(page.last)]
    assert "Connected" in await come_back(page, await leave(page, provider, person("root"), connect=True))
    assert "Signed in as root" in await come_back(page, await leave(page, provider, person("root")))

    await page.sign_in("grace")
    begun_by_grace = await leave(page, provider, person("stranger"), connect=True)
    await page.sign_in("alan")
    assert "Please sign in again" in await come_back(page, begun_by_grace)
    provider.user_info = {"sub": "1"}
    assert "number J1" in await come_back(
        page, await leave(page, provider, {"sub": "1", "preferred_username": "x1"})
    )
    assert page.chat["user"] == ""
    grace = await room.open("grace")
    assert "“x1” · a new account" in text_of(await grace.say("/approve"))


async def test_a_request_to_join_leaves_nothing_in_a_shared_browser(
    room: Room, provider: ScriptedProvider, tmp_path: Path
) -> None:
    page, grace = await room.open(), await room.open("grace")
    for stranger in ("first", "second"):
        await come_back(page, await leave(page, provider, person(stranger)))
    await grace.say("/approve")
    assert "Approved 2 requests" in text_of(await grace.press("Confirm"))
    for room.folder in (tmp_path / "bot", tmp_path / "another"):
        await room.restart(ways=WAYS)
        await page.load()
        assert "You are not signed in" in text_of(await page.say("/whoami"))
    assert "Signed in as first" in await come_back(page, await leave(page, provider, person("first")))


async def test_another_web_process_finishes_the_sign_in(
    room: Room, provider: ScriptedProvider, tmp_path: Path
) -> None:
    page = await room.open()
    query = await leave(page, provider, person("ada"))
    room.folder = tmp_path / "another"
    await room.restart(ways=WAYS)
    assert "Signed in as ada" in await come_back(page, query)


async def test_a_connected_instructor_syncs_with_the_line_of_a_link(
    room: Room, provider: ScriptedProvider, tmp_path: Path
) -> None:
    page = await room.open()
    await page.sign_in("grace")
    await come_back(page, await leave(page, provider, person("grace"), connect=True))
    line = text_of(await page.say("/whoami link")).splitlines()[1]
    assert not any(
        line[7:].encode() in each.read_bytes() for each in room.folder.rglob("*") if each.is_file()
    )
    add_arguments(parser := argparse.ArgumentParser())
    config = Config({"n1": room.classroom.address}, ZoneInfo("UTC"), ways=WAYS)
    assert await run_sync(config, parser.parse_args([str(tmp_path / "folder"), "--export"]), line) == 0
    assert "Signed in as grace" in text_of(await page.say("/whoami"))


async def test_a_link_of_somebody_else_warns_the_user_whom_it_signs_out(
    room: Room, provider: ScriptedProvider
) -> None:
    owner, page = await room.open(), await room.open("grace")
    await come_back(owner, await leave(owner, provider, person("ada")))
    for warns in (True, False):
        welcome = text_of(await page.say(text_of(await owner.say("/whoami link")).splitlines()[1]))
        assert ("Signed in as ada" in welcome, "no longer signed in" in welcome) == (True, warns)


async def test_other_chats_send_a_visitor_to_the_browser(room: Room) -> None:
    calendar, ways = (
        Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC")),
        replace(WAYS, telegram_bot="class_bot"),
    )
    chat = Chat(build_registry(room.classroom.client, calendar, ShownAnswers(), "Soils", WEB_URL, ways))
    assert (await chat.run("start")).text.plain.endswith(f"press “Link Telegram” there: {WEB_URL}")


CHECKED = f"check_web_url = false\n{SIGN_IN}"
"""The check must not visit the example's public address."""


def test_a_problem_of_the_provider_is_a_warning_of_the_check(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (port,) = free_ports(1)
    file = written(tmp_path, CHECKED.replace("https://login.example.edu", f"http://127.0.0.1:{port}"))
    monkeypatch.setattr(check, "_survey", lambda config: ({}, Survey((), frozenset())))
    state, line = check.check(file)
    assert state is check.State.WARNING
    assert line.startswith(
        f"sign_in: http://127.0.0.1:{port}/.well-known/openid-configuration cannot be reached"
    )


async def test_a_corrected_roster_names_the_accounts_that_the_wrong_person_may_have(room: Room) -> None:
    root = await room.open("root")

    async def preview(*rows: str) -> list[str]:
        content = "\n".join(["username,name,email,student number", *rows]).encode()
        shown = await root.say("/importusers", files=[await root.upload("class.csv", content)])
        return [line for line in text_of(shown).splitlines() if line.startswith("/resetpassword")]

    for username in ("ada", "linus", "edsger"):
        await room.open(username)
    assert not await preview("ada,Ada,a@x.org,1", "linus,Linus,,2", "edsger,Edsger,e@x.org,03", "new,New,,4")
    await root.press("Confirm")
    resets = await preview("ada,Ada,b@x.org,1", "linus,Linus,,5", "edsger,Edsger,E@x.org,3", "new,New,,6")
    assert resets == ["/resetpassword ada", "/resetpassword linus"]


async def test_the_check_does_not_call_a_missing_secret_ok(
    provider: ScriptedProvider, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = written(tmp_path, re.sub(r'https://login.example.edu[^"]*', provider.issuer, CHECKED))
    monkeypatch.setattr(check, "_survey", lambda config: ({}, Survey((), frozenset())))
    state, line = await asyncio.to_thread(check.check, file)
    assert (state, "sign_in: answers, secret not tested" in line) == (check.State.OK, True)
    load_config(file).secret_file.touch()
    state, line = await asyncio.to_thread(check.check, file)
    assert (state, "the client secret cannot be read" in line) == (check.State.WARNING, True)


@pytest.mark.parametrize(("claim", "ends"), [("ada", False), ("x1", True)])
async def test_a_new_password_says_that_it_has_ended_a_connection(
    room: Room, provider: ScriptedProvider, claim: str, ends: bool
) -> None:
    page = await room.open()
    await page.sign_in("ada")
    await come_back(page, await leave(page, provider, person(claim), connect=True))
    await page.say("/password")
    await page.say(PEOPLE["ada"].password)
    changed = text_of(await page.say("a long new secret 42"))
    assert ("Password changed" in changed, "is disconnected" in changed) == (True, ends)


async def test_a_refused_password_says_that_the_course_has_none(room: Room) -> None:
    await room.restart(ways=replace(WAYS, passwords=False))
    page = await room.open()
    assert "only administrators have passwords" in text_of(await page.sign_in("ada", "an old password"))


@pytest.mark.parametrize("way_out", ["command", "button", "next user"])
async def test_a_request_by_invitation_can_be_ended_in_a_shared_browser(
    room: Room, provider: ScriptedProvider, way_out: str
) -> None:
    page, grace = await room.open(), await room.open("grace")
    code = re.findall(r"join-(\w+)", text_of(await grace.say("/invite")))[0]
    assert "shared computer" in text_of(await page.say(f"/join {code} Mei Chen"))
    if way_out == "next user":
        assert "Signed in as ada" in await come_back(page, await leave(page, provider, person("ada")))
    await (page.press("Withdraw my request") if way_out == "button" else page.say("/logout"))
    assert "Signed out" in text_of(page.last)
    assert "There are no requests to join" in text_of(await grace.say("/approve"))
    assert "Please /login first" in text_of(await page.say("/grades"))


async def test_a_connection_is_no_way_in_after_the_provider_is_turned_off(
    room: Room, provider: ScriptedProvider
) -> None:
    page = await room.open()
    await come_back(page, await leave(page, provider, person("ada")))
    await room.restart()
    await page.load()
    assert "no password yet" in text_of(await page.say("/whoami"))
    assert "Sign out without a password?" in text_of(await page.say("/logout"))


async def test_a_user_name_from_an_address_opens_only_the_account_of_that_address(
    room: Room, provider: ScriptedProvider
) -> None:
    root, content = await room.open("root"), b"name,email\nGia Smith,smith@x.org\nKen Lo,klo@example.edu"
    await root.say("/importusers", files=[await root.upload("class.csv", content)])
    await root.press("Confirm")
    for user, name, words in ("smith", "Gia Smith", "asked to join"), ("klo", "Ken Lo", "Signed in as klo"):
        page, claims = await room.open(), person(user, name=name, email=f"{user}@example.edu")
        assert words in await come_back(page, await leave(page, provider, claims))


async def test_an_address_that_only_user_info_has_keeps_a_namesake_out(
    room: Room, provider: ScriptedProvider
) -> None:
    root, content = await room.open("root"), b"username,name,email\nklo,Ken Lo,ken.lo@example.edu"
    await root.say("/importusers", files=[await root.upload("class.csv", content)])
    await root.press("Confirm")
    for subject, words in ("ken.lo2", "asked to join"), ("ken.lo", "Signed in as klo"):
        provider.user_info = {"sub": subject, "email": f"{subject}@example.edu"}
        page, claims = await room.open(), {"sub": subject, "preferred_username": "klo", "name": "Ken Lo"}
        assert words in await come_back(page, await leave(page, provider, claims))


@pytest.mark.parametrize("is_reconnecting", [False, True])
async def test_an_added_device_sets_no_password_beside_a_university_account(
    room: Room, provider: ScriptedProvider, is_reconnecting: bool
) -> None:
    page, added = await room.open(), await room.open()
    await come_back(page, await leave(page, provider, person("ada")))
    await added.say(text_of(await page.say("/whoami link")).splitlines()[1])
    await page.shows("A new device")
    if is_reconnecting:
        root = await room.open("root")
        await root.say("/reconnect")
        await root.press("Confirm")
    for each, words in (added, "sign in again"), (page, "Password changed"):
        await each.say("/password")
        assert words in text_of(await each.say("a long new secret 42"))


async def test_after_a_sign_out_only_a_new_authentication_signs_in(
    room: Room, provider: ScriptedProvider
) -> None:
    page, first = await room.open(), int(time.time()) - 5
    earlier = person("ada", auth_time=first - 60)
    assert "has not asked who you are" in await come_back(page, await leave(page, provider, earlier))
    await come_back(page, await leave(page, provider, person("ada", auth_time=first, iat=first)))
    assert "still open" in text_of(await page.say("/logout"))
    for auth_time, words in [
        (first, "has not asked who you are"),
        (first - 3600, "has not asked who you are"),
        (None, "the claim “auth_time”"),
    ]:
        page = await room.open()
        assert words in await come_back(page, await leave(page, provider, person("ada", auth_time=auth_time)))
    page = await room.open()
    url = (await page.request("POST", "api/provider", json={"connect": False}))["url"]
    # The clock is read only now, because a new authentication comes after the page has left.
    anew = person("ada", auth_time=int(time.time()) + 1)
    assert "Signed in as ada" in await come_back(page, urlencode(provider.authorize(url, anew)))
    with pytest.raises(Refused, match="delete this browser's cookies"):
        await page.request("POST", "api/provider/sign-out", json={})


async def test_one_command_reconnects_the_class_and_no_namesake(
    room: Room, provider: ScriptedProvider
) -> None:
    async def arrive(claims: Json) -> str:
        page = await room.open()
        return await come_back(page, await leave(page, provider, claims))

    ada, linus, root = (
        person("ada", email="ada@example.edu"),
        await room.open("linus"),
        await room.open("root"),
    )
    await arrive(ada)
    for page, name in (linus, "lt7"), (root, "root"):
        await come_back(page, await leave(page, provider, person(name), connect=True))
    assert "/reconnect" in await arrive(ada | {"sub": "new ada"})
    assert "has a new id: 1" in text_of(await root.say("/status"))
    shown = text_of(await root.say("/reconnect"))
    assert ("Reconnect 2 university accounts?" in shown, "• Root · root" in shown) == (True, True)
    assert "/reconnect" in await arrive(ada | {"sub": "new ada"})
    assert "2 people can sign in again" in text_of(await root.press("Confirm"))
    assert "has a new id" not in text_of(await root.say("/status"))
    for namesake in person("linus"), ada | {"name": "Ada Other"}, ada | {"email": "other@example.edu"}:
        assert "You have asked to join" in await arrive(namesake | {"sub": "namesake"})
    assert "Signed in as ada" in await arrive(ada | {"sub": "new ada"})
    assert "Signed in" not in await arrive(ada | {"sub": "a third"})
    assert "Signed in as linus" in await arrive(person("lt7", sub="new linus"))
    assert "Signed in as linus" in text_of(await linus.say("/whoami"))
    new_root = person("root", sub="new root")
    assert "Administrators first" in await arrive(new_root)
    assert "start:connect" in [each["data"] for each in buttons_of(await root.say("/whoami"))]
    assert "Connected" in await come_back(root, await leave(root, provider, new_root, connect=True))


async def test_where_staff_can_have_no_password_the_main_button_after_a_link_connects(room: Room) -> None:
    await room.restart(ways=replace(WAYS, passwords=False))
    root, laptop = await room.open("root"), await room.open()
    code = re.findall(r"#start=(\S+)", text_of(await root.say("/linkcode grace")))[0]
    first, *_ = buttons_of(await laptop.say(f"/start {code}"))
    assert (first["data"], first["weight"]) == ("start:connect", "primary")


async def test_a_guest_without_a_password_adds_a_device(room: Room) -> None:
    await room.restart(ways=replace(WAYS, passwords=False))
    root, laptop, phone = await room.open("root"), await room.open(), await room.open()
    await laptop.say("/start " + re.findall(r"#start=(\S+)", text_of(await root.say("/linkcode ada")))[0])
    await phone.say("/start " + re.findall(r"#start=(\S+)", text_of(await laptop.press("Add a device")))[0])
    await laptop.shows("A new device has signed in")
    for page in laptop, phone:
        assert "Signed in as ada" in text_of(await page.say("/whoami"))
    assert "signed out everywhere else" in text_of(await laptop.say("/whoami unlink"))
    assert "Signed in as ada" in text_of(await laptop.say("/whoami"))
    assert "Signed in as ada" not in text_of(await phone.say("/whoami"))


async def test_a_return_by_name_is_a_question_and_its_address_gets_no_link(room: Room) -> None:
    await room.open("ada")
    root, content = await room.open("root"), b"username,name,email\nada,Ada,ada@x.org\nnew,New,new@x.org"
    await root.say("/newterm Spring +7d")
    await root.say("-70d")
    await root.press("Confirm")
    shown = await root.say("/importusers", files=[await root.upload("class.csv", content)])
    assert "past students back (1)? No student number shows it: Ada" in text_of(shown)
    await root.press("Confirm")
    assert "leaves out addresses" in text_of(await root.say("/linkcode ada new"))
    await root.say("/adduser linus student Linus")
    assert "Is this the past student" in text_of(await root.say("a long new secret 42"))
    assert "Added linus" in text_of(await root.press("Confirm"))
    assert "Signed in" in text_of(await (await room.open()).sign_in("linus", "a long new secret 42"))
