"""The names of people: how they are shown, and who is named in a text."""

from collections.abc import Iterable, Mapping, Sequence
from contextvars import ContextVar

from peewee import fn

from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.rules_versions import DISTINCT_NAMES_VERSION
from protos import lms_pb2 as lms
from protos.shared.context_values import ContextValue
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, CompiledStatement
from storage.state.models.people import User

_are_distinct: ContextVar[bool] = ContextVar("distinct names", default=True)
_namesake = CompiledStatement(
    User.select(User.username).where(
        (User.display_name.collate("NOCASE") == PARAMETER) & (User.username != PARAMETER)
    )
)
_other = User.alias()
_namesakes = _other.select(_other.username).where(
    (_other.display_name.collate("NOCASE") == User.display_name) & (_other.username != User.username)
)
_names = CompiledSelect(
    User.select(User.username, User.display_name, fn.EXISTS(_namesakes)).where(
        User.username.in_(LIST_PARAMETER)
    )
)


def names_by_rules(version: int) -> ContextValue[bool]:
    """Inside, `shown_name` follows this version of the rules."""
    return ContextValue(_are_distinct, version >= DISTINCT_NAMES_VERSION)


def shown_name(person: User | Principal) -> str:
    """ "Ben Lee", or "Ben Lee (ben2)" if somebody else has the same name."""
    name = person.display_name
    if _are_distinct.get() and _namesake.first(name, person.username) is not None:
        return f"{name} ({person.username})"
    return name


def shown_names(usernames: Iterable[str]) -> Mapping[str, str]:
    """Returns the `shown_name` of these people by username, with one SQL statement."""
    distinct = _are_distinct.get()
    return {
        username: f"{name} ({username})" if distinct and has_namesake else name
        for username, name, has_namesake in _names.tuples(sorted(set(usernames)))
    }


def named_people(usernames: Sequence[str]) -> list[lms.Person]:
    names = shown_names(usernames) if usernames else {}
    return [lms.Person(username=username, name=names[username]) for username in usernames]
