"""Undoes the teams that staff have set. Earlier teams come back with their ids and invitations."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment, notify_class
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.standing.ended_zeros import zeros_that_may_end
from lms_cluster.classroom.teams.team_submissions import share_earlier_work
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among, grouped, insert_rows, next_number, rows_by_key, tuples, values

Members = tuple[tuple[str, int, int], ...] | None
"""For each member the username, whether they have joined, and since when."""
_COLUMNS = TeamMember.team, TeamMember.student, TeamMember.joined, TeamMember.since_ms

declare_event(
    lms.EVENT_KIND_TEAM_UNDONE,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="News about your team", de="Neues zu deinem Team"),
)


def _read(teams: Sequence[int]) -> Mapping[int, Members]:
    rows = sorted(tuples(TeamMember.select(*_COLUMNS).where(among(TeamMember.team, teams))))
    return {team: tuple(members) for team, members in grouped((row[0], row[1:]) for row in rows).items()}


def _assignment_of(earlier: Mapping[int, Members]) -> int:
    """A write sets the teams of one assignment."""
    return int(Team.get_by_id(min(earlier)).assignment_id)


def _joined(teams: Mapping[int, Members]) -> list[list[str]]:
    """The students of each team that has any, without those who are only invited."""
    joined = (
        [student for student, has_joined, _ in members or () if has_joined] for members in teams.values()
    )
    return list(filter(None, joined))


def _restore(earlier: Mapping[int, Members], context: ApplyContext) -> None:
    """A member without work gets what the team has handed in meanwhile. Raises LmsError UNDO_CHANGED if a
    student would be in two teams."""
    assignment = _assignment_of(earlier)
    moved = {member[0] for members in _read(list(earlier)).values() for member in members or ()}
    TeamMember.delete().where(among(TeamMember.team, earlier)).execute()
    rows = [(team, *member) for team, members in earlier.items() for member in members or ()]
    insert_rows(_COLUMNS, rows)
    joined = TeamMember.select(TeamMember.student).join(Team)
    teams_joined = Counter(values(joined.where(Team.assignment == assignment, TeamMember.joined)))
    if max(teams_joined.values(), default=0) > 1:
        raise TEAMS.changed_since()
    share_earlier_work(Assignment.get_by_id(assignment), _joined(earlier), context)
    events = [(ids.TEAM.id(team), student) for team, student, has_joined, _ in rows if has_joined]
    context.notify_each(lms.EVENT_KIND_TEAM_CHANGED, events)
    alone = [(ids.ASSIGNMENT.id(assignment), student) for student in sorted(moved - teams_joined.keys())]
    context.notify_each(lms.EVENT_KIND_TEAM_UNDONE, alone)


def _describe(earlier: Mapping[int, Members]) -> Iterator[Effect]:
    id_ = ids.ASSIGNMENT.id(_assignment_of(earlier))
    for students in _joined(earlier):
        yield Effect("RESTORES_TEAM", assignment=id_, students=students)
    if not all(earlier.values()):
        yield Effect("REMOVES_TEAMS", assignment=id_)


def _warn(earlier: Mapping[int, Members], context: ApplyContext) -> Iterator[Effect]:
    concerned = {student for team in (*_joined(earlier), *_joined(_read(list(earlier)))) for student in team}
    if students := sorted(concerned & _with_work(_assignment_of(earlier))):
        yield Effect("UNDO_KEEPS_WORK", students=students)


def _with_work(assignment: int) -> set[str]:
    work = Submission.select(Submission.student).where(Submission.attempt > 0)
    return set(values(work.where(Submission.assignment == assignment)))


def _read_sizes(assignments: Sequence[int]) -> Mapping[int, int]:
    return {number: max(1, row.team_max) for number, row in rows_by_key(Assignment, assignments).items()}


def _restore_sizes(earlier: Mapping[int, int], context: ApplyContext) -> None:
    for number, assignment in rows_by_key(Assignment, earlier).items():
        assignment.team_max = earlier[number] if earlier[number] > 1 else 0
        assignment.save()
        notify_class(lms.EVENT_KIND_TEAM_SIZE_CHANGED, assignment, context)


def _describe_sizes(earlier: Mapping[int, int]) -> Iterator[Effect]:
    for number, size in earlier.items():
        if size > 1:
            yield Effect("RESTORES_TEAM_SIZE", assignment=ids.ASSIGNMENT.id(number), count=size)
        else:
            yield Effect("REMOVES_TEAM_SIZE", assignment=ids.ASSIGNMENT.id(number))


TEAMS = Restorable("team", _read, _restore, _describe, _warn)
TEAM_SIZES = Restorable("team_size", _read_sizes, _restore_sizes, _describe_sizes)


@reverse_of("set_teams")
def _set_teams_values(data: lms.NewTeams, context: ApplyContext) -> Iterator[Keys]:
    """A member without work gets that of the team, and a submission cannot be taken back."""
    number = existing_assignment(data.assignment_id).number
    with_work = _with_work(number)
    if any(0 < len(with_work.intersection(team.members)) < len(team.members) for team in data.teams):
        return
    first, old = next_number(Team), values(Team.select(Team.number).where(Team.assignment == number))
    yield TEAM_SIZES.at([number])
    yield TEAMS.at([*old, *range(first, first + len(data.teams))])
    yield zeros_that_may_end(number)
