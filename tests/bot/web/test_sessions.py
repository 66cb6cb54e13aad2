"""Cookies, signing in and out, and whose history a browser shows."""

import pytest

from bot.adapters.web import limits
from bot.client import LmsError, NewPassword, failover
from bot.core.turn.dialog_steps import tag
from tests.bot.web.client import Page, Refused, text_of
from tests.bot.web.room import Room, announce, set_assignment
from tests.bot.web.serving import PUBLIC
from tests.world import PEOPLE

pytestmark = pytest.mark.slow


async def test_the_cookie_is_hidden_from_scripts_and_is_not_the_token(room: Room) -> None:
    page = await room.open()
    response, _body = await page.send("GET", "api/chat", headers={"Cookie": ""})
    (cookie,) = response.cookies.values()
    assert (cookie["httponly"], cookie["samesite"], cookie["secure"]) == (True, "Strict", "")
    await page.load()
    await page.sign_in("ada")
    ((_chat, session),) = room.served.adapter.store.sessions()
    assert session.token not in f"{page.cookies} {page.chat}"
    stored = b"".join(path.read_bytes() for path in room.folder.glob("bot.db*"))
    assert not any(value.encode() in stored for value in page.cookies.values())


@pytest.mark.parametrize(("path", "protection"), [("/", "__Host-"), ("/os/", "__Secure-")])
async def test_under_tls_the_cookie_is_secure(room: Room, path: str, protection: str) -> None:
    await room.restart(url=PUBLIC + path)
    response, _body = await (await room.open(origin=PUBLIC)).send("GET", "api/chat", headers={"Cookie": ""})
    ((name, cookie),) = response.cookies.items()
    assert (name.startswith(protection), cookie["secure"], cookie["path"]) == (True, True, path)


async def test_a_cookie_that_was_copied_before_the_sign_in_opens_nothing(room: Room) -> None:
    ada, copier = await room.open(), await room.open()
    copier.cookies = dict(ada.cookies)
    await ada.sign_in("ada")
    await copier.load()
    assert (ada.chat["user"], copier.chat["user"], copier.texts) == ("ada", "", [])


async def test_a_sign_in_whose_response_was_lost_is_not_lost(room: Room) -> None:
    ada = await room.open()
    await ada.say("/login ada")
    before, message = dict(ada.cookies), {"id": "a" * 16, "text": PEOPLE["ada"].password, "secret": True}
    await ada.post(**message)
    ada.cookies = dict(before)
    await ada.post(**message)
    await ada.load()
    assert ada.cookies != before
    assert [text.partition("\n")[0] for text in ada.texts] == ["Welcome, Ada"]


async def test_after_signing_out_nothing_of_the_user_can_be_read(room: Room) -> None:
    page = await room.open("ada")
    await page.say("/settings quiet=22-7")
    (archive,) = (await page.say("/whoami export"))["files"]
    owner = page.chat["owner"]
    await page.say("/logout")
    assert [text.partition("\n")[0] for text in page.texts] == ["Signed out."]
    assert (await page.request("GET", f"api/messages?before={page.last['id']}"))["messages"] == []
    await page.sign_in("linus")
    assert [text.partition("\n")[0] for text in page.texts] == ["Welcome, Linus"]
    assert "22:00" not in text_of(await page.say("/settings"))
    with pytest.raises(Refused, match="404"):
        await page.download(archive)
    with pytest.raises(Refused, match="409"):
        await page.post(text="Written by Ada while the connection was down", owner=owner)


async def test_signing_in_as_somebody_else_shows_only_their_history(room: Room) -> None:
    page = await room.open("ada")
    await page.say("/grades")
    await page.sign_in("linus")
    assert [text.partition("\n")[0] for text in page.texts] == ["Welcome, Linus"]
    await page.sign_in("ada")
    assert "/grades" in page.texts
    assert not any("Linus" in text for text in page.texts)


async def test_history_settings_and_missed_notifications_follow_to_the_next_browser(room: Room) -> None:
    grace, lab = await room.open("grace"), await room.open("ada")
    await lab.say("/settings language=de")
    await announce(grace, "First")
    await lab.shows("First")
    await lab.say("/logout")
    await announce(grace, "Second")
    home = await room.open("ada")
    await home.shows("Second")
    assert home.chat["language"] == "de"
    assert [text.split()[-1] for text in home.texts if text.startswith("🔔")] == ["First", "Second"]


async def test_a_new_browser_shows_what_the_others_have_not(room: Room) -> None:
    grace, _closed_laptop = await room.open("grace"), await room.open("ada")
    await announce(grace, "Missed")
    phone = await room.open("ada")
    await announce(grace, "Later")
    await phone.shows("Later")
    assert any("Missed" in text for text in phone.texts)


async def test_two_browsers_of_one_user_both_get_notifications(room: Room) -> None:
    grace, phone, laptop = await room.open("grace"), await room.open("ada"), await room.open("ada")
    await announce(grace, "No lecture")
    for page in phone, laptop:
        assert (await page.shows("No lecture"))["kind"] == "notification"


@pytest.mark.parametrize("is_open", [True, False], ids=["open page", "server was down"])
async def test_a_changed_password_takes_the_history_from_other_browsers(room: Room, is_open: bool) -> None:
    stolen = await room.open("ada")
    (archive,) = (await stolen.say("/whoami export"))["files"]
    if not is_open:
        await room.server.aclose()
    client = room.classroom.client
    lms = client.as_user((await client.login("ada", PEOPLE["ada"].password)).token)
    await lms.post(
        "a-new-password", NewPassword(old_password=PEOPLE["ada"].password, new_password="battery staple")
    )
    if is_open:
        await stolen.until(lambda: not stolen.chat["user"])
    else:
        await room.restart()
        await stolen.load()
    assert (stolen.chat["user"], stolen.texts) == ("", [])
    await stolen.say("/settings language=de")
    assert "/whoami export" not in stolen.texts
    with pytest.raises(Refused):
        await stolen.download(archive)
    own = await room.open()
    await own.sign_in("ada", "battery staple")
    assert "/whoami export" in own.texts


async def test_a_renamed_user_keeps_the_history(room: Room) -> None:
    root, ada, linus = await room.open("root"), await room.open("ada"), await room.open("linus")
    for page in ada, linus:
        await page.say("/grades")
    await linus.say("/logout")
    for rename in "ada lovelace", "linus torvalds":
        await root.say(f"/rename {rename}")
        await root.press("Confirm")
    await ada.shows("your user name is lovelace")
    await linus.sign_in("torvalds", PEOPLE["linus"].password)
    assert ["/grades" in page.texts for page in (ada, linus)] == [True, True]


async def test_an_unused_session_expires_also_on_the_nodes(room: Room) -> None:
    unused, used = await room.open("ada"), await room.open("linus")
    await unused.say("/grades")
    tokens = {session.username: session.token for _chat, session in room.served.adapter.store.sessions()}
    for _half in range(2):
        await used.load()
        await room.pass_days(16)
    for page in unused, used:
        await page.load()
    assert (unused.chat["user"], unused.texts, used.chat["user"]) == ("", [], "linus")
    with pytest.raises(LmsError) as refused:
        await room.classroom.client.as_user(tokens["ada"]).account()
    assert refused.value.code == "UNAUTHENTICATED"
    await unused.sign_in("ada")
    assert "/grades" in unused.texts


async def test_a_session_that_is_used_expires_at_last(room: Room) -> None:
    page, users = await room.open("ada"), []
    for _month in range(7):
        await room.pass_days(29)
        await page.load()
        users.append(page.chat["user"])
    assert users == ["ada"] * 6 + [""]


async def test_the_chats_of_visitors_are_deleted_after_a_day(room: Room) -> None:
    await (await room.open()).say("/help")
    await room.open("ada")
    await room.pass_days(1.1)
    store = room.served.adapter.store
    assert [store.username(chat) for chat in store.chats()] == ["ada"]


async def test_new_browsers_do_not_give_more_attempts_at_a_password(room: Room) -> None:
    await room.restart(url=f"{PUBLIC}/")

    async def attempt(address: str, username: str, password: str) -> Page:
        page = await room.open(origin=PUBLIC, **{"X-Forwarded-For": address})
        await page.sign_in(username, password)
        return page

    for number in range(limits.WRONG_PASSWORDS_FOR_USER_MAX):
        await attempt(f"203.0.113.{number}, 198.51.100.7", f"ada@{number}.example", "a wrong guess")
    with pytest.raises(Refused, match=r"429: Too many wrong attempts\. You can sign in again in 10 min"):
        await attempt("198.51.100.7", "ADA", "a wrong guess")
    assert (await attempt("198.51.100.7", "linus", "")).chat["user"] == "linus"
    assert (await attempt("198.51.100.8", "ada", "")).chat["user"] == "ada"
    room.ahead_seconds += limits.WINDOW_SECONDS
    assert (await attempt("198.51.100.7", "ada", "")).chat["user"] == "ada"


async def test_right_passwords_are_not_counted(room: Room) -> None:
    page = await room.open()
    for _attempt in range(limits.WRONG_PASSWORDS_FOR_USER_MAX + 1):
        assert text_of(await page.sign_in("ada")).startswith("Welcome")


async def test_the_demo_signs_in_with_one_request_but_not_through_a_proxy(room: Room) -> None:
    with pytest.raises(Refused, match="404"):
        await (await room.open()).request("POST", "api/demo", json={"username": "grace"})
    await room.restart(demo=True)
    page = await room.open()
    assert {"username": "grace", "name": "Grace", "role": "instructor", "examples": []} in page.chat[
        "accounts"
    ]
    await page.request("POST", "api/demo", json={"username": "grace"})
    await page.load()
    assert [text.partition("\n")[0] for text in page.texts] == ["Welcome, Grace"]
    remote = await room.open(**{"X-Forwarded-For": "198.51.100.7"})
    assert remote.chat["accounts"] == []
    with pytest.raises(Refused, match="404"):
        await remote.request("POST", "api/demo", json={"username": "grace"})


async def test_a_button_cannot_send_a_password(room: Room) -> None:
    page = await room.open()
    await page.say("/login ada")
    store = room.served.adapter.store
    dialog = store.load(store.chats()[0]).dialog
    await page.post(press=f"pick:{tag(dialog)}:1:{PEOPLE['ada'].password}")
    await page.load()
    assert page.chat["user"] == ""


async def test_a_copied_cookie_cannot_get_the_new_one(room: Room) -> None:
    ada, copier = await room.open(), await room.open()
    await ada.say("/login ada")
    copier.cookies, copier.chat = dict(ada.cookies), dict(ada.chat)
    await copier.post(id="e" * 16, press="help")
    await ada.post(text=PEOPLE["ada"].password, secret=True)
    await copier.load()
    for request_id in "e" * 16, "f" * 16:
        with pytest.raises(Refused, match="503"):
            await copier.post(id=request_id, press="help")
    for page in ada, copier:
        await page.load()
    assert (ada.chat["user"], copier.chat["user"]) == ("ada", "")


async def test_after_an_ended_session_a_stranger_reads_and_changes_nothing_of_the_user(room: Room) -> None:
    grace, lab, home = await room.open("grace"), await room.open("ada"), await room.open("ada")
    await set_assignment(grace)
    await lab.say("/submit Essay", files=[await lab.upload("zqxessay.txt", b"My words")])
    await lab.say("/personal zqxprivate matter")
    for line in "/password", PEOPLE["ada"].password, "battery staple":
        await home.say(line)
    await lab.until(lambda: not lab.chat["user"])
    for line in "hello stranger", "yes", "/cancel", "/submit", PEOPLE["ada"].password:
        await lab.say(line)
        assert not any("zqx" in text or "looks like a password" in text for text in lab.texts)
    with pytest.raises(Refused, match="403"):
        await lab.upload("a.txt", b"a")
    await lab.sign_in("ada", "battery staple")
    assert "hello stranger" not in lab.texts
    assert "zqxessay.txt" in text_of(await lab.say("/submit Essay"))


async def test_signing_out_works_while_the_nodes_are_down(room: Room, monkeypatch) -> None:
    monkeypatch.setattr(failover, "RETRY_SECONDS", 0.0)
    page = await room.open("ada")
    await room.classroom.stop_serving()
    await page.say("/logout")
    assert (page.chat["user"], [text.partition("\n")[0] for text in page.texts]) == ("", ["Signed out."])


async def test_the_next_user_cannot_test_guesses_at_the_last_password(room: Room) -> None:
    page = await room.open("ada")
    await page.sign_in("linus")
    (chat,) = (chat for chat, _session in room.served.adapter.store.sessions())
    known = room.served.adapter.engine.passwords
    assert [known.occurs_in(chat, PEOPLE[name].password) for name in ("ada", "linus")] == [False, True]


async def test_a_draft_and_a_message_to_reply_to_work_in_the_next_browser(room: Room) -> None:
    grace, lab = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await lab.shows("Essay")
    await lab.say("/personal I am ill")
    await lab.say("yes")
    await lab.say("/submit Essay", files=[await lab.upload("essay.txt", b"My words")])
    await grace.shows("from Ada")
    for page in lab, grace:
        await page.say("/logout")
    await room.pass_days(10)
    home, office = await room.open("ada"), await room.open("grace")
    await home.press("Hand in")
    assert "essay.txt" in text_of(await home.shows("Handed in Essay"))
    await office.say("Get well", replyTo=(await office.shows("from Ada"))["id"])
    await home.shows("Get well")


async def test_merged_histories_have_a_notification_once_and_none_is_lost_when_they_expire(
    room: Room,
) -> None:
    await room.restart(history_days=1)
    grace, *pages = [await room.open(name) for name in ("grace", "ada", "ada")]
    await announce(grace, "First")
    for page in pages:
        await page.shows("First")
        await page.say("/logout")
    home = await room.open("ada")
    assert sum("First" in text for text in home.texts) == 1
    await home.say("/logout")
    await announce(grace, "Second")
    await room.pass_days(2)
    await (await room.open("ada")).shows("Second")


async def test_a_pasted_link_signs_in_and_is_not_stored(room: Room) -> None:
    root, page = await room.open("root"), await room.open()
    link = next(word for word in text_of(await root.say("/linkcode ada")).split() if "#start=" in word)
    await page.say(link)
    assert (page.chat["user"], link in page.texts) == ("ada", False)


async def test_signing_out_without_a_password_asks_first(room: Room) -> None:
    root, page = await room.open("root"), await room.open()
    await page.say(
        next(word for word in text_of(await root.say("/linkcode ada")).split() if "#start" in word)
    )
    assert "need a new link" in text_of(await page.say("/logout"))
    assert page.chat["user"] == "ada"
    await page.press("Sign out")
    assert page.chat["user"] == ""


async def test_a_password_works_however_the_keyboard_encodes_its_accents(room: Room) -> None:
    client, composed, decomposed = room.classroom.client, "a long caf\u00e9 42", "a long cafe\u0301 42"
    # This hashes it as it is typed, like 0.5.0.
    room.classroom.seat("zoe", "Zoe", "student", f"old {decomposed}")
    zoe = client.as_user((await client.login("zoe", f"old {decomposed}")).token)
    await zoe.post("a new password", NewPassword(old_password=f"old {decomposed}", new_password=decomposed))
    for typed in (composed, decomposed):
        assert (await client.login("zoe", typed)).user.username == "zoe"
