"""What a hand-in would be now: its number, its lateness, its team, and what it replaces."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from bot.arguments import assignment_rules, late_penalties
from bot.chat import Chat
from bot.client import Assignment, Submission, Team, TeamMember
from bot.commands.assignments import late_work, sent_earlier
from bot.commands.assignments.assignments import find_assignment
from bot.commands.assignments.submission_drafts import first_sent
from bot.commands.submissions.submissions import grade_of
from bot.commands.teams.teams import member_names
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import FactPair, facts
from bot.core.dates import Calendar, elapsed
from bot.core.i18n import _, percentage
from bot.core.previews.effect_values import (
    ForTeam,
    HandsInAfterCutoff,
    HandsInLate,
    PlannedAttempt,
    ReplacesAttempt,
)
from bot.core.previews.effects import Preview
from bot.core.richtext import Content, bold
from bot.replies.grade_lines import grade_points
from bot.replies.late_day_lines import late_days_spent, left_line

_SOON = timedelta(days=1)


@dataclass(frozen=True, slots=True)
class NextAttempt:
    """What a hand-in would be now, apart from its content."""

    assignment: Assignment
    preview: Preview
    earlier: Sequence[Submission]
    """The student's submissions, for all assignments."""
    replaced: Submission | None
    headline: str
    warning: Sequence[Content]
    facts: Sequence[FactPair]
    notes: Sequence[Content]

    def details(self, *more: FactPair) -> list[Content]:
        return [*self.warning, facts(*self.facts, *more), *self.notes]


async def next_attempt(
    chat: Chat, assignment_id: str, sent_at: datetime | None, *, has_files: bool
) -> NextAttempt:
    """Asks the nodes what a hand-in would do, and describes that. Raises BadValue.

    It previews the write itself, because a rehearsal would have to fetch the files.
    """
    preview = await chat.lms.effects_of_submission(assignment_id, sent_at)
    counts_from = preview.pressed_at or chat.calendar.now()
    calendar = replace(chat.calendar, now=lambda: counts_from)
    assignment = await open_assignment(chat, assignment_id, calendar)
    earlier: Sequence[Submission] = []
    if has_files or assignment.submissions:
        earlier = await chat.lms.get_all(Submission)
    replaced = _replaced_submission(earlier, assignment, preview)
    planned = preview.planned_attempt
    lateness, held_after = preview.effect(HandsInLate), late_work.held_after(preview)

    due = chat.calendar.due(assignment.due)
    warning: list[Content] = []
    if lateness:
        warning.append(bold(_("LATE: it was due {due}", due=due)))
    if held_after:
        warning.append(bold(late_work.notice_for_student(held_after)))

    recipients, notes = await _describe_team(chat, assignment, preview)
    if planned and lateness and lateness.late_days:
        notes += _late_days(lateness.late_days, planned)
    if planned and planned.may_cost_teammates:
        notes.append(_("Each member's own due date and late days apply, so a teammate may lose points."))
    if held_after:
        notes += await _until_accepted(chat, assignment, replaced)
    else:
        if advice := _advice_on_time(chat, assignment, preview, calendar, sent_at):
            notes.append(advice)
        notes += await _replaced_attempt(chat, replaced, assignment)

    pairs: list[FactPair] = [(_("For"), recipients)]
    if lateness:
        pairs.append((_("Late penalty"), _penalty(assignment, lateness, counts_from)))
    else:
        pairs.append((_("Due"), due))
    headline = _hand_in_question(assignment, planned)
    return NextAttempt(assignment, preview, earlier, replaced, headline, warning, pairs, notes)


async def open_assignment(chat: Chat, assignment_id: str, calendar: Calendar) -> Assignment:
    """Returns the assignment. Raises BadValue if this student cannot hand in work for it."""
    assignment = await find_assignment(chat, assignment_id)
    if assignment.questions:
        raise BadValue(
            _(
                "{assignment} is a quiz. Answer it with /quiz {assignment}.",
                assignment=phrases.quoted(assignment.title),
            )
        )
    if assignment.closed_since is not None:
        await chat.read_drafts()  # another device may have sent the work in time
    pressed = calendar.now()
    sent = min(first_sent(chat, assignment.id) or pressed, pressed)
    if why_not := assignment_rules.refusal(assignment, calendar, sent):
        raise BadValue(why_not)
    return assignment


def takes_work(chat: Chat, assignment: Assignment) -> bool:
    """Whether the student can hand in files or a text for it now, or has sent them in time."""
    if assignment.questions:
        return False
    return not assignment_rules.refusal(assignment, chat.calendar, first_sent(chat, assignment.id))


def _replaced_submission(
    submissions: Sequence[Submission], assignment: Assignment, preview: Preview
) -> Submission | None:
    """Returns the attempt that the preview names. So the card agrees with its headline, even if a teammate
    has handed in since."""
    replaces = preview.effect(ReplacesAttempt)
    if replaces is None:
        return None
    for submission in submissions:
        if submission.assignment_id == assignment.id and submission.attempt == replaces.attempt:
            return submission
    return None


def _hand_in_question(assignment: Assignment, planned: PlannedAttempt | None) -> str:
    """Returns the card's headline."""
    title = assignment.label
    if planned is None:
        return _("Hand in {assignment}?", assignment=title)
    attempt = planned.number
    if attempts_max := assignment.rules.attempts_max:
        return _(
            "Hand in {assignment}, attempt {attempt} of {attempts_max}?",
            assignment=title,
            attempt=attempt,
            attempts_max=attempts_max,
        )
    return _("Hand in {assignment}, attempt {attempt}?", assignment=title, attempt=attempt)


def _penalty(assignment: Assignment, lateness: HandsInLate, now: datetime) -> str:
    policy = assignment.rules.late
    if not (lateness.percent and policy):
        return ""
    return _(
        "{how_late}: up to {points} of {points_max} points off ({percent})",
        how_late=late_penalties.explain(policy, elapsed(assignment.due, now), lateness.late_days),
        points=phrases.format_points(lateness.percent * assignment.points),
        points_max=assignment.points,
        percent=percentage(lateness.percent),
    )


def _late_days(needed: int, planned: PlannedAttempt) -> list[str]:
    """Names the free late days that the work takes, and those that remain."""
    left = left_line(planned.late_days_left, planned.late_days_total)
    return [*late_days_spent(needed), _("Afterwards: {days}", days=left)]


def _advice_on_time(
    chat: Chat, assignment: Assignment, preview: Preview, calendar: Calendar, sent_at: datetime | None
) -> str:
    """Says how work near its deadline can still count as in time. `calendar` has the time of the press."""
    if preview.effect(HandsInLate):
        began = first_sent(chat, assignment.id) or sent_at
        return sent_earlier.advice(assignment, calendar, began, sent_at)
    if preview.pressed_at and assignment.is_late_at(preview.pressed_at + _SOON):
        return _("You pressed in time. If you confirm this same work within a day, it is not late.")
    if assignment.past_due and chat.options.times.work and not preview.effect(HandsInAfterCutoff):
        return _("Your work arrived in time. Hand it in within a minute, and it is not late.")
    return ""


async def _describe_team(chat: Chat, assignment: Assignment, preview: Preview) -> tuple[str, list[str]]:
    """Returns the names of the team's members who get the work, and notes on the others. A student without
    teammates gets no names."""
    for_team = preview.effect(ForTeam)
    if not for_team and assignment.team_max <= 1:
        return "", []
    teams = await chat.lms.get_all(Team, assignment_id=assignment.id)
    joined = [team for team in teams if not team.invited]
    if not (for_team and joined):
        return "", [_invitation_note(team) for team in teams if team.invited]
    team = joined[0]
    if len(team.members) < 2:
        return "", []

    usernames = {student.username for student in for_team.students}
    notes = []
    if invited := [member for member in team.members if member.invited]:
        notes.append(_joining_note(invited))
    if left_out := [member for member in team.joined if member.username not in usernames]:
        names = member_names(left_out)
        notes.append(_("Not for {names}, who cannot hand in any more: earlier work stays.", names=names))
    return member_names([member for member in team.joined if member.username in usernames]), notes


def _joining_note(invited: Sequence[TeamMember]) -> str:
    """Says who gets the work later. The sender may not know whether those students have handed in."""
    return _(
        "{names} will get it as well after joining your team, unless they have handed in their own work or "
        "can no longer hand in.",
        names=member_names(invited),
    )


def _invitation_note(team: Team) -> str:
    names = member_names(team.joined)
    return _("For you alone. To hand in with {names}, first join the team in /teams.", names=names)


async def _replaced_attempt(chat: Chat, replaced: Submission | None, assignment: Assignment) -> list[str]:
    """Says what new work does to the previous attempt and its grade."""
    if replaced is None:
        return []
    content = [file.name for file in replaced.files]
    if replaced.text:
        content.append(_("text"))
    named = {"attempt": replaced.attempt, "content": ", ".join(content)}
    if replaced.team:
        replaces = _(
            "This replaces your team's attempt {attempt} ({content}): only the newest attempt is graded.",
            **named,
        )
    else:
        replaces = _(
            "This replaces your attempt {attempt} ({content}): only the newest attempt is graded.", **named
        )
    grade = await grade_of(chat, replaced.id)
    if grade and grade.excused:
        excused = _("You are excused from this assignment. Points for this work replace the excuse.")
        return [excused] if assignment.rules.best_attempt else [replaces, excused]
    if assignment.rules.best_attempt:
        return [_("The best attempt counts, so this one cannot lower your grade.")]
    if grade is None:
        return [replaces]
    graded = _(
        "Attempt {attempt} was graded {points}. That grade counts until the new attempt is graded.",
        attempt=replaced.attempt,
        points=grade_points(grade),
    )
    return [replaces, graded]


async def _until_accepted(chat: Chat, assignment: Assignment, replaced: Submission | None) -> list[str]:
    """Says what becomes of the student's earlier work while the new work is held."""
    notes = [_("Until then, attempt {attempt} counts.", attempt=replaced.attempt)] if replaced else []
    waiting = await chat.lms.get_all(Submission, assignment_id=assignment.id, sent_earlier=True)
    if any(each.held_after and each.if_accepted and each.if_accepted.late for each in waiting):
        notes.append(_("This replaces your work that is already waiting."))
    return notes
