"""Builds the message `Query`, which has a private thread as a question with answers and follow-ups."""

from collections.abc import Mapping, Sequence
from typing import Any

from peewee import JOIN, Model, ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.shown_questions import with_shown_question
from lms_cluster.classroom.deadlines.time_requests import (
    WAITING,
    as_text,
    time_requests_of,
)
from lms_cluster.classroom.names import shown_name, shown_names
from lms_cluster.classroom.questions.attachments import files_by_post
from lms_cluster.classroom.questions.highlights import marks_of
from lms_cluster.classroom.questions.next_steps import next_steps_of
from lms_cluster.classroom.questions.visibility import pseudonym_of
from lms_cluster.classroom.text_versions import edits_of
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.faq import KnownAnswer
from storage.state.models.people import User
from storage.state.models.personal_messages import UnmatchedAnswer
from storage.state.models.threads import IS_ANSWER, Post, PostKind, Thread
from storage.state.models.tutor import (
    AnswerCitation,
    AnswerPart,
    AnswerRating,
    Endorsement,
    ShortAnswerSlot,
    StudyRequest,
    TutorAnswer,
    TutorTurn,
)
from storage.state.sets import grouped, rows_by_key


def _of_threads[Row: Model](query: ModelSelect[Row]) -> CompiledSelect[Row]:
    """Selects the rows of a list of thread numbers, which is the parameter, in the order of their keys."""
    table: Any = query.model
    rows = query.where(table.thread.in_(LIST_PARAMETER))
    return CompiledSelect(rows.order_by(*table._meta.get_primary_keys()))


_ratings = _of_threads(AnswerRating.select(AnswerRating.thread, AnswerRating.rating))
_published = _of_threads(KnownAnswer.select(KnownAnswer.thread))
_citations = _of_threads(AnswerCitation.select())
_parts = _of_threads(AnswerPart.select())
_slots = _of_threads(ShortAnswerSlot.select(ShortAnswerSlot.thread))
_endorsements = _of_threads(Endorsement.select(Endorsement, User).join(User))
_answers = _of_threads(Post.select(Post, User).join(User, JOIN.LEFT_OUTER).where(IS_ANSWER))
_other_posts = _of_threads(Post.select().where(~IS_ANSWER))


def question_item(row: Thread, *, own: bool = False) -> lms.Item:
    """`own`: the reader is the asker."""
    return question_items([row], own=own)[0]


def question_items(rows: Sequence[Thread], *, own: bool) -> list[lms.Item]:
    """A class thread has only its question."""
    posts = grouped((post.thread_id, post) for post in _other_posts.rows([row.number for row in rows]))
    private = [row.number for row in rows if not row.for_class]
    replies = _replies({number: posts[number][1:] for number in private})
    personal = [row.number for row in rows if row.is_personal]
    requests = time_requests_of(personal) if personal else {}
    unmatched = rows_by_key(UnmatchedAnswer, personal) if personal and not own else {}
    turns, studies = rows_by_key(TutorTurn, private), rows_by_key(StudyRequest, private)
    items = []
    for row in rows:
        row.question = posts[row.number][0]
        data = _question(row, own=own)
        if not row.for_class:
            data.MergeFrom(replies[row.number])
        study = studies.get(row.number)
        if study and own:
            data.study_ids.extend(study.item_ids.split())
        if turn := turns.get(row.number):
            _add_turn(data, turn, study)
        if row.number in unmatched:
            data.text = with_shown_question(data.text, unmatched[row.number])
        if row.number in requests:
            _add_request(data, requests[row.number])
        items.append(lms.Item(id=ids.QUERY.id(row.number), query=data))
    return items


def _question(row: Thread, *, own: bool) -> lms.Query:
    author = row.question.author_id
    sender = shown_names([author])[author] if author and author != row.asker_id else ""
    return lms.Query(
        text=row.question.text,
        recipient=lms.Recipient.ValueType(row.recipient),
        state=_state(row),
        pseudonym=pseudonym_of(row.question) or shown_name(row.asker),
        student=row.asker_id if row.is_personal or sender else "",
        sender=sender,
        asked_at=timestamp(row.question.posted_ms),
        private=row.private,
        own=own,
        wording=row.wording,
    )


def _add_turn(data: lms.Query, turn: TutorTurn, request: StudyRequest | None) -> None:
    data.spelling_corrected = bool(turn.corrected) and not (request and request.study)
    data.continues = bool(turn.conversation)
    if turn.quotes_grade or any(answer.by_tutor for answer in data.answers):
        data.about_id = turn.opened_id


def _add_request(data: lms.Query, request: lms.TimeRequest) -> None:
    data.time_request.CopyFrom(request)
    data.text = as_text(request)
    if request.state == WAITING:
        data.state = lms.QUERY_STATE_PENDING


def _replies(follow_ups: Mapping[int, Sequence[Post]]) -> Mapping[int, lms.Query]:
    """Takes the asker's replies by thread. Returns all replies of each, with the files and the rating."""
    numbers = list(follow_ups)
    files = files_by_post(numbers)
    threads = {number: lms.Query(files=files.get((number, 0))) for number in numbers}
    for key, answer in answers_by_post(numbers).items():
        answer.files.extend(files.get(key, ()))
        threads[key[0]].answers.append(answer)
    for number, posts in follow_ups.items():
        for askers_posts_before, post in enumerate(posts, start=1):
            threads[number].follow_ups.add(
                text=post.text,
                after_answers=post.number - askers_posts_before,
                asked_at=timestamp(post.posted_ms),
                files=files.get((number, post.number)),
            )
    for number, rating in _ratings.tuples(numbers):
        threads[number].rating = rating
    for (number,) in _published.tuples(numbers):
        threads[number].published = True
    return threads


def answers_by_post(threads: Sequence[int]) -> dict[tuple[int, int], lms.Answer]:
    """Returns the replies of staff and tutor in the order of their keys, the numbers of a thread and a post.
    They lack their files, which never leave the thread."""
    posts = grouped((post.thread_id, post) for post in _answers.rows(list(threads)))
    if not posts:
        return {}
    edits = edits_of(map(ids.QUERY.id, posts))
    answers, by_tutor = {}, {}
    for number, replies in posts.items():
        for place, post in enumerate(replies):
            answer = answers[number, post.number] = lms.Answer(
                text=post.text,
                author="" if post.author is None else shown_name(post.author),
                by_tutor=post.kind == PostKind.TUTOR,
                answered_at=timestamp(post.posted_ms),
                correction=post.kind == PostKind.CORRECTION,
                outdated=lms.Outdated.ValueType(post.outdated),
                edits=edits.get((ids.QUERY.id(number), place)),
            )
            if answer.by_tutor:
                by_tutor[number] = answer
    if by_tutor:
        _complete_tutor_answers(by_tutor)
    return answers


def tutor_answers(threads: Sequence[int]) -> dict[int, lms.Answer]:
    """Returns the answers by thread number."""
    return {number: answer for (number, _), answer in answers_by_post(threads).items() if answer.by_tutor}


def _complete_tutor_answers(answers: Mapping[int, lms.Answer]) -> None:
    numbers = list(answers)
    for number, row in rows_by_key(TutorAnswer, numbers).items():
        answer = answers[number]
        answer.model, answer.next_term = row.model, row.next_term
        answer.abstained, answer.generated, answer.hint = row.abstained, row.generated, row.hint
        answer.study = lms.Study.ValueType(row.study)
        if not answer.outdated:
            answer.next_steps.extend(lms.Study.ValueType(step.study) for step in next_steps_of(row))
    for citation in _citations.rows(numbers):
        answers[citation.thread_id].citations.append(_citation_item(citation))
    for part in _parts.rows(numbers):
        answers[part.thread_id].parts.append(_part_item(part))
    for endorsement in _endorsements.rows(numbers):
        answers[endorsement.thread_id].endorsed_by = shown_name(endorsement.author)
    for (number,) in _slots.tuples(numbers):
        answers[number].short_answer_pending = True


def _citation_item(row: AnswerCitation) -> lms.Citation:
    return lms.Citation(
        material_id=row.material_id,
        material_title=row.material_title,
        place=row.material_place,
        quote=row.quote,
        heading=row.heading,
        start=row.quote_start,
        end=row.quote_end,
        marks=marks_of(row),
    )


def _state(row: Thread) -> lms.QueryState.ValueType:
    if row.resolved:
        return lms.QUERY_STATE_RESOLVED
    return lms.QUERY_STATE_ANSWERED if row.answered else lms.QUERY_STATE_PENDING


def faq_item(row: KnownAnswer, answer: lms.Answer) -> lms.Item:
    """An entry of the FAQ has neither the asker, nor the time, nor the rest of the thread."""
    data = lms.Query(text=row.question, state=lms.QUERY_STATE_ANSWERED, answers=[answer], published=True)
    return lms.Item(id=ids.QUERY.id(row.thread_id), query=data)


def _part_item(row: AnswerPart) -> lms.AnswerPart:
    return lms.AnswerPart(
        question=row.question,
        abstained=row.abstained,
        hint=row.hint,
        short_answer=row.short_answer,
        citation_count=row.citation_count,
    )
