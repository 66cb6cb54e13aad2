"""Quizzes: assignments with questions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from bot.client.connection import Calls, item_of, post_request, receipt
from bot.client.coursework import encoded_change, new_assignment
from bot.client.derived import Assignment, AssignmentContent, Quiz, QuizQuestion
from bot.client.types import Receipt, to_message, to_text
from bot.client.values import AssignmentRules, Submission
from protos import lms_pb2


class QuizCalls(Calls):
    async def quiz(self, assignment_id: str) -> Quiz:
        return await self._one(Quiz, lms_pb2.KIND_QUIZ, assignment_id)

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
    ) -> Receipt[Assignment]:
        """The points are those of the questions."""
        new = _quiz_assignment(title, instructions, closes, rules, questions, practice)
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
    return to_text(_quiz_assignment(*task, content.due, content.rules, quiz.questions, quiz.practice))


def quiz_change(assignment: Assignment, questions: Sequence[QuizQuestion], *, practice: bool) -> str:
    """A request for `change_assignment` with other questions, as a text that a dialog can store."""
    closes = assignment.everybodys_due
    new = _quiz_assignment(
        assignment.title, assignment.instructions, closes, assignment.rules, questions, practice
    )
    return encoded_change(assignment.id, assignment.version, new)


def _quiz_assignment(
    title: str,
    instructions: str,
    closes: datetime,
    rules: AssignmentRules,
    questions: Sequence[QuizQuestion],
    practice: bool,
) -> lms_pb2.NewAssignment:
    points, hundredths = divmod(sum(question.maximum for question in questions), 100)
    new = new_assignment(title, instructions, points, closes, rules)
    new.hundredths = hundredths
    new.quiz.CopyFrom(new_quiz(questions, practice=practice))
    return new


def new_quiz(questions: Sequence[QuizQuestion], *, practice: bool) -> lms_pb2.NewQuiz:
    messages = [to_message(lms_pb2.QuizQuestion, question) for question in questions]
    return lms_pb2.NewQuiz(questions=messages, practice=practice)
