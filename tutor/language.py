"""Asks for a question in the language of the materials, for a tutor without multilingual models."""

import re
import tomllib
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from documents.language.languages import CHARACTERS_MAX, language_of
from tutor.types import Passage

SECOND_LANGUAGE_SHARE = 0.2
"""The materials may have several languages: each with this share of the text of the first."""

_BETWEEN_SENTENCES = re.compile(r"(?<=[.?!])\s")


@dataclass(frozen=True, slots=True)
class Wording:
    names: tuple[str, ...]
    """Translations of "in English" and so on, in the order of the languages."""
    refusal: str
    """The reply, with a placeholder for one of the `names` of the languages."""


def wrong_language_reply(query: str, passages: Iterable[Passage]) -> str:
    """Asks for a question in the language of the passages, in the language of `query`. Empty if `query` is in
    a language of the passages, or if languages.toml lacks one of the two."""
    wordings, asked = _wordings(), language_of(query)
    if asked is None or asked not in wordings:
        return ""
    written = _languages_of(passages)
    if not written or asked in written or written[0] not in wordings:
        return ""
    wording = wordings[asked]
    return wording.refusal.format(language=wording.names[list(wordings).index(written[0])])


def _languages_of(passages: Iterable[Passage]) -> list[str]:
    """Returns the languages of the passages, the most frequent first."""
    lengths: Counter[str] = Counter()
    for passage in passages:
        for sentence in _BETWEEN_SENTENCES.split(passage.text[:CHARACTERS_MAX]):
            if tag := language_of(sentence):
                lengths[tag] += len(sentence)
    ranked = lengths.most_common()
    return [tag for tag, length in ranked if length >= SECOND_LANGUAGE_SHARE * ranked[0][1]]


@cache
def _wordings() -> Mapping[str, Wording]:
    """Returns the wording of each language by its tag."""
    written = tomllib.loads(Path(__file__).with_name("languages.toml").read_text(encoding="utf-8"))
    return {tag: Wording(tuple(each["names"]), each["refusal"]) for tag, each in written.items()}
