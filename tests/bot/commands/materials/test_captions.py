"""Captions join their recording by upload and by sync, and share its fate. A transcript has the dialog."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from bot.client import LmsError, Material, NewMaterialVersion, NewWeekPublication, Scheduled
from bot.client.weeks import week_id
from bot.commands.materials.week_files import Addition, add_files
from bot.content.files.caption_names import captions_by_recording
from bot.settings.materials import content_of
from tests.bot.commands.chatting import Chat
from tests.bot.course_folder.syncing import check_export, request_id, synced
from tests.documents.sample_texts import DAMAGED, ZOOM

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
LATER = datetime(2090, 1, 1, tzinfo=UTC)
FOLDER = {"talk.mp4": "A film.", "talk.en.vtt": ZOOM}
ORDERS = [[["talk.mp4"], ["talk.vtt"]], [["talk.vtt"], ["talk.mp4"]], [["talk.vtt", "talk.mp4"]]]
MEETING = "GMT20270104-140000_Recording"
TEAMS = "Birds-20270104_140000-Meeting Recording"


def attached(chat: Chat, *names: str) -> tuple:
    return tuple(chat.attach(name, (ZOOM if name.endswith("vtt") else name).encode()) for name in names)


async def upload(chat: Chat, *names: str, **values: object) -> str:
    return str((await chat.run("upload", notify=False, file=attached(chat, *names), **values)).text)


async def files_of(chat: Chat, words: str = "") -> list[tuple[str, str | None]]:
    return [
        (each.file.name, each.captions and each.captions.name)
        for each in await chat.lms.get_all(Material, words=words)
    ]


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("recording", "captions", "joins"),
    [
        ("Talk.MP4", "talk.SRT", True),
        (f"{MEETING}_1920x1080.mp4", f"{MEETING}.transcript.vtt", True),
        (f"{MEETING}_avo_1280x720.mp4", f"{MEETING}.cc.vtt", True),
        (f"{MEETING}.m4a", f"{MEETING}.transcript (1).vtt", True),
        (f"{MEETING}.cutfile.2027_640x360.mp4", f"{MEETING}.cutfile.2027.transcript.vtt", True),
        (f"{MEETING}.cutfile.2027_640x360.mp4", f"{MEETING}.transcript.vtt", False),
        (f"{TEAMS}.mp4", f"{TEAMS}-en-US.vtt", True),
        (f"{TEAMS}.mp4", "Birds.vtt", True),
        (f"{TEAMS}.mp4", "Birds-20270111_140000-Meeting Recording.vtt", False),
        ("Birds [a1B2c3D4e5F].webm", "Birds [a1B2c3D4e5F].en-orig.vtt", True),
        ("lecture1.mp4", "lecture10.vtt", False),
        ("lecture 1.mp4", "lecture 1.2.vtt", False),
        ("lecture.mp4", "lecture-ii.vtt", False),
        ("lecture.pdf", "lecture.vtt", False),
    ],
)
def test_names_belong_together(recording: str, captions: str, joins: bool) -> None:
    assert captions_by_recording([recording, captions]) == ({recording: [captions]} if joins else {})


@pytest.mark.sweep
@pytest.mark.parametrize("messages", ORDERS)
async def test_either_file_may_come_first_and_both_are_withdrawn(chat: Chats, messages: list) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    for names in messages:
        await upload(grace, *names)
    assert await files_of(ada) == await files_of(ada, "herons") == [("talk.mp4", "talk.vtt")]
    (material,) = await ada.lms.get_all(Material)
    assert (await ada.lms.download(material.id, material.captions.sha256))[1] == ZOOM.encode()
    assert "at 1:10" in str((await ada.run("materials", which="herons")).text)
    await check_export(grace)
    await grace.run("withdrawmaterial", material=material.id)
    assert not await files_of(ada, "herons")
    with pytest.raises(LmsError):
        await ada.lms.download(material.id, material.captions.sha256)


@pytest.mark.sweep
@pytest.mark.parametrize("with_week", [False, True])
@pytest.mark.parametrize("messages", ORDERS)
async def test_captions_wait_with_their_recording(chat: Chats, messages: list, with_week: bool) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    for names in messages:
        if with_week:
            await grace.run("materials")  # for a new request id
            await add_files(grace, Addition(1, range(len(names))), attached(grace, *names))
        else:
            await upload(grace, *names, at=LATER if "talk.mp4" in names else None)
    (waiting,) = await grace.lms.get_all(Scheduled)
    assert (waiting.material.file.name, waiting.material.captions.name) == ("talk.mp4", "talk.vtt")
    assert not await files_of(ada)
    if with_week:
        await grace.lms.post(request_id(), NewWeekPublication(week_id=week_id(1), now=True))
        assert await files_of(ada, "herons") == [("talk.mp4", "talk.vtt")]
    else:
        assert waiting.at == LATER


@pytest.mark.parametrize("at", [None, LATER.replace(year=2089)])
async def test_an_earlier_recording_publishes_no_scheduled_captions(chat: Chats, at: datetime | None) -> None:
    grace = await chat("grace")
    await upload(grace, "talk.vtt", at=LATER)
    await upload(grace, "talk.mp4", at=at)
    assert not await files_of(await chat("ada"), "herons")
    assert ("talk.vtt", LATER) in [
        (each.material.file.name, each.at) for each in await grace.lms.get_all(Scheduled)
    ]


async def test_only_the_same_recording_keeps_its_captions(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await upload(grace, "talk.mp4", "talk.vtt")
    (old,) = await ada.lms.get_all(Material)
    await upload(grace, "talk.mp4", replaces=old.id, title="Birds")
    assert await files_of(ada, "herons") == [("talk.mp4", "talk.vtt")]
    assert "The old captions" in await upload(grace, "cut.mp4", replaces=old.id)
    assert (await files_of(ada), await files_of(ada, "herons")) == ([("cut.mp4", None)], [])
    with pytest.raises(LmsError):
        await ada.lms.download(old.id, old.captions.sha256)
    assert (await grace.lms.download(old.id, old.captions.sha256))[1] == ZOOM.encode()


async def test_each_layout_of_a_meeting_gets_its_transcript(chat: Chats) -> None:
    grace = await chat("grace")
    layouts, transcript = [f"{MEETING}.m4a", f"{MEETING}_640x360.mp4"], f"{MEETING}.transcript.vtt"
    await upload(grace, *layouts)
    assert "cc.vtt is left out" in await upload(grace, f"{MEETING}.cc.vtt", transcript)
    assert await files_of(grace) == [(layout, transcript) for layout in layouts]
    await check_export(grace)


async def test_a_colleague_adds_captions_but_no_file_of_somebody_else(chat: Chats) -> None:
    grace, colleague, ada = await chat("grace"), await chat("alan"), await chat("ada")
    await upload(grace, "talk.mp4")
    await upload(colleague, "talk.vtt")
    (material,) = await ada.lms.get_all(Material, words="herons")
    private = await ada.lms.upload("own.vtt", "text/vtt", b"My work.")
    for captions in (private, material.file):
        with pytest.raises(LmsError, check=lambda error: "captions" in error.violations):
            await grace.lms.post(
                request_id(),
                NewMaterialVersion(
                    material_id=material.id, material=replace(content_of(material), captions=captions)
                ),
            )


@pytest.mark.sweep
@pytest.mark.parametrize("first", [["talk.mp4"], ["talk.en.vtt"], list(FOLDER)])
async def test_a_sync_adds_changes_and_removes_captions(chat: Chats, first: list[str]) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await synced(grace, {name: FOLDER[name] for name in first})
    await synced(grace, FOLDER, "publish talk.mp4")
    assert await files_of(ada) == await files_of(ada, "herons") == [("talk.mp4", "talk.en.vtt")]
    await check_export(grace)
    assert "line 9 of the captions" in await synced(grace, FOLDER | {"talk.en.vtt": DAMAGED.format("2")})
    assert await files_of(ada, "three")
    assert "without its captions" in await synced(grace, {"talk.mp4": "A film."})
    assert await files_of(ada) == [("talk.mp4", None)]


@pytest.mark.parametrize("is_synced_first", [False, True])
async def test_synced_captions_never_replace_an_uploaded_recording(
    chat: Chats, is_synced_first: bool
) -> None:
    grace, corrected = await chat("grace"), {"talk.en.vtt": ZOOM.replace("Herons", "Egrets")}
    if is_synced_first:
        await synced(grace, {"talk.en.vtt": ZOOM})
    await upload(grace, "talk.mp4", title="Birds")
    await synced(grace, corrected, *([] if is_synced_first else ["same talk.en.vtt"]))
    assert await files_of(grace) == await files_of(grace, "egrets") == [("talk.mp4", "talk.en.vtt")]
    assert (await grace.lms.get(Material, "M1")).title == "Birds"
    await grace.run("withdrawmaterial", material="M1", captions=True)
    await synced(grace, corrected)
    assert await files_of(grace) == [("talk.mp4", None)]


async def test_an_uploaded_recording_stays_when_its_captions_leave_the_folder(chat: Chats) -> None:
    grace, notes = await chat("grace"), {"notes.md": "Birds sing."}
    await upload(grace, "talk.mp4")
    await synced(grace, notes | {"talk.en.vtt": ZOOM}, "same talk.en.vtt")
    await synced(grace, notes, withdraw=True)
    assert ("talk.mp4", None) in await files_of(await chat("ada"))
    await synced(grace, notes | {"talk.en.vtt": ZOOM})
    assert ("talk.mp4", "talk.en.vtt") in await files_of(grace)


async def test_a_sync_keeps_captions_from_the_chat_until_the_recording_changes(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, {"talk.mp4": "A film."})
    await upload(grace, "talk.vtt")
    await synced(grace, {"talk.mp4": "A film."})
    assert await files_of(grace) == [("talk.mp4", "talk.vtt")]
    await synced(grace, {"talk.mp4": "A shorter film."})
    assert await files_of(grace) == [("talk.mp4", None)]


@pytest.mark.parametrize(
    ("course", "answers"),
    [
        ("", ["private talk.mp4"]),
        ('ignore = ["talk.mp4"]', []),
        ('[[material]]\nfile = "talk.mp4"\nopens = "2090-01-01 09:00"', []),
    ],
)
async def test_a_sync_publishes_no_captions_of_a_hidden_recording(
    chat: Chats, course: str, answers: list
) -> None:
    await synced(await chat("grace"), FOLDER | {"course.toml": f"start = 2020-01-06\n{course}"}, *answers)
    assert not await files_of(await chat("ada"))


@pytest.mark.sweep
@pytest.mark.parametrize("messages", [*ORDERS, [["talk.mp4", "talk.vtt", "notes.txt"]]])
async def test_captions_in_a_code_page_are_decoded_with_one_remark(chat: Chats, messages: list) -> None:
    grace, replies = await chat("grace"), []
    captions = "WEBVTT\n\n00:01.000 --> 00:02.000\nСерая цапля ловит рыбу на мелководье\n".encode("cp1251")
    for names in messages:
        files = tuple(grace.attach(name, captions if name == "talk.vtt" else name.encode()) for name in names)
        if card := await grace.preview("upload")({"file": files}):
            replies.append(card.text.plain)
        replies.append(str((await grace.run("upload", file=files)).text))
    assert "".join(replies).count("I guessed Windows-1251") == 1
    assert await files_of(await chat("ada"), "цапля") == [("talk.mp4", "talk.vtt")]
