"""Private threads: what their askers do, and which of them wait. Nothing here reveals an anonymous asker."""

from typing import Any

from peewee import SQL, Case, Expression, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadlines.time_requests import (
    WAITING,
    close_request,
    time_requests_of,
    waiting_requests,
)
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import AuditPolicy, collection, command
from lms_cluster.classroom.past_terms import last_ended_term
from lms_cluster.classroom.permissions import GROUP, STAFF, STUDENT
from lms_cluster.classroom.questions.attachments import attach, thread_files
from lms_cluster.classroom.questions.conversations import turns_before, withhold_earlier_turns
from lms_cluster.classroom.questions.explanation_requests import add_explanation
from lms_cluster.classroom.questions.gaps import dismiss
from lms_cluster.classroom.questions.logistics_answers import LogisticsAnswers
from lms_cluster.classroom.questions.next_steps import REQUESTS
from lms_cluster.classroom.questions.posts import add_reply, create_thread, posts_of
from lms_cluster.classroom.questions.query_items import question_item, question_items, tutor_answers
from lms_cluster.classroom.questions.turns import change_turn, tutor_answer
from lms_cluster.classroom.questions.tutoring import ahead_of, handed_over, tutor_policy
from lms_cluster.classroom.questions.visibility import (
    existing_question,
    is_about_feedback,
    is_anonymous,
    is_listed_for_staff,
    is_staff_message,
    readable_question,
    readable_thread,
    reads_private_thread,
    show_to_staff,
    staff_audience,
)
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.classroom.rules_versions import (
    CONVERSATIONS_VERSION,
    PRIVATE_QUESTIONS_VERSION,
    UNSURE_ANSWERS_VERSION,
)
from lms_cluster.classroom.text_versions import describe_edits
from lms_cluster.classroom.times import HOUR_MS, timestamp
from lms_cluster.classroom.validation import Fields, post_characters_max, require_text
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import QUESTION_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.personal_messages import TimeRequest, UnmatchedAnswer
from storage.state.models.threads import (
    IS_FOR_CLASS,
    IS_QUESTION,
    IS_STAFF_REPLY,
    IS_STUDENT_REPLY,
    STAFF_KINDS,
    Post,
    PostKind,
    Thread,
    of_question,
)
from storage.state.models.tutor import (
    AnswerCitation,
    AnswerRating,
    DismissedGap,
    Endorsement,
    StudyRequest,
    TutorTurn,
)
from storage.state.search import is_narrower, is_similar
from storage.state.sets import records, rows_by_key, values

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

declare_event(
    lms.EVENT_KIND_ANSWER_DOUBTED,
    of=lms.KIND_QUERY,
    mail=MailText(
        en="A student doubts an answer of the tutor", de="Jemand zweifelt an einer Antwort des Tutors"
    ),
)
declare_event(
    lms.EVENT_KIND_QUERY_ASKED,
    of=lms.KIND_QUERY,
    mail=MailText(en="A message from a student", de="Eine Nachricht aus dem Kurs"),
)
declare_event(
    lms.EVENT_KIND_QUERY_FOLLOWED_UP,
    of=lms.KIND_QUERY,
    mail=MailText(en="A message from a student", de="Eine Nachricht aus dem Kurs"),
)


@command(
    "ask",
    posted="query",
    roles=STUDENT | GROUP,
    action="ask questions",
    label="somebody asks a question",
    has_effects=False,
    audit=AuditPolicy.NAMELESS,
    optional=("corrected", "opened_id", "new_subject", "study", "study_ids"),
)
def ask(data: lms.NewQuery, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.text("text", data.text, post_characters_max(context.version))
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
    is_for_tutor = data.recipient == lms.RECIPIENT_TUTOR
    is_hidden = is_for_tutor and context.version >= PRIVATE_QUESTIONS_VERSION
    thread = store_question(
        data,
        context,
        audience=lms.THREAD_AUDIENCE_ASKER if is_hidden else lms.THREAD_AUDIENCE_STAFF,
        recipient=data.recipient,
        private=data.private or data.quotes_grade,
    )
    if is_for_tutor or data.new_subject:
        TutorTurn.create(
            thread=thread,
            corrected=data.corrected if is_for_tutor else "",
            opened_id=_opened_id(data, context),
            new_subject=data.new_subject,
            quotes_grade=data.quotes_grade,
        )
    study, item_ids = data.study if data.study in REQUESTS else 0, _study_ids(data)
    if study or item_ids:
        StudyRequest.create(thread=thread, study=study, item_ids=item_ids)
    if data.recipient == lms.RECIPIENT_INSTRUCTOR:
        notify_instructors(lms.EVENT_KIND_QUERY_ASKED, thread, context)
    return context.accepted(question_item(thread, own=True))


def store_question(
    data: lms.NewThread | lms.NewQuery | lms.NewPersonalMessage, context: ApplyContext, **columns: Any
) -> Thread:
    """Stores a thread of the command's author, with its first post and its files."""
    author = context.author
    thread = create_thread(
        author.username,
        data.text,
        context.now_ms,
        answered=author.is_staff,
        after_term=last_ended_term(context),
        **columns,
    )
    attach(thread, thread.question, data.files, context)
    return thread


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


def reply_as_asker(thread: Thread, data: lms.NewReply, context: ApplyContext) -> None:
    """Sends a private thread to the instructors and reopens it."""
    require_text("text", data.text, post_characters_max(context.version), optional=True)
    place = len(posts_of(thread, PostKind.STUDENT))
    with_instructors = thread.recipient == lms.RECIPIENT_INSTRUCTOR or place > 0
    id_ = ids.QUERY.id(thread.number)
    if not data.text.strip() and with_instructors:
        raise lms_error("ALREADY_WITH_INSTRUCTORS", question=id_)
    if place >= FOLLOW_UPS_MAX:
        raise lms_error("TOO_MANY_FOLLOW_UPS", question=id_, max=FOLLOW_UPS_MAX)
    if data.text.strip() or data.files:
        require_below_limit(lms.RECIPIENT_INSTRUCTOR, context, named=thread.question.shows_name)
    if is_about_feedback(thread) and not thread.answered:
        change_turn(thread, opened_id="")  # the tutor then answers without the feedback
    withhold_earlier_turns(thread, context, is_agreed=data.handover.with_earlier)
    show_to_staff(thread)
    post = add_reply(
        thread, PostKind.STUDENT, data.text.strip(), context, shows_name=thread.question.shows_name
    )
    attach(thread, post, data.files, context)
    thread.answered = thread.resolved = False
    thread.merged_into = 0
    thread.save()
    notify_instructors(lms.EVENT_KIND_QUERY_FOLLOWED_UP, thread, context)


@command(
    "resolve",
    posted="resolution",
    roles=STUDENT | STAFF,
    action="resolve questions",
    label="a question is resolved",
    correctable=True,
    audit=AuditPolicy.NAMELESS,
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
        thread = readable_question(data.query_id, context.author)
    else:
        thread = own_question(data.query_id, context)
    close_private_thread(thread, by_instructor=by_instructor)
    return context.accepted(question_item(thread, own=not by_instructor))


def close_private_thread(thread: Thread, *, by_instructor: bool) -> None:
    id_ = ids.QUERY.id(thread.number)
    if thread.resolved:
        raise lms_error("ALREADY_RESOLVED", item=id_)
    request = time_requests_of([thread.number]).get(thread.number) if thread.is_personal else None
    if by_instructor and request is not None and request.state == WAITING:
        raise lms_error("TIME_REQUEST_WAITS")
    if by_instructor and request is None and not _is_answered(thread):
        raise lms_error("NOT_ANSWERED", question=id_)
    if request is not None and request.state == WAITING:
        close_request(thread.number, lms.TIME_REQUEST_STATE_WITHDRAWN)
    thread.resolved = True
    thread.save()


def _resolve_in_class(thread_id: str, context: ApplyContext) -> lms.PostResponse:
    """Only staff can stop the replies of classmates."""
    thread, by_asker = readable_thread(thread_id, context), not context.author.is_staff
    if by_asker and thread.row.asker_id != context.author.username:
        raise lms_error("NOT_OWN_THREAD")
    if thread.is_locked or (by_asker and thread.row.resolved):
        raise lms_error("ALREADY_RESOLVED", item=thread.id)
    thread.change(resolved=True, closed_by_asker=by_asker)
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
    has_effects=False,
    audit=AuditPolicy.NAMELESS,
)
def rate(data: lms.NewRating, context: ApplyContext) -> lms.PostResponse:
    """Rates the tutor's answer. "Wrong" reopens the question and notifies the instructors, once until one of
    them responds."""
    thread = own_question(data.query_id, context)
    if data.rating not in (lms.RATING_HELPFUL, lms.RATING_WRONG):
        raise invalid_field("rating", "UNKNOWN_RATING")
    if not _can_be_rated(thread, context):
        raise lms_error("NOTHING_TO_RATE", question=ids.QUERY.id(thread.number))
    earlier = AnswerRating.get_or_none(AnswerRating.thread == thread)
    settled = earlier is not None and _settled_since(thread, earlier.rated_ms)
    wrong = data.rating == lms.RATING_WRONG
    if earlier is None or earlier.rating != data.rating or (wrong and settled):
        notified = earlier is not None and earlier.doubted and not settled
        AnswerRating.delete().where(AnswerRating.thread == thread).execute()
        AnswerRating.create(
            thread=thread, rating=data.rating, rated_ms=context.now_ms, doubted=wrong or notified
        )
        if wrong:
            withhold_earlier_turns(thread, context, is_agreed=data.with_earlier)
            show_to_staff(thread)
            DismissedGap.delete().where(DismissedGap.thread == thread).execute()
            thread.resolved = False
            thread.save()
        if wrong and not notified:
            notify_instructors(lms.EVENT_KIND_ANSWER_DOUBTED, thread, context)
    return context.accepted(question_item(thread, own=True))


def _can_be_rated(thread: Thread, context: ApplyContext) -> bool:
    """Whether the tutor has answered, or has named passages that may help."""
    given = tutor_answer(thread)
    if given is None or not given.abstained:
        return given is not None
    cited = AnswerCitation.select().where(AnswerCitation.thread == thread)
    return context.version >= UNSURE_ANSWERS_VERSION and bool(cited.exists())


def own_question(query_id: str, context: ApplyContext) -> Thread:
    """Raises LmsError PAST_TERM, and NO_SUCH_ITEM also for questions of others."""
    thread = readable_question(query_id, context.author)
    if thread.past_term:
        raise lms_error("PAST_TERM", item=query_id)
    return thread


def _is_answered(thread: Thread) -> bool:
    """A question that is with the instructors needs their answer, any other one the tutor's."""
    if thread.question.author_id != thread.asker_id:
        return True  # staff have begun the thread
    if thread.recipient == lms.RECIPIENT_INSTRUCTOR:
        return _settled_since(thread, thread.question.posted_ms)
    if follow_ups := posts_of(thread, PostKind.STUDENT):
        return _settled_since(thread, follow_ups[0].posted_ms)
    given = tutor_answer(thread)
    return (given is not None and not given.abstained) or bool(posts_of(thread, *STAFF_KINDS))


def _settled_since(thread: Thread, since_ms: int) -> bool:
    """Whether it is resolved, or an instructor has answered it or endorsed the tutor's answer."""
    endorsed = (Endorsement.thread == thread) & (Endorsement.endorsed_ms >= since_ms)
    return (
        thread.resolved
        or any(post.posted_ms >= since_ms for post in posts_of(thread, *STAFF_KINDS))
        or Endorsement.select().where(endorsed).exists()
    )


def notify_instructors(kind: lms.EventKind.ValueType, thread: Thread, context: ApplyContext) -> None:
    context.notify(kind, ids.QUERY.id(thread.number), staff_audience(thread), context.author.username)


def require_below_limit(
    recipient: lms.Recipient.ValueType, context: ApplyContext, *, named: bool = False
) -> None:
    """Raises LmsError TOO_MANY_QUESTIONS. Personal messages are counted apart: otherwise their number could
    show who has asked many anonymous questions."""
    since_ms = context.now_ms - HOUR_MS
    is_counted = (Post.number == 0) & (Thread.recipient == recipient)
    if named:
        # Delayed answers to a quiz have their own limit.
        is_counted &= Thread.number.not_in(UnmatchedAnswer.select(UnmatchedAnswer.thread))
    if recipient == lms.RECIPIENT_INSTRUCTOR:
        is_counted |= IS_STUDENT_REPLY & (Post.text != "")
    own = (
        Post.select(Post.posted_ms).join(Thread).where(Post.author == context.author.username, ~IS_FOR_CLASS)
    )
    recent = sorted(values(own.where(Post.posted_ms > since_ms, Post.is_named() == named, is_counted)))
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
)
def find_questions(search: Search) -> list[lms.Item]:
    """The filter `pending` selects unanswered questions, and for instructors those that wait for them. The
    filter `words` selects similar questions."""
    return _find(search, reads_private_thread(search.principal))


@collection(lms.KIND_TUTOR_TURN, ids=ids.QUERY, see_own=STUDENT | GROUP, action="ask questions", windows=True)
def find_tutor_turns(search: Search) -> list[lms.Item]:
    is_own = reads_private_thread(search.principal)
    return _find(search, is_own & (Thread.recipient == lms.RECIPIENT_TUTOR))


def _find(search: Search, readable: Expression) -> list[lms.Item]:
    for_instructors = search.filter.pending and not search.own
    found = Thread.select(Thread, waiting_since().alias("waiting_ms")) if for_instructors else Thread.select()
    found = found.where(readable)
    if search.keys is None and not search.own:
        found = found.where(is_listed_for_staff())
    found = search.since(found, of_question(Post.posted_ms))
    if search.filter.pending:
        unanswered = ((Thread.answered == 0) & (Thread.resolved == 0)) | Thread.number.in_(waiting_requests())
        found = found.where(unanswered if search.own else awaits_instructors())
    if search.filter.words:
        found = found.where(Thread.number.in_(similar_questions(search)))
    page = search.page(found, Thread.number)
    if for_instructors and search.window is not None and search.window.longest_waiting_first:
        page = page.order_by(SQL("waiting_ms"), Thread.number)
    rows = list(page)
    items = question_items(rows, own=search.own)
    turns = rows_by_key(TutorTurn, [row.number for row in rows])
    from_classroom = {
        past_term: LogisticsAnswers(search.now_ms, search.principal, past_term)
        for past_term in {row.past_term for row in rows}
    }
    for row, item in zip(rows, items, strict=True):
        corrected = turns[row.number].corrected if row.number in turns else ""
        from_classroom[row.past_term].refresh(item, corrected or row.question.text)
        if for_instructors:
            item.query.waiting_since.CopyFrom(timestamp(row.waiting_ms))  # type: ignore[attr-defined]
        if search.keys is not None:
            _add_details(item, row, search)
        if search.own:
            _remove_lost_quotes(item.query)
    return items


def _remove_lost_quotes(query: lms.Query) -> None:
    """The asker no longer gets an answer of the tutor whose source was hidden, or has lost the quote."""
    if any(answer.by_tutor and answer.outdated for answer in query.answers):
        query.ClearField("explanation")
        query.explainable = False
    earlier = [turn.answer for turn in query.earlier]
    for answer in (each for each in (*query.answers, *earlier) if each.by_tutor and each.outdated):
        answer.CopyFrom(lms.Answer(by_tutor=True, answered_at=answer.answered_at, outdated=answer.outdated))


def _add_details(item: lms.Item, row: Thread, search: Search) -> None:
    """Adds what lists leave out: edits, earlier turns, the explanation, and the queue."""
    for place, answer in enumerate(item.query.answers):
        describe_edits(answer.edits, item.id, place, answer.text, student=search.own)
    if item.query.continues:
        earlier = turns_before(row)
        replies = tutor_answers([turn.number for turn in earlier])
        for turn in earlier:
            item.query.earlier.add(text=turn.question.text, answer=replies.get(turn.number))
    if search.own and row.recipient == lms.RECIPIENT_TUTOR:
        add_explanation(item.query, row, search.now_ms)
    if search.own and search.in_full:
        item.query.ahead = ahead_of(row)


def awaits_instructors() -> Expression:
    """A condition on Thread: it waits for an answer or a decision of instructors, or the tutor's answer was
    rated wrong since an instructor's last response."""
    with_instructors = (Thread.recipient == lms.RECIPIENT_INSTRUCTOR) | handed_over()
    answered_since = Post.select(Post.thread).where(
        IS_STAFF_REPLY, Post.thread == AnswerRating.thread, Post.posted_ms >= AnswerRating.rated_ms
    )
    endorsed_since = Endorsement.select(Endorsement.thread).where(
        Endorsement.thread == AnswerRating.thread, Endorsement.endorsed_ms >= AnswerRating.rated_ms
    )
    doubted = AnswerRating.select(AnswerRating.thread).where(
        AnswerRating.rating == lms.RATING_WRONG, ~fn.EXISTS(answered_since), ~fn.EXISTS(endorsed_since)
    )
    waits = (Thread.answered == 0) & with_instructors
    return (Thread.resolved == 0) & (
        waits | Thread.number.in_(doubted) | Thread.number.in_(waiting_requests())
    )


def waiting_since() -> Any:
    """An expression on a waiting Thread: the time of its oldest post that no instructor has answered."""
    own = Post.thread == Thread.number
    by_staff = IS_STAFF_REPLY | (Post.author != Thread.asker)
    last_by_staff = fn.COALESCE(Post.select(fn.MAX(Post.number)).where(own, by_staff), -1)
    # SQLite knows no columns of the outer query in ORDER BY.
    endorsed = fn.EXISTS(Endorsement.select(Endorsement.thread).where(Endorsement.thread == Post.thread))
    followed_up = (
        Post.select(Post.posted_ms)
        .where(own, IS_STUDENT_REPLY, Post.number > last_by_staff)
        # The endorsement has answered an empty follow-up.
        .order_by(endorsed & (Post.text == ""), Post.number)
        .limit(1)
    )
    rated = AnswerRating.select(AnswerRating.rated_ms).where(AnswerRating.thread == Thread.number)
    decided = TimeRequest.select(TimeRequest.thread).where(TimeRequest.state != WAITING)
    asked = (
        (Thread.recipient == lms.RECIPIENT_INSTRUCTOR) & (last_by_staff < 0) & Thread.number.not_in(decided)
    )
    asked_ms = of_question(Post.posted_ms)
    return Case(None, [(asked | IS_FOR_CLASS, asked_ms)], fn.COALESCE(followed_up, rated, asked_ms))


def searched_questions(search: Search) -> list[Post]:
    """The threads and texts of the questions that a search compares."""
    posts = (
        Post.select(Post.thread, Post.text)
        .join(Thread, on=IS_QUESTION)
        .where(Thread.past_term == search.past_term)
    )
    posts = posts.where(reads_private_thread(search.principal) & is_anonymous() & ~is_staff_message())
    return records(posts.order_by(Thread.number.desc()).limit(QUESTIONS_SEARCHED_MAX))


def similar_questions(search: Search) -> list[int]:
    words = search.filter.words
    meant = search.meaning.similar_to(words)
    return [
        row.thread_id
        for row in searched_questions(search)
        if row.text in meant or (is_similar(words, row.text) and not is_narrower(words, row.text))
    ]
