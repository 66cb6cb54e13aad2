"""Which people a typed name means. It adds usernames and forms of address to the rules of `name_search`."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from documents.language.name_search import Fit, best, fit, has_accents, last_words, searched_text
from documents.language.person_names.words import TITLES

_TITLES_AT_START = re.compile(rf"(?:(?:{'|'.join(sorted(TITLES))})[. ]+)+", re.IGNORECASE)
_INITIAL = re.compile(r"[a-z]\.?")


@dataclass(frozen=True, slots=True)
class Match:
    """The people whom a typed name can mean, and how well it fits them."""

    usernames: Sequence[str]
    """The people who fit best."""
    fit: Fit
    rivals: Sequence[str] = ()
    """Others who have all the words too, as Mary Ann Lee has for "Ann Lee"."""

    @property
    def is_sure(self) -> bool:
        """Whether something may be saved for this person before the user has seen who it is."""
        return len(self.usernames) == 1 and self.fit >= Fit.WORDS and not self.rivals


def person_fit(typed: str, username: str, name: str, other_ids: Iterable[str] = ()) -> Fit:
    """`other_ids` are the student number and former usernames. They fit only loosely, because a number may
    be meant as points."""
    lower = typed.strip().lower()
    if lower.endswith(suffix := f"({username})"):  # as the bot shows people
        return Fit.EXACT if fit(lower.removesuffix(suffix), name) else Fit.NONE
    found = fit(typed, name)
    if titles := _TITLES_AT_START.match(typed):
        found = max(found, fit(typed[titles.end() :], name))
    if _INITIAL.fullmatch(lower) or lower.isdecimal():
        found = min(found, Fit.BEGINNING)
    if lower == username:
        return max(found, Fit.PHRASE)
    ids = [username, *map(str.lower, other_ids)]
    if lower.isdecimal():
        return Fit.BEGINNING if lower in ids else found
    if found < Fit.BEGINNING and lower and any(lower in each for each in ids):
        return Fit.BEGINNING if any(each.startswith(lower) for each in ids) else Fit.INSIDE
    return found


def candidates(typed: str, names: Mapping[str, str]) -> set[str]:
    """The usernames of all whose name or username can fit, and of a few others."""
    lower = typed.strip().lower()
    found = {username for username in names if lower in username or username in lower}
    for word in last_words(typed):
        found.update(username for username, name in names.items() if word in searched_text(name))
    return found


def person_fits(typed: str, names: Mapping[str, str]) -> dict[str, Fit]:
    """How well the words fit each person whom they fit at all, by username."""
    fits = ((each, person_fit(typed, each, names[each])) for each in candidates(typed, names))
    return {username: found for username, found in fits if found}


def people_fitting(typed: str, names: Mapping[str, str]) -> set[str]:
    """The usernames of all whom the words fit in any way, for the search of a list."""
    return set(person_fits(typed, names))


def people_called(
    typed: str, names: Mapping[str, str], other_ids: Mapping[str, Sequence[str]] | None = None
) -> Match:
    """Both mappings are by username. A username means its owner, but "Ben" with a capital is any Ben."""
    if typed in names:
        return Match([typed], Fit.EXACT)
    ids = other_ids or {}
    lower = typed.strip().lower()
    possible = candidates(typed, names) | {each for each in ids if lower in " ".join(ids[each]).lower()}
    fits = {
        each: person_fit(typed, each, names[each], ids.get(each, ())) for each in names if each in possible
    }
    top = max(fits.values(), default=Fit.NONE)
    full = [username for username, each in fits.items() if each >= Fit.ALL_WORDS]
    if top is Fit.EXACT and has_accents(typed):
        # Lê Hà is not Lê Hạ. But "Jose" may be José, and "Li Wei" may be Wei Li.
        full = [username for username in full if fits[username] is not Fit.WHOLE]
    if not full:
        return Match(best(fits), top)
    return Match(full, top, [username for username, each in fits.items() if Fit.WORDS <= each <= Fit.PHRASE])
