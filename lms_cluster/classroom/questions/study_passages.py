"""The passages that the tutor needs for an outline or a next step. A search for the message misses them."""

from collections.abc import Sequence
from itertools import groupby

from lms_cluster.classroom import ids
from lms_cluster.classroom.questions.conversations import previous_turn
from lms_cluster.classroom.questions.next_steps import chosen_step
from lms_cluster.classroom.questions.turns import study_request_of
from lms_cluster.classroom.questions.tutoring import material_passage, unquotable_materials
from protos import tutor_pb2 as tutor
from protos.tutor_index import MATCHES_MAX
from storage.state.models.materials import Passage
from storage.state.models.threads import Thread
from storage.state.models.tutor import AnswerCitation
from storage.state.search import PassageMatch, numbered_passages, passages_around, search_passages
from storage.state.sets import tuples

OUTLINED_MATERIALS_MAX = 4
PASSAGES_BEFORE, PASSAGES_AFTER = 4, 6
PASSAGES_OF_TERMS = 12
"""So many passages with the words of the last quote are sent, because they may define its terms."""
HANDING_IN_WORDS = "submit submission resubmit upload late penalty deadline homework assignment"
"""Students seldom ask about these rules in the words of the syllabus."""


def study_request(
    query_id: str, now_ms: int, found: Sequence[tutor.Passage]
) -> tuple[tutor.Step, list[tutor.Passage]]:
    """Returns what the message asks for, and its passages. `found` is the result of the usual search."""
    thread, unquotable = Thread.get_by_id(ids.QUERY.number(query_id)), unquotable_materials(now_ms)
    step = chosen_step(thread)
    if step.study == tutor.STUDY_OUTLINE:
        item_ids = study_request_of(thread).item_ids.split()
        materials = [*filter(None, map(ids.MATERIAL.number, item_ids))][:OUTLINED_MATERIALS_MAX]
        numbers = [number for each in materials for number in _spread(each, MATCHES_MAX // len(materials))]
        return step, [*map(material_passage, numbered_passages(numbers, unquotable))]
    added: list[PassageMatch] = []
    if material := ids.MATERIAL.number(step.place.material_id):
        added += passages_around(material, step.place.start, 0, PASSAGES_AFTER, unquotable)
    if step.study == tutor.STUDY_HANDING_IN:
        rules = search_passages(HANDING_IN_WORDS, PASSAGES_OF_TERMS, unquotable)
        added += numbered_passages([each.number for each in rules], unquotable)
    elif step.study not in (tutor.STUDY_TASK, tutor.STUDY_BELIEF, tutor.STUDY_EXAM):
        added += _around_last_quote(thread, unquotable)
    passages = {(each.material_id, each.offset): each for each in (*map(material_passage, added), *found)}
    return step, list(passages.values())[:MATCHES_MAX]


def _spread(material: int, limit: int) -> list[int]:
    """Returns numbers of passages in reading order. The beginnings of sections go first, the longest sections
    before others, and in equal steps if there are still too many."""
    rows = Passage.select(Passage.number, Passage.heading, Passage.place).where(Passage.material == material)
    sections = [
        [number for number, *_ in run]
        for _, run in groupby(tuples(rows.order_by(Passage.number)), lambda row: row[1] or row[2])
    ]
    stride = 1 + len(sections) // limit
    ranked = sorted(
        (depth, -len(section), at % stride, number)
        for at, section in enumerate(sections)
        for depth, number in enumerate(section)
    )
    return sorted(each[-1] for each in ranked[:limit])


def _around_last_quote(thread: Thread, unquotable: Sequence[int]) -> list[PassageMatch]:
    previous = previous_turn(thread)
    cited = previous and AnswerCitation.get_or_none(thread=previous, place=0)
    if not cited or (material := ids.MATERIAL.number(cited.material_id)) is None:
        return []
    around = passages_around(material, cited.quote_start, PASSAGES_BEFORE, PASSAGES_AFTER, unquotable)
    matches = search_passages(cited.quote, PASSAGES_OF_TERMS, unquotable)
    # Their scores are not those of the message.
    return around + numbered_passages([each.number for each in matches], unquotable)
