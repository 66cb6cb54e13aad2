"""Chooses the overview for a role, and says which replies count as a look at something new."""

from __future__ import annotations

from collections.abc import Mapping

from bot.chat import Chat
from bot.commands.overview.for_staff import StaffOverview
from bot.commands.overview.for_students import StudentOverview
from bot.core.messages import Role
from bot.core.overview import Overview

_ITEM_ARGS = {
    "announcements": "announcement",
    "grades": "assignment",
    "materials": "which",
    "questions": "question",
}
_SUBJECT_CHARACTERS_MAX = 12


def begin(chat: Chat) -> Overview:
    return StudentOverview() if chat.role is Role.STUDENT else StaffOverview()


def subject(command: str, words: Mapping[str, str]) -> str:
    """The data of the button that shows the same. A list of questions shows no answer."""
    if command not in _ITEM_ARGS:
        return ""
    item = words.get(_ITEM_ARGS[command], "").upper()
    if item[1:].isdecimal() and len(item) <= _SUBJECT_CHARACTERS_MAX:
        return f"{command}:{item}"
    return "" if item or command == "questions" else command
