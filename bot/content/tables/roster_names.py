"""Makes one name of the columns in which a roster has its parts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.content.tables.columns import plain, unknown_column
from bot.content.tables.csv_files import Sheet
from bot.core.command import BadFiles
from documents.tables import Row
from protos.shared.name_order import by_family_name
from protos.shared.name_search import plain_words

CHOICES = {
    "name": ("name",),
    "first name": ("given_name", "middle_name"),
    "last name": ("family_prefix", "family_name", "second_family_name"),
}
"""What the user can choose columns for, and the meanings of the usual columns that a choice replaces."""
NICKNAMES = ("preferredfirstname", "preferred/firstname")
"""These columns need not have a part of the full name."""
_NO_PART = frozenset({"", "-", "–", ".", "n/a", "#n/a", "NULL", "N/A", "#N/A", "NMN"})
"""Unlike other placeholders, these are nobody's name: Null and None are."""


@dataclass(frozen=True, slots=True)
class NameColumns:
    """The positions of the columns."""

    whole: Sequence[int] = ()
    given: Sequence[int] = ()
    prefix: Sequence[int] = ()
    family: Sequence[int] = ()

    @property
    def places(self) -> list[int]:
        return [*self.whole, *self.given, *self.prefix, *self.family]

    def name(self, row: Row) -> str:
        """Lists infer the family name from the name. Where they would be wrong, it comes first, before a
        comma: "García Márquez, Gabriel"."""
        whole, given, prefix, family = (
            _joined(row, each) for each in (self.whole, self.given, self.prefix, self.family)
        )
        with_prefix = family if family.startswith(f"{prefix} ") else f"{prefix} {family}".strip()
        name = whole or f"{given} {with_prefix}".strip()
        others = name.removeprefix(f"{with_prefix} ").removesuffix(f" {with_prefix}")
        if not family or "," in name or others == name:
            return name
        is_inferred = by_family_name(name)[0] in {
            by_family_name(f"{each}, x")[0] for each in (family, with_prefix)
        }
        return name if is_inferred else f"{with_prefix}, {others}"


def name_columns(sheet: Sheet, found: Mapping[str, int], chosen: Mapping[str, str]) -> NameColumns:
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
    # "Nom" beside "Prénom", and "Nombre" beside "Apellidos", have only the other part.
    if (other := found.get("name")) is not None and other not in taken and "name" not in picked:
        part = given or family
        is_nickname = not picked and given and plain(sheet.columns[given[0]]) in NICKNAMES
        if part and not (given and family) and not is_nickname:
            if _contains(sheet.rows, other, part[0]):
                whole = [other]
            else:
                whole, given, family = [], given or [other], family or [other]
    middle = [each for each in usual("middle_name") if given]
    return NameColumns(whole, [*given, *middle], prefix if family else [], family)


def _places(typed: str, names: Sequence[str]) -> list[int]:
    """Several columns are joined by +. Raises BadFiles."""
    places = {plain(name): place for place, name in enumerate(names)}
    if typed in names:
        return [names.index(typed)]
    parts = [typed] if plain(typed) in places else [each.strip() for each in typed.split("+")]
    if unknown := [each for each in parts if plain(each) not in places]:
        raise BadFiles(unknown_column(unknown[0], names))
    return [places[plain(each)] for each in parts]


def _contains(rows: Sequence[Row], whole: int, part: int) -> bool:
    """Whether one column has the words of the other in most rows."""
    pairs = [(plain_words(row.cells[whole]), plain_words(row.cells[part])) for row in rows]
    return 2 * sum(not set(one).isdisjoint(other) for one, other in pairs) >= sum(all(each) for each in pairs)


def _joined(row: Row, places: Sequence[int]) -> str:
    return " ".join(word for at in places if row.cells[at] not in _NO_PART for word in row.cells[at].split())
