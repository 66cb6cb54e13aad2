"""Late work that waits for an instructor, because it came after the solution or after a grade."""

from bot.client import HeldAfter, Lateness, Submission
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.previews.effect_values import HeldAfterGrade, HeldAfterSolution
from bot.core.previews.effects import Preview
from bot.replies import button


def held_after(preview: Preview) -> HeldAfter | None:
    """Why the previewed hand-in would be held."""
    if preview.effect(HeldAfterSolution):
        return HeldAfter.SOLUTION
    return HeldAfter.GRADE if preview.effect(HeldAfterGrade) else None


def short_reason(reason: HeldAfter) -> str:
    if reason is HeldAfter.SOLUTION:
        return _("late, after the solution was published")
    return _("late, after a grade was released")


def notice_for_student(reason: HeldAfter) -> str:
    if reason is HeldAfter.SOLUTION:
        return _("The solution has been published, so late work counts only if an instructor accepts it.")
    return _("You or your team got a grade already, so late work counts only if an instructor accepts it.")


def details(work: Submission, reason: HeldAfter, calendar: Calendar, *, for_staff: bool) -> list[str]:
    """Says what has become of the work. While it waits, staff get the question that their buttons answer."""
    if work.sent_accepted:
        return [_("An instructor has accepted it: {reason}.", reason=short_reason(reason))]
    if work.sent_at is None:
        return [_("It does not count: newer work replaces it.")]
    if work.sent_declined:
        return [_("An instructor has turned it down: {reason}.", reason=short_reason(reason))]
    claim = _("It was sent on {when}, and would count from then.", when=calendar.absolute(work.sent_at))
    state = _question(reason) if for_staff else notice_for_student(reason)
    on_arrival = Lateness(late=work.late, percent=work.late_percent, late_days=work.late_days)
    return [*([] if work.if_accepted == on_arrival else [claim]), state]


def _question(reason: HeldAfter) -> str:
    if reason is HeldAfter.SOLUTION:
        return _("It came after the solution was published, so it may be a copy. Should it count anyway?")
    return _("It came after the student or their team got a grade and feedback. Should it count anyway?")


def accept_button(work: Submission) -> Button:
    """Offer it only beside `details`."""
    is_after_solution = work.held_after is HeldAfter.SOLUTION
    label = _("Accept despite the solution") if is_after_solution else _("Accept despite the grade")
    return button(label, "submissions", f"accept={work.id}")
