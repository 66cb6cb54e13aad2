"""Recognises the language of a question or a passage, without a model.

Each word is evidence. The frequent words of a language (languages.toml) and other scripts count most. An
ordinary English word counts little, because all languages borrow terms. An unknown word may be a term, a name
or a typo, so it counts only if its spelling is unlike English. Code and quotations do not count.

The result depends on Python's version of Unicode, so apply must not use it.
"""

import re
import tomllib
import unicodedata
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from documents import fences
from documents.language.words import words_of

ENGLISH = "en"
GERMAN = "de"
OTHER = "und"
"""The tag of a language that is not English, and has no frequent word of any listed language."""

CHARACTERS_MAX = 2_000
"""Only the beginning of a longer text is read."""
EVIDENCE_MIN = 1.5
"""Another language needs this much more evidence than English. The weights of the words follow."""
_OTHER_SCRIPT = 3.0
_FREQUENT = 2.0
_FREQUENT_BUT_AMBIGUOUS = 0.9
_ACCENTED = 1.1
_ODDLY_SPELLED = 0.6
_UNKNOWN = 0.3
_ORDINARY_ENGLISH = 0.2
_NAME_SHARE = 0.3
"""A word that may be part of a name has this share of its weight: "El Niño"."""

_LATIN = "A-Za-zÀ-ÖØ-öø-ɏḀ-ỿ"
_LATIN_WORD = re.compile(f"[{_LATIN}]+")
_OTHER_WORD = re.compile(
    "[Ά-ώ]{3,}|[Ττ]ι"  # Shorter Greek words are more often symbols.
    "|[\u0400-\u0dff\u10a0-\u139f]{2,}|[\uac00-\ud7a3]+"  # These scripts have spaces between words.
    "|[\u0e00-\u109f\u1780-\u17ff]{2,5}|[\u3040-\u30ff\u3400-\u9fff]{1,2}"
)
_CODE_BLOCK = re.compile(rf"{fences.TYPED_BLOCK}|`[^`\n]*`")
_QUOTATION = re.compile(r'"[^"\n]{1,200}"|[“„][^“”\n]{1,200}[“”]|(?<!\w)\'[^\'\n]{1,200}\'(?!\w)')
_TOKEN = re.compile(f"[!-~{_LATIN}’]+")
_SIGN_OF_CODE = re.compile(r"[\d=\\/@$<>{}^+]|\w[_.(\[]\w|\(\)|^-+\w|[a-z][A-Z]")
_CONTRACTION = re.compile(r"(?<=\w)['’](?:s|d|m|ll|re|ve)\b|(?<=n)['’](?=t\b)")
_LETTERS = str.maketrans({"ł": "l", "ø": "o", "æ": "ae", "œ": "oe", "đ": "d", "ı": "i"})
_TERMS_AND_NAMES = words_of(
    "ada adj ale aux cam cum dat ella fran jake mag meg mia mina mit mon pod proc sig sina sera "
    "tem til tot tut volt yang"
)
"""These frequent words of other languages also occur in English chats, and english_words.txt lacks them."""


@dataclass(frozen=True, slots=True)
class _Language:
    letters: frozenset[str]
    words: frozenset[str]


def is_english(text: str) -> bool:
    """Whether the text is English or in no language, as terms, names, code and numbers are."""
    return language_of(text) in {ENGLISH, None}


def language_of(text: str) -> str | None:
    """Returns a tag of languages.toml or OTHER, or None if the text has no clear signs of any language."""
    prose = _prose(text)
    languages = _languages()
    others = _OTHER_WORD.findall(prose)
    foreign = _OTHER_SCRIPT * len(others) + _FREQUENT * ("¿" in prose)
    # This is the evidence that a language has in addition to `foreign`, which counts for all but English.
    own = dict.fromkeys([OTHER, *languages], 0.0)
    for word in set(others):
        for tag in _tags_by_word().get(_plain(word), ()):
            own[tag] += _FREQUENT
    for (word, share), count in Counter(_latin_words(prose)).items():
        plain = _plain(word)
        unlisted, listed = _weights(word, plain)
        # Repetitions count less: the word may be a variable, or a value in a table.
        times = share * (count**0.5 if len(word) > 2 else 1)
        foreign += times * unlisted
        for tag in _tags_by_word().get(plain, ()):
            own[tag] += times * (listed - unlisted)
    english, best = own.pop(ENGLISH), max(own.values())
    may_be_terms = best <= _UNKNOWN and prose.isascii()
    if may_be_terms or foreign + best < EVIDENCE_MIN:
        return ENGLISH if english > best else None
    letters = set(prose.lower())
    return max(own, key=lambda tag: (own[tag], own[tag] and len(letters & languages[tag].letters)))


@cache
def english_words() -> frozenset[str]:
    """Returns the 17,823 words that occur in at least 12 of 109 openly licensed books and manuals."""
    return frozenset(Path(__file__).with_name("english_words.txt").read_text(encoding="ascii").split())


def _prose(text: str) -> str:
    """Removes code, and quotations unless the text is nothing else."""
    text = _CODE_BLOCK.sub(" ", unicodedata.normalize("NFC", text[:CHARACTERS_MAX]))
    unquoted = _QUOTATION.sub(" ", text)
    text = unquoted if any(map(str.isalpha, unquoted)) else text
    return _TOKEN.sub(lambda token: " " if _SIGN_OF_CODE.search(token[0]) else token[0], text)


def _latin_words(prose: str) -> Iterator[tuple[str, float]]:
    """Yields each word in lower case, with the share of its weight that counts."""
    words = _LATIN_WORD.findall(_CONTRACTION.sub("", prose))
    is_shouted = len(words) > 2 and prose.isupper()
    for at, word in enumerate(words):
        is_plain = word.islower() or is_shouted or (at == 0 and word.istitle())
        yield word.lower(), 1.0 if is_plain else _NAME_SHARE


def _weights(word: str, plain: str) -> tuple[float, float]:
    """Returns the word's evidence against English, for a language that does not list it and for one that
    does."""
    if not word.isascii():
        return _ACCENTED, _FREQUENT
    if len(word) == 1:
        return 0.0, _UNKNOWN
    if word in _languages()[ENGLISH].words:
        return -_FREQUENT, 0.0
    if word in english_words():
        return -_ORDINARY_ENGLISH, _FREQUENT_BUT_AMBIGUOUS
    if len(word) == 2 or word in _TERMS_AND_NAMES:
        return 0.0, _FREQUENT_BUT_AMBIGUOUS
    is_odd = len(word) > 4 and not _english_triples().issuperset(_triples(plain))
    return _ODDLY_SPELLED if is_odd else _UNKNOWN, _FREQUENT


def _plain(word: str) -> str:
    """Returns the word in lower case and without accents, which many people omit."""
    if word.isascii():
        return word.lower()
    letters = unicodedata.normalize("NFD", word.casefold().translate(_LETTERS))
    return "".join(each for each in letters if not unicodedata.combining(each))


def _triples(word: str) -> Iterator[str]:
    padded = f" {word} "
    return (padded[at : at + 3] for at in range(len(word)))


@cache
def _english_triples() -> frozenset[str]:
    return frozenset(triple for word in english_words() for triple in _triples(word))


@cache
def _languages() -> Mapping[str, _Language]:
    written = tomllib.loads(Path(__file__).with_name("languages.toml").read_text(encoding="utf-8"))
    return {
        tag: _Language(frozenset(each["letters"]), frozenset(map(_plain, each["words"].split())))
        for tag, each in written.items()
    }


@cache
def _tags_by_word() -> Mapping[str, list[str]]:
    tags: dict[str, list[str]] = {}
    for tag, language in _languages().items():
        for word in language.words:
            tags.setdefault(word, []).append(tag)
    return tags
