"""The names of sections, and who is in which."""

from collections.abc import Iterable, Mapping, Sequence

from peewee import ModelSelect

from lms_cluster.classroom.validation import Fields
from protos.limits import SECTION_CHARACTERS_MAX, SECTIONS_MAX
from protos.shared import fixed_unicode
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.sections import SectionMember

_sections = CompiledSelect(
    SectionMember.select(SectionMember.user, SectionMember.section)
    .where(SectionMember.user.in_(LIST_PARAMETER) & (SectionMember.past_term + 0 == PARAMETER))
    .order_by(SectionMember.section)
)


def sections_by_user(usernames: Iterable[str], past_term: int = 0) -> Mapping[str, list[str]]:
    """The sorted names of the sections of each of these users."""
    sections: dict[str, list[str]] = {username: [] for username in usernames}
    for username, section in _sections.tuples(list(sections), past_term):
        sections[username].append(section)
    return sections


def sections_of(username: str, past_term: int = 0) -> list[str]:
    return sections_by_user([username], past_term)[username]


def members(sections: Iterable[str], past_term: int = 0) -> ModelSelect[SectionMember]:
    """Selects the usernames of the students and the staff of these sections."""
    wanted = (SectionMember.past_term == past_term) & SectionMember.section.in_(list(sections))
    return SectionMember.select(SectionMember.user).where(wanted)


class SectionNames:
    """Gives a section the spelling that it has already, so that "lab a" does not become a second "Lab A"."""

    def __init__(self, past_term: int = 0) -> None:
        rows = SectionMember.select(SectionMember.section).where(SectionMember.past_term == past_term)
        self._known = {fixed_unicode.casefold(name): name for (name,) in rows.distinct().tuples().iterator()}

    def checked(self, fields: Fields, field: str, names: Sequence[str]) -> list[str]:
        """Validates the names of new or existing sections, and returns them sorted and without duplicates. A
        name has no comma, because people type lists of sections with commas."""
        sections = set()
        for name in _limited(fields, field, names):
            fields.line(field, name, SECTION_CHARACTERS_MAX)
            if "," in name or ";" in name:
                fields.wrong(field, "SECTION_WITH_SEPARATOR")
            sections.add(self._known.setdefault(fixed_unicode.casefold(name), name))
        return sorted(sections)

    def existing(self, fields: Fields, field: str, names: Sequence[str]) -> list[str]:
        """Requires that the sections exist, and returns their names sorted and without duplicates."""
        sections = set()
        for name in _limited(fields, field, names):
            if fixed_unicode.casefold(name) in self._known:
                sections.add(self._known[fixed_unicode.casefold(name)])
            else:
                fields.wrong(field, "NO_SUCH_SECTION", section=name[:SECTION_CHARACTERS_MAX])
        return sorted(sections)


def _limited(fields: Fields, field: str, names: Sequence[str]) -> list[str]:
    fields.at_most(field, len(names), SECTIONS_MAX)
    return [name.strip() for name in names[:SECTIONS_MAX]]
