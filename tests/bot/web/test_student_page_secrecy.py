"""A student's page, their card in the chat, the table of students and its export link no pseudonym."""

import json
from uuid import uuid4

import pytest

from bot.client import ListSlice, NewPostDeletion, NewPostReport, NewReply, NewThreadMark, Thread
from bot.core.previews.effects import collecting_previews
from tests.bot.web.client import Page, buttons_of, text_of
from tests.bot.web.documents import Course
from tests.bot.web.panels import result
from tests.bot.web.room import Room
from tests.bot.web.student_table import exported, open_assistant, table

pytestmark = pytest.mark.slow


async def seen_of_ada(staff: Page) -> list[object]:
    card = await staff.say("/progress ada")
    students = await table(staff)
    return [
        await result(staff, "progress", item="ada"),
        text_of(card),
        buttons_of(card),
        students,
        await exported(staff, students["actions"]),
    ]


async def threads_on_page(staff: Page, student: str) -> set[str]:
    """Returns their titles, which the chat has too."""
    groups = (await result(staff, "progress", item=student))["groups"]
    titles = {row["title"] for group in groups if "Threads" in group["heading"] for row in group["rows"]}
    in_chat = text_of(await staff.say(f"/progress {student}")).partition("Threads under their name")[2]
    assert {line[2:].split(" · ")[0] for line in in_chat.strip().splitlines()} == titles
    return titles


async def test_nothing_that_a_student_does_under_a_pseudonym_changes_what_staff_see_of_them(
    room: Room,
) -> None:
    course = Course(room.classroom.client)
    await course.assign()
    grace, ada, linus = [await room.open(name) for name in ("grace", "ada", "linus")]
    tom, as_ada, as_grace = await open_assistant(room), await course.of("ada"), await course.of("grace")
    await result(linus, "start_thread", text="By Linus.", audience="class", named=True)
    await result(ada, "start_thread", text="By Ada.", audience="class", named=True)
    before = [await seen_of_ada(staff) for staff in (grace, tom)]
    assert all("By Ada." in json.dumps(seen) for seen in before)

    await result(ada, "start_thread", text="To the class.", audience="class", named=False)
    await result(ada, "start_thread", text="To the staff.", audience="staff", named=False)
    await ada.say("/ask What is a quorum?")
    await as_ada.post(uuid4().hex, NewThreadMark(thread_id="Q1", follow=True))
    await as_ada.post(uuid4().hex, NewReply(thread_id="Q1", text="A reply.", named=False))
    await as_ada.post(uuid4().hex, NewPostReport(thread_id="Q1", post=0, reason="Rude."))
    await as_grace.post(uuid4().hex, NewReply(thread_id="Q3", text="Only for you.", private=True))
    entry = NewReply(thread_id="Q3", text="For the FAQ.", endorse=True)
    with collecting_previews() as previews:
        await as_grace.previewing.post(uuid4().hex, entry)
    await as_grace.agreed_to(previews[0].digest).post(uuid4().hex, entry)
    await as_grace.post(uuid4().hex, NewReply(thread_id="Q4", text="An answer."))
    await as_ada.post(uuid4().hex, NewReply(thread_id="Q4", text="Thank you."))

    assert [await seen_of_ada(staff) for staff in (grace, tom)] == before
    assert (await as_grace.get_part(Thread, ListSlice(0, 10), student="ada")).total == 1


async def test_a_page_has_the_named_threads_that_its_reader_may_read(room: Room) -> None:
    course = Course(room.classroom.client)
    grace, ada, linus = [await room.open(name) for name in ("grace", "ada", "linus")]
    tom, as_ada = await open_assistant(room), await course.of("ada")
    await result(linus, "start_thread", text="Anonymous.", audience="class", named=False)
    await as_ada.post(uuid4().hex, NewReply(thread_id="Q1", text="A named reply.", named=True))
    await result(ada, "start_thread", text="To the staff.", audience="staff", named=True)
    before = await seen_of_ada(tom)

    await result(ada, "start_thread", text="I am ill.", audience="instructors")
    await grace.say("/message ada,edsger Please see me.")
    await grace.press("Send")
    assert (await grace.say("/extratime ada 1.5"))["kind"] == "saved"

    assert await seen_of_ada(tom) == before
    assert await threads_on_page(tom, "ada") == {"Anonymous.", "To the staff."}
    assert await threads_on_page(grace, "ada") == {
        "Anonymous.",
        "To the staff.",
        "I am ill.",
        "Please see me.",
    }
    assert await threads_on_page(grace, "linus") == set()
    assert "refusal" in await linus.act("progress", {"item": "ada"})
    assert (await (await course.of("linus")).get_part(Thread, ListSlice(0, 10), student="ada")).total == 0
    await as_ada.post(uuid4().hex, NewPostDeletion(thread_id="Q1"))
    assert await threads_on_page(tom, "ada") == {"To the staff."}
