"""A picture that graders cannot see is named before and after the hand-in, and makes no work late."""

import pytest

from tests.bot.files.photos import from_camera, photo
from tests.bot.web import handing_in
from tests.bot.web.client import text_of
from tests.bot.web.handing_in import send_photos
from tests.bot.web.room import handed_in
from tests.bot.web.sheets import Sheet, words_in

pytestmark = pytest.mark.slow

deadline = handing_in.deadline

SIZE = 900, 1200
TRUNCATED = photo(9, SIZE)[:3000]


async def checked(sheet: Sheet) -> dict:
    await sheet.upload()
    return (await sheet.page.act("check_work", {"work": sheet.work, "uploads": sheet.uploads}))["result"]


async def test_the_card_and_the_receipt_in_the_chat_name_a_truncated_photo(deadline) -> None:
    ada = await deadline.room.open("ada")
    assert "Photo 2 cannot be read" in text_of(await send_photos(ada, photo(1), TRUNCATED))
    receipt = await ada.press("Hand in")
    assert "Graders cannot see Photo 2" in text_of(receipt)
    assert receipt["kind"] != "saved"


async def test_without_the_truncated_photo_the_receipt_is_plain(deadline) -> None:
    ada = await deadline.room.open("ada")
    await send_photos(ada, photo(1), TRUNCATED)
    assert "cannot be read" not in text_of(await ada.say("remove photo 2"))
    assert (await ada.press("Hand in"))["kind"] == "saved"


async def test_only_damaged_pictures_are_named(deadline) -> None:
    whole = {
        "camera.jpg": from_camera(1),
        "mirrored.jpg": from_camera(2, orientation=2),
        "panorama.png": photo(3, (4000, 200), "PNG"),
        "renamed.jpg": photo(4, kind="WEBP"),
        "notes.txt": b"No picture",
    }
    damaged = {"cut.jpg": TRUNCATED, "cut.png": photo(5, SIZE, "PNG")[:900], "text.heic": b"No picture"}
    ada = await deadline.room.open("ada")
    assert (await checked(Sheet(ada, "A1", whole)))["unreadable"] == ""
    named = (await checked(Sheet(ada, "A1", whole | damaged)))["unreadable"]
    assert named.startswith("cut.jpg, cut.png, text.heic cannot be read")


@pytest.mark.parametrize("good_photos", [1, 2])
@pytest.mark.parametrize("is_removed", [False, True])
async def test_a_press_that_is_stopped_at_the_deadline_keeps_its_time(
    deadline, good_photos, is_removed
) -> None:
    good = {f"IMG_{number}.jpg": photo(number) for number in range(good_photos)}
    sheet = await deadline.pressed(files=good | {"IMG_9.jpg": TRUNCATED}, are_photos=True)
    deadline.move_to(60)
    assert (await checked(sheet))["unreadable"]
    assert (await sheet.send(onlyTime=True))["result"]["card"]
    assert await handed_in(deadline.room.classroom.client) == []

    deadline.move_to(3600)
    if is_removed:
        sheet.files = good
    await sheet.press()
    await sheet.upload()
    result = (await sheet.send())["result"]
    assert result["isIncomplete"] == ("Graders cannot see" in words_in(result["receipt"])) == (not is_removed)
    assert await deadline.late() == [False]


async def test_a_new_copy_after_the_deadline_does_not_cost_the_other_photos_their_time(deadline) -> None:
    good = {"IMG_1.jpg": photo(1)}
    sheet = await deadline.pressed(files=good | {"IMG_9.jpg": TRUNCATED}, are_photos=True)
    await sheet.upload()
    await sheet.send(onlyTime=True)
    deadline.move_to(3600)
    sheet.files = good | {"IMG_9.jpg": photo(9)}
    await sheet.press()
    await sheet.upload()
    assert "LATE" in words_in((await sheet.send())["result"]["card"])
    sheet.files = good
    await sheet.press()
    await sheet.upload()
    while not (await sheet.send())["result"]["receipt"]:
        assert "LATE" not in words_in(sheet.card)
    assert await deadline.late() == [False]


@pytest.mark.parametrize(("count", "left_out"), [(3, ""), (1, "Not in this attempt: photos.pdf")])
async def test_new_photos_take_the_place_of_the_earlier_pdf(deadline, count, left_out) -> None:
    ada = await deadline.room.open("ada")
    await send_photos(ada, photo(1), photo(2))
    await ada.press("Hand in")
    sheet = Sheet(ada, "A1", {f"IMG_{n}.jpg": photo(10 + n) for n in range(count)}, are_photos=True)
    assert words_in((await checked(sheet))["warnings"]).partition(". ")[0].removeprefix("Text ") == left_out


async def test_the_receipt_of_a_teammates_second_attempt_names_the_team_and_its_own_files(deadline) -> None:
    await deadline.grace.say("/setteams A1 ada linus")
    await deadline.grace.press("Confirm")
    for name, numbers in (("ada", (1, 2)), ("linus", (3, 4, 5))):
        page = await deadline.room.open(name)
        card = text_of(await send_photos(page, *map(photo, numbers)))
        receipt = text_of(await page.press("Hand in"))
    assert "replaces your team's attempt 1 (photos.pdf)" in card
    assert "Not in this attempt" not in card + receipt
    assert all(each in receipt for each in ("attempt 2", "Ada", "Linus", "photos.pdf"))
