"""The Thread that the client makes of a lone Query equals the one that the nodes send."""

import re
from dataclasses import fields, replace
from datetime import timedelta

from bot.client import (
    Answer,
    LmsClient,
    NewReply,
    NewResolution,
    NewStaffMessage,
    NewThread,
    Rating,
    Recipient,
    Thread,
    ThreadAudience,
    ThreadSelection,
)
from bot.client.private_threads import thread_of
from tests.query_client import Queries

THREAD_UNKNOWN, POST_UNKNOWN = (re.findall(r"`(\w+)`", part) for part in Thread.__doc__.split("- of ")[1:])
"""The fields that the docstring of Thread says are not set."""


def with_defaults(value, names):
    return replace(value, **{each.name: each.default for each in fields(value) if each.name in names})


def known_part(thread: Thread) -> Thread:
    posts = tuple(with_defaults(each, POST_UNKNOWN) for each in thread.posts)
    staff_reply = thread.staff_reply and posts[thread.staff_reply.number]
    return replace(with_defaults(thread, THREAD_UNKNOWN), posts=posts, staff_reply=staff_reply)


async def assert_same_thread(lms: LmsClient, thread_id: str) -> None:
    whole = await lms.get(Thread, thread_id)
    assert thread_of(await Queries(lms).query(thread_id)) == known_part(whole)
    (listed,) = await lms.threads(2, ThreadSelection.WITH_TUTOR)
    assert known_part(listed).posts == known_part(whole).posts


async def test_a_question_that_passes_from_the_tutor_to_the_staff(chat, classroom, clock) -> None:
    classroom.set_tutor(lambda *_: Answer(text="Of old.", by_tutor=True, model="small"))
    ada, grace = await chat("ada"), await chat("grace")
    await ada.run("ask", to=Recipient.TUTOR, question="Why do clocks drift?")
    await assert_same_thread(ada.lms, "Q1")
    await ada.run("rate", question="Q1", rating=Rating.WRONG)
    await ada.run("followup", question="Q1", text="")
    await ada.run("followup", question="Q1", text="Look.", files=(ada.attach("a.txt", b"Tick"),))
    await grace.run("correct", question="Q1", text="Heat.", files=(grace.attach("b.txt", b"Tock"),))
    clock.pass_by(timedelta(minutes=1))
    await ada.run("followup", question="Q1", text="And cold?")
    for each in (ada, grace):
        await assert_same_thread(each.lms, "Q1")
    texts = [post.text for post in (await ada.lms.tutor_turn("Q1")).posts]
    assert texts == ["Why do clocks drift?", "Of old.", "", "Look.", "Heat.", "And cold?"]


async def test_a_personal_message_that_is_withdrawn(chat) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await ada.lms.post("the-message", NewThread(text="I am ill.", audience=ThreadAudience.INSTRUCTORS))
    await ada.lms.post("the-withdrawal", NewResolution(query_id="Q1"))
    for each in (ada, grace):
        await assert_same_thread(each.lms, "Q1")


async def test_a_message_of_the_staff_with_a_reply(chat) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await grace.lms.post("the-message", NewStaffMessage(usernames=["ada"], text="Are you well?"))
    await ada.lms.post("the-reply", NewReply(thread_id="Q1", text="Yes."))
    for each in (ada, grace):
        await assert_same_thread(each.lms, "Q1")


async def test_a_question_to_the_staff_under_the_students_name(chat) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await ada.lms.post("the-question", NewThread(text="Why?", audience=ThreadAudience.STAFF, named=True))
    await ada.lms.post("the-reply", NewReply(thread_id="Q1", text="And how?"))
    for each in (ada, grace):
        await assert_same_thread(each.lms, "Q1")
