"""Matches the words of a search in indexed passages and in other texts, by the same rules."""

import json
import re
import sqlite3
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from itertools import accumulate, groupby
from typing import Any, Final

from peewee import ModelSelect
from playhouse.sqlite_ext import FTS5Model

from documents.language.name_search import is_letter
from documents.language.scripts import UNSPACED
from documents.language.stop_words import STOP_WORDS
from storage.state.connection import bound_database
from storage.state.models.materials import Passage, PassageIndex, UnspacedIndex
from storage.state.search import SEARCH_TERMS_MAX, question_terms, with_bold_letters
from storage.state.sets import among, tuples
from storage.state.signed_words import SignedWords
from storage.state.unspaced_index import TOKENIZER, spaced

Marks = list[tuple[int, int]]
"""The start and the end of each matching word of a text."""

DIVIDED_WORDS_MAX: Final = 8
DIVIDED_LETTERS_MAX: Final = 40
"""Each letter of a search costs a look-up, so a longer search or word is not matched in parts."""

_HYPHEN: Final = re.compile(r"(?<=\w)-\n?(?=\w)")
_GAP: Final = "\x01"
"""Separates the letters of a script without spaces."""
_EDGE: Final = "\x02"
"""Stands before and after a match."""
_RESERVED: Final = re.compile(f"[\0{_GAP}{_EDGE}]")


@dataclass(frozen=True, slots=True)
class WordQuery:
    """FTS5 queries. The words are quoted, so a search cannot contain query syntax."""

    all_words: str
    any_word: str
    phrase: str
    """Empty for a single word."""
    is_prefix: bool
    """The last word may be the beginning of a longer one."""
    unbroken: str
    """Like `all_words`, but no word is matched in two parts."""
    signed: SignedWords

    @classmethod
    def of(cls, typed: str, *, is_prefix: bool = False) -> WordQuery:
        """Stop words count only if there are no others: "while" is a subject in a programming course.

        A PDF does not tell whether the hyphen at the end of a line belongs to the word. So "well-known" also
        matches "wellknown", and "consensus" also "consen-sus".
        """
        signed = SignedWords.of(typed)
        words, gaps = _words_and_gaps(typed)
        is_keyword = [word.lower() not in STOP_WORDS or signed.has_sign(word) for word in words]
        chosen = [at for at in range(len(words)) if is_keyword[at]] or range(len(words))
        wildcard = "*" if is_prefix and words and not signed.has_sign(words[chosen[-1]]) else ""
        whole, with_parts = [], []
        for at in chosen:
            forms = [f'"{each}"{wildcard * (at == chosen[-1])}' for each in with_bold_letters(words[at])]
            for first in range(max(0, at - 1), min(at + 1, len(words) - 1)):
                pair = words[first : first + 2]
                is_compound = gaps[first] == "-" or (
                    gaps[first] == " " and all(is_keyword[first : first + 2])
                )
                if is_compound and "".join(pair).isalpha():
                    forms.append(f'"{"".join(pair)}"')
            whole.append(f"({' OR '.join(forms)})")
            parts = _in_two_parts(words[at]) if len(chosen) <= DIVIDED_WORDS_MAX else []
            with_parts.append(f"({' OR '.join([*forms, *parts])})")
        whole, with_parts = whole or ['""'], with_parts or ['""']
        phrase = f'"{" ".join(words)}"{wildcard}' if len(words) > 1 else ""
        return cls(
            " AND ".join(with_parts),
            " OR ".join(with_parts),
            phrase,
            bool(wildcard),
            " AND ".join(whole),
            signed,
        )

    def confirmed(self, texts: Sequence[str]) -> list[int]:
        """The positions of the true matches among texts that match `all_words`. An index knows neither the
        sign of C++, nor whether a hyphen is between two parts of a word."""
        joined = [f"{text}\n{_HYPHEN.sub('', text)}" if "-" in text else text for text in texts]
        return [at for at in _matching(joined, self.unbroken) if self.signed.are_in(texts[at])]

    def matching(self, texts: Sequence[str]) -> list[int]:
        """The positions of the texts that have all words."""
        found = list(_matching(texts, self.all_words))
        return [found[at] for at in self.confirmed([texts[at] for at in found])]

    def marks(self, texts: Sequence[str]) -> dict[int, Marks]:
        """The marks of the texts that have any of the words, by their position."""
        found = {}
        for at, marks in _matching(texts, self.any_word).items():
            text = texts[at]
            ends = ((start, self.signed.end_of(text, start, end)) for start, end in marks)
            if kept := [(start, end) for start, end in ends if end]:
                found[at] = kept
        return found


def _words_and_gaps(typed: str) -> tuple[list[str], list[str]]:
    """The words of a search, and the characters that follow each."""
    words: list[str] = []
    gaps: list[str] = []
    for is_word, characters in groupby(UNSPACED.sub(r" \g<0> ", typed), _is_in_word):
        run = "".join(characters).strip("_")
        if is_word and any(map(str.isalnum, run)):
            words.append(spaced(run.lower() if run.isascii() else run))
            gaps.append("")
        elif gaps:
            gaps[-1] += run
    return words[:SEARCH_TERMS_MAX], gaps


def _in_two_parts(word: str) -> list[str]:
    """The phrases that an index has for the word if a hyphen divides it."""
    if not word.isalpha() or len(word) > DIVIDED_LETTERS_MAX:
        return []
    return [f'"{word[:at]} {word[at:]}"' for at in range(2, len(word) - 1)]


def _is_in_word(character: str) -> bool:
    return is_letter(character) or character.isalnum() or character == "_"


def confirmed_rows(indexes: Sequence[type[FTS5Model]], table: Any, query: WordQuery) -> list[int]:
    """The sorted numbers of the passages in `table` that have all words. It reads only the doubtful ones."""
    found = matching_rows(indexes, query.all_words)
    in_parts = set(found).difference(matching_rows(indexes, query.unbroken) if found else ())
    if not (doubtful := found if query.signed else in_parts):
        return found
    rows = table.select(table.number, table.heading, table.text).where(among(table.number, doubtful))
    texts = {number: f"{heading}\n{text}" for number, heading, text in tuples(rows)}
    wrong = {number for number, text in texts.items() if not query.signed.are_in(text)}
    divided = sorted(in_parts)
    wrong |= in_parts - {divided[at] for at in query.confirmed([texts[number] for number in divided])}
    return [number for number in found if number not in wrong]


def materials_found_by(words: str) -> ModelSelect[Passage]:
    """Selects the numbers of the materials in which one passage contains all keywords of a search."""
    query = WordQuery.of(words)
    has_keywords = question_terms(words) or query.signed
    found = confirmed_rows((PassageIndex, UnspacedIndex), Passage, query) if has_keywords else []
    return Passage.select(Passage.material).where(among(Passage.number, found))


def matching_rows(indexes: Sequence[type[FTS5Model]], query: str) -> list[int]:
    """The sorted numbers of the rows that match in any of the indexes. It reads no text, and one array is
    several times faster to fetch than its rows."""
    numbers: list[int] = []
    for index in indexes:
        table = index._meta.table_name
        sql = f"SELECT json_group_array(rowid) FROM {table} WHERE {table} MATCH ?"  # noqa: S608
        ((listed,),) = bound_database().execute_sql(sql, (query,)).fetchall()
        if found := json.loads(listed):
            numbers = sorted({*numbers, *found} if numbers else found)
    return numbers


def _matching(texts: Sequence[str], query: str) -> dict[int, Marks]:
    """The marks of the matching texts, by their position in `texts`. The index for that is in memory, and
    lasts only for this call."""
    if not texts:
        return {}
    with closing(sqlite3.connect(":memory:")) as scratch:
        scratch.execute(f"CREATE VIRTUAL TABLE texts USING fts5 (text, columnsize=0, {TOKENIZER})")
        scratch.executemany(
            "INSERT INTO texts (rowid, text) VALUES (?, ?)", enumerate(map(_with_gaps, texts))
        )
        rows = scratch.execute(
            "SELECT rowid, highlight(texts, 0, ?, ?) FROM texts WHERE texts MATCH ? ORDER BY rowid",
            (_EDGE, _EDGE, query),
        )
        return {position: _marks(highlighted) for position, highlighted in rows}


def _with_gaps(text: str) -> str:
    plain = _RESERVED.sub(" ", text)
    return plain if plain.isascii() else UNSPACED.sub(lambda run: _GAP.join(["", *run[0], ""]), plain)


def _marks(highlighted: str) -> Marks:
    edges = list(accumulate(map(len, highlighted.replace(_GAP, "").split(_EDGE))))
    return list(zip(edges[::2], edges[1::2], strict=False))
