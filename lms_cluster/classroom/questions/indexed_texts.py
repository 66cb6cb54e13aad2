"""The texts that belong in the tutor's index: all that it may quote to every student."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import chain, islice
from threading import Lock

from lms_cluster.classroom.meaning import indexed_key, indexed_passage
from lms_cluster.classroom.questions.tutoring import announced_passages, quotable_faq, unquotable_materials
from protos import tutor_pb2
from protos.tutor_index import KEYS_MAX
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.materials import Material, Passage
from storage.state.sets import tuples

_materials_except = CompiledSelect(
    Material.select(Material.number, Material.version, Material.extraction)
    .where(Material.number.not_in(LIST_PARAMETER))
    .order_by(Material.number)
)


@dataclass(frozen=True, slots=True)
class Catalog:
    """The keys of one snapshot, at most KEYS_MAX: FAQ, announcements, then materials, the newest first."""

    statements: Mapping[bytes, tutor_pb2.Passage]
    """Entries of the FAQ, with their question as the heading, and passages of announcements."""
    passages: Mapping[bytes, int]
    """The numbers of the materials' passages. Of equal ones, that of the newest material."""
    questions: Sequence[str] = ()
    """The questions of the FAQ."""

    @property
    def keys(self) -> list[bytes]:
        return list(islice(chain(self.statements, self.passages), KEYS_MAX))


class IndexedTexts:
    """Keeps the keys of each material, so that a question does not hash the course. Call `catalog` inside
    `classroom.reading()`, from any thread."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._keys: dict[tuple[int, int, int], Mapping[bytes, int]] = {}
        """By number, version and extraction of the material, which determine its passages."""
        self._passages: Mapping[bytes, int] = {}
        """The passages of all materials in `_keys`, as `Catalog.passages` has them."""

    def catalog(self, now_ms: int) -> Catalog:
        current = list(_materials_except.tuples(unquotable_materials(now_ms)))
        with self._lock:
            if current != list(self._keys):
                self._keys = {each: self._keys.get(each) or _keys_of(each[0]) for each in current}
                passages: dict[bytes, int] = {}
                for keys in reversed(self._keys.values()):
                    for key, number in keys.items():
                        passages.setdefault(key, number)
                self._passages = passages
            faq = [(row.question, row.answer) for row in quotable_faq()]
            announced = [("", text) for _, _, text in announced_passages()]
            statements = {indexed_key(*each): indexed_passage(*each) for each in (*faq, *announced)}
            return Catalog(statements, self._passages, [question for question, _ in faq])


def passages_to_index(numbers: Sequence[int], now_ms: int) -> list[tutor_pb2.Passage]:
    """Returns the passages with these numbers, unless the tutor may no longer quote them."""
    rows = Passage.select().where(Passage.number.in_(numbers))
    rows = rows.where(Passage.material.not_in(unquotable_materials(now_ms)))
    return [indexed_passage(row.heading, row.text) for row in rows]


def _keys_of(material: int) -> Mapping[bytes, int]:
    rows = Passage.select(Passage.number, Passage.heading, Passage.text).where(Passage.material == material)
    return {indexed_key(heading, text): number for number, heading, text in tuples(rows)}
