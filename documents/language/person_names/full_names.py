"""Finds people by their whole names, as a file has them."""

from collections.abc import Mapping, Sequence, Set

from documents.language.name_search import Fit, fit, whole_forms
from documents.language.person_names.typed_names import people_called

_CHARACTERS_READ = 300
"""Limits the work for one cell."""


class FullNames:
    """An index, so that a file with a row for each student is not compared with the class row by row."""

    def __init__(self, names: Mapping[str, str], disabled: Set[str] = frozenset()) -> None:
        """`names` are by username. A disabled user is found only if nobody else has the name."""
        self._names = names
        self._disabled = disabled
        self._by_form: dict[str, list[str]] = {}
        for username, name in names.items():
            for form in whole_forms(name):
                self._by_form.setdefault(form, []).append(username)

    def owners(self, name: str) -> Sequence[str]:
        """The usernames of the people with this name. "Diallo, Amara" is the same as "Amara Diallo"."""
        forms = sorted(whole_forms(name[:_CHARACTERS_READ]))
        alike = [each for form in forms for each in self._by_form.get(form, ())]
        alike = [each for each in alike if fit(name, self._names[each]) >= Fit.ALL_WORDS]
        alike = [each for each in alike if each not in self._disabled] or alike
        return people_called(name, {each: self._names[each] for each in alike}).usernames
