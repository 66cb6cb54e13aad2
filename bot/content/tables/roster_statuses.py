"""Reads whether a row of a roster is that of somebody in the class, who has dropped it, or who waits."""

import re
from collections.abc import Mapping, Sequence
from enum import StrEnum

from bot.content.tables.columns import PLACEHOLDERS, plain
from documents.tables import Row


class Status(StrEnum):
    """If a row has several, the last one here counts."""

    ENROLLED = "enrolled"
    SKIPPED = "skipped"
    DROPPED = "dropped"


SEPARATOR = " + "
"""Stands between the words that the user has assigned to one status."""
YES = frozenset(
    {"", "true", "yes", "1", "y", "wahr", "ja", "vrai", "oui", "verdadero", "sí", "si", "vero", "waar"}
)
NO = frozenset({"false", "no", "0", "n", "falsch", "nein", "faux", "non", "falso", "onwaar", "nee"})

_STATUS_COLUMN = re.compile(
    r"(enroll?ment|enrl|stdntenrl|reg|registration|registered|student|course|class|roster|user|workflow"
    r"|anmelde|anmeldungs|belegungs|teilnahme|teilnehmer|zulassungs)?"
    r"(status|state(?<!^state))(note|code|desc|descr|description)?|registrationtype|rstscode|statut|estado"
)
_FLAG_COLUMNS = {
    **dict.fromkeys(
        (
            *("suspended", "deleted", "inactive", "dropped", "withdrawn", "enrolstatus1", "droppedon"),
            *("dropdate", "dropdt", "datedropped", "enrldropdt", "withdrawaldate", "withdrawdate"),
            *("gesperrt", "gelöscht", "abgemeldet", "abgemeldetam", "abmeldedatum", "storniert"),
        ),
        Status.DROPPED,
    ),
    **dict.fromkeys(("waitlistposition", "wartelistenplatz"), Status.SKIPPED),
}
"""Any value but "no" gives the row this status."""
_YES_COLUMNS = ("active", "enrolled")
"""They have "yes" or "no", a status, or the date since which somebody is in the class."""
WORDS = {
    Status.ENROLLED: """
        active enrolled enroled registered webregistered registeredweb added invited creationpending e re rw
        aktiv angemeldet zugelassen eingeschrieben immatrikuliert an zu inscrit inscrito matriculado
    """,
    Status.SKIPPED: "waitlist waitlisted waiting waitinglist wl warteliste",
    Status.DROPPED: """
        dropped drop webdrop dropweb webdropped dropcourse coursedropped dropdelete withdrawn withdrew
        withdrawal withdrawncourse coursewithdrawal webwithdrawal inactive deleted tobedeleted suspended
        withdraw removed unenrolled notenrolled deregistered cancelled canceled rejected d dd dc dw w wc wd ww
        abgemeldet ab storniert zurückgetreten rücktritt exmatrikuliert abgelehnt inaktiv gelöscht gesperrt
    """,
}
"""As Canvas, Moodle, Banner, PeopleSoft, OneRoster and German systems write them, normalised by `word_of`."""


def word_of(cell: str) -> str:
    """Banner writes "**Web Registered**" and "Drop/Delete"."""
    return "" if plain(cell) in PLACEHOLDERS else "".join(filter(str.isalnum, plain(cell)))


class StatusColumns:
    """`chosen` has the words that the user has assigned, by status, and under "status" the only column."""

    def __init__(self, names: Sequence[str], chosen: Mapping[str, str]) -> None:
        names = [*map(plain, names)]
        self._flags = {
            place: _FLAG_COLUMNS[name] for place, name in enumerate(names) if name in _FLAG_COLUMNS
        }
        self._with_yes = [place for place, name in enumerate(names) if name in _YES_COLUMNS]
        self._with_words = [
            place
            for place, name in enumerate(names)
            if (name == plain(chosen["status"]) if "status" in chosen else _STATUS_COLUMN.fullmatch(name))
        ]
        self._meanings = {word: status for status, words in WORDS.items() for word in words.split()}
        for status in Status:
            self._meanings |= dict.fromkeys(map(word_of, chosen.get(status, "").split(SEPARATOR)), status)
        self._meanings[""] = Status.ENROLLED

    @property
    def places(self) -> list[int]:
        return [*self._flags, *self._with_yes, *self._with_words]

    def status(self, row: Row) -> Status:
        """An unknown word changes nobody's account."""
        found = [self._meanings.get(word_of(row.cells[place]), Status.SKIPPED) for place in self._with_words]
        found += [
            each for place, each in self._flags.items() if plain(row.cells[place]) not in NO | PLACEHOLDERS
        ]
        for cell in (row.cells[place] for place in self._with_yes):
            is_no = plain(cell) in NO
            found.append(Status.DROPPED if is_no else self._meanings.get(word_of(cell), Status.ENROLLED))
        return max(found, key=[*Status].index, default=Status.ENROLLED)

    def unknown_cells(self, row: Row) -> list[str]:
        """Returns the cells whose meaning would decide about the row."""
        cells = (row.cells[place] for place in self._with_words)
        unknown = [cell for cell in cells if word_of(cell) not in self._meanings]
        return [] if self.status(row) is Status.DROPPED else unknown
