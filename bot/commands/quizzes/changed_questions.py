"""What a student reads about an answer that fits no question, because the quiz has changed."""

from __future__ import annotations

from bot.client import Assignment
from bot.commands.routing import menu_button
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.quiz_formats.display import excerpt
from bot.replies import card


def not_saved(place: int, words: str) -> str:
    return _(
        "The quiz was changed after you saw question {number}, so your answer “{answer}” was not saved.",
        number=place + 1,
        answer=excerpt(words) or "–",
    )


def past_due_card(assignment: Assignment, place: int, words: str) -> Reply:
    """A new answer would be late or impossible, so the card leads to the instructors."""
    next_step = _("If you answered in time, send this text to an instructor, who can correct your grade.")
    return card(assignment.label, not_saved(place, words), next_step, buttons=[menu_button("personal")])
