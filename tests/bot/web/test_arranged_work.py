"""What the grader gets after a student has sent many photos, arranged them, or corrected a hand-in."""

import os
from io import BytesIO

import pytest
import pytest_asyncio
from PIL import Image, ImageOps

from bot.client import LmsClient, Submission
from bot.content.files import photos
from protos.limits import CHUNK_BYTES
from storage.state import blobs
from tests.bot.files.photos import PLACE, from_camera, large_photo, pages_of, photo
from tests.bot.web.client import Page, Refused, buttons_of, text_of
from tests.bot.web.handing_in import send_photos
from tests.bot.web.room import Room, handed_in

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def ada(room: Room) -> Page:
    grace = await room.open("grace")
    await grace.say('/newassignment Essay 10 "2037-11-06 18:00" rubric="lemma:4, proof:6" Prove it.')
    await grace.press("Confirm")
    return await room.open("ada")


async def act(page: Page, name: str, at: int, **data: object) -> None:
    """Sends it twice, as after a lost response."""
    (sheet,) = (each for each in page.last["blocks"] if each["kind"] == "Sheet")
    for _time in range(2):
        outcome = await page.act(
            name, {"draft": sheet["draft"], "file": sheet["work"]["files"][at]["key"], **data}
        )
        assert "refusal" not in outcome
    await page.load()


async def hand_in(room: Room, page: Page) -> tuple[str, list[bytes]]:
    assert "Receipt" in text_of(await page.press("Hand in"))
    return (await handed_in(room.classroom.client))[-1]


async def test_fifty_photos_keep_their_order_and_one_more_is_not_dropped(room: Room, ada: Page) -> None:
    await send_photos(ada, *map(photo, range(50, 20, -1)))
    await send_photos(ada, *map(photo, range(21)))
    assert "51 photos; the limit is 50" in text_of(await ada.press("Hand in"))
    await ada.say("remove the first photo")
    _text, (pdf,) = await hand_in(room, ada)
    assert pages_of(pdf) == [(number, 0) for number in (*range(49, 20, -1), *range(21))]


@pytest.mark.parametrize("count", [10, 11])
async def test_named_pictures_become_a_pdf_only_if_they_are_too_many(
    room: Room, ada: Page, count: int
) -> None:
    await ada.say("/submit Essay", files=[await ada.upload(f"IMG_{n}.jpg", photo(n)) for n in range(count)])
    _text, files = await hand_in(room, ada)
    assert files == [*map(photo, range(10))] if count == 10 else len(pages_of(*files)) == 11


async def test_heic_and_huge_photos_become_upright_jpegs(room: Room, ada: Page) -> None:
    from pillow_heif import register_heif_opener  # noqa: PLC0415

    register_heif_opener()
    (sideways := Image.Exif())[0x0112] = 6
    await ada.say(
        "/submit Essay",
        files=[await ada.upload("IMG_1.HEIC", photo(1, (128, 96), "HEIF", exif=sideways.tobytes()))],
    )
    assert Image.open(BytesIO(*(await hand_in(room, ada))[1]), formats=["JPEG"]).size == (96, 128)
    assert "IMG_1.jpg" in text_of(ada.last)
    Image.frombytes("L", (9000, 6000), os.urandom(9000 * 6000)).save(huge := BytesIO(), "JPEG", exif=sideways)
    assert huge.tell() > 20 * 2**20
    await send_photos(ada, huge.getvalue())
    _text, (jpeg,) = await hand_in(room, ada)
    assert (Image.open(BytesIO(jpeg)).size, len(jpeg) < 2_000_000) == ((1707, 2560), True)


async def test_a_line_about_the_files_is_not_handed_in(room: Room, ada: Page) -> None:
    await ada.say(
        "/submit Essay", files=[await ada.upload(f"{each}.txt", each.encode()) for each in "abcdef"]
    )
    for line in ("Please remove A.txt", "move 4 to 1", "c.txt löschen", "put b.txt last", "move f.txt up"):
        assert (await ada.say(line))["kind"] != "refusal"
    for line in ("remove z.txt", "delete file 9", "remove 0", "rotate 1"):
        assert (await ada.say(line))["kind"] == "refusal"
    await ada.say(answer := "Remove the leader from the cluster.")
    assert await hand_in(room, ada) == (answer, [b"e", b"f", b"d", b"b"])


async def test_another_device_has_the_arrangement_and_an_earlier_button_does_not_hand_it_in(
    room: Room, ada: Page
) -> None:
    card = await send_photos(ada, *map(photo, (1, 2, 3, 4)))
    await act(ada, "rotate_file", 1, turns=3)
    await ada.post(press=buttons_of(card)[0]["data"], pressedOn=card["id"], blocks=True)
    await ada.shows("may differ from what you saw")
    phone = await room.open("ada")
    await act(phone, "move_file", 2, place=0)
    await act(ada, "remove_file", 0)
    _text, (pdf,) = await hand_in(room, ada)
    assert pages_of(pdf) == [(3, 0), (2, 270), (4, 0)]


async def test_only_its_author_sees_a_draft(room: Room, ada: Page) -> None:
    (work,) = (each["work"] for each in (await send_photos(ada, photo(1)))["blocks"] if "work" in each)
    for path, body in (
        ("item", {"item": f"draft-{work['version']}"}),
        ("content", {"draftFile": work["files"][0]["key"]}),
    ):
        await ada.request("POST", f"api/view/{path}", json=body)
        for username in ("linus", "grace"):
            with pytest.raises(Refused, match="404"):
                await (await room.open(username)).request("POST", f"api/view/{path}", json=body)


async def test_a_new_attempt_begins_with_the_pages_and_marks_of_the_last(room: Room, ada: Page) -> None:
    await ada.say("/submit Essay See the photos.", files=[await ada.upload(name, b"old") for name in "ab"])
    await send_photos(ada, *map(photo, (1, 2, 3)))
    await act(ada, "rotate_file", 2, turns=1)
    await act(ada, "mark_pages", 4, answers=[{"criterion": "proof", "page": 1}])
    await hand_in(room, ada)
    await ada.say("/submit Essay", files=[await ada.upload("b", b"new")], blocks=True)
    await ada.press("Add my last attempt")
    await ada.say("remove page 2")
    await send_photos(ada, photo(9))
    text, (kept, pdf, corrected) = await hand_in(room, ada)
    assert (text, kept, corrected) == ("See the photos.", b"old", b"new")
    assert pages_of(pdf) == [(1, 90), (3, 0), (9, 0)]
    work = await room.classroom.client.as_user(room.classroom.open_session("grace")).get(Submission, "S2")
    assert [(each.criterion, each.place.sha256, each.place.page) for each in work.answer_places] == [
        ("proof", work.files[1].sha256, 2)
    ]


@pytest.mark.parametrize(
    "line",
    [
        "my submission is incomplete",
        "ich habe die falsche Datei abgegeben",
        "I forgot a page",
    ],
)
async def test_a_student_who_says_that_the_work_is_wrong_is_led_to_it(
    room: Room, ada: Page, line: str
) -> None:
    await send_photos(ada, photo(1), photo(2))
    await hand_in(room, ada)
    for question in ("I forgot how to open a file", "why is my file path wrong?"):
        assert "Correct Essay" not in str(buttons_of(await ada.say(question)))
    (correct,) = (each for each in buttons_of(await ada.say(line)) if each["label"] == "Correct Essay")
    await ada.post(press=correct["data"], blocks=True)
    await ada.poll()
    assert "2 photos" in text_of(await ada.press("Start from my last attempt"))


async def test_a_photo_is_converted_once(room: Room, ada: Page, monkeypatch) -> None:
    convert, converted = photos._converted, []
    monkeypatch.setattr(photos, "_converted", lambda content: converted.append(1) or convert(content))
    first, second = (photo(number, kind="PNG") for number in (1, 2))
    await send_photos(ada, first, second)
    await hand_in(room, ada)
    await send_photos(ada, second, first)
    _text, (pdf,) = await hand_in(room, ada)
    assert (pages_of(pdf), len(converted)) == ([(2, 0), (1, 0)], 2)


@pytest.mark.filterwarnings("ignore:.*malformed MPO")
@pytest.mark.parametrize("progressive", [False, True])
async def test_a_photo_loses_its_location_and_keeps_its_pixels(room: Room, ada: Page, progressive) -> None:
    sent = [from_camera(n, orientation=each, progressive=progressive) for n, each in enumerate((6, 1, 3, 8))]
    await send_photos(ada, *sent)
    await act(ada, "rotate_file", 3, turns=2)
    _text, (pdf,) = await hand_in(room, ada)
    assert PLACE not in pdf
    assert pages_of(pdf) == [(0, 90), (1, 0), (2, 180), (3, 90)]
    assert all(photo(number, progressive=progressive) in pdf for number in range(4))
    await send_photos(ada, sent[0])
    _text, (jpeg,) = await hand_in(room, ada)
    assert PLACE not in jpeg
    shown, original = (ImageOps.exif_transpose(Image.open(BytesIO(each))) for each in (jpeg, sent[0]))
    assert (shown.size, shown.tobytes()) == ((80, 60), original.tobytes())


@pytest.mark.filterwarnings("ignore:.*malformed MPO")
async def test_a_panorama_stays_a_file_and_loses_its_location(room: Room, ada: Page) -> None:
    await send_photos(ada, from_camera(1, (3000, 100), orientation=1))
    _text, (jpeg,) = await hand_in(room, ada)
    assert jpeg == photo(1, (3000, 100))


async def test_a_mirrored_photo_is_converted_and_an_incomplete_one_stays_a_file(
    room: Room, ada: Page
) -> None:
    incomplete = photo(3)[:-30]
    await send_photos(ada, from_camera(1, orientation=5), from_camera(2), incomplete)
    _text, (pdf, kept) = await hand_in(room, ada)
    assert (pages_of(pdf), PLACE in pdf, kept) == ([(1, 0), (2, 90)], False, incomplete)


async def test_the_photos_of_a_draft_are_not_stored_again_for_the_pdf(
    room: Room, ada: Page, monkeypatch
) -> None:
    await send_photos(ada, large_photo(1), large_photo(2))
    stored, put_chunk = [], blobs.put_chunk
    monkeypatch.setattr(blobs, "put_chunk", lambda data: stored.append(len(data)) or put_chunk(data))
    _text, (pdf,) = await hand_in(room, ada)
    assert [rotation for _number, rotation in pages_of(pdf)] == [90, 90]
    assert len(pdf) > 19 * CHUNK_BYTES
    assert len(stored) == 5  # the header, and the first and the last chunk of each photo


async def test_photos_are_reduced_until_the_pdf_is_within_the_limit(
    room: Room, ada: Page, monkeypatch
) -> None:
    sent = [large_photo(seed) for seed in range(3)]
    await send_photos(ada, *sent)
    limit = sum(map(len, sent)) + 3 * CHUNK_BYTES

    async def file_bytes_max(*_role) -> int:
        return limit

    monkeypatch.setattr(LmsClient, "file_bytes_max", file_bytes_max)
    _text, (pdf,) = await hand_in(room, ada)
    assert len(pdf) <= limit
    assert {rotation for _number, rotation in pages_of(pdf)} == {0, 90}  # a converted page is upright


@pytest.mark.filterwarnings("ignore:.*malformed MPO")
async def test_photos_that_were_stored_unchanged_are_joined(room: Room, ada: Page, monkeypatch) -> None:
    """0.8.0 has stored small photos as they came."""

    async def unchanged(file, content):
        return file.media_type, content

    monkeypatch.setattr("bot.state.attempts.reduced", unchanged)
    await send_photos(ada, from_camera(1), from_camera(2))
    _text, (pdf,) = await hand_in(room, ada)
    assert [number for number, _rotation in pages_of(pdf)] == [1, 2]
    assert PLACE not in pdf
