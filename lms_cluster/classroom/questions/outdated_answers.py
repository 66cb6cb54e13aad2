"""Marks answers that quote a hidden or replaced text, and removes them from the FAQ."""

import re
from collections.abc import Iterable, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.questions.highlights import marks_of
from lms_cluster.classroom.rules_versions import PUBLICATION_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.course import Announcement, TextVersion
from storage.state.models.faq import KnownAnswer
from storage.state.models.materials import Material, MaterialText, MaterialVersion
from storage.state.models.threads import IS_ANSWER, Post, PostKind, Suspension, Thread
from storage.state.models.tutor import AnswerCitation, TutorAnswer
from storage.state.search import PassagePlaces, delete_known_answers
from storage.state.sets import among, grouped, records, tuples, update_rows, values


def mark_withdrawn(item_id: str, context: ApplyContext) -> None:
    """Marks all answers that cite the item, until `resume_answers`."""
    _mark(_citations_of([item_id]), lms.OUTDATED_WITHDRAWN, suspends=context.version >= PUBLICATION_VERSION)


def mark_replaced(item_id: str, text: str) -> None:
    """Marks the answers whose quotes of the item are not in its new text, and updates the citations of the
    others. The item is a material, an announcement, or a question whose answer is in the FAQ."""
    citations = _citations_of([item_id])
    if not citations:
        return
    # Many answers have the same quote, and the text can be long.
    spans = {quote: find_quote(text, quote) for quote in {each.quote for each in citations} if quote}
    material = ids.MATERIAL.number(item_id)
    places = None if material is None else PassagePlaces(material)
    # A model can write an answer from the material without quoting it.
    written = TutorAnswer.select(TutorAnswer.thread).where(TutorAnswer.generated & ~TutorAnswer.abstained)
    without_quote = {each.thread_id for each in citations if not each.quote}
    generated = set(values(written.where(among(TutorAnswer.thread, without_quote))))
    moved, lost = [], []
    for row in citations:
        place = row.material_place, row.heading
        if (span := spans.get(row.quote)) is not None:
            start, end = span
            moved.append((row, text[start:end], start, end, *(place if places is None else places.at(start))))
        elif row.quote or row.thread_id in generated:
            lost.append(row)
        else:
            # It names a section, whose position is unknown now.
            moved.append((row, "", 0, 0, *place))
    store_citations(moved)
    # These stay outdated when their hidden source is published again.
    Post.update(suspension=Suspension.NONE).where(
        among(Post.thread, {row.thread_id for row in lost})
    ).execute()
    _mark(lost, lms.OUTDATED_REPLACED, text)


def store_citations(moved: Iterable[tuple[AnswerCitation, str, int, int, str, str]]) -> None:
    """Updates citations. Each tuple has the row and its new quote, start, end, place and heading."""
    update_rows(
        (
            AnswerCitation.quote,
            AnswerCitation.quote_start,
            AnswerCitation.quote_end,
            AnswerCitation.material_place,
            AnswerCitation.heading,
        ),
        (AnswerCitation.thread, AnswerCitation.place),
        [(*new, row.thread_id, row.place) for row, *new in moved],
    )


def require_current(answer: lms.Answer) -> None:
    """The materials may have changed since the tutor was asked. Raises LmsError ANSWER_OUTDATED."""
    if any(map(_is_outdated, answer.citations)):
        raise lms_error("ANSWER_OUTDATED")


def cites_outdated_source(thread: int) -> bool:
    cited = AnswerCitation.select().where(AnswerCitation.thread == thread)
    return any(_is_outdated(lms.Citation(material_id=row.material_id, quote=row.quote)) for row in cited)


def is_outdated(thread: int, text: str) -> bool:
    """Whether an instructor's answer to the question still has a quote of an outdated source."""
    cited = AnswerCitation.select().where((AnswerCitation.thread == thread) & (AnswerCitation.quote != ""))
    return any(
        find_quote(text, quote) and _is_outdated(lms.Citation(material_id=row.material_id, quote=quote))
        for row in cited
        for quote in (row.quote, *_marked_texts(row))
    )


def reword_citations(thread: int, question: str) -> None:
    """Answers that quote the question's answer in the FAQ show the question as well. For entries of rules
    up to 9; `faq_copies` has the current rule."""
    quoted = (AnswerCitation.material_id == ids.QUERY.id(thread)) & (AnswerCitation.heading != "")
    AnswerCitation.update(heading=question).where(quoted).execute()


def find_quote(text: str, quote: str) -> tuple[int, int] | None:
    """The start and end of the quote in the text. The white space between words may differ."""
    found = re.search(r"\s+".join(map(re.escape, quote.split())), text)
    return None if found is None else found.span()


def _citations_of(item_ids: Iterable[str]) -> list[AnswerCitation]:
    return records(AnswerCitation.select().where(among(AnswerCitation.material_id, item_ids)))


def _mark(
    citations: Sequence[AnswerCitation],
    reason: lms.Outdated.ValueType,
    new_text: str = "",
    *,
    suspends: bool = False,
) -> None:
    """Marks the answers with these citations, and all others that contain the quotes: instructors' answers to
    the same question, and answers that quote them from the FAQ."""
    while citations:
        marked = _answers_with(citations, new_text)
        update_rows([Post.outdated], (Post.thread, Post.number), [(reason, *key) for key in marked])
        texts = grouped((ids.QUERY.id(thread), text) for (thread, _), text in marked.items())
        known = KnownAnswer.select(KnownAnswer.thread, KnownAnswer.post, KnownAnswer.published)
        known = known.where(among(KnownAnswer.thread, (thread for thread, _ in marked)))
        entries = {
            (thread, post): Suspension.PUBLISHED_ENTRY if published else Suspension.REVIEWED_ENTRY
            for thread, post, published in tuples(known)
            if (thread, post) in marked
        }
        if suspends:
            rows = [(int(entries.get(key, Suspension.ANSWER)), *key) for key in marked]
            update_rows([Post.suspension], (Post.thread, Post.number), rows)
        delete_known_answers([thread for thread, _ in entries])
        citations = [
            row
            for row in _citations_of(texts)
            if row.quote and any(find_quote(text, row.quote) for text in texts[row.material_id])
        ]


def _answers_with(citations: Sequence[AnswerCitation], new_text: str) -> dict[tuple[int, int], str]:
    """Returns the unmarked answers with these citations or their quotes, as texts by thread and post."""
    by_thread = grouped((row.thread_id, row) for row in citations)
    answers = Post.select(Post.thread, Post.number, Post.kind, Post.text).where(IS_ANSWER)
    unmarked = answers.where(among(Post.thread, by_thread) & (Post.outdated == 0))
    return {
        (thread, post): text
        for thread, post, kind, text in tuples(unmarked)
        if kind == PostKind.TUTOR or any(_repeats(text, row, new_text) for row in by_thread[thread])
    }


def _repeats(answer: str, lost: AnswerCitation, new_text: str) -> bool:
    """Returns whether the answer has the quote, or a marked part of it that the source's new text lacks."""
    if lost.quote and find_quote(answer, lost.quote):
        return True
    return any(find_quote(answer, part) and not find_quote(new_text, part) for part in _marked_texts(lost))


def _marked_texts(citation: AnswerCitation) -> list[str]:
    return [citation.quote[mark.start : mark.end] for mark in marks_of(citation)]


def _is_outdated(citation: lms.Citation) -> bool:
    thread = ids.QUERY.number(citation.material_id)
    if thread is not None:
        return _left_faq(thread, citation.quote)
    announcement = ids.ANNOUNCEMENT.number(citation.material_id)
    if announcement is not None:
        row = Announcement.get_or_none(Announcement.number == announcement)
        return row is not None and (
            row.unpublished or _was_corrected(citation.material_id, row.text, citation.quote)
        )
    if (assignment := ids.ASSIGNMENT.number(citation.material_id)) is not None:
        taken_back = Assignment.select().where(~IS_PUBLISHED, Assignment.announced_ms.is_null(False))
        return taken_back.where(Assignment.number == assignment).exists()
    number = ids.MATERIAL.number(citation.material_id)
    material = None if number is None else Material.get_or_none(Material.number == number)
    if material is None or material.withdrawn:
        return material is not None
    if material.version == 1 or find_quote(current_text(material.number), citation.quote):
        return False
    earlier = MaterialVersion.select(MaterialVersion.text).where(MaterialVersion.material == material)
    return any(find_quote(text, citation.quote) for text in values(earlier))


def _left_faq(thread: int, quote: str) -> bool:
    """Whether the quote is from an outdated answer that was in the FAQ, or was corrected there."""
    known = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if (row := Thread.get_or_none(Thread.number == thread)) is not None and row.for_class:
        return known is None or not find_quote(known.answer, quote)
    if known is not None:
        return _was_corrected(ids.QUERY.id(thread), known.answer, quote)
    outdated = Post.select(Post.text).where((Post.thread == thread) & (Post.outdated != 0))
    return any(find_quote(text, quote) for text in values(outdated))


def _was_corrected(item_id: str, text: str, quote: str) -> bool:
    """Whether only an earlier text of the item has the quote."""
    if find_quote(text, quote):
        return False
    earlier = TextVersion.select(TextVersion.text).where(TextVersion.item_id == item_id)
    return any(find_quote(each, quote) for each in values(earlier))


def current_text(material: int) -> str:
    text: str = MaterialText.select(MaterialText.text).where(MaterialText.material == material).scalar()
    return text
