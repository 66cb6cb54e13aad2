"""Publishes a quiz with a time limit, for the tests of pages and chats."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import datetime

from bot.client import AssignmentRules, LmsClient, QuizQuestion
from bot.client.connection import post_request
from bot.client.quizzes import _quiz_assignment

QUESTIONS = (
    QuizQuestion(text="Who elects a leader?", points=1, choices=("the client", "a majority"), right=(1,)),
    QuizQuestion(text="How many of 5 servers can fail?", points=1, choices=("one", "two"), right=(1,)),
    QuizQuestion(text="Why must a majority agree?", points=3, essay=True),
)


async def publish(
    staff: LmsClient, closes: datetime, minutes: int = 20, questions: Sequence[QuizQuestion] = QUESTIONS
) -> str:
    new = _quiz_assignment(
        "Raft", "", closes, AssignmentRules(cutoff=closes, attempts_max=1), questions, False
    )
    new.quiz.settings.limit_minutes = minutes
    return (await staff._post(post_request(secrets.token_hex(16), new, "quiz"))).item.id
