"""The card that asks an administrator to connect the course from which they have come."""

from bot.client import LtiCourse
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import button, card


def offer_card(course: LtiCourse) -> Reply:
    return card(
        _("Connect “{title}”?", title=course.title),
        _("Its students join this course. Its instructors and assistants become staff here."),
        buttons=[
            button(_("Connect this course"), "course", f"lms={course.number}").primary,
            button(_("Not now"), "course"),
        ],
    )
