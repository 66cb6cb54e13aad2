"""Rows of a roster that may be about somebody who has an account already, as after an invitation.

Anybody can type a name, and two people can have one. So equal names join nothing: such a row waits until the
administrator has said whether it is the same person.
"""

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, replace
from itertools import combinations

from bot.client import RosterRow, User
from bot.content.tables.roster_files import Roster
from bot.content.tables.roster_identities import Rename
from documents.language.person_names import name_key
from protos.limits import RENAMES_MAX
from protos.texts import is_same_name, without_umlauts

NOBODY = ""
WORDS_COMPARED = 8
ACCOUNTS_COMPARED = 5

type Decisions = Mapping[str, str]
"""By the user name of a row, that of its account, or NOBODY if it gets a new one."""


@dataclass(frozen=True, slots=True)
class Namesake:
    row: RosterRow
    user: User

    @property
    def has_same_username(self) -> bool:
        """Then the row cannot become a second account."""
        return self.row.username == self.user.username


@dataclass(frozen=True, slots=True)
class Namesakes:
    same: Sequence[Namesake]
    """Confirmed by the administrator."""
    later: Sequence[Namesake]
    """Confirmed too, but beyond the number of renames that one import can have."""
    open: Sequence[Namesake]

    @property
    def waiting(self) -> set[str]:
        """The user names of the rows that are not imported."""
        return {each.row.username for each in (*self.later, *self.open)}


def find_namesakes(
    roster: Roster, everybody: Sequence[User], renames: Sequence[Rename], decisions: Decisions
) -> Namesakes:
    """`renames` are those by student number."""
    pairs = _pairs(roster, everybody, renames)
    same = {
        each.user.username: each for each in pairs if decisions.get(each.row.username) == each.user.username
    }
    decided = {each.row.username for each in same.values()}
    decided |= {row for row, account in decisions.items() if account == NOBODY}
    # A row whose namesake has turned out to be somebody else is new.
    open_ = [each for each in pairs if each.row.username not in decided and each.user.username not in same]
    later = [each for each in same.values() if not each.has_same_username][RENAMES_MAX - len(renames) :]
    for each in later:
        del same[each.user.username]
    return Namesakes(list(same.values()), later, open_)


def _pairs(roster: Roster, everybody: Sequence[User], renames: Sequence[Rename]) -> list[Namesake]:
    """An account with a student number is told apart by that."""
    listed = {row.username for row in roster.rows}
    accounts = {user.username: user for user in everybody}
    accounts |= {each.row.username: each.user for each in renames}
    unlisted: dict[tuple[str, ...], list[User]] = {}
    for user in everybody:
        if user.username not in listed and not user.sourced_id:
            for key in _keys(user.display_name):
                unlisted.setdefault(key, []).append(user)
    pairs = []
    for row in roster.rows:
        if (account := accounts.get(row.username)) is None:
            found = (unlisted.get(key, ())[:ACCOUNTS_COMPARED] for key in _keys(row.display_name))
            alike = {user.username: user for users in found for user in users if user.shown_role == row.role}
        else:
            # A user name that was made from a typed name proves no more than that name.
            alike = {row.username: account} if account.self_named and (row.sourced_id or row.email) else {}
        users = (alike[username] for username in sorted(alike))
        pairs += [Namesake(row, user) for user in users if is_same_name(user.display_name, row.display_name)]
    return pairs


def _keys(name: str) -> set[tuple[str, ...]]:
    """Each two words of the name, because people leave out a middle name or a second family name."""
    spellings = {name_key(each)[:WORDS_COMPARED] for each in (name, without_umlauts(name))}
    return {key for words in spellings if words for key in combinations(words, min(2, len(words)))}


def without_rows(roster: Roster, usernames: Set[str]) -> Roster:
    """Also without their dropped rows, which would disable somebody who has only changed sections."""
    names = {name_key(row.display_name) for row in roster.rows if row.username in usernames}
    kept = [place for place, row in enumerate(roster.rows) if row.username not in usernames]
    return replace(
        roster,
        rows=tuple(roster.rows[place] for place in kept),
        lines=tuple(roster.lines[place] for place in kept),
        dropped=tuple(
            row
            for row in roster.dropped
            if row.username not in usernames and name_key(row.display_name) not in names
        ),
    )
