"""Makes one name of the columns in which a roster has its parts."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.content.tables.columns import LOCAL_NAMES, NAME_OR_PART, plain, unknown_column
from bot.content.tables.csv_files import ImportedTable
from bot.core.bad_values import BadFiles
from documents.language.name_order import by_family_name
from documents.language.name_search import plain_words
from documents.tables import Row
from protos.shared.fixed_unicode import is_wide

CHOICES = {
    "name": ("name",),
    "first name": ("given_name", "middle_name"),
    "last name": ("family_prefix", "family_name", "second_family_name"),
}
"""What the user can choose columns for, and the meanings of the usual columns that a choice replaces."""
NICKNAMES = ("preferredfirstname", "preferred/firstname")
"""These columns need not have a part of the full name."""
SHORT_GIVEN, SHORT_FAMILY = ("first", "given", "ad"), ("last", "family")
"""These have other meanings too, so they count only beside a column for the other part."""
_NO_PART = frozenset({"", "-", "–", ".", "n/a", "#n/a", "NULL", "N/A", "#N/A", "NMN"})
"""Unlike other placeholders, these are nobody's name: Null and None are."""


@dataclass(frozen=True, slots=True)
class NameColumns:
    """The positions of the columns."""

    whole: Sequence[int] = ()
    given: Sequence[int] = ()
    middle: Sequence[int] = ()
    prefix: Sequence[int] = ()
    family: Sequence[int] = ()

    @property
    def places(self) -> list[int]:
        return [*self.whole, *self.given, *self.middle, *self.prefix, *self.family]

    def name(self, row: Row) -> str:
        """Lists infer the family name from the name. Where they would be wrong, it comes first, before a
        comma: "García Márquez, Gabriel"."""
        family, with_prefix = _joined(row, self.family), self._with_prefix(row)
        given = _joined(row, [*self.given, *self.middle])
        name = _joined(row, self.whole) or f"{given} {with_prefix}".strip()
        others = name.removeprefix(f"{with_prefix} ").removesuffix(f" {with_prefix}")
        if not family or "," in name or others == name:
            return name
        is_inferred = by_family_name(name)[0] in {
            by_family_name(f"{each}, x")[0] for each in (family, with_prefix)
        }
        return name if is_inferred else f"{with_prefix}, {others}"

    def simple_name(self, row: Row) -> str:
        """Without a middle name, and in the order of the file. An account that has this name keeps it."""
        return _joined(row, self.whole) or f"{_joined(row, self.given)} {self._with_prefix(row)}".strip()

    def _with_prefix(self, row: Row) -> str:
        prefix, family = _joined(row, self.prefix), _joined(row, self.family)
        return family if family.startswith(f"{prefix} ") else f"{prefix} {family}".strip()


def name_columns(sheet: ImportedTable, found: Mapping[str, int], chosen: Mapping[str, str]) -> NameColumns:
    """`found` has the positions of the usual columns, and `chosen` the user's choices. Raises BadFiles."""
    picked = {key: _places(chosen[key], sheet.columns) for key in CHOICES if key in chosen}
    replaced = {"name", *(each for key in picked for each in CHOICES[key])} if picked else set()
    if picked.keys() == {"name"}:
        replaced |= {"given_name", "middle_name"}
    taken = {place for places in picked.values() for place in places}

    def usual(*meanings: str) -> list[int]:
        return [found[each] for each in meanings if each in found and each not in replaced]

    whole, prefix = picked.get("name", usual("name")), usual("family_prefix")
    given = picked.get("first name", usual("given_name"))
    family = picked.get("last name", usual("family_name", "second_family_name"))
    titles = [plain(each) for each in sheet.columns]
    if given and family:
        if not picked and whole and titles[whole[0]] in LOCAL_NAMES:
            whole = []
    elif part := given or family:
        title, other = titles[part[0]], found.get("name")
        if not picked and title in (*SHORT_GIVEN, *SHORT_FAMILY):
            given, family = [], []
        elif other is not None and other not in taken and "name" not in picked:
            if (picked or title not in NICKNAMES) and _is_other_part(
                sheet, other, part[0], is_family=not given
            ):
                whole, given, family = [], given or [other], family or [other]
            else:
                whole = [other]
    return NameColumns(whole, given, usual("middle_name") if given else [], prefix if family else [], family)


def _places(typed: str, names: Sequence[str]) -> list[int]:
    """Several columns are joined by +. Raises BadFiles."""
    places = {plain(name): place for place, name in enumerate(names)}
    if typed in names:
        return [names.index(typed)]
    parts = [typed] if plain(typed) in places else [each.strip() for each in typed.split("+")]
    if unknown := [each for each in parts if plain(each) not in places]:
        raise BadFiles(unknown_column(unknown[0], names))
    return [places[plain(each)] for each in parts]


def _is_other_part(sheet: ImportedTable, name: int, part: int, *, is_family: bool) -> bool:
    """Whether a column has only the rest of the name in most rows, as "Nom" has beside "Prénom"."""
    may_be_long = plain(sheet.columns[name]) in NAME_OR_PART

    def is_rest(words: Sequence[str], others: Sequence[str], cell: str) -> bool:
        # Chinese, Japanese and Korean names have no spaces.
        # A whole name would contain the family name, but need not contain a nickname.
        is_part = (is_family or len(cell.split()) == 1) and not is_wide(cell.strip()[0])
        return (may_be_long or is_part) and set(words).isdisjoint(others)

    cells = [(row.cells[name], plain_words(row.cells[part])) for row in sheet.rows]
    votes = [is_rest(plain_words(cell), others, cell) for cell, others in cells if cell.strip() and others]
    return 2 * sum(votes) > len(votes)


def _joined(row: Row, places: Sequence[int]) -> str:
    return " ".join(word for at in places if row.cells[at] not in _NO_PART for word in row.cells[at].split())
