"""Conversations with the tutor: questions of one student that continue each other.

A later turn would show that it has the same asker as an earlier question. So only the asker sees it, until
they pass it to the instructors; then the turns before it may go along. Only the tutor's answer tells if a
question is a later turn, so every question is hidden until then. Hiding only those that follow another one
would show that the asker has asked before.
"""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.questions.highlights import MARKS_MAX, marks_of
from lms_cluster.classroom.questions.next_steps import offering_question
from lms_cluster.classroom.questions.turns import change_turn, text_for_tutor, turn_of, tutor_answer
from lms_cluster.classroom.questions.tutoring import LOGISTICS_MODEL, material_passage, unquotable_materials
from lms_cluster.classroom.rules_versions import STUDY_VERSION
from lms_cluster.classroom.times import HOUR_MS
from protos import lms_pb2 as lms
from protos import tutor_pb2 as tutor
from protos.tutor_index import CONVERSATION_PASSAGES_MAX, TURNS_MAX
from storage.state.models.threads import NO_TERM, Thread
from storage.state.models.tutor import AnswerCitation, TutorTurn
from storage.state.search import passages_around, search_passages

PAUSE_MS_MAX = 6 * HOUR_MS
"""After a longer pause, a question begins a new conversation."""
PASSAGES_BEFORE, PASSAGES_AFTER = 2, 4
"""The tutor gets so many passages around an earlier quote."""


def previous_turn(thread: Thread) -> Thread | None:
    """The question that this one may continue: the asker's last one to the tutor, unless the classroom or an
    instructor has answered it instead. All turns of a conversation have the same opened item, or none.
    A next step continues the answer that has offered it, even after a pause."""
    offering = offering_question(thread)
    previous: Thread | None = offering or (
        Thread.select()
        .where((Thread.asker == thread.asker_id) & (Thread.number < thread.number))
        .where(Thread.recipient == lms.RECIPIENT_TUTOR)
        .order_by(Thread.number.desc())
        .first()
    )
    if previous is None or previous.past_term:
        return None
    if offering is None and thread.question.posted_ms - previous.question.posted_ms > PAUSE_MS_MAX:
        return None
    turn = turn_of(thread)
    if turn.new_subject or turn.opened_id != turn_of(previous).opened_id:
        return None
    answer = tutor_answer(previous)
    return previous if answer is not None and answer.model != LOGISTICS_MODEL else None


def turns_until(last: Thread) -> list[Thread]:
    """Returns the turns up to `last`, oldest first. A conversation of more than TURNS_MAX is cut to its
    latest turns and its first one, which names the subject."""
    first = turn_of(last).conversation or last.number
    later = (
        Thread.select()
        .join(TutorTurn)
        .where((TutorTurn.conversation == first) & (Thread.number <= last.number))
    )
    return [
        Thread.get_by_id(first),
        *reversed(list(later.order_by(Thread.number.desc()).limit(TURNS_MAX - 1))),
    ]


def turns_before(thread: Thread) -> list[Thread]:
    """Returns the earlier turns of the question's conversation, except erased ones."""
    return [turn for turn in turns_until(thread)[:-1] if turn.past_term != NO_TERM]


def continue_conversation(thread: Thread, *, is_with_instructors: bool) -> None:
    """Makes the question a later turn. It says too little for the FAQ, so it becomes private."""
    previous = previous_turn(thread)
    if previous is not None:
        change_turn(thread, conversation=turn_of(previous).conversation or previous.number)
        thread.private = True
        thread.audience = lms.THREAD_AUDIENCE_STAFF if is_with_instructors else lms.THREAD_AUDIENCE_ASKER
        thread.save()


def withhold_earlier_turns(thread: Thread, context: ApplyContext, *, is_agreed: bool) -> None:
    """Takes a question that is about to reach the staff out of its conversation. Before the tutor's answer it
    has no earlier turns that the student could agree to."""
    if context.version < STUDY_VERSION or thread.audience != lms.THREAD_AUDIENCE_ASKER:
        return
    if not (is_agreed and turn_of(thread).conversation):
        change_turn(thread, conversation=0, new_subject=True)


def may_continue(query_id: str) -> bool:
    return previous_turn(Thread.get_by_id(ids.QUERY.number(query_id))) is not None


def conversation_for(query_id: str, now_ms: int, sent: list[tutor.Passage]) -> tutor.Conversation | None:
    """What the tutor needs to read the question as a later turn, besides the passages that are `sent` anyway.
    Quotes are named by their positions, so the tutor gets no text that it may no longer quote."""
    thread = Thread.get_by_id(ids.QUERY.number(query_id))
    previous = previous_turn(thread)
    if previous is None:
        return None
    turns = [_turn(each) for each in turns_until(previous)]
    unquotable = unquotable_materials(now_ms)
    quoted = [turn.quoted for turn in turns if turn.quoted]
    # The first and the last quote of the latest answer, and the quote that began the conversation.
    anchors = (quoted[-1][0], quoted[-1][-1], quoted[0][0]) if quoted else ()
    found = [
        passage
        for place in anchors
        if (material := ids.MATERIAL.number(place.material_id)) is not None
        for passage in passages_around(material, place.start, PASSAGES_BEFORE, PASSAGES_AFTER, unquotable)
    ]
    words = " ".join((turns[0].query, text_for_tutor(thread)))
    found += search_passages(words, CONVERSATION_PASSAGES_MAX // 2, unquotable)
    known = {(each.material_id, each.offset) for each in sent}
    passages = {(each.material_id, each.offset): each for each in map(material_passage, found)}
    further = [each for key, each in passages.items() if key not in known]
    return tutor.Conversation(turns=turns, passages=further[:CONVERSATION_PASSAGES_MAX])


def _turn(thread: Thread) -> tutor.Turn:
    answer = tutor_answer(thread)
    if answer is None or answer.post.outdated:
        return tutor.Turn(query=text_for_tutor(thread))
    cited = AnswerCitation.select().where(AnswerCitation.thread == thread).order_by(AnswerCitation.place)
    quoted = [
        tutor.Place(material_id=each.material_id, start=each.quote_start, end=each.quote_end)
        for each in cited
    ]
    marked = [place for each in cited for place in _marked_places(each)][:MARKS_MAX]
    return tutor.Turn(
        query=text_for_tutor(thread),
        quoted=quoted,
        marked=marked,
        sure=not answer.abstained,
        study=tutor.Study.ValueType(answer.study),
    )


def _marked_places(citation: AnswerCitation) -> list[tutor.Place]:
    """Returns the whole quote if it has no marks, or if it differs from the text of a file that was read
    again."""
    start, end = citation.quote_start, citation.quote_end
    marks = marks_of(citation) if end - start == len(citation.quote) else []
    ranges = [(start + mark.start, start + mark.end) for mark in marks] or [(start, end)]
    return [tutor.Place(material_id=citation.material_id, start=low, end=high) for low, high in ranges]
