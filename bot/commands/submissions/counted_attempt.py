"""Staff choose which of a student's attempts counts."""

from bot.arguments.titles import submission_label
from bot.chat import Chat
from bot.client import Grade, NewCountedAttempt, Submission
from bot.core.blocks import facts
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.replies import button, saved_card
from bot.replies.grade_lines import grade_points, grading_buttons, open_work_button, release_one_button
from bot.replies.late_day_lines import late_days_spent


async def count_attempt(chat: Chat, submission_id: str) -> Reply:
    receipt = await chat.lms.post(chat.request_id, NewCountedAttempt(submission_id=submission_id))
    work = receipt.item
    grade = await unless_failed(chat.lms.get(Grade, work.id)) if work.graded else None
    steps = [] if work.graded else grading_buttons(_("Grade it"), work.id, None)
    if grade and not grade.released:
        steps = [release_one_button(grade, work.student_name)]
    return saved_card(
        receipt,
        _(
            "Attempt {attempt} counts now: {work}",
            attempt=work.attempt,
            work=submission_label(work, for_staff=True),
        ),
        facts(
            (_("Late") if work.late else _("Handed in"), chat.calendar.absolute(work.submitted_at)),
            (_("Grade"), grade_points(grade) if grade else None),
        ),
        *late_days_spent(work.late_days),
        buttons=[*(each.primary for each in steps), open_work_button(work, for_staff=True)],
    )


def count_button(work: Submission) -> Button:
    return button(_("Count attempt {attempt}", attempt=work.attempt), "submissions", f"count={work.id}")


def replaced_buttons(chat: Chat, work: Submission) -> list[Button]:
    """For staff, instead of the buttons that grade: another attempt counts."""
    return [
        button(_("Open the attempt that counts"), "submissions", work.replaced_by).primary,
        *([count_button(work)] if chat.roles & MAY_EXTEND and not work.scanned else []),
    ]


def all_attempts_buttons(work: Submission) -> list[Button]:
    """For staff. Each sender gets one of the buttons."""
    if work.attempt < 2:
        return []
    label, student = _("All attempts"), f"student={work.student}"
    return [
        button(label, "submissions", student).about(work.student).quiet.in_page,
        button(label, "submissions", f"assignment={work.assignment_id}", student)
        .about(work.student)
        .quiet.outside_page,
    ]
