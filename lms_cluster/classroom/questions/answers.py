"""Answers by instructors and by the tutor, and the FAQ."""

from __future__ import annotations

from collections.abc import Sequence

from peewee import JOIN, fn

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
from lms_cluster.classroom.questions.posts import add_reply, add_to_each, change_post, posts_of
from lms_cluster.classroom.questions.query_items import (
    answers_by_post,
    faq_item,
    question_item,
    tutor_answers,
)
from lms_cluster.classroom.questions.quote_marks import stored_marks
from lms_cluster.classroom.questions.short_answers import add_slots
from lms_cluster.classroom.questions.turns import (
    change_turn,
    study_request_of,
    text_for_tutor,
    turn_of,
    tutor_answer,
)
from lms_cluster.classroom.questions.tutoring import faq_meant, newest_faq, tutor_policy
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
from storage.state.models.faq import KnownAnswer
from storage.state.models.people import User
from storage.state.models.threads import (
    ANSWER_KINDS,
    IS_ANSWER,
    IS_FOR_CLASS,
    STAFF_KINDS,
    Post,
    PostKind,
    Thread,
)
from storage.state.models.tutor import AnswerCitation, AnswerPart, Endorsement, TutorAnswer, TutorTurn
from storage.state.search import (
    delete_known_answer,
    is_narrower,
    is_similar,
    search_known_answers,
    store_known_answer,
)
from storage.state.sets import among, tuples, values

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
    thread = (readable_question if stays_in_thread else shared_question)(data.query_id, context.author)
    if data.same_query_ids or data.wording:
        return _answer_gap(thread, data, context)
    if data.publish and thread.private:
        raise lms_error("QUESTION_PRIVATE", question=ids.QUERY.id(thread.number))
    if data.publish and not (data.text.strip() or data.files):
        return _publish_newest(thread, context)
    given = _new_answer(thread, data, context)
    if data.publish:
        _add_to_faq(thread, given, context, published=True)
    return _mark_answered(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)


def _answer_gap(thread: Thread, data: lms.NewAnswer, context: ApplyContext) -> lms.PostResponse:
    """Gives the same answer to several questions. Only `thread` is added to the FAQ."""
    others = [each for each in named_questions("same_query_ids", data.same_query_ids) if each != thread]
    require_text("wording", data.wording, first_post_max(context.version), optional=not data.wording)
    given = _new_answer(thread, data, context)
    if data.publish:
        if thread.private and not data.wording:
            raise lms_error("QUESTION_PRIVATE", question=ids.QUERY.id(thread.number))
        wording = data.wording or thread.faq_wording
        _require_public(wording, [thread, *others])
        _set_wording(thread, wording, context)
        _add_to_faq(thread, given, context, published=True)
    _answer_all(others, data.text, context)
    context.detail = ", ".join(ids.QUERY.id(other.number) for other in others)
    return _mark_answered(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)


def _answer_all(threads: Sequence[Thread], text: str, context: ApplyContext) -> None:
    """Adds the same answer to each question. The caller has validated `text`. Raises LmsError
    TOO_MANY_ANSWERS."""
    numbers = [thread.number for thread in threads]
    counts = Post.select(Post.thread, fn.COUNT(Post.number), fn.SUM(IS_ANSWER)).where(
        among(Post.thread, numbers)
    )
    keys = []
    for number, posts, answers in tuples(counts.group_by(Post.thread).order_by(Post.thread)):
        _require_room(number, answers)
        keys.append((number, posts))
    add_to_each(keys, PostKind.STAFF, text, context)
    Thread.update(answered=True).where(among(Thread.number, numbers)).execute()
    events = [(ids.QUERY.id(thread.number), thread.asker_id) for thread in threads]
    context.notify_each(lms.EVENT_KIND_QUERY_ANSWERED, events)


def _set_wording(thread: Thread, wording: str, context: ApplyContext) -> None:
    before = thread.faq_wording
    if wording != before:
        replace_text(ids.QUERY.id(thread.number), ITEM, before, wording, context)
        thread.wording = wording
        _reword_copies(thread, context, is_in_faq=True)


def _reword_copies(thread: Thread, context: ApplyContext, *, is_in_faq: bool) -> None:
    if context.version >= PRIVATE_QUESTIONS_VERSION:
        replace_copies({thread.number: thread.wording}, context)
    elif is_in_faq:
        reword_citations(thread.number, thread.wording)


def _require_public(wording: str, threads: Sequence[Thread]) -> None:
    """Raises LmsError PRIVATE_WORDING if only private ones of the questions have this wording."""
    words = search_words(wording)
    with_wording = [each for each in threads if words in map(search_words, _wordings(each))]
    if with_wording and all(each.private for each in with_wording):
        raise lms_error("PRIVATE_WORDING", question=ids.QUERY.id(with_wording[0].number))


def _wordings(thread: Thread) -> list[str]:
    """The message as typed and as corrected, and each question in it."""
    parts = AnswerPart.select().where(AnswerPart.thread == thread)
    return [thread.question.text, text_for_tutor(thread), *(part.question for part in parts)]


@command(
    "withdraw",
    posted="withdrawal",
    roles=STAFF,
    action="take answers out of the FAQ",
    label="{author} withdraws an answer",
)
def withdraw(data: lms.NewWithdrawal, context: ApplyContext) -> lms.PostResponse:
    """Removes the answer from the FAQ. The tutor no longer gets it."""
    thread = faq_question(data.query_id, context.author)
    if not delete_known_answer(thread.number):
        raise lms_error("NOT_PUBLISHED", question=ids.QUERY.id(thread.number))
    return context.accepted(question_item(thread))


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
    thread = readable_question(data.query_id, context.author)
    id_ = ids.QUERY.id(thread.number)
    given = staff_answer_at(thread, data.answer)
    if given is None:
        raise lms_error("NOT_AN_INSTRUCTORS_ANSWER", question=id_)
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    replace_text(id_, data.answer, given.text, data.text, context, data.edits)
    outdated = given.outdated if is_outdated(thread.number, data.text) else 0
    change_post(given, text=data.text, outdated=outdated)
    known = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if known is not None and known.post == given.number:
        store_known_answer(
            thread.number, known.question, data.text, given.number, known.published, known.known_ms
        )
        mark_replaced(id_, data.text)
    if not data.silent:
        return _notify_asker(thread, context, lms.EVENT_KIND_ANSWER_EDITED)
    return context.accepted(question_item(thread))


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
    thread = faq_question(data.query_id, context.author)
    id_ = ids.QUERY.id(thread.number)
    if data.of_answer:
        return _reword_answer(thread, data.text, context)
    # A private question has a wording only if an instructor wrote one for the FAQ.
    if thread.private and (data.publish or not thread.wording):
        raise lms_error("QUESTION_PRIVATE", question=id_)
    require_text("text", data.text, first_post_max(context.version))
    _require_public(data.text, [thread])
    replace_text(id_, ITEM, text_to_reword(thread, data), data.text, context)
    thread.wording = data.text
    thread.save()
    known = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if known is not None:
        store_known_answer(
            thread.number, data.text, known.answer, known.post, known.published, known.known_ms
        )
    _reword_copies(thread, context, is_in_faq=known is not None)
    if known is None and data.publish:
        return _publish_newest(thread, context)
    return context.accepted(question_item(thread))


def text_to_reword(thread: Thread, data: lms.NewWording) -> str:
    if not thread.for_class:
        return str(thread.faq_wording)
    entry = KnownAnswer.get_by_id(thread.number)
    return str(entry.answer if data.of_answer else entry.question)


def _reword_answer(thread: Thread, text: str, context: ApplyContext) -> lms.PostResponse:
    if not thread.for_class:
        raise lms_error("NO_CLASS_THREAD", question=ids.QUERY.id(thread.number))
    require_text("text", text, TEXT_CHARACTERS_MAX)
    entry = KnownAnswer.get_by_id(thread.number)
    question = question_of_entry(entry.question if thread.faq_wording else "", text)
    store_known_answer(thread.number, question, text, entry.post, True, entry.known_ms)
    retract_quotes(thread.number, question, text, context)
    return context.accepted(question_item(thread))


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
    thread = shared_question(data.query_id, context.author)
    endorsed = tutor_answer(thread)
    id_ = ids.QUERY.id(thread.number)
    if endorsed is None or endorsed.abstained or endorsed.hint:
        raise lms_error("NOTHING_TO_ENDORSE", question=id_)
    if AnswerPart.select().where((AnswerPart.thread == thread) & AnswerPart.abstained).exists():
        raise lms_error("PARTLY_ANSWERED", question=id_)
    if endorsed.post.outdated:
        raise lms_error("ANSWER_OUTDATED")
    if posts_of(thread, PostKind.CORRECTION):
        raise lms_error("ANSWER_CORRECTED", question=id_)
    earlier = Endorsement.select(Endorsement, User).join(User).where(Endorsement.thread == thread).first()
    if earlier is not None:
        raise lms_error("ALREADY_ENDORSED", instructor=shown_name(earlier.author), question=id_)
    Endorsement.create(thread=thread, author=context.author.username, endorsed_ms=context.now_ms)
    # An instructor's own answer is kept as the known answer.
    if not thread.private and not KnownAnswer.select().where(KnownAnswer.thread == thread).exists():
        _add_to_faq(thread, endorsed.post, context, published=False)
    last_answer = posts_of(thread, *ANSWER_KINDS)[-1]
    if any(post.text and post.number > last_answer.number for post in posts_of(thread, PostKind.STUDENT)):
        return _notify_asker(thread, context, lms.EVENT_KIND_ANSWER_REVIEWED)
    return _mark_answered(thread, context, lms.EVENT_KIND_ANSWER_REVIEWED)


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
    thread = shared_question(data.query_id, context.author)
    if tutor_answer(thread) is None:
        raise lms_error("NOTHING_TO_CORRECT", question=ids.QUERY.id(thread.number))
    correction = _new_answer(thread, data, context)
    Endorsement.delete().where(Endorsement.thread == thread).execute()
    if not thread.private:
        _add_to_faq(thread, correction, context, published=False)
    return _mark_answered(thread, context, lms.EVENT_KIND_ANSWER_REVIEWED)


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
    thread = existing_question(data.query_id)
    _require_for_tutor(thread)
    _require_policy(data.answer, context)
    if tutor_answer(thread) is not None:
        raise lms_error("TUTOR_ANSWER_EXISTS", question=data.query_id)
    if posts_of(thread, *STAFF_KINDS):
        raise lms_error("INSTRUCTOR_ANSWER_EXISTS", question=data.query_id)
    require_current(data.answer)
    turn = turn_of(thread)
    if data.about_opened and not turn.opened_id:
        raise lms_error("ANSWER_OUTDATED")  # it was passed to the instructors while the tutor read feedback
    if data.explained and data.continues and turn.new_subject:
        raise lms_error("ANSWER_OUTDATED")  # it has left its conversation, which the model's text may repeat
    if context.version >= PRIVATE_QUESTIONS_VERSION:
        require_current_wording(data.answer, context)
    _store_tutor_answer(thread, turn, data, context)
    if (
        data.explained
        or study_request_of(thread).study in ABOUT_ITEMS
        or (data.continues and context.version >= PRIVATE_TURNS_VERSION)
    ):
        thread.private = True
    if data.continues:
        continue_conversation(thread, is_with_instructors=_is_handed_over(thread))
    elif data.about_opened or turn.quotes_grade:
        thread.private = True
    else:
        if turn.opened_id:
            change_turn(thread, opened_id="")
        show_to_staff(thread)
    thread.save()
    if _is_handed_over(thread):
        return _notify_asker(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)
    return _mark_answered(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)


def _store_tutor_answer(
    thread: Thread, turn: TutorTurn, data: RecordTutorAnswer, context: ApplyContext
) -> None:
    add_reply(thread, PostKind.TUTOR, data.answer.text[:TEXT_CHARACTERS_MAX], context)
    TutorAnswer.create(
        thread=thread,
        model=data.answer.model[:TEXT_CHARACTERS_MAX],
        abstained=data.answer.abstained,
        generated=data.answer.generated,
        hint=data.answer.hint,
        study=data.answer.study if data.answer.study in REPLIES else 0,
        **step_columns(() if data.about_opened or turn.quotes_grade else data.next_steps),
    )
    quote_max = INDEXED_CHARS_MAX if context.version >= MARKED_QUOTES_VERSION else QUOTE_MAX
    for order, citation in enumerate(data.answer.citations[:CITATIONS_MAX]):
        quote = citation.quote[:quote_max]
        AnswerCitation.create(
            thread=thread,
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
            thread=thread,
            place=order,
            question=part.question[:QUESTION_CHARACTERS_MAX],
            abstained=part.abstained,
            hint=part.hint,
            short_answer=part.short_answer[:QUOTE_MAX],
            citation_count=part.citation_count,
        )
    add_slots(thread, data.slots)


@command(
    "report_tutor_delay",
    roles=CLUSTER,
    action="report that the tutor is away",
    label="the tutor's answer is delayed",
    once=False,
)
def report_tutor_delay(data: ReportTutorDelay, context: ApplyContext) -> lms.PostResponse:
    """Notifies the asker once, if only the tutor can answer."""
    thread = existing_question(data.query_id)
    _require_for_tutor(thread)
    if thread.answered or thread.resolved or turn_of(thread).delay_reported or _is_handed_over(thread):
        raise lms_error("NO_TUTOR_DELAY", question=data.query_id)
    change_turn(thread, delay_reported=True)
    context.notify(
        lms.EVENT_KIND_TUTOR_DELAYED, ids.QUERY.id(thread.number), Audience.PERSON, thread.asker_id
    )
    return context.accepted(question_item(thread))


def _new_answer(thread: Thread, data: lms.NewAnswer | lms.NewCorrection, context: ApplyContext) -> Post:
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    _require_room(thread.number, len(posts_of(thread, *ANSWER_KINDS)))
    kind = PostKind.CORRECTION if isinstance(data, lms.NewCorrection) else PostKind.STAFF
    post = add_reply(thread, kind, data.text, context)
    attach(thread, post, data.files, context)
    return post


def _require_room(number: int, answers: int) -> None:
    if answers >= ANSWERS_MAX:
        raise lms_error("TOO_MANY_ANSWERS", question=ids.QUERY.id(number), max=ANSWERS_MAX)


def staff_answer_at(thread: Thread, place: int) -> Post | None:
    """Returns the post that has this index in `Query.answers`, unless it is the tutor's."""
    answers = posts_of(thread, *ANSWER_KINDS)
    return answers[place] if 0 <= place < len(answers) and answers[place].is_staff_reply else None


def _publish_newest(thread: Thread, context: ApplyContext) -> lms.PostResponse:
    newest = next(reversed(posts_of(thread, *STAFF_KINDS)), None)
    if newest is None:
        raise lms_error("NOTHING_TO_PUBLISH", question=ids.QUERY.id(thread.number))
    if newest.outdated:
        raise lms_error("ANSWER_OUTDATED")
    known = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if known is not None and known.post == newest.number and known.published:
        raise lms_error("ALREADY_PUBLISHED", question=ids.QUERY.id(thread.number))
    _add_to_faq(thread, newest, context, published=True)
    return context.accepted(question_item(thread))


def _add_to_faq(thread: Thread, given: Post, context: ApplyContext, *, published: bool) -> None:
    question, text = thread.faq_wording, given.text
    if given.author_id is None and context.version >= PRIVATE_QUESTIONS_VERSION:
        text = quotable_text(tutor_answers([thread.number])[thread.number])
    store_known_answer(thread.number, question, text, given.number, published, context.now_ms)


def _is_handed_over(thread: Thread) -> bool:
    return bool(posts_of(thread, PostKind.STUDENT))


def _require_for_tutor(thread: Thread) -> None:
    if thread.recipient != lms.RECIPIENT_TUTOR:
        raise lms_error("NOT_ASKED_OF_TUTOR", question=ids.QUERY.id(thread.number))


def _require_policy(given: lms.Answer, context: ApplyContext) -> None:
    """The policy may have changed since the tutor was asked. Raises LmsError TUTOR_DISABLED,
    TUTOR_HINTS_ONLY."""
    policy = tutor_policy()
    if policy == lms.TUTOR_POLICY_OFF:
        raise lms_error("TUTOR_DISABLED")
    quotes = context.version >= UNSURE_ANSWERS_VERSION and any(each.quote for each in given.citations)
    if policy == lms.TUTOR_POLICY_HINT and (quotes or not (given.hint or given.abstained)):
        raise lms_error("TUTOR_HINTS_ONLY")


def _mark_answered(thread: Thread, context: ApplyContext, kind: lms.EventKind.ValueType) -> lms.PostResponse:
    thread.answered = True
    thread.save()
    return _notify_asker(thread, context, kind)


def _notify_asker(thread: Thread, context: ApplyContext, kind: lms.EventKind.ValueType) -> lms.PostResponse:
    """Returns the response of the command, which has the whole thread."""
    context.notify(kind, ids.QUERY.id(thread.number), Audience.PERSON, thread.asker_id)
    return context.accepted(question_item(thread))


@collection(lms.KIND_FAQ, ids=ids.QUERY, see_all=READERS, filters=["since", "words"], windows=True)
def find_faq(search: Search) -> list[lms.Item]:
    """The filter `words` selects similar questions, best match first."""
    rows = _matching_faq(search) if search.filter.words else _faq_page(search)
    questions = Thread.select(Thread.number).where(among(Thread.number, [row.thread_id for row in rows]))
    answers = answers_by_post(values(questions.where(~IS_FOR_CLASS)))
    items = [faq_item(row, answers.get((row.thread_id, row.post)) or _nameless(row)) for row in rows]
    from_classroom = LogisticsAnswers(search.now_ms, search.principal)
    as_asked = among(Thread.number, [row.thread_id for row in rows]) & (Thread.wording == "")
    corrected = dict(
        tuples(
            Thread.select(Thread.number, TutorTurn.corrected).join(TutorTurn, JOIN.LEFT_OUTER).where(as_asked)
        )
    )
    for row, item in zip(rows, items, strict=True):
        is_reworded = row.thread_id not in corrected
        if is_reworded:
            (given,) = item.query.answers
            given.text = quotable_text(given)
            del given.parts[:]
        from_classroom.refresh(item, corrected.get(row.thread_id) or row.question)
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
    entries = KnownAnswer.select().where(
        KnownAnswer.known_ms >= search.since_ms, reads_entry(search.principal)
    )
    return list(search.page(entries, KnownAnswer.thread))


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
    both = {row.thread_id: row for row in (*by_meaning, *by_words)}
    entries = KnownAnswer.select(KnownAnswer.thread).where(among(KnownAnswer.thread, both))
    readable = set(values(entries.where(reads_entry(search.principal))))
    found = [row for row in both.values() if row.known_ms >= search.since_ms and row.thread_id in readable]
    places = {row.thread_id: place for place, row in enumerate(found)}
    after = places.get(search.after, -1) if isinstance(search.after, int) else -1
    return found[after + 1 :][: search.limit]
