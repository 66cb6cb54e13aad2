"""Marks answers that quote a withdrawn or replaced text, and removes them from the FAQ."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from lms_cluster.classroom import ids
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.course import Announcement, TextVersion
from storage.state.models.materials import Material, MaterialText, MaterialVersion, Passage
from storage.state.models.questions import Answer, AnswerCitation, KnownAnswer
from storage.state.search import delete_known_answer


def mark_withdrawn(material: int) -> None:
    """Marks all answers that cite the material."""
    _mark(_citations_of(ids.MATERIAL.id(material)), lms.OUTDATED_WITHDRAWN)


def mark_replaced(item_id: str, text: str) -> None:
    """Marks the answers whose quotes of the item are not in its new text, and updates the citations of the
    others. The item is a material, an announcement, or a question whose answer is in the FAQ."""
    citations = _citations_of(item_id)
    # Many answers have the same quote, and the text can be long.
    places = {quote: find_quote(text, quote) for quote in {each.quote for each in citations} if quote}
    lost = []
    for citation in citations:
        found = places.get(citation.quote)
        if found is not None:
            _move(citation, text, *found)
        elif citation.quote or _is_generated(citation):
            lost.append(citation)
        else:
            # It names a section, whose position is unknown now.
            _update(citation, quote_start=0, quote_end=0)
    _mark(lost, lms.OUTDATED_REPLACED)


def require_current(answer: lms.Answer) -> None:
    """The materials may have changed since the tutor was asked. Raises LmsError ANSWER_OUTDATED."""
    if any(map(_is_outdated, answer.citations)):
        raise lms_error("ANSWER_OUTDATED")


def is_outdated(query: int, text: str) -> bool:
    """Whether an instructor's answer to the question still has a quote of an outdated source."""
    cited = AnswerCitation.select().where((AnswerCitation.query == query) & (AnswerCitation.quote != ""))
    return any(
        find_quote(text, row.quote)
        and _is_outdated(lms.Citation(material_id=row.material_id, quote=row.quote))
        for row in cited
    )


def reword_citations(query: int, question: str) -> None:
    """Answers that quote the question's answer in the FAQ show the question as well."""
    quoted = (AnswerCitation.material_id == ids.QUERY.id(query)) & (AnswerCitation.heading != "")
    AnswerCitation.update(heading=question).where(quoted).execute()


def find_quote(text: str, quote: str) -> tuple[int, int] | None:
    """The start and end of the quote in the text. The white space between words may differ."""
    found = re.search(r"\s+".join(map(re.escape, quote.split())), text)
    return None if found is None else found.span()


def _citations_of(item_id: str) -> list[AnswerCitation]:
    rows = AnswerCitation.select().where(AnswerCitation.material_id == item_id)
    return list(rows.order_by(AnswerCitation.query, AnswerCitation.answer_place, AnswerCitation.place))


def _mark(citations: Iterable[AnswerCitation], reason: lms.Outdated.ValueType) -> None:
    """Marks the answers with these citations, and all others that contain the quotes: instructors' answers to
    the same question, and answers that quote them from the FAQ."""
    waiting = list(citations)
    while waiting:
        cited = waiting.pop()
        for answer in _answers_with(cited):
            this = (Answer.query == answer.query_id) & (Answer.place == answer.place)
            Answer.update(outdated=reason).where(this).execute()
            known = KnownAnswer.get_or_none(KnownAnswer.query == answer.query_id)
            if known is not None and known.answer_place == answer.place:
                delete_known_answer(answer.query_id)
            waiting += [
                citation
                for citation in _citations_of(ids.QUERY.id(answer.query_id))
                if citation.quote and find_quote(answer.text, citation.quote)
            ]


def _answers_with(cited: AnswerCitation) -> Iterator[Answer]:
    """Those that are not marked yet."""
    for answer in list(Answer.select().where((Answer.query == cited.query_id) & (Answer.outdated == 0))):
        if answer.place == cited.answer_place or (cited.quote and find_quote(answer.text, cited.quote)):
            yield answer


def _is_generated(citation: AnswerCitation) -> bool:
    """Whether the answer was written from the material, without quoting it."""
    cites = (Answer.query == citation.query_id) & (Answer.place == citation.answer_place)
    return bool(Answer.select().where(cites & Answer.generated & ~Answer.abstained).exists())


def _move(citation: AnswerCitation, text: str, start: int, end: int) -> None:
    """The citation refers to the quote in the new text."""
    _update(citation, quote=text[start:end], quote_start=start, quote_end=end)
    material = ids.MATERIAL.number(citation.material_id)
    if material is not None:
        before = (Passage.material == material) & (Passage.offset <= start)
        passage = Passage.select().where(before).order_by(Passage.offset.desc()).first()
        _update(citation, material_place=passage.place, heading=passage.heading)


def _update(citation: AnswerCitation, **columns: str | int) -> None:
    this = (
        (AnswerCitation.query == citation.query_id)
        & (AnswerCitation.answer_place == citation.answer_place)
        & (AnswerCitation.place == citation.place)
    )
    AnswerCitation.update(**columns).where(this).execute()


def _is_outdated(citation: lms.Citation) -> bool:
    query = ids.QUERY.number(citation.material_id)
    if query is not None:
        return _left_faq(query, citation.quote)
    announcement = ids.ANNOUNCEMENT.number(citation.material_id)
    if announcement is not None:
        text = Announcement.select(Announcement.text).where(Announcement.number == announcement).scalar()
        return _was_corrected(citation.material_id, text or "", citation.quote)
    number = ids.MATERIAL.number(citation.material_id)
    material = None if number is None else Material.get_or_none(Material.number == number)
    if material is None or material.withdrawn:
        return material is not None
    if material.version == 1 or find_quote(current_text(material.number), citation.quote):
        return False
    earlier = MaterialVersion.select(MaterialVersion.text).where(MaterialVersion.material == material)
    return any(find_quote(text, citation.quote) for (text,) in earlier.tuples().iterator())


def _left_faq(query: int, quote: str) -> bool:
    """Whether the quote is from an outdated answer that was in the FAQ, or was corrected there."""
    known = KnownAnswer.get_or_none(KnownAnswer.query == query)
    if known is not None:
        return _was_corrected(ids.QUERY.id(query), known.answer, quote)
    outdated = Answer.select(Answer.text).where((Answer.query == query) & (Answer.outdated != 0))
    return any(find_quote(text, quote) for (text,) in outdated.tuples().iterator())


def _was_corrected(item_id: str, text: str, quote: str) -> bool:
    """Whether only an earlier text of the item has the quote."""
    if find_quote(text, quote):
        return False
    earlier = TextVersion.select(TextVersion.text).where(TextVersion.item_id == item_id)
    return any(find_quote(each, quote) for (each,) in earlier.tuples().iterator())


def current_text(material: int) -> str:
    text: str = MaterialText.select(MaterialText.text).where(MaterialText.material == material).scalar()
    return text
