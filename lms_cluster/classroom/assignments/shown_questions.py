"""The question that a delayed answer was for, if the quiz was changed meanwhile. Students must not read
earlier versions of a quiz, so it is added only when staff read the answer."""

from collections.abc import Mapping, Sequence
from string import ascii_lowercase

from lms_cluster.classroom.assignments.assignment_versions import earlier_version
from lms_cluster.classroom.quiz_content.draws import Draw
from lms_cluster.classroom.quiz_content.quiz_questions import answer_line
from lms_cluster.classroom.quiz_content.stored_draws import draw_in, earlier_draw
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt, LateAnswer
from storage.state.models.personal_messages import UnmatchedAnswer
from storage.state.models.submissions import Submission

_unmatched = CompiledSelect(
    LateAnswer.select()
    .where(LateAnswer.submission.in_(LIST_PARAMETER), LateAnswer.is_unmatched)
    .order_by(LateAnswer.number)
)
_ANSWER = "\n\nAnswer: "


def draw_at(assignment: Assignment, attempt: Attempt, version: int) -> Draw | None:
    """Returns the attempt's draw with the indexes of that version of the assignment."""
    if attempt.draw and (earlier := earlier_version(assignment, version)):
        return earlier_draw(
            assignment, attempt.draw, (attempt.student_id, attempt.ordinal), version, earlier.quiz
        )
    return draw_in(attempt.draw)


def request_as_sent(assignment: Assignment, attempt: Attempt, data: lms.NewQuizAnswer) -> lms.NewQuizAnswer:
    """Returns a late answer with its choices in the student's order."""
    sent = lms.NewQuizAnswer()
    sent.CopyFrom(data)
    if draw := draw_at(assignment, attempt, data.version):
        sent.choices[:] = draw.shown_choices(data.question, data.choices)
    return sent


def questions_as_shown(work: Sequence[Submission]) -> Mapping[int, str]:
    """What follows the text of these submissions, by their numbers."""
    delayed = {row.number: row for row in work if row.sent_ms}
    texts: dict[int, dict[str, None]] = {}
    for row in list(_unmatched.rows(list(delayed))) if delayed else ():
        data, number = row.data, row.submission_id or 0
        if earlier := earlier_version(delayed[number].assignment, data.version):
            question = earlier.quiz.questions[data.question]
            draw = draw_at(delayed[number].assignment, row.attempt, data.version)
            shown = _written(draw.shown_question(data.question, question) if draw else question)
            texts.setdefault(number, {})[f"\n\nQuestion {data.question + 1} as shown: {shown}"] = None
    return {number: "".join(each) for number, each in texts.items()}


def with_shown_question(text: str, answer: UnmatchedAnswer) -> str:
    """Returns the text of a message for staff. Release 0.6.0 has stored such answers as messages."""
    earlier = earlier_version(answer.assignment, answer.version)
    if earlier is None:
        return text
    question = earlier.quiz.questions[answer.question]
    note, _, words = text.partition(_ANSWER)
    if answer.choices:
        words = answer_line(0, question, answer.choices, is_draft=False).removeprefix("1. ")
    return f"{note}\n\nQuestion as shown: {_written(question)}{_ANSWER}{words}"


def _written(question: lms.QuizQuestion) -> str:
    lines = [
        question.text,
        *(f"{at}. {item}" for at, item in enumerate(question.items, start=1)),
        *(f"{ascii_lowercase[at]}) {choice}" for at, choice in enumerate(question.choices)),
        *([f"Unit: {question.unit}"] if question.unit else []),
    ]
    return "\n".join(lines)
