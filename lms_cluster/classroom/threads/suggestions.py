"""What somebody sees before they post: similar threads, and the tutor's passage."""

from __future__ import annotations

from typing import Final

from lms_cluster.classroom.context import Search
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.threads.visibility import is_public, reads_entry
from protos import lms_pb2 as lms
from protos.tutor_index import QUESTIONS_MAX
from storage.state.models.questions import KnownAnswer, Query
from storage.state.search import is_similar
from storage.state.sets import tuples

SUGGESTIONS: Final = 3


def similar_threads(search: Search) -> list[int]:
    public = Query.select(Query.number, Query.text).where(is_public(), Query.past_term == search.past_term)
    entries = KnownAnswer.select(KnownAnswer.query, KnownAnswer.question).join(Query)
    parts = entries.where(reads_entry(search.principal)), public
    known = dict(
        row for part in parts for row in tuples(part.order_by(Query.number.desc()).limit(QUESTIONS_MAX))
    )
    return [number for number, text in known.items() if is_similar(search.filter.words, text)][:SUGGESTIONS]


@collection(
    lms.KIND_PASSAGE, noun="passage", see_all=STAFF | STUDENT, action="see threads", filters=["words"]
)
def find_passage(search: Search) -> list[lms.Item]:
    passage = search.meaning.passage
    return [] if passage is None else [lms.Item(id="passage", tutor_passage=passage)]
