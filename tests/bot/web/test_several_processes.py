"""Browsers that go on with another process of the web chat, which has its own state."""

import asyncio
import time
from base64 import b64decode
from collections.abc import AsyncIterator
from datetime import UTC, datetime
from io import BytesIO
from itertools import pairwise
from pathlib import Path
from unittest.mock import AsyncMock

import pytest
import pytest_asyncio
from PIL import Image

from bot.adapters.web import retention
from bot.adapters.web.limits import DAY_SECONDS
from bot.client import Admission, LmsClient, LmsError, NewAnnouncement, NewInvitation, Submission
from bot.client.errors import exhausted
from bot.state import attempts
from bot.state.standby import keeper
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.chats.recipients import Recipient, recipients
from lms_cluster.node.replication import Proposer
from protos.command_pb2 import Command
from protos.limits import DRAFT_FILE_BYTES_MAX
from protos.lms_pb2 import DraftChange, PostResponse
from tests.bot.web.client import PATIENCE_SECONDS, Json, Page, Refused, buttons_of, text_of
from tests.bot.web.room import Room, announce, handed_in, set_assignment
from tests.bot.web.serving import Served, serving
from tests.solo.classroom import seated
from tests.waiting import eventually
from tests.world import sign_in

pytestmark = pytest.mark.slow

MOVED = "I have moved to another server"
NOT_COPIED = "could not store all of your drafts"


@pytest_asyncio.fixture
async def other(room: Room, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Served]:
    """A second process for the same address."""
    monkeypatch.setattr(keeper, "WAIT_SECONDS_MAX", PATIENCE_SECONDS)
    monkeypatch.setattr(attempts, "WAIT_SECONDS", PATIENCE_SECONDS)
    now = room.served.adapter.clock
    async with serving(room.classroom.client, tmp_path / "other", url=room.served.url, clock=now) as served:
        yield served


def count(page: Page, words: str) -> int:
    return sum(words in text for text in page.texts)


async def poll_once(page: Page, served: Served, **options: str) -> None:
    """A poll that is given up, once the server has begun to wait."""
    polling = asyncio.create_task(
        page.send("GET", "api/events", params={"after": page.chat["cursor"], **options})
    )
    queues = served.adapter.timelines._queues
    await eventually(
        lambda: polling.done() or any(each.waiting for each in queues.values()), PATIENCE_SECONDS
    )
    served.adapter.timelines.reset_all()
    await polling
    await page.load()
    await served.adapter.records.keeper.save_briefly()


def recipient(room: Room) -> Recipient:
    with room.classroom.reading():
        return recipients(["ada"])["ada"]


async def test_a_browser_goes_on_signed_in_with_its_settings_and_with_what_it_has_not_shown(
    room: Room, other: Served
) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    await ada.say("/settings quiet=off zone=Asia/Tokyo")
    await announce(grace, "Seen.")
    await ada.shows("Seen.")
    await poll_once(ada, room.served)
    seen = recipient(room).seen
    await announce(grace, "In a hidden tab.")
    await ada.shows("In a hidden tab.")
    await poll_once(ada, room.served, hidden="1")
    assert (recipient(room).seen, recipient(room).settings.time_zone) == (seen, "Asia/Tokyo")
    (cookie,), owner = ada.cookies.values(), ada.chat["owner"]
    tokens = [session.token for _chat, session in room.served.adapter.store.sessions()]
    assert not [each for each in (cookie, *tokens) if each.encode() in room.classroom.state()]

    await room.server.aclose()
    ada.url = other.url
    await ada.shows(MOVED)
    await ada.shows("In a hidden tab.")
    assert (ada.chat["user"], ada.chat["owner"]) == ("ada", owner)
    assert "Asia/Tokyo" in text_of(await ada.say("/settings"))
    assert (count(ada, "Seen."), count(ada, MOVED)) == (0, 1)


async def test_a_browser_that_comes_back_keeps_newer_settings_and_answers_no_older_question(
    room: Room, other: Served
) -> None:
    grace = await room.open("grace")
    await grace.say("/announce")
    grace.url = other.url
    await grace.load()
    await grace.say("/settings zone=Asia/Tokyo")
    grace.url = room.served.url
    assert "I have not used it" in text_of(await grace.say("What is a quorum?"))
    assert not room.classroom.kinds["ask"]
    await grace.press("Use it as a new message")
    assert count(grace, "I have not used it") == count(grace, MOVED) == 1
    assert "Asia/Tokyo" in text_of(await grace.say("/settings weekly=yes"))


@pytest.mark.parametrize("is_page_open", [True, False])
async def test_a_draft_that_was_handed_in_with_another_process_does_not_come_back(
    room: Room, other: Served, is_page_open: bool
) -> None:
    room.ahead_seconds = -60.0  # the nodes store no time of the future
    await set_assignment(await room.open("grace"))
    ada = await room.open("ada")
    await ada.say("/submit Essay First text.")
    ada.url = other.url
    await ada.load()
    await ada.say("/submit Essay First text.")
    assert "Receipt" in text_of(await ada.say("Confirm"))
    await other.adapter.records.keeper.save_briefly()
    ada.url, ada.chat = room.served.url, ada.chat if is_page_open else {}
    await ada.load()
    assert "First text." not in text_of(await ada.say("/submit Essay Second text."))
    ada.chat = {}
    await ada.load()
    assert "Second text." in text_of(await ada.say("/submit Essay"))
    assert count(ada, MOVED) == 1


async def test_cancel_finds_the_draft_of_a_hand_in_that_has_failed(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    await set_assignment(await room.open("grace"))
    ada = await room.open("ada")
    await ada.say("/submit Essay First text.")
    with monkeypatch.context() as outage:
        outage.setattr(LmsClient, "submit", AsyncMock(side_effect=exhausted(maybe_saved=True)))
        await ada.press("Hand in")
    assert "Draft for Essay" in text_of(await ada.say("/cancel"))
    assert "whether it was handed in" in text_of(await ada.press("Delete the draft"))
    assert "First text." not in text_of(await ada.say("/submit Essay Second text."))


async def test_a_sign_out_holds_for_every_process_and_the_next_sign_in_continues(
    room: Room, other: Served
) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    copied = dict(ada.cookies)
    ada.url = other.url
    await ada.load()
    await ada.say("/settings zone=Asia/Tokyo")
    await ada.say("/logout")
    for url in (room.served.url, other.url):
        async with Page(url, ada.headers["Origin"]) as thief:
            thief.cookies = dict(copied)
            await thief.load()
            assert (thief.chat["user"], count(thief, "Welcome")) == ("", 0)
    await announce(grace, "While she was away.")
    await room.server.aclose()
    for file in room.folder.glob("bot.db*"):
        file.unlink()
    await room.restart()
    again = await room.open("ada")
    await again.shows("While she was away.")
    assert "Asia/Tokyo" in text_of(await again.say("/settings"))


async def test_a_sign_out_that_the_nodes_have_missed_reaches_them_after_a_restart(
    room: Room, other: Served, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada, client = await room.open("ada"), room.classroom.client
    copied = dict(ada.cookies)
    with monkeypatch.context() as outage:
        outage.setattr(type(client._nodes), "call", AsyncMock(side_effect=exhausted(maybe_saved=False)))
        assert "did not answer" in text_of(await ada.say("/logout"))
        await room.server.aclose()
        client.unended_sessions.clear()  # a new process has a new client
    await room.restart()
    await room.served.adapter.records.keeper.save_briefly()
    async with Page(other.url, ada.headers["Origin"]) as next_user:
        next_user.cookies = copied
        await next_user.load()
        assert next_user.chat["user"] == ""
    assert not room.served.adapter.store.unended_sessions()


async def test_a_sign_out_of_long_ago_in_the_other_process_repeats_no_notification(
    room: Room, other: Served
) -> None:
    async with Page(other.url, room.served.url.rstrip("/")) as earlier:
        await earlier.sign_in("ada")
        await earlier.say("/logout")
    ada, grace = await room.open("ada"), await room.open("grace")
    await announce(grace, "Seen.")
    await ada.shows("Seen.")
    await poll_once(ada, room.served)
    await announce(grace, "New.")
    ada.url = other.url
    await ada.shows(MOVED)
    await ada.shows("New.")
    assert not count(ada, "Seen.")


async def test_the_next_user_of_a_browser_sees_nothing_that_a_visitor_has_left_in_another_process(
    room: Room, other: Served
) -> None:
    staff = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    code = (await staff.post("invitation", NewInvitation(admission=Admission.APPROVAL))).item.code
    page = await room.open()
    await page.say(f"/join {code} Mei Chen")
    page.url = other.url
    await page.load()
    await room.server.aclose()
    await staff.approve("approval", [("J1", "")])
    await page.shows("Welcome, Mei Chen")
    await page.say("/logout")
    await page.press("Sign out")
    await page.say(f"/join {code} Eve Stranger")
    await room.restart()
    page.url = room.served.url
    await page.load()
    assert count(page, MOVED)
    assert "Mei Chen" not in str(page.chat)


async def test_a_request_to_join_is_approved_in_another_process(room: Room, other: Served) -> None:
    staff = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    invitation = await staff.post("invitation", NewInvitation(admission=Admission.APPROVAL))
    mei = await room.open()
    await mei.say(f"/join {invitation.item.code} Mei Chen")
    await room.server.aclose()
    await staff.approve("approval", [("J1", "")])
    mei.url = other.url
    await mei.shows("Welcome, Mei Chen")


async def test_a_process_that_cannot_ask_the_nodes_replaces_only_the_cookie_of_a_visitor(
    room: Room, other: Served, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada, visitor = await room.open("ada"), await room.open()
    ada.url = visitor.url = other.url
    with monkeypatch.context() as outage:
        outage.setattr(
            room.classroom.client, "chats_with", AsyncMock(side_effect=exhausted(maybe_saved=False))
        )
        await visitor.load()
        with pytest.raises(Refused, match="503"):
            await ada.load()
    await ada.load()
    assert ada.chat["user"] == "ada"


async def test_a_session_expires_by_its_last_use_in_any_process(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(keeper, "WAIT_SECONDS_MAX", PATIENCE_SECONDS)
    now = [time.time()]
    async with (
        seated(lambda: datetime.fromtimestamp(now[0], UTC)) as classroom,
        serving(classroom.client, tmp_path / "first", clock=lambda: now[0]) as first,
        serving(classroom.client, tmp_path / "second", url=first.url, clock=lambda: now[0]) as second,
        Page(first.url) as ada,
    ):
        await ada.sign_in("ada")
        now[0] += 20 * DAY_SECONDS
        ada.url = second.url
        await ada.load()
        await second.adapter.records.keeper.save_briefly()
        now[0] += 20 * DAY_SECONDS
        await retention.sweep(first.adapter)
        assert not list(first.adapter.store.sessions())
        assert "Signed in as ada" in text_of(await ada.say("/whoami"))
        now[0] += 31 * DAY_SECONDS
        ada.url = first.url
        await ada.load()
        assert ada.chat["user"] == ""


ONE, TWO, THREE = "My answer has two parts.", "A leader needs a majority of votes.", "Two majorities overlap."


@pytest_asyncio.fixture
async def writer(room: Room, other: Served) -> Page:
    """Ada, whose draft with a text and a file is in the cluster."""
    await set_assignment(await room.open("grace"))
    ada = await room.open("ada")
    await ada.say(f"/submit Essay {ONE}", files=[await ada.upload("proof.txt", b"By induction.")])
    return ada


async def save(served: Served) -> None:
    await served.adapter.attempts.catch_up()


async def move(page: Page, served: Served) -> None:
    page.url = served.url
    await page.load()


@pytest.fixture
def files_sent(monkeypatch: pytest.MonkeyPatch) -> list[bytes]:
    """The last chunk of each file that enters the log. It has to be a test's first fixture."""
    sent, propose = [], Proposer.propose

    async def noting(proposer: Proposer, command: Command, deadline: Deadline) -> PostResponse:
        if chunk := command.put_file.last_chunk or command.change_draft.new_file:
            sent.append(chunk)
        return await propose(proposer, command, deadline)

    monkeypatch.setattr(Proposer, "propose", noting)
    return sent


async def say_without_copy(page: Page, text: str, **fields: object) -> None:
    with pytest.MonkeyPatch.context() as outage:
        outage.setattr(LmsClient, "change_draft", AsyncMock(side_effect=exhausted(maybe_saved=False)))
        assert NOT_COPIED in text_of(await page.say(text, **fields))


async def test_what_a_crashed_process_had_not_saved_joins_the_draft_when_the_browser_returns(
    files_sent: list[bytes], room: Room, other: Served, writer: Page
) -> None:
    await say_without_copy(writer, TWO)
    await move(writer, other)
    await writer.press("Remove “My answer")
    await writer.say(THREE)
    await save(other)
    await move(writer, room.served)
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{TWO}\n\n{THREE}", [b"By induction."])]
    assert files_sent == [b"By induction."]


@pytest.mark.parametrize("is_saved", [True, False])
async def test_a_press_that_reaches_another_process_hands_in_only_what_its_card_showed(
    room: Room, other: Served, writer: Page, is_saved: bool
) -> None:
    await (writer.say(TWO) if is_saved else say_without_copy(writer, TWO))
    writer.url = other.url
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])] * is_saved


async def delete_draft(page: Page) -> None:
    await page.press("Cancel")
    await page.press("Delete the draft")


@pytest.mark.parametrize("is_handed_in", [True, False])
async def test_a_draft_that_has_ended_elsewhere_stays_ended(
    room: Room, other: Served, writer: Page, is_handed_in: bool
) -> None:
    await move(writer, other)
    await (writer.press("Hand in") if is_handed_in else delete_draft(writer))
    await room.restart()
    await save(room.served)
    await move(writer, room.served)
    for page in (writer, await room.open("ada")):
        assert "Draft for" not in text_of(await page.say("/submissions"))


async def test_a_draft_follows_its_author_to_another_browser_and_is_handed_in_once(
    room: Room, writer: Page
) -> None:
    phone = await room.open("ada")
    await phone.say(TWO)
    await phone.press("Hand in")
    await save(room.served)
    await writer.press("Hand in")
    assert count(writer, "was handed in or deleted meanwhile") == 1
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])]


@pytest.mark.parametrize("is_asked_first", [False, True])
async def test_two_devices_that_were_signed_in_before_the_draft_hand_in_all_of_it(
    room: Room, other: Served, is_asked_first: bool
) -> None:
    await set_assignment(await room.open("grace"))
    laptop, phone = await room.open("ada"), await room.open("ada")
    await move(phone, other)
    await phone.say("/submit Essay" if is_asked_first else "/whoami")
    await laptop.say(f"/submit Essay {ONE}", files=[await laptop.upload("proof.txt", b"By induction.")])
    reply = await phone.say(TWO if is_asked_first else "/submit Essay")
    assert ONE in text_of(reply)
    await (phone.press("Add to the draft") if is_asked_first else phone.say(TWO))
    assert TWO in text_of(await laptop.press("Hand in"))
    await phone.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])]


async def test_a_draft_that_was_just_deleted_does_not_return_on_another_device(
    room: Room, writer: Page
) -> None:
    await writer.press("Cancel")
    assert ONE in text_of(await (await room.open("ada")).say("/submit Essay"))
    await writer.press("Delete the draft")
    assert ONE not in text_of(await (await room.open("ada")).say("/submit Essay"))


async def test_after_a_sign_out_only_the_author_gets_the_draft_from_another_process(
    room: Room, other: Served, writer: Page
) -> None:
    await writer.say(TWO)
    await writer.say("/logout")
    await move(writer, other)
    await writer.sign_in("linus")
    assert "Draft for" not in text_of(await writer.say("/submissions"))
    await writer.say("/logout")
    await writer.sign_in("ada")
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])]


async def test_a_text_for_a_draft_that_is_not_open_does_not_go_to_the_tutor(room: Room, writer: Page) -> None:
    for line in ("/password", "/cancel", TWO):
        await writer.say(line)
    await writer.press("Add to the draft")
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])]
    assert not room.classroom.kinds["ask"]


async def test_a_part_costs_one_write_and_its_file_is_sent_once(room: Room, writer: Page) -> None:
    linus, kinds = await room.open("linus"), room.classroom.kinds
    before = kinds.copy()
    await linus.say(f"/submit Essay {ONE}", files=[await linus.upload("b.txt", b"By cases.")])
    await linus.press("Hand in")
    writes = {kind: count for kind, count in (kinds - before).items() if kind != "save_chats"}
    assert writes == {"change_draft": 1, "submit": 1}


async def test_a_draft_opens_no_file_of_somebody_else_or_of_the_server(room: Room, writer: Page) -> None:
    client = room.classroom.client
    ada, linus, grace = [client.as_user(await sign_in(client, name)) for name in ("ada", "linus", "grace")]
    assert not [*(await linus.drafts()).own.drafts, *(await grace.drafts()).own.drafts]
    (draft,) = (await ada.drafts()).own.drafts
    entry, page = draft.entries[-1], await room.open("linus")
    for handle in (entry.handle, "../bot.db"):
        entry.handle = handle
        await linus.change_draft(DraftChange(key=handle, assignment_id="A1", entries=[entry]))
        with pytest.raises(LmsError):
            await linus.download("", entry.file.sha256)
        await page.say("/submit Essay")
        assert "proof.txt is not stored yet" in text_of(await page.press("Hand in"))
        await delete_draft(page)
    assert not await handed_in(client)


@pytest.mark.parametrize("between", [[], ["/submissions"]])
async def test_a_hand_in_whose_response_was_lost_gets_its_receipt(
    room: Room, writer: Page, monkeypatch: pytest.MonkeyPatch, between: list[str]
) -> None:
    submit = LmsClient.submit

    async def unanswered(*arguments, **named) -> None:
        await submit(*arguments, **named)
        raise exhausted(maybe_saved=True)

    with monkeypatch.context() as outage:
        outage.setattr(LmsClient, "submit", unanswered)
        await writer.press("Hand in")
    check = press_of(writer, "Check now")
    for line in between:
        assert "Draft for" not in text_of(await writer.say(line))
    await writer.post(**check)
    await writer.shows("Receipt")
    assert "Draft for" not in text_of(await writer.say("/submissions"))
    assert await handed_in(room.classroom.client) == [(ONE, [b"By induction."])]


@pytest.mark.parametrize("first_chunk", [b"", b"x" * DRAFT_FILE_BYTES_MAX], ids=["small", "large"])
async def test_a_copy_that_has_failed_is_repeated_without_a_second_upload(
    files_sent: list[bytes], room: Room, other: Served, writer: Page, first_chunk: bytes
) -> None:
    content = first_chunk + b"By cases."
    await say_without_copy(writer, TWO, files=[await writer.upload("b.txt", content)])
    await save(room.served)
    await move(writer, other)
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction.", content])]
    assert files_sent == [b"By induction.", b"By cases."]


@pytest.mark.sweep
@pytest.mark.parametrize("has_version", [True, False], ids=["now", "0.5.0"])
@pytest.mark.parametrize("label", ["Hand in", "Cancel", "Remove proof.txt", "Remove “My answer"])
@pytest.mark.parametrize("change", ["added", "removed"])
async def test_a_button_does_nothing_to_a_draft_that_another_tab_has_changed(
    room: Room, writer: Page, label: str, change: str, has_version: bool
) -> None:
    old = press_of(writer, label)
    if not has_version:
        old["press"] = old["press"].partition(":#")[0]
    await (writer.say(TWO) if change == "added" else writer.press("Remove proof.txt"))
    await writer.post(**old, view={"before": []})
    await writer.poll()
    assert "may differ from what you saw" in text_of(writer.last)
    await writer.press("Hand in")
    expected = (f"{ONE}\n\n{TWO}", [b"By induction."]) if change == "added" else (ONE, [])
    assert await handed_in(room.classroom.client) == [expected]


def press_of(page: Page, label: str) -> Json:
    (data,) = (each["data"] for each in buttons_of(page.last) if each["label"].startswith(label))
    return {"press": data, "pressedOn": page.last["id"]}


async def test_a_press_includes_what_its_own_tab_has_sent_before_it(room: Room, writer: Page) -> None:
    old, request = press_of(writer, "Hand in"), "the-second-paragraph"
    await writer.post(id=request, text=TWO)
    await writer.post(**old, view={"before": [request]})
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])]


async def test_a_press_behind_a_note_counts_from_the_tap(room: Room, writer: Page, monkeypatch) -> None:
    made_at, submit = [], LmsClient.submit

    async def noted(lms, *args, **options):
        made_at.append(lms.options.times.made_at)
        return await submit(lms, *args, **options)

    monkeypatch.setattr(LmsClient, "submit", noted)
    old, request = press_of(writer, "Hand in"), "the-note-of-the-sheet"
    await writer.post(id=request, text="cancel", adds=True)
    noted_at = room.served.adapter.clock()
    room.ahead_seconds += 5
    await writer.post(**old, view={"before": [request]}, waitedMs=600_000)
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\ncancel", [b"By induction."])]
    assert noted_at - 60 < made_at[-1] < noted_at + 5


async def test_an_old_try_again_drops_no_later_part(
    room: Room, writer: Page, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as outage:
        outage.setattr(LmsClient, "submit", AsyncMock(side_effect=exhausted(maybe_saved=False)))
        await writer.press("Hand in")
    old = press_of(writer, "Try again")
    await writer.say("/submit Essay")
    await writer.say(TWO)
    await writer.post(**old)
    await writer.poll()
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction."])]


@pytest.mark.parametrize(
    ("press", "actions", "parts", "is_late"),
    [
        ("button", "wait", [ONE, TWO], False),
        ("button", "wait announce", [ONE, TWO], False),
        ("typed", "wait", [ONE, TWO], False),
        ("0.5.0", "wait", [ONE, TWO], False),
        ("button", "wait switch", [ONE, TWO], False),
        ("button", "add wait", [ONE, TWO, THREE], False),
        ("button", "switch add wait", [ONE, TWO, THREE], False),
        ("button", "wait remove", [ONE], False),
        ("button", "wait add remove", [ONE, TWO], False),
        ("button", "wait add", [ONE, TWO, THREE], True),
        ("button", "wait announce remove", [ONE], True),
    ],
)
async def test_after_a_press_in_time_the_parts_that_came_in_time_are_not_late(
    files_sent: list[bytes],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    press: str,
    actions: str,
    parts: list[str],
    is_late: bool,
) -> None:
    monkeypatch.setattr(keeper, "WAIT_SECONDS_MAX", PATIENCE_SECONDS)
    monkeypatch.setattr(attempts, "WAIT_SECONDS", PATIENCE_SECONDS)
    now = [time.time() - 3000]  # the core believes no time of the future
    async with (
        seated(lambda: datetime.fromtimestamp(now[0], UTC)) as classroom,
        serving(classroom.client, tmp_path, clock=lambda: now[0]) as served,
        Page(served.url) as laptop,
        Page(served.url) as phone,
    ):
        grace, ada = classroom.client.as_user(await sign_in(classroom.client, "grace")), laptop
        await grace.add_assignment("the-essay", "Essay", "", 10, datetime.fromtimestamp(now[0] + 60, UTC))
        await ada.sign_in("ada")
        await ada.say(f"/submit Essay {ONE}", files=[await ada.upload("proof.txt", b"By induction.")])
        old, view = press_of(ada, "Hand in"), dict.fromkeys(("began", "sent"), ada.chat["moment"])
        await phone.sign_in("ada")
        await phone.say(TWO)
        now[0] += 30
        if press == "0.5.0":
            old["press"] = old["press"].partition(":#")[0]
        await (ada.post(text="yes", view=view) if press == "typed" else ada.post(**old))
        await ada.shows("You pressed in time")
        assert not await grace.get_all(Submission)
        for action in actions.split():
            now[0] += 1800 if action == "wait" else 1
            if action == "switch":
                ada = phone
            elif action == "announce":
                await grace.post("the-solution", NewAnnouncement(text="The solution is two."))
            elif action != "wait":
                card = await (ada.say(THREE) if action == "add" else ada.press("Remove “"))
                assert not is_late or "LATE" in text_of(card)
        await ada.press("Hand in")
        work = [(each.text, each.late) for each in await grace.get_all(Submission)]
        assert (work, files_sent) == ([("\n\n".join(parts), is_late)], [b"By induction."])


@pytest.mark.parametrize(("changed", "photos"), [("draft", 2), ("draft", 3), ("effects", 3)])
async def test_removing_a_photo_at_the_second_look_makes_the_others_not_late(
    tmp_path: Path, changed: str, photos: int
) -> None:
    now = [time.time() - 3000]
    async with (
        seated(lambda: datetime.fromtimestamp(now[0], UTC)) as classroom,
        serving(classroom.client, tmp_path, clock=lambda: now[0]) as served,
        Page(served.url) as ada,
    ):
        grace, own = [classroom.client.as_user(classroom.open_session(name)) for name in ("grace", "ada")]
        await grace.add_assignment("the-essay", "Essay", "", 10, datetime.fromtimestamp(now[0] + 60, UTC))
        await ada.sign_in("ada")
        presses = []
        for shade in range(photos):
            Image.new("L", (8, 8), shade).save(photo := BytesIO(), "PNG")
            query = {"name": "photo.png", "photo": "1"}
            upload = await ada.request("POST", "api/uploads", params=query, data=photo.getvalue())
            await ada.say("/submit Essay", files=[upload["id"]])
            presses.append(press_of(ada, "Hand in"))
        if changed == "effects":
            await own.submit("other-work", "A1", ONE, ())
        await ada.post(**presses[0 if changed == "draft" else -1])
        await ada.shows("You pressed in time")
        now[0] += 1800
        await ada.press("Remove photo")
        await ada.press("Hand in")
        assert [work.late for work in await own.get_all(Submission) if work.files] == [False]


@pytest.mark.sweep
@pytest.mark.parametrize("browser", ["another", "same", "returning"])
async def test_every_process_has_a_part_that_was_acknowledged(
    room: Room, other: Served, writer: Page, browser: str
) -> None:
    if browser != "same":
        await move(writer, other)
    assert NOT_COPIED not in text_of(
        await writer.say(TWO, files=[await writer.upload("b.txt", b"By cases.")])
    )
    if browser == "another":
        writer = await room.open("ada")
    else:
        await move(writer, other if browser == "same" else room.served)
    await writer.press("Hand in")
    assert await handed_in(room.classroom.client) == [(f"{ONE}\n\n{TWO}", [b"By induction.", b"By cases."])]


@pytest.mark.sweep
@pytest.mark.parametrize("is_first", [True, False])
@pytest.mark.parametrize("moves", [True, False])
async def test_a_part_that_was_copied_but_not_answered_is_added_once(
    room: Room, other: Served, writer: Page, monkeypatch: pytest.MonkeyPatch, is_first: bool, moves: bool
) -> None:
    if is_first:
        await delete_draft(writer)
    message = {"id": "the-second-paragraph", "text": f"/submit Essay {TWO}" if is_first else TWO}
    with monkeypatch.context() as crash:
        crash.setattr("bot.core.drafts.drafts.Drafts.show", AsyncMock(side_effect=asyncio.CancelledError))
        with pytest.raises(Refused, match="503"):
            await writer.post(**message)
    writer.url = other.url if moves else writer.url
    await writer.post(**message)
    await writer.load()
    await writer.press("Hand in")
    ((text, _files),) = await handed_in(room.classroom.client)
    assert text == (TWO if is_first else f"{ONE}\n\n{TWO}")


async def test_only_the_same_account_gets_the_key_of_its_unsent_text(room: Room, other: Served) -> None:
    ada, again, linus, root = [await room.open(name) for name in ("ada", "ada", "linus", "root")]
    await move(again, other)
    key = ada.chat["storageKey"]
    assert again.chat["storageKey"] == key not in {"", linus.chat["storageKey"]}
    await root.say("/erase ada")
    await root.press("Erase")
    await ada.load()
    assert not ada.chat["storageKey"]
    await root.say("/adduser ada student Ada Other")
    await root.press("A sign-in link")
    assert await room.classroom.client.as_user(room.classroom.open_session("ada")).storage_key() != b64decode(
        key
    )


async def test_a_renamed_user_keeps_the_key_of_their_unsent_text(room: Room) -> None:
    root, ada = await room.open("root"), room.classroom.client.as_user(room.classroom.open_session("ada"))
    key = await ada.storage_key()
    for old, new in pairwise(["ada", "aaa", "zzz", "ada", "zzz"]):
        await root.say(f"/rename {old} {new} Ada")
        await root.press("Confirm")
        assert await room.classroom.client.as_user(room.classroom.open_session(new)).storage_key() == key


async def test_a_draft_with_impossible_times_and_ids_does_not_stop_the_bot(room: Room, writer: Page) -> None:
    ada, most = room.classroom.client.as_user(room.classroom.open_session("ada")), 2**64 - 1
    (draft,) = (await ada.drafts()).own.drafts
    entry = {"key": "odd", "text": TWO, "service": "web", "message_id": "9" * 30, "sent_ms": most}
    card = {"open_until_ms": most, "pressed_ms": most}
    await ada.change_draft(DraftChange(key=draft.key, assignment_id="A1", entries=[entry], card=card))
    assert "Draft for" in text_of(await writer.say("/submissions"))
    await room.restart()
    await writer.load()
    assert TWO in text_of(await writer.say("/submit Essay"))
