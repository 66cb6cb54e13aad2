"""Which due date of a section applies to a student.

A team hands in one piece of work, so its members have the latest date of all their sections. They keep it for
work that they have handed in together, also after leaving the team.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from peewee import fn

from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.sections import SectionDue, SectionMember
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember

_dues = CompiledSelect(
    SectionDue.select(SectionDue, Assignment.number, Assignment.past_term)
    .join(Assignment)
    .where(SectionDue.assignment.in_(LIST_PARAMETER))
    .order_by(SectionDue.due_ms, SectionDue.section)
)


def section_dues(assignments: Sequence[int]) -> list[SectionDue]:
    """The earliest first."""
    return list(_dues.rows(list(assignments)))


def dues_by_student(
    assignments: Sequence[int], student: str | None = None
) -> Mapping[tuple[int, str], SectionDue]:
    """By assignment and username, for all or at least this student."""
    found = {}
    partners: dict[int, Mapping[str, set[str]]] = {}
    for due in section_dues(assignments):
        number = due.assignment_id
        if number not in partners:
            partners[number] = _partners(number, student)
        members = SectionMember.select(SectionMember.user).where(
            (SectionMember.past_term == due.assignment.past_term) & (SectionMember.section == due.section)
        )
        if student is not None:
            members = members.where(SectionMember.user.in_([student, *partners[number].get(student, ())]))
        for (member,) in members.tuples().iterator():
            for username in (member, *partners[number].get(member, ())):
                found[number, username] = due
    return found


def _partners(assignment: int, student: str | None) -> Mapping[str, set[str]]:
    partners: dict[str, set[str]] = defaultdict(set)
    for one, other in _pairs(assignment, student):
        partners[one].add(other)
        partners[other].add(one)
    return partners


def _pairs(assignment: int, student: str | None) -> Iterator[tuple[str, str]]:
    """Students who are in one team, or have the same work. With `student`, only their pairs."""
    member = TeamMember.alias()
    in_team = (
        TeamMember.select(TeamMember.student, member.student)
        .join(Team)
        .join(member, on=(member.team == Team.number))
        .where((Team.assignment == assignment) & (TeamMember.joined == 1) & (member.joined == 1))
    )
    copy = Submission.alias()
    original = fn.COALESCE(Submission.team_submission, Submission.number)
    same_work = (
        Submission.select(Submission.student, copy.student)
        .join(copy, on=((copy.team_submission == original) | (copy.number == Submission.team_submission)))
        .where(Submission.assignment == assignment)
    )
    if student is not None:
        in_team = in_team.where(TeamMember.student == student)
        same_work = same_work.where(Submission.student == student)
    yield from in_team.tuples().iterator()
    yield from same_work.tuples().iterator()


def cutoff_with(assignment: Assignment, due: SectionDue) -> int | None:
    """None if the assignment has no cut-off."""
    if assignment.cutoff_ms is None:
        return None
    return int(max(assignment.cutoff_ms, due.due_ms, due.cutoff_ms or 0))


def due_messages(assignment: Assignment, dues: Sequence[SectionDue]) -> Iterator[lms.SectionDue]:
    """Of those among `dues` that apply to the assignment."""
    for due in dues:
        if due.assignment_id == assignment.number and due.due_ms > assignment.due_ms:
            cutoff_ms = cutoff_with(assignment, due)
            cutoff = None if cutoff_ms is None else timestamp(cutoff_ms)
            yield lms.SectionDue(section=due.section, due=timestamp(due.due_ms), cutoff=cutoff)
