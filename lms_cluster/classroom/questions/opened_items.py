"""The text of what a student is looking at while they ask the tutor: an assignment, a material or feedback.

It is read with the student's own rights, as a Get of theirs. So it has no hidden parts, no assignment that
has not opened, and no grade that is unreleased or somebody else's.
"""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.permissions import STUDENT, current_rights
from lms_cluster.classroom.queries import get
from lms_cluster.classroom.questions.turns import text_for_tutor, turn_of
from lms_cluster.classroom.questions.tutoring import material_passage, unquotable_materials
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.tutor_index import OPENED_PASSAGES_MAX
from protos.tutor_pb2 import Passage
from storage.state.models.materials import Material
from storage.state.models.threads import Thread
from storage.state.search import first_passages, search_passages, split_passages

_KINDS = (
    (ids.ASSIGNMENT, lms.KIND_ASSIGNMENT),
    (ids.MATERIAL, lms.KIND_MATERIAL),
    (ids.SUBMISSION, lms.KIND_GRADE),
)


def has_opened_item(query_id: str) -> bool:
    return bool(turn_of(Thread.get_by_id(ids.QUERY.number(query_id))).opened_id)


def opened_passages(query_id: str, now_ms: int, found: Sequence[Passage]) -> list[Passage]:
    """Returns passages of the opened item in reading order. `found` is the result of the search in the whole
    course. A question that quotes a grade gets none, because the tutor would only quote it back."""
    thread = Thread.get_by_id(ids.QUERY.number(query_id))
    item = None if turn_of(thread).quotes_grade else _as_asker_reads_it(thread, now_ms)
    if item is None:
        return []
    if item.HasField("material"):
        return _of_material(item.id, text_for_tutor(thread), now_ms, found)
    if item.HasField("grade"):
        title, text = item.grade.assignment_title, item.grade.feedback
    else:
        title, text = item.assignment.title, item.assignment.instructions
    # An item without text is still what "it" means.
    pieces = list(split_passages(text))[:OPENED_PASSAGES_MAX] or [(0, "")]
    return [
        Passage(
            material_id=item.id, material_title=title, heading=title, text=piece, offset=offset, score=1.0
        )
        for offset, piece in pieces
    ]


def _as_asker_reads_it(thread: Thread, now_ms: int) -> lms.Item | None:
    opened_id = turn_of(thread).opened_id
    kind = next((kind for id_kind, kind in _KINDS if id_kind.number(opened_id)), None)
    if kind is None or thread.asker.role not in STUDENT:
        return None
    return get_as_asker(thread, lms.GetRequest(kind=kind, id=opened_id), now_ms)


def get_as_asker(thread: Thread, request: lms.GetRequest, now_ms: int) -> lms.Item | None:
    try:
        return next(iter(get(request, current_rights(thread.asker), now_ms).items), None)
    except LmsError:
        return None


def _of_material(material_id: str, question: str, now_ms: int, found: Sequence[Passage]) -> list[Passage]:
    """Returns the material's beginning and its matching passages; nothing if the tutor may not quote it."""
    others = Material.select(Material.number).where(Material.number != ids.MATERIAL.number(material_id))
    without = [*(each.number for each in others), *unquotable_materials(now_ms)]
    count = OPENED_PASSAGES_MAX // 3
    passages = [
        *map(material_passage, first_passages(count, without)),
        *[each for each in found if each.material_id == material_id][:count],
        *map(material_passage, search_passages(question, count, without)[:count]),
    ]
    by_offset = {each.offset: each for each in passages}
    return [by_offset[offset] for offset in sorted(by_offset)]
