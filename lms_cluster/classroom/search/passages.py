"""Finds and ranks the indexed passages of materials and sheets.

The passages of a file have consecutive numbers, so the index alone tells how often each file matches. A rank
depends only on the file itself. BM25 would read a row for each match, and depend on the words of files that
the reader may not see.
"""

from bisect import bisect_left
from collections.abc import Sequence
from typing import Any

from peewee import fn
from playhouse.sqlite_ext import FTS5Model

from lms_cluster.classroom.search.found import WholeHit
from protos import lms_pb2 as lms
from storage.state.models.materials import Passage
from storage.state.models.sheets import SheetPassage
from storage.state.word_query import WordQuery, confirmed_rows, matching_rows

Rank = tuple[int, int, int]
"""How many passages have the words in their heading, as a phrase, and at all. Higher is better."""


class PassageMatches:
    def __init__(
        self, indexes: Sequence[type[FTS5Model]], table: type[Passage | SheetPassage], query: WordQuery
    ) -> None:
        self._all = confirmed_rows(indexes, table, query)
        self._headed: list[int] = []
        self._with_phrase: list[int] = []
        self._repeated: set[int] = set()
        """They only continue a section whose heading matches."""
        in_heading, confirmed = f"heading : ({query.unbroken})", set(self._all)
        if self._all:
            self._headed = [each for each in matching_rows(indexes, in_heading) if each in confirmed]
        if self._all and query.phrase:
            self._with_phrase = [each for each in matching_rows(indexes, query.phrase) if each in confirmed]
        if self._headed:
            only_headed = matching_rows(indexes, f"({in_heading}) NOT (text : ({query.any_word}))")
            self._repeated = {number + 1 for number in self._headed}.intersection(only_headed)

    def within(self, passages: range) -> tuple[Rank, list[int]]:
        """The rank of a file, and its matching passages: the best first, then in reading order."""
        found = _within(self._all, passages)
        if not found:
            return (0, 0, 0), found
        headed, with_phrase = _within(self._headed, passages), _within(self._with_phrase, passages)
        rank = len(headed), len(with_phrase), len(found)
        if better := headed or with_phrase:
            for number in {better[0], *self._repeated.intersection(headed)}:
                position = bisect_left(found, number)
                if found[position : position + 1] == [number]:
                    del found[position]
            found.insert(0, better[0])
        return rank, found


def _within(numbers: list[int], passages: range) -> list[int]:
    return numbers and numbers[bisect_left(numbers, passages.start) : bisect_left(numbers, passages.stop)]


def first_passage(owner: Any) -> Any:
    """A column with the number of a file's first passage, or 0. `owner` is the passages' foreign key."""
    table = owner.model
    return fn.COALESCE(table.select(fn.MIN(table.number)).where(owner == owner.rel_field), 0)


def with_passage(
    hit: lms.SearchHit, table: type[Passage | SheetPassage], passages: range, number: int
) -> WholeHit:
    """Completes the hit with one of a file's `passages`, if the file has any."""
    if not passages:
        return WholeHit(hit, "")
    passage, last = table.get_by_id(number), table.get_by_id(passages[-1])
    hit.place, hit.heading = passage.place, passage.heading
    return WholeHit(hit, passage.text, passage.offset, last.offset + len(last.text))
