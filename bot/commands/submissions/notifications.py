"""Notifications about submissions."""

from collections.abc import Sequence

from bot.client import (
    Event,
    Submission,
)
from bot.commands.assignments import late_work, sent_earlier
from bot.commands.routing import Notice, menu_button
from bot.commands.submissions import router
from bot.commands.submissions.submissions import essays_wait, receipt_line, student_names_of, when_handed_in
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.messages import Proof
from bot.core.richtext import Content, lines
from bot.replies import button
from bot.replies.grade_lines import open_work_button
from documents.language.name_order import name_list
from protos import lms_pb2 as lms

ASSIGNMENTS_MAX = 10


@router.notification(Submission, lms.EVENT_KIND_SUBMISSION_RECEIVED)
def received(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    title = phrases.item_label(submission.assignment_id)
    headline = _("{student} handed in {assignment}", student=student_names_of(submission), assignment=title)
    if submission.held_after and submission.held:
        reason = late_work.short_reason(submission.held_after)
        details = _("Does not count yet: {reason}", reason=reason)
        return Notice(headline, details, open_work_button(submission, for_staff=True))
    if submission.held and submission.sent_at is None:
        # Newer held work includes it, and has no notification of its own.
        return Notice(headline, _("Does not count yet"), sent_earlier.list_button())
    if submission.held_unfinished:
        details = _("Unfinished attempt")
    elif submission.held:
        details = _("Does not count yet")
    elif submission.late:
        details = _("Attempt {attempt}, late", attempt=submission.attempt)
    else:
        details = _("Attempt {attempt}", attempt=submission.attempt)
    if submission.if_accepted is not None:
        buttons = (*sent_earlier.accept_buttons(submission), open_work_button(submission, for_staff=True))
        text = lines(details, *sent_earlier.details(submission, calendar, for_staff=True))
        return Notice(headline, text, buttons=tuple((each,) for each in buttons))
    # It shows the work, with a button for the grade.
    return Notice(headline, details, button(_("Grade"), "submissions", submission.id))


@router.notification(Submission, lms.EVENT_KIND_SUBMITTED_BY_STAFF)
def submitted_by_staff(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    headline = _(
        "{name} has handed in {assignment} for you",
        name=submission.handed_in_by_name,
        assignment=phrases.item_label(submission.assignment_id),
    )
    proof = Proof(receipt_line(submission))
    details = lines(when_handed_in(submission, calendar), proof.receipt)
    return Notice(headline, details, open_work_button(submission, for_staff=False), proofs=(proof,))


@router.notification(Submission, lms.EVENT_KIND_SENT_TIME_ACCEPTED)
def sent_time_accepted(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    headline = _(
        "Your work for {assignment} counts as handed in when it was sent",
        assignment=phrases.item_label(submission.assignment_id),
    )
    if submission.held_after:
        title = phrases.item_label(submission.assignment_id)
        headline = _("An instructor has accepted your work for {assignment}", assignment=title)
    details = calendar.absolute(submission.submitted_at)
    return Notice(headline, details, open_work_button(submission, for_staff=False))


@router.notification(Submission, lms.EVENT_KIND_ATTEMPT_COUNTED)
def attempt_counted(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    headline = _(
        "An instructor has chosen your attempt {attempt} at {assignment} as the one that counts",
        attempt=submission.attempt,
        assignment=phrases.item_label(submission.assignment_id),
    )
    details = when_handed_in(submission, calendar)
    return Notice(headline, details, open_work_button(submission, for_staff=False))


@router.notification(Submission, lms.EVENT_KIND_SENT_TIME_DECLINED)
def sent_time_declined(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    headline = _(
        "An instructor has decided about your delayed work for {assignment}",
        assignment=phrases.item_label(submission.assignment_id),
    )
    if submission.held_after:
        title = phrases.item_label(submission.assignment_id)
        headline = _("Your late work for {assignment} does not count", assignment=title)
    details = lines(*sent_earlier.details(submission, calendar))
    return Notice(headline, details, open_work_button(submission, for_staff=False))


@router.notification(Submission, lms.EVENT_KIND_QUIZ_HANDED_IN)
def quiz_handed_in(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    headline = _(
        "Your time for {quiz} is up, and the answers that you gave count",
        quiz=phrases.item_label(submission.assignment_id),
    )
    if submission.held:
        title = phrases.item_label(submission.assignment_id)
        headline = _("{quiz} has closed, and your instructors have what you wrote", quiz=title)
    details = lines(*essays_wait(submission, for_staff=False), *sent_earlier.details(submission, calendar))
    return Notice(headline, details, open_work_button(submission, for_staff=False))


def many_received(submissions: Sequence[Submission]) -> Notice:
    """One notification for many submissions."""
    count = ngettext("{count} new submission", "{count} new submissions", len(submissions))
    students: dict[str, dict[str, None]] = {}
    for submission in submissions:
        students.setdefault(submission.assignment_id, {})[student_names_of(submission)] = None
    details = [
        Row(phrases.item_label(assignment), [phrases.excerpt(name_list(names), 100)])
        for assignment, names in students.items()
    ]
    shown: list[Content] = [Listing(details[:ASSIGNMENTS_MAX])]
    buttons = [menu_button("pending").primary]
    if waiting := sum(each.if_accepted is not None for each in submissions):
        shown.append(sent_earlier.headline(waiting))
        buttons.append(sent_earlier.list_button())
    return Notice(count, lines(*shown), tuple((each,) for each in buttons))
