"""Full-text search over course materials and known answers, and the similarity of questions."""

import re
from bisect import bisect_right
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice, product
from typing import Any

from peewee import SQL, ModelSelect
from playhouse.sqlite_ext import FTS5Model

from documents.language.scripts import UNSPACED, UNSPACED_WORD, letter_pairs
from documents.language.stop_words import STOP_WORDS
from documents.language.words import stem
from protos.command_pb2 import Section
from protos.shared import fixed_unicode
from storage.state import unspaced_index
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, bound_database
from storage.state.models.faq import KnownAnswer, KnownAnswerIndex
from storage.state.models.materials import (
    Material,
    MaterialText,
    Passage,
    PassageIndex,
    UnspacedIndex,
    is_for_current_class,
)
from storage.state.sets import among, insert_rows, tuples

PassageRow = tuple[str, str, int, str]
"""The place, heading, offset and text of a passage."""

PASSAGE_WORDS = 120
"""Paragraphs are combined up to this many words. A paragraph is split if it has more than 1.5 times as
many."""
PASSAGE_CHARACTERS_MAX = 2_000
"""Also for text without paragraphs, sentences or words."""
QUESTION_TERMS_MAX = 400
"""More than the longest message has: a pasted error often comes last. BM25 gives rare terms most weight."""
QUESTION_PAIRS_MAX = 100
"""A question in a script without spaces is searched by this many pairs of letters."""
SEARCH_TERMS_MAX = 32
DEFINITION_TERMS_MAX = 2
"""Questions of at most so many keywords are taken to ask for a definition."""
DEFINITIONS_MAX = 4
FORMULA_LETTERS_MAX = 2
"""A term of so few letters is also searched in bold ones: "Ax" finds "𝐀𝐱". Each letter triples the work."""
HEADING_WEIGHT = 2.0
"""A match in the heading counts as much as two in the text."""
QUESTION_WEIGHT = 2.0
"""A match in the question counts as much as two in the answer."""

SIMILAR_SHARE = 0.5
"""Share of a question's significant words that a similar text has."""
SIMILAR_WORDS = 2
"""The minimum number of shared words, if both texts have as many."""

_ASSIGNMENT_ID = fixed_unicode.Pattern(r"\bA\d+\b")
SECTION_BORDER = "\n\n"
_PARAGRAPH_BORDER = re.compile(r"\n[^\S\n]*(?:\n[^\S\n]*)+")
_WORD = fixed_unicode.Pattern(r"\w+")


@dataclass(frozen=True, slots=True)
class _Splitting:
    word: fixed_unicode.Pattern
    sentence_border: re.Pattern[str]


_ARABIC_AND_INDIC = "\u0620-\u06d3\u0900-\u0963\u0966-\u0dff"
"""These ranges include the vowel signs, at which _WORD would end a word."""
_OTHER_SCRIPT = re.compile(f"[{_ARABIC_AND_INDIC}]|{UNSPACED.pattern}")
_LIKE_ENGLISH = _Splitting(_WORD, re.compile(r"(?<=[.!?])\s+"))
_ANY_SCRIPT = _Splitting(
    fixed_unicode.Pattern(rf"{UNSPACED_WORD.pattern}|[{_ARABIC_AND_INDIC}]+|(?:(?!{UNSPACED.pattern})\w)+"),
    re.compile(
        r"(?<=[.!?؟۔।॥။។])\s+|(?:(?<=[。！？])|(?<=[。！？][”」』）]))(?![。！？”」』）])"
        r"|(?<=[\u0e01-\u0edf])\s+(?=[\u0e01-\u0edf])"  # Thai and Lao end a sentence with a space.
    ),
)


@dataclass(frozen=True, slots=True)
class PassageMatch:
    number: int
    material: int
    material_title: str
    place: str
    heading: str
    text: str
    offset: int
    """In characters, from the start of the material's text."""
    score: float
    """BM25. Higher is better; only comparable within one search."""


def add_passages(material: int, sections: Sequence[Section], *, all_scripts: bool = True) -> int:
    """Store the text of a material as passages, index them, and return their number. The passages get
    consecutive numbers, on which the ranking in `lms_cluster.classroom.search.passages` relies."""
    rows = [(material, *passage) for passage in passages_of(sections, all_scripts=all_scripts)]
    MaterialText.create(material=material, text=SECTION_BORDER.join(section.text for section in sections))
    fields = Passage.material, Passage.place, Passage.heading, Passage.offset, Passage.text
    insert_rows(fields, rows)
    stored = Passage.select(Passage.number, Passage.heading, Passage.text).where(Passage.material == material)
    indexed = [PassageIndex.rowid, PassageIndex.heading, PassageIndex.text]
    PassageIndex.insert_from(stored, fields=indexed).execute()
    unspaced_index.add(bound_database(), tuples(stored))
    return len(rows)


def passages_of(sections: Sequence[Section], *, all_scripts: bool = True) -> Iterator[PassageRow]:
    start = 0
    for section in sections:
        for offset, passage in split_passages(section.text, all_scripts=all_scripts):
            yield section.place, section.heading, start + offset, passage
        start += len(section.text) + len(SECTION_BORDER)


def stored_passages(material: int) -> list[PassageRow]:
    stored = Passage.select(Passage.place, Passage.heading, Passage.offset, Passage.text)
    return tuples(stored.where(Passage.material == material).order_by(Passage.number))


def replace_passages(material: int, sections: Sequence[Section], *, all_scripts: bool = True) -> int:
    """Replace the text and the passages of a material, and return the number of passages."""
    stored = Passage.select(Passage.number, Passage.heading, Passage.text).where(Passage.material == material)
    _unindex(PassageIndex, stored)
    unspaced_index.remove(bound_database(), tuples(stored))
    Passage.delete().where(Passage.material == material).execute()
    MaterialText.delete().where(MaterialText.material == material).execute()
    return add_passages(material, sections, all_scripts=all_scripts)


class PassagePlaces:
    """Where in a material each position of its text is."""

    def __init__(self, material: int) -> None:
        rows = Passage.select(Passage.offset, Passage.place, Passage.heading).where(
            Passage.material == material
        )
        self._passages = tuples(rows.order_by(Passage.offset))

    def at(self, offset: int) -> tuple[str, str]:
        """The place and the heading. Raises LookupError before the first passage."""
        before = bisect_right(self._passages, offset, key=lambda passage: passage[0])
        if not before:
            raise LookupError(offset)
        _, place, heading = self._passages[before - 1]
        return place, heading


def split_passages(text: str, *, all_scripts: bool = True) -> Iterator[tuple[int, str]]:
    """Yield (offset, passage) pairs; every passage is a slice of `text` and not empty.

    Paragraphs are combined up to PASSAGE_WORDS. Long ones are split between sentences, or else between words.
    Without `all_scripts`, every script is split like English, as older rules of apply do.
    """
    is_other = all_scripts and not text.isascii() and _OTHER_SCRIPT.search(text)
    start, end, words = 0, 0, 0
    for low, high, count in _pieces(text, _ANY_SCRIPT if is_other else _LIKE_ENGLISH):
        if words and (words + count > PASSAGE_WORDS or high - start > PASSAGE_CHARACTERS_MAX):
            yield start, text[start:end]
            words = 0
        if not words:
            start = low
        # Text without words, such as a formula, counts as one word, so that passages stay bounded.
        end, words = high, words + max(count, 1)
    if words:
        yield start, text[start:end]


def _hits_in(index: type[FTS5Model]) -> ModelSelect[Any]:
    """Selects passages, the best first. The parameters are the query and the materials to leave out."""
    left_out = Passage.select(Passage.number).where(Passage.material.in_(LIST_PARAMETER))
    hits: ModelSelect[Any] = (
        index.select(index.rowid, index.bm25(HEADING_WEIGHT, 1.0).alias("badness"))
        .where(index.match(PARAMETER) & index.rowid.not_in(left_out))
        .order_by(SQL("badness"), index.rowid)
    )
    return hits


_hits = _hits_in(PassageIndex)
_defining = PassageIndex.select(PassageIndex.rowid).where(PassageIndex.match(PARAMETER))
_best_hits = CompiledSelect(_hits.limit(PARAMETER))
_best_unspaced_hits = CompiledSelect(_hits_in(UnspacedIndex).limit(PARAMETER))
_best_definitions = CompiledSelect(_hits.where(PassageIndex.rowid.in_(_defining)).limit(DEFINITIONS_MAX))
_numbered = CompiledSelect(
    Passage.select(Passage, Material)
    .join(Material)
    .where(Passage.number.in_(LIST_PARAMETER) & Material.number.not_in(LIST_PARAMETER))
)


def search_passages(question: str, limit: int, without: Sequence[int] = ()) -> list[PassageMatch]:
    """The passages that best match the words of a question, best first. Empty if the question has no
    keywords.

    `without` has the numbers of materials to leave out. For a question of one or two keywords, up to
    DEFINITIONS_MAX passages are added that define the last one. The question may be any text: its words are
    quoted, so it cannot contain query syntax.
    """
    terms = terms_in_any_script(question)
    if not terms:
        return []
    wanted = match_any([each for term in terms for each in with_bold_letters(term)]), list(without)
    hits = [*_best_hits.tuples(*wanted, limit), *_best_unspaced_hits.tuples(*wanted, limit)]
    badness: dict[int, float] = {}
    for number, bad in sorted(hits, key=lambda hit: hit[1]):
        if len(badness) < limit:
            badness.setdefault(number, bad)
    if len(terms) <= DEFINITION_TERMS_MAX:
        badness |= dict(_best_definitions.tuples(*wanted, _definition_of(terms[-1])))
    passages = {row.number: row for row in _numbered.rows(list(badness), [])}
    return [_match(passages[number], -bad) for number, bad in badness.items()]


def first_passages(limit: int, without: Sequence[int]) -> list[PassageMatch]:
    """The first passages of the oldest materials, with a score of 0."""
    rows = (
        Passage.select(Passage, Material)
        .join(Material)
        .where(Material.number.not_in(without))
        .order_by(Passage.number)
        .limit(limit)
    )
    return [_match(row, 0.0) for row in rows]


def numbered_passages(numbers: Sequence[int], without: Sequence[int]) -> list[PassageMatch]:
    """The existing passages with these numbers, in the same order and with a score of 0."""
    passages = {row.number: row for row in _numbered.rows(list(numbers), list(without))}
    return [_match(passages[number], 0.0) for number in numbers if number in passages]


def passages_around(
    material: int, offset: int, before: int, after: int, without: Sequence[int]
) -> list[PassageMatch]:
    """The passage at `offset` of the material's text and its neighbours, in order and with a score of 0."""
    rows = Passage.select(Passage, Material).join(Material)
    rows = rows.where((Passage.material == material) & Material.number.not_in(without))
    earlier = rows.where(Passage.offset <= offset).order_by(Passage.offset.desc()).limit(before + 1)
    later = rows.where(Passage.offset > offset).order_by(Passage.offset).limit(after)
    return [_match(row, 0.0) for row in (*reversed(list(earlier)), *later)]


def _definition_of(term: str) -> str:
    """An FTS5 query for sentences that start with a definition of the term."""
    return match_any([f"{term} {verb}" for verb in ("is", "are", "means")])


def _match(row: Passage, score: float) -> PassageMatch:
    return PassageMatch(
        row.number, row.material_id, row.material.title, row.place, row.heading, row.text, row.offset, score
    )


def materials_containing(terms: Sequence[str]) -> ModelSelect[Passage]:
    """Selects the numbers of the materials in which one passage contains all the terms."""
    return (
        Passage.select(Passage.material)
        .join(PassageIndex, on=(Passage.number == PassageIndex.rowid))
        .where(PassageIndex.match(" ".join(_quoted(terms))))
    )


def with_bold_letters(term: str) -> list[str]:
    """The term and its spellings in a formula. The index folds neither the style nor the case of those."""
    if len(term) > FORMULA_LETTERS_MAX or not re.fullmatch("[a-z]+", term):
        return [term]
    forms = [[chr(ord(first) + ord(letter) - ord("a")) for first in "a𝐚𝐀"] for letter in term]
    return ["".join(letters) for letters in product(*forms)]


def is_in_materials(terms: Sequence[str]) -> bool:
    """Whether one passage that the current class may read contains all the terms."""
    found = materials_containing(terms).join_from(Passage, Material)
    return bool(found.where(is_for_current_class()).exists())


def question_terms(question: str) -> list[str]:
    """The keywords of a question without repetitions, at most QUESTION_TERMS_MAX."""
    return list(dict.fromkeys(keywords(question)))[:QUESTION_TERMS_MAX]


def terms_in_any_script(question: str) -> list[str]:
    """The keywords, and for scripts without spaces the pairs of letters as their index has them."""
    pairs = dict.fromkeys(pair for run in UNSPACED.findall(question) for pair in letter_pairs(run))
    terms = question_terms(UNSPACED.sub(" ", question))
    terms += map(unspaced_index.spaced, islice(pairs, QUESTION_PAIRS_MAX))
    return terms


def keywords(text: str) -> Iterator[str]:
    """All words but the stop words, in lower case and in order."""
    return (word for word in map(fixed_unicode.lower, _WORD.findall(text)) if word not in STOP_WORDS)


def match_any(terms: Sequence[str]) -> str:
    """An FTS5 query for text that contains at least one of the terms."""
    return " OR ".join(_quoted(terms))


def match_all(words: str, *, spaced: bool) -> str:
    """An FTS5 query for text with all keywords of a search, or all its words if it has no keyword. `spaced`:
    the index has each letter of a script without spaces as a word."""
    pieces = re.sub(r'["\0]', " ", UNSPACED.sub(r" \g<0> ", words) if spaced else words).split()
    terms = [piece for piece in pieces if any(keywords(piece))] or pieces or [""]
    return " ".join(
        _quoted([unspaced_index.spaced(each) if spaced else each for each in terms[:SEARCH_TERMS_MAX]])
    )


def _quoted(terms: Sequence[str]) -> list[str]:
    """Quoted terms are no FTS5 syntax. They consist of word characters, so they contain no quotes."""
    return [f'"{term}"' for term in terms]


def _pieces(text: str, splitting: _Splitting) -> Iterator[tuple[int, int, int]]:
    """The bounds of the paragraphs, without surrounding white space, and their numbers of words. Long
    paragraphs are split."""
    for low, high in _between(_PARAGRAPH_BORDER, text, 0, len(text)):
        if (words := _words_if_fits(text, splitting, low, high, PASSAGE_WORDS * 3 // 2)) is not None:
            yield low, high, words
            continue
        for sentence_low, sentence_high in _between(splitting.sentence_border, text, low, high):
            yield from _split_by_length(text, splitting, sentence_low, sentence_high)


def _between(border: re.Pattern[str], text: str, low: int, high: int) -> Iterator[tuple[int, int]]:
    starts = [low]
    ends = []
    for match in border.finditer(text, low, high):
        ends.append(match.start())
        starts.append(match.end())
    for start, end in zip(starts, [*ends, high], strict=True):
        kept = text[start:end]
        if kept.strip():
            yield start + len(kept) - len(kept.lstrip()), end - len(kept) + len(kept.rstrip())


def _split_by_length(text: str, splitting: _Splitting, low: int, high: int) -> Iterator[tuple[int, int, int]]:
    while low < high:
        if (words := _words_if_fits(text, splitting, low, high, PASSAGE_WORDS)) is not None:
            yield low, high, words
            return
        end = min(low + PASSAGE_CHARACTERS_MAX, high)
        if next_word := next(islice(splitting.word.finditer(text, low, end), PASSAGE_WORDS, None), None):
            end = next_word.start()
        if kept := text[low:end].rstrip():
            yield low, low + len(kept), len(splitting.word.findall(kept))
        low = end


def _words_if_fits(text: str, splitting: _Splitting, low: int, high: int, words_max: int) -> int | None:
    if high - low > PASSAGE_CHARACTERS_MAX:
        return None
    words = len(splitting.word.findall(text, low, high))
    return words if words <= words_max else None


def store_known_answer(
    thread: int, question: str, answer: str, post: int, published: bool, known_ms: int
) -> None:
    """Store the answer to a thread for later questions, or replace the stored one. A published answer stays
    published."""
    earlier = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if earlier is not None:
        published = published or earlier.published
        delete_known_answer(thread)
    KnownAnswer.create(
        thread=thread,
        question=question,
        answer=answer,
        post=post,
        published=published,
        known_ms=known_ms,
    )
    KnownAnswerIndex.insert(rowid=thread, question=question, answer=answer).execute()


def delete_known_answers(threads: Collection[int]) -> int:
    """Returns the number of deleted answers."""
    these = among(KnownAnswer.thread, threads)
    _unindex(
        KnownAnswerIndex,
        KnownAnswer.select(KnownAnswer.thread, KnownAnswer.question, KnownAnswer.answer).where(these),
    )
    return int(KnownAnswer.delete().where(these).execute())


def delete_known_answer(thread: int) -> bool:
    """Returns whether there was a stored answer."""
    return bool(delete_known_answers([thread]))


def rebuild_known_answer_index() -> None:
    """Drops the words of deleted rows from the index, where they are otherwise only marked as deleted."""
    KnownAnswerIndex.rebuild()


def search_known_answers(question: str, limit: int) -> list[KnownAnswer]:
    """The known answers that share a keyword with the question, best first."""
    terms = question_terms(question)
    if not terms:
        return []
    badness = KnownAnswerIndex.bm25(QUESTION_WEIGHT, 1.0).alias("badness")
    hits = (
        KnownAnswerIndex.select(KnownAnswerIndex.rowid, badness)
        .where(KnownAnswerIndex.match(match_any(terms)))
        .order_by(SQL("badness"), KnownAnswerIndex.rowid)
        .limit(limit)
    )
    numbers = [number for number, _ in tuples(hits)]
    rows = {row.thread_id: row for row in KnownAnswer.select().where(KnownAnswer.thread.in_(numbers))}
    return [rows[number] for number in numbers]


def _unindex(index: type[FTS5Model], rows: ModelSelect[Any]) -> None:
    """To delete from an index without content, FTS5 needs the text that was indexed. `rows` selects the
    columns of the index, after the rowid."""
    table, columns = index._meta.table_name, ", ".join(index._meta.sorted_field_names)
    sql, parameters = rows.sql()
    bound_database().execute_sql(
        f"INSERT INTO {table} ({table}, {columns}) SELECT 'delete', * FROM ({sql})",  # noqa: S608
        parameters,
    )


@dataclass(frozen=True, slots=True)
class Wording:
    """The significant words of a text, for comparing it with many others."""

    stems: frozenset[str]
    assignment_ids: frozenset[str]

    @classmethod
    def of(cls, text: str) -> Wording:
        return cls(stems(text), frozenset(_ASSIGNMENT_ID.findall(fixed_unicode.upper(text))))

    def names_other_assignments(self, other: Wording) -> bool:
        ours, theirs = self.assignment_ids, other.assignment_ids
        return bool(ours and theirs) and ours.isdisjoint(theirs)

    def is_mostly_in(self, other: Wording) -> bool:
        """Whether `other` has enough of these words, and is not about other assignments."""
        asked, present = self.stems, other.stems
        enough = max(SIMILAR_SHARE * len(asked), min(SIMILAR_WORDS, len(asked), len(present)))
        return bool(asked) and len(asked & present) >= enough and not self.names_other_assignments(other)


def is_similar(question: str, text: str) -> bool:
    """Whether `text` has enough of the question's significant words, in any form. Questions about different
    assignments are not similar."""
    return Wording.of(question).is_mostly_in(Wording.of(text))


def is_narrower(asked: str, question: str) -> bool:
    """Whether `asked` only names a subject, as "What is Raft?" does, and `question` is more specific."""
    return len(question_terms(asked)) == 1 and len(question_terms(question)) > SIMILAR_WORDS


def stems(text: str) -> frozenset[str]:
    """Stems of the significant words."""
    return frozenset(map(stem, keywords(text)))
