"""Work that is handed in for a team, and its grade. Each member has a submission and a grade of their own."""

from __future__ import annotations

from collections.abc import Mapping

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.accounts import class_list
from lms_cluster.classroom.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grades import existing_submission, grade
from lms_cluster.classroom.submissions import can_submit, copy_submission, members_of, submit
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models import Assignment, Submission, Team, TeamMember


def team_of(assignment: Assignment, student: str) -> Team | None:
    """The team that the student has joined."""
    joined = (TeamMember.student == student) & TeamMember.joined & (Team.assignment == assignment.number)
    team: Team | None = Team.select().join(TeamMember).where(joined).first()
    return team


def joined_members(team: Team) -> list[str]:
    """Usernames, without disabled users."""
    query = TeamMember.select(TeamMember.student).where((TeamMember.team == team.number) & TeamMember.joined)
    query = query.where(TeamMember.student.in_(class_list())).order_by(TeamMember.student)
    return [student for (student,) in query.tuples().iterator()]


def submit_for_team(data: lms.NewSubmission, context: ApplyContext) -> lms.PostResponse:
    """Members who cannot hand in any more keep their earlier work."""
    author = context.author.username
    accepted = submit(data, context)
    assignment = existing_assignment(data.assignment_id)
    team = team_of(assignment, author)
    others = [] if team is None else [student for student in joined_members(team) if student != author]
    submission = existing_submission(accepted.item.id)
    time_ms = submission.sent_ms if submission.is_held else context.now_ms
    others = [student for student in others if can_submit(assignment, student, time_ms)]
    # After the cut-off, the student was shown that no member can hand in.
    if data.members and not submission.is_held and sorted(data.members) != sorted([author, *others]):
        raise lms_error("MEMBERS_CHANGED", assignment=ids.ASSIGNMENT.id(assignment.number))
    for student in others:
        copy = copy_submission(submission, student, submission.submitted_ms)
        id_ = ids.SUBMISSION.id(copy.number)
        if not copy.is_held:
            context.notify(lms.EVENT_KIND_TEAM_SUBMITTED, id_, Audience.PERSON, student)
    accepted.item.submission.team.extend(members_of([submission]).get(submission.number, ()))
    return accepted


def share_earlier_work(team: Team, student: str, invited_ms: int | None = None) -> str:
    """Gives a new member the newest work of the others, unless the student has handed in something. Returns
    the id of the submission, or "".

    For somebody who was invited after the work was handed in, it counts as handed in at that time.
    """
    handed_in = (Submission.assignment == team.assignment_id) & (Submission.attempt > 0)
    if Submission.select().where(handed_in & (Submission.student == student)).exists():
        return ""
    of_others = handed_in & Submission.student.in_(joined_members(team))
    newest = Submission.select().where(of_others).order_by(Submission.number.desc()).first()
    if newest is None:
        return ""
    original = newest.team_submission or newest
    submitted_ms = original.submitted_ms
    if invited_ms is not None:
        submitted_ms = max(submitted_ms, invited_ms)
        if not can_submit(team.assignment, student, submitted_ms):
            return ""
    return ids.SUBMISSION.id(copy_submission(original, student, submitted_ms).number)


def grade_team(data: lms.NewTeamGrade, context: ApplyContext) -> lms.PostResponse:
    """All members get the grade, or none. The penalty for late work depends on the due date of each."""
    submission = existing_submission(data.grade.submission_id)
    if data.grade.version:
        raise invalid_field("grade.version", "WRONG_VALUE", expected=0, sent=data.grade.version)
    items = []
    for submission_id, version in _replaced_versions(data, submission).items():
        new = lms.NewGrade()
        new.CopyFrom(data.grade)
        new.submission_id, new.version = submission_id, version
        items.append(grade(new, context).item)
    context.object, context.detail = "", ", ".join(item.id for item in items)
    return lms.PostResponse(item=items[0], items=items, index=context.index, term=context.term)


def _replaced_versions(data: lms.NewTeamGrade, submission: Submission) -> Mapping[str, int]:
    """By the id of each submission to grade. Without `replaces`: of all members who have not handed in again
    since. Raises LmsError INVALID_FIELD."""
    members = {member.submission_id for member in members_of([submission]).get(submission.number, ())}
    members.add(ids.SUBMISSION.id(submission.number))
    for place, replaced in enumerate(data.replaces):
        if replaced.submission_id not in members:
            field = f"replaces[{place}].submission_id"
            raise invalid_field(field, "NOT_IN_TEAM", submission=replaced.submission_id)
    if data.replaces:
        return {replaced.submission_id: replaced.version for replaced in data.replaces}
    newest = Submission.select(fn.MAX(Submission.number)).group_by(Submission.student)
    newest = newest.where((Submission.assignment == submission.assignment_id) & (Submission.attempt >= 0))
    numbers = {submission.number, *(number for (number,) in newest.tuples().iterator())}
    current = [ids.SUBMISSION.id(number) for number in sorted(numbers)]
    return {id_: 0 for id_ in current if id_ in members}
