"""Publishes and closes a quiz in the chat."""

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime, timedelta

from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat

Chats = Callable[[str], Awaitable[Chat]]
QUESTIONS = """Who elects a leader?
- the client
* a majority
How many of 5 servers can fail?
= 2"""
CLOSES = datetime(2026, 11, 3, 14, 0, tzinfo=UTC)


async def publish(chat: Chats, **values: object) -> Reply:
    grace = await chat("grace")
    return await grace.run("newquiz", **{"title": "Raft", "closes": CLOSES, "questions": QUESTIONS, **values})


async def said(course, script):
    return "\n".join(each.text.plain for each in await course.play(script))


def lms(course, username):
    return course.classroom.client.as_user(course.classroom.open_session(username))


def close(course):
    course.clock.pass_by(timedelta(minutes=5))
    course.classroom.run_scheduled()
