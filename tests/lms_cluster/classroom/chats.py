"""Saves a chat's settings."""

from typing import Any

from tests.lms_cluster.course import Course, token

KEY = token("the bot")


def save(course: Course, session: str, service: str = "telegram", **record: Any) -> None:
    chat = {"token_sha256": token(session), "key_sha256": KEY, "record": {"service": service, **record}}
    course.accepted("", save_chats={"chats": [chat]})
