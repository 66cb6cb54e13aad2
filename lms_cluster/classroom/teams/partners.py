"""Finds the students who have a partner for an assignment, and those who have none."""

from collections.abc import Set

from peewee import ModelSelect, fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.names import named_people
from lms_cluster.classroom.people.accounts import class_list, is_in_class
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.teams import Team, TeamMember

NAMES_MAX = 20


def with_partners(assignment: Assignment) -> ModelSelect[TeamMember]:
    """Selects the usernames of the students with a partner in the class."""
    joined = (
        TeamMember.select(TeamMember.student)
        .join(User)
        .join_from(TeamMember, Team)
        .where((Team.assignment == assignment.number) & (TeamMember.joined == 1))
        .where(is_in_class(assignment.past_term))
    )
    teams = joined.select(TeamMember.team).group_by(TeamMember.team).having(fn.COUNT(TeamMember.student) > 1)
    return joined.where(without_index(TeamMember.team).in_(teams))


def without_team(assignment: Assignment, excluded: Set[str]) -> lms.WithoutTeam:
    """Counts the students who have no partner and are not `excluded`, and names the first ones."""
    alone = class_list(assignment.past_term).where(User.username.not_in(with_partners(assignment)))
    usernames = sorted(user.username for user in alone if user.username not in excluded)
    names = [person.name for person in named_people(usernames[:NAMES_MAX])]
    return lms.WithoutTeam(names=names, count=len(usernames))
