"""Which due date of a section applies to a student.

A team hands in one piece of work, so its members have the latest date of all their sections. They keep it for
work that they have handed in together, also after leaving the team.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from peewee import fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.sections import SectionDue, SectionMember
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import grouped

_original = Submission.alias()
_member, _own = TeamMember.alias(), Submission.alias()
_dues = CompiledSelect(
    SectionDue.select(SectionDue, Assignment.number, Assignment.past_term)
    .join(Assignment)
    .where(SectionDue.assignment.in_(LIST_PARAMETER))
    .order_by(SectionDue.due_ms, SectionDue.section)
)
_members = SectionMember.select(SectionMember.user, SectionMember.section)
_members_of_sections = CompiledSelect(
    _members.where(SectionMember.past_term == PARAMETER, SectionMember.section.in_(LIST_PARAMETER))
)
_sections_of_people = CompiledSelect(
    _members.where(
        without_index(SectionMember.past_term) == PARAMETER, SectionMember.user.in_(LIST_PARAMETER)
    )
)

_joined = TeamMember.select(TeamMember.team, TeamMember.student).join(Team).where(TeamMember.joined == 1)
_all_teams = CompiledSelect(_joined.where(Team.assignment == PARAMETER))
_own_teams = CompiledSelect(
    _joined.where(
        without_index(Team.assignment) == PARAMETER,
        TeamMember.team.in_(
            _member.select(_member.team).where(_member.student == PARAMETER, _member.joined == 1)
        ),
    )
)
_copies = Submission.select(Submission.team_submission, Submission.student, _original.student).join(
    _original, on=(_original.number == Submission.team_submission)
)
_own_work = _own.select(fn.COALESCE(_own.team_submission, _own.number)).where(
    _own.assignment == PARAMETER, _own.student == PARAMETER
)
_all_copies = CompiledSelect(_copies.where(Submission.assignment == PARAMETER))
_own_copies = CompiledSelect(_copies.where(Submission.team_submission.in_(_own_work)))


def section_dues(assignments: Sequence[int]) -> list[SectionDue]:
    """Returns the sections' due dates for these assignments, the earliest first."""
    return list(_dues.rows(list(assignments)))


def dues_by_student(
    assignments: Sequence[int], student: str | None = None
) -> Mapping[tuple[int, str], SectionDue]:
    """Maps assignment number and username to the section date that applies, for all students or one."""
    by_assignment = grouped((due.assignment_id, due) for due in section_dues(assignments))
    found = {}
    for number, dues in by_assignment.items():
        groups = partner_groups(number, student)
        places = {due.section: place for place, due in enumerate(dues)}
        term = dues[0].assignment.past_term
        if student is None:
            members = _members_of_sections.tuples(term, list(places))
        else:
            members = _sections_of_people.tuples(term, sorted({student}.union(*groups)))
        own: dict[str, int] = {}
        for username, section in members:
            if section in places:
                own[username] = max(places[section], own.get(username, 0))
        for username, place in _latest_of_partners(own, groups).items():
            if student in {None, username}:
                found[number, username] = dues[place]
    return found


def _latest_of_partners(own: Mapping[str, int], groups: Iterable[Sequence[str]]) -> Mapping[str, int]:
    latest = dict(own)
    for group in groups:
        if dates := [own[username] for username in group if username in own]:
            shared = max(dates)
            latest |= {username: max(shared, latest.get(username, 0)) for username in group}
    return latest


def partner_groups(assignment: int, student: str | None = None) -> list[list[str]]:
    """The usernames of those who are in one team, or have the same work. With `student`, only their
    groups."""
    if student is None:
        joined, copies = _all_teams.tuples(assignment), _all_copies.tuples(assignment)
    else:
        joined, copies = _own_teams.tuples(assignment, student), _own_copies.tuples(assignment, student)
    by_team: Mapping[int, list[str]] = grouped(joined)
    by_work: dict[int, list[str]] = {}
    for number, username, author in copies:
        by_work.setdefault(number, [author]).append(username)
    return [*by_team.values(), *by_work.values()]


def cutoff_with(assignment: Assignment, due: SectionDue) -> int | None:
    """Returns the section's cut-off, or None if the assignment has no cut-off."""
    if assignment.cutoff_ms is None:
        return None
    return int(max(assignment.cutoff_ms, due.due_ms, due.cutoff_ms or 0))


def due_messages(assignment: Assignment, dues: Sequence[SectionDue]) -> Iterator[lms.SectionDue]:
    """Yields the section dates of this assignment that are later than its own due date."""
    for due in dues:
        if due.assignment_id == assignment.number and due.due_ms > assignment.due_ms:
            cutoff_ms = cutoff_with(assignment, due)
            cutoff = None if cutoff_ms is None else timestamp(cutoff_ms)
            yield lms.SectionDue(section=due.section, due=timestamp(due.due_ms), cutoff=cutoff)
