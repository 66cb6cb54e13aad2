"""What the settings of a quiz mean for other commands."""

from bot.chat import Chat
from bot.client import Assignment, LmsError, Quiz, Tutoring
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import Button
from bot.replies import button

WRITERS = "writers"
"""The step of /quiz that lists who is writing."""


def why_off(tutoring: Tutoring) -> str:
    if not tutoring.paused_by:
        return _("The tutor is off in this course.")
    return _(
        "The tutor and practice are off until you finish {assignment}. You can ask an instructor.",
        assignment=phrases.item_label(tutoring.paused_by),
    )


async def require_practice(chat: Chat) -> None:
    """Raises BadValue during a timed attempt that allows no help."""
    if (tutoring := await chat.lms.get_only(Tutoring)).paused_by:
        raise BadValue(why_off(tutoring))


async def own_quiz(chat: Chat, quiz_id: str) -> Quiz:
    """Raises BadValue if it was unpublished after the student had begun it."""
    try:
        return await chat.lms.get(Quiz, quiz_id)
    except LmsError as error:
        if error.code == "NOT_FOUND" and not (task := await chat.lms.get(Assignment, quiz_id)).is_published:
            why = _(
                "{quiz} is not published at the moment. Your saved answers are kept. Go on when it is back.",
                quiz=task.label,
            )
            raise BadValue(why) from error
        raise


def lost_time_buttons(quiz_id: str) -> tuple[Button, ...]:
    return (
        button(_("Give the time back"), "addtime", quiz_id, "lost=yes").primary,
        button(_("Do not give it back"), "addtime", quiz_id, "lost=no"),
    )


def writers_button(quiz_id: str) -> Button:
    return button(_("Who is writing"), "quiz", quiz_id, f"step={WRITERS}")
