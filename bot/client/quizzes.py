"""Quizzes: assignments with questions."""

from collections.abc import Sequence
from datetime import datetime

from bot.client.coursework import encoded_change, new_assignment
from bot.client.derived import Assignment, AssignmentContent, Quiz, QuizQuestion
from bot.client.types import Receipt, to_message, to_text
from bot.client.values import AssignmentRules, QuestionGroup, QuizSettings
from bot.client.writing import Calls
from protos import lms_pb2


class QuizCalls(Calls):
    async def add_quiz(
        self,
        request_id: str,
        title: str,
        instructions: str,
        closes: datetime,
        rules: AssignmentRules,
        questions: Sequence[QuizQuestion],
        *,
        practice: bool = False,
        groups: Sequence[QuestionGroup] = (),
        settings: QuizSettings | None = None,
    ) -> Receipt[Assignment]:
        """The points are those of the questions."""
        quiz = new_quiz(questions, practice=practice, groups=groups, settings=settings)
        new = _quiz_assignment(title, instructions, closes, rules, quiz)
        return await self._write(Assignment, request_id, new, "quiz")


def encoded_assignment(content: AssignmentContent, quiz: Quiz | None) -> str:
    """A request for `add_copy`, as a text that a dialog can store."""
    task = content.title, content.instructions
    if quiz is None:
        return to_text(new_assignment(*task, content.points, content.due, content.rules))
    new = new_quiz(quiz.questions, practice=quiz.practice, groups=quiz.groups, settings=quiz.settings)
    return to_text(_quiz_assignment(*task, content.due, content.rules, new))


def quiz_change(
    assignment: Assignment,
    questions: Sequence[QuizQuestion],
    *,
    practice: bool,
    groups: Sequence[QuestionGroup] = (),
    settings: QuizSettings | None = None,
) -> str:
    """A request for `change_assignment`, as a text that a dialog can store. Without `settings`, they stay."""
    quiz = new_quiz(questions, practice=practice, groups=groups, settings=settings)
    new = _quiz_assignment(
        assignment.title, assignment.instructions, assignment.everybodys_due, assignment.rules, quiz
    )
    return encoded_change(assignment.id, assignment.version, new)


def drawn_points(
    questions: Sequence[QuizQuestion | lms_pb2.QuizQuestion],
    groups: Sequence[QuestionGroup | lms_pb2.QuestionGroup],
) -> list[int]:
    """The hundredths of a point for each question that one student gets."""
    left, points = {group.name: group.draw for group in groups}, []
    for question in questions:
        left[question.group] = left.get(question.group, len(questions)) - 1
        if left[question.group] >= 0:
            points.append(100 * question.points + question.hundredths)
    return points


def _quiz_assignment(
    title: str, instructions: str, closes: datetime, rules: AssignmentRules, quiz: lms_pb2.NewQuiz
) -> lms_pb2.NewAssignment:
    points, hundredths = divmod(sum(drawn_points(quiz.questions, quiz.groups)), 100)
    new = new_assignment(title, instructions, points, closes, rules)
    new.hundredths = hundredths
    new.quiz.CopyFrom(quiz)
    return new


def new_quiz(
    questions: Sequence[QuizQuestion],
    *,
    practice: bool,
    groups: Sequence[QuestionGroup] = (),
    settings: QuizSettings | None = None,
) -> lms_pb2.NewQuiz:
    return lms_pb2.NewQuiz(
        questions=[to_message(lms_pb2.QuizQuestion, question) for question in questions],
        practice=practice,
        groups=[to_message(lms_pb2.QuestionGroup, group) for group in groups],
        settings=to_message(lms_pb2.QuizSettings, settings) if settings else None,
    )
