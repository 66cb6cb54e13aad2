"""Notifications about teams."""

from bot.client import (
    Assignment,
    Event,
    Submission,
    Team,
)
from bot.commands.assignments import late_work
from bot.commands.routing import Notice, menu_button
from bot.commands.teams import router
from bot.commands.teams.teams import SEPARATE_WORK, member_names, own_members, team_buttons
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.phrases import item_label
from bot.replies.grade_lines import open_work_button
from protos import lms_pb2 as lms


@router.notification(Team, lms.EVENT_KIND_TEAM_CHANGED)
def team_changed(event: Event, team: Team, calendar: Calendar) -> Notice:
    title = item_label(team.assignment_id, team.assignment_title)
    names = member_names(team.joined)
    if team.invited:
        headline = ngettext(
            "{names} invites you to a team for {assignment}",
            "{names} invite you to a team for {assignment}",
            len(team.joined),
            names=names,
            assignment=title,
        )
    else:
        headline = own_members(team)
    shared = len(team.joined) > 1 or team.invited
    details = _("One of you hands in for the whole team.") if shared else ""
    if any(member.separate_submission_id for member in team.members):
        details = str(SEPARATE_WORK)
    invited = [member for member in team.members if member.invited]
    if team.invited and len(invited) > 1:
        details = _("Invited: {names}.", names=member_names(invited)) + f" {details}"
    return Notice(headline, details, buttons=tuple((each,) for each in team_buttons(team)))


@router.notification(Assignment, lms.EVENT_KIND_TEAM_SIZE_CHANGED)
def size_changed(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    if assignment.team_max < 2:
        return Notice(_("{assignment} is now an individual assignment", assignment=assignment.label))
    headline = _("You can hand in {assignment} as a team", assignment=assignment.label)
    details = _("Up to {count} students can work together.", count=assignment.team_max)
    return Notice(headline, details, menu_button("team", assignment.id))


@router.notification(Assignment, lms.EVENT_KIND_TEAM_UNDONE)
def undone(event: Event, assignment: Assignment, calendar: Calendar) -> Notice:
    return Notice(_("You are no longer in a team for {assignment}", assignment=assignment.label))


@router.notification(Submission, lms.EVENT_KIND_TEAM_SUBMITTED)
def submitted(event: Event, submission: Submission, calendar: Calendar) -> Notice:
    headline = _(
        "{student} handed in {assignment} for your team",
        student=submission.team[0].display_name if submission.team else submission.student_name,
        assignment=item_label(submission.assignment_id),
    )
    details = _("It is your attempt {attempt}.", attempt=submission.attempt)
    if submission.held_after and submission.held:
        details = late_work.notice_for_student(submission.held_after)
    return Notice(headline, details, open_work_button(submission, for_staff=False))
