"""Quizzes: assignments with questions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from bot.client.connection import Calls, item_of, post_request, receipt
from bot.client.coursework import encoded_change, new_assignment
from bot.client.derived import Assignment, AssignmentContent, Quiz, QuizQuestion
from bot.client.types import Receipt, to_message, to_text
from bot.client.values import AssignmentRules, PracticeSet, QuestionGroup, QuizSettings, Submission
from protos import lms_pb2


class QuizCalls(Calls):
    async def quiz(self, assignment_id: str) -> Quiz:
        return await self._one(Quiz, lms_pb2.KIND_QUIZ, assignment_id)

    async def practice_sets(self) -> list[PracticeSet]:
        return await self._list(PracticeSet, lms_pb2.KIND_PRACTICE_SET, lms_pb2.Filter())

    async def practice_set(self, item_id: str) -> PracticeSet:
        return await self._one(PracticeSet, lms_pb2.KIND_PRACTICE_SET, item_id)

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
        quiz = new_quiz(questions, practice=practice, groups=groups, settings=_unless_default(settings))
        new = _quiz_assignment(title, instructions, closes, rules, quiz)
        return await self._write(Assignment, request_id, new, "quiz")

    async def answer_quiz(
        self,
        request_id: str,
        assignment_id: str,
        attempt: int,
        question: int,
        choices: Sequence[int] = (),
        number: str = "",
        version: int | None = None,
        text: str = "",
        *,
        draft: bool = False,
        remove_draft: bool = False,
        undecided_sha256: str = "",
        salt: str = "",
        shown: bool = False,
        left: bool = False,
        sent_again: bool = False,
        replaces: int | None = None,
        clear: bool = False,
        keep_open: bool = False,
        open_items: Sequence[int] = (),
        typed_at: float = 0.0,
        was_offline: bool = False,
    ) -> Receipt[Submission | None]:
        """Returns the submission if this answer finishes the attempt, or is held.
        `version`: that of the assignment when the question was shown."""
        new = lms_pb2.NewQuizAnswer(
            assignment_id=assignment_id,
            attempt=attempt,
            question=question,
            choices=choices,
            number=number,
            version=version,
            text=text,
            draft=draft,
            remove_draft=remove_draft,
            undecided_sha256=undecided_sha256,
            salt=salt,
            shown=shown,
            left=left,
            sent_again=sent_again,
            replaces=replaces,
            clear=clear,
            keep_open=keep_open,
            open_items=open_items,
            was_offline=was_offline,
        )
        if typed_at:
            new.typed_at.FromMilliseconds(int(1000 * typed_at))
        response = await self._post(post_request(request_id, new))
        if response.item.HasField("query"):  # during an upgrade from 0.6.0
            response.item.submission.held = response.item.submission.unmatched = True
        submission = item_of(Submission, response.item) if response.HasField("item") else None
        return receipt(response, submission)

    async def hand_in_quiz(
        self, request_id: str, assignment_id: str, attempt: int, revisions: Sequence[int]
    ) -> Receipt[Submission]:
        """`revisions`: Quiz.revisions of the answers that the student has seen."""
        new = lms_pb2.NewQuizHandIn(assignment_id=assignment_id, attempt=attempt, revisions=revisions)
        return await self._write(Submission, request_id, new)


def encoded_assignment(content: AssignmentContent, quiz: Quiz | None) -> str:
    """A request for `add_copy`, as a text that a dialog can store."""
    task = content.title, content.instructions
    if quiz is None:
        return to_text(new_assignment(*task, content.points, content.due, content.rules))
    new = new_quiz(
        quiz.questions, practice=quiz.practice, groups=quiz.groups, settings=_unless_default(quiz.settings)
    )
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


def _unless_default(settings: QuizSettings | None) -> QuizSettings | None:
    """Nodes refuse settings during an upgrade from 0.6.0."""
    return None if settings == QuizSettings() else settings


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
