"""Publishes, rewords and lists the entries of the FAQ."""

from collections.abc import Sequence

from peewee import JOIN

from documents.language.typed_text import ends_with_question_mark
from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import READERS, STAFF
from lms_cluster.classroom.questions.faq_copies import (
    question_of_entry,
    quotable_text,
    replace_copies,
    retract_quotes,
)
from lms_cluster.classroom.questions.logistics_answers import LogisticsAnswers
from lms_cluster.classroom.questions.outdated_answers import (
    mark_replaced,
    reword_citations,
)
from lms_cluster.classroom.questions.posts import posts_of
from lms_cluster.classroom.questions.query_items import (
    answers_by_post,
    faq_item,
    question_item,
    tutor_answers,
)
from lms_cluster.classroom.questions.turns import (
    text_for_tutor,
)
from lms_cluster.classroom.questions.tutoring import faq_meant, newest_faq
from lms_cluster.classroom.questions.visibility import (
    faq_question,
    reads_entry,
)
from lms_cluster.classroom.rules_versions import (
    PRIVATE_QUESTIONS_VERSION,
    RETRACTIONS_VERSION,
    SHOWN_FIRST_VERSION,
)
from lms_cluster.classroom.text_versions import ITEM, replace_text
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import post_characters_max, require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.effects import FAQ_ANSWER, FAQ_QUESTION
from protos.limits import TEXT_CHARACTERS_MAX
from protos.texts import search_words
from storage.state.models.faq import KnownAnswer
from storage.state.models.threads import (
    IS_FOR_CLASS,
    STAFF_KINDS,
    Post,
    PostKind,
    Thread,
)
from storage.state.models.tutor import AnswerPart, Endorsement, TutorTurn
from storage.state.search import (
    delete_known_answer,
    is_narrower,
    is_similar,
    search_known_answers,
    store_known_answer,
)
from storage.state.sets import among, tuples, values

FAQ_MATCHES_MAX = 100


def add_entry(
    given: Post, question: str, answer: str, context: ApplyContext, *, published: bool = True
) -> None:
    """The only way into the FAQ for a new text. The command's author must have seen both texts."""
    context.shows_to_class(FAQ_QUESTION, question)
    context.shows_to_class(FAQ_ANSWER, answer)
    if KnownAnswer.select().where(KnownAnswer.thread == given.thread_id).exists():
        context.take_back(ids.QUERY.id(given.thread_id))
    store_known_answer(given.thread_id, question, answer, given.number, published, context.now_ms)


def add_to_faq(thread: Thread, given: Post, context: ApplyContext, *, published: bool) -> None:
    add_entry(given, thread.faq_wording, text_in_faq(given, context), context, published=published)


def text_in_faq(given: Post, context: ApplyContext) -> str:
    """Of the tutor's answer, the FAQ has only the quotes."""
    if given.author_id is None and context.version >= PRIVATE_QUESTIONS_VERSION:
        return quotable_text(tutor_answers([given.thread_id])[given.thread_id])
    return str(given.text)


def newest_for_faq(thread: Thread, context: ApplyContext) -> Post | None:
    """Returns the newest answer of staff, or else the tutor's if it is endorsed."""
    answers = posts_of(thread, *STAFF_KINDS)
    if not answers and context.version >= SHOWN_FIRST_VERSION and Endorsement.get_or_none(thread=thread):
        answers = posts_of(thread, PostKind.TUTOR)
    return answers[-1] if answers else None


def publish_newest(thread: Thread, context: ApplyContext) -> None:
    newest = newest_for_faq(thread, context)
    if newest is None:
        raise lms_error("NOTHING_TO_PUBLISH", question=ids.QUERY.id(thread.number))
    if newest.outdated:
        raise lms_error("ANSWER_OUTDATED")
    known = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if known is not None and known.post == newest.number and known.published:
        raise lms_error("ALREADY_PUBLISHED", question=ids.QUERY.id(thread.number))
    add_to_faq(thread, newest, context, published=True)


def unpublish(thread: Thread, context: ApplyContext) -> None:
    """Removes the answer from the FAQ. The tutor no longer gets it."""
    if not delete_known_answer(thread.number):
        raise lms_error("NOT_PUBLISHED", question=ids.QUERY.id(thread.number))
    take_back_entry(thread, context)


def take_back_entry(thread: Thread, context: ApplyContext) -> None:
    """Call it when staff remove an entry. Unless the class still reads the thread itself, classmates also
    lose the tutor's answers that quote it."""
    id_ = ids.QUERY.id(thread.number)
    context.take_back(id_)
    if context.version >= RETRACTIONS_VERSION and (thread.past_term or not thread.for_class):
        mark_replaced(id_, "")


def set_wording(thread: Thread, wording: str, context: ApplyContext) -> None:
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


def require_public(wording: str, threads: Sequence[Thread]) -> None:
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
    "reword_question",
    posted="wording",
    roles=STAFF,
    action="reword questions in the FAQ",
    label="{author} rewords a question",
    correctable=True,
)
def reword_question(data: lms.NewWording, context: ApplyContext) -> lms.PostResponse:
    """The thread keeps the original question."""
    thread = faq_question(data.query_id, context.author)
    id_ = ids.QUERY.id(thread.number)
    if KnownAnswer.select().where(KnownAnswer.thread == thread).exists():
        context.take_back(id_)
    if data.of_answer:
        return _reword_answer(thread, data.text, context)
    # A private question has a wording only if an instructor wrote one for the FAQ.
    if thread.private and (data.publish or not thread.wording):
        raise lms_error("QUESTION_PRIVATE", question=id_)
    require_text("text", data.text, post_characters_max(context.version))
    require_public(data.text, [thread])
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
        publish_newest(thread, context)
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


def find_faq(search: Search) -> list[lms.Item]:
    """Returns each entry as a `Query`. The filter `words` selects similar questions, best match first."""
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
        # Staff who have published an answer of the tutor have seen only its quotes.
        if is_reworded or row.published:
            (given,) = item.query.answers
            given.text = quotable_text(given)
            del given.parts[:]
        from_classroom.refresh(item, corrected.get(row.thread_id) or row.question)
    return items


@collection(lms.KIND_FAQ_ENTRY, ids=ids.QUERY, see_all=READERS, filters=["since", "words"], windows=True)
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
        KnownAnswer.known_ms >= search.since_ms, reads_entry(search.principal, search.now_ms)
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
    readable = set(values(entries.where(reads_entry(search.principal, search.now_ms))))
    found = [row for row in both.values() if row.known_ms >= search.since_ms and row.thread_id in readable]
    places = {row.thread_id: place for place, row in enumerate(found)}
    after = places.get(search.after, -1) if isinstance(search.after, int) else -1
    return found[after + 1 :][: search.limit]
