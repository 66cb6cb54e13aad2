"""The search in the chat, and what its buttons open."""

import pytest

from bot.client import ListSlice, NewMaterial, NewReply, NewThread, SearchHit, ThreadAudience
from bot.core.bad_values import BadValue
from bot.core.call_options import long_work
from bot.core.messages import Reply
from bot.replies.spots import AT
from tests.bot.commands.chatting import Chat, labels
from tests.bot.web.documents import Course
from tests.lms_cluster.course_files import pdf
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio]

SLIDES = pdf(["Count the ducks."], ["The heron nests in reeds."], ["A heron eats fish."])
_ID_ARGS = {"materials": "which", "assignments": "assignment", "questions": "question"}


async def opened(chat: Chat, hits: Reply, row: int) -> Reply:
    command, item_id, option = hits.buttons[row][0].data.split(":")
    spot = chat.command(command).arg("at").parse(option.removeprefix("at="))
    return await chat.run(command, at=spot, **{_ID_ARGS[command]: item_id})


async def test_stored_sheets_are_indexed_and_a_hit_opens_with_its_page(classroom, chat) -> None:
    course, ada = Course(classroom.client), await chat("ada")
    with long_work(classroom.client) as patient:
        await Course(patient).publish("birds.pdf", SLIDES, "Birds")
    await course.assign(files={"broken.pdf": b"%PDF", "a.md": "Wade. <!-- heron -->", "sheet.pdf": SLIDES})
    classroom.start_indexing_sheets()

    async def is_indexed() -> bool:
        return (await ada.lms.get_part(SearchHit, ListSlice(0, 1), words="reeds")).total == 2

    await eventually(is_indexed)
    hits = await ada.run("materials", which="herons")
    assert labels(hits) == ["Birds", "Sorting", "Birds, page 3", "Sorting, page 3"]
    assert "Sorting · Assignment · sheet.pdf · page 2\nThe heron nests in reeds." in hits.text.plain
    for row, name, address in ((0, "birds.pdf", "materials/M1/p2"), (3, "sheet.pdf", "assignments/A1/f3p3")):
        reply = await opened(ada, hits, row)
        assert ([file.name for file in reply.files], reply.place.address) == ([name, "page.jpg"], address)
    assert classroom.kinds["index_sheet"] == 3


async def test_a_hit_in_a_long_text_or_thread_opens_the_part_that_has_it(client, chat) -> None:
    course, ada = Course(client), await chat("ada")
    filler = "".join(f"Pond number {number} has many ducks.\n\n" for number in range(200))
    await course.publish("birds.md", f"{filler}The heron nests in reeds.\n\n{filler}", "Birds")
    grace = await course.of("grace")
    thread = (
        await grace.post(
            "the-thread", NewThread(text="Which birds have you seen?", audience=ThreadAudience.CLASS)
        )
    ).item
    for number in range(20):
        text = "The heron nests here." if number == 9 else f"Duck {number}."
        await grace.post(f"the-reply-{number}", NewReply(thread_id=thread, text=text))
    hits = await ada.run("materials", which="heron")
    for row in (0, 1):
        assert "The heron nests" in (await opened(ada, hits, row)).text.plain


async def test_a_hit_in_a_recording_opens_at_its_second(chat) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    cues = b"WEBVTT\n\n00:00.000 --> 00:05.000\nWelcome.\n\n01:10.000 --> 01:15.000\nA heron wades.\n"
    video = await grace.lms.upload("birds.mp4", "video/mp4", b"A video.")
    captions = await grace.lms.upload("birds.vtt", "text/vtt", cues)
    await grace.lms.post("recording", NewMaterial(title="Birds", file=video, captions=captions))
    hits = await ada.run("materials", which="heron")
    reply = await opened(ada, hits, 0)
    assert reply.place.address == "materials/M1/t70"
    for shown in (hits, reply):
        assert "at 1:10\nA heron wades." in shown.text.plain


async def test_a_title_opens_its_material(client, chat) -> None:
    course, ada = Course(client), await chat("ada")
    await course.publish("ponds.md", "A heron wades.", "Ponds")
    await course.publish("heron.md", "It is grey.", "Heron")
    reply = await ada.run("materials", which="heron")
    assert (reply.place.address, reply.buttons[-1][0].data) == ("materials/M2", "materials:page=1:heron")
    assert labels(await ada.run("materials", which="heron", page=1)) == ["Heron", "Ponds"]


async def test_an_invalid_spot_is_refused() -> None:
    for word in ("", "p0", "f0", "s1000", "p1t1", "p٣", "x"):
        with pytest.raises(BadValue, match="search again"):
            AT.parse(word)
