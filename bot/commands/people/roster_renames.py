"""Rows of a roster with the student number of a user who has another user name."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client import RosterRow, User
from bot.commands.common.csv_files import BadSheet, Problem
from bot.commands.people.roster_files import Roster
from bot.core import phrases
from bot.core.i18n import _
from protos.limits import RENAMES_MAX
from protos.texts import search_words


@dataclass(frozen=True, slots=True)
class Rename:
    user: User
    row: RosterRow

    def __str__(self) -> str:
        before = phrases.name_and_username(self.user.display_name, self.user.username)
        after = phrases.name_and_username(self.row.display_name, self.row.username)
        return f"{self.row.sourced_id}: {before} → {after}"


def find_renames(roster: Roster, users: Sequence[User]) -> list[Rename]:
    """`users`: those with a user name or a number of the roster. Raises BadSheet for rows that may be about
    somebody else."""
    owners = {user.sourced_id: user for user in users if user.sourced_id}
    taken, listed = {user.username for user in users}, {row.username for row in roster.rows}
    renames: list[Rename] = []
    problems = []
    for line, row in zip(roster.lines, roster.rows, strict=True):
        owner = owners.get(row.sourced_id)
        if owner is None or row.username in {owner.username, *owner.former_usernames}:
            continue
        is_free = row.username not in taken and owner.username not in listed
        has_same_name = not set(search_words(owner.display_name)).isdisjoint(search_words(row.display_name))
        if is_free and has_same_name and len(renames) < RENAMES_MAX:
            renames.append(Rename(owner, row))
            listed.add(owner.username)
            continue
        name = phrases.name_and_username(owner.display_name, owner.username)
        why = _("{number} belongs to {user}.", number=phrases.shorten(row.sourced_id), user=name)
        step = _("Correct the number.")
        if is_free:
            command = f"/rename {owner.username} {row.username}"
            step = _("If that is the same person, first type {command}", command=command)
        problems.append(Problem(line, f"{roster.id_column}: {why} {step}"))
    if problems:
        raise BadSheet(problems)
    return renames
