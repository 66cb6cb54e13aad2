"""Orders and searches lists of people by name. Only reads use it, so its rules can change."""

from peewee import ModelSelect

from documents.language.name_order import by_family_name
from documents.language.person_names import people_fitting
from lms_cluster.classroom.context import Search
from protos import lms_pb2 as lms
from storage.state.models.people import User
from storage.state.sets import among, tuples


def in_name_order(people: ModelSelect[User]) -> list[str]:
    """Their usernames, ordered by family name."""
    names = _names_of(people)
    return sorted(names, key=lambda username: by_family_name(names[username], username))


def places_by_name(people: ModelSelect[User]) -> dict[str, int]:
    return {username: place for place, username in enumerate(in_name_order(people))}


def window_by_name(people: ModelSelect[User], search: Search, window: lms.Window) -> list[User]:
    """Reads the names of all, and then only the rows of the window."""
    usernames = in_name_order(people)
    search.totals.append(len(usernames))
    shown = usernames[window.skip : window.skip + search.limit]
    rows = {row.username: row for row in User.select().where(among(User.username, shown))}
    return [rows[username] for username in shown]


def usernames_fitting(words: str, people: ModelSelect[User]) -> list[str]:
    return sorted(people_fitting(words, _names_of(people)))


def _names_of(people: ModelSelect[User]) -> dict[str, str]:
    return dict(tuples(people.select(User.username, User.display_name)))
