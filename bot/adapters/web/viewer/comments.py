"""The comments on a submission, for the panel. The nodes give a student only a released grade."""

from dataclasses import asdict
from typing import Any

from bot.adapters.web.drawing import spans
from bot.chat import Chat
from bot.client import Grade
from bot.core.errors import ignoring
from bot.core.richtext import quote
from bot.replies.commented_work import DRAFT, sum_rows
from bot.replies.mark_lines import comment_line, net_points, place_text


async def comments_on(chat: Chat, submission_id: str) -> dict[str, Any] | None:
    with ignoring("NOT_FOUND"):
        if (grade := await chat.lms.get(Grade, submission_id)).marks:
            return _described(grade)
    return None


def _described(grade: Grade) -> dict[str, Any]:
    marks = [
        {
            "id": mark.id,
            "label": str(number),
            "text": comment_line(mark.comment),
            "points": net_points(mark.comment),
            "content": spans(quote(comment_line(mark.comment))),
            "places": [{**asdict(place), "words": place_text(place)} for place in mark.places],
        }
        for number, mark in enumerate(grade.marks, 1)
    ]
    note = "" if grade.released else str(DRAFT)
    feedback = spans(quote(grade.written_feedback))
    return {"marks": marks, "sum": sum_rows(grade), "feedback": feedback, "note": note}
