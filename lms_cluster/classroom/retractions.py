"""Records what is taken back, and tells a client which of its copies it may no longer show."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import EVENTS
from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.queries import events_at, has_open_timed_attempt, stored_events_at
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.history import applied_index
from storage.state.models.log import Retraction
from storage.state.models.threads import Post
from storage.state.models.tutor import AnswerCitation
from storage.state.retractions import retraction_indexes, store_retractions
from storage.state.sets import grouped

_KINDS_BY_LETTER = {
    ids.ANNOUNCEMENT.letter: (lms.KIND_ANNOUNCEMENT,),
    ids.ASSIGNMENT.letter: (lms.KIND_ASSIGNMENT,),
    ids.MATERIAL.letter: (lms.KIND_MATERIAL,),
    ids.QUERY.letter: (lms.KIND_QUERY, lms.KIND_THREAD, lms.KIND_FAQ_ENTRY),
    ids.REGRADE.letter: (lms.KIND_REGRADE,),
    ids.REVIEW.letter: (lms.KIND_PEER_REVIEW,),
    ids.SUBMISSION.letter: (lms.KIND_GRADE,),
    ids.WEEK.letter: (lms.KIND_WEEK,),
}
"""An id is readable if one of these collections returns it."""

_has_outdated_answer = fn.EXISTS(
    Post.select(Post.number).where(Post.thread == AnswerCitation.thread, Post.outdated != 0)
)
_lost_quotes = CompiledSelect(
    AnswerCitation.select(AnswerCitation.thread, fn.MAX(Retraction.log_index))
    .join(Retraction, on=Retraction.item_id == AnswerCitation.material_id)
    .where(AnswerCitation.thread.in_(LIST_PARAMETER), _has_outdated_answer)
    .group_by(AnswerCitation.thread)
)


def record_retractions(context: ApplyContext) -> None:
    """Stores what the entry has taken back, and tells the clients concerned."""
    if context.takes_back:
        context.notify(lms.EVENT_KIND_TAKEN_BACK, "", Audience.COURSE, "")
    elif context.takes_back_from:
        readers = sorted(set(context.takes_back_from))
        context.notify_each(lms.EVENT_KIND_TAKEN_BACK, [("", each) for each in readers])
    if context.retracted:
        store_retractions(sorted(set(context.retracted)), context.index)


def recheck(request: lms.RecheckRequest, principal: Principal, now_ms: int) -> lms.RecheckResponse:
    """Judges each source by the collections that answer Get and Watch. Raises LmsError INVALID_FIELD."""
    sources = request.sources
    cursors = [each.cursor for each in sources if each.cursor]
    events = {each.cursor: each for each in events_at(principal, cursors, now_ms) if each.HasField("item")}
    readable = _readable_ids([each.item_id for each in sources if not each.cursor], principal, now_ms)
    subjects = [_subjects_of(each, events, principal) for each in sources]
    retracted = _last_retractions({item_id for each in subjects for item_id in each})
    is_writing = has_open_timed_attempt(principal)

    response = lms.RecheckResponse(applied_index=applied_index())
    for place, (source, item_ids) in enumerate(zip(sources, subjects, strict=True)):
        is_retracted = any(retracted.get(each, 0) > source.read_index for each in item_ids)
        if source.cursor in events or (not source.cursor and source.item_id in readable):
            if is_retracted:
                response.changed.append(place)
        elif is_writing and _waits_for_attempt(source, principal):
            continue
        elif source.cursor or is_retracted or not _is_grade(source.item_id):
            response.gone.append(place)  # a grade that was never released cannot be gone
    if request.with_events:
        response.events.extend(events.values())
    return response


def _waits_for_attempt(source: lms.RecheckSource, principal: Principal) -> bool:
    """Whether the source is a thread of which nothing was taken back. A timed attempt hides a thread with new
    posts only for a while, so the student keeps their earlier copies."""
    events = stored_events_at(principal, [source.cursor] if source.cursor else [])
    item_id = events[0].item_id if events else source.item_id
    is_thread = ids.QUERY.number(item_id) is not None
    return is_thread and _last_retractions([item_id]).get(item_id, 0) <= source.read_index


def _subjects_of(
    source: lms.RecheckSource, events: Mapping[str, lms.WatchResponse], principal: Principal
) -> list[str]:
    """Returns the ids of the items whose retraction outdates the source."""
    if not source.cursor:
        return [source.item_id]
    if (event := events.get(source.cursor)) is None:
        return []
    item = event.item
    is_work = _is_grade(item.id) and EVENTS[event.kind].collection != lms.KIND_GRADE
    own = [] if is_work else [item.id]
    # A student's notification has the title of the assignment.
    assignment_id = getattr(getattr(item, item.WhichOneof("data") or "id"), "assignment_id", "")
    return [*own, assignment_id] if assignment_id and not principal.is_staff else own


def _is_grade(item_id: str) -> bool:
    """A grade has the id of its submission, which itself is never retracted."""
    return ids.SUBMISSION.number(item_id) is not None


def _last_retractions(item_ids: Iterable[str]) -> dict[str, int]:
    """Returns log indexes by id. A thread with an outdated answer follows the items that it quotes."""
    wanted = sorted(item_ids)
    indexes = retraction_indexes(wanted)
    if threads := [number for number in map(ids.QUERY.number, wanted) if number is not None]:
        for number, index in _lost_quotes.tuples(threads):
            indexes[ids.QUERY.id(number)] = max(index, indexes.get(ids.QUERY.id(number), 0))
    return indexes


def _readable_ids(item_ids: Sequence[str], principal: Principal, now_ms: int) -> set[str]:
    readable: set[str] = set()
    for letter, wanted in grouped((each[:1], each) for each in set(item_ids)).items():
        for collection in (COLLECTIONS[kind] for kind in _KINDS_BY_LETTER.get(letter, ())):
            unfound = (collection.key(each) for each in wanted if each not in readable)
            keys = tuple(key for key in unfound if key is not None)
            if keys and principal.roles & collection.readers:
                search = replace(collection.search(principal, now_ms), keys=keys, limit=len(keys))
                readable.update(item.id for item in collection.find(search))
    return readable
