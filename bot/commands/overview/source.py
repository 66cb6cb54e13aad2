"""Chooses the overview for a role, and says which replies count as a look at something new."""

from collections.abc import Mapping

from bot.chat import Chat
from bot.client import Announcement, Event, Material, Thread, Week
from bot.commands.overview.for_staff import StaffOverview
from bot.commands.overview.for_students import ABOUT_THREADS, StudentOverview, look_key
from bot.core.declarations.overview import TOPICS, Overview
from bot.core.messages import Role
from protos.rules.topics import TOPIC_OF_EVENT

ITEM_ARGS = {
    "announcements": "announcement",
    "grades": "assignment",
    "materials": "which",
    "questions": "question",
}
_SUBJECT_CHARACTERS_MAX = 12


def begin(chat: Chat) -> Overview:
    return StudentOverview() if chat.role is Role.STUDENT else StaffOverview()


def topics(event: Event) -> tuple[str, ...]:
    if not event.kind or isinstance(event.item, Announcement):
        return ()
    if event.kind in ABOUT_THREADS or isinstance(event.item, Thread):
        return ("questions",)
    if isinstance(event.item, Week):
        return ("materials", "work")
    if isinstance(event.item, Material):
        return ("materials",)
    is_about_work = TOPIC_OF_EVENT.get(event.kind) in {"assignments", "grades", "reminders", "submissions"}
    return ("work",) if is_about_work else TOPICS


def subject(command: str, words: Mapping[str, str]) -> str:
    """Returns the key of ChatState.looked_at for this call. A list of questions shows no answer."""
    if command not in ITEM_ARGS:
        return ""
    item = words.get(ITEM_ARGS[command], "").upper()
    if item[1:].isdecimal() and len(item) <= _SUBJECT_CHARACTERS_MAX:
        return look_key(command, item)
    return "" if item or command == "questions" else command
