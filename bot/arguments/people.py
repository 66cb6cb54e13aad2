"""Arguments for people, and users by their user names. `name_lookup` has replaced typed names before."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Literal

from bot import arguments
from bot.chat import Chat
from bot.client import LmsClient, RosterRow, User
from bot.core import phrases
from bot.core.bad_values import BadValue, too_many_words
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.inputs import Column, Kind
from bot.core.declarations.naming import People
from bot.core.errors import ignoring
from bot.core.i18n import N_, AnyText, _, ngettext
from bot.core.messages import Role
from documents.language.person_names import closest_person
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX


def person_name(words: str) -> str:
    """A user name, or words of a name, which lead to suggestions. Raises BadValue."""
    return arguments.bounded(DISPLAY_NAME_CHARACTERS_MAX)(words).lower()


STUDENT = PeopleArg(
    "student",
    N_("Which student? Only instructors can choose: a user name, or a name."),
    parse=person_name,
    required=False,
    rest=True,
    people=People("students", harmless=True),
)
"""The student whose work an instructor wants to see. Students see their own."""


def people_column(label: AnyText, among: Literal["students", "everybody"]) -> Column:
    return Column(label, Kind.SEVERAL, arguments.username, people=among, is_unique=True)


def user_label(user: User | RosterRow) -> str:
    """Returns "Ada Lovelace (ada)"."""
    return phrases.name_and_username(user.display_name, user.username)


async def named_users(lms: LmsClient, usernames: Collection[str]) -> dict[str, User]:
    """Existing users, by user name; also students of past terms, whom lists leave out."""
    listed = await lms.get_for(User, usernames, with_left=True)
    return {user.username: user for user in listed if user.username in usernames}


async def find_user(lms: LmsClient, username: str) -> User | None:
    with ignoring("NOT_FOUND"):
        return await lms.get(User, username)
    return None


async def require_user(chat: Chat, username: str) -> User:
    """Raises BadValue if there is no such user, and LmsError."""
    if user := await find_user(chat.lms, username):
        return user
    raise BadValue(unknown_users([username]))


USER = PeopleArg(
    "username",
    N_("Which user?"),
    parse=arguments.username,
    check=require_user,
    people=People("everybody", all_terms=True),
)


async def student_names(lms: LmsClient, wanted: Collection[str] = ()) -> dict[str, str]:
    """Names by user name. If all of `wanted` are user names of students, only these are read."""
    names = names_of_students(await lms.get_for(User, wanted))
    if not wanted or not names.keys() >= set(wanted):
        names = names_of_students(await lms.get_all(User))
    return names


def names_of_students(users: Iterable[User]) -> dict[str, str]:
    return {user.username: user.name for user in users if user.role == Role.STUDENT.value}


def unknown_student(names: Mapping[str, str], words: str) -> BadValue:
    """The error. It suggests the person whose user name or name is most like `words`, or is among them."""
    typed = phrases.shorten(words)
    meant = closest_person(words, names)
    if meant is None:
        return BadValue(_("There is no student {username}.", username=typed))
    return BadValue(_("There is no student {username}. Did you mean {meant}?", username=typed, meant=meant))


def require_student(names: Mapping[str, str], username: str) -> str:
    """Returns the user name. Raises BadValue if it is not among `names`."""
    if username not in names:
        raise unknown_student(names, username)
    return username


async def student_name(chat: Chat, username: str) -> str:
    """Raises BadValue with a suggestion if there is no such student."""
    names = await student_names(chat.lms, [username])
    return names[require_student(names, username)]


async def students_except(chat: Chat, usernames: Collection[str]) -> list[User]:
    """The other students of the class who are not disabled."""
    students = (user for user in await chat.lms.get_all(User) if user.role == Role.STUDENT.value)
    return [user for user in students if not user.disabled and user.username not in usernames]


def require_instructor(chat: Chat, words: str, example: str) -> None:
    """Raises BadValue if a student gives the argument STUDENT, which is for instructors."""
    if chat.role is Role.STUDENT:
        why = _("You can see only your own work and grades.")
        raise BadValue(why if chat.began_plainly else too_many_words(words, example))


def unknown_users(usernames: Sequence[str]) -> str:
    return ngettext(
        "There is no user {usernames}. You can search in /users.",
        "There are no users {usernames}. You can search in /users.",
        len(usernames),
        usernames=", ".join(usernames),
    )
