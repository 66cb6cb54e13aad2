"""Publishes a quiz with a time limit, for the tests of pages and chats."""

import secrets
from collections.abc import Sequence
from datetime import datetime

from bot.client import AssignmentRules, LmsClient, QuizQuestion, QuizSettings

QUESTIONS = (
    QuizQuestion(text="Who elects a leader?", points=1, choices=("the client", "a majority"), right=(1,)),
    QuizQuestion(text="How many of 5 servers can fail?", points=1, choices=("one", "two"), right=(1,)),
    QuizQuestion(text="Why must a majority agree?", points=3, essay=True),
)


async def publish(
    staff: LmsClient, closes: datetime, minutes: int = 20, questions: Sequence[QuizQuestion] = QUESTIONS
) -> str:
    rules, settings = AssignmentRules(cutoff=closes, attempts_max=1), QuizSettings(limit_minutes=minutes)
    receipt = await staff.add_quiz(
        secrets.token_hex(16), "Raft", "", closes, rules, questions, settings=settings
    )
    return receipt.item.id
