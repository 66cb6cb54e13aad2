"""A delayed answer that fits no question any more becomes a personal message to the instructors.

Students must not read earlier versions of a quiz. So the message only refers to its question, in
`UnmatchedAnswer`, and the question is added when an instructor reads it.
"""

from string import ascii_lowercase

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.old_logs.delayed_answers import VERSIONS_MAX
from lms_cluster.classroom.old_logs.held_answers import AGAIN_NOTE
from lms_cluster.classroom.past_terms import last_ended_term
from lms_cluster.classroom.questions.posts import create_thread
from lms_cluster.classroom.quiz_content.earlier_questions import stored_answer
from lms_cluster.classroom.quiz_content.quiz_questions import NO_CHOICE, chosen
from lms_cluster.classroom.quizzes.answer_times import has_closed
from lms_cluster.classroom.times import timestamp, written
from lms_cluster.classroom.validation import require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFTS_MAX, QUIZ_HELD_CHARACTERS_MAX, TEXT_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.personal_messages import UnmatchedAnswer, with_unmatched_answers
from storage.state.models.threads import ShownAs, Thread

_ANSWER = "\n\nAnswer: "


def send_to_instructors(
    assignment: Assignment, shown: lms.NewQuiz, data: lms.NewQuizAnswer, sent_ms: int, context: ApplyContext
) -> lms.Item:
    """Returns the message, which is the same for a repeated answer. Raises LmsError INVALID_FIELD; or
    QUESTION_CHANGED if the student has too many such messages for the quiz."""
    require_text("text", data.text, TEXT_CHARACTERS_MAX, optional=not data.text)
    id_, student = ids.ASSIGNMENT.id(assignment.number), context.author.username
    answer = stored_answer(data, shown, context.version)
    choices = answer if shown.questions[data.question].choices else ""
    words = _letters(choices) if choices else answer or data.text
    question = {"version": data.version, "question": data.question, "attempt": data.attempt}
    of_quiz = Thread.select().where(Thread.asker == student, with_unmatched_answers(assignment.number))
    earlier = list(of_quiz)
    same = UnmatchedAnswer.select(UnmatchedAnswer.thread).filter(**question)
    last = of_quiz.where(Thread.number.in_(same)).order_by(Thread.number.desc()).first()
    if last is not None and last.question.text.partition(_ANSWER)[2] == words:
        return _item(last)
    if (
        len(earlier) >= QUIZ_DRAFTS_MAX + VERSIONS_MAX * len(shown.questions)
        or len(words) + sum(len(each.question.text) for each in earlier) > QUIZ_HELD_CHARACTERS_MAX
    ):
        raise lms_error("QUESTION_CHANGED", assignment=id_)
    thread = create_thread(
        student,
        _note(assignment, data, sent_ms, context.now_ms) + _ANSWER + words,
        context.now_ms,
        shown_as=ShownAs.IMPLIED_NAME,
        audience=lms.THREAD_AUDIENCE_INSTRUCTORS,
        private=True,
        after_term=last_ended_term(context),
    )
    UnmatchedAnswer.create(thread=thread, assignment=assignment, choices=choices, **question)
    item = _item(thread)
    context.notify(lms.EVENT_KIND_QUERY_ASKED, item.id, Audience.INSTRUCTORS_ONLY, student)
    return item


def _letters(choices: str) -> str:
    return " ".join("–" if at == NO_CHOICE else f"{ascii_lowercase[at]})" for at in chosen(choices))


def _note(assignment: Assignment, data: lms.NewQuizAnswer, sent_ms: int, now_ms: int) -> str:
    is_public = has_closed(assignment, Extensions([assignment.number]).of_class(assignment), now_ms)
    sent = f"[The student's device says that it was given at {written(sent_ms)}.]"
    return (
        f"[Delayed answer to question {data.question + 1} of “{assignment.title}”, attempt {data.attempt}. "
        "The quiz was changed meanwhile, so it earns points only if an instructor gives them. It arrived at "
        f"{written(now_ms)}{', when the right answers were visible' if is_public else ''}.]\n"
        f"{AGAIN_NOTE if data.sent_again else sent}"
    )


def _item(thread: Thread) -> lms.Item:
    """The response is stored, so it has no copy of the text."""
    data = lms.Query(
        recipient=lms.RECIPIENT_INSTRUCTOR,
        state=lms.QUERY_STATE_PENDING,
        asked_at=timestamp(thread.question.posted_ms),
    )
    return lms.Item(id=ids.QUERY.id(thread.number), query=data)
