"""Puts the hits of all sources into one list. Each source selects what the reader may see with the function
of its own collection, so the search has no rule of visibility."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice, zip_longest

from documents.language.name_search import Fit
from documents.language.words import number
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import READERS
from lms_cluster.classroom.search.excerpts import with_excerpt
from lms_cluster.classroom.search.found import Found
from lms_cluster.classroom.search.in_assignments import Assignments
from lms_cluster.classroom.search.in_materials import Materials
from lms_cluster.classroom.search.in_messages import announcements, find_among, find_in_threads, own_feedback
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.word_query import WordQuery


@collection(lms.KIND_SEARCH_HIT, noun="search hit", see_all=READERS, filters=["words"], windows=True)
def find_hits(search: Search) -> list[lms.Item]:
    if not search.filter.words.strip():
        search.totals.append(0)
        return []
    skip = _skipped(search)
    query, documents = _documents(replace(search, after=None, window=None))
    search.totals.append(sum(len(found.keys) for found in documents))
    page = [found.read(key) for found, key in islice(_hits(documents), skip, skip + search.limit)]
    marks = query.marks([whole.text for whole in page])
    return [
        lms.Item(id=str(skip + position + 1), search_hit=with_excerpt(whole, marks.get(position, [])))
        for position, whole in enumerate(page)
    ]


def _skipped(search: Search) -> int:
    """The number of hits before the page. Raises LmsError INVALID_FIELD."""
    if search.window is not None:
        return search.window.skip
    last = number(str(search.after or 0))
    if last is None:
        raise invalid_field("page_token", "UNKNOWN_PAGE")
    return last


def _documents(search: Search) -> tuple[WordQuery, list[Found]]:
    """Searches for whole words, then with the last as the beginning of a word, and then by meaning."""
    materials, assignments = Materials(search), Assignments(search)
    announced, feedback = announcements(search), own_feedback(search)
    for is_prefix in (False, True):
        query = WordQuery.of(search.filter.words, is_prefix=is_prefix)
        documents = _merged(
            materials.find(query),
            assignments.find(query),
            assignments.find_in_sheets(query),
            find_among(announced, query),
            find_in_threads(search, query),
            find_among(feedback, query),
        )
        if any(found.title_fit not in (Fit.INSIDE, Fit.BEGINNING) for found in documents):
            break
    return query, documents or materials.meant()


def _merged(*sources: Sequence[Found]) -> list[Found]:
    """Matching titles come first. Then the sources take turns, so that many materials bury no assignment."""
    in_turns = [found for turn in zip_longest(*sources) for found in turn if found is not None]
    return sorted(in_turns, key=lambda found: found.title_fit, reverse=True)


def _hits(documents: Sequence[Found]) -> Iterator[tuple[Found, int]]:
    """The best hit of each document, and then the others."""
    for found in documents:
        yield found, found.keys[0]
    for found in documents:
        for key in found.keys[1:]:
            yield found, key
