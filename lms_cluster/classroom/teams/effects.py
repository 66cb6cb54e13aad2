"""The effects of handing in, which can concern a whole team, and of grading and changing teams."""

from collections.abc import Iterator, Sequence
from itertools import groupby

from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.grading.effects import grade_effects
from lms_cluster.classroom.grading.grades import existing_submission
from lms_cluster.classroom.standing.stored_grades import grades_of
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.classroom.submissions.submissions import PlannedAttempt, newest_submission, plan_attempt
from lms_cluster.classroom.teams.team_submissions import (
    gets_new_work,
    joined_members,
    replaced_versions,
    team_of,
)
from lms_cluster.classroom.teams.teams import effects_of_joining, own_team
from protos import lms_pb2 as lms
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among, tuples, values

AFTER_CUTOFF = Effect("HANDS_IN_AFTER_CUTOFF")
"""Such work replaces nothing until an instructor accepts it, so it is stored whatever its card has shown."""
_HELD_AFTER = {lms.HELD_AFTER_SOLUTION: "HELD_AFTER_SOLUTION", lms.HELD_AFTER_GRADE: "HELD_AFTER_GRADE"}


@effects_of("grade_team")
def _grade_team_effects(data: lms.NewTeamGrade, context: ApplyContext) -> Iterator[Effect]:
    yield from grade_effects(data.grade, context)
    if not data.replaces:
        graded = replaced_versions(data, existing_submission(data.grade.submission_id))
        yield Effect("FOR_TEAM", students=sorted(existing_submission(each).student_id for each in graded))


@effects_of("submit")
def _submit_effects(data: lms.NewSubmission, context: ApplyContext) -> Iterator[Effect]:
    planned, author = plan_attempt(data, context), context.author.username
    return attempt_effects(planned, author, team_recipients(planned, author))


def team_recipients(planned: PlannedAttempt, author: str) -> list[str] | None:
    """Returns the members who get the work, with its author. None if the author has no team."""
    team = team_of(planned.assignment, author)
    if team is None:
        return None
    return [
        member
        for member in joined_members(team)
        if member == author or gets_new_work(planned.assignment, member, author, planned.team_time_ms)
    ]


def attempt_effects(planned: PlannedAttempt, author: str, members: Sequence[str] | None) -> Iterator[Effect]:
    """Yields the effects of handing in. `members` is the result of `team_recipients`."""
    assignment, earlier, lateness = planned.assignment, planned.earlier, planned.lateness_to_confirm(author)
    if planned.is_after_cutoff:
        yield AFTER_CUTOFF
    # A first attempt that was sent in time is stored without a new card: its sender may have left.
    if planned.held_after and lateness.late:
        yield Effect(_HELD_AFTER[planned.held_after])
    if earlier is not None:
        yield from replaced_attempt_effects(earlier)
    if 1 < planned.number == planned.dates.attempts_max:
        yield Effect("SPENDS_LAST_ATTEMPT")
    if lateness.late:
        yield Effect("HANDS_IN_LATE", percent=lateness.percent, late_days=lateness.late_days)
    if members is None:
        return
    yield Effect("FOR_TEAM", students=members)
    for member in members:
        own = newest_submission(assignment, member)
        if own is not None and own.attempt and (earlier is None or piece_of(own) != piece_of(earlier)):
            yield Effect("REPLACES_SEPARATE_WORK", student=member, attempt=own.attempt)


def replaced_attempt_effects(earlier: Submission) -> Iterator[Effect]:
    """Attempt 0 only holds a grade, of which the student must not learn before its release."""
    if not earlier.attempt:
        return
    sender = Submission.get_by_id(piece_of(earlier)).student_id
    yield Effect("REPLACES_ATTEMPT", student=sender, attempt=earlier.attempt)
    if any(each.released_ms for each in grades_of([earlier.number])):
        yield Effect("REPLACES_GRADED_ATTEMPT", attempt=earlier.attempt)


@effects_of("change_team_membership")
def _change_team_membership_effects(data: lms.NewTeamMembership, context: ApplyContext) -> Iterator[Effect]:
    if data.team_id and not data.leave:
        author = context.author.username
        yield from effects_of_joining(own_team(data.team_id, author), author)


@effects_of("set_teams")
def _set_teams_effects(data: lms.NewTeams, context: ApplyContext) -> Iterator[Effect]:
    assignment = existing_assignment(data.assignment_id)
    wanted = {tuple(sorted(team.members)) for team in data.teams}
    named = {student for team in wanted for student in team}
    ends_all = data.HasField("team_max") and data.team_max < 2
    if data.HasField("team_max") and assignment.team_max not in {0, 1, data.team_max}:
        yield Effect("REPLACES_TEAM_SIZE", count=assignment.team_max)
    rows = TeamMember.select(TeamMember.team, TeamMember.student).join(Team)
    rows = rows.where(Team.assignment == assignment.number, TeamMember.joined)
    for _, group in groupby(sorted(tuples(rows)), lambda row: row[0]):
        members = tuple(student for _, student in group)
        if len(members) > 1 and members not in wanted and (ends_all or not named.isdisjoint(members)):
            yield Effect("CHANGES_TEAM", students=members)
    work = Submission.select(Submission.student).where(
        Submission.assignment == assignment.number, Submission.attempt > 0, among(Submission.student, named)
    )
    for student in sorted(set(values(work))):
        yield Effect("SHARES_WORK", student=student)
