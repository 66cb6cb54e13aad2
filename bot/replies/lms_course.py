"""The card that asks an administrator to connect the course from which they have come."""

from bot.client import LtiCourse
from bot.core.i18n import _, unless_zero
from bot.core.messages import Reply
from bot.replies import button, card


def offer_card(course: LtiCourse) -> Reply:
    """With a warning, no button is the main one."""
    warnings = unless_zero(
        "{count} student has no e-mail address or student number here, and gets a second account if the LMS "
        "has another name. Import a roster first.",
        "{count} students have no e-mail address or student number here, and get a second account if the LMS "
        "has another name. Import a roster first.",
        course.unidentified,
    )
    if course.of_past_term:
        warnings.append(_("This is the course of a past term. Connect it only if it now has the new class."))
    connect = button(_("Connect this course"), "course", f"lms={course.number}")
    return card(
        _("Connect “{title}”?", title=course.title),
        _("Its students join this course. Its instructors and assistants become staff here."),
        *warnings,
        buttons=[connect if warnings else connect.primary, button(_("Not now"), "course")],
    )
