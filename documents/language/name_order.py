"""The order of people in lists: by family name. An account has only a full name, so the family name is
inferred from how that is written. A comma always settles it: "García Márquez, Gabriel"."""

import re
from collections.abc import Iterable
from typing import NamedTuple

from documents.language.person_names import TITLES
from documents.language.words import words_of
from protos.shared import fixed_unicode
from protos.shared.text_caches import text_cache

_TITLES = TITLES | words_of("mx sir dame rev ing dring dipling med rer nat phil habil")
_SUFFIXES = words_of("jr sr jnr snr ii iii iv phd md msc bsc mba esq")
PARTICLES = words_of(
    "al bin binti da das de del della den der di do dos du el la las le los ten ter van vom von zu zum zur"
)
_ASIDE = re.compile(r'\([^()]*\)|"[^"]*"|“[^“”]*”')
"""A nickname, pronouns, or the username that the nodes add to a namesake."""
_LAST_ASIDE = re.compile(r" \([^()]*\)$")
_ARTICLE = re.compile("^[ae]l-")
_LETTERS_OR_DIGITS = fixed_unicode.Pattern(r"[^\W_]+")
_NUMBER = re.compile("[0-9]+")
_NUMBER_DIGITS = 10
_PLAIN_LETTERS = str.maketrans(dict(zip("øłđðħıæœþ", [*"olddhi", "ae", "oe", "th"], strict=True)))


class _Word(NamedTuple):
    written: str
    plain: str
    """Without case, accents and punctuation."""

    @property
    def is_lower(self) -> bool:
        return self.written == fixed_unicode.lower(self.written)

    @property
    def is_upper(self) -> bool:
        return not self.is_lower and self.written == fixed_unicode.upper(self.written)


def by_family_name(name: str, username: str = "") -> tuple[str, str, str]:
    """A sort key. The username orders namesakes."""
    return *_family_and_given(name), username


def by_team_name(name: str) -> tuple[bool, list[str]]:
    """A sort key by which "Team 2" comes before "Team 12", and a team without a name comes last."""
    return not name, [word.plain for word in _words(name)]


@text_cache(32_768)
def _family_and_given(name: str) -> tuple[str, str]:
    first, *others = map(_words, re.split("[,，]", _ASIDE.sub(" ", name)))
    after_comma = [word for part in others for word in part]
    if first and not all(word.plain in _SUFFIXES for word in after_comma):
        family, given = _without_titles(first), _without_titles(after_comma)
    else:
        family, given = _split(_without_titles(first or after_comma or _words(name)))
    # As in libraries, "van Dijk" is under D, and "Van Dyke" under V.
    while len(family) > 1 and family[0].plain in PARTICLES and family[0].is_lower:
        given.append(family.pop(0))
    return " ".join(word.plain for word in family), " ".join(word.plain for word in given)


def _words(text: str) -> list[_Word]:
    words = (_Word(written, _plain(written)) for written in text.split())
    return [word for word in words if word.plain]


def _plain(word: str) -> str:
    bare = fixed_unicode.without_combining_marks(fixed_unicode.normalize("NFKD", _ARTICLE.sub("", word)))
    letters = "".join(_LETTERS_OR_DIGITS.findall(fixed_unicode.casefold(bare).translate(_PLAIN_LETTERS)))
    return _NUMBER.sub(lambda number: number[0].zfill(_NUMBER_DIGITS), letters)


def _without_titles(words: list[_Word]) -> list[_Word]:
    start = 0
    while start < len(words) - 1 and words[start].plain in _TITLES:
        start += 1
    return words[start:]


def _split(words: list[_Word]) -> tuple[list[_Word], list[_Word]]:
    """The family name and the other words of a name without a comma."""
    end = len(words)
    while end > 1 and _is_addition(words[end - 1]):
        end -= 1
    names, additions = words[:end], words[end:]
    if len(names) < 2 or fixed_unicode.is_wide(names[0].written[0]):  # Chinese, Japanese and Korean
        return names[:1], words[1:]
    # "CHEN Mei-Ling". Shorter words may be initials.
    capitals = [word for word in names if word.is_upper and len(word.plain) > 2 and "." not in word.written]
    if capitals and not all(word.is_upper for word in names):
        return capitals, [word for word in words if word not in capitals]
    start = end - 1
    while start > 1 and names[start - 1].plain in PARTICLES:
        start -= 1
    return names[start:], names[:start] + additions


def _is_addition(word: _Word) -> bool:
    return word.plain in _SUFFIXES or _NUMBER.fullmatch(word.plain) is not None


def as_spoken(name: str) -> str:
    """For a sentence or a title: "García Márquez, Gabriel" is Gabriel García Márquez. An aside at the end,
    such as a namesake's username, stays there. A name with any other aside is not changed."""
    aside = found[0] if (found := _LAST_ASIDE.search(name)) else ""
    bare = name.removesuffix(aside)
    family, *others = (part.strip() for part in re.split("[,，]", bare))
    if len(others) != 1 or not family or _ASIDE.search(bare):
        return name
    if all(word.plain in _SUFFIXES for word in _words(others[0])):
        return name
    return (f"{family}{others[0]}" if fixed_unicode.is_wide(family[0]) else f"{others[0]} {family}") + aside


def name_list(names: Iterable[str]) -> str:
    """Joins the names as they are spoken. If one still has a comma, it uses semicolons: "Ada Wren; Al King,
    Jr."."""
    listed = [as_spoken(each) for each in names]
    return ("; " if any("," in each for each in listed) else ", ").join(listed)
