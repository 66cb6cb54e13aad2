"""Answers by instructors and by the tutor, and the FAQ."""

from __future__ import annotations

from collections.abc import Sequence

from peewee import Field, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import CLUSTER, READERS, STAFF
from lms_cluster.classroom.questions.attachments import attach
from lms_cluster.classroom.questions.conversations import continue_conversation
from lms_cluster.classroom.questions.faq_copies import (
    question_of_entry,
    quotable_text,
    replace_copies,
    require_current_wording,
    retract_quotes,
)
from lms_cluster.classroom.questions.gaps import named_questions
from lms_cluster.classroom.questions.logistics_answers import LogisticsAnswers
from lms_cluster.classroom.questions.next_steps import ABOUT_ITEMS, REPLIES, step_columns
from lms_cluster.classroom.questions.outdated_answers import (
    is_outdated,
    mark_replaced,
    require_current,
    reword_citations,
)
from lms_cluster.classroom.questions.questions import faq_item, question_item, threads_of
from lms_cluster.classroom.questions.quote_marks import stored_marks
from lms_cluster.classroom.questions.short_answers import add_slots
from lms_cluster.classroom.questions.tutoring import faq_meant, newest_faq, tutor_answer, tutor_policy
from lms_cluster.classroom.questions.visibility import (
    existing_question,
    faq_question,
    readable_question,
    reads_entry,
    shared_question,
    show_to_staff,
)
from lms_cluster.classroom.rules_versions import (
    MARKED_QUOTES_VERSION,
    PRIVATE_QUESTIONS_VERSION,
    PRIVATE_TURNS_VERSION,
    UNSURE_ANSWERS_VERSION,
)
from lms_cluster.classroom.text_versions import ITEM, replace_text
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import first_post_max, require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer, ReportTutorDelay
from protos.limits import ANSWERS_MAX, QUESTION_CHARACTERS_MAX, TEXT_CHARACTERS_MAX
from protos.shared.typed_text import ends_with_question_mark
from protos.texts import search_words
from protos.tutor_index import INDEXED_CHARS_MAX
from storage.state.events import Audience
from storage.state.models.people import User
from storage.state.models.questions import (
    Answer,
    AnswerCitation,
    AnswerPart,
    Endorsement,
    FollowUp,
    KnownAnswer,
    Query,
)
from storage.state.search import (
    delete_known_answer,
    is_narrower,
    is_similar,
    search_known_answers,
    store_known_answer,
)
from storage.state.sets import among, insert_rows, tuples, values

CITATIONS_MAX = 20
PARTS_MAX = 10
QUOTE_MAX = 2_000

FAQ_MATCHES_MAX = 100


@command(
    "answer",
    posted="answer",
    roles=STAFF,
    action="answer questions",
    label="{author} answers a question",
    new_fields={"NewAnswer.same_query_ids": 9, "NewAnswer.wording": 9, "NewAnswer.files": 10},
)
def answer(data: lms.NewAnswer, context: ApplyContext) -> lms.PostResponse:
    """An instructor's answer. Without a text, publishes the newest answer of an instructor."""
    stays_in_thread = not (data.publish or data.same_query_ids or data.wording)
    query = (readable_question if stays_in_thread else shared_question)(data.query_id, context.author)
    if data.same_query_ids or data.wording:
        return _answer_gap(query, data, context)
    if data.publish and query.private:
        raise lms_error("QUESTION_PRIVATE", question=ids.QUERY.id(query.number))
    if data.publish and not (data.text.strip() or data.files):
        return _publish_newest(query, context)
    given = _new_answer(query, data, context)
    if data.publish:
        _add_to_faq(query, given, context, published=True)
    return _mark_answered(query, context, lms.EVENT_KIND_QUERY_ANSWERED)


def _answer_gap(query: Query, data: lms.NewAnswer, context: ApplyContext) -> lms.PostResponse:
    """Gives the same answer to several questions. Only `query` is added to the FAQ."""
    others = [each for each in named_questions("same_query_ids", data.same_query_ids) if each != query]
    require_text("wording", data.wording, first_post_max(context.version), optional=not data.wording)
    given = _new_answer(query, data, context)
    if data.publish:
        if query.private and not data.wording:
            raise lms_error("QUESTION_PRIVATE", question=ids.QUERY.id(query.number))
        wording = data.wording or query.wording or query.text
        _require_public(wording, [query, *others])
        _set_wording(query, wording, context)
        _add_to_faq(query, given, context, published=True)
    _answer_all(others, data.text, context)
    context.detail = ", ".join(ids.QUERY.id(other.number) for other in others)
    return _mark_answered(query, context, lms.EVENT_KIND_QUERY_ANSWERED)


def _answer_all(queries: Sequence[Query], text: str, context: ApplyContext) -> None:
    """Adds the same answer to each question. The caller has validated `text`. Raises LmsError
    TOO_MANY_ANSWERS."""
    numbers = [query.number for query in queries]
    given = Answer.select(Answer.query, fn.COUNT(Answer.place)).where(among(Answer.query, numbers))
    places = dict.fromkeys(numbers, 0) | dict(tuples(given.group_by(Answer.query)))
    for number, place in places.items():
        if place >= ANSWERS_MAX:
            raise lms_error("TOO_MANY_ANSWERS", question=ids.QUERY.id(number), max=ANSWERS_MAX)
    same: dict[Field, object] = {
        Answer.text: text,
        Answer.author: context.author.username,
        Answer.model: "",
        Answer.abstained: False,
        Answer.generated: False,
        Answer.answered_ms: context.now_ms,
    }
    insert_rows((Answer.query, Answer.place, *same), ((*key, *same.values()) for key in places.items()))
    Query.update(answered=True).where(among(Query.number, numbers)).execute()
    events = [(ids.QUERY.id(query.number), query.asker_id) for query in queries]
    context.notify_each(lms.EVENT_KIND_QUERY_ANSWERED, events)


def _set_wording(query: Query, wording: str, context: ApplyContext) -> None:
    before = query.wording or query.text
    if wording != before:
        replace_text(ids.QUERY.id(query.number), ITEM, before, wording, context)
        query.wording = wording
        _reword_copies(query, context, is_in_faq=True)


def _reword_copies(query: Query, context: ApplyContext, *, is_in_faq: bool) -> None:
    if context.version >= PRIVATE_QUESTIONS_VERSION:
        replace_copies({query.number: query.wording}, context)
    elif is_in_faq:
        reword_citations(query.number, query.wording)


def _require_public(wording: str, queries: Sequence[Query]) -> None:
    """Raises LmsError PRIVATE_WORDING if only private ones of the questions have this wording."""
    words = search_words(wording)
    with_wording = [each for each in queries if words in map(search_words, _wordings(each))]
    if with_wording and all(each.private for each in with_wording):
        raise lms_error("PRIVATE_WORDING", question=ids.QUERY.id(with_wording[0].number))


def _wordings(query: Query) -> list[str]:
    """The message as typed and as corrected, and each question in it."""
    parts = AnswerPart.select().where(AnswerPart.query == query)
    return [query.text, query.text_for_tutor, *(part.question for part in parts)]


@command(
    "withdraw",
    posted="withdrawal",
    roles=STAFF,
    action="take answers out of the FAQ",
    label="{author} withdraws an answer",
)
def withdraw(data: lms.NewWithdrawal, context: ApplyContext) -> lms.PostResponse:
    """Removes the answer from the FAQ. The tutor no longer gets it."""
    query = faq_question(data.query_id, context.author)
    if not delete_known_answer(query.number):
        raise lms_error("NOT_PUBLISHED", question=ids.QUERY.id(query.number))
    return context.accepted(question_item(query))


@command(
    "edit_answer",
    posted="answer_edit",
    roles=STAFF,
    action="correct instructors' answers",
    label="{author} corrects an answer",
    since=8,
)
def edit_answer(data: lms.NewAnswerEdit, context: ApplyContext) -> lms.PostResponse:
    """An answer that quotes an outdated source counts as current again when the quote is gone."""
    query = readable_question(data.query_id, context.author)
    id_ = ids.QUERY.id(query.number)
    this = (Answer.query == query) & (Answer.place == data.answer)
    given = Answer.get_or_none(this & Answer.author.is_null(False))
    if given is None:
        raise lms_error("NOT_AN_INSTRUCTORS_ANSWER", question=id_)
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    replace_text(id_, given.place, given.text, data.text, context, data.edits)
    outdated = given.outdated if is_outdated(query.number, data.text) else 0
    Answer.update(text=data.text, outdated=outdated).where(this).execute()
    known = KnownAnswer.get_or_none(KnownAnswer.query == query)
    if known is not None and known.answer_place == given.place:
        store_known_answer(
            query.number, known.question, data.text, given.place, known.published, known.known_ms
        )
        mark_replaced(id_, data.text)
    if not data.silent:
        return _notify_asker(query, context, lms.EVENT_KIND_ANSWER_EDITED)
    return context.accepted(question_item(query))


@command(
    "reword_question",
    posted="wording",
    roles=STAFF,
    action="reword questions in the FAQ",
    label="{author} rewords a question",
    since=8,
    new_fields={"NewWording.of_answer": 13},
)
def reword_question(data: lms.NewWording, context: ApplyContext) -> lms.PostResponse:
    """The thread keeps the original question."""
    query = faq_question(data.query_id, context.author)
    id_ = ids.QUERY.id(query.number)
    if data.of_answer:
        return _reword_answer(query, data.text, context)
    # A private question has a wording only if an instructor wrote one for the FAQ.
    if query.private and (data.publish or not query.wording):
        raise lms_error("QUESTION_PRIVATE", question=id_)
    require_text("text", data.text, first_post_max(context.version))
    _require_public(data.text, [query])
    replace_text(id_, ITEM, text_to_reword(query, data), data.text, context)
    query.wording = data.text
    query.save()
    known = KnownAnswer.get_or_none(KnownAnswer.query == query)
    if known is not None:
        store_known_answer(
            query.number, data.text, known.answer, known.answer_place, known.published, known.known_ms
        )
    _reword_copies(query, context, is_in_faq=known is not None)
    if known is None and data.publish:
        return _publish_newest(query, context)
    return context.accepted(question_item(query))


def text_to_reword(query: Query, data: lms.NewWording) -> str:
    if not query.for_class:
        return str(query.wording or query.text)
    entry = KnownAnswer.get_by_id(query.number)
    return str(entry.answer if data.of_answer else entry.question)


def _reword_answer(query: Query, text: str, context: ApplyContext) -> lms.PostResponse:
    if not query.for_class:
        raise lms_error("NO_CLASS_THREAD", question=ids.QUERY.id(query.number))
    require_text("text", text, TEXT_CHARACTERS_MAX)
    entry = KnownAnswer.get_by_id(query.number)
    question = question_of_entry(entry.question if query.wording or query.text else "", text)
    store_known_answer(query.number, question, text, entry.answer_place, True, entry.known_ms)
    retract_quotes(query.number, question, text, context)
    return context.accepted(question_item(query))


@command(
    "endorse",
    posted="endorsement",
    roles=STAFF,
    action="endorse answers",
    label="{author} endorses an answer",
)
def endorse(data: lms.NewEndorsement, context: ApplyContext) -> lms.PostResponse:
    """An endorsement also answers a question that was handed over without a message. Follow-ups with a text
    still need an answer."""
    query = shared_question(data.query_id, context.author)
    endorsed = tutor_answer(query)
    id_ = ids.QUERY.id(query.number)
    if endorsed is None or endorsed.abstained or endorsed.hint:
        raise lms_error("NOTHING_TO_ENDORSE", question=id_)
    if AnswerPart.select().where((AnswerPart.query == query) & AnswerPart.abstained).exists():
        raise lms_error("PARTLY_ANSWERED", question=id_)
    if endorsed.outdated:
        raise lms_error("ANSWER_OUTDATED")
    if Answer.select().where((Answer.query == query) & Answer.correction).exists():
        raise lms_error("ANSWER_CORRECTED", question=id_)
    earlier = Endorsement.select(Endorsement, User).join(User).where(Endorsement.query == query).first()
    if earlier is not None:
        raise lms_error("ALREADY_ENDORSED", instructor=shown_name(earlier.author), question=id_)
    Endorsement.create(query=query, author=context.author.username, endorsed_ms=context.now_ms)
    # An instructor's own answer is kept as the known answer.
    if not query.private and not KnownAnswer.select().where(KnownAnswer.query == query).exists():
        _add_to_faq(query, endorsed, context, published=False)
    unanswered = FollowUp.select().where(
        (FollowUp.query == query) & (FollowUp.text != "") & (FollowUp.after_answers >= _answer_count(query))
    )
    if unanswered.exists():
        return _notify_asker(query, context, lms.EVENT_KIND_ANSWER_REVIEWED)
    return _mark_answered(query, context, lms.EVENT_KIND_ANSWER_REVIEWED)


@command(
    "correct",
    posted="correction",
    roles=STAFF,
    action="correct answers",
    label="{author} corrects the tutor",
    new_fields={"NewCorrection.files": 10},
)
def correct(data: lms.NewCorrection, context: ApplyContext) -> lms.PostResponse:
    """Replaces an endorsement. The newest correction is the known answer."""
    query = shared_question(data.query_id, context.author)
    if tutor_answer(query) is None:
        raise lms_error("NOTHING_TO_CORRECT", question=ids.QUERY.id(query.number))
    correction = _new_answer(query, data, context)
    Endorsement.delete().where(Endorsement.query == query).execute()
    if not query.private:
        _add_to_faq(query, correction, context, published=False)
    return _mark_answered(query, context, lms.EVENT_KIND_ANSWER_REVIEWED)


@command(
    "record_tutor_answer",
    roles=CLUSTER,
    action="record the tutor's answer",
    label="the tutor answers {query_id}",
    once=False,
    new_fields={
        "Answer.files": 10,
        "Answer.parts": 9,
        "Answer.short_answer_pending": 9,
        "Answer.study": 13,
        "Answer.next_steps": 13,
        "Answer.next_term": 13,
        "Citation.marks": 12,
        "RecordTutorAnswer.next_steps": 13,
        "RecordTutorAnswer.about_opened": 10,
        "RecordTutorAnswer.continues": 9,
        "RecordTutorAnswer.explained": 10,
        "RecordTutorAnswer.slots": 9,
    },
)
def record_tutor_answer(data: RecordTutorAnswer, context: ApplyContext) -> lms.PostResponse:
    """Records the first answer only, and none after an instructor's. Long answers are cut: refusing them
    would leave the question pending for ever."""
    query = existing_question(data.query_id)
    _require_for_tutor(query)
    _require_policy(data.answer, context)
    if tutor_answer(query) is not None:
        raise lms_error("TUTOR_ANSWER_EXISTS", question=data.query_id)
    if _answer_count(query):
        raise lms_error("INSTRUCTOR_ANSWER_EXISTS", question=data.query_id)
    require_current(data.answer)
    if data.about_opened and not query.opened_id:
        raise lms_error("ANSWER_OUTDATED")  # it was passed to the instructors while the tutor read feedback
    if data.explained and data.continues and query.new_subject:
        raise lms_error("ANSWER_OUTDATED")  # it has left its conversation, which the model's text may repeat
    if context.version >= PRIVATE_QUESTIONS_VERSION:
        require_current_wording(data.answer, context)
    place = _next_place(query)
    Answer.create(
        query=query,
        place=place,
        text=data.answer.text[:TEXT_CHARACTERS_MAX],
        author=None,
        model=data.answer.model[:TEXT_CHARACTERS_MAX],
        abstained=data.answer.abstained,
        generated=data.answer.generated,
        answered_ms=context.now_ms,
        hint=data.answer.hint,
        study=data.answer.study if data.answer.study in REPLIES else 0,
        **step_columns(() if data.about_opened or query.quotes_grade else data.next_steps),
    )
    quote_max = INDEXED_CHARS_MAX if context.version >= MARKED_QUOTES_VERSION else QUOTE_MAX
    for order, citation in enumerate(data.answer.citations[:CITATIONS_MAX]):
        quote = citation.quote[:quote_max]
        AnswerCitation.create(
            query=query,
            answer_place=place,
            place=order,
            material_id=citation.material_id[:QUOTE_MAX],
            material_title=citation.material_title[:QUOTE_MAX],
            material_place=citation.place[:QUOTE_MAX],
            quote=quote,
            marks=stored_marks(quote, citation.marks),
            heading=citation.heading[:QUOTE_MAX],
            quote_start=citation.start,
            quote_end=citation.end,
        )
    for order, part in enumerate(data.answer.parts[:PARTS_MAX]):
        AnswerPart.create(
            query=query,
            place=order,
            question=part.question[:QUESTION_CHARACTERS_MAX],
            abstained=part.abstained,
            hint=part.hint,
            short_answer=part.short_answer[:QUOTE_MAX],
            citation_count=part.citation_count,
        )
    add_slots(query, data.slots)
    if (
        data.explained
        or query.study in ABOUT_ITEMS
        or (data.continues and context.version >= PRIVATE_TURNS_VERSION)
    ):
        query.private = True
    if data.continues:
        continue_conversation(query, is_with_instructors=_is_handed_over(query))
    elif data.about_opened or query.quotes_grade:
        query.private = True
    else:
        query.opened_id = ""
        show_to_staff(query)
    query.save()
    if _is_handed_over(query):
        return _notify_asker(query, context, lms.EVENT_KIND_QUERY_ANSWERED)
    return _mark_answered(query, context, lms.EVENT_KIND_QUERY_ANSWERED)


@command(
    "report_tutor_delay",
    roles=CLUSTER,
    action="report that the tutor is away",
    label="the tutor's answer is delayed",
    once=False,
)
def report_tutor_delay(data: ReportTutorDelay, context: ApplyContext) -> lms.PostResponse:
    """Notifies the asker once, if only the tutor can answer."""
    query = existing_question(data.query_id)
    _require_for_tutor(query)
    if query.answered or query.resolved or query.delay_reported or _is_handed_over(query):
        raise lms_error("NO_TUTOR_DELAY", question=data.query_id)
    query.delay_reported = True
    query.save()
    context.notify(lms.EVENT_KIND_TUTOR_DELAYED, ids.QUERY.id(query.number), Audience.PERSON, query.asker_id)
    return context.accepted(question_item(query, lms.Query()))


def _new_answer(query: Query, data: lms.NewAnswer | lms.NewCorrection, context: ApplyContext) -> Answer:
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    place = _next_place(query)
    attach(query, data.files, context, answer_place=place)
    return Answer.create(
        query=query,
        place=place,
        text=data.text,
        author=context.author.username,
        model="",
        abstained=False,
        generated=False,
        answered_ms=context.now_ms,
        correction=isinstance(data, lms.NewCorrection),
    )


def _publish_newest(query: Query, context: ApplyContext) -> lms.PostResponse:
    newest = (
        Answer.select()
        .where((Answer.query == query) & Answer.author.is_null(False))
        .order_by(Answer.place.desc())
        .first()
    )
    if newest is None:
        raise lms_error("NOTHING_TO_PUBLISH", question=ids.QUERY.id(query.number))
    if newest.outdated:
        raise lms_error("ANSWER_OUTDATED")
    known = KnownAnswer.get_or_none(KnownAnswer.query == query)
    if known is not None and known.answer_place == newest.place and known.published:
        raise lms_error("ALREADY_PUBLISHED", question=ids.QUERY.id(query.number))
    _add_to_faq(query, newest, context, published=True)
    return context.accepted(question_item(query))


def _add_to_faq(query: Query, given: Answer, context: ApplyContext, *, published: bool) -> None:
    question, text = query.wording or query.text, given.text
    if given.author_id is None and context.version >= PRIVATE_QUESTIONS_VERSION:
        text = quotable_text(question_item(query).query.answers[given.place])
    store_known_answer(query.number, question, text, given.place, published, context.now_ms)


def _answer_count(query: Query) -> int:
    return int(Answer.select().where(Answer.query == query).count())


def _is_handed_over(query: Query) -> bool:
    return bool(FollowUp.select().where(FollowUp.query == query).exists())


def _require_for_tutor(query: Query) -> None:
    if query.recipient != lms.RECIPIENT_TUTOR:
        raise lms_error("NOT_ASKED_OF_TUTOR", question=ids.QUERY.id(query.number))


def _require_policy(given: lms.Answer, context: ApplyContext) -> None:
    """The policy may have changed since the tutor was asked. Raises LmsError TUTOR_DISABLED,
    TUTOR_HINTS_ONLY."""
    policy = tutor_policy()
    if policy == lms.TUTOR_POLICY_OFF:
        raise lms_error("TUTOR_DISABLED")
    quotes = context.version >= UNSURE_ANSWERS_VERSION and any(each.quote for each in given.citations)
    if policy == lms.TUTOR_POLICY_HINT and (quotes or not (given.hint or given.abstained)):
        raise lms_error("TUTOR_HINTS_ONLY")


def _next_place(query: Query) -> int:
    place = _answer_count(query)
    if place >= ANSWERS_MAX:
        raise lms_error("TOO_MANY_ANSWERS", question=ids.QUERY.id(query.number), max=ANSWERS_MAX)
    return place


def _mark_answered(query: Query, context: ApplyContext, kind: lms.EventKind.ValueType) -> lms.PostResponse:
    query.answered = True
    query.save()
    return _notify_asker(query, context, kind)


def _notify_asker(query: Query, context: ApplyContext, kind: lms.EventKind.ValueType) -> lms.PostResponse:
    """Returns the response of the command, which has the whole thread."""
    context.notify(kind, ids.QUERY.id(query.number), Audience.PERSON, query.asker_id)
    return context.accepted(question_item(query))


@collection(lms.KIND_FAQ, ids=ids.QUERY, see_all=READERS, filters=["since", "words"], windows=True)
def find_faq(search: Search) -> list[lms.Item]:
    """The filter `words` selects similar questions, best match first."""
    rows = _matching_faq(search) if search.filter.words else _faq_page(search)
    questions = Query.select(Query.number).where(among(Query.number, [row.query_id for row in rows]))
    threads = threads_of(values(questions.where(~Query.for_class)))
    items = [
        faq_item(
            row,
            threads[row.query_id].answers[row.answer_place] if row.query_id in threads else _nameless(row),
        )
        for row in rows
    ]
    from_classroom = LogisticsAnswers(search.now_ms, search.principal)
    as_asked = among(Query.number, [row.query_id for row in rows]) & (Query.wording == "")
    corrected = dict(tuples(Query.select(Query.number, Query.corrected).where(as_asked)))
    for row, item in zip(rows, items, strict=True):
        is_reworded = row.query_id not in corrected
        if is_reworded:
            (given,) = item.query.answers
            given.text = quotable_text(given)
            del given.parts[:]
        from_classroom.refresh(item, corrected.get(row.query_id) or row.question)
    return items


@collection(lms.KIND_FAQ_ENTRY, ids=ids.QUERY, see_all=READERS, filters=["words"], windows=True)
def find_faq_entries(search: Search) -> list[lms.Item]:
    return [
        lms.Item(id=item.id, faq_entry=lms.FaqEntry(question=item.query.text, answer=item.query.answers[0]))
        for item in find_faq(search)
    ]


def _nameless(entry: KnownAnswer) -> lms.Answer:
    """The endorsed reply of a class thread, which later classes read too."""
    return lms.Answer(text=entry.answer, answered_at=timestamp(entry.known_ms))


def _faq_page(search: Search) -> list[KnownAnswer]:
    query = KnownAnswer.select().where(KnownAnswer.known_ms >= search.since_ms, reads_entry(search.principal))
    return list(search.page(query, KnownAnswer.query))


def _matching_faq(search: Search) -> list[KnownAnswer]:
    words = search.filter.words
    is_question = ends_with_question_mark(words)  # otherwise, all entries on the subject match
    by_words = [
        row
        for row in search_known_answers(words, FAQ_MATCHES_MAX)
        if is_similar(words, f"{row.question}\n{row.answer}")
        and not (is_question and is_narrower(words, row.question))
    ]
    by_meaning = faq_meant(words, search.meaning, newest_faq())
    both = {row.query_id: row for row in (*by_meaning, *by_words)}
    entries = KnownAnswer.select(KnownAnswer.query).where(among(KnownAnswer.query, both))
    readable = set(values(entries.where(reads_entry(search.principal))))
    found = [row for row in both.values() if row.known_ms >= search.since_ms and row.query_id in readable]
    places = {row.query_id: place for place, row in enumerate(found)}
    after = places.get(search.after, -1) if isinstance(search.after, int) else -1
    return found[after + 1 :][: search.limit]
