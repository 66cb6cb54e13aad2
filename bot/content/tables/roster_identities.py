"""Finds what a roster changes about existing users, for the administrator to check."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.arguments.people import user_label
from bot.client import RosterRow, User
from bot.content.tables.csv_files import BadSheet, Problem
from bot.content.tables.roster_files import Roster
from bot.core import phrases
from bot.core.i18n import _
from documents.language.person_names import name_key
from protos.limits import RENAMES_MAX
from protos.texts import is_same_name, search_words


@dataclass(frozen=True, slots=True)
class Rename:
    user: User
    row: RosterRow

    def __str__(self) -> str:
        return f"{self.row.sourced_id}: {user_label(self.user)} → {user_label(self.row)}"


def find_renames(roster: Roster, users: Sequence[User]) -> list[Rename]:
    """The rows with a known student number and a new user name. `users` has everybody with a user name or a
    number of the roster. Raises BadSheet if such a row may be about somebody else."""
    existing, listed = {user.username for user in users}, {row.username for row in roster.rows}
    by_number = {user.sourced_id: user for user in users if user.sourced_id}
    # Spreadsheets drop leading zeros.
    without_zeros = {number.lstrip("0"): user for number, user in by_number.items() if number.lstrip("0")}
    renames: list[Rename] = []
    problems = []
    for line, row in zip(roster.lines, roster.rows, strict=True):
        owner = by_number.get(row.sourced_id) or without_zeros.get(row.sourced_id.lstrip("0"))
        if owner is None or row.username in {owner.username, *owner.former_usernames}:
            continue
        is_free = row.username not in existing and owner.username not in listed
        common_words = set(search_words(owner.display_name)) & set(search_words(row.display_name))
        if is_free and common_words and len(renames) < RENAMES_MAX:
            renames.append(Rename(owner, row))
            listed.add(owner.username)
            continue
        why = _("{number} belongs to {user}.", number=phrases.shorten(row.sourced_id), user=user_label(owner))
        step = _("Correct the number.")
        if is_free:
            command = f"/rename {owner.username} {row.username}"
            step = _("If that is the same person, first type {command}", command=command)
        problems.append(Problem(line, f"{roster.id_column}: {why} {step}"))
    if problems:
        raise BadSheet(problems)
    return renames


def _with_rows(users: Sequence[User], roster: Roster) -> list[tuple[User, RosterRow]]:
    rows = {row.username: row for row in roster.rows}
    return [(user, rows[user.username]) for user in users if user.username in rows]


def changed_identities(roster: Roster, users: Sequence[User]) -> list[str]:
    """A line for each name, student number and address that the import replaces, doubtful ones first."""
    pairs = _with_rows(users, roster)
    names = [(user, user.display_name, row.display_name) for user, row in pairs]
    numbers = [(user, user.sourced_id, row.sourced_id) for user, row in pairs]
    changes = sorted(names + numbers, key=lambda change: is_same_name(*change[1:]))
    changes += [(user, user.email.lower(), row.email.lower()) for user, row in pairs]
    return [f"{user.username}: {old} → {new}" for user, old, new in changes if old and new and old != new]


def with_other_address_or_number(roster: Roster, users: Sequence[User]) -> list[str]:
    """The user names of those whose e-mail address or student number the import replaces."""
    usernames = []
    for user, row in _with_rows(users, roster):
        addresses = user.email.lower(), row.email.lower()
        numbers = user.sourced_id.lstrip("0"), row.sourced_id.lstrip("0")
        if any(old and new and old != new for old, new in (addresses, numbers)):
            usernames.append(user.username)
    return usernames


def loses_zeros(roster: Roster, users: Sequence[User]) -> bool:
    """Whether the import replaces a student number by the same one without its leading zeros."""
    numbers = {row.username: row.sourced_id for row in roster.rows if row.sourced_id}
    return any(numbers.get(each.username) == each.sourced_id.lstrip("0") != each.sourced_id for each in users)


def changed_sections(roster: Roster, users: Sequence[User]) -> list[str]:
    """A line for each user who leaves a section. An older roster would undo a move in the chat."""
    return [
        f"{user.username}: {', '.join(user.sections)} → {', '.join(row.sections)}"
        for user, row in _with_rows(users, roster)
        if row.sections and not {*map(str.casefold, user.sections)} <= {*map(str.casefold, row.sections)}
    ]


def listed_twice(roster: Roster, users: Sequence[User]) -> list[str]:
    """A line for each row that may give the person of an earlier row a second account: it has the same
    address, the same number but for leading zeros, or the same name and no other number."""
    existing = {user.username for user in users}
    seen: dict[object, RosterRow] = {}
    lines = []
    for line, row in zip(roster.lines, roster.rows, strict=True):
        alike = [seen.setdefault(key, row) for key in (row.email.lower(), row.sourced_id.lstrip("0")) if key]
        namesake = seen.setdefault(name_key(row.display_name), row)
        alike += [] if namesake.sourced_id and row.sourced_id else [namesake]
        first = next((each for each in alike if each is not row), None)
        if first and not {first.username, row.username} <= existing:
            lines.append(str(Problem(line, f"{user_label(row)} = {user_label(first)}?")))
    return lines
