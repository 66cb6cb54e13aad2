"""What staff write in a private thread, and how they review the tutor."""

from collections.abc import Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.questions.attachments import attach
from lms_cluster.classroom.questions.faq import (
    add_to_faq,
    publish_newest,
    require_public,
    set_wording,
    unpublish,
)
from lms_cluster.classroom.questions.gaps import named_questions
from lms_cluster.classroom.questions.outdated_answers import (
    is_outdated,
    mark_replaced,
)
from lms_cluster.classroom.questions.posts import add_reply, add_to_each, answer_place, change_post, posts_of
from lms_cluster.classroom.questions.turns import (
    tutor_answer,
)
from lms_cluster.classroom.questions.visibility import (
    require_anonymous,
)
from lms_cluster.classroom.rules_versions import SHOWN_FIRST_VERSION
from lms_cluster.classroom.text_versions import edits_of, replace_text
from lms_cluster.classroom.validation import post_characters_max, require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import ANSWERS_MAX, TEXT_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.faq import KnownAnswer
from storage.state.models.people import User
from storage.state.models.threads import (
    ANSWER_KINDS,
    IS_ANSWER,
    Post,
    PostKind,
    Suspension,
    Thread,
)
from storage.state.models.tutor import AnswerPart, Endorsement
from storage.state.search import (
    store_known_answer,
)
from storage.state.sets import among, tuples

declare_event(
    lms.EVENT_KIND_ANSWER_EDITED,
    of=lms.KIND_QUERY,
    mail=MailText(en="An answer was corrected", de="Eine Antwort wurde korrigiert"),
)
declare_event(
    lms.EVENT_KIND_ANSWER_REVIEWED,
    of=lms.KIND_QUERY,
    mail=MailText(en="An answer was reviewed", de="Eine Antwort wurde geprüft"),
)
declare_event(
    lms.EVENT_KIND_QUERY_ANSWERED,
    of=lms.KIND_QUERY,
    mail=MailText(en="A reply for you", de="Eine Antwort für dich"),
)


def reply_as_staff(thread: Thread, data: lms.NewReply, context: ApplyContext) -> None:
    """Without a text, `endorse` publishes the newest reply of staff."""
    fills_gap = bool(data.gap.same_query_ids or data.gap.wording)
    if data.endorse or fills_gap:
        require_anonymous(thread)
    if fills_gap:
        _answer_gap(thread, data, context)
    elif data.endorse and thread.private:
        raise lms_error("QUESTION_PRIVATE", question=ids.QUERY.id(thread.number))
    elif data.endorse and not (data.text.strip() or data.files):
        publish_newest(thread, context)
    else:
        given = _new_answer(thread, data, context)
        if data.endorse:
            add_to_faq(thread, given, context, published=True)
        mark_answered(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)


def _answer_gap(thread: Thread, data: lms.NewReply, context: ApplyContext) -> None:
    """Gives the same answer to several questions. Only `thread` is added to the FAQ."""
    others = [each for each in named_questions("same_query_ids", data.gap.same_query_ids) if each != thread]
    require_text(
        "wording", data.gap.wording, post_characters_max(context.version), optional=not data.gap.wording
    )
    given = _new_answer(thread, data, context)
    if data.endorse:
        # A new wording can stand for a student's private question, but not for a message of the staff.
        may_be_reworded = thread.question.author_id == thread.asker_id
        if thread.private and not (data.gap.wording and may_be_reworded):
            raise lms_error("QUESTION_PRIVATE", question=ids.QUERY.id(thread.number))
        wording = data.gap.wording or thread.faq_wording
        require_public(wording, [thread, *others])
        set_wording(thread, wording, context)
        add_to_faq(thread, given, context, published=True)
    _answer_all(others, data.text, context)
    context.detail = ", ".join(ids.QUERY.id(other.number) for other in others)
    mark_answered(thread, context, lms.EVENT_KIND_QUERY_ANSWERED)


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


def edit_staff_reply(thread: Thread, given: Post, data: lms.NewPostEdit, context: ApplyContext) -> None:
    """Keeps the earlier text. An answer that quotes an outdated source is current again without the quote."""
    id_, place = ids.QUERY.id(thread.number), answer_place(given, posts_of(thread, *ANSWER_KINDS))
    edits = data.edits if data.HasField("edits") else len(edits_of([id_]).get((id_, place), ()))
    replace_text(id_, place, given.text, data.text, context, edits)
    outdated = given.outdated if is_outdated(thread.number, data.text) else 0
    change_post(given, text=data.text, outdated=outdated)
    if given.suspension and context.version >= SHOWN_FIRST_VERSION:
        change_post(given, suspension=Suspension.ANSWER)  # nobody has seen the new text as an entry
    known = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    if known is not None and known.post == given.number:
        store_known_answer(
            thread.number, known.question, data.text, given.number, known.published, known.known_ms
        )
        mark_replaced(id_, data.text)
    if not data.silent:
        notify_asker(thread, context, lms.EVENT_KIND_ANSWER_EDITED)


def endorse_tutor(thread: Thread, context: ApplyContext) -> None:
    """An endorsement also answers a question that was handed over without a message. Follow-ups with a text
    still need an answer."""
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
    if (
        review_publishes(thread, context)
        and not KnownAnswer.select().where(KnownAnswer.thread == thread).exists()
    ):
        add_to_faq(thread, endorsed.post, context, published=False)
    last_answer = posts_of(thread, *ANSWER_KINDS)[-1]
    if any(post.text and post.number > last_answer.number for post in posts_of(thread, PostKind.STUDENT)):
        notify_asker(thread, context, lms.EVENT_KIND_ANSWER_REVIEWED)
    else:
        mark_answered(thread, context, lms.EVENT_KIND_ANSWER_REVIEWED)


def correct_tutor(thread: Thread, data: lms.NewReply, context: ApplyContext) -> None:
    """Replaces an endorsement. The answer that it corrects leaves the FAQ."""
    require_anonymous(thread)
    if tutor_answer(thread) is None:
        raise lms_error("NOTHING_TO_CORRECT", question=ids.QUERY.id(thread.number))
    correction = _new_answer(thread, data, context)
    Endorsement.delete().where(Endorsement.thread == thread).execute()
    if review_publishes(thread, context):
        add_to_faq(thread, correction, context, published=False)
    elif context.version >= SHOWN_FIRST_VERSION:
        _remove_corrected_entry(thread, context)
        if data.endorse:
            reply_as_staff(thread, lms.NewReply(endorse=True), context)
    mark_answered(thread, context, lms.EVENT_KIND_ANSWER_REVIEWED)


def _remove_corrected_entry(thread: Thread, context: ApplyContext) -> None:
    """An entry with the tutor's answer, or with an earlier correction, is now known to be wrong."""
    entry = KnownAnswer.get_or_none(KnownAnswer.thread == thread)
    corrected = posts_of(thread, PostKind.TUTOR, PostKind.CORRECTION)
    if entry is not None and any(post.number == entry.post for post in corrected):
        unpublish(thread, context)


def review_publishes(thread: Thread, context: ApplyContext) -> bool:
    """By the earlier rules, an endorsement or a correction of the tutor's answer entered the FAQ."""
    return context.version < SHOWN_FIRST_VERSION and not thread.private


def _new_answer(thread: Thread, data: lms.NewReply, context: ApplyContext) -> Post:
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    _require_room(thread.number, len(posts_of(thread, *ANSWER_KINDS)))
    kind = PostKind.CORRECTION if data.corrects_tutor else PostKind.STAFF
    post = add_reply(thread, kind, data.text, context)
    attach(thread, post, data.files, context)
    return post


def _require_room(number: int, answers: int) -> None:
    if answers >= ANSWERS_MAX:
        raise lms_error("TOO_MANY_ANSWERS", question=ids.QUERY.id(number), max=ANSWERS_MAX)


def mark_answered(thread: Thread, context: ApplyContext, kind: lms.EventKind.ValueType) -> None:
    thread.answered = True
    thread.save()
    notify_asker(thread, context, kind)


def notify_asker(thread: Thread, context: ApplyContext, kind: lms.EventKind.ValueType) -> None:
    context.notify(kind, ids.QUERY.id(thread.number), Audience.PERSON, thread.asker_id)
