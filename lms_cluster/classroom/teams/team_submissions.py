"""Work that is handed in for a team, and its grade. Each member has a submission and a grade of their own."""

from collections.abc import Mapping, Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadlines.due_dates import due_dates, due_ms_for, lateness_at
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.grading.grades import existing_submission, grade
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import is_in_class
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.rules_versions import TEAM_RULES_VERSION
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.submissions.late_holds import replace_held_work
from lms_cluster.classroom.submissions.submissions import (
    can_submit,
    copy_for_members,
    members_of,
    newest_submission,
    submit,
    with_same_work,
)
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among, grouped, values

_team_of = CompiledSelect(
    Team.select()
    .join(TeamMember)
    .where((TeamMember.student == PARAMETER) & TeamMember.joined)
    .where(without_index(Team.assignment) == PARAMETER)
)
_joined_members = CompiledSelect(
    TeamMember.select(TeamMember.student)
    .join(User)
    .where((TeamMember.team == PARAMETER) & TeamMember.joined & is_in_class())
    .order_by(TeamMember.student)
)
_work_of = CompiledSelect(
    Submission.select(Submission.student, Submission.number, PIECE)
    .where((Submission.assignment == PARAMETER) & Submission.student.in_(LIST_PARAMETER))
    .where(Submission.attempt > 0)
    .order_by(Submission.number)
)
_owners = CompiledSelect(
    Submission.select(PIECE, Submission.student).where(
        Submission.number.in_(LIST_PARAMETER) | Submission.team_submission.in_(LIST_PARAMETER)
    )
)

declare_event(
    lms.EVENT_KIND_TEAM_SUBMITTED,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="Your team has handed in", de="Dein Team hat abgegeben"),
)


def team_of(assignment: Assignment, student: str) -> Team | None:
    """The team that the student has joined."""
    return _team_of.row(student, assignment.number)


def joined_members(team: Team) -> list[str]:
    """The usernames of the members who have joined and are not disabled."""
    return [student for (student,) in _joined_members.tuples(team.number)]


def gets_new_work(assignment: Assignment, member: str, author: str, time_ms: int) -> bool:
    """Whether the member gets what the author hands in for the team. If the author has a later due date, the
    new work must not replace an attempt of the member that is less late."""
    if not can_submit(assignment, member, time_ms):
        return False
    dates = due_dates(assignment, member)
    new = lateness_at(assignment, dates, time_ms)
    if new == lateness_at(assignment, due_dates(assignment, author), time_ms):
        return True
    earlier = newest_submission(assignment, member)
    if earlier is None or not earlier.attempt or dates.due_ms > due_ms_for(assignment, author):
        return True
    return new == lateness_at(assignment, dates, earlier.submitted_ms)


@command(
    "submit",
    posted=("submission", "team_submission"),
    roles=STUDENT,
    action="submit",
    label="{author} hands in {assignment_id}",
    optional=("sent_at", "draft"),
)
def submit_for_team(data: lms.NewSubmission, context: ApplyContext) -> lms.PostResponse:
    """Members who do not get the work keep their earlier one."""
    author = context.author.username
    accepted = submit(data, context)
    assignment = existing_assignment(data.assignment_id)
    team = team_of(assignment, author)
    others = [] if team is None else [student for student in joined_members(team) if student != author]
    if not others and list(data.members) in ([], [author]):
        return accepted
    submission = existing_submission(accepted.item.id)
    is_after_cutoff = submission.is_held and due_dates(assignment, author).is_closed(submission.submitted_ms)
    time_ms = submission.sent_ms if is_after_cutoff else submission.submitted_ms
    if context.version >= TEAM_RULES_VERSION:
        others = [student for student in others if gets_new_work(assignment, student, author, time_ms)]
    else:
        others = [student for student in others if can_submit(assignment, student, time_ms)]
    # After the cut-off, the student was shown that no member can hand in.
    if data.members and not is_after_cutoff and sorted(data.members) != sorted([author, *others]):
        raise lms_error("MEMBERS_CHANGED", assignment=ids.ASSIGNMENT.id(assignment.number))
    copies = copy_for_members(
        assignment, [(submission, student, submission.submitted_ms) for student in others]
    )
    if submission.held_after:
        replace_held_work(submission, others)
    if submission.held_after or not submission.is_held:
        events = list(zip(map(ids.SUBMISSION.id, copies), others, strict=True))
        context.notify_each(lms.EVENT_KIND_TEAM_SUBMITTED, events)
    accepted.item.submission.team.extend(members_of([submission]).get(submission.number, ()))
    return accepted


def separate_work(assignment: int, teams: Sequence[Sequence[str]], *, originals: bool) -> dict[str, str]:
    """For the teams whose members have different work: the id of each one's newest submission, or with
    `originals` the id of the submission that it is a copy of."""
    rows = _work_of.tuples(assignment, [student for team in teams for student in team])
    newest = {student: (number, original) for student, number, original in rows}
    return {
        student: ids.SUBMISSION.id(newest[student][1 if originals else 0])
        for team in teams
        if len({newest[each][1] for each in team if each in newest}) > 1
        for student in team
        if student in newest
    }


def share_earlier_work(
    assignment: Assignment,
    teams: Sequence[Sequence[str]],
    context: ApplyContext,
    invited: tuple[str, int] | None = None,
) -> Mapping[str, str]:
    """Gives the members who have handed in nothing the newest work of their team. Returns the ids of their
    submissions by username.

    `invited`: the only member who gets it, and the time of the invitation. Earlier work counts as handed in
    at that time.
    """
    members = [student for team in teams for student in team]
    work = {
        student: (number, original)
        for student, number, original in _work_of.tuples(assignment.number, members)
    }
    originals = sorted({original for _, original in work.values()})
    owners: Mapping[int, list[str]] = grouped(_owners.tuples(originals, originals))
    shared: dict[str, int] = {}
    for team in teams:
        candidates = [
            original for _, original in sorted(work[student] for student in team if student in work)
        ]
        if context.version >= TEAM_RULES_VERSION:
            # So nobody takes work to another team, and no more students share it than a team can have.
            candidates = [original for original in candidates if set(owners[original]) <= set(team)]
        if candidates:
            shared |= {student: candidates[-1] for student in team if student not in work}
    rows = {
        row.number: row for row in Submission.select().where(among(Submission.number, set(shared.values())))
    }
    copies = [(rows[number], student, rows[number].submitted_ms) for student, number in shared.items()]
    if invited is not None:
        newcomer, invited_ms = invited
        copies = [(row, student, max(ms, invited_ms)) for row, student, ms in copies if student == newcomer]
        copies = [(row, student, ms) for row, student, ms in copies if can_submit(assignment, student, ms)]
    numbers = copy_for_members(assignment, copies)
    return {
        student: ids.SUBMISSION.id(number) for (_, student, _), number in zip(copies, numbers, strict=True)
    }


@command(
    "grade_team",
    posted="team_grade",
    roles=STAFF,
    action="grade teams",
    label="a team is graded",
)
def grade_team(data: lms.NewTeamGrade, context: ApplyContext) -> lms.PostResponse:
    """All members get the grade, or none. The penalty for late work depends on the due date of each."""
    submission = existing_submission(data.grade.submission_id)
    if data.grade.version:
        raise invalid_field("grade.version", "WRONG_VALUE", expected=0, sent=data.grade.version)
    items = []
    for submission_id, version in replaced_versions(data, submission).items():
        new = lms.NewGrade()
        new.CopyFrom(data.grade)
        new.submission_id, new.version = submission_id, version
        items.append(grade(new, context).item)
    context.object, context.detail = "", ", ".join(item.id for item in items)
    return context.accepted(items[0], items=items)


def replaced_versions(data: lms.NewTeamGrade, submission: Submission) -> Mapping[str, int]:
    """The version to replace, by the id of each submission to grade. Without `replaces`, all members are
    graded who have not handed in again since. Raises LmsError INVALID_FIELD."""
    members = {ids.SUBMISSION.id(row.number): row.number for row in with_same_work(submission)}
    for place, replaced in enumerate(data.replaces):
        if replaced.submission_id not in members:
            field = f"replaces[{place}].submission_id"
            raise invalid_field(field, "NOT_IN_TEAM", submission=replaced.submission_id)
    if data.replaces:
        return {replaced.submission_id: replaced.version for replaced in data.replaces}
    newest = Submission.select(fn.MAX(Submission.number)).group_by(Submission.student)
    newest = newest.where((Submission.assignment == submission.assignment_id) & (Submission.attempt >= 0))
    current = {submission.number, *values(newest)}
    is_best = submission.assignment.best_attempt
    return {id_: 0 for id_, number in members.items() if is_best or number in current}
