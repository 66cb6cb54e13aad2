"""Questions: threads of a question, its answers and follow-ups. Nothing here reveals who asked an
anonymous one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from peewee import JOIN, SQL, Case, Expression, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.shown_questions import text_for_staff
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadlines.time_requests import (
    WAITING,
    as_text,
    close_request,
    time_requests_of,
    waiting_requests,
)
from lms_cluster.classroom.files import file_message
from lms_cluster.classroom.names import shown_name, students_named_in
from lms_cluster.classroom.operations import AuditPolicy, collection, command
from lms_cluster.classroom.past_terms import last_ended_term
from lms_cluster.classroom.permissions import GROUP, STAFF, STUDENT
from lms_cluster.classroom.questions.attachments import attach, thread_files
from lms_cluster.classroom.questions.conversations import turns_before, withhold_earlier_turns
from lms_cluster.classroom.questions.gaps import dismiss
from lms_cluster.classroom.questions.logistics_answers import LogisticsAnswers
from lms_cluster.classroom.questions.next_steps import REQUESTS, next_steps_of
from lms_cluster.classroom.questions.quote_marks import marks_of
from lms_cluster.classroom.questions.tutoring import ahead_of, handed_over, tutor_answer, tutor_policy
from lms_cluster.classroom.questions.visibility import (
    asker_pseudonym,
    existing_question,
    is_about_feedback,
    is_anonymous,
    readable_question,
    readable_thread,
    reads_thread,
    show_to_staff,
    staff_audience,
)
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.classroom.rules_versions import (
    CONVERSATIONS_VERSION,
    PRIVATE_QUESTIONS_VERSION,
    UNSURE_ANSWERS_VERSION,
)
from lms_cluster.classroom.text_versions import describe_edits, edits_of
from lms_cluster.classroom.times import HOUR_MS, timestamp
from lms_cluster.classroom.validation import Fields, first_post_max, require_text
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import QUESTION_CHARACTERS_MAX
from storage.state.connection import LIST_PARAMETER, CompiledSelect, Row
from storage.state.events import Audience
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.models.questions import (
    Answer,
    AnswerCitation,
    AnswerPart,
    AnswerRating,
    Endorsement,
    FollowUp,
    KnownAnswer,
    Query,
    QuestionFile,
    ShortAnswerSlot,
    TimeRequest,
)
from storage.state.search import is_narrower, is_similar
from storage.state.sets import grouped, values

FOLLOW_UPS_MAX = 20
"""The limit for one question, so that its thread fits into one message."""
ASKED_MAX = 20
"""Questions of one student to instructors in an hour. Before CONVERSATIONS_VERSION, also to the tutor."""
TURNS_ASKED_MAX = 60
"""Questions of one student to the tutor in an hour."""
ASKED_MAX_IN_GROUP = 100
"""Questions of one group chat in an hour. Many students share it."""
QUESTIONS_SEARCHED_MAX = 1_000
"""The newest questions that a search compares."""


def _of_questions(query: ModelSelect[Row]) -> CompiledSelect[Row]:
    """Selects the rows of a list of question numbers, which is the parameter, in the order of their keys."""
    table: Any = query.model
    rows = query.where(table.query.in_(LIST_PARAMETER))
    return CompiledSelect(rows.order_by(*table._meta.get_primary_keys()))


_follow_ups = _of_questions(FollowUp.select())
_files = _of_questions(QuestionFile.select(QuestionFile, StoredFile).join(StoredFile))
_ratings = _of_questions(AnswerRating.select())
_published = _of_questions(KnownAnswer.select(KnownAnswer.query))
_citations = _of_questions(AnswerCitation.select())
_parts = _of_questions(AnswerPart.select())
_slots = _of_questions(ShortAnswerSlot.select(ShortAnswerSlot.query))
_endorsements = _of_questions(Endorsement.select(Endorsement, User).join(User))
_answers = _of_questions(Answer.select(Answer, User).join(User, JOIN.LEFT_OUTER))


def _whole_threads(queries: Sequence[Query]) -> Mapping[int, lms.Query]:
    """Returns the threads by question number, with what never leaves a thread: files and requests for more
    time."""
    threads = threads_of([query.number for query in queries])
    for row in _files.rows(list(threads)):
        thread, file = threads[row.query_id], file_message(row)
        if row.answer_place is not None:
            thread.answers[row.answer_place].files.append(file)
        elif row.follow_up_place is not None:
            thread.follow_ups[row.follow_up_place].files.append(file)
        else:
            thread.files.append(file)
    if personal := [query.number for query in queries if query.named]:
        for number, request in time_requests_of(personal).items():
            threads[number].time_request.CopyFrom(request)
    return threads


def threads_of(queries: Sequence[int]) -> Mapping[int, lms.Query]:
    """Returns the threads by question number. They lack the question itself, files and requests for more
    time."""
    wanted = list(queries)
    threads = {query: lms.Query() for query in wanted}
    _add_answers(threads, wanted)
    for row in _follow_ups.rows(wanted):
        follow_ups = threads[row.query_id].follow_ups
        follow_ups.add(text=row.text, after_answers=row.after_answers, asked_at=timestamp(row.asked_ms))
    for rated in _ratings.rows(wanted):
        threads[rated.query_id].rating = lms.Rating.ValueType(rated.rating)
    for known in _published.rows(wanted):
        threads[known.query_id].published = True
    return threads


def question_item(row: Query, thread: lms.Query | None = None, own: bool = False) -> lms.Item:
    """`thread` saves reading it; that of a new question is empty. `own`: the reader is the asker."""
    if thread is None:
        thread = lms.Query() if row.for_class else _whole_threads([row])[row.number]
    request = thread.time_request if thread.HasField("time_request") else None
    text = row.text if own else text_for_staff(row)
    data = lms.Query(
        text=text if request is None else as_text(request),
        recipient=lms.Recipient.ValueType(row.recipient),
        state=lms.QUERY_STATE_PENDING if request is not None and request.state == WAITING else _state(row),
        pseudonym=asker_pseudonym(row) or shown_name(row.asker),
        student=row.asker_id if row.named else "",
        spelling_corrected=bool(row.corrected) and not row.study,
        asked_at=timestamp(row.asked_ms),
        private=row.private,
        own=own,
        wording=row.wording,
        continues=bool(row.conversation),
        study_ids=row.study_ids.split() if own else (),
        about_id=row.opened_id if row.quotes_grade or any(each.by_tutor for each in thread.answers) else "",
    )
    data.MergeFrom(thread)
    return lms.Item(id=ids.QUERY.id(row.number), query=data)


def _state(row: Query) -> lms.QueryState.ValueType:
    if row.resolved:
        return lms.QUERY_STATE_RESOLVED
    return lms.QUERY_STATE_ANSWERED if row.answered else lms.QUERY_STATE_PENDING


def faq_item(row: KnownAnswer, answer: lms.Answer) -> lms.Item:
    """An entry of the FAQ has neither the asker, nor the time, nor the rest of the thread."""
    data = lms.Query(text=row.question, state=lms.QUERY_STATE_ANSWERED, answers=[answer], published=True)
    return lms.Item(id=ids.QUERY.id(row.query_id), query=data)


def _add_answers(threads: Mapping[int, lms.Query], wanted: list[int]) -> None:
    citations = grouped(((row.query_id, row.answer_place), row) for row in _citations.rows(wanted))
    endorsed_by = {row.query_id: shown_name(row.author) for row in _endorsements.rows(wanted)}
    parts = grouped((row.query_id, _part_item(row)) for row in _parts.rows(wanted))
    incomplete = {row.query_id for row in _slots.rows(wanted)}
    edits = edits_of(map(ids.QUERY.id, wanted))
    for row in _answers.rows(wanted):
        item = _answer_item(row, citations[row.query_id, row.place])
        item.edits.extend(edits.get((ids.QUERY.id(row.query_id), row.place), ()))
        if item.by_tutor:
            item.endorsed_by = endorsed_by.get(row.query_id, "")
            item.parts.extend(parts[row.query_id])
            item.short_answer_pending = row.query_id in incomplete
        threads[row.query_id].answers.append(item)


def _part_item(row: AnswerPart) -> lms.AnswerPart:
    return lms.AnswerPart(
        question=row.question,
        abstained=row.abstained,
        hint=row.hint,
        short_answer=row.short_answer,
        citation_count=row.citation_count,
    )


def _answer_item(row: Answer, citations: Sequence[AnswerCitation]) -> lms.Answer:
    return lms.Answer(
        text=row.text,
        author="" if row.author is None else shown_name(row.author),
        by_tutor=row.author is None,
        citations=[
            lms.Citation(
                material_id=citation.material_id,
                material_title=citation.material_title,
                place=citation.material_place,
                quote=citation.quote,
                heading=citation.heading,
                start=citation.quote_start,
                end=citation.quote_end,
                marks=marks_of(citation),
            )
            for citation in citations
        ],
        model=row.model,
        abstained=row.abstained,
        generated=row.generated,
        answered_at=timestamp(row.answered_ms),
        correction=row.correction,
        hint=row.hint,
        outdated=lms.Outdated.ValueType(row.outdated),
        study=lms.Study.ValueType(row.study),
        next_steps=[lms.Study.ValueType(each.study) for each in next_steps_of(row)],
        next_term=row.next_term,
    )


@command(
    "ask",
    posted="query",
    roles=STUDENT | GROUP,
    action="ask questions",
    label="somebody asks a question",
    audit=AuditPolicy.NAMELESS,
    new_fields={
        "NewQuery.corrected": 10,
        "NewQuery.opened_id": 10,
        "NewQuery.new_subject": 10,
        "NewQuery.files": 10,
        "NewQuery.quotes_grade": 12,
        "NewQuery.study": 13,
        "NewQuery.study_ids": 13,
    },
    optional=("corrected", "opened_id", "new_subject", "study", "study_ids"),
)
def ask(data: lms.NewQuery, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.text("text", data.text, first_post_max(context.version))
    fields.text("corrected", data.corrected, QUESTION_CHARACTERS_MAX, optional=not data.corrected)
    fields.one_of(
        "recipient", data.recipient, (lms.RECIPIENT_TUTOR, lms.RECIPIENT_INSTRUCTOR), "UNKNOWN_RECIPIENT"
    )
    fields.done()
    if data.recipient == lms.RECIPIENT_TUTOR and tutor_policy() == lms.TUTOR_POLICY_OFF:
        raise lms_error("TUTOR_OFF")
    if data.recipient == lms.RECIPIENT_TUTOR and (
        quiz := quiz_without_help(context.author.username, context.now_ms)
    ):
        raise lms_error("TUTOR_PAUSED", assignment=quiz)
    if data.recipient == lms.RECIPIENT_TUTOR and data.files:
        raise lms_error("NO_FILES_FOR_TUTOR")
    if data.quotes_grade and ids.SUBMISSION.number(_opened_id(data, context)) is None:
        raise lms_error("ABOUT_FEEDBACK")
    require_below_limit(data.recipient, context)
    query = store_question(
        data,
        context,
        corrected=data.corrected if data.recipient == lms.RECIPIENT_TUTOR else "",
        opened_id=_opened_id(data, context),
        new_subject=data.new_subject,
        quotes_grade=data.quotes_grade,
        study=data.study if data.study in REQUESTS else 0,
        study_ids=_study_ids(data),
        recipient=data.recipient,
        private=data.private or data.quotes_grade,
        asker_only=data.recipient == lms.RECIPIENT_TUTOR and context.version >= PRIVATE_QUESTIONS_VERSION,
    )
    if data.recipient == lms.RECIPIENT_INSTRUCTOR:
        notify_instructors(lms.EVENT_KIND_QUERY_ASKED, query, context)
    return context.accepted(question_item(query, None if data.files else lms.Query(), own=True))


def store_question(
    data: lms.NewThread | lms.NewQuery | lms.NewPersonalMessage,
    context: ApplyContext,
    recipient: int = lms.RECIPIENT_INSTRUCTOR,
    **columns: object,
) -> Query:
    """Stores the first post of a thread, with its files."""
    row = Query.create(
        asker=context.author.username,
        text=data.text,
        recipient=recipient,
        answered=context.author.is_staff,
        delay_reported=False,
        asked_ms=context.now_ms,
        after_term=last_ended_term(context),
        **columns,
    )
    attach(row, data.files, context)
    return row


def _study_ids(data: lms.NewQuery) -> str:
    """Keeps what has the form of an id. The right to read an item is checked when it is used."""
    kinds = (ids.ASSIGNMENT, ids.MATERIAL, ids.QUERY)
    return " ".join(
        kind.id(number) for id_ in data.study_ids for kind in kinds if (number := kind.number(id_))
    )


def _opened_id(data: lms.NewQuery, context: ApplyContext) -> str:
    """Returns the opened item's id if a student asks the tutor. Their right to read the item is checked when
    it is used."""
    if data.recipient != lms.RECIPIENT_TUTOR or context.author.role not in STUDENT:
        return ""
    kinds = (ids.ASSIGNMENT, ids.MATERIAL, ids.SUBMISSION)
    return next((kind.id(number) for kind in kinds if (number := kind.number(data.opened_id))), "")


@command(
    "follow_up",
    posted="follow_up",
    roles=STUDENT,
    action="follow up on questions",
    label="a student adds to a question",
    audit=AuditPolicy.NAMELESS,
    new_fields={"NewFollowUp.files": 10, "NewFollowUp.with_earlier": 13},
)
def follow_up(data: lms.NewFollowUp, context: ApplyContext) -> lms.PostResponse:
    """Sends the question to the instructors and reopens it."""
    query = _own_question(data.query_id, context)
    require_text("text", data.text, QUESTION_CHARACTERS_MAX, optional=True)
    place = int(FollowUp.select().where(FollowUp.query == query).count())
    with_instructors = query.recipient == lms.RECIPIENT_INSTRUCTOR or place > 0
    id_ = ids.QUERY.id(query.number)
    if not data.text.strip() and with_instructors:
        raise lms_error("ALREADY_WITH_INSTRUCTORS", question=id_)
    if place >= FOLLOW_UPS_MAX:
        raise lms_error("TOO_MANY_FOLLOW_UPS", question=id_, max=FOLLOW_UPS_MAX)
    if data.text.strip() or data.files:
        require_below_limit(lms.RECIPIENT_INSTRUCTOR, context, named=query.named or query.shows_name)
    if is_about_feedback(query) and not query.answered:
        query.opened_id = ""  # the tutor then answers without the feedback
    withhold_earlier_turns(query, context, is_agreed=data.with_earlier)
    show_to_staff(query)
    FollowUp.create(
        query=query,
        place=place,
        after_answers=Answer.select().where(Answer.query == query).count(),
        text=data.text.strip(),
        asked_ms=context.now_ms,
    )
    attach(query, data.files, context, follow_up_place=place)
    query.answered = query.resolved = False
    query.merged_into = 0
    query.save()
    notify_instructors(lms.EVENT_KIND_QUERY_FOLLOWED_UP, query, context)
    return context.accepted(question_item(query, own=True))


@command(
    "resolve",
    posted="resolution",
    roles=STUDENT | STAFF,
    action="resolve questions",
    label="a question is resolved",
    audit=AuditPolicy.NAMELESS,
    new_fields={"NewResolution.dismissed_ids": 9},
)
def resolve(data: lms.NewResolution, context: ApplyContext) -> lms.PostResponse:
    """The asker can always resolve a question, staff a private one only after it has an answer. Resolving
    withdraws a request for more time."""
    if data.dismissed_ids:
        return dismiss(data, context)
    if existing_question(data.query_id).for_class:
        return _resolve_in_class(data.query_id, context)
    by_instructor = context.author.is_staff
    if by_instructor:
        query = readable_question(data.query_id, context.author)
    else:
        query = _own_question(data.query_id, context)
    id_ = ids.QUERY.id(query.number)
    if query.resolved:
        raise lms_error("ALREADY_RESOLVED", item=id_)
    request = time_requests_of([query.number]).get(query.number) if query.named else None
    if by_instructor and request is not None and request.state == WAITING:
        raise lms_error("TIME_REQUEST_WAITS")
    if by_instructor and request is None and not _is_answered(query):
        raise lms_error("NOT_ANSWERED", question=id_)
    if request is not None and request.state == WAITING:
        close_request(query.number, lms.TIME_REQUEST_STATE_WITHDRAWN)
    query.resolved = True
    query.save()
    return context.accepted(question_item(query, own=not by_instructor))


def _resolve_in_class(thread_id: str, context: ApplyContext) -> lms.PostResponse:
    """Only staff can stop the replies of classmates."""
    thread, by_asker = readable_thread(thread_id, context), not context.author.is_staff
    if by_asker and thread.row.asker_id != context.author.username:
        raise lms_error("NOT_OWN_THREAD")
    if thread.is_locked or (by_asker and thread.row.resolved):
        raise lms_error("ALREADY_RESOLVED", item=thread.id)
    thread.change(thread.posts[0], resolved=True, closed_by_asker=by_asker)
    if not by_asker:
        context.action, context.detail = "moderate_thread", "CLOSE 0"
    audience = Audience.COURSE if thread.is_public else Audience.INSTRUCTORS
    context.notify(lms.EVENT_KIND_THREAD_CHANGED, thread.id, audience, context.author.username)
    return context.accepted(lms.Item(id=thread.id))


@command(
    "rate",
    posted="rating",
    roles=STUDENT,
    action="rate answers",
    label="a student rates an answer",
    audit=AuditPolicy.NAMELESS,
    new_fields={"NewRating.with_earlier": 13},
)
def rate(data: lms.NewRating, context: ApplyContext) -> lms.PostResponse:
    """Rates the tutor's answer. "Wrong" reopens the question and notifies the instructors, once until one of
    them responds."""
    query = _own_question(data.query_id, context)
    if data.rating not in (lms.RATING_HELPFUL, lms.RATING_WRONG):
        raise invalid_field("rating", "UNKNOWN_RATING")
    if not _can_be_rated(query, context):
        raise lms_error("NOTHING_TO_RATE", question=ids.QUERY.id(query.number))
    earlier = AnswerRating.get_or_none(AnswerRating.query == query)
    settled = earlier is not None and _settled_since(query, earlier.rated_ms)
    wrong = data.rating == lms.RATING_WRONG
    if earlier is None or earlier.rating != data.rating or (wrong and settled):
        notified = earlier is not None and earlier.doubted and not settled
        AnswerRating.delete().where(AnswerRating.query == query).execute()
        AnswerRating.create(
            query=query, rating=data.rating, rated_ms=context.now_ms, doubted=wrong or notified
        )
        if wrong:
            withhold_earlier_turns(query, context, is_agreed=data.with_earlier)
            show_to_staff(query)
            query.resolved = query.dismissed = False
            query.save()
        if wrong and not notified:
            notify_instructors(lms.EVENT_KIND_ANSWER_DOUBTED, query, context)
    return context.accepted(question_item(query, own=True))


def _can_be_rated(query: Query, context: ApplyContext) -> bool:
    """Whether the tutor has answered, or has named passages that may help."""
    given = tutor_answer(query)
    if given is None or not given.abstained:
        return given is not None
    cited = AnswerCitation.select().where(AnswerCitation.query == query)
    return context.version >= UNSURE_ANSWERS_VERSION and bool(cited.exists())


def _own_question(query_id: str, context: ApplyContext) -> Query:
    """Raises LmsError PAST_TERM, and NO_SUCH_ITEM also for questions of others."""
    query = readable_question(query_id, context.author)
    if query.past_term:
        raise lms_error("PAST_TERM", item=query_id)
    return query


def _is_answered(query: Query) -> bool:
    """A question that is with the instructors needs their answer, any other one the tutor's."""
    if query.recipient == lms.RECIPIENT_INSTRUCTOR:
        return _settled_since(query, query.asked_ms)
    first_follow_up = FollowUp.get_or_none((FollowUp.query == query) & (FollowUp.place == 0))
    if first_follow_up is not None:
        return _settled_since(query, first_follow_up.asked_ms)
    return bool(Answer.select().where((Answer.query == query) & ~Answer.abstained).exists())


def _settled_since(query: Query, since_ms: int) -> bool:
    """Whether it is resolved, or an instructor has answered it or endorsed the tutor's answer."""
    answered = (Answer.query == query) & Answer.author.is_null(False) & (Answer.answered_ms >= since_ms)
    endorsed = (Endorsement.query == query) & (Endorsement.endorsed_ms >= since_ms)
    return (
        query.resolved
        or Answer.select().where(answered).exists()
        or Endorsement.select().where(endorsed).exists()
    )


def notify_instructors(kind: lms.EventKind.ValueType, query: Query, context: ApplyContext) -> None:
    context.notify(kind, ids.QUERY.id(query.number), staff_audience(query), context.author.username)


def require_below_limit(
    recipient: lms.Recipient.ValueType, context: ApplyContext, *, named: bool = False
) -> None:
    """Raises LmsError TOO_MANY_QUESTIONS. Personal messages are counted apart: otherwise their number could
    show who has asked many anonymous questions."""
    since_ms = context.now_ms - HOUR_MS
    by_asker = (Query.asker == context.author.username) & ~Query.for_class
    by_asker &= (Query.named | Query.shows_name) == named
    asked = Query.select(Query.asked_ms).where(
        by_asker & (Query.asked_ms > since_ms) & (Query.recipient == recipient)
    )
    # A personal message about an item is a delayed answer to a quiz, and those have their own limit.
    recent = values(asked.where(Query.opened_id == "") if named else asked)
    if recipient == lms.RECIPIENT_INSTRUCTOR:
        followed_up = FollowUp.select(FollowUp.asked_ms).join(Query)
        followed_up = followed_up.where(by_asker & (FollowUp.asked_ms > since_ms) & (FollowUp.text != ""))
        recent += values(followed_up)
    recent.sort()
    asked_max = ASKED_MAX
    if context.author.role == lms.ROLE_GROUP:
        asked_max = ASKED_MAX_IN_GROUP
    elif recipient == lms.RECIPIENT_TUTOR and context.version >= CONVERSATIONS_VERSION:
        asked_max = TURNS_ASKED_MAX
    if len(recent) >= asked_max:
        wait_ms = recent[-asked_max] - since_ms
        raise lms_error("TOO_MANY_QUESTIONS", retry_seconds=wait_ms / 1000)


@collection(
    lms.KIND_QUERY,
    ids=ids.QUERY,
    see_all=STAFF,
    see_own=STUDENT | GROUP,
    action="see questions",
    filters=["pending", "since", "words"],
    windows=True,
    files=thread_files,
    events=[
        lms.EVENT_KIND_QUERY_ASKED,
        lms.EVENT_KIND_QUERY_ANSWERED,
        lms.EVENT_KIND_TUTOR_DELAYED,
        lms.EVENT_KIND_TUTOR_OFF,
        lms.EVENT_KIND_QUERY_FOLLOWED_UP,
        lms.EVENT_KIND_ANSWER_REVIEWED,
        lms.EVENT_KIND_ANSWER_DOUBTED,
        lms.EVENT_KIND_ANSWER_EDITED,
        lms.EVENT_KIND_ANSWER_COMPLETED,
        lms.EVENT_KIND_TIME_REQUEST_DECIDED,
    ],
)
def find_questions(search: Search) -> list[lms.Item]:
    """The filter `pending` selects unanswered questions, and for instructors those that wait for them. The
    filter `words` selects similar questions."""
    return _find(search, reads_thread(search.principal, of_class=False))


@collection(lms.KIND_TUTOR_TURN, ids=ids.QUERY, see_own=STUDENT | GROUP, action="ask questions", windows=True)
def find_tutor_turns(search: Search) -> list[lms.Item]:
    is_own = reads_thread(search.principal, of_class=False)
    return _find(search, is_own & (Query.recipient == lms.RECIPIENT_TUTOR))


def _find(search: Search, readable: Expression) -> list[lms.Item]:
    for_instructors = search.filter.pending and not search.own
    query = Query.select(Query, waiting_since().alias("waiting_ms")) if for_instructors else Query.select()
    query = query.where(readable)
    query = search.since(query, Query.asked_ms)
    if search.filter.pending:
        unanswered = ((Query.answered == 0) & (Query.resolved == 0)) | Query.number.in_(waiting_requests())
        query = query.where(unanswered if search.own else awaits_instructors())
    if search.filter.words:
        query = query.where(Query.number.in_(similar_questions(search)))
    page = search.page(query, Query.number)
    if for_instructors and search.window is not None and search.window.longest_waiting_first:
        page = page.order_by(SQL("waiting_ms"), Query.number)
    rows = list(page)
    threads = _whole_threads(rows)
    items = [question_item(row, threads[row.number], own=search.own) for row in rows]
    from_classroom = {
        past_term: LogisticsAnswers(search.now_ms, search.principal, past_term)
        for past_term in {row.past_term for row in rows}
    }
    for row, item in zip(rows, items, strict=True):
        from_classroom[row.past_term].refresh(item, row.text_for_tutor)
        if for_instructors:
            item.query.waiting_since.CopyFrom(timestamp(row.waiting_ms))  # type: ignore[attr-defined]
        if search.keys is not None:
            _add_details(item, row, search)
    return items


def _add_details(item: lms.Item, row: Query, search: Search) -> None:
    """Adds what lists leave out: edits, earlier turns, the place in the queue, and named students."""
    for place, answer in enumerate(item.query.answers):
        describe_edits(answer.edits, item.id, place, answer.text, student=search.own)
    if earlier := turns_before(row):
        threads = threads_of([each.number for each in earlier])
        for each in earlier:
            reply = next((given for given in threads[each.number].answers if given.by_tutor), None)
            item.query.earlier.add(text=each.text, answer=reply)
    if search.own and search.in_full:
        item.query.ahead = ahead_of(row)
    elif search.in_full and not row.private:
        item.query.named_students.extend(students_named_in(row.wording or row.text))


def awaits_instructors() -> Expression:
    """A condition on Query: it waits for an answer or a decision of instructors, or the tutor's answer was
    rated wrong since an instructor's last response."""
    with_instructors = (Query.recipient == lms.RECIPIENT_INSTRUCTOR) | handed_over()
    answered_since = Answer.select(Answer.query).where(
        Answer.author.is_null(False),
        Answer.query == AnswerRating.query,
        Answer.answered_ms >= AnswerRating.rated_ms,
    )
    endorsed_since = Endorsement.select(Endorsement.query).where(
        Endorsement.query == AnswerRating.query, Endorsement.endorsed_ms >= AnswerRating.rated_ms
    )
    doubted = AnswerRating.select(AnswerRating.query).where(
        AnswerRating.rating == lms.RATING_WRONG, ~fn.EXISTS(answered_since), ~fn.EXISTS(endorsed_since)
    )
    waits = (Query.answered == 0) & with_instructors
    return (Query.resolved == 0) & (waits | Query.number.in_(doubted) | Query.number.in_(waiting_requests()))


def waiting_since() -> Any:
    """An expression on a waiting Query: the time of its oldest message that no instructor has answered."""
    by_instructor = (Answer.query == Query.number) & Answer.author.is_null(False)
    answered = fn.COALESCE(Answer.select(fn.MAX(Answer.place) + 1).where(by_instructor), 0)
    # SQLite knows no columns of the outer query in ORDER BY.
    endorsed = fn.EXISTS(Endorsement.select(Endorsement.query).where(Endorsement.query == FollowUp.query))
    followed_up = (
        FollowUp.select(FollowUp.asked_ms)
        .where((FollowUp.query == Query.number) & (FollowUp.after_answers >= answered))
        # The endorsement has answered an empty follow-up.
        .order_by(endorsed & (FollowUp.text == ""), FollowUp.place)
        .limit(1)
    )
    rated = AnswerRating.select(AnswerRating.rated_ms).where(AnswerRating.query == Query.number)
    decided = TimeRequest.select(TimeRequest.query).where(TimeRequest.state != WAITING)
    asked = (Query.recipient == lms.RECIPIENT_INSTRUCTOR) & (answered == 0) & Query.number.not_in(decided)
    return Case(
        None, [(asked | Query.for_class, Query.asked_ms)], fn.COALESCE(followed_up, rated, Query.asked_ms)
    )


def searched_questions(search: Search) -> list[Query]:
    """The numbers and texts of the questions that a search compares."""
    query = Query.select(Query.number, Query.text).where(Query.past_term == search.past_term)
    query = query.where(reads_thread(search.principal, of_class=False) & is_anonymous())
    return list(query.order_by(Query.number.desc()).limit(QUESTIONS_SEARCHED_MAX))


def similar_questions(search: Search) -> list[int]:
    words = search.filter.words
    meant = search.meaning.similar_to(words)
    return [
        row.number
        for row in searched_questions(search)
        if row.text in meant or (is_similar(words, row.text) and not is_narrower(words, row.text))
    ]
