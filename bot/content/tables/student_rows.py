"""Finds the student of each row of a table: by id, user name, e-mail address or name."""

from collections import Counter
from collections.abc import Mapping, Sequence

from bot.client import LmsClient, User
from bot.content.tables.columns import NAME_CHARACTERS_READ, NAME_PARTS
from bot.content.tables.spoilt_cells import repaired_id, why_lost
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import N_, _
from documents.language.person_names import FullNames
from documents.tables import Row

LOST_ZEROS = N_(
    "Spreadsheets drop the leading zeros of student numbers. Format the column as text, and restore them."
)


class StudentRows:
    def __init__(self, columns: Mapping[str, int], students: Sequence[User]) -> None:
        """`columns`: the positions by their meaning in PERSON_COLUMNS. Disabled students are found by name
        only if nobody else has the same name."""
        self.columns = columns
        self.usernames = {each.username for each in students}
        self._by_sourced_id = {each.sourced_id: each.username for each in students if each.sourced_id}
        # Some schools use the student number as the user name.
        self._without_zeros = {
            number.lstrip("0"): (number, each.username)
            for each in students
            for number in (each.username, each.sourced_id)
            if number.startswith("0") and number.strip("0")
        }
        owners = Counter(each.email.lower() for each in students)
        self._by_email = {
            each.email.lower(): each.username for each in students if owners[each.email.lower()] == 1
        }
        self._full_names = FullNames(
            {each.username: each.display_name for each in students},
            {each.username for each in students if each.disabled},
        )

    def cell(self, row: Row, meaning: str) -> str:
        """The cell, or an empty text without such a column. Brightspace writes "#" before user names."""
        place = self.columns.get(meaning)
        text = "" if place is None else row.cells[place]
        if meaning not in {"username", "sourced_id"} or why_lost(text, row):
            return text
        text = text.removeprefix("#") if meaning == "username" else text
        # Earlier releases have stored spoilt numbers.
        return text if text in self.usernames or text in self._by_sourced_id else repaired_id(text)

    def name(self, row: Row) -> str:
        """The full name. Beside only one part of it, the column "Name" has the whole or the other part."""
        given, family, name = (self.cell(row, each) for each in ("given_name", "family_name", "name"))
        cells = {each: cell for each in NAME_PARTS if (cell := self.cell(row, each))}
        parts = " ".join(cells.values())
        if cells.pop("middle_name", "") and not self.called(parts):  # the account may lack it
            parts = " ".join(cells.values())
        if not name or (given and family):
            return parts
        return f"{parts} {name}" if parts and self.called(f"{parts} {name}") else name

    def called(self, name: str) -> Sequence[str]:
        """The user names of the students with this name. "Diallo, Amara" is the same as "Amara Diallo"."""
        return self._full_names.owners(name)

    def username(self, row: Row) -> str:
        """A user name from the table may belong to nobody. Raises BadValue if the student is not found."""
        sourced_id = self.cell(row, "sourced_id")
        lost = why_lost(sourced_id, row)
        if not lost and (owner := self._by_sourced_id.get(sourced_id)):
            if (typed := self.cell(row, "username").lower()) != owner and typed in self.usernames:
                raise BadValue(_("{number} belongs to {user}.", number=sourced_id, user=owner))
            return owner
        if typed := (self.cell(row, "username") or self.cell(row, "email")).lower():
            return self._by_email.get(typed) or typed.partition("@")[0]
        full_name = self.name(row)
        if not full_name and not sourced_id:
            raise BadValue(_("the user name is missing"))
        called, who = self.called(full_name), phrases.shorten(full_name or sourced_id)
        if len(called) != 1 and sourced_id in self._without_zeros:
            raise BadValue(self.not_found(sourced_id))
        if len(called) > 1:
            raise BadValue(
                _("{count} students are named {name}; add a column username", count=len(called), name=who)
            )
        if not called:
            raise BadValue(lost or self.not_found(full_name or sourced_id))
        return called[0]

    def not_found(self, typed: str) -> str:
        """The error for an unknown student. It names the one who is probably meant, and guesses nothing."""
        if typed not in self._without_zeros:
            return _("there is no student {student}", student=phrases.shorten(typed))
        number, owner = self._without_zeros[typed]
        belongs = _("{number} belongs to {user}.", number=number, user=owner)
        return f"{belongs} {LOST_ZEROS}"


async def users_in_rows(lms: LmsClient, rows: Sequence[Row], columns: Mapping[str, int]) -> list[User]:
    """The users among whom `StudentRows` has to search: all, unless each row has the user name or the e-mail
    address of one. A number may have lost its leading zeros. `columns`: as for `StudentRows`."""
    cell = StudentRows(columns, ()).cell
    typed = [(cell(row, "username") or cell(row, "email")).lower() for row in rows]
    if not all(typed) or any(map(str.isdecimal, typed)):
        return await lms.get_all(User)
    usernames = [name for each in typed for name in (each, each.partition("@")[0])]
    sourced_ids = [cell(row, "sourced_id") for row in rows]
    people = [each for each in (*usernames, *sourced_ids) if 0 < len(each) <= NAME_CHARACTERS_READ]
    users = await lms.get_for(User, people)
    known = {name for user in users for name in (user.username, user.email.lower(), *user.former_usernames)}
    if all(each in known or each.partition("@")[0] in known for each in typed):
        return users
    return await lms.get_all(User)
