"""Removes the words of a reworded or erased question from everything outside its own thread.

The tutor repeats a student's words: above each part of an answer, in short answers, and as the heading when
it quotes an entry of the FAQ to a classmate. Only its quotes are free of them.
"""

from collections.abc import Iterable, Mapping, Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.erased_users import ERASED, erased_usernames
from lms_cluster.classroom.questions.outdated_answers import find_quote, mark_replaced
from lms_cluster.classroom.questions.query_items import tutor_answers
from lms_cluster.classroom.questions.tutoring import LOGISTICS_MODEL
from lms_cluster.classroom.rules_versions import (
    LONG_POSTS_VERSION,
    RETRACTED_QUOTES_VERSION,
    STAFF_OUTCOMES_VERSION,
)
from lms_cluster.classroom.text_versions import ITEM
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import Outcome
from protos.tutor_index import abridged
from storage.state.models.course import TextVersion
from storage.state.models.faq import IS_ENTRYS_POST, KnownAnswer
from storage.state.models.log import StoredOutcome
from storage.state.models.people import User
from storage.state.models.threads import IS_ANSWER, IS_BY_TUTOR, IS_FOR_CLASS, Post, PostKind, Thread
from storage.state.models.tutor import AnswerCitation, AnswerPart, ShortAnswerSlot, TutorAnswer
from storage.state.search import rebuild_known_answer_index, store_known_answer
from storage.state.sets import among, grouped, records, tuples, update_rows, values

_HEADING_CHARACTERS = 120


def quotable_text(answer: lms.Answer) -> str:
    """Returns only the quotes if the tutor has answered by quoting. Any other answer keeps its text."""
    quotes = [each.quote for each in answer.citations if each.quote]
    is_quoted = quotes and not (answer.generated or answer.abstained or answer.model == LOGISTICS_MODEL)
    return "\n\n".join(quotes) if is_quoted else answer.text


def question_of_entry(question: str, answer: str) -> str:
    """An entry whose question was deleted is listed by the beginning of its answer."""
    return question or (answer if len(answer) <= _HEADING_CHARACTERS else f"{answer[:_HEADING_CHARACTERS]}…")


def require_current_wording(answer: lms.Answer, context: ApplyContext) -> None:
    """A cited question may have been reworded or erased since the tutor was asked. Raises LmsError
    ANSWER_OUTDATED."""
    for citation in answer.citations:
        number = ids.QUERY.number(citation.material_id)
        cited = None if number is None else Thread.get_or_none(Thread.number == number)
        if cited is None:
            continue
        entry = KnownAnswer.get_or_none(KnownAnswer.thread == number) if cited.for_class else None
        if citation.heading not in _headings_of(entry.question if entry else cited.faq_wording, context):
            raise lms_error("ANSWER_OUTDATED")
        if context.version >= RETRACTED_QUOTES_VERSION and _has_lost(cited, citation.quote):
            raise lms_error("ANSWER_OUTDATED")


def _headings_of(question: str, context: ApplyContext) -> tuple[str, ...]:
    """Returns the headings that a current citation of the question can have."""
    if context.version >= LONG_POSTS_VERSION:
        return "", question, abridged(question)
    return "", question


def _has_lost(cited: Thread, quote: str) -> bool:
    """A retracted quote leaves no earlier text by which it could be recognised as outdated."""
    if AnswerCitation.get_or_none(thread=cited, quote=ERASED) is None:
        return False
    entry = KnownAnswer.get_or_none(thread=cited)
    return entry is None or not find_quote(entry.answer, quote)


def remove_copies_of_earlier_rules(context: ApplyContext) -> None:
    """Runs once, after the upgrade from release 0.3.0 or earlier."""
    reworded = Thread.select(Thread.number, Thread.wording).where(Thread.wording != "")
    if wordings := dict(tuples(reworded)):
        replace_copies(wordings, context)
        rebuild_known_answer_index()


def replace_copies(wordings: Mapping[int, str], context: ApplyContext) -> None:
    """Replaces the copies of questions by `wordings`, which has the new text by question number."""
    by_id = {ids.QUERY.id(number): wording for number, wording in wordings.items()}
    cited = AnswerCitation.select(AnswerCitation.thread).where(among(AnswerCitation.material_id, by_id))
    citing = sorted(set(values(cited)))
    _reduce_to_quotes([*wordings, *citing])
    earlier = _earlier_wordings(by_id)
    texts, headings = [], []
    for number, answer in tutor_answers(citing).items():
        text = _without_short_answers(answer)
        for place, citation in enumerate(answer.citations):
            if citation.material_id in by_id and citation.heading:
                wording = by_id[citation.material_id]
                headings.append((wording, number, place))
                for old in (citation.heading, *earlier.get(citation.material_id, ())):
                    text = text.replace(f"“{old}”", f"“{wording}”")
        texts.append((text, number, PostKind.TUTOR))
    update_rows([Post.text], (Post.thread, Post.kind), texts)
    update_rows([AnswerCitation.heading], (AnswerCitation.thread, AnswerCitation.place), headings)
    AnswerPart.update(short_answer="").where(among(AnswerPart.thread, citing)).execute()
    context.take_back(*map(ids.QUERY.id, citing), readers=())
    _cancel_short_answers(citing, context)
    _refresh_outcomes(citing, context)
    _clear_erased_threads(wordings)


def retract_quotes(number: int, question: str, replies: str, context: ApplyContext) -> None:
    """Leaves in the tutor's answers only what these texts of a class thread still say. An endorsed answer of
    the tutor can have passed a quote on to further answers."""
    sources = [(number, question, replies)]
    while sources:
        changed = map(ids.QUERY.id, _retract_direct_quotes(*sources.pop(), context))
        cited = AnswerCitation.select(AnswerCitation.material_id).where(
            among(AnswerCitation.material_id, changed)
        )
        for id_ in sorted(set(values(cited))):
            row = ids.QUERY.existing(Thread, id_)
            texts = values(Post.select(Post.text).where(Post.thread == row, IS_ANSWER).order_by(Post.number))
            sources.append((row.number, row.faq_wording, "\n\n".join(texts)))


def _retract_direct_quotes(number: int, question: str, replies: str, context: ApplyContext) -> list[int]:
    """Returns the questions whose answers have lost a quote."""
    id_ = ids.QUERY.id(number)
    cited = AnswerCitation.select(AnswerCitation.thread, AnswerCitation.heading, AnswerCitation.quote)
    copies = tuples(cited.where(AnswerCitation.material_id == id_))
    is_same_question = all(heading in _headings_of(question, context) for _, heading, _ in copies)
    changed = [thread for thread, _, quote in copies if quote != ERASED and not find_quote(replies, quote)]
    if changed or not is_same_question:
        mark_replaced(id_, replies)
        _erase_lost_quotes(id_, "\n".join(quote for *_, quote in copies), replies)
        replace_copies({number: question if is_same_question else ERASED}, context)
    return changed


def _clear_erased_threads(threads: Iterable[int]) -> None:
    """An entry of the FAQ keeps its answer when the asker is erased, but only with the text of the entry."""
    erased = Thread.select(Thread.number).where(
        among(Thread.number, threads), Thread.asker.in_(erased_usernames()), ~IS_FOR_CLASS
    )
    entry = KnownAnswer.select(KnownAnswer.answer).where(IS_ENTRYS_POST)
    Post.update(text=entry).where(Post.thread.in_(erased), fn.EXISTS(entry)).execute()


def _earlier_wordings(item_ids: Iterable[str]) -> dict[str, list[str]]:
    versions = TextVersion.select(TextVersion.item_id, TextVersion.text).order_by(TextVersion.version)
    return grouped(tuples(versions.where(among(TextVersion.item_id, item_ids), TextVersion.answer == ITEM)))


def _without_short_answers(answer: lms.Answer) -> str:
    """A short answer is written from the quote and its heading, so it can have the words of both."""
    if not answer.parts:
        return quotable_text(answer)
    text = answer.text
    for part in answer.parts:
        if part.short_answer:
            text = text.replace(f"{part.question}\n\n{part.short_answer}\n\n", f"{part.question}\n\n", 1)
    return text


def _cancel_short_answers(threads: Sequence[int], context: ApplyContext) -> None:
    """Tells the askers' clients that none will follow."""
    slots = among(ShortAnswerSlot.thread, threads)
    waiting = Thread.select(Thread.number, Thread.asker).order_by(Thread.number)
    waiting = waiting.where(Thread.number.in_(ShortAnswerSlot.select(ShortAnswerSlot.thread).where(slots)))
    events = [(ids.QUERY.id(number), asker) for number, asker in tuples(waiting)]
    context.notify_each(lms.EVENT_KIND_ANSWER_COMPLETED, events)
    ShortAnswerSlot.delete().where(slots).execute()


def _reduce_to_quotes(threads: Sequence[int]) -> None:
    """Cuts these entries of the FAQ down to the tutor's quotes. Up to release 0.3.0, an entry of the FAQ had
    the tutor's whole answer, and the tutor quoted from all of it."""
    by_tutor = (
        KnownAnswer.select()
        .join(Post, on=IS_ENTRYS_POST)
        .where(among(KnownAnswer.thread, threads), IS_BY_TUTOR)
    )
    entries = {row.thread_id: row for row in records(by_tutor)}
    for number, answer in tutor_answers(sorted(entries)).items():
        entry, text = entries[number], quotable_text(answer)
        if text.split() != entry.answer.split() and KnownAnswer.get_or_none(KnownAnswer.thread == number):
            store_known_answer(number, entry.question, text, entry.post, entry.published, entry.known_ms)
            mark_replaced(ids.QUERY.id(number), text)
            _erase_lost_quotes(ids.QUERY.id(number), entry.answer, text)


def _erase_lost_quotes(item_id: str, before: str, after: str) -> None:
    of_item = AnswerCitation.material_id == item_id
    for quote in sorted(set(values(AnswerCitation.select(AnswerCitation.quote).where(of_item)))):
        if quote in before and not find_quote(after, quote):
            lost = of_item & (AnswerCitation.quote == quote)
            quoting = AnswerCitation.select(AnswerCitation.thread).where(lost)
            without = fn.REPLACE(Post.text, quote, ERASED)
            Post.update(text=without).where(Post.thread.in_(quoting), IS_BY_TUTOR).execute()
            TutorAnswer.update(next_term="").where(TutorAnswer.thread.in_(quoting)).execute()
            AnswerCitation.update(quote=ERASED).where(lost).execute()


def _refresh_outcomes(citing: Sequence[int], context: ApplyContext) -> None:
    """Whoever repeats a request, such as a rating or a rewording, gets the answer in its stored outcome."""
    if not citing:
        return
    answers = {ids.QUERY.id(number): answer for number, answer in tutor_answers(citing).items()}
    keys = StoredOutcome.request_id, StoredOutcome.username
    of_readers = StoredOutcome.username.in_(Thread.select(Thread.asker).where(among(Thread.number, citing)))
    if context.version >= STAFF_OUTCOMES_VERSION:
        of_readers |= StoredOutcome.username.in_(
            User.select(User.username).where(User.role != lms.ROLE_STUDENT)
        )
    refreshed = []
    for stored, *key in tuples(StoredOutcome.select(StoredOutcome.outcome, *keys).where(of_readers)):
        outcome = Outcome.FromString(stored)
        item = outcome.accepted.item
        if item.id in answers and item.query.answers:
            item.query.answers[0].CopyFrom(answers[item.id])
            refreshed.append((outcome.SerializeToString(deterministic=True), *key))
    update_rows([StoredOutcome.outcome], keys, refreshed)
