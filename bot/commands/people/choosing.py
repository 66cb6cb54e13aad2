"""The people whom a form offers. A message does not store them, because a class can be large."""

from collections import Counter
from dataclasses import dataclass
from typing import Literal

from bot.arguments.people import user_label
from bot.chat import Chat
from bot.client import User
from bot.commands.people import router
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.messages import Role
from documents.language.name_order import by_family_name


@dataclass(frozen=True, slots=True)
class PeopleWanted:
    among: Literal["students", "everybody"]


@dataclass(frozen=True, slots=True)
class OfferedPerson:
    value: str
    label: str


@dataclass(frozen=True, slots=True)
class OfferedPeople:
    people: tuple[OfferedPerson, ...]


@router.query("people_to_choose", STAFF | ADMINISTRATORS)
async def people_to_choose(chat: Chat, request: PeopleWanted) -> OfferedPeople:
    users = sorted(await chat.lms.get_all(User), key=lambda user: by_family_name(user.name, user.username))
    if request.among == "students":
        users = [user for user in users if user.role == Role.STUDENT.value and not user.disabled]
    names = Counter(user.name for user in users)
    return OfferedPeople(
        tuple(
            OfferedPerson(each.username, user_label(each) if names[each.name] > 1 else each.name)
            for each in users
        )
    )
