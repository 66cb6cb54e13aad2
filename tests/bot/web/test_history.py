"""What the history has, what it never has, and how a page follows it."""

import asyncio
import io
import json
import zipfile
from random import Random

import pytest

from bot.adapters.web import chat_routes, limits, timelines
from bot.client import LmsClient, User
from bot.core.messages import Button, Mark, Reply
from bot.core.richtext import plain
from bot.state import history, kept_files
from bot.state.erased_people import ErasedPeople
from tests.bot.web.client import Refused, buttons_of, text_of
from tests.bot.web.room import Room, announce, set_assignment
from tests.seeds import seeds

pytestmark = pytest.mark.slow

PASSWORD = "Zqxpassword-71!"


def only_chat(room: Room) -> str:
    (chat,) = room.served.adapter.store.chats()
    return chat


async def test_history_and_an_unconfirmed_upload_survive_a_restart(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await ada.shows("Essay")
    await ada.say("/submit Essay", files=[await ada.upload("essay.txt", b"My words")])
    before = dict(ada.messages)
    await room.restart()
    await ada.poll()
    assert ada.messages == before
    assert (await ada.press("Hand in"))["kind"] == "saved"
    assert [each["mark"] for each in ada.messages.values() if each["own"]] == ["saved"]


async def test_a_message_that_is_sent_again_has_one_effect(room: Room) -> None:
    ada, message = await room.open("ada"), {"id": "b" * 16, "text": "/grades"}
    await asyncio.gather(ada.post(**message), ada.post(**message))
    await room.restart()
    await ada.post(**message)
    await ada.load()
    assert [each["own"] for each in ada.messages.values()] == [False, True, False]


async def test_a_slow_message_is_asked_for_again_and_answered_once(room: Room, monkeypatch) -> None:
    ada = await room.open("ada")
    body = {"id": "c" * 16, "owner": ada.chat["owner"], "text": "/grades"}
    monkeypatch.setattr(chat_routes, "ANSWER_SECONDS", 0.05)
    async with room.served.adapter.engine.turn(only_chat(room)):
        assert [(await ada.request("POST", "api/messages", json=body))["status"] for _ in "12"] == [202, 202]
    await ada.post(**body)
    await ada.load()
    assert [each["own"] for each in ada.messages.values()] == [False, True, False]


async def test_older_messages_come_in_pages_and_the_oldest_are_dropped(room: Room, monkeypatch) -> None:
    monkeypatch.setattr(history, "MESSAGES_MAX", 120)
    ada = await room.open("ada")
    for number in range(130):
        await room.served.adapter.send(only_chat(room), Reply(plain(str(number))))
    await ada.load()
    messages, more = ada.chat["messages"], ada.chat["more"]
    while more:
        older = await ada.request("GET", f"api/messages?before={messages[0]['id']}")
        messages, more = older["messages"] + messages, older["more"]
    assert [*map(text_of, messages)] == [str(number) for number in range(10, 130)]


@pytest.mark.parametrize("seed", seeds(20, 2))
async def test_a_page_that_misses_responses_ends_with_what_a_new_one_shows(
    room: Room, seed: int, monkeypatch
) -> None:
    monkeypatch.setattr(timelines, "CHANGES_MAX", 6)
    random, page, adapter = Random(seed), await room.open("ada"), room.served.adapter
    chat, sent = only_chat(room), ["1"]
    for step in range(120):
        reply = Reply(plain(str(step)), ((Button("Yes", "confirm:x"),),), transient=random.random() < 0.2)
        match random.randrange(5):
            case 0:
                sent += await adapter.send(chat, reply)
            case 1:
                sent += await adapter.edit(chat, random.choice(sent), reply)
            case 2:
                await adapter.delete(chat, random.choice(sent))
            case 3:
                adapter.close_question(chat, [random.choice(sent)])
            case _:
                adapter.mark(chat, [random.choice(sent)], Mark.SAVED)
        adapter.timelines.wake(chat)
        if random.random() < 0.2:
            await page.send("GET", "api/events", params={"after": page.chat["cursor"]})
        if random.random() < 0.2:
            await page.poll()
            assert list(page.messages.values()) == (await page.request("GET", "api/chat"))["messages"]


async def test_further_tabs_take_turns_in_waiting(room: Room) -> None:
    page = await room.open("ada")
    path = f"api/events?after={page.chat['cursor']}"
    polls = [asyncio.create_task(page.request("GET", path)) for _ in range(limits.BROWSER_POLLS_MAX + 1)]
    done, waiting = await asyncio.wait(polls, return_when=asyncio.FIRST_COMPLETED)
    assert [each.result()["pause"] for each in done] == [chat_routes.PAUSE_SECONDS]
    await page.say("/grades")
    assert all("cursor" in each for each in await asyncio.gather(*waiting))


async def test_the_card_of_a_hand_in_follows_each_file_and_names_a_repeated_name(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await ada.shows("Essay")
    await ada.say("/submit Essay")
    for content in b"first", b"corrected":
        card = await ada.say(files=[await ada.upload("essay.txt", content)])
        assert card["id"] == max(ada.messages)
    assert "2 files are named essay.txt, and all are handed in" in text_of(card)


async def test_a_used_button_disappears(room: Room) -> None:
    grace = await room.open("grace")
    card = await grace.say("/announce No lecture")
    await grace.press("Confirm")
    assert buttons_of(grace.messages[card["id"]]) == []


@pytest.mark.parametrize(
    "lines",
    [
        ["/login zed", PASSWORD],
        [f"/login zed {PASSWORD}"],
        [f'/login zed "{PASSWORD}'],
        [f"/lgoin zed {PASSWORD}"],
        [f"/start {PASSWORD}"],
        ["/login zed", f"/{PASSWORD}"],
        ["/login zed", PASSWORD, "/password", PASSWORD, "Zqxother-password"],
        ["/login zed", PASSWORD, PASSWORD],
        ["/login zed", PASSWORD, f"is {PASSWORD} right"],
    ],
    ids=lambda lines: " ".join(lines).replace(PASSWORD, "P"),
)
async def test_a_password_never_enters_the_history(room: Room, lines: list[str]) -> None:
    room.classroom.seat("zed", "Zed", "student", PASSWORD)
    page = await room.open()
    for line in lines:
        await page.say(line)
        assert not any("zqx" in text.lower() for text in page.texts)
    assert room.stored_markers() == set()


async def test_a_long_message_with_a_password_can_be_copied_but_is_not_stored(room: Room) -> None:
    line = f"I have used {PASSWORD} for many years now, and from today on it should be Zqxother"
    room.classroom.seat("zed", "Zed", "student", PASSWORD)
    page = await room.open()
    for each in ("/login zed", PASSWORD, line):
        await page.say(each)
    assert any(" a password" in text for text in page.texts[-2:])
    assert any("Zqxother" in text for text in page.texts)
    assert room.stored_markers() == set()


async def test_a_password_for_a_question_that_has_ended_is_ignored(room: Room) -> None:
    page = await room.open("ada")
    await page.say("/password")
    assert page.chat["secret"] == "current"
    await page.say("/cancel")
    with pytest.raises(Refused, match="409: I was no longer waiting for a password"):
        await page.post(text="plain words zqxwords", secret=True)
    assert room.stored_markers() == set()


async def test_a_message_of_distress_and_its_reply_are_in_memory_only(room: Room) -> None:
    ada = await room.open("ada")
    before, words = list(ada.texts), "i feel hopeless and alone and i want to die zqxdistress"
    reply = await ada.say(words)
    assert "findahelpline" in text_of(reply)
    await ada.load()
    assert ada.texts == [*before, words, text_of(reply)]
    await ada.say("/grades", replyTo=reply["id"])
    stored = b"".join(path.read_bytes() for path in room.folder.glob("bot.db*"))
    assert (room.stored_markers(), b"very hard" in stored) == (set(), False)
    await room.pass_days(0.1)
    await ada.poll()
    assert ada.texts[:-2] == before


async def test_the_card_that_quotes_a_message_of_distress_is_not_stored(room: Room) -> None:
    ada = await room.open("ada")
    await ada.say("i feel hopeless and alone and i want to die zqxdistress")
    assert "zqxdistress" in text_of(await ada.press("Write to an instructor"))
    await ada.press("Cancel")
    assert "zqx" not in str(room.served.adapter.store.history_of(["ada"]))


async def test_the_export_has_the_history_of_all_browsers_and_nobody_elses(room: Room) -> None:
    phone, laptop, linus = await room.open("ada"), await room.open("ada"), await room.open("linus")
    await phone.say("/materials zqxphone")
    await linus.say("/materials zqxlinus")
    (file,) = (await laptop.say("/whoami export"))["files"]
    data = json.loads(zipfile.ZipFile(io.BytesIO(await laptop.download(file))).read("data.json"))
    assert [each["text"] for each in data["chat_history"] if each["from"] == "you"] == ["/materials zqxphone"]
    assert "zqxlinus" not in str(data)


@pytest.mark.parametrize("signs_out", [False, True])
async def test_an_erasure_deletes_the_history_and_what_staff_have_read(
    room: Room, signs_out: bool, monkeypatch
) -> None:
    room.classroom.seat("zqxuser", "Zqxfirst Zqxlast", "student", "correct horse")
    root, grace, ada, her = [await room.open(name) for name in ("root", "grace", "ada", "")]
    await her.sign_in("zqxuser", "correct horse")
    await set_assignment(grace)
    await her.say("/submit A1 zqxtext", files=[await her.upload("zqxname.txt", b"zqxcontent")])
    await her.press("Hand in")
    await her.say("/whoami export")
    await grace.shows("Zqxfirst")
    await grace.say("/gradebook")
    await ada.say("/grades")
    if signs_out:
        await her.say("/logout")
    adapter, has_listed_chats = room.served.adapter, asyncio.Event()
    report_ended, account = adapter.engine.report_ended, LmsClient.account

    async def reported_late(chat: str, token: str) -> None:
        await has_listed_chats.wait()
        await report_ended(chat, token)

    async def after_her_session_has_ended(client: LmsClient) -> User:
        monkeypatch.setattr(LmsClient, "account", account)
        has_listed_chats.set()
        await her.load()
        return await account(client)

    monkeypatch.setattr(adapter.engine, "report_ended", reported_late)
    await root.say("/erase zqxuser")
    await root.press("Erase")
    monkeypatch.setattr(LmsClient, "account", after_her_session_has_ended)
    monkeypatch.setattr("bot.state.erased_people.CHECK_SECONDS_MAX", None)
    await ErasedPeople(room.classroom.client, adapter.store, room.folder / "history").check_briefly()
    assert room.stored_markers() == set()
    await grace.until(lambda: not any("Zqx" in text for text in grace.texts))
    await ada.load()
    assert "/grades" in ada.texts


async def test_a_notification_that_has_waited_does_not_name_somebody_who_was_erased_meanwhile(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.notifications.notifier.SUBMISSIONS_MAX", 1)
    monkeypatch.setattr("bot.state.erased_people.POLL_SECONDS", 0.05)
    monkeypatch.setattr("bot.state.erased_people.LATE_SECONDS", 0.0)
    await room.restart(follows_erasures=True)
    root, grace = await room.open("root"), await room.open("grace")
    await set_assignment(grace)
    for username in ("ada", "linus"):
        student = await room.open(username)
        await student.say("/submit Essay Because.")
        await student.press("Hand in")
        await grace.shows("Ada handed in")
    await root.say("/erase linus")
    await root.press("Erase")
    await grace.shows("Erased person 1 handed in")


async def test_messages_and_files_are_deleted_after_their_time_unless_a_draft_needs_them(room: Room) -> None:
    await room.restart(history_days=20)
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    (archive,) = (await ada.say("/whoami export"))["files"]
    await ada.say("/submit Essay", files=[await ada.upload("essay.txt", b"My words")])
    await room.pass_days(8)
    with pytest.raises(Refused, match="410"):
        await ada.download(archive)
    assert [path.read_bytes() for path in (room.folder / "files").iterdir()] == [b"My words"]
    await announce(await room.open("grace"), "Recent")
    await ada.shows("Recent")
    await room.pass_days(13)
    await ada.load()
    assert [text.split()[-1] for text in ada.texts] == ["Recent"]


async def test_new_files_replace_the_oldest_but_not_those_of_a_draft(room: Room, monkeypatch) -> None:
    monkeypatch.setattr(kept_files, "USER_BYTES_MAX", 10)
    monkeypatch.setattr(kept_files, "FILES_MAX", 1)  # the files of one message always fit
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await ada.say("/submit Essay", files=[await ada.upload("essay.txt", b"draft")])
    replaced = await ada.upload("a.txt", b"aaaa")
    await ada.upload("b.txt", b"bbbb")
    assert {path.read_bytes() for path in (room.folder / "files").iterdir()} == {b"draft", b"bbbb"}
    with pytest.raises(Refused, match="410"):
        await ada.post(files=[replaced])
    with pytest.raises(Refused, match="507"):
        await ada.upload("c.txt", b"cccccc")


async def test_a_file_of_the_course_is_not_copied_and_is_gone_when_it_is_withdrawn(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await grace.say("/upload Notes notify=no", files=[await grace.upload("notes.txt", b"The notes")])
    (file,) = (await ada.say("/materials M1"))["files"]
    assert (file["size"], await ada.download(file)) == (9, b"The notes")
    assert len(list((room.folder / "files").iterdir())) == 1  # the upload
    await grace.say("/withdrawmaterial M1")
    await grace.press("Withdraw")
    with pytest.raises(Refused, match="404"):
        await ada.download(file)


async def test_the_page_speaks_the_language_of_the_browser_and_then_of_the_settings(room: Room) -> None:
    page = await room.open("ada", **{"Accept-Language": "fr-CH, de;q=0.8, en;q=0.7"})
    assert (page.chat["language"], text_of(page.last).partition(",")[0]) == ("de", "Willkommen")
    await page.say("/settings language=en")
    assert (page.chat["language"], page.chat["texts"]) == ("en", {})


async def test_the_next_owner_of_an_erased_user_name_gets_no_history(room: Room) -> None:
    await room.restart(follows_erasures=True)
    root, ada = await room.open("root"), await room.open("ada")
    await ada.say("/ask instructor My private trouble")
    await ada.say("/logout")
    await root.say("/erase ada")
    await root.press("Erase")
    room.classroom.seat("ada", "Ada New", "student", "another long secret")
    newcomer = await room.open()
    assert "Ada New" in text_of(await newcomer.sign_in("ada", "another long secret"))
    assert "trouble" not in str(newcomer.texts)


async def test_nobody_signs_in_until_an_erasure_is_handled(room: Room, monkeypatch) -> None:
    async def outdated(_client) -> int:
        return 0

    async def full_disk(*_arguments) -> None:
        raise OSError

    monkeypatch.setattr(LmsClient, "last_erasure_ms", outdated)
    await room.restart(follows_erasures=True)
    root, ada = await room.open("root"), await room.open("ada")
    await ada.say("/ask instructor My private trouble")
    await ada.say("/logout")
    with monkeypatch.context() as failing:
        failing.setattr(ErasedPeople, "_forget", full_disk)
        await root.say("/erase ada")
        await root.press("Erase")
        room.classroom.seat("ada", "Ada New", "student", PASSWORD)
        link = next(word for word in text_of(await root.say("/linkcode ada")).split() if "#start" in word)
        newcomer = await room.open()
        for line in ("/login ada", PASSWORD, "/cancel", link):
            await newcomer.say(line)
            assert newcomer.chat["user"] == ""
    assert "Ada New" in text_of(await newcomer.say(link))
    assert "trouble" not in str(newcomer.texts)


async def test_a_draft_outlasts_the_erasure_of_somebody_else_without_staff(room: Room) -> None:
    root, grace, ada = [await room.open(name) for name in ("root", "grace", "ada")]
    await set_assignment(grace)
    await ada.say("/submit Essay", files=[await ada.upload("essay.txt", b"My words")])
    await root.say("/erase linus")
    await root.press("Erase")
    for page in (root, grace, ada):
        await page.say("/logout")
    await room.restart(follows_erasures=True)
    ada = await room.open("ada")
    await ada.shows("essay.txt")
    assert "Handed in" in text_of(await ada.press("Hand in"))


async def test_a_roster_is_kept_only_while_its_card_is_open(room: Room) -> None:
    root = await room.open("root")
    for label, reply in (("Cancel", "Cancelled"), ("Confirm", "Imported 1")):
        roster = await root.upload("class.csv", f"username,name,password\nzoe,Zoe,{PASSWORD}".encode())
        await root.say("/importusers", files=[roster])
        await room.pass_days(0)
        assert reply in text_of(await root.press(label))
        await room.pass_days(0)
        assert room.stored_markers() == set()


@pytest.mark.slow
async def test_each_page_gets_each_notification_once_however_it_listens(room: Room) -> None:
    grace = await room.open("grace")
    waiting, reloading, absent = pages = [await room.open(name) for name in ("ada", "linus", "edsger")]
    titles = [f"Round{letter}" for letter in "abcdef"]

    async def publish() -> None:
        for title in titles:
            await grace.say(f"/newquiz {title} +1h", files=[await grace.upload("q.txt", b"Who?\n= leader")])
            await grace.press("Confirm")

    async def reload() -> None:
        for title in titles:
            await reloading.load()
            await reloading.shows(title)

    await asyncio.gather(publish(), waiting.shows(titles[-1]), reload())
    await absent.shows(titles[-1])
    for page in pages:
        news = [text for text in page.texts if "New quiz" in text]
        assert [title for text in news for title in titles if title in text] == titles
