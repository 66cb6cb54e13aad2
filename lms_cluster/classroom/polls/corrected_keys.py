"""A poll follows the key of its quiz, as long as the quiz asks what the students were asked."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.quiz_content.pictures import asked_in
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.polls import Poll
from storage.state.sets import grouped


def correct_poll_keys(assignment: Assignment, quiz: lms.NewQuiz, context: ApplyContext) -> None:
    """Leaves out the polls of groups, whose key the chat service has fixed."""
    questions = grouped((_as_asked(question), question) for question in quiz.questions)
    polls = Poll.select().where(
        Poll.quiz == assignment.number, Poll.past_term == 0, Poll.lecture.is_null(False)
    )
    for poll in list(polls.order_by(Poll.number)):
        asked = poll.question
        contents = {_content(question, asked) for question in questions.get(_as_asked(asked), ())}
        if len(contents) == 1 and bytes(poll.content) not in contents:
            poll.content, poll.revision = min(contents), context.index
            poll.save()


def _as_asked(question: lms.QuizQuestion) -> tuple[object, ...]:
    """A similar question is not enough, because one word can change the right answer."""
    kind = question.short_text, question.essay, len(question.items)
    return asked_in(question), question.unit, kind, *sorted(question.choices)


def _content(question: lms.QuizQuestion, asked: lms.QuizQuestion) -> bytes:
    """Returns the question with the choices of the poll, which the stored votes refer to."""
    corrected = lms.QuizQuestion()
    corrected.CopyFrom(question)
    corrected.ClearField("group")
    right = {question.choices[place] for place in question.right}
    corrected.right[:] = [place for place, choice in enumerate(asked.choices) if choice in right]
    corrected.choices[:] = asked.choices
    corrected.choose_all = asked.choose_all
    return corrected.SerializeToString(deterministic=True)
