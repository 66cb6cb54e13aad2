"""The hits in materials."""

from functools import partial

from documents.language.name_search import Fit
from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.materials.materials import readable_materials
from lms_cluster.classroom.questions.tutoring import passages_meant, unquotable_materials
from lms_cluster.classroom.search.found import Found, TitleSearch, WholeHit
from lms_cluster.classroom.search.passages import PassageMatches, first_passage, with_passage
from protos import lms_pb2 as lms
from storage.state.models.materials import Material, Passage, PassageIndex, UnspacedIndex
from storage.state.models.schedule import times_of_return
from storage.state.search import SEARCH_TERMS_MAX, question_terms
from storage.state.sets import grouped, tuples
from storage.state.word_query import WordQuery


class Materials:
    """Those that the reader may see."""

    def __init__(self, search: Search) -> None:
        self._search = search
        names = Material.number, Material.title, Material.topic, Material.withdrawn
        rows = Material.select(*names, first_passage(Passage.material), Material.passages)
        self._rows = tuples(readable_materials(rows, search).order_by(Material.number))
        self._title_fits = self._fits(search.filter.words)

    def _fits(self, typed: str) -> dict[int, Fit]:
        by_title = TitleSearch(typed)
        by_keywords = TitleSearch(" ".join(question_terms(typed)[:SEARCH_TERMS_MAX]) or typed, typed)
        fits = {}
        for number, title, topic, _, _, _ in self._rows:
            if title_fit := by_title.fit(title):
                fits[number] = title_fit
            elif with_topic := by_keywords.fit(f"{title} {topic}"):
                fits[number] = min(with_topic, Fit.WORDS)
        return fits

    def find(self, query: WordQuery) -> list[Found]:
        matches, ranked = PassageMatches((PassageIndex, UnspacedIndex), Passage, query), []
        for number, title, _, withdrawn, first, count in self._rows:
            passages = range(first, first + count)
            rank, keys = matches.within(passages)
            if keys or number in self._title_fits:
                read = partial(_hit, number, title, withdrawn, passages)
                found = Found(read, keys or [first], self._title_fits.get(number, Fit.NONE))
                ranked.append(((not withdrawn, rank), found))
        return [found for _, found in sorted(ranked, key=lambda pair: pair[0], reverse=True)]

    def meant(self) -> list[Found]:
        """What the tutor has found by meaning, the closest first."""
        search = self._search
        if not search.meaning.passages:
            return []
        close = passages_meant(search.meaning, without=unquotable_materials(search.now_ms))
        readers = {
            number: partial(_hit, number, title, withdrawn, range(first, first + count))
            for number, title, _, withdrawn, first, count in self._rows
        }
        by_material = grouped((passage.material, passage.number) for passage in close)
        return [Found(readers[number], keys) for number, keys in by_material.items() if number in readers]


def _hit(material: int, title: str, withdrawn: int, passages: range, number: int) -> WholeHit:
    hit = lms.SearchHit(item_id=ids.MATERIAL.id(material), title=title, withdrawn=bool(withdrawn))
    hit.unpublished = hit.withdrawn and material in times_of_return()
    return with_passage(hit, Passage, passages, number)
