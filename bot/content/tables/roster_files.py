"""Reads rosters: tables of users as school systems export them, and as people write them."""

import re
import unicodedata
from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from itertools import chain, product
from types import MappingProxyType

from bot import arguments
from bot.arguments.sections import listed
from bot.client import RosterRow
from bot.content.files.archives import ReceivedArchive
from bot.content.tables import csv_files
from bot.content.tables.columns import (
    PERSON_COLUMNS,
    PLACEHOLDERS,
    UNUSED_COLUMNS,
    find_columns,
    plain,
    unknown_column,
    with_student_number,
)
from bot.content.tables.csv_files import BadSheet, ImportedTable, Problem
from bot.content.tables.grade_export import POINTS_POSSIBLE
from bot.content.tables.roster_names import (
    NICKNAMES,
    SHORT_FAMILY,
    SHORT_GIVEN,
    NameColumns,
    name_columns,
)
from bot.content.tables.roster_sections import count_members, read_sections, section_columns
from bot.content.tables.roster_statuses import NO, YES, Status, StatusColumns, word_of
from bot.content.tables.spoilt_cells import may_be_spoilt, please_check, repaired_id, why_lost
from bot.core import phrases
from bot.core.bad_values import BadFiles
from bot.core.i18n import N_, AnyText, LazyText, _, ngettext
from documents.tables import Row
from documents.tables.workbook import is_workbook
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX, EMAIL_CHARACTERS_MAX, SOURCED_ID_CHARACTERS_MAX
from protos.rules.student_numbers import secret_digits
from protos.texts import search_words

_COLUMNS: Mapping[str, Sequence[str]] = {
    **PERSON_COLUMNS,
    # In a table of grades, the short ones can be titles of assignments.
    "given_name": (
        "givenname",
        "firstname",
        "vorname",
        *NICKNAMES,
        *PERSON_COLUMNS["given_name"],
        *SHORT_GIVEN,
    ),
    "middle_name": (*PERSON_COLUMNS["middle_name"], "middle"),
    "family_prefix": (*PERSON_COLUMNS["family_prefix"], "infix"),
    "family_name": (*PERSON_COLUMNS["family_name"], *SHORT_FAMILY),
    "role": ("role", "role1", "rolle"),
    "enabled": ("enableduser", "enabled", "availability", "aktiv"),
    "password": ("password", "passwort"),
}
"""The usual names of the columns, by meaning."""
_MEANINGS: Mapping[str, LazyText] = {
    "username": N_("user names"),
    "name": N_("people's names"),
}
"""The columns that every roster needs."""
_OPTIONAL = frozenset({"sourced_id", "email", "middle_name", "family_prefix", "second_family_name"})
_OTHER_ROLES = frozenset(
    {
        *("parent", "guardian", "relative", "aide", "observer", "counselor", "proctor", "guest", "user"),
        *("eltern", "elternteil", "gast"),
    }
)
_FULL_NAME = re.compile(r"[^\W\d_][^\d@]*[ ,][^\d@]*")
_IS_DATA = re.compile(r"\d+|[^\s@]+@[^\s@]+")
"""Matches cells that cannot be the name of a column: numbers and e-mail addresses."""
_EMAIL = re.compile(r"[^\s'\"„“‘;,:<(@][^;:<(@\n]*@[\w-]+(?:\.[\w-]+)+")
"""Only a separator begins an address. Its end alone, as lee@ of "anna lee@", may be somebody else's."""
_TOTAL = re.compile(r"(?i)(?:(?:grand |sub)?total|sum|count|(?:ins)?gesamt|summe|anzahl):?(?:\s\d[^\t@]*+)+")
"""The cells of a row that sums up, joined by tabs. Somebody called Sum has a cell that is no number."""
_USERS_FILE, _ROLES_FILE = "users.csv", "roles.csv"
"""The files of an export in the format of OneRoster 1.2 or School Data Sync 2.1."""
_IN_USERS_FILE = frozenset({"usermasteridentifier", "activedirectorymatchid"})
"""These columns identify the users.csv of such an export."""


@dataclass(frozen=True, slots=True)
class Roster:
    rows: tuple[RosterRow, ...]
    lines: tuple[int, ...]
    """The line number of each row."""
    with_roles: bool
    """Whether the file has a column for the role."""
    left_out: int
    """The number of rows that are not enabled, with the dropped ones."""
    remarks: tuple[AnyText, ...]
    id_column: str = ""
    """The name of the column with the student numbers."""
    with_addresses: bool = False
    """Whether the file has a column for the e-mail address."""
    simple_names: Mapping[str, str] = field(default_factory=dict)
    """By username, the name without a middle name and a comma, where that differs."""
    dropped: tuple[RosterRow, ...] = ()

    @property
    def has_secret_numbers(self) -> bool:
        """Whether most people in it can prove who they are by their student number."""
        known = ((row.sourced_id, (row.username, row.display_name, row.email)) for row in self.rows)
        return 2 * sum(bool(secret_digits(number, public)) for number, public in known) > len(self.rows)


@dataclass(frozen=True, slots=True)
class UnknownColumn:
    """A column that the roster needs, and that has none of the usual names."""

    meaning: str
    candidates: Mapping[str, str]
    """The names of columns with the first cell of each, the most likely column first."""
    names: Sequence[str]
    """All columns of the file."""

    @property
    def question(self) -> str:
        return _("Which column has the {meaning}?", meaning=_MEANINGS[self.meaning])


@dataclass(frozen=True, slots=True)
class UnknownStatus:
    cell: str
    names: tuple[str, ...]
    """Of the people who have it."""


def find_unknown_status(content: bytes, chosen: Mapping[str, str]) -> UnknownStatus | None:
    """Returns the next status to ask about. Raises BadFiles, BadSheet."""
    sheet = _sheet(content)
    columns = _columns(sheet.columns, chosen)
    names, statuses = name_columns(sheet, columns, chosen), StatusColumns(sheet.columns, chosen)
    if _missing(columns, names):
        return None
    rows = (row for row in sheet.rows if not _is_header_or_total(row, sheet.columns))
    unknown = [(cell, row) for row in rows for cell in statuses.unknown_cells(row)]
    if not unknown:
        return None
    first = unknown[0][0]
    return UnknownStatus(
        first, tuple(names.name(row) for cell, row in unknown if word_of(cell) == word_of(first))
    )


def find_unknown_column(content: bytes, chosen: Mapping[str, str]) -> UnknownColumn | None:
    """The next column to ask for. `chosen`: the names of columns by meaning. Raises BadFiles, BadSheet."""
    sheet = _sheet(content)
    columns = _columns(sheet.columns, chosen)
    missing = _missing(columns, name_columns(sheet, columns, chosen))
    if not missing:
        return None
    # Some schools use the student number as the user name.
    taken = {place for meaning, place in columns.items() if (missing, meaning) != ("username", "sourced_id")}
    free = [place for place in range(len(sheet.columns)) if place not in taken]
    form = arguments.USERNAME if missing == "username" else _FULL_NAME

    def fitting(place: int) -> int:
        return sum(form.fullmatch(row.cells[place].lower()) is not None for row in sheet.rows)

    if not free or 2 * max(map(fitting, free)) < len(sheet.rows):
        return None  # this is no roster
    if data := next((name for name in sheet.columns if _IS_DATA.fullmatch(name)), None):
        raise BadFiles(
            _(
                "The first row must have the names of the columns, such as username and name. It has {cell}.",
                cell=phrases.shorten(data),
            )
        )

    def likelihood(place: int) -> tuple[int, int, bool]:
        different = len({row.cells[place] for row in sheet.rows})
        return min(fitting(place), different), fitting(place), place != columns.get("sourced_id")

    likely = sorted(free, key=likelihood, reverse=True)
    candidates = {sheet.columns[place]: sheet.rows[0].cells[place] for place in likely}
    return UnknownColumn(missing, candidates, sheet.columns)


def read_roster(content: bytes, chosen: Mapping[str, str] = MappingProxyType({})) -> Roster:
    """`chosen` has the names of the columns that the user chose, by meaning. Raises BadFiles, and BadSheet
    with all errors."""
    sheet = _sheet(content)
    columns = with_student_number(_columns(sheet.columns, chosen), sheet.columns, sheet.rows)
    names = name_columns(sheet, columns, chosen)
    if missing := _missing(columns, names):
        why = _("The column with the {meaning} is missing.", meaning=_MEANINGS[missing])
        hint = _('If several columns have them, add for example columns="first name: A, last name: B + C".')
        raise BadFiles(f"{why} {hint}" if missing == "name" else why)
    stray = [str(row.line) for row in sheet.rows if _is_header_or_total(row, sheet.columns)]
    cells = [(row, _cells(row, columns, names)) for row in sheet.rows if str(row.line) not in stray]
    cells = [(row, each) for row, each in cells if not _is_of_gradebook(row, each)]
    statuses = StatusColumns(sheet.columns, chosen)
    with_status = [(row.line, each, _status(row, each, statuses)) for row, each in cells]
    enabled = [(line, each) for line, each, status in with_status if status is Status.ENROLLED]
    dropped = [
        _dropped_row(each)
        for _, each, status in with_status
        if status is Status.DROPPED and _role(each) in ("student", None)
    ]
    people = [(line, each) for line, each in enabled if _role(each) != ""]
    if not (people or dropped):
        raise BadFiles(_("Nothing to import: no user in the file is enabled."))
    remarks: list[AnyText] = [sheet.remark] if sheet.remark else []
    if stray:
        remarks.append(_("Skipped lines with column names or a total: {lines}", lines=listed(stray)))
    if "role" not in columns:
        remarks.append(_("The file has no column role: new users become students."))
    if others := sorted({each["role"] for _, each in enabled if _role(each) == ""}):
        remarks.append(
            ngettext(
                "Skipped {count} person with another role: {roles}.",
                "Skipped {count} people with other roles: {roles}.",
                len(enabled) - len(people),
                roles=", ".join(map(phrases.shorten, others)),
            )
        )
    if any("@" in each["username"] for _, each in people):
        remarks.append(_("User names are the part of the e-mail address before the @."))
    if any(each.get("password") for _, each in cells):
        remarks.append(_("The file contains passwords. They are not imported; please delete the file."))
    places = _section_places(sheet.columns, chosen)
    sections = _sections(sheet, places)
    if sizes := count_members(sections[line] for line, _each in people):
        quoted = ", ".join(f"“{sheet.columns[place]}”" for place in places)
        counts = [f"{phrases.shorten(name)} ({count})" for name, count in sizes]
        remarks.append(_("Sections, from {columns}: {sections}", columns=quoted, sections=listed(counts)))
    if unused := _unused(sheet.columns, [*columns.values(), *names.places, *places, *statuses.places]):
        remarks.append(_("Not used: {columns}.", columns=", ".join(map(phrases.shorten, unused))))
    id_column = phrases.shorten(sheet.columns[columns["sourced_id"]]) if "sourced_id" in columns else ""
    problems, doubtful = _spoilt_cells(sheet, dict(people).keys(), columns, names, places)
    rows = _rows(people, id_column, sections, problems)
    if problems:
        raise BadSheet(sorted(problems, key=lambda problem: problem.line))
    simple = {row.line: names.simple_name(row) for row in sheet.rows}
    return Roster(
        tuple(rows.values()),
        tuple(rows),
        "role" in columns,
        len(cells) - len(enabled),
        (*doubtful, *remarks),
        id_column,
        "email" in columns,
        {row.username: simple[line] for line, row in rows.items() if simple[line] != row.display_name},
        tuple(dropped),
    )


def _section_places(names: Sequence[str], chosen: Mapping[str, str]) -> list[int]:
    """Raises BadFiles."""
    if "section" not in chosen:
        return section_columns(names)
    places = [place for place, name in enumerate(names) if plain(name) == plain(chosen["section"])]
    if not places and chosen["section"] != arguments.NONE:
        raise BadFiles(unknown_column(chosen["section"], names))
    return places


def _sections(sheet: ImportedTable, places: Sequence[int]) -> Mapping[int, tuple[str, ...]]:
    """The sections of each row, by line number."""
    cells = [[row.cells[place] for place in places] for row in sheet.rows]
    found = read_sections([sheet.columns[place] for place in places], cells)
    return {row.line: own for row, own in zip(sheet.rows, found, strict=True)}


def _sheet(content: bytes) -> ImportedTable:
    """The table of users. In the newer formats of OneRoster and School Data Sync, the roles are in another
    file."""
    if not content.startswith(b"PK\x03\x04") or is_workbook(content):
        sheet = csv_files.read(content)
        names = {name.casefold() for name in sheet.columns}
        if names & _IN_USERS_FILE and "role" not in names:
            raise BadFiles(
                _(
                    "This file has no roles: they are in roles.csv. Send the whole export as a zip file, "
                    "with users.csv and roles.csv."
                )
            )
        return sheet
    archive = ReceivedArchive("zip", content)
    files = {file.name.casefold(): file for file in archive.files}
    if _USERS_FILE not in files:
        raise BadFiles(_("The zip file has no {name}.", name=_USERS_FILE))
    users = csv_files.read(archive.read(files[_USERS_FILE]))
    if _ROLES_FILE not in files:
        return users
    roles = csv_files.read(archive.read(files[_ROLES_FILE]))
    return _with_roles(users, roles)


def _with_roles(users: ImportedTable, roles: ImportedTable) -> ImportedTable:
    """Adds each user's primary role, or else the first."""
    place = {name.casefold(): place for place, name in enumerate(roles.columns)}
    if not {"usersourcedid", "role"} <= place.keys() or "sourcedid" not in map(str.casefold, users.columns):
        raise BadFiles(_("{name} does not have the columns of OneRoster.", name=_ROLES_FILE))
    role_of: dict[str, str] = {}
    kind = place.get("roletype", place["role"])
    for row in sorted(roles.rows, key=lambda row: row.cells[kind].casefold() != "primary"):
        role_of.setdefault(row.cells[place["usersourcedid"]], row.cells[place["role"]])
    id_place = [name.casefold() for name in users.columns].index("sourcedid")
    rows = (replace(row, cells=(*row.cells, role_of.get(row.cells[id_place], ""))) for row in users.rows)
    return replace(users, columns=(*users.columns, "role"), rows=tuple(rows))


def _unused(names: Sequence[str], places: Sequence[int]) -> list[str]:
    """The names of the ignored columns, except those that common systems always export."""
    known = {*UNUSED_COLUMNS, *chain.from_iterable(_COLUMNS.values())}
    return [name for place, name in enumerate(names) if place not in places and plain(name) not in known]


def _columns(names: Sequence[str], chosen: Mapping[str, str]) -> dict[str, int]:
    """The position of each known column."""
    found = find_columns(names, _COLUMNS)
    found |= {key: names.index(name) for key, name in chosen.items() if name in names and key == "username"}
    if "email" in found:
        found.setdefault("username", found["email"])
    return found


def _missing(columns: Mapping[str, int], names: NameColumns) -> str:
    """The meaning of a necessary column that was not found, else empty."""
    if "username" not in columns:
        return "username"
    return "" if names.places else "name"


def _cells(row: Row, columns: Mapping[str, int], names: NameColumns) -> dict[str, str]:
    cells = {meaning: " ".join(row.cells[place].split()) for meaning, place in columns.items()}
    cells["name"] = names.name(row)
    return cells | {
        meaning: repaired_id(cells[meaning]) for meaning in cells.keys() & {"username", "sourced_id"}
    }


def _spoilt_cells(
    sheet: ImportedTable,
    lines: Set[int],
    columns: Mapping[str, int],
    names: NameColumns,
    section_places: Sequence[int],
) -> tuple[list[Problem], list[str]]:
    """The errors for cells in these lines that have lost their value, and remarks on doubtful ones."""
    meanings = dict.fromkeys(section_places, "section")
    meanings |= {place: meaning for meaning, place in columns.items() if meaning in PERSON_COLUMNS}
    meanings |= dict.fromkeys(names.places, "name")
    optional = {*section_places, *(columns[each] for each in columns.keys() & _OPTIONAL)}
    lost, doubtful = [], []
    for row, (place, meaning) in product((row for row in sheet.rows if row.line in lines), meanings.items()):
        cell = row.cells[place]
        # A look-up gives #N/A for those who have none.
        is_none = place in optional and plain(cell) in PLACEHOLDERS
        if not is_none and (why := why_lost(cell, row)):
            lost.append(Problem(row.line, f"{phrases.shorten(sheet.columns[place])}: {why}"))
        elif may_be_spoilt(cell, row, meaning):
            doubtful.append(phrases.capitalize(str(Problem(row.line, please_check(cell)))))
    return lost, phrases.first_lines(doubtful, csv_files.PROBLEMS_SHOWN)


def _is_header_or_total(row: Row, names: Sequence[str]) -> bool:
    """Lists that were pasted together have the column names several times."""
    filled = [cell for cell in row.cells if cell]
    repeated = {*map(plain, filled)} & {*map(plain, names)}
    return len(repeated) > max(1, len(filled) / 2) or _TOTAL.fullmatch("\t".join(filled)) is not None


def _is_of_gradebook(row: Row, cells: Mapping[str, str]) -> bool:
    """Rows of Canvas that are about no person: instructors also send its gradebook as a list of students."""
    if cells["username"]:
        parts = f"{cells.get('family_name')} {cells.get('given_name')}"
        return ["student", "test"] in (search_words(cells["name"]), search_words(parts))
    names = {cells.get(meaning) for meaning in ("name", "family_name", "given_name")}
    return POINTS_POSSIBLE in names or all(cell.endswith("Posting") for cell in row.cells if cell)


def _status(row: Row, cells: Mapping[str, str], statuses: StatusColumns) -> Status:
    return Status.DROPPED if plain(cells.get("enabled", "")) in NO else statuses.status(row)


def _dropped_row(cells: Mapping[str, str]) -> RosterRow:
    """Its values only find an account, so an invalid one does not stop the import."""
    row = _row(0, cells, "", [])
    return RosterRow(
        username=row.username if arguments.USERNAME.fullmatch(row.username) else "",
        display_name=row.display_name[:DISPLAY_NAME_CHARACTERS_MAX],
        role="student",
        sourced_id=row.sourced_id[:SOURCED_ID_CHARACTERS_MAX],
    )


def _role(cells: Mapping[str, str]) -> str | None:
    """The role in the classroom, empty for people who have none here, and None for an unknown word."""
    word = plain(cells.get("role", "student"))
    return "" if word in _OTHER_ROLES else arguments.ROLE_NAMES.get(word)


def _rows(
    enabled: Sequence[tuple[int, Mapping[str, str]]],
    id_column: str,
    sections: Mapping[int, tuple[str, ...]],
    problems: list[Problem],
) -> dict[int, RosterRow]:
    """The people by line number. The rows of a person are merged if they differ only in the section.
    Errors are added to `problems`."""
    rows: dict[int, RosterRow] = {}
    seen: dict[str, int] = {}
    for line, cells in enabled:
        row = replace(_row(line, cells, id_column, problems), sections=sections[line])
        first = rows.get(seen.get(row.username, 0))
        if first and row.sections and replace(first, sections=row.sections) == row:
            rows[seen[row.username]] = replace(
                first, sections=tuple(dict.fromkeys(first.sections + row.sections))
            )
            continue
        if row.username in seen:
            repeated = _(
                "{username} is already in line {line}", username=row.username, line=seen[row.username]
            )
            problems.append(Problem(line, f"username: {repeated}"))
        elif row.username:
            seen[row.username] = line
        rows[line] = row
    return rows


def _row(line: int, cells: Mapping[str, str], id_column: str, problems: list[Problem]) -> RosterRow:
    """Errors are added to `problems`."""

    def wrong(column: str, sentence: AnyText) -> None:
        problems.append(Problem(line, f"{column}: {sentence}"))

    username = cells["username"].lower().partition("@")[0]
    if not username:
        wrong("username", _("the user name is missing"))
    elif not arguments.USERNAME.fullmatch(username):
        wrong(
            "username",
            _(
                "“{value}” is not a user name: use 2 to 32 of a-z, 0-9, dot, underscore and hyphen",
                value=phrases.shorten(cells["username"]),
            ),
        )
    name = cells["name"]
    if not name:
        wrong("name", _("the name is missing"))
    elif len(name) > DISPLAY_NAME_CHARACTERS_MAX:
        wrong("name", _("a name has at most {count} characters", count=DISPLAY_NAME_CHARACTERS_MAX))
    role = _role(cells)
    if role is None:
        wrong(
            "role",
            _(
                "“{value}” is not a role; write student, assistant, instructor or administrator",
                value=phrases.shorten(cells["role"]),
            )
            if cells["role"]
            else _("the role is missing; write student, assistant, instructor or administrator"),
        )
    enabled = cells.get("enabled", "")
    if enabled.casefold() not in YES:
        wrong("enabledUser", _("“{value}” is neither true nor false", value=phrases.shorten(enabled)))
    sourced_id = cells.get("sourced_id", "")
    if plain(sourced_id) in PLACEHOLDERS:
        sourced_id = ""
    elif len(sourced_id) > SOURCED_ID_CHARACTERS_MAX:
        wrong(id_column, _("an id has at most {count} characters", count=SOURCED_ID_CHARACTERS_MAX))
    return RosterRow(
        username=username, display_name=name, role=role or "", sourced_id=sourced_id, email=_email(cells)
    )


def _email(cells: Mapping[str, str]) -> str:
    """The first address. Lists have "n/a" or "-" for none, and some have addresses as user names."""
    text = f"{cells.get('email', '')};{cells['username']}"[: 2 * EMAIL_CHARACTERS_MAX]
    visible = "".join(each for each in text if unicodedata.category(each) != "Cf")
    found = _EMAIL.search(unicodedata.normalize("NFC", visible))
    return found[0] if found and len(found[0]) <= EMAIL_CHARACTERS_MAX else ""
