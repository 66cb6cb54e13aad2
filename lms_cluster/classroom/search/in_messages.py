"""The hits in announcements, threads and the reader's own feedback, the newest first.

Announcements and feedback have no stored index, because they are few and differ by reader. Each search
indexes them in memory, so no edit or erasure has to update an index.
"""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.course.announcements import readable_announcements
from lms_cluster.classroom.grading.grades import find_grades
from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.search.found import Found, WholeHit
from lms_cluster.classroom.threads.lists import find_threads, threads_with_words
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.models.course import Announcement
from storage.state.sets import tuples
from storage.state.word_query import WordQuery

UNINDEXED_MAX: Final = 1_000
"""A search reads so many of a term's announcements, and as many of a student's grades."""
THREADS_MAX: Final = 100
"""Of the matching threads, so many become hits."""


def announcements(search: Search) -> list[WholeHit]:
    readable, _ = readable_announcements(search)
    rows = readable.select(Announcement.number, Announcement.announced_ms, Announcement.text)
    newest = search.matching(rows, Announcement.number).order_by(Announcement.number.desc())
    return [
        WholeHit(lms.SearchHit(item_id=ids.ANNOUNCEMENT.id(number), written_at=timestamp(time_ms)), text)
        for number, time_ms, text in tuples(newest.limit(UNINDEXED_MAX))
    ]


def own_feedback(search: Search) -> list[WholeHit]:
    if search.principal.role not in STUDENT:
        return []
    of_term = lms.Filter(past_term=search.filter.past_term)
    items = find_grades(replace(search, own=True, filter=of_term, limit=UNINDEXED_MAX))
    counting = {item.grade.assignment_id: item.id for item in items if not item.grade.outdone}
    feedback = []
    for item in reversed(items):
        grade = item.grade
        hit = lms.SearchHit(item_id=item.id, title=grade.assignment_title, written_at=grade.released_at)
        if counting.get(grade.assignment_id) == item.id:
            hit.counts_for = grade.assignment_id
        feedback.append(WholeHit(hit, grade.feedback))
    return feedback


def find_among(texts: Sequence[WholeHit], query: WordQuery) -> list[Found]:
    matching = query.matching([whole.text for whole in texts])
    return [Found(texts.__getitem__, [position]) for position in matching]


def find_in_threads(search: Search, query: WordQuery) -> list[Found]:
    if not search.principal.roles & COLLECTIONS[lms.KIND_THREAD].readers:
        return []
    search = replace(search, own=not search.principal.is_staff, limit=THREADS_MAX)
    numbers = threads_with_words(search, "*" if query.is_prefix else "")
    return [Found(partial(_best_post, search, query), [number]) for number in numbers]


def _best_post(search: Search, query: WordQuery, number: int) -> WholeHit:
    """The first post with all the words, or else with any, of the thread as the reader gets it."""
    (item,) = find_threads(replace(search, keys=(number,)))
    texts = [post.text for post in item.thread.posts]
    matching = query.matching(texts) or query.marks(texts)
    post = item.thread.posts[min(matching, default=0)]
    hit = lms.SearchHit(item_id=item.id, title=item.thread.title, post=post.number)
    if post.HasField("posted_at"):
        hit.written_at.CopyFrom(post.posted_at)
    return WholeHit(hit, post.text)
