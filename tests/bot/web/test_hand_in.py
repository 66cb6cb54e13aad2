"""Work counts from the press of Hand in, or from its arrival in a chat, and from no other early time."""

import pytest

from bot.client import LmsError
from bot.commands.submissions import work_upload
from protos.limits import DRAFT_FILE_BYTES_MAX
from tests.bot.files.photos import pages_of, photo
from tests.bot.web.client import Page, Refused, text_of
from tests.bot.web.handing_in import ESSAY, Deadline, deadline
from tests.bot.web.panels import record_calls
from tests.bot.web.room import announce, handed_in
from tests.bot.web.serving import serving
from tests.bot.web.sheets import Sheet, words_in
from tests.world import PEOPLE

__all__ = ["deadline"]

pytestmark = pytest.mark.slow


async def confirm_late(sheet: Sheet, **data) -> None:
    assert "LATE" in words_in((await sheet.send(**data))["result"]["card"])
    assert "Handed in" in words_in((await sheet.send(**data))["result"]["receipt"])


@pytest.mark.parametrize("size", [10, DRAFT_FILE_BYTES_MAX + 1])
async def test_work_that_is_uploaded_after_the_deadline_counts_from_its_press(deadline, size) -> None:
    sheet = await deadline.pressed(files={"a.txt": b"a" * size, "b.txt": b"b"}, text="  My note")
    assert sheet.card["headline"] == "Hand in Essay, attempt 1?"
    deadline.move_to(240)
    await sheet.upload()
    outcome = await sheet.send()
    assert "Receipt" in words_in(outcome["result"]["receipt"])
    assert await sheet.send() == outcome
    assert await deadline.late() == [False]
    assert await handed_in(deadline.room.classroom.client) == [("  My note", [b"a" * size, b"b"])]


async def test_a_small_file_takes_one_write_and_no_draft(deadline, monkeypatch) -> None:
    sheet = Sheet(await deadline.room.open("ada"), "A1", ESSAY)
    calls = record_calls(deadline.room, "ada", monkeypatch)
    await sheet.open()
    assert calls == ["GetDrafts", "preview"]
    calls.clear()
    writes = deadline.room.classroom.kinds.copy()
    await sheet.press()
    await sheet.upload()
    assert (await sheet.send())["result"]["receipt"]
    assert calls == ["submission"]
    assert (deadline.room.classroom.kinds - writes).keys() - {"save_chats"} == {"submit"}


async def test_photos_count_from_the_press_although_their_bytes_change(deadline) -> None:
    photos = {f"IMG_{number}.jpg": photo(number, (900, 1200)) for number in (1, 2)}
    sheet = await deadline.pressed(files=photos, are_photos=True)
    deadline.move_to(90)
    await sheet.upload()
    assert await sheet.send() == await sheet.send()
    assert await deadline.late() == [False]
    ((_text, (pdf,)),) = await handed_in(deadline.room.classroom.client)
    assert pages_of(pdf) == [(1, 0), (2, 0)]


@pytest.mark.parametrize("change", ["bytes", "hash", "text", "file", "time", "no stamp"])
async def test_other_work_than_that_of_the_press_counts_from_its_arrival(deadline, change) -> None:
    sheet, better = await deadline.pressed(), {"essay.txt": b"A better essay."}
    deadline.move_to(30)
    sheet.files = {"hash": better, "file": ESSAY | {"more.txt": b"More."}}.get(change, ESSAY)
    sheet.text = "More." if change == "text" else ""
    if change == "time":
        earlier = sheet.stamp.rpartition(".")[0]
        await sheet.press()
        sheet.stamp = f"{earlier}.{sheet.stamp.rpartition('.')[2]}"
    await sheet.upload(better if change == "bytes" else None)
    await confirm_late(sheet, **({"stamp": "é.1"} if change == "no stamp" else {}))
    (work,) = await deadline.submissions()
    assert work.late
    assert not work.if_accepted


async def test_a_stamp_serves_no_other_student_and_no_other_assignment(deadline) -> None:
    own, other = await deadline.pressed(), await deadline.pressed("linus")
    other.stamp, own.assignment = own.stamp, "A2"
    deadline.move_to(30)
    for sheet in (own, other):
        await sheet.upload()
        await confirm_late(sheet)
    assert await deadline.late() == await deadline.late("linus") == [True]


@pytest.mark.parametrize(("seconds", "is_held"), [(200, False), (310, True)])
async def test_an_upload_can_end_after_the_cut_off(deadline, seconds, is_held) -> None:
    await deadline.close_when_due()
    sheet = await deadline.pressed()
    deadline.move_to(seconds)
    await sheet.upload()
    assert (await sheet.send())["result"]["isHeld"] == is_held
    assert [each.held for each in await deadline.submissions(sent_earlier=is_held)] == [is_held]


async def test_the_minute_also_holds_at_the_cut_off(deadline) -> None:
    await deadline.close_when_due()
    ada = await sent_in_time(deadline)
    deadline.move_to(30)
    assert "Handed in" in text_of(await ada.press("Hand in"))
    assert await deadline.late() == [False]


async def test_after_the_limit_only_an_instructor_can_accept_the_time(deadline) -> None:
    sheet = await deadline.pressed()
    deadline.move_to(310)
    await sheet.upload()
    await confirm_late(sheet)
    (work,) = await deadline.submissions()
    assert work.late
    assert not work.if_accepted.late


async def test_a_press_outlasts_a_long_outage_of_the_bucket(deadline, monkeypatch) -> None:
    async def fail(*_arguments) -> None:
        raise LmsError("UNAVAILABLE", "BUCKET_DOWN", "The bucket does not answer.")

    sheet = await deadline.pressed(files={"a.txt": b"a" * (DRAFT_FILE_BYTES_MAX + 1)})
    await sheet.upload()
    with monkeypatch.context() as outage:
        outage.setattr(work_upload, "upload_ready", fail)
        for seconds in (10, 1800):
            deadline.move_to(seconds)
            with pytest.raises(Refused):
                await sheet.send()
    deadline.move_to(3600)
    assert (await sheet.send())["result"]["receipt"]
    assert await deadline.late() == [False]


async def test_the_clock_of_the_browser_makes_nobody_punctual(deadline) -> None:
    sheet = await deadline.pressed()
    deadline.move_to(5)
    await sheet.press(waitedMs=10_000)
    await sheet.upload()
    await confirm_late(sheet)
    assert await deadline.late() == [True]


async def test_a_press_does_not_count_from_before_a_publication(deadline) -> None:
    sheet = await deadline.pressed()
    deadline.move_to(10)
    await announce(deadline.grace, "The answer is 42.")
    await sheet.upload()
    await sheet.send()
    await sheet.send()
    assert await deadline.late() == [True]


@pytest.mark.parametrize("is_other", [False, True], ids=["restarted", "second"])
async def test_a_stamp_outlives_its_process_and_the_work_is_stored_once(deadline, tmp_path, is_other) -> None:
    sheet, room = await deadline.pressed(), deadline.room
    await sheet.upload()
    await room.served.adapter.records.keeper.save_briefly()
    deadline.move_to(60)
    first, clock = room.served.url, room.served.adapter.clock
    async with serving(room.classroom.client, tmp_path / "other", url=first, clock=clock) as other:
        await room.restart(moves_calendar=True)
        if is_other:
            sheet.page.url = other.url
            assert (await sheet.send())["result"]["lacksFiles"]
            await sheet.upload()
        assert (await sheet.send())["result"]["receipt"]
        sheet.page.url = first if is_other else other.url
        await sheet.upload()
        assert (await sheet.send())["result"]["receipt"]
    assert await deadline.late() == [False]


async def test_changed_effects_bring_a_card_and_the_first_press_counts_for_a_day(deadline) -> None:
    sheet, elsewhere = await deadline.pressed(), await deadline.pressed(text="From the phone.")
    await elsewhere.send()
    deadline.move_to(60)
    await sheet.upload()
    card = (await sheet.send())["result"]["card"]
    assert card["headline"] == "Hand in Essay, attempt 2?"
    assert "This replaces your attempt 1" in words_in(card)
    assert "You pressed in time" in words_in(card)
    assert await deadline.late() == [False]
    deadline.move_to(3600)
    assert (await sheet.send())["result"]["receipt"]
    assert await deadline.late() == [False, False]


async def test_the_sheet_names_the_team_and_each_member_gets_the_work_in_time(deadline) -> None:
    await deadline.grace.say("/setteams A1 ada linus")
    await deadline.grace.press("Confirm")
    sheet = await deadline.pressed()
    assert "Linus" in words_in(sheet.card)
    deadline.move_to(100)
    await sheet.upload()
    await sheet.send()
    assert await deadline.late() == await deadline.late("linus") == [False]


async def test_reading_a_warning_makes_nobody_late(deadline) -> None:
    sheet = Sheet(await deadline.room.open("ada"), "A1", {"sum.py": b"print(1"})
    await sheet.upload()
    checked = await sheet.page.act("check_work", {"work": sheet.work, "uploads": sheet.uploads})
    assert "Python cannot run this code" in words_in(checked["result"]["warnings"])
    sheet = await deadline.pressed(files=sheet.files)
    await sheet.upload()
    assert (await sheet.send(onlyTime=True))["result"]["card"]
    assert await deadline.late() == []
    deadline.move_to(3600)
    await sheet.send()
    assert await deadline.late() == [False]


async def test_the_sheet_refuses_empty_work_and_leaves_a_draft_to_its_card(deadline) -> None:
    sheet = await deadline.pressed(text=" ")
    assert "Please send your work" in (await sheet.send())["refusal"]
    sheet.files = {"empty.txt": b""}
    await sheet.upload()
    assert "empty.txt is empty" in (await sheet.send())["refusal"]
    await (await deadline.room.open("ada")).say("/submit A1 From the phone.")
    assert (await sheet.open())["result"]["card"] is None


async def test_a_text_gets_the_care_of_the_chat_for_a_password_and_for_distress(deadline) -> None:
    sheet = Sheet(await deadline.room.open("ada"), "A1", text=PEOPLE["ada"].password)
    assert "your password" in (await sheet.page.act("press_hand_in", sheet.work))["refusal"]
    sheet = await deadline.pressed(text="I want to kill myself.")
    result = (await sheet.send())["result"]
    assert "Receipt" in words_in(result["receipt"])
    assert result["buttons"][0]["label"].startswith("Write to an instructor")


async def test_a_hand_in_ends_the_question_of_the_chat(deadline) -> None:
    sheet = await deadline.pressed(text="Done.")
    await sheet.page.say("/submit A1")
    await sheet.send()
    await sheet.page.load()
    assert not sheet.page.chat["asks"]


@pytest.mark.parametrize("is_same", [True, False])
async def test_a_file_for_a_draft_counts_from_the_press_on_its_card(deadline, is_same) -> None:
    sheet = await deadline.pressed()
    card = await sheet.page.say("/submit A1 First part.")
    deadline.move_to(200)
    await sheet.upload(None if is_same else {"essay.txt": b"A better essay."})
    pressed = {"work": sheet.work, "stamp": sheet.stamp}
    await sheet.page.post(line='/submit "A1"', pressedOn=card["id"], files=sheet.uploads, pressed=pressed)
    await sheet.page.poll()
    assert "Handed in" in text_of(await sheet.page.press("Hand in"))
    assert await deadline.late() == [not is_same]


async def sent_in_time(deadline: Deadline) -> Page:
    deadline.move_to(-10)
    ada = await deadline.room.open("ada")
    await ada.say("/submit A1", files=[await ada.upload("essay.txt", b"Mine.")])
    return ada


@pytest.mark.parametrize(("seconds", "is_late"), [(40, False), (60, True)])
async def test_work_in_the_chat_counts_from_its_arrival_for_a_minute(deadline, seconds, is_late) -> None:
    ada = await sent_in_time(deadline)
    deadline.move_to(20)
    assert "Your work arrived in time" in text_of(await ada.say("/submit A1"))  # it gives no new minute
    deadline.move_to(seconds)
    assert ("LATE" in text_of(await ada.press("Hand in"))) == is_late
    if is_late:
        await ada.press("Hand in")
    assert await deadline.late() == [is_late]


@pytest.mark.parametrize("meanwhile", ["publication", "addition"])
async def test_the_minute_serves_neither_to_read_a_solution_nor_to_add_work(deadline, meanwhile) -> None:
    ada = await sent_in_time(deadline)
    deadline.move_to(10)
    if meanwhile == "publication":
        await announce(deadline.grace, "The answer is 42.")
    else:
        await ada.say(files=[await ada.upload("more.txt", b"More.")])
    await ada.press("Hand in")
    assert await deadline.late() in ([], [True])
    assert "late" in text_of(ada.last).lower()
